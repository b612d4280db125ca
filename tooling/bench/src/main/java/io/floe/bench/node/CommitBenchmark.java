package io.floe.bench.node;

import io.floe.bench.BenchContext;
import io.floe.bench.OtherLoad;
import io.floe.bench.disk.FlushProbe;
import io.floe.bench.disk.PageCache;
import io.floe.bench.report.Ratio;
import io.floe.bench.report.Ratio.Direction;
import io.floe.bench.report.Report;
import io.floe.bench.report.RoundLog;
import io.floe.model.metadata.TopicNames;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.HdrHistogram.Histogram;

/// `floe bench commits`: offsets committed a second by Kafka's own consumers, on one node and on
/// three with three copies. Floe syncs them; Kafka is measured as it comes, and made to sync.
public final class CommitBenchmark {
  private static final String FLOE = "Floe, synced";
  private static final String KAFKA = "Kafka, not synced";
  private static final String KAFKA_SYNCED = "Kafka, flush.messages=1";
  private static final String FLUSH = "flush.messages";
  private static final String TOPIC = "commits";
  private static final String RATE = "commits/s";
  private static final List<Integer> NODES = List.of(1, 3);
  private static final List<Integer> CONSUMERS = List.of(16, 64);
  private static final int SECONDS = 3;
  private static final Duration LEAD = Duration.ofSeconds(1);
  private static final Duration WARM_UP_STEP = Duration.ofSeconds(15);

  private final BenchContext context;
  private final WarmUp warmUp;
  private final List<String> notes = new ArrayList<>();
  private final RoundLog log = new RoundLog();

  /// @param target with the configs of the internal topic of offsets
  private record Contender(Target target, Committers committers) {}

  private CommitBenchmark(BenchContext context, WarmUp warmUp) {
    this.context = context;
    this.warmUp = warmUp;
  }

  public static Report run(BenchContext context, WarmUp warmUp)
      throws IOException, InterruptedException {
    warmUp.check();
    CommitBenchmark benchmark = new CommitBenchmark(context, warmUp);
    for (int nodes : NODES) {
      benchmark.measure(nodes);
    }
    return benchmark.report();
  }

  private void measure(int nodes) throws IOException, InterruptedException {
    context.progress().step("starting Floe and Kafka, " + cluster(nodes));
    String flags = context.options().nodeFlags(FloeServer.FLAGS);
    try (FloeServer floe =
            FloeServer.start(
                context.home(), context.scratch().directory("floe-" + nodes), flags, nodes);
        KafkaServer kafka =
            KafkaServer.start(
                context.scratch().directory("kafka-" + nodes), KafkaServer.HEAP_FLAGS, nodes);
        Committers ofFloe = new Committers(floe, TOPIC, CONSUMERS.getLast());
        Committers ofKafka = new Committers(kafka, TOPIC, CONSUMERS.getLast())) {
      warmUp(floe, ofFloe, nodes);
      warmUp(kafka, ofKafka, nodes);
      String never = Long.toString(Long.MAX_VALUE);
      List<Contender> order =
          new ArrayList<>(
              List.of(
                  new Contender(new Target(FLOE, floe, Map.of()), ofFloe),
                  new Contender(new Target(KAFKA, kafka, Map.of(FLUSH, never)), ofKafka),
                  new Contender(new Target(KAFKA_SYNCED, kafka, Map.of(FLUSH, "1")), ofKafka)));
      // Round 0 does not count: Kafka compiles anew when it first syncs.
      for (int round = 0; round <= context.options().rounds(); round++) {
        round(order, nodes, round, round == 0 ? new RoundLog() : log);
        Collections.rotate(order, -1);
      }
      ofFloe.verify();
      ofKafka.verify();
    }
  }

  private void warmUp(Server server, Committers committers, int nodes)
      throws IOException, InterruptedException {
    new Target(server.name(), server, Map.of()).createTopic(TOPIC, 1);
    // All of them connect; few leave the compilers more of the processors.
    committers.commit(CONSUMERS.getLast(), LEAD, Duration.ZERO);
    WarmUp.Pass pass = () -> committers.commit(CONSUMERS.getFirst(), WARM_UP_STEP, Duration.ZERO);
    warmUp.run(context, server.name() + ", " + cluster(nodes), server, pass).ifPresent(notes::add);
  }

  private void round(List<Contender> order, int nodes, int round, RoundLog into)
      throws IOException, InterruptedException {
    String first = workload(nodes, CONSUMERS.getFirst());
    context.quietRounds().run(into, first, () -> attempt(order, nodes, round, into));
    into.add(first, "flush probe", "p50 µs", FlushProbe.run(context.scratch().path()).p50Micros());
  }

  private double attempt(List<Contender> order, int nodes, int round, RoundLog into)
      throws IOException, InterruptedException {
    int seconds = context.options().seconds(SECONDS);
    OtherLoad others = OtherLoad.begin();
    for (Contender contender : order) {
      String name = contender.target().name();
      contender.target().configureTopic(TopicNames.GROUP_OFFSETS);
      for (int consumers : CONSUMERS) {
        String workload = workload(nodes, consumers);
        context.progress().step("round %d: %s, %s".formatted(round, name, workload));
        Histogram nanos =
            contender.committers().commit(consumers, LEAD, Duration.ofSeconds(seconds));
        into.add(workload, name, RATE, (double) nanos.getTotalCount() / seconds);
        into.add(workload, name, "p50 ms", nanos.getValueAtPercentile(50) / 1e6);
        into.add(workload, name, "p99 ms", nanos.getValueAtPercentile(99) / 1e6);
      }
      PageCache.writeBack(context.scratch().path());
    }
    return others.percentSinceBegin();
  }

  private static String cluster(int nodes) {
    return nodes == 1 ? "one node" : nodes + " nodes and replicas";
  }

  private static String workload(int nodes, int consumers) {
    return cluster(nodes) + ", " + consumers + " consumers";
  }

  private Report report() {
    List<Ratio> ratios = new ArrayList<>();
    for (int nodes : NODES) {
      for (int consumers : CONSUMERS) {
        String workload = workload(nodes, consumers);
        for (String peer : List.of(KAFKA, KAFKA_SYNCED)) {
          ratios.add(
              Ratio.of(
                  log.get(workload, FLOE, RATE),
                  log.get(workload, peer, RATE),
                  Direction.AT_LEAST,
                  1));
        }
      }
    }
    return new Report(
        "commits",
        context.command() + warmUp.asArgument(),
        !context.options().isQuick(),
        context.machine(),
        Map.of("commits", "commitSync, a group for each consumer, all consumers in one JVM"),
        log.series(),
        ratios,
        List.of(),
        notes);
  }
}
