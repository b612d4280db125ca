package io.floe.gateway.group;

import io.floe.api.group.GroupRestorer;
import io.floe.model.group.GroupExports;
import io.floe.model.group.OffsetsExport;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.OffsetGaps;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.TopicNames;
import io.floe.model.metadata.TopicRecord;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.group.GroupCoordinatorRecordHelpers;
import org.apache.kafka.coordinator.group.GroupCoordinatorRecordSerde;
import org.apache.kafka.coordinator.group.generated.OffsetCommitKey;
import org.apache.kafka.coordinator.group.generated.OffsetCommitValue;
import org.apache.kafka.coordinator.group.modern.share.ShareGroup.InitMapValue;
import org.apache.kafka.coordinator.share.ShareCoordinatorRecordSerde;
import org.apache.kafka.coordinator.share.generated.ShareSnapshotKey;
import org.apache.kafka.coordinator.share.generated.ShareSnapshotValue;

/// Turns the exports of a restore point into the records with which the coordinators start.
///
/// The partitions of the two topics are exported at different moments, so a saved share group could
/// disagree with its saved states, and then neither read nor initialize a partition. A point
/// therefore has only the states, and each group is derived from them here.
///
/// Thread-safety: stateless. Source: ADR 62.
public final class RestoredGroups {
  private final GroupCoordinatorRecordSerde groupSerde = new GroupCoordinatorRecordSerde();
  private final ShareCoordinatorRecordSerde shareSerde = new ShareCoordinatorRecordSerde();
  private final MetadataState restored;
  private final SortedMap<Integer, List<OffsetsExport.Commit>> offsets = new TreeMap<>();
  private final SortedMap<Integer, List<OffsetsExport.Commit>> states = new TreeMap<>();
  private final Set<String> consumerGroups = new HashSet<>();
  private final SortedMap<String, ShareGroup> shareGroups = new TreeMap<>();

  private static final class ShareGroup {
    final Map<Uuid, InitMapValue> initialized = new HashMap<>();

    /// At least every state's epoch, or the share coordinator would refuse to reset the group.
    int epoch = 1;
  }

  private RestoredGroups(MetadataState restored) {
    this.restored = restored;
  }

  /// The service that a restore loads.
  public static final class Provider implements GroupRestorer {
    @Override
    public GroupExports adapt(GroupExports saved, MetadataState restored) {
      return of(saved, restored);
    }
  }

  static GroupExports of(GroupExports saved, MetadataState restored) {
    RestoredGroups groups = new RestoredGroups(restored);
    saved
        .offsets()
        .forEach(
            (index, bytes) ->
                OffsetsExport.decode(bytes).forEach(each -> groups.addOffset(index, each)));
    saved
        .shareStates()
        .forEach(
            (index, bytes) ->
                OffsetsExport.decode(bytes).forEach(each -> groups.addState(index, each)));
    TopicRecord topic = restored.topic(TopicNames.GROUP_OFFSETS);
    if (topic != null) {
      groups.shareGroups.forEach(
          (id, group) -> groups.addGroup(ConsumerGroups.partitionOf(id, topic), id, group));
    }
    return new GroupExports(encode(groups.offsets), encode(groups.states));
  }

  /// An offset below the log start moves there. Some clients compare the two before they fetch, and
  /// would then start at the end.
  private void addOffset(int index, OffsetsExport.Commit saved) {
    CoordinatorRecord record =
        groupSerde.deserialize(ByteBuffer.wrap(saved.key()), ByteBuffer.wrap(saved.value()));
    if (record.key() instanceof OffsetCommitKey key
        && record.value().message() instanceof OffsetCommitValue commit) {
      consumerGroups.add(key.group());
      TopicRecord topic = restored.topic(key.topic());
      PartitionRecord partition = topic == null ? null : topic.partition(key.partition());
      if (partition != null
          && commit.offset() >= 0
          && commit.offset() < partition.logStartOffset()) {
        // With the epoch of an earlier record, the new offset would look truncated.
        commit
            .setOffset(partition.logStartOffset())
            .setLeaderEpoch(Math.min(commit.leaderEpoch(), -1));
      }
    }
    add(offsets, index, saved.key(), groupSerde.serializeValue(record));
  }

  private void addState(int index, OffsetsExport.Commit saved) {
    CoordinatorRecord record =
        shareSerde.deserialize(ByteBuffer.wrap(saved.key()), ByteBuffer.wrap(saved.value()));
    if (!(record.key() instanceof ShareSnapshotKey key
        && record.value().message() instanceof ShareSnapshotValue state)) {
      return;
    }
    TopicRecord topic = restored.topic(MetadataImages.topicId(key.topicId()));
    PartitionRecord partition = topic == null ? null : topic.partition(key.partition());
    // An id that changed its type during the export has both, which a coordinator cannot load.
    if (topic == null || partition == null || consumerGroups.contains(key.groupId())) {
      return;
    }
    long start = partition.afterGaps(Math.max(state.startOffset(), partition.logStartOffset()));
    if (state.startOffset() >= 0
        && state.stateBatches().stream().allMatch(batch -> batch.lastOffset() < start)) {
      state.setStartOffset(start).setStateBatches(List.of()).setDeliveryCompleteCount(0);
    } else if (!state.stateBatches().isEmpty()) {
      // Finished records that the point lacks are now in the gap.
      state.setDeliveryCompleteCount(finishedCount(state, OffsetGaps.of(partition)));
    }
    ShareGroup group = shareGroups.computeIfAbsent(key.groupId(), _ -> new ShareGroup());
    group.epoch = Math.max(group.epoch, state.stateEpoch());
    group
        .initialized
        .computeIfAbsent(key.topicId(), _ -> new InitMapValue(topic.name(), new TreeSet<>(), 0))
        .partitions()
        .add(key.partition());
    add(states, index, saved.key(), shareSerde.serializeValue(record));
  }

  static int finishedCount(ShareSnapshotValue state, OffsetGaps gaps) {
    long count =
        state.stateBatches().stream()
            .filter(batch -> batch.deliveryState() == ShareStates.ARCHIVED)
            .mapToLong(
                batch ->
                    gaps.count(
                        Math.max(state.startOffset(), batch.firstOffset()), batch.lastOffset() + 1))
            .sum();
    return (int) Math.min(count, Integer.MAX_VALUE);
  }

  private void addGroup(int index, String id, ShareGroup group) {
    for (CoordinatorRecord record :
        List.of(
            GroupCoordinatorRecordHelpers.newShareGroupEpochRecord(id, group.epoch, 0),
            GroupCoordinatorRecordHelpers.newShareGroupStatePartitionMetadataRecord(
                id, Map.of(), group.initialized, Map.of()))) {
      add(offsets, index, groupSerde.serializeKey(record), groupSerde.serializeValue(record));
    }
  }

  private static void add(
      Map<Integer, List<OffsetsExport.Commit>> topic, int index, byte[] key, byte[] value) {
    topic.computeIfAbsent(index, _ -> new ArrayList<>()).add(new OffsetsExport.Commit(key, value));
  }

  private static SortedMap<Integer, byte[]> encode(Map<Integer, List<OffsetsExport.Commit>> topic) {
    SortedMap<Integer, byte[]> encoded = new TreeMap<>();
    topic.forEach((index, records) -> encoded.put(index, OffsetsExport.encode(records)));
    return encoded;
  }
}
