package io.floe.simulation.schedule;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class ScheduleSimulationTest {
  @Test
  void eachRecordIsDeliveredOnceAndOnTimeUnlessItIsReplaced() {
    Long only = Long.getLong("floe.seed");
    int runs = Boolean.getBoolean("floe.test.full") ? 30_000 : 1_000;
    long delivered = 0;
    for (long seed : only == null ? LongStream.range(0, runs).toArray() : new long[] {only}) {
      try {
        delivered += ScheduleSimulation.run(seed);
      } catch (AssertionError | RuntimeException e) {
        throw new AssertionError("repeat it with -Dfloe.seed=" + seed + ": " + e, e);
      }
    }
    System.out.println("RESULT scheduled records delivered in the simulation: " + delivered);
    assertThat(delivered).isGreaterThanOrEqualTo(only == null ? 20L * runs : 0);
  }
}
