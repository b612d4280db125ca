package io.floe.model.share;

/// The state of a record that a share partition tracks.
public enum RecordState {
  /// It may be acquired, unless an earlier record with its key is unfinished.
  AVAILABLE,
  /// A delivery has failed, and the record waits for its backoff.
  DELAYED,
  ACQUIRED,
  /// It is given up, and its dead letter is not written yet.
  ARCHIVING,
  /// It will not be delivered again. The partition forgets it once that is committed.
  FINISHED
}
