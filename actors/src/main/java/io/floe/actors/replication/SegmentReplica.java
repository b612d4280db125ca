package io.floe.actors.replication;

import io.floe.actors.transit.ReceivedStubs;
import io.floe.consensus.replication.core.replica.ReplicaCore;
import io.floe.consensus.replication.core.replica.ReplicaEffects;
import io.floe.consensus.replication.core.replica.ReplicaEvent;
import io.floe.consensus.replication.core.replica.ReplicaRules;
import io.floe.consensus.replication.core.replica.ReplicaStart;
import io.floe.consensus.replication.core.replica.ReplicaState;
import io.floe.consensus.replication.core.replica.ReplicaTrace;
import io.floe.consensus.replication.message.ReplicationMessage;
import io.floe.consensus.replication.message.SegmentDescription;
import io.floe.consensus.transit.FrameQueue;
import io.floe.consensus.transit.TransitRules;
import io.floe.model.NodeId;
import io.floe.model.SegmentId;
import io.floe.model.batch.BatchHeader;
import io.floe.model.metadata.FeatureLevel;
import io.floe.storage.BatchRun;
import io.floe.storage.DurabilityListener;
import io.floe.storage.FenceAnswer;
import io.floe.storage.FenceRequest;
import io.floe.storage.OpenSegment;
import io.floe.storage.ReplicaStatus;
import io.floe.storage.SegmentSpec;
import io.floe.storage.StoreException;
import io.floe.transport.Received;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionException;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.Signal;
import org.apache.pekko.actor.typed.javadsl.AbstractMatchingBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The actor for one of this node's replicas that has no footer yet. It is a thin shell around
/// [ReplicaCore].
///
/// The core decides what is accepted, acknowledged, fenced, recovered and deleted. This actor
/// verifies batches, passes them to the store, and reports the store's syncs to the core. It also
/// reserves space in the store before the core sees a frame. While the store is preparing space,
/// frames wait in order, and the memory that they hold applies backpressure to their sender.
///
/// A broken invariant stops the actor and the node, because a wrong response is worse than none.
final class SegmentReplica extends AbstractMatchingBehavior<ReplicaCommand> {
  /// The context's logger walks the stack once for each actor, and a failover starts thousands.
  private static final Logger LOG = LoggerFactory.getLogger(SegmentReplica.class);

  private static final Duration FETCH_TIMEOUT = Duration.ofSeconds(5);
  private static final Duration RETRY = Duration.ofMillis(50);
  private static final Duration NO_SPACE_RETRY = Duration.ofSeconds(1);

  /// The size limit of one fetch during recovery.
  private static final int FETCH_BYTES = 1 << 20;

  private static final byte[] UNKNOWN_PRODUCER_STATE = new byte[0];

  private final ReplicaShared shared;
  private final ActorRef<ReplicaHost.Command> host;
  private final TimerScheduler<ReplicaCommand> timers;
  private final SegmentDescription segment;
  private final @Nullable SegmentId predecessor;
  private final boolean isSyncedLater;
  private final ReplicaCore core;
  private final Effects effects = new Effects();
  private final ReplicaInbox inbox;

  private final FrameQueue<ReplicaCommand> frames =
      new FrameQueue<>(TransitRules.SAFE, new Frames());

  private @Nullable OpenSegment openSegment;

  /// The producer state at the base offset. Set only if the store does not keep it with the
  /// segment.
  private byte @Nullable [] producerStateAtBase;

  /// The producer state at the accepted end. Null for a replica that had batches when it started.
  private FollowedProducers.@Nullable Followed producers;

  /// The batches of the event that the core is handling.
  private @Nullable ByteBuffer currentBytes;

  private boolean isAppended;

  /// The end offset of the batches that were in the store when this actor started.
  private final long recoveredEnd;

  /// The end of the last frame that held a transactional batch or a marker.
  private long transactionalEnd;

