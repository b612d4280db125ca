package io.floe.simulation.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.consensus.BrokenInvariant;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Every failure names its seed; `./floe dev sim --cluster --seed N` tells its story.
class ClusterSimulationTest {
  private static final boolean IS_FULL = Boolean.getBoolean("floe.test.full");
  private static final int SEEDS = Integer.getInteger("floe.cluster.seeds", IS_FULL ? 1_000 : 200);
  private static final int SEEDS_WITH_TRIMS = IS_FULL ? 300 : 60;
  private static final int SEEDS_WITH_WRITTEN = IS_FULL ? 300 : 60;
  private static final int SPECIAL_SEEDS = IS_FULL ? 200 : 30;
  private static final int MORE_SEEDS_MAX = 600;
  private static final int STEPS = 3_000;

  private static ClusterSimulation.Report run(long seed) {
    ClusterSimulation.Plan plan = new ClusterSimulation.Plan(seed, STEPS, null);
    try {
      return ClusterSimulation.run(plan, null);
    } catch (BrokenInvariant broken) {
      throw new AssertionError(plan.toString(), broken);
    }
  }

  @Test
  void keepsEveryPromiseWhateverFails() {
    Map<ClusterFault, Long> faults = new EnumMap<>(ClusterFault.class);
    long steps = 0;
    long acked = 0;
    long read = 0;
    // What never happened was not tested, so more seeds follow until it has.
    Set<ClusterFault> missing =
        EnumSet.copyOf(List.of(ClusterFault.of(ClusterSimulation.Special.NONE)));
    missing.removeAll(List.of(ClusterFault.SEAL_COUNTED_SHORT, ClusterFault.TAIL_DROPPED)); // Rare.
    int seeds = 0;
    while (seeds < SEEDS || (!missing.isEmpty() && seeds < SEEDS + MORE_SEEDS_MAX)) {
      ClusterSimulation.Report report = run(++seeds);
      report.faults().forEach((fault, count) -> faults.merge(fault, count, Long::sum));
      missing.removeIf(fault -> faults.getOrDefault(fault, 0L) > 0);
      steps += report.steps();
      acked += report.acked();
      read += report.read();
    }
    System.out.printf(
        "cluster simulation: %,d seeds, %,d steps, %,d acked, %,d read, %s%n",
        seeds, steps, acked, read, faults);
    assertThat(acked).isGreaterThan(10L * seeds);
    assertThat(read).isGreaterThan(10L * seeds);
    assertThat(missing).as("faults that never happened").isEmpty();
  }

  @Test
  void losesNothingToTrueOrFalseCrashSignals() {
    Map<ClusterFault, Long> faults = new EnumMap<>(ClusterFault.class);
    for (long seed = 1; seed <= SPECIAL_SEEDS; seed++) {
      ClusterSimulation.Plan plan =
          new ClusterSimulation.Plan(seed, STEPS, null, ClusterSimulation.Special.CRASH_SIGNALS);
      try {
        ClusterSimulation.run(plan, null)
            .faults()
            .forEach((fault, count) -> faults.merge(fault, count, Long::sum));
      } catch (BrokenInvariant broken) {
        throw new AssertionError(plan.toString(), broken);
      }
    }
    assertThat(faults.get(ClusterFault.CRASH_SIGNAL)).isGreaterThan(SPECIAL_SEEDS);
    assertThat(faults.get(ClusterFault.FALSE_CRASH_SIGNAL)).isGreaterThan(SPECIAL_SEEDS);
  }

  @Test
  void aStoppingNodeHandsItsPartitionsOverAndLosesNothing() {
    long handovers = 0;
    for (long seed = 1; seed <= SPECIAL_SEEDS; seed++) {
      ClusterSimulation.Plan plan =
          new ClusterSimulation.Plan(seed, STEPS, null, ClusterSimulation.Special.HANDOVERS);
      try {
        handovers += ClusterSimulation.run(plan, null).faults().get(ClusterFault.HANDED_OVER);
      } catch (BrokenInvariant broken) {
        throw new AssertionError(plan.toString(), broken);
      }
    }
    // Each run ends with one that has no faults.
    assertThat(handovers).isGreaterThan(5L * SPECIAL_SEEDS / 4);
  }

