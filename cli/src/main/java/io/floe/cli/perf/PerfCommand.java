package io.floe.cli.perf;

import io.floe.cli.options.HelpOption;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// `floe perf`.
@Command(
    name = "perf",
    description = "Measure the throughput and latency of a running cluster, Floe's or Kafka's.",
    footer = {
      "",
      "Examples:",
      "  floe topic create load-test --partitions 6",
      "  floe perf produce load-test",
      "  floe perf consume load-test",
    },
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {PerfProduceCommand.class, PerfConsumeCommand.class})
public final class PerfCommand implements Runnable {
  @Spec @Nullable CommandSpec spec;
  @Mixin HelpOption help = new HelpOption();

  @Override
  public void run() {
    if (spec != null) {
      throw new ParameterException(spec.commandLine(), "no command given");
    }
  }
}
