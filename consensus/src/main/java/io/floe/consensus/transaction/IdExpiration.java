package io.floe.consensus.transaction;

import io.floe.model.ClockSteps;
import java.util.List;

/// Finds the transactional ids that have been idle for too long.
///
/// The steady clock measures the time since this coordinator changed or loaded an id. Only the time
/// before the load needs the wall clock, which counts after a grace period and not soon after a
/// step ([ClockSteps]). A wrong clock on a new leader thus expires no id that is in use.
final class IdExpiration {
  /// How long an inherited id has to show that it is in use, whatever the wall clock says.
  static final long GRACE_MILLIS = 600_000;

  private static final long SCAN_MILLIS_MAX = 60_000;

  private final long expirationMillis;
  private final ClockSteps steps;
  private long nextScanMillis;

  IdExpiration(long expirationMillis, Moment now) {
    this.expirationMillis = expirationMillis;
    steps = new ClockSteps(now.wallMillis(), now.steadyMillis() * 1_000_000);
    nextScanMillis = now.steadyMillis();
  }

  List<String> due(TransactionTable table, Moment now) {
    steps.check(now.wallMillis(), now.steadyMillis() * 1_000_000);
    if (now.steadyMillis() < nextScanMillis) {
      return List.of();
    }
    nextScanMillis = now.steadyMillis() + Math.min(expirationMillis / 10, SCAN_MILLIS_MAX);
    return table.rows().stream()
        .filter(row -> !row.entry.state().isOpen() && isExpired(row, now))
        .map(row -> row.entry.transactionalId())
        .toList();
  }

  private boolean isExpired(TransactionTable.Row row, Moment now) {
    long idleMillis = now.steadyMillis() - row.touchedMillis;
    return idleMillis >= expirationMillis
        || (row.isInherited
            && idleMillis >= GRACE_MILLIS
            && !steps.isDoubted()
            && now.wallMillis() - row.entry.updatedMillis() >= expirationMillis);
  }
}
