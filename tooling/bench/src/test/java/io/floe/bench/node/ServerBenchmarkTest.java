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
    Map<String, Double> medians = medians();
    for (String system : List.of(ServerReport.FLOE, ServerReport.KAFKA)) {
      assertThat(medians.get("loss, " + system + ", records/s")).isPositive();
      assertThat(medians).containsKey("loss, " + system + ", % of packets dropped");
      assertThat(medians.get("encrypted, " + system + ", records/s")).isPositive();
    }
    assertNothingIsLeft(run);
  }

  private Map<String, Double> medians() throws IOException {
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
    return medians;
  }

  private static void assertNothingIsLeft(Ended run) throws IOException {
    // A namespace is a mount too.
    assertThat(Path.of("/proc/mounts"))
        .content()
        .doesNotContain("/" + run.pid() + "-", "/floe-" + run.pid() + "-");
  }

  private Ended rented(String arguments) throws IOException, InterruptedException {
    Assumptions.assumeTrue(Files.isWritable(Path.of("/dev/loop-control")), "needs loop devices");
    Ended run = bench("--rented --quick --rounds 1 " + arguments);
    assertThat(run.exitCode()).as(run.output()).isZero();
    assertThat(run.output()).contains(", ext4 with a journal\n").doesNotContain("UNSUPPORTED");
    assertNothingIsLeft(run);
    return run;
  }

  @Test
  void rentedNodeWritesEachByteToItsOwnVolumes() throws Exception {
    Ended run = rented("--only bulk,journal,written");

    assertThat(run.output()).contains(RentedReport.FLOE_JOURNAL + " ÷ " + ServerReport.KAFKA);
    Map<String, Double> medians = medians();
    for (String row :
        List.of(
            "bulk, " + ServerReport.FLOE,
            "bulk, " + ServerReport.KAFKA,
            "usual, " + RentedReport.FLOE_JOURNAL)) {
      assertThat(medians.get(row + ", " + RentedReport.VOLUME_BYTES)).as(row).isGreaterThan(0.9);
    }
    assertThat(medians.get("usual, " + RentedReport.FLOE_WRITTEN + ", records/s")).isPositive();
  }

  @Test
  void rentedClusterRunsOnCappedAndDelayedLinks() throws Exception {
    Ended run = rented("--nodes 3");

    assertThat(run.output()).contains("adds 1 ms between nodes, and an idle round trip took");
    Map<String, Double> medians = medians();
    for (String system : List.of(ServerReport.FLOE, ServerReport.KAFKA)) {
      // A byte enters the leader, and leaves it for at least one follower.
      assertThat(medians.get("link, " + system + ", " + RentedReport.LINK_BYTES)).isGreaterThan(3);
      assertThat(medians.get("latency, " + system + ", " + RentedReport.ROUND_TRIP))
          .isGreaterThan(1);
      assertThat(medians.get("repair, " + system + ", records/s")).isPositive();
    }
  }

  @Test
  void refusesWhatItCannotMeasure() throws Exception {
    Ended alone = bench("--only encrypted");
    assertThat(alone.exitCode()).isEqualTo(1);
    assertThat(alone.output()).contains("--only encrypted: needs --nodes 2 or more");
    assertThat(bench("--warm-up=-1").output()).contains("--warm-up -1: must not be negative");
    assertThat(bench("--only usual").output()).contains("--only usual: needs --rented");
    assertThat(bench("--rented --only link").output())
        .contains("--only link: --rented with --nodes 1 has only bulk, usual,");
  }
}
