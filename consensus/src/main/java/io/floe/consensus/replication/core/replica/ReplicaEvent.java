package io.floe.consensus.replication.core.replica;

import io.floe.consensus.replication.message.ReplicationMessage.Append;
import io.floe.consensus.replication.message.ReplicationMessage.Fence;
import io.floe.consensus.replication.message.ReplicationMessage.Fetched;
import io.floe.consensus.replication.message.ReplicationMessage.Recover;
import io.floe.model.NodeId;

/// What happens to one copy of a segment. `from` is the node that the session of a message names.
public sealed interface ReplicaEvent {

  /// This node has applied the segment's OPEN (or anything later; then SEALED follows). Also the
  /// first event after a restart.
  record Opened() implements ReplicaEvent {}

  /// What [ReplicaEffects#prepare] asked for is durable.
  record Prepared() implements ReplicaEvent {}

  /// It is not: the source had no table, or nothing came. Sent after a pause; asked again.
  record PrepareFailed() implements ReplicaEvent {}

  /// A frame of the writer.
  ///
  /// @param isValid whether its bytes are whole batches with right CRCs, dense from the frame's
  ///   base to its end and stamped with its epoch. Need not be looked at unless the frame begins at
  ///   [ReplicaCore#acceptedEnd()]
  /// @param digest of the chain behind them, begun at [ReplicaCore#acceptedDigest()]
  /// @param hasRoom whether the store has room for them
  record AppendReceived(NodeId from, Append frame, boolean isValid, long digest, boolean hasRoom)
      implements ReplicaEvent {}

  /// A frame of stubs whose bodies could not be loaded, or that is not
  /// [wanted][ReplicaCore#isNext].
  record StubsDropped(NodeId from, Append frame) implements ReplicaEvent {}

  /// The writer on this node gave the store this much. (Its own copy has a core too: for fences.)
  record WriterWrote(long endOffset, long digest) implements ReplicaEvent {}

  /// Everything below `endOffset` is synced, tail journal included.
  record Durable(long endOffset) implements ReplicaEvent {}

  record HighWatermarkReceived(long highWatermark) implements ReplicaEvent {}

  /// The writer asks where this copy stands, or a new session to the writer began.
  record StatusAsked(NodeId from) implements ReplicaEvent {}

  record LeadershipChecked(NodeId from, long nonce) implements ReplicaEvent {}

  record FenceReceived(NodeId from, Fence fence) implements ReplicaEvent {}

  /// What [ReplicaEffects#persistFence] asked for is durable.
  record FencePersisted(long attempt) implements ReplicaEvent {}

  record RecoverReceived(NodeId from, Recover recover) implements ReplicaEvent {}

  /// What [ReplicaEffects#fetch] asked for.
  ///
  /// @param isValid as of [AppendReceived]
  /// @param digest as of [AppendReceived]
  record FetchArrived(Fetched fetched, boolean isValid, long digest, boolean hasRoom)
      implements ReplicaEvent {}

  /// It was refused, or did not come.
  record FetchFailed(long requestId) implements ReplicaEvent {}

  /// This node has applied SEALED.
  ///
  /// @param endOffset L
  /// @param digest D
  record SealedApplied(long endOffset, long digest, Disposition disposition)
      implements ReplicaEvent {}

  /// What SEALED means for this copy.
  enum Disposition {
    /// It is a final replica.
    FINAL,
    /// It is none, but is to be completed and added: a lagging one, left out of a planned roll.
    COMPLETE,
    /// It is none.
    DROP
  }

  /// What [ReplicaEffects#finish] asked for is durable.
  record Finished() implements ReplicaEvent {}

  /// It is not: the digest at L is another one, or the bytes cannot be read.
  record Unfinished() implements ReplicaEvent {}

  /// An applied entry took this copy away: `ReplaceReplica`, deletion, or a snapshot in which the
  /// segment is absent with its id below the next id. Nothing else may say so.
  record Removed() implements ReplicaEvent {}

  /// The store failed: what it did not report durable never will be.
  record StoreFailed() implements ReplicaEvent {}
}
