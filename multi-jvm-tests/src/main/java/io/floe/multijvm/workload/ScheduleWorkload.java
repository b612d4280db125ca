package io.floe.multijvm.workload;

import io.floe.multijvm.check.Finding;
import io.floe.multijvm.check.ScheduleCheck;
import io.floe.multijvm.cluster.TestCluster;
import io.floe.multijvm.history.Event;
import io.floe.multijvm.history.History;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/// A producer that schedules, replaces and cancels records, and a consumer of their target.
///
/// @param pauseMillis between two writes
public record ScheduleWorkload(long pauseMillis) implements Workload {
  @Override
  public String name() {
    return "schedules";
  }

  @Override
  public Running start(TestCluster cluster, History history, long seed)
      throws IOException, InterruptedException {
    return new ScheduleClients(cluster.endpoint(), history, pauseMillis, seed);
  }

  @Override
  public List<Finding> check(List<Event> history) {
    return ScheduleCheck.findings(history);
  }

  @Override
  public List<Finding> examine(List<Path> dataDirs) throws IOException {
    return ReplicaFiles.findings(dataDirs);
  }
}
