package io.floe.consensus.transaction;

import static io.floe.consensus.transaction.CoordinatorRig.A;
import static io.floe.consensus.transaction.CoordinatorRig.B;
import static io.floe.consensus.transaction.CoordinatorRig.ID;
import static io.floe.consensus.transaction.CoordinatorRig.INDEX;
import static io.floe.consensus.transaction.CoordinatorRig.add;
import static io.floe.consensus.transaction.CoordinatorRig.atEpoch;
import static io.floe.consensus.transaction.CoordinatorRig.end;
import static io.floe.consensus.transaction.CoordinatorRig.errorOf;
import static io.floe.consensus.transaction.CoordinatorRig.identityOf;
import static io.floe.consensus.transaction.CoordinatorRig.init;
import static io.floe.consensus.transaction.CoordinatorRig.initOf;
import static io.floe.consensus.transaction.CoordinatorRig.olderEnd;
import static io.floe.consensus.transaction.CoordinatorRig.partition;
import static io.floe.consensus.transaction.CoordinatorRig.verify;
import static io.floe.consensus.transaction.CoordinatorRig.write;
import static io.floe.model.transaction.TransactionError.CONCURRENT_TRANSACTIONS;
import static io.floe.model.transaction.TransactionError.COORDINATOR_LOAD_IN_PROGRESS;
import static io.floe.model.transaction.TransactionError.INVALID_PRODUCER_ID_MAPPING;
import static io.floe.model.transaction.TransactionError.INVALID_REQUEST;
import static io.floe.model.transaction.TransactionError.INVALID_TRANSACTION_TIMEOUT;
import static io.floe.model.transaction.TransactionError.INVALID_TXN_STATE;
import static io.floe.model.transaction.TransactionError.POLICY_VIOLATION;
import static io.floe.model.transaction.TransactionError.PRODUCER_FENCED;
import static io.floe.model.transaction.TransactionError.STALE_CONNECTION;
import static io.floe.model.transaction.TransactionError.UNKNOWN_TOPIC_OR_PARTITION;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.consensus.transaction.CoordinatorRig.Sent;
import io.floe.model.transaction.Marker;
import io.floe.model.transaction.ProducerIdentity;
import io.floe.model.transaction.Resolution;
import io.floe.model.transaction.TransactionState;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Each request in each state, with its retries and limits.
class TransactionRequestsTest {
  private final CoordinatorRig rig = new CoordinatorRig();

  @Test
  void producerIdNamesItsCoordinatorAndIsNoIdempotentId() {
    long id = rig.identity(init(null)).id();
    assertThat(Coordinators.partitionOf(id)).isEqualTo(INDEX);
    assertThat(id).isBetween(1L << 52, (1L << 53) - 1);
    assertThat(rig.identity(initOf("other")).id()).isNotEqualTo(id);
    long highest =
        Coordinators.producerId(
            Coordinators.PARTITIONS_MAX - 1, Coordinators.firstSequence(Integer.MAX_VALUE));
    assertThat(Coordinators.partitionOf(highest)).isEqualTo(Coordinators.PARTITIONS_MAX - 1);
    for (long other : new long[] {-1, 0, (1L << 52) - 1, 1L << 53, Long.MAX_VALUE}) {
      assertThat(Coordinators.partitionOf(other)).isEqualTo(-1);
    }
    assertThat("polygenelubricants".hashCode()).isEqualTo(Integer.MIN_VALUE);
    assertThat(Coordinators.partitionOf("polygenelubricants", 7)).isZero();
  }

  @Test
  void newProducerAbortsTheOpenTransactionAndFencesTheOldProducer() {
    ProducerIdentity zombie = rig.begin(A);
    long call = rig.send(init(null));
    rig.commit();
    assertThat(rig.answerTo(call)).isNull();
    assertThat(rig.markers)
        .containsExactly(new Sent(A, new Marker(atEpoch(zombie, 1), 1, false, rig.epoch)));
    assertThat(rig.refusal(end(zombie, false))).isEqualTo(PRODUCER_FENCED);
    rig.commitMarkers();
    assertThat(identityOf(rig.answerTo(call))).isEqualTo(atEpoch(zombie, 2));
    assertThat(rig.outcomes).containsExactly(TransactionOutcome.FENCED);
    for (TransactionRequest request :
        List.of(
            init(zombie),
            add(zombie, A),
            write(zombie, A),
            verify(zombie, A),
            end(zombie, true),
            olderEnd(zombie, true))) {
      assertThat(rig.refusal(request)).as("%s", request).isEqualTo(PRODUCER_FENCED);
    }
  }

