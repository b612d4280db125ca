package io.floe.multijvm.history;

/// One line of a history: something that a client or the nemesis began, or how it ended.
///
/// @param nanos since the history began, on one clock for all processes of a run
/// @param process who did it: a client, or [History#NEMESIS]
/// @param node that a client talked to; 0 when that is not known
/// @param operation ties an end to its beginning; unique in a history
/// @param function what was done, such as `create`
/// @param key what it was done to: a topic, a partition
/// @param value that was written or read; empty for none
/// @param note for people: an error, a proof
public record Event(
    long nanos,
    String process,
    int node,
    Type type,
    long operation,
    String function,
    String key,
    String value,
    String note) {
  Event withProcess(String other) {
    return new Event(nanos, other, node, type, operation, function, key, value, note);
  }

  /// How far an operation is.
  public enum Type {
    /// It begins.
    INVOKE,
    /// It ended and did what it should.
    OK,
    /// It ended, and certainly changed nothing.
    FAIL,
    /// Nobody knows: it may have happened, may still happen, or never.
    INFO
  }
}
