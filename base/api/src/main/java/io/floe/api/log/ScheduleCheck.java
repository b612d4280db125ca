package io.floe.api.log;

import io.floe.model.Partitioner;
import io.floe.model.batch.RecordCursor;
import io.floe.model.batch.ValueCheck;
import io.floe.model.bytes.MessageFormats;
import io.floe.model.metadata.ScheduleConfigs;
import io.floe.model.metadata.TableConfigs;
import io.floe.model.metadata.TopicConfig;
import io.floe.model.metadata.TopicConfigs;
import io.floe.model.metadata.TopicRecord;
import io.floe.model.schedule.DueTime;
import io.floe.model.schedule.ScheduleHeaders;
import io.floe.model.units.Durations;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Checks the records of one batch for a schedule topic: their time, their key, and what their
/// target would refuse later.
///
/// Thread-safety: none.
final class ScheduleCheck implements ValueCheck, RecordCursor.HeaderVisitor {
  private static final ByteBuffer AT = ascii(ScheduleHeaders.AT);
  private static final ByteBuffer AFTER = ascii(ScheduleHeaders.AFTER);
  private static final String TIME_PREFIX = "floe.deliver";
  private static final String RESERVED_PREFIX = "floe.schedule.";
  private static final String EXAMPLES =
      ScheduleHeaders.AFTER + "=30m or " + ScheduleHeaders.AT + "=2026-01-31T12:00:00Z";

  private final TopicRecord topic;
  private final int partition;
  private final long nowMillis;
  private final boolean replaces;
  private final boolean hasDefaultDelay;
  private final long delayMillisMax;
  private final boolean needsKeys;
  private final @Nullable ValueCheck values;

  private int times;
  private @Nullable String headerProblem;

  /// Makes the check of one batch.
  ///
  /// @param values the target's check of schemas, if it has one
  ScheduleCheck(
      TopicRecord topic,
      int partition,
      TopicRecord target,
      long nowMillis,
      @Nullable ValueCheck values) {
    this.topic = topic;
    this.partition = partition;
    this.nowMillis = nowMillis;
    this.values = values;
    replaces = ScheduleConfigs.replacesByKey(topic);
    hasDefaultDelay = topic.number(ScheduleConfigs.DELAY_MS) >= 0;
    delayMillisMax = topic.number(ScheduleConfigs.DELAY_MAX_MS);
    needsKeys = target.isCompacted();
  }

  /// The schedule topic with its target's schemas, and the lower of their size limits.
  static TopicRecord rules(TopicRecord topic, TopicRecord target) {
    TopicRecord rules =
        CopyRules.with(
            topic, TableConfigs.SCHEMA_VALIDATION, target.config(TableConfigs.SCHEMA_VALIDATION));
    rules =
        CopyRules.with(
            rules, TableConfigs.SCHEMA_SUBJECTS, String.join(",", TableConfigs.subjects(target)));
    for (TopicConfig limit :
        List.of(TopicConfigs.MAX_MESSAGE_BYTES, TopicConfigs.MAX_DECOMPRESSED_MESSAGE_BYTES)) {
      if (target.number(limit) < topic.number(limit)) {
        rules = CopyRules.with(rules, limit, target.config(limit));
      }
    }
    return rules;
  }

  private static ByteBuffer ascii(String text) {
    return ByteBuffer.wrap(text.getBytes(StandardCharsets.US_ASCII));
  }

  @Override
  public @Nullable String problem(RecordCursor record) {
    times = 0;
    headerProblem = null;
    record.visitHeaders(this);
    String problem = headerProblem != null ? headerProblem : timeProblem(record);
    if (problem == null) {
      problem = keyProblem(record);
    }
    return problem == null && values != null && record.hasValue()
        ? values.problem(record)
        : problem;
  }

  @Override
  public boolean visit(ByteBuffer name, @Nullable ByteBuffer value) {
    if (name.equals(AT) || name.equals(AFTER)) {
      if (++times > 1 || value == null) {
        headerProblem = "a scheduled record needs exactly one time, such as " + EXAMPLES;
      }
    } else if (startsWith(name, TIME_PREFIX)) {
      headerProblem = "a header that begins with " + TIME_PREFIX + " is unknown; write " + EXAMPLES;
    } else if (startsWith(name, RESERVED_PREFIX)) {
      headerProblem =
          "headers that begin with "
              + RESERVED_PREFIX
              + " are reserved; for a time, write "
              + EXAMPLES;
    }
    return headerProblem == null;
  }

  /// In any letter case, so that a misspelt time is not taken for none.
  private static boolean startsWith(ByteBuffer name, String prefix) {
    boolean matches = name.remaining() >= prefix.length();
    for (int i = 0; matches && i < prefix.length(); i++) {
      matches = Character.toLowerCase((char) name.get(name.position() + i)) == prefix.charAt(i);
    }
    return matches;
  }

  private @Nullable String timeProblem(RecordCursor record) {
    if (times == 0 && !record.hasValue() && replaces) {
      return record.hasKey() ? null : "a cancellation needs a key";
    }
    if (times == 0) {
      return hasDefaultDelay
          ? null
          : "a scheduled record needs a header such as "
              + EXAMPLES
              + (record.hasValue()
                  ? ""
                  : "; a tombstone cancels only with floe.schedule.replace=key");
    }
    try {
      long delayMillis = DueTime.of(record, nowMillis) - nowMillis;
      return delayMillis <= delayMillisMax
          ? null
          : "the record is due in %s, and floe.schedule.delay.max.ms allows %s"
              .formatted(Durations.describe(delayMillis), Durations.describe(delayMillisMax));
    } catch (DueTime.Malformed e) {
      return e.getMessage();
    }
  }

  private @Nullable String keyProblem(RecordCursor record) {
    ByteBuffer key = replaces && topic.partitions().size() > 1 ? record.key() : null;
    int expected =
        key == null
            ? partition
            : Partitioner.partitionOf(MessageFormats.bytesOf(key), topic.partitions().size());
    if (expected != partition) {
      return "with floe.schedule.replace=key, this key belongs in partition "
          + expected
          + ", as Java's producer places it; set partitioner=murmur2_random in librdkafka";
    }
    return needsKeys && !record.hasKey()
        ? "the target is compacted, so a record needs a key"
        : null;
  }

  @Override
  public boolean checksTombstones() {
    return true;
  }

  @Override
  public boolean isSlow() {
    return values != null && values.isSlow();
  }

  @Override
  public boolean hasMissedSchema() {
    return values != null && values.hasMissedSchema();
  }

  @Override
  public void close() {}
}
