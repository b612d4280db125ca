package io.floe.actors.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.api.admin.ClusterView;
import io.floe.testsupport.disk.SimulatedDisk;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A Raft member acts on its first log write and on its vote only after the journal has synced
/// them. `QuorumSyncTest` does the same for log entries, in a cluster.
class MetadataSyncTest {
  /// More than the messages that the node's actors exchange for one write.
  private static final int ROUND_TRIPS = 20;

  /// The persistence id, which every event of the Raft log contains.
  private static final String EVENT = "metadata";

  @TempDir Path dir;
  private final MetadataRig.Identity identity = new MetadataRig.Identity();

  /// A node that has joined and finds its log empty refuses to start.
  @Test
  void newNodeCountsAsJoinedAfterItsFirstWriteIsSynced() throws Exception {
    try (SimulatedDisk disk = SimulatedDisk.mount(dir.resolve("journal"))) {
      disk.syncs().holdAfterWriteOf(EVENT);
      try (MetadataRig life = MetadataRig.alone(dir, identity, "");
          AutoCloseable _ = disk.syncs()::release) {
        disk.syncs().awaitHeld();
        assertThat(settledStatus(life).members()).isEmpty();
        assertThat(identity.isJoined()).isFalse();

        disk.syncs().release();
        life.recovered();
        assertThat(identity.isJoined()).isTrue();
      }
    }
  }

  /// Every vote takes this path to the disk, and a node that is alone needs only its own.
  @Test
  void voteCountsAfterItIsSynced() throws Exception {
    try (MetadataRig first = MetadataRig.alone(dir, identity, "")) {
      first.recovered();
    }
    try (SimulatedDisk disk = SimulatedDisk.mount(dir.resolve("journal"))) {
      disk.syncs().holdAfterWriteOf(EVENT);
      try (MetadataRig life = MetadataRig.alone(dir, identity, "");
          AutoCloseable _ = disk.syncs()::release) {
        disk.syncs().awaitHeld();
        assertThat(settledStatus(life).leader()).isNull();
        life.node.expectNoMessage(Duration.ZERO);

        disk.syncs().release();
        life.recovered();
        assertThat(life.status().leader()).isNotNull();
      }
    }
  }

  private static ClusterView settledStatus(MetadataRig life) {
    for (int i = 1; i < ROUND_TRIPS; i++) {
      life.status();
    }
    return life.status();
  }
}
