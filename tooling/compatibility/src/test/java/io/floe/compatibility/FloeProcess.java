package io.floe.compatibility;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.floe.testsupport.PackagedProgram;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import org.jspecify.annotations.Nullable;

/// A child JVM with this JVM's class path, usually running the `floe` command.
final class FloeProcess implements AutoCloseable {
  static final String MAIN = "io.floe.cli.Floe";
  private static final String READY = "READY ";

  private JsonNode ready;

  private final Process process;
  private final Path errors;
  private final BufferedReader output;

  private FloeProcess(Process process, Path errors) {
    this.process = process;
    this.errors = errors;
    this.output = process.inputReader(StandardCharsets.UTF_8);
  }

  static FloeProcess floe(List<String> arguments) throws IOException {
    return start(MAIN, arguments, Map.of());
  }

  /// Runs a `floe` command that must succeed, and returns its standard output.
  static List<String> run(List<String> arguments) throws Exception {
    try (FloeProcess process = floe(arguments)) {
      List<String> output = process.readLines();
      if (process.awaitExit() != 0) {
        throw new AssertionError("floe " + arguments + " failed:\n" + process.errors());
      }
      return output;
    }
  }

  static FloeProcess start(String main, List<String> arguments, Map<String, String> environment)
      throws IOException {
    List<String> command =
        new ArrayList<>(
            List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "@" + Release.CHECKOUT.resolve("config/jvm.options"),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-Dfloe.root=" + Release.CHECKOUT));
    command.addAll(PackagedProgram.nodeOptions());
    command.add(main);
    command.addAll(arguments);
    Path errors = Files.createTempFile("floe-compatibility", ".err");
    ProcessBuilder builder = new ProcessBuilder(command).redirectError(errors.toFile());
    builder.environment().putAll(environment);
    return new FloeProcess(builder.start(), errors);
  }

  /// Waits for the first line of `floe start` and returns its JSON object.
  JsonNode awaitReady() throws Exception {
    if (ready == null) {
      ready = readReady();
    }
    return ready;
  }

  private JsonNode readReady() throws Exception {
    String line = readLine();
    if (line == null || !line.startsWith(READY)) {
      throw new AssertionError("expected a READY line but got " + line + "\n" + errors());
    }
    return new ObjectMapper().readTree(line.substring(READY.length()));
  }

  /// The next line of standard output, or null at its end.
  @Nullable String readLine() throws Exception {
    FutureTask<String> line = new FutureTask<>(output::readLine);
    Thread.ofPlatform().daemon().start(line);
    return Await.result(line);
  }

  /// The rest of standard output.
  List<String> readLines() throws Exception {
    List<String> lines = new ArrayList<>();
    for (String line = readLine(); line != null; line = readLine()) {
      lines.add(line);
    }
    return lines;
  }

  Writer input() {
    return process.outputWriter(StandardCharsets.UTF_8);
  }

  void closeOutput() throws IOException {
    output.close();
  }

  String errors() throws IOException {
    return new String(Files.readAllBytes(errors), StandardCharsets.UTF_8);
  }

  /// Sends SIGTERM.
  void terminate() {
    process.toHandle().destroy();
  }

  /// Sends SIGKILL.
  void kill() {
    process.toHandle().destroyForcibly();
  }

  int awaitExit() throws Exception {
    return Await.result(process.onExit()).exitValue();
  }

  @Override
  public void close() throws IOException {
    process.descendants().forEach(ProcessHandle::destroyForcibly);
    process.destroyForcibly().onExit().join();
    Files.deleteIfExists(errors);
  }
}
