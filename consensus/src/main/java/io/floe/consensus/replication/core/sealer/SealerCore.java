package io.floe.consensus.replication.core.sealer;

import io.floe.consensus.BrokenInvariant;
import io.floe.consensus.replication.message.ReplicationMessage.Fence;
import io.floe.consensus.replication.message.ReplicationMessage.FenceReport;
import io.floe.consensus.replication.message.ReplicationMessage.Recover;
import io.floe.consensus.replication.message.ReplicationMessage.RecoverFailed;
import io.floe.consensus.replication.message.ReplicationMessage.Recovered;
import io.floe.consensus.replication.message.SegmentDescription;
import io.floe.model.NodeId;
import io.floe.model.StoreIncarnation;
import io.floe.model.metadata.FeatureLevel;
import io.floe.model.metadata.ReplicaId;
import io.floe.model.metadata.SegmentState;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// One node's part in sealing one segment on failure: fences the copies, finds the end L that
/// covers everything that was acked, has enough copies completed to L, and commits the seal
/// together with the segment that follows. A shell runs up to 1,000 of them and merges their
/// proposals.
///
/// What it holds to:
/// - Every attempt has a number that the metadata gave it; answers to another one are dropped.
/// - L is the largest end that any of at least Qr fenced copies can read; not while so many others
///   may have acked the record there that it may have been committed.
/// - L and D stay for the whole attempt, whatever comes later.
/// - The commit names at least Qa copies that hold [B, L), synced, and fails unless the segment is
///   still at this attempt. Of an unknown outcome the metadata is read.
/// - From feature level 6, if no other store can be completed, the commit names one replica fewer
///   for each damaged one, but at least one. Repair restores the others after the seal.
/// - Another node's attempt is replaced only when that node is gone or shows no progress, after a
///   random delay that grows with the attempts.
///
/// See [SealerState] for the transitions. The same class runs in the actor and in the simulator.
///
/// Thread-safety: none. Errors: [BrokenInvariant] when copies contradict each other; the node must
/// stop. Source: `docs/internals/replication.md`.
public final class SealerCore {
  private final SegmentDescription segment;
  private final NodeId self;
  private final SealerSettings settings;
  private final SealerRules rules;
  private final SealerTrace trace;

  private SealerState state = SealerState.WATCHING;
  private SegmentState applied = new SegmentState.Open();
  private long metadataVersion;
  private boolean isWanted;
  private boolean isSealerLost;
  private boolean isStepping;
  private long nowNanos;
  private long draw;

  /// When something was last sent or heard that is to be repeated.
  private long sentNanos;

  /// When the named sealer may be replaced; -1 while it is not decided.
  private long takeoverNanos = -1;

  private List<ReplicaId> alive = List.of();
  private List<ReplicaId> lost = List.of();
  private FeatureLevel featureLevel = FeatureLevel.INITIAL;

  // Of the attempt.
  private long attempt;
  private SealReplicas copies;
  private SealReplicas.Verdict.@Nullable End end;
  private final List<ReplicaId> complete = new ArrayList<>();
  private final List<Recovery> recoveries = new ArrayList<>();

  /// Damaged replicas. Only a repair after the seal can replace them.
  private final List<ReplicaId> damaged = new ArrayList<>();

  /// Since when enough copies are complete; -1 while they are not.
  private long enoughNanos = -1;

  /// Offsets to leave out when the end has to be forced; -1 while nobody gave anything up.
  private long forcedJump = -1;

  /// When the fences of the attempt were sent first.
  private long attemptNanos;

  /// Whether the end follows from an operator's act alone.
  private boolean isEndForced;

  private @Nullable SealProposal proposal;
  private String blockedFor = "";

  /// A copy that is being completed.
  private static final class Recovery {
    private final ReplicaId target;
    private int source;
    private long sentNanos;

    /// At its last answer. It is asked on, since there may be room again; but not waited for.
    private boolean isFull;

