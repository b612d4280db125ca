package io.floe.storage.remote;

import io.floe.model.LogSlice;
import io.floe.storage.SegmentSpec;
import io.floe.storage.StoreException;

/// A sealed segment that is to be uploaded.
///
/// @param isDamaged whether the metadata says that a range is damaged on every replica. Only then
///   does the upload leave unreadable ranges out
/// @param producerState at `endOffset`
public record UploadSource(
    SegmentSpec spec,
    long endOffset,
    long digest,
    boolean isDamaged,
    @SuppressWarnings("ArrayRecordComponent") byte[] producerState,
    Batches batches) {

  /// Reads the segment from any replica, as [SegmentReads#read] does. May block.
  @FunctionalInterface
  public interface Batches {
    LogSlice read(long offset, long endOffset, int maxBytes) throws StoreException;
  }

  /// At least one batch.
  LogSlice read(long offset, long limitOffset) throws StoreException {
    LogSlice slice = batches.read(offset, limitOffset, SegmentObject.BLOCK_BYTES);
    if (slice.nextOffset() <= offset) {
      slice.close();
      throw new StoreException(
          StoreException.Category.IO, "segment " + spec.id() + " has no batch at " + offset);
    }
    return slice;
  }
}
