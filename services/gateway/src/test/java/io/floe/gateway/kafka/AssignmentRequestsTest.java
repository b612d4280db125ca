package io.floe.gateway.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.floe.api.admin.tunnel.AdminConfigs;
import io.floe.gateway.GatewayFixture;
import io.floe.model.NodeId;
import io.floe.model.metadata.FeatureLevel;
import io.floe.model.metadata.ReplicaAssignment;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterPartitionReassignmentsOptions;
import org.apache.kafka.clients.admin.AlterPartitionReassignmentsResult;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.CreatePartitionsOptions;
import org.apache.kafka.clients.admin.CreateTopicsOptions;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.ElectionNotNeededException;
import org.apache.kafka.common.errors.InvalidReplicaAssignmentException;
import org.apache.kafka.common.errors.InvalidReplicationFactorException;
import org.apache.kafka.common.errors.NoReassignmentInProgressException;
import org.apache.kafka.common.errors.PreferredLeaderNotAvailableException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableReplicaAssignment;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.ElectLeadersResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Replica assignments in Kafka's requests, on nodes 7, 8 and 9. No planner runs here, so a segment
/// moves only when a test moves it.
final class AssignmentRequestsTest {
  private static final TopicPartition FIRST = new TopicPartition("t", 0);
  private static final NodeId EIGHT = new NodeId(8);

  private GatewayFixture fixture;
  private Admin admin;

  private void start(FeatureLevel level) throws IOException {
    fixture = GatewayFixture.startAt(level);
    fixture.log.register(EIGHT, "127.0.0.1", fixture.port());
    fixture.log.register(new NodeId(9), "127.0.0.1", fixture.port());
    admin = Admin.create(fixture.client());
  }

  private void startWith(Map<Integer, List<Integer>> assignment) throws Exception {
    start(FeatureLevel.HIGHEST);
    admin.createTopics(List.of(new NewTopic("t", assignment))).all().get();
  }

  @AfterEach
  void stop() {
    admin.close();
    fixture.close();
  }

  private static void assertFails(
      Class<? extends Exception> kind, String message, KafkaFuture<?> future) {
    assertThatThrownBy(future::get).cause().isInstanceOf(kind).hasMessageContaining(message);
  }

  private List<TopicPartitionInfo> partitions() throws Exception {
    return admin.describeTopics(List.of("t")).allTopicNames().get().get("t").partitions();
  }

  private static List<Integer> ids(List<Node> nodes) {
    return nodes.stream().map(Node::id).toList();
  }

  private ReplicaAssignment assignment(int index) {
    return fixture.log.topic("t").partition(index).assignment();
  }

  /// @param replicas by partition index; an empty list cancels
  private AlterPartitionReassignmentsResult reassign(
      Map<Integer, List<Integer>> replicas, boolean mayChangeFactor) {
    Map<TopicPartition, Optional<NewPartitionReassignment>> targets = new HashMap<>();
    replicas.forEach(
        (index, nodes) ->
            targets.put(
                new TopicPartition("t", index),
                nodes.isEmpty()
                    ? Optional.empty()
                    : Optional.of(new NewPartitionReassignment(nodes))));
    return admin.alterPartitionReassignments(
        targets,
        new AlterPartitionReassignmentsOptions().allowReplicationFactorChange(mayChangeFactor));
  }

  private KafkaFuture<Void> reassign(Map<Integer, List<Integer>> replicas) {
    return reassign(replicas, true).all();
  }

  private KafkaFuture<Void> addPartitions(
      int total, List<List<Integer>> replicas, boolean validateOnly) {
    return admin
        .createPartitions(
            Map.of("t", NewPartitions.increaseTo(total, replicas)),
            new CreatePartitionsOptions().validateOnly(validateOnly))
        .all();
  }

  @Test
  void createsTopicsAndPartitionsOnTheAssignedNodes() throws Exception {
    startWith(Map.of(0, List.of(9, 7), 1, List.of(8, 9)));
    addPartitions(4, List.of(List.of(7, 9), List.of(7, 9)), true).get();
    addPartitions(3, List.of(List.of(9, 8)), false).get();
    assertThat(partitions())
        .extracting(each -> ids(each.replicas()))
        .containsExactly(List.of(9, 7), List.of(8, 9), List.of(9, 8));
    assertThat(partitions()).extracting(each -> each.leader().id()).containsExactly(9, 8, 9);

    var validated =
        admin.createTopics(
            List.of(new NewTopic("u", Map.of(0, List.of(8, 7)))),
            new CreateTopicsOptions().validateOnly(true));
    assertThat(validated.replicationFactor("u").get()).isEqualTo(2);
    assertThat(fixture.log.metadata().topic("u")).isNull();
  }

