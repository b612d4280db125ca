package io.floe.bench;

import io.floe.bench.report.RoundLog;
import io.floe.bench.report.Series;
import java.io.IOException;

/// Repeats a round during which the machine was busy with other work. The round's own results play
/// no part in that decision. If the last attempt is busy too, it stays, and the report is flagged.
public record QuietRounds(Progress progress, int attemptsMax) {
  /// One attempt at a round, which adds its results to the log.
  @FunctionalInterface
  public interface Attempt {
    /// Returns the [OtherLoad] during its measurements.
    double run() throws IOException, InterruptedException;
  }

  public void run(RoundLog log, String workload, Attempt attempt)
      throws IOException, InterruptedException {
    RoundLog.Mark before = log.mark();
    double percent = attempt.run();
    for (int made = 1; made < attemptsMax && percent > Series.BUSY_PERCENT; made++) {
      progress.step("other work took %.0f %% of a core: repeating the round".formatted(percent));
      log.reset(before);
      percent = attempt.run();
    }
    log.add(workload, Series.OTHERS, "CPU % of a core", percent);
  }
}
