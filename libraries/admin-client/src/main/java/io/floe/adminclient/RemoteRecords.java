package io.floe.adminclient;

import io.floe.adminclient.ConsumeOptions.Start;
import io.floe.adminclient.RemoteException.Kind;
import io.floe.model.transaction.Isolation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.consumer.OffsetAndTimestamp;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.PartitionInfo;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.RebalanceInProgressException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.WakeupException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.jspecify.annotations.Nullable;

/// Records as they come. [#hasNext()] blocks until there is one, or it is known that there will be
/// none: the wanted count was reached, the end was reached, or the records were closed.
///
/// In a group, what is [#processed()] is committed before more is fetched and when the records are
/// closed; all else is read again.
///
/// Thread-safety: one thread iterates; [#stop()] and [#close()] may be called from any thread and
/// end the iteration.
public final class RemoteRecords implements ConsumedRecords {
  /// With `isUntilEnd`, how long nothing may come before the end: longer than any fail-over.
  private static final Duration OPEN_TIMEOUT = Duration.ofSeconds(30);

  /// The same in a group: one that dies keeps its partitions for 45 s, by Kafka's default.
  private static final Duration GROUP_TIMEOUT = Duration.ofSeconds(60);

  private static final int API_TIMEOUT_MILLIS = 15_000;
  private static final Duration ACCESS_TIMEOUT = Duration.ofSeconds(3);

  /// How long a member without partitions sees no commit before it looks at what is left.
  private static final Duration STALL = Duration.ofSeconds(2);

  private final Map<String, Object> common;
  private final KafkaConsumer<byte[], byte[]> consumer;
  private final ReentrantLock consuming = new ReentrantLock();
  private final String action;
  private final boolean isUntilEnd;
  private final boolean isInGroup;

  /// Behind the records that were handed out and not said to be processed; only in a group.
  private final Map<TopicPartition, OffsetAndMetadata> handedOut = new HashMap<>();

  private final Map<TopicPartition, OffsetAndMetadata> toCommit = new HashMap<>();

  /// Partitions that have not reached their end yet; only with `isUntilEnd`.
  private final Map<TopicPartition, Long> ends = new HashMap<>();

  private final Duration timeout;

  /// Since when nothing came, while it is waited for.
  private long quietSinceNanos;

  /// What the group had committed when this member, which has no partition, looked last.
  private long committedByOthers;

  /// Whether the rest was examined since the group last committed.
  private boolean isRestExamined;

  private long remaining;
  private Iterator<ConsumerRecord<byte[], byte[]>> polled = Collections.emptyIterator();
  private @Nullable ConsumerRecord<byte[], byte[]> upcoming;
  private volatile boolean isClosed;

  private RemoteRecords(
      Map<String, Object> common,
      KafkaConsumer<byte[], byte[]> consumer,
      ConsumeOptions options,
      Duration timeout) {
    this.common = common;
    this.consumer = consumer;
    this.timeout = timeout;
    this.action = "consume " + options.topic();
    this.isUntilEnd = options.isUntilEnd();
    this.isInGroup = options.group() != null;
    this.remaining = options.count() == -1 ? Long.MAX_VALUE : options.count();
  }

  static RemoteRecords open(Map<String, Object> common, ConsumeOptions options) {
    return open(common, options, options.group() == null ? OPEN_TIMEOUT : GROUP_TIMEOUT);
  }

