package io.floe.gateway.kafka;

import static io.floe.testsupport.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.api.admin.AdminResult;
import io.floe.gateway.GatewayFixture;
import io.floe.gateway.LogFaults;
import io.floe.model.NodeId;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.ListTransactionsRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Every request gets a response, whatever its handler throws and however late the log answers.
final class FailingRequestsTest {
  /// Longer than a string of the protocol can be.
  private static final String TOO_LONG = "x".repeat(40_000);

  private final LogFaults faults = new LogFaults();
  private GatewayFixture fixture;
  private RawClient client;

  @BeforeEach
  void start() throws Exception {
    fixture = GatewayFixture.startOn(faults::decorate);
    fixture.log.create("t", 1, Map.of());
    client = new RawClient(fixture.port());
  }

  @AfterEach
  void stop() throws Exception {
    faults.clear();
    client.close();
    fixture.close();
  }

  private void assertAnswered(Errors expected, ApiKeys api, int version, ApiMessage request)
      throws Exception {
    client.send(api, version, request);
    assertThat(client.receive().errorCounts()).as(api.name).containsOnlyKeys(expected);
  }

  private void assertFails(ApiKeys api, int version, ApiMessage request) throws Exception {
    assertAnswered(Errors.UNKNOWN_SERVER_ERROR, api, version, request);
    // The connection goes on. This request does not read the metadata, which some tests break.
    assertAnswered(Errors.NONE, ApiKeys.LIST_TRANSACTIONS, 2, new ListTransactionsRequestData());
  }

  private void breakOnReadThreads(String method) {
    faults.replace(
        method,
        real -> {
          if (Thread.currentThread().getName().startsWith("floe-kafka-read-")) {
            throw new NoClassDefFoundError("injected");
          }
          return real.call();
        });
  }

  /// Completes on another thread, well after the handler has returned.
  private static CompletionStage<?> later(CompletionStage<?> stage) {
    return stage.thenApplyAsync(
        Function.identity(), CompletableFuture.delayedExecutor(50, TimeUnit.MILLISECONDS));
  }

  @Test
  void anErrorOnTheNetworkThreadIsAnswered() throws Exception {
    faults.breakLinkage("partition");
    assertFails(ApiKeys.OFFSET_FOR_LEADER_EPOCH, 4, Requests.epochEnd("t", 1));
    faults.breakLinkage("metadata");
    assertFails(ApiKeys.DESCRIBE_CONFIGS, 4, Requests.describeConfigs(4, 2, "t"));
  }

  @Test
  void anErrorOnAReadThreadIsAnswered() throws Exception {
    breakOnReadThreads("metadata");
    assertFails(ApiKeys.LIST_OFFSETS, 7, Requests.listOffsets("t", 5));
    assertFails(ApiKeys.DESCRIBE_LOG_DIRS, 4, AdminRequests.logDirs("t", 0));
    assertFails(ApiKeys.LIST_PARTITION_REASSIGNMENTS, 0, AdminRequests.listReassignments("t", 0));
  }

  @Test
  void aWaitingFetchThatFailsWhenWokenIsAnsweredAndWaitsNoMore() throws Exception {
    breakOnReadThreads("metadata");
    client.send(ApiKeys.FETCH, 12, Requests.fetch("t", Uuid.ZERO_UUID, 0).setMaxWaitMs(60_000));
    client.send(ApiKeys.PRODUCE, 9, Requests.produce("t", Uuid.ZERO_UUID, 0, RawClient.batch("a")));
    assertThat(client.receive().errorCounts()).containsOnlyKeys(Errors.UNKNOWN_SERVER_ERROR);
    eventually(() -> fixture.log.openWaits() == 0);
  }