  /// Records leave the front of the logs meanwhile: by users, and as retention does.
  @Test
  void keepsEveryPromiseWhileOldRecordsGo() {
    Map<ClusterFault, Long> faults = new EnumMap<>(ClusterFault.class);
    // A trim that leaves only an empty segment is rare: more seeds run until one has it.
    for (long seed = 1;
        seed <= SEEDS_WITH_TRIMS
            || (seed <= 10L * SEEDS_WITH_TRIMS
                && !faults.containsKey(ClusterFault.TRIMMED_TO_AN_EMPTY_SEGMENT));
        seed++) {
      ClusterSimulation.Plan plan =
          new ClusterSimulation.Plan(seed, STEPS, null, ClusterSimulation.Special.TRIMS);
      try {
        ClusterSimulation.run(plan, null)
            .faults()
            .forEach((fault, count) -> faults.merge(fault, count, Long::sum));
      } catch (BrokenInvariant broken) {
        throw new AssertionError(plan.toString(), broken);
      }
    }
    for (ClusterFault fault :
        List.of(
            ClusterFault.TRIMMED,
            ClusterFault.TRIMMED_TO_AN_EMPTY_SEGMENT,
            ClusterFault.TRIM_REFUSED,
            ClusterFault.READ_BELOW_THE_LOG_START)) {
      assertThat(faults.getOrDefault(fault, 0L)).as(fault.name()).isPositive();
    }
  }

  /// Of one of the partitions records are acked when they are written: as long as fewer machines
  /// than make an ack quorum lose power nothing is lost.
  @Test
  void keepsEveryPromiseWhileCopiesLoseWhatTheyAcked() {
    long lost = 0;
    for (long seed = 1; seed <= SEEDS_WITH_WRITTEN; seed++) {
      ClusterSimulation.Plan plan =
          new ClusterSimulation.Plan(seed, STEPS, null, ClusterSimulation.Special.WRITTEN);
      try {
        lost +=
            ClusterSimulation.run(plan, null)
                .faults()
                .getOrDefault(ClusterFault.ACKED_LOST_BY_A_COPY, 0L);
      } catch (BrokenInvariant broken) {
        throw new AssertionError(plan.toString(), broken);
      }
    }
    assertThat(lost).isGreaterThan(SEEDS_WITH_WRITTEN / 10);
  }

  /// Acknowledged records may be lost by an operator's force, and only where the metadata says so;
  /// an old writer answers nothing while nobody around it knows that it was replaced; and nodes
  /// that are emptied lose nothing, and no producer's batch overtakes its first.
  @ParameterizedTest
  @EnumSource(
      names = {
        "FORCED_SEALS",
        "UNINFORMED_WRITERS",
        "DRAINS",
        "ASSIGNMENTS",
        "HARD_SEALS",
        "MOVING_PRODUCERS",
        "SINGLE_REPLICA"
      })
  void keepsEveryPromiseInSpecialRuns(ClusterSimulation.Special special) {
    for (long seed = 1; seed <= SPECIAL_SEEDS; seed++) {
      ClusterSimulation.Plan plan = new ClusterSimulation.Plan(seed, STEPS, null, special);
      try {
        assertThat(ClusterSimulation.run(plan, null).steps()).isGreaterThan(STEPS);
      } catch (BrokenInvariant broken) {
        throw new AssertionError(plan.toString(), broken);
      }
    }
  }

  @Test
  void keepsEveryPromiseToZombiesAndProducersWithoutAnId() {
    Map<ClusterFault, Long> faults = new EnumMap<>(ClusterFault.class);
    for (long seed = 1; seed <= SPECIAL_SEEDS; seed++) {
      ClusterSimulation.Plan plan =
          new ClusterSimulation.Plan(seed, STEPS, null, ClusterSimulation.Special.MIXED_PRODUCERS);
      try {
        ClusterSimulation.run(plan, null)
            .faults()
            .forEach((fault, count) -> faults.merge(fault, count, Long::sum));
      } catch (BrokenInvariant broken) {
        throw new AssertionError(plan.toString(), broken);
      }
    }
    assertThat(faults)
        .containsKeys(ClusterFault.PRODUCER_FENCED, ClusterFault.RETRY_APPENDED_AGAIN);
  }

  /// With one replica, no other node can make up for what a recovery loses.
  @Test
  void keepsEveryPromiseWithAPowerLossAtAnyStep() {
    ClusterSimulation.Plan plan =
        new ClusterSimulation.Plan(7, 0, null, ClusterSimulation.Special.SINGLE_REPLICA);
    int ackedBeforeLastLoss = 0;
    for (int step = 1; step <= 300; step++) {
      try {
        ClusterSimulation cluster = new ClusterSimulation(plan, null, null);
        cluster.found();
        cluster.runWithFaults(step);
        ackedBeforeLastLoss = cluster.history.clients.acks();
        cluster.nodes.forEach(node -> node.crash(true));
        cluster.runWithFaults(50);
        assertThat(cluster.finish().faults()).containsKey(ClusterFault.POWER_LOST);
      } catch (BrokenInvariant broken) {
        throw new AssertionError("power loss after step " + step + " of " + plan, broken);
      }
    }
    assertThat(ackedBeforeLastLoss).isGreaterThan(10);
  }

