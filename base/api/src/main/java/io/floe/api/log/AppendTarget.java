package io.floe.api.log;

import io.floe.api.transaction.TransactionalWrite;
import io.floe.model.batch.BatchInfo;
import java.nio.ByteBuffer;
import java.util.function.Consumer;

/// Takes a listener's batches for one partition: its log, or a relay to its leader.
///
/// Thread-safety: any thread; no method blocks.
public interface AppendTarget {
  /// Appends as [PartitionLog#append(ByteBuffer,BatchInfo,Consumer)] does, for a listener whose
  /// producers repeat several batches at once, and that needs the batch's memory back before the
  /// result: that takes as long as too few replicas answer.
  ///
  /// @param connection above 0, and the same only for batches that came over one connection; or 0
  ///   for a producer that repeats a batch only when all before it are answered
  /// @param onTaken called once when the batch belongs to the caller again, at the latest with the
  ///   result; on any thread, and must not block
  void append(
      ByteBuffer batch,
      BatchInfo info,
      long connection,
      Runnable onTaken,
      Consumer<AppendResult> onResult);

  /// Tells that the listener has refused a producer's first batch for what it is, and the producer
  /// will send it again, or in parts. Its next one, which may be on its way, must not pass as its
  /// first.
  ///
  /// @param onRecorded called once, on a thread of the log, and must not block
  void refused(BatchInfo first, Runnable onRecorded);

  /// Appends a transactional batch. One that opens a transaction here waits, with its producer's
  /// later batches, until the coordinator has confirmed it. The other methods refuse such batches.
  void appendTransactional(
      ByteBuffer batch,
      BatchInfo info,
      TransactionalWrite write,
      long connection,
      Runnable onTaken,
      Consumer<AppendResult> onResult);

  /// Counts a batch that the listener has refused as invalid, for the metrics.
  default void countInvalid() {}
}
