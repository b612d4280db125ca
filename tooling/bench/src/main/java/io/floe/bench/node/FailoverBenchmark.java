package io.floe.bench.node;

import static io.floe.bench.node.FailoverCluster.NODES;
import static io.floe.bench.node.FailoverTopic.LIMIT;

import io.floe.adminclient.ClusterConnection;
import io.floe.bench.BenchContext;
import io.floe.bench.BenchException;
import io.floe.bench.OtherLoad;
import io.floe.bench.report.Limit;
import io.floe.bench.report.Report;
import io.floe.bench.report.RoundLog;
import io.floe.multijvm.cluster.ClusterOptions;
import io.floe.multijvm.cluster.TestCluster;
import io.floe.multijvm.net.Networks;
import io.floe.multijvm.net.ServiceProxy;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import picocli.CommandLine.Option;

/// `floe bench failover`: the longest wait of Kafka's Java producer, with its default settings,
/// when one of three nodes crashes, goes silent or restarts. It also counts the failovers of a
/// saturated cluster that has no fault.
public final class FailoverBenchmark {
  private static final int WARM_UP_SECONDS = 15;
  private static final int STEADY_SECONDS = 3;
  private static final int SATURATION_SECONDS = 1800;
  private static final int RECORDS_PER_SECOND = 1_000;
  private static final int RECORDS_PER_SECOND_IN_TURN = 2_000;
  private static final Duration BETWEEN_KILLS = Duration.ofSeconds(25);
  private static final double RETURN_WAIT_MAX = 0.5;
  private static final double REPAIRS_MIN = 200;
  private static final double CLIENT_PAUSE_MAX = 6;

  /// franz-go asks for metadata at most once in 5 s, so its start must be further back.
  private static final Duration CLIENTS_STEADY = Duration.ofSeconds(6);

  /// Nodes do not prompt clients for a peer that falls silent again within a minute (ADR 77).
  private static final Duration BETWEEN_SILENCES = Duration.ofSeconds(65);

  private static final String WAIT = "longest wait, s";
  private static final String STEADY_WAIT = "longest wait before the fault, s";
  private static final String OTHER_WAIT = "longest wait in the other nodes' partitions, s";
  private static final String NEW_PRODUCER = "until a new producer has written everywhere, s";
  private static final String STOP_WAIT = "longest wait while a node stops, s";
  private static final String START_WAIT = "longest wait while a node starts, s";
  private static final String KILL_WAIT = "longest wait after each kill, s";
  private static final String RETURN_WAIT = "longest wait while a node returns, s";
  private static final String REPAIRS = "segments repaired a second";
  private static final String FAILOVERS = "segments sealed after a failure";

  /// What happens to the cluster.
  enum Scenario {
    CRASH("SIGKILL", 12, WAIT, 0.7),
    WIDE("SIGKILL", 1000, WAIT, 1.5),
    TURNS("SIGKILL of each node in turn", 12, WAIT, 1),
    WIDE_TURNS("SIGKILL of each node in turn", 1000, WAIT, 2.5),
    SILENCE("silent loss of a node", 12, NEW_PRODUCER, 2.5),
    SERVICE("silent loss of a node behind a Service", 12, WAIT, 4),
    RESTART("rolling restart", 12, WAIT, 0.5),
    SATURATION("saturated cores and no fault", 12, FAILOVERS, 0),
    KAFKA("SIGKILL", 12, WAIT, Double.NaN);

    private final String title;
    private final int partitions;
    private final String quantity;
    private final double target;

    Scenario(String fault, int partitions, String quantity, double target) {
      this.title = String.format(Locale.ROOT, "%s, %,d partitions", fault, partitions);
      this.partitions = partitions;
      this.quantity = quantity;
      this.target = target;
    }

    private int recordsPerSecond() {
      return this == TURNS || this == WIDE_TURNS ? RECORDS_PER_SECOND_IN_TURN : RECORDS_PER_SECOND;
    }

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }

  /// What is measured.
  public static final class Options {
    @Option(
        names = "--scenarios",
        split = ",",
        paramLabel = "NAME",
        defaultValue = "crash,wide,silence,service,restart,kafka",
        description = {
          "crash (SIGKILL, 12 partitions), wide (1,000 partitions), turns and wide-turns (the same for each node in turn),"
              + " silence (SIGSTOP), service (the same with silent-node-action=rebootstrap, for several clients behind a"
              + " stand-in for a Service), restart, kafka (crash on Kafka 4.4), or saturation (no fault; one run of --seconds,"
              + " 30 minutes by default).",
          "Default: ${DEFAULT-VALUE}."
        })
    List<Scenario> scenarios = new ArrayList<>();
  }

