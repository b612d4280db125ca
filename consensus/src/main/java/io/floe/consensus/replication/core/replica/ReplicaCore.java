package io.floe.consensus.replication.core.replica;

import io.floe.consensus.BrokenInvariant;
import io.floe.consensus.replication.message.OffsetRange;
import io.floe.consensus.replication.message.ReplicationMessage.Append;
import io.floe.consensus.replication.message.ReplicationMessage.Fence;
import io.floe.consensus.replication.message.ReplicationMessage.FenceRefused;
import io.floe.consensus.replication.message.ReplicationMessage.FenceReport;
import io.floe.consensus.replication.message.ReplicationMessage.Fenced;
import io.floe.consensus.replication.message.ReplicationMessage.Fetched;
import io.floe.consensus.replication.message.ReplicationMessage.LeadershipReply;
import io.floe.consensus.replication.message.ReplicationMessage.Nack;
import io.floe.consensus.replication.message.ReplicationMessage.Recover;
import io.floe.consensus.replication.message.ReplicationMessage.RecoverFailed;
import io.floe.consensus.replication.message.ReplicationMessage.Recovered;
import io.floe.consensus.replication.message.ReplicationMessage.Status;
import io.floe.consensus.replication.message.SegmentDescription;
import io.floe.model.NodeId;
import io.floe.model.metadata.ReplicaId;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One replica of a segment. It accepts the writer's appends in order and acknowledges them once
/// they are synced. During a seal it is fenced, and fetches missing records at the sealer's
/// request. It becomes immutable when SEALED is applied. A node has one instance for each of its
/// replicas without a footer, including the writer's own.
///
/// Invariants:
/// - An append is accepted only after OPEN is applied and before a fence begins. It must start at
///   the accepted end and have valid batches and a matching chain digest. A NACK for a rejected
///   append never counts as an ack.
/// - An ack covers only synced records, and is sent only after the file's name and the producer
///   state at the base offset are durable.
/// - A fence waits for the writes in flight and is then persisted. Only then does the replica
///   respond, in one message that includes its durable end (I4, I5). No append is acknowledged once
///   a fence has begun.
/// - A fenced replica accepts only recovery writes of the fence's attempt or a higher one. It
///   persists a higher attempt first, like a fence.
/// - No record is discarded before SEALED is applied (I19). The replica is deleted only when a
///   metadata entry removes it.
///
/// See [ReplicaState] for the transitions. The actor and the simulator run the same class.
///
/// Units: offsets are record ordinals. Thread-safety: none. Errors: [BrokenInvariant] if an event
/// violates an invariant; the node must then stop. Source: `docs/internals/replication.md`.
public final class ReplicaCore {
  private final SegmentDescription segment;
  private final ReplicaId self;
  private final long processIncarnation;
  private final boolean isWriterLocal;
  private final boolean isWritable;
  private final ReplicaRules rules;
  private final ReplicaTrace trace;

  private ReplicaState state = ReplicaState.UNOPENED;
  private boolean isOpenApplied;
  private boolean isPrepared;
  private long acceptedEnd;
  private long acceptedDigest;
  private long durableEnd;
  private long recordedEnd;
  private List<OffsetRange> damaged;
  private List<OffsetRange> inDoubt;
  private long fencedAttempt;
  private long highWatermark;
  private long exposedEnd;

  /// The highest attempt whose fence is durable or is being persisted.
  private long fencingAttempt;

  private boolean isFencePersisting;

  /// The sealer that gets the report once the fence of [#fencingAttempt] is durable.
  private @Nullable NodeId reportTo;

  private @Nullable Recovery recovery;
  private @Nullable Seal seal;
  private long requestId;

  /// The accepted end in the last NACK for a gap. It keeps one lost frame from causing a NACK for
  /// every frame that follows.
  private long nackedEnd = -1;

  private long nackedFrameBase = -1;
  private boolean isStepping;

  private record Recovery(NodeId from, Recover message) {}

  private record Seal(long endOffset, long digest, ReplicaEvent.Disposition disposition) {}

