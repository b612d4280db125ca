package io.floe.consensus.replication.core;

import io.floe.consensus.BrokenInvariant;
import io.floe.consensus.isolation.OutcomeList;
import io.floe.model.SegmentId;
import io.floe.model.batch.BatchInfo;
import io.floe.model.batch.BatchKind;
import io.floe.model.metadata.ReplicaId;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.transaction.ActiveProducer;
import java.util.ArrayDeque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The writer of one segment: assigns offsets, tells new batches from repeated ones, decides when a
/// record is committed, and ends the segment by a planned roll. One for each segment of a process;
/// [#successor] begins the next one where this one ended.
///
/// What it holds to:
/// - An offset once assigned is never given to other bytes. Whatever fails after the assignment
///   ends the writer; requests in flight are answered *unknown*.
/// - The high watermark is the ack-quorum-th largest durable end, and never goes back. No answer
///   and no reader goes beyond it, duplicates included.
/// - Once the end of the segment was proposed nothing is appended to it again.
/// - What waits for a roll has no offset and may be refused or handed over.
///
/// See [WriterState] for the transitions. The host feeds events to [#step] and carries the effects
/// out in their order; the same class runs in the actor and in the simulator.
///
/// Units: offsets are record ordinals. Thread-safety: none. Errors: [BrokenInvariant] when an event
/// cannot be true; the node must stop. Source: `docs/internals/append-path.md`.
public final class WriterCore {
  /// A replica is idle after so many times the stall that is told: a slow disk, or a pause, is over
  /// before.
  private static final int IDLE_STALLS = 5;

  private final SegmentRecord segment;
  private final ProducerState producers;
  private final FirstBatchGate firstBatchGate;
  private final TransactionGate gate;
  private final WriterSettings settings;
  private final WriterTrace trace;
  private final PendingAppends inflight;

  /// What waits for a roll: no place was assigned to it.
  private final ArrayDeque<Queued> queue = new ArrayDeque<>();

  private final ReplicaEnds ends;
  private final LeadershipChecks leadership;
  private WriterState state = WriterState.OPEN;
  private AppendRefusal refusalAtEnd = AppendRefusal.NOT_WRITER;
  private long queuedBytes;
  private long endOffset;
  private long highWatermark;
  private boolean isMetadataAnswering = true;

  /// -1 until the first tick.
  private long nowNanos = -1;

  /// When enough copies had everything that a roll waits for; -1 while they have not.
  private long drainedNanos = -1;

  /// When something was committed for the last time, or began to wait.
  private long progressNanos;

  private List<ReplicaId> finalReplicas = List.of();
  private boolean isStepping;
  private @Nullable SegmentId next;

  private record Queued(long token, BatchInfo batch) {}

  /// Begins a segment.
  ///
  /// @param segment open, and without a record
  /// @param producers the table at the segment's base; belongs to the writer from now on
  public WriterCore(
      SegmentRecord segment, ProducerState producers, WriterSettings settings, WriterTrace trace) {
    this(segment, producers, settings, trace, TransactionGateRules.SAFE);
  }

  public WriterCore(
      SegmentRecord segment,
      ProducerState producers,
      WriterSettings settings,
      WriterTrace trace,
      TransactionGateRules rules) {
    FirstBatchGate firstBatchGate = new FirstBatchGate();
    TransactionGate gate = new TransactionGate(segment.id(), producers, firstBatchGate, settings, rules);
    this(segment, producers, firstBatchGate, gate, settings, trace);
  }

  private WriterCore(
      SegmentRecord segment,
      ProducerState producers,
      FirstBatchGate firstBatchGate,
      TransactionGate gate,
      WriterSettings settings,
      WriterTrace trace) {
    if (producers.endOffset() != segment.baseOffset()) {
      throw new BrokenInvariant(
          "I18 ProducerStateExact",
          "segment "
              + segment.id()
              + " begins at "
              + segment.baseOffset()
              + " with producer state at "
              + producers.endOffset());
    }
    producers.beginSegment();
    this.segment = segment;
    this.producers = producers;
    this.firstBatchGate = firstBatchGate;
    this.gate = gate;
    this.settings = settings;
    this.trace = trace;
    inflight = new PendingAppends(settings.inflightBatchesMax(), settings.inflightBytesMax());
    ends = new ReplicaEnds(segment);
    leadership = new LeadershipChecks(segment, settings);
    endOffset = segment.baseOffset();
    highWatermark = segment.baseOffset();
  }

