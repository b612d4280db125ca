package io.floe.consensus.raft.core;

import java.util.Arrays;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The state of a leader for one term, from its election until it steps down. The followers'
/// progress and the pending requests end with it.
///
/// Source: Raft paper §5.3, §5.4.2; Raft thesis §3.10, §4, §6.2, §6.4.
final class Leadership {
  private final RaftState state;
  private final TreeMap<MemberId, Progress> peers = new TreeMap<>();
  private final Proposals proposals = new Proposals();
  private final ReadIndex reads = new ReadIndex();
  private final long firstIndexOfTerm;
  private long round;
  private int heartbeatElapsed;
  private int quorumCheckElapsed;
  private @Nullable Transfer transfer;

  Leadership(RaftState state) {
    this.state = state;
    for (long i = state.commitIndex() + 1; i <= state.log.lastIndex(); i++) {
      proposals.appended(state.log.entry(i));
    }
    firstIndexOfTerm = state.log.lastIndex() + 1;
    updatePeers();
    append(Entry.Kind.NOOP, Payload.EMPTY);
    heartbeat();
  }

  // ---- requests

  void propose(long token, Payload command) {
    RaftSettings settings = state.settings;
    if (transfer != null) {
      refuse(token, Outcome.Reason.TRANSFERRING);
    } else if (command.sizeBytes() > settings.commandBytesMax()) {
      refuse(token, Outcome.Reason.TOO_LARGE);
    } else if (!proposals.hasRoom(
        command.sizeBytes() + RaftCodec.ENTRY_OVERHEAD_BYTES_MAX, settings.uncommittedBytesMax())) {
      refuse(token, Outcome.Reason.BUSY);
    } else {
      proposals.await(append(Entry.Kind.COMMAND, command), token);
    }
  }

  void changeMembership(long token, MembershipChange change) {
    Outcome.Reason refusal = refusalOf(change);
    if (refusal != null) {
      refuse(token, refusal);
      return;
    }
    Membership next = state.membership().after(change);
    proposals.await(append(Entry.Kind.CONFIG, RaftCodec.encodeMembership(next)), token);
    updatePeers();
  }

  private Outcome.@Nullable Reason refusalOf(MembershipChange change) {
    if (transfer != null) {
      return Outcome.Reason.TRANSFERRING;
    }
    boolean isPending = state.memberships.currentIndex() > state.commitIndex();
    if (!state.rules.mayChangeMembership(isPending, hasCommittedInTerm())) {
      return Outcome.Reason.CHANGE_PENDING;
    }
    Outcome.Reason refusal = state.membership().refusalOf(change);
    if (refusal == null && change instanceof MembershipChange.Promote promote) {
      Progress progress = peers.get(promote.member());
      if (progress == null || !isCaughtUp(progress)) {
        return Outcome.Reason.NOT_CAUGHT_UP;
      }
    }
    return refusal;
  }

  private boolean isCaughtUp(Progress progress) {
    return state.rules.isCaughtUp(
        progress.state() == Progress.State.REPLICATE && progress.isActive,
        state.commitIndex() - progress.matchIndex(),
        state.settings.promotionLagEntriesMax());
  }

  void read(ReadIndex.Asker requester) {
    reads.add(requester);
  }

  int pendingReads() {
    return reads.size();
  }

  void transferTo(long token, MemberId target) {
    if (transfer != null) {
      refuse(token, Outcome.Reason.TRANSFERRING);
    } else if (target.equals(state.self)) {
      state.outbox.answer(token, new Outcome.Transferred(target));
    } else if (!state.membership().isVoter(target)) {
      refuse(token, Outcome.Reason.NOT_A_MEMBER);
    } else {
      transfer = new Transfer(token, target);
    }
  }

  private void refuse(long token, Outcome.Reason reason) {
    state.outbox.refuse(token, reason, state.self);
  }

  // ---- responses from followers

  @Nullable Progress heardFrom(MemberId member) {
    Progress progress = peers.get(member);
    if (progress != null) {
      progress.isActive = true;
    }
    return progress;
  }

  void acked(Progress progress, long matchIndex) {
    state.check(
        matchIndex <= state.log.lastIndex(),
        "R4 log matching",
        "an ack of " + matchIndex + ", which the leader does not have");
    progress.acked(matchIndex, state.log.baseIndex());
  }

  void rejected(Progress progress, RaftMessage.AppendReject reject) {
    progress.rejected(reject.prevIndex(), reject.conflictTerm(), reject.conflictIndex(), state.log);
  }

  void heartbeatAcked(Progress progress, long ackedRound) {
    progress.ackedRound = Math.max(progress.ackedRound, Math.min(ackedRound, round));
    progress.isProbeSent = false;
    progress.isEmptyAppendDue = progress.matchIndex() < state.log.lastIndex();
  }

