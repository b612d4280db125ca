package io.floe.consensus.replication.core;

import static io.floe.consensus.replication.core.GateRig.transactional;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.model.transaction.Marker;
import io.floe.model.transaction.ProducerIdentity;
import io.floe.model.transaction.Resolution;
import io.floe.model.transaction.TransactionError;
import java.util.List;
import org.junit.jupiter.api.Test;

/// The gate as the writer runs it. `tv1` is the older protocol, and `tv2` that of KIP-890.
class TransactionGateTest {
  private static final long PRODUCER = 7;
  private static final long SECOND = 1_000_000_000L;

  private GateRig rig = new GateRig(WriterSettings.DEFAULT);

  private List<String> tv1(long token, int epoch, int sequence) {
    return batch(token, PRODUCER, epoch, sequence, false);
  }

  private List<String> tv2(long token, int epoch, int sequence) {
    return batch(token, PRODUCER, epoch, sequence, true);
  }

  private List<String> batch(long token, long producer, int epoch, int sequence, boolean adds) {
    return rig.offer(
        token,
        new WriterEvent.AppendTransactional(
            token, transactional(producer, epoch, sequence), 0, "id", adds));
  }

  private List<String> plain(long token, long producer, int epoch, int sequence) {
    return rig.offer(
        token, new WriterEvent.Append(token, Batches.of(producer, epoch, sequence, 1)));
  }

  private List<String> marker(long token, int epoch, int number) {
    return rig.offer(
        token, new WriterEvent.AppendMarker(token, GateRig.marker(PRODUCER, epoch, false), number));
  }

  private List<String> verified(int number) {
    return rig.step(new WriterEvent.Verified(rig.queries.getLast(), number));
  }

  private List<String> resolved(Resolution resolution) {
    return rig.step(new WriterEvent.Resolved(rig.queries.getLast(), resolution));
  }

  private List<String> failed(TransactionError error) {
    return rig.step(new WriterEvent.QueryFailed(rig.queries.getLast(), error, "for the test"));
  }

  private List<String> tick(long seconds) {
    return rig.step(new WriterEvent.TransactionTick(seconds * SECOND));
  }

  private static Resolution committed(int epoch, int number) {
    return new Resolution.Decided(
        new Marker(new ProducerIdentity(PRODUCER, (short) epoch), number, true, 0));
  }

  /// Opens transaction 5 at offset 0 and epoch 0.
  private void open() {
    tv1(0, 0, 0);
    verified(5);
    rig.sync();
  }

  private void inherit() {
    open();
    rig.failOver();
  }

  @Test
  void holdsAProducersBatchesInOrderUntilItsTransactionIsConfirmed() {
    assertThat(tv2(1, 0, 0)).containsExactly("held 1", "verify epoch 0");
    assertThat(tv2(2, 0, 1)).containsExactly("held 2");
    assertThat(tv2(3, 0, 0)).containsExactly("held 3");
    assertThat(plain(4, 8, 0, 0)).containsExactly("write 4 at 0");
    assertThat(rig.writer.openRequests()).isEqualTo(4);
    assertThat(verified(5)).containsExactly("write 1 at 1", "write 2 at 2");
    assertThat(tv2(5, 0, 2)).containsExactly("write 5 at 3");
    assertThat(rig.sync())
        .containsExactly("acked 4", "acked 1", "acked 2", "acked 3 duplicate", "acked 5");
  }

  @Test
  void verificationRefusesABatchThatArrivesAfterItsAbortMarker() {
    open();
    marker(1, 0, 5);
    assertThat(tv1(2, 0, 1)).containsExactly("held 2", "verify epoch 0");
    assertThat(failed(TransactionError.INVALID_TXN_STATE))
        .containsExactly("refused 2 INVALID_TXN_STATE");
    assertThat(rig.writer.openTransactions()).isZero();
  }

  @Test
  void aMarkerWithAHigherEpochFencesLateBatches() {
    open();
    marker(1, 1, 5);
    assertThat(tv2(2, 0, 1)).containsExactly("refused 2 PRODUCER_FENCED");
    assertThat(tv2(3, 0, 0)).containsExactly("refused 3 PRODUCER_FENCED");
  }

  @Test
  void aRepeatedBatchOfAFinishedTransactionIsADuplicateAndOpensNothing() {
    open();
    marker(1, 0, 5);
    assertThat(tv1(2, 0, 0)).containsExactly("acked 2 duplicate");
    assertThat(rig.writer.openTransactions()).isZero();
  }

