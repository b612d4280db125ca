package io.floe.actors.partition;

import io.floe.actors.metadata.MetadataProtocol;
import io.floe.actors.metadata.MetadataProtocol.Outcome;
import io.floe.actors.replication.DataPlane;
import io.floe.actors.replication.WriterInbox;
import io.floe.api.log.AppendResult;
import io.floe.consensus.metadata.core.CommandResult;
import io.floe.consensus.metadata.core.MetadataCommand;
import io.floe.consensus.metadata.core.MetadataEvent;
import io.floe.consensus.metadata.core.Refusal;
import io.floe.consensus.placement.LivenessView;
import io.floe.consensus.placement.NextPlacement;
import io.floe.consensus.placement.NextSegment;
import io.floe.consensus.placement.SealTriggers;
import io.floe.consensus.placement.SuccessorPlanner;
import io.floe.consensus.placement.WriterTurn;
import io.floe.consensus.replication.core.AppendRefusal;
import io.floe.consensus.replication.core.FollowerEvent;
import io.floe.consensus.replication.core.FollowerSettings;
import io.floe.consensus.replication.core.WriterCore;
import io.floe.consensus.replication.core.WriterEffects;
import io.floe.consensus.replication.core.WriterEvent;
import io.floe.consensus.replication.core.WriterState;
import io.floe.consensus.replication.core.lifecycle.PartitionSettings;
import io.floe.consensus.replication.core.lifecycle.ReplicaExchange;
import io.floe.consensus.replication.message.ReplicationMessage;
import io.floe.model.NodeId;
import io.floe.model.SegmentId;
import io.floe.model.StoreIncarnation;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.ReplicaId;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.SegmentState;
import io.floe.storage.DurabilityListener;
import io.floe.storage.OpenSegment;
import io.floe.storage.SegmentSpec;
import io.floe.storage.StoreException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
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
import org.slf4j.event.Level;

/// The one writer of one open segment: a thin shell around [WriterCore].
///
/// The core decides (offsets, duplicates, acknowledgements, high watermark, rolls); this actor
/// carries batches to the store, the store's syncs back to the core, and the core's answers to the
/// callers. Two things are decided here before the core sees a batch: whether the store has room
/// for it (an offset that was assigned must be written, so room comes first), and the number under
/// which its caller is remembered.
///
/// The store's thread talks to it by messages only. A broken invariant or any other exception ends
/// the actor and with it the node: a wrong answer is worse than none.
final class SegmentWriter extends AbstractMatchingBehavior<SegmentWriterCommand> {
  /// The metadata log answers in milliseconds; after so long its answer is unknown.
  private static final Duration ROLL_TIMEOUT = Duration.ofSeconds(30);

  /// Between two looks at a roll of unknown outcome.
  private static final Duration ROLL_RETRY = Duration.ofSeconds(1);

  /// A segment that cannot be rolled takes so many times its size, and so much in any case. Then it
  /// refuses: it must not fill the disk, on which the metadata lies too.
  private static final int OVERFULL = 4;

  private static final long OVERFULL_BYTES_MIN = 64L << 20;

  /// The room that a full disk lacks is often there a moment later: old segments go all the time.
  private static final Duration FULL_TIMEOUT = Duration.ofSeconds(3);

  private static final Duration TICK_MIN = Duration.ofMillis(20);
  private static final Duration TICK_MAX = Duration.ofSeconds(1);

  /// The scheduler takes no longer delays.
  private static final Duration AGE_MAX = Duration.ofDays(100);

  private final PartitionShared shared;
  private final PartitionState served;
  private final ActorRef<PartitionCommand> router;
  private final TimerScheduler<SegmentWriterCommand> timers;
  private final OpenSegment segment;
  private final WriterCore core;
  private final int ownReplica;
  private final Effects effects = new Effects();
  private final List<FollowerLink> followers = new ArrayList<>();
  private final WriterInbox inbox;

  /// What followers told the core while it was busy.
  private final Deque<WriterEvent> forCore = new ArrayDeque<>();

  /// Callers by token, until they are answered.
  private final Long2ObjectHashMap<PartitionCommand.Append> pending = new Long2ObjectHashMap<>();

  /// Who asked whether this still is the writer, by token.
  private final Long2ObjectHashMap<CompletableFuture<Boolean>> questions =
      new Long2ObjectHashMap<>();

  /// Appends that wait until the store has prepared room, in order.
  private final Deque<PartitionCommand.Append> waitingForRoom = new ArrayDeque<>();

