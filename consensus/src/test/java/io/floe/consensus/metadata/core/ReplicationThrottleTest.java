package io.floe.consensus.metadata.core;

import static io.floe.model.metadata.ReplicationThrottle.FOLLOWER;
import static io.floe.model.metadata.ReplicationThrottle.LEADER;
import static io.floe.model.metadata.ReplicationThrottle.UNLIMITED;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.consensus.metadata.core.MetadataCommand.ConfigChange;
import io.floe.consensus.replication.core.repair.CopyPacer;
import io.floe.consensus.replication.core.repair.SourcePacer;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.SegmentId;
import io.floe.model.TopicId;
import io.floe.model.metadata.FeatureLevel;
import io.floe.model.metadata.ReplicationThrottle;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Which copies the throttle settings limit, and by how much.
class ReplicationThrottleTest {
  private static final long SECOND = 1_000_000_000L;
  private static final NodeId NODE = new NodeId(0);
  private static final TopicId TOPIC = MetadataFixture.topicId(1);
  private static final PartitionId PARTITION = new PartitionId(TOPIC, 1);

  private final MetadataFixture cluster = MetadataFixture.ofNodes(3);

  @BeforeEach
  void createTopic() {
    cluster.accept(
        MetadataCommand.RaiseFeatureLevel.supportedByAll(cluster.state, FeatureLevel.HIGHEST));
    cluster.createTopic(1, "t", 2, 1);
  }

  private void rate(ReplicationThrottle side, @Nullable NodeId node, @Nullable String rate) {
    cluster.accept(
        new MetadataCommand.AlterBrokerSettings(
            node, List.of(new ConfigChange(side.rate().name(), rate))));
  }

  private void list(ReplicationThrottle side, String replicas) {
    cluster.accept(
        new MetadataCommand.AlterTopicConfigs(
            TOPIC,
            cluster.topic("t").version(),
            List.of(new ConfigChange(side.replicas().name(), replicas)),
            null));
  }

  private long limit(ReplicationThrottle side) {
    return side.bytesPerSecond(cluster.state, NODE, PARTITION);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "*|true",
        "1:0|true",
        "0:2, 01:00 ,1:2|true",
        "0:2,,1:0|true",
        "''|false",
        "0:1|false",
        "11:0,1:10|false",
        "1:2,|false",
        "18446744073709551617:0|false"
      })
  void throttlesTheListedReplicasInOneDirection(String replicas, boolean isThrottled) {
    rate(LEADER, NODE, "100");
    rate(FOLLOWER, NODE, "200");
    list(FOLLOWER, replicas);
    assertThat(limit(FOLLOWER)).isEqualTo(isThrottled ? 200 : UNLIMITED);
    assertThat(limit(LEADER)).isEqualTo(UNLIMITED);
  }

  @Test
  void aNodesRateOverridesTheClusters() {
    list(FOLLOWER, "*");
    assertThat(limit(FOLLOWER)).isEqualTo(UNLIMITED);
    rate(FOLLOWER, null, "500");
    assertThat(limit(FOLLOWER)).isEqualTo(500);
    rate(FOLLOWER, NODE, "0");
    assertThat(limit(FOLLOWER)).isOne();
  }

  @Test
  void aPresentReplicaReceivesAtTheThrottleDuringAReassignment() {
    rate(FOLLOWER, NODE, "200");
    list(LEADER, "1:0");
    assertThat(limit(FOLLOWER)).isEqualTo(UNLIMITED);
    cluster.accept(
        new MetadataCommand.AssignReplicas(
            TOPIC,
            new TreeMap<>(Map.of(0, List.of(NODE, new NodeId(2)), 1, List.of(NODE, new NodeId(2)))),
            2));
    assertThat(limit(FOLLOWER)).isEqualTo(200);
  }

  @Test
  void aSourceRefusesSealedSegmentsWhileItIsOverItsRate() {
    SegmentId sealed = cluster.partition(PARTITION).last().id();
    cluster.accept(cluster.seal(cluster.roll(PARTITION, 5)));
    SegmentId open = cluster.partition(PARTITION).last().id();
    rate(LEADER, NODE, "8000");
    list(LEADER, "1:0");
    SourcePacer pacer = new SourcePacer(NODE, 0);

    assertThat(pacer.allowedBytes(cluster.state, sealed, 0)).isEqualTo(1_000);
    pacer.sent(cluster.state, sealed, 8_000, 0);
    pacer.sent(cluster.state, open, 1 << 20, 0);
    assertThat(pacer.allowedBytes(cluster.state, sealed, SECOND / 2)).isZero();
    assertThat(pacer.allowedBytes(cluster.state, open, SECOND / 2)).isEqualTo(Integer.MAX_VALUE);
    assertThat(pacer.allowedBytes(cluster.state, sealed, SECOND)).isEqualTo(1_000);

    pacer.sent(cluster.state, sealed, 8_000, SECOND);
    list(LEADER, "0:0");
    assertThat(pacer.allowedBytes(cluster.state, sealed, SECOND)).isEqualTo(Integer.MAX_VALUE);
  }

  @Test
  void throttledCopiesShareTheThrottleAndAllShareTheRepairRate() {
    CopyPacer pacer = new CopyPacer(8_000, 0);
    assertThat(pacer.fetchBytes(UNLIMITED)).isEqualTo(1_000);
    assertThat(pacer.fetchBytes(800)).isEqualTo(100);
    pacer.received(8_000, 800, 0);
    pacer.received(8_000, UNLIMITED, 0);
    CopyPacer.Turn turn = pacer.nextTurn();
    assertThat(pacer.pauseNanos(turn, UNLIMITED, 0)).isEqualTo(2 * SECOND);
    assertThat(pacer.pauseNanos(turn, 800, 0)).isEqualTo(10 * SECOND);
    assertThat(pacer.pauseNanos(turn, 2_000, 0)).isEqualTo(4 * SECOND);
  }
}
