package io.floe.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The decisions of the chart's preStop hook in the pod of node 3, with stand-ins for DNS and `floe
/// doctor`. [KubernetesUpgradeMultiJvmTest] runs it with the real ones.
final class PreStopHookTest {
  /// The hook's pauses end it with this code after the third.
  private static final int STILL_WAITS = 9;

  private static final String STAND_INS =
      """
      POD_NAME=floe-2
      getent() { local list=${2#floe-}; list=${list%%.*}; for n in ${!list}; do echo "10.0.0.$n STREAM"; done; }
      hostname() { echo 10.0.0.3; }
      timeout() { echo "$answer"; [[ -n $answer ]] || echo 'login failed' >&2; }
      sleep() { ((++pauses < 3)) || exit 9; }
      """;

  @TempDir Path dir;

  /// A finding is `KIND:NODES`. The last three columns before the result list the nodes in DNS.
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          healthy                   | 1,2,3 | ''                              | 1 2 3 | 1 2 3 | 1 2 | false
          a topic with one replica  | ''    | UNBALANCED:                     | 1 2 3 | 1 2 3 | 1 2 | false
          tables are stuck          | 1,2,3 | TABLE_STOPPED:1 TABLE_FAILING:2 | 1 2 3 | 1 2 3 | 1 2 | false
          a replica is down         | 2,3   | NODE_DOWN:1 UNDER_REPLICATED:1  | 2 3   | 2 3   | 2   | true
          a voter is down           | 13,33 | NODE_DOWN:1                     | 2 3   | 2 3   | 2   | true
          a repaired node is down   | 2,3,4 | NODE_DOWN:1                     | 2 3 4 | 2 3 4 | 2 4 | false
          another node lags         | 1     | LAGGING:1                       | 1 2 3 | 1 2 3 | 1 2 | true
          this node lags            | 3     | LAGGING:3                       | 1 2 3 | 1 2 3 | 1 2 | false
          both lag                  | ''    | LAGGING:1 LAGGING:3             | 1 2 3 | 1 2 3 | 1 2 | true
          another node is repaired  | 1,2,3 | UNDER_REPLICATED:               | 1 2 3 | 1 2 3 | 2 3 | true
          this node is repaired     | 1,2,3 | UNDER_REPLICATED:               | 1 2 3 | 1 2 3 | 1 2 | false
          this disk is full         | ''    | DISK_FULL:3 LAGGING:1           | 1 2 3 | 1 2 3 | 1 2 | false
          all pods are deleted      | ''    | NODE_DOWN:1 UNDER_REPLICATED:1  | 2 3   | 2 3   | ''  | false
          uninstalled               | ''    | NODE_DOWN:1 UNDER_REPLICATED:1  | ''    | ''    | ''  | false
          rolled back to 0.3.0      | ''    | NODE_DOWN:1 UNDER_REPLICATED:1  | 2 3   | ''    | ''  | true
          """)
  void waitsOnlyForOtherNodes(
      String name,
      String safeToStop,
      String findings,
      String headless,
      String pods,
      String ready,
      boolean waits)
      throws Exception {
    String report =
        Stream.of(findings.split(" ", -1))
            .filter(each -> !each.isEmpty())
            .map(each -> "{\"kind\":\"" + each.replace(":", "\",\"nodes\":[") + "]}")
            .collect(
                Collectors.joining(
                    ",", "{\"safeToStop\":[" + safeToStop + "],\"findings\":[", "]}"));

    assertThat(run(report, "headless='%s' pods='%s' ready='%s'".formatted(headless, pods, ready)))
        .as(name)
        .isEqualTo(waits ? STILL_WAITS : 0);
  }

  @Test
  void stopsAndSaysWhyIfTheDoctorKeepsFailing() throws Exception {
    assertThat(run("", "headless=3 pods=3 ready=2")).isZero();
    assertThat(dir.resolve("log")).content().contains("stopping unchecked", "login failed");
  }

  private int run(String report, String dns) throws IOException, InterruptedException {
    try (ServerSocket node = new ServerSocket(0, 10, InetAddress.ofLiteral("127.0.0.1"))) {
      String hook =
          Files.readString(HelmChart.DIRECTORY.resolve("hooks/pre-stop.sh"))
              .replace("/tmp/", dir + "/")
              .replace("/proc/1/fd/2", dir + "/log")
              .replace("/9092", "/" + node.getLocalPort());
      String script = "answer='" + report + "' " + dns + "\n" + STAND_INS + hook;
      return Commands.run("", List.of("bash", "-c", script, "pre-stop", "floe", "logs.svc"))
          .exitCode();
    }
  }
}
