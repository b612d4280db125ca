package io.floe.model.share;

import static io.floe.model.share.Acknowledgement.Type.ACCEPT;
import static io.floe.model.share.Acknowledgement.Type.REJECT;
import static io.floe.model.share.Acknowledgement.Type.RELEASE;
import static io.floe.model.share.Acknowledgement.Type.RENEW;
import static io.floe.model.share.TestPartition.A;
import static io.floe.model.share.TestPartition.B;
import static io.floe.model.share.TestPartition.LOCK_MILLIS;
import static io.floe.model.share.TestPartition.available;
import static io.floe.model.share.TestPartition.configs;
import static io.floe.model.share.TestPartition.finished;
import static io.floe.model.share.TestPartition.state;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.entry;

import java.util.Arrays;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/// Acquisition, locks, acknowledgements and writes of a [SharePartitionCore].
class ShareLocksTest {
  @Test
  void locksEachRecordForOneMember() {
    TestPartition partition = configs().over("-----");

    assertThat(partition.fetchRanges(A, 2)).containsExactly(new AcquiredRange(0, 1, 1));
    assertThat(partition.core.eligibleCount(10)).isEqualTo(3);
    assertThat(partition.core.eligibleCount(2)).isEqualTo(2);
    assertThat(partition.fetch(B)).containsExactly(2L, 3L, 4L);
    assertThat(partition.fetch(A)).isEmpty();
    assertThat(partition.core.eligibleCount(10)).isZero();
  }

  @Test
  void aRequestForNoRecordsAcquiresNone() {
    TestPartition partition = configs().over("--");

    assertThat(partition.fetch(A, 0)).isEmpty();
    assertThat(partition.fetch(A)).containsExactly(0L, 1L);
  }

  @Test
  void aSessionAcquiresOnlyAfterAWriteThatBeganAfterItJoined() {
    TestPartition partition = configs().over("--");
    LockOwner late = new LockOwner(3, "late");
    partition.fetch(A, 1);
    partition.acknowledge(A, ACCEPT, 0);
    assertThat(partition.core.beginWrite()).isNotNull();
    assertThat(partition.fetch(late)).isEmpty();

    partition.core.join(late);
    partition.core.writeCommitted();
    assertThat(partition.fetch(late)).isEmpty();

    partition.commit();
    assertThat(partition.fetch(late)).containsExactly(1L);
  }

  @Test
  void aSessionThatIsVerifiedAgainKeepsItsLocksButWaitsForAWrite() {
    TestPartition partition = configs().over("--");
    partition.fetch(A, 1);

    partition.core.verifyAgain(A);
    assertThat(partition.fetch(A)).isEmpty();
    partition.acknowledge(A, RENEW, 0);
    partition.commit();
    assertThat(partition.fetch(A)).containsExactly(1L);
  }

  @Test
  void completesABatchOnlyIfAskedTo() {
    TestPartition partition = configs().over(Batches.of(0, "---"), Batches.of(3, "---"));

    assertThat(partition.settle(partition.read(A, 1, true, 1 << 20)))
        .containsExactly(new AcquiredRange(0, 2, 1));
    assertThat(partition.fetch(A, 1)).containsExactly(3L);
  }

  @Test
  void aBatchStillEndsAfterItsLastRecordIsFinished() {
    TestPartition partition = configs().over(Batches.of(0, "---"), Batches.of(3, "---"));
    partition.fetch(A, 3);
    partition.acknowledge(A, RELEASE, 0, 1);
    partition.acknowledge(A, ACCEPT, 2);
    partition.commit();

    assertThat(partition.settle(partition.read(A, 1, true, 1 << 20)))
        .containsExactly(new AcquiredRange(0, 1, 2));
  }

