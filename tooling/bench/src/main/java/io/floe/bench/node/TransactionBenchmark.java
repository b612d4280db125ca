package io.floe.bench.node;

import io.floe.bench.BenchContext;
import io.floe.bench.OtherLoad;
import io.floe.bench.disk.FlushProbe;
import io.floe.bench.disk.PageCache;
import io.floe.bench.report.Ratio;
import io.floe.bench.report.Ratio.Direction;
import io.floe.bench.report.Report;
import io.floe.bench.report.RoundLog;
import io.floe.bench.report.Series;
import io.floe.model.metadata.TopicNames;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.HdrHistogram.Histogram;
import org.apache.kafka.common.IsolationLevel;

/// Transactions on three nodes, Floe and Kafka in turns: commits a second, and what
/// `read_committed` costs a reader.
public final class TransactionBenchmark {
  private static final String FLOE = "Floe, synced";
  private static final String KAFKA = "Kafka, not synced";
  private static final String KAFKA_SYNCED = "Kafka, flush.messages=1";
  private static final String FLUSH = "flush.messages";
  private static final String WRITTEN = "written";
  private static final String READ = "read";
  private static final String RATE = "transactions/s";
  private static final int NODES = 3;
  private static final List<Integer> PRODUCERS = List.of(1, 8);
  private static final int SECONDS = 3;
  private static final int READ_TRANSACTIONS = 1_500;
  private static final int READ_TRANSACTIONS_QUICK = 50;
  private static final double READ_TARGET = 0.9;
  private static final Duration LEAD = Duration.ofSeconds(1);
  private static final Duration WARM_UP_STEP = Duration.ofSeconds(15);

  private final BenchContext context;
  private final WarmUp warmUp;
  private final List<String> notes = new ArrayList<>();
  private final RoundLog log = new RoundLog();
  private final int readTransactions;

  private record Contender(Target target, TransactionLoad load) {}

  private TransactionBenchmark(BenchContext context, WarmUp warmUp) {
    this.context = context;
    this.warmUp = warmUp;
    readTransactions = context.options().isQuick() ? READ_TRANSACTIONS_QUICK : READ_TRANSACTIONS;
  }

  public static Report run(BenchContext context, WarmUp warmUp)
      throws IOException, InterruptedException {
    warmUp.check();
    TransactionBenchmark benchmark = new TransactionBenchmark(context, warmUp);
    benchmark.measure();
    return benchmark.report();
  }

  private void measure() throws IOException, InterruptedException {
    context.progress().step("starting Floe and Kafka");
    String flags = context.options().nodeFlags(FloeServer.FLAGS);
    try (FloeServer floe =
            FloeServer.start(context.home(), context.scratch().directory("floe"), flags, NODES);
        KafkaServer kafka =
            KafkaServer.start(context.scratch().directory("kafka"), KafkaServer.HEAP_FLAGS, NODES);
        TransactionLoad onFloe = new TransactionLoad(floe, PRODUCERS.getLast());
        TransactionLoad onKafka = new TransactionLoad(kafka, PRODUCERS.getLast())) {
      warmUp(floe, onFloe);
      warmUp(kafka, onKafka);
      List<Contender> order =
          new ArrayList<>(
              List.of(
                  new Contender(new Target(FLOE, floe, Map.of()), onFloe),
                  new Contender(
                      new Target(KAFKA, kafka, Map.of(FLUSH, Long.toString(Long.MAX_VALUE))),
                      onKafka),
                  new Contender(new Target(KAFKA_SYNCED, kafka, Map.of(FLUSH, "1")), onKafka)));
      // Round 0 does not count: Kafka compiles anew when it first syncs.
      for (int round = 0; round <= context.options().rounds(); round++) {
        round(order, round, round == 0 ? new RoundLog() : log);
        Collections.rotate(order, -1);
      }
    }
  }

