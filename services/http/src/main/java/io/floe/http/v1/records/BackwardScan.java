package io.floe.http.v1.records;

import io.floe.http.rest.Problem;
import io.floe.model.batch.Compression;
import io.floe.model.batch.RecordCursor;
import io.floe.model.metadata.ForcedGap;
import java.util.ArrayDeque;
import java.util.Deque;

/// Offers the records of one partition to a [Selection], newest first. A log can only be scanned
/// forward, so this scans growing windows from the end.
///
/// Thread-safety: one thread, which blocks on the disk.
final class BackwardScan {
  /// The offsets of the first window.
  private static final int WINDOW_MIN = 8;

  /// Windows that grew over compacted offsets must not take in a dense log before them.
  private static final int WINDOW_MAX = 1 << 15;

  /// A search can stop only between windows.
  private static final long WINDOW_BYTES = 4 << 20;

  private final LeaderRead.Range range;
  private final PartitionScanner scanner;
  private final ReadOptions options;
  private final RecordPicker picker;
  private final long deadlineNanos;

  private long end;
  private long lowest;
  private long size = WINDOW_MIN;
  private long rank = Long.MAX_VALUE;
  private boolean isUnwanted;

  BackwardScan(
      LeaderRead.Range range,
      PartitionScanner scanner,
      ReadOptions options,
      RecordPicker picker,
      long deadlineNanos) {
    this.range = range;
    this.scanner = scanner;
    this.options = options;
    this.picker = picker;
    this.deadlineNanos = deadlineNanos;
    end = range.to();
    lowest = range.from();
  }

  LeaderRead.Range range() {
    return range;
  }

  PartitionScanner scanner() {
    return scanner;
  }

  /// The offset before which nothing has been offered.
  long end() {
    return end;
  }

  /// No record that is still to come has a higher rank.
  long rank() {
    return rank;
  }

  boolean isDone() {
    return isUnwanted || end <= lowest;
  }

  /// Scans one window, or passes one gap.
  void step(Selection selection) {
    ForcedGap gap = range.gaps().lastBelow(end);
    if (gap != null && gap.toOffset() >= end) {
      long before = Math.max(lowest, gap.fromOffset());
      scanner.noteGap(before, end);
      end = before;
      return;
    }
    long from = Math.max(Math.max(lowest, gap == null ? 0 : gap.toOffset()), end - size);
    if (scanner.hasMissingRecords()) {
      // One compacted batch can cover a billion offsets.
      from = Math.max(lowest, scanner.batchStart(from));
    }
    Window window = new Window();
    long bytesBefore = scanner.scannedBytes();
    scanner.scan(from, end, window);
    if (scanner.nextOffset() < end) {
      throw Problem.unavailable("its last records were not read in time");
    }
    long bytes = Math.max(1, scanner.scannedBytes() - bytesBefore);
    size = Math.clamp(size * WINDOW_BYTES / bytes, 1, Math.min(size * 4, WINDOW_MAX));
    for (RecordCopy record : window.records.reversed()) {
      rank = Math.min(rank, record.timestamp());
      if (!selection.offer(record.withRank(rank))) {
        isUnwanted = true;
        end = record.offset();
        return;
      }
    }
    rank = Math.min(rank, window.firstTimestamp);
    end = from;
    if (scanner.hasMissingRecords()) {
      // The range assumed a record at each offset.
      lowest = range.log().logStartOffset();
    }
  }

  /// The last records of a scan: those that fit in a response, and the one before them, at which
  /// the selection ends.
  private final class Window implements PartitionScanner.Visitor {
    private final Deque<RecordCopy> records = new ArrayDeque<>();
    private long weightBytes;
    private long firstTimestamp = Long.MAX_VALUE;

    @Override
    public boolean visit(RecordCursor record, Compression compression) {
      if (firstTimestamp == Long.MAX_VALUE) {
        firstTimestamp = record.timestamp();
      }
      RecordCopy copy = picker.pick(range.log().id().index(), record, compression);
      if (copy != null) {
        records.add(copy);
        weightBytes += copy.weightBytes();
        while (weightBytes - records.getFirst().weightBytes() > options.maxBytes()
            || records.size() > options.limit() + 1) {
          weightBytes -= records.removeFirst().weightBytes();
        }
      }
      return picker.hasTime(deadlineNanos);
    }
  }
}
