package io.floe.simulation.cluster.bug;

/// A bug planted in the cores around a segment writer, to show that the checkers catch it.
public enum WriterBug {
  NONE,
  /// `RollPolicy` ignores the size limit.
  SIZE_LIMIT_IGNORED,
  /// `RollPolicy` restarts the full-disk timeout at each refused append.
  FULL_DISK_TIMEOUT_RESTARTED,
  /// `RollCoordinator` lists the first replicas for the sealed segment, complete or not.
  INCOMPLETE_REPLICAS_LISTED,
  /// `DiskStallDetector` takes a disk with nothing to write for a stalled one.
  IDLE_DISK_COUNTED_AS_STALLED,
  /// `AppendQueue` lets an append pass those that wait for space.
  APPEND_OVERTAKES_THE_QUEUE,
  /// `WriterAuthority` stops a writer because of its own roll.
  STOPPED_BY_ITS_OWN_ROLL
}
