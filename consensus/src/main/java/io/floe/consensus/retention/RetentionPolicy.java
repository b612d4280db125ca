package io.floe.consensus.retention;

import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.TopicConfigs;
import io.floe.model.metadata.TopicRecord;

/// How long a topic's records are kept, by Kafka's settings.
///
/// @param isDeleting whether `cleanup.policy` has `delete`; without it nothing goes by time or
///   size, only by what somebody asks for
/// @param keptMillis age at which a segment expires; -1 for never
/// @param keptBytes bytes that a partition keeps; -1 for no bound
/// @param heldFrom the first offset that the topic's table or schedule still needs
public record RetentionPolicy(boolean isDeleting, long keptMillis, long keptBytes, long heldFrom) {
  static final long FOR_EVER = -1;

  /// Without a table.
  public RetentionPolicy(boolean isDeleting, long keptMillis, long keptBytes) {
    this(isDeleting, keptMillis, keptBytes, Long.MAX_VALUE);
  }

  public static RetentionPolicy of(TopicRecord topic) {
    return new RetentionPolicy(
        topic.allowsDeletion(),
        topic.number(TopicConfigs.RETENTION_MS),
        Math.max(FOR_EVER, topic.number(TopicConfigs.RETENTION_BYTES)));
  }

  /// The policy in force. A mirrored topic's log start follows its source's instead.
  public static RetentionPolicy of(MetadataState state, TopicRecord topic, int partition) {
    RetentionPolicy set =
        state.mirrors().isMirrored(topic.id())
            ? new RetentionPolicy(false, FOR_EVER, FOR_EVER)
            : of(topic);
    return new RetentionPolicy(
        set.isDeleting, set.keptMillis, set.keptBytes, state.heldFrom(topic, partition));
  }

  /// This policy, which also keeps the records from an offset on.
  public RetentionPolicy holding(long offset) {
    return new RetentionPolicy(isDeleting, keptMillis, keptBytes, Math.min(heldFrom, offset));
  }

  boolean isByTime() {
    return isDeleting && keptMillis != FOR_EVER;
  }

  /// Whether a time lies further back than the retention period. One in the future does not.
  public boolean isTooOld(long timestamp, long nowMillis) {
    return isByTime() && timestamp < nowMillis && nowMillis - timestamp > keptMillis;
  }

  /// Whether a timestamp can date a segment: it exists, and does not lie in the future.
  public static boolean isPlausible(long timestamp, long nowMillis) {
    return timestamp >= 0 && timestamp - RetentionPlan.CLOCK_SKEW_MILLIS <= nowMillis;
  }

  public boolean isBySize() {
    return isDeleting && keptBytes != FOR_EVER;
  }
}
