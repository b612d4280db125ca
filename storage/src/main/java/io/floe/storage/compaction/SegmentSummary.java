package io.floe.storage.compaction;

/// What a pass found in one segment.
///
/// @param records without markers and aborted records
/// @param needsRewrite whether it has a record to drop, a transactional batch or a marker
/// @param survivingBytes a generous estimate of its size after a rewrite, at most `sizeBytes`
/// @param firstTombstone offset of the first one that survives, or
///   [io.floe.model.metadata.CompactionState#NO_TOMBSTONE]
public record SegmentSummary(
    long baseOffset,
    long endOffset,
    long sizeBytes,
    long records,
    long survivors,
    boolean needsRewrite,
    long survivingBytes,
    long firstTombstone) {}
