package io.floe.consensus.raft.core;

import io.floe.model.NodeId;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// One member of a Raft group. It implements elections with pre-vote and check-quorum, log
/// replication, read index, leadership transfer, snapshots, single-member configuration changes and
/// observers.
///
/// The host passes events to [#step] and executes the returned effects in order (see [RaftEffect]).
/// A step never waits for the disk, so the state in memory is ahead of the durable state. Votes,
/// append acks, the leader's own match index and the application of entries need durable state, and
/// wait for [RaftEvent.Persisted]. Heartbeats, heartbeat acks and the leader's entries are sent at
/// once, so a slow disk does not make a leader lose its leadership.
///
/// The simulator runs its own checks after every step. The core checks these invariants wherever
/// that is cheap:
/// - R1: the term never decreases.
/// - R2: a member casts one vote per term.
/// - R3: a term has at most one leader.
/// - R4: logs with the same index and term agree up to that index (log matching).
/// - R5: committed entries are never removed.
/// - R6: the commit index never decreases.
/// - R7: a snapshot covers only applied entries.
/// - R8: the log in memory has no gaps.
/// - R9: one batch is written at a time.
/// - R10: a member's match index is below its next index.
///
/// The host creates the core from the durable state that it has read, executes the effects of
/// [#start()], and then calls [#step]. If a write fails, the host passes [RaftEvent.Stop], reads
/// the log again and creates a new core.
///
/// Units: indexes and terms start at 1; time is in ticks. Thread-safety: none. Errors:
/// [io.floe.consensus.BrokenInvariant] if an event violates an invariant; the node must then stop.
/// Source: Raft paper, Raft thesis; `docs/internals/raft.md`.
public final class RaftCore {
  private final RaftState state;
  private final RaftTrace trace;
  private final Draws draws;
  private final ForwardedReads forwardedReads;
  private final TreeSet<MemberId> votes = new TreeSet<>();
  private RaftRole role = RaftRole.FOLLOWER;
  private @Nullable MemberId leader;
  private @Nullable Leadership leadership;
  private @Nullable SnapshotAssembly assembly;

  /// The leadership transfer that was in progress when this member stepped down, until the new
  /// leader is known.
  private @Nullable Transfer pendingTransfer;

  /// Set from a crash signal for the leader until the term ends or a message from the leader is
  /// accepted again.
  private @Nullable Suspicion suspicion;

  /// The last pre-vote request that was ignored because of the leader's lease. Its sender may have
  /// received a crash signal before this member did.
  private RaftMessage.@Nullable RequestVote ignoredPreVote;

  private int ignoredPreVoteElapsed;
  private int electionElapsed;
  private int electionTimeout;
  private boolean isStopped;
  private RaftEffect.@Nullable LeadershipChanged lastAnnounced;

  /// Creates a member from its durable state.
  ///
  /// @param durable the state that was read from disk; the core copies it
  /// @param seed for random timeouts and read ids; must differ for each incarnation of a node
  public RaftCore(
      GroupId group,
      MemberId self,
      RaftSettings settings,
      DurableState durable,
      long seed,
      RaftTrace trace) {
    this(group, self, settings, durable, seed, trace, SafetyRules.RAFT);
  }

  /// Creates a member with other safety rules. Only simulators that plant bugs use this.
  public RaftCore(
      GroupId group,
      MemberId self,
      RaftSettings settings,
      DurableState durable,
      long seed,
      RaftTrace trace,
      SafetyRules rules) {
    state = new RaftState(group, self, settings, rules, durable);
    this.trace = trace;
    draws = new Draws(seed);
    forwardedReads = new ForwardedReads(draws);
    resetElectionTimeout();
  }

  /// Returns the initial effects: the snapshot to restore, the membership and the role.
  public List<RaftEffect> start() {
    state.outbox.add(new RaftEffect.Restore(state.log.snapshot()));
    state.announceMembership();
    return endStep();
  }

  /// Handles one event and returns the effects to execute, in order.
  public List<RaftEffect> step(RaftEvent event) {
    return step(List.of(event));
  }