  @Test
  void aMarkerRefusesHeldBatchesOfTheOlderProtocolAndVoidsTheirVerification() {
    tv1(1, 0, 0);
    assertThat(marker(2, 0, 5))
        .containsExactly("refused 1 CONCURRENT_TRANSACTIONS", "write 2 at 0");
    assertThat(verified(5)).isEmpty();
    assertThat(tv1(3, 0, 0)).containsExactly("held 3", "verify epoch 0");
  }

  @Test
  void aMarkerVoidsAnUnusedVerification() {
    tv1(1, 0, 4);
    assertThat(verified(5)).containsExactly("refused 1 UNKNOWN_PRODUCER");
    marker(2, 0, 5);
    assertThat(tv1(3, 0, 0)).containsExactly("held 3", "verify epoch 0");
  }

  @Test
  void theNextTransactionsBatchWaitsForTheMarkerAndAsksAgain() {
    open();
    assertThat(tv2(1, 1, 0)).containsExactly("held 1", "verify epoch 1");
    CoordinatorQuery voided = rig.queries.getLast();
    assertThat(marker(2, 1, 5)).containsExactly("write 2 at 1", "held 1", "verify epoch 1");
    assertThat(rig.step(new WriterEvent.Verified(voided, 5))).isEmpty();
    assertThat(verified(6)).containsExactly("write 1 at 2");
    assertThat(marker(3, 2, 6)).containsExactly("write 3 at 3");
  }

  @Test
  void aBatchOfAHigherEpochNeverJoinsTheOpenTransaction() {
    open();
    tv2(1, 1, 0);
    assertThat(verified(6)).containsExactly("resolve", "refused 1 CONCURRENT_TRANSACTIONS");
    assertThat(resolved(new Resolution.Ongoing(6)))
        .containsExactly("orphan abort", "write 900 at 1");
  }

  @Test
  void anInheritedTransactionIsAnOrphanOnceAHigherEpochIsConfirmed() {
    inherit();
    tv2(1, 1, 0);
    assertThat(verified(6))
        .containsExactly("orphan abort", "refused 1 CONCURRENT_TRANSACTIONS", "write 900 at 1");
  }

  @Test
  void aTv2EpochStartsAtSequenceZero() {
    assertThat(tv2(1, 0, 1)).containsExactly("refused 1 OUT_OF_ORDER_SEQUENCE");
    open();
    marker(2, 1, 5);
    assertThat(tv2(3, 1, 1)).containsExactly("refused 3 OUT_OF_ORDER_SEQUENCE");
  }

  @Test
  void aNewProducersLaterBatchDoesNotPassOneThatWasNotVerified() {
    tv1(1, 0, 0);
    failed(TransactionError.COORDINATOR_NOT_AVAILABLE);
    tv1(2, 0, 1);
    assertThat(verified(5)).containsExactly("refused 2 OUT_OF_ORDER_SEQUENCE");
    assertThat(tv1(3, 0, 0)).containsExactly("write 3 at 0");
  }

  @Test
  void aVerificationCoversOnlyItsEpochAndTransactionalId() {
    rig.offer(
        1, new WriterEvent.AppendTransactional(1, transactional(PRODUCER, 0, 0), 0, "other", true));
    tv2(2, 0, 0);
    assertThat(failed(TransactionError.INVALID_PRODUCER_ID_MAPPING))
        .containsExactly("refused 1 INVALID_PRODUCER_ID_MAPPING", "held 2", "verify epoch 0");
    tv2(3, 1, 0);
    assertThat(failed(TransactionError.PRODUCER_FENCED))
        .containsExactly("refused 2 PRODUCER_FENCED", "held 3", "verify epoch 1");
  }

  @Test
  void refusesAPlainBatchInsideATransactionAndATransactionalOneWithoutAnId() {
    open();
    assertThat(plain(1, PRODUCER, 0, 1)).containsExactly("refused 1 INVALID_TXN_STATE");
    assertThat(plain(2, PRODUCER, 9, 0)).containsExactly("refused 2 INVALID_TXN_STATE");
    assertThat(rig.step(new WriterEvent.Append(3, transactional(8, 0, 0))))
        .containsExactly("refused 3 INVALID_TXN_STATE");
    assertThat(rig.step(new WriterEvent.Append(4, GateRig.marker(PRODUCER, 0, true))))
        .containsExactly("refused 4 INVALID_TXN_STATE");
    assertThat(
            rig.step(
                new WriterEvent.AppendTransactional(
                    5, GateRig.marker(PRODUCER, 0, true), 0, "id", true)))
        .containsExactly("refused 5 INVALID_REQUEST");
  }

