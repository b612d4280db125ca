package io.floe.simulation.cluster.scale;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.simulation.cluster.host.Traffic;
import io.floe.simulation.cluster.scale.ScaleReport.Failure;
import java.util.List;
import org.junit.jupiter.api.Test;

class ScaleSimulationTest {
  private static final int NODES = 12;
  private static final int PARTITIONS = 600;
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
  void aFailoverTakesAtMostTwoCommitsForEachPartitionAndItsRepairOne() {
    for (Failure failure : List.of(REPORT.observer(), REPORT.leader())) {
      assertThat(failure.failover().commits()).isBetween(2L, 2L * failure.partitions());
      assertThat(failure.failover().messages()).containsKeys(Traffic.RAFT, "Fence", "FenceReport");
      assertThat(failure.repair().commits()).isBetween(1L, 1L * failure.partitions());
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
