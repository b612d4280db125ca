package io.floe.http.v1.groups;

import io.floe.api.Caller;
import io.floe.api.group.GroupDescription;
import io.floe.http.rest.Await;
import io.floe.http.rest.Call;
import io.floe.http.rest.Problem;
import io.floe.model.PartitionId;
import io.floe.model.metadata.TopicConfigs;
import io.floe.model.metadata.TopicRecord;
import io.floe.model.security.AclOperation;
import io.floe.model.security.Resource;
import io.floe.model.transaction.TransactionDescription;
import io.floe.model.units.Durations;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Finds why a group does not advance, or is about to lose records.
public final class Obstacles {
  /// Younger transactions are ordinary, and end before anyone can act.
  static final long TRANSACTION_MILLIS_MIN = 5_000;

  /// The share of the retention after which unread records count as about to be deleted.
  private static final double RETENTION_SHARE = 0.9;

  private static final int NAMED_PARTITIONS_MAX = 10;

  /// The response of the route.
  public record Report(String group, List<Obstacle> obstacles) {}

  /// One cause, with the partitions of a topic to which it applies.
  public record Obstacle(String kind, String topic, List<Integer> partitions, String message) {}

  /// An open transaction.
  ///
  /// @param id null if the caller may not describe it
  record OpenTransaction(@Nullable String id, long ageMillis, long timeoutMillis) {}

  private record Cause(String kind, String topic, String text) {}

  private final GroupDescription group;
  private final Map<Cause, List<Integer>> causes = new LinkedHashMap<>();

  Obstacles(GroupDescription group) {
    this.group = group;
  }

  /// Examines one partition.
  ///
  /// @param transaction the oldest that is open in it
  /// @param retentionMillis negative if the topic deletes nothing by age
  /// @param isTrimmedBySize whether the topic deletes records by its size
  void examine(
      GroupDescription.PartitionLag row,
      @Nullable OpenTransaction transaction,
      long retentionMillis,
      boolean isTrimmedBySize) {
    Long start = row.startOffset();
    Long end = row.endOffset();
    Long committed = row.committedOffset();
    if (start == null || end == null) {
      add(row, "NO_LEADER", "no leader answers, so nothing can be read; run 'floe doctor'");
      return;
    }
    if (committed != null && committed < start) {
      add(row, "RECORDS_DELETED", "records were deleted before the group had committed them");
    }
    long lag = Objects.requireNonNullElse(row.lag().records(), 0L);
    long ageMillis = Objects.requireNonNullElse(row.lag().millis(), 0L);
    if (lag == 0) {
      return;
    }
    boolean isHeldBack = transaction != null && transaction.ageMillis() >= TRANSACTION_MILLIS_MIN;
    if (transaction != null && isHeldBack) {
      add(
          row,
          "OPEN_TRANSACTION",
          "%s has been open for %s, and hides later records from read_committed consumers until it ends or times out after %s"
              .formatted(
                  transaction.id() == null
                      ? "a transaction"
                      : "the transaction of " + Problem.quote(transaction.id()),
                  Durations.seconds(transaction.ageMillis()),
                  Durations.seconds(transaction.timeoutMillis())));
    }
    if (group.members().isEmpty()) {
      add(row, "NO_MEMBER", "records are waiting, and the group has no member");
    } else if (row.memberId() == null && !group.summary().isShareGroup()) {
      add(
          row,
          "NO_MEMBER",
          "records are waiting, and no member is assigned to them; the group is "
              + group.summary().state());
    } else if (row.isStalled()
        && !isHeldBack
        && ageMillis >= GroupDescription.PartitionLag.STALL.toMillis()) {
      add(
          row,
          "NOT_COMMITTING",
          "the offset of "
              + owner(row)
              + " has not advanced for over a minute; it may be slow, fail on one record, or never commit");
    }
    if (retentionMillis > 0 && ageMillis >= retentionMillis * RETENTION_SHARE) {
      add(
          row,
          "RETENTION_NEAR",
          "the oldest unread records have nearly reached retention.ms ("
              + Durations.describe(retentionMillis)
              + "); raise it to keep them");
    } else if (isTrimmedBySize && start > 0 && lag >= (end - start) * RETENTION_SHARE) {
      add(
          row,
          "RETENTION_NEAR",
          "the oldest unread records are among the next that retention.bytes deletes; raise it to keep them");
    }
  }