  @Test
  void refusesAnOldMarkerThatMeetsTheNextTv1Transaction() {
    open();
    marker(1, 0, 5);
    tv1(2, 0, 1);
    verified(6);
    assertThat(marker(3, 0, 5)).containsExactly("resolve", "refused 3 INVALID_TXN_STATE");
    assertThat(resolved(new Resolution.Ongoing(6))).isEmpty();
    assertThat(marker(4, 0, 6)).containsExactly("write 4 at 3");
  }

  @Test
  void aDeposedWriterNeverAcknowledgesAMarker() {
    open();
    assertThat(marker(1, 1, 5)).containsExactly("write 1 at 1");
    assertThat(rig.step(new WriterEvent.Fenced())).containsExactly("unknown 1");
    assertThat(marker(2, 1, 5)).containsExactly("refused 2 NOT_WRITER");
  }

  @Test
  void acceptsARepeatedTv2Marker() {
    open();
    marker(1, 1, 5);
    assertThat(marker(2, 1, 5)).containsExactly("write 2 at 2");
    assertThat(rig.sync()).containsExactly("acked 1", "acked 2");
  }

  @Test
  void acknowledgesAMarkerOfAnOldEpochUnwrittenOnceTheNewerEpochIsCommitted() {
    plain(1, PRODUCER, 9, 0);
    assertThat(marker(2, 1, 5)).isEmpty();
    assertThat(rig.sync()).containsExactly("acked 1", "acked 2 duplicate");
    assertThat(rig.writer.endOffset()).isOne();
  }

  @Test
  void holdsTheMarkerOfAnInheritedTransactionUntilItKnowsTheNumber() {
    inherit();
    assertThat(tv1(1, 0, 1)).containsExactly("write 1 at 1");
    assertThat(marker(2, 0, 4)).containsExactly("held 2", "resolve");
    assertThat(marker(3, 0, 5)).containsExactly("held 3");
    assertThat(resolved(committed(0, 5)))
        .containsExactly("resolve", "refused 2 INVALID_TXN_STATE", "write 3 at 2");
  }

  @Test
  void asksAboutAnInheritedTransactionAtEveryTickUntilItIsAnswered() {
    inherit();
    assertThat(tick(0)).containsExactly("resolve");
    assertThat(tick(1)).isEmpty();
    marker(1, 0, 5);
    assertThat(failed(TransactionError.COORDINATOR_NOT_AVAILABLE))
        .containsExactly("refused 1 COORDINATOR_NOT_AVAILABLE");
    assertThat(tick(2)).containsExactly("resolve");
    assertThat(resolved(committed(1, 5))).containsExactly("own commit", "write 900 at 1");
  }

  @Test
  void asksAboutAnOpenTransactionEveryTenSecondsAndAbortsItWhenItIsUnknown() {
    open();
    assertThat(tick(100)).isEmpty();
    assertThat(tick(109)).isEmpty();
    assertThat(tick(110)).containsExactly("resolve");
    assertThat(resolved(new Resolution.Ongoing(5))).isEmpty();
    assertThat(tick(119)).isEmpty();
    assertThat(rig.writer.oldestTransaction(119 * SECOND))
        .isEqualTo(new OpenTransaction(PRODUCER, 0, 19 * SECOND));
    assertThat(tick(120)).containsExactly("resolve");
    assertThat(resolved(new Resolution.Unknown()))
        .containsExactly("orphan abort", "write 900 at 1");
    assertThat(rig.writer.oldestTransaction(0)).isNull();
  }

  @Test
  void dropsAnAnswerThatAMarkerHasOvertaken() {
    open();
    rig.step(new WriterEvent.ResolveRequested(PRODUCER));
    CoordinatorQuery overtaken = rig.queries.getLast();
    marker(1, 0, 5);
    tv1(2, 0, 1);
    verified(6);
    assertThat(rig.step(new WriterEvent.Resolved(overtaken, new Resolution.Unknown()))).isEmpty();
    assertThat(rig.writer.hasOpenTransaction(PRODUCER)).isTrue();
  }

