package io.floe.api.table;

import java.util.List;

/// A comparison of one snapshot with the records that the log still has.
///
/// @param records those of the log that were compared so far
/// @param problems the first differences, or why the run failed
/// @param warnings what the run could not compare
public record TableVerification(
    String table,
    long run,
    State state,
    long records,
    List<String> problems,
    List<String> warnings) {

  /// The outcome so far.
  public enum State {
    RUNNING,
    EQUAL,
    DIFFERENT,
    /// The table or the log could not be read.
    FAILED
  }
}
