package io.floe.gateway.kafka;

import static io.floe.gateway.NodeOnSimulatedDisk.UNSYNCED;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.api.Caller;
import io.floe.api.admin.AdminResult;
import io.floe.api.admin.TopicSpec;
import io.floe.gateway.GatewayFixture;
import io.floe.gateway.KafkaGateway;
import io.floe.gateway.ListenSocket;
import io.floe.gateway.NodeOnSimulatedDisk;
import io.floe.gateway.group.ConsumerGroups;
import io.floe.gateway.kafka.protocol.Topology;
import io.floe.gateway.settings.GatewaySettings;
import io.floe.model.TopicId;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A Kafka client hears of success only after the sync: a real node that loses its power before the
/// sync answers with an error.
final class KafkaSyncTest {
  @TempDir Path dir;
  private final TopicId topic = new TopicId(UUID.randomUUID());
  private NodeOnSimulatedDisk node;
  private ConsumerGroups groups;
  private KafkaGateway gateway;
  private RawClient client;

  @BeforeEach
  void start() throws Exception {
    node = new NodeOnSimulatedDisk(dir);
    GatewaySettings settings = GatewayFixture.settings("");
    groups = ConsumerGroups.start(node.log(), GatewayFixture.groupSettings(""));
    gateway = KafkaGateway.start(node.log(), settings, groups, ListenSocket.bind(settings));
    client = new RawClient(gateway.boundAddress().getPort());
    assertThat(
            node.log()
                .admin()
                .createTopic(
                    Caller.ANONYMOUS, new TopicSpec(topic, "t", 1, 1, false, Map.of()), false))
        .succeedsWithin(60, TimeUnit.SECONDS)
        .isInstanceOf(AdminResult.Done.class);
  }

  @AfterEach
  void stop() throws Exception {
    client.close();
    gateway.close();
    node.close();
  }

  /// `acks=1` promises less in Kafka; in Floe it waits for the sync as `acks=all` does.
  @Test
  void produceFailsWithoutItsSync() throws Exception {
    assertThat(produce("synced")).isEqualTo(Errors.NONE);

    sendProduce(UNSYNCED);
    node.cutPowerBeforeTheSync();

    assertThat(nextError()).isNotEqualTo(Errors.NONE);
  }

  @Test
  void offsetCommitFailsWithoutItsSync() throws Exception {
    groups.ensureTopic().get(60, TimeUnit.SECONDS);
    // The coordinator refuses commits until it has loaded its partition.
    while (commit("synced") != Errors.NONE) {
      Thread.sleep(5);
    }

    sendCommit(UNSYNCED);
    node.cutPowerBeforeTheSync();

    assertThat(nextError()).isNotEqualTo(Errors.NONE);
  }

  private Errors produce(String value) throws Exception {
    sendProduce(value);
    return nextError();
  }

  private void sendProduce(String value) throws Exception {
    client.send(
        ApiKeys.PRODUCE, 9, Requests.produce("t", Topology.uuid(topic), 1, RawClient.batch(value)));
  }

  private Errors commit(String metadata) throws Exception {
    sendCommit(metadata);
    return nextError();
  }

  private void sendCommit(String metadata) throws Exception {
    OffsetCommitRequestPartition offset =
        new OffsetCommitRequestPartition().setCommittedOffset(7).setCommittedMetadata(metadata);
    client.send(
        ApiKeys.OFFSET_COMMIT,
        8,
        new OffsetCommitRequestData()
            .setGroupId("g")
            .setTopics(
                List.of(
                    new OffsetCommitRequestTopic().setName("t").setPartitions(List.of(offset)))));
  }

  /// The error of the only partition in the next response.
  private Errors nextError() throws Exception {
    return client.receive().errorCounts().keySet().iterator().next();
  }
}
