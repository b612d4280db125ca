package io.floe.bench.node;

import static io.floe.bench.node.FailoverCluster.NODES;

import io.floe.bench.BenchContext;
import io.floe.bench.OtherLoad;
import io.floe.bench.disk.ScratchDirectory;
import io.floe.bench.report.Limit;
import io.floe.bench.report.Ratio;
import io.floe.bench.report.RoundLog;
import io.floe.bench.report.Series;
import io.floe.multijvm.cluster.ClusterOptions;
import io.floe.multijvm.cluster.TestCluster;
import io.floe.multijvm.net.Networks;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/// The first failover of a new cluster with many partitions, on Floe and on Kafka: how long it
/// takes, and what it costs the survivors.
///
/// Each round has a new cluster, because a real failover runs code that the JVM has not compiled
/// yet. No other load runs, so the survivors' CPU time is that of the failover and of one record
/// for each partition.
///
/// Thread-safety: none.
final class PartitionFailover {
  static final String METHOD =
      "a new cluster in each round; at the SIGKILL of a node that does not lead the metadata,"
          + " Kafka's Java producer sends a record to each partition; default failure detection";

  /// The target for Floe's wait over Kafka's, by the number of partitions.
  private static final Map<Integer, Double> WAIT_RATIO_MAX = Map.of(1_000, 0.3, 10_000, 1.0);

  private static final double CPU_MILLIS_MAX = 2;
  private static final int ROUNDS_MAX = 3;
  private static final int WARM_UP_SECONDS = 15;
  private static final int RECORDS_PER_SECOND = 1_000;
  private static final Duration LIMIT = Duration.ofMinutes(5);

  /// Long enough for the footers, which a node postpones by up to 10 s.
  private static final int AFTERWARDS_SECONDS = 15;

  private static final String WAIT = "longest wait, s";
  private static final String CPU = "survivors' CPU ms a leader";

  private final BenchContext context;
  private final RoundLog log;
  private final List<Limit> limits = new ArrayList<>();
  private final List<Ratio> ratios = new ArrayList<>();

  PartitionFailover(BenchContext context, RoundLog log) {
    this.context = context;
    this.log = log;
  }

  List<Limit> limits() {
    return limits;
  }

  List<Ratio> ratios() {
    return ratios;
  }

  void measure(int partitions) throws IOException, InterruptedException {
    String title = String.format(Locale.ROOT, "first failover, %,d partitions", partitions);
    FailoverTopic topic = new FailoverTopic("failover", partitions);
    for (int round = 0; round < Math.min(ROUNDS_MAX, context.options().rounds()); round++) {
      context.quietRounds().run(log, title, () -> onFloe(title, topic));
      context.quietRounds().run(log, title, () -> onKafka(title, topic));
    }
    List<Series> waits =
        log.series().stream()
            .filter(each -> each.workload().equals(title) && each.quantity().equals(WAIT))
            .toList();
    Double target = WAIT_RATIO_MAX.get(partitions);
    if (target == null || context.options().isQuick()) {
      ratios.add(Ratio.of(waits.getFirst(), waits.getLast(), Ratio.Direction.NONE, 0));
    } else {
      ratios.add(Ratio.of(waits.getFirst(), waits.getLast(), Ratio.Direction.AT_MOST, target));
      limits.add(Limit.atMost(log.get(title, FailoverCluster.Floe.NAME, CPU), CPU_MILLIS_MAX));
    }
  }

  private double onFloe(String title, FailoverTopic topic)
      throws IOException, InterruptedException {
    context.progress().step(title + ": starting Floe");
    String[] flags = context.options().nodeFlags(FloeServer.FLAGS).split(" +", -1);
    ClusterOptions options = ClusterOptions.of(NODES.size()).withJavaOptions(flags);
    Path directory = context.scratch().directory("first-failover");
    try (TestCluster nodes = new TestCluster(Networks.loopback(), directory, options)) {
      nodes.form(NODES.size());
      List<Long> pids = NODES.stream().map(id -> nodes.node(id).pid()).toList();
      return kill(title, new FailoverCluster.Floe(nodes), pids, topic);
    } finally {
      ScratchDirectory.delete(directory);
    }
  }

  private double onKafka(String title, FailoverTopic topic)
      throws IOException, InterruptedException {
    context.progress().step(title + ": starting Kafka");
    Path directory = context.scratch().directory("first-failover");
    try (KafkaServer nodes = KafkaServer.start(directory, KafkaServer.HEAP_FLAGS, NODES.size())) {
      return kill(title, new FailoverCluster.Kafka(nodes), nodes.pids(), topic);
    } finally {
      ScratchDirectory.delete(directory);
    }
  }

  /// Returns the [OtherLoad] during the failover.
  ///
  /// @param pids in the order of the nodes
  private double kill(String title, FailoverCluster cluster, List<Long> pids, FailoverTopic topic)
      throws IOException, InterruptedException {
    topic.create(cluster.bootstrap(), Map.of());
    var _ = topic.awaitInSync(cluster.address(1));
    warmUp(cluster, topic);
    try (TimedProducer producer = producerToAll(cluster, topic)) {
      int victim = FailoverCluster.next(cluster.metadataLeader());
      int moved = Collections.frequency(topic.leaders(cluster.address(1)).values(), victim);
      List<Long> survivors = new ArrayList<>(pids);
      survivors.remove(pids.get(victim - 1));
      var _ = producer.takeLongestSeconds(topic.all());

      OtherLoad others = OtherLoad.begin();
      CpuTime before = CpuTime.of(survivors);
      long beganNanos = System.nanoTime();
      cluster.kill(victim);
      producer.sendToEach(topic.all(), beganNanos);
      producer.awaitAcknowledged(LIMIT);
      CpuTime during = CpuTime.of(survivors).since(before);
      double otherPercent = others.percentSinceBegin();
      Thread.sleep(Duration.ofSeconds(context.options().seconds(AFTERWARDS_SECONDS)));
      CpuTime inAll = CpuTime.of(survivors).since(before);

      add(title, cluster, WAIT, producer.takeLongestSeconds(topic.all()));
      add(title, cluster, "moved leaders", moved);
      add(title, cluster, CPU, (double) during.all().toMillis() / moved);
      add(title, cluster, "JIT % of that", during.compilingPercent());
      add(title, cluster, "the same, with the aftermath", (double) inAll.all().toMillis() / moved);
      return otherPercent;
    }
  }

  private void warmUp(FailoverCluster cluster, FailoverTopic topic) throws InterruptedException {
    try (TimedProducer producer = producerToAll(cluster, topic)) {
      producer.startLoad(RECORDS_PER_SECOND);
      Thread.sleep(Duration.ofSeconds(context.options().seconds(WARM_UP_SECONDS)));
      producer.awaitAcknowledged(LIMIT);
    }
  }

  /// A producer that has written to every partition.
  private static TimedProducer producerToAll(FailoverCluster cluster, FailoverTopic topic)
      throws InterruptedException {
    TimedProducer producer =
        new TimedProducer(cluster.bootstrap(), topic.name(), topic.partitions());
    try {
      producer.sendToEach(topic.all(), System.nanoTime());
      producer.awaitAcknowledged(LIMIT);
      return producer;
    } catch (RuntimeException | InterruptedException e) {
      producer.close();
      throw e;
    }
  }

  private void add(String title, FailoverCluster cluster, String quantity, double value) {
    log.add(title, cluster.name(), quantity, value);
    context.progress().step("%s: %.2f".formatted(quantity, value));
  }
}