  /// Handles several events in one step, which results in fewer and larger messages.
  public List<RaftEffect> step(List<? extends RaftEvent> events) {
    for (RaftEvent event : events) {
      if (isStopped) {
        refuseStopped(event);
      } else {
        handle(event);
      }
    }
    return endStep();
  }

  private void handle(RaftEvent event) {
    switch (event) {
      case RaftEvent.Tick e -> tick();
      case RaftEvent.Received e -> receive(e.message());
      case RaftEvent.CrashSignal e -> crashSignal(e.node());
      case RaftEvent.Persisted e -> persisted(e.batchId());
      case RaftEvent.Propose e -> propose(e.token(), e.command());
      case RaftEvent.Read e -> read(e.token());
      case RaftEvent.ChangeMembership e -> changeMembership(e.token(), e.change());
      case RaftEvent.TransferLeadership e -> transferLeadership(e.token(), e.target());
      case RaftEvent.SnapshotTaken e -> snapshotTaken(e.index(), e.data());
      case RaftEvent.Stop e -> stop();
    }
  }

  // ---- requests

  private void propose(long token, Payload command) {
    if (leadership == null) {
      refuseNotLeader(token);
    } else {
      long before = lastIndex();
      leadership.propose(token, command);
      traceAppend(before, RaftTrace.Action.CLIENT_REQUEST, "");
    }
  }

  private void changeMembership(long token, MembershipChange change) {
    if (leadership == null) {
      refuseNotLeader(token);
    } else {
      long before = lastIndex();
      leadership.changeMembership(token, change);
      traceAppend(before, RaftTrace.Action.CHANGE_MEMBERSHIP, change.toString());
    }
  }

  private void transferLeadership(long token, MemberId target) {
    if (leadership == null) {
      refuseNotLeader(token);
    } else {
      trace(RaftTrace.Action.TRANSFER, "to " + target);
      leadership.transferTo(token, target);
    }
  }

  private void read(long token) {
    if (pendingReads() >= state.settings.readsMax()) {
      state.outbox.refuse(token, Outcome.Reason.BUSY, leader);
    } else if (leadership != null) {
      leadership.read(new ReadIndex.Asker.Own(token));
    } else if (leader != null) {
      forwardedReads.ask(token, leader, state);
    } else {
      refuseNotLeader(token);
    }
  }

  private int pendingReads() {
    return forwardedReads.size() + (leadership == null ? 0 : leadership.pendingReads());
  }

  private void refuseNotLeader(long token) {
    state.outbox.refuse(token, Outcome.Reason.NOT_LEADER, leader);
  }

  private void refuseStopped(RaftEvent event) {
    switch (event) {
      case RaftEvent.Propose e -> refuseStopped(e.token());
      case RaftEvent.Read e -> refuseStopped(e.token());
      case RaftEvent.ChangeMembership e -> refuseStopped(e.token());
      case RaftEvent.TransferLeadership e -> refuseStopped(e.token());
      case RaftEvent.Tick e -> {}
      case RaftEvent.Received e -> {}
      case RaftEvent.CrashSignal e -> {}
      case RaftEvent.Persisted e -> {}
      case RaftEvent.SnapshotTaken e -> {}
      case RaftEvent.Stop e -> {}
    }
  }

  private void refuseStopped(long token) {
    state.outbox.refuse(token, Outcome.Reason.STOPPED, leader);
  }

  private void snapshotTaken(long index, Payload data) {
    if (index <= state.log.snapshot().lastIndex()) {
      return; // A snapshot from the leader has superseded this one.
    }
    state.check(
        index <= state.appliedIndex(), "R7 snapshot", "of " + index + ", which was not applied");
    RaftSettings settings = state.settings;
    long base = state.log.baseForTail(index, settings.tailEntriesMax(), settings.tailBytesMax());
    if (leadership != null) {
      // Keep the entries after snapshots that are being sent, up to a limit. A follower that is too
      // slow for that limit is sent the next snapshot.
      long tailMax = 10L * settings.tailEntriesMax();
      long needed = Math.max(leadership.baseIndexForSnapshots(), index - tailMax);
      base = Math.max(state.log.baseIndex(), Math.min(base, needed));
    }
    Snapshot snapshot =
        new Snapshot(index, state.log.term(index), state.memberships.at(index), data);
    state.compact(snapshot, base);
    trace(RaftTrace.Action.COMPACT, "to " + base + ", " + snapshot);
  }