  private final BenchContext context;
  private final RoundLog log = new RoundLog();
  private final List<Limit> limits = new ArrayList<>();

  /// The node that the last round killed, by the name of its cluster.
  private final Map<String, Integer> dead = new HashMap<>();

  /// When each node last fell silent behind the Service.
  private final Map<Integer, Long> silencedNanos = new HashMap<>();

  private String network = "loopback";
  private int topics;

  private FailoverBenchmark(BenchContext context) {
    this.context = context;
  }

  public static Report run(BenchContext context, Options options)
      throws IOException, InterruptedException {
    FailoverBenchmark benchmark = new FailoverBenchmark(context);
    List<Scenario> scenarios = options.scenarios.stream().distinct().toList();
    List<Scenario> onFloe =
        scenarios.stream()
            .filter(each -> each != Scenario.KAFKA && each != Scenario.SERVICE)
            .toList();
    if (!onFloe.isEmpty()) {
      benchmark.measureFloe(onFloe);
    }
    if (scenarios.contains(Scenario.SERVICE)) {
      benchmark.measureService();
    }
    if (scenarios.contains(Scenario.KAFKA)) {
      benchmark.measureKafka();
    }
    return benchmark.report(scenarios);
  }

  private void measureFloe(List<Scenario> scenarios) throws IOException, InterruptedException {
    try (TestCluster nodes =
        new TestCluster(Networks.open(), context.scratch().directory("floe"), floeOptions())) {
      FailoverCluster.Floe floe = startFloe(nodes);
      warmUp(floe);
      for (Scenario scenario : scenarios) {
        switch (scenario) {
          case CRASH, WIDE -> rounds(scenario, floe, this::crash);
          case TURNS, WIDE_TURNS -> rounds(scenario, floe, this::killInTurn);
          case SILENCE -> rounds(scenario, floe, round -> silence(round, nodes));
          case RESTART -> rounds(scenario, floe, round -> restart(round, nodes));
          case SATURATION -> saturate(floe);
          case SERVICE, KAFKA ->
              throw new IllegalArgumentException(scenario + " has its own cluster");
        }
        limits.add(
            Limit.alwaysAtMost(
                log.get(scenario.title, floe.name(), scenario.quantity), scenario.target));
        if (scenario == Scenario.WIDE_TURNS) {
          limits.add(
              Limit.alwaysAtMost(
                  log.get(scenario.title, floe.name(), RETURN_WAIT), RETURN_WAIT_MAX));
          limits.add(Limit.atLeast(log.get(scenario.title, floe.name(), REPAIRS), REPAIRS_MIN));
        }
      }
    }
  }

  private ClusterOptions floeOptions() {
    String[] flags = context.options().nodeFlags(FloeServer.FLAGS).split(" +", -1);
    return ClusterOptions.of(NODES.size()).withJavaOptions(flags);
  }

  private FailoverCluster.Floe startFloe(TestCluster nodes)
      throws IOException, InterruptedException {
    context.progress().step("starting Floe");
    network = nodes.network().canDrop() ? "a namespace for each node" : nodes.network().describe();
    FailoverCluster.Floe floe = new FailoverCluster.Floe(nodes);
    for (int node : NODES) {
      floe.launch(node);
    }
    nodes.awaitAllReady();
    dead.remove(floe.name());
    return floe;
  }

  /// Has a cluster of its own, so that the other scenarios measure Floe's defaults.
  private void measureService() throws IOException, InterruptedException {
    Scenario scenario = Scenario.SERVICE;
    ClusterOptions options = floeOptions().with("floe.gateway.silent-node-action", "rebootstrap");
    Path directory = context.scratch().directory("floe-service");
    try (TestCluster nodes = new TestCluster(Networks.open(), directory, options);
        ServiceProxy service = new ServiceProxy()) {
      var floe = new FailoverCluster.BehindService(startFloe(nodes), service);
      NODES.forEach(node -> service.add(floe.address(node)));
      warmUp(floe);
      Set<String> pauses = new LinkedHashSet<>();
      rounds(scenario, floe, round -> silenceBehindService(round, floe, directory, pauses));
      limits.add(Limit.alwaysAtMost(log.get(scenario.title, floe.name(), WAIT), scenario.target));
      for (String pause : pauses) {
        limits.add(
            Limit.alwaysAtMost(log.get(scenario.title, floe.name(), pause), CLIENT_PAUSE_MAX));
      }
    }
  }

