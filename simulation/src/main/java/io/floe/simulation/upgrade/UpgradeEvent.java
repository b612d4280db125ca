package io.floe.simulation.upgrade;

/// What an [UpgradeSimulation] counts, to show that its runs reach each case.
public enum UpgradeEvent {
  UPGRADED,
  ROLLED_BACK,
  PAUSED,
  CUT_OFF,
  SNAPSHOT_RESTORED,
  FOUNDED_AT_THE_HIGHEST_LEVEL,
  FOUNDED_LOWER_FOR_AN_OLD_SEED,
  RAISE_APPENDED,
  FINALIZE_REFUSED,
  FINALIZE_UNKNOWN,
  OLD_NODE_REFUSED_BY_A_MEMBER,
  OLD_NODE_STOPPED_AT_AN_ENTRY,
  OLD_NODE_STOPPED_AT_A_SNAPSHOT
}