  @Test
  void zombieCannotAbortItsSuccessorsTransactionByInitializing() {
    ProducerIdentity zombie = rig.identity(init(null));
    rig.begin(A);
    assertThat(rig.refusal(init(zombie))).isEqualTo(PRODUCER_FENCED);
    assertThat(rig.state()).isEqualTo(TransactionState.ONGOING);
  }

  @Test
  void repeatedEpochBumpGetsTheSameEpochAfterAFailover() {
    ProducerIdentity first = rig.identity(init(null));
    assertThat(rig.identity(init(first))).isEqualTo(atEpoch(first, 1));
    rig.failOver();
    assertThat(rig.identity(init(first))).isEqualTo(atEpoch(first, 1));
    assertThat(rig.refusal(end(first, false))).isEqualTo(PRODUCER_FENCED);
  }

  @Test
  void epochBumpNeverHandsOutTheEpochOfItsAbort() {
    ProducerIdentity producer = rig.begin(A);
    long call = rig.send(init(producer));
    rig.commit();
    rig.commitMarkers();
    assertThat(identityOf(rig.answerTo(call))).isEqualTo(atEpoch(producer, 2));
    assertThat(rig.identity(init(producer))).isEqualTo(atEpoch(producer, 2));
  }

  @Test
  void endBumpsTheEpochAndIsRecognizedWhenRepeated() {
    ProducerIdentity producer = rig.begin(A);
    ProducerIdentity next = atEpoch(producer, 1);
    assertThat(rig.identity(end(producer, true))).isEqualTo(next);
    assertThat(rig.identity(end(producer, true))).isEqualTo(next);
    assertThat(rig.refusal(end(producer, false))).isEqualTo(INVALID_TXN_STATE);
    rig.commitMarkers();
    rig.failOver();
    assertThat(rig.identity(end(producer, true))).isEqualTo(next);
    assertThat(rig.refusal(end(producer, false))).isEqualTo(INVALID_TXN_STATE);
    assertThat(rig.refusal(end(next, true))).isEqualTo(INVALID_TXN_STATE);
    assertThat(rig.outcomes).containsExactly(TransactionOutcome.COMMITTED);
  }

  @Test
  void delayedEndDoesNotEndTheNextTransaction() {
    ProducerIdentity producer = rig.begin(A);
    ProducerIdentity next = rig.identity(end(producer, true));
    rig.commitMarkers();
    assertThat(rig.ask(write(next, A))).isEqualTo(new TransactionAnswer.Included(2));
    assertThat(rig.refusal(end(producer, true))).isEqualTo(PRODUCER_FENCED);
    assertThat(rig.state()).isEqualTo(TransactionState.ONGOING);
  }

  @Test
  void abortWithoutPartitionsFencesAWriteThatIsUnderWay() {
    ProducerIdentity producer = rig.identity(init(null));
    assertThat(rig.refusal(end(producer, true))).isEqualTo(INVALID_TXN_STATE);
    assertThat(rig.identity(end(producer, false))).isEqualTo(atEpoch(producer, 1));
    assertThat(rig.state()).isEqualTo(TransactionState.COMPLETE_ABORT);
    assertThat(rig.refusal(write(producer, A))).isEqualTo(PRODUCER_FENCED);
  }

  @Test
  void abortWithoutPartitionsLeavesThePreviousCommitAlone() {
    ProducerIdentity next = rig.identity(end(rig.begin(A), true));
    long call = rig.send(end(next, false));
    rig.commit();
    assertThat(rig.state()).isEqualTo(TransactionState.PREPARE_COMMIT);
    rig.commitMarkers();
    assertThat(identityOf(rig.answerTo(call))).isEqualTo(atEpoch(next, 2));
  }

