package io.floe.storage.compaction;

import io.floe.model.SegmentId;
import io.floe.model.batch.BatchHeader;
import io.floe.model.batch.BatchReader;
import io.floe.model.batch.CodecUnavailableException;
import io.floe.model.batch.InvalidBatchException;
import io.floe.model.batch.KeyHash;
import io.floe.model.batch.RecordCursor;
import io.floe.model.compaction.CleaningRule;
import io.floe.model.compaction.RecordFate;
import io.floe.model.transaction.VisibleBatches;
import io.floe.storage.SegmentStore;
import io.floe.storage.format.StoreLayout;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.DoubleConsumer;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/// The cleaning engine of one compaction pass. It reads the partition twice, in memory that does
/// not depend on the number of keys or records.
///
/// 1. **Scan.** For each segment: [#beginSegment], [#scan] its batches, [#endSegment]. Each record
///    gets an ordinal, and each key goes into a [KeyIndex].
/// 2. **[#reduce]** marks the superseded records in a [DropBitmap] and summarizes the segments.
/// 3. **[#rewrite]** gives a [Rewriter] for a group of segments, which takes their batches again,
///    and then a [Verifier] for what was stored.
///
/// The caller reads and stores the batches, and so sets the pace. Buffers hold whole batches
/// between position and limit; they are neither modified nor kept.
///
/// Thread-safety: none. Every method may block on a scratch file.
///
/// Errors: after a [CleaningException] of a scan, call [#discardSegment]. After any other
/// exception, including one from the caller's own callbacks, only [#close] is allowed.
public final class Cleaner implements AutoCloseable {
  /// A version in the [KeyIndex] is the record's ordinal, followed by this many bits with its size
  /// in [#SIZE_UNIT_BYTES]. The size is 0 if the record is dropped even as the latest of its key.
  private static final int SIZE_BITS = 23;

  private static final long SIZE_MASK = (1L << SIZE_BITS) - 1;
  private static final int SIZE_UNIT_BYTES = 8;

  /// A record's length field, and what its offset and timestamp deltas may grow by in a new batch.
  private static final int RECORD_SLACK_BYTES = 12;

  private final CleanerSettings settings;
  private final ScratchFile scratch;
  private final KeyHash hash = KeyHash.random();
  private final BatchReader reader = new BatchReader(BatchReader.DECOMPRESSED_BYTES_MAX);
  private final KeyIndex keys;
  private final DropBitmap dropped;

  /// Offset and ordinal of each tombstone that has not expired.
  private final SpillingStack tombstones;

  private final List<ScannedSegment> segments = new ArrayList<>();
  private @Nullable SegmentRead current;

  /// From 1, so that versions are positive.
  private long nextOrdinal = 1;

  private boolean hasDiscarded;
  private boolean isReduced;

  /// @param scratchIo is told the bytes of each read and write of a scratch file beforehand. It may
  ///   block to throttle the pass, or throw to cancel it
  public Cleaner(CleanerSettings settings, IntConsumer scratchIo) {
    this(settings, scratchIo, CleanerLimits.DEFAULT);
  }

  Cleaner(CleanerSettings settings, IntConsumer scratchIo, CleanerLimits limits) {
    this.settings = settings;
    this.scratch = new ScratchFile(new ScratchSpace(settings, limits, scratchIo));
    this.keys = new KeyIndex(scratch);
    this.dropped = new DropBitmap(scratch);
    this.tombstones = new SpillingStack(scratch);
  }

  /// The store's directory for scratch files, which it empties when it opens.
  public static Path scratchDirectory(SegmentStore store) {
    return new StoreLayout(store.directory()).scratch();
  }

  /// Begins a segment that lies after those that have ended.
  ///
  /// @param digest its chain digest, as the metadata has it
  public void beginSegment(SegmentId id, long baseOffset, long endOffset, long digest) {
    requireBetweenSegments();
    if (endOffset < baseOffset
        || (!segments.isEmpty() && baseOffset < segments.getLast().endOffset)) {
      throw new IllegalArgumentException(
          "the segment [" + baseOffset + ", " + endOffset + ") is out of order");
    }
    current =
        new SegmentRead(new ScannedSegment(id, baseOffset, endOffset, digest, nextOrdinal), 0);
  }

  /// Takes the segment's next batches. The first lies at its base, even below the log start offset.
  public void scan(ByteBuffer batches, VisibleBatches visible) throws CleaningException {
    SegmentRead read = current();
    ScannedSegment segment = read.segment;
    for (int at = batches.position(); at < batches.limit(); ) {
      int sizeBytes = read.accept(batches, at, visible);
      segment.sizeBytes += sizeBytes;
      segment.batches++;
      segment.hasTransactions |=
          BatchHeader.isTransactional(batches, at) || BatchHeader.isControl(batches, at);
      if (visible.contains(batches, at)) {
        try {
          scanRecords(reader.open(batches, at), segment);
        } catch (InvalidBatchException e) {
          throw CleaningException.undecodable(BatchHeader.baseOffset(batches, at), e);
        } catch (CodecUnavailableException e) {
          throw CleaningException.withoutCodec(e);
        }
      }
      at += sizeBytes;
    }
  }

