package io.floe.actors.node;

import io.floe.testsupport.disk.SimulatedDisk;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;

/// One [SimulatedDisk] under each data directory of a [ThreeNodes] cluster.
final class SimulatedDisks implements AutoCloseable {
  private final List<SimulatedDisk> disks;

  /// @param dir the directory that the cluster is then started in
  SimulatedDisks(Path dir) {
    disks =
        IntStream.rangeClosed(1, 3)
            .mapToObj(node -> SimulatedDisk.mount(ThreeNodes.dataDir(dir, node)))
            .toList();
  }

  SimulatedDisk of(int node) {
    return disks.get(node - 1);
  }

  void releaseSyncs() {
    disks.forEach(disk -> disk.syncs().release());
  }

  void cutPower() {
    disks.forEach(SimulatedDisk::cutPower);
  }

  @Override
  public void close() {
    disks.forEach(SimulatedDisk::close);
  }
}