    private Recovery(ReplicaId target) {
      this.target = target;
    }
  }

  public SealerCore(
      SegmentDescription segment,
      NodeId self,
      SealerSettings settings,
      SealerRules rules,
      SealerTrace trace) {
    this.segment = segment;
    this.self = self;
    this.settings = settings;
    this.rules = rules;
    this.trace = trace;
    copies = new SealReplicas(segment, rules);
  }

  public SegmentDescription segment() {
    return segment;
  }

  public SealerState state() {
    return state;
  }

  /// The attempt that is or was this node's last one; 0 before the first.
  public long attempt() {
    return attempt;
  }

  /// Where the segment ends, as this attempt found it; -1 before.
  public long foundEnd() {
    return end == null ? -1 : end.endOffset();
  }

  /// Members of R whose reports this attempt has.
  public List<ReplicaId> answered() {
    List<ReplicaId> answered = new ArrayList<>();
    for (int i = 0; i < segment.replicas().size(); i++) {
      if (copies.of(i) != null) {
        answered.add(segment.replicas().get(i));
      }
    }
    return answered;
  }

  /// Takes one event and says what is to be done.
  public void step(SealerEvent event, SealerEffects effects) {
    if (isStepping) {
      throw new BrokenInvariant("one step at a time", "an effect called the sealer");
    }
    if (state == SealerState.DONE) {
      return;
    }
    isStepping = true;
    switch (event) {
      case SealerEvent.Wanted e -> wanted(e.reason(), effects);
      case SealerEvent.TakeOver e -> takeOver(e.reason(), effects);
      case SealerEvent.StateApplied e -> stateApplied(e, effects);
      case SealerEvent.Gone e -> done(isOwnEmptySeal(), "left the chain", effects);
      case SealerEvent.ProposalUnknown e -> proposalUnknown(effects);
      case SealerEvent.ProposalRefused e -> proposalRefused(e.cause(), effects);
      case SealerEvent.Alive e -> {
        alive = e.stores();
        goOn(effects);
      }
      case SealerEvent.Lost e -> {
        lost = e.stores();
        goOn(effects);
      }
      case SealerEvent.LevelApplied e -> {
        featureLevel = e.level();
        goOn(effects);
      }
      case SealerEvent.Placed e -> placed(e.next(), effects);
      case SealerEvent.Reported e -> reported(e.from(), e.report(), effects);
      case SealerEvent.Refused e -> {
        // Another life of the store, an attempt that the metadata will show, or a seal that it
        // will: nothing of it counts.
      }
      case SealerEvent.CopyRecovered e -> recovered(e.from(), e.recovered(), effects);
      case SealerEvent.CopyFailed e -> failed(e.from(), e.failure(), effects);
      case SealerEvent.Progress e -> progress(e.attempt());
      case SealerEvent.SealerLost e -> {
        isSealerLost = true;
        takeoverNanos = -1;
      }
      case SealerEvent.ForceSeal e -> {
        forcedJump = e.jump();
        takeOver("forced", effects); // Whoever seals it cannot, or nobody would have asked.
        goOn(effects);
      }
      case SealerEvent.Tick e -> tick(e, effects);
    }
    isStepping = false;
  }

  // ---- attempts

  private void wanted(String reason, SealerEffects effects) {
    isWanted = true;
    if (state != SealerState.WATCHING) {
      return;
    }
    if (applied instanceof SegmentState.Open || isNamedSelf()) {
      // Named as in a former life: that attempt's answers went to another process.
      begin(reason, effects);
    }
  }

  private void takeOver(String reason, SealerEffects effects) {
    isWanted = true;
    if (state == SealerState.WATCHING) {
      begin(reason, effects);
    }
  }

  private boolean isNamedSelf() {
    return applied instanceof SegmentState.Sealing sealing && sealing.sealer().equals(self);
  }

  private long appliedAttempt() {
    return applied instanceof SegmentState.Sealing sealing ? sealing.attempt() : 0;
  }

