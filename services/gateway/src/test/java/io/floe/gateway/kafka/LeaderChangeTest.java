package io.floe.gateway.kafka;

import static io.floe.gateway.kafka.RawClient.batch;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.api.log.AppendResult;
import io.floe.consensus.metadata.core.MetadataCommand;
import io.floe.gateway.GatewayFixture;
import io.floe.gateway.GatewayLog;
import io.floe.gateway.kafka.protocol.LeaderWaits;
import io.floe.gateway.kafka.protocol.Topology;
import io.floe.gateway.kafka.protocol.Vacancy;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.metadata.NodeRecord;
import io.floe.model.metadata.SegmentRecord;
import io.floe.testsupport.Waits;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// What Kafka clients are told while partition 0 of a topic changes its leader.
final class LeaderChangeTest {
  private static final NodeId SELF = GatewayLog.NODE;
  private static final NodeId FAILING = new NodeId(8);
  private static final NodeId THIRD = new NodeId(9);

  private final AtomicLong nowNanos = new AtomicLong();
  private GatewayFixture fixture;
  private RawClient client;
  private Uuid id;
  private PartitionId partition;

  @BeforeEach
  void start() throws IOException {
    fixture = GatewayFixture.startWithLeaderWait(Duration.ofHours(1));
    partition = new PartitionId(fixture.log.create("t", 2, Map.of()).id(), 0);
    id = Topology.uuid(partition.topic());
    fixture.log.register(FAILING, "failing.example", 9093);
    fixture.log.register(THIRD, "third.example", 9094);
    client = new RawClient(fixture.port());
  }

  @AfterEach
  void stop() throws IOException {
    client.close();
    fixture.close();
  }

  private void loseLeader() {
    fixture.log.handOver("t", 0, FAILING, Duration.ZERO);
    fixture.log.down(FAILING);
  }

  private SegmentRecord last() {
    return fixture.log.topic("t").partitions().getFirst().last();
  }

  private NodeRecord node(NodeId node) {
    return Objects.requireNonNull(fixture.log.metadata().node(node));
  }

  private void elect(NodeId leader) {
    SegmentRecord old = last();
    fixture.log.require(
        new MetadataCommand.SealAndOpen(
            List.of(
                new MetadataCommand.SealAndOpenItem(
                    partition,
                    old.id(),
                    0,
                    old.baseOffset(),
                    0,
                    false,
                    old.replicas(),
                    false,
                    node(leader).writer(),
                    List.of(node(SELF).replica(), node(THIRD).replica()),
                    2))));
  }

  private void send(int index, String value) throws IOException {
    client.send(ApiKeys.PRODUCE, 13, Requests.produce("t", id, index, -1, batch(value)));
  }

  /// A connection's requests are handled in order, so this returns after the earlier ones were.
  private void awaitHandled() throws IOException {
    client.send(ApiKeys.CREATE_TOPICS, 7, Requests.createTopic("marker"));
    Waits.await().until(() -> fixture.log.metadata().topic("marker") != null);
  }

  private ProduceResponseData produced() throws IOException {
    return (ProduceResponseData) client.receive().data();
  }

  private static PartitionProduceResponse only(ProduceResponseData response) {
    return response.responses().iterator().next().partitionResponses().getFirst();
  }

