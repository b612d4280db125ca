package io.floe.model.share;

import static io.floe.model.share.Acknowledgement.Type.ACCEPT;
import static io.floe.model.share.Acknowledgement.Type.RELEASE;
import static io.floe.model.share.TestPartition.A;
import static io.floe.model.share.TestPartition.B;
import static io.floe.model.share.TestPartition.archiving;
import static io.floe.model.share.TestPartition.available;
import static io.floe.model.share.TestPartition.configs;
import static io.floe.model.share.TestPartition.finished;
import static io.floe.model.share.TestPartition.state;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.entry;

import io.floe.model.SegmentId;
import io.floe.model.batch.BatchHeader;
import io.floe.model.metadata.ForcedGap;
import io.floe.model.metadata.OffsetGaps;
import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.function.LongUnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// What a [SharePartitionCore] tracks and stores: limits, gaps, retention and reloads.
class ShareWindowTest {
  private static final long GAP = 1L << 32;

  @Test
  void limitsUnfinishedRecordsUntilTheirEndIsCommitted() {
    TestPartition partition = configs().unfinishedMax(3).over("-----");
    assertThat(partition.fetch(A)).containsExactly(0L, 1L, 2L);
    assertThat(partition.status().isFull()).isTrue();

    partition.acknowledge(A, ACCEPT, 1);
    assertThat(partition.fetch(A)).isEmpty();
    partition.commit();
    assertThat(partition.fetch(A)).containsExactly(3L);
  }

  @Test
  void aLoweredLimitAppliesToAScanInProgress() {
    TestPartition partition = configs().over();
    ScannedRecords scanned = partition.core.beginScan(4);
    partition.append(Batches.of(0, "----"));
    scanned.add(partition.log.get(0), List.of());

    assertThat(partition.core.configure(configs().unfinishedMax(2).policy())).isTrue();
    partition.core.admit(scanned, 0);
    assertThat(partition.core.scanOffset()).isEqualTo(2);
  }

  @Test
  void admitsARecordOnceAndRefusesAScanThatWouldSkipSome() {
    TestPartition partition = configs().over();
    ScannedRecords overtaken = partition.core.beginScan(2);
    partition.append(Batches.of(0, "--"));
    overtaken.add(partition.log.get(0), List.of());
    partition.scan();

    partition.core.admit(overtaken, 0);
    assertThat(partition.fetch(A)).containsExactly(0L, 1L);
    assertThatThrownBy(() -> configs().over().core.admit(partition.core.beginScan(3), 0))
        .isInstanceOf(IllegalArgumentException.class);
  }

  @Test
  void unscannedRecordsCountTowardAFetchsBytesOnlyAtALimit() {
    TestPartition partition = configs().over("----");
    partition.fetch(A, 1);
    partition.append(Batches.of(4, "------"));
    LongUnaryOperator bytesFrom = offset -> 10 * (partition.endOffset - offset);

    assertThat(partition.core.eligible(5)).isEqualTo(new EligibleRecords(3, 1, 4));
    assertThat(partition.core.eligible(5).sizeBytes(bytesFrom, 1_000)).isEqualTo(30);
    assertThat(partition.core.eligible(3).sizeBytes(bytesFrom, 1_000)).isEqualTo(90);
    assertThat(partition.core.eligible(5).sizeBytes(bytesFrom, 90)).isEqualTo(90);

    partition.fetch(A);
    assertThat(partition.core.eligible(5)).isNull();
  }

  @Test
  void oneDelayedRecordLetsMillionsPassAndCostsTwoRanges() {
    TestPartition partition = configs().backoff(60_000, 60_000).over("-");
    SharePartitionCore core = partition.core;
    partition.fetch(A);
    partition.acknowledge(A, RELEASE, 0);
    ByteBuffer batch = Batches.of(0, "-".repeat(1_000));

    for (long offset = 1; offset <= 2_000_000; offset += 1_000) {
      BatchHeader.stamp(batch, 0, offset, 7);
      ScannedRecords scanned = core.beginScan(offset + 1_000);
      scanned.add(batch, List.of());
      core.admit(scanned, 0);
      Delivery delivery = core.acquire(A, 1_000, false, 1 << 20, 0);
      delivery.add(batch);
      assertThat(core.settle(delivery, true, 0)).hasSize(1);
      core.acknowledge(A, List.of(new Acknowledgement(offset, offset + 999, ACCEPT)), 0);
      partition.commit();
    }

    assertThat(partition.stored).isEqualTo(state(0, available(0, 0, 1), finished(1, 2_000_000)));
    assertThat(partition.stored.finishedCount(OffsetGaps.NONE)).isEqualTo(2_000_000);
    partition.reload();
    assertThat(partition.core.scanOffset()).isEqualTo(2_000_001);
  }