  @Test
  void olderProtocolKeepsItsEpochAndNumbersItsTransactions() {
    ProducerIdentity producer = rig.identity(init(null));
    assertThat(rig.refusal(olderEnd(producer, false))).isEqualTo(INVALID_TXN_STATE);
    for (int number = 1; number <= 3; number++) {
      boolean isCommit = number != 2;
      rig.ask(add(producer, A));
      assertThat(rig.ask(verify(producer, A))).isEqualTo(new TransactionAnswer.Included(number));
      assertThat(rig.identity(olderEnd(producer, isCommit))).isEqualTo(producer);
      assertThat(rig.markers)
          .containsExactly(new Sent(A, new Marker(producer, number, isCommit, rig.epoch)));
      rig.commitMarkers();
      rig.failOver();
      assertThat(rig.identity(olderEnd(producer, isCommit))).isEqualTo(producer);
      assertThat(rig.refusal(olderEnd(producer, !isCommit))).isEqualTo(INVALID_TXN_STATE);
    }
  }

  @Test
  void olderProtocolIsVerifiedOnlyForAddedPartitionsOfAnOngoingTransaction() {
    ProducerIdentity producer = rig.begin(A);
    assertThat(rig.refusal(verify(producer, B))).isEqualTo(INVALID_TXN_STATE);
    rig.identity(olderEnd(producer, false));
    assertThat(rig.refusal(verify(producer, A))).isEqualTo(INVALID_TXN_STATE);
    rig.commitMarkers();
    assertThat(rig.refusal(verify(producer, A))).isEqualTo(INVALID_TXN_STATE);
  }

  @Test
  void anyConnectionMayEndTheFirstTransactionOfAnEpoch() {
    for (int epoch = 0; epoch < 2; epoch++) {
      ProducerIdentity producer = rig.identity(init(null));
      rig.ask(new TransactionRequest.Add(ID, producer, 8, List.of(A)));
      assertThat(rig.identity(new TransactionRequest.End(ID, producer, 7, true, false)))
          .isEqualTo(producer);
      rig.commitMarkers();
    }
  }

  private ProducerIdentity producerAfterOneTransaction() {
    ProducerIdentity producer = rig.begin(A);
    rig.identity(olderEnd(producer, true));
    rig.commitMarkers();
    return producer;
  }

  @Test
  void olderProtocolsEndFromAnOlderConnectionIsRefused() {
    ProducerIdentity producer = producerAfterOneTransaction();
    rig.ask(new TransactionRequest.Add(ID, producer, 8, List.of(A)));
    rig.ask(new TransactionRequest.Add(ID, producer, 9, List.of(B)));
    assertThat(rig.refusal(new TransactionRequest.End(ID, producer, 7, true, false)))
        .isEqualTo(STALE_CONNECTION);
    assertThat(rig.identity(new TransactionRequest.End(ID, producer, 8, true, false)))
        .isEqualTo(producer);
  }

  @Test
  void connectionsOfAnotherCoordinatorAreNotCompared() {
    ProducerIdentity producer = producerAfterOneTransaction();
    rig.ask(new TransactionRequest.Add(ID, producer, 8, List.of(A)));
    rig.failOver();
    assertThat(rig.identity(new TransactionRequest.End(ID, producer, 1, true, false)))
        .isEqualTo(producer);
  }

  @Test
  void exhaustedEpochChangesTheProducerIdAndMarkersKeepTheOldOne() {
    CoordinatorRig small = new CoordinatorRig(2, 1, 10);
    small.identity(init(null));
    ProducerIdentity last = small.begin(A);
    assertThat(last.epoch()).isEqualTo((short) 1);
    ProducerIdentity next = small.identity(end(last, true));
    assertThat(next.id()).isNotEqualTo(last.id());
    assertThat(next.epoch()).isZero();

    small.failOver();
    Marker marker = new Marker(atEpoch(last, 2), 1, true, small.epoch);
    assertThat(small.markers).containsExactly(new Sent(A, marker));
    assertThat(small.resolve(last.id(), A)).isEqualTo(new Resolution.Decided(marker));
    assertThat(small.resolve(next.id(), A)).isEqualTo(new Resolution.Unknown());
    small.commitMarkers();
    assertThat(small.state()).isEqualTo(TransactionState.COMPLETE_COMMIT);
    assertThat(small.identity(end(last, true))).isEqualTo(next);
    assertThat(small.refusal(write(last, A))).isEqualTo(PRODUCER_FENCED);
    assertThat(small.refusal(write(atEpoch(last, 2), A))).isEqualTo(PRODUCER_FENCED);
  }

