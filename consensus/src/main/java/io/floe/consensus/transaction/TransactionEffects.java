package io.floe.consensus.transaction;

import io.floe.model.PartitionId;
import io.floe.model.transaction.Marker;
import java.util.List;

/// What a [TransactionCore] asks of its shell, in order. No method may call the core.
public interface TransactionEffects {
  /// Appends one batch, whose records take one offset each, behind the earlier ones.
  void append(long baseOffset, List<TransactionRecord> records);

  void answer(long call, TransactionAnswer answer);

  /// Sends a marker to the partition's leader, once.
  void sendMarker(PartitionId partition, Marker marker);

  /// Deletes the log below an offset, because a committed checkpoint repeats it. May fail.
  void trim(long offset);

  /// Reports that a decision is committed.
  void decided(String transactionalId, TransactionOutcome outcome);

  /// Reports that an idle id was forgotten to make room for a new one.
  void evicted(String transactionalId, IdKind kind, long idleMillis);
}
