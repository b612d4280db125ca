package io.floe.consensus.compaction;

import static io.floe.consensus.compaction.PassFixture.SECOND;
import static io.floe.model.metadata.CompactionState.NO_TOMBSTONE;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.consensus.retention.SegmentStatus;
import io.floe.model.SegmentId;
import org.junit.jupiter.api.Test;

class PassScopeTest {
  /// A partition with a large clean segment, so that little dirt does not reach the ratio.
  private static PassFixture mostlyClean(String... configs) {
    PassFixture cluster = new PassFixture(configs);
    cluster.seal(1_000);
    cluster.markClean(NO_TOMBSTONE);
    return cluster;
  }

  private static boolean isIdle(PassFixture cluster) {
    return PassScope.isIdle(
        cluster.partition(),
        CompactionPolicy.of(cluster.topic()),
        cluster.highWatermark(),
        cluster.nowMillis);
  }

  @Test
  void aPassIsDueOnceTheDirtyRatioIsExceeded() {
    PassFixture cluster = mostlyClean();
    assertThat(isIdle(cluster)).isTrue();
    cluster.seal(1_000);
    assertThat(isIdle(cluster)).isFalse();
    assertThat(cluster.scope().dirtyRatio()).isEqualTo(0.5);
    assertThat(cluster.scope().reason()).isNull();
    assertThat(cluster.scope().hasWork()).isTrue();

    cluster.seal(1);

    assertThat(cluster.scope().reason()).isEqualTo(PassScope.Reason.DIRTY_RATIO);
  }

  @Test
  void aPassEndsBeforeTheFirstSegmentThatIsYoungerThanTheMinimumLag() {
    PassFixture cluster = new PassFixture("min.compaction.lag.ms=5000");
    SegmentId old = cluster.seal(10);
    cluster.advance(5 * SECOND);
    cluster.seal(10);
    SegmentId backdated = cluster.seal(10);
    cluster.statuses.put(backdated, new SegmentStatus(10, 1, cluster.nowMillis));

    assertThat(cluster.scope().inputs()).extracting(PassInput::id).containsExactly(old);
  }

  @Test
  void aTimestampInTheFutureDoesNotHoldAPassBackForEver() {
    PassFixture cluster = new PassFixture("min.compaction.lag.ms=5000");
    cluster.statuses.put(
        cluster.seal(10), new SegmentStatus(10, Long.MAX_VALUE, cluster.nowMillis));
    assertThat(cluster.scope().inputs()).isEmpty();

    cluster.advance(5 * SECOND);

    assertThat(cluster.scope().inputs()).hasSize(1);
  }

  @Test
  void aPassEndsAtOrBelowTheLastStableOffset() {
    PassFixture cluster = new PassFixture();
    SegmentId stable = cluster.seal(10);
    cluster.seal(10);
    cluster.stableOffset = 19;
    assertThat(cluster.scope().inputs()).extracting(PassInput::id).containsExactly(stable);

    cluster.stableOffset = -1;
    assertThat(cluster.scope().inputs()).isEmpty();
    assertThat(cluster.scope().unavailable()).contains("last stable offset");
  }

  @Test
  void aPassEndsBeforeASegmentWithoutADurableFooter() {
    PassFixture cluster = new PassFixture();
    SegmentId first = cluster.seal(10);
    cluster.statuses.remove(cluster.seal(10));
    cluster.seal(10);

    assertThat(cluster.scope().inputs()).extracting(PassInput::id).containsExactly(first);
    assertThat(cluster.scope().unavailable()).contains("segment 2");
  }

  @Test
  void aPassEndsBeforeASegmentThatWasSealedWithDamage() {
    PassFixture cluster = new PassFixture();
    SegmentId first = cluster.seal(10);
    cluster.seal(10, 10, true, cluster.leader);
    cluster.seal(10);

    assertThat(cluster.scope().inputs()).extracting(PassInput::id).containsExactly(first);
    assertThat(cluster.scope().damage()).contains("segment 2");
  }

  @Test
  void theMaximumLagCountsFromASegmentsFirstRecord() {
    PassFixture cluster = mostlyClean("max.compaction.lag.ms=10000");
    cluster.firstTimestamps.put(cluster.seal(1), cluster.nowMillis - 9_000);
    assertThat(cluster.scope().reason()).isNull();

    cluster.advance(SECOND);

    assertThat(cluster.scope().reason()).isEqualTo(PassScope.Reason.MAX_LAG);
  }

  @Test
  void anOpenSegmentWithRecordsIsWatchedOnlyUnderAMaximumLag() {
    PassFixture plain = mostlyClean();
    PassFixture limited = mostlyClean("max.compaction.lag.ms=10000");
    plain.openRecords = 1;
    limited.openRecords = 1;

    assertThat(isIdle(plain)).isTrue();
    assertThat(isIdle(limited)).isFalse();
  }

  @Test
  void aTombstoneExpiresByTheTimeAtWhichItBecameClean() {
    PassFixture cluster = new PassFixture("delete.retention.ms=2000");
    cluster.seal(10);
    cluster.advance(60 * SECOND);
    cluster.markClean(3);
    cluster.advance(SECOND);
    assertThat(isIdle(cluster)).isTrue();
    assertThat(cluster.scope().hasWork()).isFalse();

    cluster.advance(SECOND);

    assertThat(isIdle(cluster)).isFalse();
    assertThat(cluster.scope().reason()).isEqualTo(PassScope.Reason.EXPIRED_TOMBSTONES);
    assertThat(cluster.scope().tombstonesExpiredBelow()).isEqualTo(9);
  }

  @Test
  void aTombstoneAtTheLastOffsetExpiresOnlyOnceARecordFollows() {
    PassFixture cluster = new PassFixture("delete.retention.ms=2000");
    cluster.seal(10);
    cluster.markClean(9);
    cluster.advance(60 * SECOND);
    assertThat(isIdle(cluster)).isTrue();
    assertThat(cluster.scope().hasWork()).isFalse();

    cluster.openRecords = 1;

    assertThat(isIdle(cluster)).isFalse();
    assertThat(cluster.scope().reason()).isEqualTo(PassScope.Reason.EXPIRED_TOMBSTONES);
    assertThat(cluster.scope().tombstonesExpiredBelow()).isEqualTo(10);
  }

  @Test
  void aQuietPartitionIsDueWhateverItsRatio() {
    PassFixture cluster = mostlyClean("segment.ms=3000", "delete.retention.ms=4000");
    cluster.seal(1);
    cluster.advance(3 * SECOND);
    assertThat(cluster.scope().reason()).isNull();

    cluster.advance(SECOND);
    assertThat(cluster.scope().reason()).isEqualTo(PassScope.Reason.QUIET);

    cluster.openRecords = 1;
    assertThat(cluster.scope().reason()).isNull();
  }

  @Test
  void manySmallSegmentsMakeAPassDue() {
    PassFixture cluster = mostlyClean();
    for (int i = 1; i < PassScope.MERGEABLE_MAX; i++) {
      cluster.seal(1);
    }
    assertThat(cluster.scope().reason()).isNull();

    cluster.seal(1);

    assertThat(isIdle(cluster)).isFalse();
    assertThat(cluster.scope().reason()).isEqualTo(PassScope.Reason.SMALL_SEGMENTS);
  }
}
