package io.floe.storage.write;

import static io.floe.storage.write.BandwidthSaver.PERIOD_NANOS;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class BandwidthSaverTest {
  private static final int MINUTE = 240;

  private final BandwidthSaver saver = new BandwidthSaver();

  /// Runs a saturated volume with the given progress, and returns the periods that were saving.
  private int saturate(int periods, long plainBytes, long savingBytes) {
    int saving = 0;
    for (int i = 0; i < periods; i++) {
      saving += saver.isSaving() ? 1 : 0;
      saver.endPeriod(true, saver.isSaving() ? savingBytes : plainBytes, PERIOD_NANOS);
    }
    return saving;
  }

  @Test
  void doesNotSaveWhileNothingQueues() {
    for (int i = 0; i < MINUTE; i++) {
      saver.endPeriod(false, 1_000, PERIOD_NANOS);
      assertThat(saver.isSaving()).isFalse();
      assertThat(saver.isCongested()).isFalse();
    }
  }

  @Test
  void savesNearlyAlwaysOnAVolumeThatLacksBandwidth() {
    assertThat(saturate(10 * MINUTE, 56, 75)).isGreaterThan(10 * MINUTE - 15);
  }

  @Test
  void triesRarelyOnAVolumeThatLacksOperations() {
    assertThat(saturate(10 * MINUTE, 200, 90)).isBetween(40, 70);
  }

  @Test
  void stopsASecondAfterTheQueueHasGone() {
    var _ = saturate(10, 56, 75);
    for (int i = 0; i < 4; i++) {
      assertThat(saver.isSaving()).isTrue();
      saver.endPeriod(false, 10, PERIOD_NANOS);
    }
    assertThat(saver.isSaving()).isFalse();
  }

  @Test
  void recoversFromABurstThatFlatteredTheJournal() {
    saver.endPeriod(true, 500, PERIOD_NANOS);
    assertThat(saturate(40, 56, 75)).isEqualTo(36);
  }

  @Test
  void noticesWithinAMinuteThatTheVolumeGotMoreBandwidth() {
    var _ = saturate(20, 56, 75);
    var _ = saturate(MINUTE, 200, 90);
    assertThat(saturate(MINUTE, 200, 90)).isLessThan(20);
  }
}