  @Test
  void repeatedEpochBumpGetsTheSameNewProducerId() {
    CoordinatorRig small = new CoordinatorRig(1, 1, 10);
    ProducerIdentity last = small.identity(init(null));
    ProducerIdentity next = small.identity(init(last));
    assertThat(next.id()).isNotEqualTo(last.id());
    assertThat(small.identity(init(last))).isEqualTo(next);
  }

  @Test
  void unknownIdAndForeignProducerIdAreRefused() {
    ProducerIdentity foreign = new ProducerIdentity(7, (short) 0);
    assertThat(rig.refusal(write(foreign, A))).isEqualTo(INVALID_PRODUCER_ID_MAPPING);
    rig.begin(A);
    assertThat(rig.refusal(end(foreign, true))).isEqualTo(INVALID_PRODUCER_ID_MAPPING);
    assertThat(rig.refusal(add(new ProducerIdentity(-1, (short) -1), A)))
        .isEqualTo(INVALID_PRODUCER_ID_MAPPING);
    assertThat(rig.refusal(init(foreign))).isEqualTo(PRODUCER_FENCED);
  }

  @Test
  void resolutionFollowsTheTransaction() {
    ProducerIdentity producer = rig.begin(A);
    assertThat(rig.resolve(producer.id(), A)).isEqualTo(new Resolution.Ongoing(1));
    assertThat(rig.resolve(producer.id(), B)).isEqualTo(new Resolution.Unknown());
    assertThat(rig.resolve(producer.id() + 1, A)).isEqualTo(new Resolution.Unknown());
    rig.identity(end(producer, true));
    assertThat(rig.resolve(producer.id(), A))
        .isEqualTo(new Resolution.Decided(rig.markers.getFirst().marker()));
    rig.commitMarkers();
    assertThat(rig.resolve(producer.id(), A)).isEqualTo(new Resolution.Unknown());
  }

  @Test
  void timeoutAndIdMustBeWithinTheirLimits() {
    for (int timeout : new int[] {-1, 0, 900_001}) {
      assertThat(rig.refusal(new TransactionRequest.Init(ID, timeout, null)))
          .isEqualTo(INVALID_TRANSACTION_TIMEOUT);
    }
    for (String id : List.of("", "é".repeat(51), "half\uD800")) {
      assertThat(rig.refusal(initOf(id))).isEqualTo(INVALID_REQUEST);
    }
    assertThat(rig.core.listAfter("")).isEmpty();
    rig.identity(new TransactionRequest.Init("é".repeat(50), 900_000, null));
  }

  @Test
  void limitOfOpenTransactionsRefusesOnlyNewOnesAndRetriably() {
    CoordinatorRig small = new CoordinatorRig(100, 1 << 20, 2);
    ProducerIdentity producer = small.begin(A);
    TransactionRequest other =
        new TransactionRequest.Verify("other", small.identity(initOf("other")), A, true);
    assertThat(small.refusal(other)).isEqualTo(CONCURRENT_TRANSACTIONS);
    assertThat(small.ask(add(producer, B))).isEqualTo(new TransactionAnswer.Included(1));
    small.identity(end(producer, true));
    small.commitMarkers();
    assertThat(small.ask(other)).isEqualTo(new TransactionAnswer.Included(1));
  }

  @Test
  void refusedAddAddsNoneOfItsPartitions() {
    ProducerIdentity producer = rig.begin(A, B);
    assertThat(rig.refusal(add(producer, partition(3, 0), partition(3, 1))))
        .isEqualTo(POLICY_VIOLATION);
    rig.missing.add(partition(4, 0));
    assertThat(rig.refusal(write(producer, partition(4, 0)))).isEqualTo(UNKNOWN_TOPIC_OR_PARTITION);
    assertThat(rig.core.describe(ID).orElseThrow().partitions()).containsExactly(A, B);
  }

  @Test
  void limitOfWaitingRequestsRefusesAtOnceAndRetriably() {
    CoordinatorRig small = new CoordinatorRig(100, 1 << 20, 2);
    small.send(init(null));
    small.send(init(null));
    assertThat(errorOf(small.answerTo(small.send(init(null)))))
        .isEqualTo(COORDINATOR_LOAD_IN_PROGRESS);
    small.commit();
    assertThat(small.identity(init(null)).epoch()).isEqualTo((short) 2);
  }
}