  @Test
  void refusesMalformedAssignmentsOfNewPartitions() throws Exception {
    startWith(Map.of(0, List.of(7, 8)));
    Map<String, Map<Integer, List<Integer>>> topics =
        Map.of(
            "node 7 twice", Map.of(0, List.of(7, 7)),
            "node 5, which is not registered", Map.of(0, List.of(7), 1, List.of(5)),
            "negative", Map.of(0, List.of(-1)),
            "names 0 nodes", Map.of(0, List.of()),
            "different numbers of replicas", Map.of(0, List.of(7, 8), 1, List.of(7)),
            "has 2 in the place of 1", Map.of(0, List.of(7), 2, List.of(8)));
    topics.forEach(
        (message, assignment) ->
            assertFails(
                InvalidReplicaAssignmentException.class,
                message,
                admin.createTopics(List.of(new NewTopic("u", assignment))).all()));
    Map<String, List<List<Integer>>> additions =
        Map.of(
            "partition 1: the assignment [7, 7]", List.of(List.of(7, 7)),
            "replication factor 2", List.of(List.of(7)),
            "there are 2 assignments", List.of(List.of(7, 8), List.of(7, 8)));
    additions.forEach(
        (message, replicas) -> {
          assertFails(
              InvalidReplicaAssignmentException.class, message, addPartitions(2, replicas, true));
          assertFails(
              InvalidReplicaAssignmentException.class, message, addPartitions(2, replicas, false));
        });
    assertThat(createWithCounts(1, -1)).isEqualTo(Errors.INVALID_REQUEST);
    assertThat(createWithCounts(-1, 1)).isEqualTo(Errors.INVALID_REQUEST);
    assertThat(fixture.log.metadata().partitionCount()).isEqualTo(1);
  }

  private Errors createWithCounts(int partitions, int factor) throws IOException {
    CreatableTopic topic =
        new CreatableTopic()
            .setName("u")
            .setNumPartitions(partitions)
            .setReplicationFactor((short) factor);
    topic.assignments().add(new CreatableReplicaAssignment().setBrokerIds(List.of(7)));
    CreateTopicsRequestData request = new CreateTopicsRequestData();
    request.topics().add(topic);
    try (RawClient client = new RawClient(fixture.port())) {
      CreateTopicsResponseData response = client.call(ApiKeys.CREATE_TOPICS, 7, request);
      return Errors.forCode(response.topics().find("u").errorCode());
    }
  }

  @Test
  void listsAReassignmentToANodeThatIsDownUntilItIsCancelled() throws Exception {
    startWith(Map.of(0, List.of(7, 8)));
    fixture.log.down(new NodeId(9));
    reassign(Map.of(0, List.of(9, 7))).get();
    var ongoing = admin.listPartitionReassignments().reassignments().get().get(FIRST);
    assertThat(List.of(ongoing.replicas(), ongoing.addingReplicas(), ongoing.removingReplicas()))
        .containsExactly(List.of(9, 7, 8), List.of(9), List.of(8));
    assertThat(ids(partitions().getFirst().replicas())).containsExactly(9, 7, 8);
    assertThat(ids(partitions().getFirst().isr())).containsExactly(7, 8);

    reassign(Map.of(0, List.of())).get();
    assertThat(admin.listPartitionReassignments().reassignments().get()).isEmpty();
    assertThat(ids(partitions().getFirst().replicas())).containsExactly(7, 8);
    assertFails(
        NoReassignmentInProgressException.class, "no reassignment", reassign(Map.of(0, List.of())));
  }

  @Test
  void answersForEachPartitionOfAReassignment() throws Exception {
    startWith(Map.of(0, List.of(7), 1, List.of(7), 2, List.of(7)));
    var results =
        reassign(Map.of(0, List.of(8), 1, List.of(5), 2, List.of(8, 9), 3, List.of(8)), true)
            .values();
    results.get(FIRST).get();
    assertFails(
        InvalidReplicaAssignmentException.class, "node 5", results.get(new TopicPartition("t", 1)));
    assertFails(
        InvalidReplicaAssignmentException.class,
        "each of its 3 partitions",
        results.get(new TopicPartition("t", 2)));
    assertFails(
        UnknownTopicOrPartitionException.class,
        "no such partition",
        results.get(new TopicPartition("t", 3)));
    assertThat(admin.listPartitionReassignments().reassignments().get()).containsOnlyKeys(FIRST);
  }

