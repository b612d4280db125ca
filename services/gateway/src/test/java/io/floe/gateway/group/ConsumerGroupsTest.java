package io.floe.gateway.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.consensus.metadata.core.MetadataCommand;
import io.floe.gateway.GatewayFixture;
import io.floe.gateway.GatewayLog;
import io.floe.gateway.walrus.GroupCursorStore;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopics;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// What the coordinator keeps, and for how long, on a machine whose clock may jump.
final class ConsumerGroupsTest {
  private static final long WEEK_AND_A_DAY = Duration.ofDays(8).toMillis();

  private final AtomicLong jumpedMillis = new AtomicLong();
  private final GatewayLog log = new GatewayLog();
  private ConsumerGroups groups;

  @BeforeEach
  void start() throws Exception {
    log.register(GatewayLog.NODE, "localhost", 9092);
    log.create("t", 2, Map.of());
    groups =
        ConsumerGroups.start(
            log,
            GatewayFixture.groupSettings("kafka.offsets.retention.check.interval.ms = 20"),
            this::clockMillis);
    groups.ensureTopic().get(60, TimeUnit.SECONDS);
  }

  @AfterEach
  void stop() {
    groups.close();
    log.close();
  }

  private long clockMillis() {
    return System.currentTimeMillis() + jumpedMillis.get();
  }

  @Test
  void keepsOffsetsWhenTheClockJumpsPastTheirRetention() throws Exception {
    commit("g", partition(0), -1);
    jumpedMillis.set(WEEK_AND_A_DAY);
    // This one is old at once: when it is gone, the coordinator has looked at all of them.
    commit("g", partition(1), 1);
    while (committed(1) >= 0) {
      Thread.sleep(5);
    }
    jumpedMillis.set(0);
    assertThat(committed(0)).isEqualTo(7);
  }

  @Test
  void timeGoesOnInStepWhileTheClockIsDoubted() {
    CoordinatorTime time = new CoordinatorTime(this::clockMillis);
    long before = time.milliseconds();
    for (long jump : new long[] {WEEK_AND_A_DAY, -WEEK_AND_A_DAY, 0}) {
      jumpedMillis.set(jump);
      assertThat(time.milliseconds()).isBetween(before, before + Duration.ofMinutes(1).toMillis());
    }
  }

  @Test
  void aTopicThatIsMadeAnewDoesNotInheritItsWritersEpoch() throws Exception {
    commit(GroupCursorStore.GROUP, cursor(9), -1);
    assertThat(tryCommit(GroupCursorStore.GROUP, cursor(8), -1))
        .isEqualTo(Errors.FENCED_LEADER_EPOCH);
    log.apply(new MetadataCommand.DeleteTopic(log.topic("t").id()));
    log.create("t", 1, Map.of());
    commit(GroupCursorStore.GROUP, cursor(8), -1);
  }

  private static OffsetCommitRequestPartition partition(int index) {
    return new OffsetCommitRequestPartition().setPartitionIndex(index).setCommittedOffset(7);
  }

  private static OffsetCommitRequestPartition cursor(int epoch) {
    return partition(0).setCommittedLeaderEpoch(epoch).setCommittedMetadata("walrus moves=0");
  }

  /// Until the coordinator has loaded its partition, and has followed the metadata.
  private void commit(String group, OffsetCommitRequestPartition partition, long retentionMillis)
      throws Exception {
    while (tryCommit(group, partition, retentionMillis) != Errors.NONE) {
      Thread.sleep(5);
    }
  }

  private Errors tryCommit(
      String group, OffsetCommitRequestPartition partition, long retentionMillis) throws Exception {
    OffsetCommitRequestData request =
        new OffsetCommitRequestData()
            .setGroupId(group)
            .setRetentionTimeMs(retentionMillis)
            .setTopics(
                List.of(
                    new OffsetCommitRequestData.OffsetCommitRequestTopic()
                        .setName("t")
                        .setPartitions(List.of(partition))));
    var answer =
        groups
            .commit(GroupRpc.context(ApiKeys.OFFSET_COMMIT, (short) 4), request)
            .get(60, TimeUnit.SECONDS);
    return Errors.forCode(answer.topics().get(0).partitions().get(0).errorCode());
  }

  private long committed(int partition) throws Exception {
    OffsetFetchRequestGroup question =
        new OffsetFetchRequestGroup()
            .setGroupId("g")
            .setTopics(
                List.of(
                    new OffsetFetchRequestTopics()
                        .setName("t")
                        .setPartitionIndexes(List.of(partition))));
    var answer =
        groups
            .fetch(GroupRpc.context(ApiKeys.OFFSET_FETCH, (short) 8), question, false)
            .get(60, TimeUnit.SECONDS);
    assertThat(answer.errorCode()).isZero();
    return answer.topics().get(0).partitions().get(0).committedOffset();
  }
}