  private void stop() {
    if (leadership != null) {
      Transfer transfer = leadership.end(Outcome.Reason.STOPPED, null);
      if (transfer != null) {
        transfer.failed(Outcome.Reason.STOPPED, null, state.outbox);
      }
      leadership = null;
    }
    if (pendingTransfer != null) {
      pendingTransfer.failed(Outcome.Reason.STOPPED, null, state.outbox);
      pendingTransfer = null;
    }
    forwardedReads.stop(state);
    role = RaftRole.FOLLOWER;
    leader = null;
    isStopped = true;
  }

  // ---- timeouts

  private void tick() {
    electionElapsed++;
    forwardedReads.tick(state);
    if (ignoredPreVote != null && ++ignoredPreVoteElapsed > state.settings.heartbeatTicks()) {
      ignoredPreVote = null;
    }
    if (pendingTransfer != null && pendingTransfer.tick(2 * state.settings.electionTicks())) {
      pendingTransfer.failed(Outcome.Reason.TIMED_OUT, leader, state.outbox);
      pendingTransfer = null;
    }
    if (leadership != null) {
      String stepDownReason = leadership.tick();
      if (stepDownReason != null) {
        becomeFollower(state.term(), null, stepDownReason);
      }
    } else if (electionElapsed >= electionTimeout && mayCampaign()) {
      suspicion = null;
      becomePreCandidate("timeout");
    } else if (suspicion != null && !suspicion.tick()) {
      suspicion = null;
    } else {
      campaignInTurn();
    }
  }

  /// Drops the lease of a leader that seems to have crashed. A new term still needs the pre-votes
  /// of a majority, so one false signal deposes no leader.
  private void crashSignal(NodeId node) {
    if (role != RaftRole.FOLLOWER
        || suspicion != null
        || leader == null
        || !leader.node().equals(node)
        || !state.membership().isVoter(state.self)) {
      return;
    }
    suspicion = new Suspicion(leader, state);
    RaftMessage.RequestVote ignored = ignoredPreVote;
    ignoredPreVote = null;
    if (ignored != null) {
      handleVoteRequest(ignored);
    }
    campaignInTurn();
  }

  private void campaignInTurn() {
    if (suspicion != null && suspicion.takeTurn()) {
      becomePreCandidate("crash signal");
    }
  }

  /// Whether this member may start an election. A removed voter campaigns until it knows that its
  /// removal is committed (Raft thesis §4.2.2): the voters that lack that entry may need its vote,
  /// and it refuses them because its log is longer. It counts votes by the new membership, so its
  /// own vote does not count.
  private boolean mayCampaign() {
    return state.membership().isVoter(state.self)
        || (!isMembershipCommitted() && state.memberships.previous().isVoter(state.self));
  }

  private void resetElectionTimeout() {
    electionElapsed = 0;
    electionTimeout = state.settings.electionTicks() + draws.below(state.settings.electionTicks());
  }

  /// Whether the leader's lease holds. A voter ignores candidates while it receives messages from a
  /// leader (Raft thesis §4.2.3). On the leader itself the lease holds until it steps down, which
  /// check-quorum forces when it loses its quorum.
  private boolean hasLeaderLease() {
    return leader != null
        && suspicion == null
        && (leadership != null || electionElapsed < state.settings.electionTicks());
  }

  // ---- roles

