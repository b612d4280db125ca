package io.floe.gateway.kafka;

import static io.floe.gateway.kafka.AuthorizationCases.CLUSTER;
import static io.floe.gateway.kafka.AuthorizationCases.G;
import static io.floe.gateway.kafka.AuthorizationCases.T;
import static io.floe.gateway.kafka.AuthorizingGateway.allow;
import static io.floe.gateway.kafka.AuthorizingGateway.bytes;
import static io.floe.gateway.kafka.AuthorizingGateway.errors;
import static io.floe.gateway.kafka.AuthorizingGateway.send;
import static io.floe.gateway.kafka.AuthorizingGateway.until;
import static io.floe.model.security.AclOperation.ALL;
import static io.floe.model.security.AclOperation.ALTER;
import static io.floe.model.security.AclOperation.CREATE;
import static io.floe.model.security.AclOperation.DELETE;
import static io.floe.model.security.AclOperation.DESCRIBE;
import static io.floe.model.security.AclOperation.READ;
import static io.floe.model.security.AclOperation.WRITE;
import static org.apache.kafka.common.protocol.Errors.CLUSTER_AUTHORIZATION_FAILED;
import static org.apache.kafka.common.protocol.Errors.GROUP_AUTHORIZATION_FAILED;
import static org.apache.kafka.common.protocol.Errors.TOPIC_AUTHORIZATION_FAILED;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.api.Caller;
import io.floe.api.admin.tunnel.AdminConfigs;
import io.floe.api.log.LogRead;
import io.floe.api.log.PartitionLog;
import io.floe.api.security.Access;
import io.floe.gateway.ScriptedTransactions;
import io.floe.gateway.kafka.AuthorizingGateway.Checks;
import io.floe.gateway.kafka.access.Rights;
import io.floe.gateway.kafka.protocol.Topology;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.security.Acl;
import io.floe.model.security.AclOperation;
import io.floe.model.security.PatternType;
import io.floe.model.security.Permission;
import io.floe.model.security.Resource;
import io.floe.model.security.ResourceType;
import io.floe.model.transaction.TransactionDescription;
import io.floe.model.transaction.TransactionState;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.ConsumerGroupDescribeRequestData;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DeleteGroupsResponseData;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DescribeClusterResponseData;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.ListTransactionsRequestData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ReadShareGroupStateRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.ReadShareGroupStateRequest;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What the listener does beyond allowing or denying one item. The node API has no guards here.
final class AuthorizationTest {
  private static final String HIDDEN = "u-marker";

  private AuthorizingGateway node;
  private Uuid id;
  private Uuid hiddenId;

  @BeforeEach
  void start(@TempDir Path directory) throws IOException {
    node = new AuthorizingGateway(directory, "enforce", Checks.LISTENER);
    id = node.create("t");
    hiddenId = node.create(HIDDEN);
  }

  @AfterEach
  void stop() throws IOException {
    node.close();
  }

  private static int bits(AclOperation... operations) {
    return Arrays.stream(operations).mapToInt(operation -> 1 << operation.code()).sum();
  }

  // Names

  @Test
  void aDenialIsTheSameWhetherOrNotTheTopicExists() throws Exception {
    node.startCoordinator("t");
    node.grant(allow(ALL, G));
    Map<Integer, List<Function<String, ApiMessage>>> byVersion =
        Map.of(
            12,
                List.of(
                    name -> Requests.produce(name, Uuid.ZERO_UUID, 1, RawClient.batch("x")),
                    name -> Requests.fetch(name, Uuid.ZERO_UUID, 0),
                    Requests::metadata),
            4,
                List.of(
                    name -> Requests.listOffsets(name, -1),
                    name -> Requests.epochEnd(name, 0),
                    Requests::createTopic,
                    name -> Requests.describeConfigs(4, 2, name),
                    name -> Requests.describeConfigs(4, 2, AdminConfigs.SEGMENTS_OF + name),
                    name -> GroupBodies.commit("g", name, Uuid.ZERO_UUID)),
            6, List.of(name -> Requests.deleteTopic(6, name)),
            0,
                List.of(
                    name -> Requests.deleteRecords(name, 0),
                    name -> Requests.createPartitions(name, 2),
                    name -> Requests.describePartitions(9, name),
                    name -> Requests.alterConfig(name, 0, "retention.ms", "1")));
    for (var entry : byVersion.entrySet()) {
      for (Function<String, ApiMessage> request : entry.getValue()) {
        ApiKeys api = ApiKeys.forId(request.apply("").apiKey());
        AbstractResponse present = send(node.alice, api, entry.getKey(), request.apply(HIDDEN));
        AbstractResponse absent = send(node.alice, api, entry.getKey(), request.apply("u-absent"));
        assertThat(errors(present)).as(api.name).containsExactly(TOPIC_AUTHORIZATION_FAILED);
        assertThat(bytes(absent, entry.getKey()).replace("u-absent", HIDDEN))
            .as(api.name)
            .isEqualTo(bytes(present, entry.getKey()));
      }
    }
  }

