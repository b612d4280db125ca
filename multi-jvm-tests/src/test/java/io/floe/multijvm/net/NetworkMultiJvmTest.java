package io.floe.multijvm.net;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/// The instruments themselves: packets are lost in the direction that was asked for, are counted,
/// and nothing is left behind.
final class NetworkMultiJvmTest {
  @BeforeAll
  static void requireNamespaces() throws IOException {
    try (Network network = Networks.open()) {
      if (!network.canDrop()) {
        System.out.println("SKIPPED NetworkMultiJvmTest: " + network.describe());
        Assumptions.abort(network.describe());
      }
    }
  }

  /// Sends datagrams without wanting an answer: only one direction carries anything.
  private static void send(Network network, int from, int to) throws IOException {
    List<String> command = new ArrayList<>(network.enter(from));
    command.addAll(
        List.of(
            "bash",
            "-c",
            "for i in 1 2 3; do echo x >/dev/udp/" + network.address(to) + "/9; done || true"));
    Programs.run(command.toArray(String[]::new));
  }

  @Test
  void losesAndCountsOneDirectionOnly() throws IOException {
    try (Network network = Networks.open()) {
      network.address(1);
      network.address(2);
      send(network, 1, 2);
      network.drop(1, 2);
      assertThat(network.lost(1, 2)).as("what came before").isZero();
      send(network, 2, 1);
      // Node 1 refuses with ICMP, which is lost on its way to node 2 as everything is.
      long refusals = network.lost(1, 2);
      send(network, 1, 2);
      assertThat(network.lost(1, 2)).isGreaterThanOrEqualTo(refusals + 3);
      assertThat(network.lost(2, 1)).isZero();
      network.heal();
      assertThat(network.lost(1, 2)).isZero();
      network.drop(1, 2);
      assertThat(network.lost(1, 2)).as("a new rule counts from zero").isZero();
    }
  }

  @Test
  void whatAKilledRunLeftIsEndedByTheNext() throws Exception {
    Process dead =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                Abandoned.class.getName())
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    Path namespace;
    long pid;
    try (var out = dead.inputReader(StandardCharsets.UTF_8)) {
      String[] left = String.valueOf(out.readLine()).split(" ", -1);
      namespace = Path.of("/run/netns", left[0]);
      pid = Long.parseLong(left[1]);
      // Before the kill, because any other run that starts after it cleans up as well.
      assertThat(namespace).exists();
      assertThat(isAlive(pid)).isTrue();
    } finally {
      dead.destroyForcibly();
      dead.waitFor();
    }

    RunRegistry.endDeadRuns();
    assertThat(namespace).doesNotExist();
    assertThat(isAlive(pid)).isFalse();
  }

  private static boolean isAlive(long pid) {
    Path stat = Path.of("/proc", Long.toString(pid), "stat");
    try {
      // Nobody may have reaped it yet.
      return !Files.readString(stat).contains(") Z ");
    } catch (IOException gone) {
      return false;
    }
  }

  /// A run that is killed in its middle.
  static final class Abandoned {
    private Abandoned() {}

    public static void main(String[] arguments) throws Exception {
      Network network = Networks.open();
      List<String> command = new ArrayList<>(network.enter(1));
      command.addAll(List.of("sleep", "1000"));
      Process sleeper = new ProcessBuilder(command).start();
      RunRegistry.current().started(sleeper.pid());
      String namespace =
          Path.of(command.get(1).substring("--net=".length())).getFileName().toString();
      System.out.println(namespace + " " + sleeper.pid());
      Thread.sleep(60_000);
    }
  }
}
