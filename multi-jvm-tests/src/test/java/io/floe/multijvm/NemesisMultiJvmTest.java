package io.floe.multijvm;

import io.floe.multijvm.cluster.ClusterOptions;
import io.floe.multijvm.fault.FaultKind;
import io.floe.multijvm.workload.TopicWorkload;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// One round of `./floe dev matrix`: each of its kinds once, about a minute of faults.
@Tag("full")
final class NemesisMultiJvmTest {
  @RegisterExtension final ClusterFixture fixture = new ClusterFixture();

  @Test
  void topicsStayLinearizableUnderKillsPausesAndPartitions() throws Exception {
    NemesisRun.requireClean(
        fixture.withPartitions(ClusterOptions.of(3)),
        new TopicWorkload(100),
        NemesisRun.round(
            10,
            FaultKind.KILL_LEADER,
            FaultKind.KILL_ALL,
            FaultKind.PAUSE,
            FaultKind.PAUSE_LEADER,
            FaultKind.ISOLATE_LEADER,
            FaultKind.MUTE,
            FaultKind.CUT_PAIR));
  }
}
