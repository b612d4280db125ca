package io.floe.consensus.raft.core;

import org.jspecify.annotations.Nullable;

/// Raft's safety rules, one per method. Only a simulator that plants bugs overrides a rule, to show
/// that its checkers detect the violation.
///
/// Thread-safety: immutable.
public class SafetyRules {
  /// The rules as Raft specifies them.
  public static final SafetyRules RAFT = new SafetyRules();

  protected SafetyRules() {}

  /// A member votes for one candidate per term, and may repeat that vote (Raft paper §5.2).
  ///
  /// @param votedFor the member's vote in that term, if any
  protected boolean mayVoteFor(MemberId candidate, @Nullable MemberId votedFor) {
    return votedFor == null || votedFor.equals(candidate);
  }

  /// A member votes only for a candidate whose log is at least as up to date as its own (Raft paper
  /// §5.4.1).
  protected boolean isUpToDate(long lastIndex, long lastTerm, long ownLastIndex, long ownLastTerm) {
    return lastTerm > ownLastTerm || (lastTerm == ownLastTerm && lastIndex >= ownLastIndex);
  }

  /// A leader commits by counting replicas only for entries of its own term. That also commits all
  /// earlier entries (Raft paper §5.4.2).
  protected boolean mayCommitByCounting(long entryTerm, long currentTerm) {
    return entryTerm == currentTerm;
  }

  /// A follower keeps an entry unless the leader's entry at that index has another term. A delayed
  /// message must not truncate entries that a later message added (Raft paper §5.3).
  protected boolean isConflict(Entry own, Entry fromLeader) {
    return own.term() != fromLeader.term();
  }

  /// Committed entries are never truncated.
  protected boolean mayTruncateAfter(long prevIndex, long commitIndex) {
    return prevIndex >= commitIndex;
  }

  /// A follower acknowledges the last index of the message, not of its log. The rest of its log may
  /// differ from the leader's.
  protected long matchIndex(long messageEndIndex, long lastIndex) {
    return messageEndIndex;
  }

  /// A read is confirmed when a quorum has acknowledged a heartbeat that this leader sent after the
  /// read arrived (Raft thesis §6.4).
  protected boolean isReadConfirmed(int acks, int quorum) {
    return acks >= quorum;
  }

  /// A leader knows the commit index only after it has committed an entry of its own term (Raft
  /// thesis §6.4).
  protected boolean mayServeReads(boolean hasCommittedInTerm) {
    return hasCommittedInTerm;
  }

  /// A leader makes one membership change at a time, and none before it has committed an entry of
  /// its own term (Raft thesis §4.1 and its erratum: *bug in single-server membership changes*,
  /// raft-dev 2015).
  protected boolean mayChangeMembership(boolean isChangePending, boolean hasCommittedInTerm) {
    return !isChangePending && hasCommittedInTerm;
  }

  /// An observer is promoted only when it has caught up. A lagging or unresponsive voter could
  /// leave the group without a quorum (Raft thesis §4.2.1).
  protected boolean isCaughtUp(boolean isReplicating, long lagEntries, long lagEntriesMax) {
    return isReplicating && lagEntries <= lagEntriesMax;
  }

  /// A member accepts only messages addressed to it, not those for another incarnation of its node.
  protected boolean isAddressedTo(MemberId to, MemberId self) {
    return to.equals(self);
  }
}
