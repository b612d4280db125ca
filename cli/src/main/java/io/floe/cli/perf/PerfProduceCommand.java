package io.floe.cli.perf;

import io.floe.adminclient.ClusterConnection;
import io.floe.adminclient.LoadGenerator;
import io.floe.adminclient.LoadResult;
import io.floe.adminclient.ProduceLoad;
import io.floe.adminclient.ProduceOptions;
import io.floe.cli.options.BootstrapOption;
import io.floe.cli.options.HelpOption;
import io.floe.cli.output.CommandFailure;
import io.floe.cli.output.NormalEnd;
import io.floe.model.units.Sizes;
import java.time.Duration;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `floe perf produce`.
@Command(
    name = "produce",
    description = "Append generated records to a topic with acks=all, and report rate and latency.",
    footer = {
      "",
      "Examples:",
      "  floe perf produce load-test",
      "  floe perf produce load-test --batch-records 1 --connections 64",
      "  floe perf produce load-test --rate 50000 --histogram latency.hgrm",
      "",
      "The records stay in the topic, so use one that is made for the test. Without",
      "--rate, a request is sent whenever one is answered, which finds the highest",
      "rate. With --rate, latency counts from when a request was due. Failed batches",
      "are counted and not sent again; the command exits with 1 if none was",
      "acknowledged.",
    })
final class PerfProduceCommand implements Runnable {
  private static final int REQUEST_BYTES_MAX = 32 << 20;

  /// Of the requests of all connections to one leader.
  private static final long MEMORY_BYTES_MAX = 256 << 20;

  private static final int IN_FLIGHT_MAX = 1_000;
  private static final long RATE_MAX = 1_000_000_000;

  /// Below this share of `--rate`, the latencies show a growing backlog.
  private static final double RATE_SHARE_MIN = 0.95;

  @Mixin HelpOption help = new HelpOption();
  @Mixin BootstrapOption node = new BootstrapOption();
  @Mixin PerfOutput output = new PerfOutput();

  @Parameters(paramLabel = "TOPIC", description = "An existing topic that is not compacted.")
  String topic = "";

  @Option(
      names = "--duration",
      paramLabel = "TIME",
      defaultValue = "30s",
      description = "How long to measure (default: ${DEFAULT-VALUE}).")
  String duration = "";

  @Option(
      names = "--warm-up",
      paramLabel = "TIME",
      defaultValue = "5s",
      description = "How long to produce before that (default: ${DEFAULT-VALUE}).")
  String warmUp = "";

  @Option(
      names = "--rate",
      paramLabel = "N",
      description = "Records per second, in total (default: as many as the cluster takes).")
  @Nullable Long rate;

  @Option(
      names = "--record-size",
      paramLabel = "SIZE",
      defaultValue = "1KiB",
      description = "Bytes of each record's value (default: ${DEFAULT-VALUE}).")
  String recordSize = "";

  @Option(
      names = "--batch-records",
      paramLabel = "N",
      defaultValue = "128",
      description = "Records in a batch (default: ${DEFAULT-VALUE}).")
  int batchRecords;

  @Option(
      names = "--request-partitions",
      paramLabel = "N",
      defaultValue = "1",
      description = "Partitions that get a batch from one request (default: ${DEFAULT-VALUE}).")
  int requestPartitions;

  @Option(
      names = "--connections",
      paramLabel = "N",
      defaultValue = "2",
      description = "Connections to each leader (default: ${DEFAULT-VALUE}).")
  int connections;

  @Option(
      names = "--in-flight",
      paramLabel = "N",
      defaultValue = "5",
      description = "Unanswered requests on each connection (default: ${DEFAULT-VALUE}).")
  int inFlight;

  @Option(
      names = "--compression",
      paramLabel = "CODEC",
      defaultValue = "none",
      description = "${COMPLETION-CANDIDATES} (default: ${DEFAULT-VALUE}).")
  ProduceOptions.Compression compression = ProduceOptions.Compression.NONE;

  @Option(names = "--idempotent", description = "Send batches with producer ids and sequences.")
  boolean isIdempotent;

  @Override
  public void run() {
    ProduceLoad load = load();
    Duration measured = PerfOptions.duration("--duration", duration, false);
    Duration unmeasured = PerfOptions.duration("--warm-up", warmUp, true);
    output.prepare();
    try (NormalEnd end = NormalEnd.install();
        ClusterConnection cluster = node.connect()) {
      cluster.topics().requireWritable(topic);
      LoadGenerator generator = cluster.loadGenerator(topic);
      end.stopBy(generator::stop);
      if (!unmeasured.isZero()) {
        output.terminal().say("warming up for " + warmUp.strip());
        var _ = generator.produce(load, unmeasured, _ -> {});
      }
      LoadResult result = generator.produce(load, measured, output::second);
      output.total(topic, "acknowledged", result);
      if (result.records() == 0) {
        throw new CommandFailure("produce to " + topic + ": no record was acknowledged");
      }
      if (result.recordsPerSecond() < RATE_SHARE_MIN * (double) load.recordsPerSecond()) {
        output
            .terminal()
            .warn("--rate " + rate + " was not reached, so the latencies include the backlog");
      }
    }
  }

  private ProduceLoad load() {
    if (rate != null && (rate < 1 || rate > RATE_MAX)) {
      throw CommandFailure.usage("--rate %d: must be from 1 to %d".formatted(rate, RATE_MAX));
    }
    ProduceLoad load =
        new ProduceLoad(
            PerfOptions.size("--record-size", recordSize, 0, REQUEST_BYTES_MAX),
            PerfOptions.count("--batch-records", batchRecords, Integer.MAX_VALUE),
            PerfOptions.count("--request-partitions", requestPartitions, Integer.MAX_VALUE),
            PerfOptions.count("--connections", connections, PerfOptions.CONNECTIONS_MAX),
            PerfOptions.count("--in-flight", inFlight, IN_FLIGHT_MAX),
            rate == null ? 0 : rate,
            compression,
            isIdempotent);
    if (isIdempotent && inFlight > ProduceLoad.IDEMPOTENT_IN_FLIGHT_MAX) {
      throw CommandFailure.usage(
          "--in-flight %d: must be at most %d with --idempotent"
              .formatted(inFlight, ProduceLoad.IDEMPOTENT_IN_FLIGHT_MAX));
    }
    String product = "--record-size × --batch-records × --request-partitions";
    requireAtMost(product, load.requestBytes(), REQUEST_BYTES_MAX);
    requireAtMost(
        product + " × --connections", load.requestBytes() * connections, MEMORY_BYTES_MAX);
    return load;
  }

  private static void requireAtMost(String what, double bytes, long max) {
    if (bytes > (double) max) {
      throw CommandFailure.usage(
          String.format(
              Locale.ROOT,
              "%s: is %s with headers, must be at most %s",
              what,
              Sizes.describe((long) bytes),
              Sizes.describe(max)));
    }
  }
}