  /// Creates the replica from the state in its store.
  ///
  /// @param self this node and its store's incarnation
  /// @param processIncarnation increases each time the store is recovered
  /// @param isWriterLocal whether a running writer in this process writes this replica
  public ReplicaCore(
      SegmentDescription segment,
      ReplicaId self,
      long processIncarnation,
      boolean isWriterLocal,
      ReplicaStart start,
      ReplicaRules rules,
      ReplicaTrace trace) {
    this.segment = segment;
    this.self = self;
    this.processIncarnation = processIncarnation;
    this.isWriterLocal = isWriterLocal;
    this.rules = rules;
    this.trace = trace;
    isPrepared = start.isPrepared();
    isWritable = start.isWritable();
    acceptedEnd = start.durableEnd();
    durableEnd = start.durableEnd();
    acceptedDigest = start.digest();
    recordedEnd = start.recordedEnd();
    damaged = start.damaged();
    inDoubt = start.inDoubt();
    fencedAttempt = start.fencedAttempt();
    fencingAttempt = fencedAttempt;
    highWatermark = segment.baseOffset();
    exposedEnd = segment.baseOffset();
    if (fencedAttempt > 0) {
      become(ReplicaState.FENCED, "recovered");
    }
  }

  public ReplicaState state() {
    return state;
  }

  /// The end offset of the records that were accepted, which may not be synced yet.
  public long acceptedEnd() {
    return acceptedEnd;
  }

  /// Chain digest at [#acceptedEnd()].
  public long acceptedDigest() {
    return acceptedDigest;
  }

  /// The end offset of the synced records.
  public long durableEnd() {
    return durableEnd;
  }

  /// The first offset that readers of this replica may not see.
  public long readableEnd() {
    return exposedEnd;
  }

  /// The attempt of the durable fence; 0 if the replica is not fenced.
  public long fencedAttempt() {
    return fencedAttempt;
  }

  /// The highest high watermark that this replica has received, or else its base offset.
  public long highWatermark() {
    return highWatermark;
  }

  /// Whether the replica is sealed, deleted or failed, so that the shell may discard the core.
  public boolean isDone() {
    return state == ReplicaState.SEALED || state.isOver();
  }

  /// Handles one event and emits its effects.
  public void step(ReplicaEvent event, ReplicaEffects effects) {
    check(!isStepping, "one step at a time", "an effect called the core");
    if (state.isOver()) {
      return; // A failed or deleted replica sends no more responses.
    }
    isStepping = true;
    switch (event) {
      case ReplicaEvent.Opened e -> opened(effects);
      case ReplicaEvent.Prepared e -> prepared(effects);
      case ReplicaEvent.PrepareFailed e -> prepareFailed(effects);
      case ReplicaEvent.AppendReceived e -> append(e, effects);
      case ReplicaEvent.StubsDropped e -> stubsDropped(e, effects);
      case ReplicaEvent.WriterWrote e -> writerWrote(e);
      case ReplicaEvent.Durable e -> durable(e.endOffset(), effects);
      case ReplicaEvent.HighWatermarkReceived e -> updateHighWatermark(e.highWatermark(), effects);
      case ReplicaEvent.StatusAsked e -> status(e.from(), effects);
      case ReplicaEvent.LeadershipChecked e -> leadershipCheck(e, effects);
      case ReplicaEvent.FenceReceived e -> fence(e.from(), e.fence(), effects);
      case ReplicaEvent.FencePersisted e -> fencePersisted(e.attempt(), effects);
      case ReplicaEvent.RecoverReceived e -> recover(e.from(), e.recover(), effects);
      case ReplicaEvent.FetchArrived e -> fetched(e, effects);
      case ReplicaEvent.FetchFailed e -> fetchFailed(e.requestId(), effects);
      case ReplicaEvent.SealedApplied e -> sealedApplied(e, effects);
      case ReplicaEvent.Finished e -> finished();
      case ReplicaEvent.Unfinished e -> unfinished(effects);
      case ReplicaEvent.Removed e -> delete("removed", effects);
      case ReplicaEvent.StoreFailed e -> become(ReplicaState.FAILED, "store failed");
    }
    checkState();
    isStepping = false;
  }

