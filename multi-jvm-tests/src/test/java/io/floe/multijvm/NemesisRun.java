package io.floe.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.multijvm.cluster.TestCluster;
import io.floe.multijvm.fault.FaultKind;
import io.floe.multijvm.fault.Schedule;
import io.floe.multijvm.matrix.MatrixRun;
import io.floe.multijvm.workload.Workload;
import java.io.IOException;
import java.util.List;

/// One run of the fault matrix on three nodes, as a test.
final class NemesisRun {
  private NemesisRun() {}

  /// Each kind of fault once. The seed is fixed so that a test always takes the same time;
  /// `-Dfloe.seed` and `./floe dev matrix` draw other schedules.
  static Schedule round(long seed, FaultKind... kinds) {
    return Schedule.round(Long.getLong("floe.seed", seed), List.of(kinds));
  }

  /// Requires that every fault took effect and that the checkers found nothing.
  static void requireClean(TestCluster cluster, Workload workload, Schedule schedule)
      throws IOException, InterruptedException {
    schedule.steps().forEach(System.out::println);

    MatrixRun.Result result =
        new MatrixRun(cluster, workload, schedule, System.out::println).run(3);

    System.out.println("RESULT workload " + workload.name() + " under faults: " + result);
    assertThat(result.findings()).isEmpty();
    assertThat(result.faults().keySet())
        .containsExactlyInAnyOrderElementsOf(
            schedule.steps().stream().flatMap(step -> step.kinds().stream()).distinct().toList());
    assertThat(result.overlaps())
        .hasSameSizeAs(
            schedule.steps().stream().filter(step -> step.background() != null).toList());
  }
}
