package io.floe.storage.read;

import io.floe.model.SegmentId;
import java.util.LinkedHashMap;
import java.util.Map;

/// Limits the data files that are open for reading. The least recently used ones are closed first.
///
/// Thread-safety: any thread.
final class ReadChannels {
  private final int channelsMax;
  private final Map<SegmentId, StoredSegment> withChannel = new LinkedHashMap<>(16, 0.75f, true);

  ReadChannels(int channelsMax) {
    this.channelsMax = channelsMax;
  }

  /// Notes that a segment was used, and closes idle files above the limit.
  void trim(StoredSegment segment) {
    synchronized (withChannel) {
      if (segment.hasChannel()) {
        withChannel.put(segment.id, segment);
      }
      closeIdleAbove(channelsMax);
    }
  }

  /// Whether a slice may hold this segment's file open. One fetch can read more partitions than the
  /// process has descriptors.
  boolean mayKeepOpen(StoredSegment segment) {
    synchronized (withChannel) {
      if (withChannel.containsKey(segment.id)) {
        return true;
      }
      closeIdleAbove(channelsMax - 1);
      return withChannel.size() < channelsMax;
    }
  }

  private void closeIdleAbove(int channels) {
    var eldest = withChannel.values().iterator();
    while (withChannel.size() > channels && eldest.hasNext()) {
      if (eldest.next().closeIfIdle()) {
        eldest.remove();
      }
    }
  }

  /// Closes every file that nobody reads.
  void closeIdle() {
    synchronized (withChannel) {
      withChannel.values().removeIf(StoredSegment::closeIfIdle);
    }
  }
}
