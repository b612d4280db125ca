package io.floe.multijvm;

import io.floe.multijvm.cluster.ClusterOptions;
import io.floe.multijvm.fault.FaultKind;
import io.floe.multijvm.fault.Schedule;
import io.floe.multijvm.workload.BothWorkload;
import io.floe.multijvm.workload.LogWorkload;
import io.floe.multijvm.workload.TopicWorkload;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// A short fault matrix: records and topic changes on one cluster, under faults of processes, the
/// network and disks that follow each other closely. The default suite kills the leader, isolates
/// the next one and replaces a wiped node. The full suite has all steps, with security on.
final class CombinedFaultsMultiJvmTest {
  private static final Duration QUIET = Duration.ofSeconds(1);

  /// Longer than a failover takes to begin: `floe.replication.peer-timeout` is 2 s.
  private static final Duration HOLD = Duration.ofSeconds(4);

  private static final Duration DOWN = Duration.ofMillis(200);

  @RegisterExtension final ClusterFixture fixture = new ClusterFixture();

  @Test
  void keepsAcknowledgedRecordsAndTopics() throws Exception {
    ClusterOptions options = Suite.isFull() ? ClusterOptions.of(3).secured() : ClusterOptions.of(3);
    List<Schedule.Step> steps =
        List.of(
            new Schedule.Step(1, FaultKind.KILL_LEADER, QUIET, 0, DOWN),
            new Schedule.Step(2, FaultKind.ISOLATE_LEADER, QUIET, 0, HOLD),
            new Schedule.Step(3, FaultKind.DISK_WIPED, QUIET, 1, DOWN),
            new Schedule.Step(4, FaultKind.KILL_ALL, QUIET, 0, DOWN),
            new Schedule.Step(5, FaultKind.PAUSE, QUIET, 1, HOLD),
            new Schedule.Step(6, FaultKind.BIT_FLIP, QUIET, 2, DOWN),
            new Schedule.Step(7, FaultKind.FAILED_SYNC, QUIET, 0, QUIET));
    Schedule schedule = new Schedule(1, steps.subList(0, Suite.scale(3, steps.size())));
    NemesisRun.requireClean(
        fixture.withPartitions(
            options.withFaultyDisks().with("floe.metadata.replace-wiped-after", "5s")),
        new BothWorkload(new TopicWorkload(200), new LogWorkload(200)),
        schedule);
  }
}