  /// The writer of the next segment, after this one was sealed by a planned roll of this process.
  public WriterCore successor(SegmentRecord nextSegment) {
    check(
        state == WriterState.SEALED && nextSegment.id().equals(next),
        "I2 OneWriter",
        "segment " + nextSegment.id() + " is not the successor");
    check(
        nextSegment.baseOffset() == endOffset && nextSegment.writer().equals(segment.writer()),
        "I8 ChainContiguous",
        "successor does not go on");
    return new WriterCore(nextSegment, producers, firstBatchGate, gate, settings, trace);
  }

  public SegmentRecord segment() {
    return segment;
  }

  public WriterState state() {
    return state;
  }

  /// First offset not assigned.
  public long endOffset() {
    return endOffset;
  }

  /// First offset not known committed.
  public long highWatermark() {
    return highWatermark;
  }

  /// Those that hold all of the segment, synced, as of the last proposal to roll it; at least the
  /// ack quorum.
  public List<ReplicaId> finalReplicas() {
    return finalReplicas;
  }

  /// Followers behind the limit of lag: the next segment goes on without them.
  public List<ReplicaId> laggards() {
    return ends.laggards();
  }

  /// Replicas that took nothing for long although they lack something, whether or not they seem to
  /// live: their disks are full or hang, or their copies are damaged. One that is only slow is none
  /// of them.
  public List<ReplicaId> idle() {
    return ends.idle(IDLE_STALLS * settings.stallNanos());
  }

  /// Requests that were not answered yet, queued ones included.
  public int openRequests() {
    return inflight.count() + queue.size() + gate.heldCount();
  }

  /// Transactions for which no marker has been assigned an offset.
  public int openTransactions() {
    return gate.openCount();
  }

  /// The open transaction with the lowest first offset, or null.
  public @Nullable OpenTransaction oldestTransaction(long nowNanos) {
    return gate.oldest(nowNanos);
  }

  /// Whether so many transactions have ended in this segment that it is to be rolled.
  public boolean isOutcomeListFull() {
    return producers.outcomes().isFull();
  }

  /// The producers as of [#endOffset()].
  public List<ActiveProducer> activeProducers() {
    return producers.activeProducers();
  }

  public boolean hasOpenTransaction(long producerId) {
    return gate.isOpen(producerId);
  }

  /// A new list of the transactions that are open at [#endOffset()].
  public OutcomeList copyOpenTransactions() {
    return producers.outcomes().next(endOffset);
  }

  /// The stored form of the producer table at [#endOffset()].
  public byte[] encodeProducers() {
    return producers.encode();
  }

  /// Takes one event and says what is to be done.
  public void step(WriterEvent event, WriterEffects effects) {
    check(!isStepping, "one step at a time", "an effect called the writer");
    isStepping = true;
    switch (event) {
      case WriterEvent.Append e -> append(e, e.token(), e.batch(), e.connection(), effects);
      case WriterEvent.AppendTransactional e ->
          append(e, e.token(), e.batch(), e.connection(), effects);
      case WriterEvent.AppendMarker e -> append(e, e.token(), e.batch(), 0, effects);
      case WriterEvent.AppendWithoutSpace e -> append(e, e.token(), e.batch(), 0, effects);
      case WriterEvent.OfTransactions e -> ofTransactions(e, effects);
      case WriterEvent.DurableEnd e -> durableEnd(e, effects);
      case WriterEvent.ReplicaRejoined e -> replicaRejoined(e, effects);
      case WriterEvent.FencedBy e -> fencedBy(e, effects);
      case WriterEvent.Lagging e -> lagging(e, effects);
      case WriterEvent.LeadershipAsked e -> leadershipAsked(e.token(), effects);
      case WriterEvent.LeadershipAnswered e -> leadershipAnswered(e, effects);
      case WriterEvent.MetadataAnswers e -> metadataAnswers(e.isAnswering(), effects);
      case WriterEvent.Tick e -> tick(e.nowNanos(), effects);
      case WriterEvent.Resign e ->
          stepDown(e.reason(), WriterEffects.HaltReason.NO_QUORUM, effects);
      case WriterEvent.StoreFailed e -> storeFailed(effects);
      case WriterEvent.RollRequested e -> rollRequested(e.reason(), effects);
      case WriterEvent.RollUnknown e -> rollUnknown(effects);
      case WriterEvent.RollPending e -> rollPending(effects);
      case WriterEvent.RollRefused e -> rollRefused(effects);
      case WriterEvent.NextOpened e -> nextOpened(e.next(), effects);
      case WriterEvent.Fenced e -> stepDown("fenced", effects);
      case WriterEvent.Stop e -> stop(e.refusal(), effects);
    }
    checkCheap();
    isStepping = false;
  }

