package io.floe.consensus.replication.core;

import io.floe.model.SegmentId;
import io.floe.model.batch.BatchInfo;
import io.floe.model.transaction.Resolution;
import io.floe.model.transaction.TransactionError;

/// What happens to a writer.
public sealed interface WriterEvent {

  /// A batch to append, for which the store has room.
  ///
  /// @param token names the request in the effects; unique among those not answered yet
  /// @param connection the same for batches that came over one ordered connection; 0 for callers
  ///   that repeat a batch only when all before it are answered
  record Append(long token, BatchInfo batch, long connection) implements WriterEvent {
    public Append(long token, BatchInfo batch) {
      this(token, batch, 0);
    }
  }

  /// As [Append], for a batch of a transaction.
  ///
  /// @param addsPartition whether the producer uses KIP-890's protocol
  record AppendTransactional(
      long token, BatchInfo batch, long connection, String transactionalId, boolean addsPartition)
      implements WriterEvent {}

  /// As [Append], for a batch of a versioned topic.
  record AppendVersioned(long token, BatchInfo batch, long connection, VersionClaim claim)
      implements WriterEvent {}

  /// A marker to append, for which the store has room.
  ///
  /// @param number of the transaction that it ends
  record AppendMarker(long token, BatchInfo batch, int number) implements WriterEvent {}

  /// An event that only concerns open or pending transactions.
  sealed interface OfTransactions extends WriterEvent {}

  /// The coordinator has confirmed a transaction.
  record Verified(CoordinatorQuery query, int number) implements OfTransactions {}

  /// The coordinator has told what became of an open transaction.
  record Resolved(CoordinatorQuery query, Resolution resolution) implements OfTransactions {}

  /// The coordinator has refused a request, or has not answered.
  record QueryFailed(CoordinatorQuery query, TransactionError error, String reason)
      implements OfTransactions {}

  /// An operator wants the coordinator asked about a producer's open transaction.
  record ResolveRequested(long producerId) implements OfTransactions {}

  /// Sent when the writer starts, and about once a second while a transaction is open.
  record TransactionTick(long nowNanos) implements OfTransactions {}

  /// A batch or marker to append, while the disk is full. (While the store only *prepares* room,
  /// the shell keeps the batch and all that come after it back.)
  record AppendWithoutSpace(long token, BatchInfo batch) implements WriterEvent {}

  /// A replica has everything of the segment below `endOffset` synced.
  ///
  /// @param replica its position in [io.floe.model.metadata.SegmentRecord#replicas()]
  record DurableEnd(SegmentId segment, int replica, long endOffset) implements WriterEvent {}

  /// A follower said in a new life of its store where it stands: replaces what it had said before,
  /// even if that was more. The high watermark stays.
  ///
  /// @param doubtEnd the end of what it has in doubt; 0 if it reports nothing
  record ReplicaRejoined(SegmentId segment, int replica, long endOffset, long doubtEnd)
      implements WriterEvent {}

  /// A follower refuses appends for ever: it is fenced, or knows the segment as sealed.
  ///
  /// @param attempt of the fence
  record FencedBy(SegmentId segment, int replica, long attempt) implements WriterEvent {}

  /// A follower fell behind the limit of lag, or is near again. As long as it is behind, a roll
  /// does not wait for it; one is begun when the limit is passed.
  record Lagging(SegmentId segment, int replica, boolean isLagging) implements WriterEvent {}

  /// Someone wants to know that this writer still is the writer: a reader that asks for the end.
  ///
  /// @param token names the question; unique among those not answered yet
  record LeadershipAsked(long token) implements WriterEvent {}

  /// A follower answered a [WriterEffects#checkLeadership].
  ///
  /// @param fencedAttempt 0 when it is not fenced
  record LeadershipAnswered(SegmentId segment, int replica, long nonce, long fencedAttempt)
      implements WriterEvent {}

  /// Whether the metadata group answers. A roll is begun and proposed only while it does; true
  /// until told otherwise.
  record MetadataAnswers(boolean isAnswering) implements WriterEvent {}

  /// The ack quorum was not reached for long, and others can go on without this writer.
  record Resign(String reason) implements WriterEvent {}

  /// Time went by.
  ///
  /// @param nowNanos of a clock that does not go back
  record Tick(long nowNanos) implements WriterEvent {}

  /// The writer's own store failed: what it did not report durable never will be.
  record StoreFailed() implements WriterEvent {}

  /// The segment is to be sealed and the next one opened. Sent only while the metadata group
  /// answers.
  ///
  /// @param reason for the trace: size, age, balance, …
  record RollRequested(String reason) implements WriterEvent {}

  /// The answer to the proposal did not come: it may be applied, now or later, or not.
  record RollUnknown() implements WriterEvent {}

  /// The metadata was read again and shows the segment still OPEN.
  record RollPending() implements WriterEvent {}

  /// The proposal was refused: someone began to seal the segment.
  record RollRefused() implements WriterEvent {}

  /// The metadata shows the segment sealed where it was proposed, with this successor.
  record NextOpened(SegmentId next) implements WriterEvent {}

  /// A replica or the metadata says that someone else seals the segment.
  record Fenced() implements WriterEvent {}

  /// The partition is deleted, or moves, or the node stops.
  ///
  /// @param refusal what those hear that come from now on
  record Stop(AppendRefusal refusal) implements WriterEvent {}
}