  // ---- open

  private void opened(ReplicaEffects effects) {
    if (isOpenApplied) {
      return;
    }
    isOpenApplied = true;
    if (state != ReplicaState.UNOPENED) {
      return; // The replica was fenced before OPEN was applied, and stays fenced.
    }
    if (isPrepared) {
      becomeOpen(effects);
    } else {
      become(ReplicaState.PREPARING, "OPEN is applied");
      effects.prepare(segment.writer().node());
    }
  }

  private void prepared(ReplicaEffects effects) {
    isPrepared = true;
    if (state == ReplicaState.PREPARING) {
      becomeOpen(effects);
    } else if (state == ReplicaState.RECOVERING) {
      fetchNext(effects);
    }
  }

  private void prepareFailed(ReplicaEffects effects) {
    if (state == ReplicaState.PREPARING) {
      effects.prepare(segment.writer().node());
    } else if (state == ReplicaState.RECOVERING) {
      failRecovery(RecoverFailed.Reason.SOURCE_FAILED, effects);
    }
  }

  private void becomeOpen(ReplicaEffects effects) {
    become(ReplicaState.OPEN, "prepared");
    if (!isWriterLocal) {
      effects.send(segment.writer().node(), status(effects));
    }
  }

  // ---- append

  /// Whether a frame continues this replica, so that its batches matter.
  public boolean isNext(Append frame) {
    return state == ReplicaState.OPEN && frame.baseOffset() == acceptedEnd;
  }

  /// Reports a frame that it wanted as lost, so that the writer repeats it at once.
  private void stubsDropped(ReplicaEvent.StubsDropped event, ReplicaEffects effects) {
    var empty = new ReplicaEvent.AppendReceived(event.from(), event.frame(), false, 0, false);
    if (isNext(event.frame())) {
      nackGap(empty, effects);
    } else {
      append(empty, effects);
    }
  }

  private void append(ReplicaEvent.AppendReceived event, ReplicaEffects effects) {
    Append frame = event.frame();
    switch (state) {
      case UNOPENED, PREPARING -> {
        if (rules.mayAckWithoutTable() && isOpenApplied) {
          appendOpen(event, effects);
        } else {
          nack(event.from(), Nack.Reason.NOT_READY, effects);
        }
      }
      case OPEN -> appendOpen(event, effects);
      // The fence is not durable yet, so a response could be false after a crash.
      case FENCING -> {}
      case FENCED, RECOVERING ->
          effects.send(
              event.from(), new Fenced(frame.segment(), self.incarnation(), fencedAttempt));
      case FINISHING, SEALED, SHORT, LEFT ->
          effects.send(
              event.from(), new Fenced(frame.segment(), self.incarnation(), Fenced.SEALED));
      case DELETED, FAILED -> {}
    }
  }

  private void appendOpen(ReplicaEvent.AppendReceived event, ReplicaEffects effects) {
    Append frame = event.frame();
    if (isWriterLocal || frame.epoch() != segment.epoch()) {
      nack(event.from(), Nack.Reason.BAD_BYTES, effects);
      return;
    }
    if (frame.endOffset() <= acceptedEnd) {
      // The frame is a duplicate. Its ack may have been lost.
      effects.acknowledge(durableEnd);
    } else if (frame.baseOffset() != acceptedEnd) {
      nackGap(event, effects);
    } else if (!event.isValid() || event.digest() != frame.digest()) {
      nack(event.from(), Nack.Reason.BAD_BYTES, effects);
      return; // Ignore the high watermark of a corrupt frame too.
    } else if (!isWritable) {
      nack(event.from(), Nack.Reason.NOT_READY, effects);
    } else if (!event.hasRoom()) {
      nack(event.from(), Nack.Reason.NO_ROOM, effects);
    } else {
      acceptedEnd = frame.endOffset();
      acceptedDigest = frame.digest();
      effects.append(frame.baseOffset(), frame.endOffset(), frame.digest());
    }
    updateHighWatermark(frame.highWatermark(), effects);
  }

