package io.floe.consensus.metadata.quorum;

/// Decides when to snapshot the state machine. The host encodes one snapshot at a time, while
/// entries continue to be applied.
///
/// Thread-safety: none.
public final class Snapshotter {
  private final int intervalEntries;
  private long snapshotIndex;
  private boolean isEncoding;

  public Snapshotter(int intervalEntries) {
    this.intervalEntries = intervalEntries;
  }

  /// The state machine was restored from the snapshot at `index`.
  public void restored(long index) {
    snapshotIndex = index;
  }

  /// Returns whether the host must start encoding a snapshot now, and then call [#finish].
  public boolean tryStart(long appliedIndex) {
    boolean isDue = !isEncoding && appliedIndex - snapshotIndex >= intervalEntries;
    isEncoding |= isDue;
    return isDue;
  }

  /// Returns whether the encoded snapshot can be given to the Raft core. It cannot if the log was
  /// read again after a failed write and has not been applied up to `index` yet.
  public boolean finish(long index, long appliedIndex) {
    isEncoding = false;
    if (index > appliedIndex) {
      return false;
    }
    snapshotIndex = Math.max(snapshotIndex, index);
    return true;
  }
}
