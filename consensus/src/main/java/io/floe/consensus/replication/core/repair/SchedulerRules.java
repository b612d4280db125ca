package io.floe.consensus.replication.core.repair;

/// Rules of the [RepairScheduler] that a simulation overrides to plant a bug and show that its
/// checkers catch it. Production code uses [#SAFE].
///
/// Thread-safety: immutable.
public class SchedulerRules {
  public static final SchedulerRules SAFE = new SchedulerRules();

  protected SchedulerRules() {}

  /// Whether the end of a back-off causes a plan. In a quiet cluster nothing else does, and a
  /// failed repair would never be tried again.
  protected boolean replansAfterBackoff() {
    return true;
  }

  /// Whether a damaged replica is still wanted after its repair has failed. It is reported only
  /// once per scrub interval.
  protected boolean keepsWantedAfterFailure() {
    return true;
  }
}
