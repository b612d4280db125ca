package io.floe.gateway.kafka;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.gateway.GatewayFixture;
import io.floe.gateway.kafka.protocol.Topology;
import io.floe.model.NodeId;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.DescribeClusterOptions;
import org.apache.kafka.clients.admin.DescribeClusterResult;
import org.apache.kafka.clients.admin.DescribeTopicsOptions;
import org.apache.kafka.clients.admin.ListConfigResourcesOptions;
import org.apache.kafka.clients.admin.LogDirDescription;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.PartitionReassignment;
import org.apache.kafka.clients.admin.ReplicaInfo;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.ElectionNotNeededException;
import org.apache.kafka.common.errors.EligibleLeadersNotAvailableException;
import org.apache.kafka.common.errors.PreferredLeaderNotAvailableException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// What administrators and their user interfaces ask beside topics and configs, with Kafka's own
/// admin client.
final class ClusterAdminTest {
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

  @Test
  void measuresEveryCopyInItsLogDirectory() throws Exception {
    fixture.log.create("a", 2, Map.of());
    fixture.log.create("b", 1, Map.of());
    var batch = RawClient.batch("x".repeat(1_000));
    try (RawClient client = new RawClient(fixture.port())) {
      var id = Topology.uuid(fixture.log.topic("a").id());
      client.call(ApiKeys.PRODUCE, 13, Requests.produce("a", id, 1, -1, batch));
    }
    Map<String, LogDirDescription> dirs =
        requireNonNull(admin.describeLogDirs(List.of(7)).allDescriptions().get().get(7));
    LogDirDescription dir = requireNonNull(dirs.get("/data"));
    assertThat(dir.totalBytes()).hasValue(1_000_000);
    assertThat(dir.usableBytes()).hasValue(400_000);
    Map<TopicPartition, ReplicaInfo> replicas = dir.replicaInfos();
    assertThat(replicas.keySet())
        .containsExactlyInAnyOrder(
            new TopicPartition("a", 0), new TopicPartition("a", 1), new TopicPartition("b", 0));
    assertThat(requireNonNull(replicas.get(new TopicPartition("a", 1))).size())
        .isEqualTo(batch.sizeInBytes());
    assertThat(requireNonNull(replicas.get(new TopicPartition("a", 0))).size()).isZero();
    assertThat(dir.isCordoned()).isFalse();
    assertThat(dirs.get("/old").isCordoned()).isTrue();
    assertThat(dirs.get("/old").replicaInfos()).isEmpty();
    assertThat(dirs.get("/new").replicaInfos()).isEmpty();
  }

  @Test
  void needsNoElectionWhileThereIsALeader() throws Exception {
    fixture.log.create("a", 2, Map.of());
    TopicPartition partition = new TopicPartition("a", 0);
    TopicPartition missing = new TopicPartition("a", 9);
    Map<TopicPartition, Optional<Throwable>> results =
        admin.electLeaders(ElectionType.PREFERRED, Set.of(partition, missing)).partitions().get();
    assertThat(requireNonNull(results.get(partition)))
        .containsInstanceOf(ElectionNotNeededException.class);
    assertThat(requireNonNull(results.get(missing)))
        .containsInstanceOf(UnknownTopicOrPartitionException.class);
    assertThat(admin.electLeaders(ElectionType.PREFERRED, null).partitions().get()).isEmpty();
  }

  @Test
  void electsNoLeaderByHand() throws Exception {
    fixture.log.create("a", 1, Map.of());
    fixture.log.register(new NodeId(8), "127.0.0.1", 1);
    fixture.log.handOver("a", 0, new NodeId(8), Duration.ZERO);
    fixture.log.down(new NodeId(8));
    TopicPartition partition = new TopicPartition("a", 0);
    assertThat(
            requireNonNull(
                admin
                    .electLeaders(ElectionType.PREFERRED, Set.of(partition))
                    .partitions()
                    .get()
                    .get(partition)))
        .containsInstanceOf(PreferredLeaderNotAvailableException.class);
    assertThat(
            requireNonNull(
                admin.electLeaders(ElectionType.UNCLEAN, null).partitions().get().get(partition)))
        .containsInstanceOf(EligibleLeadersNotAvailableException.class);
  }

  @Test
  void listsTheCopiesThatAreBeingMadeAsReassignments() throws Exception {
    admin.createTopics(List.of(new NewTopic("a", 2, (short) 3))).all().get();
    assertThat(admin.listPartitionReassignments().reassignments().get()).isEmpty();
    // What is sealed has one copy and wishes more: a node comes that can take the second.
    try (RawClient client = new RawClient(fixture.port())) {
      var id = Topology.uuid(fixture.log.topic("a").id());
      client.call(ApiKeys.PRODUCE, 13, Requests.produce("a", id, 1, -1, RawClient.batch("x")));
    }
    fixture.log.register(new NodeId(8), "127.0.0.1", 1);
    fixture.log.replicate("a", 1, new NodeId(8));
    TopicPartition copied = new TopicPartition("a", 1);
    // The open segment of the other one is to be rolled for the same.
    TopicPartition rolled = new TopicPartition("a", 0);
    var running = admin.listPartitionReassignments().reassignments().get();
    assertThat(running).containsOnlyKeys(rolled, copied);
    for (PartitionReassignment copy : running.values()) {
      assertThat(copy.replicas()).containsExactly(7, 8);
      assertThat(copy.addingReplicas()).containsExactly(8);
      assertThat(copy.removingReplicas()).isEmpty();
    }
    assertThat(admin.listPartitionReassignments(Set.of(rolled)).reassignments().get())
        .containsOnlyKeys(rolled);
  }

