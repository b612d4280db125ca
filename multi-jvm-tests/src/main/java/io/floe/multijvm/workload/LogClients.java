package io.floe.multijvm.workload;

import io.floe.multijvm.check.Finding;
import io.floe.multijvm.cluster.Endpoint;
import io.floe.multijvm.cluster.TestCluster;
import io.floe.multijvm.history.History;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TopicExistsException;

/// The clients of a [LogWorkload].
///
/// Thread-safety: one thread starts and ends it.
public final class LogClients implements Workload.Running {
  private static final int PRODUCERS = 2;
  private static final int READERS = 2;
  private static final int CREATE_ATTEMPTS = 10;
  private static final int STUCK_TOLD_MAX = 10;

  /// Each partition must take writes so long after the last fault at the latest.
  private static final Duration RECOVERY_LIMIT = Duration.ofSeconds(30);

  private static final Duration ANSWER_LIMIT = Duration.ofSeconds(60);
  private static final Duration READ_LIMIT = Duration.ofMinutes(2);

  private final Endpoint bootstrap;
  private final History history;
  private final long pauseMillis;
  private final LogWorkload.Shape shape;
  private final List<TopicPartition> partitions = new ArrayList<>();
  private final List<LogProducer> producers = new ArrayList<>();
  private final List<LogReader> readers = new ArrayList<>();

  LogClients(TestCluster cluster, History history, long pauseMillis, LogWorkload.Shape shape) {
    this.shape = shape;
    this.history = history;
    this.pauseMillis = pauseMillis;
    bootstrap = cluster.endpoint();
  }

  LogClients start(long seed) throws IOException, InterruptedException {
    for (LogWorkload.Topic topic : shape.topics()) {
      create(bootstrap, topic);
      for (int i = 0; i < topic.partitions(); i++) {
        partitions.add(new TopicPartition(topic.name(), i));
      }
    }
    Random seeds = new Random(seed);
    for (int i = 1; i <= PRODUCERS; i++) {
      producers.add(
          new LogProducer(
              "p" + i,
              bootstrap,
              history,
              partitions,
              pauseMillis,
              shape.fillerBytesMax(),
              seeds.nextLong()));
    }
    for (int i = 1; i <= READERS; i++) {
      readers.add(new LogReader("reader-" + i, bootstrap, history, partitions));
    }
    producers.forEach(LogProducer::start);
    readers.forEach(LogReader::start);
    return this;
  }

  static void create(Endpoint bootstrap, LogWorkload.Topic topic)
      throws IOException, InterruptedException {
    create(bootstrap, topic, 3);
  }

  static void create(Endpoint bootstrap, LogWorkload.Topic topic, int replicas)
      throws IOException, InterruptedException {
    NewTopic wanted =
        new NewTopic(topic.name(), topic.partitions(), (short) replicas).configs(topic.configs());
    try (Admin admin = Admin.create(bootstrap.settings())) {
      for (int attempt = 1; ; attempt++) {
        try {
          admin.createTopics(List.of(wanted)).all().get();
          return;
        } catch (ExecutionException e) {
          if (e.getCause() instanceof TopicExistsException && attempt > 1) {
            return;
          }
          // Right after a start not every node has registered.
          if (attempt == CREATE_ATTEMPTS) {
            throw new IOException("cannot create " + topic + ": " + e.getCause(), e);
          }
          Thread.sleep(1_000);
        }
      }
    }
  }

  /// The partitions of all topics.
  public List<TopicPartition> partitions() {
    return List.copyOf(partitions);
  }

  @Override
  public long acknowledged() {
    return producers.stream().mapToLong(LogProducer::acknowledged).sum();
  }

  /// Has each producer send to all partitions now, whatever its pause.
  public void sendNow() {
    producers.forEach(LogProducer::sendNow);
  }

  /// Whether each producer had a record of a partition acknowledged that it sent after a moment.
  ///
  /// @param nanos of `System.nanoTime()`
  public boolean isAcknowledgedSince(TopicPartition partition, long nanos) {
    return producers.stream().allMatch(one -> one.isAcknowledgedSince(partition, nanos));
  }

  /// Waits until each partition takes records.
  ///
  /// @return some of those that do not in time
  public List<Finding> awaitEachPartition() throws InterruptedException {
    long beganNanos = System.nanoTime();
    sendNow();
    long end = beganNanos + RECOVERY_LIMIT.toNanos();
    List<TopicPartition> stuck = partitions;
    while (true) {
      stuck = stuck.stream().filter(one -> !isAcknowledgedSince(one, beganNanos)).toList();
      if (stuck.isEmpty()) {
        return List.of();
      }
      if (System.nanoTime() > end) {
        String details =
            "one of "
                + stuck.size()
                + " that take no record "
                + RECOVERY_LIMIT.toSeconds()
                + " s after the faults";
        return stuck.stream()
            .limit(STUCK_TOLD_MAX)
            .map(one -> new Finding("stuck", one.toString(), details))
            .toList();
      }
      Thread.sleep(50);
    }
  }

  @Override
  public List<Finding> finish() throws IOException, InterruptedException {
    List<Finding> findings = new ArrayList<>(awaitEachPartition());
    for (LogProducer producer : producers) {
      producer.stop();
    }
    for (LogProducer producer : producers) {
      findings.addAll(producer.close(ANSWER_LIMIT));
    }
    // Twice: what was read once stays.
    for (String process : List.of("final-1", "final-2")) {
      try {
        LogReader.readAll(process, bootstrap, history, partitions, READ_LIMIT);
      } catch (IOException e) {
        findings.add(new Finding("unreadable", process, String.valueOf(e.getMessage())));
      }
    }
    for (LogReader reader : readers) {
      findings.addAll(reader.close());
    }
    return findings;
  }
}
