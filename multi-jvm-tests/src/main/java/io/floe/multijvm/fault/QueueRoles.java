package io.floe.multijvm.fault;

import static io.floe.multijvm.workload.QueueWorkload.GROUP;
import static io.floe.multijvm.workload.QueueWorkload.TOPIC;

import io.floe.multijvm.cluster.TestCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.function.IntUnaryOperator;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.utils.Utils;

/// Finds the nodes that serve the first share partition of a [QueueWorkload].
final class QueueRoles {

  private static final Duration LEADER_LIMIT = Duration.ofSeconds(60);

  private final TestCluster cluster;

  QueueRoles(TestCluster cluster) {
    this.cluster = cluster;
  }

  int partitionLeader() throws IOException, InterruptedException {
    return leader(TOPIC, _ -> 0);
  }

  int groupCoordinator() throws IOException, InterruptedException {
    return leader(Topic.GROUP_METADATA_TOPIC_NAME, count -> partitionOf(GROUP, count));
  }

  int shareCoordinator() throws IOException, InterruptedException {
    String key = GROUP + ":" + describe(TOPIC).topicId() + ":0";
    return leader(Topic.SHARE_GROUP_STATE_TOPIC_NAME, count -> partitionOf(key, count));
  }

  /// As Kafka's coordinators place their keys.
  private static int partitionOf(String key, int partitions) {
    return Utils.abs(key.hashCode()) % partitions;
  }

  /// @param partition from the topic's partition count
  private int leader(String topic, IntUnaryOperator partition)
      throws IOException, InterruptedException {
    long endNanos = System.nanoTime() + LEADER_LIMIT.toNanos();
    while (System.nanoTime() - endNanos < 0) {
      var partitions = describe(topic).partitions();
      Node leader = partitions.get(partition.applyAsInt(partitions.size())).leader();
      if (leader != null && cluster.ids().contains(leader.id())) {
        return leader.id();
      }
      Thread.sleep(100);
    }
    throw new IOException(topic + " has no leader");
  }

  private TopicDescription describe(String topic) throws IOException, InterruptedException {
    try (Admin admin = Admin.create(cluster.endpoint().settings())) {
      return Objects.requireNonNull(
          admin.describeTopics(List.of(topic)).allTopicNames().get().get(topic));
    } catch (ExecutionException e) {
      throw new IOException("cannot describe " + topic + ": " + e.getCause(), e);
    }
  }
}
