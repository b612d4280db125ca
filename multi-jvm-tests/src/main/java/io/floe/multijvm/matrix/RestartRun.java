package io.floe.multijvm.matrix;

import io.floe.multijvm.check.Finding;
import io.floe.multijvm.check.TopicCheck;
import io.floe.multijvm.cluster.NodeView;
import io.floe.multijvm.cluster.TestCluster;
import io.floe.multijvm.history.History;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.common.protocol.Errors;

/// Every node is restarted again and again, after so many commands that there are snapshots, and
/// loses nothing: in turn by SIGKILL and by SIGTERM, one node after the other, with changes in
/// between.
public final class RestartRun {
  private static final Pattern BEGINS_WITH =
      Pattern.compile("metadata quorum voters=.* index=(\\d+)");
  private static final int TOPICS = 16;
  private static final Duration CALL = Duration.ofSeconds(10);
  private static final Duration AGREE_LIMIT = Duration.ofSeconds(60);
  private static final long VALUE_BASE = 1_000_000;

  private final TestCluster cluster;
  private final Consumer<String> progress;
  private final AtomicLong values = new AtomicLong(VALUE_BASE);
  private int cutShort;

  /// @param cluster its nodes are not started yet; the caller closes it
  public RestartRun(TestCluster cluster, Consumer<String> progress) {
    this.cluster = cluster;
    this.progress = progress;
  }

  /// What came of it.
  ///
  /// @param logEntries committed entries of the metadata log before the first restart
  /// @param snapshotIndex largest index of a snapshot that a node began with
  /// @param cutShort nodes that did not end in time after SIGTERM, and ended themselves
  public record Result(
      List<Finding> findings,
      int commands,
      Duration commandsTook,
      long logEntries,
      long snapshotIndex,
      int restarts,
      int cutShort,
      long startMedianMillis,
      long startWorstMillis) {
    public Result {
      findings = List.copyOf(findings);
    }
  }

  /// Runs it.
  ///
  /// @param commands acknowledged config changes before the first restart
  /// @param rounds restarts of each node
  public Result run(int nodes, int commands, int rounds) throws IOException, InterruptedException {
    Path file = cluster.directory().resolve("history.ndjson");
    List<Finding> findings = new ArrayList<>();
    List<Long> starts = new ArrayList<>();
    long beganNanos;
    Duration took;
    long entries;
    try (History history = History.to(file)) {
      cluster.form(nodes);
      try (NodeView view = new NodeView(cluster.endpoint(1), CALL)) {
        for (int topic = 0; topic < TOPICS; topic++) {
          change(history, view, 1, TopicCheck.CREATE, topic);
        }
      }
      beganNanos = System.nanoTime();
      alterMany(history, nodes, commands);
      took = Duration.ofNanos(System.nanoTime() - beganNanos);
      try (NodeView view = new NodeView(cluster.endpoint(1), CALL)) {
        entries = view.quorum().highWatermark();
      }
      progress.accept(
          commands + " commands in " + took.toMillis() + " ms, " + entries + " log entries");
      for (int round = 1; round <= rounds; round++) {
        for (int node = 1; node <= nodes; node++) {
          restart(node, round);
          starts.add(cluster.node(node).startTime().toMillis());
          try (NodeView view = new NodeView(cluster.endpoint(node), CALL)) {
            readAll(history, view, node, TopicCheck.DESCRIBE);
            change(history, view, node, TopicCheck.ALTER, (round * nodes + node) % TOPICS);
          }
        }
        progress.accept("round " + round + " of " + rounds);
      }
      awaitAgreement(findings);
      for (int node = 1; node <= nodes; node++) {
        try (NodeView view = new NodeView(cluster.endpoint(node), CALL)) {
          readAll(history, view, node, TopicCheck.FINAL);
        }
      }
      findings.addAll(TopicCheck.findings(history.events(), AGREE_LIMIT.toNanos()));
    }
    starts.sort(null);
    return new Result(
        findings,
        commands,
        took,
        entries,
        snapshotIndex(nodes),
        starts.size(),
        cutShort,
        starts.get(starts.size() / 2),
        starts.getLast());
  }

