package io.floe.actors.partition;

import io.floe.actors.dispatch.DataPathExecutor;
import io.floe.api.log.AppendResult;
import io.floe.consensus.replication.core.ProducerState;
import io.floe.consensus.replication.core.WriterCore;
import io.floe.consensus.replication.core.WriterTrace;
import io.floe.consensus.replication.core.lifecycle.PartitionSettings;
import io.floe.consensus.replication.core.lifecycle.WriterAuthority;
import io.floe.consensus.replication.core.lifecycle.WriterRules;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.SegmentRecord;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.ChildFailed;
import org.apache.pekko.actor.typed.Signal;
import org.apache.pekko.actor.typed.javadsl.AbstractMatchingBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The fixed address of a partition's appends. It starts the writer of the open segment at the
/// first append, forwards appends in order, and changes writers at a roll. [WriterAuthority]
/// decides when a writer may start and when it must stop.
///
/// An idle partition costs only this actor: no writer, file or producer state.
///
/// ```
///   IDLE ──append──▶ LOADING ──state loaded──▶ WRITING ──writer rolls──▶ CHANGING ──handed over──▶ WRITING
///     any ──deleted──▶ GONE          any ──drain──▶ DRAINING
/// ```
///
/// A later append must not overtake an earlier one at a roll. The old writer reports that it is
/// closing. The router stops forwarding and tells it so, which is the last message in that writer's
/// mailbox. The old writer then returns its queued appends, and they go first.
final class PartitionRouter extends AbstractMatchingBehavior<PartitionCommand> {
  /// The context's logger walks the stack once for each actor, and a failover starts thousands.
  private static final Logger LOG = LoggerFactory.getLogger(PartitionRouter.class);

  private static final Duration MOVE_PAUSE = Duration.ofMillis(500);
  private static final int MOVE_ATTEMPTS_MAX = 60;

  private final PartitionShared shared;
  private final PartitionState served;
  private final WriterAuthority authority;
  private final Deque<PartitionCommand.Append> held = new ArrayDeque<>();
  private final List<PartitionCommand.Confirm> confirmations = new ArrayList<>();
  private final List<PartitionCommand.OfTransactions> ofTransactions = new ArrayList<>();

  private PartitionSettings settings;
  private @Nullable ActorRef<SegmentWriterCommand> writer;
  private boolean isForwarding;
  private boolean isLoading;
  private boolean isDraining;
  private @Nullable SegmentRecord successor;

  private PartitionCommand.@Nullable Roll rollWhenLoaded;

  /// The chain when the load began. Retention or compaction may delete segments during the load.
  private @Nullable PartitionRecord loadedFor;

  private @Nullable CompletableFuture<Boolean> drained;

  private PartitionRouter(
      ActorContext<PartitionCommand> context,
      PartitionShared shared,
      PartitionState served,
      PartitionSettings settings) {
    super(context);
    this.shared = shared;
    this.served = served;
    this.settings = settings;
    authority = new WriterAuthority(shared.self(), WriterRules.SAFE);
  }

  static Behavior<PartitionCommand> create(
      PartitionShared shared, PartitionState served, PartitionSettings settings) {
    return Behaviors.setup(context -> new PartitionRouter(context, shared, served, settings));
  }

  @Override
  public Behavior<PartitionCommand> onMessage(PartitionCommand command) {
    return switch (command) {
      case PartitionCommand.Append append -> onAppend(append);
      case PartitionCommand.ProducersLoaded loaded -> onProducersLoaded(loaded);
      case PartitionCommand.ChainChanged changed -> onChainChanged(changed);
      case PartitionCommand.SettingsChanged changed -> onSettingsChanged(changed);
      case PartitionCommand.Closing closing -> onClosing(closing);
      case PartitionCommand.HandedOver handedOver -> onHandedOver(handedOver);
      case PartitionCommand.Ended ended -> onEnded(ended);
      case PartitionCommand.WriterDrained _ -> onWriterDrained();
      case PartitionCommand.Drain drain -> onDrain(drain);
      case PartitionCommand.Confirm confirm -> onConfirm(confirm);
      case PartitionCommand.OfTransactions message -> onTransactions(message);
      case PartitionCommand.StopWriter stop -> onStopWriter(stop);
      case PartitionCommand.Roll wanted -> onRoll(wanted, 0);
      case PartitionCommand.RepeatMove repeat -> onRoll(repeat.move(), repeat.attempts());
      case PartitionCommand.HandingOver handing -> {
        authority.handingOver(handing.next());
        yield this;
      }
      case PartitionCommand.Leave leave -> onLeave();
      case PartitionCommand.Delete delete -> onDelete();
    };
  }

