package io.floe.multijvm.workload;

import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.TopicRecord;
import io.floe.multijvm.check.Finding;
import io.floe.multijvm.cluster.ClusterOptions;
import io.floe.multijvm.cluster.Service;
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
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.config.ConfigResource;
import org.jspecify.annotations.Nullable;

/// Another workload whose topics keep next to nothing on the nodes' disks. Restore points and
/// sweeps follow each other within seconds, so its final reads come from objects that have survived
/// both.
///
/// @param store the directory of the object store; null for [Service#OBJECT_STORE]
public record TieredWorkload(Workload clients, @Nullable Path store) implements Workload {
  /// Before the name of the other workload.
  public static final String PREFIX = "tiered-";

  /// The same, if the object store is an S3 server.
  public static final String S3_PREFIX = "s3-";

  private static final Duration LIMIT = Duration.ofMinutes(1);

  /// With an S3 server, which can have faults.
  public static TieredWorkload onS3(Workload clients) {
    return new TieredWorkload(clients, null);
  }

  @Override
  public String name() {
    return (store == null ? S3_PREFIX : PREFIX) + clients.name();
  }

  @Override
  public ClusterOptions configure(ClusterOptions options) {
    ClusterOptions stored =
        store == null
            ? options.withService(Service.OBJECT_STORE)
            : options.with("floe.tiering.url", "file://" + store.toAbsolutePath());
    return clients
        .configure(stored)
        .with("floe.tiering.interval", "2s")
        .with("floe.tiering.points-kept", "2")
        .with("floe.tiering.sweep-interval", "5s");
  }

  @Override
  public Running start(TestCluster cluster, History history, long seed)
      throws IOException, InterruptedException {
    if (store != null) {
      Files.createDirectories(store);
    }
    Set<String> others = topics(metadata(cluster));
    Running running = clients.start(cluster, history, seed);
    Set<String> topics = topics(metadata(cluster));
    topics.removeAll(others);
    tier(cluster, topics);
    return new Running() {
      @Override
      public long acknowledged() {
        return running.acknowledged();
      }

      @Override
      public List<Finding> finish() throws IOException, InterruptedException {
        long begunPoint = metadata(cluster).tiering().begunPoint();
        List<Finding> findings = new ArrayList<>(running.finish());
        findings.addAll(awaitPointAfter(cluster, begunPoint));
        MetadataState metadata = metadata(cluster);
        if (metadata.topics().stream()
            .filter(topic -> topics.contains(topic.name()))
            .flatMap(topic -> topic.partitions().stream())
            .flatMap(partition -> partition.chain().stream())
            .noneMatch(SegmentRecord::isEvicted)) {
          findings.add(
              new Finding("nothing was evicted", topics.toString(), metadata.tiering().toString()));
        }
        return findings;
      }
    };
  }

  static MetadataState metadata(TestCluster cluster) throws IOException, InterruptedException {
    return Tool.retry(cluster, cluster.ids().iterator().next(), LIMIT, StoredSegments::metadata);
  }

  /// Without the internal ones.
  static Set<String> topics(MetadataState metadata) {
    return metadata.topics().stream()
        .map(TopicRecord::name)
        .filter(name -> !name.startsWith("__"))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  private static void tier(TestCluster cluster, Set<String> topics)
      throws IOException, InterruptedException {
    Map<ConfigResource, Collection<AlterConfigOp>> changes = new HashMap<>();
    for (String topic : topics) {
      changes.put(
          new ConfigResource(ConfigResource.Type.TOPIC, topic),
          List.of(set("remote.storage.enable", "true"), set("local.retention.bytes", "0")));
    }
    try (Admin admin = Admin.create(cluster.endpoint().settings())) {
      admin.incrementalAlterConfigs(changes).all().get();
    } catch (ExecutionException e) {
      throw new IOException("cannot tier the topics: " + e.getCause(), e);
    }
  }

  /// No read would show that a fault has stopped tiering for good.
  private static List<Finding> awaitPointAfter(TestCluster cluster, long point)
      throws IOException, InterruptedException {
    long endNanos = System.nanoTime() + LIMIT.toNanos();
    while (true) {
      var tiering = metadata(cluster).tiering();
      if (tiering.committedPoint() > point) {
        return List.of();
      }
      if (System.nanoTime() - endNanos > 0) {
        return List.of(
            new Finding("no restore point after the faults", "cluster", tiering.toString()));
      }
      Thread.sleep(500);
    }
  }

  static AlterConfigOp set(String name, String value) {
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
