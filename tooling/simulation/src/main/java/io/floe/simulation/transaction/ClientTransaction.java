package io.floe.simulation.transaction;

import java.util.ArrayList;
import java.util.List;

/// A transaction as its application sees it.
final class ClientTransaction {
  final String name;

  /// Names its batches and offset commits. All were acknowledged if a commit was requested.
  final List<Long> writes = new ArrayList<>();

  boolean isCommitRequested;
  boolean isCommitAcknowledged;
  boolean isAbortAcknowledged;

  /// Whether it uses the older protocol, and its producer has stopped waiting for a request that
  /// carries the same epoch. Only then may it meet that protocol's anomaly.
  boolean mayMeetALateRequest;

  ClientTransaction(String name) {
    this.name = name;
  }
}