  private void nackGap(ReplicaEvent.AppendReceived event, ReplicaEffects effects) {
    long base = event.frame().baseOffset();
    // The frames after a lost one need no further NACK. A frame that starts at or before the
    // rejected one shows that the sender has rewound, and that the first frame was lost again.
    if (nackedEnd != acceptedEnd || base <= nackedFrameBase) {
      nackedEnd = acceptedEnd;
      nackedFrameBase = base;
      nack(event.from(), Nack.Reason.GAP, effects);
    }
  }

  private void nack(NodeId to, Nack.Reason reason, ReplicaEffects effects) {
    effects.send(
        to, new Nack(segment.id(), self.incarnation(), processIncarnation, acceptedEnd, reason));
  }

  private void writerWrote(ReplicaEvent.WriterWrote event) {
    check(isWriterLocal, "I2 OneWriter", "a writer writes a follower's replica");
    check(
        fencingAttempt == 0 && !state.isSealed(),
        "I5 NoAckPastSeal",
        "the writer wrote after it was stopped");
    check(event.endOffset() > acceptedEnd, "I1 UniqueContent", "written twice");
    acceptedEnd = event.endOffset();
    acceptedDigest = event.digest();
  }

  private void durable(long endOffset, ReplicaEffects effects) {
    check(endOffset <= acceptedEnd, "I1 UniqueContent", "synced what was not accepted");
    if (endOffset <= durableEnd) {
      return;
    }
    durableEnd = endOffset;
    recordedEnd = Math.max(recordedEnd, endOffset);
    damaged = marksFrom(damaged, endOffset);
    inDoubt = marksFrom(inDoubt, endOffset);
    switch (state) {
      case UNOPENED, PREPARING, OPEN -> {
        if (!isWriterLocal) {
          effects.acknowledge(durableEnd);
        }
      }
      case FENCING -> persistFenceWhenSettled(effects);
      case RECOVERING -> recoveredWhenDurable(effects);
      case FENCED -> reportWhenSettled(effects);
      case FINISHING -> finishWhenSettled(effects);
      case SEALED, SHORT, LEFT, DELETED, FAILED -> {}
    }
    expose(effects);
  }

  /// The parts of the marks at or above `endOffset`. A damaged or in-doubt mark is cleared only
  /// when its range has been rewritten and synced.
  private static List<OffsetRange> marksFrom(List<OffsetRange> marks, long endOffset) {
    if (marks.isEmpty()) {
      return marks;
    }
    List<OffsetRange> remaining = new ArrayList<>();
    for (OffsetRange mark : marks) {
      if (mark.to() > endOffset) {
        remaining.add(new OffsetRange(Math.max(mark.from(), endOffset), mark.to()));
      }
    }
    return remaining;
  }

  private void updateHighWatermark(long received, ReplicaEffects effects) {
    if (received > highWatermark) {
      highWatermark = received;
      expose(effects);
    }
  }

  private void expose(ReplicaEffects effects) {
    long readable = rules.readableEnd(highWatermark, durableEnd);
    if (readable > exposedEnd) {
      exposedEnd = readable;
      effects.expose(readable);
    }
  }

  // ---- status and leadership checks

  private void status(NodeId from, ReplicaEffects effects) {
    if (state != ReplicaState.FENCING) {
      effects.send(from, status(effects));
    }
  }

  private Status status(ReplicaEffects effects) {
    return new Status(
            segment.id(),
            self.incarnation(),
            processIncarnation,
            isPrepared ? durableEnd : segment.baseOffset(),
            acceptedEnd,
            state.isSealed() ? Fenced.SEALED : fencedAttempt,
            state == ReplicaState.OPEN && isWritable,
            inDoubt.isEmpty() ? 0 : inDoubt.getLast().to())
        .readableAt(effects.featureLevel());
  }

