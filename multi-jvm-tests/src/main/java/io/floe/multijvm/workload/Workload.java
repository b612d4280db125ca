package io.floe.multijvm.workload;

import io.floe.multijvm.check.Finding;
import io.floe.multijvm.cluster.ClusterOptions;
import io.floe.multijvm.cluster.TestCluster;
import io.floe.multijvm.history.Event;
import io.floe.multijvm.history.History;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/// What clients do while the nemesis is at it, and how its history is judged.
public interface Workload {
  /// One word.
  String name();

  /// Adds the settings that the nodes need for it.
  default ClusterOptions configure(ClusterOptions options) {
    return options;
  }

  /// Begins on a cluster that runs.
  Running start(TestCluster cluster, History history, long seed)
      throws IOException, InterruptedException;

  /// What is wrong with a history of it; empty when all is well.
  List<Finding> check(List<Event> history);

  /// What is wrong with what the nodes have on their disks, after all of them were stopped.
  ///
  /// @param dataDirs all disks of all nodes
  default List<Finding> examine(List<Path> dataDirs) throws IOException {
    return List.of();
  }

  /// A workload under way.
  interface Running {
    /// Changes that were acknowledged so far.
    long acknowledged();

    /// Ends the clients, waits until the nodes agree, and reads everything back into the history.
    ///
    /// @return what is wrong already
    List<Finding> finish() throws IOException, InterruptedException;

    /// Waits until so many more changes were acknowledged.
    ///
    /// @throws IOException when they were not in time
    default void awaitAcknowledged(long more, Duration limit)
        throws IOException, InterruptedException {
      long before = acknowledged();
      long end = System.nanoTime() + limit.toNanos();
      while (acknowledged() < before + more) {
        if (System.nanoTime() > end) {
          throw new IOException(
              "only "
                  + (acknowledged() - before)
                  + " of "
                  + more
                  + " changes were acknowledged in "
                  + limit.toSeconds()
                  + " s");
        }
        Thread.sleep(20);
      }
    }
  }
}
