package io.floe.simulation.cluster.compaction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.floe.consensus.BrokenInvariant;
import io.floe.simulation.cluster.ClusterFault;
import io.floe.simulation.cluster.ClusterSimulation;
import io.floe.simulation.cluster.ClusterSimulation.Plan;
import io.floe.simulation.cluster.ClusterSimulation.Report;
import io.floe.simulation.cluster.ClusterSimulation.Special;
import io.floe.simulation.cluster.bug.CompactionBug;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Compaction on the simulated cluster. Every failure names its seed, and `./floe dev sim --cluster
/// --compaction --steps 6000 --seed N` prints that run.
///
/// A recorded seed is where a search begins. If the random draws change, it only takes longer.
final class CompactionSimulationTest {
  private static final int STEPS = 6_000;
  private static final int SEEDS_MAX = 2_000;

  private static Plan plan(long seed, Special special, CompactionBug bug) {
    return new Plan(seed, STEPS, null, special).withCompaction(bug);
  }

  /// The cases and faults that a seed reaches.
  private static Set<Enum<?>> run(long seed, Special special) {
    try {
      Report report = ClusterSimulation.run(plan(seed, special, CompactionBug.NONE), null);
      Set<Enum<?>> reached = new HashSet<>(report.compactionCases().keySet());
      reached.addAll(report.faults().keySet());
      return reached;
    } catch (BrokenInvariant broken) {
      throw new AssertionError(special + ", seed " + seed, broken);
    }
  }

  /// Runs at least `seeds` seeds, and as many more as it takes to reach the wanted cases.
  private static void reach(Special special, int seeds, List<? extends Enum<?>> wanted) {
    Set<Enum<?>> reached = new HashSet<>();
    for (int seed = 1;
        seed <= seeds || (seed <= SEEDS_MAX && !reached.containsAll(wanted));
        seed++) {
      reached.addAll(run(seed, special));
    }
    assertThat(reached).containsAll(wanted);
  }

  @Test
  void convergesToTheLatestCommittedValues() {
    reach(
        Special.TRANSACTIONS,
        1,
        List.of(
            CompactionCase.RECORD_SUPERSEDED,
            CompactionCase.TOMBSTONE_EXPIRED,
            CompactionCase.MARKER_REMOVED,
            CompactionCase.SEGMENTS_MERGED,
            CompactionCase.READER_FINISHED));
  }

  @ParameterizedTest
  @Tag("full")
  @EnumSource(names = {"NONE", "TRANSACTIONS"})
  void reachesEveryCaseWithManySeeds(Special special) {
    List<Enum<?>> wanted = new ArrayList<>();
    Arrays.stream(CompactionCase.values())
        .filter(each -> each.isExpectedOf(special))
        .forEach(wanted::add);
    wanted.addAll(
        List.of(
            ClusterFault.POWER_LOST,
            ClusterFault.STORE_WIPED,
            ClusterFault.BIT_FLIP_IN_SEALED,
            ClusterFault.GROUP_PARTITION,
            ClusterFault.METADATA_REPLY_LOST,
            ClusterFault.ROLL_MOVED,
            ClusterFault.SEAL_BEGUN,
            ClusterFault.TRIMMED));
    reach(special, Integer.getInteger("floe.compaction.seeds", 40), wanted);
  }

  @ParameterizedTest
  @Tag("full")
  @EnumSource(
      mode = EnumSource.Mode.EXCLUDE,
      names = {"NONE", "TRANSACTIONS", "MIXED_PRODUCERS"})
  void convergesInEveryOtherVariant(Special special) {
    reach(special, 5, List.of(CompactionCase.REWRITE_COMMITTED, CompactionCase.TOMBSTONE_EXPIRED));
  }

  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
  void catchesAPlantedBug(CompactionBug bug) {
    long seed = search(bug, recordedSeed(bug));
    if (seed != recordedSeed(bug)) {
      System.out.println("RESULT to shorten this test, record seed " + seed + " for " + bug);
    }
  }

  @ParameterizedTest
  @Tag("full")
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
  void catchesAPlantedBugWithAnotherSeedThatPassesWithoutIt(CompactionBug bug) {
    run(search(bug, recordedSeed(bug) + 1), variant(bug));
  }

  /// Returns the first seed that catches the bug.
  private static long search(CompactionBug bug, long first) {
    long[] seed = {first};
    assertThatThrownBy(
            () -> {
              for (; seed[0] < first + SEEDS_MAX; seed[0]++) {
                ClusterSimulation.run(plan(seed[0], variant(bug), bug), null);
              }
            })
        .as(() -> bug + ", seed " + seed[0])
        .isInstanceOf(BrokenInvariant.class)
        .hasMessageMatching("(?s)(" + symptom(bug) + ").*");
    return seed[0];
  }

  private static Special variant(CompactionBug bug) {
    return bug == CompactionBug.ABORTED_RECORD_SUPERSEDES ? Special.TRANSACTIONS : Special.NONE;
  }

  private static long recordedSeed(CompactionBug bug) {
    return switch (bug) {
      case GENERATION_IGNORED -> 2_767;
      case COMMIT_BEFORE_SYNC, PRODUCER_STATE_REPLAYED_FROM_OUTPUT -> 4;
      case ABORTED_RECORD_SUPERSEDES -> 8;
      case GROUPS_OUT_OF_ORDER, TOMBSTONE_AGED_BY_ITS_TIMESTAMP -> 2;
      case NEWEST_EPOCH -> 3;
      case PENDING_OUTPUT_CLEANED_AS_ORPHAN -> 60;
      case LAST_RECORD_EXPIRES -> 3;
      case NONE -> throw new IllegalArgumentException("not a bug");
    };
  }

  private static String symptom(CompactionBug bug) {
    return switch (bug) {
      case NONE -> throw new IllegalArgumentException("not a bug");
      case COMMIT_BEFORE_SYNC, PENDING_OUTPUT_CLEANED_AS_ORPHAN -> "I28";
      case GENERATION_IGNORED -> "scan is current";
      case GROUPS_OUT_OF_ORDER -> "I27";
      case ABORTED_RECORD_SUPERSEDES, TOMBSTONE_AGED_BY_ITS_TIMESTAMP, LAST_RECORD_EXPIRES -> "I26";
      case NEWEST_EPOCH -> "no false truncation";
      case PRODUCER_STATE_REPLAYED_FROM_OUTPUT -> "I18";
    };
  }

  @Test
  @Tag("full")
  void runsTheSameWayForTheSameSeed() {
    List<String> first = new ArrayList<>();
    List<String> second = new ArrayList<>();
    Plan plan = plan(3, Special.TRANSACTIONS, CompactionBug.NONE);
    ClusterSimulation.run(plan, first::add);
    ClusterSimulation.run(plan, second::add);
    assertThat(first).anyMatch(line -> line.contains("RewriteCommitted")).isEqualTo(second);
  }
}