  @Test
  void listsWhatHasConfigs() throws Exception {
    fixture.log.create("a", 1, Map.of());
    ConfigResource topic = new ConfigResource(ConfigResource.Type.TOPIC, "a");
    ConfigResource node = new ConfigResource(ConfigResource.Type.BROKER, "7");
    ConfigResource loggers = new ConfigResource(ConfigResource.Type.BROKER_LOGGER, "7");
    assertThat(admin.listConfigResources().all().get())
        .containsExactlyInAnyOrder(topic, node, loggers);
    assertThat(
            admin
                .listConfigResources(
                    Set.of(ConfigResource.Type.TOPIC), new ListConfigResourcesOptions())
                .all()
                .get())
        .containsExactly(topic);
    assertThat(
            admin
                .listConfigResources(
                    Set.of(ConfigResource.Type.CLIENT_METRICS), new ListConfigResourcesOptions())
                .all()
                .get())
        .isEmpty();
  }

  @Test
  void showsNodesThatAreDownOnlyWhenAskedTo() throws Exception {
    fixture.log.register(new NodeId(8), "other.example", 9093, "rack-b");
    fixture.log.down(new NodeId(8));
    assertThat(admin.describeCluster().nodes().get()).extracting(Node::id).containsExactly(7);
    DescribeClusterResult all =
        admin.describeCluster(new DescribeClusterOptions().includeFencedBrokers(true));
    assertThat(all.nodes().get()).hasSize(2);
    for (Node node : all.nodes().get()) {
      assertThat(node.isFenced()).isEqualTo(node.id() == 8);
      assertThat(node.rack()).isEqualTo(node.id() == 8 ? "rack-b" : null);
    }
  }

  @Test
  void allowsEverythingWhereNothingIsAuthorized() throws Exception {
    fixture.log.create("a", 1, Map.of());
    assertThat(
            admin
                .describeCluster(new DescribeClusterOptions().includeAuthorizedOperations(true))
                .authorizedOperations()
                .get())
        .contains(AclOperation.CREATE, AclOperation.IDEMPOTENT_WRITE);
    assertThat(admin.describeCluster().authorizedOperations().get()).isNull();
    TopicDescription topic =
        requireNonNull(
            admin
                .describeTopics(
                    List.of("a"), new DescribeTopicsOptions().includeAuthorizedOperations(true))
                .allTopicNames()
                .get()
                .get("a"));
    assertThat(topic.authorizedOperations()).contains(AclOperation.READ, AclOperation.WRITE);
  }

  @Test
  void describesANodeAsUserInterfacesExpect() throws Exception {
    ConfigResource node = new ConfigResource(ConfigResource.Type.BROKER, "7");
    Config config = requireNonNull(admin.describeConfigs(List.of(node)).all().get().get(node));
    Set<String> names = new HashSet<>();
    config.entries().forEach(entry -> names.add(entry.name()));
    assertThat(names)
        .hasSameSizeAs(config.entries())
        .contains(
            "advertised.listeners",
            "auto.create.topics.enable",
            "broker.id",
            "compression.type",
            "default.replication.factor",
            "delete.topic.enable",
            "inter.broker.protocol.version",
            "log.cleanup.policy",
            "log.retention.ms",
            "log.segment.bytes",
            "message.max.bytes",
            "min.insync.replicas",
            "num.partitions");
    assertThat(config.get("advertised.listeners").value())
        .isEqualTo("PLAINTEXT://127.0.0.1:" + fixture.port());
    assertThat(config.get("delete.topic.enable").value()).isEqualTo("true");
  }

  @Test
  void pagesThroughTheDescriptionOfManyPartitions() throws Exception {
    fixture.log.create("a", 5, Map.of());
    fixture.log.create("b", 3, Map.of());
    for (int limit : new int[] {1, 2, 4, 100}) {
      Map<String, TopicDescription> described =
          admin
              .describeTopics(
                  List.of("a", "b"),
                  new DescribeTopicsOptions().partitionSizeLimitPerResponse(limit))
              .allTopicNames()
              .get();
      assertThat(requireNonNull(described.get("a")).partitions()).hasSize(5);
      assertThat(requireNonNull(described.get("b")).partitions()).hasSize(3);
    }
  }

  @Test
  void hasOnlyTheFeaturesOfTransactionsAndShareGroups() throws Exception {
    assertThat(admin.describeFeatures().featureMetadata().get().finalizedFeatures())
        .containsOnlyKeys("transaction.version", "share.version");
  }
}
