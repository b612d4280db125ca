package io.floe.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.multijvm.cluster.ClusterOptions;
import io.floe.multijvm.fault.FaultKind;
import io.floe.multijvm.fault.Schedule;
import io.floe.multijvm.matrix.MatrixRun;
import io.floe.multijvm.workload.LogWorkload;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// The short form of `./floe dev matrix --workload log --faults rot`: bits of sealed and of open
/// segments change, of a node that runs and of one that is down. The copies must be equal in the
/// end, byte for byte.
@Tag("busy")
final class RotNemesisMultiJvmTest {
  private static final List<FaultKind> KINDS =
      List.of(FaultKind.BIT_FLIP, FaultKind.BIT_FLIP_WHILE_DOWN);

  /// The same schedule each time, and a short one; `./floe dev matrix` draws others.
  private static final long SEED = 48;

  @RegisterExtension final ClusterFixture fixture = new ClusterFixture();

  @Test
  void copiesThatRottedAreMadeAnewAndEqualInTheEnd() throws Exception {
    long seed = Long.getLong("floe.seed", SEED);
    Schedule schedule = Schedule.round(seed, KINDS);
    schedule.steps().forEach(System.out::println);
    MatrixRun.Result result =
        new MatrixRun(
                fixture.onLoopback(ClusterOptions.of(3)),
                new LogWorkload(100),
                schedule,
                System.out::println)
            .run(3);
    System.out.println("RESULT nemesis of rot: " + result);
    assertThat(result.findings()).isEmpty();
    assertThat(result.faults().keySet()).containsExactlyInAnyOrderElementsOf(KINDS);
  }
}
