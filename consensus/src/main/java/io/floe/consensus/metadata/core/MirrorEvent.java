package io.floe.consensus.metadata.core;

import io.floe.model.PartitionId;
import io.floe.model.mirror.Mirror;
import io.floe.model.mirror.MirrorPartition;
import io.floe.model.mirror.MirrorSpec;
import io.floe.model.mirror.MirrorState;
import io.floe.model.mirror.MirrorTopic;
import io.floe.model.security.Acl;
import java.util.function.Consumer;
import org.pcollections.TreePSet;

/// A change of the mirrors. The same records are the pieces of their snapshot.
public sealed interface MirrorEvent extends MetadataEvent {
  /// Adds a mirror, or changes one and keeps its ACLs.
  record MirrorSet(
      String name, MirrorSpec spec, String sourceClusterId, boolean isPaused, long version)
      implements MirrorEvent {}

  /// Its ACLs stay, as ordinary ones.
  record MirrorDeleted(String name) implements MirrorEvent {}

  record TopicSet(MirrorTopic topic) implements MirrorEvent {}

  record PartitionSet(PartitionId id, MirrorPartition partition) implements MirrorEvent {}

  record AclTagged(String mirror, Acl acl, boolean isTagged) implements MirrorEvent {}

  record ProducerIdsSkipped(long producerIdMin) implements MirrorEvent {}

  /// Applies the event to the mirrors alone.
  default MirrorState applyTo(MirrorState state) {
    return switch (this) {
      case MirrorSet set -> {
        Mirror known = state.mirrors().get(set.name());
        yield state.with(
            new Mirror(
                set.name(),
                set.spec(),
                set.sourceClusterId(),
                set.isPaused(),
                set.version(),
                known == null ? TreePSet.<Acl>empty() : known.acls()));
      }
      case MirrorDeleted(String name) -> state.withoutMirror(name);
      case TopicSet(MirrorTopic topic) -> state.with(topic);
      case PartitionSet(PartitionId id, MirrorPartition partition) -> state.with(id, partition);
      case AclTagged(String name, Acl acl, boolean isTagged) -> {
        Mirror mirror = state.mirrors().get(name);
        if (mirror == null) {
          throw new IllegalArgumentException("an ACL names the unknown mirror " + name);
        }
        yield state.with(
            mirror.withAcls(isTagged ? mirror.acls().plus(acl) : mirror.acls().minus(acl)));
      }
      case ProducerIdsSkipped(long min) -> state.withProducerIdMin(min);
    };
  }

  /// Emits the events that build a state from [MirrorState#NONE].
  static void describe(MirrorState state, Consumer<MirrorEvent> out) {
    out.accept(new ProducerIdsSkipped(state.producerIdMin()));
    for (Mirror each : state.mirrors().values()) {
      out.accept(
          new MirrorSet(
              each.name(), each.spec(), each.sourceClusterId(), each.isPaused(), each.version()));
      each.acls().forEach(acl -> out.accept(new AclTagged(each.name(), acl, true)));
    }
    state.topics().values().forEach(topic -> out.accept(new TopicSet(topic)));
    state.partitions().forEach((id, partition) -> out.accept(new PartitionSet(id, partition)));
  }
}
