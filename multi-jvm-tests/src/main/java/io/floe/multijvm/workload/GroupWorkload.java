package io.floe.multijvm.workload;

import io.floe.multijvm.check.Finding;
import io.floe.multijvm.check.GroupCheck;
import io.floe.multijvm.cluster.TestCluster;
import io.floe.multijvm.history.Event;
import io.floe.multijvm.history.History;
import java.util.List;

/// Consumer groups, one of each of Kafka's protocols and one of Floe's own client, that read and
/// commit what a [LogWorkload] beside this one writes. That one has to be started first, and
/// finished first.
///
/// @param shape of the other workload
public record GroupWorkload(LogWorkload.Shape shape) implements Workload {
  @Override
  public String name() {
    return "groups";
  }

  @Override
  public List<Finding> check(List<Event> history) {
    return GroupCheck.findings(history);
  }

  @Override
  public Running start(TestCluster cluster, History history, long seed) {
    return new GroupClients(cluster.endpoint(), cluster::nativeLog, history, shape).start(seed);
  }
}
