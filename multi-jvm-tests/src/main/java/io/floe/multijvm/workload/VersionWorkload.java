package io.floe.multijvm.workload;

import io.floe.multijvm.check.Finding;
import io.floe.multijvm.check.VersionCheck;
import io.floe.multijvm.cluster.TestCluster;
import io.floe.multijvm.history.Event;
import io.floe.multijvm.history.History;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/// Clients that read the same few keys of two versioned topics, and race to append to them.
///
/// @param pauseMillis between two appends of a client
public record VersionWorkload(long pauseMillis) implements Workload {
  @Override
  public String name() {
    return "versions";
  }

  @Override
  public Running start(TestCluster cluster, History history, long seed)
      throws IOException, InterruptedException {
    return new VersionClients(cluster, history, pauseMillis, seed);
  }

  @Override
  public List<Finding> check(List<Event> history) {
    return VersionCheck.findings(history);
  }

  @Override
  public List<Finding> examine(List<Path> dataDirs) throws IOException {
    return ReplicaFiles.findings(dataDirs);
  }
}
