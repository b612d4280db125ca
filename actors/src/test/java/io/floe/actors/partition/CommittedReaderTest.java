package io.floe.actors.partition;

import static io.floe.actors.partition.StoredPartition.PEER;
import static io.floe.actors.partition.StoredPartition.SELF;
import static io.floe.model.transaction.Isolation.READ_COMMITTED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.floe.api.log.LogRead;
import io.floe.api.log.LogReadException;
import io.floe.consensus.isolation.OutcomeList;
import io.floe.model.SegmentId;
import io.floe.model.batch.BatchInfo;
import io.floe.model.batch.BatchKind;
import io.floe.model.transaction.AbortedTransaction;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/// Committed reads of stored segments, and of the open segment on a follower.
class CommittedReaderTest {
  private final StoredPartition log = new StoredPartition(SELF);

  private static LogRead read(ServedPartition served, long offset) {
    LogRead read = served.read(offset, 1 << 20, READ_COMMITTED).join();
    read.discard();
    return read;
  }

  private static void assertReads(
      ServedPartition served, long offset, long nextOffset, AbortedTransaction... aborts) {
    assertThat(read(served, offset))
        .isInstanceOfSatisfying(
            LogRead.Batches.class,
            batches -> {
              assertThat(batches.nextOffset()).isEqualTo(nextOffset);
              assertThat(batches.aborts()).containsExactly(aborts);
            });
  }

  private static AbortedTransaction abort(long producer, long first, long last) {
    return new AbortedTransaction(producer, first, last);
  }

  /// As [ReplicaPartitions] does.
  private static void expose(
      ServedPartition follower, long end, long transactionalEnd, long recoveredEnd) {
    follower.state().transactions().replicaHolds(transactionalEnd, recoveredEnd);
    follower.state().durableHere(end);
    follower.state().highWatermarkAdvanced(end);
  }

  @Test
  void aReaderAtTheLastStableOffsetIsToldThatOffsetAndNotTheHighWatermark() {
    ServedPartition served = log.write("p p t1 p p").roll().serve();
    assertReads(served, 0, 2);
    assertThat(read(served, 2)).isEqualTo(new LogRead.AtEnd(2));
    assertThat(read(served, 4)).isEqualTo(new LogRead.AtEnd(2));
    assertThat(served.highWatermark()).isEqualTo(5);
  }

  @Test
  void findsOutcomesSeveralSegmentsLater() {
    log.write("t1 t2 p").roll().write("p t1").roll().roll().write("a1 c2 t1 c1").roll();
    ServedPartition served = log.serve();
    assertReads(served, 0, 3, abort(1, 0, 5));
    assertReads(served, 3, 5, abort(1, 0, 5));
    assertReads(served, 6, 9);
  }

  @Test
  void aTransactionThatSpansThousandsOfSegmentsDoesNotOverflowTheStack() {
    log.write("t1");
    for (int i = 0; i < 3_000; i++) {
      log.roll().write("p");
    }
    assertReads(log.write("a1").roll().serve(), 0, 1, abort(1, 0, 3_001));
  }

  @Test
  void rebuildsListsWhoseFootersAreMissingOrWrong() {
    log.write("t1 t2 a2").roll().write("t2 a1 c2").roll();
    log.footers.remove(0);
    log.footers.put(1, new byte[] {3, 1});
    ServedPartition served = log.serve();
    assertReads(served, 0, 3, abort(1, 0, 4), abort(2, 1, 2));
    assertReads(served, 3, 6, abort(1, 0, 4));
  }

  @Test
  void fetchesAListThatIsNotHere() {
    StoredPartition shared = new StoredPartition(SELF, PEER);
    shared.write("t1").roll().write("a1").roll();
    shared.peerFooters.put(1, shared.footers.remove(1));
    shared.unreadable.add(1);
    assertReads(shared.serve(), 0, 1, abort(1, 0, 1));
  }

  @Test
  void failsWithoutAListThatItNeedsAndReadsOnceItIsBack() {
    log.write("t1").roll().write("a1").roll().write("p").roll();
    log.footers.remove(1);
    log.unreadable.add(1);
    ServedPartition served = log.serve();
    assertThat(read(served, 0)).isInstanceOf(LogRead.Failed.class);
    assertThat(log.openSlices).isZero();
    assertReads(served, 2, 3);

    log.unreadable.clear();
    assertReads(served, 0, 1, abort(1, 0, 1));
  }