  private void begin(String reason, SealerEffects effects) {
    become(SealerState.BEGINNING, reason);
    sentNanos = nowNanos;
    effects.proposeBeginSeal(appliedAttempt());
  }

  private void stateApplied(SealerEvent.StateApplied event, SealerEffects effects) {
    if (event.metadataVersion() < metadataVersion) {
      return; // A read that another one overtook.
    }
    SegmentState before = applied;
    applied = event.state();
    metadataVersion = event.metadataVersion();
    switch (applied) {
      case SegmentState.Open open -> openApplied(effects);
      case SegmentState.Sealing sealing ->
          sealingApplied(sealing, !before.equals(applied), effects);
      case SegmentState.Sealed sealed -> done(isOwn(sealed), "SEALED is applied", effects);
    }
  }

  private void openApplied(SealerEffects effects) {
    if (state == SealerState.BEGINNING) {
      // It was read again, and the proposal is not there.
      sentNanos = nowNanos;
      effects.proposeBeginSeal(0);
    }
  }

  private void sealingApplied(
      SegmentState.Sealing sealing, boolean isChanged, SealerEffects effects) {
    if (sealing.sealer().equals(self) && sealing.attempt() > attempt) {
      if (state == SealerState.WATCHING && !isWanted) {
        // Of a former life of this process.
        begin("named in a previous incarnation", effects);
      } else if (state != SealerState.BEGINNING || isChanged) {
        beginAttempt(sealing.attempt(), effects);
      } else {
        effects.proposeBeginSeal(sealing.attempt());
      }
    } else if (sealing.sealer().equals(self)) {
      // Still at this attempt: what was proposed is not applied.
      if (state == SealerState.COMMITTING && proposal != null) {
        sentNanos = nowNanos;
        effects.proposeSealAndOpen(proposal);
      }
    } else if (isChanged) {
      isSealerLost = false;
      takeoverNanos = -1;
      become(SealerState.WATCHING, "node " + sealing.sealer() + " seals");
    } else if (state == SealerState.BEGINNING) {
      sentNanos = nowNanos;
      effects.proposeBeginSeal(sealing.attempt());
    }
  }

  private void beginAttempt(long number, SealerEffects effects) {
    attempt = number;
    attemptNanos = nowNanos;
    isEndForced = false;
    copies = new SealReplicas(segment, rules);
    end = null;
    complete.clear();
    recoveries.clear();
    damaged.clear();
    enoughNanos = -1;
    proposal = null;
    blockedFor = "";
    become(SealerState.FENCING, "attempt " + number);
    sendFences(effects);
  }

  private void sendFences(SealerEffects effects) {
    sentNanos = nowNanos;
    Fence fence = new Fence(segment, attempt, metadataVersion);
    for (int i = 0; i < segment.replicas().size(); i++) {
      if (copies.of(i) == null) {
        effects.send(segment.replicas().get(i).node(), fence);
      }
    }
  }

  // ---- the end

  private void reported(NodeId from, FenceReport report, SealerEffects effects) {
    int replica = replicaOf(from, report.store());
    boolean isAwaited =
        state == SealerState.FENCING
            || state == SealerState.REPAIRING
            || state == SealerState.PLACING;
    if (replica < 0 || report.attempt() != attempt || !isAwaited) {
      return;
    }
    copies.add(replica, report);
    if (end != null) {
      sort(replica, report);
    }
    goOn(effects);
  }

  private int replicaOf(NodeId node, StoreIncarnation store) {
    for (int i = 0; i < segment.replicas().size(); i++) {
      ReplicaId replica = segment.replicas().get(i);
      if (replica.node().equals(node) && rules.isReplica(replica, store)) {
        return i;
      }
    }
    return -1;
  }

  private void goOn(SealerEffects effects) {
    if (state == SealerState.FENCING) {
      findEnd(effects);
    }
    if (state == SealerState.REPAIRING) {
      repair(effects);
    }
  }

