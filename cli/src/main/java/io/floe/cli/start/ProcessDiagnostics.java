package io.floe.cli.start;

import io.floe.api.Caller;
import io.floe.cli.config.NodeConfiguration;
import io.floe.cli.logging.NodeLogging;
import io.floe.http.diagnostics.Diagnostics;
import io.floe.http.diagnostics.Level;
import io.floe.http.diagnostics.LogLevel;
import io.floe.http.diagnostics.LogLine;
import io.floe.http.diagnostics.NodeSetting;
import io.floe.http.diagnostics.ProcessFacts;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// What the admin API shows of the process of `floe start`.
final class ProcessDiagnostics implements Diagnostics {
  private final NodeConfiguration configuration;
  private final NodeLogging logging;

  ProcessDiagnostics(NodeConfiguration configuration, NodeLogging logging) {
    this.configuration = configuration;
    this.logging = logging;
  }

  @Override
  public @Nullable Integer nodeId() {
    return logging.nodeId();
  }

  @Override
  public List<LogLevel> logLevels() {
    return logging.levels().list();
  }

  @Override
  public @Nullable LogLevel setLogLevel(
      Caller caller, String logger, Level level, @Nullable Duration duration) {
    return logging.levels().set(logger, level.name(), duration, "set by " + caller.principal());
  }

  @Override
  public @Nullable LogLevel resetLogLevel(Caller caller, String logger) {
    return logging.levels().reset(logger, "reset by " + caller.principal());
  }

  @Override
  public List<LogLine> recentLogLines() {
    return logging.recentLines();
  }

  @Override
  public List<NodeSetting> settings() {
    return configuration.redactedSettings();
  }

  @Override
  public ProcessFacts process() {
    return new ProcessFacts(
        nodeId(),
        Objects.requireNonNullElse(
            getClass().getPackage().getImplementationVersion(), "(not packaged)"),
        Runtime.version().toString(),
        ProcessHandle.current().pid(),
        ManagementFactory.getRuntimeMXBean().getStartTime(),
        System.currentTimeMillis(),
        configuration.secrets().jvmArguments(),
        SystemFacts.read(configuration.server().dataDir()));
  }

  /// One at a time, because a dump of many threads is large.
  @Override
  public synchronized String threadDump() {
    return ThreadDump.take(
        List.of(Path.of(System.getProperty("java.io.tmpdir")), Path.of("/dev/shm")));
  }
}
