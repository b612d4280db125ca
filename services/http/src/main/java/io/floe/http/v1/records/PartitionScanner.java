package io.floe.http.v1.records;

import io.floe.api.log.LogRead;
import io.floe.api.log.PartitionLog;
import io.floe.http.rest.Await;
import io.floe.http.rest.Problem;
import io.floe.model.LogSlice;
import io.floe.model.batch.BatchHeader;
import io.floe.model.batch.BatchValidation;
import io.floe.model.batch.CodecUnavailableException;
import io.floe.model.batch.Compression;
import io.floe.model.batch.InvalidBatchException;
import io.floe.model.batch.RecordCursor;
import io.floe.model.batch.SharedReaders;
import io.floe.model.transaction.Isolation;
import io.floe.model.transaction.VisibleBatches;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Steps through the records of a partition that this node leads, and notes the offsets that it
/// cannot read. It passes markers and compacted offsets silently, and aborted records too if it
/// reads committed.
///
/// Thread-safety: one thread, which blocks on the disk.
final class PartitionScanner {
  /// Reads start small, because a merge needs only a few records of most partitions.
  private static final int READ_BYTES_MIN = 16 << 10;

  private static final int READ_BYTES_MAX = 1 << 20;

  /// The log returns the first batch whole, whatever the limit.
  static final int ONE_BATCH = 1;

  private static final String GAP_CAUSE =
      "a forced seal, a recovery or a restore left these offsets without records";

  private final PartitionLog log;
  private final Isolation isolation;
  private final long deadlineNanos;
  private final long scanBytesMax;
  private final int skippedMax;
  private final List<Skipped> skipped = new ArrayList<>();
  private int readBytes = READ_BYTES_MIN;
  private long scannedRecords;
  private long scannedBytes;
  private long offset;
  private long awaitedOffset = -1;
  private boolean isStopped;
  private boolean hasMissingRecords;

  /// Receives records, which are valid only during the call.
  @FunctionalInterface
  interface Visitor {
    /// Says whether to continue. Must not block.
    boolean visit(RecordCursor record, Compression compression);
  }

  /// A scan starts no further batch once it has reached one of the limits.
  PartitionScanner(
      PartitionLog log,
      boolean isCommitted,
      long deadlineNanos,
      long scanBytesMax,
      int skippedMax) {
    this.log = log;
    this.isolation = isCommitted ? Isolation.READ_COMMITTED : Isolation.READ_UNCOMMITTED;
    this.deadlineNanos = deadlineNanos;
    this.scanBytesMax = scanBytesMax;
    this.skippedMax = skippedMax;
  }

  /// Visits the records from `from` to before `end`, or as far as the limits allow, which is at
  /// least one batch.
  ///
  /// Errors: a [Problem] if the log cannot be read now.
  @SuppressWarnings("ThreadPriorityCheck")
  void scan(long from, long end, Visitor visitor) {
    offset = from;
    isStopped = false;
    if (from > end) {
      checkBeyondEnd(end);
    }
    while (offset < end && !isStopped) {
      switch (Await.read(log.read(offset, readBytes, isolation))) {
        case LogRead.Batches batches -> scan(batches, end, visitor);
        case LogRead.AtEnd atEnd when atEnd.highWatermark() > offset ->
            skipGap(Math.min(end, atEnd.highWatermark()));
        case LogRead.AtEnd _ -> isStopped = !awaitReadable();
        case LogRead.OutOfRange range -> {
          isStopped = range.logStartOffset() <= offset;
          skip(range.logStartOffset(), Skipped.DELETED, "the records were deleted");
        }
        case LogRead.Damaged damaged ->
            skip(Math.min(end, damaged.nextOffset()), Skipped.DAMAGED, damaged.message());
        case LogRead.Failed failed -> throw Problem.unavailable(failed.message());
      }
      if (offset > from) {
        stopAtLimits();
      }
      // Virtual threads are not preempted, and a search must not delay probes.
      Thread.yield();
    }
  }

  /// The first offset that the last scan did not pass.
  long nextOffset() {
    return offset;
  }

  /// Whether a scan has met a marker, an aborted batch, or a batch with fewer records than offsets.
  boolean hasMissingRecords() {
    return hasMissingRecords;
  }

  /// The base offset of the batch that covers `covered`, or `covered` itself if no intact batch
  /// does.
  long batchStart(long covered) {
    if (!(Await.read(log.read(covered, ONE_BATCH)) instanceof LogRead.Batches batches)) {
      return covered;
    }
    try (LogSlice slice = batches.slice()) {
      ByteBuffer bytes = slice.asBuffer();
      return damageOf(bytes, bytes.position()) == null
          ? Math.min(covered, BatchHeader.baseOffset(bytes, bytes.position()))
          : covered;
    } catch (IOException e) {
      throw Problem.unavailable("cannot read offset " + covered + ": " + e.getMessage());
    }
  }

  long scannedRecords() {
    return scannedRecords;
  }

  long scannedBytes() {
    return scannedBytes;
  }

