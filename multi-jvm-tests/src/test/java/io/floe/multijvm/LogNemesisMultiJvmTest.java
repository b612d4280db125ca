package io.floe.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.multijvm.cluster.ClusterOptions;
import io.floe.multijvm.cluster.TestCluster;
import io.floe.multijvm.fault.FaultKind;
import io.floe.multijvm.fault.Schedule;
import io.floe.multijvm.matrix.MatrixRun;
import io.floe.multijvm.workload.LogWorkload;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// The short form of `./floe dev matrix --workload log`: replicated records under some faults.
@Tag("busy")
final class LogNemesisMultiJvmTest {
  private static final List<FaultKind> KINDS =
      List.of(
          FaultKind.KILL,
          FaultKind.KILL_LEADER,
          FaultKind.PAUSE,
          FaultKind.ISOLATE,
          FaultKind.KILL_ALL);

  /// The same schedule each time, and a short one; `./floe dev matrix` draws others.
  private static final long SEED = 6;

  @RegisterExtension final ClusterFixture fixture = new ClusterFixture();

  @Test
  void acknowledgedRecordsStayUnderKillsPausesAndPartitions() throws Exception {
    long seed = Long.getLong("floe.seed", SEED);
    Schedule schedule = Schedule.round(seed, KINDS);
    schedule.steps().forEach(System.out::println);
    TestCluster cluster = fixture.withPartitions(ClusterOptions.of(3));
    MatrixRun.Result result =
        new MatrixRun(cluster, new LogWorkload(100), schedule, System.out::println).run(3);
    System.out.println("RESULT nemesis of the log: " + result);
    assertThat(result.findings()).isEmpty();
    assertThat(result.faults().keySet()).containsExactlyInAnyOrderElementsOf(KINDS);
  }
}
