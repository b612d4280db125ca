package io.floe.gateway.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.floe.api.admin.tunnel.AdminConfigs;
import io.floe.consensus.metadata.core.MetadataCommand.SetDraining;
import io.floe.gateway.GatewayFixture;
import io.floe.model.NodeId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.CreateTopicsOptions;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidReplicationFactorException;
import org.apache.kafka.common.errors.TopicExistsException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// No request can lower an explicit replication factor below `min.insync.replicas`.
final class MinInsyncRequestsTest {
  private static final String MIN_INSYNC = "min.insync.replicas";

  private GatewayFixture fixture;
  private Admin admin;

  @BeforeEach
  void start() throws Exception {
    fixture = GatewayFixture.start();
    admin = Admin.create(fixture.client());
  }

  @AfterEach
  void stop() {
    admin.close();
    fixture.close();
  }

  private static NewTopic topic(Optional<Short> factor, int minInsync) {
    return new NewTopic("t", Optional.of(1), factor)
        .configs(Map.of(MIN_INSYNC, Integer.toString(minInsync)));
  }

  private KafkaFuture<Void> create(NewTopic topic) {
    return admin.createTopics(List.of(topic)).all();
  }

  private KafkaFuture<Void> set(String name, String value) {
    var change = new AlterConfigOp(new ConfigEntry(name, value), AlterConfigOp.OpType.SET);
    var topic = new ConfigResource(ConfigResource.Type.TOPIC, "t");
    return admin.incrementalAlterConfigs(Map.of(topic, List.of(change))).all();
  }

  private static void assertRefused(KafkaFuture<?> result) {
    assertThatThrownBy(result::get)
        .cause()
        .isInstanceOf(InvalidReplicationFactorException.class)
        .hasMessageContaining("below min.insync.replicas=");
  }

  @Test
  void refusesToCreateSuchATopicUntilThereAreEnoughNodes() throws Exception {
    NewTopic topic = topic(Optional.of((short) 3), 2);
    assertRefused(create(topic));
    assertRefused(
        admin.createTopics(List.of(topic), new CreateTopicsOptions().validateOnly(true)).all());
    assertThat(fixture.log.metadata().topic("t")).isNull();
    fixture.log.register(new NodeId(3), "127.0.0.1", fixture.port());
    create(topic).get();
    assertThat(fixture.log.topic("t").partitions().getFirst().last().ackQuorum()).isEqualTo(2);
  }

  @Test
  void capsMinInsyncReplicasAtTheTopicsOwnFactor() throws Exception {
    assertRefused(create(topic(Optional.of((short) 2), 5)));
    create(topic(Optional.of((short) 1), 5)).get();
    assertThat(fixture.log.topic("t").partitions().getFirst().last().ackQuorum()).isEqualTo(1);
    assertRefused(set(AdminConfigs.REPLICATION_FACTOR, "2"));

    fixture.log.register(new NodeId(3), "127.0.0.1", fixture.port());
    set(AdminConfigs.REPLICATION_FACTOR, "2").get();
    assertThat(fixture.log.topic("t").minInsyncReplicas()).isEqualTo(2);
    assertRefused(set(AdminConfigs.REPLICATION_FACTOR, "3"));
    set(AdminConfigs.REPLICATION_FACTOR, "1").get();
  }

  @Test
  void acceptsAChangeOfMinInsyncReplicasAlone() throws Exception {
    create(topic(Optional.empty(), 1)).get();
    set(MIN_INSYNC, "2").get();
    assertThat(fixture.log.topic("t").minInsyncReplicas()).isEqualTo(2);
  }

  @Test
  void aTopicWithTheDefaultFactorIsCreatedAndCanBeMaintained() throws Exception {
    create(topic(Optional.empty(), 3)).get();
    assertThatThrownBy(create(topic(Optional.of((short) 3), 3))::get)
        .hasCauseInstanceOf(TopicExistsException.class);
    set("retention.ms", "1000").get();
    set(MIN_INSYNC, "3").get();
    set(MIN_INSYNC, "2").get();
    assertRefused(set(AdminConfigs.REPLICAS_WISHED, "2"));
    assertThat(fixture.log.topic("t").replicationFactor()).isEqualTo(3);
  }

  @Test
  void refusesAReassignmentToDrainingNodes() throws Exception {
    create(topic(Optional.empty(), 2)).get();
    fixture.log.register(new NodeId(3), "127.0.0.1", fixture.port());
    fixture.log.apply(new SetDraining(new NodeId(3), true));
    var replicas = Optional.of(new NewPartitionReassignment(List.of(7, 3)));
    assertRefused(
        admin.alterPartitionReassignments(Map.of(new TopicPartition("t", 0), replicas)).all());
  }
}