  static RemoteRecords open(Map<String, Object> common, ConsumeOptions options, Duration timeout) {
    Map<String, Object> settings = new HashMap<>(common);
    settings.put(ConsumerConfig.ENABLE_AUTO_COMMIT_CONFIG, false);
    String group = options.group();
    if (group == null) {
      settings.put(ConsumerConfig.AUTO_OFFSET_RESET_CONFIG, "none");
      if (options.isUntilEnd()) {
        // A fetch that waits at the end of one partition delays the next one of another.
        settings.putIfAbsent(ConsumerConfig.FETCH_MAX_WAIT_MS_CONFIG, 20);
      }
    } else {
      settings.put(ConsumerConfig.GROUP_ID_CONFIG, group);
      settings.put(ConsumerConfig.GROUP_PROTOCOL_CONFIG, "consumer");
      settings.put(
          ConsumerConfig.AUTO_OFFSET_RESET_CONFIG,
          options.from() instanceof Start.Latest ? "latest" : "earliest");
    }
    settings.put(
        ConsumerConfig.ISOLATION_LEVEL_CONFIG, ConsumeOptions.settingOf(options.isolation()));
    settings.put(ConsumerConfig.ALLOW_AUTO_CREATE_TOPICS_CONFIG, false);
    settings.put(ConsumerConfig.DEFAULT_API_TIMEOUT_MS_CONFIG, API_TIMEOUT_MILLIS);
    String action = "consume " + options.topic();
    KafkaConsumer<byte[], byte[]> consumer =
        RemoteFailures.translating(
            action,
            () ->
                new KafkaConsumer<>(
                    settings, new ByteArrayDeserializer(), new ByteArrayDeserializer()));
    RemoteRecords records = new RemoteRecords(common, consumer, options, timeout);
    try {
      RemoteFailures.translating(
          action,
          () -> {
            records.start(options);
            return records;
          });
    } catch (RemoteException e) {
      records.close();
      throw e;
    }
    return records;
  }

  private void start(ConsumeOptions options) {
    List<TopicPartition> partitions = wanted(options);
    // Only a writer tells the end: where none is needed, a partition without one does not keep the
    // others from being read.
    boolean isEndNeeded = isUntilEnd || (!isInGroup && !(options.from() instanceof Start.Earliest));
    Map<TopicPartition, Long> latest = isEndNeeded ? consumer.endOffsets(partitions) : Map.of();
    if (isInGroup) {
      consumer.subscribe(List.of(options.topic()));
      if (isUntilEnd) {
        ends.putAll(latest);
        // In an empty partition nobody will ever commit anything.
        consumer.beginningOffsets(partitions).forEach(ends::remove);
        if (ends.isEmpty()) {
          requireGroupAccess(partitions);
        }
      }
      return;
    }
    consumer.assign(partitions);
    switch (options.from()) {
      case Start.Earliest ignored -> consumer.seekToBeginning(partitions);
      case Start.Latest ignored -> seek(latest);
      case Start.Offset(long offset) -> {
        Map<TopicPartition, Long> earliest = consumer.beginningOffsets(partitions);
        boolean mayBeUnstable =
            options.isolation() == Isolation.READ_COMMITTED
                && latest.values().stream().anyMatch(end -> offset > end);
        Map<TopicPartition, Long> limits = mayBeUnstable ? highWatermarks(partitions) : latest;
        for (TopicPartition partition : partitions) {
          requireInRange(partition, offset, earliest, limits);
          consumer.seek(partition, offset);
        }
      }
      case Start.Timestamp(long timestamp) -> {
        Map<TopicPartition, Long> query = new HashMap<>();
        partitions.forEach(p -> query.put(p, timestamp));
        Map<TopicPartition, OffsetAndTimestamp> found = consumer.offsetsForTimes(query);
        for (TopicPartition partition : partitions) {
          OffsetAndTimestamp place = found.get(partition);
          consumer.seek(
              partition,
              place == null
                  ? RemoteFailures.present(action, latest.get(partition))
                  : place.offset());
        }
      }
    }
    if (isUntilEnd) {
      ends.putAll(latest);
      lowerEnds(options.to());
      dropFinished();
    }
  }

  private void lowerEnds(@Nullable Start to) {
    switch (to) {
      case null -> {}
      case Start.Latest _ -> {}
      case Start.Earliest _ -> ends.clear();
      case Start.Offset(long offset) -> ends.replaceAll((_, end) -> Math.min(end, offset));
      case Start.Timestamp(long timestamp) -> {
        Map<TopicPartition, Long> query = new HashMap<>(ends);
        query.replaceAll((_, _) -> timestamp);
        consumer
            .offsetsForTimes(query)
            .forEach(
                (partition, place) -> {
                  if (place != null) {
                    ends.merge(partition, place.offset(), Math::min);
                  }
                });
      }
    }
  }

  /// The offsets from `from` to before `to`.
  record Range(long from, long to) {}

  /// What is left to read, by partition. Only without a group, and before the first record.
  Map<TopicPartition, Range> ranges() {
    Map<TopicPartition, Range> ranges = new HashMap<>();
    ends.forEach(
        (partition, end) -> ranges.put(partition, new Range(consumer.position(partition), end)));
    return ranges;
  }