  private void append(
      WriterEvent event, long token, BatchInfo batch, long connection, WriterEffects effects) {
    switch (state) {
      case OPEN -> {
        if (event instanceof WriterEvent.AppendMarker marker) {
          appendMarker(marker, effects);
        } else {
          appendOpen(event, token, batch, connection, effects);
        }
      }
      case DRAINING, PROPOSED -> enqueue(token, batch, effects);
      case SEALED -> effects.handOver(token);
      case RESIGNED, FAILED, STOPPED -> effects.refused(token, refusalAtEnd);
    }
  }

  private void appendOpen(
      WriterEvent event, long token, BatchInfo batch, long connection, WriterEffects effects) {
    boolean hasSpace = !(event instanceof WriterEvent.AppendWithoutSpace);
    boolean isBehindHeld = gate.holdsBatchesOf(batch.producerId());
    if (!hasSpace && (isBehindHeld || batch.kind().isMarker())) {
      turnAway(token, batch, AppendRefusal.NO_SPACE, effects);
      return;
    }
    if (isBehindHeld) {
      String id = event instanceof WriterEvent.AppendTransactional e ? e.transactionalId() : null;
      gate.hold(new HeldRequests.Request(token, batch, id), effects);
      return;
    }
    long verdict = producers.check(batch);
    if (verdict >= 0) {
      duplicate(token, verdict, verdict + batch.recordCount(), effects);
    } else if (verdict == ProducerState.FORGOTTEN) {
      long end = producers.oldestOffset(batch.producerId());
      duplicate(token, WriterEffects.FORGOTTEN_OFFSET, end, effects);
    } else if (verdict == ProducerState.FENCED) {
      effects.refused(token, AppendRefusal.PRODUCER_FENCED);
    } else if (verdict == ProducerState.OUT_OF_ORDER) {
      effects.refused(token, AppendRefusal.OUT_OF_ORDER_SEQUENCE);
    } else if (!hasSpace) {
      turnAway(token, batch, AppendRefusal.NO_SPACE, effects);
    } else if (!inflight.hasRoom(batch.sizeBytes())) {
      turnAway(token, batch, AppendRefusal.OVERLOADED, effects);
    } else if (judge(event, token, batch, effects) == TransactionGate.Verdict.ASSIGN) {
      AppendRefusal tooEarly = isNewcomer(batch) ? firstBatchGate.admit(batch, connection) : null;
      if (tooEarly == null) {
        assign(token, batch, effects);
      } else {
        effects.refused(token, tooEarly);
      }
    }
  }

  private TransactionGate.Verdict judge(
      WriterEvent event, long token, BatchInfo batch, WriterEffects effects) {
    return event instanceof WriterEvent.AppendTransactional transactional
        ? gate.judge(transactional, effects)
        : gate.judgePlain(token, batch, effects);
  }

  private void appendMarker(WriterEvent.AppendMarker marker, WriterEffects effects) {
    if (!hasRoomForMarker(inflight.count(), settings.inflightBatchesMax())) {
      effects.refused(marker.token(), AppendRefusal.OVERLOADED);
      return;
    }
    switch (gate.judge(marker, effects)) {
      case ASSIGN -> assign(marker.token(), marker.batch(), effects);
      case SKIP -> duplicate(marker.token(), WriterEffects.FORGOTTEN_OFFSET, endOffset, effects);
      case HANDLED -> {}
    }
  }

  /// Markers have room beyond the limits for batches, so that transactions end under overload.
  private static boolean hasRoomForMarker(int count, int batchesMax) {
    return count - batchesMax < TransactionGate.OPEN_MAX;
  }

  /// A sealed writer still records answers, because its successor takes the gate over.
  private void ofTransactions(WriterEvent.OfTransactions event, WriterEffects effects) {
    if (!state.isHalted()) {
      gate.step(event, effects);
    }
  }

