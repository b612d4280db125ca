package io.floe.bench.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.bench.report.Ratio;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ServerReportTest {
  private static final String CPU = "server CPU µs a record";
  private static final List<ServerWorkload> WORKLOADS =
      List.of(
          ServerWorkload.BULK, ServerWorkload.SMALL, ServerWorkload.LOSS, ServerWorkload.ENCRYPTED);

  /// The targets of a run in which Floe has 1.3 times Kafka's rate and CPU time.
  private static List<String> targets(int nodes, boolean isEthernet) {
    ServerReport report = new ServerReport(nodes, isEthernet);
    for (String workload :
        List.of("bulk", "small", "loss", "encrypted", ServerReport.READ, ServerReport.READ_AGAIN)) {
      for (String quantity : List.of(ServerReport.RATE, CPU)) {
        report.log.add(workload, ServerReport.FLOE, quantity, 130);
        report.log.add(workload, ServerReport.KAFKA, quantity, 100);
      }
    }
    report.log.add("bulk", ServerReport.DEVICE, ServerReport.RATE, 200);
    report.log.add("bulk", ServerReport.KAFKA_SYNCED, ServerReport.RATE, 50);
    report.log.add("small", ServerReport.KAFKA_SYNCED, ServerReport.RATE, 50);
    return report.ratios(WORKLOADS, List.of()).stream()
        .filter(ratio -> ratio.direction() != Ratio.Direction.NONE)
        .map(
            ratio ->
                "%s, %s: %s %s"
                    .formatted(
                        ratio.workload(),
                        ratio.quantity(),
                        ratio.target(),
                        ratio.isMet() ? "met" : "missed"))
        .toList();
  }

  @Test
  void clusterOnEthernetHasTargetsForRatesAndCpu() {
    assertThat(targets(3, true))
        .containsExactly(
            "bulk, records/s: 1.3 met",
            "bulk, " + CPU + ": 1.0 missed",
            "small, records/s: 1.5 missed",
            "encrypted, records/s: 1.0 met",
            "catch-up read, records/s: 1.0 met",
            "second read, records/s: 1.0 met");
  }

  @Test
  void clusterOnLoopbackMeetsNoTarget() {
    assertThat(targets(3, false)).isEmpty();
  }
}