  private void findEnd(SealerEffects effects) {
    SealReplicas.Verdict verdict = copies.judge(lost);
    if (forcedJump >= 0 && !(verdict instanceof SealReplicas.Verdict.End)) {
      // What lives may hold more than what has answered: nothing is given up that can be had.
      boolean isPatient = nowNanos - attemptNanos < settings.idleNanos();
      if (isAnswerExpected() && isPatient) {
        return;
      }
      verdict = copies.longestOrNone();
      isEndForced = true;
    }
    switch (verdict) {
      case SealReplicas.Verdict.Wait wait -> {
        if (copies.count()
            >= rules.recoveryQuorum(segment.replicas().size(), segment.ackQuorum())) {
          blocked(wait.why(), effects);
        }
      }
      case SealReplicas.Verdict.Stuck stuck -> blocked(stuck.why(), effects);
      case SealReplicas.Verdict.End found -> {
        end = found;
        if (!found.countedShort().isEmpty()) {
          effects.countedShort(found.endOffset(), found.countedShort());
        }
        become(SealerState.REPAIRING, "ends at " + found.endOffset());
        for (int i = 0; i < segment.replicas().size(); i++) {
          FenceReport report = copies.of(i);
          if (report != null) {
            sort(i, report);
          }
        }
      }
    }
  }

  private void blocked(String why, SealerEffects effects) {
    if (!why.equals(blockedFor)) {
      blockedFor = why;
      effects.blocked(why);
    }
  }

  private SealReplicas.Verdict.End end() {
    return Objects.requireNonNull(end);
  }

  /// Whether a copy is complete, or is to be completed.
  private void sort(int replica, FenceReport report) {
    ReplicaId store = segment.replicas().get(replica);
    if (complete.contains(store)) {
      return;
    }
    if (report.endOffset() >= end().endOffset()) {
      checkDigest(store, report.endOffset(), report.digest());
      complete.add(store);
    } else if (recovery(store) == null && !damaged.contains(store)) {
      recoveries.add(new Recovery(store));
    }
  }

  private void checkDigest(ReplicaId store, long endOffset, long digest) {
    if (endOffset == end().endOffset() && digest != end().digest()) {
      throw new BrokenInvariant("I1 UniqueContent", store + " differs below the end: " + this);
    }
  }

  private @Nullable Recovery recovery(ReplicaId store) {
    for (Recovery each : recoveries) {
      if (each.target.equals(store)) {
        return each;
      }
    }
    return null;
  }

  // ---- repair

  private void repair(SealerEffects effects) {
    boolean isEmpty = end().endOffset() == segment.baseOffset();
    if (isEmpty) {
      place(effects); // It holds nothing and leaves the chain.
      return;
    }
    addNewCopies();
    for (Recovery each : recoveries) {
      if (each.sentNanos == 0 || nowNanos - each.sentNanos >= settings.resendNanos()) {
        sendRecover(each, effects);
      }
    }
    if (complete.size() < segment.ackQuorum()) {
      sealBelowQuorum(effects);
    } else if (hasWaited(settings.graceNanos()) || (recoveries.isEmpty() && !isAnswerExpected())) {
      place(effects);
    }
  }

  /// Seals on fewer than Qa replicas if only damage stands in the way. A damaged replica cannot be
  /// repaired before the seal, so waiting would add no redundancy. See ADR 0042.
  private void sealBelowQuorum(SealerEffects effects) {
    boolean isOnlyDamageLeft =
        expectedRecoveries() == 0
            && complete.stream().anyMatch(alive::contains)
            && rules.isQuorumWithDamaged(complete.size(), damaged.size(), segment.ackQuorum());
    String levelProblem =
        featureLevel.problem(FeatureLevel.CLUSTER_SETTINGS, "a seal without the damaged replicas");
    if (!isOnlyDamageLeft || levelProblem != null) {
      enoughNanos = -1;
      if (recoveries.isEmpty()) {
        String why = "only " + complete + " can hold all of it; no other store is alive";
        blocked(isOnlyDamageLeft ? why + "; " + levelProblem : why, effects);
      }
    } else if (hasWaited(settings.idleNanos()) || !isAnswerExpected()) {
      effects.belowQuorum(List.copyOf(complete), List.copyOf(damaged));
      place(effects);
    }
  }

