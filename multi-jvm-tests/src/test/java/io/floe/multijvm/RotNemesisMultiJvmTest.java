package io.floe.multijvm;

import io.floe.multijvm.cluster.ClusterOptions;
import io.floe.multijvm.fault.FaultKind;
import io.floe.multijvm.workload.LogWorkload;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// One round of `./floe dev matrix --workload log --faults rot`: bits of sealed and of open
/// segments change, of a node that runs and of one that is down. The copies must be equal in the
/// end, byte for byte.
@Tag("full")
final class RotNemesisMultiJvmTest {
  @RegisterExtension final ClusterFixture fixture = new ClusterFixture();

  @Test
  void copiesThatRottedAreMadeAnewAndEqualInTheEnd() throws Exception {
    NemesisRun.requireClean(
        fixture.onLoopback(ClusterOptions.of(3)),
        new LogWorkload(100),
        NemesisRun.round(48, FaultKind.BIT_FLIP, FaultKind.BIT_FLIP_WHILE_DOWN));
  }
}
