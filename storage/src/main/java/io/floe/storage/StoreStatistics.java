package io.floe.storage;

/// What a store has done since it was opened.
///
/// @param writtenBytes of all completed writes: data files, the tail journal and its growth
/// @param inflightBytes appended and not yet durable
/// @param commits the store may go on recording into it
/// @param volume of a single directory
public record StoreStatistics(
    long writtenBytes, long inflightBytes, CommitDurations commits, VolumeLoad volume) {
  public StoreStatistics(long writtenBytes, long inflightBytes, CommitDurations commits) {
    this(writtenBytes, inflightBytes, commits, VolumeLoad.NONE);
  }
}
