package io.floe.client.internal.consumer;

import io.floe.api.group.CommittedOffset;
import io.floe.api.group.GroupPartition;
import io.floe.api.group.OffsetQuery;
import io.floe.client.ConsumerException;
import io.floe.client.StartAt;
import io.floe.client.Subscription;
import io.floe.client.TopicPartition;
import io.floe.client.internal.ClientErrors;
import io.floe.client.internal.connection.AssignedPartition;
import io.floe.client.internal.connection.LogClient;
import io.floe.client.internal.connection.TopicInfo;
import io.floe.client.internal.connection.TopicsSnapshot;
import io.floe.model.Exhaustive;
import io.floe.model.PartitionId;
import io.floe.model.TopicId;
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

/// The partitions that one run of a source reads: found by name when it starts, kept by identity,
/// so that a topic that is deleted and created again under its name is not taken for the old one.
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

  /// What may match more topics later; null when nothing may.
  private Subscription.@Nullable Topics pattern;

  private final List<AssignedPartition> atStart = new ArrayList<>();
  private @Nullable TopicsSnapshot seen;

  private Partitions(LogClient log) {
    this.log = log;
  }

  /// One partition that was found before.
  static Partitions only(LogClient log, AssignedPartition partition) {
    Partitions partitions = new Partitions(log);
    partitions.atStart.add(partition);
    return partitions;
  }

  /// Looks the subscription up in the newest metadata and makes "latest" an offset at once, so that
  /// what is written between now and the first read is not passed over.
  ///
  /// Errors: the stage fails with a [ConsumerException].
  static CompletionStage<Partitions> lookUp(LogClient log, Subscription subscription) {
    return log.refreshed()
        .<Partitions>handle(
            (done, failure) -> {
              if (failure != null) {
                Throwable cause = ClientErrors.unwrap(failure);
                throw ClientErrors.FACTORY.unavailable(
                    subscription.first(),
                    -1,
                    Objects.requireNonNullElse(cause.getMessage(), cause.toString()));
              }
              return of(log, subscription);
            })
        .thenCompose(Partitions::withCommitted)
        .thenCompose(Partitions::pinned);
  }

  /// Errors: the stage fails with a `GroupException`.
  private CompletionStage<Partitions> withCommitted() {
    Map<String, List<GroupPartition>> wanted = new TreeMap<>();
    for (AssignedPartition assigned : atStart) {
      if (assigned.start() instanceof StartAt.Committed committed) {
        wanted
            .computeIfAbsent(committed.group(), group -> new ArrayList<>())
            .add(groupPartition(assigned.name()));
      }
    }
    CompletionStage<Partitions> all = CompletableFuture.completedStage(this);
    for (Map.Entry<String, List<GroupPartition>> group : wanted.entrySet()) {
      all =
          all.thenCompose(
              same ->
                  log.groups()
                      .committed(OffsetQuery.of(group.getKey(), group.getValue()))
                      .thenApply(places -> startAt(group.getKey(), places)));
    }
    return all;
  }

  private Partitions startAt(String group, Map<GroupPartition, CommittedOffset> places) {
    for (int i = 0; i < atStart.size(); i++) {
      AssignedPartition assigned = atStart.get(i);
      if (assigned.start() instanceof StartAt.Committed committed
          && committed.group().equals(group)) {
        CommittedOffset place = places.get(groupPartition(assigned.name()));
        StartAt start =
            place == null
                ? committed.otherwise()
                : StartAt.offset(place.offset(), place.leaderEpoch());
        atStart.set(i, new AssignedPartition(assigned.name(), assigned.id(), start));
      }
    }
    return this;
  }

  private static GroupPartition groupPartition(TopicPartition name) {
    return new GroupPartition(name.topic(), name.partition());
  }

  private CompletionStage<Partitions> pinned() {
    CompletableFuture<?>[] places = new CompletableFuture<?>[atStart.size()];
    for (int i = 0; i < places.length; i++) {
      int at = i;
      AssignedPartition assigned = atStart.get(i);
      places[i] =
          log.pinned(assigned.id(), assigned.start())
              .thenAccept(
                  start -> {
                    synchronized (atStart) {
                      atStart.set(at, new AssignedPartition(assigned.name(), assigned.id(), start));
                    }
                  })
              .toCompletableFuture();
    }
    return CompletableFuture.allOf(places).thenApply(done -> this);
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
        partitions.atStart.addAll(partitions.begun(record, topics.start()));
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

  /// Partitions that were added since the last look. They are read from their beginning: all that
  /// is in them was written after the stream began.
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
        added.addAll(grown(topic, record, StartAt.earliest()));
      }
    }
    if (pattern != null) {
      Set<TopicId> known = wholeTopics.stream().map(topic -> topic.id).collect(Collectors.toSet());
      for (String name : metadata.names(pattern)) {
        TopicInfo record = metadata.topic(name);
        if (record != null && !known.contains(record.id())) {
          added.addAll(begun(record, StartAt.earliest()));
        }
      }
    }
    return added;
  }

  private List<AssignedPartition> begun(TopicInfo record, StartAt start) {
    Topic topic = new Topic(record.name(), record.id());
    wholeTopics.add(topic);
    return grown(topic, record, start);
  }

  private List<AssignedPartition> grown(Topic topic, TopicInfo record, StartAt start) {
    List<AssignedPartition> more = new ArrayList<>();
    for (; topic.known < record.partitions(); topic.known++) {
      PartitionId id = new PartitionId(topic.id, topic.known);
      more.add(new AssignedPartition(new TopicPartition(topic.name, topic.known), id, start));
    }
    return more;
  }

  private static TopicInfo find(TopicsSnapshot metadata, TopicPartition wanted) {
    TopicInfo topic = metadata.topic(wanted.topic());
    if (topic == null) {
      throw ClientErrors.FACTORY.unknownPartition(wanted, "there is no such topic");
    }
    if (wanted.partition() >= topic.partitions()) {
      throw ClientErrors.FACTORY.unknownPartition(
          wanted, "the topic has " + topic.partitions() + " partitions");
    }
    return topic;
  }
}
