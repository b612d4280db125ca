package io.floe.consensus.replication.core;

import io.floe.consensus.BrokenInvariant;
import io.floe.consensus.isolation.OutcomeList;
import io.floe.model.SegmentId;
import io.floe.model.batch.BatchInfo;
import io.floe.model.batch.BatchKind;
import io.floe.model.keys.VersionConflict;
import io.floe.model.metadata.ReplicaId;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.transaction.ActiveProducer;
import java.util.ArrayDeque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The writer of one segment. It assigns offsets, detects duplicate batches, advances the high
/// watermark, and ends the segment with a planned roll. Each segment that a process writes has its
/// own instance; [#successor] creates the next one at this segment's end offset.
///
/// Invariants:
/// - An assigned offset is never reused for other bytes. Any failure after the assignment stops the
///   writer, and the appends in flight complete with an *unknown* outcome.
/// - The high watermark is the largest offset up to which an ack quorum of replicas is durable, and
///   never decreases. No record at or above it is acknowledged or read, even for a duplicate.
/// - After the writer has proposed the segment's end, it never appends to the segment again.
/// - An append that waits for a roll has no offset, so it can be refused or handed to the
///   successor.
///
/// See [WriterState] for the transitions. The host passes events to [#step] and executes the
/// effects in order. The actor and the simulator run the same class.
///
/// Units: offsets are record ordinals. Thread-safety: none. Errors: [BrokenInvariant] if an event
/// violates an invariant; the node must then stop. Source: `docs/internals/append-path.md`.
public final class WriterCore {
  /// A replica counts as idle after this many times [WriterSettings#stallNanos()] without progress.
  /// That is long enough for a slow disk or a process pause to recover.
  private static final int IDLE_STALL_TIMEOUTS = 5;

  private final SegmentRecord segment;
  private final ProducerState producers;
  private final FirstBatchGate firstBatchGate;
  private final TransactionGate gate;
  private final VersionGate versions;
  private final WriterSettings settings;
  private final WriterTrace trace;
  private final PendingAppends inflight;

  /// The appends that wait for a roll. They have no offsets yet.
  private final ArrayDeque<Queued> queue = new ArrayDeque<>();

  private final ReplicaEnds ends;
  private final LeadershipChecks leadership;
  private WriterState state = WriterState.OPEN;
  private AppendRefusal refusalAtEnd = AppendRefusal.NOT_WRITER;
  private long queuedBytes;
  private long endOffset;
  private long highWatermark;
  private boolean isMetadataAvailable = true;

  /// The time of the last tick; -1 before the first.
  private long nowNanos = -1;

  /// When an ack quorum of replicas reached the end offset during a roll; -1 until then.
  private long drainedNanos = -1;

  private long rollGraceNanos;

  /// When the high watermark last advanced, or when the writer began to wait for it.
  private long progressNanos;

  private List<ReplicaId> finalReplicas = List.of();
  private boolean isReadingRollOutcome;
  private boolean isStepping;
  private @Nullable SegmentId next;

  private record Queued(long token, BatchInfo batch) {}