  @Test
  void doesNotGuessTheLastStableOffset() {
    log.write("p t1").roll();
    log.footers.clear();
    log.unreadable.add(0);
    ServedPartition served = log.serve();
    AtomicInteger wakes = new AtomicInteger();
    assertThat(served.lastStableOffset()).isZero();
    assertThat(read(served, 0)).isInstanceOf(LogRead.Failed.class);
    assertThatThrownBy(served.exactLastStableOffset()::join)
        .hasCauseInstanceOf(LogReadException.class);
    var _ = served.awaitStableBeyond(0, wakes::incrementAndGet);
    assertThat(wakes).as("a waiting reader learns of the error").hasValue(1);
  }

  @Test
  void aTransactionWhoseMarkerIsDamagedOnAllReplicasCountsAsAborted() {
    log.write("t1 p c1 t1 c1").roll();
    log.footers.clear();
    log.damaged.add(2L);
    ServedPartition served = log.serve();
    assertReads(served, 0, 2, abort(1, 0, 1));
    assertThat(read(served, 2)).isInstanceOf(LogRead.Damaged.class);
    assertReads(served, 3, 5);
    assertThat(served.lastStableOffset()).isEqualTo(5);
  }

  @Test
  void aMarkerThatIsDamagedOnlyHereIsNotLost() {
    StoredPartition shared = new StoredPartition(SELF, PEER).write("t1 c1 p").roll();
    StoredPartition damaged = new StoredPartition(SELF).write("t1").forget(1).write("p").roll();
    byte[] intact = shared.footers.put(0, damaged.footers.get(0));
    shared.damaged.add(1L);
    assertThat(read(shared.serve(), 0)).as("the peer is down").isInstanceOf(LogRead.Failed.class);

    shared.peerFooters.put(0, intact);
    assertReads(shared.serve(), 0, 1);
  }

  @Test
  void batchesFromAPeerAreNotJudgedByTheFooterOfTheDamagedReplica() {
    StoredPartition shared = new StoredPartition(SELF, PEER).write("p t1 a1 p").roll();
    StoredPartition damaged = new StoredPartition(SELF).write("p").forget(1).write("a1 p").roll();
    byte[] intact = shared.footers.put(0, damaged.footers.get(0));
    shared.damaged.add(1L);
    shared.isPeerUp = true;
    assertReads(shared.serve(), 1, 2, abort(1, 1, 2));

    shared.peerFooters.put(0, intact);
    assertReads(shared.serve(), 1, 2, abort(1, 1, 2));
  }

  /// Otherwise a Kafka client would skip the producer's next transaction too.
  @Test
  void aSliceEndsWithATransactionThatHasNoMarker() {
    log.write("t1 p p t1 c1").roll();
    StoredPartition recovered = new StoredPartition(SELF).write("t1 p").forget(1).write("t1 c1");
    log.footers.putAll(recovered.roll().footers);
    ServedPartition served = log.serve();
    assertReads(served, 0, 2, abort(1, 0, 1));
    assertReads(served, 2, 5);
    assertThat(log.openSlices).isZero();
  }

  @Test
  void aTransactionThatIsOpenAtAForcedSealCountsAsAborted() {
    log.write("p t1").forceSeal(100);
    ServedPartition idle = log.serve();
    assertReads(idle, 0, 2, abort(1, 1, 1));
    assertThat(read(idle, 2)).isEqualTo(new LogRead.AtEnd(100));

    ServedPartition later = log.write("t1 c1").roll().serve();
    assertReads(later, 0, 2, abort(1, 1, 1));
    assertReads(later, 2, 102);
  }

  @Test
  void theLastStableOffsetIsNeverBelowTheLogStart() {
    ServedPartition served = log.write("p t1 t1 t1").roll().serve();
    AtomicInteger wakes = new AtomicInteger();
    var _ = served.awaitStableBeyond(1, wakes::incrementAndGet);
    served.state().trimmed(3);
    assertThat(wakes).hasValue(1);
    assertThat(served.lastStableOffset()).isEqualTo(3);
    assertThat(read(served, 3)).isEqualTo(new LogRead.AtEnd(3));

    log.write("a1");
    expose(served, 5, 5, 0);
    assertReads(served, 3, 4, abort(1, 1, 4));
  }

