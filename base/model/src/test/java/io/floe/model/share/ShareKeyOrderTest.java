package io.floe.model.share;

import static io.floe.model.share.Acknowledgement.Type.ACCEPT;
import static io.floe.model.share.Acknowledgement.Type.REJECT;
import static io.floe.model.share.Acknowledgement.Type.RELEASE;
import static io.floe.model.share.TestPartition.A;
import static io.floe.model.share.TestPartition.B;
import static io.floe.model.share.TestPartition.LOCK_MILLIS;
import static io.floe.model.share.TestPartition.archiving;
import static io.floe.model.share.TestPartition.configs;
import static io.floe.model.share.TestPartition.state;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.entry;

import io.floe.model.metadata.OffsetGaps;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Key order, dead letters and the status of a [SharePartitionCore].
class ShareKeyOrderTest {
  @Test
  void deliversOneRecordOfEachKeyAndAllWithoutAKey() {
    assertThat(configs().orderedByKey().over("aab--bca").fetch(A))
        .containsExactly(0L, 2L, 3L, 4L, 6L);
    assertThat(configs().over("aab").fetch(A)).containsExactly(0L, 1L, 2L);
  }

  @Test
  void freesAKeyOnlyWhenItsAcceptIsCommitted() {
    TestPartition partition = configs().orderedByKey().over("aabb");
    partition.fetch(A);
    partition.acknowledge(A, ACCEPT, 0);
    assertThat(partition.core.beginWrite()).isNotNull();
    partition.acknowledge(A, ACCEPT, 2);
    assertThat(partition.fetch(B)).isEmpty();

    partition.core.writeCommitted();
    assertThat(partition.fetch(B)).containsExactly(1L);

    assertThat(partition.core.beginWrite()).isNotNull();
    partition.core.writeFailed();
    assertThat(partition.fetch(B)).isEmpty();
    partition.commit();
    assertThat(partition.fetch(B)).containsExactly(3L);
  }

  @Test
  void aDelayedRecordBlocksOnlyItsKeyAlsoAfterAReload() {
    TestPartition partition = configs().orderedByKey().backoff(100, 100).over("aab");
    partition.fetch(A, 1);
    partition.acknowledge(A, RELEASE, 0);
    partition.commit();
    assertThat(partition.fetch(A)).containsExactly(2L);

    partition.reload();
    assertThat(partition.fetch(A)).containsExactly(2L);
    partition.pass(100);
    assertThat(partition.fetch(A)).containsExactly(0L);
  }

  @Test
  void aRemovedRecordFreesItsKey() {
    TestPartition partition = configs().orderedByKey().over("aa");
    partition.log.set(0, Batches.compacted(partition.log.get(0), offset -> offset == 1));

    assertThat(partition.fetch(A)).isEmpty();
    assertThat(partition.commit()).isEqualTo(state(1));
    assertThat(partition.fetch(A)).containsExactly(1L);
    assertThat(partition.counts).containsOnly(entry(ShareOutcome.REMOVED, 1L));
  }

  @Test
  void knowsWhoseLocksHoldUpRecords() {
    TestPartition partition = configs().orderedByKey().over("aab");
    partition.fetch(A, 1);
    assertThat(partition.core.isHeldUpBy(A)).isTrue();
    assertThat(partition.core.isHeldUpBy(B)).isFalse();

    TestPartition drained = configs().unfinishedMax(3).over("--");
    drained.fetch(A);
    assertThat(drained.core.isHeldUpBy(A)).isFalse();
    drained.append(Batches.of(2, "--"));
    drained.fetch(B);
    assertThat(drained.core.isHeldUpBy(A)).as("the window is full").isTrue();
  }

  @Test
  void aChangeOfTheOrderNeedsAReload() {
    TestPartition partition = configs().over("aa");

    assertThat(partition.core.configure(configs().orderedByKey().policy())).isFalse();
    assertThat(partition.core.policy().isOrderedByKey()).isFalse();
  }

  @Test
  void commitsArchivingThenWritesTheDeadLetterThenCommitsFinished() {
    TestPartition partition = configs().orderedByKey().deadLetters().over("aa");
    SharePartitionCore core = partition.core;
    partition.fetch(A);
    partition.acknowledge(A, REJECT, 0);
    assertThat(core.beginWrite()).isEqualTo(state(0, archiving(0, 0, 1)));
    assertThat(core.deadLetters(9)).isEmpty();

    core.writeCommitted();
    partition.pass(10L * LOCK_MILLIS);
    List<DeadLetter> letters = core.deadLetters(9);
    assertThat(letters).containsExactly(new DeadLetter(0, 1, true));
    assertThat(partition.fetch(A)).isEmpty();

    core.deadLettered(letters);
    core.deadLettered(letters);
    assertThat(core.deadLetters(9)).isEmpty();
    assertThat(partition.fetch(A)).isEmpty();
    assertThat(partition.commit()).isEqualTo(state(1));
    assertThat(partition.fetch(A)).containsExactly(1L);
    assertThat(partition.counts).containsEntry(ShareOutcome.DEAD_LETTERED, 1L);
  }