  /// Whether enough replicas have been complete for this long. The first call starts the wait.
  private boolean hasWaited(long nanos) {
    if (enoughNanos < 0) {
      enoughNanos = nowNanos;
    }
    return nowNanos - enoughNanos >= nanos;
  }

  private long expectedRecoveries() {
    return recoveries.stream().filter(each -> !each.isFull && alive.contains(each.target)).count();
  }

  /// Stores that are none of R complete a quorum that R cannot.
  private void addNewCopies() {
    long expected = expectedRecoveries();
    for (ReplicaId store : alive) {
      if (complete.size() + expected >= segment.ackQuorum()) {
        return;
      }
      boolean isOfSegment = segment.replicas().stream().anyMatch(replica -> replica.equals(store));
      if (!isOfSegment
          && !complete.contains(store)
          && !damaged.contains(store)
          && recovery(store) == null) {
        recoveries.add(new Recovery(store));
        expected++;
      }
    }
  }

  private boolean isAnswerExpected() {
    for (int i = 0; i < segment.replicas().size(); i++) {
      if (copies.of(i) == null && alive.contains(segment.replicas().get(i))) {
        return true;
      }
    }
    return false;
  }

  private void sendRecover(Recovery recovery, SealerEffects effects) {
    if (complete.isEmpty()) {
      return;
    }
    recovery.sentNanos = Math.max(1, nowNanos);
    NodeId source = complete.get(recovery.source % complete.size()).node();
    effects.send(
        recovery.target.node(),
        new Recover(segment, attempt, end().endOffset(), end().digest(), source));
  }

  private void recovered(NodeId from, Recovered message, SealerEffects effects) {
    Recovery done = ofAttempt(from, message.store(), message.attempt());
    if (done == null || message.endOffset() < end().endOffset()) {
      return;
    }
    checkDigest(done.target, message.endOffset(), message.digest());
    recoveries.remove(done);
    complete.add(done.target);
    goOn(effects);
  }

  private void failed(NodeId from, RecoverFailed failure, SealerEffects effects) {
    Recovery failed = ofAttempt(from, failure.store(), failure.attempt());
    if (failed == null) {
      return;
    }
    if (failure.reason() == RecoverFailed.Reason.NEEDS_COPY) {
      recoveries.remove(failed);
      damaged.add(failed.target);
    } else {
      failed.source++; // Sent again, from there, after a while.
      failed.isFull = failure.reason() == RecoverFailed.Reason.NO_ROOM;
    }
    goOn(effects);
  }

  private @Nullable Recovery ofAttempt(NodeId from, StoreIncarnation store, long itsAttempt) {
    if (itsAttempt != attempt || end == null || state != SealerState.REPAIRING) {
      return null;
    }
    for (Recovery each : recoveries) {
      if (each.target.node().equals(from) && rules.isReplica(each.target, store)) {
        return each;
      }
    }
    return null;
  }

  // ---- commit

  private void place(SealerEffects effects) {
    become(SealerState.PLACING, complete.size() + " complete replicas");
    sentNanos = nowNanos;
    effects.askPlacement(holders());
  }

  /// Of a segment of which nothing is left every store holds all.
  private List<ReplicaId> holders() {
    return complete.isEmpty() && isEndForced ? alive : List.copyOf(complete);
  }

