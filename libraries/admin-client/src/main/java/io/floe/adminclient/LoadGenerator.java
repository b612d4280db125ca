package io.floe.adminclient;

import java.io.IOException;
import java.time.Duration;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.kafka.clients.ClientUtils;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.network.ChannelBuilder;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.internals.LogContext;

/// Loads one topic of Floe or Kafka with so little work of its own that the servers are the limit:
/// it replays encoded requests, and does not decode what it fetches.
///
/// Thread-safety: one run at a time; [#stop] from any thread. Errors: every method throws
/// [RemoteException] and nothing else.
public final class LoadGenerator {
  private final Map<String, Object> settings;
  private final Admin admin;
  private final String topic;
  private volatile boolean isStopped;

  LoadGenerator(Map<String, Object> settings, Admin admin, String topic) {
    this.settings = settings;
    this.admin = admin;
    this.topic = topic;
  }

  /// Produces for a time, and then waits for the requests in flight.
  public LoadResult produce(ProduceLoad load, Duration duration, Consumer<LoadResult> eachSecond) {
    return run("produce to " + topic, new ProducePlan(topic, load, null), duration, eachSecond);
  }

  /// Produces until every partition has acknowledged a batch.
  public void produceToEveryPartition(ProduceLoad load, Duration limit) {
    String action = "produce to " + topic;
    BitSet missing = new BitSet();
    partitions().forEach(each -> missing.set(each.partition()));
    var _ = run(action, new ProducePlan(topic, load, missing), limit, _ -> {});
    if (!missing.isEmpty()) {
      throw new RemoteException(
          "%s: %d partitions acknowledged nothing in %d s"
              .formatted(action, missing.cardinality(), limit.toSeconds()),
          RemoteException.Kind.TIMEOUT);
    }
  }

  /// Reads from the start of the topic to its present end, or until the time is over.
  ///
  /// @param connections to each leader, at most one for each of its partitions
  /// @param partitionBytes the most that a fetch asks of one partition
  public LoadResult consume(
      int connections, int partitionBytes, Duration duration, Consumer<LoadResult> eachSecond) {
    FetchPlan plan =
        new FetchPlan(
            topic,
            connections,
            partitionBytes,
            () -> offsets(OffsetSpec.earliest()),
            offsets(OffsetSpec.latest()));
    return run("consume " + topic, plan, duration, eachSecond);
  }

  /// Ends the present run early, and every later one at once.
  public void stop() {
    isStopped = true;
  }

  private LoadResult run(
      String action, LoadPlan plan, Duration duration, Consumer<LoadResult> eachSecond) {
    String clientId = String.valueOf(settings.get(AdminClientConfig.CLIENT_ID_CONFIG));
    try (ChannelBuilder builder = RemoteFailures.translating(action, this::channelBuilder);
        LoadLoop loop = new LoadLoop(action, this::partitions, builder, clientId, plan)) {
      return loop.run(duration, () -> isStopped, eachSecond);
    } catch (IOException e) {
      throw RemoteFailures.of(action, e);
    }
  }

  private ChannelBuilder channelBuilder() {
    return ClientUtils.createChannelBuilder(
        new AdminClientConfig(settings), Time.SYSTEM, new LogContext());
  }

  private List<TopicPartitionInfo> partitions() {
    return RemoteFailures.await(
            "look for topic " + topic,
            admin.describeTopics(List.of(topic)).topicNameValues().get(topic))
        .partitions();
  }

  private Map<Integer, Long> offsets(OffsetSpec which) {
    Map<TopicPartition, OffsetSpec> request = new HashMap<>();
    partitions().forEach(each -> request.put(new TopicPartition(topic, each.partition()), which));
    Map<Integer, Long> offsets = new HashMap<>();
    RemoteFailures.await("consume " + topic, admin.listOffsets(request).all())
        .forEach((partition, found) -> offsets.put(partition.partition(), found.offset()));
    return offsets;
  }
}
