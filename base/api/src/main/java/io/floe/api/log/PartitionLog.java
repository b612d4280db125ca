package io.floe.api.log;

import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.batch.BatchInfo;
import io.floe.model.transaction.ActiveProducer;
import io.floe.model.transaction.Isolation;
import io.floe.model.transaction.Marker;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// One partition as this node serves it.
///
/// Each append, read and search checks the present rights of the caller that obtained the
/// partition. A denial ends it at once, on the calling thread: an append with
/// [AppendResult.Reason#NOT_AUTHORIZED], a read with [LogRead.Failed], and a search with a
/// [LogReadException] whose cause is an `AccessDeniedException`.
///
/// Thread-safety: every method may be called from any thread, and none waits for another node.
///
/// [#read], [#firstAtOrAfter] and [#maxTimestamp] read the local disk on the calling thread, so
/// call them on a thread that may block. They return a completed future unless they need another
/// node. An incomplete future completes on a thread of the node, which its callbacks must not
/// block.
public interface PartitionLog extends AppendTarget {

  PartitionId id();

  /// Epoch of the open segment; what Kafka calls leader epoch.
  int epoch();

  long logStartOffset();

  /// First offset that is not known committed; readers see below it. Never goes back.
  long highWatermark();

  /// The first offset of the oldest transaction without a committed marker, or else the high
  /// watermark; never below the log start. Never goes back. It may trail while a new leader or a
  /// follower loads the open transactions, which this call starts; [#awaitStableBeyond] tells when
  /// it has advanced.
  long lastStableOffset();

  /// As [#lastStableOffset], but exact: it waits for that load. Fails with [LogReadException].
  CompletableFuture<Long> exactLastStableOffset();

  /// Offset that the next record gets; for diagnosis only, not for readers.
  long logEndOffset();

  /// Whether, at some moment after the call, nobody but this node could have committed anything to
  /// the partition: what [#highWatermark()] shows once the stage is complete is then the end that
  /// whoever asked may rely on. False when too few other replicas answer: another node may write
  /// the partition by now.
  CompletionStage<Boolean> confirmLeadership();

  /// The followers that can serve the record at `offset`, or are about to, as far as the writer
  /// knows. They may be read instead ([Log#replica]).
  List<NodeId> holders(long offset);

  /// Appends one validated batch. Never blocks; batches of one caller to one partition keep their
  /// order. An idempotent producer repeats a batch only when all before it are answered.
  ///
  /// A batch that is marked `LogAppendTime` gets the time at which its offsets are assigned.
  ///
  /// @param batch a whole batch between position and limit; belongs to the log until `onResult` is
  ///   called. An empty buffer is refused as overload, in order with its producer's other batches
  /// @param onResult called once, on a thread of the log, and must not block
  void append(ByteBuffer batch, BatchInfo info, Consumer<AppendResult> onResult);

  /// Appends a coordinator's marker; only for `Caller.NODE`. The result is [AppendResult.Acked]
  /// only when a marker for this transaction, or a newer epoch of its producer, is committed. After
  /// any other result the sender tries again.
  void appendMarker(Marker marker, Consumer<AppendResult> onResult);

  /// Appends a mirror's batch at the base offset in its header; only for `Caller.NODE`. It is
  /// refused unless the log ends there and the topic is mirrored. The batch keeps its timestamps,
  /// and may have fewer records than offsets.
  ///
  /// @param batch at position 0; belongs to the log until `onResult` is called
  default void appendMirrored(ByteBuffer batch, Consumer<AppendResult> onResult) {
    onResult.accept(
        new AppendResult.Refused(AppendResult.Reason.NOT_AUTHORIZED, "only a mirror sets offsets"));
  }

  /// Asks the coordinator now about the producer's open transaction, and ends it if the coordinator
  /// has decided it or does not know it. Completes with whether one is still open. Fails with
  /// [LogReadException] if the writer or the coordinator does not answer.
  CompletionStage<Boolean> resolveTransaction(long producerId);

  /// The producers that the leader remembers. Fails with [LogReadException].
  CompletionStage<List<ActiveProducer>> producers();

  /// Counts bytes that were read and go to a client, for the metrics. [#read] does not count,
  /// because the node also reads for itself, and a response may have no room for what was read.
  default void countDelivered(int sizeBytes) {}

  /// Counts the bytes of a client that has named its rack.
  default void countByRack(RackTraffic traffic, boolean crosses, int sizeBytes) {}

  /// Reads committed batches from the one that contains `offset`. Errors are values of [LogRead].
  ///
  /// @param maxBytes bound on the slice; the first batch is returned whole even if it is larger
  CompletableFuture<LogRead> read(long offset, int maxBytes);

  /// As [#read(long,int)]. With `READ_COMMITTED` the last stable offset takes the place of the high
  /// watermark, in [LogRead.AtEnd] too, and the result names the aborted transactions that it
  /// overlaps. The batches themselves are not filtered. A read at the last stable offset waits for
  /// [#exactLastStableOffset], and fails if the outcome of a transaction cannot be read.
  CompletableFuture<LogRead> read(long offset, int maxBytes, Isolation isolation);

  /// As [#awaitBeyond], for the last stable offset.
  Wait awaitStableBeyond(long offset, Runnable wake);

  /// Committed bytes from `offset` to the high watermark, for min-bytes waits. The result is capped
  /// at `limitBytes`. If the range spans segments, returns `limitBytes`, so a lagging reader does
  /// not wait. Exact near the log end, and otherwise within one interval of the sparse index.
  long readableBytes(long offset, long limitBytes);

  /// Calls `wake` once when the high watermark is above `offset`, or the partition changes its
  /// epoch, is deleted or stops; at once if it already is. `wake` runs on a thread of the log and
  /// must not block. Close it to give up waiting.
  Wait awaitBeyond(long offset, Runnable wake);

  /// The first committed record with a timestamp ≥ `timestamp`. Fails with [LogReadException].
  CompletableFuture<Optional<RecordPosition>> firstAtOrAfter(long timestamp);

  /// The first committed record with the largest timestamp. Fails with [LogReadException].
  CompletableFuture<Optional<RecordPosition>> maxTimestamp();

  /// Where `epoch` ends: the largest known epoch ≤ `epoch` and the first offset after it, or null
  /// when none is that old.
  @Nullable EpochEnd endOf(int epoch);

  /// How much of what a reader has read is still in the log: `offset`, or the end of the reader's
  /// last epoch if that is lower. Records after that end were lost (`floe.durability=written`), and
  /// their offsets are reused.
  ///
  /// Call this after the read, so that the epoch of what the read found is known.
  ///
  /// @param epoch of the record before `offset`; -1 when unknown: then nothing counts as lost
  default long keptEnd(long offset, int epoch) {
    if (epoch < 0 || epoch >= epoch()) {
      // It has no end yet that this node knows.
      return offset;
    }
    EpochEnd known = endOf(epoch);
    long end = known == null ? 0 : known.endOffset();
    return Math.min(offset, Math.max(end, logStartOffset()));
  }

  /// A record's place and time.
  ///
  /// @param epoch the leader epoch in which it was written
  record RecordPosition(long offset, long timestamp, int epoch) {}

  /// The end of a leader epoch.
  record EpochEnd(int epoch, long endOffset) {}

  /// A wait that can be given up.
  interface Wait extends AutoCloseable {
    @Override
    void close();
  }
}
