package io.floe.multijvm.workload;

import io.floe.multijvm.check.Finding;
import io.floe.multijvm.check.TopicCheck;
import io.floe.multijvm.cluster.NodeView;
import io.floe.multijvm.cluster.TestCluster;
import io.floe.multijvm.history.History;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// The clients of a [TopicWorkload].
///
/// Thread-safety: one thread starts and ends it.
final class TopicClients implements Workload.Running {
  private static final Duration CALL_LIMIT = Duration.ofSeconds(5);
  private static final int NAMES_AT_A_TIME = 4;
  private static final int OPERATIONS_PER_NAME = 60;
  private static final Duration AGREE_LIMIT = Duration.ofSeconds(60);

  /// `retention.ms` begins here, so that no default is taken for a value of ours.
  private static final long VALUE_BASE = 1_000_000;

  private final TestCluster cluster;
  private final History history;
  private final long pauseMillis;
  private final List<Thread> threads = new ArrayList<>();
  private final AtomicLong operations = new AtomicLong();
  private final AtomicLong values = new AtomicLong(VALUE_BASE);
  private final AtomicLong changed = new AtomicLong();
  private volatile boolean isStopped;

  TopicClients(TestCluster cluster, History history, long pauseMillis) {
    this.cluster = cluster;
    this.history = history;
    this.pauseMillis = pauseMillis;
  }

  TopicClients start(long seed) {
    Random seeds = new Random(seed);
    for (int node : cluster.ids()) {
      start("node-client-" + node, node, true, seeds.nextLong());
      start("kafka-admin-" + node, node, false, seeds.nextLong());
    }
    return this;
  }

  private void start(String process, int node, boolean isPinned, long seed) {
    Random random = new Random(seed);
    threads.add(
        Thread.ofPlatform()
            .daemon()
            .name(process)
            .start(
                () -> {
                  try (TopicClient client =
                      isPinned
                          ? TopicClient.of(cluster, node, CALL_LIMIT)
                          : TopicClient.kafka(cluster, node, CALL_LIMIT)) {
                    while (!isStopped) {
                      one(client, process, isPinned ? node : 0, random);
                      Thread.sleep(random.nextLong(2 * pauseMillis + 1));
                    }
                  } catch (InterruptedException stopped) {
                    Thread.currentThread().interrupt();
                  }
                }));
  }

  private String name(Random random) {
    long generation = operations.incrementAndGet() / (NAMES_AT_A_TIME * OPERATIONS_PER_NAME);
    return "topic-" + generation + "-" + random.nextInt(NAMES_AT_A_TIME);
  }

  private void one(TopicClient client, String process, int node, Random random)
      throws InterruptedException {
    String topic = name(random);
    int draw = random.nextInt(100);
    if (draw < 25) {
      String value = Long.toString(values.incrementAndGet());
      long operation = history.invoke(process, node, TopicCheck.CREATE, topic, value);
      change(operation, () -> client.create(topic, value), value);
    } else if (draw < 55) {
      String value = Long.toString(values.incrementAndGet());
      long operation = history.invoke(process, node, TopicCheck.ALTER, topic, value);
      change(operation, () -> client.alter(topic, value), value);
    } else if (draw < 65) {
      long operation = history.invoke(process, node, TopicCheck.DELETE, topic, "");
      change(operation, () -> client.delete(topic), "");
    } else {
      long operation = history.invoke(process, node, TopicCheck.DESCRIBE, topic, "");
      try {
        String value = client.value(topic);
        history.ok(operation, value == null ? "" : value);
      } catch (IOException e) {
        history.fail(operation, String.valueOf(e.getMessage()));
      }
    }
  }

  @FunctionalInterface
  private interface Change {
    Errors make() throws IOException, InterruptedException;
  }

