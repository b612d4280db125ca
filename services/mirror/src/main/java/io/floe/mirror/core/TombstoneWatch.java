package io.floe.mirror.core;

import io.floe.model.TopicId;
import io.floe.model.metadata.TopicConfigs;
import io.floe.model.metadata.TopicRecord;
import io.floe.model.mirror.MirrorTopic;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntToLongFunction;

/// Knows whether a compacted topic may have missed a tombstone. The source removes one
/// `delete.retention.ms` after it was written at the earliest, so a copy that was complete more
/// recently has missed none.
///
/// Units: milliseconds since 1970. Thread-safety: none.
public final class TombstoneWatch {
  /// A shorter retention would put every topic in doubt for ever.
  private static final long WINDOW_MILLIS_MIN = 60_000;

  private final Map<TopicId, Sample> samples = new HashMap<>();

  private record Sample(long millis, List<Long> sourceEnds) {}

  public static boolean isInDoubt(TopicRecord topic, MirrorTopic mirrored, long nowMillis) {
    return mirrored.needsVerification()
        || (topic.isCompacted() && nowMillis - mirrored.completeMillis() > window(topic));
  }

  /// Whether the stored time is old enough to be advanced. Only a verification ends a doubt.
  public static boolean isDue(TopicRecord topic, MirrorTopic mirrored, long nowMillis) {
    return nowMillis - mirrored.completeMillis() > window(topic) / 4
        && !isInDoubt(topic, mirrored, nowMillis);
  }

  private static long window(TopicRecord topic) {
    return Math.max(WINDOW_MILLIS_MIN, topic.number(TopicConfigs.DELETE_RETENTION_MS));
  }

  /// Returns a time whose source ends the copy has reached now, or -1.
  ///
  /// @param millis from before `sourceEnds` were read
  public long observe(
      TopicId topic, long millis, List<Long> sourceEnds, IntToLongFunction localEnd) {
    Sample oldest = samples.computeIfAbsent(topic, _ -> new Sample(millis, sourceEnds));
    for (int index = 0; index < oldest.sourceEnds().size(); index++) {
      if (localEnd.applyAsLong(index) < oldest.sourceEnds().get(index)) {
        return -1;
      }
    }
    samples.remove(topic);
    return oldest.millis();
  }

  public void retain(Set<TopicId> topics) {
    samples.keySet().retainAll(topics);
  }
}
