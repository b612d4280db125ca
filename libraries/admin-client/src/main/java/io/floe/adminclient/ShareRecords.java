package io.floe.adminclient;

import io.floe.api.group.ShareGroups;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.jspecify.annotations.Nullable;

/// The records that one member of a share group acquires. It accepts those that are [#processed()].
/// Closing it closes its share sessions, which gives back the others without using up a delivery;
/// see [ShareGroups#TOOL_CLIENT_ID].
///
/// The reader must call [#processed()] whenever it has taken all buffered records, before it asks
/// for more. It may block meanwhile, as on a full pipe: another thread then sends the accepts and
/// renews the locks. The monitor keeps both threads from using the consumer at once.
final class ShareRecords implements ConsumedRecords {
  private static final int ACQUIRED_MAX = 500;

  /// Bounds the delay of [#stop()]. A wakeup is not used, because it could interrupt a commit.
  private static final Duration POLL = Duration.ofMillis(100);

  private static final Duration TIMEOUT = Duration.ofSeconds(15);

  private static final long KEEP_MILLIS = 200;

  /// A reader that takes no record for so long lets its locks expire, for other members.
  private static final Duration STALL_MAX = Duration.ofMinutes(5);

  private final KafkaShareConsumer<byte[], byte[]> consumer;
  private final String action;
  private final Consumer<String> warnings;
  private final ScheduledExecutorService keeper =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().daemon().name("floe-share-locks").factory());
  private final ArrayDeque<ConsumerRecord<byte[], byte[]>> buffered = new ArrayDeque<>();

  /// Taken from the buffer, and still locked.
  private final List<ConsumerRecord<byte[], byte[]>> unprocessed = new ArrayList<>();

  /// What [#next()] returns, whatever has happened since [#hasNext()].
  private @Nullable ConsumerRecord<byte[], byte[]> promised;

  private long remaining;
  private long lockedNanos;
  private long takenNanos;
  private boolean hasAccepts;
  private boolean mayRenew;
  private boolean isClosed;
  private @Nullable RuntimeException keeperFailure;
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
    settings.merge(
        ConsumerConfig.CLIENT_ID_CONFIG,
        ShareGroups.TOOL_CLIENT_ID,
        (own, tool) -> own.toString().endsWith(tool.toString()) ? own : own + "." + tool);
    settings.put(ConsumerConfig.SHARE_ACQUIRE_MODE_CONFIG, "record_limit");
    settings.put(ConsumerConfig.MAX_POLL_RECORDS_CONFIG, Math.clamp(remaining, 1, ACQUIRED_MAX));
    consumer =
        RemoteFailures.translating(
            action,
            () ->
                new KafkaShareConsumer<>(
                    settings, new ByteArrayDeserializer(), new ByteArrayDeserializer()));
    consumer.subscribe(List.of(topic));
    var _ =
        keeper.scheduleWithFixedDelay(this::keep, KEEP_MILLIS, KEEP_MILLIS, TimeUnit.MILLISECONDS);
  }

  @Override
  public synchronized boolean hasBuffered() {
    return promised != null || !buffered.isEmpty();
  }

  @Override
  public synchronized boolean hasNext() {
    if (keeperFailure != null) {
      throw keeperFailure;
    }
    while (promised == null && !isStopped && remaining > 0) {
      promised = buffered.poll();
      if (promised == null) {
        poll().forEach(buffered::add);
        mayRenew = true;
      } else {
        unprocessed.add(promised);
        takenNanos = System.nanoTime();
      }
    }
    return promised != null;
  }

  private ConsumerRecords<byte[], byte[]> poll() {
    lockedNanos = System.nanoTime();
    return RemoteFailures.translating(action, () -> consumer.poll(POLL));
  }

  @Override
  public synchronized RemoteRecord next() {
    if (!hasNext()) {
      throw new NoSuchElementException(action + ": no more records");
    }
    RemoteRecord record = RemoteRecord.of(Objects.requireNonNull(promised));
    promised = null;
    remaining--;
    return record;
  }

  @Override
  public synchronized void processed() {
    for (var records = unprocessed.iterator(); records.hasNext(); ) {
      ConsumerRecord<byte[], byte[]> record = records.next();
      if (!record.equals(promised)) {
        consumer.acknowledge(record, AcknowledgeType.ACCEPT);
        records.remove();
        hasAccepts = true;
      }
    }
    if (!hasBuffered()) {
      commitAccepts();
    }
  }

  private void commitAccepts() {
    if (hasAccepts) {
      hasAccepts = false;
      var _ = commit("acceptance");
    }
  }

  /// Returns whether all acknowledgements were confirmed.
  private boolean commit(String what) {
    var outcomes = RemoteFailures.translating(action, () -> consumer.commitSync(TIMEOUT));
    outcomes.forEach(
        (partition, failure) -> failure.ifPresent(cause -> notConfirmed(what, partition, cause)));
    return outcomes.values().stream().allMatch(Optional::isEmpty);
  }

  private synchronized void keep() {
    if (isClosed || keeperFailure != null) {
      return;
    }
    try {
      commitAccepts();
      long nowNanos = System.nanoTime();
      long lockNanos = TimeUnit.MILLISECONDS.toNanos(consumer.acquisitionLockTimeoutMs().orElse(0));
      if (mayRenew
          && !(unprocessed.isEmpty() && buffered.isEmpty())
          && nowNanos - lockedNanos > lockNanos / 3
          && nowNanos - takenNanos < STALL_MAX.toNanos()) {
        renew();
      }
    } catch (RuntimeException e) {
      keeperFailure = e;
    }
  }

  /// Kafka's client forgets a record that is being renewed, and the next poll returns it again if
  /// that has succeeded.
  private void renew() {
    List<ConsumerRecord<byte[], byte[]>> taken = List.copyOf(unprocessed);
    unprocessed.forEach(record -> consumer.acknowledge(record, AcknowledgeType.RENEW));
    buffered.forEach(record -> consumer.acknowledge(record, AcknowledgeType.RENEW));
    unprocessed.clear();
    buffered.clear();
    mayRenew = commit("renewal");
    for (ConsumerRecord<byte[], byte[]> record : poll()) {
      taken.stream()
          .filter(
              each -> each.partition() == record.partition() && each.offset() == record.offset())
          .findAny()
          .ifPresentOrElse(unprocessed::add, () -> buffered.add(record));
    }
  }

  /// An expired lock or a failover only causes another delivery, so consuming continues.
  private void notConfirmed(String what, TopicIdPartition partition, KafkaException cause) {
    if (cause instanceof AuthorizationException) {
      throw RemoteFailures.of(action, cause);
    }
    warnings.accept(
        "records of "
            + partition.topicPartition()
            + " may be delivered again, because their "
            + what
            + " was not confirmed: "
            + cause.getMessage());
  }

  @Override
  public void stop() {
    isStopped = true;
  }

  @Override
  public synchronized void close() {
    isClosed = true;
    keeper.shutdown();
    try {
      commitAccepts();
    } finally {
      closeConsumer();
    }
  }

  private void closeConsumer() {
    try {
      consumer.close(TIMEOUT);
    } catch (KafkaException e) {
      throw RemoteFailures.of(action, e);
    }
  }
}