  private void placed(NextSegment next, SealerEffects effects) {
    if (state != SealerState.PLACING) {
      return;
    }
    long nextBase =
        isEndForced ? Math.addExact(copies.highestKnown(), forcedJump) : end().endOffset();
    SealProposal made =
        new SealProposal(
            segment,
            attempt,
            end().endOffset(),
            end().digest(),
            complete,
            next,
            nextBase,
            isEndForced);
    proposal = made;
    become(SealerState.COMMITTING, "at " + end().endOffset());
    sentNanos = nowNanos;
    effects.proposeSealAndOpen(made);
  }

  private void proposalUnknown(SealerEffects effects) {
    if (state == SealerState.BEGINNING || state == SealerState.COMMITTING) {
      sentNanos = nowNanos;
      effects.readMetadata();
    }
  }

  private void proposalRefused(SealerEvent.Cause cause, SealerEffects effects) {
    if (state != SealerState.COMMITTING || cause == SealerEvent.Cause.PRECONDITION) {
      proposalUnknown(effects);
    } else if (cause == SealerEvent.Cause.NEXT) {
      place(effects);
    } else {
      // A store that is another one by now holds nothing: all over again.
      begin("a final replica is gone", effects);
    }
  }

  private boolean isOwn(SegmentState.Sealed sealed) {
    SealProposal own = proposal;
    return state == SealerState.COMMITTING
        && own != null
        && own.endOffset() == sealed.endOffset()
        && own.digest() == sealed.digest()
        && own.finalReplicas().equals(sealed.replicas());
  }

  private boolean isOwnEmptySeal() {
    SealProposal own = proposal;
    return own != null && own.endOffset() == segment.baseOffset();
  }

  private void done(boolean isOurs, String reason, SealerEffects effects) {
    become(SealerState.DONE, reason);
    effects.done(isOurs);
  }

  // ---- time

  private void progress(long seenAttempt) {
    if (seenAttempt >= appliedAttempt()) {
      takeoverNanos = -1;
      isSealerLost = false;
    }
  }

  private void tick(SealerEvent.Tick event, SealerEffects effects) {
    nowNanos = event.nowNanos();
    draw = event.draw();
    boolean isTime = nowNanos - sentNanos >= settings.resendNanos();
    switch (state) {
      case WATCHING -> takeOverWhenIdle(effects);
      case BEGINNING -> {
        if (isTime) {
          sentNanos = nowNanos;
          effects.readMetadata();
        }
      }
      case FENCING -> {
        if (isTime) {
          sendFences(effects);
        }
        if (forcedJump >= 0) {
          goOn(effects); // Patience with what lives may be over.
        }
      }
      case REPAIRING -> {
        if (isTime) {
          sendFences(effects); // A copy that answers now may still become a final one.
        }
        goOn(effects);
      }
      case PLACING -> {
        if (isTime) {
          sentNanos = nowNanos;
          effects.askPlacement(holders());
        }
      }
      case COMMITTING -> {
        if (isTime) {
          sentNanos = nowNanos;
          effects.readMetadata();
        }
      }
      case DONE -> {}
    }
  }

  private void takeOverWhenIdle(SealerEffects effects) {
    if (applied instanceof SegmentState.Open) {
      return;
    }
    if (takeoverNanos < 0) {
      takeoverNanos = nowNanos + rules.timeoutNanos(settings, appliedAttempt(), isSealerLost, draw);
    } else if (nowNanos >= takeoverNanos) {
      takeoverNanos = -1;
      takeOver("the named sealer shows no progress", effects);
    }
  }

  private void become(SealerState to, String reason) {
    SealerState from = state;
    state = to;
    trace.became(segment.id(), from, to, reason);
  }

  @Override
  public String toString() {
    return "sealer "
        + self
        + " of segment "
        + segment.id()
        + ", "
        + state
        + ", attempt "
        + attempt
        + ", metadata "
        + applied
        + ", end "
        + end
        + ", "
        + copies.count()
        + " reports, complete "
        + complete
        + (blockedFor.isEmpty() ? "" : ", blocked: " + blockedFor);
  }
}
