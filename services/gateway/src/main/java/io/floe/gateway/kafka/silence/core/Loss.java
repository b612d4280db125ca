package io.floe.gateway.kafka.silence.core;

import io.floe.model.NodeId;

/// The silent loss of a node, as one survivor sees it.
///
/// Units: nanoseconds of a monotonic clock.
///
/// @param number rises with each loss, from 1
/// @param rank this survivor's place among all survivors, from 0
public record Loss(long number, NodeId node, long noticedNanos, int rank) {
  /// Survivors notice a loss up to 250 ms apart, the interval of the signs of life. A client that
  /// is prompted sooner may ask one that still names the lost node.
  static final long PROMPT_DELAY_NANOS = 400_000_000L;

  /// Time for a client to ask another survivor, and more than the 250 ms by which a close is late.
  static final long TURN_NANOS = 750_000_000L;

  /// A connection that is younger than this at the loss may be the result of a signal from a
  /// survivor that noticed sooner.
  static final long CONNECTION_AGE_NANOS_MIN = 1_000_000_000L;

  boolean isPromptDue(long nowNanos) {
    return nowNanos - noticedNanos >= PROMPT_DELAY_NANOS;
  }

  /// Survivors close connections in turns. A client that lost all of them at once would ask for
  /// metadata on the one that it has left, to the silent node. In a large cluster, the survivors
  /// after the second share two turns.
  boolean isCloseDue(int turnsLate, long nowNanos) {
    int turn = turnsLate + (rank < 2 ? rank : 2 + rank % 2);
    return nowNanos - noticedNanos >= PROMPT_DELAY_NANOS + turn * TURN_NANOS;
  }

  boolean concerns(long openedNanos) {
    return noticedNanos - openedNanos >= CONNECTION_AGE_NANOS_MIN;
  }
}
