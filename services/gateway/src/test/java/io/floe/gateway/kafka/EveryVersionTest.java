package io.floe.gateway.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.gateway.GatewayFixture;
import io.floe.gateway.kafka.protocol.Topology;
import io.floe.model.NodeId;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.GetTelemetrySubscriptionsRequestData;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.ListTransactionsRequestData;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.SyncGroupResponseData;
import org.apache.kafka.common.message.UnregisterBrokerRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Every advertised version of every request goes over the wire, is handled and comes back without
/// an error. A field set at a version that does not have it would close the connection.
final class EveryVersionTest {
  private static GatewayFixture fixture;
  private static Uuid id;

  @BeforeAll
  static void start() throws Exception {
    fixture = GatewayFixture.start();
    id = Topology.uuid(fixture.log.create("t", 1, Map.of()).id());
    fixture.groups.ensureTopic().get(60, TimeUnit.SECONDS);
    try (RawClient client = new RawClient(fixture.port())) {
      client.call(
          ApiKeys.PRODUCE, 13, Requests.produce("t", id, -1, RawClient.batch("a", "b", "c")));
      // The digits are in all four partitions of the offsets topic, which load independently.
      for (String group : List.of("0", "1", "2", "3", "g")) {
        untilServed(client, group);
      }
      client.call(
          ApiKeys.CONSUMER_GROUP_HEARTBEAT, 1, GroupBodies.consumerHeartbeat(1, "consumers"));
      client.call(ApiKeys.STREAMS_GROUP_HEARTBEAT, 0, GroupBodies.streamsHeartbeat("streams"));
      ShareBodies.join(client);
    }
    // A second node that leads nothing: answers about it must fit every version as well.
    fixture.log.register(new NodeId(8), "other.example", 9093);
  }

  /// The coordinator follows the metadata in its own time.
  private static void untilServed(RawClient client, String group) throws Exception {
    while (true) {
      OffsetCommitResponseData answer =
          client.call(ApiKeys.OFFSET_COMMIT, 9, GroupBodies.commit(group, "t", id));
      if (answer.topics().get(0).partitions().get(0).errorCode() == Errors.NONE.code()) {
        return;
      }
      Thread.sleep(20);
    }
  }

  @AfterAll
  static void stop() {
    fixture.close();
  }

  static Stream<Arguments> versions() {
    List<Arguments> all = new ArrayList<>();
    for (ApiKeys api : SupportedApis.all()) {
      for (int v = SupportedApis.oldest(api); v <= SupportedApis.newest(api); v++) {
        all.add(Arguments.of(api, v));
      }
    }
    return all.stream();
  }

  @ParameterizedTest
  @MethodSource("versions")
  void answersWithoutError(ApiKeys api, int version) throws Exception {
    try (RawClient client = new RawClient(fixture.port())) {
      client.send(api, version, request(api, version));
      AbstractResponse response = client.receive();
      assertThat(response.errorCounts().keySet()).isSubsetOf(GroupBodies.expected(api));
      if (response.data() instanceof FetchResponseData fetched) {
        var partition = fetched.responses().get(0).partitions().get(0);
        assertThat(((MemoryRecords) partition.records()).records()).hasSize(3);
        assertThat(partition.highWatermark()).isGreaterThanOrEqualTo(3);
      }
    }
  }

  @ParameterizedTest
  @MethodSource("versions")
  void refusesWhatDoesNotExistInEveryVersion(ApiKeys api, int version) throws Exception {
    try (RawClient client = new RawClient(fixture.port())) {
      ApiMessage request = missing(api, version);
      if (request == null) {
        return;
      }
      client.send(api, version, request);
      AbstractResponse response = client.receive();
      assertThat(response.errorCounts().keySet()).doesNotContain(Errors.UNKNOWN_SERVER_ERROR);
      assertThat(response.errorCounts().keySet()).anyMatch(error -> error != Errors.NONE);
    }
  }

