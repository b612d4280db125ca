package io.floe.client;

import io.floe.api.group.CommittedOffset;
import io.floe.api.group.GroupException;
import io.floe.api.group.GroupPartition;
import io.floe.api.group.OffsetQuery;
import io.floe.model.Exhaustive;
import io.floe.model.PartitionId;
import io.floe.model.TopicId;
import io.floe.model.transaction.Isolation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The partitions that one run of a source reads. Topics are resolved by name at the start and then
/// tracked by id, so a recreated topic is not mistaken for the deleted one.
///
/// Thread-safety: none; belongs to one stage.
final class Partitions {

  private static final class Topic {
    final String name;
    final TopicId id;
    int known;

    Topic(String name, TopicId id) {
      this.name = name;
      this.id = id;
    }
  }

  private final LogClient log;
  private final List<Topic> wholeTopics = new ArrayList<>();

  /// The subscription if it is a pattern, which may match more topics later.
  private Subscription.@Nullable Topics pattern;

  private final List<AssignedPartition> atStart = new ArrayList<>();
  private @Nullable TopicsSnapshot seen;

  private Partitions(LogClient log) {
    this.log = log;
  }

  /// One partition that is resolved already.
  static Partitions only(LogClient log, AssignedPartition partition) {
    Partitions partitions = new Partitions(log);
    partitions.atStart.add(partition);
    return partitions;
  }

  /// Resolves a subscription against fresh metadata. "Latest" becomes an offset at once, so records
  /// written before the first read are not skipped.
  ///
  /// Errors: the stage fails with a [ConsumerException] or a [ClientSecurityException].
  static CompletionStage<Partitions> lookUp(
      LogClient log, Subscription subscription, ConsumerSettings<?, ?> settings) {
    return log.refreshed(namedTopics(subscription))
        .<Partitions>handle(
            (done, failure) -> {
              ClientSecurityException refusal = ClientErrors.refusal(failure);
              if (refusal != null) {
                throw refusal;
              }
              if (failure != null) {
                Throwable cause = ClientErrors.unwrap(failure);
                throw new ConsumerException.Unavailable(
                    subscription.first(),
                    -1,
                    Objects.requireNonNullElse(cause.getMessage(), cause.toString()));
              }
              return of(log, subscription);
            })
        .thenCompose(partitions -> partitions.withCommitted(settings.unavailableTimeout()))
        .thenCompose(partitions -> partitions.pinned(SourceRun.isolation(settings)));
  }

  private static Set<String> namedTopics(Subscription subscription) {
    if (subscription instanceof Subscription.Topics whole) {
      return whole.topics();
    } else if (subscription instanceof Subscription.Assignment assignment) {
      return assignment.partitions().keySet().stream()
          .map(TopicPartition::topic)
          .collect(Collectors.toSet());
    }
    throw Exhaustive.unhandled(Subscription.class, subscription);
  }

  /// Errors: the stage fails with a `GroupException`.
  private CompletionStage<Partitions> withCommitted(Duration timeout) {
    long deadlineNanos = System.nanoTime() + timeout.toNanos();
    Map<String, List<GroupPartition>> requested = new TreeMap<>();
    for (AssignedPartition assigned : atStart) {
      if (assigned.start() instanceof StartAt.Committed committed) {
        requested
            .computeIfAbsent(committed.group(), group -> new ArrayList<>())
            .add(groupPartition(assigned.name()));
      }
    }
    CompletionStage<Partitions> all = CompletableFuture.completedStage(this);
    for (Map.Entry<String, List<GroupPartition>> group : requested.entrySet()) {
      all =
          all.thenCompose(
              same ->
                  committed(OffsetQuery.of(group.getKey(), group.getValue()), deadlineNanos)
                      .thenApply(positions -> startAt(group.getKey(), positions)));
    }
    return all;
  }

  /// Retries while the coordinator fails over, or a transaction holds one of the offsets.
  private CompletionStage<Map<GroupPartition, CommittedOffset>> committed(
      OffsetQuery query, long deadlineNanos) {
    return log.groups()
        .committed(LogClient.CALLER, query)
        .exceptionallyCompose(
            failure -> {
              if (ClientErrors.unwrap(failure) instanceof GroupException refusal
                  && refusal.error().isRetriable()
                  && System.nanoTime() - deadlineNanos < 0) {
                CompletableFuture<OffsetQuery> again = new CompletableFuture<>();
                ClientThreads.runAfter(ClientThreads.RETRY_BACKOFF, () -> again.complete(query));
                return again.thenCompose(same -> committed(same, deadlineNanos));
              }
              return CompletableFuture.failedStage(failure);
            });
  }