  @Test
  void confirmsOnlyWhatIsCommittedAndMergesWhatArrivesDuringAWrite() {
    TestPartition partition = configs().over("----");
    SharePartitionCore core = partition.core;
    partition.fetch(A);
    long first = partition.acknowledge(A, ACCEPT, 0);
    assertThat(core.beginWrite()).isEqualTo(state(1));
    long second = partition.acknowledge(A, REJECT, 3);
    assertThat(partition.acknowledge(A, RELEASE, 1)).isEqualTo(second);

    assertThat(core.beginWrite()).isNull();
    assertThat(core.isCommitted(first)).isFalse();
    core.writeCommitted();
    assertThat(core.isCommitted(first)).isTrue();
    assertThat(core.isCommitted(second)).isFalse();

    assertThat(partition.commit()).isEqualTo(state(1, available(1, 1, 1), finished(3, 3)));
    assertThat(core.isCommitted(second)).isTrue();
    assertThat(core.beginWrite()).isNull();
    assertThat(partition.counts)
        .containsOnly(
            entry(ShareOutcome.ACCEPTED, 1L),
            entry(ShareOutcome.RELEASED, 1L),
            entry(ShareOutcome.REJECTED, 1L));
  }

  @Test
  void repeatsAWriteWithAnUnknownOutcome() {
    TestPartition partition = configs().over("--");
    partition.fetch(A);
    long write = partition.acknowledge(A, ACCEPT, 1);
    ShareState lost = partition.core.beginWrite();

    partition.core.writeFailed();
    assertThat(partition.core.isCommitted(write)).isFalse();
    assertThat(partition.commit()).isEqualTo(lost).isEqualTo(state(0, finished(1, 1)));
    assertThat(partition.core.isCommitted(write)).isTrue();
  }