  @Test
  void abortsAnOrphanOnceAndTakesNoMoreOfItsBatches() {
    open();
    rig.step(new WriterEvent.RollRequested("for the test"));
    tv1(1, 0, 1);
    for (int i = 0; i < 2; i++) {
      rig.step(new WriterEvent.ResolveRequested(PRODUCER));
      assertThat(resolved(new Resolution.Unknown())).containsExactly("orphan abort");
    }
    assertThat(rig.finishRoll())
        .containsExactly(
            "refused 1 INVALID_TXN_STATE", "write 900 at 1", "refused 901 INVALID_TXN_STATE");
  }

  @Test
  void ignoresTheAnswerToAnEarlierWritersRequest() {
    tv1(1, 0, 0);
    CoordinatorQuery earlier = rig.queries.getLast();
    rig.failOver();
    tv1(2, 0, 0);
    assertThat(rig.step(new WriterEvent.Verified(earlier, 5))).isEmpty();
  }

  @Test
  void numbersVerificationsAndHeldBatchesPassThroughARoll() {
    open();
    batch(1, 8, 0, 0, true);
    rig.step(new WriterEvent.RollRequested("for the test"));
    batch(2, 8, 0, 1, true);
    marker(3, 0, 5);
    assertThat(verified(1)).isEmpty();
    assertThat(rig.finishRoll()).containsExactly("write 1 at 1", "write 2 at 2", "write 3 at 3");
  }

  @Test
  void heldBatchesKeepTheirOrderWhenARollIsCalledOff() {
    plain(9, 8, 0, 0);
    tv2(1, 0, 0);
    rig.step(new WriterEvent.RollRequested("for the test"));
    tv2(2, 0, 1);
    assertThat(rig.step(new WriterEvent.MetadataAnswers(false)))
        .containsExactly("held 1", "held 2");
    assertThat(verified(5)).containsExactly("write 1 at 1", "write 2 at 2");
  }

  @Test
  void refusesHeldRequestsWhenTheWriterEnds() {
    inherit();
    marker(1, 1, 5);
    tv2(2, 1, 0);
    assertThat(rig.step(new WriterEvent.Fenced()))
        .containsExactly("refused 1 NOT_WRITER", "refused 2 NOT_WRITER");
    assertThat(rig.step(new WriterEvent.TransactionTick(0))).isEmpty();
    assertThat(rig.writer.openRequests()).isZero();
  }

  @Test
  void boundsHeldBatchesByAQuarterOfTheQueue() {
    rig = new GateRig(new WriterSettings(10, 10_000, 10, 8L * Batches.SIZE_BYTES));
    tv2(1, 0, 0);
    tv2(2, 0, 1);
    assertThat(tv2(3, 0, 2)).containsExactly("refused 3 OVERLOADED");
    assertThat(batch(4, 8, 0, 0, true)).containsExactly("refused 4 OVERLOADED");
    assertThat(rig.step(new WriterEvent.AppendWithoutSpace(5, transactional(PRODUCER, 0, 2))))
        .containsExactly("refused 5 NO_SPACE");
    assertThat(verified(5)).containsExactly("write 1 at 0", "write 2 at 1");
  }

  @Test
  void aMarkerPassesTheLimitsOfBatches() {
    rig = new GateRig(new WriterSettings(1, 1, 1, 1));
    open();
    tv1(1, 0, 1);
    assertThat(tv1(2, 0, 2)).containsExactly("refused 2 OVERLOADED");
    assertThat(marker(3, 0, 5)).containsExactly("write 3 at 2");
    rig.step(new WriterEvent.RollRequested("for the test"));
    plain(4, 8, 0, 0);
    assertThat(plain(5, 8, 0, 1)).containsExactly("refused 5 OVERLOADED");
    assertThat(marker(6, 0, 5)).isEmpty();
  }

  @Test
  void refusesANewTransactionAtTheLimitOfOpenOnes() {
    open();
    for (int i = 1; i < TransactionGate.OPEN_MAX; i++) {
      batch(1, 100 + i, 0, 0, true);
      verified(0);
      rig.sync();
    }
    assertThat(batch(2, 8, 0, 0, true)).containsExactly("refused 2 CONCURRENT_TRANSACTIONS");
    assertThat(rig.notVerifiedReason).endsWith(" (open transactions per partition)");
    assertThat(tv1(3, 0, 1)).containsExactly("write 3 at 10000");
    marker(4, 0, 5);
    assertThat(batch(5, 8, 0, 0, true)).containsExactly("held 5", "verify epoch 0");
  }
}