  private Behavior<PartitionCommand> onAppend(PartitionCommand.Append append) {
    if (isDraining) {
      refuse(append, AppendResult.Reason.NOT_WRITER, "the node is stopping");
    } else if (writer != null && isForwarding) {
      writer.tell(append);
    } else {
      held.add(append);
      loadIfWanted();
    }
    return this;
  }

  /// Nobody reads a disk to refuse what is meant for another node.
  private void loadIfWanted() {
    if (writer != null || isLoading) {
      return;
    }
    if (mayStart(served.record().last())) {
      load();
    } else {
      refuseHeldAsNotWriter();
    }
  }

  private boolean mayStart(SegmentRecord segment) {
    return authority.mayStart(segment, shared.store().holds(segment.id()));
  }

  private void load() {
    isLoading = true;
    PartitionRecord record = served.record();
    loadedFor = record;
    getContext()
        .pipeToSelf(
            shared.tables().atBaseOfLast(record),
            (producers, failure) ->
                new PartitionCommand.ProducersLoaded(record.last().id(), producers, failure));
  }

  private Behavior<PartitionCommand> onProducersLoaded(PartitionCommand.ProducersLoaded loaded) {
    isLoading = false;
    ProducerState producers = loaded.producers();
    SegmentRecord segment = served.record().last();
    PartitionRecord before = Objects.requireNonNull(loadedFor);
    loadedFor = null;
    if (!segment.id().equals(loaded.segment())
        || (producers == null && hasLostSegments(before, served.record()))) {
      // Another segment was opened meanwhile, its base is another one; or what was to be read went.
      load();
      return this;
    }
    if (producers == null) {
      String message =
          "the producer state of partition " + served.id() + " cannot be read: " + loaded.failure();
      LOG.error(message);
      refuseHeld(AppendResult.Reason.STORE_FAILED, message);
    } else if (mayStart(segment)) {
      startWriter(
          new WriterCore(segment, producers, shared.writerSettings(), WriterTrace.NONE), false);
      PartitionCommand.Roll wanted = rollWhenLoaded;
      if (wanted != null) {
        rollWhenLoaded = null;
        forward(wanted);
      }
    } else {
      refuseHeldAsNotWriter();
    }
    if (isDraining && writer == null) {
      return onWriterDrained();
    }
    return this;
  }

  private static boolean hasLostSegments(PartitionRecord before, PartitionRecord now) {
    return !now.chain().getFirst().id().equals(before.chain().getFirst().id())
        || now.compaction().generation() != before.compaction().generation();
  }

  private void startWriter(WriterCore core, boolean isHot) {
    served.writerBegins(core.segment());
    served.transactions().writerBegins(core.segment().id(), core.copyOpenTransactions());
    ActorRef<SegmentWriterCommand> started =
        getContext()
            .spawn(
                SegmentWriter.create(shared, served, core, isHot, settings, getContext().getSelf()),
                "segment-" + core.segment().id(),
                DataPathExecutor.DISPATCHER);
    getContext().watch(started);
    writer = started;
    authority.writerStarted(core.segment());
    isForwarding = true;
    ofTransactions.forEach(started::tell);
    ofTransactions.clear();
    // Before the appends, which may fill the segment and so postpone the checks again.
    confirmations.forEach(started::tell);
    confirmations.clear();
    held.forEach(started::tell);
    held.clear();
    if (isDraining) {
      drainWriter();
    }
  }

