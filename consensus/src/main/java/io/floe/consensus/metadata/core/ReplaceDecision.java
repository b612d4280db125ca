package io.floe.consensus.metadata.core;

import static io.floe.consensus.metadata.core.Refusal.Reason.CONFLICT;
import static io.floe.consensus.metadata.core.Refusal.Reason.LIMIT_REACHED;
import static io.floe.consensus.metadata.core.Refusal.Reason.UNKNOWN_NODE;
import static io.floe.consensus.metadata.core.Refusal.Reason.UNKNOWN_SEGMENT;
import static io.floe.consensus.metadata.core.Refusal.Reason.UNKNOWN_TOPIC;

import io.floe.consensus.metadata.core.MetadataCommand.ReplaceReplica;
import io.floe.model.metadata.FeatureLevel;
import io.floe.model.metadata.MetadataLimits;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.NodeRecord;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.ReplicaId;
import io.floe.model.metadata.SegmentState;
import io.floe.model.metadata.TopicRecord;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Judges a [ReplaceReplica].
final class ReplaceDecision {
  private ReplaceDecision() {}

  static Decision decide(MetadataState state, ReplaceReplica command) {
    TopicRecord topic = state.topic(command.partition().topic());
    PartitionRecord partition = state.partition(command.partition());
    if (topic == null || partition == null) {
      return refused(UNKNOWN_TOPIC, "partition " + command.partition() + " does not exist");
    }
    int index = partition.indexOf(command.segment());
    if (index < 0) {
      return refused(
          UNKNOWN_SEGMENT,
          "segment " + command.segment() + " is not in partition " + command.partition());
    }
    if (!(partition.chain().get(index).state() instanceof SegmentState.Sealed sealed)) {
      return refused(CONFLICT, "segment " + command.segment() + " is not sealed");
    }
    if (sealed.endOffset() != command.endOffset() || sealed.digest() != command.digest()) {
      // Whoever copied something else must not be believed to hold this.
      return refused(
          CONFLICT,
          "segment "
              + command.segment()
              + " ends at "
              + sealed.endOffset()
              + " with digest "
              + Long.toHexString(sealed.digest())
              + ", not at "
              + command.endOffset()
              + " with "
              + Long.toHexString(command.digest()));
    }
    if (sealed.isEvicted()) {
      return refused(CONFLICT, "segment " + command.segment() + " is evicted");
    }
    if (command.remove() == null && command.add() == null) {
      return refused(CONFLICT, "no replica to remove and none to add");
    }
    List<ReplicaId> after =
        MetadataApply.withReplica(command.expected(), command.remove(), command.add());
    if (sealed.replicas().equals(after)) {
      return new Decision.Accepted(List.of());
    }
    if (!sealed.replicas().equals(command.expected())) {
      return refused(
          CONFLICT,
          "segment "
              + command.segment()
              + " is on "
              + sealed.replicas()
              + ", not on "
              + command.expected());
    }
    Refusal problem = problem(state, topic, sealed, command, after);
    if (problem == null) {
      problem = expiredOffer(state, sealed, command);
    }
    return problem != null
        ? new Decision.Refused(problem)
        : new Decision.Accepted(
            List.of(
                new MetadataEvent.ReplicaReplaced(
                    command.partition(), command.segment(), command.remove(), command.add())));
  }

  private static @Nullable Refusal problem(
      MetadataState state,
      TopicRecord topic,
      SegmentState.Sealed sealed,
      ReplaceReplica command,
      List<ReplicaId> after) {
    SegmentRedundancy redundancy = SegmentRedundancy.achievable(state, topic);
    ReplicaId remove = command.remove();
    if (remove != null && !command.expected().contains(remove)) {
      return new Refusal(CONFLICT, "replica " + remove + " is none of the expected");
    }
    ReplicaId add = command.add();
    if (remove != null && dropsHealthyBeforeLost(state, redundancy, sealed, remove, add, after)) {
      return new Refusal(
          CONFLICT,
          "segment "
              + command.segment()
              + " has a lost replica, which must be replaced before "
              + remove);
    }
    if (add == null) {
      return !redundancy.isSufficient(sealed, after::contains)
          ? new Refusal(
              CONFLICT,
              "segment "
                  + command.segment()
                  + " would have "
                  + after.size()
                  + " replicas, fewer than "
                  + redundancy.replicas())
          : null;
    }
    if (!isRegistered(state, add)) {
      return new Refusal(UNKNOWN_NODE, "replica " + add + " is not registered");
    }
    for (ReplicaId other : after) {
      if (!other.equals(add) && other.node().equals(add.node())) {
        return new Refusal(
            CONFLICT, "node " + add.node() + " would hold segment " + command.segment() + " twice");
      }
    }
    if (command.expected().contains(add)) {
      return new Refusal(CONFLICT, "replica " + add + " holds the segment already");
    }
    return after.size() > MetadataLimits.REPLICATION_FACTOR_MAX
        ? new Refusal(
            LIMIT_REACHED,
            "segment "
                + command.segment()
                + " would have more than "
                + MetadataLimits.REPLICATION_FACTOR_MAX
                + " replicas")
        : null;
  }

  /// A store deletes an unlisted copy when its node restarts or the replica list changes. The list
  /// may have changed back since, so equal lists prove nothing.
  private static @Nullable Refusal expiredOffer(
      MetadataState state, SegmentState.Sealed sealed, ReplaceReplica command) {
    ReplicaId add = command.add();
    if (add == null || !state.featureLevel().isAtLeast(FeatureLevel.COMPACTION)) {
      return null;
    }
    NodeRecord node = Objects.requireNonNull(state.node(add.node()));
    return new ReplaceReplica.Offer(node.process(), sealed.revision()).equals(command.offer())
        ? null
        : new Refusal(
            CONFLICT,
            "replica "
                + add
                + " may have deleted segment "
                + command.segment()
                + " since it offered it");
  }

  /// A command may have been planned before another replica was lost. Its new replica is not proven
  /// to last yet, so the one that it removes could be the only one left.
  private static boolean dropsHealthyBeforeLost(
      MetadataState state,
      SegmentRedundancy redundancy,
      SegmentState.Sealed sealed,
      ReplicaId remove,
      @Nullable ReplicaId add,
      List<ReplicaId> after) {
    if (!state.featureLevel().isAtLeast(FeatureLevel.COMPACTION) || !isRegistered(state, remove)) {
      return false;
    }
    List<ReplicaId> registered =
        after.stream().filter(replica -> isRegistered(state, replica)).toList();
    return registered.size() < after.size()
        && (add != null || !redundancy.isSufficient(sealed, registered::contains));
  }

  private static boolean isRegistered(MetadataState state, ReplicaId replica) {
    NodeRecord node = state.node(replica.node());
    return node != null && node.replica().equals(replica);
  }

  private static Decision refused(Refusal.Reason reason, String message) {
    return new Decision.Refused(new Refusal(reason, message));
  }
}
