package io.floe.multijvm.matrix;

import io.floe.cli.process.NodeProcessException;
import io.floe.multijvm.check.Finding;
import io.floe.multijvm.cluster.NodeView;
import io.floe.multijvm.cluster.TestCluster;
import io.floe.multijvm.history.History;
import io.floe.multijvm.history.HistoryFile;
import io.floe.multijvm.workload.LogClients;
import io.floe.multijvm.workload.LogWorkload;
import io.floe.multijvm.workload.Workload;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;

/// Kills the node that writes most partitions, again and again, and measures for each partition how
/// long it takes until every producer has a record acknowledged that it sent after the kill. What
/// the clients saw is judged in the end.
final class FailoverRun {
  private static final Duration CALL = Duration.ofSeconds(5);
  private static final Duration FAIL_OVER_LIMIT = Duration.ofSeconds(60);
  private static final Duration LEADERS_LIMIT = Duration.ofSeconds(30);

  /// Between two kills, for the copies to become whole again.
  private static final Duration REST = Duration.ofSeconds(5);

  private final TestCluster cluster;
  private final Consumer<String> progress;
  private final LogWorkload workload;
  private final List<Finding> findings = new ArrayList<>();
  private final List<FailoverResult.Kill> kills = new ArrayList<>();

  FailoverRun(TestCluster cluster, LogWorkload workload, Consumer<String> progress) {
    this.cluster = cluster;
    this.workload = workload;
    this.progress = progress;
  }

  FailoverResult run(int nodes, int count, long seed) throws IOException, InterruptedException {
    Path file = cluster.directory().resolve("history.ndjson");
    try (History history = History.to(file)) {
      cluster.form(nodes);
      Workload.Running running = workload.start(cluster, history, seed);
      LogClients clients = (LogClients) running;
      try {
        clients.awaitAcknowledged(100, FAIL_OVER_LIMIT);
        for (int number = 1; number <= count; number++) {
          Thread.sleep(REST);
          findings.addAll(clients.awaitEachPartition());
          kills.add(one(number, clients, history));
        }
      } catch (IOException | NodeProcessException e) {
        findings.add(new Finding("did not go on", "cluster", String.valueOf(e.getMessage())));
      }
      findings.addAll(clients.finish());
    }
    String deaths = cluster.deaths();
    if (deaths != null) {
      findings.add(new Finding("node ended", "cluster", deaths));
    }
    findings.addAll(workload.check(HistoryFile.read(file)));
    return FailoverResult.of(workload.name(), workload.shape().awayMax(), kills, findings);
  }

  private FailoverResult.Kill one(int number, LogClients clients, History history)
      throws IOException, InterruptedException {
    Map<TopicPartition, Integer> leaders = leaders(clients);
    Map<Integer, Long> led =
        leaders.values().stream().collect(Collectors.groupingBy(n -> n, Collectors.counting()));
    int victim = led.entrySet().stream().max(Map.Entry.comparingByValue()).orElseThrow().getKey();
    history.nemesis(
        "inject", victim, number + " kill the writer of " + led.get(victim) + " partitions");
    long beganNanos = System.nanoTime();
    cluster.kill(victim);
    // Sent from here on: the old writer, which is gone, cannot have taken it.
    long goneNanos = System.nanoTime();
    clients.sendNow();
    Map<TopicPartition, Long> moved = new HashMap<>();
    Set<TopicPartition> waiting = new HashSet<>(leaders.keySet());
    long tookMillis = 0;
    while (!waiting.isEmpty()) {
      long tookNanos = System.nanoTime() - beganNanos;
      tookMillis = tookNanos / 1_000_000;
      boolean isOver = tookNanos > FAIL_OVER_LIMIT.toNanos();
      for (TopicPartition partition : List.copyOf(waiting)) {
        // One that does not come back counts with the time for which it was waited for.
        if (isOver || clients.isAcknowledgedSince(partition, goneNanos)) {
          waiting.remove(partition);
          if (leaders.getOrDefault(partition, -1) == victim) {
            moved.put(partition, tookMillis);
          }
        }
      }
      Thread.sleep(2);
    }
    FailoverResult.Kill kill =
        new FailoverResult.Kill(number, victim, List.copyOf(moved.values()), tookMillis);
    history.nemesis("end", victim, kill.toString());
    progress.accept(kill.toString());
    cluster.launch(victim);
    cluster.node(victim).awaitReady(TestCluster.READY_LIMIT);
    return kill;
  }

  /// Who leads each partition; waits until somebody leads each.
  private Map<TopicPartition, Integer> leaders(LogClients clients)
      throws IOException, InterruptedException {
    Set<String> topics =
        clients.partitions().stream().map(TopicPartition::topic).collect(Collectors.toSet());
    long end = System.nanoTime() + LEADERS_LIMIT.toNanos();
    while (true) {
      Map<TopicPartition, Integer> leaders = new HashMap<>();
      clients.partitions().forEach(partition -> leaders.put(partition, -1));
      int node = cluster.ids().iterator().next();
      try (NodeView view = new NodeView(cluster.endpoint(node), CALL)) {
        for (String topic : topics) {
          view.leaders(topic)
              .forEach((index, leader) -> leaders.put(new TopicPartition(topic, index), leader));
        }
      }
      if (leaders.values().stream().allMatch(cluster.ids()::contains)) {
        return leaders;
      }
      if (System.nanoTime() > end) {
        throw new IOException("partitions without a leader: " + leaders);
      }
      Thread.sleep(200);
    }
  }
}
