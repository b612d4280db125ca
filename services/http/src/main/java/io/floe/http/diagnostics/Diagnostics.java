package io.floe.http.diagnostics;

import io.floe.api.Caller;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The process that runs a node. It answers before the node has started, and reveals no secret.
///
/// Thread-safety: any thread; methods may block.
public interface Diagnostics {
  /// The id of this process's node; null until it is known.
  @Nullable Integer nodeId();

  /// The loggers that have a level of their own.
  List<LogLevel> logLevels();

  /// Sets the level of a logger.
  ///
  /// @param duration how long the level lasts; null for as long as the process
  /// @return null if there is no such logger
  @Nullable LogLevel setLogLevel(
      Caller caller, String logger, Level level, @Nullable Duration duration);

  /// Gives a logger the level that it had at the start.
  ///
  /// @return null if there is no such logger
  @Nullable LogLevel resetLogLevel(Caller caller, String logger);

  List<LogLine> recentLogLines();

  List<NodeSetting> settings();

  ProcessFacts process();

  /// The stacks of all threads.
  String threadDump();
}