  private void restart(int node, int round) throws IOException, InterruptedException {
    if (round % 2 == 0) {
      if (cluster.stop(node, TestCluster.READY_LIMIT) != 0) {
        cutShort++;
      }
    } else {
      cluster.kill(node);
    }
    cluster.launch(node);
    cluster.node(node).awaitReady(TestCluster.READY_LIMIT);
  }

  /// One client for each topic, spread over the nodes.
  private void alterMany(History history, int nodes, int commands)
      throws InterruptedException, IOException {
    AtomicLong left = new AtomicLong(commands);
    List<Thread> threads = new ArrayList<>();
    List<Throwable> failures = new ArrayList<>();
    for (int topic = 0; topic < TOPICS; topic++) {
      int mine = topic;
      int node = 1 + topic % nodes;
      threads.add(
          Thread.ofPlatform()
              .name("client-" + topic)
              .start(
                  () -> {
                    try (NodeView view = new NodeView(cluster.endpoint(node), CALL)) {
                      while (left.getAndDecrement() > 0) {
                        if (!change(history, view, node, TopicCheck.ALTER, mine)) {
                          left.incrementAndGet();
                        }
                      }
                    } catch (RuntimeException e) {
                      synchronized (failures) {
                        failures.add(e);
                      }
                    }
                  }));
    }
    for (Thread thread : threads) {
      thread.join();
    }
    if (!failures.isEmpty()) {
      throw new IOException("a client failed", failures.getFirst());
    }
  }

  /// Returns whether it was acknowledged.
  private boolean change(
      History history, NodeView view, int node, String function, int topicNumber) {
    String topic = "topic-" + topicNumber;
    String value = Long.toString(values.incrementAndGet());
    long operation = history.invoke("client-" + topicNumber, node, function, topic, value);
    try {
      Errors error =
          function.equals(TopicCheck.CREATE)
              ? view.create(topic, 1, 1, value)
              : view.alter(topic, value);
      if (error == Errors.NONE) {
        history.ok(operation, value);
        return true;
      }
      history.info(operation, error.name());
    } catch (IOException e) {
      history.info(operation, String.valueOf(e.getMessage()));
    }
    return false;
  }

  private static void readAll(History history, NodeView view, int node, String function)
      throws IOException {
    Map<String, Long> operations = new TreeMap<>();
    for (int topic = 0; topic < TOPICS; topic++) {
      String name = "topic-" + topic;
      operations.put(name, history.invoke("reader-" + node, node, function, name, ""));
    }
    Map<String, String> read = view.values(List.copyOf(operations.keySet()));
    operations.forEach((topic, operation) -> history.ok(operation, read.getOrDefault(topic, "")));
  }

  private void awaitAgreement(List<Finding> findings) throws InterruptedException {
    long end = System.nanoTime() + AGREE_LIMIT.toNanos();
    while (true) {
      Map<Integer, String> shown = new TreeMap<>();
      for (int id : cluster.ids()) {
        try (NodeView view = new NodeView(cluster.endpoint(id), CALL)) {
          shown.put(id, view.brokers() + " " + view.topics() + " " + view.values(names()));
        } catch (IOException e) {
          // Two nodes that restart within seconds of each other can make Pekko's cluster remove the
          // third, which then starts again in its process.
          shown.put(id, "node " + id + ": " + e.getMessage());
        }
      }
      if (shown.values().stream().distinct().count() == 1) {
        return;
      }
      if (System.nanoTime() > end) {
        findings.add(new Finding("nodes disagree", "all", shown.toString()));
        return;
      }
      Thread.sleep(200);
    }
  }

  private static List<String> names() {
    List<String> names = new ArrayList<>();
    for (int topic = 0; topic < TOPICS; topic++) {
      names.add("topic-" + topic);
    }
    return names;
  }

  /// A node says with which membership it begins, and of which index that is: that of the snapshot
  /// when there is one.
  private long snapshotIndex(int nodes) throws IOException {
    long largest = 0;
    for (int node = 1; node <= nodes; node++) {
      for (String line : Files.readAllLines(cluster.log(node))) {
        Matcher matcher = BEGINS_WITH.matcher(line);
        if (matcher.find()) {
          largest = Math.max(largest, Long.parseLong(matcher.group(1)));
        }
      }
    }
    return largest;
  }
}