  @Test
  void aForcedGapWaitsAtTheSpanLimitUntilTheRecordBeforeItIsFinished() {
    TestPartition partition = configs().over(Batches.of(0, "-"), Batches.of(GAP, "-"));
    assertThat(partition.fetch(A)).containsExactly(0L);
    assertThat(partition.status().isFull()).isTrue();
    partition.acknowledge(A, RELEASE, 0);
    assertThat(partition.commit().finishedCount(OffsetGaps.NONE))
        .isEqualTo(SharePartitionCore.SPAN_MAX - 1);

    partition.reload();
    assertThat(partition.fetch(A)).containsExactly(0L);
    partition.acknowledge(A, ACCEPT, 0);
    partition.commit();
    assertThat(partition.fetchRanges(A, 9)).containsExactly(new AcquiredRange(GAP, GAP, 1));
    partition.acknowledge(A, ACCEPT, GAP);
    assertThat(partition.commit()).isEqualTo(state(GAP + 1));
    assertThat(partition.counts).doesNotContainKey(ShareOutcome.REMOVED);
  }

  @Test
  void anUnfinishedRecordDoesNotHoldUpThoseAfterAGap() {
    TestPartition partition = configs().over(Batches.of(0, "--"), Batches.of(GAP, "--"));
    partition.core.liftSpanLimit();
    assertThat(partition.fetch(A)).containsExactly(0L, 1L, GAP, GAP + 1);
    partition.acknowledge(A, ACCEPT, 1);
    partition.acknowledge(A, ACCEPT, GAP);

    assertThat(partition.commit()).isEqualTo(state(0, finished(1, GAP)));
    assertThat(partition.stored.finishedCount(gap(2))).isEqualTo(2);
    assertThat(partition.stored.finishedCount(OffsetGaps.NONE)).isEqualTo(Integer.MAX_VALUE);
    partition.reload();
    partition.core.liftSpanLimit();
    assertThat(partition.fetch(A)).containsExactly(0L, GAP + 1);
  }

  @Test
  void retentionDoesNotCountAGapAsRemovedRecords() {
    TestPartition partition = configs().over();

    partition.core.logStartsAt(GAP + 3, gap(2));
    assertThat(partition.counts).containsEntry(ShareOutcome.REMOVED, 5L);
  }

  private static OffsetGaps gap(long fromOffset) {
    return new OffsetGaps(List.of(new ForcedGap(new SegmentId(1), fromOffset, GAP, "restore")));
  }

  @Test
  void retentionStopsAtTheSpanLimitWhileARecordIsLocked() {
    TestPartition partition = configs().over("-");
    partition.fetch(A);

    partition.core.logStartsAt(GAP, OffsetGaps.NONE);
    assertThat(partition.commit())
        .isEqualTo(state(0, finished(1, SharePartitionCore.SPAN_MAX - 1)));
  }

  @Test
  void finishesMarkersWithoutAMember() {
    TestPartition partition = configs().over(Batches.marker(0, 5), Batches.marker(1, 6));

    assertThat(partition.commit()).isEqualTo(state(2));
    assertThat(partition.core.beginWrite()).isNull();
  }

  @Test
  void storesAMarkerThatWasScannedDuringTheLastWrite() {
    TestPartition partition = configs().over(Batches.transactional(0, 5, "-"));
    partition.fetch(A);
    partition.acknowledge(A, ACCEPT, 0);
    assertThat(partition.core.beginWrite()).isEqualTo(state(1));
    partition.append(Batches.marker(1, 5));
    partition.scan();

    partition.core.writeCommitted();
    assertThat(partition.commit()).isEqualTo(state(2));
  }

