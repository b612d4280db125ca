package io.floe.bench;

import io.floe.bench.disk.ScratchDirectory;
import io.floe.bench.report.Machine;
import java.nio.file.Path;

/// What every benchmark gets.
///
/// @param command the command line that repeats the run, for the report
/// @param home directory of the launcher
public record BenchContext(
    RunOptions options,
    String command,
    Path home,
    ScratchDirectory scratch,
    Machine machine,
    Progress progress) {

  public QuietRounds quietRounds() {
    return new QuietRounds(progress, options.isQuick() ? 1 : 3);
  }
}