  private static ApiMessage request(ApiKeys api, int version) throws Exception {
    String fresh = api.name + "-" + version;
    return switch (api) {
      case PRODUCE -> Requests.produce("t", id, -1, RawClient.batch("x"));
      case FETCH -> Requests.fetch("t", id, 0).setMaxBytes(1);
      case LIST_OFFSETS -> Requests.listOffsets("t", -1);
      case METADATA -> Requests.metadata("t");
      case API_VERSIONS -> Requests.apiVersions();
      case CREATE_TOPICS -> Requests.createTopic(fresh);
      case DELETE_TOPICS -> {
        fixture.log.create(fresh, 1, Map.of());
        yield Requests.deleteTopic(version, fresh);
      }
      case INIT_PRODUCER_ID -> Requests.initProducerId();
      case OFFSET_FOR_LEADER_EPOCH -> Requests.epochEnd("t", 1);
      case DESCRIBE_CONFIGS -> Requests.describeConfigs(version, 2, "t");
      case CREATE_PARTITIONS -> {
        fixture.log.create(fresh, 1, Map.of());
        yield Requests.createPartitions(fresh, 3);
      }
      case INCREMENTAL_ALTER_CONFIGS -> Requests.alterConfig("t", 0, "retention.ms", "1000");
      case ALTER_CONFIGS -> Requests.replaceConfigs("t", "retention.ms", "1000");
      case DELETE_RECORDS -> Requests.deleteRecords("t", 0);
      case DESCRIBE_CLUSTER -> Requests.describeCluster();
      case DESCRIBE_TOPIC_PARTITIONS -> Requests.describePartitions(10, "t");
      case DESCRIBE_QUORUM -> Requests.describeQuorum("__cluster_metadata");
      case ADD_RAFT_VOTER -> Requests.addVoter(9);
      case UNREGISTER_BROKER -> new UnregisterBrokerRequestData().setBrokerId(9);
      case ALTER_PARTITION_REASSIGNMENTS -> Requests.reassign("__cluster_metadata", 9);
      case DESCRIBE_LOG_DIRS -> AdminRequests.logDirs("t", 0);
      case ELECT_LEADERS -> AdminRequests.electLeaders(version, 0, null);
      case LIST_PARTITION_REASSIGNMENTS -> AdminRequests.listReassignments("t", 0);
      case LIST_CONFIG_RESOURCES -> AdminRequests.listConfigResources(version, 2);
      case DESCRIBE_ACLS -> AdminRequests.describeAcls();
      case CREATE_ACLS -> AdminRequests.createAcls();
      case DELETE_ACLS -> AdminRequests.deleteAcls();
      case DESCRIBE_CLIENT_QUOTAS -> AdminRequests.describeQuotas();
      case ALTER_CLIENT_QUOTAS -> AdminRequests.alterQuotas();
      case DESCRIBE_USER_SCRAM_CREDENTIALS -> AdminRequests.describeScram();
      case ALTER_USER_SCRAM_CREDENTIALS -> AdminRequests.setScram("a");
      case ADD_PARTITIONS_TO_TXN -> TransactionBodies.addPartitions("t", 0);
      case ADD_OFFSETS_TO_TXN -> TransactionBodies.addOffsets();
      case TXN_OFFSET_COMMIT -> {
        commit(fresh);
        yield TransactionBodies.commitOffset(fresh, "t");
      }
      case END_TXN -> TransactionBodies.commit();
      case WRITE_TXN_MARKERS -> TransactionBodies.abortMarker("t");
      case LIST_TRANSACTIONS -> new ListTransactionsRequestData();
      case DESCRIBE_TRANSACTIONS -> TransactionBodies.describe("tx");
      case DESCRIBE_PRODUCERS -> TransactionBodies.describeProducers("t", 0);
      case DELETE_GROUPS -> {
        commit(fresh);
        yield GroupBodies.deleteGroup(fresh);
      }
      case DELETE_SHARE_GROUP_OFFSETS -> {
        try (RawClient client = new RawClient(fixture.port())) {
          ShareBodies.start(client, fresh, "t", 0);
        }
        yield ShareBodies.delete(fresh);
      }
      default -> GroupBodies.request(api, version, id);
    };
  }

  private static void commit(String group) throws Exception {
    try (RawClient client = new RawClient(fixture.port())) {
      client.call(ApiKeys.OFFSET_COMMIT, 9, GroupBodies.commit(group, "t", id));
    }
  }

