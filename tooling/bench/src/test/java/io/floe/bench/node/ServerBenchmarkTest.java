package io.floe.bench.node;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.floe.bench.command.BenchMain;
import io.floe.cli.process.Launcher;
import io.floe.multijvm.net.Network;
import io.floe.multijvm.net.Networks;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `floe bench server` in a process of its own, with real servers. No figure is judged.
@Tag("full")
final class ServerBenchmarkTest {
  @TempDir Path directory;

  private record Ended(long pid, int exitCode, String output) {}

  private Ended bench(String arguments) throws IOException, InterruptedException {
    List<String> command =
        new ArrayList<>(
            List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "@" + Launcher.home().resolve("config/jvm.options"),
                "-cp",
                ClassPaths.own(),
                BenchMain.class.getName(),
                "server",
                "--dir=" + directory,
                "--json=" + directory.resolve("report.json")));
    command.addAll(List.of(arguments.split(" ", -1)));
    Path output = directory.resolve("output");
    ProcessBuilder builder =
        new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(output.toFile());
    builder.environment().put("FLOE_HOME", Launcher.home().toString());
    builder.environment().put("FLOE_NO_BUILD", "1");
    Process process = builder.start();
    try {
      return new Ended(process.pid(), process.waitFor(), Files.readString(output));
    } finally {
      process.destroy();
    }
  }

  @Test
  void clusterRunsOnEthernetWithLossAndEncryptionAndLeavesNoNamespace() throws Exception {
    try (Network network = Networks.open()) {
      Assumptions.assumeTrue(network.canDrop(), network.describe());
    }
    Ended run = bench("--nodes 3 --quick --rounds 1 --only loss,delay,encrypted");

    assertThat(run.exitCode()).as(run.output()).isZero();
    assertThat(run.output())
        .contains("\n  network: a namespace for each node, MTU 1500")
        .containsPattern("\n  delay: (skipped, because|bulk with 1 ms)");
    Map<String, Double> medians = new HashMap<>();
    for (JsonNode series :
        new ObjectMapper().readTree(directory.resolve("report.json").toFile()).path("series")) {
      medians.put(
          String.join(
              ", ",
              Stream.of("workload", "contender", "quantity")
                  .map(name -> series.path(name).asText())
                  .toList()),
          series.at("/spread/median").asDouble());
    }
    for (String system : List.of(ServerReport.FLOE, ServerReport.KAFKA)) {
      assertThat(medians.get("loss, " + system + ", records/s")).isPositive();
      assertThat(medians).containsKey("loss, " + system + ", % of packets dropped");
      assertThat(medians.get("encrypted, " + system + ", records/s")).isPositive();
    }
    try (Stream<Path> namespaces = Files.list(Path.of("/run/netns"))) {
      assertThat(namespaces).noneMatch(each -> each.toString().contains("-" + run.pid() + "-"));
    }
  }

  @Test
  void refusesWhatItCannotMeasure() throws Exception {
    Ended alone = bench("--only encrypted");
    assertThat(alone.exitCode()).isEqualTo(1);
    assertThat(alone.output()).contains("--only encrypted: needs --nodes 2 or more");
    assertThat(bench("--warm-up=-1").output()).contains("--warm-up -1: must not be negative");
  }
}
