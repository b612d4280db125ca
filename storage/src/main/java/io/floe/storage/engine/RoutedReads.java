package io.floe.storage.engine;

import io.floe.model.LogSlice;
import io.floe.model.SegmentId;
import io.floe.storage.SegmentReads;
import io.floe.storage.StoreException;
import org.jspecify.annotations.Nullable;

/// Reads each segment from the directory that holds it, and follows one that has just moved.
///
/// Thread-safety: any thread.
final class RoutedReads implements SegmentReads {
  private final SegmentLocations locations;

  @FunctionalInterface
  interface Read<T extends @Nullable Object> {
    T from(SegmentReads reads) throws StoreException;
  }

  RoutedReads(SegmentLocations locations) {
    this.locations = locations;
  }

  <T extends @Nullable Object> T route(SegmentId segment, Read<T> read) throws StoreException {
    MemberStore holder = locations.holder(segment);
    if (holder == null) {
      throw new StoreException(
          StoreException.Category.IO, "segment " + segment + " is not in the store");
    }
    try {
      return read.from(holder.store.reads());
    } catch (StoreException e) {
      MemberStore now = locations.holder(segment);
      if (now == null || now.equals(holder)) {
        throw e;
      }
      return read.from(now.store.reads());
    }
  }

  @Override
  public LogSlice read(SegmentId segment, long offset, long endOffset, int maxBytes)
      throws StoreException {
    return route(segment, reads -> reads.read(segment, offset, endOffset, maxBytes));
  }

  @Override
  public long visitHeaders(SegmentId segment, long offset, long endOffset, HeaderVisitor visitor)
      throws StoreException {
    return route(segment, reads -> reads.visitHeaders(segment, offset, endOffset, visitor));
  }

  @Override
  public @Nullable Found firstAtOrAfter(
      SegmentId segment, long timestamp, long fromOffset, long endOffset) throws StoreException {
    return this.<@Nullable Found>route(
        segment, reads -> reads.firstAtOrAfter(segment, timestamp, fromOffset, endOffset));
  }

  @Override
  public @Nullable Found maxTimestamp(SegmentId segment, long fromOffset, long endOffset)
      throws StoreException {
    return this.<@Nullable Found>route(
        segment, reads -> reads.maxTimestamp(segment, fromOffset, endOffset));
  }

  @Override
  public Summary summary(SegmentId segment) throws StoreException {
    return route(segment, reads -> reads.summary(segment));
  }

  @Override
  public long bytesBetween(SegmentId segment, long fromOffset, long toOffset)
      throws StoreException {
    return route(segment, reads -> reads.bytesBetween(segment, fromOffset, toOffset));
  }

  @Override
  public long digestAt(SegmentId segment, long offset) throws StoreException {
    return route(segment, reads -> reads.digestAt(segment, offset));
  }
}
