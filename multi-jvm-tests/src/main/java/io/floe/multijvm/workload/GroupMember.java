package io.floe.multijvm.workload;

import io.floe.multijvm.check.Finding;
import io.floe.multijvm.check.GroupCheck;
import io.floe.multijvm.cluster.Endpoint;
import io.floe.multijvm.history.History;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.GroupProtocol;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/// Kafka's consumer as a member of a group: reads what it is assigned, commits now and then, and
/// leaves after a while, perhaps with records that it did not commit, to come back as a new member.
final class GroupMember implements Member {
  /// Shorter than a request may take: a commit that is sent once more by the client itself would
  /// leave a first one of unknown fate that the history does not know of.
  private static final Duration COMMIT_LIMIT = Duration.ofSeconds(3);

  private static final Duration CLOSE_LIMIT = Duration.ofSeconds(3);
  private static final int STAY_MIN_SECONDS = 10;
  private static final int STAY_MAX_SECONDS = 40;

  private final String process;
  private final Endpoint bootstrap;
  private final String group;
  private final GroupProtocol protocol;
  private final Set<String> topics;
  private final History history;
  private final Random random;
  private final Thread thread;
  private final AtomicLong commits = new AtomicLong();
  private final Set<Finding> findings = new HashSet<>();

  /// Offsets behind what was read and is not committed. Used by the member's thread only.
  private final Map<TopicPartition, Long> uncommitted = new HashMap<>();

  private volatile boolean isStopped;

  GroupMember(
      String process,
      Endpoint bootstrap,
      String group,
      GroupProtocol protocol,
      Set<String> topics,
      History history,
      long seed) {
    this.process = process;
    this.bootstrap = bootstrap;
    this.group = group;
    this.protocol = protocol;
    this.topics = Set.copyOf(topics);
    this.history = history;
    random = new Random(seed);
    thread = Thread.ofPlatform().daemon().name(process).unstarted(this::run);
  }

  @Override
  public void start() {
    thread.start();
  }

  /// Key of the events of a group in a partition.
  static String key(String group, TopicPartition partition) {
    return group + "/" + partition;
  }

  private KafkaConsumer<byte[], byte[]> consumer() {
    Map<String, Object> settings = LogReader.settings(bootstrap, process);
    settings.put(ConsumerConfig.GROUP_ID_CONFIG, group);
    settings.put(ConsumerConfig.GROUP_PROTOCOL_CONFIG, protocol.name().toLowerCase(Locale.ROOT));
    settings.put(ConsumerConfig.AUTO_OFFSET_RESET_CONFIG, "earliest");
    if (protocol == GroupProtocol.CLASSIC) {
      // With the newer protocol the coordinator says it.
      settings.put(ConsumerConfig.SESSION_TIMEOUT_MS_CONFIG, 10_000);
      settings.put(ConsumerConfig.HEARTBEAT_INTERVAL_MS_CONFIG, 1_000);
    }
    return new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer());
  }

  private void run() {
    try {
      while (!isStopped) {
        KafkaConsumer<byte[], byte[]> consumer = consumer();
        try {
          stay(consumer);
        } catch (InterruptException e) {
          throw e;
        } catch (KafkaException e) {
          synchronized (findings) {
            findings.add(new Finding("member failed", group, process + ": " + e));
          }
          Thread.sleep(200);
        } finally {
          uncommitted.clear();
          consumer.close(CloseOptions.timeout(CLOSE_LIMIT));
        }
      }
    } catch (InterruptedException | InterruptException stopped) {
      Thread.currentThread().interrupt();
    }
  }

  private void stay(KafkaConsumer<byte[], byte[]> consumer) {
    consumer.subscribe(topics, new Assignments());
    Duration stay = Duration.ofSeconds(random.nextInt(STAY_MIN_SECONDS, STAY_MAX_SECONDS));
    long end = System.nanoTime() + stay.toNanos();
    while (!isStopped && System.nanoTime() < end) {
      try {
        ConsumerRecords<byte[], byte[]> polled = consumer.poll(Duration.ofMillis(200));
        record(polled);
        if (polled.isEmpty() || random.nextInt(4) == 0) {
          commit(consumer);
        }
      } catch (RetriableException notNow) {
        // What is away for a while shows itself so.
      }
    }
  }

  private final class Assignments implements ConsumerRebalanceListener {
    @Override
    public void onPartitionsRevoked(Collection<TopicPartition> partitions) {
      partitions.forEach(uncommitted::remove);
    }

    @Override
    public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
      for (TopicPartition partition : partitions) {
        history.ok(history.invoke(process, 0, GroupCheck.ASSIGNED, key(group, partition), ""), "");
      }
    }
  }

  private void record(ConsumerRecords<byte[], byte[]> polled) {
    for (TopicPartition partition : polled.partitions()) {
      var records = polled.records(partition);
      long operation = history.invoke(process, 0, GroupCheck.GIVEN, key(group, partition), "");
      history.ok(operation, LogReader.text(records));
      uncommitted.put(partition, records.getLast().offset() + 1);
    }
  }

  private void commit(KafkaConsumer<byte[], byte[]> consumer) {
    if (uncommitted.isEmpty()) {
      return;
    }
    Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
    Map<Long, String> operations = new HashMap<>();
    uncommitted.forEach(
        (partition, offset) -> {
          String text = Long.toString(offset);
          offsets.put(partition, new OffsetAndMetadata(offset));
          operations.put(
              history.invoke(process, 0, GroupCheck.COMMIT, key(group, partition), text), text);
        });
    try {
      consumer.commitSync(offsets, COMMIT_LIMIT);
      operations.forEach(history::ok);
      commits.incrementAndGet();
      uncommitted.clear();
    } catch (InterruptException e) {
      throw e;
    } catch (KafkaException e) {
      // A rebalance, or a coordinator that is away. An earlier attempt may have been taken.
      operations.keySet().forEach(operation -> history.info(operation, e.toString()));
    }
  }

  @Override
  public long commits() {
    return commits.get();
  }

  @Override
  public void stop() {
    isStopped = true;
  }

  @Override
  public List<Finding> close() throws InterruptedException {
    thread.join();
    synchronized (findings) {
      return List.copyOf(findings);
    }
  }
}
