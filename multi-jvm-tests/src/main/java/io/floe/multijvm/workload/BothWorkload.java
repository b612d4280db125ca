package io.floe.multijvm.workload;

import io.floe.multijvm.check.Finding;
import io.floe.multijvm.cluster.ClusterOptions;
import io.floe.multijvm.cluster.TestCluster;
import io.floe.multijvm.history.Event;
import io.floe.multijvm.history.History;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// Two workloads at once, in one history.
public record BothWorkload(Workload one, Workload other) implements Workload {
  @Override
  public String name() {
    return one.name() + " and " + other.name();
  }

  @Override
  public ClusterOptions configure(ClusterOptions options) {
    return other.configure(one.configure(options));
  }

  @Override
  public Running start(TestCluster cluster, History history, long seed)
      throws IOException, InterruptedException {
    return new BothRunning(
        one.start(cluster, history, seed), other.start(cluster, history, seed + 1));
  }

  @Override
  public List<Finding> check(List<Event> history) {
    List<Finding> findings = new ArrayList<>(one.check(history));
    findings.addAll(other.check(history));
    return findings;
  }

  @Override
  public List<Finding> examine(List<Path> dataDirs) throws IOException {
    List<Finding> findings = new ArrayList<>(one.examine(dataDirs));
    findings.addAll(other.examine(dataDirs));
    return findings;
  }

  private record BothRunning(Running one, Running other) implements Running {
    @Override
    public long acknowledged() {
      return one.acknowledged() + other.acknowledged();
    }

    /// Each of them has to go on.
    @Override
    public void awaitAcknowledged(long more, Duration limit)
        throws IOException, InterruptedException {
      one.awaitAcknowledged(more, limit);
      other.awaitAcknowledged(more, limit);
    }

    @Override
    public List<Finding> finish() throws IOException, InterruptedException {
      List<Finding> findings = new ArrayList<>(one.finish());
      findings.addAll(other.finish());
      return findings;
    }
  }
}
