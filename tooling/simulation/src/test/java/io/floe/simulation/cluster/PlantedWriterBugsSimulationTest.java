package io.floe.simulation.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.consensus.BrokenInvariant;
import io.floe.simulation.cluster.bug.WriterBug;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Each bug planted in a writer's cores is caught, by the checker that is responsible for it.
class PlantedWriterBugsSimulationTest {
  private static final int SEEDS_MAX = 300;
  private static final int STEPS = 3_000;

  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
  void isCaught(WriterBug bug) {
    for (long seed = 1; seed <= SEEDS_MAX; seed++) {
      ClusterSimulation.Plan plan = new ClusterSimulation.Plan(seed, STEPS, null);
      try {
        ClusterSimulation.runWith(plan, bug);
      } catch (BrokenInvariant broken) {
        assertThat(broken).as("seed %d", seed).hasMessageContaining(symptom(bug));
        assertThat(ClusterSimulation.runWith(plan, WriterBug.NONE).steps()).isGreaterThan(STEPS);
        return;
      }
    }
    throw new AssertionError(bug + " was not caught by seeds 1 to " + SEEDS_MAX);
  }

  private static String symptom(WriterBug bug) {
    return switch (bug) {
      case NONE -> throw new IllegalArgumentException("not a bug");
      case SIZE_LIMIT_IGNORED -> "a full segment is not rolled";
      case FULL_DISK_TIMEOUT_RESTARTED -> "a writer stays on a full disk";
      case INCOMPLETE_REPLICAS_LISTED -> "I7";
      case IDLE_DISK_COUNTED_AS_STALLED -> "a healthy disk is reported as stalled";
      case APPEND_OVERTAKES_THE_QUEUE -> "I17";
      case STOPPED_BY_ITS_OWN_ROLL -> "a writer is stopped in its own epoch";
    };
  }
}
