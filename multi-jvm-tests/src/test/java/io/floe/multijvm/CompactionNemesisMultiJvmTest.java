package io.floe.multijvm;

import io.floe.multijvm.cluster.ClusterOptions;
import io.floe.multijvm.fault.FaultKind;
import io.floe.multijvm.workload.CompactionWorkload;
import io.floe.multijvm.workload.Workload;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// One round of `./floe dev matrix --workload compaction`.
@Tag("full")
final class CompactionNemesisMultiJvmTest {

  @RegisterExtension final ClusterFixture fixture = new ClusterFixture();

  @Test
  void keysConvergeToTheirLatestValuesUnderKillsAndPartitions() throws Exception {
    Workload workload = new CompactionWorkload(100);
    NemesisRun.requireClean(
        fixture.withPartitions(workload.configure(ClusterOptions.of(3))),
        workload,
        NemesisRun.round(6, FaultKind.KILL_LEADER, FaultKind.ISOLATE));
  }
}