  private static @Nullable ApiMessage missing(ApiKeys api, int version) {
    Uuid none = Uuid.randomUuid();
    return switch (api) {
      case PRODUCE -> Requests.produce("none", none, -1, RawClient.batch("x"));
      case FETCH -> Requests.fetch("none", none, 0);
      case LIST_OFFSETS -> Requests.listOffsets("none", -1);
      case METADATA -> Requests.metadata("not a name");
      case API_VERSIONS -> null;
      case CREATE_TOPICS -> Requests.createTopic("t");
      case DELETE_TOPICS -> Requests.deleteTopic(version, "none");
      case INIT_PRODUCER_ID -> Requests.initProducerId().setTransactionalId("");
      case ADD_PARTITIONS_TO_TXN -> TransactionBodies.addPartitions("none", 0);
      case TXN_OFFSET_COMMIT -> TransactionBodies.commitOffset("g", "none");
      case WRITE_TXN_MARKERS -> TransactionBodies.abortMarker("none");
      case DESCRIBE_TRANSACTIONS -> TransactionBodies.describe("none");
      case DESCRIBE_PRODUCERS -> TransactionBodies.describeProducers("none", 0);
      // TransactionRequestsTest has the coordinator's refusals in every version.
      case ADD_OFFSETS_TO_TXN, END_TXN, LIST_TRANSACTIONS -> null;
      case OFFSET_FOR_LEADER_EPOCH -> Requests.epochEnd("none", 1);
      case DESCRIBE_CONFIGS -> Requests.describeConfigs(version, 2, "none");
      case CREATE_PARTITIONS -> Requests.createPartitions("none", 3);
      case INCREMENTAL_ALTER_CONFIGS -> Requests.alterConfig("none", 0, "retention.ms", "1000");
      case ALTER_CONFIGS -> Requests.replaceConfigs("none", "retention.ms", "1000");
      case DELETE_RECORDS -> Requests.deleteRecords("none", 0);
      case DESCRIBE_CLUSTER ->
          version == 0 ? null : Requests.describeCluster().setEndpointType((byte) 2);
      case DESCRIBE_TOPIC_PARTITIONS -> Requests.describePartitions(10, "none");
      case DESCRIBE_QUORUM -> Requests.describeQuorum("t");
      case ADD_RAFT_VOTER -> Requests.addVoter(-1);
      case UNREGISTER_BROKER -> new UnregisterBrokerRequestData().setBrokerId(5);
      case ALTER_PARTITION_REASSIGNMENTS -> Requests.reassign("t", 9);
      // Silent about what is not there.
      case DESCRIBE_LOG_DIRS, LIST_PARTITION_REASSIGNMENTS, DESCRIBE_CLIENT_QUOTAS -> null;
      case ELECT_LEADERS -> AdminRequests.electLeaders(version, 0, "none");
      case LIST_CONFIG_RESOURCES ->
          version == 0 ? null : AdminRequests.listConfigResources(version, 77);
      case DESCRIBE_ACLS, DELETE_ACLS -> null;
      case CREATE_ACLS -> {
        var request = AdminRequests.createAcls();
        request.creations().getFirst().setPrincipal("nobody");
        yield request;
      }
      case ALTER_CLIENT_QUOTAS -> {
        var request = AdminRequests.alterQuotas();
        request.entries().getFirst().ops().getFirst().setKey("none");
        yield request;
      }
      case DESCRIBE_USER_SCRAM_CREDENTIALS -> AdminRequests.describeScram("nobody");
      case ALTER_USER_SCRAM_CREDENTIALS -> AdminRequests.setScram("");
      default -> GroupBodies.missing(api, version);
    };
  }

  /// The requests of a member of a classic group build on each other.
  static Stream<Arguments> memberVersions() {
    Set<ApiKeys> ofMembers =
        Set.of(ApiKeys.JOIN_GROUP, ApiKeys.SYNC_GROUP, ApiKeys.HEARTBEAT, ApiKeys.LEAVE_GROUP);
    return versions().filter(each -> ofMembers.contains(each.get()[0]));
  }

