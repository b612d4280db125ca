package io.floe.gateway.kafka;

import static io.floe.gateway.ScriptedTransactions.PRODUCER;
import static io.floe.gateway.kafka.AuthorizingGateway.errors;
import static io.floe.gateway.kafka.AuthorizingGateway.send;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.floe.api.limits.Limit;
import io.floe.api.transaction.TransactionalWrite;
import io.floe.gateway.GatewayFixture;
import io.floe.gateway.ScriptedTransactions;
import io.floe.gateway.kafka.protocol.Topology;
import io.floe.model.metadata.FeatureLevel;
import io.floe.model.metadata.TopicNames;
import io.floe.model.transaction.Marker;
import io.floe.model.transaction.ProducerIdentity;
import io.floe.model.transaction.Resolution;
import io.floe.model.transaction.TransactionDescription;
import io.floe.model.transaction.TransactionError;
import io.floe.model.transaction.TransactionState;
import io.floe.testsupport.log.MemoryPartition;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.DescribeProducersResponseData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData;
import org.apache.kafka.common.message.EndTxnResponseData;
import org.apache.kafka.common.message.ListTransactionsRequestData;
import org.apache.kafka.common.message.ListTransactionsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// How transactional requests reach the coordinator and the partitions, and how their answers come
/// back in each version.
final class TransactionRequestsTest {
  private GatewayFixture fixture;
  private RawClient client;
  private ScriptedTransactions coordinator;
  private MemoryPartition partition;
  private Uuid id;

  @BeforeEach
  void start() throws IOException {
    start(FeatureLevel.TRANSACTIONS);
  }

  private void start(FeatureLevel level) throws IOException {
    fixture = GatewayFixture.startAt(level);
    id = Topology.uuid(fixture.log.create("t", 1, Map.of()).id());
    partition = fixture.log.memory("t", 0);
    coordinator = fixture.log.transactions;
    client = new RawClient(fixture.port());
  }

  @AfterEach
  void stop() throws IOException {
    client.close();
    fixture.close();
  }

  private Errors error(int version, ApiMessage request) throws IOException {
    Set<Errors> errors = errors(send(client, ApiKeys.forId(request.apiKey()), version, request));
    assertThat(errors).hasSizeLessThan(2);
    return errors.stream().findAny().orElse(Errors.NONE);
  }

  private Errors produce(int version, int sequence) throws IOException {
    return error(
        version,
        Requests.produce("t", id, -1, TransactionBodies.batch(sequence)).setTransactionalId("tx"));
  }

  @Test
  void theFeatureOfTransactionsComesWithItsLevel() throws IOException {
    ApiVersionsResponseData at = client.call(ApiKeys.API_VERSIONS, 4, Requests.apiVersions());
    assertThat(at.finalizedFeatures().find("transaction.version").maxVersionLevel())
        .isEqualTo((short) 2);
    stop();
    start(FeatureLevel.SECURITY);

    ApiVersionsResponseData below = client.call(ApiKeys.API_VERSIONS, 4, Requests.apiVersions());
    assertThat(below.finalizedFeatures()).isEmpty();
    assertThat(below.finalizedFeaturesEpoch()).isLessThan(at.finalizedFeaturesEpoch());
    assertThat(produce(12, 0)).isEqualTo(Errors.INVALID_TXN_STATE);
    assertThat(
            client
                .<ApiMessage>call(ApiKeys.DESCRIBE_CONFIGS, 4, Requests.describeConfigs(4, 4, "7"))
                .toString())
        .contains("node.id")
        .doesNotContain("transaction.max.timeout.ms");
    assertThat(error(1, TransactionBodies.abortMarker("t"))).isEqualTo(Errors.UNSUPPORTED_VERSION);
  }

