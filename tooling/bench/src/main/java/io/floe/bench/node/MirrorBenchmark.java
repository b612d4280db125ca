package io.floe.bench.node;

import io.floe.bench.BenchContext;
import io.floe.bench.BenchException;
import io.floe.bench.disk.PageCache;
import io.floe.bench.report.Limit;
import io.floe.bench.report.Ratio;
import io.floe.bench.report.Ratio.Direction;
import io.floe.bench.report.Report;
import io.floe.bench.report.RoundLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;

/// `floe bench mirror`: a mirror and MirrorMaker 2 copy from one Kafka broker to three nodes, in
/// turns. Both run all the time, each on a topic of its own.
public final class MirrorBenchmark {
  private static final String CATCH_UP = "catch-up, lz4, 1 KiB records";
  private static final String STEADY = "half of the catch-up rate";
  private static final String PROMOTION = "floe mirror promote";
  private static final String MIRROR = "mirror";
  private static final String MIRROR_MAKER = "MirrorMaker 2";
  private static final String RATE = "records/s";
  private static final String CPU = "CPU µs/record";
  private static final String LAG = "p99 lag ms";
  private static final String SECONDS = "seconds";
  private static final int NODES = 3;
  private static final int WARM_UP_ROUNDS = 2;
  private static final int PARTITIONS_PER_TOPIC = 100;

  private final BenchContext context;
  private final RoundLog log = new RoundLog();
  private final boolean isQuick;
  private int commands;

  private MirrorBenchmark(BenchContext context) {
    this.context = context;
    isQuick = context.options().isQuick();
  }

  public static Report run(BenchContext context) throws IOException, InterruptedException {
    Path jars = context.home().resolve("target/applications/mirror-maker");
    if (!Files.exists(jars.resolve("pom.xml"))) {
      throw new BenchException(
          "MirrorMaker 2 is not in " + jars + "; ./floe bench mirror resolves it");
    }
    try {
      return new MirrorBenchmark(context).run(jars);
    } catch (ExecutionException e) {
      throw new BenchException("a request failed: " + e.getCause(), e);
    }
  }

  private Report run(Path jars) throws IOException, InterruptedException, ExecutionException {
    context.progress().step("starting the servers");
    int records = isQuick ? 50_000 : 1_000_000;
    try (ServerLinks links = ServerLinks.open(NODES);
        FloeServer floe =
            FloeServer.start(
                context.home(),
                context.scratch().directory("floe"),
                context.options().nodeFlags(FloeServer.FLAGS),
                links.floeHosts(),
                _ -> List.of());
        KafkaServer kafka =
            KafkaServer.start(
                context.scratch().directory("kafka"),
                KafkaServer.HEAP_FLAGS,
                new Hosts(links.kafkaHosts().network(), links.kafkaHosts().offset(), 1),
                null);
        CopiedTopic byMirror = new CopiedTopic("by-mirror", kafka, floe, true);
        CopiedTopic byMirrorMaker = new CopiedTopic("by-mirror-maker", kafka, floe, false)) {
      mirror(floe, "create", "bench", "--source", kafka.bootstrap(), "--topics", "by-mirror");
      JavaProcess mirrorMaker = startMirrorMaker(jars, kafka, floe);
      try {
        List<Long> both =
            Stream.concat(floe.pids().stream(), Stream.of(mirrorMaker.pid())).toList();
        for (int round = isQuick ? 0 : -WARM_UP_ROUNDS;
            round < context.options().rounds();
            round++) {
          context.progress().step(round < 0 ? "warm-up" : "round " + (round + 1));
          RoundLog results = round < 0 ? new RoundLog() : log;
          measure(MIRROR, byMirror, floe.pids(), records, results);
          measure(MIRROR_MAKER, byMirrorMaker, both, records, results);
        }
      } finally {
        Children.end(mirrorMaker.handle(), 0);
      }
      int partitions = isQuick ? PARTITIONS_PER_TOPIC : 1_000;
      String promoted = partitions + " partitions";
      for (int round = 0; round < context.options().rounds(); round++) {
        context.progress().step("promotion " + (round + 1));
        log.add(PROMOTION, promoted, SECONDS, promote(kafka, floe, "wide" + round, partitions));
      }
      return new Report(
          "mirror",
          context.command(),
          !isQuick,
          context.machine(),
          Map.of(
              "source",
              "one Kafka broker",
              "target",
              NODES + " nodes with flags " + FloeServer.FLAGS + ", replication factor 3",
              "network",
              links.describe(),
              "backlog",
              records + " records in " + CopiedTopic.PARTITIONS + " partitions"),
          log.series(),
          List.of(
              Ratio.of(
                  log.get(CATCH_UP, MIRROR, RATE),
                  log.get(CATCH_UP, MIRROR_MAKER, RATE),
                  Direction.AT_LEAST,
                  2),
              Ratio.of(
                  log.get(CATCH_UP, MIRROR, CPU),
                  log.get(CATCH_UP, MIRROR_MAKER, CPU),
                  Direction.AT_MOST,
                  0.5)),
          List.of(
              Limit.atMost(log.get(STEADY, MIRROR, LAG), 1_000),
              Limit.atMost(log.get(PROMOTION, promoted, SECONDS), 15)));
    }
  }

