package io.floe.gateway.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.gateway.GatewayLog;
import io.floe.model.SegmentId;
import io.floe.model.group.GroupExports;
import io.floe.model.group.OffsetsExport;
import io.floe.model.metadata.ForcedGap;
import io.floe.model.metadata.OffsetGaps;
import io.floe.model.metadata.TopicNames;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecordSerde;
import org.apache.kafka.coordinator.group.GroupCoordinatorRecordSerde;
import org.apache.kafka.coordinator.group.generated.OffsetCommitKey;
import org.apache.kafka.coordinator.group.generated.OffsetCommitValue;
import org.apache.kafka.coordinator.group.generated.ShareGroupMetadataValue;
import org.apache.kafka.coordinator.group.generated.ShareGroupStatePartitionMetadataValue;
import org.apache.kafka.coordinator.share.ShareCoordinatorRecordSerde;
import org.apache.kafka.coordinator.share.generated.ShareSnapshotKey;
import org.apache.kafka.coordinator.share.generated.ShareSnapshotValue;
import org.apache.kafka.server.common.ApiMessageAndVersion;
import org.junit.jupiter.api.Test;

class RestoredGroupsTest {
  private static final CoordinatorRecordSerde GROUPS = new GroupCoordinatorRecordSerde();
  private static final CoordinatorRecordSerde SHARES = new ShareCoordinatorRecordSerde();

  private static CoordinatorRecord record(ApiMessage key, ApiMessage value) {
    return CoordinatorRecord.record(
        key, new ApiMessageAndVersion(value, value.highestSupportedVersion()));
  }

  private static CoordinatorRecord state(String group, Uuid topic, int partition, int epoch) {
    return record(
        new ShareSnapshotKey().setGroupId(group).setTopicId(topic).setPartition(partition),
        new ShareSnapshotValue().setStateEpoch(epoch).setStartOffset(-1));
  }

  private static SortedMap<Integer, byte[]> export(
      CoordinatorRecordSerde serde, CoordinatorRecord... records) {
    List<OffsetsExport.Commit> commits =
        Stream.of(records)
            .map(
                each ->
                    new OffsetsExport.Commit(serde.serializeKey(each), serde.serializeValue(each)))
            .toList();
    return new TreeMap<>(Map.of(0, OffsetsExport.encode(commits)));
  }

  private static List<CoordinatorRecord> records(CoordinatorRecordSerde serde, byte[] export) {
    return OffsetsExport.decode(export).stream()
        .map(each -> serde.deserialize(ByteBuffer.wrap(each.key()), ByteBuffer.wrap(each.value())))
        .toList();
  }

  @Test
  void aShareGroupHasExactlyItsUsableStatesAndTheirHighestEpoch() {
    try (GatewayLog log = new GatewayLog()) {
      log.register(GatewayLog.NODE, "127.0.0.1", 1);
      log.create(TopicNames.GROUP_OFFSETS, 1, Map.of());
      Uuid jobs = MetadataImages.uuid(log.create("jobs", 3, Map.of()).id());
      CoordinatorRecord commit =
          record(
              new OffsetCommitKey().setGroup("both").setTopic("jobs"),
              new OffsetCommitValue().setOffset(4).setLeaderEpoch(2));
      CoordinatorRecord first = state("workers", jobs, 0, 7);
      CoordinatorRecord second = state("workers", jobs, 2, 3);

      GroupExports restored =
          RestoredGroups.of(
              new GroupExports(
                  export(GROUPS, commit),
                  export(
                      SHARES,
                      first,
                      second,
                      state("workers", new Uuid(9, 9), 0, 1),
                      state("both", jobs, 0, 1))),
              log.metadata());

      assertThat(records(SHARES, restored.shareStates().get(0))).containsExactly(first, second);
      assertThat(records(GROUPS, restored.offsets().get(0)))
          .extracting(each -> each.value().message())
          .containsExactly(
              commit.value().message(),
              new ShareGroupMetadataValue().setEpoch(7),
              new ShareGroupStatePartitionMetadataValue()
                  .setInitializedTopics(
                      List.of(
                          new ShareGroupStatePartitionMetadataValue.TopicPartitionsInfo()
                              .setTopicId(jobs)
                              .setTopicName("jobs")
                              .setPartitions(List.of(0, 2)))));
    }
  }

  @Test
  void finishedRecordsThatTheRestoreLacksDoNotCountAsFinished() {
    ShareSnapshotValue state =
        new ShareSnapshotValue()
            .setStartOffset(2)
            .setStateBatches(
                List.of(
                    new ShareSnapshotValue.StateBatch().setFirstOffset(2).setLastOffset(2),
                    new ShareSnapshotValue.StateBatch()
                        .setFirstOffset(3)
                        .setLastOffset(9)
                        .setDeliveryState(ShareStates.ARCHIVED)));
    OffsetGaps gaps = new OffsetGaps(List.of(new ForcedGap(new SegmentId(1), 5, 1_000, "restore")));

    assertThat(RestoredGroups.finishedCount(state, gaps)).isEqualTo(2);
  }
}