  private void become(
      RaftRole to, @Nullable MemberId newLeader, RaftTrace.Action action, String reason) {
    role = to;
    if (to != RaftRole.PRE_CANDIDATE) {
      suspicion = null;
    }
    leader = newLeader;
    if (pendingTransfer != null && newLeader != null) {
      pendingTransfer.succeeded(newLeader, state.outbox);
      pendingTransfer = null;
    }
    forwardedReads.leaderIs(newLeader, state);
    trace(action, reason);
  }

  private void becomeFollower(long term, @Nullable MemberId newLeader, String reason) {
    if (term > state.term()) {
      state.enterTerm(term);
    }
    if (leadership != null) {
      pendingTransfer = leadership.end(Outcome.Reason.NOT_LEADER, newLeader);
      leadership = null;
    }
    resetElectionTimeout();
    become(RaftRole.FOLLOWER, newLeader, RaftTrace.Action.BECOME_FOLLOWER, reason);
  }

  /// Starts a pre-vote. The term does not increase, so a partitioned or removed member does not
  /// disrupt the leader (Raft thesis §9.6).
  private void becomePreCandidate(String reason) {
    resetElectionTimeout();
    become(RaftRole.PRE_CANDIDATE, null, RaftTrace.Action.BECOME_PRE_CANDIDATE, reason);
    votes.clear();
    votes.add(state.self);
    if (hasQuorumOfVotes()) {
      becomeCandidate(false, "alone");
      return;
    }
    for (MemberId voter : otherVoters()) {
      state.outbox.send(requestVote(voter, true, false));
    }
  }

  private void becomeCandidate(boolean isTransfer, String reason) {
    resetElectionTimeout();
    state.enterTerm(state.term() + 1);
    state.voteFor(state.self);
    become(RaftRole.CANDIDATE, null, RaftTrace.Action.BECOME_CANDIDATE, reason);
    votes.clear();
    state.outbox.whenDurable(new Outbox.Dependent.OwnVote(state.term()));
    for (MemberId voter : otherVoters()) {
      state.outbox.sendWhenDurable(requestVote(voter, false, isTransfer));
    }
  }

  private void becomeLeader() {
    resetElectionTimeout();
    assembly = null;
    // Set before the trace event, so that the trace shows the leader with its first entry.
    leadership = new Leadership(state);
    become(RaftRole.LEADER, state.self, RaftTrace.Action.BECOME_LEADER, "votes of " + votes);
  }

  private List<MemberId> otherVoters() {
    return state.membership().voters().stream().filter(m -> !m.equals(state.self)).toList();
  }

  private boolean hasQuorumOfVotes() {
    int count = 0;
    for (MemberId voter : state.membership().voters()) {
      if (votes.contains(voter)) {
        count++;
      }
    }
    return count >= state.membership().quorum();
  }

  private RaftMessage.RequestVote requestVote(
      MemberId voter, boolean isPreVote, boolean isTransfer) {
    RaftMessage.Header header = state.headerTo(voter);
    if (isPreVote) {
      header =
          new RaftMessage.Header(header.group(), header.from(), header.to(), header.term() + 1);
    }
    return new RaftMessage.RequestVote(
        header, isPreVote, isTransfer, state.log.lastIndex(), state.log.lastTerm());
  }

  // ---- persistence

  private void persisted(long batchId) {
    List<Outbox.Dependent> released = state.outbox.persisted(batchId);
    state.log.writeEnded();
    for (Outbox.Dependent dependent : released) {
      switch (dependent) {
        case Outbox.Dependent.Message(RaftMessage message) -> {
          // Drop a message of an earlier term. The same batch may have started a later term and
          // truncated the entries that an ack of the earlier term refers to.
          if (message.header().term() == state.term() && !isObsoleteVoteRequest(message)) {
            state.outbox.send(message);
          }
        }
        case Outbox.Dependent.OwnVote(long term) -> ownVotePersisted(term);
      }
    }
  }

  /// Whether this is a vote request of a member that is no longer a candidate, because it found the
  /// term's leader or gave up while its own vote was being written. Sending the request would waste
  /// the receiver's vote.
  private boolean isObsoleteVoteRequest(RaftMessage message) {
    return message instanceof RaftMessage.RequestVote && role != RaftRole.CANDIDATE;
  }

