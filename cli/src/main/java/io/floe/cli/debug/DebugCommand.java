package io.floe.cli.debug;

import io.floe.cli.options.HelpOption;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/// `floe debug`.
@Command(
    name = "debug",
    description = "Collect a debug bundle, or change log levels.",
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {BundleCommand.class, LogLevelCommand.class},
    footer = {
      "",
      "Examples:",
      "  floe debug bundle",
      "  floe debug log-level io.floe.gateway debug --for 10m"
    })
public final class DebugCommand {
  @Mixin HelpOption help = new HelpOption();
}
