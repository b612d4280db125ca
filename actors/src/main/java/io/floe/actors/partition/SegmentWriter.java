package io.floe.actors.partition;

import io.floe.actors.metadata.MetadataProtocol.Outcome;
import io.floe.actors.metrics.ReplicationMetrics.SealCause;
import io.floe.actors.replication.DataPlane;
import io.floe.actors.replication.WriterInbox;
import io.floe.api.log.AppendResult;
import io.floe.consensus.metadata.core.CommandResult;
import io.floe.consensus.metadata.core.MetadataCommand;
import io.floe.consensus.placement.LivenessView;
import io.floe.consensus.replication.core.AppendRefusal;
import io.floe.consensus.replication.core.FollowerEvent;
import io.floe.consensus.replication.core.FollowerSettings;
import io.floe.consensus.replication.core.MirrorGate;
import io.floe.consensus.replication.core.TransactionEffects;
import io.floe.consensus.replication.core.WriterCore;
import io.floe.consensus.replication.core.WriterEffects;
import io.floe.consensus.replication.core.WriterEvent;
import io.floe.consensus.replication.core.WriterState;
import io.floe.consensus.replication.core.lifecycle.AppendQueue;
import io.floe.consensus.replication.core.lifecycle.DiskStallDetector;
import io.floe.consensus.replication.core.lifecycle.PartitionSettings;
import io.floe.consensus.replication.core.lifecycle.RollCoordinator;
import io.floe.consensus.replication.core.lifecycle.RollEffects;
import io.floe.consensus.replication.core.lifecycle.RollLimits;
import io.floe.consensus.replication.core.lifecycle.RollPolicy;
import io.floe.consensus.replication.core.lifecycle.WriterEventQueue;
import io.floe.consensus.replication.core.lifecycle.WriterHost;
import io.floe.consensus.replication.core.lifecycle.WriterRules;
import io.floe.model.NodeId;
import io.floe.model.batch.BatchKind;
import io.floe.model.keys.VersionConflict;
import io.floe.model.metadata.ReplicaId;
import io.floe.model.metadata.SegmentRecord;
import io.floe.storage.OpenSegment;
import io.floe.storage.SegmentSpec;
import io.floe.storage.StoreException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.agrona.collections.Long2ObjectHashMap;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.AbstractMatchingBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;
import org.slf4j.spi.LoggingEventBuilder;

/// The actor that writes one open segment. It runs [WriterCore], [RollCoordinator], [AppendQueue]
/// and [DiskStallDetector]: it turns messages into their events, and executes their effects on the
/// store, the followers and the metadata log.
///
/// Errors: any exception stops the actor and with it the node. A wrong answer is worse than none.
final class SegmentWriter extends AbstractMatchingBehavior<SegmentWriterCommand> {
  /// The context's logger walks the stack once for each actor, and a failover starts thousands.
  private static final Logger LOG = LoggerFactory.getLogger(SegmentWriter.class);

  /// The cores' clocks are at most this old when they handle a message. It is also the time between
  /// ticks while readers or a roll wait for one.
  private static final long TICK_NANOS_MIN = 20_000_000;

  /// While only timeouts run, of which the shortest takes twice as long.
  private static final long TICK_NANOS_WAITING = 100_000_000;

  private static final long TICK_NANOS_IDLE = 1_000_000_000;

  private final PartitionShared shared;
  private final PartitionState served;
  private final ActorRef<PartitionCommand> router;
  private final TimerScheduler<SegmentWriterCommand> timers;
  private final OpenSegment segment;
  private final int ownReplica;
  private final List<FollowerLink> followers = new ArrayList<>();
  private final WriterInbox inbox;

  private final WriterCore core;
  private final WriterEventQueue events;
  private final RollCoordinator rolls;
  private final AppendQueue<PartitionCommand.Append> appends;
  private final DiskStallDetector diskStall;
  private final WriterTransactions transactions;

  /// Unanswered appends by token.
  private final Long2ObjectHashMap<PartitionCommand.Append> pending = new Long2ObjectHashMap<>();

  /// Unanswered leadership checks by token.
  private final Long2ObjectHashMap<CompletableFuture<Boolean>> confirmations =
      new Long2ObjectHashMap<>();

  private final List<PartitionCommand.Append> forSuccessor = new ArrayList<>();
  private final List<PartitionCommand.Confirm> checksForSuccessor = new ArrayList<>();