  private void measureKafka() throws IOException, InterruptedException {
    context.progress().step("starting Kafka");
    try (KafkaServer nodes =
        KafkaServer.start(
            context.scratch().directory("kafka"), KafkaServer.HEAP_FLAGS, NODES.size())) {
      FailoverCluster kafka = new FailoverCluster.Kafka(nodes);
      warmUp(kafka);
      rounds(Scenario.KAFKA, kafka, this::crash);
    }
  }

  private void warmUp(FailoverCluster cluster) throws IOException, InterruptedException {
    context.progress().step("warm-up");
    FailoverTopic topic = new FailoverTopic("warm-up", Scenario.CRASH.partitions);
    topic.create(cluster.bootstrap(), Map.of());
    var _ = topic.awaitInSync(cluster.address(1));
    int seconds = context.options().isQuick() ? 0 : WARM_UP_SECONDS;
    steadyProducer(cluster, topic, RECORDS_PER_SECOND, seconds).close();
    topic.delete(cluster.bootstrap());
  }

  /// A producer that has written to every partition, and has then been under load for a time.
  private static TimedProducer steadyProducer(
      FailoverCluster cluster, FailoverTopic topic, int recordsPerSecond, int seconds)
      throws InterruptedException {
    TimedProducer producer =
        new TimedProducer(cluster.bootstrap(), topic.name(), topic.partitions());
    try {
      producer.sendToEach(topic.all(), System.nanoTime());
      producer.awaitAcknowledged(LIMIT);
      var _ = producer.takeLongestSeconds(topic.all());
      producer.startLoad(recordsPerSecond);
      Thread.sleep(Duration.ofSeconds(seconds));
      producer.awaitAcknowledged(LIMIT);
      return producer;
    } catch (RuntimeException | InterruptedException e) {
      producer.close();
      throw e;
    }
  }

  /// One round, whose producer is under load.
  ///
  /// @param victim the metadata leader in the first round and every second one, else a follower
  /// @param led the partitions that the victim leads
  private record Round(
      String title,
      FailoverCluster cluster,
      FailoverTopic topic,
      TimedProducer producer,
      int victim,
      List<Integer> led) {}

  @FunctionalInterface
  private interface Fault {
    /// Returns whether the victim is left dead.
    boolean measure(Round round) throws IOException, InterruptedException;
  }

  private void rounds(Scenario scenario, FailoverCluster cluster, Fault fault)
      throws IOException, InterruptedException {
    for (int i = 0; i < context.options().rounds(); i++) {
      int index = i;
      context
          .quietRounds()
          .run(log, scenario.title, () -> attempt(scenario, cluster, fault, index));
    }
  }

  private double attempt(Scenario scenario, FailoverCluster cluster, Fault fault, int index)
      throws IOException, InterruptedException {
    startDeadNode(cluster);
    FailoverTopic topic = new FailoverTopic(scenario + "-" + topics++, scenario.partitions);
    topic.create(cluster.bootstrap(), Map.of());
    Map<Integer, Integer> leaders = topic.awaitInSync(cluster.address(1));
    int steadySeconds = context.options().seconds(STEADY_SECONDS);
    int victim;
    boolean isDead;
    double otherPercent;
    try (TimedProducer producer =
        steadyProducer(cluster, topic, scenario.recordsPerSecond(), steadySeconds)) {
      int metadataLeader = cluster.metadataLeader();
      victim =
          victim(index % 2 == 0 ? metadataLeader : FailoverCluster.next(metadataLeader), leaders);
      List<Integer> led = ledBy(victim, leaders);
      context
          .progress()
          .step(
              "%s, round %d: node %d; node %d leads the metadata"
                  .formatted(scenario, index + 1, victim, metadataLeader));
      OtherLoad others = OtherLoad.begin();
      Round round = new Round(scenario.title, cluster, topic, producer, victim, led);
      var _ = recordWait(round, STEADY_WAIT);
      isDead = fault.measure(round);
      otherPercent = others.percentSinceBegin();
    }
    topic.delete(cluster.address(FailoverCluster.next(victim)));
    if (isDead) {
      dead.put(cluster.name(), victim);
    }
    return otherPercent;
  }

  private static List<Integer> ledBy(int node, Map<Integer, Integer> leaders) {
    return leaders.keySet().stream()
        .filter(each -> Integer.valueOf(node).equals(leaders.get(each)))
        .toList();
  }

