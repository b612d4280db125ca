package io.floe.storage;

import io.floe.model.metrics.DurationHistogram;

/// How long the phases of a store's commit groups took.
///
/// @param queued from when a group's first segment was queued until the group began
/// @param written the write of its frame
/// @param synced the sync of the journal
public record CommitDurations(
    DurationHistogram queued, DurationHistogram written, DurationHistogram synced) {

  public CommitDurations() {
    this(new DurationHistogram(), new DurationHistogram(), new DurationHistogram());
  }

  /// Counts the groups of another store too.
  public void add(CommitDurations other) {
    queued.add(other.queued);
    written.add(other.written);
    synced.add(other.synced);
  }
}
