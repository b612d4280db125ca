package io.floe.cli.recovery;

import io.floe.cli.options.HelpOption;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// `floe metadata …`.
@Command(
    name = "metadata",
    description = "Back up the metadata of a cluster.",
    synopsisSubcommandLabel = "COMMAND",
    subcommands = BackupCommand.class,
    footer = {"", "Examples:", "  floe metadata backup metadata.backup"})
public final class MetadataCommands implements Runnable {
  @Mixin HelpOption help = new HelpOption();

  @Spec @Nullable CommandSpec spec;

  @Override
  public void run() {
    if (spec != null) {
      throw new ParameterException(spec.commandLine(), "expected a subcommand: backup");
    }
  }
}
