package io.floe.gateway.kafka;

import static io.floe.testsupport.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.gateway.GatewayFixture;
import io.floe.gateway.kafka.protocol.Topology;
import io.floe.model.NodeId;
import io.floe.model.transaction.AbortedTransaction;
import io.floe.testsupport.log.MemoryPartition;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Fetch and ListOffsets on a partition with a plain record at offset 0, an open transaction at 1
/// and a plain record at 2.
final class CommittedFetchTest {
  private static final int VERSION = 17;
  private static final NodeId OTHER = new NodeId(8);

  private GatewayFixture fixture;
  private RawClient client;
  private MemoryPartition partition;
  private Uuid id;

  @BeforeEach
  void start() throws IOException {
    fixture = GatewayFixture.start("fetch-wait-max = 1h");
    fixture.log.register(OTHER, "other.example", 9093, "rack-b");
    id = Topology.uuid(fixture.log.create("t", 1, Map.of()).id());
    partition = fixture.log.memory("t", 0);
    client = new RawClient(fixture.port());
    for (MemoryRecords batch :
        List.of(RawClient.batch("a"), TransactionBodies.batch(0), RawClient.batch("b"))) {
      client.call(
          ApiKeys.PRODUCE, 13, Requests.produce("t", id, -1, batch).setTransactionalId("tx"));
    }
  }

  @AfterEach
  void stop() throws IOException {
    client.close();
    fixture.close();
  }

  private FetchRequestData committed(long offset) {
    return Requests.fetch("t", id, offset).setIsolationLevel((byte) 1);
  }

  private PartitionData fetch(FetchRequestData request) throws IOException {
    return only(client.call(ApiKeys.FETCH, VERSION, request));
  }

  private static PartitionData only(FetchResponseData data) {
    return data.responses().getFirst().partitions().getFirst();
  }

  private static List<Long> offsets(PartitionData data) {
    List<Long> offsets = new ArrayList<>();
    ((MemoryRecords) data.records()).records().forEach(record -> offsets.add(record.offset()));
    return offsets;
  }

  @Test
  void aCommittedFetchEndsAtTheLastStableOffset() throws IOException {
    PartitionData committed = fetch(committed(0));
    PartitionData uncommitted = fetch(Requests.fetch("t", id, 0));

    assertThat(offsets(committed)).containsExactly(0L);
    assertThat(offsets(uncommitted)).containsExactly(0L, 1L, 2L);
    assertThat(List.of(committed, uncommitted))
        .allMatch(data -> data.lastStableOffset() == 1 && data.highWatermark() == 3);
  }

  @Test
  void aReaderAtTheLastStableOffsetIsNotMovedOnByEmptyBatches() throws IOException {
    for (long offset = 1; offset <= 3; offset++) {
      PartitionData data = fetch(committed(offset));
      assertThat(data.errorCode()).isZero();
      assertThat(data.records().sizeInBytes()).isZero();
    }
  }

  @Test
  void onlyStableBytesCountTowardsMinBytes() throws Exception {
    int stableBytes = partition.stored().getFirst().limit();
    client.send(
        ApiKeys.FETCH, VERSION, committed(0).setMaxWaitMs(3_600_000).setMinBytes(stableBytes + 1));
    eventually(() -> partition.openWaits() == 1);

    partition.endTransactions(new AbortedTransaction(4, 2, 9), new AbortedTransaction(5, 1, 8));

    PartitionData data = only((FetchResponseData) client.receive().data());
    assertThat(offsets(data)).containsExactly(0L, 1L, 2L);
    assertThat(data.abortedTransactions())
        .map(abort -> abort.producerId() + "@" + abort.firstOffset())
        .containsExactly("5@1", "4@2");
  }

  @Test
  void aSessionReportsALastStableOffsetThatMovesAlone() throws IOException {
    FetchResponseData first = client.call(ApiKeys.FETCH, VERSION, committed(3).setSessionEpoch(0));
    FetchRequestData next = committed(3).setTopics(List.of()).setSessionId(first.sessionId());
    FetchResponseData unchanged = client.call(ApiKeys.FETCH, VERSION, next.setSessionEpoch(1));
    assertThat(unchanged.responses()).isEmpty();

    partition.endTransactions();
    assertThat(fetch(next.setSessionEpoch(2)).lastStableOffset()).isEqualTo(3);
  }

  @Test
  void aReaderIsSentToAFollowerOnlyForStableRecords() throws IOException {
    fixture.log.replicate("t", 0, OTHER);
    partition.heldBy(OTHER);

    assertThat(fetch(committed(0).setRackId("rack-b")).preferredReadReplica()).isEqualTo(8);
    assertThat(fetch(committed(1).setRackId("rack-b")).preferredReadReplica()).isEqualTo(-1);
  }

  @Test
  void aStuckFollowerSendsAReaderBackAtItsLastStableOffset() throws IOException {
    fixture.log.handOver("t", 0, OTHER, Duration.ofHours(1));

    assertThat(offsets(fetch(committed(0).setRackId("rack-a")))).containsExactly(0L);
    assertThat(fetch(committed(1).setRackId("rack-a").setMaxWaitMs(3_600_000)).errorCode())
        .isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER.code());
  }

  private long listOffset(long timestamp, int isolation) throws IOException {
    ListOffsetsResponseData data =
        client.call(
            ApiKeys.LIST_OFFSETS,
            9,
            Requests.listOffsets("t", timestamp).setIsolationLevel((byte) isolation));
    assertThat(data.topics().getFirst().partitions().getFirst().errorCode()).isZero();
    return data.topics().getFirst().partitions().getFirst().offset();
  }

  @Test
  void aCommittedLookupFindsNothingBeyondTheLastStableOffset() throws IOException {
    assertThat(listOffset(ListOffsetsRequest.LATEST_TIMESTAMP, 0)).isEqualTo(3);
    assertThat(listOffset(ListOffsetsRequest.LATEST_TIMESTAMP, 1)).isEqualTo(1);
    assertThat(listOffset(0, 1)).isZero();
    for (long timestamp : List.of(500L, ListOffsetsRequest.MAX_TIMESTAMP)) {
      assertThat(listOffset(timestamp, 0)).isEqualTo(1);
      assertThat(listOffset(timestamp, 1)).isEqualTo(-1);
    }
  }

  @Test
  void anUnknownIsolationLevelIsRefused() throws IOException {
    client.send(ApiKeys.FETCH, VERSION, committed(0).setIsolationLevel((byte) 2));
    client.send(ApiKeys.LIST_OFFSETS, 9, Requests.listOffsets("t", -1).setIsolationLevel((byte) 2));

    assertThat(client.receive().errorCounts()).containsOnlyKeys(Errors.INVALID_REQUEST);
    assertThat(client.receive().errorCounts()).containsOnlyKeys(Errors.INVALID_REQUEST);
  }
}
