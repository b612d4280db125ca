package io.floe.multijvm;

import io.floe.multijvm.cluster.ClusterOptions;
import io.floe.multijvm.fault.FaultKind;
import io.floe.multijvm.workload.ScheduleWorkload;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// One round of `./floe dev matrix --workload schedules`.
@Tag("full")
final class ScheduleNemesisMultiJvmTest {
  @RegisterExtension final ClusterFixture fixture = new ClusterFixture();

  @Test
  void eachRecordIsDeliveredOnceThroughKillsPausesAndPartitions() throws Exception {
    NemesisRun.requireClean(
        fixture.withPartitions(ClusterOptions.of(3).with("floe.retention.check-interval", "1s")),
        new ScheduleWorkload(30),
        NemesisRun.round(
            6,
            FaultKind.KILL,
            FaultKind.PAUSE_LONG,
            FaultKind.ISOLATE,
            FaultKind.KILL,
            FaultKind.KILL_ALL));
  }
}
