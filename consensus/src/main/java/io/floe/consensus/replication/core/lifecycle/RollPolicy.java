package io.floe.consensus.replication.core.lifecycle;

import org.jspecify.annotations.Nullable;

/// Decides when one segment is due for a roll: by its size, record count or age, because a replica
/// is in doubt, or because the disk is full. [RollCoordinator] decides whether the roll can happen.
///
/// Units: nanoseconds of a monotonic clock. Thread-safety: none.
public final class RollPolicy {
  /// A segment that cannot be rolled grows to this multiple of its size limit and then refuses
  /// appends. It must not fill the disk, which also holds the metadata log.
  private static final int OVERFULL_FACTOR = 4;

  /// The longest delay that a scheduler accepts.
  private static final long AGE_MILLIS_MAX = 100 * 86_400_000L;

  /// Why a segment is rolled.
  public enum Reason {
    SIZE,
    RECORDS,
    /// The segment's list of transaction outcomes is full.
    OUTCOMES,
    /// A transaction needs a segment that syncs before it acknowledges.
    DURABILITY,
    AGE,
    /// A restarted follower may have lost unsynced records, or its journal's last frame. It stays
    /// in doubt until the segment is sealed, and a seal after a failure would have to wait for
    /// every replica.
    REPLICA_IN_DOUBT,
    DISK_FULL
  }

  private final RollLimits limits;
  private final WriterRules rules;
  private final RestartedReplicas restarted = new RestartedReplicas();
  private PartitionSettings settings;
  private boolean hasRecords;
  private long firstRecordNanos;
  private boolean isDiskFull;
  private long diskFullSinceNanos;
  private boolean hasBackedOff;
  private long backedOffNanos;

  public RollPolicy(PartitionSettings settings, RollLimits limits, WriterRules rules) {
    this.settings = settings;
    this.limits = limits;
    this.rules = rules;
  }

  /// Returns why the segment is due now, or null. Age and a full disk are checked separately.
  @Nullable Reason due(long sizeBytes, long records, boolean isSyncedLater) {
    // Below feature level 6 no follower reports its doubt, and any restart may have caused one.
    boolean mayHaveLostUnsynced = isSyncedLater && sizeBytes > 0 && restarted.isAnyComplete();
    if (mayHaveLostUnsynced || restarted.isAnyCompleteInDoubt()) {
      return Reason.REPLICA_IN_DOUBT;
    }
    if (rules.isFull(sizeBytes, settings.segmentBytes())) {
      return Reason.SIZE;
    }
    return records >= settings.segmentRecords() ? Reason.RECORDS : null;
  }

  boolean isOverfull(long sizeBytes) {
    return sizeBytes
        >= Math.max(OVERFULL_FACTOR * settings.segmentBytes(), limits.overfullBytesMin());
  }

  boolean isSyncedLater() {
    return settings.isSyncedLater();
  }

  boolean isWriterRotated() {
    return settings.isWriterRotated();
  }

  void settingsChanged(PartitionSettings changed) {
    settings = changed;
  }

  boolean hasStoreTransit() {
    return settings.hasStoreTransit();
  }

  RestartedReplicas restarted() {
    return restarted;
  }

  /// Starts the segment's age at its first record. Returns whether this is the first one.
  boolean recordWritten(long nowNanos) {
    if (hasRecords) {
      return false;
    }
    hasRecords = true;
    firstRecordNanos = nowNanos;
    return true;
  }

  boolean hasRecords() {
    return hasRecords;
  }

  /// The time until a segment with records is due by its age.
  long ageRemainingNanos(long nowNanos) {
    long ageNanos = Math.min(settings.segmentAgeMillis(), AGE_MILLIS_MAX) * 1_000_000;
    return Math.max(0, ageNanos - (nowNanos - firstRecordNanos));
  }

  void spaceReserved() {
    isDiskFull = false;
  }

  /// Records a refused reservation. Returns whether the disk has been full for the whole timeout.
  boolean spaceRefused(long nowNanos) {
    if (rules.startsDiskFullTimeout(isDiskFull)) {
      diskFullSinceNanos = nowNanos;
    }
    isDiskFull = true;
    return nowNanos - diskFullSinceNanos >= limits.diskFullTimeoutNanos();
  }

  /// Whether the last reservation was refused.
  boolean isDiskFull() {
    return isDiskFull;
  }

  /// Suspends rolls after a failed placement. Otherwise every append would run the planner.
  void backOff(long nowNanos) {
    hasBackedOff = true;
    backedOffNanos = nowNanos;
  }

  boolean isBackingOff(long nowNanos) {
    return hasBackedOff && nowNanos - backedOffNanos < limits.retryNanos();
  }

  long retryNanos() {
    return limits.retryNanos();
  }
}
