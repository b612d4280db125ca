package io.floe.simulation.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.consensus.BrokenInvariant;
import io.floe.simulation.cluster.ClusterFault;
import io.floe.simulation.cluster.ClusterSimulation;
import io.floe.simulation.cluster.ClusterSimulation.Plan;
import io.floe.simulation.cluster.ClusterSimulation.Report;
import io.floe.simulation.cluster.ClusterSimulation.Special;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Transactions on the simulated cluster. Every failure names its seed, and `./floe dev sim
/// --cluster --transactions --steps 6000 --seed N` prints that run.
///
/// A recorded seed is where a search begins. If the random draws change, it only takes longer.
final class TransactionSimulationTest {
  private static final int STEPS = 6_000;
  private static final int SEEDS_MAX = 2_000;

  private static Plan plan(long seed, TransactionBug bug) {
    return new Plan(seed, STEPS, null, Special.TRANSACTIONS, bug);
  }

  private static Report run(long seed) {
    try {
      return ClusterSimulation.run(plan(seed, TransactionBug.NONE), null);
    } catch (BrokenInvariant broken) {
      throw new AssertionError("seed " + seed, broken);
    }
  }

  /// Runs the seeds up to `last`, and returns the cases and faults that they reached.
  private static Set<Enum<?>> reachedBy(int last) {
    Set<Enum<?>> reached = new HashSet<>();
    for (long seed = 1; seed <= last; seed++) {
      Report report = run(seed);
      reached.addAll(report.transactionCases().keySet());
      reached.addAll(report.faults().keySet());
    }
    return reached;
  }

  @Test
  void keepsTheInvariantsAndEndsEveryTransaction() {
    assertThat(reachedBy(10))
        .contains(
            TransactionCase.COMMITTED_WITH_KIP_890,
            TransactionCase.COMMITTED_WITH_THE_OLDER_PROTOCOL,
            TransactionCase.ABORTED_BY_ITS_TIMEOUT,
            TransactionCase.TRANSACTIONAL_ID_EVICTED,
            TransactionCase.WRITER_INHERITED_A_TRANSACTION,
            TransactionCase.READ_SKIPPED_AN_ABORTED_BATCH);
  }

  @Test
  @Tag("full")
  void reachesEveryCaseWithManySeeds() {
    assertThat(reachedBy(Integer.getInteger("floe.transactions.seeds", 600)))
        .contains(TransactionCase.values())
        .contains(
            ClusterFault.POWER_LOST_EVERYWHERE,
            ClusterFault.PROCESS_PAUSED,
            ClusterFault.ROLL_MOVED,
            ClusterFault.SEAL_BEGUN,
            ClusterFault.STORE_WIPED,
            ClusterFault.BIT_FLIP_IN_SEALED,
            ClusterFault.COPY_REPAIRED,
            ClusterFault.DISK_FULL,
            ClusterFault.TRIMMED);
  }

  /// KAFKA-17754. The same history of a KIP-890 client breaks I21, and fails any run.
  @Test
  void aLateRequestOfTheOlderProtocolCanJoinTheNextTransaction() {
    assertThat(seedsFrom(280))
        .anyMatch(
            seed ->
                run(seed)
                    .transactionCases()
                    .containsKey(TransactionCase.ANOMALY_OF_THE_OLDER_PROTOCOL));
  }

  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
  void catchesAPlantedBug(TransactionBug bug) {
    for (long seed : seedsFrom(firstSeed(bug))) {
      try {
        ClusterSimulation.run(plan(seed, bug), null);
      } catch (BrokenInvariant broken) {
        assertThat(broken.getMessage()).as("seed %d", seed).matches("(?s)(" + symptom(bug) + ").*");
        run(seed);
        return;
      }
    }
    throw new AssertionError(bug + " was not caught by " + SEEDS_MAX + " seeds");
  }

  private static List<Long> seedsFrom(long first) {
    return LongStream.range(first, first + SEEDS_MAX).boxed().toList();
  }

  private static long firstSeed(TransactionBug bug) {
    return switch (bug) {
      case VERIFICATION_WITHOUT_LEADERSHIP_CHECK -> 10;
      case VERIFICATION_SURVIVES_A_MARKER -> 141;
      case NUMBER_IGNORED -> 69;
      case MISSING_LIST_READ_AS_EMPTY -> 8;
      case STALE_ANSWER_ABORTS_THE_NEXT_TRANSACTION -> 19;
      case CHECKPOINT_SPLITS_A_KEY -> 131;
      default -> 1;
    };
  }

  private static String symptom(TransactionBug bug) {
    return switch (bug) {
      case NONE -> throw new IllegalArgumentException("not a bug");

      case MARKER_BEFORE_PREPARE_COMMITS -> "I21";
      case NUMBER_IGNORED, STALE_ANSWER_ABORTS_THE_NEXT_TRANSACTION, CHECKPOINT_SPLITS_A_KEY ->
          "I21";
      case VERIFICATION_WITHOUT_LEADERSHIP_CHECK, VERIFICATION_SURVIVES_A_MARKER -> "I24|I25";
      case MISMATCH_ACKNOWLEDGED -> "I24";
      case PREPARE_NOT_RESENT -> "liveness: a transaction hangs";
      case LSO_ADVANCED_BY_AN_UNCOMMITTED_MARKER,
          OPEN_TRANSACTION_EVICTED,
          LATER_OUTCOME_LISTS_IGNORED,
          MISSING_LIST_READ_AS_EMPTY ->
          "I22";
    };
  }

  @Test
  void runsTheSameWayForTheSameSeed() {
    List<String> first = new ArrayList<>();
    List<String> second = new ArrayList<>();
    Plan plan = new Plan(3, 2_000, null, Special.TRANSACTIONS);
    ClusterSimulation.run(plan, first::add);
    ClusterSimulation.run(plan, second::add);
    assertThat(first).hasSizeGreaterThan(100).isEqualTo(second);
  }
}
