package io.floe.multijvm.workload;

import io.floe.adminclient.RemoteException;
import io.floe.model.metadata.CompactionState;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.TopicConfigs;
import io.floe.model.metadata.TopicRecord;
import io.floe.multijvm.check.Finding;
import io.floe.multijvm.cluster.StoredSegments;
import io.floe.multijvm.cluster.TestCluster;
import io.floe.multijvm.cluster.Tool;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;

/// Waits until a compacted topic that nobody writes to has reached its final form: all of it is
/// clean and fully replicated, its expiring tombstones are gone unless one is the last record, and
/// no node has a file too many.
public final class Convergence {
  private static final Duration LIMIT = Duration.ofMinutes(2);
  private static final Duration PAUSE = Duration.ofMillis(200);
  private static final int REASONS_MAX = 10;

  private Convergence() {}

  /// Returns what is still wrong after two minutes.
  public static List<Finding> await(TestCluster cluster, String topic)
      throws IOException, InterruptedException {
    long deadline = System.nanoTime() + LIMIT.toNanos();
    try (Admin admin = Admin.create(cluster.endpoint().settings())) {
      while (true) {
        List<String> reasons;
        try {
          // A node that the cluster removed during a fault may be starting again.
          MetadataState metadata =
              Tool.retry(cluster, cluster.ids().iterator().next(), LIMIT, StoredSegments::metadata);
          reasons = reasons(cluster, admin, metadata, topic);
        } catch (RemoteException | ExecutionException e) {
          reasons = List.of(e.toString());
        }
        if (reasons.isEmpty() || System.nanoTime() - deadline > 0) {
          return reasons.stream()
              .limit(REASONS_MAX)
              .map(reason -> new Finding("not converged", topic, reason))
              .toList();
        }
        Thread.sleep(PAUSE);
      }
    }
  }

  private static List<String> reasons(
      TestCluster cluster, Admin admin, MetadataState metadata, String name)
      throws IOException, ExecutionException, InterruptedException {
    TopicRecord topic = Objects.requireNonNull(metadata.topic(name));
    boolean doTombstonesExpire = topic.number(TopicConfigs.DELETE_RETENTION_MS) < LIMIT.toMillis();
    int replicas = Math.min(topic.replicationFactor(), cluster.ids().size());
    List<String> reasons = new ArrayList<>();
    for (PartitionRecord partition : topic.partitions()) {
      TopicPartition id = new TopicPartition(name, partition.index());
      long end =
          admin.listOffsets(Map.of(id, OffsetSpec.latest())).partitionResult(id).get().offset();
      CompactionState state = partition.compaction();
      if (state.pending() != null
          || state.cleanOffset() < end
          || (doTombstonesExpire && state.firstTombstone() < end - 1)) {
        reasons.add(id + " ends at " + end + " and has " + state);
      }
      for (SegmentRecord segment : partition.chain()) {
        if (segment.isSealed() && !segment.isEvicted() && segment.holders().size() < replicas) {
          reasons.add(id + " has too few replicas of " + segment);
        }
      }
    }
    return reasons.isEmpty() ? StoredSegments.differences(cluster, metadata) : reasons;
  }
}