  /// One kind of request in this version, the others in their newest.
  @ParameterizedTest
  @MethodSource("memberVersions")
  void aMemberJoinsSyncsBeatsAndLeaves(ApiKeys api, int version) throws Exception {
    String group = "life-" + api.name + "-" + version;
    ToIntFunction<ApiKeys> versionOf = of -> of == api ? version : SupportedApis.newest(of);
    try (RawClient client = new RawClient(fixture.port())) {
      int join = versionOf.applyAsInt(ApiKeys.JOIN_GROUP);
      JoinGroupResponseData joined =
          client.call(ApiKeys.JOIN_GROUP, join, GroupBodies.join(group, ""));
      if (join >= 4) {
        // Is told its name first: a member whose first answer is lost does not stay behind.
        assertThat(joined.errorCode()).isEqualTo(Errors.MEMBER_ID_REQUIRED.code());
        joined = client.call(ApiKeys.JOIN_GROUP, join, GroupBodies.join(group, joined.memberId()));
      }
      String member = joined.memberId();
      int generation = joined.generationId();
      assertThat(joined.errorCode()).isZero();
      assertThat(joined.leader()).isEqualTo(member).isNotEmpty();
      assertThat(joined.protocolName()).isEqualTo("range");
      assertThat(joined.members()).hasSize(1);
      assertThat(joined.members().get(0).metadata()).isEqualTo(GroupBodies.SUBSCRIPTION);

      int sync = versionOf.applyAsInt(ApiKeys.SYNC_GROUP);
      SyncGroupResponseData synced =
          client.call(
              ApiKeys.SYNC_GROUP,
              sync,
              GroupBodies.sync(sync, group, member, generation, (byte) 1, (byte) 2));
      assertThat(synced.errorCode()).isZero();
      assertThat(synced.assignment()).containsExactly(1, 2);

      int beat = versionOf.applyAsInt(ApiKeys.HEARTBEAT);
      ApiMessage heartbeat = GroupBodies.heartbeat(group, member, generation);
      client.send(ApiKeys.HEARTBEAT, beat, heartbeat);
      assertThat(client.receive().errorCounts()).containsOnlyKeys(Errors.NONE);

      int leave = versionOf.applyAsInt(ApiKeys.LEAVE_GROUP);
      client.send(ApiKeys.LEAVE_GROUP, leave, GroupBodies.leave(leave, group, member));
      assertThat(client.receive().errorCounts()).containsOnlyKeys(Errors.NONE);
      client.send(ApiKeys.HEARTBEAT, beat, heartbeat);
      assertThat(client.receive().errorCounts()).containsOnlyKeys(Errors.UNKNOWN_MEMBER_ID);
    }
  }

  @Test
  void advertisesWhatIsServed() throws Exception {
    try (RawClient client = new RawClient(fixture.port())) {
      ApiVersionsResponseData data = client.call(ApiKeys.API_VERSIONS, 3, Requests.apiVersions());
      Set<Short> keys = new HashSet<>();
      data.apiKeys().forEach(api -> keys.add(api.apiKey()));
      assertThat(keys)
          .contains(
              ApiKeys.PRODUCE.id,
              ApiKeys.FETCH.id,
              ApiKeys.JOIN_GROUP.id,
              ApiKeys.CONSUMER_GROUP_HEARTBEAT.id,
              ApiKeys.API_VERSIONS.id)
          .doesNotContain(
              ApiKeys.READ_SHARE_GROUP_STATE.id, ApiKeys.GET_TELEMETRY_SUBSCRIPTIONS.id);

      // librdkafka stops compressing otherwise (KAFKA-18659).
      assertThat(data.apiKeys().find(ApiKeys.PRODUCE.id).minVersion()).isZero();
    }
  }

  /// As Kafka's broker does: these versions are advertised for librdkafka's sake, their messages
  /// are not known any more, so there is no answer that could be written.
  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2})
  void hangsUpOnVersionsOfProduceThatAreOnlyAdvertised(int version) throws Exception {
    try (RawClient client = new RawClient(fixture.port())) {
      byte[] request =
          RawClient.bytes(
              new RequestHeader(ApiKeys.PRODUCE, (short) 3, "old", 1),
              Requests.produce("t", id, -1, RawClient.batch("x")));
      request[3] = (byte) version;
      client.sendFrame(request);
      assertThat(client.isClosedByPeer()).isTrue();
    }
  }

  @Test
  void answersUnknownApiVersionsVersionAsVersion0() throws Exception {
    try (RawClient client = new RawClient(fixture.port())) {
      // Header of version 2: key 18, version 99, correlation id 5, client id "x", no tags; the body
      // is whatever version 99 has.
      client.sendFrame(
          new byte[] {0, 18, 0, 99, 0, 0, 0, 5, 0, 1, 'x', 0, 1, 2, 3, 4, 5, 6, 7, 8, 9});
      byte[] answer = client.receiveFrame();
      // Response header version 0 (correlation id alone), then error 35 of body version 0.
      assertThat(answer).startsWith(0, 0, 0, 5, 0, 35);
      assertThat(answer.length).isGreaterThan(10);
    }
  }

  @Test
  void refusesApisThatAreNotServedWithAClearError() throws Exception {
    try (RawClient client = new RawClient(fixture.port())) {
      client.send(
          ApiKeys.GET_TELEMETRY_SUBSCRIPTIONS, 0, new GetTelemetrySubscriptionsRequestData());
      assertThat(client.receive().errorCounts()).containsKey(Errors.UNSUPPORTED_VERSION);
      // And the connection goes on.
      client.call(ApiKeys.METADATA, 12, Requests.metadata("t"));
    }
  }
}
