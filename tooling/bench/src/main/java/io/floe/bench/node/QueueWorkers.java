package io.floe.bench.node;

import io.floe.bench.BenchException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.jspecify.annotations.Nullable;

/// The members of a new share group, each a `KafkaShareConsumer` on a thread.
///
/// Members get their assignments up to a heartbeat interval apart, in which the first would drain
/// the backlog. So each finishes one batch and then waits for [#measure].
///
/// A record counts once, when the broker's confirmation of its accept reaches the commit callback.
///
/// Thread-safety: one thread creates, measures and closes it.
final class QueueWorkers implements AutoCloseable {

  private static final Duration POLL = Duration.ofSeconds(1);
  private static final Duration JOIN_LIMIT = Duration.ofMinutes(2);
  private static final Duration LEAD = Duration.ofMillis(100);
  private static final int SAMPLE_MILLIS = 10;

  /// A pass ends this many records before the backlog does, so that no worker runs dry in it.
  private static final int TAIL_RECORDS = 20_000;

  private final QueueTopic topic;
  private final QueueLoad load;
  private final String group;
  private final List<Thread> threads = new ArrayList<>();
  private final CountDownLatch joined;
  private final CountDownLatch started = new CountDownLatch(1);
  private final BitSet accepted = new BitSet();
  private final AtomicLong acceptedCount = new AtomicLong();
  private final Set<Long> released = ConcurrentHashMap.newKeySet();
  private volatile @Nullable Exception failure;
  private volatile boolean isStopped;

  /// What was counted in some time, and the CPU time that it took.
  record Pass(long records, Duration time, Duration serverCpu, Duration clientCpu) {

    static final Pass NONE = new Pass(0, Duration.ZERO, Duration.ZERO, Duration.ZERO);

    Pass plus(Pass other) {
      return new Pass(
          records + other.records,
          time.plus(other.time),
          serverCpu.plus(other.serverCpu),
          clientCpu.plus(other.clientCpu));
    }

    Pass minus(Pass other) {
      return new Pass(
          records - other.records,
          time.minus(other.time),
          serverCpu.minus(other.serverCpu),
          clientCpu.minus(other.clientCpu));
    }

    double rate() {
      return records * 1e9 / time.toNanos();
    }

    double microsPerRecord(Duration cpu) {
      return cpu.toNanos() / 1e3 / records;
    }
  }

  /// Creates the group. Its members join in the background.
  QueueWorkers(QueueTopic topic, QueueLoad load, long startOffset) throws InterruptedException {
    this.topic = topic;
    this.load = load;
    group = topic.newGroup(load.groupConfigs(), startOffset);
    joined = new CountDownLatch(load.workers());
    for (int i = 0; i < load.workers(); i++) {
      // Workers in step would have their batches counted in lumps.
      Duration stagger = load.batchTime().multipliedBy(i).dividedBy(load.workers());
      threads.add(Thread.ofPlatform().daemon().name(group + "-" + i).start(() -> run(stagger)));
    }
  }

  /// Waits until every member has finished its first batch.
  void awaitJoined() throws InterruptedException {
    long beganNanos = System.nanoTime();
    while (!joined.await(SAMPLE_MILLIS, TimeUnit.MILLISECONDS)) {
      requireNoFailure();
      if (System.nanoTime() - beganNanos > JOIN_LIMIT.toNanos()) {
        throw failed(joined.getCount() + " workers got no record in " + JOIN_LIMIT, null);
      }
    }
  }

  /// Lets the workers run, once, until `limit` is counted or the backlog ends.
  Pass measure(Duration limit) throws InterruptedException {
    awaitJoined();
    started.countDown();
    Thread.sleep(LEAD.plus(load.batchTime().multipliedBy(2)));
    Pass before = totals();
    long endNanos = System.nanoTime() + limit.toNanos();
    do {
      Thread.sleep(SAMPLE_MILLIS);
      requireNoFailure();
    } while (System.nanoTime() - endNanos < 0
        && acceptedCount.get() < topic.endOffset() - TAIL_RECORDS);
    Pass pass = totals().minus(before);
    if (load.hasFailingKey() && released.size() != 1) {
      throw failed(released.size() + " records of the failing key were delivered, not one", null);
    }
    return pass;
  }

  private Pass totals() {
    return new Pass(
        acceptedCount.get(),
        Duration.ofNanos(System.nanoTime()),
        topic.server().pids().stream()
            .map(ProcessFigures::cpu)
            .reduce(Duration.ZERO, Duration::plus),
        ProcessFigures.cpu(ProcessHandle.current().pid()));
  }

  private void requireNoFailure() {
    Exception cause = failure;
    if (cause != null) {
      throw failed("a worker failed: " + cause, cause);
    }
  }

  private BenchException failed(String what, @Nullable Exception cause) {
    String message = topic.server().name() + ", " + load.title() + ": " + what;
    return cause == null ? new BenchException(message) : new BenchException(message, cause);
  }

  private void run(Duration stagger) {
    Map<String, Object> settings = new HashMap<>(load.clientSettings());
    settings.put(ConsumerConfig.BOOTSTRAP_SERVERS_CONFIG, topic.server().bootstrap());
    settings.put(ConsumerConfig.GROUP_ID_CONFIG, group);
    try (KafkaShareConsumer<byte[], byte[]> consumer =
        new KafkaShareConsumer<>(
            settings, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
      consumer.setAcknowledgementCommitCallback(this::count);
      consumer.subscribe(List.of(QueueTopic.NAME));
      boolean hasRecords = false;
      while (!isStopped && !hasRecords) {
        hasRecords = work(consumer);
      }
      var _ = consumer.commitSync();
      joined.countDown();
      started.await();
      Thread.sleep(stagger);
      while (!isStopped) {
        work(consumer);
      }
    } catch (InterruptedException | RuntimeException e) {
      failure = e;
    }
  }

  /// Polls once, which also sends the acknowledgements of the previous poll.
  ///
  /// @return whether there were records
  private boolean work(KafkaShareConsumer<byte[], byte[]> consumer) throws InterruptedException {
    ConsumerRecords<byte[], byte[]> records = consumer.poll(POLL);
    for (ConsumerRecord<byte[], byte[]> record : records) {
      if (load.work().isPositive()) {
        Thread.sleep(load.work());
      }
      if (load.hasFailingKey() && QueueTopic.isFailing(record.key())) {
        released.add(record.offset());
        consumer.acknowledge(record, AcknowledgeType.RELEASE);
      } else {
        consumer.acknowledge(record, AcknowledgeType.ACCEPT);
      }
    }
    return !records.isEmpty();
  }

  private void count(Map<TopicIdPartition, Set<Long>> acknowledged, @Nullable Exception refusal) {
    if (refusal != null) {
      return;
    }
    int count = 0;
    synchronized (accepted) {
      for (Set<Long> offsets : acknowledged.values()) {
        for (Long offset : offsets) {
          if (!accepted.get(offset.intValue()) && !released.contains(offset)) {
            accepted.set(offset.intValue());
            count++;
          }
        }
      }
    }
    acceptedCount.addAndGet(count);
  }

  /// Waits until all members have left.
  @Override
  public void close() {
    isStopped = true;
    started.countDown();
    try {
      for (Thread thread : threads) {
        thread.join();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
