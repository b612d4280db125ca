package io.floe.model.mirror;

import io.floe.model.PartitionId;
import io.floe.model.TopicId;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/// All mirrors, with their topics and partitions.
///
/// @param partitions only those that differ from [MirrorPartition#NEW]
/// @param producerIdMin nodes discard the producer ids below it that they have not handed out
public record MirrorState(
    PSortedMap<String, Mirror> mirrors,
    PSortedMap<TopicId, MirrorTopic> topics,
    PSortedMap<PartitionId, MirrorPartition> partitions,
    long producerIdMin) {

  public static final MirrorState NONE =
      new MirrorState(TreePMap.empty(), TreePMap.empty(), TreePMap.empty(), 0);

  /// Null unless a mirror writes the topic, and clients do not.
  public @Nullable MirrorTopic mirrored(TopicId id) {
    MirrorTopic topic = topics.get(id);
    return topic != null && topic.isMirrored() ? topic : null;
  }

  public boolean isMirrored(TopicId id) {
    return mirrored(id) != null;
  }

  public MirrorPartition partition(PartitionId id) {
    return partitions.getOrDefault(id, MirrorPartition.NEW);
  }

  /// In name order, promoted ones included.
  public List<MirrorTopic> topicsOf(String mirror) {
    return topics.values().stream()
        .filter(topic -> topic.mirror().equals(mirror))
        .sorted(Comparator.comparing(MirrorTopic::name))
        .toList();
  }

  /// Whether the last topic of the mirror was promoted. It then copies nothing more.
  public boolean isFinished(String mirror) {
    List<MirrorTopic> own = topicsOf(mirror);
    return !own.isEmpty() && own.stream().noneMatch(MirrorTopic::isMirrored);
  }

  /// Why a topic of this name is not created on first use, or null.
  public @Nullable String reservation(String topic) {
    for (Mirror mirror : mirrors.values()) {
      if (mirror.spec().topicFilter().test(topic)
          && !isFinished(mirror.name())
          && topicsOf(mirror.name()).stream().noneMatch(each -> each.name().equals(topic))) {
        return "topic %s is not created automatically, because mirror %s would copy it"
            .formatted(topic, mirror.name());
      }
    }
    return null;
  }

  public MirrorState with(Mirror mirror) {
    return new MirrorState(mirrors.plus(mirror.name(), mirror), topics, partitions, producerIdMin);
  }

  public MirrorState with(MirrorTopic topic) {
    return new MirrorState(mirrors, topics.plus(topic.id(), topic), partitions, producerIdMin);
  }

  public MirrorState with(PartitionId id, MirrorPartition partition) {
    return new MirrorState(mirrors, topics, partitions.plus(id, partition), producerIdMin);
  }

  public MirrorState withProducerIdMin(long min) {
    return new MirrorState(mirrors, topics, partitions, min);
  }

  public MirrorState withoutMirror(String name) {
    MirrorState rest = new MirrorState(mirrors.minus(name), topics, partitions, producerIdMin);
    for (MirrorTopic topic : topicsOf(name)) {
      rest = rest.withoutTopic(topic.id());
    }
    return rest;
  }

  public MirrorState withoutTopic(TopicId id) {
    Set<PartitionId> own =
        partitions.subMap(new PartitionId(id, 0), new PartitionId(id, Integer.MAX_VALUE)).keySet();
    return new MirrorState(mirrors, topics.minus(id), partitions.minusAll(own), producerIdMin);
  }

  /// Stops a topic for good, if it is mirrored.
  public MirrorState diverged(TopicId id, String reason) {
    MirrorTopic topic = mirrored(id);
    return topic == null || topic.status() == MirrorTopic.Status.DIVERGED
        ? this
        : with(topic.with(MirrorTopic.Status.DIVERGED, reason));
  }

  /// After a recovery every partition continues behind a gap, and so at other offsets than its
  /// source. The mirrors are paused, because a restored cluster may be only a drill.
  public MirrorState recovered(long version) {
    MirrorState after = this;
    for (TopicId id : topics.keySet()) {
      after = after.diverged(id, "this cluster was recovered, and its offsets have jumped");
    }
    for (Mirror mirror : mirrors.values()) {
      after = after.with(mirror.with(mirror.spec(), true, version));
    }
    return after;
  }
}
