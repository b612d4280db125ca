package io.floe.multijvm;

import io.floe.multijvm.cluster.ClusterOptions;
import io.floe.multijvm.fault.FaultKind;
import io.floe.multijvm.workload.QueueWorkload;
import io.floe.multijvm.workload.QueueWorkload.Variant;
import io.floe.multijvm.workload.TieredWorkload;
import io.floe.multijvm.workload.Workload;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// One round of `./floe dev matrix --workload queues` and of its variants. Workers are killed and
/// stall in each.
@Tag("full")
final class QueueNemesisMultiJvmTest {

  @RegisterExtension final ClusterFixture fixture = new ClusterFixture();

  @Test
  void everyRecordIsFinishedInKeyOrderUnderKillsOfNodesAndWorkers() throws Exception {
    Workload workload = new QueueWorkload(Variant.PLAIN);
    NemesisRun.requireClean(
        fixture.onLoopback(workload.configure(ClusterOptions.of(3))),
        workload,
        NemesisRun.round(
            6,
            FaultKind.KILL_QUEUE_LEADER,
            FaultKind.KILL_SHARE_COORDINATOR,
            FaultKind.KILL_GROUP_COORDINATOR,
            FaultKind.KILL_ALL));
  }

  @Test
  void compactionBlocksNoKey() throws Exception {
    runVariant(new QueueWorkload(Variant.COMPACTED));
  }

  @Test
  void onlyCommittedRecordsOfATieredTopicAreDelivered() throws Exception {
    runVariant(
        new TieredWorkload(
            new QueueWorkload(Variant.TRANSACTIONAL), fixture.directory().resolve("objects")));
  }

  private void runVariant(Workload workload) throws Exception {
    NemesisRun.requireClean(
        fixture.withPartitions(workload.configure(ClusterOptions.of(3))),
        workload,
        NemesisRun.round(6, FaultKind.KILL_QUEUE_LEADER, FaultKind.ISOLATE));
  }
}