  private void ownVotePersisted(long term) {
    if (role == RaftRole.CANDIDATE && term == state.term()) {
      votes.add(state.self);
      if (hasQuorumOfVotes()) {
        becomeLeader();
      }
    }
  }

  // ---- messages

  private void receive(RaftMessage message) {
    RaftMessage.Header header = message.header();
    if (!header.group().equals(state.group)
        || !state.rules.isAddressedTo(header.to(), state.self)
        || header.from().equals(state.self)) {
      return; // For another group or incarnation, or sent by this member itself.
    }
    if (suspicion != null && suspicion.isOf(header.from())) {
      if (suspicion.isRecent()) {
        // The leader may have sent this message before it crashed. Accepting it would renew the
        // lease for a whole election timeout.
        return;
      }
      suspicion = null;
    }
    switch (message) {
      case RaftMessage.RequestVote m -> handleVoteRequest(m);
      case RaftMessage.Vote m -> handleVote(m);
      case RaftMessage.AppendEntries m -> {
        if (acceptLeader(header)) {
          appendEntries(m);
        }
      }
      case RaftMessage.Heartbeat m -> {
        if (acceptLeader(header)) {
          heartbeat(m);
        }
      }
      case RaftMessage.InstallSnapshot m -> {
        if (acceptLeader(header)) {
          installSnapshot(m);
        }
      }
      case RaftMessage.TimeoutNow m -> timeoutNow(m);
      case RaftMessage.AppendAck m -> {
        Progress progress = progressOf(header);
        if (progress != null && leadership != null) {
          leadership.acked(progress, m.matchIndex());
        }
      }
      case RaftMessage.AppendReject m -> {
        Progress progress = progressOf(header);
        if (progress != null && leadership != null) {
          leadership.rejected(progress, m);
        }
      }
      case RaftMessage.HeartbeatAck m -> {
        Progress progress = progressOf(header);
        if (progress != null && leadership != null) {
          leadership.heartbeatAcked(progress, m.round());
        }
      }
      case RaftMessage.SnapshotProgress m -> {
        Progress progress = progressOf(header);
        if (progress != null && leadership != null) {
          leadership.snapshotProgressed(progress, m);
        }
      }
      case RaftMessage.ReadRequest m -> handleReadRequest(m);
      case RaftMessage.ReadReply m -> forwardedReads.replied(m, state, leader);
    }
  }

  private void handleVoteRequest(RaftMessage.RequestVote request) {
    MemberId candidate = request.header().from();
    long term = request.header().term();
    if (!request.isTransfer() && hasLeaderLease()) {
      if (request.isPreVote()) {
        ignoredPreVote = request;
        ignoredPreVoteElapsed = 0;
      }
      return;
    }
    if (term < state.term()) {
      sendVoteResponse(request, state.term(), false);
      return;
    }
    boolean isUpToDate =
        state.rules.isUpToDate(
            request.lastIndex(), request.lastTerm(), state.log.lastIndex(), state.log.lastTerm());
    if (request.isPreVote()) {
      boolean isSelfBetterCandidate = !isUpToDate || winsTie(request);
      boolean isGranted = term > state.term() && !isSelfBetterCandidate;
      sendVoteResponse(request, isGranted ? term : state.term(), isGranted);
      if (suspicion != null && isGranted) {
        suspicion.granted();
      } else if (suspicion != null && isSelfBetterCandidate) {
        suspicion.refused();
        campaignInTurn();
      }
      return;
    }
    if (term > state.term()) {
      becomeFollower(term, null, "candidate " + candidate);
    }
    if (!isUpToDate || leader != null || !state.rules.mayVoteFor(candidate, state.votedFor())) {
      sendVoteResponse(request, term, false);
      return;
    }
    state.voteFor(candidate);
    resetElectionTimeout();
    trace(RaftTrace.Action.GRANT_VOTE, "for " + candidate);
    state.outbox.sendWhenDurable(vote(request, term, true));
  }