  void snapshotProgressed(Progress progress, RaftMessage.SnapshotProgress message) {
    SnapshotSending sending = progress.sending();
    if (sending != null && sending.snapshot.lastIndex() == message.lastIndex()) {
      sending.progressed(message.nextOffset());
    }
  }

  // ---- timeouts

  /// Advances the timers by one tick. Returns the reason why the leader must step down, or null.
  @Nullable String tick() {
    RaftSettings settings = state.settings;
    if (++quorumCheckElapsed >= settings.electionTicks()) {
      quorumCheckElapsed = 0;
      if (!hasQuorumContact()) {
        return "heard from no quorum";
      }
    }
    if (transfer != null && transfer.tick(settings.electionTicks())) {
      transfer.failed(Outcome.Reason.TIMED_OUT, state.self, state.outbox);
      transfer = null;
    }
    for (Progress progress : peers.values()) {
      SnapshotSending sending = progress.sending();
      if (sending != null) {
        sending.tick(settings.resendTicks());
      }
    }
    if (++heartbeatElapsed >= settings.heartbeatTicks()) {
      heartbeat();
    }
    return null;
  }

  /// Check-quorum: whether a quorum of voters has responded since the last check. A leader without
  /// a quorum steps down, so that its clients can try another member (Raft thesis §6.2).
  private boolean hasQuorumContact() {
    int activeVoters = 0;
    for (MemberId voter : state.membership().voters()) {
      Progress progress = peers.get(voter);
      if (voter.equals(state.self) || (progress != null && progress.isActive)) {
        activeVoters++;
      }
    }
    peers.values().forEach(progress -> progress.isActive = false);
    return activeVoters >= state.membership().quorum();
  }

  private void heartbeat() {
    heartbeatElapsed = 0;
    peers.forEach(
        (member, progress) ->
            state.outbox.send(
                new RaftMessage.Heartbeat(
                    state.headerTo(member),
                    Math.min(progress.matchIndex(), state.commitIndex()),
                    round)));
  }

  // ---- end of a step

  /// Advances the commit index, confirms reads and sends entries, as far as each is possible.
  ///
  /// @return whether the commit index advanced
  boolean advance() {
    boolean hasAdvanced = advanceCommitIndex();
    advanceReads();
    peers.forEach(this::replicate);
    if (transfer != null) {
      transfer.sendTimeoutWhenCaughtUp(state, peers.get(transfer.target()));
    }
    return hasAdvanced;
  }

  /// Commits the highest index that is durable on a quorum of voters, if its entry is of the
  /// current term (Raft paper §5.4.2).
  private boolean advanceCommitIndex() {
    List<MemberId> voters = state.membership().voters();
    long[] matchIndexes = new long[voters.size()];
    for (int i = 0; i < matchIndexes.length; i++) {
      MemberId voter = voters.get(i);
      Progress progress = peers.get(voter);
      if (voter.equals(state.self)) {
        matchIndexes[i] = state.log.durableIndex();
      } else if (progress != null) {
        matchIndexes[i] = progress.matchIndex();
      }
    }
    Arrays.sort(matchIndexes);
    long quorumIndex = matchIndexes[matchIndexes.length - state.membership().quorum()];
    long before = state.commitIndex();
    if (quorumIndex <= before
        || !state.rules.mayCommitByCounting(state.log.term(quorumIndex), state.term())) {
      return false;
    }
    state.commitTo(quorumIndex);
    for (long i = before + 1; i <= quorumIndex; i++) {
      proposals.committed(state.log.entry(i));
    }
    return true;
  }

  private void advanceReads() {
    while (state.rules.mayServeReads(hasCommittedInTerm())) {
      if (reads.isRoundDue()) {
        round++;
        reads.beginRound(state.commitIndex());
        heartbeat();
      }
      if (!reads.isInRound() || !isRoundConfirmed()) {
        return;
      }
      reads.confirmRound(state);
    }
  }

  private boolean isRoundConfirmed() {
    int acks = 0;
    for (MemberId voter : state.membership().voters()) {
      Progress progress = peers.get(voter);
      if (voter.equals(state.self) || (progress != null && progress.ackedRound >= round)) {
        acks++;
      }
    }
    return state.rules.isReadConfirmed(acks, state.membership().quorum());
  }

  private boolean hasCommittedInTerm() {
    return state.commitIndex() >= firstIndexOfTerm;
  }

