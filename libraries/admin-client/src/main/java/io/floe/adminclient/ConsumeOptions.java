package io.floe.adminclient;

import io.floe.model.transaction.Isolation;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// What is consumed.
///
/// @param partitions which partitions, empty for all
/// @param count after how many records to stop, -1 for never
/// @param group whose committed offsets to go on from and to move on; null to read alone
/// @param isUntilEnd whether to stop at what was the end of each partition when consuming began
/// @param to with `isUntilEnd`, an earlier end, which is not included
/// @param isolation with `READ_COMMITTED`, the end of a partition is its last stable offset
public record ConsumeOptions(
    String topic,
    @Nullable String group,
    Set<Integer> partitions,
    Start from,
    long count,
    boolean isUntilEnd,
    Isolation isolation,
    @Nullable Start to) {
  /// Without an earlier end.
  public ConsumeOptions(
      String topic,
      @Nullable String group,
      Set<Integer> partitions,
      Start from,
      long count,
      boolean isUntilEnd,
      Isolation isolation) {
    this(topic, group, partitions, from, count, isUntilEnd, isolation, null);
  }

  /// For committed records.
  public ConsumeOptions(
      String topic,
      @Nullable String group,
      Set<Integer> partitions,
      Start from,
      long count,
      boolean isUntilEnd) {
    this(topic, group, partitions, from, count, isUntilEnd, Isolation.READ_COMMITTED);
  }

  public ConsumeOptions {
    if (group != null
        && (!partitions.isEmpty()
            || from instanceof Start.Offset
            || from instanceof Start.Timestamp)) {
      throw new RemoteException(
          "in a group the cluster chooses the partitions, and begins at earliest or latest where"
              + " nothing is committed",
          RemoteException.Kind.INVALID);
    }
    partitions = Set.copyOf(partitions);
    if (count < -1) {
      throw new RemoteException("count " + count + " is negative", RemoteException.Kind.INVALID);
    }
  }

  /// Where to begin, in each partition.
  public sealed interface Start {
    /// The first record that is kept.
    record Earliest() implements Start {}

    /// Only what is produced from now on.
    record Latest() implements Start {}

    /// The record with this offset.
    record Offset(long offset) implements Start {}

    /// The first record with this timestamp (milliseconds since the epoch) or a later one; the end
    /// when there is none.
    record Timestamp(long timestamp) implements Start {}
  }

  /// All partitions from the first record, without end.
  public static ConsumeOptions earliest(String topic) {
    return new ConsumeOptions(topic, null, Set.of(), new Start.Earliest(), -1, false);
  }

  public ConsumeOptions withPartitions(Set<Integer> newPartitions) {
    return new ConsumeOptions(topic, group, newPartitions, from, count, isUntilEnd, isolation, to);
  }

  public ConsumeOptions withFrom(Start newFrom) {
    return new ConsumeOptions(topic, group, partitions, newFrom, count, isUntilEnd, isolation, to);
  }

  public ConsumeOptions withCount(long newCount) {
    return new ConsumeOptions(topic, group, partitions, from, newCount, isUntilEnd, isolation, to);
  }

  public ConsumeOptions withUntilEnd(boolean newUntilEnd) {
    return new ConsumeOptions(topic, group, partitions, from, count, newUntilEnd, isolation, to);
  }

  /// The value of Kafka's `isolation.level`.
  static String settingOf(Isolation isolation) {
    return isolation.name().toLowerCase(Locale.ROOT);
  }
}