  private void warmUp(Server server, TransactionLoad load)
      throws IOException, InterruptedException {
    Target target = new Target(server.name(), server, Map.of());
    target.createTopic(WRITTEN, TransactionLoad.PARTITIONS);
    target.createTopic(READ, TransactionLoad.PARTITIONS);
    load.commit(WRITTEN, PRODUCERS.getLast(), LEAD, Duration.ZERO);
    WarmUp.Pass pass = () -> load.commit(WRITTEN, PRODUCERS.getLast(), WARM_UP_STEP, Duration.ZERO);
    warmUp.run(context, server.name(), server, pass).ifPresent(notes::add);
    load.fill(READ, readTransactions);
  }

  private void round(List<Contender> order, int round, RoundLog into)
      throws IOException, InterruptedException {
    String first = commits(PRODUCERS.getFirst());
    context.quietRounds().run(into, first, () -> attempt(order, round, into));
    into.add(first, "flush probe", "p50 µs", FlushProbe.run(context.scratch().path()).p50Micros());
  }

  private double attempt(List<Contender> order, int round, RoundLog into)
      throws IOException, InterruptedException {
    Duration counted = Duration.ofSeconds(context.options().seconds(SECONDS));
    OtherLoad others = OtherLoad.begin();
    for (Contender contender : order) {
      String name = contender.target().name();
      context.progress().step("round %d: %s".formatted(round, name));
      contender.target().configureTopic(WRITTEN);
      contender.target().configureTopic(TopicNames.TRANSACTION_STATE);
      for (int producers : PRODUCERS) {
        Histogram nanos = contender.load().commit(WRITTEN, producers, LEAD, counted);
        into.add(
            commits(producers), name, RATE, (double) nanos.getTotalCount() / counted.toSeconds());
        into.add(commits(producers), name, "p50 ms", nanos.getValueAtPercentile(50) / 1e6);
        into.add(commits(producers), name, "p99 ms", nanos.getValueAtPercentile(99) / 1e6);
      }
      PageCache.writeBack(context.scratch().path());
      if (!name.equals(KAFKA_SYNCED)) {
        List<IsolationLevel> levels = List.of(IsolationLevel.values());
        for (IsolationLevel level : round % 2 == 0 ? levels : levels.reversed()) {
          into.add(
              READ,
              reader(name, level),
              RATE,
              contender.load().read(READ, readTransactions, level, counted));
        }
      }
    }
    return others.percentSinceBegin();
  }

  private static String commits(int producers) {
    return producers == 1 ? "commit, one producer" : "commit, " + producers + " producers";
  }

  private static String reader(String server, IsolationLevel level) {
    return server + ", " + level;
  }

  private Report report() {
    List<Ratio> ratios = new ArrayList<>();
    for (int producers : PRODUCERS) {
      Series floe = log.get(commits(producers), FLOE, RATE);
      ratios.add(
          Ratio.of(floe, log.get(commits(producers), KAFKA_SYNCED, RATE), Direction.AT_LEAST, 1));
      ratios.add(Ratio.of(floe, log.get(commits(producers), KAFKA, RATE), Direction.NONE, 0));
    }
    ratios.add(readRatio(FLOE, Direction.AT_LEAST, READ_TARGET));
    ratios.add(readRatio(KAFKA, Direction.NONE, 0));
    return new Report(
        "transactions",
        context.command() + warmUp.asArgument(),
        !context.options().isQuick(),
        context.machine(),
        Map.of(
            "transaction",
            "%d records of %d bytes over %d partitions with %d replicas"
                .formatted(
                    TransactionLoad.RECORDS,
                    TransactionLoad.RECORD_BYTES,
                    TransactionLoad.PARTITIONS,
                    NODES),
            "read",
            "%d transactions, one in %d aborted"
                .formatted(readTransactions, TransactionLoad.ABORT_EVERY)),
        log.series(),
        ratios,
        List.of(),
        notes);
  }

  private Ratio readRatio(String server, Direction direction, double target) {
    return Ratio.of(
        log.get(READ, reader(server, IsolationLevel.READ_COMMITTED), RATE),
        log.get(READ, reader(server, IsolationLevel.READ_UNCOMMITTED), RATE),
        direction,
        target);
  }
}
