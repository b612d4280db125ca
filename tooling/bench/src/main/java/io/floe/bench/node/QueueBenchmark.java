package io.floe.bench.node;

import io.floe.bench.BenchContext;
import io.floe.bench.BenchException;
import io.floe.bench.OtherLoad;
import io.floe.bench.disk.FlushProbe;
import io.floe.bench.disk.PageCache;
import io.floe.bench.node.QueueWorkers.Pass;
import io.floe.bench.report.Ratio;
import io.floe.bench.report.Ratio.Direction;
import io.floe.bench.report.Report;
import io.floe.bench.report.RoundLog;
import io.floe.bench.report.Series;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `floe bench queues`: share groups that work through a backlog in one partition, on three nodes
/// of Floe and three of Kafka.
public final class QueueBenchmark {

  private static final String RATE = "accepted records/s";
  private static final String IDEAL = "ideal";
  private static final int NODES = 3;
  private static final int SECONDS = 4;
  private static final int RECORDS = 500_000;
  private static final int RECORDS_QUICK = 200_000;
  private static final Duration WARM_UP_STEP = Duration.ofSeconds(8);

  enum Contender {
    FLOE,
    KAFKA
  }

  /// A load on a contender. Each comes after the step that it depends on.
  private enum Step {
    PLAIN("Floe, synced", Contender.FLOE, QueueLoad.PLAIN),
    PLAIN_KAFKA("Kafka, not synced", Contender.KAFKA, QueueLoad.PLAIN),
    ORDERED("Floe, key order", Contender.FLOE, QueueLoad.ORDERED),
    FAILING("Floe, key order, one key delayed", Contender.FLOE, QueueLoad.FAILING),
    SLOW("Floe, synced", Contender.FLOE, QueueLoad.SLOW),
    SLOW_KAFKA("Kafka, not synced", Contender.KAFKA, QueueLoad.SLOW);

    final String title;
    final Contender contender;

    @SuppressWarnings("ImmutableEnumChecker") // Its maps are immutable.
    final QueueLoad load;

    Step(String title, Contender contender, QueueLoad load) {
      this.title = title;
      this.contender = contender;
      this.load = load;
    }
  }

  /// A step, the one that is measured beside it, and the target of its ratio.
  enum Comparison {
    PLAIN(Step.PLAIN, Step.PLAIN_KAFKA, 1.0),
    ORDERED(Step.ORDERED, Step.PLAIN, 0.7),
    /// The target is relative to the ideal rate.
    SLOW(Step.SLOW, Step.SLOW_KAFKA, 0.8),
    FAILING(Step.FAILING, Step.ORDERED, 0.9);

    private final Step subject;
    private final Step base;
    private final double target;

    Comparison(Step subject, Step base, double target) {
      this.subject = subject;
      this.base = base;
      this.target = target;
    }
  }

  /// What is measured.
  public static final class Options {

    @Option(
        names = "--only",
        split = ",",
        paramLabel = "WORKLOAD",
        description = "Some of plain, ordered, slow and failing.")
    List<Comparison> only = new ArrayList<>();

    @Option(
        names = "--contenders",
        split = ",",
        paramLabel = "SYSTEM",
        description = "Start only floe, or only kafka.")
    List<Contender> contenders = new ArrayList<>();

    @Mixin WarmUp warmUp = new WarmUp();

    private String asArguments() {
      return listed(" --only ", only) + listed(" --contenders ", contenders) + warmUp.asArgument();
    }

    private static String listed(String option, List<? extends Enum<?>> values) {
      return values.isEmpty()
          ? ""
          : values.stream()
              .map(value -> value.name().toLowerCase(Locale.ROOT))
              .collect(Collectors.joining(",", option, ""));
    }
  }

  private final BenchContext context;
  private final Options options;
  private final List<Comparison> comparisons;
  private final Set<Step> steps = EnumSet.noneOf(Step.class);
  private final int records;
  private final Map<Contender, QueueTopic> topics = new EnumMap<>(Contender.class);
  private final RoundLog log = new RoundLog();
  private final List<String> notes = new ArrayList<>();