  private Behavior<PartitionCommand> onChainChanged(PartitionCommand.ChainChanged changed) {
    served.chainChanged(changed.partition());
    stopWriterIfSuperseded(changed.partition().last());
    return this;
  }

  private void stopWriterIfSuperseded(SegmentRecord last) {
    if (authority.lastSegmentChanged(last)) {
      stopWriter(new CompletableFuture<>());
    }
  }

  private Behavior<PartitionCommand> onConfirm(PartitionCommand.Confirm confirm) {
    if (writer != null && isForwarding) {
      writer.tell(confirm);
    } else if (isDraining) {
      confirm.answer().complete(false);
    } else if (writer == null && isUncontested(served.record().last())) {
      confirm.answer().complete(true);
    } else {
      confirmations.add(confirm);
      loadIfWanted();
    }
    return this;
  }

  private Behavior<PartitionCommand> onTransactions(PartitionCommand.OfTransactions message) {
    if (writer != null && isForwarding) {
      writer.tell(message);
    } else if (isDraining && writer == null) {
      message.fail("the node is stopping");
    } else {
      ofTransactions.add(message);
      loadIfWanted();
    }
    return this;
  }

  private boolean isUncontested(SegmentRecord last) {
    return authority.isUncontested(last, shared.store().holds(last.id()), shared.replica());
  }

  private void denyConfirmations() {
    confirmations.forEach(confirm -> confirm.answer().complete(false));
    confirmations.clear();
  }

  private Behavior<PartitionCommand> onStopWriter(PartitionCommand.StopWriter stop) {
    authority.revoke(stop.segment());
    if (authority.isWriting(stop.segment())) {
      stopWriter(stop.stopped());
    } else {
      stop.stopped().complete(true);
    }
    return this;
  }

  private void stopWriter(CompletableFuture<Boolean> stopped) {
    ActorRef<SegmentWriterCommand> running = writer;
    if (running == null) {
      stopped.complete(true);
    } else {
      running.tell(new SegmentWriterCommand.Stop(stopped));
    }
  }

  /// A move is repeated, because an operator asks only once and the move may be unable to start:
  /// this node has not applied its segment yet, the writers are changing, or the metadata log has
  /// no leader. Other rolls come from schedulers that ask again.
  private Behavior<PartitionCommand> onRoll(PartitionCommand.Roll wanted, int attempts) {
    if (isDraining || served.record().last().id().compareTo(wanted.segment()) > 0) {
      return this;
    }
    if (attempts == MOVE_ATTEMPTS_MAX) {
      LOG.atWarn()
          .addKeyValue("partition", served.id())
          .addKeyValue("segment", wanted.segment())
          .addKeyValue("reason", wanted.reason())
          .log("a requested move has not completed in time and is no longer repeated");
      return this;
    }
    forward(wanted);
    if (wanted.isMove()) {
      PartitionCommand repeat = new PartitionCommand.RepeatMove(wanted, attempts + 1);
      getContext().scheduleOnce(MOVE_PAUSE, getContext().getSelf(), repeat);
    }
    return this;
  }

  private void forward(PartitionCommand.Roll wanted) {
    if (isDraining || !served.record().last().id().equals(wanted.segment())) {
      return;
    }
    if (writer != null && isForwarding) {
      // The writer says whom it hands over to, if it does: it may have proposed another roll
      // before.
      writer.tell(
          new SegmentWriterCommand.Roll(wanted.reason(), wanted.writer(), wanted.exchange()));
    } else if (writer == null) {
      rollWhenLoaded = wanted;
      loadIfWanted();
    }
  }

  private Behavior<PartitionCommand> onLeave() {
    refuseHeld(
        AppendResult.Reason.NOT_WRITER, "another node writes partition " + served.id() + " now");
    stopWriterIfSuperseded(served.record().last());
    onWriterDrained();
    return Gone.create(shared, served, writer, Gone.Why.MOVED);
  }