  private void replicate(MemberId member, Progress progress) {
    if (progress.state() != Progress.State.SNAPSHOT
        && !state.log.hasTerm(progress.nextIndex() - 1)) {
      progress.beginSnapshot(new SnapshotSending(state.log.snapshot()));
    }
    switch (progress.state()) {
      case PROBE -> {
        if (!progress.isProbeSent) {
          sendEntries(member, progress);
          progress.isProbeSent = true;
        }
      }
      case REPLICATE -> pipeline(member, progress);
      case SNAPSHOT -> sendChunk(member, progress);
    }
    progress.isEmptyAppendDue = false;
  }

  private void pipeline(MemberId member, Progress progress) {
    boolean hasSent = false;
    while (progress.nextIndex() <= state.log.lastIndex() && progress.hasRoom(state.settings)) {
      sendEntries(member, progress);
      hasSent = true;
    }
    // An empty append detects a lost message and carries the commit index.
    if (!hasSent && (progress.isEmptyAppendDue || progress.sentCommitIndex < state.commitIndex())) {
      send(member, progress, List.of());
    }
  }

  private void sendEntries(MemberId member, Progress progress) {
    List<Entry> entries =
        state.log.entriesThatFit(progress.nextIndex(), state.settings.appendBytesMax());
    send(member, progress, entries);
    if (progress.state() == Progress.State.REPLICATE && !entries.isEmpty()) {
      int bytes = 0;
      for (Entry entry : entries) {
        bytes += entry.encodedBytesMax();
      }
      progress.sent(entries.getLast().index(), bytes);
    }
  }

  private void send(MemberId member, Progress progress, List<Entry> entries) {
    long prevIndex = progress.nextIndex() - 1;
    progress.sentCommitIndex = state.commitIndex();
    state.outbox.send(
        new RaftMessage.AppendEntries(
            state.headerTo(member),
            prevIndex,
            state.log.term(prevIndex),
            state.commitIndex(),
            entries));
  }

  private void sendChunk(MemberId member, Progress progress) {
    SnapshotSending sending = progress.sending();
    if (sending != null && sending.isDue() && progress.isActive) {
      state.outbox.send(sending.next(state.headerTo(member), state.settings.chunkBytes()));
    }
  }

  void answerApplied() {
    proposals.answerApplied(state.appliedIndex(), state.term(), state.outbox);
    reads.answerApplied(state);
  }

  /// The index after which the log must keep its entries for the snapshots that are being sent.
  /// Otherwise the entries after a snapshot would be compacted before it arrives, and the follower
  /// would need one snapshot after another.
  long baseIndexForSnapshots() {
    long needed = Long.MAX_VALUE;
    for (Progress progress : peers.values()) {
      SnapshotSending sending = progress.sending();
      if (sending != null && progress.isActive) {
        needed = Math.min(needed, sending.snapshot.lastIndex());
      }
    }
    return needed;
  }

  // ---- stepping down

  /// Whether this leader's own removal is committed and applied, so that it must step down (Raft
  /// thesis §4.2.2).
  boolean isRemoved() {
    return !state.membership().isVoter(state.self)
        && state.memberships.currentIndex() <= state.appliedIndex();
  }

  /// Tells the voter with the highest match index to start an election at once.
  void handOver() {
    MemberId best = null;
    long bestMatch = -1;
    for (MemberId voter : state.membership().voters()) {
      Progress progress = peers.get(voter);
      if (progress != null && progress.matchIndex() > bestMatch) {
        best = voter;
        bestMatch = progress.matchIndex();
      }
    }
    if (best != null) {
      state.outbox.send(new RaftMessage.TimeoutNow(state.headerTo(best)));
    }
  }

  /// Completes all pending proposals and reads. The outcome of a proposal is unknown, because the
  /// next leader may still commit its entry.
  ///
  /// @return the leadership transfer that still needs a response, if any
  @Nullable Transfer end(Outcome.Reason readReason, @Nullable MemberId leader) {
    proposals.answerUnknown(state.outbox);
    reads.refuseAll(state, readReason, leader);
    return transfer;
  }

  // ---- helpers

  private long append(Entry.Kind kind, Payload payload) {
    Entry entry = new Entry(state.log.lastIndex() + 1, state.term(), kind, payload);
    state.append(List.of(entry));
    proposals.appended(entry);
    return entry.index();
  }

  private void updatePeers() {
    Membership membership = state.membership();
    peers.keySet().removeIf(member -> !membership.isMember(member));
    for (MemberId member : membership.members()) {
      if (!member.equals(state.self)) {
        peers.computeIfAbsent(member, added -> new Progress(state.log.lastIndex() + 1));
      }
    }
  }

  /// The progress of a member, or null. The caller must not modify it.
  @Nullable Progress progress(MemberId member) {
    return peers.get(member);
  }
}
