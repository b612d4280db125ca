package io.floe.actors.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.api.admin.ClusterHealth.Severity;
import io.floe.consensus.node.Impairment;
import io.floe.consensus.node.SpeedReport;
import io.floe.consensus.node.StalledLinks.Stall;
import io.floe.model.NodeId;
import io.floe.storage.CommitDurations;
import io.floe.storage.StoreStatistics;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class ImpairmentWatchTest {
  private final CommitDurations fast = new CommitDurations();
  private final CommitDurations slow = new CommitDurations();

  private Map<Path, StoreStatistics> disks(long bytesEach) {
    return Map.of(
        Path.of("fast"), new StoreStatistics(bytesEach, 0, fast),
        Path.of("slow"), new StoreStatistics(bytesEach, 0, slow));
  }

  @Test
  void aReadingHasTheSlowestDiskSinceTheLastOne() {
    CommitMeter meter = new CommitMeter();
    slow.synced().record(900_000_000);
    assertThat(meter.read(disks(100))).isEqualTo(new CommitMeter.Reading(SpeedReport.UNKNOWN, 0));

    for (int i = 0; i < 100; i++) {
      fast.synced().record(1_000_000);
    }
    slow.written().record(2_000_000);
    slow.synced().record(20_000_000);
    slow.synced().record(40_000_000);
    assertThat(meter.read(disks(150))).isEqualTo(new CommitMeter.Reading(32_000_000, 100));
    assertThat(meter.read(disks(150))).isEqualTo(new CommitMeter.Reading(SpeedReport.UNKNOWN, 0));
  }

  @Test
  void aSlowNodeLeavesTheClusterHealthyAndStalledLinksDoNot() {
    assertThat(ImpairmentWatch.findings(new Impairment.SlowDisk(32_000_000, 1_500_000), Map.of()))
        .extracting(finding -> finding.severity())
        .containsExactly(Severity.INFO);
    assertThat(ImpairmentWatch.findings(new Impairment.Stalls(2), Map.of()))
        .extracting(finding -> finding.severity())
        .containsExactly(Severity.WARN);
  }

  @Test
  void findingsNameTheCauseAndEachDirection() {
    Map<NodeId, Stall> stalls = new TreeMap<>();
    assertThat(ImpairmentWatch.findings(null, stalls)).isEmpty();

    stalls.put(new NodeId(1), new Stall(true, 0));
    stalls.put(new NodeId(2), new Stall(true, 0));
    stalls.put(new NodeId(4), new Stall(false, 0));
    assertThat(ImpairmentWatch.findings(new Impairment.SlowDisk(32_000_000, 1_500_000), stalls))
        .extracting(finding -> finding.kind() + ": " + finding.what())
        .containsExactly(
            "NODE_IMPAIRED: the disk is slow (a commit takes 32.0 ms, against 1.5 ms on other nodes)",
            "REPLICATION_STALLED: replication to nodes 1, 2 has stalled",
            "REPLICATION_STALLED: replication from node 4 has stalled");
  }
}
