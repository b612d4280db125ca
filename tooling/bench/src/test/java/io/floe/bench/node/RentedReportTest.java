package io.floe.bench.node;

import static io.floe.bench.node.ServerReport.FLOE;
import static io.floe.bench.node.ServerReport.KAFKA;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;
import static org.assertj.core.api.Assertions.within;

import io.floe.adminclient.LoadResult;
import io.floe.bench.report.Limit;
import io.floe.bench.report.Ratio;
import io.floe.multijvm.net.CappedLinks;
import io.floe.multijvm.net.LoopVolume.Counters;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.HdrHistogram.Histogram;
import org.junit.jupiter.api.Test;

final class RentedReportTest {
  private static final long MB = 1_000_000;

  private final RentedReport report = new RentedReport();

  /// 400,000 records of 1,000 bytes in 4 s.
  private static LoadedTarget.Step step(int syncSeconds, int compilingSeconds) {
    Histogram latencies = new Histogram(2);
    latencies.recordValue(1_000_000);
    return new LoadedTarget.Step(
        new LoadResult(4, 400_000, 400 * MB, latencies, Map.of()),
        new CpuTime(Duration.ofSeconds(2), Duration.ofSeconds(compilingSeconds)),
        Duration.ofSeconds(syncSeconds));
  }

  private static RentedMeter.Usage alone(int syncSeconds, double idlePercent, Counters... volumes) {
    return new RentedMeter.Usage(
        step(syncSeconds, 0), idlePercent, List.of(volumes), Optional.empty());
  }

  private static RentedMeter.Usage linked(int compilingSeconds, long bytesEachWay) {
    var counters = new CappedLinks.Counters(bytesEachWay, bytesEachWay, 0);
    return new RentedMeter.Usage(
        step(1, compilingSeconds),
        50,
        List.of(Counters.ZERO),
        Optional.of(
            new RentedMeter.Links(3, counters, Duration.ofMillis(1), Duration.ofSeconds(5))));
  }

  private double figure(String workload, String contender, String quantity) {
    return report.log.get(workload, contender, quantity).spread().median();
  }

  @Test
  void finalSyncCountsOnAVolumeAndEachVolumeHasItsOwnLimitOfWrites() {
    Counters busy = new Counters(8_000, 450 * MB, 0);
    report.add("usual", RentedReport.FLOE_JOURNAL, alone(0, 50, busy, busy));
    report.add("usual", FLOE, alone(0, 50, new Counters(16_000, 500 * MB, 0)));
    report.add("usual", KAFKA, alone(1, 50, busy));
    report.judge(List.of(ServerWorkload.JOURNAL, ServerWorkload.USUAL), false);

    assertThat(figure("usual", KAFKA, ServerReport.RATE)).isEqualTo(80_000);
    assertThat(figure("usual", RentedReport.FLOE_JOURNAL, RentedReport.VOLUME_BYTES))
        .isEqualTo(2.25);
    assertThat(report.ratios).extracting(Ratio::value).containsExactly(1.25, 1.25);
    assertThat(report.ratios).extracting(Ratio::target).containsExactly(0.95, 0.62);
    assertThat(report.limits)
        .extracting(Limit::subject, Limit::value, Limit::isMet)
        .containsExactly(
            tuple(RentedReport.FLOE_JOURNAL, 2_000.0, true),
            tuple(KAFKA, 72.0, false),
            tuple(FLOE, 4_000.0, false));
    assertThat(report.doubts()).isEmpty();
  }

  @Test
  void onAFullLinkRepeatsCountAndTheFinalSyncDoesNot() {
    report.add("link", FLOE, linked(0, 2_000 * MB));
    report.add("link", KAFKA, linked(0, 1_000 * MB));
    report.judge(List.of(ServerWorkload.LINK), true);

    assertThat(figure("link", KAFKA, ServerReport.RATE)).isEqualTo(100_000);
    assertThat(figure("link", KAFKA, RentedReport.LINK_BYTES)).isEqualTo(5);
    assertThat(report.ratios).extracting(Ratio::isMet).containsExactly(true, false);
  }

  @Test
  void linksOfARepairAreBusyForLongerThanItsConsumers() {
    RentedMeter.Usage consumers = linked(0, 75 * MB);
    report.add("repair", FLOE, new RepairLoad.Result(consumers, consumers.step().result()));

    assertThat(figure("repair", FLOE, RentedReport.LINK_USE_IN)).isCloseTo(100, within(0.01));
  }

  @Test
  void latencyHasATargetOnlyWithTheDelay() {
    report.add("latency", FLOE, linked(0, MB));
    report.add("latency", KAFKA, linked(0, MB));
    report.judge(List.of(ServerWorkload.LATENCY), false);
    report.judge(List.of(ServerWorkload.LATENCY), true);

    assertThat(report.ratios)
        .extracting(Ratio::direction)
        .containsExactly(Ratio.Direction.NONE, Ratio.Direction.AT_MOST);
    assertThat(report.limits)
        .extracting(Limit::subject, Limit::quantity)
        .containsOnly(tuple(KAFKA, RentedReport.IDLE));
  }

  @Test
  void saysWhenTheCapWasNotTheLimitOrALatencyIsCold() {
    report.add("bulk", FLOE, alone(0, 5, Counters.ZERO));
    report.add("bulk", KAFKA, alone(0, 50, new Counters(1, 1_000 * MB, 0)));
    report.add("link", KAFKA, linked(1, MB));
    report.add("latency", KAFKA, linked(1, MB));

    assertThat(report.doubts())
        .containsExactly(
            "bulk, Floe, synced: the cores were only 5 % idle, so they may have been the limit",
            "bulk, Kafka, not synced: a volume took 200 % of its cap, so the cap did not hold",
            "latency, Kafka, not synced: JIT took 50 % of the CPU, so the latencies are only indicative");
  }
}