  @Test
  void aTopicIdRevealsNoName() throws IOException {
    MetadataRequestData metadata =
        new MetadataRequestData()
            .setTopics(
                List.of(
                    new MetadataRequestData.MetadataRequestTopic()
                        .setName(null)
                        .setTopicId(hiddenId)));
    DeleteTopicsRequestData deletion =
        new DeleteTopicsRequestData()
            .setTopics(
                List.of(
                    new DeleteTopicsRequestData.DeleteTopicState()
                        .setName(null)
                        .setTopicId(hiddenId)));
    for (ApiMessage request :
        List.of(
            metadata,
            deletion,
            Requests.fetch("", hiddenId, 0),
            Requests.produce("", hiddenId, 1, RawClient.batch("x")))) {
      AbstractResponse response = node.ask(request);
      assertThat(errors(response)).containsExactly(TOPIC_AUTHORIZATION_FAILED);
      assertThat(response.data().toString()).doesNotContain(HIDDEN);
    }

    node.grant(allow(DESCRIBE, Resource.topic("*")));
    AbstractResponse described = node.ask(deletion);
    assertThat(errors(described)).containsExactly(TOPIC_AUTHORIZATION_FAILED);
    assertThat(described.data().toString()).contains(HIDDEN);
    assertThat(errors(node.ask(Requests.deleteTopic(6, "absent"))))
        .containsExactly(Errors.UNKNOWN_TOPIC_OR_PARTITION);
  }

  @Test
  void listingsHoldOnlyWhatMayBeDescribed() throws Exception {
    node.startCoordinator("t");
    node.commit("t", "g");
    node.commit(HIDDEN, "g", HIDDEN);
    node.grant(allow(READ, T), allow(READ, G));

    MetadataResponseData metadata =
        node.alice.call(ApiKeys.METADATA, 13, new MetadataRequestData().setTopics(null));
    assertThat(metadata.topics()).extracting("name").containsExactly("t");
    DescribeTopicPartitionsResponseData page =
        node.alice.call(ApiKeys.DESCRIBE_TOPIC_PARTITIONS, 0, Requests.describePartitions(1));
    assertThat(page.topics()).extracting("name").containsExactly("t");
    assertThat(page.nextCursor()).isNull();
    OffsetFetchResponseData offsets =
        node.alice.call(
            ApiKeys.OFFSET_FETCH, 7, new OffsetFetchRequestData().setGroupId("g").setTopics(null));
    assertThat(offsets.topics()).extracting("name").containsExactly("t");
    ListGroupsResponseData groups =
        node.alice.call(ApiKeys.LIST_GROUPS, 5, new ListGroupsRequestData());
    assertThat(groups.groups()).extracting("groupId").containsExactly("g");
    assertThat(node.calls).noneMatch(call -> call.contains("authorize[") && call.contains(HIDDEN));

    node.grant(allow(DESCRIBE, CLUSTER));
    assertThat(node.ask(new ListGroupsRequestData()).data().toString()).contains(HIDDEN);
  }

