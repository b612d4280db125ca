package io.floe.bench;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.bench.report.RoundLog;
import io.floe.bench.report.Series;
import java.util.Iterator;
import java.util.List;
import org.junit.jupiter.api.Test;

final class QuietRoundsTest {
  private final RoundLog log = new RoundLog();
  private int attempts;

  /// The result of each attempt is its number.
  private void round(Double... otherPercents) throws Exception {
    Iterator<Double> percents = List.of(otherPercents).iterator();
    QuietRounds.Attempt attempt =
        () -> {
          log.add("bulk", "Floe", "attempt", ++attempts);
          return percents.next();
        };
    new QuietRounds(Progress.onStandardError(), 3).run(log, "bulk", attempt);
  }

  @Test
  void replacesOnlyTheResultsOfABusyRound() throws Exception {
    round(20.0);
    round(21.0, 5.0);

    assertThat(log.series())
        .map(Series::rounds)
        .containsExactly(List.of(1.0, 3.0), List.of(20.0, 5.0));
  }

  @Test
  void keepsTheLastAttemptWithItsLoadIfAllAreBusy() throws Exception {
    round(30.0, 25.0, 40.0);

    assertThat(log.series()).map(Series::rounds).containsExactly(List.of(3.0), List.of(40.0));
  }
}