  private boolean isNewcomer(BatchInfo batch) {
    return batch.isIdempotent() && !producers.knows(batch.producerId());
  }

  private void assign(long token, BatchInfo batch, WriterEffects effects) {
    long baseOffset = endOffset;
    if (batch.kind() == BatchKind.TRANSACTIONAL) {
      gate.assigned(batch, baseOffset);
    }
    producers.replay(batch, baseOffset);
    endOffset = producers.endOffset();
    if (inflight.isEmpty()) {
      progressNanos = nowNanos;
    }
    inflight.add(token, baseOffset, endOffset, batch.sizeBytes());
    effects.write(token, baseOffset, segment.epoch());
  }

  /// @param originalEnd no record of the original lies behind it
  private void duplicate(long token, long original, long originalEnd, WriterEffects effects) {
    if (originalEnd <= highWatermark) {
      effects.acked(token, original, true);
    } else if (inflight.hasRoom(0)) {
      inflight.add(token, original, originalEnd, 0);
    } else {
      effects.refused(token, AppendRefusal.OVERLOADED);
    }
  }

  private void enqueue(long token, BatchInfo batch, WriterEffects effects) {
    boolean hasRoom =
        batch.kind().isMarker()
            ? hasRoomForMarker(queue.size(), settings.queuedBatchesMax())
            : queue.size() < settings.queuedBatchesMax()
                && (queue.isEmpty()
                    || queuedBytes + batch.sizeBytes() <= settings.queuedBytesMax());
    if (!hasRoom) {
      turnAway(token, batch, AppendRefusal.OVERLOADED, effects);
      return;
    }
    queue.add(new Queued(token, batch));
    queuedBytes += batch.sizeBytes();
  }

  private void turnAway(long token, BatchInfo batch, AppendRefusal reason, WriterEffects effects) {
    firstBatchGate.refusedIfNew(batch, producers);
    effects.refused(token, reason);
  }

  /// What the gate holds came before everything that will be queued, and is judged again later.
  private void queueHeld() {
    for (HeldRequests.Request held : gate.removeHeld()) {
      queue.add(new Queued(held.token(), held.batch()));
      queuedBytes += held.batch().sizeBytes();
    }
  }

  private void durableEnd(WriterEvent.DurableEnd event, WriterEffects effects) {
    if (state.isFinal() || !event.segment().equals(segment.id())) {
      return; // Of an earlier segment, or too late to be answered for.
    }
    checkAssigned(event.endOffset());
    if (ends.advance(event.replica(), event.endOffset())) {
      commit(effects);
    }
  }

  private void checkAssigned(long replicaEnd) {
    check(replicaEnd <= endOffset, "I1 UniqueContent", "a replica has what was not assigned");
  }

  private void commit(WriterEffects effects) {
    long committed = ends.committed();
    if (committed > highWatermark) {
      highWatermark = committed;
      progressNanos = nowNanos;
      effects.advanceHighWatermark(committed);
      ackBelowHighWatermark(effects);
    }
    if (state == WriterState.DRAINING) {
      proposeWhenDrained(effects);
    }
  }

  /// A store in a new life may have less than it acked, when its disk was damaged. What is
  /// committed stays so; but nothing more is concluded from what it had said.
  private void replicaRejoined(WriterEvent.ReplicaRejoined event, WriterEffects effects) {
    if (state.isFinal() || !event.segment().equals(segment.id())) {
      return;
    }
    checkAssigned(event.endOffset());
    ends.replace(event.replica(), event.endOffset());
    commit(effects);
  }

  private void fencedBy(WriterEvent.FencedBy event, WriterEffects effects) {
    if (state.isFinal() || !event.segment().equals(segment.id())) {
      return;
    }
    if (state == WriterState.PROPOSED) {
      // Perhaps by this writer's own seal, which the follower has applied first.
      effects.readRollOutcome();
    } else {
      stepDown("fenced by replica " + event.replica(), effects);
    }
  }

  private void lagging(WriterEvent.Lagging event, WriterEffects effects) {
    if (state.isFinal() || !event.segment().equals(segment.id())) {
      return;
    }
    ends.lagging(event.replica(), event.isLagging());
    if (event.isLagging()) {
      rollRequested("replica " + event.replica() + " lags", effects);
    }
    if (state == WriterState.DRAINING) {
      proposeWhenDrained(effects);
    }
  }