  /// Whether this member wins against a pre-candidate with an equal log; the lower id wins. After a
  /// crash signal, the pre-vote requests of two voters cross whenever a message takes longer than a
  /// turn. If each voter granted the other's request, they would split the vote.
  private boolean winsTie(RaftMessage.RequestVote request) {
    return suspicion != null
        && !suspicion.hasYielded()
        && role == RaftRole.PRE_CANDIDATE
        && request.lastIndex() == state.log.lastIndex()
        && request.lastTerm() == state.log.lastTerm()
        && state.self.compareTo(request.header().from()) < 0;
  }

  private void sendVoteResponse(RaftMessage.RequestVote request, long term, boolean isGranted) {
    // A refusal or a pre-vote promises nothing, so it need not wait for the disk.
    state.outbox.send(vote(request, term, isGranted));
  }

  private RaftMessage.Vote vote(RaftMessage.RequestVote request, long term, boolean isGranted) {
    RaftMessage.Header header =
        new RaftMessage.Header(state.group, state.self, request.header().from(), term);
    return new RaftMessage.Vote(header, request.isPreVote(), isGranted);
  }

  private void handleVote(RaftMessage.Vote vote) {
    RaftMessage.Header header = vote.header();
    boolean isGrantedPreVote = vote.isPreVote() && vote.isGranted();
    if (header.term() > state.term() && !isGrantedPreVote) {
      if (state.membership().isMember(header.from())) {
        becomeFollower(header.term(), null, "later term of " + header.from());
      }
      return;
    }
    boolean counts =
        vote.isPreVote()
            ? role == RaftRole.PRE_CANDIDATE && header.term() == state.term() + 1
            : role == RaftRole.CANDIDATE && header.term() == state.term();
    if (!vote.isGranted() || !counts || (suspicion != null && suspicion.hasYielded())) {
      return;
    }
    votes.add(header.from());
    if (!hasQuorumOfVotes()) {
      return;
    }
    if (vote.isPreVote()) {
      becomeCandidate(false, "pre-votes of " + votes);
    } else if (votes.contains(state.self)) {
      becomeLeader();
    }
  }

  /// Returns whether the sender is the current leader. If so, this member follows it and resets its
  /// election timer.
  private boolean acceptLeader(RaftMessage.Header header) {
    if (header.term() < state.term()) {
      // Tell the stale leader the newer term, even if this member cannot win an election.
      state.outbox.send(new RaftMessage.HeartbeatAck(state.headerTo(header.from()), 0));
      return false;
    }
    if (header.term() == state.term()) {
      state.check(
          leader == null || leader.equals(header.from()),
          "R3 one leader in a term",
          header.from() + " and " + leader + " lead term " + header.term());
    }
    if (header.term() > state.term() || role != RaftRole.FOLLOWER || leader == null) {
      becomeFollower(header.term(), header.from(), "leader " + header.from());
    }
    electionElapsed = 0;
    return true;
  }

  /// Returns the progress of a response's sender, or null if the response is not for the current
  /// leadership. A newer term from a member makes this member a follower.
  private @Nullable Progress progressOf(RaftMessage.Header header) {
    if (header.term() > state.term()) {
      if (state.membership().isMember(header.from())) {
        becomeFollower(header.term(), null, "later term of " + header.from());
      }
      return null;
    }
    if (leadership == null || header.term() < state.term()) {
      return null;
    }
    return leadership.heardFrom(header.from());
  }

  private void heartbeat(RaftMessage.Heartbeat message) {
    commitTo(message.commitIndex());
    state.outbox.send(
        new RaftMessage.HeartbeatAck(state.headerTo(message.header().from()), message.round()));
  }