  /// A node that has just been restarted may lead no partition. The next one then takes its place.
  private static int victim(int wanted, Map<Integer, Integer> leaders) {
    return leaders.containsValue(wanted) ? wanted : victim(FailoverCluster.next(wanted), leaders);
  }

  /// Runs before a measurement instead of after one, so that the last round starts no node.
  private void startDeadNode(FailoverCluster cluster) throws IOException, InterruptedException {
    Integer node = dead.remove(cluster.name());
    if (node != null) {
      cluster.start(node);
    }
  }

  private boolean crash(Round round) throws InterruptedException {
    long beganNanos = System.nanoTime();
    round.cluster().kill(round.victim());
    round.producer().sendToEach(round.led(), beganNanos);
    recordWaits(round);
    return true;
  }

  /// Kills each node soon after the previous one has returned, while that one may still be under
  /// repair. The last one gets the time to be repaired and to take its leaders back.
  private boolean killInTurn(Round round) throws IOException, InterruptedException {
    FailoverCluster cluster = round.cluster();
    double longest = 0;
    int node = round.victim();
    for (int i = 0; i < NODES.size(); i++, node = FailoverCluster.next(node)) {
      String survivor = cluster.address(FailoverCluster.next(node));
      List<Integer> led = ledBy(node, round.topic().leaders(survivor));
      long beganNanos = System.nanoTime();
      cluster.kill(node);
      round.producer().sendToEach(led, beganNanos);
      longest = Math.max(longest, recordWait(round, KILL_WAIT));
      if (i < NODES.size() - 1) {
        cluster.start(node);
        Thread.sleep(context.options().isQuick() ? Duration.ZERO : BETWEEN_KILLS);
      } else {
        returnFully(round, node, survivor);
      }
      var _ = recordWait(round, RETURN_WAIT);
    }
    add(round, WAIT, longest);
    return false;
  }

  private void returnFully(Round round, int node, String survivor)
      throws IOException, InterruptedException {
    round.cluster().start(node);
    long beganNanos = System.nanoTime();
    try (ClusterConnection connection = ClusterConnection.connect(survivor)) {
      ReturnedNode returned = new ReturnedNode(connection, round.topic(), node);
      long segments = returned.incompleteSegments();
      returned.awaitRepaired();
      add(round, "segments to repair", (double) segments);
      add(round, REPAIRS, segments * 1e9 / (double) (System.nanoTime() - beganNanos));
      returned.awaitLeading(survivor);
    }
  }

  /// A stopped process closes no connection and sends nothing, like a host without power. A
  /// producer with requests in flight to it waits for its own `request.timeout.ms`, whatever the
  /// cluster does. A second producer therefore shows when the cluster accepts records again.
  private boolean silence(Round round, TestCluster nodes) throws IOException, InterruptedException {
    FailoverTopic topic = round.topic();
    String survivor = round.cluster().address(FailoverCluster.next(round.victim()));
    nodes.pause(round.victim());
    long beganNanos = System.nanoTime();
    topic.awaitLeadersWithout(survivor, round.victim());
    try (TimedProducer second = new TimedProducer(survivor, topic.name(), topic.partitions())) {
      second.sendToEach(topic.all(), beganNanos);
      second.awaitAcknowledged(LIMIT);
      add(round, NEW_PRODUCER, second.takeLongestSeconds(topic.all()));
    }
    recordWaits(round);
    nodes.kill(round.victim());
    return true;
  }

  /// @param pauses gets the quantities of the other clients that have a target
  private boolean silenceBehindService(
      Round round, FailoverCluster.BehindService cluster, Path logs, Set<String> pauses)
      throws IOException, InterruptedException {
    Long lastNanos = silencedNanos.get(round.victim());
    if (lastNanos != null) {
      Thread.sleep(BETWEEN_SILENCES.minusNanos(System.nanoTime() - lastNanos));
    }
    try (FailoverClients clients = new FailoverClients()) {
      clients.start(cluster, round.topic(), round.victim(), logs);
      clients.awaitProgress();
      Thread.sleep(CLIENTS_STEADY);
      clients.all().forEach(FailoverClient::takeLongestSeconds);
      var _ = round.producer().takeLongestSeconds(round.topic().all());
      long beganNanos = System.nanoTime();
      silencedNanos.put(round.victim(), beganNanos);
      cluster.silence(round.victim());
      round.producer().sendToEach(round.led(), beganNanos);
      round
          .topic()
          .awaitLeadersWithout(
              cluster.address(FailoverCluster.next(round.victim())), round.victim());
      clients.awaitProgress();
      // A client may have stalled while another was awaited.
      clients.awaitProgress();
      recordWaits(round);
      for (FailoverClient client : clients.all()) {
        String quantity = "longest pause of the " + client.name() + ", s";
        // It first connects to its lost coordinator again, until that attempt times out.
        if (!client.name().equals(FailoverClient.TRANSACTIONAL)) {
          pauses.add(quantity);
        }
        add(round, quantity, client.takeLongestSeconds());
      }
    }
    cluster.kill(round.victim());
    return true;
  }