  @Test
  void reportsTheCallersOwnOperations() throws Exception {
    node.commit("t", "g");
    node.grant(allow(WRITE, T), allow(READ, G), allow(CREATE, CLUSTER));

    MetadataResponseData metadata =
        node.alice.call(
            ApiKeys.METADATA,
            10,
            Requests.metadata("t")
                .setIncludeTopicAuthorizedOperations(true)
                .setIncludeClusterAuthorizedOperations(true));
    assertThat(metadata.topics().find("t").topicAuthorizedOperations())
        .isEqualTo(bits(WRITE, DESCRIBE));
    assertThat(metadata.clusterAuthorizedOperations()).isZero();
    DescribeTopicPartitionsResponseData page =
        node.alice.call(ApiKeys.DESCRIBE_TOPIC_PARTITIONS, 0, Requests.describePartitions(1, "t"));
    assertThat(page.topics().find("t").topicAuthorizedOperations())
        .isEqualTo(bits(WRITE, DESCRIBE));
    DescribeGroupsResponseData groups =
        node.alice.call(
            ApiKeys.DESCRIBE_GROUPS,
            6,
            new DescribeGroupsRequestData()
                .setGroups(List.of("g"))
                .setIncludeAuthorizedOperations(true));
    assertThat(groups.groups().getFirst().authorizedOperations()).isEqualTo(bits(READ, DESCRIBE));

    CreateTopicsResponseData created =
        node.alice.call(ApiKeys.CREATE_TOPICS, 7, Requests.createTopic("new"));
    assertThat(created.topics().find("new").errorCode()).isZero();
    assertThat(created.topics().find("new").topicConfigErrorCode())
        .isEqualTo(TOPIC_AUTHORIZATION_FAILED.code());
    assertThat(created.topics().find("new").configs()).isEmpty();

    node.grant(allow(ALTER, CLUSTER));
    DescribeClusterResponseData cluster =
        node.alice.call(
            ApiKeys.DESCRIBE_CLUSTER,
            2,
            Requests.describeCluster().setIncludeClusterAuthorizedOperations(true));
    assertThat(cluster.clusterAuthorizedOperations()).isEqualTo(bits(ALTER, DESCRIBE));
  }

  // Reports and tunnelled operations

  @Test
  void noTopicPatternGrantsAReport() throws IOException {
    node.grant(allow(ALL, Resource.topic("*")), allow(ALL, Resource.topic(AdminConfigs.DOCTOR)));
    for (String report :
        List.of(AdminConfigs.DOCTOR, AdminConfigs.REBALANCE, AdminConfigs.BACKUP, "floe:other")) {
      assertThat(errors(node.ask(Requests.describeConfigs(4, 2, report))))
          .containsExactly(CLUSTER_AUTHORIZATION_FAILED);
    }
    node.grant(
        new Acl(
            ResourceType.TOPIC,
            PatternType.PREFIXED,
            "f",
            AuthorizingGateway.ALICE,
            "*",
            ALL,
            Permission.ALLOW));
    assertThat(errors(node.ask(Requests.describeConfigs(4, 2, AdminConfigs.SEGMENTS_OF + "t"))))
        .containsExactly(TOPIC_AUTHORIZATION_FAILED);
  }

  @Test
  void anOperationIsDeniedBeforeItIsParsedOrValidated() throws IOException {
    node.grant(allow(ALL, CLUSTER));
    for (String value : List.of("t:0:why", "absent:0:why", "malformed")) {
      assertThat(
              errors(
                  node.ask(
                      AuthorizationCases.alterConfig(
                              ConfigResource.Type.BROKER,
                              "7",
                              OpType.APPEND,
                              AdminConfigs.FORCE_SEAL,
                              value)
                          .setValidateOnly(true))))
          .containsExactly(CLUSTER_AUTHORIZATION_FAILED);
    }
  }

  @Test
  void aRequestWithoutARuleIsDenied() {
    Access allowingAll = AuthorizingGateway.proxy(Access.class, (_, _, _) -> true);
    AbstractRequest unserved =
        new ReadShareGroupStateRequest.Builder(new ReadShareGroupStateRequestData()).build();
    Rights rights = Rights.of(allowingAll, Caller.ANONYMOUS, unserved);

    assertThat(rights.denial()).hasMessageContaining("no authorization rule");
    assertThat(rights.mayUseTopic("t")).isFalse();
    assertThat(rights.mayUseGroup("g")).isFalse();
    assertThat(rights.mayUseTransaction("tx")).isFalse();
  }

