package io.floe.multijvm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.floe.cli.process.Launcher;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// Runs `docker/try-kubernetes`.
final class TryKubernetes {
  private static final int UNSUITABLE_MACHINE = 77;

  private TryKubernetes() {}

  /// Runs scenarios, and returns the lines of the report. Skips the test on a machine that cannot.
  static List<String> run(String... scenarios) throws InterruptedException {
    // SIGTERM lets it remove its cluster.
    List<String> command = new ArrayList<>(List.of("timeout", "--foreground", "25m"));
    command.add(Launcher.home().resolve("docker/try-kubernetes").toString());
    command.addAll(List.of(scenarios));
    Commands.Result result = Commands.run("", command, Duration.ofMinutes(27));
    assumeTrue(result.exitCode() != UNSUITABLE_MACHINE, result.err());
    List<String> report = result.ok().lines();
    report.forEach(line -> System.out.println("RESULT " + line));
    assertThat(report).allMatch(line -> line.contains("records checked"));
    return report;
  }
}