  private void recordWaits(Round round) throws InterruptedException {
    round.producer().awaitAcknowledged(LIMIT);
    double led = round.producer().takeLongestSeconds(round.led());
    double others = round.producer().takeLongestSeconds(round.topic().all());
    add(round, WAIT, Math.max(led, others));
    add(round, OTHER_WAIT, others);
  }

  /// Restarts each node with SIGTERM, as soon as the previous one is in sync again.
  private boolean restart(Round round, TestCluster nodes) throws IOException, InterruptedException {
    double longest = 0;
    int node = round.victim();
    for (int i = 0; i < NODES.size(); i++, node = FailoverCluster.next(node)) {
      int code = nodes.stop(node, LIMIT);
      if (code != 0) {
        throw new BenchException("node " + node + " stopped with exit code " + code);
      }
      longest = Math.max(longest, recordWait(round, STOP_WAIT));
      round.cluster().start(node);
      for (int each : NODES) {
        var _ = round.topic().awaitInSync(round.cluster().address(each));
      }
      longest = Math.max(longest, recordWait(round, START_WAIT));
    }
    add(round, WAIT, longest);
    return false;
  }

  private double recordWait(Round round, String quantity) throws InterruptedException {
    round.producer().awaitAcknowledged(LIMIT);
    double seconds = round.producer().takeLongestSeconds(round.topic().all());
    add(round, quantity, seconds);
    return seconds;
  }

  private void add(Round round, String quantity, double value) {
    log.add(round.title(), round.cluster().name(), quantity, value);
    context.progress().step("%s: %.2f".formatted(quantity, value));
  }

  private void saturate(FailoverCluster.Floe floe) throws IOException, InterruptedException {
    startDeadNode(floe);
    String title = Scenario.SATURATION.title;
    int seconds = context.options().seconds(SATURATION_SECONDS);
    context.progress().step("saturation for " + seconds + " s");
    FailoverTopic topic = new FailoverTopic("saturation", Scenario.SATURATION.partitions);
    topic.create(floe.bootstrap(), Saturation.TOPIC_CONFIGS);
    var _ = topic.awaitInSync(floe.address(1));
    try (TimedProducer producer = steadyProducer(floe, topic, RECORDS_PER_SECOND, 0)) {
      Saturation.Result result =
          Saturation.run(floe.nodes(), topic.name(), Duration.ofSeconds(seconds));
      producer.awaitAcknowledged(LIMIT);
      log.add(title, floe.name(), FAILOVERS, result.failovers());
      log.add(title, floe.name(), "metadata elections", result.elections());
      log.add(title, floe.name(), "duration, s", seconds);
      log.add(title, floe.name(), "records/s", result.recordsPerSecond());
      log.add(title, floe.name(), WAIT, producer.takeLongestSeconds(topic.all()));
    }
    topic.delete(floe.bootstrap());
  }

  private Report report(List<Scenario> scenarios) {
    return new Report(
        "failover",
        context.command()
            + scenarios.stream()
                .map(Scenario::toString)
                .collect(Collectors.joining(",", " --scenarios ", "")),
        !context.options().isQuick(),
        context.machine(),
        Map.of(
            "load",
            "Kafka's Java producer with its defaults, %d records/s of 1 KiB (%d for kills in turn), 3 replicas"
                .formatted(RECORDS_PER_SECOND, RECORDS_PER_SECOND_IN_TURN),
            "wait",
            "from the time a record is due to its acknowledgement; after a SIGKILL, each partition"
                + " of the node also gets a record that is due at the signal",
            "victim",
            "the metadata leader in odd rounds, a follower in even ones; the next node if that one leads"
                + " no partition",
            "failure detection",
            "the defaults of each system",
            "behind a Service",
            "silent-node-action=rebootstrap; the Service drops the victim at once; no node falls silent"
                + " twice in a minute; a pause is the time between two records of a partition; clients: "
                + FailoverClients.describe(),
            "Floe's network",
            network),
        log.series(),
        List.of(),
        limits);
  }
}
