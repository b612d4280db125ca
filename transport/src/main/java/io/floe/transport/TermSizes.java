package io.floe.transport;

/// The term lengths that a node's lanes may have, which bound its shared memory.
///
/// Up to [#FULL_SIZE_PEERS] peers, every lane has its configured length. More peers share that
/// memory while they are idle, and a lane grows with its traffic ([TermDemand]).
///
/// @param roomBytes the longest term that all lanes together could have in the driver's directory
record TermSizes(TransportSettings settings, int peers, int roomBytes) {
  static final int FULL_SIZE_PEERS = 4;

  /// Three terms in each direction.
  private static final int TERMS_PER_LANE = 6;

  /// @param capacityBytes what the log buffers may take
  static TermSizes of(TransportSettings settings, int peers, long capacityBytes) {
    int room = Math.max(settings.termBytes(), settings.acksTermBytes());
    // One peer more: the buffers that a restart or a resize replaces stay for a few seconds.
    while (room > TransportSettings.TERM_BYTES_MIN
        && (peers + 1) * peerBytes(settings, room) > capacityBytes) {
      room /= 2;
    }
    return new TermSizes(settings, peers, room);
  }

  /// The room that a number of idle peers need, if they have the same settings. It never falls as
  /// peers are added, so that a lane has room to shrink.
  static long bytesNeeded(TransportSettings settings, int peers) {
    long full = peerBytes(settings, TransportSettings.TERM_BYTES_MAX);
    long smallest = peerBytes(settings, TransportSettings.TERM_BYTES_MIN);
    return Math.min(peers * full, (FULL_SIZE_PEERS + 1) * full + peers * smallest);
  }

  private static long peerBytes(TransportSettings settings, int termBytesMax) {
    long bytes = 0;
    for (int lane = 0; lane < Lane.COUNT; lane++) {
      bytes += Math.min(termBytesMax, Lane.termBytes(settings, lane));
    }
    return TERMS_PER_LANE * bytes;
  }

  /// The term length of an idle lane.
  int idleBytes(int lane) {
    long share =
        (long) Lane.termBytes(settings, lane) * FULL_SIZE_PEERS / Math.max(FULL_SIZE_PEERS, peers);
    return Math.max(TransportSettings.TERM_BYTES_MIN, (int) Long.highestOneBit(share));
  }

  /// The term length up to which a lane may grow.
  ///
  /// @param peerRoomBytes the `roomBytes` of the receiver
  int busyBytes(int lane, int peerRoomBytes) {
    int room = Integer.highestOneBit(Math.min(roomBytes, peerRoomBytes));
    return Math.clamp(room, idleBytes(lane), Lane.termBytes(settings, lane));
  }
}
