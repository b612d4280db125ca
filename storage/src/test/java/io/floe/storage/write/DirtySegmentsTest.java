package io.floe.storage.write;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class DirtySegmentsTest {
  private static final long AGE = 3_000;

  private long segmentBytes = 1 << 20;
  private final DirtySegments<Integer> dirty = new DirtySegments<>(AGE, _ -> segmentBytes, 1, 0);

  private void appendToAll(int segments, long now) {
    for (int i = 0; i < segments; i++) {
      dirty.add(i, now);
    }
  }

  private int flushDue(double filled, long now) {
    return flushDue(1, filled, now);
  }

  private int flushDue(int count, double filled, long now) {
    int flushed = 0;
    while (!dirty.isEmpty() && dirty.nanosUntilDue(filled, now, AGE) == 0) {
      for (int segment : dirty.nextRound(count, filled, now)) {
        dirty.remove(segment);
        flushed++;
      }
    }
    return flushed;
  }

  @Test
  void theCheckpointKeepsPaceWithTheJournalAndEndsBeforeItIsFull() {
    appendToAll(640, 0);
    assertThat(flushDue(0.99, 0)).as("nothing depends on an earlier generation").isZero();

    for (long generation = 2; generation <= 4; generation++) {
      dirty.generationBegan(generation);
      int flushed = 0;
      for (int tenths = 1; tenths <= 8; tenths++) {
        assertThat(dirty.needs(generation - 1)).isTrue();
        int now = flushDue(tenths / 10.0, generation);
        assertThat(now).isBetween(79, 81);
        flushed += now;
        appendToAll(640, generation);
      }
      assertThat(dirty.needs(generation - 1)).isFalse();
      assertThat(flushed + flushDue(1, generation)).isEqualTo(640);
    }
  }

  @Test
  void aRoundOfTheCheckpointHasOnlyWhatIsBehind() {
    appendToAll(640, 0);
    dirty.generationBegan(2);

    assertThat(dirty.nextRound(64, 3.5 / 800, 0)).containsExactly(0, 1, 2);
    assertThat(dirty.nextRound(64, 0.5, 0)).hasSize(64);
  }

  @Test
  void smallSegmentsShareARoundButNoneOfTheNewGenerationJoinsIt() {
    segmentBytes = 64 << 10;
    appendToAll(10, 0);
    dirty.generationBegan(2);
    appendToAll(20, 0);

    assertThat(flushDue(64, 0.1, 0)).isEqualTo(8);
    assertThat(flushDue(64, 0.8, 0)).isEqualTo(2);
  }

  @Test
  void unsyncedWriteBackIsSmallUnlessFlushesQueueUpOrAppendsWait() {
    assertThat(FlushTransfers.writeBackLimit(1 << 20, false)).isEqualTo(512 << 10);
    assertThat(FlushTransfers.writeBackLimit(8 << 20, false)).isEqualTo(2 << 20);
    assertThat(FlushTransfers.writeBackLimit(64 << 20, false)).isEqualTo(4 << 20);
    assertThat(FlushTransfers.writeBackLimit(0, true)).isEqualTo(4 << 20);
  }

  @Test
  void aSegmentIsDueByTheAgeOfItsOldestRecord() {
    dirty.add(1, 100);
    dirty.add(1, 600);

    assertThat(dirty.nanosUntilDue(0, 700, AGE)).isEqualTo(AGE - 600);
    assertThat(flushDue(0, AGE + 100)).isOne();
  }

  @Test
  void segmentsThatAgeTogetherAreFlushedEvenlyInAsMuchTimeAgain() {
    appendToAll(600, 0);
    for (long now = AGE; now < 2 * AGE; now += 10) {
      assertThat(flushDue(64, 0, now)).isEqualTo(2);
    }
    assertThat(dirty.isEmpty()).isTrue();
  }

  @Test
  void segmentsOfTwiceTheAgeWaitNoLonger() {
    appendToAll(600, 0);

    assertThat(flushDue(64, 0, 2 * AGE)).isEqualTo(600);
  }

  @Test
  void aFlushDependsOnTheGenerationInWhichItsSegmentBecameDirty() {
    dirty.add(1, 0);
    dirty.generationBegan(2);

    assertThat(dirty.remove(1)).isEqualTo(1);
    assertThat(dirty.remove(1)).isEqualTo(2);
  }
}
