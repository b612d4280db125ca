package io.floe.actors.replication;

import io.floe.actors.metadata.AppliedEntry;
import io.floe.actors.metadata.MetadataProtocol;
import io.floe.actors.metadata.MetadataProtocol.Outcome;
import io.floe.consensus.metadata.core.MetadataCommand;
import io.floe.consensus.metadata.core.MetadataEvent;
import io.floe.consensus.node.ReplicaRouter;
import io.floe.consensus.placement.BalancePlan;
import io.floe.consensus.placement.IdleTargets;
import io.floe.consensus.placement.LivenessView;
import io.floe.consensus.placement.RepairJob;
import io.floe.consensus.placement.RepairPlan;
import io.floe.consensus.placement.RollWanted;
import io.floe.consensus.replication.core.repair.CopyPacer;
import io.floe.consensus.replication.message.SegmentDescription;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.SegmentId;
import io.floe.model.metadata.FeatureLevel;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.ReplicaId;
import io.floe.model.metadata.ReplicationThrottle;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.SegmentState;
import io.floe.model.metadata.TopicRecord;
import io.floe.storage.ScrubResult;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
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

/// Brings this node's part of the cluster back to what the topics wish: copies sealed segments that
/// have too few copies, completes its own copies that are short or damaged, has copies removed that
/// are not needed any more, rolls open segments whose successors would have better places, hands
/// leaders over when a node drains or has too many.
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
  private record Verified(MetadataCommand.ReplaceReplica removal, @Nullable ScrubResult found)
      implements Command {}

  /// A proposal to remove a replica was answered or has timed out.
  private record RemovalEnded(boolean isSurplus) implements Command {}

  private static final Duration TICK = Duration.ofSeconds(1);
  private static final Duration PROPOSAL_TIMEOUT = Duration.ofSeconds(10);

  /// Copies that come in at once: while one waits for its disk another one does for the metadata.
  /// As many throttled ones may run besides, since they can take hours and must not delay repairs.
  private static final int COPIES_MAX = 4;

  /// A copy that failed is tried again after this.
  private static final long DEFER_NANOS = 10_000_000_000L;

  /// Leaders move only when the nodes were the same for so long.
  private static final long CALM_NANOS = 30_000_000_000L;

  /// A roll is not asked for again within this.
  private static final long ROLL_NANOS = 10_000_000_000L;

  private final Replication.Parts parts;
  private final AtomicReference<@Nullable LivenessView> livenessView;
  private final Replication.Writers rolls;
  private final Consumer<SegmentId> onInstalled;
  private final BooleanSupplier hasRoom;
  private final Map<SegmentId, RepairTask> tasks = new HashMap<>();

  /// The segments of the tasks, for other threads.
  private final Set<SegmentId> copying;

  private final Map<SegmentId, Long> deferredUntil = new HashMap<>();

  /// Deferred copies that began without a session with their source, as they do after a start.
  private final Map<SegmentId, NodeId> awaitedSources = new HashMap<>();

  /// Copies that did not succeed so often.
  private final Map<SegmentId, Integer> failures = new HashMap<>();

  private final Map<SegmentId, Long> rolledAt = new HashMap<>();

  /// Copies that the metadata lists here and that are not whole, with their partitions.
  private final Map<SegmentId, PartitionId> wanted = new TreeMap<>();

  /// The same, before the next plan has looked for their partitions.
  private final Set<SegmentId> newlyWanted = new HashSet<>();

  private final IdleTargets targets = new IdleTargets();

  /// What the last plan wants copied here, the most urgent first.
  private final Deque<RepairJob> due = new ArrayDeque<>();

  /// What the last plan wants removed although nothing is wrong with it.
  private final Deque<MetadataCommand.ReplaceReplica> surplus = new ArrayDeque<>();

  private boolean isShedding;

  private MetadataState state;
  private Set<NodeId> lastLive = Set.of();
  private Set<NodeId> lastGone = Set.of();
  private Set<NodeId> lastDeprioritized = Set.of();
  private long calmSinceNanos = System.nanoTime();
  private final CopyPacer pacer;
  private int proposalsUnderWay;

  /// Something changed since the last plan that another one may follow from: a plan looks at every
  /// segment, and most ticks would find what the one before found.
  private boolean isPlanDue = true;

  /// Entries were applied since the last plan. Most change nothing for it.
  private boolean isStateNew;

  private final PlanPace pace = new PlanPace();

  private boolean wasCalm;
  private boolean hadRoom = true;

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
    this.state = state;
    this.livenessView = livenessView;
    this.rolls = rolls;
    timers.startTimerWithFixedDelay(Tick.TICK, TICK);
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
      case Wanted each -> {
        newlyWanted.add(each.segment());
        isPlanDue = true;
      }
      case Tick tick -> onTick();
      case ForTask each -> each.task().handle(each.signal());
      case Verified verified -> verified(verified.removal(), verified.found());
      case RemovalEnded ended -> onRemovalEnded(ended.isSurplus());
    }
    return this;
  }

  private void onRemovalEnded(boolean isSurplus) {
    if (isSurplus) {
      shedNext();
    } else {
      proposalsUnderWay--;
      isPlanDue = true;
    }
  }

  private void onApplied(AppliedEntry applied) {
    state = applied.state();
    isStateNew = true;
    for (MetadataEvent event : applied.events()) {
      if (event instanceof MetadataEvent.ReplicaReplaced replaced) {
        RepairTask task = tasks.get(replaced.segment());
        if (task != null) {
          task.stateChanged();
        }
        ReplicaId added = replaced.added();
        if (added != null) {
          targets.copied(added.node(), System.nanoTime());
        }
      } else if (event instanceof MetadataEvent.RewriteCommitted committed) {
        committed.inputs().forEach(this::replaced);
      } else if (event instanceof MetadataEvent.TopicDeleted
          || event instanceof MetadataEvent.SegmentsGivenUp
          || event instanceof MetadataEvent.PartitionsTrimmed) {
        List.copyOf(tasks.values()).forEach(RepairTask::stateChanged);
      }
    }
  }

  /// Compaction has replaced a segment.
  private void replaced(SegmentId input) {
    failures.remove(input);
    RepairTask task = tasks.get(input);
    if (task != null) {
      task.stateChanged();
    }
  }

  private void onTick() {
    LivenessView now = livenessView.get();
    if (now == null) {
      return;
    }
    long nanos = System.nanoTime();
    if (!now.live().equals(lastLive)) {
      lastLive = Set.copyOf(now.live());
      calmSinceNanos = nanos;
      isPlanDue = true;
    }
    boolean isCalm = nanos - calmSinceNanos >= CALM_NANOS;
    isPlanDue |= isCalm != wasCalm || !now.gone().equals(lastGone);
    isPlanDue |=
        !now.deprioritized().equals(lastDeprioritized) || hasRoom.getAsBoolean() != hadRoom;
    wasCalm = isCalm;
    lastGone = Set.copyOf(now.gone());
    lastDeprioritized = Set.copyOf(now.deprioritized());
    hadRoom = hasRoom.getAsBoolean();
    isPlanDue |= deferredUntil.values().removeIf(until -> until - nanos < 0);
    isPlanDue |= resumeConnected();
    isPlanDue |= rolledAt.values().removeIf(at -> nanos - at > ROLL_NANOS);
    isPlanDue |= targets.tick(nanos);
    if (isPlanDue || (isStateNew && pace.isRested(nanos))) {
      isPlanDue = false;
      isStateNew = false;
      // With this actor's own metadata: what is published may be older, and no tick comes again.
      plan(now.with(state), isCalm);
      pace.planned(nanos, System.nanoTime());
    }
  }

  /// Ends the deferral of copies whose source has connected, and returns whether there were any.
  private boolean resumeConnected() {
    int deferred = deferredUntil.size();
    awaitedSources.forEach(
        (segment, source) -> {
          if (parts.plane().isConnected(source)) {
            deferredUntil.remove(segment);
          }
        });
    awaitedSources.keySet().retainAll(deferredUntil.keySet());
    return deferredUntil.size() < deferred;
  }

  private void plan(LivenessView now, boolean isCalm) {
    placeWanted();
    RepairPlan ofAll =
        RepairPlan.plan(
            now, RepairPlan.Bounds.DEFAULT, deferredUntil::containsKey, targets::isIdle);
    targets.planned(ofAll.copies(), System.nanoTime());
    RepairPlan plan = ofAll.of(parts.self().node());
    due.clear();
    plan.copies().stream().filter(job -> !tasks.containsKey(job.segment())).forEach(due::add);
    beginCopies(now);
    remove(plan.removals());
    for (RollWanted wantedRoll : plan.rolls()) {
      if (isCalm || wantedRoll.why() != RollWanted.Why.PREFERRED_LEADER) {
        roll(wantedRoll.partition(), wantedRoll.segment(), wantedRoll.why().toString(), null);
      }
    }
    boolean isDraining = state.nodes().stream().anyMatch(node -> node.isDraining());
    if (isDraining || isCalm) {
      balance(now);
    }
  }

  private void balance(LivenessView now) {
    for (BalancePlan.Move move :
        BalancePlan.plan(now, BalancePlan.Settings.AUTOMATIC).of(parts.self().node())) {
      if (rolledAt.putIfAbsent(move.segment(), System.nanoTime()) == null) {
        String reason = move.reason().toString();
        if (move.reason() == BalancePlan.Reason.COPIES) {
          rolls.exchange(move.partition(), move.segment(), reason, move.from(), move.to());
        } else {
          rolls.roll(move.partition(), move.segment(), reason, move.next().writer().node());
        }
      }
    }
  }

  private void roll(
      PartitionId partition, SegmentId segment, String reason, @Nullable NodeId writer) {
    if (rolledAt.putIfAbsent(segment, System.nanoTime()) == null) {
      rolls.roll(partition, segment, reason, writer);
    }
  }

  /// All of a plan at once: a node that is emptied, or lost, may have many thousand segments.
  private void remove(List<RepairPlan.Removal> removals) {
    surplus.clear();
    boolean isIdle = proposalsUnderWay == 0;
    for (RepairPlan.Removal removal : removals) {
      if (removal.isSurplus()) {
        surplus.add(removal.command());
      } else if (isIdle) {
        proposalsUnderWay++;
        propose(removal.command(), outcome -> new RemovalEnded(false));
      }
    }
    shed();
  }

  /// A copy that is as good as any other goes only after the one here, which stays, was read from
  /// end to end: a damage that nobody has met yet would else become a loss. One at a time.
  private void shed() {
    while (!isShedding && !surplus.isEmpty()) {
      MetadataCommand.ReplaceReplica next = surplus.remove();
      Place place = find(next.partition(), next.segment());
      // The plan may be older than the end of the one before.
      if (place != null
          && place.record().state() instanceof SegmentState.Sealed sealed
          && sealed.replicas().equals(next.expected())) {
        isShedding = true;
        getContext()
            .pipeToSelf(
                parts.store().verify(next.segment(), parts.scrub().askedBytesPerSecond()),
                (found, failure) -> new Verified(next, found));
      }
    }
  }

  /// @param found null when the store could not look, as at a copy that has no footer yet
  private void verified(MetadataCommand.ReplaceReplica command, @Nullable ScrubResult found) {
    LivenessView now = livenessView.get();
    boolean isSound =
        found instanceof ScrubResult.Healthy healthy
            && healthy.endOffset() == command.endOffset()
            && healthy.digest() == command.digest();
    // That took a while: the others must still be there.
    if (isSound && now != null && now.goodOf(command.expected()) == command.expected().size()) {
      propose(command, outcome -> new RemovalEnded(true));
      return;
    }
    if (found != null && !isSound) {
      newlyWanted.add(command.segment());
    }
    deferredUntil.put(command.segment(), System.nanoTime() + DEFER_NANOS);
    shedNext();
  }

  private void shedNext() {
    isShedding = false;
    isPlanDue |= surplus.isEmpty();
    shed();
  }

  private void beginCopies(LivenessView now) {
    completeOwn(now);
    Iterator<RepairJob> jobs = due.iterator();
    while (jobs.hasNext() && hadRoom && hasSlot(false)) {
      RepairJob job = jobs.next();
      List<NodeId> sources = job.sources().stream().map(ReplicaId::node).toList();
      if (hasSlot(isThrottled(job.partition(), sources))) {
        jobs.remove();
        copy(job, sources);
      }
    }
  }

  private boolean hasSlot(boolean isThrottled) {
    return tasks.values().stream()
            .filter(task -> isThrottled(task.segment().partition(), task.sources()) == isThrottled)
            .count()
        < COPIES_MAX;
  }

  private boolean isThrottled(PartitionId partition, List<NodeId> sources) {
    return ReplicationThrottle.limits(state, partition, sources, parts.self().node());
  }

  /// Looks for all at once: there may be as many as the store has copies.
  private void placeWanted() {
    if (newlyWanted.isEmpty()) {
      return;
    }
    for (TopicRecord topic : state.topics()) {
      for (PartitionRecord partition : topic.partitions()) {
        for (SegmentRecord segment : partition.chain()) {
          if (newlyWanted.contains(segment.id())) {
            wanted.put(segment.id(), new PartitionId(topic.id(), partition.index()));
          }
        }
      }
    }
    newlyWanted.clear();
  }

  private void completeOwn(LivenessView now) {
    Iterator<Map.Entry<SegmentId, PartitionId>> all = wanted.entrySet().iterator();
    while (all.hasNext() && hasSlot(false)) {
      Map.Entry<SegmentId, PartitionId> each = all.next();
      SegmentId id = each.getKey();
      if (tasks.containsKey(id) || deferredUntil.containsKey(id)) {
        continue;
      }
      Place place = find(each.getValue(), id);
      if (place == null
          || !(place.record().state() instanceof SegmentState.Sealed sealed)
          || !sealed.replicas().contains(parts.self())) {
        all.remove();
        failures.remove(id);
        continue;
      }
      List<NodeId> sources = new ArrayList<>();
      for (ReplicaId replica : sealed.replicas()) {
        if (!replica.equals(parts.self()) && now.isGood(replica)) {
          sources.add(replica.node());
        }
      }
      if (!sources.isEmpty() && hasSlot(isThrottled(place.partition(), sources))) {
        begin(place, sealed, null, sources);
      }
    }
  }

  private void copy(RepairJob job, List<NodeId> sources) {
    Place place = find(job.partition(), job.segment());
    // The plan may be older than the end of this segment's last copy, here or elsewhere.
    if (place != null
        && !tasks.containsKey(job.segment())
        && !deferredUntil.containsKey(job.segment())
        && place.record().state() instanceof SegmentState.Sealed sealed
        && sealed.replicas().equals(job.expected())) {
      begin(place, sealed, job.remove(), sources);
    }
  }

  private record Place(PartitionId partition, SegmentRecord record) {}

  private @Nullable Place find(PartitionId id, SegmentId segment) {
    PartitionRecord partition = state.partition(id);
    if (partition != null) {
      for (SegmentRecord record : partition.chain()) {
        if (record.id().equals(segment)) {
          return new Place(id, record);
        }
      }
    }
    return null;
  }

  /// @param from nodes with a copy, the one to prefer first
  private void begin(
      Place place, SegmentState.Sealed sealed, @Nullable ReplicaId replaced, List<NodeId> from) {
    SegmentId id = place.record().id();
    if (!copying.add(id)) {
      // The OutputPuller has not let go of it yet.
      deferredUntil.put(id, System.nanoTime() + TICK.toNanos());
      return;
    }
    // A copy that cannot be read as it was sealed gives nothing, however often it is asked.
    List<NodeId> sources = new ArrayList<>(from);
    Collections.rotate(sources, -failures.getOrDefault(id, 0));
    getContext()
        .getLog()
        .atInfo()
        .addKeyValue("partition", place.partition())
        .addKeyValue("segment", id)
        .addKeyValue("sources", sources)
        .log("copying a segment");
    NodeId unconnected =
        sources.stream().filter(node -> !parts.plane().isConnected(node)).findFirst().orElse(null);
    TaskHost host = new TaskHost(place.partition(), id, unconnected);
    RepairTask task =
        new RepairTask(
            parts,
            SegmentDescription.of(place.partition(), place.record()),
            sealed,
            replaced,
            ReplicaRouter.replicationFactor(state, place.partition()),
            sources,
            host,
            place.record().isRewritten());
    host.task = task;
    tasks.put(id, task);
    task.begin();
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

  /// One copy's way to the rest.
  private final class TaskHost implements RepairTask.Host {
    private final PartitionId partition;
    private final SegmentId segment;
    private final @Nullable NodeId unconnectedSource;

    /// Set before the task begins.
    private volatile @Nullable RepairTask task;

    TaskHost(PartitionId partition, SegmentId segment, @Nullable NodeId unconnectedSource) {
      this.unconnectedSource = unconnectedSource;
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
      return state.featureLevel();
    }

    private Command forTask(RepairTask.Signal signal) {
      return new ForTask(Objects.requireNonNull(task), signal);
    }

    @Override
    public @Nullable SegmentState state() {
      Place place = find(partition, segment);
      return place == null ? null : place.record().state();
    }

    @Override
    public CopyPacer pacer() {
      return pacer;
    }

    @Override
    public long throttle() {
      return ReplicationThrottle.FOLLOWER.bytesPerSecond(state, parts.self().node(), partition);
    }

    @Override
    public void received(int sizeBytes) {}

    @Override
    public void installed() {
      wanted.remove(segment);
      newlyWanted.remove(segment);
      onInstalled.accept(segment);
    }

    @Override
    public void done(boolean isListed) {
      if (tasks.remove(segment) == null) {
        return; // A write that failed is told by whoever waited for it.
      }
      copying.remove(segment);
      isPlanDue = true;
      if (isListed || state() == null) {
        failures.remove(segment);
      } else {
        failures.merge(segment, 1, Integer::sum);
        deferredUntil.put(segment, System.nanoTime() + DEFER_NANOS);
        if (unconnectedSource != null) {
          awaitedSources.put(segment, unconnectedSource);
        }
      }
      LivenessView now = livenessView.get();
      if (now != null) {
        // A plan looks at every segment: many small copies must not wait for one each.
        beginCopies(now.with(state));
      }
    }
  }
}
