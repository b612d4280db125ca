package io.floe.multijvm.workload;

import static io.floe.multijvm.workload.TransactionWorkload.ACCOUNTS;

import io.floe.multijvm.check.Finding;
import io.floe.multijvm.check.TransactionCheck;
import io.floe.multijvm.cluster.Endpoint;
import io.floe.multijvm.history.History;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.jspecify.annotations.Nullable;

/// Kafka's consumer with `read_committed`, which reads all accounts from their first offset.
///
/// Thread-safety: one thread starts and ends it.
final class LedgerReader {

  /// After a failover the consumer validates its position, which takes as long as the fault.
  private static final Duration POSITION_LIMIT = Duration.ofMinutes(5);

  private final String process;
  private final History history;
  private final Map<String, Object> settings;
  private final Map<TopicPartition, List<String>> all = new HashMap<>();
  private final List<Finding> findings = new CopyOnWriteArrayList<>();
  private final AtomicBoolean hasProgressed = new AtomicBoolean();
  private final Thread thread;
  private volatile @Nullable Map<TopicPartition, Long> ends;
  private volatile boolean hasReadFromFollower;

  /// @param rack whose replicas it reads; empty for the leaders
  LedgerReader(String process, String rack, Endpoint bootstrap, History history) {
    this.process = process;
    this.history = history;
    settings = LogReader.settings(bootstrap, process);
    settings.put(ConsumerConfig.ISOLATION_LEVEL_CONFIG, "read_committed");
    settings.put(ConsumerConfig.AUTO_OFFSET_RESET_CONFIG, "none");
    settings.put(ConsumerConfig.CLIENT_RACK_CONFIG, rack);
    ACCOUNTS.forEach(account -> all.put(account, new ArrayList<>()));
    thread = Thread.ofPlatform().daemon().name(process).unstarted(this::run);
  }

  void start() {
    thread.start();
  }

  boolean hasReadFromFollower() {
    return hasReadFromFollower;
  }

  /// Waits until it has passed the last record or marker of each account.
  ///
  /// @param limit of a time without a record: a long run leaves thousands of tiny segments
  List<Finding> finish(Map<TopicPartition, Long> endOffsets, Duration limit)
      throws InterruptedException {
    ends = endOffsets;
    hasProgressed.set(false);
    while (!thread.join(limit)) {
      if (!hasProgressed.getAndSet(false)) {
        thread.interrupt();
        thread.join();
      }
    }
    return List.copyOf(findings);
  }

  /// Records all that it has read as the final read. Call it after [#finish].
  void recordAsFinal() {
    all.forEach((account, records) -> record(TransactionCheck.FINAL, account, records));
  }

  private void run() {
    Map<TopicPartition, Long> positions = new HashMap<>();
    try (var consumer =
        new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
      consumer.assign(ACCOUNTS);
      ACCOUNTS.forEach(account -> consumer.seek(account, 0));
      do {
        record(consumer.poll(Duration.ofMillis(200)));
        ACCOUNTS.forEach(
            account -> positions.put(account, consumer.position(account, POSITION_LIMIT)));
        hasReadFromFollower = hasReadFromFollower || hasPreferredReplica(consumer);
      } while (!positions.equals(ends));
    } catch (KafkaException e) {
      findings.add(new Finding("reader failed", process, e + " at " + positions + " of " + ends));
    }
  }

  private static boolean hasPreferredReplica(KafkaConsumer<?, ?> consumer) {
    return consumer.metrics().values().stream()
        .filter(metric -> metric.metricName().name().equals("preferred-read-replica"))
        .anyMatch(metric -> metric.metricValue() instanceof Integer node && node >= 0);
  }

  private void record(ConsumerRecords<String, String> polled) {
    all.forEach(
        (account, earlier) -> {
          List<String> records = polled.records(account).stream().map(LedgerReader::text).toList();
          if (!records.isEmpty()) {
            record(TransactionCheck.READ, account, records);
            earlier.addAll(records);
            hasProgressed.set(true);
          }
        });
  }

  private static String text(ConsumerRecord<String, String> record) {
    return record.offset() + "=" + record.key();
  }

  private void record(String function, TopicPartition account, List<String> records) {
    String key = Integer.toString(account.partition());
    history.ok(history.invoke(process, 0, function, key, ""), String.join(" ", records));
  }
}
