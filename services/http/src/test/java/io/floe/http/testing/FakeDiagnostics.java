package io.floe.http.testing;

import io.floe.api.Caller;
import io.floe.http.diagnostics.Diagnostics;
import io.floe.http.diagnostics.Level;
import io.floe.http.diagnostics.LogLevel;
import io.floe.http.diagnostics.LogLine;
import io.floe.http.diagnostics.NodeSetting;
import io.floe.http.diagnostics.ProcessFacts;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/// Stands in for the process of `floe start`. It has one logger, `io.floe`.
public final class FakeDiagnostics implements Diagnostics {
  /// The node whose thread dump is larger than a message between nodes.
  public static final int NODE_WITH_HUGE_DUMP = 3;

  private static final LogLevel INITIAL = new LogLevel("io.floe", Level.INFO, false, null);

  private final int nodeId;
  private volatile LogLevel level = INITIAL;

  public FakeDiagnostics(int nodeId) {
    this.nodeId = nodeId;
  }

  @Override
  public Integer nodeId() {
    return nodeId;
  }

  @Override
  public List<LogLevel> logLevels() {
    return List.of(level);
  }

  /// The clock is always at 0.
  @Override
  public LogLevel setLogLevel(Caller caller, String logger, Level to, Duration duration) {
    return change(
        logger, new LogLevel(logger, to, true, duration == null ? null : duration.toMillis()));
  }

  @Override
  public LogLevel resetLogLevel(Caller caller, String logger) {
    return change(logger, INITIAL);
  }

  private LogLevel change(String logger, LogLevel to) {
    if (!logger.equals(INITIAL.logger())) {
      return null;
    }
    level = to;
    return to;
  }

  @Override
  public List<LogLine> recentLogLines() {
    return List.of(
        new LogLine(9, 1, Level.INFO, "io.floe", "main", "first", null, Map.of()),
        new LogLine(10, 2, Level.WARN, "io.floe", "main", "second", "trace", Map.of("peer", "1")));
  }

  @Override
  public List<NodeSetting> settings() {
    return List.of(
        new NodeSetting("floe.node.id", "" + nodeId, false, "option", "--node-id", true),
        new NodeSetting("pekko.password", null, true, "file", "floe.conf:1", true));
  }

  @Override
  public ProcessFacts process() {
    return new ProcessFacts(nodeId, "1", "25", 1, 0, 1, List.of("-Xmx1g"), Map.of("os", "Linux"));
  }

  @Override
  public String threadDump() {
    return nodeId == NODE_WITH_HUGE_DUMP ? "x".repeat(18 << 20) : "threads of node " + nodeId;
  }
}
