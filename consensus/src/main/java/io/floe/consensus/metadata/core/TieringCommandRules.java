package io.floe.consensus.metadata.core;

/// Rules by which a [TieringCommand] is judged. Only the simulator overrides them, to show that its
/// checks catch a broken rule.
///
/// Thread-safety: immutable.
public class TieringCommandRules {
  /// The rules of the protocol.
  public static final TieringCommandRules SAFE = new TieringCommandRules();

  protected TieringCommandRules() {}

  /// A restore finds only the objects that its point lists. The plan of an eviction asks too.
  public boolean evictsOnlyListed() {
    return true;
  }

  /// A sweep may have deleted an object that was uploaded long before its commit.
  protected boolean refusesSweptUploads() {
    return true;
  }

  /// An archive that was built from an earlier chain would replace entries that it lacks.
  protected boolean refusesStaleArchives() {
    return true;
  }
}
