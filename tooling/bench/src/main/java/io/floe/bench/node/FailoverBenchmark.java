package io.floe.bench.node;

import io.floe.bench.BenchContext;
import io.floe.bench.BenchException;
import io.floe.bench.OtherLoad;
import io.floe.bench.report.Limit;
import io.floe.bench.report.Ratio;
import io.floe.bench.report.Ratio.Direction;
import io.floe.bench.report.Report;
import io.floe.bench.report.RoundLog;
import io.floe.bench.report.Series;
import io.floe.bench.report.Spread;
import io.floe.multijvm.cluster.ClusterOptions;
import io.floe.multijvm.cluster.TestCluster;
import io.floe.multijvm.net.Networks;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.TopicPartitionInfo;

/// `floe bench failover`: three nodes of Floe and three of Kafka, each with a topic of three copies
/// under a steady load. The node that leads most partitions is killed; measured is, for each
/// partition that it led, the time from the SIGKILL to the acknowledgement of a record that was
/// sent after it.
public final class FailoverBenchmark {
  private static final String FLOE = "Floe, synced";
  private static final String KAFKA = "Kafka, not synced";
  private static final String TOPIC = "failover";
  private static final int NODES = 3;
  private static final int PARTITIONS = 12;
  private static final int WARM_UP_SECONDS = 20;
  private static final int SECONDS = 5;
  private static final Duration LIMIT = Duration.ofSeconds(90);
  private static final double FLOE_SECONDS_MAX = 5;

  private static final String WORKLOAD =
      "SIGKILL of the node that leads most of 12 partitions, 3 replicas, acks=all";
  private static final String MEDIAN = "seconds to the first ack, median partition";
  private static final String WORST = "seconds to the first ack, worst partition";

  private final BenchContext context;
  private final RoundLog log = new RoundLog();

  private FailoverBenchmark(BenchContext context) {
    this.context = context;
  }

  public static Report run(BenchContext context) throws IOException, InterruptedException {
    return new FailoverBenchmark(context).run();
  }

  /// Three nodes that can be killed one by one.
  private interface Cluster {
    String name();

    String bootstrap();

    void kill(int node) throws IOException, InterruptedException;

    void restart(int node) throws IOException, InterruptedException;
  }

  private record FloeCluster(TestCluster nodes, String bootstrap) implements Cluster {
    @Override
    public String name() {
      return FLOE;
    }

    @Override
    public void kill(int node) throws InterruptedException {
      nodes.kill(node);
    }

    @Override
    public void restart(int node) throws IOException, InterruptedException {
      nodes.launch(node);
      nodes.node(node).awaitReady(TestCluster.READY_LIMIT);
    }
  }

  private record KafkaCluster(KafkaServer nodes) implements Cluster {
    @Override
    public String name() {
      return KAFKA;
    }

    @Override
    public String bootstrap() {
      return nodes.bootstrap();
    }

    @Override
    public void kill(int node) throws InterruptedException {
      nodes.kill(node);
    }

    @Override
    public void restart(int node) throws IOException, InterruptedException {
      nodes.restart(node);
    }
  }

  private Report run() throws IOException, InterruptedException {
    context.progress().step("starting Floe and Kafka");
    String flags = context.options().nodeFlags(FloeServer.FLAGS);
    ClusterOptions options = ClusterOptions.of(NODES).withJavaOptions(flags.split(" ", -1));
    try (TestCluster floe =
            new TestCluster(Networks.loopback(), context.scratch().directory("floe"), options);
        KafkaServer kafka =
            KafkaServer.start(
                context.scratch().directory("kafka"), KafkaServer.HEAP_FLAGS, NODES)) {
      floe.form(NODES);
      String addresses = floe.ids().stream().map(floe::kafka).collect(Collectors.joining(","));
      List<Cluster> clusters = List.of(new FloeCluster(floe, addresses), new KafkaCluster(kafka));
      for (Cluster cluster : clusters) {
        warmUp(cluster);
      }
      for (int round = 0; round < context.options().rounds(); round++) {
        List<Cluster> order = new ArrayList<>(clusters);
        Collections.rotate(order, -round);
        OtherLoad others = OtherLoad.begin();
        for (Cluster cluster : order) {
          context.progress().step("round %d: %s".formatted(round + 1, cluster.name()));
          round(cluster);
        }
        log.add(WORKLOAD, Series.OTHERS, "CPU % of a core", others.percentSinceBegin());
      }
    }
    return report();
  }

