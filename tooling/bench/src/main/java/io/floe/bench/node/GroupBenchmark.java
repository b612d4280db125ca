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
import io.floe.multijvm.cluster.ClusterOptions;
import io.floe.multijvm.cluster.TestCluster;
import io.floe.multijvm.net.Networks;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsSpec;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;

/// `floe bench groups`: consumer groups on Floe and on Kafka, one node each, under Kafka's own
/// clients: how soon a large group rests, and what many groups cost. Then three nodes of Floe: how
/// long committed offsets cannot be read after a node was killed.
public final class GroupBenchmark {
  private static final String FLOE = "Floe, synced";
  private static final String KAFKA = "Kafka, not synced";
  private static final int PARTITIONS = 100;
  private static final int MEMBERS = 50;
  private static final int LEAVING = 10;
  private static final int SECONDS = 10;

  /// After a change Floe has members beat early for two intervals: a group at rest is beyond that.
  private static final Duration REST = Duration.ofSeconds(11);

  private static final Duration HEARTBEAT_INTERVAL = Duration.ofSeconds(5);

  private static final int GROUPS = 10_000;
  private static final int GROUPS_AT_ONCE = 500;
  private static final int CALL_SECONDS = 60;
  private static final double FAILOVER_SECONDS_MAX = 5;
  private static final int READING_GROUPS = 32;

  /// Consumers may have a MiB of each partition twice, and all of them share a small heap.
  private static final int READ_PARTITIONS = 2;

  private static final int READ_RECORDS_PER_SECOND = 10_000;

  private static final String REBALANCE = "50 members share 100 partitions, KIP-848";
  private static final String FORMED = "seconds until all have two";
  private static final String LEFT = "seconds, 10 leave at once";
  private static final String JOINED_AT_REST = "seconds, 10 join at rest";
  private static final String LEFT_AT_REST = "seconds, 10 leave at rest";
  private static final String FAN_OUT = "32 groups read one topic, 1 KiB";
  private static final String FAILOVER = "offsets of 10,000 groups, a node of three killed";

  private final BenchContext context;
  private final RoundLog log = new RoundLog();
  private final Clients clients;
  private int topics;

  private GroupBenchmark(BenchContext context) throws IOException {
    this.context = context;
    this.clients = new Clients(context.scratch().directory("client-logs"));
  }

  public static Report run(BenchContext context) throws IOException, InterruptedException {
    return new GroupBenchmark(context).run();
  }

  private Report run() throws IOException, InterruptedException {
    context.progress().step("starting Floe and Kafka");
    String flags = context.options().nodeFlags(FloeServer.FLAGS);
    try (FloeServer floe =
            FloeServer.start(context.home(), context.scratch().directory("floe"), flags);
        KafkaServer kafka =
            KafkaServer.start(context.scratch().directory("kafka"), KafkaServer.HEAP_FLAGS)) {
      List<Target> targets =
          List.of(new Target(FLOE, floe, Map.of()), new Target(KAFKA, kafka, Map.of()));
      for (Target target : targets) {
        context.progress().step("warm-up: " + target.name());
        fanOut(target, 1);
      }
      for (int round = 0; round < context.options().rounds(); round++) {
        List<Target> order = new ArrayList<>(targets);
        Collections.rotate(order, -round);
        int number = round + 1;
        context
            .quietRounds()
            .run(
                log,
                FAN_OUT,
                () -> {
                  OtherLoad others = OtherLoad.begin();
                  for (Target target : order) {
                    round(target, number);
                  }
                  return others.percentSinceBegin();
                });
      }
    }
    failovers(flags);
    return report();
  }

  private void round(Target target, int round) throws IOException, InterruptedException {
    context.progress().step("round %d: %s, %s".formatted(round, target.name(), REBALANCE));
    String topic = nextTopic(target, PARTITIONS);
    // In each round the changes come at another moment between two heartbeats.
    Duration rest =
        context.options().isQuick()
            ? Duration.ZERO
            : REST.plus(
                HEARTBEAT_INTERVAL.multipliedBy(round - 1).dividedBy(context.options().rounds()));
    Clients.Rebalanced rebalanced =
        clients.rebalance(target, topic, PARTITIONS, MEMBERS, LEAVING, rest);
    log.add(REBALANCE, target.name(), FORMED, rebalanced.formedSeconds());
    log.add(REBALANCE, target.name(), LEFT, rebalanced.leftSeconds());
    log.add(REBALANCE, target.name(), JOINED_AT_REST, rebalanced.joinedAtRestSeconds());
    log.add(REBALANCE, target.name(), LEFT_AT_REST, rebalanced.leftAtRestSeconds());
    target.deleteTopic(topic);

    context.progress().step("round %d: %s, %s".formatted(round, target.name(), FAN_OUT));
    Clients.FannedOut read = fanOut(target, context.options().seconds(SECONDS));
    log.add(FAN_OUT, target.name(), "MiB/s to all", read.mibPerSecond());
    log.add(FAN_OUT, target.name(), "server's CPU s/GiB", read.cpuSeconds());
  }

  private Clients.FannedOut fanOut(Target target, int seconds)
      throws IOException, InterruptedException {
    String topic = nextTopic(target, READ_PARTITIONS);
    clients.produce(target, topic, 1024, (long) READ_RECORDS_PER_SECOND * seconds);
    Clients.FannedOut read = clients.fanOut(target, topic, READING_GROUPS);
    target.deleteTopic(topic);
    return read;
  }

