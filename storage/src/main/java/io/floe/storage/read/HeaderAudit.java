package io.floe.storage.read;

import io.floe.model.LogSlice;
import io.floe.model.batch.BatchHeader;
import io.floe.model.batch.CodecUnavailableException;
import io.floe.model.batch.TimestampRange;
import io.floe.storage.StoreException;
import io.floe.storage.format.SparseIndex;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// Detects batch headers in one segment whose largest timestamp differs from that of their records,
/// and builds a time index that is right in spite of them.
///
/// Earlier versions stored headers as producers sent them, and built the index and the footer from
/// those headers. Nothing on disk says which version wrote a segment, and decoding every segment
/// that a lookup passes would read the whole partition. The audit therefore decodes a sample: the
/// [#SAMPLE_BYTES] before the place where a lookup ends. If timestamps rise with offsets, any
/// record that a wrong header hid from the lookup is followed only by wrong headers up to that
/// place, so the sample shows one. Once it does, the whole segment is decoded, once per process.
///
/// The caller holds a pin of the segment. Thread-safety: any thread.
final class HeaderAudit {
  /// About what a lookup already reads of a full segment for its footer.
  static final int SAMPLE_BYTES = 256 << 10;

  /// Bytes between two entries of the corrected index, which stays in memory.
  private static final int INDEX_INTERVAL_BYTES = 256 << 10;

  private static final int READ_BYTES = 1 << 20;

  private final StoredSegment segment;
  private volatile boolean hasFoundWrongHeader;

  /// The segment's end offset when the sample before its end last passed. Most lookups end there.
  private volatile long passedEndOffset = -1;

  private @Nullable SparseIndex corrected;

  HeaderAudit(StoredSegment segment) {
    this.segment = segment;
  }

  boolean hasFoundWrongHeader() {
    return hasFoundWrongHeader;
  }

  void foundWrongHeader() {
    hasFoundWrongHeader = true;
  }

  /// Audits the sample before `endOffset`. Returns false if this or an earlier audit found a wrong
  /// header. Batches that cannot be read pass: whoever needs them reports the failure.
  boolean passes(StoredSegment.View view, SparseIndex index, long endOffset) {
    if (hasFoundWrongHeader || endOffset == passedEndOffset || index.size() == 0) {
      return !hasFoundWrongHeader;
    }
    SparseIndex.Entry last = index.floorByOffset(endOffset - 1);
    SparseIndex.Entry first = index.floorByPosition(last.position() - SAMPLE_BYTES);
    try {
      decode(
          view,
          index,
          first.offset(),
          endOffset,
          (batches, at, maxTimestamp) -> {
            if (maxTimestamp != BatchHeader.maxTimestamp(batches, at)) {
              foundWrongHeader();
            }
          });
      if (endOffset == view.endOffset()) {
        passedEndOffset = endOffset;
      }
    } catch (IOException | StoreException e) {
      // Not remembered, so the next lookup tries again.
    }
    return !hasFoundWrongHeader;
  }

  /// An index of the records' own timestamps, without digests. Its last entry lies at the end that
  /// the segment had at the first call, or at its first damage.
  synchronized SparseIndex correctedIndex(StoredSegment.View view, SparseIndex index)
      throws IOException, StoreException {
    if (corrected == null) {
      IndexBuilder builder = new IndexBuilder(view.baseOffset());
      try {
        decode(view, index, view.baseOffset(), view.endOffset(), builder);
      } catch (StoreException e) {
        if (e.category() != StoreException.Category.DAMAGED) {
          throw e;
        }
        // A lookup that has to pass the last entry meets the damage and reports it.
      }
      builder.addEntry();
      corrected = builder.index;
    }
    return corrected;
  }

  @FunctionalInterface
  private interface BatchVisitor {
    /// @param maxTimestamp of the records, or of the header when they cannot be decoded
    void visit(ByteBuffer batches, int at, long maxTimestamp);
  }

  /// Visits the batches from the one that begins at `fromOffset` to the one before `endOffset`.
  private void decode(
      StoredSegment.View view,
      SparseIndex index,
      long fromOffset,
      long endOffset,
      BatchVisitor visitor)
      throws IOException, StoreException {
    long offset = fromOffset;
    while (offset < endOffset) {
      try (LogSlice slice = BatchReads.read(segment, view, index, offset, endOffset, READ_BYTES)) {
        ByteBuffer batches = slice.asBuffer();
        for (int at = batches.position();
            at < batches.limit();
            at += BatchHeader.sizeBytes(batches, at)) {
          TimestampRange records = TimestampRange.ofRecords(batches, at);
          visitor.visit(
              batches, at, records == null ? BatchHeader.maxTimestamp(batches, at) : records.max());
        }
        offset = slice.nextOffset();
      } catch (CodecUnavailableException e) {
        throw new IOException(e.getMessage(), e);
      }
    }
  }

  private static final class IndexBuilder implements BatchVisitor {
    private final SparseIndex index = new SparseIndex();
    private long offset;
    private long position;
    private long maxTimestamp = SparseIndex.NO_TIMESTAMP;
    private long nextEntryPosition;

    IndexBuilder(long baseOffset) {
      offset = baseOffset;
    }

    @Override
    public void visit(ByteBuffer batches, int at, long batchMaxTimestamp) {
      if (position >= nextEntryPosition) {
        addEntry();
      }
      maxTimestamp = Math.max(maxTimestamp, batchMaxTimestamp);
      offset = BatchHeader.nextOffset(batches, at);
      position += BatchHeader.sizeBytes(batches, at);
    }

    void addEntry() {
      index.add(offset, position, 0, maxTimestamp);
      nextEntryPosition = position + INDEX_INTERVAL_BYTES;
    }
  }
}
