package io.floe.storage.write;

/// Decides when a store should spend disk operations to save bandwidth.
///
/// The journal needs few operations, but its bytes are written twice. While writes queue, the store
/// therefore tries *saving*: smaller appends bypass the journal. A volume does not say what it
/// lacks, so the result decides. If saving makes less progress, the volume lacks operations, and
/// the next trial waits twice as long as the previous one.
///
/// Thread-safety: none; it reads no clock. Source: ADR 78.
final class BandwidthSaver {
  static final long PERIOD_NANOS = 250_000_000;

  /// Saving is judged by this many periods with queued writes, and ends after as many without.
  private static final int TRIAL_PERIODS = 4;

  /// After this many, one period without saving shows whether it still pays.
  private static final int SAVING_PERIODS_MAX = 240;

  private static final int PAUSE_PERIODS_MAX = 240;

  /// Periods differ by this much by chance.
  private static final double TOLERANCE = 0.95;

  /// The progress in a series of periods.
  private static final class Series {
    int periods;
    long bytes;
    long nanos;

    void add(long periodBytes, long periodNanos) {
      periods++;
      bytes += periodBytes;
      nanos += periodNanos;
    }

    double rate() {
      return (double) bytes / (double) nanos;
    }
  }

  private Series plain = new Series();
  private Series trial = new Series();
  private boolean isSaving;
  private int savingPeriods;
  private int calmPeriods = TRIAL_PERIODS;

  /// The periods with queued writes before the next trial.
  private int pausePeriods = 1;

  /// Whether writes have queued in the last second.
  boolean isCongested() {
    return calmPeriods < TRIAL_PERIODS;
  }

  boolean isSaving() {
    return isSaving;
  }

  /// @param progressBytes the mean of the bytes that became durable and of those that reached their
  ///   data files. Durable bytes alone would favor the journal, whose second write comes later
  void endPeriod(boolean isQueued, long progressBytes, long periodNanos) {
    calmPeriods = isQueued ? 0 : Math.min(calmPeriods + 1, TRIAL_PERIODS);
    if (!isCongested() && isSaving) {
      stopSaving(1);
    } else if (isQueued && isSaving) {
      trial.add(progressBytes, periodNanos);
      judgeTrial();
    } else if (isQueued) {
      plain.add(progressBytes, periodNanos);
      isSaving = plain.periods >= pausePeriods;
    }
  }

  private void judgeTrial() {
    if (trial.periods < TRIAL_PERIODS) {
      return;
    }
    savingPeriods += trial.periods;
    if (trial.rate() < TOLERANCE * plain.rate()) {
      stopSaving(Math.clamp(2L * pausePeriods, TRIAL_PERIODS, PAUSE_PERIODS_MAX));
    } else if (savingPeriods >= SAVING_PERIODS_MAX) {
      stopSaving(1);
    } else {
      pausePeriods = 1;
      trial = new Series();
    }
  }

  private void stopSaving(int nextPausePeriods) {
    isSaving = false;
    pausePeriods = nextPausePeriods;
    savingPeriods = 0;
    plain = new Series();
    trial = new Series();
  }
}
