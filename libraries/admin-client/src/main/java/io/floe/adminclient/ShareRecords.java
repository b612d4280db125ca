package io.floe.adminclient;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.function.Consumer;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/// The records that one member of a share group acquires. It accepts those that are [#processed()].
/// Closing it closes its share sessions, which releases the others.
///
/// The reader must call [#processed()] whenever it has taken all buffered records, before it asks
/// for more.
final class ShareRecords implements ConsumedRecords {
  private static final int ACQUIRED_MAX = 500;

  /// Bounds the delay of [#stop()]. A wakeup is not used, because it could interrupt a commit.
  private static final Duration POLL = Duration.ofMillis(100);

  private static final Duration TIMEOUT = Duration.ofSeconds(15);

  private final KafkaShareConsumer<byte[], byte[]> consumer;
  private final String action;
  private final Consumer<String> warnings;
  private final List<ConsumerRecord<byte[], byte[]>> unprocessed = new ArrayList<>();
  private Iterator<ConsumerRecord<byte[], byte[]>> polled = Collections.emptyIterator();
  private long remaining;
  private volatile boolean isStopped;

  ShareRecords(
      Map<String, Object> common,
      String topic,
      String group,
      long count,
      Consumer<String> warnings) {
    this.warnings = warnings;
    action = "consume " + topic;
    remaining = count == -1 ? Long.MAX_VALUE : count;
    Map<String, Object> settings = new HashMap<>(common);
    settings.put(ConsumerConfig.GROUP_ID_CONFIG, group);
    settings.put(ConsumerConfig.SHARE_ACKNOWLEDGEMENT_MODE_CONFIG, "explicit");
    // Each record that is acquired and not wanted loses one of its deliveries.
    settings.put(ConsumerConfig.SHARE_ACQUIRE_MODE_CONFIG, "record_limit");
    settings.put(ConsumerConfig.MAX_POLL_RECORDS_CONFIG, Math.clamp(remaining, 1, ACQUIRED_MAX));
    consumer =
        RemoteFailures.translating(
            action,
            () ->
                new KafkaShareConsumer<>(
                    settings, new ByteArrayDeserializer(), new ByteArrayDeserializer()));
    consumer.subscribe(List.of(topic));
  }

  @Override
  public boolean hasBuffered() {
    return polled.hasNext();
  }

  @Override
  public boolean hasNext() {
    while (!isStopped && remaining > 0) {
      if (polled.hasNext()) {
        return true;
      }
      polled = RemoteFailures.translating(action, () -> consumer.poll(POLL)).iterator();
    }
    return false;
  }

  @Override
  public RemoteRecord next() {
    // A stop between hasNext() and next() must not take away the record that was promised.
    if (!(remaining > 0 && polled.hasNext()) && !hasNext()) {
      throw new NoSuchElementException(action + ": no more records");
    }
    ConsumerRecord<byte[], byte[]> record = polled.next();
    unprocessed.add(record);
    remaining--;
    return RemoteRecord.of(record);
  }

  @Override
  public void processed() {
    if (unprocessed.isEmpty()) {
      return;
    }
    unprocessed.forEach(record -> consumer.acknowledge(record, AcknowledgeType.ACCEPT));
    unprocessed.clear();
    RemoteFailures.translating(action, () -> consumer.commitSync(TIMEOUT))
        .forEach((partition, failure) -> failure.ifPresent(cause -> notAccepted(partition, cause)));
  }

  /// An expired lock or a failover only causes another delivery, so consuming continues.
  private void notAccepted(TopicIdPartition partition, KafkaException cause) {
    if (cause instanceof AuthorizationException) {
      throw RemoteFailures.of(action, cause);
    }
    warnings.accept(
        "records of "
            + partition.topicPartition()
            + " may be delivered again, because their acceptance was not confirmed: "
            + cause.getMessage());
  }

  @Override
  public void stop() {
    isStopped = true;
  }

  @Override
  public void close() {
    try {
      consumer.close(TIMEOUT);
    } catch (KafkaException e) {
      throw RemoteFailures.of(action, e);
    }
  }
}
