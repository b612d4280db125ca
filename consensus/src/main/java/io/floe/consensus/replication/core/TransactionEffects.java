package io.floe.consensus.replication.core;

import io.floe.model.transaction.Marker;
import io.floe.model.transaction.TransactionError;

/// The effects of a writer that only transactions cause. The rules of [WriterEffects] apply.
///
/// The shell answers every [CoordinatorQuery] within seconds, if only with
/// [WriterEvent.QueryFailed]. After a roll it gives the answer to the successor.
public interface TransactionEffects {
  /// Ask the coordinator to confirm the transaction. The answer is [WriterEvent.Verified].
  void verify(
      CoordinatorQuery query, short producerEpoch, String transactionalId, boolean addsPartition);

  /// Ask the coordinator about an open transaction. The answer is [WriterEvent.Resolved].
  void resolve(CoordinatorQuery query);

  /// The request waits for a coordinator. Keep its bytes; its reserved space is not used.
  void held(long token);

  /// Offer a held request again, ahead of all that the writer has not seen yet. Requests are
  /// released newest first, so that each can be put at the head of the shell's queue.
  void release(long token);

  /// Answer: nothing of the batch or marker is in the log.
  void notVerified(long token, TransactionError error, String reason);

  /// Offer this marker to the writer like a coordinator's. If it is refused, the writer asks again.
  ///
  /// @param isOrphan whether it aborts a transaction that the coordinator does not know. Report
  ///   that only when the marker is acknowledged: a deposed writer may be wrong
  void appendMarker(Marker marker, long firstOffset, boolean isOrphan);
}
