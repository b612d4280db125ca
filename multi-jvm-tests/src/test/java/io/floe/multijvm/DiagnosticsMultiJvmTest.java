package io.floe.multijvm;

import static io.floe.multijvm.Eventually.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.floe.actors.node.FreePorts;
import io.floe.cli.process.NodeProcess;
import io.floe.http.rest.Json;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// JSON logs, log levels and the debug bundle, through the life of one cluster.
@Tag("full")
final class DiagnosticsMultiJvmTest {
  /// Part of every secret, and of the record.
  private static final String SECRET = "planted";

  @TempDir Path directory;
  @RegisterExtension final Nodes nodes = new Nodes();

  private final List<String> cluster = addresses();
  private final List<String> kafka = addresses();
  private final List<String> http = addresses();

  private static List<String> addresses() {
    return IntStream.range(0, 3).mapToObj(_ -> "127.0.0.1:" + FreePorts.next()).toList();
  }

  @Test
  void diagnosesAClusterThatStartsRunsAndLosesANode() throws Exception {
    Files.writeString(directory.resolve("key"), SECRET + "-cluster-key-of-enough-bytes");
    NodeProcess first = launch(1);
    bundlesANodeThatWaitsForItsSeeds();

    List<NodeProcess> all = List.of(first, launch(2), launch(3));
    for (NodeProcess node : all) {
      node.awaitReady(Nodes.READY_LIMIT);
    }
    changesALevelThroughAnotherNode(all.get(1));
    countsAFloodThatStops(first);
    Commands.floe("", "topic", "create", "orders", "-b", kafka.get(0)).ok();
    Commands.floe(SECRET + "-record\n", "produce", "orders", "-b", kafka.get(0)).ok();
    all.get(2).kill();
    bundlesWhatIsLeft();

    NodeProcess twin = launch(1);
    assertThat(twin.awaitExit(Nodes.READY_LIMIT)).isOne();
    assertThat(log(twin).getLast().get("level").asText()).isEqualTo("ERROR");
    assertThat(log(twin).getLast().get("message").asText()).contains("cannot listen");
    assertThat(first.terminate(Nodes.READY_LIMIT)).isZero();
    assertThat(log(first))
        .allMatch(line -> line.get("node").intValue() == 1)
        .anyMatch(line -> line.get("message").asText().contains("no library has a default"));
  }

  private void bundlesANodeThatWaitsForItsSeeds() throws Exception {
    eventually(() -> debug("log-level").ok());

    Map<String, String> files = bundle("starting.zip");

    assertThat(files.get("manifest.json")).contains("health.json", "starting");
    assertThat(files.get("nodes/1/threads.txt")).contains("StartCommand", "virtual");
    assertThat(files.get("nodes/1/metrics.txt")).contains("jvm_memory_used_bytes");
  }

  private void changesALevelThroughAnotherNode(NodeProcess second) throws Exception {
    eventually(() -> debug("log-level", "--node=2").ok());
    assertThat(debug("log-level", "io.floe.gateway", "debug", "--for=1s", "--node=2").ok().out())
        .containsPattern("io.floe.gateway +debug +20");
    eventually(
        () ->
            assertThat(log(second))
                .filteredOn(line -> line.get("message").asText().equals("log level changed"))
                .map(line -> line.at("/fields/level").asText())
                .containsExactly("DEBUG", "INFO"));
    assertThat(debug("log-level", "io.floe.gatway", "--reset").err()).contains("no logger");
  }

  private void countsAFloodThatStops(NodeProcess first) throws Exception {
    int port = Integer.parseInt(kafka.get(0).replaceFirst(".*:", ""));
    for (int i = 0; i < 30; i++) {
      try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
        // A request of two bytes, which is too short for a header.
        socket.getOutputStream().write(new byte[] {0, 0, 0, 2, 0, 0});
        socket.getInputStream().readAllBytes();
      }
    }
    eventually(
        () -> {
          List<JsonNode> closed =
              log(first).stream()
                  .filter(line -> line.get("message").asText().contains("connection closed"))
                  .toList();
          assertThat(closed).hasSizeLessThan(30);
          assertThat(closed.stream().mapToInt(line -> line.at("/fields/suppressed").asInt(1)).sum())
              .isEqualTo(30);
        });
  }

  private void bundlesWhatIsLeft() throws Exception {
    Map<String, String> files = bundle("degraded.zip");

    assertThat(files)
        .containsKeys("health.json", "cluster.json", "nodes.json", "features.json", "groups.json");
    assertThat(files.get("topics.json")).contains("orders");
    assertThat(files.get("manifest.json")).contains("nodes/3/");
    assertThat(files.get("nodes/2/metrics.txt")).contains("floe_build_info");
    assertThat(files.get("nodes/2/logs.json"))
        .contains("log level changed")
        .doesNotContain("system properties");
    assertThat(files.get("nodes/2/config.json")).contains("key-password", "node-2", "--data-dir");
    assertThat(files.get("nodes/2/process.json")).contains("-Dvendor.licence=(redacted)");
  }

  private NodeProcess launch(int id) {
    return nodes.launchWith(
        List.of(
            "--log-format=json",
            "--data-dir=" + directory.resolve("node-" + id),
            "--node-id=" + id,
            "--seeds=" + String.join(",", cluster),
            "--cluster=" + cluster.get(id - 1),
            "--kafka=" + kafka.get(id - 1),
            "--http=" + http.get(id - 1),
            "--set=floe.log.libraries=info",
            "--set=pekko.log-config-on-start=on",
            "--set=floe.log.repeats-max=2",
            "--set=floe.log.repeat-window=3s",
            "--set=floe.replication.authentication=hmac-sha256",
            "--set=floe.replication.key-file=" + directory.resolve("key"),
            "--set=pekko.remote.artery.ssl.config-ssl-engine.key-password=" + SECRET + "-password",
            "--set=pekko.unknown=" + SECRET + "-setting"),
        Map.of(
            "SOME_TOKEN",
            SECRET + "-variable",
            "FLOE_JAVA_OPTS",
            System.getenv().getOrDefault("FLOE_JAVA_OPTS", "") + " -Dvendor.licence=" + SECRET));
  }

  private Commands.Result debug(String... arguments) throws InterruptedException {
    List<String> line = new ArrayList<>(List.of("debug"));
    line.addAll(List.of(arguments));
    line.add("--http=" + http.get(0));
    return Commands.floe("", line.toArray(String[]::new));
  }

  /// The files of a new bundle, after a check that it is private and holds no secret.
  private Map<String, String> bundle(String name) throws Exception {
    Path file = directory.resolve(name);
    assertThat(debug("bundle", "--output=" + file).ok().err()).contains("missing ");
    assertThat(Files.getPosixFilePermissions(file))
        .isEqualTo(PosixFilePermissions.fromString("rw-------"));
    Map<String, String> files = new TreeMap<>();
    try (ZipInputStream zip = new ZipInputStream(Files.newInputStream(file))) {
      for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
        files.put(entry.getName().replaceFirst(".*?/", ""), new String(zip.readAllBytes(), UTF_8));
      }
    }
    files.forEach((path, text) -> assertThat(text).as(path).doesNotContain(SECRET));
    return files;
  }

  /// Fails on a complete line that is not JSON.
  private static List<JsonNode> log(NodeProcess node) throws IOException {
    String text = new String(Files.readAllBytes(node.log()), UTF_8);
    return text.substring(0, text.lastIndexOf('\n') + 1)
        .lines()
        .map(line -> Json.parse(line.getBytes(UTF_8)))
        .toList();
  }
}
