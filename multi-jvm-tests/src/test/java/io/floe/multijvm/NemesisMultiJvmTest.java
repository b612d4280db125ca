package io.floe.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.multijvm.cluster.ClusterOptions;
import io.floe.multijvm.cluster.TestCluster;
import io.floe.multijvm.fault.FaultKind;
import io.floe.multijvm.fault.Schedule;
import io.floe.multijvm.matrix.MatrixRun;
import io.floe.multijvm.workload.TopicWorkload;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// The short form of `./floe dev matrix`: each of its kinds once, about a minute of faults.
@Tag("busy")
final class NemesisMultiJvmTest {
  private static final List<FaultKind> KINDS =
      List.of(
          FaultKind.KILL_LEADER,
          FaultKind.KILL_ALL,
          FaultKind.PAUSE,
          FaultKind.PAUSE_LEADER,
          FaultKind.ISOLATE_LEADER,
          FaultKind.MUTE,
          FaultKind.CUT_PAIR);

  /// The same schedule each time, and a short one; `./floe dev matrix` draws others.
  private static final long SEED = 10;

  @RegisterExtension final ClusterFixture fixture = new ClusterFixture();

  @Test
  void topicsStayLinearizableUnderKillsPausesAndPartitions() throws Exception {
    long seed = Long.getLong("floe.seed", SEED);
    Schedule schedule = Schedule.round(seed, KINDS);
    schedule.steps().forEach(System.out::println);
    TestCluster cluster = fixture.withPartitions(ClusterOptions.of(3));
    MatrixRun.Result result =
        new MatrixRun(cluster, new TopicWorkload(100), schedule, System.out::println).run(3);
    System.out.println("RESULT nemesis: " + result);
    assertThat(result.findings()).isEmpty();
    assertThat(result.faults().keySet()).containsExactlyInAnyOrderElementsOf(KINDS);
  }
}