  /// Null without followers in other racks.
  private @Nullable SegmentStubs stubs;

  private long nextToken;
  private boolean isDraining;
  private boolean areFramesDue;

  /// Null without followers, and after the disk has stalled: there are no ticks then.
  private WriterTimer.@Nullable Alarm alarm;

  private long tickedNanos;

  /// When the last message came that found the segment open. A roll began with that message.
  private long lastOpenNanos;

  private boolean hasTable;

  private SegmentWriter(
      ActorContext<SegmentWriterCommand> context,
      TimerScheduler<SegmentWriterCommand> timers,
      PartitionShared shared,
      PartitionState served,
      WriterCore core,
      boolean isHot,
      PartitionSettings settings,
      ActorRef<PartitionCommand> router) {
    super(context);
    this.timers = timers;
    this.shared = shared;
    this.served = served;
    this.core = core;
    this.router = router;
    hasTable = settings.hasTable();
    SegmentRecord record = core.segment();
    ownReplica = record.replicas().indexOf(shared.replica());
    SegmentSpec spec =
        new SegmentSpec(
            record.id(),
            served.id(),
            record.baseOffset(),
            record.epoch(),
            isHot,
            settings.isSyncedLater());
    segment =
        shared.store().open(spec, core.encodeProducers(), new StoreMessages(context.getSelf()));
    inbox = new FollowerMessages(context.getSelf());
    WriterRules rules = WriterRules.SAFE;
    RollPolicy policy = new RollPolicy(settings, RollLimits.DEFAULT, rules);
    events = new WriterEventQueue(core, new CoreEffects());
    rolls = new RollCoordinator(served.id(), core, policy, rules, new Host(), new Rolls());
    appends = new AppendQueue<>(rolls, rules, new Admission());
    diskStall =
        new DiskStallDetector(
            shared.diskStallMax().toNanos(), TICK_NANOS_IDLE, rules, System.nanoTime());
    transactions =
        new WriterTransactions(
            served.id(),
            shared.transactions(),
            shared.clock(),
            router,
            timers,
            core,
            events,
            appends,
            pending);
    transactions.tick(System.nanoTime());
    follow(record, settings);
  }

  private void follow(SegmentRecord record, PartitionSettings settings) {
    DataPlane plane = shared.plane();
    if (plane == null || record.replicas().size() == 1) {
      return;
    }
    ActorRef<SegmentWriterCommand> self = getContext().getSelf();
    FollowerSettings bounds = FollowerSettings.DEFAULT.forSegments(settings.segmentBytes());
    for (int i = 0; i < record.replicas().size(); i++) {
      if (i != ownReplica) {
        boolean isInOtherRack = shared.transit().isInOtherRack(record.replicas().get(i).node());
        if (isInOtherRack && stubs == null) {
          stubs =
              new SegmentStubs(
                  shared.transit(), shared.traffic().of(served.id().topic()), served, segment);
        }
        followers.add(
            new FollowerLink(
                plane,
                record,
                i,
                bounds,
                segment,
                isInOtherRack ? stubs : null,
                shared.store().reads(),
                shared.mayBlock(),
                self::tell,
                this::followerReported,
                shared.onDamaged()));
      }
    }
    long now = System.nanoTime();
    for (FollowerLink follower : followers) {
      follower.tick(now);
    }
    plane.registerWriter(record.id(), inbox);
    alarm =
        WriterTimer.of(getContext().getSystem())
            .alarm(() -> self.tell(SegmentWriterCommand.Tick.TICK));
    // The first message starts the clock of the writer's core.
    tickedNanos = now - TICK_NANOS_MIN;
    setAlarm();
  }

