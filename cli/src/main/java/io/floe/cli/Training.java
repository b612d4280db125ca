package io.floe.cli;

import io.floe.cli.start.TrainingRun;
import java.nio.file.Path;

/// The entry point of the [TrainingRun], which `scripts/startup-cache.sh` starts.
public final class Training {
  private Training() {}

  /// Ends the process when the run has ended.
  ///
  /// @param args an empty directory, and the JVM options that make the cache of the other commands
  public static void main(String[] args) throws InterruptedException {
    System.exit(TrainingRun.run(Floe::commandLine, Path.of(args[0]), args[1]));
  }
}