  List<Skipped> skipped() {
    return skipped;
  }

  /// Other replicas can commit a record before it is readable here. Without this wait, a client
  /// could miss the record that it has just produced. False if waiting did not help.
  private boolean awaitReadable() {
    if (awaitedOffset == offset) {
      return false;
    }
    awaitedOffset = offset;
    CompletableFuture<Boolean> woken = new CompletableFuture<>();
    try (var _ = RecordWait.beyond(log, offset, isolation == Isolation.READ_COMMITTED, woken)) {
      long leftNanos = deadlineNanos - System.nanoTime();
      return Await.read(woken.completeOnTimeout(false, leftNanos, TimeUnit.NANOSECONDS));
    }
  }

  /// An offset above the high watermark is valid if a new leader is about to commit it.
  private void checkBeyondEnd(long end) {
    LogRead read = Await.read(log.read(offset, ONE_BATCH));
    read.discard();
    if (read instanceof LogRead.OutOfRange range && offset > range.logEndOffset()) {
      skipped.add(
          new Skipped(
              log.id().index(),
              end,
              offset,
              Skipped.LOST,
              "the log now ends before this position"));
      offset = end;
    }
  }

  private void scan(LogRead.Batches batches, long end, Visitor visitor) {
    boolean isOneBatch = readBytes == ONE_BATCH;
    readBytes = Math.clamp(readBytes * 4L, READ_BYTES_MIN, READ_BYTES_MAX);
    try (LogSlice slice = batches.slice()) {
      ByteBuffer bytes = slice.asBuffer();
      VisibleBatches visible = VisibleBatches.of(batches.aborts());
      for (int at = bytes.position();
          at < bytes.limit() && offset < end && !isStopped;
          at += BatchHeader.sizeBytes(bytes, at)) {
        String damage = damageOf(bytes, at);
        if (damage != null) {
          // Its header cannot be trusted, so the log must say where the batch ends.
          if (isOneBatch) {
            skip(Math.min(end, batches.nextOffset()), Skipped.DAMAGED, damage);
          } else {
            readBytes = ONE_BATCH;
          }
          return;
        }
        log.countDelivered(BatchHeader.sizeBytes(bytes, at));
        scanBatch(bytes, at, visible.contains(bytes, at), end, visitor);
        stopAtLimits();
      }
    } catch (IOException e) {
      throw Problem.unavailable("cannot read offset " + offset + ": " + e.getMessage());
    }
  }

  /// The log does not verify what it reads from a file; that is left to consumers.
  static @Nullable String damageOf(ByteBuffer bytes, int at) {
    BatchValidation.Refused refused = BatchValidation.checkIntegrity(bytes, at, Integer.MAX_VALUE);
    return refused == null ? null : refused.message();
  }

  private void scanBatch(ByteBuffer bytes, int at, boolean isVisible, long end, Visitor visitor) {
    skipGap(Math.min(end, BatchHeader.baseOffset(bytes, at)));
    long batchEnd = Math.min(end, BatchHeader.nextOffset(bytes, at));
    if (batchEnd <= offset) {
      return;
    }
    hasMissingRecords |=
        !isVisible || BatchHeader.recordCount(bytes, at) <= BatchHeader.lastOffsetDelta(bytes, at);
    if (!isVisible) {
      scannedBytes += BatchHeader.sizeBytes(bytes, at);
      offset = batchEnd;
      return;
    }
    Compression compression = Compression.of(BatchHeader.attributes(bytes, at));
    try {
      offset =
          SharedReaders.read(bytes, at, records -> visit(records, compression, batchEnd, visitor));
    } catch (InvalidBatchException e) {
      skip(batchEnd, Skipped.DAMAGED, "the batch cannot be decoded: " + e.getMessage());
    } catch (CodecUnavailableException e) {
      throw Problem.unavailable(String.valueOf(e.getMessage()));
    }
  }

  /// Returns the offset at which the scan continues.
  private long visit(RecordCursor record, Compression compression, long end, Visitor visitor) {
    while (record.next() && record.offset() < end) {
      if (record.offset() >= offset) {
        scannedRecords++;
        scannedBytes += record.recordSize();
        offset = record.offset() + 1;
        if (!visitor.visit(record, compression)) {
          isStopped = true;
          return offset;
        }
      }
    }
    return end;
  }

  private void stopAtLimits() {
    isStopped |=
        scannedBytes >= scanBytesMax
            || skipped.size() >= skippedMax
            || System.nanoTime() - deadlineNanos >= 0;
  }

  /// Reports a gap that the caller passes without a scan.
  void noteGap(long from, long to) {
    skipped.add(new Skipped(log.id().index(), from, to, Skipped.GAP, GAP_CAUSE));
  }

  private void skipGap(long to) {
    skip(to, Skipped.GAP, GAP_CAUSE);
  }

  private void skip(long to, String reason, String detail) {
    if (to > offset) {
      skipped.add(new Skipped(log.id().index(), offset, to, reason, detail));
      offset = to;
    }
  }
}
