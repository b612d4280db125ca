package io.floe.gateway.lag;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.api.log.AppendResult;
import io.floe.api.log.LogRead;
import io.floe.api.peer.PeerRpc;
import io.floe.api.peer.PeerService;
import io.floe.gateway.GatewayLog;
import io.floe.gateway.TransactionalBatches;
import io.floe.model.PartitionId;
import io.floe.model.batch.BatchHeader;
import io.floe.model.batch.BatchValidation;
import io.floe.testsupport.log.MemoryPartition;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// [Leaders] against a [LogRangeServer].
class LeadersTest {
  private static final Duration AMPLE = Duration.ofMinutes(1);

  private final GatewayLog log = new GatewayLog();
  private final PeerRpc peers = log.peers();
  private final LogRangeServer server = LogRangeServer.start(log);
  private final Leaders leaders = new Leaders(log);
  private MemoryPartition partition;

  @BeforeEach
  void fill() {
    log.register(GatewayLog.NODE, "127.0.0.1", 1);
    log.create("t", 2, Map.of());
    partition = log.memory("t", 0);
    append(batch(500, 100, 900));
    append(batch(700, 800));
  }

  @AfterEach
  void close() {
    server.close();
    log.close();
  }

  private static ByteBuffer batch(long... timestamps) {
    return MemoryRecords.withRecords(
            Compression.gzip().build(),
            Arrays.stream(timestamps)
                .mapToObj(timestamp -> new SimpleRecord(timestamp, new byte[1]))
                .toArray(SimpleRecord[]::new))
        .buffer();
  }

  private void append(ByteBuffer batch) {
    var valid =
        (BatchValidation.Valid)
            BatchValidation.check(batch, 0, batch.limit(), BatchValidation.Origin.INTERNAL);
    CompletableFuture<AppendResult> result = new CompletableFuture<>();
    partition.append(batch, valid.info(), result::complete);
    assertThat(result.join()).isInstanceOf(AppendResult.Acked.class);
  }

  private LogRange ask(Lookup lookup, Duration budget, Long... keys) {
    return leaders.ask(lookup, Map.of(partition.id(), Set.of(keys)), budget).get(partition.id());
  }

  private Map<Long, Long> timestamps(Long... offsets) {
    return ask(Lookup.TIMESTAMP_AT_OFFSET, AMPLE, offsets).found();
  }

  @Test
  void findsTheTimestampOfTheVeryRecord() {
    ByteBuffer stamped = batch(1, 2);
    BatchHeader.setLogAppendTime(stamped, 0, 1_000);
    partition.load(stamped);

    assertThat(timestamps(0L, 1L, 2L, 3L, 4L, 5L, 7L, 99L))
        .isEqualTo(Map.of(0L, 500L, 1L, 100L, 2L, 900L, 3L, 700L, 4L, 800L, 5L, 1_000L));
    assertThat(log.openSlices()).isZero();
  }

  @Test
  void passesMarkersAndAbortedRecordsButNotAnOpenTransaction() {
    TransactionalBatches transactions = new TransactionalBatches(partition);
    transactions.append(1_005, "committed");
    transactions.end(true);
    assertThat(timestamps(5L, 6L)).isEqualTo(Map.of(5L, 1_005L, 6L, Lookup.NO_RECORD));
    transactions.append(1_007, "aborted later");
    assertThat(timestamps(6L)).isEqualTo(Map.of(6L, 1_007L));
    transactions.end(false);
    assertThat(timestamps(6L, 7L)).isEqualTo(Map.of(6L, Lookup.NO_RECORD, 7L, Lookup.NO_RECORD));
    append(batch(1_009));
    assertThat(timestamps(6L)).isEqualTo(Map.of(6L, 1_009L));
    assertThat(log.openSlices()).isZero();
  }

  @Test
  void passesALongRunInSeveralMeasurementsAndOnlyOnce() {
    TransactionalBatches transactions = new TransactionalBatches(partition);
    for (int i = 0; i < 40; i++) {
      transactions.end(true);
    }
    assertThat(timestamps(5L)).isEmpty();
    assertThat(timestamps(5L)).isEqualTo(Map.of(5L, Lookup.NO_RECORD));
    partition.readAs(new LogRead.Failed("not read"));
    assertThat(timestamps(5L)).isEqualTo(Map.of(5L, Lookup.NO_RECORD));
  }

  @Test
  void takesAnOffsetBelowTheStartAsTheStart() {
    partition.deleteBelow(2);

    assertThat(ask(Lookup.TIMESTAMP_AT_OFFSET, AMPLE, 0L))
        .isEqualTo(new LogRange(2, 5, Map.of(0L, 900L)));
  }

  @Test
  void knowsNoAgeOfARecordWithoutATimestamp() {
    append(batch(-1));

    assertThat(timestamps(5L)).isEmpty();
  }

  @Test
  void readsAnOffsetOncePerEpoch() {
    timestamps(1L);
    partition.readAs(new LogRead.Failed("not read"));

    assertThat(timestamps(1L, 2L)).isEqualTo(Map.of(1L, 100L));
    partition.newEpoch(partition.epoch() + 1);
    assertThat(timestamps(1L)).isEmpty();
  }

  @Test
  void givesTheOffsetsAlsoWhenReadsOutlastTheBudget() {
    CompletableFuture<Boolean> peer = partition.waitForPeer();

    assertThat(ask(Lookup.TIMESTAMP_AT_OFFSET, Duration.ofMillis(20), 1L))
        .isEqualTo(new LogRange(0, 5, Map.of()));
    peer.complete(true);
  }

  @Test
  void aClosedServerReadsNothingMore() {
    server.close();

    assertThat(ask(Lookup.TIMESTAMP_AT_OFFSET, AMPLE, 1L)).isEqualTo(new LogRange(0, 5, Map.of()));
  }

  @Test
  void aDeposedLeaderGivesNoOffsetsForAReset() {
    assertThat(ask(Lookup.OFFSET_AT_TIMESTAMP, AMPLE, 901L).found()).isEqualTo(Map.of(901L, 5L));
    partition.depose();

    assertThat(ask(Lookup.OFFSET_AT_TIMESTAMP, AMPLE, 901L)).isNull();
  }

  @Test
  void asksALeaderOnceForAllItsPartitionsAndNotWhileItIsDown() {
    AtomicInteger requests = new AtomicInteger();
    peers.serve(
        PeerService.LOG_RANGES,
        (_, _, reply) -> {
          requests.incrementAndGet();
          reply.send(ByteBuffer.allocate(0));
        });
    Map<PartitionId, Set<Long>> both =
        Map.of(partition.id(), Set.of(1L), log.memory("t", 1).id(), Set.of(0L));

    assertThat(leaders.ask(Lookup.TIMESTAMP_AT_OFFSET, both, AMPLE)).isEmpty();
    log.down(GatewayLog.NODE);
    assertThat(leaders.ask(Lookup.TIMESTAMP_AT_OFFSET, both, AMPLE)).isEmpty();

    assertThat(requests).hasValue(1);
  }
}
