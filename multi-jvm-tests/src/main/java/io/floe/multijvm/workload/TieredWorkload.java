package io.floe.multijvm.workload;

import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.SegmentRecord;
import io.floe.multijvm.check.Finding;
import io.floe.multijvm.cluster.ClusterOptions;
import io.floe.multijvm.cluster.StoredSegments;
import io.floe.multijvm.cluster.TestCluster;
import io.floe.multijvm.cluster.Tool;
import io.floe.multijvm.history.Event;
import io.floe.multijvm.history.History;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.config.ConfigResource;

/// Another workload whose topics keep next to nothing on the nodes' disks. Restore points and
/// sweeps follow each other within seconds, so its final reads come from objects that have survived
/// both.
///
/// @param store the directory of the object store
public record TieredWorkload(Workload clients, Path store) implements Workload {
  /// Before the name of the other workload.
  public static final String PREFIX = "tiered-";

  @Override
  public String name() {
    return PREFIX + clients.name();
  }

  @Override
  public ClusterOptions configure(ClusterOptions options) {
    return clients
        .configure(options)
        .with("floe.tiering.url", "file://" + store.toAbsolutePath())
        .with("floe.tiering.interval", "2s")
        .with("floe.tiering.points-kept", "2")
        .with("floe.tiering.sweep-interval", "5s");
  }

  @Override
  public Running start(TestCluster cluster, History history, long seed)
      throws IOException, InterruptedException {
    Files.createDirectories(store);
    Running running = clients.start(cluster, history, seed);
    try (Admin admin = Admin.create(cluster.endpoint().settings())) {
      Map<ConfigResource, Collection<AlterConfigOp>> changes = new HashMap<>();
      for (String topic : admin.listTopics().names().get()) {
        changes.put(
            new ConfigResource(ConfigResource.Type.TOPIC, topic),
            List.of(set("remote.storage.enable", "true"), set("local.retention.bytes", "0")));
      }
      admin.incrementalAlterConfigs(changes).all().get();
    } catch (ExecutionException e) {
      throw new IOException("cannot tier the topics: " + e.getCause(), e);
    }
    return new Running() {
      @Override
      public long acknowledged() {
        return running.acknowledged();
      }

      @Override
      public List<Finding> finish() throws IOException, InterruptedException {
        List<Finding> findings = new ArrayList<>(running.finish());
        MetadataState metadata =
            Tool.retry(
                cluster,
                cluster.ids().iterator().next(),
                Duration.ofMinutes(1),
                StoredSegments::metadata);
        if (metadata.topics().stream()
            .flatMap(topic -> topic.partitions().stream())
            .flatMap(partition -> partition.chain().stream())
            .noneMatch(SegmentRecord::isEvicted)) {
          findings.add(
              new Finding("nothing was evicted", "cluster", metadata.tiering().toString()));
        }
        return findings;
      }
    };
  }

  private static AlterConfigOp set(String name, String value) {
    return new AlterConfigOp(new ConfigEntry(name, value), AlterConfigOp.OpType.SET);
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
