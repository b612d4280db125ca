package io.floe.simulation.cluster;

import io.floe.consensus.BrokenInvariant;
import java.util.EnumMap;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import io.floe.simulation.cluster.RecoverySimulation.Case;
import org.junit.jupiter.params.provider.CsvSource;

/// The recovery from a lost metadata majority. `-Dfloe.recovery.seed=N` runs one seed and prints it.
class RecoverySimulationTest {
  @Test
  void keepsOrReportsEveryAcknowledgedRecord() {
    Long seed = Long.getLong("floe.recovery.seed");
    if (seed == null) {
      assertThat(run(8)).contains(Case.ACKED_RECORD_LOST, Case.UNLISTED_SEGMENT_ADOPTED);
    } else {
      RecoverySimulation.run(seed, null, System.out::println);
    }
  }

  @Test
  @Tag("full")
  void goesThroughEveryCase() {
    assertThat(run(Integer.getInteger("floe.recovery.seeds", 200))).containsOnly(Case.values());
  }

  private static Set<Case> run(int seeds) {
    Map<Case, Integer> seen = new EnumMap<>(Case.class);
    for (int seed = 1; seed <= seeds; seed++) {
      try {
        RecoverySimulation.run(seed, null, null).forEach(each -> seen.merge(each, 1, Integer::sum));
      } catch (BrokenInvariant | RuntimeException e) {
        throw new AssertionError("rerun with -Dfloe.recovery.seed=" + seed + ": " + e, e);
      }
    }
    System.out.println(seeds + " seeds: " + seen);
    return seen.keySet();
  }

  @ParameterizedTest
  @Tag("full")
  @CsvSource({
    "UNLISTED_SEGMENTS_IGNORED, nothing destroyed",
    "QUARANTINE_SKIPPED, nothing destroyed",
    "UNCONFIRMED_NOT_REPORTED, readable or reported",
    "OFFSETS_SKIP_ONE_SEGMENT, nothing reused",
    "SEGMENT_IDS_NOT_SKIPPED, nothing reused",
    "EPOCHS_NOT_SKIPPED, nothing reused",
    "PRODUCER_IDS_NOT_SKIPPED, nothing reused"
  })
  void catchesAPlantedBug(RecoveryBug bug, String rule) {
    assertThatThrownBy(
            () -> {
              for (int seed = 1; seed <= 1_000; seed++) {
                System.out.println(bug + ": seed " + seed);
                RecoverySimulation.run(seed, bug, null);
              }
            })
        .isInstanceOf(BrokenInvariant.class)
        .hasMessageContaining(rule);
  }
}