  /// Creates the writer of a new segment.
  ///
  /// @param segment an open segment without records
  /// @param producers the producer state at the segment's base offset; the writer takes ownership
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
    TransactionGate gate =
        new TransactionGate(segment.id(), producers, firstBatchGate, settings, rules);
    this(
        segment,
        producers,
        firstBatchGate,
        gate,
        new VersionGate(segment.baseOffset()),
        settings,
        trace);
  }

  private WriterCore(
      SegmentRecord segment,
      ProducerState producers,
      FirstBatchGate firstBatchGate,
      TransactionGate gate,
      VersionGate versions,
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
    this.versions = versions;
    this.settings = settings;
    this.trace = trace;
    rollGraceNanos = settings.rollGraceNanos();
    inflight = new PendingAppends(settings.inflightBatchesMax(), settings.inflightBytesMax());
    ends = new ReplicaEnds(segment);
    leadership = new LeadershipChecks(segment, settings);
    endOffset = segment.baseOffset();
    highWatermark = segment.baseOffset();
  }

  /// Creates the writer of the next segment, after this writer's planned roll has sealed this one.
  public WriterCore successor(SegmentRecord nextSegment) {
    check(
        state == WriterState.SEALED && nextSegment.id().equals(next),
        "I2 OneWriter",
        "segment " + nextSegment.id() + " is not the successor");
    check(
        nextSegment.baseOffset() == endOffset && nextSegment.writer().equals(segment.writer()),
        "I8 ChainContiguous",
        "successor does not go on");
    return new WriterCore(nextSegment, producers, firstBatchGate, gate, versions, settings, trace);
  }

  /// Makes this segment's roll wait ten times as long for the last follower, which may be
  /// downloading its batches. If it were left out, a repair would send the whole segment directly.
  public void extendRollGrace() {
    rollGraceNanos = 10 * settings.rollGraceNanos();
  }

  public SegmentRecord segment() {
    return segment;
  }

  public WriterState state() {
    return state;
  }

  /// The first offset that has not been assigned.
  public long endOffset() {
    return endOffset;
  }

  /// The first offset that is not known to be committed.
  public long highWatermark() {
    return highWatermark;
  }

  /// The replicas that had synced the whole segment when the roll was last proposed. They are at
  /// least an ack quorum.
  public List<ReplicaId> finalReplicas() {
    return finalReplicas;
  }

  /// The followers that exceed the lag limit. The placement of the next segment avoids them.
  public List<ReplicaId> laggards() {
    return ends.laggards();
  }

  /// The replicas that are behind and have made no progress for a long time, whether or not their
  /// nodes seem alive. Such a replica is damaged, or its disk is full or hung. A replica that is
  /// only slow is not idle.
  public List<ReplicaId> idle() {
    return ends.idle(IDLE_STALL_TIMEOUTS * settings.stallNanos());
  }

  /// The number of appends without a response, including queued ones.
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

  /// Whether so many transactions have ended in this segment that it must roll.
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

  /// The encoded producer state at [#endOffset()].
  public byte[] encodeProducers() {
    return producers.encode();
  }

  /// Handles one event and emits its effects.
  public void step(WriterEvent event, WriterEffects effects) {
    check(!isStepping, "one step at a time", "an effect called the writer");
    isStepping = true;
    switch (event) {
      case WriterEvent.Append e -> append(e, e.token(), e.batch(), e.connection(), effects);
      case WriterEvent.AppendTransactional e ->
          append(e, e.token(), e.batch(), e.connection(), effects);
      case WriterEvent.AppendVersioned e ->
          append(e, e.token(), e.batch(), e.connection(), effects);
      case WriterEvent.AppendMarker e -> append(e, e.token(), e.batch(), 0, effects);
      case WriterEvent.AppendWithoutSpace e -> append(e, e.token(), e.batch(), 0, effects);
      case WriterEvent.OfTransactions e -> transactionEvent(e, effects);
      case WriterEvent.DurableEnd e -> durableEnd(e, effects);
      case WriterEvent.ReplicaRejoined e -> replicaRejoined(e, effects);
      case WriterEvent.FencedBy e -> fencedBy(e, effects);
      case WriterEvent.Lagging e -> lagging(e, effects);
      case WriterEvent.LeadershipAsked e -> leadershipCheckRequested(e.token(), effects);
      case WriterEvent.LeadershipAnswered e -> leadershipCheckResponse(e, effects);
      case WriterEvent.MetadataAnswers e -> metadataAvailabilityChanged(e.isAnswering(), effects);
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
    checkInvariants();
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
    boolean hasHeldBatches = gate.holdsBatchesOf(batch.producerId());
    if (!hasSpace && (hasHeldBatches || batch.kind().isMarker())) {
      refuseAndRemember(token, batch, AppendRefusal.NO_SPACE, effects);
      return;
    }
    if (hasHeldBatches) {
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
      refuseAndRemember(token, batch, AppendRefusal.NO_SPACE, effects);
    } else if (!inflight.hasRoom(batch.sizeBytes())) {
      refuseAndRemember(token, batch, AppendRefusal.OVERLOADED, effects);
    } else if (checkTransaction(event, token, batch, effects) == TransactionGate.Verdict.ASSIGN) {
      AppendRefusal refusal =
          isUnknownProducer(batch) ? firstBatchGate.admit(batch, connection) : null;
      if (refusal != null) {
        effects.refused(token, refusal);
      } else if (event instanceof WriterEvent.AppendVersioned versioned) {
        checkVersions(token, batch, versioned.claim(), effects);
      } else {
        assign(token, batch, null, effects);
      }
    }
  }

  /// Runs last, because a repeated or overtaking batch would look like a conflict.
  private void checkVersions(
      long token, BatchInfo batch, VersionClaim claim, WriterEffects effects) {
    if (versions.isStale(claim)) {
      refuseAndRemember(token, batch, AppendRefusal.VERSION_UNSETTLED, effects);
      return;
    }
    VersionConflict conflict = versions.conflict(claim);
    if (conflict == null) {
      assign(token, batch, claim, effects);
    } else if (versions.isCommitted(claim, highWatermark)) {
      firstBatchGate.refusedIfNew(batch, producers);
      effects.versionConflict(token, conflict);
    } else {
      refuseAndRemember(token, batch, AppendRefusal.VERSION_UNSETTLED, effects);
    }
  }

  private TransactionGate.Verdict checkTransaction(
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
      case ASSIGN -> assign(marker.token(), marker.batch(), null, effects);
      case SKIP -> duplicate(marker.token(), WriterEffects.FORGOTTEN_OFFSET, endOffset, effects);
      case HANDLED -> {}
    }
  }

  /// Markers have room beyond the limits for batches, so that transactions end under overload.
  private static boolean hasRoomForMarker(int count, int batchesMax) {
    return count - batchesMax < TransactionGate.OPEN_MAX;
  }

  /// A sealed writer still passes these events to the gate, because its successor inherits the
  /// gate.
  private void transactionEvent(WriterEvent.OfTransactions event, WriterEffects effects) {
    if (!state.isHalted()) {
      gate.step(event, effects);
    }
  }

  private boolean isUnknownProducer(BatchInfo batch) {
    return batch.isIdempotent() && !producers.knows(batch.producerId());
  }

  private void assign(
      long token, BatchInfo batch, @Nullable VersionClaim claim, WriterEffects effects) {
    long baseOffset = endOffset;
    if (batch.kind() == BatchKind.TRANSACTIONAL) {
      gate.assigned(batch, baseOffset);
    }
    producers.replay(batch, baseOffset);
    endOffset = producers.endOffset();
    versions.assigned(claim, endOffset);
    if (inflight.isEmpty()) {
      progressNanos = nowNanos;
    }
    inflight.add(token, baseOffset, endOffset, batch.sizeBytes());
    effects.write(token, baseOffset, segment.epoch());
  }

  /// Acknowledges a duplicate batch once the original is committed.
  ///
  /// @param originalEnd an offset above every record of the original batch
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
      refuseAndRemember(token, batch, AppendRefusal.OVERLOADED, effects);
      return;
    }
    queue.add(new Queued(token, batch));
    queuedBytes += batch.sizeBytes();
  }

  private void refuseAndRemember(
      long token, BatchInfo batch, AppendRefusal reason, WriterEffects effects) {
    firstBatchGate.refusedIfNew(batch, producers);
    effects.refused(token, reason);
  }

  /// Moves the requests that the transaction gate holds to the queue. They arrived before any
  /// append that is queued later, and the gate checks them again when they leave the queue.
  private void queueHeld() {
    for (HeldRequests.Request held : gate.removeHeld()) {
      queue.add(new Queued(held.token(), held.batch()));
      queuedBytes += held.batch().sizeBytes();
    }
  }

  private void durableEnd(WriterEvent.DurableEnd event, WriterEffects effects) {
    if (state.isFinal() || !event.segment().equals(segment.id())) {
      return; // The ack is for an earlier segment, or the writer has ended.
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

  /// Replaces a replica's durable end after a restart. If its disk was damaged, the replica may
  /// have less than it acknowledged. Committed records stay committed, but its earlier acks no
  /// longer count.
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
      // The fence may be this writer's own seal, which the follower has applied first.
      readRollOutcome(effects);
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

  private void leadershipCheckRequested(long token, WriterEffects effects) {
    if (state == WriterState.SEALED) {
      effects.leadershipHandedOver(token);
    } else if (state.isFinal()) {
      effects.leadershipUnknown(token);
    } else {
      leadership.request(token, highWatermark, mayConfirmLeadership(), effects);
    }
  }

  private void leadershipCheckResponse(
      WriterEvent.LeadershipAnswered event, WriterEffects effects) {
    if (state.isFinal() || !event.segment().equals(segment.id())) {
      return;
    }
    if (event.fencedAttempt() > 0) {
      fencedBy(
          new WriterEvent.FencedBy(event.segment(), event.replica(), event.fencedAttempt()),
          effects);
    } else {
      leadership.confirmedBy(
          event.replica(), event.nonce(), highWatermark, mayConfirmLeadership(), effects);
    }
  }

  private boolean mayConfirmLeadership() {
    return state == WriterState.OPEN || state == WriterState.DRAINING;
  }

  private void metadataAvailabilityChanged(boolean isAvailable, WriterEffects effects) {
    boolean hasReturned = isAvailable && !isMetadataAvailable;
    isMetadataAvailable = isAvailable;
    if (hasReturned && !ends.laggards().isEmpty()) {
      rollRequested("a replica has lagged while the metadata was away", effects);
    }
    if (!isAvailable && state == WriterState.DRAINING) {
      // Nothing has been proposed yet, so reopen the segment instead of waiting for the metadata
      // quorum.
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
    // Cap the elapsed time, so that a pause of this process does not make the replicas look idle. A
    // pause of any length shows as a single tick.
    ends.tick(isFirst ? 0 : Math.min(now - nowNanos, settings.stallNanos() / 2), endOffset);
    nowNanos = now;
    if (state.isFinal()) {
      return;
    }
    if (isFirst && drainedNanos >= 0) {
      drainedNanos = now;
    }
    // A roll can stall on the replicas even when no append is in flight.
    boolean isRollStuck = state == WriterState.DRAINING && drainedNanos < 0;
    if (isFirst || (inflight.isEmpty() && !isRollStuck)) {
      progressNanos = now;
    } else if (now - progressNanos >= settings.stallNanos()) {
      effects.quorumStalled(now - progressNanos);
    }
    leadership.tick(now, highWatermark, mayConfirmLeadership(), effects);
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
    // A proposal with an unknown outcome blocks the segment, so no roll starts while the metadata
    // quorum is unavailable.
    if (state == WriterState.OPEN && isMetadataAvailable) {
      become(WriterState.DRAINING, WriterTrace.Action.BEGIN_ROLL, reason);
      queueHeld();
      proposeWhenDrained(effects);
    }
  }

  private void proposeWhenDrained(WriterEffects effects) {
    // The high watermark is not enough: a replica that counted towards it may since have been
    // damaged.
    if (highWatermark < endOffset || ends.complete(endOffset).size() < segment.ackQuorum()) {
      drainedNanos = -1;
      return;
    }
    if (drainedNanos < 0) {
      drainedNanos = Math.max(0, nowNanos);
    }
    boolean isInGracePeriod = nowNanos - drainedNanos < rollGraceNanos;
    if (isInGracePeriod && ends.hasFollowerCatchingUp(endOffset)) {
      return; // Wait for the other followers, because one that is left out needs a repair later.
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
      readRollOutcome(effects);
    }
  }

  /// The read is delayed, and a second request would delay it again. A follower reports its fence
  /// in reply to every leadership check, which could postpone the read forever.
  private void readRollOutcome(WriterEffects effects) {
    if (!isReadingRollOutcome) {
      isReadingRollOutcome = true;
      effects.readRollOutcome();
    }
  }

  private void rollPending(WriterEffects effects) {
    isReadingRollOutcome = false;
    if (state == WriterState.PROPOSED) {
      // Propose the same end again. If one proposal is applied, the other fails its precondition.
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

  private void stepDown(String reason, WriterEffects.HaltReason haltReason, WriterEffects effects) {
    if (!state.isFinal()) {
      become(WriterState.RESIGNED, WriterTrace.Action.STEP_DOWN, reason);
      end(AppendRefusal.NOT_WRITER, haltReason, effects);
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

  /// Completes all pending requests and halts. An append that has an offset may be on a disk, so
  /// its outcome is unknown.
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

  private void checkInvariants() {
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