  /// @param core a writer at the segment's base offset
  /// @param isHot whether the previous segment was rolled for its size
  static Behavior<SegmentWriterCommand> create(
      PartitionShared shared,
      PartitionState served,
      WriterCore core,
      boolean isHot,
      PartitionSettings settings,
      ActorRef<PartitionCommand> router) {
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(
                timers ->
                    new SegmentWriter(
                        context, timers, shared, served, core, isHot, settings, router)));
  }

  @Override
  public Behavior<SegmentWriterCommand> onMessage(SegmentWriterCommand command) {
    long now = System.nanoTime();
    if (core.state() == WriterState.OPEN) {
      lastOpenNanos = now;
    }
    // A busy writer ticks by itself, so the timer has to wake only those that get no messages.
    if (command == SegmentWriterCommand.Tick.TICK
        || (alarm != null && now - tickedNanos >= TICK_NANOS_MIN)) {
      onTick(now);
      afterMessage(now);
    }
    switch (command) {
      case PartitionCommand.Append append -> appends.append(append, now);
      case PartitionCommand.Confirm confirm -> onConfirm(confirm);
      case PartitionCommand.OfTransactions message -> transactions.handle(message);
      case SegmentWriterCommand.TransactionTick _ -> transactions.tick(now);
      case SegmentWriterCommand.Durable durable -> onDurable(durable.endOffset());
      case SegmentWriterCommand.Space _ -> appends.spaceAvailable();
      case SegmentWriterCommand.Failed failed -> onFailed(failed.cause(), now);
      case SegmentWriterCommand.AgeReached _ -> rolls.ageTimerExpired(now);
      case SegmentWriterCommand.Roll roll ->
          rolls.rollRequested(roll.reason(), roll.writer(), roll.exchange());
      case SegmentWriterCommand.Synced _ -> rolls.segmentSynced();
      case SegmentWriterCommand.RollAnswered answered -> onRollAnswered(answered.outcome());
      case SegmentWriterCommand.ReadRoll _ -> rolls.checkOutcome();
      case SegmentWriterCommand.SettingsChanged changed -> {
        hasTable = changed.settings().hasTable();
        rolls.settingsChanged(changed.settings(), now);
      }
      case SegmentWriterCommand.OfFollower news -> onFollower(news);
      case SegmentWriterCommand.SendFrames _ -> onSendFrames();
      case SegmentWriterCommand.Tick _ -> {}
      case SegmentWriterCommand.Stop stop -> onStop(stop, now);
      case SegmentWriterCommand.Drain _ -> isDraining = true;
      case SegmentWriterCommand.HandOver _ -> {
        return onHandOver();
      }
      case SegmentWriterCommand.Delete _ -> {
        return onDelete(now);
      }
    }
    afterMessage(now);
    setAlarm();
    return this;
  }

  private void afterMessage(long now) {
    events.drain();
    appends.flush(now);
    served.logEndAdvanced(core.endOffset());
    transactions.scheduleTick();
    if (isDraining && core.openRequests() == 0 && appends.isEmpty() && forSuccessor.isEmpty()) {
      isDraining = false;
      router.tell(PartitionCommand.WriterDrained.WRITER_DRAINED);
    }
  }

  private void onDurable(long endOffset) {
    served.durableHere(endOffset);
    events.step(new WriterEvent.DurableEnd(core.segment().id(), ownReplica, endOffset));
    served.replicaDurable(core.segment(), ownReplica, endOffset);
  }

  private void onFollower(SegmentWriterCommand.OfFollower news) {
    for (FollowerLink follower : followers) {
      if (follower.node().equals(news.from())) {
        follower.receive(news);
      }
    }
  }

  /// Only queues the event: the writer's effects step the link, which is in a step of its own now.
  private void followerReported(WriterEvent event) {
    switch (event) {
      case WriterEvent.DurableEnd at ->
          served.replicaDurable(core.segment(), at.replica(), at.endOffset());
      case WriterEvent.ReplicaRejoined at ->
          served.replicaDurable(core.segment(), at.replica(), at.endOffset());
      default -> {}
    }
    rolls.followerReported(event);
    events.add(event);
  }

  /// One frame carries everything that was appended since the previous one.
  private void onSendFrames() {
    areFramesDue = false;
    toFollowers(new FollowerEvent.Appended(segment.endOffset(), segment.sizeBytes()));
  }

  private void toFollowers(FollowerEvent event) {
    followers.forEach(follower -> follower.step(event));
  }

  private void onTick(long now) {
    tickedNanos = now;
    // An overdue probe counts as an append that is not durable.
    long awaitedEnd = segment.endOffset() + (shared.store().isProbeOverdue() ? 1 : 0);
    if (diskStall.check(now, segment.durableEnd(), awaitedEnd, rolls.isSuperseded())) {
      String message =
          "the disk is stalled: no write to segment %s completed for %s"
              .formatted(core.segment().id(), shared.diskStallMax());
      cancelAlarm();
      onFailed(new StoreException(StoreException.Category.FAILED, message), now);
      return;
    }
    long stubsNeededFrom = Long.MAX_VALUE;
    for (FollowerLink follower : followers) {
      follower.tick(now);
      stubsNeededFrom = Math.min(stubsNeededFrom, follower.stubsNeededFrom());
    }
    if (stubs != null) {
      stubs.trim(stubsNeededFrom, now);
    }
    rolls.tick(now);
  }

  private void setAlarm() {
    if (alarm != null) {
      alarm.set(tickedNanos + tickNanos());
    }
  }

  /// How long the next tick can wait.
  private long tickNanos() {
    boolean isUrgent = core.state() == WriterState.DRAINING;
    boolean isWaiting = core.openRequests() > 0 || !confirmations.isEmpty();
    for (FollowerLink follower : followers) {
      isUrgent |= follower.hasUntoldHighWatermark();
      isWaiting |= follower.isWaiting();
    }
    return isUrgent ? TICK_NANOS_MIN : isWaiting ? TICK_NANOS_WAITING : TICK_NANOS_IDLE;
  }

  private void cancelAlarm() {
    if (alarm != null) {
      alarm.cancel();
      alarm = null;
    }
  }

  private void onConfirm(PartitionCommand.Confirm confirm) {
    long token = nextToken++;
    confirmations.put(token, confirm.answer());
    events.step(new WriterEvent.LeadershipAsked(token));
  }

  private void answerLeadership(long token, boolean isHeld) {
    CompletableFuture<Boolean> answer = confirmations.remove(token);
    if (answer != null) {
      answer.complete(isHeld);
    }
  }

  private void onRollAnswered(@Nullable Outcome outcome) {
    if (outcome == null) {
      rolls.proposalAnswered(List.of(), null);
    } else {
      rolls.proposalAnswered(
          outcome.events(),
          outcome.reply() instanceof CommandResult.Refused refused ? refused.refusal() : null);
    }
  }

  /// Ends the writer and answers every append that it holds.
  private void end(WriterEvent cause, long now) {
    events.step(cause);
    appends.flush(now);
  }

  private void onFailed(StoreException cause, long now) {
    end(new WriterEvent.StoreFailed(), now);
    shared.onFatal().accept(cause);
  }

  private void onStop(SegmentWriterCommand.Stop stop, long now) {
    end(new WriterEvent.Fenced(), now);
    stop.stopped().complete(true);
  }

  /// Every append that the router forwarded has arrived before this message.
  private Behavior<SegmentWriterCommand> onHandOver() {
    unregister();
    if (core.state() == WriterState.SEALED) {
      checksForSuccessor.forEach(router::tell);
      router.tell(new PartitionCommand.HandedOver(forSuccessor, core, rolls.wasFilled()));
    }
    return Behaviors.stopped();
  }

  private Behavior<SegmentWriterCommand> onDelete(long now) {
    end(new WriterEvent.Stop(AppendRefusal.UNKNOWN_PARTITION), now);
    // The segment may be sealed and not handed over yet.
    for (PartitionCommand.Append append : forSuccessor) {
      append.onResult().accept(Refusals.of(served.id(), append, AppendRefusal.UNKNOWN_PARTITION));
    }
    checksForSuccessor.forEach(check -> check.answer().complete(false));
    unregister();
    return Behaviors.stopped();
  }

  private void unregister() {
    cancelAlarm();
    transactions.withdrawReport();
    DataPlane plane = shared.plane();
    if (plane != null) {
      plane.unregisterWriter(core.segment().id(), inbox);
    }
  }

  private void answer(long token, AppendResult result) {
    pending.remove(token).onResult().accept(result);
  }

  /// The open segment keeps `floe.durability=written` after its topic has changed to `synced`.
  private boolean needsSyncedSegment(PartitionCommand.Append append) {
    return (hasTable || append.kind() instanceof AppendKind.Transactional)
        && segment.spec().isSyncedLater();
  }

  private LoggingEventBuilder log(Level level) {
    return LOG.atLevel(level)
        .addKeyValue("partition", served.id())
        .addKeyValue("segment", core.segment().id());
  }

  private final class Admission implements AppendQueue.Effects<PartitionCommand.Append> {
    @Override
    public boolean isOverload(PartitionCommand.Append append) {
      return append.isOverload();
    }

    @Override
    public boolean endsTransaction(PartitionCommand.Append append) {
      return append.info().kind().isMarker() && core.hasOpenTransaction(append.info().producerId());
    }

    @Override
    public AppendQueue.Space reserve(PartitionCommand.Append append) {
      return switch (segment.reserve(append.info().sizeBytes())) {
        case READY -> AppendQueue.Space.READY;
        case PREPARING -> AppendQueue.Space.PREPARING;
        case NO_SPACE -> AppendQueue.Space.NO_SPACE;
        case FAILED -> AppendQueue.Space.FAILED;
      };
    }

    @Override
    public void appendReserved(PartitionCommand.Append offered) {
      MirrorGate.Verdict verdict =
          MirrorGate.judge(
              served.isMirrored(),
              core.endOffset(),
              offered.expectedOffset(),
              offered.info().kind());
      if (verdict != MirrorGate.Verdict.ADMIT) {
        segment.giveBack();
        offered.onResult().accept(Refusals.of(served, verdict));
        return;
      }
      if (needsSyncedSegment(offered)) {
        segment.giveBack();
        rolls.syncedSegmentWanted(System.nanoTime());
        appendUnreserved(offered, true);
        return;
      }
      PartitionCommand.Append append = offered.timestamped(shared.clock());
      long endBefore = segment.endOffset();
      long token = remember(append);
      events.step(append.event(token));
      if (core.state() != WriterState.OPEN) {
        copyIfWaiting(token);
      } else if (!transactions.isHeld(token)) {
        // The store has copied the batch, or it is a duplicate and is not written.
        pending.replace(token, append.taken());
      }
      if (segment.endOffset() == endBefore) {
        segment.giveBack();
      }
    }

    @Override
    public void appendUnreserved(PartitionCommand.Append append, boolean isOutOfSpace) {
      long token = remember(append);
      events.step(
          isOutOfSpace
              ? new WriterEvent.AppendWithoutSpace(token, append.info())
              : append.event(token));
      copyIfWaiting(token);
    }

    private long remember(PartitionCommand.Append append) {
      long token = nextToken++;
      pending.put(token, append);
      return token;
    }

    /// An append that waits for the next segment releases the buffer of its request.
    private void copyIfWaiting(long token) {
      PartitionCommand.Append waiting = pending.get(token);
      if (waiting != null && core.state() != WriterState.OPEN && waiting.batch().hasRemaining()) {
        pending.replace(token, waiting.copied());
      }
    }
  }

  private final class Host implements WriterHost {
    @Override
    public @Nullable LivenessView livenessView() {
      return shared.livenessView().get();
    }

    @Override
    public boolean isMetadataAnswering() {
      return shared.isMetadataAnswering().getAsBoolean();
    }

    @Override
    public SegmentRecord lastSegment() {
      return served.record().last();
    }

    @Override
    public long sizeBytes() {
      return segment.sizeBytes();
    }

    @Override
    public long digest() {
      return segment.digest();
    }

    @Override
    public boolean isFenced() {
      return segment.fence() != null;
    }

    @Override
    public boolean isSyncedLater() {
      return segment.spec().isSyncedLater();
    }
  }

  private final class Rolls implements RollEffects {
    @Override
    public void step(WriterEvent event) {
      events.step(event);
    }

    @Override
    public void startAgeTimer(long delayNanos) {
      timers.startSingleTimer(
          SegmentWriterCommand.AgeReached.AGE_REACHED, Duration.ofNanos(delayNanos));
    }

    @Override
    public void syncSegment() {
      ActorRef<SegmentWriterCommand> self = getContext().getSelf();
      var _ = segment.settle().thenRun(() -> self.tell(SegmentWriterCommand.Synced.SYNCED));
    }

    @Override
    public void announceNextWriter(@Nullable NodeId next) {
      router.tell(new PartitionCommand.HandingOver(next));
    }

    @Override
    public void propose(MetadataCommand.SealAndOpen command) {
      shared.rolls().tell(new RollProposer.Propose(command, getContext().getSelf()));
    }

    @Override
    public void sealed(SegmentRecord next) {
      shared.replicationMetrics().sealed(SealCause.ROLL, System.nanoTime() - lastOpenNanos);
      shared.footers().write(core.segment().id(), core.endOffset(), core.encodeProducers());
      router.tell(new PartitionCommand.Closing(getContext().getSelf(), next));
    }

    @Override
    public void deprioritize(ReplicaId replica, boolean isExcluded) {
      DataPlane plane = shared.plane();
      if (plane != null) {
        plane.deprioritized().leftBehind(replica.node(), System.nanoTime(), isExcluded);
      }
    }

    @Override
    public void resigning(List<ReplicaId> idle) {
      log(Level.WARN)
          .addKeyValue("replicas", idle)
          .log(
              "replicas are not acknowledging writes; sealing the segment to continue without them");
    }
  }

  private final class CoreEffects implements WriterEffects {
    @Override
    public void write(long token, long baseOffset, int epoch) {
      PartitionCommand.Append append = pending.get(token);
      long digestBefore = stubs == null ? 0 : segment.digest();
      segment.append(append.batch(), baseOffset);
      // A segment that was fenced meanwhile drops the batch.
      if (stubs != null && segment.endOffset() > baseOffset) {
        stubs.appended(append, baseOffset, digestBefore);
      }
      if (append.info().kind() != BatchKind.PLAIN) {
        served
            .transactions()
            .replay(core.segment().id(), append.info(), baseOffset, core.highWatermark());
      }
      if (!areFramesDue && !followers.isEmpty()) {
        areFramesDue = true;
        getContext().getSelf().tell(SegmentWriterCommand.SendFrames.SEND_FRAMES);
      }
    }

    @Override
    public void advanceHighWatermark(long highWatermark) {
      served.highWatermarkAdvanced(highWatermark);
      toFollowers(new FollowerEvent.HighWatermarkAdvanced(highWatermark));
    }

    @Override
    public void checkLeadership(long nonce) {
      followers.forEach(follower -> follower.checkLeadership(nonce));
    }

    @Override
    public void leadershipHeld(long token, long highWatermark) {
      answerLeadership(token, true);
    }

    @Override
    public void leadershipUnknown(long token) {
      answerLeadership(token, false);
    }

    @Override
    public void leadershipHandedOver(long token) {
      checksForSuccessor.add(new PartitionCommand.Confirm(confirmations.remove(token)));
    }

    @Override
    public void quorumStalled(long sinceNanos) {
      rolls.quorumStalled();
    }

    @Override
    public void offerAgain(long token) {
      appends.requeue(pending.remove(token));
    }

    @Override
    public void acked(long token, long baseOffset, boolean isDuplicate) {
      long time = isDuplicate ? AppendResult.Acked.NO_TIME : pending.get(token).logAppendTime();
      answer(token, new AppendResult.Acked(baseOffset, served.logStartOffset(), isDuplicate, time));
    }

    @Override
    public void refused(long token, AppendRefusal reason) {
      PartitionCommand.Append append = pending.get(token);
      if (reason == AppendRefusal.NO_SPACE && rolls.isOverfull()) {
        answer(token, Refusals.overfull(served.id(), segment.sizeBytes()));
      } else if (reason == AppendRefusal.NO_SPACE && needsSyncedSegment(append)) {
        answer(token, Refusals.syncedLater(served.id()));
      } else if (reason == AppendRefusal.OVERLOADED) {
        answer(token, Refusals.full(served.id(), core.state() != WriterState.OPEN));
      } else {
        answer(token, Refusals.of(served.id(), append, reason));
      }
    }

    @Override
    public TransactionEffects transactions() {
      return transactions;
    }

    @Override
    public void versionConflict(long token, VersionConflict conflict) {
      answer(token, new AppendResult.Refused(conflict));
    }

    @Override
    public void unknown(long token) {
      answer(
          token,
          new AppendResult.Unknown(
              "partition "
                  + served.id()
                  + ": the writer ended before the batch was known to be durable"));
    }

    @Override
    public void proposeSealAndOpen(long endOffset) {
      rolls.readyToPropose();
    }

    @Override
    public void readRollOutcome() {
      timers.startSingleTimer(
          SegmentWriterCommand.ReadRoll.READ_ROLL,
          Duration.ofNanos(RollLimits.DEFAULT.retryNanos()));
    }

    @Override
    public void handOver(long token) {
      forSuccessor.add(pending.remove(token));
    }

    @Override
    public void halt(HaltReason reason) {
      log(reason == HaltReason.STOPPED ? Level.INFO : Level.WARN)
          .addKeyValue("cause", reason)
          .log("segment writer ended");
      if (reason == HaltReason.FENCED || reason == HaltReason.NO_QUORUM) {
        router.tell(new PartitionCommand.Ended(getContext().getSelf(), core.segment().id()));
      }
    }
  }
}
