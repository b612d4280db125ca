package io.floe.api.log;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// What the leader of a schedule partition knows of its pending records.
///
/// Units: times are milliseconds since 1970.
///
/// @param problem why it is not `RUNNING`, if there is something to say
/// @param stateMillis for how long it has not been `RUNNING`
/// @param isPendingExact false while it loads, or has more pending records than fit in memory
/// @param next the earliest pending records, up to five
/// @param lateMillis for how long the first of them has been due
/// @param heldFrom the first offset that retention must keep
/// @param heldBytes an estimate of the size from there on
/// @param unscannedOffsets how far the scan for pending records is from the end of the log
/// @param delivered by this leader
public record ScheduleStatus(
    State state,
    @Nullable String problem,
    long stateMillis,
    long pending,
    boolean isPendingExact,
    List<Pending> next,
    long lateMillis,
    long heldFrom,
    long heldBytes,
    long unscannedOffsets,
    long delivered) {
  /// What a scheduler is doing.
  public enum State {
    RUNNING,
    /// It scans the log, and delivers nothing yet.
    LOADING,
    /// For a producer's transaction, a promotion or the cluster's time.
    WAITING,
    /// It retries by itself.
    FAILING,
    /// It needs an operator.
    BLOCKED
  }

  /// A record that is not delivered yet.
  public record Pending(long offset, long dueMillis) {}
}
