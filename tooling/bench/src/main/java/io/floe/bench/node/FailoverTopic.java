package io.floe.bench.node;

import io.floe.bench.BenchException;
import io.floe.multijvm.cluster.Endpoint;
import io.floe.multijvm.cluster.NodeClient;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.MetadataResponse;

/// The topic of one failover round. Each round has a new one, so that its leaders are spread
/// evenly. Each call opens its own connections, because nodes die between calls.
///
/// Thread-safety: immutable.
record FailoverTopic(String name, int partitions) {
  static final int REPLICAS = 3;
  static final Duration LIMIT = Duration.ofMinutes(2);
  private static final long POLL_MILLIS = 50;

  /// Kafka's controller refuses a request that needs more than 10,000 metadata records.
  private static final int PARTITIONS_PER_REQUEST = 5_000;

  List<Integer> all() {
    return IntStream.range(0, partitions).boxed().toList();
  }

  void create(String bootstrap, Map<String, String> configs) throws InterruptedException {
    try (Admin admin = admin(bootstrap)) {
      int count = Math.min(partitions, PARTITIONS_PER_REQUEST);
      NewTopic topic = new NewTopic(name, count, (short) REPLICAS).configs(configs);
      await(admin.createTopics(List.of(topic)).all());
      while (count < partitions) {
        count = Math.min(partitions, count + PARTITIONS_PER_REQUEST);
        await(admin.createPartitions(Map.of(name, NewPartitions.increaseTo(count))).all());
      }
    }
  }

  void delete(String bootstrap) throws InterruptedException {
    try (Admin admin = admin(bootstrap)) {
      await(admin.deleteTopics(List.of(name)).all());
    }
  }

  /// Waits until `node` shows a leader and no replica out of sync for every partition.
  ///
  /// @return the leaders by partition
  Map<Integer, Integer> awaitInSync(String node) throws IOException, InterruptedException {
    return await(node, each -> each.isrNodes().size() == REPLICAS);
  }

  /// Waits until `node` shows a leader for every partition, and returns them by partition.
  Map<Integer, Integer> leaders(String node) throws IOException, InterruptedException {
    return await(node, _ -> true);
  }

  /// Waits until `node` shows a leader other than `lost` for every partition.
  void awaitLeadersWithout(String node, int lost) throws IOException, InterruptedException {
    var _ = await(node, each -> each.leaderId() != lost);
  }

  private Map<Integer, Integer> await(String node, Predicate<MetadataResponsePartition> wanted)
      throws IOException, InterruptedException {
    long deadlineNanos = System.nanoTime() + LIMIT.toNanos();
    try (NodeClient client = new NodeClient(new Endpoint(node, null), LIMIT)) {
      while (System.nanoTime() - deadlineNanos < 0) {
        Map<Integer, Integer> leaders =
            client
                .ask(new MetadataRequest.Builder(List.of(name), false), MetadataResponse.class)
                .data()
                .topics()
                .stream()
                .flatMap(topic -> topic.partitions().stream())
                .filter(each -> each.leaderId() >= 0 && wanted.test(each))
                .collect(
                    Collectors.toMap(
                        MetadataResponsePartition::partitionIndex,
                        MetadataResponsePartition::leaderId));
        if (leaders.size() == partitions) {
          return leaders;
        }
        Thread.sleep(POLL_MILLIS);
      }
    }
    throw new BenchException("topic " + name + " did not settle in " + LIMIT.toSeconds() + " s");
  }

  private static Admin admin(String bootstrap) {
    return Admin.create(Map.of(AdminClientConfig.BOOTSTRAP_SERVERS_CONFIG, bootstrap));
  }

  private void await(KafkaFuture<Void> change) throws InterruptedException {
    try {
      var _ = change.get(LIMIT.toSeconds(), TimeUnit.SECONDS);
    } catch (ExecutionException | TimeoutException e) {
      throw new BenchException("topic " + name + ": " + e, e);
    }
  }
}
