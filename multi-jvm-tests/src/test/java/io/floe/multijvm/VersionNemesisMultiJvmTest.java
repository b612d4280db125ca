package io.floe.multijvm;

import io.floe.multijvm.cluster.ClusterOptions;
import io.floe.multijvm.fault.FaultKind;
import io.floe.multijvm.workload.VersionWorkload;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// One round of `./floe dev matrix --workload versions`.
@Tag("full")
final class VersionNemesisMultiJvmTest {
  @RegisterExtension final ClusterFixture fixture = new ClusterFixture();

  @Test
  void racingAppendsStayLinearizableThroughKillsPausesAndPartitions() throws Exception {
    NemesisRun.requireClean(
        fixture.withPartitions(ClusterOptions.of(3).with("floe.compaction.check-interval", "1s")),
        new VersionWorkload(20),
        NemesisRun.round(
            6,
            FaultKind.KILL,
            FaultKind.PAUSE_LONG,
            FaultKind.ISOLATE,
            FaultKind.KILL,
            FaultKind.KILL_ALL));
  }
}
