package io.floe.multijvm.workload;

import io.floe.multijvm.check.Finding;
import io.floe.multijvm.check.SchemaCheck;
import io.floe.multijvm.cluster.TestCluster;
import io.floe.multijvm.history.Event;
import io.floe.multijvm.history.History;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;

/// Registrations and lookups of schemas, by one [SchemaClient] for each node.
///
/// @param pauseMillis between two requests of a client, on average
public record SchemaWorkload(long pauseMillis) implements Workload {
  private static final Duration END_LIMIT = Duration.ofSeconds(60);

  @Override
  public String name() {
    return "schemas";
  }

  @Override
  public Running start(TestCluster cluster, History history, long seed) {
    var shared =
        new SchemaClient.Shared(
            history, pauseMillis, new AtomicLong(), new CopyOnWriteArrayList<>());
    Random seeds = new Random(seed);
    List<SchemaClient> clients = new ArrayList<>();
    for (int node : cluster.ids()) {
      clients.add(new SchemaClient(node, cluster.endpoint(node), shared, seeds.nextLong()));
    }
    return new Running() {
      @Override
      public long acknowledged() {
        return shared.registered().size();
      }

      @Override
      public List<Finding> finish() throws InterruptedException {
        clients.forEach(SchemaClient::stop);
        for (SchemaClient client : clients) {
          client.awaitEnd();
        }
        List<Finding> findings = new ArrayList<>();
        for (SchemaClient client : clients) {
          findings.addAll(client.finish(END_LIMIT));
        }
        return findings;
      }
    };
  }

  @Override
  public List<Finding> check(List<Event> history) {
    return SchemaCheck.findings(history);
  }
}