  @Test
  void transactionsNameOnlyTheIdsAndTopicsThatTheClientMayDescribe() throws IOException {
    List<PartitionId> both =
        Stream.of(id, hiddenId).map(each -> new PartitionId(Topology.topicId(each), 0)).toList();
    node.log.transactions.descriptions =
        Stream.of("tx", HIDDEN)
            .map(
                name ->
                    new TransactionDescription(
                        name, ScriptedTransactions.PRODUCER, TransactionState.ONGOING, 1, 1, both))
            .toList();
    node.grant(allow(WRITE, T), allow(WRITE, Resource.transactionalId("tx")));

    assertThat(node.ask(new ListTransactionsRequestData()).toString())
        .contains("'tx'")
        .doesNotContain(HIDDEN);
    assertThat(node.ask(TransactionBodies.describe("tx")).toString())
        .contains("topic='t'")
        .doesNotContain(HIDDEN);
  }

  // Produce and fetch

  @Test
  void aDeniedBatchDisturbsNeitherSequencesNorOrder() throws IOException {
    node.grant(allow(WRITE, T));
    MemoryRecords compressed =
        MemoryRecords.withIdempotentRecords(
            Compression.gzip().build(), 5, (short) 0, 0, new SimpleRecord(new byte[9]));
    node.alice.send(ApiKeys.PRODUCE, 13, Requests.produce("", id, -1, RawClient.batch(5, 0, "a")));
    node.alice.send(ApiKeys.PRODUCE, 13, Requests.produce("", hiddenId, -1, compressed));
    ProduceRequestData both = Requests.produce("", hiddenId, -1, RawClient.batch(5, 1, "x"));
    both.topicData()
        .add(
            Requests.produce("", id, -1, RawClient.batch(5, 1, "b"))
                .topicData()
                .iterator()
                .next()
                .duplicate());
    node.alice.send(ApiKeys.PRODUCE, 13, both);

    assertThat(produced(node.alice.receive())).containsExactly("0@0");
    assertThat(produced(node.alice.receive())).containsExactly("29@-1");
    assertThat(produced(node.alice.receive())).containsExactly("29@-1", "0@1");
    assertThat(node.log.memory(HIDDEN, 0).logEndOffset()).isZero();

    node.grant(allow(WRITE, Resource.topic(HIDDEN)));
    assertThat(produced(node.ask(Requests.produce("", hiddenId, -1, RawClient.batch(5, 0, "x")))))
        .containsExactly("0@0");
  }

  /// Each partition as `error@offset`.
  private static List<String> produced(AbstractResponse response) {
    return ((ProduceResponseData) response.data())
        .responses().stream()
            .flatMap(topic -> topic.partitionResponses().stream())
            .map(partition -> partition.errorCode() + "@" + partition.baseOffset())
            .toList();
  }

  @Test
  void aDeniedProduceWithoutAcksClosesTheConnection() throws IOException {
    node.alice.sendSilent(ApiKeys.PRODUCE, 13, Requests.produce("", id, 0, RawClient.batch("a")));

    assertThat(node.alice.isClosedByPeer()).isTrue();
    assertThat(node.log.memory("t", 0).logEndOffset()).isZero();
  }

