package io.floe.bench.node;

import io.floe.bench.BenchContext;
import io.floe.bench.BenchException;
import io.floe.bench.OtherLoad;
import io.floe.bench.report.Limit;
import io.floe.bench.report.Report;
import io.floe.bench.report.RoundLog;
import io.floe.bench.report.Series;
import io.floe.multijvm.cluster.ClusterOptions;
import io.floe.multijvm.cluster.NodeView;
import io.floe.multijvm.cluster.TestCluster;
import io.floe.multijvm.fault.Faults;
import io.floe.multijvm.net.Networks;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.common.protocol.Errors;

/// `floe bench metadata`: three nodes on loopback as one cluster. How long it takes to form, what
/// it costs when idle, how many config changes it commits, and how long it is without a leader
/// after one was killed. Each round is a fresh cluster.
public final class MetadataBenchmark {
  private static final String FLOE = "floe";
  private static final String FORM = "three nodes with empty directories";
  private static final String IDLE = "a node of three, idle";
  private static final String CHANGES = "config changes, 16 clients";
  private static final String FAILOVER = "leader killed by SIGKILL";

  private static final int NODES = 3;
  private static final int CLIENTS = 16;
  private static final int SECONDS = 10;

  /// The rate of three young JVMs on two cores rises for at least that long.
  private static final int WARM_UP_SECONDS = 180;

  private static final int KILLS_IN_ALL = 20;
  private static final Duration CALL = Duration.ofSeconds(10);
  private static final Duration RETRY = Duration.ofMillis(20);
  private static final Duration FAILOVER_LIMIT = Duration.ofSeconds(60);

  private static final double FORM_SECONDS_MAX = 15;
  private static final double FAILOVER_SECONDS_MAX = 3;
  private static final double CHANGES_PER_SECOND_MIN = 2_000;

  private final BenchContext context;
  private final RoundLog log = new RoundLog();
  private final List<Double> failovers = Collections.synchronizedList(new ArrayList<>());
  private final AtomicLong values = new AtomicLong(1_000_000);

  private MetadataBenchmark(BenchContext context) {
    this.context = context;
  }

  public static Report run(BenchContext context) throws IOException, InterruptedException {
    return new MetadataBenchmark(context).run();
  }

  private Report run() throws IOException, InterruptedException {
    int rounds = context.options().rounds();
    context.progress().step("10,000 topics in one JVM");
    LargeMetadata.measure(log, rounds);
    int kills = context.options().isQuick() ? 1 : Math.ceilDiv(KILLS_IN_ALL, rounds);
    for (int round = 1; round <= rounds; round++) {
      round(round, kills);
    }
    Collections.sort(failovers);
    log.add(FAILOVER, FLOE, "p99 of all, seconds", failovers.get(failovers.size() * 99 / 100));
    List<Series> series = log.series();
    return new Report(
        "metadata",
        context.command(),
        !context.options().isQuick(),
        context.machine(),
        Map.of(
            "cluster",
            "3 voters on loopback, every change synced by two; nodes started at the same time",
            "clients",
            "16 connections of raw Kafka requests, spread over the nodes, IncrementalAlterConfigs"
                + " of a topic of its own, one at a time each",
            "failover",
            "from the signal to the first acknowledged config change through another node, tried"
                + " again when refused, "
                + failovers.size()
                + " kills"),
        series,
        List.of(),
        List.of(
            Limit.atMost(log.get(FORM, FLOE, "seconds"), FORM_SECONDS_MAX),
            Limit.atMost(log.get(FAILOVER, FLOE, "seconds"), FAILOVER_SECONDS_MAX),
            Limit.atLeast(log.get(CHANGES, FLOE, "changes/s"), CHANGES_PER_SECOND_MIN)));
  }

  private void round(int round, int kills) throws IOException, InterruptedException {
    context.progress().step("round " + round + ": forming");
    ClusterOptions options = ClusterOptions.of(NODES);
    String flags = context.options().nodeFlags(FloeServer.FLAGS);
    try (TestCluster cluster =
        new TestCluster(
            Networks.loopback(),
            context.scratch().directory("cluster-" + round),
            options.withJavaOptions(flags.split(" ", -1)))) {
      log.add(FORM, FLOE, "seconds", cluster.form(NODES).toNanos() / 1e9);
      idle(cluster, round);
      createTopics(cluster);
      context.progress().step("round " + round + ": config changes");
      changes(cluster, false);
      context
          .quietRounds()
          .run(
              log,
              CHANGES,
              () -> {
                OtherLoad others = OtherLoad.begin();
                log.add(CHANGES, FLOE, "changes/s", changes(cluster, true));
                return others.percentSinceBegin();
              });
      for (int kill = 1; kill <= kills; kill++) {
        context.progress().step("round " + round + ": leader killed, " + kill + " of " + kills);
        failover(cluster);
      }
    }
  }