  @Test
  void aFollowerWakesReadersWhenTheMarkerIsExposed() {
    ServedPartition follower = log.write("p t1 p a1").serve();
    AtomicInteger wakes = new AtomicInteger();
    var _ = follower.awaitStableBeyond(1, wakes::incrementAndGet);
    expose(follower, 3, 4, 0);
    assertThat(wakes).hasValue(0);
    assertThat(follower.lastStableOffset()).isEqualTo(1);

    expose(follower, 4, 4, 0);
    assertThat(wakes).hasValue(1);
    assertReads(follower, 1, 4, abort(1, 1, 3));
  }

  @Test
  void aRestartedFollowerReplaysItsFile() {
    ServedPartition follower = log.write("t1").roll().write("a1 t2 p").serve();
    expose(follower, 4, 0, 4);
    assertThat(follower.exactLastStableOffset().join()).isEqualTo(2);
    assertReads(follower, 0, 1, abort(1, 0, 1));
  }

  @Test
  void aFollowerReplaysNoPlainBatchesThatItReceived() {
    ServedPartition follower = log.write("p p p").serve();
    expose(follower, 1, 0, 0);
    assertReads(follower, 0, 1);
    log.lookups = 0;
    expose(follower, 3, 0, 0);
    assertReads(follower, 1, 3);
    assertThat(log.lookups).isZero();
  }

  @Test
  void readsNoProducerStateInAClusterWithoutTransactions() {
    log.write("p p").roll().write("p");
    log.footers.clear();
    ServedPartition follower = log.serve(log.lists(OutcomeLists.CACHE_WEIGHT_MAX));
    expose(follower, 3, 0, 3);
    assertThat(follower.lastStableOffset()).isEqualTo(3);
    assertReads(follower, 0, 2);
    assertReads(follower, 2, 3);
    assertThat(log.lookups).isZero();
  }

  @Test
  void aFollowerWhoseMetadataIsBehindStillHidesTheFirstTransaction() {
    ServedPartition follower = log.write("p t1").serve(log.lists(OutcomeLists.CACHE_WEIGHT_MAX));
    expose(follower, 2, 2, 0);
    assertReads(follower, 0, 1);
  }

  @Test
  void theLastStableOffsetDoesNotFallWhileTheNextSegmentLoads() {
    ServedPartition follower = log.write("p p t1").serve();
    expose(follower, 3, 3, 0);
    assertThat(follower.exactLastStableOffset().join()).isEqualTo(2);
    log.roll().footers.clear();
    log.unreadable.add(0);
    follower.state().chainChanged(log.record());
    assertThat(follower.lastStableOffset()).isEqualTo(2);
  }

  @Test
  void aLeaderUsesItsOwnListOnlyIfTheSealKeptAllOfIt() {
    for (boolean isMarkerKept : new boolean[] {true, false}) {
      StoredPartition written = new StoredPartition(SELF).write(isMarkerKept ? "t1 a1" : "t1");
      ServedPartition leader = written.serve();
      OpenSegmentTransactions transactions = leader.state().transactions();
      SegmentId segment = written.record().last().id();
      transactions.writerBegins(segment, new OutcomeList(0));
      transactions.replay(segment, info(BatchKind.TRANSACTIONAL), 0, 0);
      transactions.replay(segment, info(BatchKind.ABORT), 1, 0);
      leader.state().chainChanged(written.roll().record());

      if (isMarkerKept) {
        assertReads(leader, 0, 2, abort(1, 0, 1));
        assertThat(written.lookups).isZero();
      } else {
        assertThat(read(leader, 0)).isEqualTo(new LogRead.AtEnd(0));
      }
    }
  }

  private static BatchInfo info(BatchKind kind) {
    return new BatchInfo(100, 1, 0, 1, (short) 0, 0, kind);
  }

  @Test
  void cachesListsUpToALimit() {
    log.write("t1 a1").roll().write("t1 a1").roll().write("t1 a1").roll();
    OutcomeLists twoLists = log.lists(25);
    twoLists.transactionsEnabled();
    ServedPartition served = log.serve(twoLists);
    assertReads(served, 2, 4, abort(1, 2, 3));
    assertReads(served, 0, 2, abort(1, 0, 1));
    log.lookups = 0;
    assertReads(served, 2, 4, abort(1, 2, 3));
    assertThat(log.lookups).isZero();
    assertReads(served, 4, 6, abort(1, 4, 5));
    assertThat(log.lookups).isOne();
  }
}