  /// Appends that waited for a roll that was called off, in order.
  private final Deque<PartitionCommand.Append> offeredAgain = new ArrayDeque<>();

  private final List<PartitionCommand.Append> forSuccessor = new ArrayList<>();
  private PartitionSettings settings;
  private long nextToken;

  private final RestartedReplicas returned = new RestartedReplicas();

  /// When the first record came, as long as the segment can still be too old.
  private long agingSinceNanos;

  private boolean isAging;
  private boolean wasFilled;
  private boolean isDraining;
  private boolean isStepping;
  private boolean areFramesDue;
  private Duration tick = TICK_MIN;
  private boolean wasBusy = true;
  private boolean wasMetadataAnswering = true;
  private @Nullable NodeId nextWriter;
  private @Nullable ReplicaExchange nextExchange;
  private long rollRefusedNanos = System.nanoTime() - ROLL_RETRY.toNanos();

  /// There was no room for the last append.
  private boolean isDiskFull;

  private long diskFullNanos;

  // Since when the disk has taken nothing that it should have.
  private long durableBefore;
  private long lookedNanos = System.nanoTime();
  private long stalledNanos;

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
    context.setLoggerName(SegmentWriter.class);
    this.timers = timers;
    this.shared = shared;
    this.served = served;
    this.core = core;
    this.settings = settings;
    this.router = router;
    SegmentRecord record = core.segment();
    ownReplica = record.replicas().indexOf(shared.replica());
    segment =
        shared
            .store()
            .open(
                new SegmentSpec(
                    record.id(),
                    served.id(),
                    record.baseOffset(),
                    record.epoch(),
                    isHot,
                    settings.isSyncedLater()),
                core.encodeProducers(),
                new ToSelf(context.getSelf()));
    this.inbox = new Inbox(context.getSelf());
    follow(record);
  }

  private void follow(SegmentRecord record) {
    DataPlane plane = shared.plane();
    if (plane == null || record.replicas().size() == 1) {
      return;
    }
    ActorRef<SegmentWriterCommand> self = getContext().getSelf();
    FollowerSettings bounds = FollowerSettings.DEFAULT.forSegments(settings.segmentBytes());
    for (int i = 0; i < record.replicas().size(); i++) {
      if (i != ownReplica) {
        followers.add(
            new FollowerLink(
                plane,
                record,
                i,
                bounds,
                segment,
                shared.store().reads(),
                shared.mayBlock(),
                task -> self.tell(new SegmentWriterCommand.Run(task)),
                forCore::add,
                shared.onDamaged()));
      }
    }
    long now = System.nanoTime();
    for (FollowerLink follower : followers) {
      follower.step(new FollowerEvent.Tick(now));
    }
    plane.registerWriter(record.id(), inbox);
    timers.startSingleTimer(SegmentWriterCommand.Tick.TICK, tick);
  }

  /// @param core the writer's brain, at the segment's base
  /// @param isHot whether the segment before it was filled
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
    return switch (command) {
      case PartitionCommand.Append append -> onAppend(append);
      case PartitionCommand.Confirm confirm -> onConfirm(confirm);
      case SegmentWriterCommand.Durable durable -> onDurable(durable);
      case SegmentWriterCommand.Space space -> onSpace();
      case SegmentWriterCommand.Failed failed -> onFailed(failed.cause());
      case SegmentWriterCommand.AgeReached age -> onAge();
      case SegmentWriterCommand.RollAnswered answered -> onRollAnswered(answered);
      case SegmentWriterCommand.ReadRoll read -> onReadRoll();
      case SegmentWriterCommand.SettingsChanged changed -> onSettingsChanged(changed);
      case SegmentWriterCommand.HandOver handOver -> onHandOver();
      case SegmentWriterCommand.Followed followed -> onFollowed(followed);
      case SegmentWriterCommand.LeadershipAnswered answered -> onLeadershipAnswered(answered);
      case SegmentWriterCommand.Run run -> {
        run.action().run();
        yield afterStep();
      }
      case SegmentWriterCommand.SendFrames send -> onSendFrames();
      case SegmentWriterCommand.Tick ticked -> onTick();
      case SegmentWriterCommand.Roll wanted -> onRollWanted(wanted);
      case SegmentWriterCommand.Stop stop -> onStop(stop);
      case SegmentWriterCommand.Drain drain -> onDrain();
      case SegmentWriterCommand.Delete delete -> onDelete();
    };
  }

  private Behavior<SegmentWriterCommand> onAppend(PartitionCommand.Append append) {
    if (waitingForRoom.isEmpty()) {
      if (!offer(append)) {
        waitingForRoom.add(append);
      }
    } else {
      waitingForRoom.add(append);
    }
    return afterStep();
  }

  /// Gives an append to the core.
  ///
  /// @return false when the store is still preparing room for it
  private boolean offer(PartitionCommand.Append append) {
    long next = nextToken;
    if (isOverfull() && mayRoll()) {
      // By now it can be; this append is the first one that waits for the next segment.
      wasFilled = true;
      step(new WriterEvent.RollRequested("size"));
    }
    boolean isRefused = append.isOverload() || isOverfull();
    if (core.state() == WriterState.OPEN && !isRefused) {
      switch (segment.reserve(append.info().sizeBytes())) {
        case READY -> {
          isDiskFull = false;
          long end = segment.endOffset();
          long token = remember(append);
          step(append.event(token));
          if (core.state() == WriterState.OPEN) {
            // Copied; or a repeated one, which waits for the first one's commit and is not written.
            pending.replace(token, append.taken());
          }
          if (segment.endOffset() == end) {
            // A duplicate, or refused: nobody will use the room.
            segment.giveBack();
          }
          rollIfFull();
        }
        case PREPARING -> {
          return false;
        }
        case NO_SPACE -> {
          if (mayLeaveFullDisk()) {
            // This append is the first one that waits for the next segment.
            step(new WriterEvent.RollRequested("no space"));
          }
          step(new WriterEvent.AppendWithoutSpace(remember(append), append.info()));
        }
        case FAILED -> {
          // Fenced or sealed here before this actor heard of it; otherwise it is the store.
          step(isOvertaken() ? new WriterEvent.Fenced() : new WriterEvent.StoreFailed());
          step(append.event(remember(append)));
        }
      }
    } else if (isRefused) {
      step(new WriterEvent.AppendWithoutSpace(remember(append), append.info()));
    } else {
      step(append.event(remember(append)));
    }
    copyIfItWaits(next);
    return true;
  }

  /// An append that waits for the next segment gives the request back that brought it.
  private void copyIfItWaits(long token) {
    PartitionCommand.Append waiting = pending.get(token);
    if (waiting != null && core.state() != WriterState.OPEN && waiting.batch().hasRemaining()) {
      pending.replace(token, waiting.copied());
    }
  }

  /// Whether the disk has been full for a while and enough others can acknowledge without it: else
  /// records would time out there that are refused here. If no other store holds this segment, the
  /// next one only gets another copy, and the one after it its writer there.
  private boolean mayLeaveFullDisk() {
    long now = System.nanoTime();
    if (!isDiskFull) {
      isDiskFull = true;
      diskFullNanos = now;
    }
    LivenessView livenessView = shared.livenessView().get();
    NodeId here = shared.self().node();
    if (livenessView == null
        || !shared.isMetadataAnswering().getAsBoolean()
        || (!livenessView.isExcluded(here) && now - diskFullNanos < FULL_TIMEOUT.toNanos())
        || !new SuccessorPlanner(livenessView).isPossibleWithout(served.id(), here)) {
      return false;
    }
    nextWriter = null;
    nextExchange = null;
    NextSegment next = placement(core.segment().replicas());
    return next != null
        && next.replicas().stream()
            .map(ReplicaId::node)
            .anyMatch(node -> !node.equals(here) && !livenessView.isExcluded(node));
  }

  private boolean isOverfull() {
    return core.state() == WriterState.OPEN
        && segment.sizeBytes() >= Math.max(OVERFULL * settings.segmentBytes(), OVERFULL_BYTES_MIN);
  }

  private boolean isOvertaken() {
    SegmentRecord last = served.record().last();
    return segment.fence() != null
        || !last.id().equals(core.segment().id())
        || !(last.state() instanceof SegmentState.Open);
  }

  private long remember(PartitionCommand.Append append) {
    long token = nextToken++;
    pending.put(token, append);
    return token;
  }

  private void step(WriterEvent event) {
    forCore.add(event);
    stepAll();
  }

  private void replicaDurable(SegmentId segment, int replica, long endOffset) {
    if (segment.equals(core.segment().id())) {
      served.replicaDurable(core.segment(), replica, endOffset);
    }
  }

  /// An effect may lead to the next event: that one waits for its turn.
  private void stepAll() {
    if (isStepping) {
      return;
    }
    isStepping = true;
    try {
      WriterEvent next;
      while ((next = forCore.poll()) != null) {
        core.step(next, effects);
        switch (next) {
          case WriterEvent.DurableEnd at -> {
            replicaDurable(at.segment(), at.replica(), at.endOffset());
            returned.durable(at.replica(), at.endOffset());
          }
          case WriterEvent.ReplicaRejoined at -> {
            replicaDurable(at.segment(), at.replica(), at.endOffset());
            returned.rejoined(at.replica(), at.endOffset(), core.endOffset());
          }
          default -> {}
        }
      }
    } finally {
      isStepping = false;
    }
  }

  // ---- followers

  private Behavior<SegmentWriterCommand> onFollowed(SegmentWriterCommand.Followed followed) {
    for (FollowerLink follower : followers) {
      if (follower.node().equals(followed.from())) {
        follower.step(followed.event());
      }
    }
    return afterStep();
  }

  private Behavior<SegmentWriterCommand> onLeadershipAnswered(
      SegmentWriterCommand.LeadershipAnswered answered) {
    ReplicationMessage.LeadershipReply reply = answered.reply();
    for (FollowerLink follower : followers) {
      if (follower.node().equals(answered.from())
          && core.segment().replicas().get(follower.index()).incarnation().equals(reply.store())) {
        step(
            new WriterEvent.LeadershipAnswered(
                reply.segment(), follower.index(), reply.nonce(), reply.fencedAttempt()));
      }
    }
    return afterStep();
  }

  /// One frame takes all that was appended since the last one.
  private Behavior<SegmentWriterCommand> onSendFrames() {
    areFramesDue = false;
    FollowerEvent appended = new FollowerEvent.Appended(segment.endOffset(), segment.sizeBytes());
    followers.forEach(follower -> follower.step(appended));
    return afterStep();
  }

  private void framesDue() {
    wasBusy = true;
    if (!areFramesDue && !followers.isEmpty()) {
      areFramesDue = true;
      getContext().getSelf().tell(SegmentWriterCommand.SendFrames.SEND_FRAMES);
    }
  }

  private Behavior<SegmentWriterCommand> onTick() {
    long now = System.nanoTime();
    if (isDiskStalled(now)) {
      return onFailed(
          new StoreException(
              StoreException.Category.FAILED,
              "the disk hangs: nothing was written to segment "
                  + core.segment().id()
                  + " for "
                  + shared.diskStallMax()));
    }
    followers.forEach(follower -> follower.step(new FollowerEvent.Tick(now)));
    boolean isAnswering = shared.isMetadataAnswering().getAsBoolean();
    if (isAnswering != wasMetadataAnswering) {
      wasMetadataAnswering = isAnswering;
      step(new WriterEvent.MetadataAnswers(isAnswering));
    }
    step(new WriterEvent.Tick(now));
    // It may have been full when there was no place for a next one, and nothing came since.
    rollIfFull();
    boolean isBusy = wasBusy || core.openRequests() > 0;
    wasBusy = false;
    // An idle segment costs next to nothing: its ticks become rare.
    Duration twice = tick.multipliedBy(2);
    tick = isBusy ? TICK_MIN : twice.compareTo(TICK_MAX) > 0 ? TICK_MAX : twice;
    timers.startSingleTimer(SegmentWriterCommand.Tick.TICK, tick);
    return afterStep();
  }

  /// Whether a write or a sync does not return. The followers acknowledge without it, so that
  /// nothing else would end this writer, and readers here would stop where the disk did.
  private boolean isDiskStalled(long now) {
    long durable = segment.durableEnd();
    // A pause of the process is no fault of the disk: only one tick falls into it.
    long sinceNanos = Math.min(now - lookedNanos, TICK_MAX.toNanos());
    lookedNanos = now;
    // What was appended to a segment that is fenced here never becomes durable.
    boolean isMoving = durable != durableBefore || durable == segment.endOffset() || isOvertaken();
    durableBefore = durable;
    stalledNanos = isMoving ? 0 : stalledNanos + sinceNanos;
    return stalledNanos > shared.diskStallMax().toNanos();
  }

  private Behavior<SegmentWriterCommand> onRollWanted(SegmentWriterCommand.Roll wanted) {
    if (core.state() == WriterState.PROPOSED) {
      return this; // Proposed again, the roll that is out must lead to the same successor.
    }
    nextWriter = wanted.writer();
    nextExchange = wanted.exchange();
    if (core.state() == WriterState.OPEN && placement(core.segment().replicas()) != null) {
      roll(wanted.reason());
    }
    return afterStep();
  }

  private Behavior<SegmentWriterCommand> onStop(SegmentWriterCommand.Stop stop) {
    step(new WriterEvent.Fenced());
    offerWaiting();
    stop.stopped().complete(true);
    return afterStep();
  }

  private Behavior<SegmentWriterCommand> onConfirm(PartitionCommand.Confirm confirm) {
    long token = nextToken++;
    questions.put(token, confirm.answer());
    wasBusy = true;
    if (tick.compareTo(TICK_MIN) > 0) {
      // Once only: questions that come quickly would put the next tick off for ever.
      tick = TICK_MIN;
      timers.startSingleTimer(SegmentWriterCommand.Tick.TICK, tick);
    }
    step(new WriterEvent.LeadershipAsked(token));
    return afterStep();
  }

  private void answerLeadership(long token, boolean isHeld) {
    CompletableFuture<Boolean> question = questions.remove(token);
    if (question != null) {
      question.complete(isHeld);
    }
  }

  /// Where the next segment goes; null when it cannot be opened now.
  private @Nullable NextSegment placement(List<ReplicaId> holders) {
    LivenessView livenessView = shared.livenessView().get();
    if (livenessView == null) {
      return null;
    }
    List<NodeId> slow = core.laggards().stream().map(ReplicaId::node).toList();
    List<NodeId> excluded = new ArrayList<>(core.idle().stream().map(ReplicaId::node).toList());
    if (isDiskFull) {
      excluded.add(shared.self().node());
    }
    SuccessorPlanner planner =
        new SuccessorPlanner(livenessView.sparing(slow).withExcluded(excluded));
    NodeId wanted = nextWriter;
    ReplicaExchange exchange = nextExchange;
    NextPlacement next =
        wanted != null
            ? planner.onHandOver(served.id(), wanted)
            : exchange != null
                ? planner.onExchange(served.id(), exchange.from(), exchange.to())
                : planner.onRoll(served.id(), holders);
    return next instanceof NextSegment placed ? placed : null;
  }

  /// Has the plans of this node do without them as well for a while: the next one would bring them
  /// back. Not those that are down: they are taken back as soon as they return.
  private void spare(List<ReplicaId> replicas) {
    DataPlane plane = shared.plane();
    LivenessView livenessView = shared.livenessView().get();
    List<ReplicaId> idle = core.idle();
    for (ReplicaId replica : replicas) {
      if (plane != null && livenessView != null && livenessView.isLive(replica.node())) {
        plane.deprioritized().leftBehind(replica.node(), System.nanoTime(), idle.contains(replica));
      }
    }
  }

  /// What follows from the new state, whatever the event was.
  private Behavior<SegmentWriterCommand> afterStep() {
    stepAll();
    while (!offeredAgain.isEmpty()) {
      // Before everything that comes later.
      PartitionCommand.Append append = offeredAgain.remove();
      if (!waitingForRoom.isEmpty() || !offer(append)) {
        waitingForRoom.add(append);
      }
    }
    if (core.state() != WriterState.OPEN) {
      // Room is of no use here any more: the core refuses them, or keeps them for the successor.
      offerWaiting();
    }
    served.logEndAdvanced(core.endOffset());
    if (isDraining
        && core.openRequests() == 0
        && waitingForRoom.isEmpty()
        && forSuccessor.isEmpty()) {
      isDraining = false;
      router.tell(PartitionCommand.WriterDrained.WRITER_DRAINED);
    }
    return this;
  }

  private void rollIfFull() {
    if (core.state() != WriterState.OPEN) {
      return;
    }
    boolean isLarge = segment.sizeBytes() >= settings.segmentBytes();
    boolean isLong = core.endOffset() - core.segment().baseOffset() >= settings.segmentRecords();
    boolean isDoubted =
        segment.spec().isSyncedLater() && segment.sizeBytes() > 0 && returned.isAnyComplete();
    if (isDoubted && mayRoll()) {
      // In doubt until the segment is sealed: with it a seal on failure would wait for every copy.
      returned.clear();
      roll("copy in doubt");
    } else if ((isLarge || isLong) && mayRoll()) {
      wasFilled = isLarge;
      if (settings.isWriterRotated()) {
        rotate();
      }
      roll(isLarge ? "size" : "records");
    }
  }

  /// The next live node in id order writes the next segment; without one this node goes on.
  private void rotate() {
    LivenessView livenessView = shared.livenessView().get();
    nextWriter =
        livenessView == null
            ? null
            : WriterTurn.after(livenessView, served.id(), shared.self().node());
    router.tell(new PartitionCommand.HandingOver(nextWriter));
  }

  /// With too few nodes for a next segment this one goes on.
  private boolean mayRoll() {
    if (!shared.isMetadataAnswering().getAsBoolean()) {
      return false;
    }
    if (followers.isEmpty()) {
      return true;
    }
    if (core.state() == WriterState.OPEN) {
      // What an earlier roll was to do, which did not happen, binds nobody.
      nextWriter = null;
      nextExchange = null;
    }
    long now = System.nanoTime();
    if (now - rollRefusedNanos < ROLL_RETRY.toNanos()) {
      return false;
    }
    boolean hasPlace = placement(core.segment().replicas()) != null;
    if (!hasPlace) {
      rollRefusedNanos = now;
    }
    return hasPlace;
  }

  private void roll(String reason) {
    step(new WriterEvent.RollRequested(reason));
    // They wait for the successor now, not for room here.
    offerWaiting();
  }

  private void offerWaiting() {
    while (!waitingForRoom.isEmpty()) {
      PartitionCommand.Append first = waitingForRoom.remove();
      if (!offer(first)) {
        waitingForRoom.addFirst(first);
        return;
      }
    }
  }

  private Behavior<SegmentWriterCommand> onDurable(SegmentWriterCommand.Durable durable) {
    served.durableHere(durable.endOffset());
    step(new WriterEvent.DurableEnd(core.segment().id(), ownReplica, durable.endOffset()));
    return afterStep();
  }

  private Behavior<SegmentWriterCommand> onSpace() {
    offerWaiting();
    return afterStep();
  }

  private Behavior<SegmentWriterCommand> onFailed(StoreException cause) {
    step(new WriterEvent.StoreFailed());
    offerWaiting();
    shared.onFatal().accept(cause);
    return afterStep();
  }

  private Behavior<SegmentWriterCommand> onAge() {
    isAging = false;
    if (mayRoll()) {
      roll("age");
    }
    if (core.state() == WriterState.OPEN || core.state() == WriterState.DRAINING) {
      // The metadata do not answer, or may not when the roll comes to be proposed.
      isAging = true;
      timers.startSingleTimer(SegmentWriterCommand.AgeReached.AGE_REACHED, ROLL_RETRY);
    }
    return afterStep();
  }

  private Behavior<SegmentWriterCommand> onSettingsChanged(
      SegmentWriterCommand.SettingsChanged changed) {
    settings = changed.settings();
    if (isAging) {
      awaitAge();
    }
    return afterStep();
  }

  private void startAging() {
    isAging = true;
    agingSinceNanos = System.nanoTime();
    awaitAge();
  }

  private void awaitAge() {
    Duration age = settings.segmentAge().compareTo(AGE_MAX) > 0 ? AGE_MAX : settings.segmentAge();
    Duration left = age.minusNanos(System.nanoTime() - agingSinceNanos);
    timers.startSingleTimer(
        SegmentWriterCommand.AgeReached.AGE_REACHED, left.isNegative() ? Duration.ZERO : left);
  }

  private Behavior<SegmentWriterCommand> onRollAnswered(
      SegmentWriterCommand.RollAnswered answered) {
    Outcome outcome = answered.outcome();
    if (outcome == null || outcome.isNotStored()) {
      step(new WriterEvent.RollUnknown());
    } else {
      SegmentRecord next = successorIn(outcome);
      if (next != null) {
        sealed(next);
      } else if (outcome.reply() instanceof CommandResult.Refused refused
          && refused.refusal().reason() == Refusal.Reason.CONFLICT) {
        step(new WriterEvent.RollRefused());
      } else {
        // Another segment is the last one by now, perhaps by an earlier proposal of this writer
        // whose
        // answer did not come. Or nothing is wrong with this segment: a node that was to take the
        // next one has just gone, or too much was proposed at once. The metadata will tell.
        step(new WriterEvent.RollUnknown());
      }
    }
    return afterStep();
  }

  private @Nullable SegmentRecord successorIn(Outcome outcome) {
    for (MetadataEvent event : outcome.events()) {
      if (event instanceof MetadataEvent.SegmentsSealedAndOpened sealed) {
        for (MetadataEvent.SealedAndOpened item : sealed.applied()) {
          if (item.segment().equals(core.segment().id())) {
            return item.next();
          }
        }
      }
    }
    return null;
  }

  /// Looks up what became of a proposal whose answer did not come.
  private Behavior<SegmentWriterCommand> onReadRoll() {
    PartitionRecord partition = served.record();
    SegmentRecord last = partition.last();
    if (last.id().equals(core.segment().id())) {
      step(
          last.state() instanceof SegmentState.Open
              ? new WriterEvent.RollPending()
              : new WriterEvent.RollRefused());
    } else if (last.writer().equals(shared.self()) && last.baseOffset() == core.endOffset()) {
      sealed(last);
    } else {
      step(new WriterEvent.RollRefused());
    }
    return afterStep();
  }

  private void sealed(SegmentRecord next) {
    step(new WriterEvent.NextOpened(next.id()));
    if (core.state() == WriterState.SEALED) {
      shared.footers().write(core.segment().id(), core.endOffset(), core.encodeProducers());
      router.tell(new PartitionCommand.Closing(getContext().getSelf(), next));
    }
  }

  /// Everything that was ever passed on to this writer is here now.
  private Behavior<SegmentWriterCommand> onHandOver() {
    unregister();
    if (core.state() == WriterState.SEALED) {
      router.tell(new PartitionCommand.HandedOver(forSuccessor, core, wasFilled));
    }
    return Behaviors.stopped();
  }

  private Behavior<SegmentWriterCommand> onDrain() {
    isDraining = true;
    return afterStep();
  }

  private Behavior<SegmentWriterCommand> onDelete() {
    step(new WriterEvent.Stop(AppendRefusal.UNKNOWN_PARTITION));
    offerWaiting();
    // A sealed segment's writer is deleted before it could hand over.
    forSuccessor.forEach(
        append ->
            append
                .onResult()
                .accept(Refusals.of(served.id(), append, AppendRefusal.UNKNOWN_PARTITION)));
    unregister();
    return Behaviors.stopped();
  }

  private void unregister() {
    DataPlane plane = shared.plane();
    if (plane != null) {
      plane.unregisterWriter(core.segment().id(), inbox);
    }
  }

  private void answer(long token, AppendResult result) {
    pending.remove(token).onResult().accept(result);
  }

  /// Carries out what the core wants, in its order.
  private final class Effects implements WriterEffects {

    @Override
    public void write(long token, long baseOffset, int epoch) {
      segment.append(pending.get(token).batch(), baseOffset);
      framesDue();
      if (!isAging) {
        startAging();
      }
    }

    @Override
    public void advanceHighWatermark(long highWatermark) {
      served.highWatermarkAdvanced(highWatermark);
      wasBusy = true;
      FollowerEvent advanced = new FollowerEvent.HighWatermarkAdvanced(highWatermark);
      followers.forEach(follower -> follower.step(advanced));
    }

    @Override
    public void checkLeadership(long nonce) {
      DataPlane plane = shared.plane();
      for (FollowerLink follower : followers) {
        if (plane != null) {
          plane.send(
              follower.node(),
              new ReplicationMessage.LeadershipCheck(
                  core.segment().id(), core.segment().epoch(), nonce));
        }
      }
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
    public void quorumStalled(long sinceNanos) {
      List<ReplicaId> idle = core.idle();
      LivenessView livenessView = shared.livenessView().get();
      if (!idle.isEmpty()
          && livenessView != null
          && !isOvertaken()
          && shared.isMetadataAnswering().getAsBoolean()
          && SealTriggers.isQuorumElsewhere(livenessView, served.id(), idle)) {
        getContext()
            .getLog()
            .atWarn()
            .addKeyValue("partition", served.id())
            .addKeyValue("segment", core.segment().id())
            .addKeyValue("copies", idle)
            .log("these copies take nothing: the partition goes on without them");
        spare(idle);
        step(new WriterEvent.Resign("copies on " + idle + " take nothing"));
      }
    }

    @Override
    public void offerAgain(long token) {
      offeredAgain.add(pending.remove(token));
    }

    @Override
    public void acked(long token, long baseOffset, boolean isDuplicate) {
      answer(token, new AppendResult.Acked(baseOffset, served.logStartOffset(), isDuplicate));
    }

    @Override
    public void refused(long token, AppendRefusal reason) {
      PartitionCommand.Append append = pending.get(token);
      answer(
          token,
          reason == AppendRefusal.NO_SPACE && isOverfull()
              ? Refusals.overfull(served.id(), segment.sizeBytes())
              : Refusals.of(served.id(), append, reason));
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

    /// A sealed segment has one copy that is synced for certain, however its records were acked.
    @Override
    public void proposeSealAndOpen(long endOffset) {
      if (!segment.spec().isSyncedLater()) {
        proposeNow(endOffset);
        return;
      }
      ActorRef<SegmentWriterCommand> self = getContext().getSelf();
      var _ =
          segment
              .settle()
              .thenRun(() -> self.tell(new SegmentWriterCommand.Run(() -> proposeIfWanted())));
    }

    private void proposeIfWanted() {
      if (core.state() == WriterState.PROPOSED) {
        proposeNow(core.endOffset());
      }
    }

    private void proposeNow(long endOffset) {
      SegmentRecord record = core.segment();
      NextSegment placed = placement(core.finalReplicas());
      if (placed == null) {
        placed = new NextSegment(shared.self(), true, record.replicas(), record.ackQuorum());
      }
      spare(core.laggards());
      MetadataCommand.SealAndOpenItem item =
          placed.item(
              served.id(),
              record.id(),
              0,
              endOffset,
              segment.digest(),
              false,
              core.finalReplicas());
      NodeId successor = placed.writer().node();
      if (!successor.equals(shared.self().node())) {
        // Then this writer hears of the seal by its answer, and writes the footer.
        router.tell(new PartitionCommand.HandingOver(successor));
      }
      getContext()
          .ask(
              Outcome.class,
              shared.metadataLog(),
              ROLL_TIMEOUT,
              (ActorRef<Outcome> replyTo) ->
                  new MetadataProtocol.Submit(
                      new MetadataCommand.SealAndOpen(List.of(item)), replyTo),
              (outcome, failure) -> new SegmentWriterCommand.RollAnswered(outcome, failure));
    }

    @Override
    public void readRollOutcome() {
      timers.startSingleTimer(SegmentWriterCommand.ReadRoll.READ_ROLL, ROLL_RETRY);
    }

    @Override
    public void handOver(long token) {
      forSuccessor.add(pending.remove(token));
    }

    @Override
    public void halt(HaltReason reason) {
      getContext()
          .getLog()
          .atLevel(reason == HaltReason.STOPPED ? Level.INFO : Level.WARN)
          .addKeyValue("partition", served.id())
          .addKeyValue("segment", core.segment().id())
          .addKeyValue("cause", reason)
          .log("segment writer ended");
      if (reason == HaltReason.FENCED || reason == HaltReason.NO_QUORUM) {
        router.tell(new PartitionCommand.Ended(getContext().getSelf(), core.segment().id()));
      }
    }
  }

  /// Followers, talking to the actor.
  private record Inbox(ActorRef<SegmentWriterCommand> self) implements WriterInbox {
    @Override
    public void onAck(NodeId from, StoreIncarnation store, long life, long endOffset) {
      self.tell(
          new SegmentWriterCommand.Followed(from, new FollowerEvent.Acked(store, life, endOffset)));
    }

    @Override
    public void onMessage(NodeId from, ReplicationMessage.OfSegment message) {
      switch (message) {
        case ReplicationMessage.Nack m -> followed(from, new FollowerEvent.Nacked(m));
        case ReplicationMessage.Status m -> followed(from, new FollowerEvent.StatusTold(m));
        case ReplicationMessage.Fenced m -> followed(from, new FollowerEvent.FencedTold(m));
        case ReplicationMessage.LeadershipReply m ->
            self.tell(new SegmentWriterCommand.LeadershipAnswered(from, m));
        default -> {}
      }
    }

    private void followed(NodeId from, FollowerEvent event) {
      self.tell(new SegmentWriterCommand.Followed(from, event));
    }

    @Override
    public void onSession(NodeId peer, boolean isOpen) {
      followed(
          peer, isOpen ? new FollowerEvent.SessionOpened() : new FollowerEvent.SessionClosed());
    }
  }

  /// The store's thread, talking to the actor.
  private record ToSelf(ActorRef<SegmentWriterCommand> self) implements DurabilityListener {
    @Override
    public void onDurable(long endOffset) {
      self.tell(new SegmentWriterCommand.Durable(endOffset));
    }

    @Override
    public void onSpace() {
      self.tell(SegmentWriterCommand.Space.SPACE);
    }

    @Override
    public void onFailed(StoreException cause) {
      self.tell(new SegmentWriterCommand.Failed(cause));
    }
  }
}
