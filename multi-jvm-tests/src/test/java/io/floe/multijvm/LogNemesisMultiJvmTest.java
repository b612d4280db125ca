package io.floe.multijvm;

import io.floe.multijvm.cluster.ClusterOptions;
import io.floe.multijvm.fault.FaultKind;
import io.floe.multijvm.workload.LogWorkload;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// One round of `./floe dev matrix --workload log`: replicated records under some faults.
@Tag("full")
final class LogNemesisMultiJvmTest {
  @RegisterExtension final ClusterFixture fixture = new ClusterFixture();

  @Test
  void acknowledgedRecordsStayUnderKillsPausesAndPartitions() throws Exception {
    NemesisRun.requireClean(
        fixture.withPartitions(ClusterOptions.of(3)),
        new LogWorkload(100),
        NemesisRun.round(
            6,
            FaultKind.KILL,
            FaultKind.KILL_LEADER,
            FaultKind.PAUSE,
            FaultKind.ISOLATE,
            FaultKind.KILL_ALL));
  }
}
