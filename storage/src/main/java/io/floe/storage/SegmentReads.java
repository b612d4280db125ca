package io.floe.storage;

import io.floe.model.LogSlice;
import io.floe.model.SegmentId;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// The read side of a store. Methods may read the disk; call them on a thread that may block.
///
/// Thread-safety: any thread. Errors: [StoreException] with DAMAGED when the wanted bytes lie in a
/// damaged range ([StoreException#readableFrom()] says where to go on), IO when the segment is not
/// here.
public interface SegmentReads {

  /// Whole batches from the one that holds `offset`, ending at or before `endOffset`, which is a
  /// batch boundary (the high watermark, or the segment's end).
  ///
  /// @param maxBytes bound on the slice; the first batch is whole even if larger
  LogSlice read(SegmentId segment, long offset, long endOffset, int maxBytes) throws StoreException;

  /// Shows the headers of the batches from the one that holds `offset` up to `endOffset`, a batch
  /// boundary, in order, without reading what lies between them. A transaction marker is shown
  /// whole, after its checksum was verified.
  ///
  /// @return where the batch behind the last one begins: below `endOffset` when fewer bytes are
  ///   readable, or when damage begins there, as a call from there says
  long visitHeaders(SegmentId segment, long offset, long endOffset, HeaderVisitor visitor)
      throws StoreException;

  /// Sees the headers of batches.
  @FunctionalInterface
  interface HeaderVisitor {

    /// Sees one.
    ///
    /// @param header from position 0; valid during the call
    void batch(ByteBuffer header);
  }

  /// First record with a timestamp ≥ `timestamp` and an offset in [`fromOffset`, `endOffset`), or
  /// null. Exact: batches are decoded. Of one that cannot be, or whose records decompress to more
  /// than [BatchReader#DECOMPRESSED_BYTES_MAX], it is the first offset and the largest timestamp.
  @Nullable Found firstAtOrAfter(SegmentId segment, long timestamp, long fromOffset, long endOffset)
      throws StoreException;

  /// As above, from the segment's base.
  default @Nullable Found firstAtOrAfter(SegmentId segment, long timestamp, long endOffset)
      throws StoreException {
    return firstAtOrAfter(segment, timestamp, 0, endOffset);
  }

  /// Record with the largest timestamp and an offset in [`fromOffset`, `endOffset`) (the first of
  /// equals), or null when there is none.
  @Nullable Found maxTimestamp(SegmentId segment, long fromOffset, long endOffset)
      throws StoreException;

  /// As above, from the segment's base.
  default @Nullable Found maxTimestamp(SegmentId segment, long endOffset) throws StoreException {
    return maxTimestamp(segment, 0, endOffset);
  }

  /// What a sealed segment is, as a whole.
  Summary summary(SegmentId segment) throws StoreException;

  /// Bytes between two offsets by the sparse index: exact at batch boundaries that are indexed or
  /// in the tail, otherwise to within one index interval; never 0 when there is something.
  long bytesBetween(SegmentId segment, long fromOffset, long toOffset) throws StoreException;

  /// Chain digest of everything below an offset: what a frame that ends there carries. Appended,
  /// not yet durable batches count as long as their segment is open here.
  ///
  /// @param offset a batch boundary from the base to the end
  long digestAt(SegmentId segment, long offset) throws StoreException;

  /// A sealed segment as a whole.
  ///
  /// @param sizeBytes of its batches
  /// @param maxTimestamp largest timestamp that its batch headers state; -1 when they state none or
  ///   one of them is known to be wrong
  /// @param writtenMillis when this replica was sealed, in milliseconds since 1970; none of its
  ///   records was written later. [Long#MAX_VALUE] when unknown
  record Summary(long sizeBytes, long maxTimestamp, long writtenMillis) {}

  /// A record's place and time.
  record Found(long offset, long timestamp) {}
}