  private String owner(GroupDescription.PartitionLag row) {
    return group.members().stream()
        .filter(member -> member.id().equals(row.memberId()))
        .map(
            member ->
                "client "
                    + Problem.quote(member.clientId())
                    + " on "
                    + member.host().replaceFirst("^/", ""))
        .findFirst()
        .orElse("its member");
  }

  private void add(GroupDescription.PartitionLag row, String kind, String text) {
    causes
        .computeIfAbsent(new Cause(kind, row.partition().topic(), text), _ -> new ArrayList<>())
        .add(row.partition().index());
  }

  Report report() {
    List<Obstacle> obstacles = new ArrayList<>();
    causes.forEach(
        (cause, partitions) ->
            obstacles.add(
                new Obstacle(
                    cause.kind,
                    cause.topic,
                    partitions,
                    "in " + place(cause.topic, partitions) + ", " + cause.text)));
    return new Report(group.summary().id(), obstacles);
  }

  private static String place(String topic, List<Integer> partitions) {
    if (partitions.size() == 1) {
      return topic + "-" + partitions.getFirst();
    }
    return partitions.size() > NAMED_PARTITIONS_MAX
        ? partitions.size() + " partitions of " + topic
        : "partitions "
            + partitions.stream().map(String::valueOf).collect(Collectors.joining(", "))
            + " of "
            + topic;
  }

  /// Examines a group with what this node knows of its topics and of transactions.
  static Report of(Call call, GroupDescription group) {
    Obstacles obstacles = new Obstacles(group);
    Map<PartitionId, OpenTransaction> open = Map.of();
    String unchecked = null;
    try {
      if (!Objects.equals(group.summary().lag().records(), 0L)) {
        open = openTransactions(call);
      }
    } catch (Problem problem) {
      unchecked = "open transactions could not be checked: " + problem.getMessage();
    }
    for (GroupDescription.PartitionLag row : group.partitions()) {
      TopicRecord topic = call.metadata().topic(row.partition().topic());
      if (topic != null) {
        obstacles.examine(
            row,
            open.get(new PartitionId(topic.id(), row.partition().index())),
            topic.allowsDeletion() ? topic.number(TopicConfigs.RETENTION_MS) : -1,
            topic.allowsDeletion() && topic.number(TopicConfigs.RETENTION_BYTES) >= 0);
      }
      if (unchecked != null && !Objects.equals(row.lag().records(), 0L)) {
        obstacles.add(row, "UNCHECKED", unchecked);
      }
    }
    return obstacles.report();
  }

  private static Map<PartitionId, OpenTransaction> openTransactions(Call call) {
    Map<PartitionId, OpenTransaction> oldest = new HashMap<>();
    long nowMillis = call.node().log().clock().now().latestMillis();
    for (TransactionDescription each : Await.read(call.node().transactions().list(Caller.MEMBER))) {
      if (each.state().isOpen() && each.startMillis() >= 0) {
        boolean isVisible =
            call.may(AclOperation.DESCRIBE, Resource.transactionalId(each.transactionalId()));
        OpenTransaction open =
            new OpenTransaction(
                isVisible ? each.transactionalId() : null,
                nowMillis - each.startMillis(),
                each.timeoutMillis());
        each.partitions()
            .forEach(
                partition ->
                    oldest.merge(
                        partition,
                        open,
                        (one, other) -> one.ageMillis >= other.ageMillis ? one : other));
      }
    }
    return oldest;
  }
}