  private void leadershipAsked(long token, WriterEffects effects) {
    if (state == WriterState.SEALED) {
      effects.leadershipHandedOver(token);
    } else if (state.isFinal()) {
      effects.leadershipUnknown(token);
    } else {
      leadership.ask(token, highWatermark, mayAnswerLeadership(), effects);
    }
  }

  private void leadershipAnswered(WriterEvent.LeadershipAnswered event, WriterEffects effects) {
    if (state.isFinal() || !event.segment().equals(segment.id())) {
      return;
    }
    if (event.fencedAttempt() > 0) {
      fencedBy(
          new WriterEvent.FencedBy(event.segment(), event.replica(), event.fencedAttempt()),
          effects);
    } else {
      leadership.answered(
          event.replica(), event.nonce(), highWatermark, mayAnswerLeadership(), effects);
    }
  }

  private boolean mayAnswerLeadership() {
    return state == WriterState.OPEN || state == WriterState.DRAINING;
  }

  private void metadataAnswers(boolean isAnswering, WriterEffects effects) {
    boolean isBack = isAnswering && !isMetadataAnswering;
    isMetadataAnswering = isAnswering;
    if (isBack && !ends.laggards().isEmpty()) {
      rollRequested("a replica has lagged while the metadata was away", effects);
    }
    if (!isAnswering && state == WriterState.DRAINING) {
      // Nothing was proposed: the segment goes on, rather than wait for the metadata group.
      drainedNanos = -1;
      become(WriterState.OPEN, WriterTrace.Action.CALL_OFF_ROLL, "the metadata does not answer");
      while (!queue.isEmpty()) {
        effects.offerAgain(queue.remove().token());
      }
      queuedBytes = 0;
    }
  }

  private void tick(long now, WriterEffects effects) {
    boolean isFirst = nowNanos < 0;
    // A pause of this process is no fault of the others: only one tick falls into it.
    ends.tick(isFirst ? 0 : Math.min(now - nowNanos, settings.stallNanos() / 2), endOffset);
    nowNanos = now;
    if (state.isFinal()) {
      return;
    }
    if (isFirst && drainedNanos >= 0) {
      drainedNanos = now;
    }
    // A roll waits for copies also when nobody waits for an answer.
    boolean isRollStuck = state == WriterState.DRAINING && drainedNanos < 0;
    if (isFirst || (inflight.isEmpty() && !isRollStuck)) {
      progressNanos = now;
    } else if (now - progressNanos >= settings.stallNanos()) {
      effects.quorumStalled(now - progressNanos);
    }
    leadership.tick(now, highWatermark, mayAnswerLeadership(), effects);
    if (state == WriterState.DRAINING) {
      proposeWhenDrained(effects);
    }
  }

  private void ackBelowHighWatermark(WriterEffects effects) {
    while (!inflight.isEmpty() && inflight.firstEndOffset() <= highWatermark) {
      long token = inflight.firstToken();
      long baseOffset = inflight.firstBaseOffset();
      boolean isDuplicate = inflight.isFirstDuplicate();
      inflight.removeFirst();
      effects.acked(token, baseOffset, isDuplicate);
    }
  }

  private void rollRequested(String reason, WriterEffects effects) {
    // A proposal of unknown outcome stops the segment: none is made while nobody would answer.
    if (state == WriterState.OPEN && isMetadataAnswering) {
      become(WriterState.DRAINING, WriterTrace.Action.BEGIN_ROLL, reason);
      queueHeld();
      proposeWhenDrained(effects);
    }
  }

  private void proposeWhenDrained(WriterEffects effects) {
    // The high watermark alone is not enough: a replica that counted may have been damaged since.
    if (highWatermark < endOffset || ends.complete(endOffset).size() < segment.ackQuorum()) {
      drainedNanos = -1;
      return;
    }
    if (drainedNanos < 0) {
      drainedNanos = Math.max(0, nowNanos);
    }
    boolean isInGracePeriod = nowNanos - drainedNanos < settings.rollGraceNanos();
    if (isInGracePeriod && ends.isWorthWaiting(endOffset)) {
      return; // Whoever is left out is copied again later.
    }
    become(WriterState.PROPOSED, WriterTrace.Action.PROPOSE_SEAL_AND_OPEN, "drained");
    propose(effects);
  }