  private void scanRecords(RecordCursor record, ScannedSegment segment) throws CleaningException {
    CleaningRule rule = settings.rule();
    while (record.next()) {
      long ordinal = nextOrdinal++;
      long offset = record.offset();
      long size = 0;
      segment.records++;
      long timestamp = record.timestamp();
      segment.newestTimestamp = Math.max(segment.newestTimestamp, timestamp);
      segment.lacksTimestamp |= timestamp < 0;
      if (rule.fate(offset, false, record.hasKey(), record.hasValue(), false) == RecordFate.KEPT) {
        size =
            Math.min(
                SIZE_MASK, Math.ceilDiv(record.recordSize() + RECORD_SLACK_BYTES, SIZE_UNIT_BYTES));
        segment.survivors++;
        segment.survivorBytes += size * SIZE_UNIT_BYTES;
        if (record.hasKey() && !record.hasValue()) {
          tombstones.push(offset, ordinal);
        }
      } else {
        dropped.add(ordinal);
      }
      if (rule.supersedes(offset, false, record.hasKey())) {
        hash.hash(record.buffer(), record.contentPosition(), record.keySize());
        keys.add(hash.high(), hash.low(), Math.multiplyExact(ordinal, 1L << SIZE_BITS) | size);
      }
    }
  }

  /// Ends the segment, whose batches must have reached its end offset and its digest.
  public void endSegment() throws CleaningException {
    SegmentRead read = current();
    read.requireEnd();
    read.segment.visibility = read.visibility();
    segments.add(read.segment);
    current = null;
  }

  /// Forgets the segment that was begun, if any: its records supersede nothing. It may be begun
  /// again.
  public void discardSegment() {
    hasDiscarded |= current != null;
    current = null;
  }

  /// Decides which records survive, and returns a summary of each segment that has ended.
  ///
  /// @param progress from 0 to 1, called often. It may throw to cancel the pass
  public List<SegmentSummary> reduce(DoubleConsumer progress) throws CleaningException {
    requireBetweenSegments();
    isReduced = true;
    Supersession supersession = new Supersession();
    keys.reduce(supersession, progress);
    // From the last tombstone to the first.
    while (!tombstones.isEmpty()) {
      long ordinal = tombstones.pop();
      long offset = tombstones.pop();
      int index = supersession.segmentOf(ordinal);
      if (index >= 0 && !dropped.contains(ordinal)) {
        segments.get(index).firstTombstone = offset;
      }
    }
    progress.accept(1);
    return segments.stream().map(ScannedSegment::summary).toList();
  }

  /// The largest timestamp of a segment's records; -1 if it has no record, or one without a
  /// timestamp.
  ///
  /// @param index into the result of [#reduce]
  public long newestTimestamp(int index) {
    ScannedSegment segment = segments.get(index);
    return segment.lacksTimestamp ? -1 : segment.newestTimestamp;
  }

  /// Begins to rewrite neighbouring segments into one.
  ///
  /// @param first index into the result of [#reduce]
  /// @param last the same, inclusive
  /// @param sink takes the output's batches, about a mebibyte at a time and valid during the call
  public Rewriter rewrite(int first, int last, SegmentId output, Consumer<ByteBuffer> sink) {
    if (!isReduced) {
      throw new IllegalStateException("the pass has not been reduced");
    }
    return new Rewriter(segments.subList(first, last + 1), output, settings, dropped, reader, sink);
  }

  /// Frees the scratch space.
  @Override
  public void close() {
    scratch.close();
  }

  private SegmentRead current() {
    if (current == null) {
      throw new IllegalStateException("no segment has been begun");
    }
    return current;
  }

  private void requireBetweenSegments() {
    if (current != null || isReduced) {
      throw new IllegalStateException(isReduced ? "the scan is over" : "a segment has not ended");
    }
  }

  /// Drops superseded records and takes them off their segments' counts.
  private final class Supersession implements KeyIndex.Versions {
    private final long[] endOrdinals =
        segments.stream().mapToLong(ScannedSegment::endOrdinal).toArray();

    @Override
    public boolean isValid(long version) {
      return !hasDiscarded || segmentOf(version >>> SIZE_BITS) >= 0;
    }

    @Override
    public void superseded(long version) throws CleaningException {
      long size = version & SIZE_MASK;
      if (size > 0) {
        long ordinal = version >>> SIZE_BITS;
        dropped.add(ordinal);
        ScannedSegment segment = segments.get(segmentOf(ordinal));
        segment.survivors--;
        segment.survivorBytes -= size * SIZE_UNIT_BYTES;
      }
    }

    /// The index of a record's segment, or -1 if that was discarded.
    int segmentOf(long ordinal) {
      int low = 0;
      int high = endOrdinals.length;
      while (low < high) {
        int middle = (low + high) >>> 1;
        if (endOrdinals[middle] <= ordinal) {
          low = middle + 1;
        } else {
          high = middle;
        }
      }
      return low < endOrdinals.length && segments.get(low).firstOrdinal <= ordinal ? low : -1;
    }
  }
}
