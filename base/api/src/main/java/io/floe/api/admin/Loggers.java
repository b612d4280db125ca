package io.floe.api.admin;

import io.floe.api.Caller;
import java.util.SortedMap;

/// The loggers of the process that runs a node. A listener authorizes and audits their use.
///
/// Levels are `TRACE`, `DEBUG`, `INFO`, `WARN`, `ERROR` and `OFF`. A change ends with the process.
///
/// Thread-safety: any thread.
public interface Loggers {
  /// The name of the logger from which all others inherit.
  String ROOT = "root";

  /// The level in effect for every logger, by name. Loggers are never removed.
  SortedMap<String, String> levels();

  /// Sets the level of one of the loggers in [#levels].
  void set(Caller caller, String logger, String level);

  /// Gives a logger the level that it had at the start.
  void reset(Caller caller, String logger);
}
