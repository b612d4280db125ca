package io.floe.cli.perf;

import io.floe.adminclient.ClusterConnection;
import io.floe.adminclient.LoadGenerator;
import io.floe.adminclient.LoadResult;
import io.floe.cli.options.BootstrapOption;
import io.floe.cli.options.HelpOption;
import io.floe.cli.output.NormalEnd;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `floe perf consume`.
@Command(
    name = "consume",
    description = "Read a topic from its start to its present end, and report the rate.",
    footer = {
      "",
      "Example:",
      "  floe perf consume load-test",
      "",
      "The command joins no group and decodes no records, so a real consumer is",
      "slower. Sizes are those of the stored batches, after compression.",
    })
final class PerfConsumeCommand implements Runnable {
  private static final int FETCH_BYTES_MAX = 32 << 20;

  @Mixin HelpOption help = new HelpOption();
  @Mixin BootstrapOption node = new BootstrapOption();
  @Mixin PerfOutput output = new PerfOutput();

  @Parameters(paramLabel = "TOPIC", description = "The topic.")
  String topic = "";

  @Option(
      names = "--duration",
      paramLabel = "TIME",
      defaultValue = "30s",
      description = "Stop after this time, even before the end (default: ${DEFAULT-VALUE}).")
  String duration = "";

  @Option(
      names = "--connections",
      paramLabel = "N",
      defaultValue = "6",
      description =
          "Connections to each leader, which share its partitions (default: ${DEFAULT-VALUE}).")
  int connections;

  @Option(
      names = "--fetch-size",
      paramLabel = "SIZE",
      defaultValue = "1MiB",
      description = "The most that a fetch asks of one partition (default: ${DEFAULT-VALUE}).")
  String fetchSize = "";

  @Override
  public void run() {
    Duration limit = PerfOptions.duration("--duration", duration, false);
    int perLeader = PerfOptions.count("--connections", connections, PerfOptions.CONNECTIONS_MAX);
    int partitionBytes = PerfOptions.size("--fetch-size", fetchSize, 1, FETCH_BYTES_MAX);
    output.prepare();
    try (NormalEnd end = NormalEnd.install();
        ClusterConnection cluster = node.connect()) {
      LoadGenerator generator = cluster.loadGenerator(topic);
      end.stopBy(generator::stop);
      LoadResult result = generator.consume(perLeader, partitionBytes, limit, output::second);
      output.total(topic, "read", result);
      if (result.records() == 0 && result.errors().isEmpty()) {
        output.terminal().warn("topic " + topic + " is empty; fill it with 'floe perf produce'");
      }
    }
  }
}