  static Stream<Arguments> refusedAcknowledgements() {
    Class<?> malformed = AcknowledgeResult.Malformed.class;
    Class<?> notHeld = AcknowledgeResult.NotHeld.class;
    return Stream.of(
        Arguments.of("overlapping", malformed, new long[] {0, 2, 1, 2}),
        Arguments.of("sharing one offset", notHeld, new long[] {0, 1, 1, 2}),
        Arguments.of("descending", malformed, new long[] {2, 2, 0, 0}),
        Arguments.of("reversed", malformed, new long[] {0, 0, 2, 1}),
        Arguments.of("negative", malformed, new long[] {-1, 0}),
        Arguments.of("huge", malformed, new long[] {0, Long.MAX_VALUE}),
        Arguments.of("all numbers", malformed, new long[] {Long.MIN_VALUE, Long.MAX_VALUE}),
        Arguments.of("never delivered", malformed, new long[] {0, 0, 7, 7}),
        Arguments.of("another member's", notHeld, new long[] {0, 0, 6, 6}),
        Arguments.of("finished", notHeld, new long[] {0, 3}),
        Arguments.of("released", notHeld, new long[] {0, 2, 4, 4}),
        Arguments.of("partly another member's", notHeld, new long[] {5, 6}));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("refusedAcknowledgements")
  void aRefusedAcknowledgementChangesNothing(String name, Class<?> refusal, long[] bounds) {
    for (Acknowledgement.Type type : Acknowledgement.Type.values()) {
      TestPartition partition = configs().over("--------");
      partition.fetch(A, 6);
      partition.fetch(B, 1);
      partition.acknowledge(A, ACCEPT, 3);
      partition.acknowledge(A, RELEASE, 4);
      partition.commit();
      partition.pass(LOCK_MILLIS - 1);
      partition.counts.clear();
      ShareStatus before = partition.status();
      Acknowledgement[] all = new Acknowledgement[bounds.length / 2];
      Arrays.setAll(all, i -> new Acknowledgement(bounds[2 * i], bounds[2 * i + 1], type));

      assertThat(partition.tryAcknowledge(A, all)).as(name).isInstanceOf(refusal);
      assertThat(partition.status()).isEqualTo(before);
      assertThat(partition.core.beginWrite()).isNull();
      assertThat(partition.counts).isEmpty();
      partition.pass(1);
      assertThat(partition.status().acquired()).as("no lock was renewed").isZero();
    }
  }

  @Test
  void aHugeAcknowledgementOfAnEmptyPartitionIsRefusedAtOnce() {
    assertThat(configs().over().tryAcknowledge(A, new Acknowledgement(0, Long.MAX_VALUE, ACCEPT)))
        .isInstanceOf(AcknowledgeResult.NotHeld.class);
  }

  @Test
  void anotherSessionWithTheSameMemberIdHoldsNoLock() {
    TestPartition partition = configs().over("-");
    partition.fetch(A);

    assertThat(partition.tryAcknowledge(new LockOwner(9, "a"), new Acknowledgement(0, 0, ACCEPT)))
        .isInstanceOf(AcknowledgeResult.NotHeld.class);
  }

  @Test
  void ignoresAcknowledgementsBelowTheCommittedStartOffsetOnly() {
    TestPartition partition = configs().over("---");
    partition.fetch(A);
    partition.acknowledge(A, ACCEPT, 0);
    assertThat(partition.tryAcknowledge(B, new Acknowledgement(0, 0, ACCEPT)))
        .isInstanceOf(AcknowledgeResult.NotHeld.class);
    partition.commit();

    assertThat(partition.core.isCommitted(partition.acknowledge(B, RELEASE, 0))).isTrue();
    assertThat(partition.core.beginWrite()).isNull();
    partition.acknowledge(A, ACCEPT, 0, 1);
    assertThat(partition.commit()).isEqualTo(state(2));
    assertThat(partition.counts).containsOnly(entry(ShareOutcome.ACCEPTED, 2L));
  }

  @Test
  void anExpiredLockPassesToAnotherMember() {
    TestPartition partition = configs().over("-");
    partition.fetch(A);
    assertThat(partition.core.nextDeadlineMillis()).isEqualTo(LOCK_MILLIS);
    partition.pass(LOCK_MILLIS - 1);
    assertThat(partition.fetch(B)).isEmpty();

    partition.pass(1);
    assertThat(partition.core.nextDeadlineMillis()).isEqualTo(SharePartitionCore.NEVER);
    assertThat(partition.fetchRanges(B, 1)).containsExactly(new AcquiredRange(0, 0, 2));
    assertThat(partition.tryAcknowledge(A, new Acknowledgement(0, 0, ACCEPT)))
        .isInstanceOf(AcknowledgeResult.NotHeld.class);
    assertThat(partition.commit()).isEqualTo(state(0, available(0, 0, 1)));
    assertThat(partition.counts).containsOnly(entry(ShareOutcome.TIMED_OUT, 1L));
  }

  @Test
  void aRenewalRestartsTheLockWithoutAWrite() {
    TestPartition partition = configs().over("--");
    partition.fetch(A);
    partition.pass(LOCK_MILLIS - 1);

    assertThat(partition.core.isCommitted(partition.acknowledge(A, RENEW, 0))).isTrue();
    assertThat(partition.core.beginWrite()).isNull();
    partition.pass(LOCK_MILLIS - 1);
    assertThat(partition.fetch(B)).containsExactly(1L);
    partition.pass(1);
    assertThat(partition.fetch(B)).containsExactly(0L);
  }

  @Test
  void refusesARenewalThatTheGroupForbids() {
    TestPartition partition = configs().withoutRenewal().over("--");
    partition.fetch(A);

    assertThat(
            partition.tryAcknowledge(
                A, new Acknowledgement(0, 0, ACCEPT), new Acknowledgement(1, 1, RENEW)))
        .isInstanceOf(AcknowledgeResult.NotHeld.class);
    assertThat(partition.status().acquired()).isEqualTo(2);
  }

  @Test
  void theEndOfASessionReleasesItsRecords() {
    TestPartition partition = configs().over("--");
    partition.fetch(A, 1);
    partition.fetch(B, 1);

    partition.core.leave(A, 0);
    assertThat(partition.fetch(A)).isEmpty();
    assertThat(partition.fetchRanges(B, 9)).containsExactly(new AcquiredRange(0, 0, 2));

    partition.core.leave(B, 0);
    assertThat(partition.core.isIdle()).isFalse();
    assertThat(partition.core.beginWrite())
        .isEqualTo(state(0, available(0, 0, 2), available(1, 1, 1)));
    assertThat(partition.core.isIdle()).isFalse();
    partition.core.writeCommitted();
    assertThat(partition.core.isIdle()).isTrue();
  }

  @Test
  void sendsNothingUnlessTheLeaderIsConfirmed() {
    TestPartition partition = configs().over("--");

    assertThat(partition.core.settle(partition.read(A, 9, false, 1 << 20), false, 0)).isEmpty();
    assertThat(partition.fetchRanges(B, 9)).containsExactly(new AcquiredRange(0, 1, 1));
  }

  @Test
  void recordsBeyondTheByteLimitStayAvailable() {
    TestPartition partition = configs().over(Batches.of(0, "--"), Batches.of(2, "--"));

    assertThat(partition.settle(partition.read(A, 9, false, 1)))
        .containsExactly(new AcquiredRange(0, 1, 1));
    assertThat(partition.fetchRanges(B, 9)).containsExactly(new AcquiredRange(2, 3, 1));
  }

  @Test
  void aLockStartsWhenTheRecordIsSent() {
    TestPartition partition = configs().over("-");
    Delivery delivery = partition.read(A, 1, false, 1 << 20);
    partition.pass(LOCK_MILLIS - 1);
    assertThat(partition.tryAcknowledge(A, new Acknowledgement(0, 0, ACCEPT)))
        .isInstanceOf(AcknowledgeResult.NotHeld.class);

    assertThat(partition.settle(delivery)).hasSize(1);
    partition.pass(LOCK_MILLIS - 1);
    assertThat(partition.fetch(B)).isEmpty();
  }

  @Test
  void aReadThatOutlastsItsLockOrItsSessionIsNoDelivery() {
    TestPartition partition = configs().deliveriesMax(1).over("-");
    Delivery slow = partition.read(A, 1, false, 1 << 20);
    partition.pass(LOCK_MILLIS);
    assertThat(partition.settle(slow)).isEmpty();
    Delivery abandoned = partition.read(A, 1, false, 1 << 20);
    partition.core.leave(A, partition.nowMillis);

    assertThat(partition.fetchRanges(B, 1)).containsExactly(new AcquiredRange(0, 0, 1));
    assertThat(partition.settle(abandoned)).isEmpty();
    assertThat(partition.counts).isEmpty();
  }

  @Test
  void aLateReadDoesNotUnlockWhatALaterOneHasSent() {
    TestPartition partition = configs().over("-");
    Delivery slow = partition.read(A, 1, false, 1 << 20);
    partition.pass(LOCK_MILLIS);
    assertThat(partition.fetch(A)).containsExactly(0L);

    assertThat(partition.settle(slow)).isEmpty();
    assertThat(partition.fetch(B)).isEmpty();
  }

  @Test
  void aReturnedRecordIsAvailableAtOnceWithAllItsDeliveries() {
    TestPartition partition = configs().deliveriesMax(1).backoff(9, 9).over("--");
    partition.fetch(A);

    assertThat(partition.acknowledge(A, Acknowledgement.Type.RETURN, 0, 1)).isZero();
    assertThat(partition.fetchRanges(B, 9)).containsExactly(new AcquiredRange(0, 1, 1));
    assertThat(partition.counts).isEmpty();
  }

  @Test
  void aMemberThatAcceptsAllItHandsOnUsesUpNoDelivery() {
    TestPartition partition = configs().deliveriesMax(1).over("--");
    LockOwner tool = new LockOwner(3, "tool", true);
    partition.core.join(tool);
    partition.commit();
    assertThat(partition.fetch(tool)).hasSize(2);
    partition.pass(LOCK_MILLIS);
    assertThat(partition.fetch(tool)).hasSize(2);
    partition.core.leave(tool, partition.nowMillis);

    assertThat(partition.fetchRanges(B, 9)).containsExactly(new AcquiredRange(0, 1, 1));
  }

  @Test
  void releasedRecordsReturnTogetherForTheirLastDelivery() {
    TestPartition partition = configs().deliveriesMax(2).over("----");
    partition.fetch(A, 3);
    partition.acknowledge(A, RELEASE, 0, 2);

    assertThat(partition.fetchRanges(B, 9))
        .containsExactly(new AcquiredRange(0, 2, 2), new AcquiredRange(3, 3, 1));
  }

  @Test
  void isolatesALastDeliveryAfterASessionHasEndedOrALoad() {
    TestPartition partition = configs().deliveriesMax(2).over("--");
    partition.fetch(A);
    partition.core.leave(A, 0);
    assertThat(partition.fetch(B)).containsExactly(0L);

    partition.commit();
    partition.reload();
    assertThat(partition.fetch(B)).containsExactly(0L);
  }

  @Test
  void recordsThatAnyoneCouldAcquireAreNotHeldUp() {
    TestPartition partition = configs().over("--");
    partition.fetch(A, 1);

    assertThat(partition.core.isHeldUpBy(A)).isFalse();
  }

  @Test
  void makesLastDeliveriesSinglyAfterAnExpiryAndThenGivesUp() {
    TestPartition partition = configs().deliveriesMax(2).over("-----");
    partition.fetch(A, 3);
    partition.pass(LOCK_MILLIS);

    assertThat(partition.settle(partition.read(A, 9, true, 1 << 20)))
        .containsExactly(new AcquiredRange(0, 0, 2));
    assertThat(partition.fetch(B)).containsExactly(1L);
    assertThat(partition.fetch(B)).containsExactly(2L);
    assertThat(partition.fetch(B)).containsExactly(3L, 4L);
    partition.core.leave(A, 0);
    partition.acknowledge(B, RELEASE, 1);

    assertThat(partition.fetch(B)).isEmpty();
    assertThat(partition.commit().startOffset()).isEqualTo(2);
    assertThat(partition.counts).containsEntry(ShareOutcome.EXHAUSTED, 2L);
  }

  @Test
  void aLastDeliveryDoesNotJoinEarlierRecords() {
    TestPartition partition = configs().deliveriesMax(2).over("--");
    Delivery unsent = partition.read(A, 1, false, 1 << 20);
    partition.fetch(B);
    partition.core.leave(B, 0);
    assertThat(partition.core.settle(unsent, false, 0)).isEmpty();

    assertThat(partition.fetch(A)).containsExactly(0L);
    assertThat(partition.fetch(A)).containsExactly(1L);
  }

  @Test
  void theBackoffDoublesUpToItsCap() {
    TestPartition partition = configs().deliveriesMax(9).backoff(1_000, 5_000).over("-");
    partition.fetch(A);
    for (long delayMillis : new long[] {1_000, 2_000, 4_000, 5_000, 5_000}) {
      partition.acknowledge(A, RELEASE, 0);
      assertThat(partition.core.nextDeadlineMillis()).isEqualTo(partition.nowMillis + delayMillis);
      partition.pass(delayMillis - 1);
      assertThat(partition.fetch(A)).isEmpty();
      partition.pass(1);
      assertThat(partition.fetch(A)).containsExactly(0L);
    }
    assertThat(partition.core.policy().delayMillis(Short.MAX_VALUE)).isEqualTo(5_000);
  }

  @Test
  void aTimeoutIsDelayedAndAReloadRestartsTheDelay() {
    TestPartition partition = configs().backoff(1_000, 5_000).over("-");
    partition.fetch(A);
    partition.pass(LOCK_MILLIS);
    partition.pass(999);
    assertThat(partition.status().delayed()).isOne();
    partition.commit();

    partition.reload();
    partition.pass(999);
    assertThat(partition.fetch(A)).isEmpty();
    partition.pass(1);
    assertThat(partition.fetchRanges(A, 1)).containsExactly(new AcquiredRange(0, 0, 2));
  }
}
