package io.floe.simulation.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.consensus.BrokenInvariant;
import java.util.EnumSet;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// `-Dfloe.seed=N` prints each step of one seed.
class UpgradeSimulationTest {
  private static final int SEEDS_MAX = 1_000;

  @Test
  void noNodeIsGivenWhatItCannotRead() {
    Long seed = Long.getLong("floe.seed");
    if (seed != null) {
      UpgradeSimulation.run(seed, null, System.out::println);
    }
    assertThat(run(15))
        .contains(
            UpgradeEvent.RAISE_APPENDED,
            UpgradeEvent.SECURITY_CHANGED,
            UpgradeEvent.SECURITY_REFUSED_FOR_THE_LEVEL,
            UpgradeEvent.FINALIZE_REFUSED);
  }

  @Test
  @Tag("full")
  void manySeedsReachEveryCase() {
    assertThat(run(SEEDS_MAX)).containsExactly(UpgradeEvent.values());
  }

  private static Set<UpgradeEvent> run(int seeds) {
    Set<UpgradeEvent> seen = EnumSet.noneOf(UpgradeEvent.class);
    for (long seed = 1; seed <= seeds; seed++) {
      try {
        seen.addAll(UpgradeSimulation.run(seed, null, null).keySet());
      } catch (BrokenInvariant | RuntimeException broken) {
        throw new AssertionError("rerun with -Dfloe.seed=" + seed, broken);
      }
    }
    return seen;
  }

  @ParameterizedTest
  @EnumSource(UpgradeBug.class)
  void catchesAPlantedBug(UpgradeBug bug) {
    String invariant =
        switch (bug) {
          case FOUNDS_ABOVE_A_SEED, TAKES_SILENCE_FOR_SUPPORT, PROPOSES_ABOVE_THE_LEVEL -> "U1";
          case IGNORES_THE_PROCESS_INCARNATION,
              APPENDS_BEHIND_A_REGISTRATION,
              APPENDS_BEHIND_A_RESERVED_TOPIC ->
              "U2";
          case ADMITS_AN_OLD_NODE, ADMITS_WHILE_A_RAISE_IS_PENDING -> "U3";
        };
    // A seed that catches the rarest bug. If the random draws change, the search takes longer.
    long first = bug == UpgradeBug.ADMITS_WHILE_A_RAISE_IS_PENDING ? 240 : 1;
    for (long seed = first; seed < first + SEEDS_MAX; seed++) {
      try {
        UpgradeSimulation.run(seed, bug, null);
      } catch (BrokenInvariant broken) {
        if (String.valueOf(broken.getMessage()).startsWith(invariant)) {
          return;
        }
      }
    }
    throw new AssertionError(invariant + " did not catch " + bug + " in " + SEEDS_MAX + " seeds");
  }
}