  private Partitions startAt(String group, Map<GroupPartition, CommittedOffset> positions) {
    for (int i = 0; i < atStart.size(); i++) {
      AssignedPartition assigned = atStart.get(i);
      if (assigned.start() instanceof StartAt.Committed committed
          && committed.group().equals(group)) {
        CommittedOffset position = positions.get(groupPartition(assigned.name()));
        StartAt start =
            position == null
                ? committed.otherwise()
                : StartAt.offset(position.offset(), position.leaderEpoch());
        atStart.set(i, new AssignedPartition(assigned.name(), assigned.id(), start));
      }
    }
    return this;
  }

  private static GroupPartition groupPartition(TopicPartition name) {
    return new GroupPartition(name.topic(), name.partition());
  }

  private CompletionStage<Partitions> pinned(Isolation isolation) {
    CompletableFuture<?>[] positions = new CompletableFuture<?>[atStart.size()];
    for (int i = 0; i < positions.length; i++) {
      int at = i;
      AssignedPartition assigned = atStart.get(i);
      positions[i] =
          log.pinned(assigned.id(), assigned.start(), isolation)
              .thenAccept(
                  start -> {
                    synchronized (atStart) {
                      atStart.set(at, new AssignedPartition(assigned.name(), assigned.id(), start));
                    }
                  })
              .toCompletableFuture();
    }
    return CompletableFuture.allOf(positions).thenApply(done -> this);
  }

  /// Errors: [ConsumerException.UnknownPartition].
  private static Partitions of(LogClient log, Subscription subscription) {
    Partitions partitions = new Partitions(log);
    TopicsSnapshot metadata = log.topics();
    partitions.seen = metadata;
    if (subscription instanceof Subscription.Topics topics) {
      partitions.pattern = topics.pattern() == null ? null : topics;
      for (String name : metadata.names(topics)) {
        TopicInfo record = find(metadata, new TopicPartition(name, 0));
        partitions.atStart.addAll(partitions.addTopic(record, topics.start()));
      }
    } else if (subscription instanceof Subscription.Assignment assignment) {
      Map<TopicPartition, StartAt> inOrder =
          new TreeMap<>(
              Comparator.comparing(TopicPartition::topic)
                  .thenComparingInt(TopicPartition::partition));
      inOrder.putAll(assignment.partitions());
      inOrder.forEach(
          (name, start) -> {
            PartitionId id = new PartitionId(find(metadata, name).id(), name.partition());
            partitions.atStart.add(new AssignedPartition(name, id, start));
          });
    } else {
      throw Exhaustive.unhandled(Subscription.class, subscription);
    }
    return partitions;
  }

  List<AssignedPartition> atStart() {
    return atStart;
  }

  boolean mayGrow() {
    return pattern != null || !wholeTopics.isEmpty();
  }

  /// Partitions added since the previous call. They start at the earliest offset, because all their
  /// records are newer than the stream.
  @SuppressWarnings("ReferenceEquality") // Each version is one object.
  List<AssignedPartition> added() {
    TopicsSnapshot metadata = log.topics();
    if (metadata == seen) {
      return List.of();
    }
    seen = metadata;
    List<AssignedPartition> added = new ArrayList<>();
    for (Topic topic : wholeTopics) {
      TopicInfo record = metadata.topic(topic.id);
      // A deleted topic is noticed by the reads of its partitions.
      if (record != null) {
        added.addAll(addPartitions(topic, record, StartAt.earliest()));
      }
    }
    if (pattern != null) {
      Set<TopicId> known = wholeTopics.stream().map(topic -> topic.id).collect(Collectors.toSet());
      for (String name : metadata.names(pattern)) {
        TopicInfo record = metadata.topic(name);
        if (record != null && !known.contains(record.id())) {
          added.addAll(addTopic(record, StartAt.earliest()));
        }
      }
    }
    return added;
  }

  private List<AssignedPartition> addTopic(TopicInfo record, StartAt start) {
    Topic topic = new Topic(record.name(), record.id());
    wholeTopics.add(topic);
    return addPartitions(topic, record, start);
  }

  private List<AssignedPartition> addPartitions(Topic topic, TopicInfo record, StartAt start) {
    List<AssignedPartition> more = new ArrayList<>();
    for (; topic.known < record.partitions(); topic.known++) {
      PartitionId id = new PartitionId(topic.id, topic.known);
      more.add(new AssignedPartition(new TopicPartition(topic.name, topic.known), id, start));
    }
    return more;
  }

  private static TopicInfo find(TopicsSnapshot metadata, TopicPartition requested) {
    TopicInfo topic = metadata.topic(requested.topic());
    if (topic == null) {
      throw new ConsumerException.UnknownPartition(requested, "there is no such topic");
    }
    if (requested.partition() >= topic.partitions()) {
      throw new ConsumerException.UnknownPartition(
          requested, "the topic has " + topic.partitions() + " partitions");
    }
    return topic;
  }
}
