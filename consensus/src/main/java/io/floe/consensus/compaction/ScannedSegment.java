package io.floe.consensus.compaction;

import io.floe.model.metadata.CompactionState;
import io.floe.model.metadata.RecordAges;

/// What the scan found out about one input.
///
/// @param needsRewrite whether it has a record to drop or a transaction to resolve
/// @param survivingBytes an upper bound of its size after a rewrite
/// @param firstTombstone the first one that stays, or [CompactionState#NO_TOMBSTONE]
/// @param newestTimestamp of its records; negative if one has none
public record ScannedSegment(
    PassInput input,
    boolean needsRewrite,
    long survivingBytes,
    long firstTombstone,
    long newestTimestamp) {

  /// An input that loses nothing.
  static ScannedSegment unchanged(PassInput input) {
    return new ScannedSegment(
        input, false, input.sizeBytes(), CompactionState.NO_TOMBSTONE, input.ages().newestMillis());
  }

  RecordAges ages() {
    return input.confirmed(newestTimestamp).ages();
  }
}
