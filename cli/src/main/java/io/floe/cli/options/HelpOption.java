package io.floe.cli.options;

import picocli.CommandLine.Option;

/// `--help`, in every command.
public final class HelpOption {
  @Option(
      names = {"-h", "--help"},
      usageHelp = true,
      description = "Show this help.")
  boolean isWanted;
}
