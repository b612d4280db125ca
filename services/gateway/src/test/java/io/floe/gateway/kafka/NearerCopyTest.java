package io.floe.gateway.kafka;

import static io.floe.gateway.kafka.RawClient.batch;
import static io.floe.testsupport.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.gateway.GatewayFixture;
import io.floe.gateway.kafka.protocol.Topology;
import io.floe.model.NodeId;
import io.floe.testsupport.log.MemoryPartition;
import java.time.Duration;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Reads from a copy in the client's rack (KIP-392), from both sides.
final class NearerCopyTest {
  private static final int VERSION = 17;
  private static final NodeId OTHER = new NodeId(8);

  private GatewayFixture fixture;
  private RawClient client;
  private Uuid id;
  private MemoryPartition partition;

  @BeforeEach
  void start() throws Exception {
    start(GatewayFixture.startInRack("rack-a"));
  }

  private void start(GatewayFixture started) throws Exception {
    fixture = started;
    fixture.log.register(OTHER, "other.example", 9093, "rack-b");
    id = Topology.uuid(fixture.log.create("t", 1, Map.of()).id());
    partition = fixture.log.memory("t", 0);
    client = new RawClient(fixture.port());
    client.call(ApiKeys.PRODUCE, 13, Requests.produce("t", id, -1, batch("a", "b", "c")));
  }

  @AfterEach
  void stop() throws Exception {
    client.close();
    fixture.close();
  }

  private FetchRequestData request(long offset, String rack, int epoch) {
    FetchRequestData request = Requests.fetch("t", id, offset).setRackId(rack);
    request.topics().get(0).partitions().get(0).setCurrentLeaderEpoch(epoch);
    return request;
  }

  private PartitionData fetch(int version, FetchRequestData request) throws Exception {
    FetchResponseData data = client.call(ApiKeys.FETCH, version, request);
    return data.responses().get(0).partitions().get(0);
  }

  private PartitionData fetch(long offset, String rack, int epoch) throws Exception {
    return fetch(VERSION, request(offset, rack, epoch));
  }

  private static Errors error(PartitionData data) {
    return Errors.forCode(data.errorCode());
  }

  // The writer's side

  /// The other node is a replica of the open segment, as the metadata say.
  private void becomeWriterWithACopyElsewhere() {
    fixture.log.replicate("t", 0, OTHER);
    partition.heldBy(OTHER);
  }

  @Test
  void sendsAClientToTheLiveCopyInItsRack() throws Exception {
    becomeWriterWithACopyElsewhere();
    PartitionData there = fetch(0, "rack-b", partition.epoch());
    assertThat(there.preferredReadReplica()).isEqualTo(8);
    assertThat(error(there)).isEqualTo(Errors.NONE);
    assertThat(there.records().sizeInBytes()).as("librdkafka would drop records").isZero();
    assertThat(there.highWatermark()).isEqualTo(3);
  }

  @Test
  void sendsNobodyWhoIsBetterServedHere() throws Exception {
    becomeWriterWithACopyElsewhere();
    int epoch = partition.epoch();
    assertThat(fetch(0, "", epoch).preferredReadReplica()).as("no rack").isEqualTo(-1);
    assertThat(fetch(0, "rack-c", epoch).preferredReadReplica()).as("none there").isEqualTo(-1);
    assertThat(fetch(3, "rack-b", epoch).preferredReadReplica()).as("at the end").isEqualTo(-1);
    fixture.log.down(OTHER);
    assertThat(fetch(0, "rack-b", epoch).preferredReadReplica()).as("it is down").isEqualTo(-1);
    fixture.log.down();
    partition.heldBy();
    assertThat(fetch(0, "rack-b", epoch).preferredReadReplica()).as("it lags").isEqualTo(-1);
    assertThat(fetch(10, request(0, "", epoch)).records().sizeInBytes()).isPositive();
  }

  @Test
  void aWriterInTheClientsRackServesItself() throws Exception {
    stop();
    start(GatewayFixture.startInRack("rack-b"));
    becomeWriterWithACopyElsewhere();
    assertThat(fetch(0, "rack-b", -1).preferredReadReplica()).isEqualTo(-1);
  }

  // The copy's side

  private void becomeCopy(Duration quiet) {
    fixture.log.handOver("t", 0, OTHER, quiet);
  }