  @Test
  void changesTheFactorOnlyIfTheRequestAllowsIt() throws Exception {
    startWith(Map.of(0, List.of(7), 1, List.of(7)));
    Map<Integer, List<Integer>> two = Map.of(0, List.of(7, 8), 1, List.of(9, 8));
    assertFails(InvalidReplicationFactorException.class, "forbids", reassign(two, false).all());
    assertThat(fixture.log.topic("t").replicationFactor()).isEqualTo(1);
    reassign(two).get();
    assertThat(fixture.log.topic("t").replicationFactor()).isEqualTo(2);
  }

  @Test
  void reportsAnElectionThatIsNotNeededOrDoesNotSucceed() throws Exception {
    startWith(Map.of(0, List.of(7, 8)));
    assertThat(elect().get().get(FIRST)).containsInstanceOf(ElectionNotNeededException.class);
    reassign(Map.of(0, List.of(8, 7))).get();
    try (RawClient client = new RawClient(fixture.port())) {
      ElectLeadersResponseData late =
          client.call(
              ApiKeys.ELECT_LEADERS, 2, AdminRequests.electLeaders(2, 0, "t").setTimeoutMs(200));
      assertThat(late.replicaElectionResults().getFirst().partitionResult().getFirst().errorCode())
          .isIn(Errors.PREFERRED_LEADER_NOT_AVAILABLE.code(), Errors.REQUEST_TIMED_OUT.code());
    }
    fixture.log.down(EIGHT);
    assertThat(elect().get().get(FIRST).orElseThrow())
        .isInstanceOf(PreferredLeaderNotAvailableException.class)
        .hasMessageContaining("node 8 is down");
  }

  private KafkaFuture<Map<TopicPartition, Optional<Throwable>>> elect() {
    return admin.electLeaders(ElectionType.PREFERRED, Set.of(FIRST)).partitions();
  }

  @Test
  void reportsAssignmentsAndReturnsPartitionsToAutomaticPlacement() throws Exception {
    startWith(Map.of(0, List.of(7, 8), 1, List.of(9, 7), 2, List.of(8, 9)));
    unassign("t:0,2").get();
    ConfigResource report =
        new ConfigResource(ConfigResource.Type.TOPIC, AdminConfigs.ASSIGNMENT_OF + "t");
    assertThat(admin.describeConfigs(List.of(report)).all().get().get(report).get("value").value())
        .isEqualTo("1\t9,7\tassigned\n");
    assertFails(UnknownTopicOrPartitionException.class, "no partition 3", unassign("t:1,3"));
    assertThat(assignment(1).isAutomatic()).isFalse();
    unassign("t:*").get();
    assertThat(assignment(1).isAutomatic()).isTrue();
  }

  private KafkaFuture<Void> unassign(String value) {
    AlterConfigOp append =
        new AlterConfigOp(
            new ConfigEntry(AdminConfigs.UNASSIGN, value), AlterConfigOp.OpType.APPEND);
    return admin
        .incrementalAlterConfigs(
            Map.of(new ConfigResource(ConfigResource.Type.BROKER, "7"), List.of(append)))
        .all();
  }

  @Test
  void atLevelOneAReassignmentChangesOnlyTheFactor() throws Exception {
    start(FeatureLevel.INITIAL);
    fixture.log.create("t", 2, Map.of());
    for (KafkaFuture<Void> refused :
        List.of(
            admin.createTopics(List.of(new NewTopic("u", Map.of(0, List.of(7))))).all(),
            addPartitions(3, List.of(List.of(7)), false),
            reassign(Map.of(0, List.of(9), 1, List.of(9))))) {
      assertFails(
          InvalidReplicaAssignmentException.class, "floe cluster upgrade finalize", refused);
    }
    Map<Integer, List<Integer>> two = Map.of(0, List.of(7, 8), 1, List.of(8, 7));
    assertFails(
        InvalidReplicaAssignmentException.class, "name each", reassign(Map.of(0, List.of(7, 8))));
    assertFails(
        InvalidReplicaAssignmentException.class,
        "one length",
        reassign(Map.of(0, List.of(7, 8), 1, List.of(7))));
    assertFails(
        InvalidReplicaAssignmentException.class, "each once", reassign(Map.of(0, List.of(7, 7))));
    assertFails(
        InvalidReplicaAssignmentException.class, "no node 5", reassign(Map.of(0, List.of(7, 5))));
    assertFails(
        NoReassignmentInProgressException.class,
        "nothing to cancel",
        reassign(Map.of(0, List.of())));
    assertFails(InvalidReplicationFactorException.class, "forbids", reassign(two, false).all());
    reassign(two).get();
    assertThat(fixture.log.topic("t").replicationFactor()).isEqualTo(2);
    assertThat(assignment(0)).isEqualTo(ReplicaAssignment.AUTOMATIC);
  }
}
