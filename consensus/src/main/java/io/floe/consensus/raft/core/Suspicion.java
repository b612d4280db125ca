package io.floe.consensus.raft.core;

import java.util.List;

/// A voter's belief that its leader has crashed. It says when the voter starts a pre-vote.
///
/// The other voters take turns in the order of the membership, one heartbeat interval apart, so
/// that they do not split the vote. The first turn is at once. The turns repeat, because a voter
/// that had no signal still holds its lease. After the longest election timeout the usual rules
/// apply again.
///
/// Units: ticks. Thread-safety: none. Source: ADR 51.
final class Suspicion {
  private final MemberId leader;
  private final int turnTicks;
  private final int roundTicks;
  private final int ticksMax;
  private final boolean isEveryVoteNeeded;
  private int elapsed;
  private int nextTurn;
  private boolean hasYielded;

  Suspicion(MemberId leader, RaftState state) {
    this.leader = leader;
    Membership membership = state.membership();
    List<MemberId> others =
        membership.voters().stream().filter(voter -> !voter.equals(leader)).toList();
    turnTicks = state.settings.heartbeatTicks();
    roundTicks = others.size() * turnTicks;
    ticksMax = 2 * state.settings.electionTicks();
    isEveryVoteNeeded = others.size() <= membership.quorum();
    nextTurn = others.indexOf(state.self) * turnTicks;
  }

  boolean isOf(MemberId member) {
    return leader.equals(member);
  }

  /// Whether a message of the leader that arrives now may have been sent before the crash.
  boolean isRecent() {
    return elapsed < turnTicks;
  }

  /// Counts a tick, and returns whether the suspicion lasts.
  boolean tick() {
    return ++elapsed < ticksMax;
  }

  /// Returns whether this voter's turn has come. If so, its next one is a round later.
  boolean takeTurn() {
    if (elapsed < nextTurn) {
      return false;
    }
    nextTurn = elapsed + roundTicks;
    hasYielded = false;
    return true;
  }

  /// Whether this voter has granted a pre-vote since its last turn. Those that it gets then do not
  /// count.
  boolean hasYielded() {
    return hasYielded;
  }

  /// This voter granted a pre-vote, and leaves that candidate time to win.
  void granted() {
    hasYielded = true;
    nextTurn = Math.max(nextTurn, elapsed + roundTicks);
  }

  /// This voter refused a pre-vote because it is the better candidate. If the candidate cannot win
  /// without it, its own turn is now.
  void refused() {
    if (isEveryVoteNeeded) {
      nextTurn = elapsed;
    }
  }
}
