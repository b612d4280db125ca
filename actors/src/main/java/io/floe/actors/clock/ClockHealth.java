package io.floe.actors.clock;

import static io.floe.consensus.clock.ClockAgreement.TOLERANCE_MILLIS;

import io.floe.api.admin.ClusterHealth.Finding;
import io.floe.api.admin.ClusterHealth.Severity;
import io.floe.api.health.FindingSource;
import io.floe.api.metrics.Metric;
import io.floe.api.metrics.MetricSink;
import io.floe.api.metrics.MetricSource;
import io.floe.consensus.clock.ClockView;
import io.floe.model.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The findings, log lines and metric about the clocks.
///
/// A node reports that its own clock is off, so the health report's "on node 3" names that node.
/// Where no majority says which clock is wrong, the finding names both.
///
/// Thread-safety: any thread, and one at a time for [#logChanges].
public final class ClockHealth implements FindingSource, MetricSource {
  private static final Logger LOG = LoggerFactory.getLogger(ClockHealth.class);

  /// The nodes of a cluster do not start at the same moment.
  static final long UNKNOWN_MILLIS_MAX = 30_000;

  /// A smaller error harms no release, so it leaves the doctor's exit code as it is.
  private static final long HARMLESS_MILLIS_MAX = 60_000;

  private final NodeClock clock;
  private Set<String> loggedKinds = Set.of();

  public ClockHealth(NodeClock clock) {
    this.clock = clock;
  }

  @Override
  public List<Finding> findings() {
    ClockView view = clock.view();
    List<Finding> findings = new ArrayList<>();
    if (view.isKnown()) {
      compare(view, findings);
    } else if (clock.unknownMillis() >= UNKNOWN_MILLIS_MAX) {
      findings.add(
          finding(
              Severity.WARN,
              "CLOCK_UNCONFIRMED",
              "too few nodes tell their time, so nothing expires by age and compaction, tables and"
                  + " restore points wait",
              "start "
                  + names(view.silent())
                  + ", or repair the replication network; a node that is down stops counting after"
                  + " 10 minutes if the metadata quorum works"));
    }
    long jumpMillis = view.own().wallOffset() - view.own().formerOffset();
    if (jumpMillis != 0 && clock.now().isDoubted()) {
      findings.add(
          finding(
              Severity.INFO,
              "CLOCK_JUMPED",
              "the clock has jumped "
                  + (jumpMillis > 0 ? "forward" : "back")
                  + " by "
                  + span(jumpMillis),
              "if the new time is wrong, correct it now: it is believed once it has been steady for"
                  + " 10 minutes"));
    }
    return findings;
  }

  private static void compare(ClockView view, List<Finding> findings) {
    long own = view.own().wallOffset();
    long lower = view.lower().wallOffset();
    long upper = view.upper().wallOffset();
    long offMillis = own - Math.clamp(own, lower, upper);
    if (Math.abs(offMillis) > TOLERANCE_MILLIS) {
      findings.add(
          finding(
              severity(offMillis),
              "CLOCK_OFF",
              "the clock is "
                  + span(offMillis)
                  + (offMillis > 0 ? " ahead of" : " behind")
                  + " the cluster's time",
              "correct the clock and check the host's time service; meanwhile the node dates and"
                  + " expires records by the cluster's time"));
    }
    if (upper - lower > TOLERANCE_MILLIS) {
      findings.add(
          finding(
              severity(upper - lower),
              "CLOCKS_DISAGREE",
              "no majority of the clocks agrees: node %s is %s ahead of node %s, as measured"
                  .formatted(view.upper().node(), span(upper - lower), view.lower().node()),
              "correct the clock that is wrong; meanwhile records expire by the earlier clock and"
                  + " are dated by the later one, and compaction and tables wait if the difference"
                  + " exceeds a minute"));
    }
    if (!view.isMajorityOfAll()) {
      findings.add(
          finding(
              Severity.INFO,
              "CLOCK_UNCHECKED",
              "the clock is not compared with those of a majority of nodes",
              "start, upgrade or remove "
                  + names(view.leftOut())
                  + "; until then a wrong clock can delete records early"));
    }
  }

  private static Severity severity(long errorMillis) {
    return Math.abs(errorMillis) > HARMLESS_MILLIS_MAX ? Severity.WARN : Severity.INFO;
  }

  /// Logs each kind of finding when it appears, and when it ends.
  void logChanges() {
    List<Finding> findings = findings();
    Set<String> kinds = findings.stream().map(Finding::kind).collect(Collectors.toSet());
    for (Finding finding : findings) {
      if (!loggedKinds.contains(finding.kind())) {
        (finding.severity() == Severity.WARN ? LOG.atWarn() : LOG.atInfo())
            .addKeyValue("finding", finding.kind())
            .addKeyValue("cause", finding.what())
            .log("a clock needs attention");
      }
    }
    for (String kind : loggedKinds) {
      if (!kinds.contains(kind)) {
        LOG.atInfo().addKeyValue("finding", kind).log("a finding about the clocks has ended");
      }
    }
    loggedKinds = kinds;
  }

  @Override
  public void collect(MetricSink sink) {
    ClockView view = clock.view();
    if (view.isKnown()) {
      sink.value(Metric.CLOCK_OFFSET_SECONDS, view.ownOffsetMillis() / 1e3);
    }
  }

  private static Finding finding(Severity severity, String kind, String what, String advice) {
    return new Finding(severity, kind, List.of(), 0, List.of(), what, advice);
  }

  private static String names(List<NodeId> nodes) {
    return nodes.stream()
        .map(NodeId::toString)
        .collect(Collectors.joining(", ", nodes.size() == 1 ? "node " : "nodes ", ""));
  }

  /// Rounded, so that nodes which measure the same difference report the same finding.
  private static String span(long millis) {
    long seconds = Math.round(Math.abs(millis) / 1e3);
    if (seconds < 120) {
      return seconds + " seconds";
    }
    if (seconds < 2 * 3_600) {
      return Math.round(seconds / 60.0) + " minutes";
    }
    return seconds < 2 * 86_400
        ? Math.round(seconds / 3_600.0) + " hours"
        : Math.round(seconds / 86_400.0) + " days";
  }
}
