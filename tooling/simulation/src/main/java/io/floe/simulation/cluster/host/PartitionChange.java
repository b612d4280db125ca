package io.floe.simulation.cluster.host;

import io.floe.consensus.metadata.core.MetadataEvent;
import io.floe.model.PartitionId;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.TopicRecord;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A partition whose chain a metadata event has changed.
///
/// @param before null for a new partition
record PartitionChange(PartitionId id, @Nullable PartitionRecord before, PartitionRecord after) {
  /// The changes of one event, by topic name and index. The events of a failover take a time that
  /// does not grow with the cluster.
  static List<PartitionChange> of(MetadataEvent event, MetadataState before, MetadataState after) {
    Stream<PartitionId> candidates =
        switch (event) {
          case MetadataEvent.SegmentSealsBegun seals ->
              seals.begun().stream().map(MetadataEvent.SealBegun::partition);
          case MetadataEvent.SegmentsSealedAndOpened seals ->
              seals.applied().stream().map(MetadataEvent.SealedAndOpened::partition);
          case MetadataEvent.ReplicaReplaced replaced -> Stream.of(replaced.partition());
          default ->
              after.topics().stream()
                  .filter(topic -> !isSame(topic, before.topic(topic.id())))
                  .flatMap(PartitionChange::partitions);
        };
    return candidates
        .distinct()
        .sorted(
            Comparator.comparing(
                    (PartitionId id) -> Objects.requireNonNull(after.topic(id.topic())).name())
                .thenComparingInt(PartitionId::index))
        .map(
            id ->
                new PartitionChange(
                    id, before.partition(id), Objects.requireNonNull(after.partition(id))))
        .filter(each -> each.before == null || !each.before.chain().equals(each.after.chain()))
        .toList();
  }

  private static Stream<PartitionId> partitions(TopicRecord topic) {
    return IntStream.range(0, topic.partitions().size())
        .mapToObj(index -> new PartitionId(topic.id(), index));
  }

  @SuppressWarnings("ReferenceEquality") // Versions share what did not change.
  private static boolean isSame(TopicRecord topic, @Nullable TopicRecord other) {
    return topic == other;
  }
}
