package io.floe.simulation.keys;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class VersionSimulationTest {
  @Test
  void versionsFormOneChainAndEveryAnswerIsTrue() {
    Long only = Long.getLong("floe.seed");
    int runs = Boolean.getBoolean("floe.test.full") ? 30_000 : 1_000;
    long stored = 0;
    for (long seed : only == null ? LongStream.range(0, runs).toArray() : new long[] {only}) {
      try {
        stored += VersionSimulation.run(seed);
      } catch (AssertionError | RuntimeException e) {
        throw new AssertionError("repeat it with -Dfloe.seed=" + seed + ": " + e, e);
      }
    }
    System.out.println("RESULT versioned records stored in the simulation: " + stored);
    assertThat(stored).isGreaterThanOrEqualTo(only == null ? 10L * runs : 0);
  }
}