  private void appendEntries(RaftMessage.AppendEntries message) {
    MemberId from = message.header().from();
    List<Entry> entries = message.entries();
    long endIndex = message.prevIndex() + entries.size();
    if (message.prevIndex() < state.commitIndex()) {
      // Committed entries match the leader's, so only the entries after them are compared.
      if (endIndex <= state.commitIndex()) {
        ack(from, state.commitIndex());
        return;
      }
      entries = entries.subList((int) (state.commitIndex() - message.prevIndex()), entries.size());
    } else if (!state.log.matches(message.prevIndex(), message.prevTerm())) {
      reject(from, message.prevIndex());
      return;
    }
    accept(entries);
    commitTo(Math.min(message.commitIndex(), endIndex));
    ack(from, state.rules.matchIndex(endIndex, state.log.lastIndex()));
  }

  /// Appends the entries that the log lacks. The log is truncated only at a conflict, because a
  /// delayed message must not remove entries that a later message added (Raft paper §5.3).
  private void accept(List<Entry> entries) {
    int existing = 0;
    while (existing < entries.size() && entries.get(existing).index() <= state.log.lastIndex()) {
      Entry entry = entries.get(existing);
      if (state.rules.isConflict(state.log.entry(entry.index()), entry)) {
        state.truncateAfter(entry.index() - 1);
        trace(RaftTrace.Action.TRUNCATE_CONFLICT, "after " + (entry.index() - 1));
        break;
      }
      existing++;
    }
    if (existing < entries.size()) {
      state.append(entries.subList(existing, entries.size()));
      trace(RaftTrace.Action.ACCEPT_ENTRIES, "");
    }
  }

  private void ack(MemberId to, long matchIndex) {
    state.outbox.sendWhenDurable(new RaftMessage.AppendAck(state.headerTo(to), matchIndex));
  }

  private void reject(MemberId to, long prevIndex) {
    long conflictTerm = 0;
    long conflictIndex = state.log.lastIndex() + 1;
    if (state.log.hasTerm(prevIndex)) {
      conflictTerm = state.log.term(prevIndex);
      // Committed entries match, so the leader need not probe below the commit index.
      conflictIndex = Math.max(state.log.firstIndexOfTermAt(prevIndex), state.commitIndex() + 1);
    }
    trace(RaftTrace.Action.REJECT_ENTRIES, "after " + prevIndex);
    state.outbox.send(
        new RaftMessage.AppendReject(state.headerTo(to), prevIndex, conflictTerm, conflictIndex));
  }

  private void commitTo(long index) {
    if (state.commitTo(index)) {
      trace(RaftTrace.Action.ADVANCE_COMMIT_INDEX, "");
    }
  }

  private void installSnapshot(RaftMessage.InstallSnapshot chunk) {
    MemberId from = chunk.header().from();
    if (chunk.lastIndex() <= state.commitIndex()) {
      assembly = null;
      ack(from, state.commitIndex());
      return;
    }
    if (state.log.matches(chunk.lastIndex(), chunk.lastTerm())) {
      // The log already has these entries; the snapshot only shows that they are committed.
      assembly = null;
      commitTo(chunk.lastIndex());
      ack(from, chunk.lastIndex());
      return;
    }
    if (chunk.snapshotBytes() > state.settings.snapshotBytesMax()) {
      return;
    }
    SnapshotAssembly assembling = SnapshotAssembly.of(assembly, chunk);
    assembly = assembling;
    assembling.add(chunk);
    Snapshot snapshot = assembling.isWhole() ? assembling.toSnapshot() : null;
    if (snapshot != null) {
      assembly = null;
      state.install(snapshot);
      trace(RaftTrace.Action.INSTALL_SNAPSHOT, snapshot.toString());
      ack(from, snapshot.lastIndex());
      return;
    }
    if (assembling.isWhole()) {
      assembly = null; // The snapshot was corrupted in transit; request it from the start.
    }
    int nextOffset = assembling.isWhole() ? 0 : assembling.nextOffset();
    state.outbox.send(
        new RaftMessage.SnapshotProgress(state.headerTo(from), chunk.lastIndex(), nextOffset));
  }

