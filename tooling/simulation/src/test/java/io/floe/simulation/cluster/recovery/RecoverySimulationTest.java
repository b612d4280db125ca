package io.floe.simulation.cluster.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.floe.consensus.BrokenInvariant;
import io.floe.simulation.cluster.bug.RecoveryBug;
import io.floe.simulation.cluster.recovery.RecoverySimulation.Case;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The recovery from a lost metadata majority. `-Dfloe.recovery.seed=N` prints the steps of one
/// seed, and `-Dfloe.recovery.seeds=N` runs more of them in the long form.
class RecoverySimulationTest {
  /// A search for something rare ends here.
  private static final int SEED_MAX = 2_000;

  @Test
  void keepsOrReportsEveryAcknowledgedRecord() {
    Long seed = Long.getLong("floe.recovery.seed");
    if (seed == null) {
      run(4, false, Set.of(Case.ACKED_RECORD_LOST, Case.UNLISTED_SEGMENT_ADOPTED));
    } else {
      runOne(seed, Boolean.getBoolean("floe.recovery.compaction"), System.out::println);
    }
  }

  @Test
  @Tag("full")
  void goesThroughEveryCase() {
    Set<Case> cases = EnumSet.allOf(Case.class);
    cases.removeIf(Case::needsCompaction);
    run(Integer.getInteger("floe.recovery.seeds", 100), false, cases);
  }

  @Test
  @Tag("full")
  void keepsOrReportsTheLatestValuesOfACompactedTopic() {
    // A deleted key comes back too seldom to wait for it.
    Set<Case> cases = EnumSet.range(Case.OUTPUT_KEPT, Case.STALE_RANGE_REPORTED);
    run(Integer.getInteger("floe.recovery.seeds", 20), true, cases);
  }

  private static Set<Case> runOne(
      long seed, boolean isCompacted, @Nullable Consumer<String> story) {
    return isCompacted
        ? RecoverySimulation.runWithCompaction(seed, story)
        : RecoverySimulation.run(seed, null, story);
  }

  /// Runs at least `seeds` seeds, and as many more as it takes to see the cases.
  private static void run(int seeds, boolean isCompacted, Set<Case> cases) {
    Map<Case, Integer> seen = new EnumMap<>(Case.class);
    int seed = 0;
    while (seed < seeds || (seed < SEED_MAX && !seen.keySet().containsAll(cases))) {
      seed++;
      try {
        runOne(seed, isCompacted, null).forEach(each -> seen.merge(each, 1, Integer::sum));
      } catch (BrokenInvariant | RuntimeException e) {
        String options =
            "-Dfloe.recovery.seed=" + seed + " -Dfloe.recovery.compaction=" + isCompacted;
        throw new AssertionError("rerun with " + options + ": " + e, e);
      }
    }
    System.out.println(seed + " seeds: " + seen);
    assertThat(seen.keySet()).containsAll(cases);
  }

  @Test
  void catchesACounterThatIsRaisedOverUnlistedSegments() {
    catchesAPlantedBug(RecoveryBug.UNLISTED_SEGMENTS_IGNORED, 1, "nothing destroyed");
  }

  /// The search starts at a seed that is known to show the bug.
  @ParameterizedTest
  @Tag("full")
  @CsvSource({
    "QUARANTINE_SKIPPED, 1, nothing destroyed",
    "UNCONFIRMED_NOT_REPORTED, 97, readable or reported",
    "OFFSETS_SKIP_ONE_SEGMENT, 42, nothing reused",
    "SEGMENT_IDS_NOT_SKIPPED, 1, nothing reused",
    "EPOCHS_NOT_SKIPPED, 1, nothing reused",
    "PRODUCER_IDS_NOT_SKIPPED, 1, nothing reused"
  })
  void catchesAPlantedBug(RecoveryBug bug, int firstSeed, String rule) {
    assertThatThrownBy(
            () -> {
              for (int seed = firstSeed; seed <= SEED_MAX; seed++) {
                System.out.println(bug + ": seed " + seed);
                RecoverySimulation.run(seed, bug, null);
              }
            })
        .isInstanceOf(BrokenInvariant.class)
        .hasMessageContaining(rule);
  }
}