  private void assertNamesThirdNode(ProduceResponseData response) {
    assertThat(only(response).errorCode()).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER.code());
    assertThat(only(response).currentLeader().leaderId()).isEqualTo(THIRD.value());
    assertThat(only(response).currentLeader().leaderEpoch()).isEqualTo(last().epoch());
    assertThat(response.nodeEndpoints().find(THIRD.value()).host()).isEqualTo("third.example");
  }

  private MetadataResponsePartition described() throws IOException {
    MetadataResponseData response = (MetadataResponseData) client.receive().data();
    return response.topics().find("t").partitions().getFirst();
  }

  @Test
  void appendsHeldBatchesInOrderOnceThisNodeLeads() throws IOException {
    loseLeader();
    send(0, "a");
    send(1, "other");
    send(0, "b");
    awaitHandled();

    elect(SELF);
    send(0, "c");

    assertThat(only(produced()).baseOffset()).isZero();
    assertThat(only(produced()).errorCode()).isZero();
    assertThat(only(produced()).baseOffset()).isEqualTo(1);
    client.receive();
    assertThat(only(produced()).baseOffset()).isEqualTo(2);
    assertThat(fixture.log.memory("t", 0).values()).containsExactly("a", "b", "c");
    Waits.await().until(() -> fixture.gateway.requestMemoryUsed() == 0);
  }

  @Test
  void answersAHeldBatchWithTheNewLeader() throws IOException {
    loseLeader();
    send(0, "a");
    awaitHandled();

    elect(THIRD);

    assertNamesThirdNode(produced());
  }

  @Test
  void namesTheSuccessorOfAWriterThatEndedBeforeTheMetadataShowedIt() throws IOException {
    fixture.log.replicate("t", 0, THIRD);
    fixture.log.memory("t", 0).newEpoch(last().epoch());
    fixture.log.memory("t", 0).refuse(AppendResult.Reason.NOT_WRITER);
    send(0, "a");
    // The log answers appends in order, so it has refused the first when it has stored this one.
    send(1, "other");
    Waits.await().until(() -> fixture.log.memory("t", 1).highWatermark() == 1);
    awaitHandled();

    elect(THIRD);

    assertNamesThirdNode(produced());
  }

  @Test
  void holdsABatchNoLongerThanItsRequestsTimeout() throws IOException {
    loseLeader();

    ProduceResponseData response =
        client.call(
            ApiKeys.PRODUCE, 13, Requests.produce("t", id, -1, batch("a")).setTimeoutMs(20));

    assertThat(Errors.forCode(only(response).errorCode()))
        .isIn(Errors.NOT_LEADER_OR_FOLLOWER, Errors.REQUEST_TIMED_OUT);
  }

  @Test
  void metadataWaitsForTheNewLeader() throws IOException {
    loseLeader();
    client.send(ApiKeys.METADATA, 12, Requests.metadata("t"));
    client.send(ApiKeys.METADATA, 12, Requests.metadata().setTopics(null));
    awaitHandled();

    elect(THIRD);

    assertThat(described().leaderId()).isEqualTo(THIRD.value());
    assertThat(described().leaderId()).isEqualTo(THIRD.value());
  }

  @Test
  void metadataNamesASuspectedLeaderThatTurnsOutToBeLive() throws IOException {
    loseLeader();
    client.send(ApiKeys.METADATA, 12, Requests.metadata("t"));
    awaitHandled();

    fixture.log.down();

    assertThat(described().leaderId()).isEqualTo(FAILING.value());
  }

  @Test
  void nothingWaitsWhenTooFewNodesAreLiveForAFailover() throws IOException {
    loseLeader();
    fixture.log.down(FAILING, THIRD);

    client.send(ApiKeys.METADATA, 12, Requests.metadata("t"));

    assertThat(described().errorCode()).isEqualTo(Errors.LEADER_NOT_AVAILABLE.code());
  }

  @Test
  void aShutdownAnswersHeldRequests() throws IOException {
    loseLeader();
    send(0, "a");
    awaitHandled();

    fixture.gateway.close();

    assertThat(only(produced()).errorCode()).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER.code());
  }

  @Test
  void aFetchWaitsForTheNewLeaderAndNamesIt() throws IOException {
    loseLeader();
    client.send(ApiKeys.FETCH, 16, Requests.fetch("t", id, 0).setMaxWaitMs(600_000));
    awaitHandled();

    elect(THIRD);

    FetchResponseData response = (FetchResponseData) client.receive().data();
    assertThat(response.responses().getFirst().partitions().getFirst().currentLeader().leaderId())
        .isEqualTo(THIRD.value());
    assertThat(response.nodeEndpoints().find(THIRD.value()).port()).isEqualTo(9094);
  }

  @Test
  void aFetchWithAnOldEpochIsToldTheCurrentOne() throws IOException {
    int old = fixture.log.memory("t", 0).epoch();
    fixture.log.memory("t", 0).newEpoch(old + 5);
    FetchRequestData request = Requests.fetch("t", id, 0);
    request.topics().getFirst().partitions().getFirst().setCurrentLeaderEpoch(old);

    FetchResponseData response = client.call(ApiKeys.FETCH, 16, request);

    FetchResponseData.PartitionData part = response.responses().getFirst().partitions().getFirst();
    assertThat(part.errorCode()).isEqualTo(Errors.FENCED_LEADER_EPOCH.code());
    assertThat(part.currentLeader().leaderId()).isEqualTo(SELF.value());
    assertThat(part.currentLeader().leaderEpoch()).isEqualTo(old + 5);
    assertThat(response.nodeEndpoints().find(SELF.value()).port()).isEqualTo(fixture.port());
  }

  @Test
  void aWaitEndsAtItsLimitAndALongOutageDelaysNoRequest() throws Exception {
    loseLeader();
    Vacancy vacancy = new Vacancy(partition, last().epoch());
    AtomicInteger clockReads = new AtomicInteger();
    LongSupplier clock =
        () -> {
          clockReads.incrementAndGet();
          return nowNanos.get();
        };
    try (LeaderWaits waits =
        new LeaderWaits(fixture.log, Duration.ofSeconds(1), fixture.log.jobs(), clock)) {
      CompletableFuture<Void> wait = waits.await(List.of(vacancy));
      assertThat(wait).isNotDone();

      nowNanos.set(TimeUnit.SECONDS.toNanos(1));
      wait.get(1, TimeUnit.MINUTES);
      assertThat(waits.isWorthWaiting(vacancy)).isTrue();

      nowNanos.set(TimeUnit.SECONDS.toNanos(3));
      assertThat(waits.await(List.of(vacancy))).isDone();

      // The leader returns, and fails again in the same epoch.
      fixture.log.down();
      // Each check begins by reading the clock, so a whole one lies between two reads.
      int reads = clockReads.get();
      Waits.await().until(() -> clockReads.get() >= reads + 2);
      fixture.log.down(FAILING);
      assertThat(waits.isWorthWaiting(vacancy)).isTrue();
    }
  }
}
