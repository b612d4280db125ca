package io.floe.simulation.cluster.transit;

import io.floe.consensus.transit.TransitRules;

/// A bug planted in the cores of transit, to show that the checkers catch it.
public enum TransitBug implements TransitRules {
  NONE,
  RELEASED_WHEN_UPLOADED,
  DIRECT_BATCH_OVERTAKES_A_PARCEL,
  REPEATED_FRAME_HAS_STUBS,
  FENCED_REPLICA_WAITS_FOR_A_BLOCK,
  CONSTANT_CONNECTION_NUMBER,
  RELAY_REPEATS_A_CALL,
  TIMEOUT_REPORTED_AS_REFUSAL,
  OVERTAKEN_CALL_APPENDED;

  @Override
  public boolean renumbersAfterLoss() {
    return this != CONSTANT_CONNECTION_NUMBER;
  }

  @Override
  public boolean sendsAtMostOnce() {
    return this != RELAY_REPEATS_A_CALL;
  }

  @Override
  public boolean doubtsAnUnansweredCall() {
    return this != TIMEOUT_REPORTED_AS_REFUSAL;
  }

  @Override
  public boolean dropsOvertakenCalls() {
    return this != OVERTAKEN_CALL_APPENDED;
  }

  @Override
  public boolean releasesInOrder() {
    return this != RELEASED_WHEN_UPLOADED;
  }

  @Override
  public boolean queuesBehindParcels() {
    return this != DIRECT_BATCH_OVERTAKES_A_PARCEL;
  }

  @Override
  public boolean repeatsWithBodies() {
    return this != REPEATED_FRAME_HAS_STUBS;
  }

  @Override
  public boolean waitsOnlyForWantedBlocks() {
    return this != FENCED_REPLICA_WAITS_FOR_A_BLOCK;
  }
}