  @Test
  void produceAndFetchDecideOncePerTopic() throws IOException {
    Uuid wide = Topology.uuid(node.log.create("wide", 3, Map.of()).id());
    node.grant(allow(ALL, Resource.topic("wide")));
    ProduceRequestData produce = Requests.produce("", wide, -1, null);
    produce
        .topicData()
        .iterator()
        .next()
        .setPartitionData(
            IntStream.range(0, 3)
                .mapToObj(
                    index ->
                        new ProduceRequestData.PartitionProduceData()
                            .setIndex(index)
                            .setRecords(RawClient.batch("a", "b")))
                .toList());
    FetchRequestData fetch = Requests.fetch("", wide, 0).setMaxWaitMs(30_000);
    fetch
        .topics()
        .getFirst()
        .setPartitions(
            IntStream.range(0, 3).mapToObj(index -> Requests.fetchPartition(index, 0)).toList());

    assertThat(errors(node.ask(produce))).isEmpty();
    assertThat(errors(node.ask(fetch))).isEmpty();
    assertThat(node.calls)
        .containsExactly(
            "Access.authorize[WRITE, " + Resource.topic("wide") + "]",
            "Access.authorize[READ, " + Resource.topic("wide") + "]");
  }

  @Test
  void aWaitingFetchEndsWhenItsRightIsRevoked() throws Exception {
    node.grant(allow(READ, T));
    node.alice.send(ApiKeys.FETCH, 18, Requests.fetch("", id, 0).setMaxWaitMs(600_000));
    // Answered after the fetch has begun to wait: the connection's requests are handled in order.
    node.alice.send(ApiKeys.METADATA, 13, Requests.metadata("probe"));
    until(() -> node.calls.stream().anyMatch(call -> call.contains("probe")));

    node.grant();
    assertThat(errors(node.alice.receive())).containsExactly(TOPIC_AUTHORIZATION_FAILED);
  }

  @Test
  void aReadThatIsDeniedAfterItsLookupIsNoStorageError() throws IOException {
    node.grant(allow(READ, T));
    node.faults.replace(
        "partition",
        lookup -> {
          Object real = lookup.call();
          return AuthorizingGateway.proxy(
              PartitionLog.class,
              (_, method, arguments) -> {
                if (!method.getName().equals("read")) {
                  return method.invoke(real, arguments);
                }
                node.grant();
                return CompletableFuture.completedFuture(new LogRead.Failed("not authorized"));
              });
        });

    assertThat(errors(node.ask(Requests.fetch("", id, 0))))
        .containsExactly(TOPIC_AUTHORIZATION_FAILED);
  }

  @Test
  void aFetchSessionBelongsToItsPrincipalAndFollowsTheAcls() throws IOException {
    node.grant(allow(READ, T));
    FetchResponseData full =
        node.alice.call(ApiKeys.FETCH, 18, Requests.fetch("", id, 0).setSessionEpoch(0));
    FetchRequestData next =
        new FetchRequestData().setSessionId(full.sessionId()).setSessionEpoch(1);

    assertThat(errors(send(node.admin, ApiKeys.FETCH, 18, next)))
        .containsExactly(Errors.FETCH_SESSION_ID_NOT_FOUND);
    send(node.admin, ApiKeys.FETCH, 18, next.duplicate().setSessionEpoch(-1));
    assertThat(errors(node.ask(next))).isEmpty();

    node.grant();
    assertThat(errors(node.ask(next.setSessionEpoch(2))))
        .containsExactly(TOPIC_AUTHORIZATION_FAILED);
  }

  @Test
  void aFollowerReplicaIsReadOnlyWithTheRight() throws IOException {
    NodeId other = new NodeId(8);
    node.log.register(other, "other", 9092);
    node.log.handOver("t", 0, other, Duration.ZERO);
    FetchRequestData fetch = Requests.fetch("", id, 0).setRackId("here");

    assertThat(errors(node.ask(fetch))).containsExactly(TOPIC_AUTHORIZATION_FAILED);
    node.grant(allow(READ, T));
    assertThat(errors(node.ask(fetch))).isEmpty();
  }

  // Groups

  @Test
  void onlyAnAllowedLookupCreatesTheOffsetsTopicAndNeedsNoRightToCreate() throws IOException {
    FindCoordinatorRequestData find =
        new FindCoordinatorRequestData().setCoordinatorKeys(List.of("g"));
    assertThat(errors(node.ask(find))).containsExactly(GROUP_AUTHORIZATION_FAILED);
    assertThat(node.groups.hasTopic()).isFalse();

    node.grant(allow(DESCRIBE, G));
    assertThat(errors(node.ask(find))).isEmpty();
    assertThat(node.groups.hasTopic()).isTrue();
  }