  @Test
  void aCopyServesWhoKnowsTheLeaderOrNamesItsRack() throws Exception {
    becomeCopy(Duration.ZERO);
    int epoch = partition.epoch();
    assertThat(fetch(0, "", epoch).records().sizeInBytes()).isPositive();
    assertThat(fetch(0, "rack-a", -1).records().sizeInBytes()).isPositive();
    assertThat(error(fetch(0, "", -1))).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
    PartitionData stale = fetch(0, "rack-a", epoch - 1);
    assertThat(error(stale)).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
    assertThat(stale.currentLeader().leaderId()).as("and says who is").isEqualTo(8);
    assertThat(error(fetch(10, request(0, "", epoch)))).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
  }

  @Test
  void aCopyShowsNothingBeyondWhatItKnowsCommitted() throws Exception {
    partition.holdCommits();
    client.send(ApiKeys.PRODUCE, 13, Requests.produce("t", id, -1, batch("d")));
    eventually(() -> partition.logEndOffset() == 4);
    becomeCopy(Duration.ZERO);
    try (RawClient reader = new RawClient(fixture.port())) {
      FetchResponseData data =
          reader.call(ApiKeys.FETCH, VERSION, request(3, "", partition.epoch()));
      PartitionData end = data.responses().get(0).partitions().get(0);
      assertThat(end.highWatermark()).isEqualTo(3);
      assertThat(end.records().sizeInBytes()).isZero();
    }
    partition.commitHeld();
    client.receive();
  }

  @Test
  void aCopyThatIsBehindTheClientSendsItBack() throws Exception {
    becomeCopy(Duration.ZERO);
    partition.endAt(2);
    assertThat(error(fetch(15, request(3, "rack-a", partition.epoch()))))
        .as("a client whose redirect has expired would reset its position if it were out of range")
        .isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
    PartitionData behind = fetch(14, request(3, "rack-a", partition.epoch()));
    assertThat(error(behind)).isEqualTo(Errors.OFFSET_OUT_OF_RANGE);
    assertThat(behind.highWatermark()).as("or clients would reset").isEqualTo(-1);
    // Without a known epoch it may be a client that takes this node for the leader.
    assertThat(error(fetch(3, "rack-a", -1))).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
    assertThat(error(fetch(2, "rack-a", partition.epoch())))
        .as("at its end")
        .isEqualTo(Errors.NONE);
  }

  @Test
  void aCopyThatIsBehindWaitsForAMoment() throws Exception {
    becomeCopy(Duration.ZERO);
    partition.endAt(2);
    long begin = System.nanoTime();
    fetch(VERSION, request(3, "rack-a", partition.epoch()).setMaxWaitMs(200));
    assertThat(Duration.ofNanos(System.nanoTime() - begin))
        .isGreaterThanOrEqualTo(Duration.ofMillis(200));
  }

  @Test
  void aCopyThatHearsNothingSendsClientsAtItsEndBackAtOnce() throws Exception {
    becomeCopy(Duration.ofMinutes(1));
    long begin = System.nanoTime();
    assertThat(error(fetch(VERSION, request(3, "rack-a", partition.epoch()).setMaxWaitMs(20_000))))
        .isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
    assertThat(Duration.ofNanos(System.nanoTime() - begin)).isLessThan(Duration.ofSeconds(10));
    assertThat(fetch(0, "rack-a", partition.epoch()).records().sizeInBytes())
        .as("what it has it serves")
        .isPositive();
  }

  @Test
  void aCopyWhoseWriterIsDownSendsClientsAtItsEndBack() throws Exception {
    becomeCopy(Duration.ZERO);
    fixture.log.down(OTHER);
    assertThat(error(fetch(3, "rack-a", partition.epoch())))
        .isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
    assertThat(fetch(0, "rack-a", partition.epoch()).records().sizeInBytes()).isPositive();
  }

  /// librdkafka before 2.1 would stay here: the leader is the one that it knows.
  @Test
  void aCopyThatIsGoneNamesTheLeaderWhereOldClientsLook() throws Exception {
    becomeCopy(Duration.ZERO);
    partition.endAt(2);
    assertThat(fetch(11, request(3, "rack-a", -1)).preferredReadReplica())
        .as("it may take this node for the leader, and must look up who is")
        .isEqualTo(-1);
    fixture.log.dropCopy("t", 0);
    PartitionData gone = fetch(11, request(3, "rack-a", -1));
    assertThat(error(gone)).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
    assertThat(gone.preferredReadReplica()).isEqualTo(8);
    assertThat(fetch(11, request(3, "", -1)).preferredReadReplica()).isEqualTo(-1);
    PartitionData newer = fetch(12, request(3, "rack-a", -1));
    assertThat(newer.preferredReadReplica()).isEqualTo(-1);
    assertThat(newer.currentLeader().leaderId()).isEqualTo(8);
  }
}