  /// The latest rate of [Step#ORDERED], in records a second.
  private double orderedRate;

  private QueueBenchmark(BenchContext context, Options options) {
    this.context = context;
    this.options = options;
    comparisons =
        options.only.isEmpty()
            ? List.of(Comparison.values())
            : List.copyOf(EnumSet.copyOf(options.only));
    comparisons.forEach(each -> steps.addAll(List.of(each.subject, each.base)));
    if (!options.contenders.isEmpty()) {
      steps.removeIf(step -> !options.contenders.contains(step.contender));
    }
    if (steps.isEmpty()) {
      throw new BenchException("nothing to measure: Kafka has no key order");
    }
    boolean isQuick = context.options().isQuick();
    records = isQuick ? RECORDS_QUICK : RECORDS;
    options.warmUp.check();
  }

  public static Report run(BenchContext context, Options options)
      throws IOException, InterruptedException {
    return new QueueBenchmark(context, options).run();
  }

  private Report run() throws IOException, InterruptedException {
    context.progress().step("starting the servers");
    try (ServerLinks links = ServerLinks.open(NODES);
        FloeServer floe = stepsOf(Contender.FLOE).isEmpty() ? null : startFloe(links);
        KafkaServer kafka = stepsOf(Contender.KAFKA).isEmpty() ? null : startKafka(links);
        QueueTopic onFloe = floe == null ? null : new QueueTopic(floe, records);
        QueueTopic onKafka = kafka == null ? null : new QueueTopic(kafka, records)) {
      notes.add("network: " + links.describe());
      prepare(Contender.FLOE, onFloe);
      prepare(Contender.KAFKA, onKafka);
      for (int round = 0; round < context.options().rounds(); round++) {
        round(round);
      }
      return report(links.isEthernet());
    }
  }

  private FloeServer startFloe(ServerLinks links) throws IOException, InterruptedException {
    return FloeServer.start(
        context.home(),
        context.scratch().directory("floe"),
        context.options().nodeFlags(FloeServer.FLAGS),
        links.floeHosts(),
        _ -> List.of());
  }

  private KafkaServer startKafka(ServerLinks links) throws IOException, InterruptedException {
    return KafkaServer.start(
        context.scratch().directory("kafka"), KafkaServer.HEAP_FLAGS, links.kafkaHosts(), null);
  }

  private List<Step> stepsOf(Contender contender) {
    return steps.stream().filter(step -> step.contender == contender).toList();
  }

  private QueueTopic topic(Step step) {
    return Objects.requireNonNull(topics.get(step.contender));
  }

  /// Writes the backlog, and runs the contender's steps until its JIT compilers take little CPU.
  private void prepare(Contender contender, @Nullable QueueTopic topic)
      throws IOException, InterruptedException {
    if (topic == null) {
      return;
    }
    Server server = topic.server();
    context.progress().step("writing the backlog: " + server.name());
    topics.put(contender, topic);
    topic.fill();
    PageCache.writeBack(context.scratch().path());
    WarmUp.Pass pass = () -> measure("warm-up", stepsOf(contender), WARM_UP_STEP);
    options.warmUp.run(context, server.name(), server, pass).ifPresent(notes::add);
  }

  private void round(int round) throws IOException, InterruptedException {
    Duration counted = Duration.ofSeconds(context.options().seconds(SECONDS));
    for (String workload : steps.stream().map(step -> step.load.title()).distinct().toList()) {
      List<Step> order = new ArrayList<>(steps);
      order.removeIf(step -> !step.load.title().equals(workload));
      Collections.rotate(order, -round);
      context
          .quietRounds()
          .run(
              log,
              workload,
              () -> {
                OtherLoad others = OtherLoad.begin();
                measure("round " + (round + 1), order, counted).forEach(this::record);
                return others.percentSinceBegin();
              });
      QueueLoad load = order.getFirst().load;
      if (load.work().isPositive()) {
        log.add(workload, IDEAL, RATE, load.idealRate());
      }
      log.add(
          workload, "flush probe", "p50 µs", FlushProbe.run(context.scratch().path()).p50Micros());
    }
  }