  private void leadershipCheck(ReplicaEvent.LeadershipChecked event, ReplicaEffects effects) {
    effects.send(
        event.from(),
        new LeadershipReply(
            segment.id(),
            self.incarnation(),
            event.nonce(),
            state.isSealed() ? Fenced.SEALED : fencingAttempt));
  }

  // ---- fence

  private void fence(NodeId from, Fence fence, ReplicaEffects effects) {
    long attempt = fence.attempt();
    if (!rules.isReplica(fence.description(), self)) {
      refuse(from, attempt, FenceRefused.Reason.NOT_A_REPLICA, effects);
    } else if (state.isSealed()) {
      refuse(from, attempt, FenceRefused.Reason.SEALED, effects);
    } else if (attempt < fencingAttempt) {
      refuse(from, attempt, FenceRefused.Reason.HIGHER_ATTEMPT, effects);
    } else if (attempt == fencedAttempt) {
      // A repeated fence: the response was lost, or the fence predates a restart.
      reportTo = from;
      reportWhenSettled(effects);
    } else if (state == ReplicaState.UNOPENED && !rules.mustCreateFenced()) {
      report(from, attempt, effects);
    } else {
      if (rules.mayReportBeforeFence()) {
        report(from, attempt, effects);
      }
      beginFence(attempt, effects);
      reportTo = from;
    }
  }

  private void refuse(NodeId to, long attempt, FenceRefused.Reason reason, ReplicaEffects effects) {
    effects.send(
        to, new FenceRefused(segment.id(), self.incarnation(), attempt, reason, fencingAttempt));
  }

  private void beginFence(long attempt, ReplicaEffects effects) {
    if (attempt == fencingAttempt) {
      return; // This fence is already being persisted.
    }
    fencingAttempt = attempt;
    recovery = null;
    requestId++; // Ignore the responses to earlier fetches.
    reportTo = null;
    if (isWriterLocal) {
      effects.stopWriter(attempt);
    }
    become(ReplicaState.FENCING, "attempt " + attempt);
    persistFenceWhenSettled(effects);
  }

  private void persistFenceWhenSettled(ReplicaEffects effects) {
    if (durableEnd != acceptedEnd || isFencePersisting) {
      return;
    }
    if (rules.mustPersistFence()) {
      isFencePersisting = true;
      effects.persistFence(fencingAttempt);
    } else {
      fenced(fencingAttempt, effects);
    }
  }

  private void fencePersisted(long attempt, ReplicaEffects effects) {
    isFencePersisting = false;
    fencedAttempt = Math.max(fencedAttempt, attempt);
    if (state != ReplicaState.FENCING) {
      return; // SEALED was applied first.
    }
    if (attempt < fencingAttempt) {
      persistFenceWhenSettled(effects);
    } else {
      fenced(attempt, effects);
    }
  }

  private void fenced(long attempt, ReplicaEffects effects) {
    fencedAttempt = attempt;
    become(ReplicaState.FENCED, "attempt " + attempt);
    reportWhenSettled(effects);
    if (recovery != null) {
      beginRecovery(effects);
    }
  }

  private void reportWhenSettled(ReplicaEffects effects) {
    NodeId to = reportTo;
    boolean isFenced = state == ReplicaState.FENCED || state == ReplicaState.RECOVERING;
    if (to != null && isFenced && durableEnd == acceptedEnd) {
      reportTo = null;
      report(to, fencedAttempt, effects);
    }
  }

  private void report(NodeId to, long attempt, ReplicaEffects effects) {
    effects.send(
        to,
        new FenceReport(
            segment.id(),
            self.incarnation(),
            attempt,
            durableEnd,
            acceptedDigest,
            recordedEnd,
            damaged,
            inDoubt,
            highWatermark));
  }

  // ---- recovery