  private void propose(WriterEffects effects) {
    List<ReplicaId> complete = ends.complete(endOffset);
    if (finalReplicas.isEmpty() || complete.size() >= segment.ackQuorum()) {
      finalReplicas = complete;
    }
    effects.proposeSealAndOpen(endOffset);
  }

  private void rollUnknown(WriterEffects effects) {
    if (state == WriterState.PROPOSED) {
      effects.readRollOutcome();
    }
  }

  private void rollPending(WriterEffects effects) {
    if (state == WriterState.PROPOSED) {
      // The same end again: whichever of the two is applied, the other one fails its precondition.
      propose(effects);
    }
  }

  private void rollRefused(WriterEffects effects) {
    if (state == WriterState.PROPOSED) {
      stepDown("roll refused", effects);
    }
  }

  private void nextOpened(SegmentId successor, WriterEffects effects) {
    if (state != WriterState.PROPOSED) {
      stepDown("sealed by someone else", effects);
      return;
    }
    next = successor;
    become(WriterState.SEALED, WriterTrace.Action.LEARN_SEALED, "next is " + successor);
    while (!queue.isEmpty()) {
      effects.handOver(queue.remove().token());
    }
    queuedBytes = 0;
    leadership.end(effects::leadershipHandedOver);
  }

  private void stepDown(String reason, WriterEffects effects) {
    stepDown(reason, WriterEffects.HaltReason.FENCED, effects);
  }

  private void stepDown(String reason, WriterEffects.HaltReason why, WriterEffects effects) {
    if (!state.isFinal()) {
      become(WriterState.RESIGNED, WriterTrace.Action.STEP_DOWN, reason);
      end(AppendRefusal.NOT_WRITER, why, effects);
    }
  }

  private void storeFailed(WriterEffects effects) {
    if (!state.isFinal()) {
      become(WriterState.FAILED, WriterTrace.Action.FAIL_STORE, "store failed");
      end(AppendRefusal.STORE_FAILED, WriterEffects.HaltReason.STORE_FAILED, effects);
    }
  }

  private void stop(AppendRefusal refusal, WriterEffects effects) {
    if (!state.isFinal()) {
      become(WriterState.STOPPED, WriterTrace.Action.STOP, "told to stop");
      end(refusal, WriterEffects.HaltReason.STOPPED, effects);
    }
  }

  /// Answers everyone. What has an offset may be on a disk, so nobody can say what becomes of it.
  private void end(AppendRefusal refusal, WriterEffects.HaltReason reason, WriterEffects effects) {
    refusalAtEnd = refusal;
    while (!inflight.isEmpty()) {
      long token = inflight.firstToken();
      inflight.removeFirst();
      effects.unknown(token);
    }
    queueHeld();
    while (!queue.isEmpty()) {
      effects.refused(queue.remove().token(), refusal);
    }
    queuedBytes = 0;
    leadership.end(effects::leadershipUnknown);
    effects.halt(reason);
  }

  private void become(WriterState to, WriterTrace.Action action, String reason) {
    WriterState from = state;
    state = to;
    trace.became(segment.id(), action, from, to, reason);
  }

  private void checkCheap() {
    check(
        highWatermark <= endOffset && segment.baseOffset() <= highWatermark,
        "I3 AckedOnQuorum",
        "high watermark");
    check(
        (state != WriterState.PROPOSED && state != WriterState.SEALED)
            || highWatermark == endOffset,
        "I4 SealCoversAcked",
        "proposed before everything was committed");
    check(
        inflight.isEmpty() || state == WriterState.OPEN || state == WriterState.DRAINING,
        "I5 NoAckPastSeal",
        "requests in flight");
    check(
        queue.isEmpty() || state == WriterState.DRAINING || state == WriterState.PROPOSED,
        "I17 ProducerOrder",
        "requests queued");
    check(
        producers.endOffset() == endOffset,
        "I18 ProducerStateExact",
        "producer state at another offset");
  }

  private void check(boolean holds, String invariant, String detail) {
    if (!holds) {
      throw new BrokenInvariant(invariant, detail + ": " + this);
    }
  }

  @Override
  public String toString() {
    return "writer of segment "
        + segment.id()
        + " from "
        + segment.baseOffset()
        + ", "
        + state
        + ", end "
        + endOffset
        + ", high watermark "
        + highWatermark
        + ", durable "
        + ends
        + ", "
        + openRequests()
        + " open requests";
  }
}
