package io.floe.client;

import java.time.Instant;

/// Where in a partition reading starts.
public sealed interface StartAt {

  /// The first record that is kept.
  record Earliest() implements StartAt {}

  /// Behind the last record that is committed when the stream starts: only what comes then.
  record Latest() implements StartAt {}

  /// A record by its number. What an offset outside of the log does is
  /// [ConsumerSettings#outOfRange()].
  ///
  /// @param epoch of the record before it, or -1 when unknown. If the log has lost that record,
  ///   reading starts where the epoch ended
  record Offset(long value, int epoch) implements StartAt {
    public Offset {
      if (value < 0) {
        throw new IllegalArgumentException("offset " + value + " is negative");
      }
    }
  }

  /// The first record whose timestamp is not before `millis`; behind the last record when there is
  /// none.
  ///
  /// @param millis milliseconds since the epoch
  record Timestamp(long millis) implements StartAt {}

  /// What a group has committed.
  ///
  /// @param otherwise where to start without a committed offset
  record Committed(String group, StartAt otherwise) implements StartAt {
    public Committed {
      if (group.isEmpty() || otherwise instanceof Committed) {
        throw new IllegalArgumentException(
            "a committed start needs a group id and a fallback that is not itself committed");
      }
    }
  }

  /// What a group has committed, without being its member; elsewhere when it has not.
  static StartAt committed(String group, StartAt otherwise) {
    return new Committed(group, otherwise);
  }

  static StartAt earliest() {
    return new Earliest();
  }

  static StartAt latest() {
    return new Latest();
  }

  static StartAt offset(long value) {
    return new Offset(value, -1);
  }

  /// Behind a record of a certain epoch.
  static StartAt offset(long value, int epoch) {
    return new Offset(value, epoch);
  }

  static StartAt timestamp(Instant time) {
    return new Timestamp(time.toEpochMilli());
  }
}