  @Test
  void retentionFinishesWhatNoMemberHolds() {
    TestPartition partition = configs().unfinishedMax(3).backoff(9, 9).over("--------");
    partition.fetch(A, 2);
    partition.acknowledge(A, RELEASE, 0);

    partition.core.logStartsAt(6, OffsetGaps.NONE);
    assertThat(partition.counts).containsEntry(ShareOutcome.REMOVED, 5L);
    assertThat(partition.commit()).isEqualTo(state(1, finished(2, 5)));
    partition.acknowledge(A, ACCEPT, 1);
    assertThat(partition.fetch(B)).containsExactly(6L, 7L);
  }

  @Test
  void countsRemovedRecordsAfterAReloadButNotFinishedOnes() {
    TestPartition partition = configs().over();
    partition.stored = state(0, available(0, 1, 1), finished(2, 3), available(6, 9, 2));
    partition.reload();

    partition.core.logStartsAt(7, OffsetGaps.NONE);
    assertThat(partition.counts).containsOnly(entry(ShareOutcome.REMOVED, 5L));
    partition.append(Batches.of(9, "--"));
    assertThat(partition.fetchRanges(A, 9))
        .containsExactly(new AcquiredRange(9, 9, 3), new AcquiredRange(10, 10, 1));
    assertThat(partition.counts).containsOnly(entry(ShareOutcome.REMOVED, 7L));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aReloadWithinABatchDeliversOnlyItsUnfinishedRecords(boolean isOrdered) {
    TestPartition partition = (isOrdered ? configs().orderedByKey() : configs()).over("abcdefg");
    partition.fetch(A);
    partition.acknowledge(A, ACCEPT, 0, 1);
    partition.acknowledge(A, RELEASE, 3);
    partition.acknowledge(A, ACCEPT, 4, 5);
    partition.commit();

    partition.reload();
    assertThat(partition.fetchRanges(B, 9))
        .containsExactly(
            new AcquiredRange(2, 2, 1), new AcquiredRange(3, 3, 2), new AcquiredRange(6, 6, 1));
  }

  @Test
  void aWriteKeepsTheLoadedRangesThatAreNotScannedYet() {
    TestPartition partition = configs().unfinishedMax(1).over("---------");
    ShareState loaded = state(0, available(0, 2, 1), finished(4, 5), archiving(8, 8, 3));
    partition.stored = loaded;
    partition.reload();
    partition.core.join(new LockOwner(3, "c"));

    assertThat(partition.core.beginWrite()).isEqualTo(loaded);
  }

  @Test
  void theMostFragmentedStateHasTwoRangesForEachUnfinishedRecord() {
    TestPartition partition = configs().backoff(9, 9).over("-".repeat(4_000));
    for (List<Long> offsets = partition.fetch(A);
        !offsets.isEmpty();
        offsets = partition.fetch(A)) {
      partition.tryAcknowledge(
          A,
          offsets.stream()
              .map(
                  offset -> new Acknowledgement(offset, offset, offset % 2 == 0 ? RELEASE : ACCEPT))
              .toArray(Acknowledgement[]::new));
      partition.commit();
    }

    assertThat(partition.status().delayed()).isEqualTo(2_000);
    assertThat(partition.stored.ranges()).hasSize(3_999);
  }

  @ParameterizedTest
  @ValueSource(ints = {100, 1_025, 2_000, 10_000})
  void aFullWindowTakesAtMost67BytesARecord(int limit) throws ReflectiveOperationException {
    TestPartition partition =
        configs().orderedByKey().unfinishedMax(limit).over("ab".repeat(limit));
    assertThat(partition.fetch(A)).hasSize(2);

    assertThat(arrayBytes(part(partition.core, "window"))).isEqualTo(35L * limit);
    assertThat(arrayBytes(part(part(partition.core, "acquisitions"), "heldKeys")))
        .isBetween(16L * limit, 32L * limit);
  }

  private static Object part(Object owner, String name) throws ReflectiveOperationException {
    Field field = owner.getClass().getDeclaredField(name);
    field.setAccessible(true);
    return field.get(owner);
  }

  /// The elements of all arrays in one part of the core, with compressed references.
  private static long arrayBytes(Object part) throws ReflectiveOperationException {
    Map<Class<?>, Long> sizes = Map.of(long[].class, 8L, short[].class, 2L, byte[].class, 1L);
    long bytes = 0;
    for (Field field : part.getClass().getDeclaredFields()) {
      if (field.getType().isArray()) {
        field.setAccessible(true);
        bytes += sizes.getOrDefault(field.getType(), 4L) * Array.getLength(field.get(part));
      }
    }
    return bytes;
  }
}
