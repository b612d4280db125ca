package io.floe.actors.replication;

import io.floe.actors.metadata.AppliedEntry;
import io.floe.actors.metadata.MetadataProtocol;
import io.floe.actors.metadata.MetadataProtocol.Outcome;
import io.floe.consensus.metadata.core.MetadataCommand;
import io.floe.consensus.node.ReplicaRouter;
import io.floe.consensus.placement.LivenessView;
import io.floe.consensus.replication.core.repair.CopyPacer;
import io.floe.consensus.replication.core.repair.RepairScheduler;
import io.floe.consensus.replication.core.repair.SchedulerEvent;
import io.floe.consensus.replication.core.repair.SchedulerEvent.Verification;
import io.floe.consensus.replication.core.repair.SchedulerHost;
import io.floe.consensus.replication.core.repair.SchedulerRules;
import io.floe.consensus.replication.core.replica.SegmentKnowledge;
import io.floe.consensus.replication.message.SegmentDescription;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.SegmentId;
import io.floe.model.metadata.FeatureLevel;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.ReplicationThrottle;
import io.floe.model.metadata.SegmentState;
import io.floe.storage.ScrubResult;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.AbstractMatchingBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.jspecify.annotations.Nullable;

/// The shell of this node's [RepairScheduler]. It runs a [RepairTask] for each repair, and passes
/// verifications to the store, removals to the metadata log and rolls to the writers.
public final class Repairer extends AbstractMatchingBehavior<Repairer.Command> {

  /// What it is told.
  public sealed interface Command {}

  /// Entries were applied.
  record Applied(List<AppliedEntry> entries) implements Command {
    Applied {
      entries = List.copyOf(entries);
    }
  }

  /// The copy of a sealed segment here is short, damaged or missing, though the metadata lists it.
  public record Wanted(SegmentId segment) implements Command {}

  private enum Tick implements Command {
    TICK
  }

  private record ForTask(RepairTask task, RepairTask.Signal signal) implements Command {}

  /// The local replica was verified before another one is removed.
  ///
  /// @param found null when the store could not read it
  private record Verified(@Nullable ScrubResult found) implements Command {}

  /// A proposal to remove a replica was answered or has timed out.
  private record RemovalEnded(boolean isSurplus) implements Command {}

  private static final Duration PROPOSAL_TIMEOUT = Duration.ofSeconds(10);

  private final Replication.Parts parts;
  private final AtomicReference<@Nullable LivenessView> livenessView;
  private final Replication.Writers rolls;
  private final Consumer<SegmentId> onInstalled;
  private final BooleanSupplier hasRoom;
  private final Map<SegmentId, RepairTask> tasks = new HashMap<>();

  /// The segments of the tasks, for other threads.
  private final Set<SegmentId> copying;

  private final CopyPacer pacer;
  private final FetchSlots slots = new FetchSlots();
  private final RepairScheduler scheduler;

  private Repairer(
      ActorContext<Command> context,
      TimerScheduler<Command> timers,
      Replication.Parts parts,
      MetadataState state,
      AtomicReference<@Nullable LivenessView> livenessView,
      Replication.Writers rolls,
      Set<SegmentId> copying,
      Consumer<SegmentId> onInstalled,
      BooleanSupplier hasRoom) {
    super(context);
    context.setLoggerName(Repairer.class);
    this.copying = copying;
    this.onInstalled = onInstalled;
    this.hasRoom = hasRoom;
    this.parts = parts;
    this.pacer = new CopyPacer(parts.repairBytesPerSecond(), System.nanoTime());
    this.livenessView = livenessView;
    this.rolls = rolls;
    scheduler =
        new RepairScheduler(
            parts.self(), state, System.nanoTime(), SchedulerRules.SAFE, new Host());
    timers.startTimerWithFixedDelay(Tick.TICK, Duration.ofNanos(RepairScheduler.TICK_NANOS));
  }