  /// Continues with these ranges and no other. Only without a group.
  void read(Map<TopicPartition, Range> ranges) {
    polled = Collections.emptyIterator();
    ends.clear();
    consumer.pause(consumer.assignment());
    ranges.forEach(
        (partition, range) -> {
          consumer.seek(partition, range.from());
          ends.put(partition, range.to());
        });
    consumer.resume(ranges.keySet());
  }

  boolean isStopped() {
    return isClosed;
  }

  /// A consumer that reads committed learns only the last stable offsets.
  private Map<TopicPartition, Long> highWatermarks(List<TopicPartition> partitions) {
    Map<String, Object> settings = new HashMap<>(common);
    settings.put(ConsumerConfig.DEFAULT_API_TIMEOUT_MS_CONFIG, API_TIMEOUT_MILLIS);
    try (KafkaConsumer<byte[], byte[]> uncommitted =
        new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
      return uncommitted.endOffsets(partitions);
    }
  }

  /// With nothing to read, the consumer would end without ever asking for its group.
  private void requireGroupAccess(List<TopicPartition> partitions) {
    try {
      var _ = consumer.committed(Set.copyOf(partitions), ACCESS_TIMEOUT);
    } catch (TimeoutException _) {
      // A denial comes at once; only the coordinator is missing.
    }
  }

  private void seek(Map<TopicPartition, Long> offsets) {
    offsets.forEach((partition, offset) -> consumer.seek(partition, offset));
  }

  private static void requireInRange(
      TopicPartition partition,
      long offset,
      Map<TopicPartition, Long> earliest,
      Map<TopicPartition, Long> latest) {
    String where = "consume " + partition;
    long first = RemoteFailures.present(where, earliest.get(partition));
    long end = RemoteFailures.present(where, latest.get(partition));
    if (offset < first || offset > end) {
      throw new RemoteException(
          where + ": offset " + offset + " is not between " + first + " and " + end,
          Kind.OUT_OF_RANGE);
    }
  }

  private List<TopicPartition> wanted(ConsumeOptions options) {
    List<PartitionInfo> infos = consumer.partitionsFor(options.topic());
    if (infos == null || infos.isEmpty()) {
      throw new RemoteException(
          "there is no topic \"" + options.topic() + "\"", Kind.UNKNOWN_TOPIC);
    }
    TreeSet<Integer> known = new TreeSet<>();
    infos.forEach(info -> known.add(info.partition()));
    TreeSet<Integer> chosen =
        options.partitions().isEmpty() ? known : new TreeSet<>(options.partitions());
    List<TopicPartition> partitions = new ArrayList<>();
    for (int partition : chosen) {
      if (!known.contains(partition)) {
        throw RemoteFailures.noPartition(options.topic(), partition, known.last());
      }
      partitions.add(new TopicPartition(options.topic(), partition));
    }
    return partitions;
  }

  @Override
  public boolean hasBuffered() {
    consuming.lock();
    try {
      return upcoming != null || polled.hasNext();
    } finally {
      consuming.unlock();
    }
  }

  @Override
  public boolean hasNext() {
    consuming.lock();
    try {
      quietSinceNanos = System.nanoTime();
      while (!isClosed && remaining > 0) {
        if (upcoming != null || takeFromPolled()) {
          return true;
        }
        if (isUntilEnd) {
          dropFinished();
          if (ends.isEmpty()) {
            return false;
          }
          if (System.nanoTime() - quietSinceNanos > timeout.toNanos()) {
            throw new RemoteException(
                action
                    + ": nothing came for "
                    + timeout.toSeconds()
                    + " s and the end is not reached",
                Kind.TIMEOUT);
          }
        }
        commit();
        ConsumerRecords<byte[], byte[]> records = consumer.poll(Duration.ofSeconds(1));
        polled = records.iterator();
        if (isUntilEnd && hasAdvanced(records)) {
          quietSinceNanos = System.nanoTime();
        }
      }
      return false;
    } catch (WakeupException e) {
      return false;
    } catch (KafkaException e) {
      throw RemoteFailures.of(action, e);
    } finally {
      consuming.unlock();
    }
  }

  /// Towards an end. Aborted records advance the position, though nothing is returned.
  private boolean hasAdvanced(ConsumerRecords<byte[], byte[]> records) {
    return records.nextOffsets().entrySet().stream()
        .anyMatch(next -> next.getValue().offset() <= ends.getOrDefault(next.getKey(), -1L));
  }

