package io.floe.multijvm;

import io.floe.multijvm.cluster.ClusterOptions;
import io.floe.multijvm.cluster.TestBucket;
import io.floe.multijvm.fault.FaultKind;
import io.floe.multijvm.workload.TransitWorkload;
import io.floe.multijvm.workload.Workload;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// One round of `./floe dev matrix --workload transit-large`.
@Tag("full")
final class TransitNemesisMultiJvmTest {
  @RegisterExtension final ClusterFixture fixture = new ClusterFixture();

  @Test
  void recordsSurviveKillsAndAFailingStore() throws Exception {
    Assumptions.assumeTrue(TestBucket.isInstalled(), TestBucket.MISSING);
    Workload workload = TransitWorkload.large();
    NemesisRun.requireClean(
        fixture.withPartitions(workload.configure(ClusterOptions.of(3))),
        workload,
        NemesisRun.round(
            6,
            FaultKind.KILL_LEADER,
            FaultKind.ISOLATE,
            FaultKind.STORE_REFUSES,
            FaultKind.STORE_SLOW,
            FaultKind.STORE_TRUNCATES,
            FaultKind.STORE_LOSES_RESPONSES));
  }
}