  @Test
  void everyRefusalHasAnErrorThatTheVersionKnows() throws IOException {
    Map<ApiMessage, Integer> fencedSince =
        Map.of(
            TransactionBodies.init(), 4,
            TransactionBodies.addPartitions("t", 0), 2,
            TransactionBodies.addOffsets(), 2,
            TransactionBodies.commit(), 2);
    for (TransactionError refusal : TransactionError.values()) {
      if (refusal == TransactionError.STALE_CONNECTION) {
        continue;
      }
      coordinator.error = refusal;
      for (ApiMessage request : fencedSince.keySet()) {
        for (int v = 0; v <= SupportedApis.newest(ApiKeys.forId(request.apiKey())); v++) {
          boolean isOld =
              refusal == TransactionError.PRODUCER_FENCED && v < fencedSince.get(request);
          assertThat(error(v, request))
              .hasToString(isOld ? "INVALID_PRODUCER_EPOCH" : refusal.name());
        }
      }
      assertThat(error(4, TransactionBodies.findCoordinator(4, "tx"))).hasToString(refusal.name());
      assertThat(error(2, new ListTransactionsRequestData())).hasToString(refusal.name());
      assertThat(error(0, TransactionBodies.describe("tx"))).hasToString(refusal.name());
    }
  }

  @Test
  void initProducerIdTakesAnIdOnlyWithItsEpoch() throws IOException {
    assertThat(error(5, TransactionBodies.init().setProducerId(5)))
        .isEqualTo(Errors.INVALID_REQUEST);
    assertThat(error(5, TransactionBodies.init().setProducerEpoch((short) 0)))
        .isEqualTo(Errors.INVALID_REQUEST);
    assertThat(error(5, TransactionBodies.init().setProducerId(5).setProducerEpoch((short) 0)))
        .isEqualTo(Errors.NONE);
    assertThat(coordinator.calls)
        .containsExactly(List.of("initProducer", "tx", 1000, Optional.of(PRODUCER)));
  }

  @Test
  void twoPhaseCommitIsRefused() throws IOException {
    assertThat(error(6, TransactionBodies.init().setEnable2Pc(true)))
        .isEqualTo(Errors.UNSUPPORTED_VERSION);
    assertThat(coordinator.calls).isEmpty();
  }

  @Test
  void onlyEndTxn5BumpsTheEpoch() throws IOException {
    client.call(ApiKeys.END_TXN, 4, TransactionBodies.commit());
    EndTxnResponseData ended =
        client.call(ApiKeys.END_TXN, 5, TransactionBodies.commit().setCommitted(false));

    assertThat(coordinator.calls)
        .map(call -> call.subList(3, 5))
        .containsExactly(List.of(true, false), List.of(false, true));
    assertThat(new ProducerIdentity(ended.producerId(), ended.producerEpoch()))
        .isEqualTo(new ProducerIdentity(5, (short) 1));
  }

  @Test
  void aStaleConnectionIsClosedAndTheNextHasAHigherNumber() throws IOException {
    coordinator.error = TransactionError.STALE_CONNECTION;
    client.send(ApiKeys.END_TXN, 3, TransactionBodies.commit());
    assertThat(client.isClosedByPeer()).isTrue();

    coordinator.error = null;
    try (RawClient next = new RawClient(fixture.port())) {
      next.call(ApiKeys.ADD_OFFSETS_TO_TXN, 3, TransactionBodies.addOffsets());
    }
    assertThat((long) coordinator.calls.getLast().getLast())
        .isGreaterThan((long) coordinator.calls.getFirst().getLast());
  }

