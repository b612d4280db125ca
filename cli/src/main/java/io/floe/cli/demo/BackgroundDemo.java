package io.floe.cli.demo;

import io.floe.cli.output.ExitCodes;
import io.floe.cli.output.StandardOutput;
import io.floe.cli.output.Terminal;
import io.floe.cli.process.Launcher;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;

/// Runs the demo in a child process that outlives the command, so that `floe demo --keep` returns
/// to its caller. The command copies the child's output until the child closes it.
final class BackgroundDemo {
  static final String CONSOLE_LINE = "Console: ";

  private BackgroundDemo() {}

  /// Returns the exit code of the command once the child has detached or ended.
  static int run(List<String> options) throws IOException, InterruptedException {
    ProcessBuilder builder =
        new ProcessBuilder(
            Stream.concat(Stream.of(Launcher.find().toString(), "demo"), options.stream())
                .toList());
    builder.redirectInput(new File("/dev/null"));
    builder.environment().put("FLOE_NO_BUILD", "1");
    builder.environment().putIfAbsent("FLOE_JAVA_HOME", System.getProperty("java.home"));
    Process child = builder.start();
    // An interrupted command leaves no cluster behind.
    Thread stop = new Thread(child.toHandle()::destroy, "floe-demo-stop");
    Runtime.getRuntime().addShutdownHook(stop);
    Thread errors =
        Thread.ofPlatform()
            .daemon()
            .start(
                () ->
                    child
                        .errorReader(StandardCharsets.UTF_8)
                        .lines()
                        .forEach(Terminal.standardError()::say));
    boolean isRunning = false;
    try (BufferedReader lines = child.inputReader(StandardCharsets.UTF_8);
        StandardOutput out = StandardOutput.open()) {
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        if (line.startsWith(CONSOLE_LINE)) {
          isRunning = true;
          errors.join();
        }
        out.line(line);
        out.flush();
      }
    }
    errors.join();
    if (!isRunning) {
      return child.waitFor();
    }
    Runtime.getRuntime().removeShutdownHook(stop);
    return ExitCodes.OK;
  }

  /// Lets the command return. The child calls this after its last line.
  static void detach() {
    System.err.close();
    System.out.close();
  }
}
