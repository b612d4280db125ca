package io.floe.multijvm.workload;

import io.floe.cli.http.ApiClient;
import io.floe.multijvm.check.Finding;
import io.floe.multijvm.cluster.ClusterOptions;
import io.floe.multijvm.cluster.Service;
import io.floe.multijvm.cluster.TestCluster;
import io.floe.multijvm.history.Event;
import io.floe.multijvm.history.History;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.common.config.ConfigResource;

/// Another workload whose topics replicate through the object store, with a setting that flips
/// every few seconds. Most producers name a rack. The nodes need a store.
///
/// @param needsUploads whether the clients send enough for parcels to be uploaded, so that a run
///   without bytes through the store is a finding
/// @param inStore how long the setting stays at `store`
public record TransitWorkload(Workload clients, boolean needsUploads, Duration inStore)
    implements Workload {
  public static final String LARGE = "transit-large";

  private static final Duration IN_STORE = Duration.ofSeconds(6);
  private static final Duration DIRECT = Duration.ofSeconds(1);

  /// A change of a topic's settings interrupts its compaction pass, and repeated interruptions make
  /// compaction back off for minutes.
  private static final Duration IN_STORE_WHILE_COMPACTING = Duration.ofSeconds(40);

  public TransitWorkload(Workload clients, boolean needsUploads) {
    this(clients, needsUploads, IN_STORE);
  }

  /// For clients of a compacted topic, which leave the uploads to others.
  static TransitWorkload compacted(Workload clients) {
    return new TransitWorkload(clients, false, IN_STORE_WHILE_COMPACTING);
  }

  /// Large records, through an S3 server that can have faults.
  public static TransitWorkload large() {
    return new TransitWorkload(new LogWorkload(300, LogWorkload.Shape.LARGE), true);
  }

  @Override
  public String name() {
    return "transit-" + clients.name();
  }

  @Override
  public ClusterOptions configure(ClusterOptions options) {
    return clients
        .configure(options.withService(Service.OBJECT_STORE))
        .with("floe.node.rack", TransactionWorkload.RACK + "%NODE%")
        .with("floe.tiering.transit.linger", "20ms");
  }

  @Override
  public Running start(TestCluster cluster, History history, long seed)
      throws IOException, InterruptedException {
    Set<String> others = TieredWorkload.topics(TieredWorkload.metadata(cluster));
    cluster.tagProducers(cluster.ids().stream().map(id -> TransactionWorkload.RACK + id).toList());
    Running running = clients.start(cluster, history, seed);
    Set<String> topics = TieredWorkload.topics(TieredWorkload.metadata(cluster));
    topics.removeAll(others);
    Flips flips = new Flips(cluster, topics);
    Thread thread = Thread.ofPlatform().daemon().name("transit-flips").start(flips);
    return new Running() {
      @Override
      public long acknowledged() {
        return running.acknowledged();
      }

      @Override
      public List<Finding> finish() throws IOException, InterruptedException {
        flips.stop.countDown();
        thread.join();
        List<Finding> findings = new ArrayList<>(running.finish());
        if (flips.count < 2 || (needsUploads && !flips.hasSeenUploads)) {
          findings.add(
              new Finding(
                  "not exercised",
                  name(),
                  flips.count + " flips; bytes went through the store: " + flips.hasSeenUploads));
        }
        return findings;
      }
    };
  }

  private final class Flips implements Runnable {
    final CountDownLatch stop = new CountDownLatch(1);
    int count;
    boolean hasSeenUploads;
    private final TestCluster cluster;
    private final Set<String> topics;

    Flips(TestCluster cluster, Set<String> topics) {
      this.cluster = cluster;
      this.topics = topics;
    }

    @Override
    public void run() {
      try (Admin admin = Admin.create(cluster.endpoint().settings())) {
        boolean isStore = false;
        do {
          isStore = !isStore;
          set(admin, isStore ? "store" : "direct");
          hasSeenUploads = hasSeenUploads || (needsUploads && !isStore && showsUploads());
        } while (!stop.await((isStore ? inStore : DIRECT).toMillis(), TimeUnit.MILLISECONDS));
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }

    private void set(Admin admin, String transit) throws InterruptedException {
      Map<ConfigResource, Collection<AlterConfigOp>> changes = new HashMap<>();
      for (String topic : topics) {
        changes.put(
            new ConfigResource(ConfigResource.Type.TOPIC, topic),
            List.of(TieredWorkload.set("floe.transit", transit)));
      }
      try {
        admin.incrementalAlterConfigs(changes).all().get();
        count++;
      } catch (ExecutionException duringAFault) {
        // The next flip tries again.
      }
    }

    private boolean showsUploads() {
      for (int node : cluster.ids()) {
        try (ApiClient api = cluster.adminApi(node)) {
          if (api.get("/v1/tiering").at("/transitBytes/store").asLong() > 0) {
            return true;
          }
        } catch (RuntimeException duringAFault) {
          // Another node may answer.
        }
      }
      return false;
    }
  }

  @Override
  public List<Finding> check(List<Event> history) {
    return clients.check(history);
  }

  @Override
  public List<Finding> examine(List<Path> dataDirs) throws IOException {
    return clients.examine(dataDirs);
  }
}