  /// Seeds that once found a mistake, or a gap, in the cores or in the protocol: a pipelined
  /// producer whose first batch met no writer (14), a registration of a former life that came late
  /// (19, 60), a wiped node whose process has the old number (20), a lost store and a copy in doubt
  /// (64), an older OPEN applied over a footer (70), a segment opened on two stores that had been
  /// wiped before and were registered still (411: more loss than is promised to be survived, which
  /// the simulator must not do).
  @ParameterizedTest
  @ValueSource(longs = {14, 19, 20, 60, 64, 70, 411})
  void keepsEveryPromiseWithSeedsThatFoundSomething(long seed) {
    assertThat(run(seed).steps()).isGreaterThan(STEPS);
  }

  /// A `ReplaceReplica` that commits after its target deleted the copy (645, 1287), and a bit flip
  /// in the one replica that a lowered replication factor leaves (1692: the simulator must not).
  @ParameterizedTest
  @ValueSource(longs = {645, 1287, 1692})
  void movesLoseNothingWithSeedsThatFoundSomething(long seed) {
    ClusterSimulation.Plan plan =
        new ClusterSimulation.Plan(seed, STEPS, null, ClusterSimulation.Special.ASSIGNMENTS);
    assertThat(ClusterSimulation.run(plan, null).steps()).isGreaterThan(STEPS);
  }

  /// Two sealers that cannot reach each other (177), a roll that commits while its restarted writer
  /// seals the same segment (3891), and producer state that arrives for an earlier segment (3959).
  @ParameterizedTest
  @CsvSource({"177, 8000", "3891, 3000", "3959, 3000"})
  void movesSurviveRacesWithSeals(long seed, int steps) {
    ClusterSimulation.Plan plan =
        new ClusterSimulation.Plan(seed, steps, null, ClusterSimulation.Special.ASSIGNMENTS);
    assertThat(ClusterSimulation.run(plan, null).steps()).isGreaterThan(steps);
  }

  /// One of a segment's two replicas is damaged, and so is the only other store's partial copy.
  @Test
  void aSealEndsWithOnlyOneIntactReplica() {
    ClusterSimulation.Plan plan =
        new ClusterSimulation.Plan(2851, STEPS, null, ClusterSimulation.Special.ASSIGNMENTS);
    assertThat(ClusterSimulation.run(plan, null).steps()).isGreaterThan(STEPS);
  }

  /// These seeds draw a second loss of a segment whose ack quorum is 2. The first one hit a replica
  /// that a seal (2713, 3757) or a repair (4613) had completed, before the metadata listed it.
  @ParameterizedTest
  @ValueSource(longs = {2713, 3757, 4613})
  void countsTheLossOfAReplicaThatIsNotListedYet(long seed) {
    ClusterSimulation.Plan plan =
        new ClusterSimulation.Plan(seed, STEPS, null, ClusterSimulation.Special.ASSIGNMENTS);
    assertThat(ClusterSimulation.run(plan, null).steps()).isGreaterThan(STEPS);
  }

  /// A producer's second batch reaches a new writer before its first.
  @Test
  void noBatchOvertakesAProducersFirst() {
    int runsWithOvertaking = 0;
    for (long seed = 1; seed <= 100; seed++) {
      ClusterSimulation.Plan plan =
          new ClusterSimulation.Plan(seed, 100, null, ClusterSimulation.Special.MOVING_PRODUCERS);
      if (ClusterSimulation.run(plan, null)
          .faults()
          .containsKey(ClusterFault.FIRST_BATCH_OVERTAKEN)) {
        runsWithOvertaking++;
      }
    }
    assertThat(runsWithOvertaking).isGreaterThanOrEqualTo(2);
  }

  @Test
  void tellsTheSameStoryForTheSameSeed() {
    List<String> first = new ArrayList<>();
    List<String> second = new ArrayList<>();
    ClusterSimulation.Plan plan = new ClusterSimulation.Plan(11, STEPS, null);
    ClusterSimulation.run(plan, first::add);
    ClusterSimulation.run(plan, second::add);
    assertThat(first).hasSizeGreaterThan(100).isEqualTo(second);
  }
}
