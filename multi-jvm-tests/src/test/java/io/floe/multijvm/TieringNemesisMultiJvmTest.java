package io.floe.multijvm;

import io.floe.multijvm.cluster.ClusterOptions;
import io.floe.multijvm.fault.FaultKind;
import io.floe.multijvm.workload.CompactionWorkload;
import io.floe.multijvm.workload.LogWorkload;
import io.floe.multijvm.workload.TieredWorkload;
import io.floe.multijvm.workload.TransactionWorkload;
import io.floe.multijvm.workload.Workload;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// One round of `./floe dev matrix --workload tiered-…`.
@Tag("full")
final class TieringNemesisMultiJvmTest {
  @RegisterExtension final ClusterFixture fixture = new ClusterFixture();

  @Test
  void recordsSurviveKillsAndPartitions() throws Exception {
    run(new LogWorkload(50));
  }

  @Test
  void transactionsSurviveKillsAndPartitions() throws Exception {
    run(new TransactionWorkload(50));
  }

  @Test
  void keysConvergeUnderKillsAndPartitions() throws Exception {
    run(new CompactionWorkload(100));
  }

  private void run(Workload clients) throws Exception {
    Workload workload = new TieredWorkload(clients, fixture.directory().resolve("objects"));
    NemesisRun.requireClean(
        fixture.withPartitions(workload.configure(ClusterOptions.of(3))),
        workload,
        NemesisRun.round(6, FaultKind.KILL_LEADER, FaultKind.ISOLATE));
  }
}
