package io.floe.simulation.cluster.scale;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.simulation.cluster.host.Traffic;
import io.floe.simulation.cluster.scale.ScaleReport.Failure;
import java.util.List;
import org.junit.jupiter.api.Test;

/// The full size of `./floe dev sim --scale` takes minutes, so even the full suite has only a tenth
/// of its partitions.
class ScaleSimulationTest {
  private static final boolean IS_FULL = Boolean.getBoolean("floe.test.full");
  private static final int NODES = IS_FULL ? 100 : 12;
  private static final int PARTITIONS = IS_FULL ? 10_000 : 600;
  private static final ScaleReport REPORT =
      ScaleSimulation.run(new ScaleSimulation.Plan(1, NODES, PARTITIONS), _ -> {});

  @Test
  void everyPartitionOfAFailedNodeAcknowledgesBatchesAgain() {
    assertThat(REPORT.observer().partitions()).isEqualTo(PARTITIONS / NODES);
    assertThat(REPORT.leader().partitions()).isGreaterThanOrEqualTo(PARTITIONS / NODES);
    assertThat(REPORT.ackedBatches())
        .isEqualTo(
            PARTITIONS + 2 * (REPORT.observer().partitions() + REPORT.leader().partitions()));
  }

  @Test
  void theLossOfANodeCostsAFewCommitsForEachPartitionThatItLed() {
    for (Failure failure : List.of(REPORT.observer(), REPORT.leader())) {
      // Each segment needs a repair, and at most two commits for its seal. The rest is for Raft's
      // election and for the nodes' sessions.
      assertThat(failure.failover().commits() + failure.repair().commits())
          .isBetween(failure.partitions() + 2L, 3L * failure.partitions() + NODES);
      assertThat(failure.failover().messages())
          .containsKeys(Traffic.RAFT, Traffic.LIVENESS, "Fence", "FenceReport");
    }
  }

  @Test
  void anIdleClusterSendsOnlyHeartbeatsAndOneHighWatermarkForEachFollower() {
    assertThat(REPORT.idle().commits()).isZero();
    assertThat(REPORT.idle().messages())
        .containsOnlyKeys(Traffic.RAFT, "HighWatermarks")
        .containsEntry("HighWatermarks", 2L * PARTITIONS);
  }
}
