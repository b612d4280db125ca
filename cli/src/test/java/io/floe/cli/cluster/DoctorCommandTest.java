package io.floe.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.api.admin.ClusterHealth;
import io.floe.api.admin.ClusterHealth.Finding;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class DoctorCommandTest {
  private static final Finding LOWERED = finding("INFO", "FACTOR_LOWERED");

  private static Finding finding(String severity, String kind) {
    return new Finding(
        ClusterHealth.Severity.valueOf(severity), kind, List.of(), 0, List.of(), "what", "advice");
  }

  @Test
  void beginsWithWhatIsWrong() {
    Finding down = finding("WARN", "NODE_DOWN");
    ClusterHealth health =
        new ClusterHealth(List.of(finding("ERROR", "DISK_FULL"), down, down, LOWERED), List.of());

    assertThat(DoctorCommand.lines(health, false))
        .startsWith("NOT HEALTHY: 1 error, 2 warnings", "ERROR  what")
        .endsWith("no node is safe to stop now");
    assertThat(DoctorCommand.lines(new ClusterHealth(List.of(down), List.of()), false))
        .startsWith("NOT HEALTHY: 1 warning");
  }

  @Test
  void saysInTheVerdictThatLimitsRefusedRequests() {
    Finding limit = finding("INFO", "LIMIT_REACHED");

    assertThat(DoctorCommand.lines(new ClusterHealth(List.of(limit), List.of()), true))
        .startsWith("healthy: all is well, except for requests that limits refused", "INFO  what");
  }

  @Test
  void saysInTheVerdictThatTablesHaveWarnings() {
    var health = new ClusterHealth(List.of(finding("INFO", "TABLE_MAY_DIFFER")), List.of());

    assertThat(DoctorCommand.lines(health, true))
        .startsWith("healthy: all is well, except for tables that may differ from their sources");
  }

  @Test
  void saysInTheVerdictThatNodesDiffer() {
    List<Finding> notes =
        List.of(finding("INFO", "VOTERS_IN_ONE_RACK"), finding("INFO", "SETTINGS_DIFFER"));

    assertThat(DoctorCommand.lines(new ClusterHealth(notes, List.of()), false).getFirst())
        .endsWith("except for settings that differ between nodes and too many voters in one rack");
  }

  @Test
  void mentionsSlowNodesClocksAndAddressesOnceEach() {
    List<Finding> notes =
        Stream.of(
                "NODE_IMPAIRED",
                "CLOCK_OFF",
                "CLOCKS_DISAGREE",
                "LISTENER_SHARED",
                "ADDRESS_LOOPBACK")
            .map(kind -> finding("INFO", kind))
            .toList();

    assertThat(DoctorCommand.lines(new ClusterHealth(notes, List.of()), false).getFirst())
        .endsWith(
            "for a clock that is off and a slow node and addresses that clients may not reach");
  }

  @Test
  void mentionsALoweredReplicationFactorOnlyWithSeveralNodes() {
    ClusterHealth health = new ClusterHealth(List.of(LOWERED), List.of());

    assertThat(DoctorCommand.lines(health, false)).startsWith("healthy: all is well", "INFO  what");
    assertThat(DoctorCommand.lines(health, true))
        .hasSize(2)
        .startsWith("healthy: all is well")
        .last()
        .asString()
        .startsWith("single node: ");
  }
}
