package io.floe.bench.node;

import io.floe.bench.BenchContext;
import io.floe.bench.OtherLoad;
import io.floe.bench.disk.PageCache;
import io.floe.bench.report.Ratio;
import io.floe.bench.report.Ratio.Direction;
import io.floe.bench.report.Report;
import io.floe.bench.report.RoundLog;
import io.floe.bench.report.Series;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;

/// `floe bench streams`: one topic on one node, read whole by different clients, in turns: Floe's
/// source in the node and outside of it, Pekko Connectors Kafka, and Kafka's consumer in a loop.
public final class StreamBenchmark {
  private static final String READ = "read 1 KiB records, 6 partitions";
  private static final String IN_NODE = "Floe's source in the node";
  private static final String REMOTE = "Floe's source over TCP";
  private static final String CONNECTORS = "Pekko Connectors Kafka";
  private static final String CONSUMER = "Kafka's consumer";
  private static final int PARTITIONS = 6;
  private static final int RECORD_BYTES = 1024;
  private static final int RECORDS_PER_SECOND = 150_000;
  private static final int SECONDS = 10;
  private static final String TOPIC = "streams";
  private static final double GIB = 1L << 30;

  private final BenchContext context;
  private final RoundLog log = new RoundLog();
  private final Clients clients;
  private final long records;

  private StreamBenchmark(BenchContext context) throws IOException {
    this.context = context;
    this.clients = new Clients(context.scratch().directory("client-logs"));
    this.records = (long) context.options().seconds(SECONDS) * RECORDS_PER_SECOND;
  }

  public static Report run(BenchContext context) throws IOException, InterruptedException {
    return new StreamBenchmark(context).run();
  }

  private Report run() throws IOException, InterruptedException {
    Path inNode = context.scratch().directory("in-node");
    try (FloeServer floe = start(inNode)) {
      fill(floe);
    }
    try (FloeServer floe = start(context.scratch().directory("floe"))) {
      fill(floe);
      List<String> readers = List.of(IN_NODE, REMOTE, CONNECTORS, CONSUMER);
      // The node is warm for all who read from it.
      for (String reader : readers.subList(1, readers.size())) {
        context.progress().step("warm-up: " + reader);
        read(floe, inNode, reader);
      }
      for (int round = 0; round < context.options().rounds(); round++) {
        List<String> order = new ArrayList<>(readers);
        Collections.rotate(order, -round);
        int number = round + 1;
        context.quietRounds().run(log, READ, () -> round(floe, inNode, order, number));
      }
    }
    return report();
  }

  private double round(FloeServer floe, Path inNode, List<String> order, int round)
      throws IOException, InterruptedException {
    OtherLoad others = OtherLoad.begin();
    for (String reader : order) {
      context.progress().step("round %d: %s".formatted(round, reader));
      Duration before = ProcessFigures.cpu(floe.pid());
      Clients.Streamed streamed = read(floe, inNode, reader);
      Duration node = ProcessFigures.cpu(floe.pid()).minus(before);
      log.add(READ, reader, "MiB/s", streamed.mibPerSecond());
      log.add(READ, reader, "CPU s/GiB of the reader's process", streamed.cpuSeconds());
      log.add(
          READ,
          reader,
          "CPU s/GiB with the node's",
          streamed.cpuSeconds() + node.toNanos() / 1e9 / Streams.READS / gib());
    }
    return others.percentSinceBegin();
  }

  private FloeServer start(Path directory) throws IOException, InterruptedException {
    context.progress().step("starting Floe");
    return FloeServer.start(
        context.home(), directory, context.options().nodeFlags(FloeServer.FLAGS));
  }

  private void fill(FloeServer floe) throws IOException, InterruptedException {
    context.progress().step("writing " + records + " records");
    Target target = new Target(FloeServer.NAME, floe, Map.of());
    target.createTopic(TOPIC, PARTITIONS);
    clients.produce(target, TOPIC, RECORD_BYTES, records);
    PageCache.writeBack(context.scratch().path());
  }

  private Clients.Streamed read(FloeServer floe, Path inNode, String reader)
      throws IOException, InterruptedException {
    String count = Long.toString(records);
    List<String> kafka = List.of(floe.bootstrap(), TOPIC, Integer.toString(PARTITIONS), count);
    return switch (reader) {
      case IN_NODE ->
          clients.stream(
              NativeDriver.class,
              reader,
              List.of("@" + context.home().resolve("config/jvm.options")),
              List.of(
                  NativeDriver.IN_NODE,
                  FloeServer.dataDirectory(inNode, 1).toString(),
                  TOPIC,
                  count));
      case REMOTE ->
          clients.stream(
              NativeDriver.class, reader, List.of(), List.of(floe.nativeClients(), TOPIC, count));
      case CONNECTORS -> clients.stream(ConnectorsDriver.class, reader, List.of(), kafka);
      default -> clients.stream(KafkaReadDriver.class, reader, List.of(), kafka);
    };
  }

  private Report report() {
    List<Series> series = log.series();
    return new Report(
        "streams",
        context.command(),
        !context.options().isQuick(),
        context.machine(),
        Map.of(
            "topic",
            "%d records, %.1f GiB, in the page cache".formatted(records, gib()),
            "readers",
            "a JVM for each, default settings; it reads the topic twice, the second time counts;"
                + " the reader in the node is the node, on a replica of the topic"),
        series,
        List.of(
            ratio(IN_NODE, CONSUMER, 2),
            ratio(REMOTE, CONNECTORS, 1),
            Ratio.of(
                log.get(READ, REMOTE, "MiB/s"),
                log.get(READ, CONSUMER, "MiB/s"),
                Direction.NONE,
                0)),
        List.of());
  }

  private double gib() {
    return records * RECORD_BYTES / GIB;
  }

  private Ratio ratio(String subject, String base, double target) {
    return Ratio.of(
        log.get(READ, subject, "MiB/s"), log.get(READ, base, "MiB/s"), Direction.AT_LEAST, target);
  }
}
