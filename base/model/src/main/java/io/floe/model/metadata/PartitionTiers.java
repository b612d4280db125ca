package io.floe.model.metadata;

/// Where a partition's records are, according to the metadata.
///
/// @param localStartOffset the first offset from which on nothing is evicted
/// @param uploadedEndOffset the end of the uploaded prefix; the chain's base if that is empty
/// @param pendingSegments sealed segments without an object
public record PartitionTiers(
    long localStartOffset,
    long uploadedEndOffset,
    long remoteBytes,
    long remoteSegments,
    long evictedBytes,
    int pendingSegments) {
  /// O(entries of the chain).
  public static PartitionTiers of(PartitionRecord partition) {
    long localStart = partition.logStartOffset();
    long uploadedEnd = partition.chain().get(0).baseOffset();
    long bytes = 0;
    long segments = 0;
    long evicted = 0;
    int pending = 0;
    for (SegmentRecord segment : partition.chain()) {
      RemoteSegment remote = segment.remote();
      if (remote == null) {
        pending += segment.isSealed() ? 1 : 0;
        continue;
      }
      bytes += remote.sizeBytes();
      segments += remote.segments();
      long next = partition.afterGaps(segment.sealed().endOffset());
      if (pending == 0) {
        uploadedEnd = next;
      }
      if (segment.isEvicted()) {
        evicted += remote.sizeBytes();
        localStart = Math.max(localStart, next);
      }
    }
    return new PartitionTiers(localStart, uploadedEnd, bytes, segments, evicted, pending);
  }
}
