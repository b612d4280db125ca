package io.floe.simulation.cluster.transit;

import io.floe.consensus.transit.Route;

/// What runs with transit must have gone through.
public enum TransitCase {
  SETTING_FLIPPED,
  QUEUED_BEHIND_A_PARCEL,
  SENT_AS_STUBS,
  SENT_BECAUSE_SMALL,
  SENT_BECAUSE_SLOW,
  SENT_BECAUSE_FAILED,
  SENT_BECAUSE_MEMORY,
  SENT_AGAIN,
  BLOCK_LOADED,
  BLOCK_LOST,
  STUBS_DROPPED_BY_A_FENCE,
  STORE_AVOIDED,
  RELAYED,
  RELAYED_AGAIN_WITH_BODIES,
  RELAY_GAVE_UP;

  static TransitCase of(Route route) {
    return switch (route) {
      case STORE -> SENT_AS_STUBS;
      case SMALL -> SENT_BECAUSE_SMALL;
      case SLOW -> SENT_BECAUSE_SLOW;
      case FAILED -> SENT_BECAUSE_FAILED;
      case MEMORY -> SENT_BECAUSE_MEMORY;
      case RESENT -> SENT_AGAIN;
    };
  }
}