  @Test
  void addsAllPartitionsOrNone() throws Exception {
    fixture.groups.ensureTopic().get();
    var request = TransactionBodies.addPartitions("t", 0, 1);
    request
        .v3AndBelowTopics()
        .add(
            TransactionBodies.addPartitions(TopicNames.GROUP_OFFSETS, 0)
                .v3AndBelowTopics()
                .iterator()
                .next()
                .duplicate());

    AddPartitionsToTxnResponseData added = client.call(ApiKeys.ADD_PARTITIONS_TO_TXN, 3, request);
    assertThat(added.resultsByTopicV3AndBelow())
        .flatMap(topic -> List.copyOf(topic.resultsByPartition()))
        .map(result -> Errors.forCode(result.partitionErrorCode()))
        .containsExactly(
            Errors.OPERATION_NOT_ATTEMPTED,
            Errors.UNKNOWN_TOPIC_OR_PARTITION,
            Errors.TOPIC_AUTHORIZATION_FAILED);
    assertThat(coordinator.calls).isEmpty();
  }

  @Test
  void produceAddsThePartitionFromVersion12() throws IOException {
    assertThat(produce(11, 0)).isEqualTo(Errors.NONE);
    assertThat(partition.lastWrite()).isEqualTo(new TransactionalWrite("tx", false));
    assertThat(produce(12, 1)).isEqualTo(Errors.NONE);
    assertThat(partition.lastWrite()).isEqualTo(new TransactionalWrite("tx", true));
  }

  @Test
  void produceTranslatesAFailedVerification() throws IOException {
    assertThat(inProduce10To12(TransactionError.NOT_COORDINATOR))
        .containsOnly(Errors.NOT_ENOUGH_REPLICAS);
    assertThat(inProduce10To12(TransactionError.PRODUCER_FENCED))
        .containsOnly(Errors.INVALID_PRODUCER_EPOCH);
    assertThat(inProduce10To12(TransactionError.CONCURRENT_TRANSACTIONS))
        .containsExactly(
            Errors.NOT_ENOUGH_REPLICAS, Errors.NOT_ENOUGH_REPLICAS, Errors.CONCURRENT_TRANSACTIONS);
    assertThat(inProduce10To12(TransactionError.INVALID_TXN_STATE))
        .containsExactly(
            Errors.INVALID_TXN_STATE, Errors.TRANSACTION_ABORTABLE, Errors.TRANSACTION_ABORTABLE);
  }

  private List<Errors> inProduce10To12(TransactionError refusal) throws IOException {
    partition.failVerification(refusal);
    return List.of(produce(10, 0), produce(11, 0), produce(12, 0));
  }

  private static TransactionDescription description(
      String name, long producerId, TransactionState state, long ageMillis) {
    var producer = new ProducerIdentity(producerId, (short) 0);
    return new TransactionDescription(
        name, producer, state, 1, System.currentTimeMillis() - ageMillis, List.of());
  }

  private List<String> list(ListTransactionsRequestData request) throws IOException {
    ListTransactionsResponseData data = client.call(ApiKeys.LIST_TRANSACTIONS, 2, request);
    assertThat(data.errorCode()).isZero();
    return data.transactionStates().stream().map(state -> state.transactionalId()).toList();
  }

  private static ListTransactionsRequestData matching(String pattern) {
    return new ListTransactionsRequestData().setTransactionalIdPattern(pattern);
  }

  @Test
  void aListingPassesEveryFilter() throws IOException {
    coordinator.descriptions =
        List.of(
            description("pay-1", 1, TransactionState.ONGOING, 7_200_000),
            description("pay-22", 2, TransactionState.ONGOING, 0),
            description("repay-1", 3, TransactionState.COMPLETE_COMMIT, 0));

    assertThat(list(matching(""))).hasSize(3);
    assertThat(list(matching("pay-\\d{1,100}"))).containsExactly("pay-1", "pay-22");
    assertThat(list(matching(null).setDurationFilter(3_600_000))).containsExactly("pay-1");
    assertThat(list(matching(".*1").setProducerIdFilters(List.of(2L, 3L))))
        .containsExactly("repay-1");
    assertThat(list(matching(null).setStateFilters(List.of("CompleteCommit"))))
        .containsExactly("repay-1");
    ListTransactionsResponseData none =
        client.call(
            ApiKeys.LIST_TRANSACTIONS,
            0,
            matching(null).setStateFilters(List.of("Dead", "PrepareEpochFence", "ongoing")));
    assertThat(none.transactionStates()).isEmpty();
    assertThat(none.unknownStateFilters()).containsExactly("ongoing");
  }