  private boolean takeFromPolled() {
    while (polled.hasNext()) {
      ConsumerRecord<byte[], byte[]> record = polled.next();
      if (isWanted(record)) {
        upcoming = record;
        return true;
      }
    }
    return false;
  }

  /// With `isUntilEnd`, what came after consuming began is not wanted.
  private boolean isWanted(ConsumerRecord<byte[], byte[]> record) {
    if (!isUntilEnd) {
      return true;
    }
    Long end = ends.get(new TopicPartition(record.topic(), record.partition()));
    return end != null && record.offset() < end;
  }

  @Override
  public RemoteRecord next() {
    ConsumerRecord<byte[], byte[]> record = hasNext() ? upcoming : null;
    if (record == null) {
      throw new NoSuchElementException(action + ": no more records");
    }
    upcoming = null;
    if (isInGroup) {
      handedOut.put(
          new TopicPartition(record.topic(), record.partition()),
          new OffsetAndMetadata(record.offset() + 1));
    }
    remaining--;
    return RemoteRecord.of(record);
  }

  @Override
  public void processed() {
    consuming.lock();
    try {
      toCommit.putAll(handedOut);
      handedOut.clear();
    } finally {
      consuming.unlock();
    }
  }

  /// A commit that a rebalance overtook is left out: what it covered is read again by others.
  private void commit() {
    if (toCommit.isEmpty()) {
      return;
    }
    try {
      consumer.commitSync(toCommit);
    } catch (CommitFailedException | RebalanceInProgressException e) {
      // See above.
    }
    toCommit.clear();
  }

  /// Only when nothing polled is left: the consumer's position is then the reader's. In a group the
  /// other members see to the other partitions.
  private void dropFinished() {
    if (!isInGroup) {
      ends.entrySet().removeIf(end -> consumer.position(end.getKey()) >= end.getValue());
      consumer.pause(
          consumer.assignment().stream().filter(each -> !ends.containsKey(each)).toList());
      return;
    }
    Set<TopicPartition> mine = consumer.assignment();
    if (mine.isEmpty()
        ? haveOthersFinished()
        : mine.stream()
            .allMatch(
                partition -> consumer.position(partition) >= ends.getOrDefault(partition, 0L))) {
      ends.clear();
    }
  }

  /// For a member that has no partition, be it for ever or for now.
  private boolean haveOthersFinished() {
    Map<TopicPartition, OffsetAndMetadata> committed;
    try {
      committed = consumer.committed(ends.keySet());
    } catch (TimeoutException e) {
      return false; // No coordinator now; the timeout with the whole group decides.
    }
    long sum = 0;
    Map<TopicPartition, Long> rest = new HashMap<>();
    for (Map.Entry<TopicPartition, Long> end : ends.entrySet()) {
      OffsetAndMetadata reached = committed.get(end.getKey());
      sum += reached == null ? 0 : reached.offset();
      if (reached == null || reached.offset() < end.getValue()) {
        rest.put(end.getKey(), reached == null ? 0 : reached.offset());
      }
    }
    if (sum != committedByOthers) {
      committedByOthers = sum;
      quietSinceNanos = System.nanoTime();
      isRestExamined = false;
    }
    if (!isRestExamined && System.nanoTime() - quietSinceNanos > STALL.toNanos()) {
      // The others commit no offset beyond their last record, which a marker may follow.
      isRestExamined = true;
      rest.keySet().removeAll(UnreadRecords.find(common, rest, ends).finished());
    }
    return rest.isEmpty();
  }

  private void commitAtClose() {
    if (toCommit.isEmpty()) {
      return;
    }
    try {
      commit();
    } catch (WakeupException e) {
      // Meant for a poll, met the commit: once more.
      commit();
    }
  }

  @Override
  public void stop() {
    isClosed = true;
    consumer.wakeup();
  }

  @Override
  public void close() {
    stop();
    consuming.lock();
    try {
      commitAtClose();
      consumer.close();
    } catch (WakeupException e) {
      // The wakeup above met no poll; the consumer closes all the same.
    } catch (AuthorizationException | AuthenticationException e) {
      throw RemoteFailures.of(action, e);
    } finally {
      consuming.unlock();
    }
  }
}
