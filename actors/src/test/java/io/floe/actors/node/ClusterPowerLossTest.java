package io.floe.actors.node;

import static io.floe.actors.node.ThreeNodes.eventually;
import static io.floe.actors.node.ThreeNodes.othersThan;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.api.log.PartitionLog;
import io.floe.model.PartitionId;
import io.floe.testsupport.disk.PowerLoss;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Three nodes under load lose power at once and keep every record that they acknowledged.
///
/// Actors, transport, stores and journals are real. The disks under the stores and journals forget
/// what was not synced.
class ClusterPowerLossTest {
  private static final List<Integer> ALL = List.of(1, 2, 3);
  private static final String CONFIG = "floe.node.drain-timeout = 200 ms";
  private static final String MARKER = "written as the power fails;";

  /// Fills several segments of the partition that rolls.
  private static final int RECORDS = 150;

  @TempDir Path dir;
  private SimulatedDisks disks;
  private ThreeNodes cluster;
  private PartitionId steady;
  private PartitionId rolling;
  private AppendLoad load;

  @BeforeEach
  void start() throws Exception {
    disks = new SimulatedDisks(dir);
    cluster = ThreeNodes.start(dir, CONFIG);
    cluster.awaitFormed();
    steady = cluster.createReplicated("steady", 3, Map.of());
    rolling = cluster.createReplicated("rolling", 3, Map.of("segment.bytes", "16384"));
    load = new AppendLoad(cluster, List.of(steady, rolling));
  }

  @AfterEach
  void stop() {
    load.close();
    disks.close();
    cluster.close();
  }

  @Test
  void keepsAcknowledgedRecordsWhenAllNodesLosePower() throws Exception {
    load.start(RECORDS);
    cutPowerDuringSyncsOf(ALL);

    for (int node : ALL) {
      dropUnsyncedWrites(node);
    }
    cluster.startTogether(ALL, CONFIG);

    assertOnlyUnacknowledgedRecordsAreGone();
  }

  /// The writer has synced more than its followers, so that an acknowledgement that relied on the
  /// writer's disk alone is lost with that disk. Slow, because restarted nodes give a missing node
  /// 15 s to appear before they seal its segments.
  @Test
  @Tag("full")
  void keepsAcknowledgedRecordsWhenAllNodesLosePowerAndTheWriterItsDisk() throws Exception {
    load.start(RECORDS);
    int writer = writerOf(steady);
    List<Integer> followers = othersThan(writer);
    cutPowerDuringSyncsOf(followers);

    cluster.wipe(writer);
    cluster.removeSeed(writer);
    for (int node : followers) {
      dropUnsyncedWrites(node);
    }
    cluster.startTogether(followers, CONFIG);

    assertOnlyUnacknowledgedRecordsAreGone();
  }

  /// Cuts the power at arbitrary moments; each unsynced write is kept, dropped or torn. The seed
  /// (`-Dfloe.test.seed`) repeats the choices of the disks, not the timing of the threads.
  @Test
  @Tag("full")
  @Timeout(900)
  void keepsAcknowledgedRecordsThroughRepeatedPowerLossesThatTearWrites() throws Exception {
    long seed = Long.getLong("floe.test.seed", System.nanoTime());
    System.out.println("power losses with -Dfloe.test.seed=" + seed);
    Random random = new Random(seed);
    int unsynced = 0;
    for (int round = 0; round < 8; round++) {
      load.start(1 + random.nextInt(2 * RECORDS));
      cutPower();
      for (int node : ALL) {
        unsynced += disks.of(node).restorePower(PowerLoss.seeded(random.nextLong()));
      }
      cluster.startTogether(ALL, CONFIG);
      load.assertNothingLost();
    }
    assertThat(unsynced).as("writes that were unsynced at a power loss").isPositive();
  }

  /// Cuts the power of all nodes while the given ones have written a marked record and not synced
  /// it. A node that reports too early has had the time to get that record acknowledged.
  private void cutPowerDuringSyncsOf(List<Integer> nodes) throws Exception {
    PartitionLog log = eventually(() -> cluster.leader(steady));
    nodes.forEach(node -> disks.of(node).syncs().holdAfterWriteOf(MARKER));
    load.append(log, MARKER + MARKER);
    for (int node : nodes) {
      disks.of(node).syncs().awaitHeld();
    }
    ThreeNodes.exchangeWithFollowers(log);
    cutPower();
  }

  private void cutPower() {
    disks.cutPower();
    load.stop();
    cluster.stopAll();
  }

  private void dropUnsyncedWrites(int node) throws Exception {
    assertThat(disks.of(node).restorePower(PowerLoss.everythingUnsynced()))
        .as("writes that node %d lost", node)
        .isPositive();
  }

  private void assertOnlyUnacknowledgedRecordsAreGone() throws Exception {
    load.assertNothingLost();
    assertThat(TestNode.recordsOf(eventually(() -> cluster.leader(steady)), 0).values())
        .as("the power loss must drop the record that no surviving disk had synced")
        .doesNotContain(MARKER + MARKER);
    assertThat(cluster.record(rolling).chain()).as("rolled under load").hasSizeGreaterThan(2);

    // The cluster takes records again, and reuses no acknowledged offset for them.
    load.start(10);
    load.stop();
    load.assertNothingLost();
  }

  private int writerOf(PartitionId partition) {
    return cluster.last(partition).writer().node().value();
  }
}