  @Test
  void aMalformedOrHugePatternIsRefused() throws IOException {
    for (String pattern :
        List.of("(", "a".repeat(1001), "((a{1000}){1000}){1000}", "((a{1,999}){999,}){9}")) {
      assertThat(error(2, matching(pattern))).isEqualTo(Errors.INVALID_REGULAR_EXPRESSION);
    }
  }

  @Test
  void aRepeatedItemIsAnsweredOnce() throws IOException {
    Integer[] zeros = Collections.nCopies(20_000, 0).toArray(Integer[]::new);
    AddPartitionsToTxnResponseData added =
        client.call(ApiKeys.ADD_PARTITIONS_TO_TXN, 3, TransactionBodies.addPartitions("t", zeros));
    assertThat(added.resultsByTopicV3AndBelow().find("t").resultsByPartition()).hasSize(1);

    DescribeTransactionsResponseData described =
        client.call(ApiKeys.DESCRIBE_TRANSACTIONS, 0, TransactionBodies.describe("tx", "tx", ""));
    assertThat(described.transactionStates())
        .map(state -> Errors.forCode(state.errorCode()))
        .containsExactly(Errors.NONE, Errors.INVALID_REQUEST);

    produce(12, 0);
    DescribeProducersResponseData producers =
        client.call(ApiKeys.DESCRIBE_PRODUCERS, 0, TransactionBodies.describeProducers("t", zeros));
    assertThat(producers.topics().getFirst().partitions())
        .flatMap(each -> each.activeProducers())
        .map(each -> tuple(each.producerId(), each.lastTimestamp(), each.currentTxnStartOffset()))
        .containsExactly(tuple(5L, 500L, 0L));
  }

  @Test
  void anOperatorsMarkerNeverOverridesTheCoordinator() throws IOException {
    produce(12, 0);
    for (Resolution other :
        List.of(
            new Resolution.Ongoing(0), new Resolution.Decided(new Marker(PRODUCER, 0, true, 0)))) {
      coordinator.resolution = other;
      assertThat(error(2, TransactionBodies.abortMarker("t"))).isEqualTo(Errors.INVALID_TXN_STATE);
    }
    coordinator.resolution = new Resolution.Unknown();
    var commit = TransactionBodies.abortMarker("t");
    commit.markers().getFirst().setTransactionResult(true);
    assertThat(error(2, commit)).isEqualTo(Errors.INVALID_TXN_STATE);
    coordinator.error = TransactionError.COORDINATOR_NOT_AVAILABLE;
    assertThat(error(2, TransactionBodies.abortMarker("t")))
        .isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
    assertThat(partition.lastStableOffset()).isZero();

    coordinator.error = null;
    assertThat(error(2, TransactionBodies.abortMarker("t"))).isEqualTo(Errors.NONE);
    assertThat(partition.lastStableOffset()).isOne();
  }

  @Test
  void markersAreRefusedInBulkAndForInternalTopics() throws Exception {
    var many = TransactionBodies.abortMarker("t");
    many.markers().getFirst().topics().getFirst().setPartitionIndexes(Collections.nCopies(101, 0));
    assertThat(error(2, many)).isEqualTo(Errors.INVALID_REQUEST);
    assertThat(fixture.log.limitsReached()).contains(Limit.KAFKA_REQUEST_ITEMS);
    fixture.groups.ensureTopic().get();
    assertThat(error(2, TransactionBodies.abortMarker(TopicNames.GROUP_OFFSETS)))
        .isEqualTo(Errors.INVALID_TOPIC_EXCEPTION);
  }
}