  @Test
  void anExceptionInAFutureCallbackIsAnswered() throws Exception {
    faults.replace("cluster", _ -> later(CompletableFuture.completedStage("not a view")));
    assertFails(ApiKeys.DESCRIBE_QUORUM, 2, Requests.describeQuorum("__cluster_metadata"));
    faults.replace(
        "createTopic",
        real -> {
          var applied = (CompletionStage<?>) real.call();
          return applied.whenComplete((_, _) -> faults.breakLinkage("metadata"));
        });
    assertFails(ApiKeys.CREATE_TOPICS, 7, Requests.createTopic("u"));
  }

  @Test
  void aResponseThatCannotBeEncodedBecomesAnErrorResponse() throws Exception {
    faults.replace(
        "changeCluster",
        _ ->
            later(
                CompletableFuture.completedStage(
                    new AdminResult.Refused(AdminResult.Reason.INVALID_REQUEST, TOO_LONG))));
    assertFails(ApiKeys.ADD_RAFT_VOTER, 0, Requests.addVoter(9));
  }

  @Test
  void theConnectionIsClosedWhenTheErrorResponseCannotBeEncodedEither() throws Exception {
    faults.replace(
        "metadata",
        real -> {
          if (Thread.currentThread().getName().startsWith("floe-kafka-read-")) {
            throw new InvalidRequestException(TOO_LONG);
          }
          return real.call();
        });
    client.send(ApiKeys.LIST_PARTITION_REASSIGNMENTS, 0, AdminRequests.listReassignments("t", 0));
    assertThat(client.isClosedByPeer()).isTrue();
  }

  @Test
  void aTopicCreationThatThrewDoesNotBlockLaterRequestsForTheTopic() throws Exception {
    var find = new FindCoordinatorRequestData().setKey("g");
    var metadata = Requests.metadata("u").setAllowAutoTopicCreation(true);
    faults.breakLinkage("createTopic");
    assertAnswered(Errors.COORDINATOR_NOT_AVAILABLE, ApiKeys.FIND_COORDINATOR, 3, find);
    client.call(ApiKeys.METADATA, 12, metadata);
    assertThat(fixture.log.metadata().topic("u")).isNull();
    faults.clear();
    assertAnswered(Errors.NONE, ApiKeys.FIND_COORDINATOR, 3, find);
    assertAnswered(Errors.NONE, ApiKeys.METADATA, 12, metadata);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, -1})
  void anAdminRequestWithoutAPositiveTimeoutReportsItsOutcome(int timeout) throws Exception {
    for (String method : List.of("alterTopic", "createTopic", "addPartitions", "deleteTopic")) {
      faults.replace(method, real -> later((CompletionStage<?>) real.call()));
    }
    faults.replace("deleteRecords", real -> later((CompletionStage<?>) real.call()));
    fixture.log.register(new NodeId(3), "127.0.0.1", fixture.port());
    Errors none = Errors.NONE;
    assertAnswered(
        none, ApiKeys.DELETE_RECORDS, 2, Requests.deleteRecords("t", 0).setTimeoutMs(timeout));
    var reassign = Requests.reassign("t", 7).setTimeoutMs(timeout);
    reassign.topics().getFirst().partitions().getFirst().setReplicas(List.of(7, 3));
    assertAnswered(none, ApiKeys.ALTER_PARTITION_REASSIGNMENTS, 1, reassign);
    assertAnswered(none, ApiKeys.CREATE_TOPICS, 7, Requests.createTopic("u").setTimeoutMs(timeout));
    assertAnswered(
        none,
        ApiKeys.CREATE_PARTITIONS,
        3,
        Requests.createPartitions("u", 9).setTimeoutMs(timeout));
    assertAnswered(
        none, ApiKeys.DELETE_TOPICS, 6, Requests.deleteTopic(6, "u").setTimeoutMs(timeout));
  }

  @Test
  void anAdminRequestWithAPositiveTimeoutStillTimesOut() throws Exception {
    faults.replace("deleteRecords", _ -> new CompletableFuture<>());
    assertAnswered(
        Errors.REQUEST_TIMED_OUT,
        ApiKeys.DELETE_RECORDS,
        2,
        Requests.deleteRecords("t", 0).setTimeoutMs(1));
  }
}
