package io.floe.gateway.kafka.produce;

import io.floe.api.log.AppendTarget;
import io.floe.api.log.Log;
import io.floe.api.log.PartitionLog;
import io.floe.gateway.kafka.protocol.Call;
import io.floe.gateway.kafka.protocol.Partitions.Lookup;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.metadata.FeatureLevel;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.NodeRecord;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.SegmentState;
import io.floe.model.metadata.TopicRecord;
import java.util.function.Function;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Where one part of a produce request goes.
sealed interface ProduceTarget {
  /// The partition's log on this node, or a relay to it.
  record Open(AppendTarget log, PartitionId id, TopicRecord topic, int epoch)
      implements ProduceTarget {}

  record Closed(Lookup.NotServed not) implements ProduceTarget {}

  /// A node relays for the clients that name its rack whatever the topic's setting, so that their
  /// metadata may be stale. It relays also for a writer that seems to be down, because only the
  /// relay may lose a batch within an epoch: see `RelayCore`.
  ///
  /// @param topic looks up the topic of the part
  static ProduceTarget of(
      Log log,
      Call<?> call,
      @Nullable String rack,
      Lookup lookup,
      Function<MetadataState, @Nullable TopicRecord> topic,
      int index) {
    if (lookup instanceof Lookup.Served(PartitionLog served, TopicRecord found, var _)) {
      return new Open(served, served.id(), found, served.epoch());
    }
    Lookup.NotServed not = (Lookup.NotServed) lookup;
    if (rack == null || not.error() != Errors.NOT_LEADER_OR_FOLLOWER) {
      return new Closed(not);
    }
    MetadataState state = log.metadata();
    TopicRecord found = topic.apply(state);
    PartitionRecord partition = found == null ? null : found.partition(index);
    if (found == null
        || partition == null
        || !isRelay(state, log.nodeId(), rack, partition.last())) {
      return new Closed(not);
    }
    PartitionId id = new PartitionId(found.id(), index);
    AppendTarget relay = log.relay(call.caller(), id);
    return relay == null ? new Closed(not) : new Open(relay, id, found, partition.last().epoch());
  }

  private static boolean isRelay(
      MetadataState state, NodeId self, String rack, SegmentRecord last) {
    NodeRecord own = state.node(self);
    NodeRecord writer = state.node(last.writer().node());
    return state.featureLevel().isAtLeast(FeatureLevel.RELEASE_0_5)
        && last.state() instanceof SegmentState.Open
        && own != null
        && rack.equals(own.rack())
        && writer != null
        && writer.isOutsideRack(rack);
  }

  default boolean isDenied() {
    return this instanceof Closed(Lookup.NotServed not) && not.isDenied();
  }
}