  private void timeoutNow(RaftMessage.TimeoutNow message) {
    long term = message.header().term();
    if (term > state.term()) {
      becomeFollower(term, message.header().from(), "leader " + message.header().from());
    }
    if (term == state.term() && role == RaftRole.FOLLOWER && mayCampaign()) {
      becomeCandidate(true, "asked by " + message.header().from());
    }
  }

  private void handleReadRequest(RaftMessage.ReadRequest request) {
    MemberId from = request.header().from();
    if (leadership == null || pendingReads() >= state.settings.readsMax()) {
      state.outbox.send(new RaftMessage.ReadReply(state.headerTo(from), request.readId(), 0));
    } else {
      leadership.read(new ReadIndex.Asker.Follower(from, request.readId()));
    }
  }

  // ---- end of a step

  private List<RaftEffect> endStep() {
    if (isStopped) {
      return state.outbox.drain();
    }
    if (leadership != null && leadership.advance()) {
      trace(RaftTrace.Action.ADVANCE_COMMIT_INDEX, "");
    }
    announceLeadership();
    if (state.applyCommitted()) {
      trace(RaftTrace.Action.APPLY, "");
    }
    forwardedReads.answerApplied(state);
    if (leadership != null) {
      leadership.answerApplied();
      if (leadership.isRemoved()) {
        leadership.handOver();
        becomeFollower(state.term(), null, "removed");
        announceLeadership();
      }
    }
    state.checkCheap();
    return state.outbox.drain(state.log);
  }

  private void announceLeadership() {
    RaftEffect.LeadershipChanged last = lastAnnounced;
    if (last == null
        || last.role() != role
        || last.term() != state.term()
        || !Objects.equals(last.leader(), leader)) {
      lastAnnounced = new RaftEffect.LeadershipChanged(role, state.term(), leader);
      state.outbox.add(lastAnnounced);
    }
  }

  /// Traces a request only if it appended an entry. A refused request leaves no trace event.
  private void traceAppend(long lastIndexBefore, RaftTrace.Action action, String detail) {
    if (lastIndex() > lastIndexBefore) {
      trace(action, detail);
    }
  }

  private void trace(RaftTrace.Action action, String detail) {
    trace.happened(action, this, detail);
  }

  // ---- accessors

  public MemberId self() {
    return state.self;
  }

  public RaftRole role() {
    return role;
  }

  public long term() {
    return state.term();
  }

  public @Nullable MemberId votedFor() {
    return state.votedFor();
  }

  /// The leader of the current term, or null if it is unknown.
  public @Nullable MemberId leader() {
    return leader;
  }

  /// Whether this voter has dropped its leader's lease because of a crash signal.
  public boolean suspectsLeader() {
    return suspicion != null;
  }

  public long commitIndex() {
    return state.commitIndex();
  }

  public long appliedIndex() {
    return state.appliedIndex();
  }

  /// The last index of the log in memory.
  public long lastIndex() {
    return state.log.lastIndex();
  }

  /// The last index that is known to be durable.
  public long durableIndex() {
    return state.log.durableIndex();
  }

  /// Index of the entry before the first one in memory.
  public long baseIndex() {
    return state.log.baseIndex();
  }

  /// The latest snapshot, whether received from a leader or taken locally.
  public Snapshot snapshot() {
    return state.log.snapshot();
  }

  /// The entry at an index above [#baseIndex()] and up to [#lastIndex()].
  public Entry entry(long index) {
    return state.log.entry(index);
  }

  /// The membership in effect, which may be uncommitted.
  public Membership membership() {
    return state.membership();
  }

  /// Whether the membership in effect is committed.
  public boolean isMembershipCommitted() {
    return state.memberships.currentIndex() <= state.commitIndex();
  }

  /// The highest index that another member has acknowledged to this leader. Returns -1 if this
  /// member is not the leader, or does not replicate to `member`.
  public long matchIndexOf(MemberId member) {
    Progress progress = leadership == null ? null : leadership.progress(member);
    return progress == null ? -1 : progress.matchIndex();
  }

  @Override
  public String toString() {
    return role + " " + state;
  }
}