  private void change(long operation, Change change, String value) throws InterruptedException {
    try {
      Errors error = change.make();
      switch (error) {
        case NONE -> {
          history.ok(operation, value);
          changed.incrementAndGet();
        }
        case TOPIC_ALREADY_EXISTS -> history.fail(operation, TopicCheck.EXISTS);
        case UNKNOWN_TOPIC_OR_PARTITION -> history.fail(operation, TopicCheck.NO_TOPIC);
        case KAFKA_STORAGE_ERROR, POLICY_VIOLATION, INVALID_REPLICATION_FACTOR ->
            history.fail(operation, error.name());
        // Among them REQUEST_TIMED_OUT, and a connection of Kafka's client that broke.
        default -> history.info(operation, error.name());
      }
    } catch (IOException e) {
      String note = String.valueOf(e.getMessage());
      if (NodeView.isCertainlyWithoutEffect(e)) {
        history.fail(operation, note);
      } else {
        history.info(operation, note);
      }
    }
  }

  @Override
  public long acknowledged() {
    return changed.get();
  }

  @Override
  public List<Finding> finish() throws InterruptedException {
    isStopped = true;
    for (Thread thread : threads) {
      thread.join();
    }
    List<Finding> findings = awaitAgreement();
    Set<String> topics = new TreeSet<>();
    history.events().stream()
        .filter(event -> !event.key().isEmpty() && !LogWorkload.isOurs(event))
        .forEach(event -> topics.add(event.key()));
    for (int node : cluster.ids()) {
      readAll(node, topics);
    }
    return findings;
  }

  private void readAll(int node, Set<String> topics) {
    try (NodeView view = new NodeView(cluster.endpoint(node), AGREE_LIMIT)) {
      Map<String, Long> operations = new TreeMap<>();
      for (String topic : topics) {
        operations.put(topic, history.invoke("final-" + node, node, TopicCheck.FINAL, topic, ""));
      }
      try {
        Map<String, String> values = view.values(List.copyOf(topics));
        operations.forEach(
            (topic, operation) -> history.ok(operation, values.getOrDefault(topic, "")));
      } catch (IOException e) {
        operations.values().forEach(op -> history.fail(op, String.valueOf(e.getMessage())));
      }
    }
  }

  /// The nodes have to show the same topics with the same ids and partitions, and the same nodes,
  /// within a minute; and the topics have to be some of ours, each with an id of its own.
  private List<Finding> awaitAgreement() throws InterruptedException {
    long end = System.nanoTime() + AGREE_LIMIT.toNanos();
    while (true) {
      Map<Integer, String> shown = new TreeMap<>();
      Map<String, String> topics = Map.of();
      for (int node : cluster.ids()) {
        Map<String, String> ofNode = topics(node, shown);
        topics = ofNode == null ? topics : ofNode;
      }
      boolean isSame = new HashSet<>(shown.values()).size() == 1;
      if (isSame || System.nanoTime() > end) {
        return isSame ? strangers(topics) : List.of(disagreement(shown));
      }
      Thread.sleep(200);
    }
  }

  private @Nullable Map<String, String> topics(int node, Map<Integer, String> shown) {
    try (NodeView view = new NodeView(cluster.endpoint(node), CALL_LIMIT)) {
      Map<String, String> topics = view.topics();
      shown.put(node, view.brokers() + " " + topics);
      return topics;
    } catch (IOException e) {
      shown.put(node, "node " + node + ": " + e.getMessage());
      return null;
    }
  }

  private static Finding disagreement(Map<Integer, String> shown) {
    return new Finding(
        "nodes disagree", "all", "after " + AGREE_LIMIT.toSeconds() + " s they show " + shown);
  }

  private List<Finding> strangers(Map<String, String> topics) {
    List<Finding> findings = new ArrayList<>();
    Set<String> ours = new HashSet<>();
    history.events().forEach(event -> ours.add(event.key()));
    Map<String, String> byId = new TreeMap<>();
    topics.forEach(
        (topic, shown) -> {
          if (!ours.contains(topic) && !topic.startsWith(LogWorkload.PREFIX)) {
            findings.add(new Finding("foreign topic", topic, shown));
          }
          String id = shown.substring(0, shown.indexOf(' '));
          String other = byId.put(id, topic);
          if (other != null) {
            findings.add(
                new Finding("doubled id", topic, "topic " + other + " has it, too: " + id));
          }
        });
    return findings;
  }
}