  private String nextTopic(Target target, int partitions) throws InterruptedException {
    String topic = "groups-" + ++topics;
    target.createTopic(topic, partitions);
    return topic;
  }

  // ---- fail-over

  private void failovers(String flags) throws IOException, InterruptedException {
    context.progress().step("three nodes, 10,000 groups");
    ClusterOptions options = ClusterOptions.of(3).withJavaOptions(flags.split(" ", -1));
    try (TestCluster cluster =
        new TestCluster(Networks.loopback(), context.scratch().directory("cluster"), options)) {
      cluster.form(3);
      Map<String, Long> offsets = commitForAll(cluster);
      for (int round = 1; round <= context.options().rounds(); round++) {
        int killed = 1 + (round - 1) % 3;
        context.progress().step("round %d: node %d killed".formatted(round, killed));
        log.add(FAILOVER, FLOE, "seconds", failover(cluster, killed, offsets));
        cluster.launch(killed);
        cluster.node(killed).awaitReady(TestCluster.READY_LIMIT);
      }
    }
  }

  private static Map<String, Long> commitForAll(TestCluster cluster) throws InterruptedException {
    TopicPartition partition = new TopicPartition("t", 0);
    Map<String, Long> offsets = new HashMap<>();
    for (int group = 0; group < GROUPS; group++) {
      offsets.put("group-" + group, 1_000L + group);
    }
    try (Admin admin = admin(cluster)) {
      NewTopic topic = new NewTopic("t", Optional.of(1), Optional.empty());
      get(admin.createTopics(List.of(topic)).all());
      List<KafkaFuture<Void>> open = new ArrayList<>();
      for (Map.Entry<String, Long> group : offsets.entrySet()) {
        open.add(
            admin
                .alterConsumerGroupOffsets(
                    group.getKey(), Map.of(partition, new OffsetAndMetadata(group.getValue())))
                .all());
        if (open.size() == GROUPS_AT_ONCE) {
          get(KafkaFuture.allOf(open.toArray(KafkaFuture[]::new)));
          open.clear();
        }
      }
      get(KafkaFuture.allOf(open.toArray(KafkaFuture[]::new)));
      check(admin, offsets);
    }
    return offsets;
  }

  /// Seconds from the SIGKILL until the offsets of all groups have been read again.
  private static double failover(TestCluster cluster, int killed, Map<String, Long> offsets)
      throws IOException, InterruptedException {
    try (Admin admin = admin(cluster)) {
      check(admin, offsets);
      long beganNanos = System.nanoTime();
      cluster.kill(killed);
      check(admin, offsets);
      return (System.nanoTime() - beganNanos) / 1e9;
    }
  }

  private static Admin admin(TestCluster cluster) {
    List<String> nodes = cluster.ids().stream().map(cluster::kafka).toList();
    return Admin.create(
        Map.of(
            AdminClientConfig.BOOTSTRAP_SERVERS_CONFIG,
            String.join(",", nodes),
            AdminClientConfig.RETRY_BACKOFF_MAX_MS_CONFIG,
            100));
  }

  private static void check(Admin admin, Map<String, Long> offsets) throws InterruptedException {
    Map<String, ListConsumerGroupOffsetsSpec> all = new HashMap<>();
    offsets.keySet().forEach(group -> all.put(group, new ListConsumerGroupOffsetsSpec()));
    Map<String, Long> found = new HashMap<>();
    get(admin.listConsumerGroupOffsets(all).all())
        .forEach(
            (group, committed) ->
                committed.values().forEach(offset -> found.put(group, offset.offset())));
    if (!found.equals(offsets)) {
      throw new BenchException("committed offsets are gone or others now: " + found);
    }
  }

  private static <T> T get(KafkaFuture<T> future) throws InterruptedException {
    try {
      return future.get(CALL_SECONDS, TimeUnit.SECONDS);
    } catch (ExecutionException | TimeoutException e) {
      throw new BenchException("Floe: " + e, e);
    }
  }

  // ---- the report

  private Report report() {
    List<Series> series = log.series();
    return new Report(
        "groups",
        context.command(),
        !context.options().isQuick(),
        context.machine(),
        Map.of(
            "rebalance",
            "all consumers in one JVM, default settings; the first group of each run not counted",
            "32 groups",
            "a member each, all in one JVM; each must get every record once and in order",
            "failover",
            "from the SIGKILL until Kafka's Admin has read the offsets of all groups"),
        series,
        List.of(
            ratio(FAN_OUT, "MiB/s to all", Direction.NONE, 0),
            ratio(FAN_OUT, "server's CPU s/GiB", Direction.NONE, 0),
            ratio(REBALANCE, FORMED, Direction.AT_MOST, 1),
            ratio(REBALANCE, LEFT, Direction.AT_MOST, 1),
            ratio(REBALANCE, JOINED_AT_REST, Direction.AT_MOST, 1),
            ratio(REBALANCE, LEFT_AT_REST, Direction.AT_MOST, 1)),
        List.of(Limit.atMost(log.get(FAILOVER, FLOE, "seconds"), FAILOVER_SECONDS_MAX)));
  }

  private Ratio ratio(String workload, String quantity, Direction direction, double target) {
    return Ratio.of(
        log.get(workload, FLOE, quantity), log.get(workload, KAFKA, quantity), direction, target);
  }
}
