package io.floe.consensus.replication.core;

import static io.floe.model.batch.BatchKind.ABORT;
import static io.floe.model.batch.BatchKind.COMMIT;
import static io.floe.model.batch.BatchKind.TRANSACTIONAL;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.floe.consensus.isolation.Outcome;
import io.floe.consensus.isolation.OutcomeList;
import io.floe.model.batch.BatchInfo;
import io.floe.model.batch.BatchKind;
import io.floe.model.transaction.ActiveProducer;
import io.floe.model.transaction.ProducerIdentity;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ProducerStateTransactionsTest {
  private static BatchInfo records(long producer, int epoch, int sequence) {
    return new BatchInfo(100, 1, 5, producer, (short) epoch, sequence, TRANSACTIONAL);
  }

  private static BatchInfo marker(long producer, int epoch, BatchKind kind) {
    return new BatchInfo(78, 1, 6, producer, (short) epoch, -1, kind, 9);
  }

  private static ProducerState replay(ProducerState table, BatchInfo... batches) {
    for (BatchInfo batch : batches) {
      table.replay(batch, table.endOffset());
    }
    return table;
  }

  private static ProducerState replayed(BatchInfo... batches) {
    return replay(new ProducerState(), batches);
  }

  @Test
  void aMarkerTakesNoSequence() {
    ProducerState table = replayed(records(1, 0, 0), records(1, 0, 1), marker(1, 0, COMMIT));
    assertThat(table.check(records(1, 0, 2))).isEqualTo(ProducerState.NEW);
    assertThat(table.check(records(1, 0, 1))).as("a duplicate").isEqualTo(1);
    assertThat(table.check(records(1, 0, 3))).isEqualTo(ProducerState.OUT_OF_ORDER);
  }

  @Test
  void aMarkerWithAHigherEpochResetsSequencesAndFences() {
    ProducerState table = replayed(records(1, 0, 0), marker(1, 1, ABORT));
    assertThat(table.check(records(1, 1, 0))).isEqualTo(ProducerState.NEW);
    assertThat(table.check(records(1, 1, 1))).isEqualTo(ProducerState.OUT_OF_ORDER);
    assertThat(table.check(records(1, 0, 1))).isEqualTo(ProducerState.FENCED);
    assertThat(table.check(marker(1, 0, ABORT))).isEqualTo(ProducerState.FENCED);
    assertThat(table.check(marker(1, 1, ABORT))).isEqualTo(ProducerState.NEW);
    assertThat(replay(table, marker(1, 0, ABORT)).epochOf(1))
        .as("never falls")
        .isEqualTo((short) 1);
  }

  @Test
  void describesProducersWithTheirOpenTransactions() {
    ProducerState table =
        replayed(records(1, 0, 0), marker(1, 1, ABORT), records(2, 3, 0), records(2, 3, 1));
    assertThat(ProducerState.decode(table.encode()).activeProducers())
        .containsExactly(
            new ActiveProducer(new ProducerIdentity(1, (short) 1), -1, 6, 9, -1),
            new ActiveProducer(new ProducerIdentity(2, (short) 3), 1, 5, -1, 2));
  }

  @Test
  void neverForgetsAProducerWithAnOpenTransaction() {
    ProducerState table = replay(new ProducerState(2, 3), records(1, 0, 0), records(2, 0, 0));
    for (int id = 10; id < 20; id++) {
      replay(table, Batches.at(id * ProducerState.EXPIRY_MILLIS * 2, id, 0, 0, 1));
    }
    assertThat(table.activeProducers())
        .extracting(active -> active.producer().id())
        .containsExactlyInAnyOrder(1L, 2L, 18L, 19L);

    replay(table, marker(1, 0, COMMIT));
    for (int id = 20; id < 24; id++) {
      replay(table, Batches.at(id * ProducerState.EXPIRY_MILLIS * 2, id, 0, 0, 1));
    }
    assertThat(table.knows(1)).isFalse();
    assertThat(table.knows(2)).isTrue();
  }

  @Test
  void listsAbortsAndTheCommitsOfEarlierSegmentsTransactions() {
    ProducerState table =
        replayed(records(1, 0, 0), records(2, 0, 0), marker(2, 0, ABORT), records(3, 0, 0));
    table.beginSegment();
    replay(table, records(2, 0, 1), marker(2, 0, COMMIT), marker(1, 0, COMMIT));
    replay(table, records(2, 0, 2), marker(2, 0, ABORT), marker(2, 0, ABORT));

    OutcomeList stored = ProducerState.decodeOutcomes(table.encode(), 4, 10);
    assertThat(stored.outcomes())
        .containsExactly(
            new Outcome(1, 0, 6, Outcome.Kind.COMMIT), new Outcome(2, 7, 8, Outcome.Kind.ABORT));
    assertThat(stored.open()).isEqualTo(Map.of(3L, 3L));
  }

  @Test
  void transactionsThatAreOpenAcrossLostBatchesCountAsAborted() {
    ProducerState table = replayed(records(1, 0, 0), Batches.plain(2));
    table.passOver(3);
    assertThat(table.outcomes().openCount()).as("nothing was skipped").isOne();
    table.passOver(10);
    replay(table, records(1, 0, 5), marker(1, 0, COMMIT));
    assertThat(table.outcomes().outcomes())
        .containsExactly(new Outcome(1, 0, 2, Outcome.Kind.LOST));
  }

  @Test
  void writesVersion2AgainOnceNoTransactionalStateIsLeft() {
    ProducerState table = replay(new ProducerState(1, 1), records(1, 0, 0), marker(1, 0, ABORT));
    replay(table, Batches.of(2, 0, 0, 1));
    assertThat(table.encode()[0]).as("the abort is listed").isEqualTo((byte) 3);
    table.beginSegment();
    assertThat(table.encode()[0]).isEqualTo((byte) 2);
    assertThat(ProducerState.decodeOutcomes(table.encode(), 0, 3).isEmpty()).isTrue();
  }

  private static final String VERSION_3 =
      String.join(
              "",
              "03 0000000000000003 0000000000000006 00000002",
              "00000001 00000001",
              "0000000000000002 0000000000000002",
              "0000000000000001 0000000000000000 0000000000000001 01",
              "0000000000000001 0001 0000000000000006 00000000 00000009 00",
              "0000000000000002 0003 0000000000000005 00000001 ffffffff 01",
              "00000000 00000000 0000000000000002")
          .replace(" ", "");

  @Test
  void goldenBytesOfVersion3() {
    ProducerState table = replayed(records(1, 0, 0), marker(1, 1, ABORT), records(2, 3, 0));
    byte[] golden = HexFormat.of().parseHex(VERSION_3);
    assertThat(table.encode()).isEqualTo(golden);
    assertThat(ProducerState.decode(golden).encode()).isEqualTo(golden);
  }

  @Test
  void refusesBytesThatAreNotATableOfVersion3() {
    byte[] good = HexFormat.of().parseHex(VERSION_3);
    for (int length = 0; length < good.length; length++) {
      byte[] cut = Arrays.copyOf(good, length);
      assertThatThrownBy(() -> ProducerState.decode(cut))
          .isInstanceOf(IllegalArgumentException.class);
    }
    Map.of(
            21,
            "more entries",
            36,
            "without its producer",
            44,
            "open transaction out of order",
            68,
            "outcome out of order",
            69,
            "unknown kind")
        .forEach(
            (position, problem) -> {
              byte[] changed = good.clone();
              changed[position] = 0x7F;
              assertThatThrownBy(() -> ProducerState.decode(changed)).hasMessageContaining(problem);
            });
    assertThatThrownBy(() -> ProducerState.decodeOutcomes(good, 3, 8))
        .as("the table at a segment's base")
        .hasMessageContaining("not at 8");
  }
}