  /// @param copying is kept as the set of segments that are being copied here; for any thread
  static Behavior<Command> create(
      Replication.Parts parts,
      MetadataState state,
      AtomicReference<@Nullable LivenessView> livenessView,
      Replication.Writers rolls,
      Set<SegmentId> copying,
      Consumer<SegmentId> onInstalled,
      BooleanSupplier hasRoom) {
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(
                timers ->
                    new Repairer(
                        context,
                        timers,
                        parts,
                        state,
                        livenessView,
                        rolls,
                        copying,
                        onInstalled,
                        hasRoom)));
  }

  @Override
  public Behavior<Command> onMessage(Command command) {
    switch (command) {
      case Applied applied -> applied.entries().forEach(this::onApplied);
      case Wanted each -> scheduler.step(new SchedulerEvent.Wanted(each.segment()));
      case Tick tick -> onTick();
      case ForTask each -> each.task().handle(each.signal());
      case Verified verified -> onVerified(verified.found());
      case RemovalEnded ended -> scheduler.step(new SchedulerEvent.RemovalEnded(ended.isSurplus()));
    }
    return this;
  }

  private void onApplied(AppliedEntry applied) {
    scheduler.step(
        new SchedulerEvent.Applied(applied.state(), applied.events(), System.nanoTime()));
  }

  private void onTick() {
    LivenessView view = livenessView.get();
    if (view != null) {
      scheduler.step(new SchedulerEvent.Tick(view, hasRoom.getAsBoolean(), System.nanoTime()));
      scheduler.step(new SchedulerEvent.TickEnded(System.nanoTime()));
    }
  }

  private void onVerified(@Nullable ScrubResult found) {
    Verification result =
        switch (found) {
          case null -> new Verification.Unavailable();
          case ScrubResult.Healthy healthy ->
              new Verification.Intact(healthy.endOffset(), healthy.digest());
          default -> new Verification.Damaged();
        };
    scheduler.step(new SchedulerEvent.Verified(result, view(), System.nanoTime()));
  }

  /// Only a tick starts work, and no tick is passed on before the first view.
  private LivenessView view() {
    return Objects.requireNonNull(livenessView.get());
  }

  private void propose(MetadataCommand command, Function<@Nullable Outcome, Command> answer) {
    getContext()
        .ask(
            Outcome.class,
            parts.metadataLog(),
            PROPOSAL_TIMEOUT,
            (ActorRef<Outcome> replyTo) -> new MetadataProtocol.Submit(command, replyTo),
            (outcome, failure) -> answer.apply(outcome));
  }

  private final class Host implements SchedulerHost {
    @Override
    public boolean isConnected(NodeId node) {
      return parts.plane().isConnected(node);
    }

    /// The [OutputPuller] may not have released the segment yet.
    @Override
    public boolean reserve(SegmentId segment) {
      return copying.add(segment);
    }

    @Override
    public void beginRepair(Repair repair) {
      PartitionId partition = repair.partition();
      SegmentId id = repair.segment().id();
      getContext()
          .getLog()
          .atInfo()
          .addKeyValue("partition", partition)
          .addKeyValue("segment", id)
          .addKeyValue("sources", repair.sources())
          .log("copying a segment");
      TaskHost host = new TaskHost(partition, id);
      RepairTask task =
          new RepairTask(
              parts,
              SegmentDescription.of(partition, repair.segment()),
              repair.sealed(),
              repair.replaced(),
              ReplicaRouter.replicationFactor(scheduler.state(), partition),
              repair.sources(),
              host,
              repair.segment().isRewritten());
      host.task = task;
      tasks.put(id, task);
      task.begin();
    }

    @Override
    public void segmentChanged(SegmentId segment) {
      Objects.requireNonNull(tasks.get(segment)).stateChanged();
    }

    @Override
    public void verify(SegmentId segment) {
      getContext()
          .pipeToSelf(
              parts.store().verify(segment, parts.scrub().askedBytesPerSecond()),
              (found, failure) -> new Verified(found));
    }

    @Override
    public void proposeRemoval(MetadataCommand.ReplaceReplica removal, boolean isSurplus) {
      propose(removal, outcome -> new RemovalEnded(isSurplus));
    }

    @Override
    public void roll(
        PartitionId partition, SegmentId segment, String reason, @Nullable NodeId writer) {
      rolls.roll(partition, segment, reason, writer);
    }

    @Override
    public void exchange(
        PartitionId partition, SegmentId segment, String reason, NodeId from, NodeId to) {
      rolls.exchange(partition, segment, reason, from, to);
    }
  }

  /// One copy's way to the rest.
  private final class TaskHost implements RepairTask.Host {
    private final PartitionId partition;
    private final SegmentId segment;

    /// Set before the task begins.
    private volatile @Nullable RepairTask task;

    TaskHost(PartitionId partition, SegmentId segment) {
      this.partition = partition;
      this.segment = segment;
    }

    @Override
    public void later(RepairTask.Signal signal) {
      getContext().getSelf().tell(forTask(signal));
    }

    @Override
    public void after(Duration pause, RepairTask.Signal signal) {
      getContext().scheduleOnce(pause, getContext().getSelf(), forTask(signal));
    }

    @Override
    public void propose(MetadataCommand command) {
      Repairer.this.propose(command, outcome -> forTask(new RepairTask.Answered(outcome)));
    }

    @Override
    public FeatureLevel featureLevel() {
      return scheduler.state().featureLevel();
    }

    private Command forTask(RepairTask.Signal signal) {
      return new ForTask(Objects.requireNonNull(task), signal);
    }

    @Override
    public @Nullable SegmentState state() {
      return SegmentKnowledge.of(scheduler.state(), partition, segment)
              instanceof SegmentKnowledge.IsSealed known
          ? known.sealed()
          : null;
    }

    @Override
    public CopyPacer pacer() {
      return pacer;
    }

    @Override
    public FetchSlots slots() {
      return slots;
    }

    @Override
    public long throttle() {
      return ReplicationThrottle.FOLLOWER.bytesPerSecond(
          scheduler.state(), parts.self().node(), partition);
    }

    @Override
    public void received(int sizeBytes) {}

    @Override
    public void installed() {
      scheduler.step(new SchedulerEvent.Installed(segment));
      onInstalled.accept(segment);
    }

    @Override
    public void done(boolean isListed) {
      if (tasks.remove(segment) == null) {
        return; // A write that failed is told by whoever waited for it.
      }
      copying.remove(segment);
      scheduler.step(new SchedulerEvent.RepairEnded(segment, isListed, view(), System.nanoTime()));
    }
  }
}
