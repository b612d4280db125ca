package io.floe.cli;

import io.floe.testsupport.PackagedProgram;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// A finished run of the `floe` command. It gets a JVM of its own, because commands write to the
/// file descriptor of standard output.
public record CommandRun(int exitCode, String out, String err) {
  /// Runs the command to its end.
  ///
  /// @param directory takes the files with the output
  public static CommandRun of(Path directory, String... arguments)
      throws IOException, InterruptedException {
    return withInput("", directory, arguments);
  }

  /// As [#of], with this text as standard input.
  public static CommandRun withInput(String input, Path directory, String... arguments)
      throws IOException, InterruptedException {
    List<String> command =
        new ArrayList<>(
            List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-Dstderr.encoding=UTF-8"));
    command.addAll(PackagedProgram.clientOptions());
    command.add(Floe.class.getName());
    command.addAll(List.of(arguments));
    Path out = Files.createTempFile(directory, "out", null);
    Path err = Files.createTempFile(directory, "err", null);
    ProcessBuilder builder =
        new ProcessBuilder(command).redirectOutput(out.toFile()).redirectError(err.toFile());
    builder.redirectInput(
        Files.writeString(Files.createTempFile(directory, "in", null), input).toFile());
    Process process = builder.start();
    try {
      return new CommandRun(process.waitFor(), Files.readString(out), Files.readString(err));
    } finally {
      process.destroyForcibly();
    }
  }
}