  private void record(Step step, Pass pass) {
    String workload = step.load.title();
    if (pass.records() == 0) {
      throw new BenchException(workload + ", " + step.title + ": no accept was confirmed");
    }
    log.add(workload, step.title, RATE, pass.rate());
    log.add(workload, step.title, "servers' CPU µs/record", pass.microsPerRecord(pass.serverCpu()));
    log.add(workload, step.title, "clients' CPU µs/record", pass.microsPerRecord(pass.clientCpu()));
  }

  /// Runs steps one after the other. Their groups join at the same time, because that takes
  /// seconds. A step that drains the backlog early continues with another group.
  private Map<Step, Pass> measure(String phase, List<Step> order, Duration counted)
      throws InterruptedException {
    Map<Step, QueueWorkers> groups = new EnumMap<>(Step.class);
    Map<Step, Pass> passes = new EnumMap<>(Step.class);
    try {
      context.progress().step(phase + ": workers join");
      for (Step step : order) {
        // The failing group's start offset depends on a rate with key order.
        if (step != Step.FAILING || orderedRate > 0) {
          groups.put(step, join(step));
        }
      }
      for (QueueWorkers workers : groups.values()) {
        workers.awaitJoined();
      }
      for (Step step : order) {
        context.progress().step("%s: %s, %s".formatted(phase, step.load.title(), step.title));
        Pass sum = Pass.NONE;
        while (sum.time().compareTo(counted) < 0) {
          QueueWorkers joined = groups.remove(step);
          try (QueueWorkers workers = joined == null ? join(step) : joined) {
            sum = sum.plus(workers.measure(counted.minus(sum.time())));
          }
        }
        passes.put(step, sum);
        if (step == Step.ORDERED) {
          orderedRate = sum.rate();
        }
      }
      return passes;
    } finally {
      groups.values().forEach(QueueWorkers::close);
    }
  }

  /// A minute at full speed is more than the backlog. So a failing key begins with the records that
  /// pile up behind it in half its delay, which is their average over the delay.
  private QueueWorkers join(Step step) throws InterruptedException {
    long piledUp = 0;
    if (step.load.hasFailingKey()) {
      double inDelay = orderedRate * QueueLoad.DELAY.toSeconds() / QueueTopic.KEYS;
      piledUp = Math.clamp(Math.round(inDelay / 2), 1, QueueTopic.HEAD);
    }
    return new QueueWorkers(topic(step), step.load, QueueTopic.HEAD - piledUp);
  }

  private Report report(boolean hasTargets) {
    Direction direction = hasTargets ? Direction.AT_LEAST : Direction.NONE;
    List<Ratio> ratios = new ArrayList<>();
    for (Comparison each : comparisons) {
      boolean hasSubject = steps.contains(each.subject);
      boolean hasBase = steps.contains(each.base);
      if (each == Comparison.SLOW) {
        Series ideal = log.get(QueueLoad.SLOW.title(), IDEAL, RATE);
        if (hasSubject) {
          ratios.add(Ratio.of(rates(each.subject), ideal, direction, each.target));
        }
        if (hasBase) {
          ratios.add(Ratio.of(rates(each.base), ideal, Direction.NONE, 0));
        }
      } else if (hasSubject && hasBase) {
        ratios.add(Ratio.of(rates(each.subject), rates(each.base), direction, each.target));
      }
    }
    Map<String, String> settings = new TreeMap<>();
    steps.forEach(
        step -> settings.put(step.load.title() + ", " + step.title, step.load.describe()));
    settings.put(
        "backlog",
        "%d records of %d bytes with %d random keys, in batches of %d bytes; %d replicas"
            .formatted(
                records, QueueTopic.RECORD_BYTES, QueueTopic.KEYS, QueueTopic.BATCH_BYTES, NODES));
    return new Report(
        "queues",
        context.command() + options.asArguments(),
        !context.options().isQuick(),
        context.machine(),
        settings,
        log.series(),
        ratios,
        List.of(),
        notes);
  }

  private Series rates(Step step) {
    return log.get(step.load.title(), step.title, RATE);
  }
}
