package io.floe.http.v1.records;

import io.floe.api.log.ScheduleStatus;
import io.floe.http.rest.Json;
import io.floe.model.metadata.ScheduleConfigs;
import io.floe.model.metadata.TopicRecord;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A schedule topic, as the OpenAPI document describes it.
///
/// @param state the worst of its partitions'
/// @param pendingExact false if `pending` is only a lower bound
public record ScheduleView(
    String topic,
    String target,
    boolean replacesByKey,
    String state,
    long pending,
    boolean pendingExact,
    @Nullable Long nextDueMillis,
    long lateMillis,
    long heldBytes,
    List<Partition> partitions) {
  /// From the best to the worst.
  private static final List<String> STATES =
      List.of("running", "loading", "waiting", "failing", "unknown", "blocked");

  /// One partition. Its state is `unknown`, and its numbers are 0, if its leader does not answer.
  public record Partition(
      int partition,
      String state,
      @Nullable String problem,
      long pending,
      boolean pendingExact,
      List<ScheduleStatus.Pending> next,
      long lateMillis,
      long heldFrom,
      long heldBytes,
      long unscannedOffsets)
      implements Leaders.Answer {
    static Partition of(int partition, ScheduleStatus status) {
      return new Partition(
          partition,
          Json.word(status.state()),
          status.problem(),
          status.pending(),
          status.isPendingExact(),
          status.next(),
          status.lateMillis(),
          status.heldFrom(),
          status.heldBytes(),
          status.unscannedOffsets());
    }

    static Partition unknown(int partition, @Nullable String problem) {
      return new Partition(partition, "unknown", problem, 0, false, List.of(), 0, 0, 0, 0);
    }
  }

  static ScheduleView of(TopicRecord topic, List<Partition> partitions) {
    return new ScheduleView(
        topic.name(),
        topic.config(ScheduleConfigs.TARGET),
        ScheduleConfigs.replacesByKey(topic),
        partitions.stream()
            .map(Partition::state)
            .max(Comparator.comparingInt(STATES::indexOf))
            .orElseThrow(),
        partitions.stream().mapToLong(Partition::pending).sum(),
        partitions.stream().allMatch(Partition::pendingExact),
        partitions.stream()
            .flatMap(each -> each.next.stream())
            .map(ScheduleStatus.Pending::dueMillis)
            .min(Comparator.naturalOrder())
            .orElse(null),
        partitions.stream().mapToLong(Partition::lateMillis).max().orElse(0),
        partitions.stream().mapToLong(Partition::heldBytes).sum(),
        partitions);
  }
}
