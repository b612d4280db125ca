package io.floe.client;

import io.floe.api.group.CommittedOffset;
import io.floe.api.group.GroupError;
import io.floe.api.group.GroupPartition;
import io.floe.api.group.OffsetQuery;
import io.floe.model.PartitionId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Finds the start position of each newly assigned partition, then hands it to the stage.
///
/// The application's own offset takes precedence over the committed offset, and that over the
/// subscription's start. Retriable errors are retried without limit; others fail the source.
///
/// Thread-safety: any thread.
final class OffsetResolver {
  private final Object lock;
  private final LogClient log;
  private final String groupId;
  private final StartAt fallback;
  private final GroupSession.@Nullable OffsetsOnAssign applicationOffsets;
  private final Consumer<GroupSession.Event> stage;
  private final BooleanSupplier hasStageEnded;

  OffsetResolver(
      Object lock,
      LogClient log,
      String groupId,
      StartAt start,
      GroupSession.@Nullable OffsetsOnAssign applicationOffsets,
      Consumer<GroupSession.Event> stage,
      BooleanSupplier hasStageEnded) {
    this.lock = lock;
    this.log = log;
    this.groupId = groupId;
    this.fallback = fallback(groupId, start);
    this.applicationOffsets = applicationOffsets;
    this.stage = stage;
    this.hasStageEnded = hasStageEnded;
  }

  private static StartAt fallback(String groupId, StartAt start) {
    if (!(start instanceof StartAt.Committed committed)) {
      return start;
    }
    if (!committed.group().equals(groupId)) {
      throw new IllegalArgumentException(
          "a member of group "
              + groupId
              + " cannot start at the offsets of group "
              + committed.group());
    }
    return committed.otherwise();
  }

  void resolve(List<OwnedPartition> partitions) {
    List<GroupPartition> ids = partitions.stream().map(partition -> partition.id).toList();
    log.refreshed()
        .thenCompose(done -> log.groups().committed(LogClient.CALLER, OffsetQuery.of(groupId, ids)))
        .whenComplete(
            (committed, failure) -> {
              if (committed != null) {
                applyApplicationOffsets(partitions, committed);
              } else if (isRetriable(GroupRequests.refusal(failure).error())) {
                retry(partitions);
              } else {
                fail(failure);
              }
            });
  }

  /// An unknown partition was just created or deleted; the next assignment shows which.
  private static boolean isRetriable(GroupError error) {
    return error.isRetriable() || error == GroupError.UNKNOWN_PARTITION;
  }

  private void applyApplicationOffsets(
      List<OwnedPartition> partitions, Map<GroupPartition, CommittedOffset> committed) {
    if (applicationOffsets == null) {
      assign(partitions, committed);
      return;
    }
    Set<TopicPartition> names =
        partitions.stream().map(partition -> partition.name).collect(Collectors.toSet());
    // The function may block, which on this thread would stall all streams of a node.
    var unused =
        CompletableFuture.completedFuture(names)
            .thenComposeAsync(applicationOffsets, ClientThreads::run)
            .thenApply(
                offsets -> {
                  Map<GroupPartition, CommittedOffset> starts = new HashMap<>(committed);
                  offsets.forEach(
                      (name, offset) ->
                          starts.put(
                              new GroupPartition(name.topic(), name.partition()),
                              CommittedOffset.of(offset)));
                  return starts;
                })
            .whenComplete(
                (starts, failure) -> {
                  if (starts == null) {
                    fail(failure);
                  } else {
                    assign(partitions, starts);
                  }
                });
  }

  private void assign(
      List<OwnedPartition> partitions, Map<GroupPartition, CommittedOffset> starts) {
    TopicsSnapshot topics = log.topics();
    List<AssignedPartition> assigned = new ArrayList<>();
    List<OwnedPartition> owned = new ArrayList<>();
    List<OwnedPartition> unknown = new ArrayList<>();
    synchronized (lock) {
      for (OwnedPartition partition : partitions) {
        if (!partition.isReadable()) {
          continue;
        }
        GroupPartition id = partition.id;
        TopicInfo topic = topics.topic(id.topic());
        if (topic == null || id.index() >= topic.partitions()) {
          // This client's metadata lags the coordinator's, or the topic was just deleted.
          unknown.add(partition);
          continue;
        }
        CommittedOffset start = starts.get(id);
        if (start != null) {
          partition.emitted(start.offset());
          partition.committed(start);
        }
        owned.add(partition);
        assigned.add(
            new AssignedPartition(
                partition.name,
                new PartitionId(topic.id(), id.index()),
                start == null ? fallback : StartAt.offset(start.offset(), start.leaderEpoch())));
      }
      if (!assigned.isEmpty()) {
        // Under the lock: delivered after a revocation, it would bring the partition back.
        stage.accept(new GroupSession.Assigned(assigned, owned));
      }
    }
    if (!unknown.isEmpty()) {
      retry(unknown);
    }
  }

  private void retry(List<OwnedPartition> partitions) {
    ClientThreads.runAfter(
        ClientThreads.RETRY_BACKOFF,
        () -> {
          List<OwnedPartition> left =
              partitions.stream().filter(OwnedPartition::isReadable).toList();
          if (!left.isEmpty() && !hasStageEnded.getAsBoolean()) {
            resolve(left);
          }
        });
  }

  private void fail(@Nullable Throwable failure) {
    stage.accept(new GroupSession.Failed(ClientErrors.unwrap(failure)));
  }
}
