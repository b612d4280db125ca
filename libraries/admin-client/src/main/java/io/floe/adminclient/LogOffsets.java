package io.floe.adminclient;

import io.floe.adminclient.RemoteException.Kind;
import io.floe.api.group.OffsetReset;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.ListOffsetsResult.ListOffsetsResultInfo;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;

/// Looks up offsets in the partitions of a topic.
///
/// Thread-safety: any thread. Errors: every method throws [RemoteException] and nothing else.
public final class LogOffsets {
  private final Admin admin;

  LogOffsets(Admin admin) {
    this.admin = admin;
  }

  /// The offset of a place in each partition. One outside the log becomes its start or end.
  ///
  /// @param partitions empty for all
  public SortedMap<Integer, Long> resolve(
      String action, String topic, Set<Integer> partitions, ConsumeOptions.Start place) {
    List<TopicPartition> wanted = partitions(action, topic, partitions);
    Map<TopicPartition, Long> starts = offsets(action, wanted, OffsetSpec.earliest());
    OffsetReset.Target target =
        switch (place) {
          case ConsumeOptions.Start.Earliest _ -> new OffsetReset.Earliest();
          case ConsumeOptions.Start.Latest _ -> new OffsetReset.Latest();
          case ConsumeOptions.Start.Offset(long offset) -> new OffsetReset.Offset(offset);
          case ConsumeOptions.Start.Timestamp(long millis) -> new OffsetReset.Timestamp(millis);
        };
    Map<TopicPartition, Long> found =
        place instanceof ConsumeOptions.Start.Timestamp(long millis)
            ? offsets(action, wanted, OffsetSpec.forTimestamp(millis))
            : Map.of();
    // Read last, so that a record that the lookup has just found is not beyond the end.
    Map<TopicPartition, Long> ends = offsets(action, wanted, OffsetSpec.latest());
    SortedMap<Integer, Long> offsets = new TreeMap<>();
    for (TopicPartition partition : wanted) {
      offsets.put(
          partition.partition(),
          target.resolve(
              0,
              found.getOrDefault(partition, -1L),
              RemoteFailures.present(action, starts.get(partition)),
              RemoteFailures.present(action, ends.get(partition))));
    }
    return offsets;
  }

  /// The partitions whose last records an open transaction hides from consumers that read
  /// committed.
  ///
  /// @param partitions empty for all
  public SortedSet<Integer> heldBack(String topic, Set<Integer> partitions) {
    String action = "consume " + topic;
    List<TopicPartition> wanted = partitions(action, topic, partitions);
    Map<TopicPartition, Long> ends = offsets(action, wanted, OffsetSpec.latest());
    Map<TopicPartition, OffsetSpec> query = new HashMap<>();
    wanted.forEach(partition -> query.put(partition, OffsetSpec.latest()));
    SortedSet<Integer> held = new TreeSet<>();
    RemoteFailures.await(
            action,
            admin.listOffsets(query, new ListOffsetsOptions(IsolationLevel.READ_COMMITTED)).all())
        .forEach(
            (partition, stable) -> {
              if (stable.offset() < ends.getOrDefault(partition, 0L)) {
                held.add(partition.partition());
              }
            });
    return held;
  }

  private Map<TopicPartition, Long> offsets(
      String action, Collection<TopicPartition> partitions, OffsetSpec which) {
    Map<TopicPartition, OffsetSpec> query = new HashMap<>();
    partitions.forEach(partition -> query.put(partition, which));
    Map<TopicPartition, Long> offsets = new HashMap<>();
    for (Map.Entry<TopicPartition, ListOffsetsResultInfo> entry :
        RemoteFailures.await(action, admin.listOffsets(query).all()).entrySet()) {
      offsets.put(entry.getKey(), entry.getValue().offset());
    }
    return offsets;
  }

  private List<TopicPartition> partitions(String action, String topic, Set<Integer> chosen) {
    int count =
        RemoteFailures.await(
                action, admin.describeTopics(List.of(topic)).topicNameValues().get(topic))
            .partitions()
            .size();
    List<TopicPartition> partitions = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      if (chosen.isEmpty() || chosen.contains(i)) {
        partitions.add(new TopicPartition(topic, i));
      }
    }
    for (int partition : chosen) {
      if (partition < 0 || partition >= count) {
        throw new RemoteException(
            action + ": topic \"" + topic + "\" has no partition " + partition,
            Kind.UNKNOWN_PARTITION);
      }
    }
    return partitions;
  }
}
