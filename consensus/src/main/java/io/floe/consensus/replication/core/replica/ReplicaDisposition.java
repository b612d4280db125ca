package io.floe.consensus.replication.core.replica;

import io.floe.consensus.metadata.core.SegmentRedundancy;
import io.floe.consensus.replication.core.replica.ReplicaEvent.Disposition;
import io.floe.consensus.replication.message.ReplicationMessage;
import io.floe.consensus.replication.message.ReplicationMessage.Append;
import io.floe.consensus.replication.message.ReplicationMessage.AskStatus;
import io.floe.consensus.replication.message.ReplicationMessage.Fence;
import io.floe.consensus.replication.message.ReplicationMessage.FenceRefused;
import io.floe.consensus.replication.message.ReplicationMessage.Fenced;
import io.floe.consensus.replication.message.ReplicationMessage.LeadershipCheck;
import io.floe.consensus.replication.message.ReplicationMessage.LeadershipReply;
import io.floe.consensus.replication.message.ReplicationMessage.OfSegment;
import io.floe.consensus.replication.message.ReplicationMessage.Recover;
import io.floe.consensus.replication.message.ReplicationMessage.RecoverFailed;
import io.floe.model.StoreIncarnation;
import io.floe.model.metadata.ReplicaId;
import io.floe.model.metadata.SegmentState;
import org.jspecify.annotations.Nullable;

/// What the metadata alone decides about a copy: nothing here depends on what the copy holds.
public final class ReplicaDisposition {
  private ReplicaDisposition() {}

  /// What a seal means for a copy.
  ///
  /// @param wished how many copies the topic wants
  public static Disposition disposition(SegmentState.Sealed sealed, ReplicaId self, int wished) {
    if (sealed.replicas().contains(self)) {
      return Disposition.FINAL;
    }
    return isSuperfluous(sealed, self, wished) ? Disposition.DROP : Disposition.COMPLETE;
  }

  /// Whether a copy may go: the metadata does not list it and lists as many others as the topic
  /// wants. One that is not listed while others are wanted may be the next to be added.
  public static boolean isSuperfluous(SegmentState.Sealed sealed, ReplicaId self, int wished) {
    return !sealed.replicas().contains(self)
        && new SegmentRedundancy(wished).isSufficient(sealed, _ -> true);
  }

  /// What is answered about a segment that the metadata knows as sealed or deleted: there the
  /// metadata has the last word, whatever the copy was doing.
  ///
  /// @return null for a message that wants no answer
  public static @Nullable OfSegment answerForPast(OfSegment message, StoreIncarnation store) {
    return switch (message) {
      case Append append -> new Fenced(append.segment(), store, Fenced.SEALED);
      case ReplicationMessage.AppendStubs stubs ->
          new Fenced(stubs.segment(), store, Fenced.SEALED);
      case AskStatus ask -> new Fenced(ask.segment(), store, Fenced.SEALED);
      case LeadershipCheck check ->
          new LeadershipReply(check.segment(), store, check.nonce(), Fenced.SEALED);
      case Fence fence ->
          new FenceRefused(fence.segment(), store, fence.attempt(), FenceRefused.Reason.SEALED, 0);
      case Recover recover ->
          new RecoverFailed(
              recover.segment(),
              store,
              recover.attempt(),
              recover.source(),
              RecoverFailed.Reason.SEALED);
      default -> null;
    };
  }
}
