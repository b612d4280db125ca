package io.floe.consensus.transit;

/// The rules of transit that the simulator breaks, one at a time, to test its checks.
public interface TransitRules {
  TransitRules SAFE = new TransitRules() {};

  /// Otherwise a parcel is released as soon as its upload ends.
  default boolean releasesInOrder() {
    return true;
  }

  /// Otherwise a batch that goes directly overtakes those of its partition in parcels.
  default boolean queuesBehindParcels() {
    return true;
  }

  /// Otherwise a follower that cannot load a block is sent the same stubs again.
  default boolean repeatsWithBodies() {
    return true;
  }

  /// Otherwise a relay's connection numbers hide that it has lost a batch.
  default boolean renumbersAfterLoss() {
    return true;
  }

  /// Otherwise a relay repeats a call that got no answer.
  default boolean sendsAtMostOnce() {
    return true;
  }

  /// Otherwise a relay reports the batches of an unanswered call as refused.
  default boolean doubtsAnUnansweredCall() {
    return true;
  }

  /// Otherwise a writer appends the batches of a call that a later one has overtaken.
  default boolean dropsOvertakenCalls() {
    return true;
  }

  /// Otherwise the writes of a recovery wait behind stubs that no longer matter.
  default boolean waitsOnlyForWantedBlocks() {
    return true;
  }
}
