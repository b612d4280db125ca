package io.floe.storage.compaction;

import io.floe.model.SegmentId;
import io.floe.model.batch.BatchHeader;
import io.floe.model.metadata.CompactionState;

/// What a pass has counted in one segment so far.
final class ScannedSegment {
  final SegmentId id;
  final long baseOffset;
  final long endOffset;
  final long digest;

  /// Of its first record. Markers and aborted records have no ordinal.
  final long firstOrdinal;

  /// See [SegmentRead#visibility()].
  long visibility;

  long sizeBytes;
  long batches;
  long records;
  long survivors;

  /// An upper bound of the survivors' uncompressed size.
  long survivorBytes;

  long firstTombstone = CompactionState.NO_TOMBSTONE;
  boolean hasTransactions;
  long newestTimestamp = -1;
  boolean lacksTimestamp;

  ScannedSegment(SegmentId id, long baseOffset, long endOffset, long digest, long firstOrdinal) {
    this.id = id;
    this.baseOffset = baseOffset;
    this.endOffset = endOffset;
    this.firstOrdinal = firstOrdinal;
    this.digest = digest;
  }

  long endOrdinal() {
    return firstOrdinal + records;
  }

  SegmentSummary summary() {
    long headers =
        Math.min(survivors, batches) + 1 + (endOffset - baseOffset) / BatchPacker.OFFSETS_MAX;
    return new SegmentSummary(
        baseOffset,
        endOffset,
        sizeBytes,
        records,
        survivors,
        hasTransactions || survivors < records,
        Math.min(sizeBytes, survivorBytes + headers * BatchHeader.SIZE_BYTES),
        firstTombstone);
  }
}
