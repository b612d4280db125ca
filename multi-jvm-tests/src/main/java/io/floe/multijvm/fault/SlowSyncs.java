package io.floe.multijvm.fault;

import io.floe.multijvm.cluster.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;

/// Makes what nodes do last longer, so that a fault can meet it: each sync of their disks ends
/// later.
public final class SlowSyncs implements AutoCloseable {
  /// The nodes look at the file ten times a second.
  private static final long SEEN_WITHIN_MILLIS = 300;

  private final TestCluster cluster;
  private final Set<Integer> nodes;

  public SlowSyncs(TestCluster cluster, Set<Integer> nodes, int delayMillis)
      throws IOException, InterruptedException {
    this.cluster = cluster;
    this.nodes = new TreeSet<>(nodes);
    for (int node : this.nodes) {
      Files.writeString(file(node), "sync-delay-millis=" + delayMillis + "\n");
    }
    Thread.sleep(SEEN_WITHIN_MILLIS);
  }

  private Path file(int node) throws IOException {
    return cluster
        .diskFaults(node)
        .orElseThrow(() -> new IOException("the nodes have no faulty disks"));
  }

  @Override
  public void close() throws IOException {
    for (int node : nodes) {
      Files.deleteIfExists(file(node));
    }
  }
}
