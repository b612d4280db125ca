package io.floe.cli;

import io.floe.cli.output.CommandFailure;
import io.floe.cli.process.Launcher;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Unmatched;

/// The commands that the script `./floe` runs itself, without this JVM. They stand here so that
/// `floe --help` shows them, and so that an archive can explain why it lacks them.
final class ScriptCommands {
  private ScriptCommands() {}

  /// Keeps the commands that need a checkout out of an archive's help and completion.
  static void hideInArchive(CommandLine floe) {
    if (Launcher.isArchive()) {
      for (String name : List.of("bench", "dev", "dist", "test")) {
        CommandLine command = Objects.requireNonNull(floe.getSubcommands().get(name));
        command.getCommandSpec().usageMessage().hidden(true);
      }
    }
  }

  static CommandFailure onlyByScript(String command) {
    return new CommandFailure(
        "'" + command + "' needs a source checkout of Floe: run ./floe " + command + " there");
  }

  /// `floe dist`.
  @Command(name = "dist", description = "Build the archive that installs Floe without Java.")
  static final class Dist implements Runnable {
    @Unmatched List<String> rest = new ArrayList<>();

    @Override
    public void run() {
      throw onlyByScript("dist");
    }
  }

  /// `floe test`.
  @Command(name = "test", description = "Build everything and run all tests.")
  static final class Test implements Runnable {
    @Unmatched List<String> rest = new ArrayList<>();

    @Override
    public void run() {
      throw onlyByScript("test");
    }
  }

  /// `floe dev`.
  @Command(
      name = "dev",
      description = "Tasks for contributors: format, test one module, simulate, clean.")
  static final class Dev implements Runnable {
    @Unmatched List<String> rest = new ArrayList<>();

    @Override
    public void run() {
      throw onlyByScript("dev");
    }
  }
}
