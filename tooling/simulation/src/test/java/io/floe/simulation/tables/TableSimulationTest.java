package io.floe.simulation.tables;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.consensus.BrokenInvariant;
import java.util.EnumSet;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Rerun a seed with `./floe dev sim --tables --seed N`. The checks are tested by planted bugs.
final class TableSimulationTest {
  private static final int SEEDS = Boolean.getBoolean("floe.test.full") ? 20 : 1;

  @Test
  void anAppendTableHasEachCommittedRecordOnce() {
    runFrom(2);
  }

  @Test
  void anUpsertTableHasTheLastValueOfEachKey() {
    runFrom(1);
  }

  @Test
  @Tag("full")
  void aSeedRepeatsItsRun() {
    for (long seed = 1; seed <= 4; seed++) {
      assertThat(TableSimulation.run(seed, null)).isEqualTo(TableSimulation.run(seed, null));
    }
  }

  /// Any change to the worker's requests changes what a seed does, so a few more may be needed to
  /// reach every case.
  private static void runFrom(long first) {
    Set<TableCase> cases = EnumSet.noneOf(TableCase.class);
    for (int run = 0; run < SEEDS + (cases.size() < TableCase.values().length ? 3 : 0); run++) {
      long seed = first + 2L * run;
      try {
        cases.addAll(TableSimulation.run(seed, null).keySet());
      } catch (RuntimeException | BrokenInvariant e) {
        throw new AssertionError("seed " + seed + ": " + e.getMessage(), e);
      }
    }
    assertThat(cases).containsExactly(TableCase.values());
  }
}