  private SegmentReplica(
      ActorContext<ReplicaCommand> context,
      TimerScheduler<ReplicaCommand> timers,
      ReplicaShared shared,
      ActorRef<ReplicaHost.Command> host,
      SegmentDescription segment,
      @Nullable SegmentId predecessor,
      ReplicaStart start,
      boolean isSyncedLater,
      boolean isWriterLocal) {
    super(context);
    this.timers = timers;
    this.shared = shared;
    this.host = host;
    this.segment = segment;
    this.predecessor = predecessor;
    this.isSyncedLater = isSyncedLater;
    this.core =
        new ReplicaCore(
            segment,
            shared.self(),
            shared.life(),
            isWriterLocal,
            start,
            ReplicaRules.SAFE,
            ReplicaTrace.NONE);
    this.recoveredEnd = core.acceptedEnd();
    this.inbox = new ToSelf(context.getSelf());
    shared.plane().registerReplica(segment.id(), inbox);
  }

  /// @param predecessor see `ReplicaProducers.predecessor`
  /// @param start the state of the replica in the store
  /// @param isSyncedLater whether a new replica acknowledges records once they are written, before
  ///   the sync; an existing replica keeps the mode with which it was created
  /// @param isWriterLocal whether this process is the segment's writer
  static Behavior<ReplicaCommand> create(
      ReplicaShared shared,
      ActorRef<ReplicaHost.Command> host,
      SegmentDescription segment,
      @Nullable SegmentId predecessor,
      ReplicaStart start,
      boolean isSyncedLater,
      boolean isWriterLocal) {
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(
                timers ->
                    new SegmentReplica(
                        context,
                        timers,
                        shared,
                        host,
                        segment,
                        predecessor,
                        start,
                        isSyncedLater,
                        isWriterLocal)));
  }

  @Override
  public Behavior<ReplicaCommand> onMessage(ReplicaCommand command) {
    switch (command) {
      case ReplicaCommand.Message message -> onPeer(message);
      case ReplicaCommand.HighWatermark received ->
          step(new ReplicaEvent.HighWatermarkReceived(received.highWatermark()));
      case ReplicaCommand.Event event -> step(event.event());
      case ReplicaCommand.Replaced replaced -> {
        return done();
      }
      case ReplicaCommand.WriterStopped stopped -> onWriterStopped();
      case ReplicaCommand.TableFetched fetched -> onProducerState(fetched.table());
      case ReplicaCommand.RangeFetched fetched -> processInOrder(fetched);
      case ReplicaCommand.FenceDone done -> onFenceDone(done);
      case ReplicaCommand.FinishDone done -> onFinishDone(done.failure());
      case ReplicaCommand.Durable durable -> step(new ReplicaEvent.Durable(durable.endOffset()));
      case ReplicaCommand.Stubs stubs -> processInOrder(stubs);
      case ReplicaCommand.Space _, ReplicaCommand.Loaded _ -> frames.resume();
      case ReplicaCommand.Failed failed -> {
        step(new ReplicaEvent.StoreFailed());
        shared.onFatal().accept(failed.cause());
      }
      case ReplicaCommand.RetryFence retry -> effects.persistFence(retry.attempt());
    }
    if (core.state() != ReplicaState.OPEN && frames.isWaitingForBlock()) {
      frames.resume();
    }
    return core.isDone() && core.state() != ReplicaState.FAILED ? done() : this;
  }

  private Behavior<ReplicaCommand> done() {
    releaseResources();
    host.tell(new ReplicaHost.Done(segment.id(), getContext().getSelf()));
    return Draining.create(() -> shared.finalizer().delete(segment.id()));
  }

  private void releaseResources() {
    shared.plane().unregisterReplica(segment.id(), inbox);
    shared.readable().forget(segment.id());
    frames.clear(SegmentReplica::release);
    dropProducers();
  }

  private void dropProducers() {
    if (producers != null) {
      producers.close();
      producers = null;
    }
  }

  /// The actor's behavior for a short time after the replica is done. It releases the transport's
  /// memory in messages that are still arriving.
  private static final class Draining {
    private static final Duration IDLE_TIMEOUT = Duration.ofSeconds(2);

    /// @param onRemoved deletes a replica that is removed before the host learns that this actor is
    ///   done
    static Behavior<ReplicaCommand> create(Runnable onRemoved) {
      return Behaviors.setup(
          context -> {
            context.setReceiveTimeout(IDLE_TIMEOUT, ReplicaCommand.Replaced.REPLACED);
            return Behaviors.receiveMessage(
                command -> {
                  release(command);
                  if (command instanceof ReplicaCommand.Event(ReplicaEvent.Removed _)) {
                    onRemoved.run();
                  }
                  return command instanceof ReplicaCommand.Replaced
                      ? Behaviors.stopped()
                      : Behaviors.same();
                });
          });
    }
  }

  @Override
  public Behavior<ReplicaCommand> onSignal(Signal signal) {
    if (signal instanceof PostStop) {
      releaseResources();
    }
    return this;
  }

  private void step(ReplicaEvent event) {
    core.step(event, effects);
  }

  // ---- messages from other nodes

  private void onPeer(ReplicaCommand.Message message) {
    NodeId from = message.from();
    switch (message.message()) {
      case ReplicationMessage.Append append -> processInOrder(message);
      case ReplicationMessage.AppendStubs stubs -> onStubs(from, stubs, message.bytes());
      case ReplicationMessage.AskStatus ask -> step(new ReplicaEvent.StatusAsked(from));
      case ReplicationMessage.LeadershipCheck check ->
          step(new ReplicaEvent.LeadershipChecked(from, check.nonce()));
      case ReplicationMessage.Fence fence -> step(new ReplicaEvent.FenceReceived(from, fence));
      case ReplicationMessage.Recover recover ->
          step(new ReplicaEvent.RecoverReceived(from, recover));
      default -> release(message);
    }
  }

  /// The load starts at once, so that the blocks of waiting frames are downloaded in parallel.
  private void onStubs(
      NodeId from, ReplicationMessage.AppendStubs message, @Nullable Received bytes) {
    if (bytes == null) {
      return;
    }
    ReceivedStubs stubs = shared.transit().receive(message.block(), bytes.bytes());
    bytes.release();
    if (frames.add(new ReplicaCommand.Stubs(from, message.frame(), stubs))) {
      ActorRef<ReplicaCommand> self = getContext().getSelf();
      stubs.whenLoaded(() -> self.tell(ReplicaCommand.Loaded.LOADED));
    }
  }

  /// Processes commands that carry batches in their order of arrival.
  private void processInOrder(ReplicaCommand command) {
    if (frames.add(command)
        && command instanceof ReplicaCommand.Message message
        && message.bytes() != null) {
      SharedEnvelope.unpin(message.bytes());
    }
  }

  private final class Frames implements FrameQueue.Replica<ReplicaCommand> {
    @Override
    public FrameQueue.Bodies bodies(ReplicaCommand command) {
      return command instanceof ReplicaCommand.Stubs stubs
          ? stubs.stubs().bodies()
          : FrameQueue.Bodies.PRESENT;
    }

    @Override
    public boolean isNext(ReplicaCommand command) {
      return core.isNext(((ReplicaCommand.Stubs) command).frame());
    }

    @Override
    public boolean process(ReplicaCommand command) {
      return SegmentReplica.this.process(command);
    }

    @Override
    public void drop(ReplicaCommand command) {
      ReplicaCommand.Stubs stubs = (ReplicaCommand.Stubs) command;
      release(stubs);
      step(new ReplicaEvent.StubsDropped(stubs.from(), stubs.frame()));
    }
  }

  /// Passes a command's batches to the core.
  ///
  /// @return false if the store is still preparing space for them
  private boolean process(ReplicaCommand command) {
    boolean isDone = true;
    try {
      if (command instanceof ReplicaCommand.Message(NodeId from, var frame, Received received)
          && received != null) {
        isDone = processAppend(from, (ReplicationMessage.Append) frame, received.bytes());
      } else if (command instanceof ReplicaCommand.Stubs stubs) {
        isDone = processAppend(stubs.from(), stubs.frame(), stubs.stubs().rebuild());
      } else if (command instanceof ReplicaCommand.RangeFetched fetched) {
        isDone = processFetched(fetched);
      }
    } finally {
      currentBytes = null;
      if (isDone) {
        release(command);
      }
    }
    return isDone;
  }

  private static void release(ReplicaCommand command) {
    if (command instanceof ReplicaCommand.Stubs stubs) {
      stubs.stubs().release();
    }
    Received bytes =
        switch (command) {
          case ReplicaCommand.Message message -> message.bytes();
          case ReplicaCommand.RangeFetched fetched -> fetched.bytes();
          default -> null;
        };
    if (bytes != null) {
      bytes.release();
    }
  }

  private boolean processAppend(NodeId from, ReplicationMessage.Append frame, ByteBuffer bytes) {
    BatchRun run = core.isNext(frame) ? verified(bytes, frame.baseOffset()) : null;
    boolean isValid = run != null && run.isValid() && run.endOffset() == frame.endOffset();
    boolean hasRoom = false;
    if (isValid) {
      OpenSegment open = openSegment();
      OpenSegment.Space space =
          open == null ? OpenSegment.Space.NO_SPACE : open.reserve(bytes.remaining());
      if (space == OpenSegment.Space.PREPARING) {
        return false;
      }
      hasRoom = space == OpenSegment.Space.READY;
    }
    currentBytes = bytes;
    isAppended = false;
    step(
        new ReplicaEvent.AppendReceived(
            from, frame, isValid, run == null ? 0 : run.digest(), hasRoom));
    releaseUnusedReservation(hasRoom);
    return true;
  }

  private boolean processFetched(ReplicaCommand.RangeFetched response) {
    Received received = response.bytes();
    if (!(response.message() instanceof ReplicationMessage.Fetched fetched) || received == null) {
      step(new ReplicaEvent.FetchFailed(response.requestId()));
      return true;
    }
    ByteBuffer bytes = received.bytes();
    boolean isNext =
        core.state() == ReplicaState.RECOVERING && fetched.fromOffset() == core.acceptedEnd();
    BatchRun run = isNext ? verified(bytes, fetched.fromOffset()) : null;
    boolean isValid = run != null && run.isValid() && run.endOffset() == fetched.nextOffset();
    boolean hasRoom = false;
    if (isValid) {
      OpenSegment open = openSegment();
      OpenSegment.Space space =
          open == null
              ? OpenSegment.Space.NO_SPACE
              : open.reserveRecovery(core.fencedAttempt(), bytes.remaining());
      if (space == OpenSegment.Space.PREPARING) {
        return false;
      }
      hasRoom = space == OpenSegment.Space.READY;
    }
    currentBytes = bytes;
    isAppended = false;
    step(
        new ReplicaEvent.FetchArrived(
            new ReplicationMessage.Fetched(
                response.requestId(),
                fetched.segment(),
                fetched.fromOffset(),
                fetched.nextOffset(),
                fetched.highWatermark(),
                fetched.digest()),
            isValid,
            run == null ? 0 : run.digest(),
            hasRoom));
    releaseUnusedReservation(hasRoom);
    return true;
  }

  private void releaseUnusedReservation(boolean hadRoom) {
    OpenSegment open = openSegment;
    if (hadRoom && !isAppended && open != null) {
      open.giveBack();
    }
  }

  private BatchRun verified(ByteBuffer bytes, long baseOffset) {
    return BatchRun.verify(bytes, baseOffset, segment.epoch(), core.acceptedDigest());
  }

  private static boolean hasTransactional(ByteBuffer batches) {
    for (int at = batches.position();
        at < batches.limit();
        at += BatchHeader.sizeBytes(batches, at)) {
      if (BatchHeader.isTransactional(batches, at)) {
        return true;
      }
    }
    return false;
  }

  /// The store's handle for appends, which resumes the segment if necessary. Returns null if the
  /// store cannot resume it.
  private @Nullable OpenSegment openSegment() {
    OpenSegment open = openSegment;
    if (open == null) {
      try {
        open = shared.store().resume(segment.id(), new ToSelf(getContext().getSelf()));
        openSegment = open;
      } catch (StoreException e) {
        LOG.atError()
            .addKeyValue("segment", segment.id())
            .log("this replica accepts no more writes: {}", e.getMessage());
      }
    }
    return open;
  }

  // ---- the store

  /// Updates the core from the store after the local writer has stopped.
  private void onWriterStopped() {
    if (core.state().equals(ReplicaState.OPEN) && shared.store().status(segment.id()) != null) {
      OpenSegment open = openSegment();
      if (open != null && open.endOffset() > core.acceptedEnd()) {
        step(new ReplicaEvent.WriterWrote(open.endOffset(), open.digest()));
        step(new ReplicaEvent.Durable(open.durableEnd()));
      }
    }
  }

  private void onProducerState(byte @Nullable [] producerState) {
    if (producerState == null) {
      timers.startSingleTimer(
          "prepare", new ReplicaCommand.Event(new ReplicaEvent.PrepareFailed()), RETRY);
      return;
    }
    if (shared.store().status(segment.id()) == null) {
      try {
        openSegment =
            shared.store().open(spec(), producerState, new ToSelf(getContext().getSelf()));
      } catch (IllegalArgumentException e) {
        // The replica is already sealed, and this node's applied metadata is stale.
        LOG.atWarn().addKeyValue("segment", segment.id()).log("not opened: {}", e.getMessage());
        onProducerState(null);
        return;
      }
    } else {
      producerStateAtBase = producerState.length == 0 ? null : producerState;
    }
    if (core.acceptedEnd() == segment.baseOffset()) {
      dropProducers();
      producers =
          shared.finalizer().followed().follow(segment.id(), segment.baseOffset(), producerState);
    }
    step(new ReplicaEvent.Prepared());
  }

  private SegmentSpec spec() {
    return new SegmentSpec(
        segment.id(),
        segment.partition(),
        segment.baseOffset(),
        segment.epoch(),
        false,
        isSyncedLater);
  }

  private void onFenceDone(ReplicaCommand.FenceDone done) {
    Throwable failure = done.failure();
    if (failure != null) {
      if (cause(failure) instanceof StoreException e
          && e.category() == StoreException.Category.NO_SPACE) {
        timers.startSingleTimer(
            "fence", new ReplicaCommand.RetryFence(done.attempt()), NO_SPACE_RETRY);
      } else {
        step(new ReplicaEvent.StoreFailed());
        shared.onFatal().accept(cause(failure));
      }
    } else if (done.answer() instanceof FenceAnswer.Fenced) {
      step(new ReplicaEvent.FencePersisted(done.attempt()));
    } else {
      // A higher attempt or SEALED reached the store first. The event for it follows.
      LOG.atInfo()
          .addKeyValue("segment", segment.id())
          .addKeyValue("answer", done.answer())
          .log("fence not made");
    }
  }

  private void onFinishDone(@Nullable Throwable failure) {
    if (failure == null) {
      step(new ReplicaEvent.Finished());
    } else if (cause(failure) instanceof ReplicaFinalizer.Differs differs) {
      LOG.atError()
          .addKeyValue("segment", segment.id())
          .log("this replica differs from the sealed segment: {}", differs.getMessage());
      step(new ReplicaEvent.Unfinished());
    } else {
      shared.onFatal().accept(cause(failure));
    }
  }

  private static Throwable cause(Throwable failure) {
    Throwable cause = failure;
    while (cause instanceof CompletionException && cause.getCause() != null) {
      cause = cause.getCause();
    }
    return cause;
  }

  /// Executes the core's effects in order.
  private final class Effects implements ReplicaEffects {

    @Override
    public void prepare(NodeId source) {
      ReplicaStatus status = shared.store().status(segment.id());
      if (segment.baseOffset() == 0) {
        onSelf(new ReplicaCommand.TableFetched(ReplicaFinalizer.emptyTable(0)));
      } else if (status != null && status.durableEnd() > segment.baseOffset()) {
        onSelf(new ReplicaCommand.TableFetched(UNKNOWN_PRODUCER_STATE));
      } else {
        findProducerState(source);
      }
    }

    private void onSelf(ReplicaCommand command) {
      getContext().getSelf().tell(command);
    }

    private void findProducerState(NodeId source) {
      byte[] followed =
          predecessor == null
              ? null
              : shared.finalizer().followed().encodeForSuccessor(predecessor, segment.baseOffset());
      if (followed != null) {
        onSelf(new ReplicaCommand.TableFetched(followed));
        return;
      }
      ActorRef<ReplicaCommand> self = getContext().getSelf();
      shared
          .plane()
          .fetchTable(
              source,
              segment.id(),
              FETCH_TIMEOUT,
              producerState -> self.tell(new ReplicaCommand.TableFetched(producerState)));
    }

    @Override
    public void append(long baseOffset, long endOffset, long digest) {
      OpenSegment open = openSegment;
      ByteBuffer bytes = currentBytes;
      if (open == null || bytes == null) {
        throw new IllegalStateException("nothing to append to segment " + segment.id());
      }
      isAppended = true;
      if (hasTransactional(bytes)) {
        transactionalEnd = endOffset;
      }
      if (producers != null) {
        producers.append(bytes);
      }
      if (core.fencedAttempt() > 0) {
        open.appendRecovery(core.fencedAttempt(), bytes, baseOffset);
      } else {
        open.append(bytes, baseOffset);
      }
    }

    @Override
    public void send(NodeId to, ReplicationMessage message) {
      shared.plane().send(to, message);
    }

    @Override
    public FeatureLevel featureLevel() {
      return shared.featureLevel().get();
    }

    @Override
    public void acknowledge(long durableEnd) {
      shared
          .plane()
          .send(
              segment.writer().node(),
              new ReplicationMessage.Acks(
                  shared.self().incarnation(),
                  shared.life(),
                  List.of(new ReplicationMessage.DurableEnd(segment.id(), durableEnd))));
    }

    @Override
    public void expose(long readableEnd) {
      shared
          .readable()
          .expose(
              segment.id(), new ReadableEnds.Exposed(readableEnd, transactionalEnd, recoveredEnd));
    }

    @Override
    public void stopWriter(long attempt) {
      host.tell(new ReplicaHost.StopWriter(segment.partition(), segment.id()));
    }

    @Override
    public void persistFence(long attempt) {
      ActorRef<ReplicaCommand> self = getContext().getSelf();
      var _ =
          shared
              .fences()
              .fence(new FenceRequest(spec(), attempt, UNKNOWN_PRODUCER_STATE))
              .whenComplete(
                  (response, failure) ->
                      self.tell(new ReplicaCommand.FenceDone(attempt, response, failure)));
    }

    @Override
    public void fetch(NodeId source, long requestId, long from, long to) {
      ActorRef<ReplicaCommand> self = getContext().getSelf();
      SegmentId id = segment.id();
      shared
          .plane()
          .fetch(
              source,
              wireId -> new ReplicationMessage.Fetch(wireId, id, from, to, FETCH_BYTES, true),
              FETCH_TIMEOUT,
              (message, bytes) ->
                  self.tell(new ReplicaCommand.RangeFetched(requestId, message, bytes)));
    }

    @Override
    public void finish(long endOffset, long digest) {
      ActorRef<ReplicaCommand> self = getContext().getSelf();
      var _ =
          shared
              .finalizer()
              .finish(segment.id(), endOffset, digest, producerStateAtBase)
              .whenComplete((done, failure) -> self.tell(new ReplicaCommand.FinishDone(failure)));
    }

    @Override
    public void awaitRepair(long from, boolean isFinal) {
      dropProducers();
      host.tell(new ReplicaHost.RepairWanted(segment, from, isFinal));
    }

    @Override
    public void delete() {
      shared.finalizer().delete(segment.id());
    }
  }

  /// Turns the callbacks of the store's and the transport's threads into messages to the actor.
  private record ToSelf(ActorRef<ReplicaCommand> self) implements DurabilityListener, ReplicaInbox {
    @Override
    public void onDurable(long endOffset) {
      self.tell(new ReplicaCommand.Durable(endOffset));
    }

    @Override
    public void onSpace() {
      self.tell(ReplicaCommand.Space.SPACE);
    }

    @Override
    public void onFailed(StoreException cause) {
      self.tell(new ReplicaCommand.Failed(cause));
    }

    @Override
    public void onMessage(
        NodeId from, ReplicationMessage.OfSegment message, @Nullable Received bytes) {
      self.tell(new ReplicaCommand.Message(from, message, bytes));
    }

    @Override
    public void onHighWatermark(long highWatermark) {
      self.tell(new ReplicaCommand.HighWatermark(highWatermark));
    }
  }
}
