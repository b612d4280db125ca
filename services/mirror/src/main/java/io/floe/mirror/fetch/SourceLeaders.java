package io.floe.mirror.fetch;

import io.floe.mirror.core.MirrorRules;
import io.floe.model.mirror.MirrorTopic;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.LongAdder;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.MetadataResponse;
import org.apache.kafka.common.requests.MetadataResponse.PartitionMetadata;
import org.apache.kafka.common.requests.MetadataResponse.TopicMetadata;

/// One connection to a source: it follows the source's metadata, and gives each partition to the
/// [SourceBroker] that leads it there. A partition of another cluster, or of another topic with the
/// same name, gets no leader.
///
/// Thread-safety: belongs to the fetcher's job, except [#wakeup].
final class SourceLeaders implements AutoCloseable {
  private static final long REFRESH_NANOS = Duration.ofSeconds(30).toNanos();
  private static final long RETRY_NANOS = Duration.ofMillis(250).toNanos();
  private static final long SILENCE_NANOS_MAX = Duration.ofSeconds(20).toNanos();
  private static final long IDLE_POLL_MILLIS = 10;
  private static final long POLL_MILLIS = 100;

  private final String clusterId;
  private final SourceBroker.Shared shared;
  private final Map<Integer, SourceBroker> brokers = new HashMap<>();
  private List<PartitionCopy> copies = List.of();
  private int brokersInUse;
  private boolean isStale = true;
  private boolean isAsking;
  private boolean hasAnswered;
  private long askedNanos = System.nanoTime() - RETRY_NANOS;

  /// When the metadata last was known to be fresh.
  private long freshNanos = System.nanoTime();

  SourceLeaders(
      Map<String, Object> settings,
      String clusterId,
      FetchMemory memory,
      RateLimit rate,
      LongAdder fetchedBytes) {
    this.clusterId = clusterId;
    shared =
        new SourceBroker.Shared(
            new SourceClient(settings), memory, rate, fetchedBytes, () -> isStale = true);
  }

  /// Sets the partitions to copy.
  void copy(List<PartitionCopy> active) {
    Set<PartitionCopy> kept = Set.copyOf(active);
    brokers.values().forEach(broker -> broker.copies.retainAll(kept));
    isStale |= !Set.copyOf(copies).containsAll(kept);
    copies = active;
  }

  /// Sends what is due, and waits briefly for responses.
  ///
  /// Errors: `KafkaException` if the connection is to be made again, with the profile as it is now.
  void poll() {
    long now = System.nanoTime();
    if (!isStale && now - askedNanos < REFRESH_NANOS) {
      freshNanos = now;
    } else if (now - freshNanos > SILENCE_NANOS_MAX) {
      throw new TimeoutException();
    } else if (!isAsking && now - askedNanos >= RETRY_NANOS) {
      askForMetadata(now);
    }
    boolean isWaiting = isStale;
    for (SourceBroker broker : brokers.values()) {
      broker.send(now);
      isWaiting |= broker.isIdle() && !broker.copies.isEmpty();
    }
    shared.client().poll(isWaiting ? IDLE_POLL_MILLIS : POLL_MILLIS);
  }

  private void askForMetadata(long nowNanos) {
    Node node = shared.client().anyReady();
    if (node == null) {
      return;
    }
    isAsking = true;
    askedNanos = nowNanos;
    isStale = true;
    List<String> topics = copies.stream().map(copy -> copy.name.topic()).distinct().toList();
    shared
        .client()
        .send(
            node,
            new MetadataRequest.Builder(topics, false),
            response -> {
              isAsking = false;
              if (response.hasResponse()) {
                assign((MetadataResponse) response.responseBody());
              }
            });
  }

  private void assign(MetadataResponse metadata) {
    hasAnswered = true;
    freshNanos = System.nanoTime();
    brokers.values().forEach(broker -> broker.copies.clear());
    if (!clusterId.equals(Objects.toString(metadata.clusterId(), ""))) {
      copies.forEach(copy -> copy.lostLeader("another cluster answers at the source's address"));
      return;
    }
    shared.client().brokersAre(metadata.brokers());
    Map<String, UUID> ids = new HashMap<>();
    Map<TopicPartition, PartitionMetadata> partitions = new HashMap<>();
    for (TopicMetadata topic : metadata.topicMetadata()) {
      Uuid id = topic.topicId();
      ids.put(topic.topic(), new UUID(id.getMostSignificantBits(), id.getLeastSignificantBits()));
      topic.partitionMetadata().forEach(each -> partitions.put(each.topicPartition, each));
    }
    isStale = false;
    for (PartitionCopy copy : copies) {
      PartitionMetadata found = partitions.get(copy.name);
      Node leader =
          found == null ? null : found.leaderId.map(metadata.brokersById()::get).orElse(null);
      if (found == null
          || !MirrorRules.SAFE.isSameTopic(
              copy.topic, ids.getOrDefault(copy.name.topic(), MirrorTopic.NO_ID))) {
        isStale = true;
        copy.lostLeader("the source does not show this topic to its user");
      } else if (leader == null) {
        isStale = true;
        copy.lostLeader("it has no leader at the source");
      } else {
        copy.core.sourceLeader(found.leaderEpoch.orElse(-1));
        broker(leader).copies.add(copy);
      }
    }
    countBrokers(
        (int) brokers.values().stream().filter(broker -> !broker.copies.isEmpty()).count());
  }

  private SourceBroker broker(Node node) {
    SourceBroker known = brokers.get(node.id());
    if (known != null && known.node.equals(node)) {
      return known;
    }
    if (known != null) {
      shared.client().disconnect(known.node);
    }
    SourceBroker moved = new SourceBroker(node, shared);
    brokers.put(node.id(), moved);
    return moved;
  }

  private void countBrokers(int count) {
    shared.memory().addBrokers(count - brokersInUse);
    brokersInUse = count;
  }

  boolean hasAnswered() {
    return hasAnswered;
  }

  void wakeup() {
    shared.client().wakeup();
  }

  @Override
  public void close() {
    shared.client().close();
    brokers.values().forEach(SourceBroker::abandon);
    copies.forEach(copy -> copy.lostLeader(null));
    countBrokers(0);
  }
}
