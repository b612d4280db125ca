package io.floe.multijvm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.floe.actors.node.FreePorts;
import io.floe.actors.node.HostPort;
import io.floe.cli.http.ApiClient;
import io.floe.cli.output.CommandFailure;
import io.floe.cli.process.Launcher;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// A Prometheus server on loopback, with the shipped configuration and rules at a faster pace.
final class Prometheus implements AutoCloseable {
  static final Path SHIPPED = Launcher.home().resolve("config/monitoring");

  /// Where `./floe test --full` unpacks the package.
  private static final Path INSTALLED = Launcher.home().resolve("target/prometheus/usr/bin");

  private final Process process;
  private final Path log;
  private final ApiClient client;

  Prometheus(Path directory, List<String> targets) throws IOException {
    Path config = directory.resolve("prometheus.yml");
    String sample = Files.readString(SHIPPED.resolve("prometheus.yml"));
    assertThat(sample).as("the address to replace").contains("127.0.0.1:9640");
    Files.writeString(
        config,
        sample.replace("127.0.0.1:9640", String.join("\", \"", targets)).replace("15s", "2s"));
    Files.writeString(
        directory.resolve("alerts.yml"),
        Files.readString(SHIPPED.resolve("alerts.yml")).replace("for: 1m\n", "for: 2s\n"));
    HostPort address = new HostPort("127.0.0.1", FreePorts.next());
    client = new ApiClient(address);
    log = directory.resolve("prometheus.log");
    process =
        new ProcessBuilder(
                program("prometheus"),
                "--config.file=" + config,
                "--storage.tsdb.path=" + directory.resolve("tsdb"),
                "--web.listen-address=" + address)
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
  }

  /// Skips the calling test unless Prometheus is installed.
  static void assumeInstalled() throws InterruptedException {
    boolean isInstalled =
        Files.isExecutable(INSTALLED.resolve("promtool"))
            || Commands.shell("command -v prometheus && command -v promtool").exitCode() == 0;
    if (!isInstalled) {
      System.out.println("SKIPPED the alert rules and dashboard: install prometheus and promtool");
    }
    assumeTrue(isInstalled, "prometheus is not installed");
  }

  static Commands.Result promtool(String input, String... arguments) throws InterruptedException {
    List<String> command = new ArrayList<>(List.of(program("promtool")));
    command.addAll(List.of(arguments));
    return Commands.run(input, command);
  }

  private static String program(String name) {
    Path installed = INSTALLED.resolve(name);
    return Files.isExecutable(installed) ? installed.toString() : name;
  }

  /// The samples of an instant query.
  List<JsonNode> query(String expression) throws IOException {
    return get("/api/v1/query?query=" + ApiClient.encode(expression))
        .get("result")
        .valueStream()
        .toList();
  }

  /// The state of every rule, with its alerts.
  List<JsonNode> rules() throws IOException {
    return get("/api/v1/rules").at("/groups/0/rules").valueStream().toList();
  }

  private JsonNode get(String target) throws IOException {
    if (!process.isAlive()) {
      throw new IOException("Prometheus has ended:\n" + Files.readString(log));
    }
    try {
      return client.get(target).get("data");
    } catch (CommandFailure failure) {
      throw new AssertionError(target, failure);
    }
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}
