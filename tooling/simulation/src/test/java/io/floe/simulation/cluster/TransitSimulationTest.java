package io.floe.simulation.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.consensus.BrokenInvariant;
import io.floe.simulation.cluster.bug.CompactionBug;
import io.floe.simulation.cluster.transit.TransitBug;
import io.floe.simulation.cluster.transit.TransitCase;
import java.util.EnumSet;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/// The cluster's simulation with replication through an unreliable object store.
class TransitSimulationTest {
  private static final int SEEDS = Boolean.getBoolean("floe.test.full") ? 150 : 6;
  private static final int SEEDS_MAX = 300;
  private static final int STEPS = 3_000;

  private static ClusterSimulation.Plan plan(long seed, ClusterSimulation.Special special) {
    return new ClusterSimulation.Plan(seed, STEPS, null, special).withTransit(TransitBug.NONE);
  }

  private static ClusterSimulation.Report run(ClusterSimulation.Plan plan) {
    try {
      return ClusterSimulation.run(plan, null);
    } catch (BrokenInvariant broken) {
      throw new AssertionError(plan.toString(), broken);
    }
  }

  @Test
  void reachesEveryCase() {
    Set<TransitCase> missing = EnumSet.allOf(TransitCase.class);
    for (long seed = 1; seed <= SEEDS || (seed <= SEEDS_MAX && !missing.isEmpty()); seed++) {
      missing.removeAll(run(plan(seed, ClusterSimulation.Special.NONE)).transitCases().keySet());
    }

    assertThat(missing).isEmpty();
  }

  @ParameterizedTest
  @EnumSource(
      names = {"TRANSACTIONS", "MOVING_PRODUCERS", "MIXED_PRODUCERS", "HARD_SEALS", "WRITTEN"})
  void keepsTheGuaranteesOfOtherFeatures(ClusterSimulation.Special special) {
    long stubs = 0;
    for (long seed = 1; seed <= SEEDS; seed++) {
      stubs += run(plan(seed, special)).transitCases().getOrDefault(TransitCase.SENT_AS_STUBS, 0L);
    }

    assertThat(stubs).isPositive();
  }

  @Test
  void keepsTheGuaranteesOfCompaction() {
    for (long seed = 1; seed <= SEEDS / 3; seed++) {
      ClusterSimulation.Plan plan =
          new ClusterSimulation.Plan(seed, 4 * STEPS, null)
              .withCompaction(CompactionBug.NONE)
              .withTransit(TransitBug.NONE);

      assertThat(run(plan).transitCases()).containsKey(TransitCase.BLOCK_LOADED);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "RELEASED_WHEN_UPLOADED, P3",
    "DIRECT_BATCH_OVERTAKES_A_PARCEL, P3",
    "REPEATED_FRAME_HAS_STUBS, is repeated with stubs",
    "FENCED_REPLICA_WAITS_FOR_A_BLOCK, waits for a block",
    "CONSTANT_CONNECTION_NUMBER, P5",
    "RELAY_REPEATS_A_CALL, P3 Relay",
    "TIMEOUT_REPORTED_AS_REFUSAL, P6",
    "OVERTAKEN_CALL_APPENDED, P3 Relay"
  })
  void catchesAPlantedBug(TransitBug bug, String symptom) {
    for (long seed = 1; seed <= SEEDS_MAX; seed++) {
      try {
        ClusterSimulation.run(plan(seed, ClusterSimulation.Special.NONE).withTransit(bug), null);
      } catch (BrokenInvariant broken) {
        assertThat(broken).as("seed %d", seed).hasMessageContaining(symptom);
        return;
      }
    }
    throw new AssertionError(bug + " was not caught by seeds 1 to " + SEEDS_MAX);
  }
}