  @Test
  void deletesAndAuditsOnlyTheAllowedGroups() throws Exception {
    node.commit("t", "g", "other");
    node.grant(allow(DELETE, G), allow(READ, T));
    node.ask(GroupBodies.request(ApiKeys.OFFSET_DELETE, 0, id));
    DeleteGroupsResponseData deleted =
        node.alice.call(
            ApiKeys.DELETE_GROUPS,
            2,
            new DeleteGroupsRequestData().setGroupsNames(List.of("g", "other")));

    assertThat(deleted.results().find("g").errorCode()).isZero();
    assertThat(deleted.results().find("other").errorCode())
        .isEqualTo(GROUP_AUTHORIZATION_FAILED.code());
    assertThat(node.calls)
        .filteredOn(call -> call.startsWith("Audit."))
        .containsExactly(
            "Audit.change[delete-offsets, " + G + ", true, t]",
            "Audit.change[delete-group, " + G + ", true, ]");
  }

  private static ConsumerGroupHeartbeatRequestData member() {
    return (ConsumerGroupHeartbeatRequestData) GroupBodies.consumerHeartbeat(1, "g");
  }

  @Test
  void aRegexMatchesOnlyTopicsThatTheMemberMayDescribe() throws Exception {
    node.startCoordinator("t");
    node.grant(allow(READ, G), allow(DESCRIBE, T));
    ConsumerGroupHeartbeatRequestData heartbeat =
        member().setSubscribedTopicNames(List.of()).setSubscribedTopicRegex(".*");
    List<Uuid> assigned = new ArrayList<>();
    until(
        () -> {
          ConsumerGroupHeartbeatResponseData answer =
              node.alice.call(ApiKeys.CONSUMER_GROUP_HEARTBEAT, 1, heartbeat);
          assertThat(answer.errorCode()).isZero();
          heartbeat.setMemberEpoch(answer.memberEpoch());
          if (answer.assignment() != null) {
            answer.assignment().topicPartitions().forEach(topic -> assigned.add(topic.topicId()));
          }
          return !assigned.isEmpty();
        });

    assertThat(assigned).containsExactly(id);
  }

  @Test
  void aGroupsDescriptionOmitsHiddenSubscriptions() throws Exception {
    node.startCoordinator("t");
    send(
        node.admin,
        ApiKeys.CONSUMER_GROUP_HEARTBEAT,
        1,
        member().setSubscribedTopicNames(List.of("t", "absent-marker")));
    node.grant(allow(DESCRIBE, G), allow(DESCRIBE, T));
    ConsumerGroupDescribeResponseData described =
        node.alice.call(
            ApiKeys.CONSUMER_GROUP_DESCRIBE,
            1,
            new ConsumerGroupDescribeRequestData().setGroupIds(List.of("g")));

    assertThat(described.groups().getFirst().members().getFirst().subscribedTopicNames())
        .containsExactly("t");
  }

  @Test
  void internalTopicsOfStreamsNeedTheRightToCreate() throws Exception {
    node.startCoordinator("t");
    Resource changelog = Resource.topic("g-changelog");
    StreamsGroupHeartbeatRequestData join = GroupBodies.streamsHeartbeat("g");
    join.topology()
        .subtopologies()
        .getFirst()
        .setStateChangelogTopics(
            List.of(new StreamsGroupHeartbeatRequestData.TopicInfo().setName(changelog.name())));

    node.grant(allow(READ, G), allow(READ, T));
    assertThat(errors(node.ask(join))).containsExactly(TOPIC_AUTHORIZATION_FAILED);

    node.grant(allow(READ, G), allow(READ, T), allow(READ, changelog));
    assertThat(node.ask(join).data().toString())
        .contains("g-changelog (not authorized to create it)");
    assertThat(node.calls).noneMatch(call -> call.startsWith("Admin."));

    node.grant(allow(READ, G), allow(READ, T), allow(READ, changelog), allow(CREATE, changelog));
    node.ask(join);
    until(() -> node.log.metadata().topic(changelog.name()) != null);
  }
}