  private void recover(NodeId from, Recover message, ReplicaEffects effects) {
    long attempt = message.attempt();
    if (state.isSealed()) {
      Seal known = seal;
      if (state == ReplicaState.SEALED && known != null && known.digest() == message.digest()) {
        effects.send(from, recovered(attempt, known.endOffset(), known.digest()));
      } else {
        refuse(from, message, RecoverFailed.Reason.SEALED, effects);
      }
    } else if (!rules.mayRecover(attempt, fencingAttempt)) {
      refuse(from, message, RecoverFailed.Reason.HIGHER_ATTEMPT, effects);
    } else if (attempt > fencedAttempt) {
      // Persist the attempt before recovering for it, so that an older attempt is refused even
      // after a restart.
      beginFence(attempt, effects);
      recovery = new Recovery(from, message);
    } else {
      Recovery running = recovery;
      recovery = new Recovery(from, message);
      if (state == ReplicaState.FENCED) {
        beginRecovery(effects);
      } else if (running == null || !running.message().equals(message)) {
        requestId++;
        beginRecovery(effects);
      }
    }
  }

  private void refuse(
      NodeId to, Recover message, RecoverFailed.Reason reason, ReplicaEffects effects) {
    effects.send(
        to,
        new RecoverFailed(
            segment.id(), self.incarnation(), message.attempt(), message.source(), reason));
  }

  private void beginRecovery(ReplicaEffects effects) {
    Recovery current = currentRecovery();
    if (state != ReplicaState.RECOVERING) {
      become(ReplicaState.RECOVERING, "to " + current.message().endOffset());
    }
    if (acceptedEnd >= current.message().endOffset()) {
      recoveredWhenDurable(effects);
    } else if (!isWritable) {
      failRecovery(RecoverFailed.Reason.NEEDS_COPY, effects);
    } else if (isPrepared) {
      fetchNext(effects);
    } else {
      effects.prepare(current.message().source());
    }
  }

  private Recovery currentRecovery() {
    if (recovery == null) {
      throw new BrokenInvariant("I7 SealedReplicated", "nothing to recover: " + this);
    }
    return recovery;
  }

  private void fetchNext(ReplicaEffects effects) {
    Recover message = currentRecovery().message();
    requestId++;
    effects.fetch(message.source(), requestId, acceptedEnd, message.endOffset());
  }

  private void fetched(ReplicaEvent.FetchArrived event, ReplicaEffects effects) {
    Fetched fetched = event.fetched();
    if (state != ReplicaState.RECOVERING
        || fetched.requestId() != requestId
        || fetched.fromOffset() != acceptedEnd) {
      return; // The response is for an earlier request.
    }
    Recover message = currentRecovery().message();
    boolean isConsistent =
        event.isValid()
            && fetched.nextOffset() <= message.endOffset()
            && (fetched.digest() == 0 || fetched.digest() == event.digest())
            && (fetched.nextOffset() < message.endOffset() || event.digest() == message.digest());
    if (!isConsistent) {
      failRecovery(RecoverFailed.Reason.DIGEST_DIFFERS, effects);
    } else if (!event.hasRoom()) {
      failRecovery(RecoverFailed.Reason.NO_ROOM, effects);
    } else {
      acceptedEnd = fetched.nextOffset();
      acceptedDigest = event.digest();
      effects.append(fetched.fromOffset(), fetched.nextOffset(), event.digest());
      if (acceptedEnd < message.endOffset()) {
        fetchNext(effects);
      }
    }
  }

  private void fetchFailed(long failedRequest, ReplicaEffects effects) {
    if (state == ReplicaState.RECOVERING && failedRequest == requestId) {
      failRecovery(RecoverFailed.Reason.SOURCE_FAILED, effects);
    }
  }

  private void failRecovery(RecoverFailed.Reason reason, ReplicaEffects effects) {
    Recovery failed = currentRecovery();
    refuse(failed.from(), failed.message(), reason, effects);
    recovery = null;
    requestId++;
    become(ReplicaState.FENCED, "recovery failed: " + reason);
  }