  private Behavior<PartitionCommand> onSettingsChanged(PartitionCommand.SettingsChanged changed) {
    settings = changed.settings();
    served.storeTransit(settings.hasStoreTransit());
    if (writer != null) {
      writer.tell(new SegmentWriterCommand.SettingsChanged(settings));
    }
    return this;
  }

  /// The writer's segment is sealed: pass nothing more on, and let it know that it has everything.
  private Behavior<PartitionCommand> onClosing(PartitionCommand.Closing closing) {
    isForwarding = false;
    successor = closing.next();
    closing.writer().tell(SegmentWriterCommand.HandOver.HAND_OVER);
    return this;
  }

  private Behavior<PartitionCommand> onHandedOver(PartitionCommand.HandedOver handedOver) {
    writer = null;
    // What the old writer had queued came before everything held here.
    for (int i = handedOver.queued().size() - 1; i >= 0; i--) {
      held.addFirst(handedOver.queued().get(i));
    }
    SegmentRecord next = Objects.requireNonNull(successor, "a writer hands over after it closed");
    authority.writerEnded();
    SegmentRecord last = served.record().last();
    if (!last.id().equals(next.id()) || !mayStart(last)) {
      refuseHeldAsNotWriter();
      return isDraining ? onWriterDrained() : this;
    }
    if (next.baseOffset() == handedOver.core().endOffset()) {
      startWriter(handedOver.core().successor(next), handedOver.wasFilled());
    } else {
      // A mirrored log has jumped, and its producer state must pass the gap.
      load();
    }
    return this;
  }

  /// Someone else seals the segment; whether this node writes the next one, the metadata will say.
  private Behavior<PartitionCommand> onEnded(PartitionCommand.Ended ended) {
    if (ended.writer().equals(writer)) {
      authority.revoke(ended.segment());
      writer = null;
      authority.writerEnded();
      isForwarding = false;
      // It refuses what was passed on to it until now, and ends.
      ended.writer().tell(SegmentWriterCommand.HandOver.HAND_OVER);
      shared.onWriterFenced().accept(served.id(), ended.segment());
      if (isDraining) {
        return onWriterDrained();
      }
    }
    return this;
  }

  @Override
  public Behavior<PartitionCommand> onSignal(Signal signal) {
    if (signal instanceof ChildFailed failed) {
      shared.onFatal().accept(failed.getCause());
    }
    return this;
  }

  private Behavior<PartitionCommand> onDrain(PartitionCommand.Drain drain) {
    isDraining = true;
    drained = drain.drained();
    if (writer != null) {
      drainWriter();
    } else if (!isLoading) {
      return onWriterDrained();
    }
    return this;
  }

  private void drainWriter() {
    if (writer != null && isForwarding) {
      writer.tell(SegmentWriterCommand.Drain.DRAIN);
    }
  }

  private Behavior<PartitionCommand> onWriterDrained() {
    if (drained != null) {
      drained.complete(true);
      drained = null;
    }
    return this;
  }

  private Behavior<PartitionCommand> onDelete() {
    refuseHeld(AppendResult.Reason.UNKNOWN_PARTITION, "partition " + served.id() + " was deleted");
    if (writer != null) {
      writer.tell(SegmentWriterCommand.Delete.DELETE);
    }
    onWriterDrained();
    // Appends that are still in the mailbox, or on their way to it, must be answered.
    return Gone.create(shared, served, writer, Gone.Why.DELETED);
  }

  private void refuseHeldAsNotWriter() {
    refuseHeld(
        AppendResult.Reason.NOT_WRITER,
        "this node does not write partition " + served.id() + " now");
  }

  private void refuseHeld(AppendResult.Reason reason, String message) {
    denyConfirmations();
    ofTransactions.forEach(each -> each.fail(message));
    ofTransactions.clear();
    held.forEach(append -> refuse(append, reason, message));
    held.clear();
  }

  private void refuse(PartitionCommand.Append append, AppendResult.Reason reason, String message) {
    append.onResult().accept(new AppendResult.Refused(reason, message));
  }
}