  /// As the manual's guide has it, and with a producer that batches and compresses as the source's.
  private static String mirrorMakerSettings(KafkaServer kafka, FloeServer floe) {
    return """
      clusters = kafka, floe
      kafka.bootstrap.servers = %s
      floe.bootstrap.servers = %s
      kafka->floe.enabled = true
      kafka->floe.topics = by-mirror-maker
      replication.policy.class = org.apache.kafka.connect.mirror.IdentityReplicationPolicy
      replication.factor = 3
      tasks.max = 2
      emit.heartbeats.enabled = false
      emit.checkpoints.enabled = false
      sync.topic.acls.enabled = false
      offset-syncs.topic.location = target
      kafka.consumer.isolation.level = read_committed
      kafka.consumer.max.poll.records = 5000
      floe.producer.compression.type = lz4
      floe.producer.batch.size = 262144
      floe.producer.linger.ms = 10
      """
        .formatted(kafka.bootstrap(), floe.bootstrap());
  }

  private JavaProcess startMirrorMaker(Path jars, KafkaServer kafka, FloeServer floe)
      throws IOException {
    Path directory = context.scratch().directory("mirror-maker");
    Path settings =
        Files.writeString(directory.resolve("mm2.properties"), mirrorMakerSettings(kafka, floe));
    Path logging =
        Files.writeString(
            directory.resolve("logback.xml"), "<configuration><root level='OFF'/></configuration>");
    return JavaProcess.start(
        MIRROR_MAKER,
        List.of("-Xms1g", "-Xmx1g", "-XX:+UseG1GC", "-Dlogback.configurationFile=" + logging),
        jars.resolve("*").toString(),
        "org.apache.kafka.connect.mirror.MirrorMaker",
        List.of(settings.toString(), "--clusters", "floe"),
        directory.resolve("output.log"));
  }

  private void measure(
      String contender, CopiedTopic topic, List<Long> pids, int records, RoundLog results)
      throws IOException, InterruptedException, ExecutionException {
    topic.hideBacklog(records);
    PageCache.writeBack(context.scratch().path());
    CpuTime before = CpuTime.of(pids);
    double rate = records / topic.revealBacklog();
    results.add(CATCH_UP, contender, RATE, rate);
    results.add(
        CATCH_UP, contender, CPU, CpuTime.of(pids).since(before).all().toNanos() / 1e3 / records);
    CopiedTopic.Lag lag = topic.lagAt(rate / 2, Duration.ofSeconds(isQuick ? 2 : 8));
    results.add(STEADY, contender, RATE, lag.recordsPerSecond());
    results.add(STEADY, contender, LAG, lag.p99Millis());
    topic.clear();
  }

  /// Includes the start of the command's JVM.
  private double promote(KafkaServer kafka, FloeServer floe, String name, int partitions)
      throws IOException, InterruptedException, ExecutionException {
    List<String> topics =
        IntStream.range(0, partitions / PARTITIONS_PER_TOPIC)
            .mapToObj(i -> name + "-" + i)
            .toList();
    try (Admin source = Admin.create(Map.of("bootstrap.servers", kafka.bootstrap()));
        var producer = CopiedTopic.producer(kafka, Map.of())) {
      source
          .createTopics(
              topics.stream()
                  .map(topic -> new NewTopic(topic, PARTITIONS_PER_TOPIC, (short) 1))
                  .toList())
          .all()
          .get();
      Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
      for (String topic : topics) {
        for (int index = 0; index < PARTITIONS_PER_TOPIC; index++) {
          producer.send(new ProducerRecord<>(topic, index, null, new byte[1])).get();
          offsets.put(new TopicPartition(topic, index), new OffsetAndMetadata(1));
        }
      }
      source.alterConsumerGroupOffsets(name, offsets).all().get();
      mirror(floe, "create", name, "--source", kafka.bootstrap(), "--topics", name + "-.*");
      String caughtUp = "\"partitions\":" + PARTITIONS_PER_TOPIC + ",\"lagRecords\":0,";
      while (String.join("", mirror(floe, "status", name, "--json")).split(caughtUp, -1).length
          <= topics.size()) {
        Thread.sleep(500);
      }
      long began = System.nanoTime();
      mirror(floe, "promote", name);
      double seconds = (System.nanoTime() - began) / 1e9;
      mirror(floe, "delete", name);
      return seconds;
    }
  }

  private List<String> mirror(FloeServer floe, String... arguments)
      throws IOException, InterruptedException {
    List<String> line = new ArrayList<>(List.of("mirror"));
    line.addAll(List.of(arguments));
    line.addAll(List.of("--bootstrap", floe.bootstrap()));
    return JavaProcess.start(
            "floe mirror",
            List.of(
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "--enable-native-access=ALL-UNNAMED"),
            ClassPaths.own(),
            "io.floe.cli.Floe",
            line,
            context.scratch().path().resolve("command-" + commands++ + ".log"))
        .awaitSuccess(Duration.ofMinutes(6));
  }
}