  private void warmUp(Cluster cluster) throws InterruptedException {
    context.progress().step("warm-up: " + cluster.name());
    try (Admin admin = admin(cluster)) {
      NewTopic topic = new NewTopic(TOPIC, Optional.of(PARTITIONS), Optional.of((short) NODES));
      admin.createTopics(List.of(topic)).all().get(LIMIT.toSeconds(), TimeUnit.SECONDS);
    } catch (ExecutionException | TimeoutException e) {
      throw new BenchException(cluster.name() + ": " + e, e);
    }
    try (PartitionProbe probe = new PartitionProbe(cluster.bootstrap(), TOPIC, PARTITIONS)) {
      probe.awaitAcknowledged(PARTITIONS, LIMIT);
      Thread.sleep(Duration.ofSeconds(context.options().isQuick() ? 1 : WARM_UP_SECONDS));
    }
  }

  private void round(Cluster cluster) throws IOException, InterruptedException {
    List<TopicPartitionInfo> partitions = awaitWhole(cluster);
    Map.Entry<Integer, List<Integer>> most =
        Collections.max(
            partitions.stream()
                .collect(
                    Collectors.groupingBy(
                        one -> one.leader().id(),
                        Collectors.mapping(TopicPartitionInfo::partition, Collectors.toList())))
                .entrySet(),
            Comparator.comparingInt(node -> node.getValue().size()));
    int victim = most.getKey();
    try (PartitionProbe probe = new PartitionProbe(cluster.bootstrap(), TOPIC, PARTITIONS)) {
      probe.awaitAcknowledged(PARTITIONS, LIMIT);
      Thread.sleep(Duration.ofSeconds(context.options().seconds(SECONDS)));
      long beganNanos = System.nanoTime();
      cluster.kill(victim);
      // It is gone: whatever is sent from here on somebody else has to take.
      Spread seconds =
          Spread.of(
              probe.acknowledgedAt(most.getValue(), LIMIT).stream()
                  .map(nanos -> (nanos - beganNanos) / 1e9)
                  .toList());
      log.add(WORKLOAD, cluster.name(), MEDIAN, seconds.median());
      log.add(WORKLOAD, cluster.name(), WORST, seconds.max());
    }
    cluster.restart(victim);
  }

  /// Waits until each partition has a leader and all copies are in step.
  private static List<TopicPartitionInfo> awaitWhole(Cluster cluster) throws InterruptedException {
    long end = System.nanoTime() + LIMIT.toNanos();
    try (Admin admin = admin(cluster)) {
      while (true) {
        List<TopicPartitionInfo> partitions =
            admin
                .describeTopics(List.of(TOPIC))
                .allTopicNames()
                .get(LIMIT.toSeconds(), TimeUnit.SECONDS)
                .values()
                .iterator()
                .next()
                .partitions();
        if (partitions.stream()
            .allMatch(one -> one.leader() != null && one.isr().size() == NODES)) {
          return partitions;
        }
        if (System.nanoTime() > end) {
          throw new BenchException(cluster.name() + " is not whole: " + partitions);
        }
        Thread.sleep(200);
      }
    } catch (ExecutionException | TimeoutException e) {
      throw new BenchException(cluster.name() + ": " + e, e);
    }
  }

  private static Admin admin(Cluster cluster) {
    return Admin.create(Map.of(AdminClientConfig.BOOTSTRAP_SERVERS_CONFIG, cluster.bootstrap()));
  }

  private Report report() {
    return new Report(
        "failover",
        context.command(),
        !context.options().isQuick(),
        context.machine(),
        Map.of(
            "load",
            "an idempotent producer, 1 KiB to each partition every 5 ms at most, before and after",
            "time",
            "from the SIGKILL to the ack of a record sent after it, for each partition that the"
                + " node led",
            "failure detection",
            "both as they come: Floe counts a silent node as down after 2 s"
                + " (floe.replication.peer-timeout), Kafka after 9 s (broker.session.timeout.ms)",
            "nodes",
            "three of each run side by side, one cluster is loaded at a time"),
        log.series(),
        List.of(ratio(MEDIAN), ratio(WORST)),
        List.of(Limit.alwaysAtMost(log.get(WORKLOAD, FLOE, WORST), FLOE_SECONDS_MAX)));
  }

  private Ratio ratio(String quantity) {
    return Ratio.of(
        log.get(WORKLOAD, FLOE, quantity), log.get(WORKLOAD, KAFKA, quantity), Direction.NONE, 0);
  }
}