  /// Offset 0 is rejected and offset 1 is out of deliveries; offset 2 has the key of offset 0.
  private static TestPartition withTwoArchiving() {
    TestPartition partition = configs().orderedByKey().deadLetters().deliveriesMax(2).over("aba");
    partition.fetch(A);
    partition.acknowledge(A, REJECT, 0);
    partition.acknowledge(A, RELEASE, 1);
    partition.fetch(A);
    partition.pass(LOCK_MILLIS);
    partition.commit();
    return partition;
  }

  @Test
  void aNewLeaderResumesDeadLetters() {
    TestPartition partition = withTwoArchiving();
    List<DeadLetter> letters = partition.core.deadLetters(9);
    assertThat(letters).containsExactly(new DeadLetter(0, 1, true), new DeadLetter(1, 2, false));
    assertThat(partition.core.deadLetters(1)).hasSize(1);

    partition.reload();
    partition.commit();
    assertThat(partition.core.deadLetters(9)).isEqualTo(letters);
    assertThat(partition.fetch(A)).isEmpty();
    partition.core.leave(A, 0);
    partition.core.leave(B, 0);
    assertThat(partition.core.isIdle()).isFalse();
  }

  @Test
  void aNewLeaderWritesTheDeadLettersOfCompactedRecords() {
    TestPartition partition = withTwoArchiving();
    partition.log.set(0, Batches.compacted(partition.log.get(0), offset -> offset == 2));

    partition.reload();
    assertThat(partition.commit()).isEqualTo(state(0, archiving(0, 0, 1), archiving(1, 1, 2)));
    assertThat(partition.core.deadLetters(9))
        .extracting(DeadLetter::offset)
        .containsExactly(0L, 1L);
  }

  @Test
  void aNewLeaderWritesTheDeadLettersOfExpiredRecordsAsItHasRoom() {
    TestPartition partition = withTwoArchiving();
    partition.endOffset = 0;
    partition.load(configs().deadLetters().unfinishedMax(1).policy());

    for (long offset = 0; offset < 2; offset++) {
      partition.core.logStartsAt(3, OffsetGaps.NONE);
      partition.commit();
      assertThat(partition.core.deadLetters(9))
          .extracting(DeadLetter::offset)
          .containsExactly(offset);
      partition.core.deadLettered(partition.core.deadLetters(9));
      partition.commit();
    }
    partition.core.logStartsAt(3, OffsetGaps.NONE);
    assertThat(partition.commit()).isEqualTo(state(3));
  }

  @Test
  void removingTheDeadLetterTopicFromTheConfigsFinishesArchivingRecords() {
    TestPartition partition = withTwoArchiving();

    assertThat(partition.core.configure(configs().orderedByKey().policy())).isTrue();
    assertThat(partition.commit()).isEqualTo(state(2));
  }

  @Test
  void theStatusCountsEachRecordOnceAndNamesFailingBlockersFirst() {
    TestPartition partition =
        configs().orderedByKey().deadLetters().backoff(500, 500).over("abcaaaabbcd");
    partition.fetch(A, 3);
    partition.acknowledge(A, RELEASE, 1);
    partition.acknowledge(A, REJECT, 2);
    partition.pass(100);

    assertThat(partition.status())
        .isEqualTo(
            new ShareStatus(
                0,
                1,
                1,
                1,
                7,
                1,
                false,
                List.of(
                    new ShareStatus.Blocker(1, RecordState.DELAYED, 1, null, 400, 2),
                    new ShareStatus.Blocker(2, RecordState.ARCHIVING, 1, null, 0, 1),
                    new ShareStatus.Blocker(
                        0, RecordState.ACQUIRED, 1, "a", LOCK_MILLIS - 100, 4))));
  }

  @Test
  void theStatusListsOnlyTheWorstBlockers() {
    ShareStatus status = configs().orderedByKey().over("abcdefghijkl".repeat(2) + "l").status();

    assertThat(status.blockers()).hasSize(ShareStatus.BLOCKERS_MAX);
    assertThat(status.blockers().get(0).offset()).isEqualTo(11);
  }
}