  private void idle(TestCluster cluster, int round) throws IOException, InterruptedException {
    context.progress().step("round " + round + ": idle");
    int seconds = context.options().seconds(SECONDS);
    Thread.sleep(Duration.ofSeconds(seconds));
    int leader = new Faults(cluster).leader();
    for (int id : cluster.ids()) {
      ProcessFigures figures =
          ProcessFigures.of(cluster.node(id).pid(), Duration.ofSeconds(seconds));
      String who = id == leader ? "leader" : "follower";
      log.add(IDLE, who, "CPU % of a core", figures.idleCpuPercent());
      log.add(IDLE, who, "RSS MiB", figures.rssMiB());
      log.add(IDLE, who, "live heap MiB", figures.heapMiB());
    }
  }

  private static String topic(int client) {
    return "topic-" + client;
  }

  private static void createTopics(TestCluster cluster) throws IOException {
    try (NodeView view = new NodeView(cluster.kafka(1), CALL)) {
      for (int client = 0; client < CLIENTS; client++) {
        Errors error = view.create(topic(client), 1, 1, null);
        if (error != Errors.NONE) {
          throw new BenchException("a topic could not be created: " + error);
        }
      }
    }
  }

  /// Changes per second of all clients.
  private double changes(TestCluster cluster, boolean isMeasured) throws InterruptedException {
    int seconds = isMeasured ? context.options().seconds(SECONDS) : warmUpSeconds();
    long beganNanos = System.nanoTime();
    long endNanos = beganNanos + Duration.ofSeconds(seconds).toNanos();
    AtomicLong done = new AtomicLong();
    AtomicLong failed = new AtomicLong();
    List<Thread> threads = new ArrayList<>();
    for (int client = 0; client < CLIENTS; client++) {
      int mine = client;
      threads.add(
          Thread.ofPlatform()
              .start(
                  () -> {
                    try (NodeView view = new NodeView(cluster.kafka(1 + mine % NODES), CALL)) {
                      while (System.nanoTime() < endNanos) {
                        boolean isDone = alter(view, mine);
                        (isDone ? done : failed).incrementAndGet();
                      }
                    }
                  }));
    }
    for (Thread thread : threads) {
      thread.join();
    }
    if (failed.get() > 0) {
      throw new BenchException(failed.get() + " config changes were not acknowledged");
    }
    return done.get() / ((System.nanoTime() - beganNanos) / 1e9);
  }

  private int warmUpSeconds() {
    return context.options().isQuick() ? 2 : WARM_UP_SECONDS;
  }

  private boolean alter(NodeView view, int client) {
    try {
      return view.alter(topic(client), Long.toString(values.incrementAndGet())) == Errors.NONE;
    } catch (IOException e) {
      return false;
    }
  }

  private void failover(TestCluster cluster) throws IOException, InterruptedException {
    int leader = new Faults(cluster).leader();
    Set<Integer> others = cluster.ids();
    others.remove(leader);
    int via = others.iterator().next();
    try (NodeView view = new NodeView(cluster.kafka(via), CALL)) {
      if (!alter(view, 0)) {
        throw new BenchException("no change was acknowledged before the kill");
      }
      long beganNanos = System.nanoTime();
      cluster.kill(leader);
      while (!alter(view, 0)) {
        if (System.nanoTime() - beganNanos > FAILOVER_LIMIT.toNanos()) {
          throw new BenchException("no change was acknowledged a minute after the kill");
        }
        Thread.sleep(RETRY);
      }
      double seconds = (System.nanoTime() - beganNanos) / 1e9;
      failovers.add(seconds);
      log.add(FAILOVER, FLOE, "seconds", seconds);
    }
    cluster.launch(leader);
    cluster.node(leader).awaitReady(TestCluster.READY_LIMIT);
  }
}
