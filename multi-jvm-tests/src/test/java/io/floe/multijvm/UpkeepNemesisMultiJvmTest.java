package io.floe.multijvm;

import io.floe.multijvm.cluster.ClusterOptions;
import io.floe.multijvm.fault.FaultKind;
import io.floe.multijvm.workload.LogWorkload;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// One round of `./floe dev matrix --workload log --faults wipe,members,restart,disk,loss`: what
/// operators do and what machines do to them, under records.
@Tag("full")
final class UpkeepNemesisMultiJvmTest {
  @RegisterExtension final ClusterFixture fixture = new ClusterFixture();

  @Test
  void acknowledgedRecordsStayWhileNodesComeGoAndLoseTheirDisks() throws Exception {
    NemesisRun.requireClean(
        fixture.withPartitions(
            ClusterOptions.of(3).withFaultyDisks().with("floe.metadata.replace-wiped-after", "5s")),
        new LogWorkload(100),
        NemesisRun.round(
            43,
            FaultKind.DISK_WIPED,
            FaultKind.NODE_COMES_AND_GOES,
            FaultKind.ROLLING_RESTART,
            FaultKind.FAILED_SYNC,
            FaultKind.LOSS));
  }
}
