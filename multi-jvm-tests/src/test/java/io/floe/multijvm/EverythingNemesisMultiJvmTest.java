package io.floe.multijvm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.floe.multijvm.cluster.ClusterOptions;
import io.floe.multijvm.cluster.Pyiceberg;
import io.floe.multijvm.cluster.Service;
import io.floe.multijvm.cluster.TestBucket;
import io.floe.multijvm.cluster.TestCluster;
import io.floe.multijvm.fault.FaultKind;
import io.floe.multijvm.fault.Schedule;
import io.floe.multijvm.workload.EverythingWorkload;
import io.floe.multijvm.workload.Workload;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// A short form of `./floe dev matrix --workload everything`: all features on a secured cluster
/// with two disks a node, under faults that overlap.
@Tag("full")
final class EverythingNemesisMultiJvmTest {
  private static final Duration QUIET = Duration.ofSeconds(3);

  /// Longer than a failover takes to begin: the workload sets `floe.replication.peer-timeout` to 3
  /// s.
  private static final Duration HOLD = Duration.ofSeconds(5);

  @RegisterExtension final ClusterFixture fixture = new ClusterFixture();

  @Test
  void everyFeatureKeepsItsGuaranteeUnderOverlappingFaults() throws Exception {
    assumeTrue(TestBucket.isInstalled(), TestBucket.MISSING);
    assumeTrue(Pyiceberg.isInstalled(), Pyiceberg.MISSING);
    Workload workload = new EverythingWorkload();
    ClusterOptions options =
        ClusterOptions.of(3).withFaultyDisks().with("floe.metadata.replace-wiped-after", "5s");
    List<Schedule.Step> steps =
        List.of(
            step(1, FaultKind.SOURCE_KILLED).during(FaultKind.STORE_TRUNCATES, 0),
            step(2, FaultKind.KILL_LEADER).during(FaultKind.STORE_LOSES_RESPONSES, 0),
            step(3, FaultKind.ISOLATE).during(FaultKind.SLOW_SYNC, 0),
            step(4, FaultKind.BIT_FLIP).during(FaultKind.SOURCE_PAUSED, 0),
            step(5, FaultKind.STORE_SLOW).during(FaultKind.SOURCE_CUT_OFF, 0),
            step(6, FaultKind.DISK_WIPED).during(FaultKind.STORE_REFUSES, 0));

    NemesisRun.requireClean(
        fixture.withPartitions(workload.configure(options)), workload, new Schedule(1, steps));
  }

  @Test
  void aNodeAndTheSourceEachLeadASession() throws Exception {
    TestCluster cluster =
        fixture.onLoopback(
            ClusterOptions.of(1).withOwnSessions().withService(Service.MIRROR_SOURCE));
    cluster.form(1);

    long source = cluster.source().node(TestCluster.SOURCE_NODE).pid();
    for (long pid : List.of(cluster.node(1).pid(), source)) {
      assertThat(Files.readAllLines(Path.of("/proc", Long.toString(pid), "status")))
          .contains("NSsid:\t" + pid);
      Path autogroup = Path.of("/proc", Long.toString(pid), "autogroup");
      if (Files.exists(autogroup)) {
        assertThat(Files.readString(autogroup)).endsWith(" nice 4\n");
      }
    }
  }

  private static Schedule.Step step(int number, FaultKind kind) {
    return new Schedule.Step(number, kind, QUIET, number, HOLD);
  }
}