  private void recoveredWhenDurable(ReplicaEffects effects) {
    Recovery done = currentRecovery();
    if (durableEnd != acceptedEnd || durableEnd < done.message().endOffset()) {
      return;
    }
    effects.send(done.from(), recovered(done.message().attempt(), durableEnd, acceptedDigest));
    recovery = null;
    become(ReplicaState.FENCED, "recovered to " + durableEnd);
    reportWhenSettled(effects);
  }

  private Recovered recovered(long attempt, long endOffset, long digest) {
    return new Recovered(segment.id(), self.incarnation(), attempt, endOffset, digest);
  }

  // ---- sealed

  private void sealedApplied(ReplicaEvent.SealedApplied event, ReplicaEffects effects) {
    if (state.isSealed()) {
      return;
    }
    seal = new Seal(event.endOffset(), event.digest(), event.disposition());
    recovery = null;
    reportTo = null;
    requestId++;
    if (isWriterLocal) {
      effects.stopWriter(Fenced.SEALED);
    }
    become(ReplicaState.FINISHING, "SEALED at " + event.endOffset());
    // Every record below the sealed end offset is committed.
    updateHighWatermark(event.endOffset(), effects);
    finishWhenSettled(effects);
  }

  private void finishWhenSettled(ReplicaEffects effects) {
    Seal applied = seal;
    if (applied == null || durableEnd != acceptedEnd) {
      return;
    }
    switch (applied.disposition()) {
      case DROP -> delete("SEALED without it", effects);
      case COMPLETE -> {
        become(ReplicaState.LEFT, "to be completed from " + durableEnd);
        effects.awaitRepair(Math.min(durableEnd, applied.endOffset()), false);
      }
      case FINAL -> {
        if (durableEnd >= applied.endOffset() && isPrepared) {
          effects.finish(applied.endOffset(), applied.digest());
        } else {
          become(ReplicaState.SHORT, "has " + durableEnd + " of " + applied.endOffset());
          effects.awaitRepair(Math.min(durableEnd, applied.endOffset()), true);
        }
      }
    }
  }

  private void finished() {
    if (state == ReplicaState.FINISHING) {
      become(ReplicaState.SEALED, "footer is durable");
    }
  }

  private void unfinished(ReplicaEffects effects) {
    if (state == ReplicaState.FINISHING) {
      become(ReplicaState.SHORT, "does not hold what was sealed");
      effects.awaitRepair(segment.baseOffset(), true);
    }
  }

  private void delete(String reason, ReplicaEffects effects) {
    if (isWriterLocal && !state.isSealed()) {
      effects.stopWriter(Fenced.SEALED);
    }
    become(ReplicaState.DELETED, reason);
    effects.delete();
  }

  // ----

  private void become(ReplicaState to, String reason) {
    ReplicaState from = state;
    state = to;
    trace.became(segment.id(), from, to, reason);
  }

  private void checkState() {
    check(
        segment.baseOffset() <= durableEnd && durableEnd <= acceptedEnd,
        "I1 UniqueContent",
        "ends");
    check(durableEnd <= recordedEnd, "I19 NoForgottenAck", "recorded end");
    check(fencedAttempt <= fencingAttempt, "I5 NoAckPastSeal", "attempts");
    check(
        state != ReplicaState.OPEN || (isOpenApplied && isPrepared && fencingAttempt == 0),
        "I5 NoAckPastSeal",
        "open though fenced or not prepared");
    check(
        state != ReplicaState.RECOVERING || recovery != null,
        "I7 SealedReplicated",
        "recovers nothing");
  }

  private void check(boolean holds, String invariant, String detail) {
    if (!holds) {
      throw new BrokenInvariant(invariant, detail + ": " + this);
    }
  }

  @Override
  public String toString() {
    return "replica "
        + self
        + " of segment "
        + segment.id()
        + " from "
        + segment.baseOffset()
        + ", "
        + state
        + ", accepted to "
        + acceptedEnd
        + ", durable to "
        + durableEnd
        + ", recorded to "
        + recordedEnd
        + ", fenced "
        + fencedAttempt
        + ", high watermark "
        + highWatermark;
  }
}
