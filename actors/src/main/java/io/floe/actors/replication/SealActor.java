package io.floe.actors.replication;

import io.floe.actors.metadata.AppliedEntry;
import io.floe.actors.metadata.MetadataProtocol;
import io.floe.actors.metadata.MetadataProtocol.Outcome;
import io.floe.api.admin.ClusterReply;
import io.floe.consensus.metadata.core.CommandResult;
import io.floe.consensus.metadata.core.MetadataCommand;
import io.floe.consensus.metadata.core.MetadataCommand.BeginSealItem;
import io.floe.consensus.metadata.core.MetadataCommand.SealAndOpenItem;
import io.floe.consensus.metadata.core.MetadataEvent;
import io.floe.consensus.metadata.core.Refusal;
import io.floe.consensus.node.LivenessTracker;
import io.floe.consensus.node.SegmentDirectory;
import io.floe.consensus.placement.ArmedSeals;
import io.floe.consensus.placement.LivenessView;
import io.floe.consensus.placement.NextPlacement;
import io.floe.consensus.placement.SealTrigger;
import io.floe.consensus.placement.SealTriggers;
import io.floe.consensus.placement.SuccessorPlanner;
import io.floe.consensus.replication.core.sealer.NextSegment;
import io.floe.consensus.replication.core.sealer.SealProposal;
import io.floe.consensus.replication.core.sealer.SealerCore;
import io.floe.consensus.replication.core.sealer.SealerEffects;
import io.floe.consensus.replication.core.sealer.SealerEvent;
import io.floe.consensus.replication.core.sealer.SealerRules;
import io.floe.consensus.replication.core.sealer.SealerSettings;
import io.floe.consensus.replication.core.sealer.SealerState;
import io.floe.consensus.replication.core.sealer.SealerTrace;
import io.floe.consensus.replication.message.ReplicationMessage;
import io.floe.consensus.replication.message.SegmentDescription;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.SegmentId;
import io.floe.model.metadata.MetadataLimits;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.NodeRecord;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.ReplicaId;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.SegmentState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.AbstractMatchingBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.jspecify.annotations.Nullable;

/// The seals on failure that this node works on: notices which segments need one, when it is this
/// node's turn, and runs a [SealerCore] for each. What the cores propose at one moment goes into
/// one entry: a node that dies takes a thousand segments with it.
public final class SealActor extends AbstractMatchingBehavior<SealActor.Command> {

  /// What the office is told.
  public sealed interface Command {}

  /// Entries were applied.
  public record Applied(List<AppliedEntry> entries) implements Command {
    public Applied {
      entries = List.copyOf(entries);
    }
  }

  /// An answer to a fence or a recovery.
  public record FromPeer(NodeId from, ReplicationMessage.OfSegment message) implements Command {}

  /// Whom Pekko reaches.
  public record Reachable(Set<NodeId> nodes) implements Command {
    public Reachable {
      nodes = Set.copyOf(nodes);
    }
  }

  /// A data session began or ended.
  public record Session(NodeId peer) implements Command {}

  /// A writer here ended, and nobody seals its segment.
  public record WriterEnded(PartitionId partition, SegmentId segment) implements Command {}

  /// An operator gives up what unreachable copies of a partition's unsealed segment may hold.
  public record Force(PartitionId partition, String reason, ActorRef<ClusterReply> replyTo)
      implements Command {}

  private enum Tick implements Command {
    TICK
  }

  private enum Flush implements Command {
    FLUSH
  }

  private record Began(List<BeginSealItem> items, @Nullable Outcome outcome) implements Command {}

  private record Sealed(List<SealAndOpenItem> items, @Nullable Outcome outcome)
      implements Command {}

  private record Forced(SealAndOpenItem item, @Nullable Outcome outcome) implements Command {}

  private record Again(SegmentId segment) implements Command {}

  /// Whom another node hears.
  private record Heard(NodeId by, Set<NodeId> nodes) implements Command {
    private Heard {
      nodes = Set.copyOf(nodes);
    }
  }

  private static final Duration TICK = Duration.ofMillis(100);
  private static final Duration PROPOSAL_TIMEOUT = Duration.ofSeconds(10);
  private static final Duration READ_PAUSE = Duration.ofMillis(300);

  /// Plans look at every partition: not more often than this without a reason.
  private static final long PLAN_NANOS = 1_000_000_000L;

  private static final SealTriggers.Settings TRIGGERS =
      new SealTriggers.Settings(300_000_000L, 3_000_000_000L);

  private final DataPlane plane;
  private final NodeId self;
  private final ActorRef<MetadataProtocol> metadataLog;
  private final TimerScheduler<Command> timers;
  private final SegmentDirectory directory;
  private final LivenessTracker liveness;
  private final AtomicReference<@Nullable LivenessView> published;
  private final SplittableRandom random = new SplittableRandom();
  private final Map<SegmentId, Seal> seals = new LinkedHashMap<>();
  private final ArmedSeals armed;
  private final List<BeginSealItem> toBegin = new ArrayList<>();
  private final List<SealAndOpenItem> toSeal = new ArrayList<>();
  private @Nullable SuccessorPlanner planner;
  private boolean isFlushing;
  private boolean isPlanWanted = true;
  private long plannedNanos;

  private SealActor(
      ActorContext<Command> context,
      TimerScheduler<Command> timers,
      DataPlane plane,
      NodeId self,
      ActorRef<MetadataProtocol> metadataLog,
      MetadataState state,
      Set<NodeId> reachable,
      Duration goneAfter,
      AtomicReference<@Nullable LivenessView> published) {
    super(context);
    context.setLoggerName(SealActor.class);
    this.published = published;
    this.timers = timers;
    this.plane = plane;
    this.self = self;
    this.metadataLog = metadataLog;
    this.directory = new SegmentDirectory(state);
    armed = new ArmedSeals(self, TRIGGERS);
    liveness = new LivenessTracker(self, reachable, goneAfter.toNanos());
    timers.startTimerWithFixedDelay(Tick.TICK, TICK);
    published.set(now());
  }

  /// Publishes the first view before it returns: the node serves while this actor still starts, and
  /// without a view a verification would find no replicas and report them all healthy.
  static Behavior<Command> create(
      DataPlane plane,
      NodeId self,
      ActorRef<MetadataProtocol> metadataLog,
      MetadataState state,
      Set<NodeId> reachable,
      Duration goneAfter,
      AtomicReference<@Nullable LivenessView> published) {
    published.set(
        new LivenessTracker(self, reachable, goneAfter.toNanos()).with(state, System.nanoTime()));
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(
                timers ->
                    new SealActor(
                        context,
                        timers,
                        plane,
                        self,
                        metadataLog,
                        state,
                        reachable,
                        goneAfter,
                        published)));
  }

  @Override
  public Behavior<Command> onMessage(Command command) {
    switch (command) {
      case Applied applied -> applied.entries().forEach(this::onApplied);
      case FromPeer message -> onPeer(message);
      case Reachable reached -> {
        liveness.reachable(reached.nodes());
        onLivenessViewChanged();
      }
      case Session session -> {
        // As it is now: the word of a session that there was may come after the word of its end.
        liveness.session(session.peer(), plane.isConnected(session.peer()), System.nanoTime());
        onLivenessViewChanged();
      }
      case WriterEnded ended -> onWriterEnded(ended);
      case Tick tick -> onTick();
      case Flush flush -> flush();
      case Began began -> onBegan(began);
      case Sealed sealed -> onSealed(sealed);
      case Force force -> force.replyTo().tell(force(force.partition(), force.reason()));
      case Forced forced ->
          answered(forced.item().segment(), forced.outcome(), null, forced.item().finalReplicas());
      case Again again -> tellState(again.segment());
      case Heard told -> {
        armed.told(told.by(), told.nodes());
        beginDue(System.nanoTime());
      }
      case Placed placed -> {
        Seal seal = seals.get(placed.segment());
        if (seal != null) {
          seal.step(new SealerEvent.Placed(placed.next()));
        }
      }
      case PlaceAgain again -> {
        Seal seal = seals.get(again.segment());
        if (seal != null && seal.core.state() == SealerState.PLACING) {
          seal.askPlacement(again.complete());
        }
      }
    }
    return this;
  }

  // ---- which segments, and when

  private void onLivenessViewChanged() {
    isPlanWanted = true;
    published.set(now());
    List<ReplicaId> alive = alive();
    new ArrayList<>(seals.values()).forEach(seal -> seal.step(new SealerEvent.Alive(alive)));
  }

  private void onNodesChanged() {
    onLivenessViewChanged();
    new ArrayList<>(seals.values()).forEach(seal -> seal.step(new SealerEvent.Lost(lost(seal))));
  }

  private LivenessView now() {
    long nanos = System.nanoTime();
    return liveness
        .with(directory.state(), nanos)
        .sparing(plane.deprioritized().at(nanos))
        .withExcluded(plane.deprioritized().excluded(nanos));
  }

  private List<ReplicaId> alive() {
    LivenessView now = now();
    List<ReplicaId> alive = new ArrayList<>();
    for (NodeRecord node : directory.state().nodes()) {
      if (now.isLive(node.id())) {
        alive.add(node.replica());
      }
    }
    return alive;
  }

  /// Stores that will never answer: their nodes are registered with others, or not at all.
  private List<ReplicaId> lost(Seal seal) {
    LivenessView now = now();
    return seal.segment.replicas().stream().filter(replica -> !now.isRegistered(replica)).toList();
  }

  private void onTick() {
    long now = System.nanoTime();
    plane.tick();
    planner = null;
    LivenessView last = published.get();
    if (last != null
        && (!last.deprioritized().equals(plane.deprioritized().at(now))
            || !last.excluded().equals(plane.deprioritized().excluded(now)))) {
      onLivenessViewChanged();
    }
    boolean isUnsettled = !armed.isEmpty() || !liveness.isWhole(directory.state());
    if (isPlanWanted || (isUnsettled && now - plannedNanos > PLAN_NANOS)) {
      plan(now);
    }
    beginDue(now);
    if (armed.isWaitingForOthers()) {
      ActorRef<Command> office = getContext().getSelf();
      plane.askHeard((by, nodes) -> office.tell(new Heard(by, nodes)));
    }
    for (Seal seal : new ArrayList<>(seals.values())) {
      seal.step(new SealerEvent.Tick(now, random.nextLong()));
    }
  }

  /// Begins the seals that are due, and of which others agree that a node is down.
  private void beginDue(long nowNanos) {
    for (SealTrigger trigger : armed.takeDue(now(), plane.heard(), nowNanos)) {
      isPlanWanted = true;
      begin(trigger);
    }
  }

  private void plan(long nowNanos) {
    isPlanWanted = false;
    plannedNanos = nowNanos;
    LivenessView now = now();
    published.set(now);
    armed.plan(now, seals::containsKey, nowNanos);
  }

  private void begin(SealTrigger trigger) {
    SegmentRecord record = directory.unsealed(trigger.segment());
    long attempt =
        record != null && record.state() instanceof SegmentState.Sealing sealing
            ? sealing.attempt()
            : 0;
    if (attempt != trigger.expectedAttempt()) {
      return; // Somebody was quicker; the next plan sees it.
    }
    String reason = trigger.reason().toString();
    begin(
        trigger.partition(),
        trigger.segment(),
        switch (trigger.reason()) {
          case SEALER_UNREACHABLE, SEALER_SLOW -> new SealerEvent.TakeOver(reason);
          case WRITER_UNREACHABLE, WRITER_RESTARTED, QUORUM_UNREACHABLE, SEAL_FORGOTTEN ->
              new SealerEvent.Wanted(reason);
        });
  }

  private void onWriterEnded(WriterEnded ended) {
    if (!seals.containsKey(ended.segment())) {
      begin(ended.partition(), ended.segment(), new SealerEvent.Wanted("its writer gave it up"));
    }
  }

  private void begin(PartitionId partition, SegmentId segment, SealerEvent why) {
    SegmentRecord record = directory.unsealed(segment);
    if (record != null) {
      begin(partition, record).step(why);
    }
  }

  private Seal begin(PartitionId partition, SegmentRecord record) {
    Seal seal = new Seal(SegmentDescription.of(partition, record));
    seals.put(record.id(), seal);
    armed.forget(record.id()); // Or it would take the place of this one when it is due.
    // Past its own step, which ends the seals that others work on: this one may take it over.
    seal.core.step(new SealerEvent.Alive(alive()), seal);
    seal.core.step(new SealerEvent.Lost(lost(seal)), seal);
    seal.core.step(new SealerEvent.StateApplied(record.state(), directory.state().version()), seal);
    return seal;
  }

  /// Refuses where the cluster can go on without it.
  private ClusterReply force(PartitionId partition, String reason) {
    PartitionRecord found = directory.state().partition(partition);
    if (found == null) {
      return new ClusterReply(false, "there is no partition " + partition);
    }
    if (reason.isBlank() || reason.length() > MetadataLimits.REASON_LENGTH_MAX) {
      return new ClusterReply(
          false, "a reason has 1 to " + MetadataLimits.REASON_LENGTH_MAX + " characters");
    }
    SegmentRecord record = found.last();
    LivenessView now = now();
    int good = now.goodOf(record.replicas());
    boolean isWritten =
        record.state() instanceof SegmentState.Open
            && now.isLive(record.writer().node())
            && now.isWriterRegistered(record);
    if (good >= record.ackQuorum() && isWritten) {
      return new ClusterReply(
          false,
          "segment " + record.id() + " is written by a live node: nothing has to be given up");
    }
    getContext()
        .getLog()
        .atError()
        .addKeyValue("partition", partition)
        .addKeyValue("segment", record.id())
        .addKeyValue("cause", reason)
        .log("an operator seals a segment by force: acknowledged records may be lost");
    Seal seal = seals.get(record.id());
    if (seal == null) {
      seal = begin(partition, record);
    }
    seal.forcedReason = reason;
    seal.step(new SealerEvent.ForceSeal(MetadataLimits.FORCED_JUMP_MIN));
    return new ClusterReply(
        true,
        "segment "
            + record.id()
            + " is being sealed with "
            + good
            + " of "
            + record.replicas().size()
            + " copies reachable");
  }

  // ---- what the cores hear

  private void onApplied(AppliedEntry applied) {
    directory.applied(applied.state(), applied.events());
    published.set(now());
    for (MetadataEvent event : applied.events()) {
      switch (event) {
        case MetadataEvent.SegmentSealingBegun begun -> tellState(begun.segment());
        case MetadataEvent.SegmentSealsBegun begun ->
            begun.begun().forEach(item -> tellState(item.segment()));
        case MetadataEvent.SegmentsSealedAndOpened sealed ->
            sealed.applied().forEach(this::tellSealed);
        case MetadataEvent.SegmentForceSealed forced -> tellSealed(forced.change());
        case MetadataEvent.TopicDeleted deleted ->
            new ArrayList<>(seals.keySet()).forEach(this::tellState);
        case MetadataEvent.NodeRegistered registered -> onNodesChanged();
        case MetadataEvent.NodeUnregistered unregistered -> onNodesChanged();
        default -> {}
      }
    }
    boolean isSealing =
        applied.events().stream()
            .anyMatch(
                event ->
                    event instanceof MetadataEvent.SegmentSealsBegun
                        || event instanceof MetadataEvent.SegmentSealingBegun);
    isPlanWanted |= isSealing;
  }

  private void tellState(SegmentId segment) {
    Seal seal = seals.get(segment);
    SegmentRecord record = directory.unsealed(segment);
    if (seal != null) {
      seal.step(
          record == null
              ? new SealerEvent.Gone()
              : new SealerEvent.StateApplied(record.state(), directory.state().version()));
    }
  }

  private void tellSealed(MetadataEvent.SealedAndOpened item) {
    armed.forget(item.segment());
    Seal seal = seals.get(item.segment());
    if (seal != null) {
      seal.step(new SealerEvent.StateApplied(item.sealed(), directory.state().version()));
    }
  }

  private void onPeer(FromPeer arrived) {
    Seal seal = seals.get(arrived.message().segment());
    if (seal == null) {
      return;
    }
    switch (arrived.message()) {
      case ReplicationMessage.FenceReport m ->
          seal.step(new SealerEvent.Reported(arrived.from(), m));
      case ReplicationMessage.FenceRefused m ->
          seal.step(new SealerEvent.Refused(arrived.from(), m));
      case ReplicationMessage.Recovered m ->
          seal.step(new SealerEvent.CopyRecovered(arrived.from(), m));
      case ReplicationMessage.RecoverFailed m ->
          seal.step(new SealerEvent.CopyFailed(arrived.from(), m));
      default -> {}
    }
  }

  // ---- what they propose

  private void flushSoon() {
    if (!isFlushing) {
      isFlushing = true;
      // After the messages that are here already: they may bring more.
      getContext().getSelf().tell(Flush.FLUSH);
    }
  }

  private void flush() {
    isFlushing = false;
    for (List<BeginSealItem> items : groups(toBegin, MetadataLimits.SEAL_ITEMS_MAX)) {
      propose(new MetadataCommand.BeginSeals(self, items), outcome -> new Began(items, outcome));
    }
    for (List<SealAndOpenItem> items : groups(toSeal, MetadataLimits.SEALS_PER_ENTRY)) {
      propose(new MetadataCommand.SealAndOpen(items), outcome -> new Sealed(items, outcome));
    }
    toBegin.clear();
    toSeal.clear();
  }

  private static <T> List<List<T>> groups(List<T> items, int sizeMax) {
    List<List<T>> groups = new ArrayList<>();
    for (int from = 0; from < items.size(); from += sizeMax) {
      groups.add(List.copyOf(items.subList(from, Math.min(items.size(), from + sizeMax))));
    }
    return groups;
  }

  private interface Answered {
    Command of(@Nullable Outcome outcome);
  }

  private void propose(MetadataCommand command, Answered answered) {
    getContext()
        .ask(
            Outcome.class,
            metadataLog,
            PROPOSAL_TIMEOUT,
            (ActorRef<Outcome> replyTo) -> new MetadataProtocol.Submit(command, replyTo),
            (outcome, failure) -> answered.of(outcome));
  }

  private void onBegan(Began began) {
    Map<SegmentId, Refusal> refused = new HashMap<>();
    Outcome outcome = began.outcome();
    if (outcome != null) {
      for (MetadataEvent event : outcome.events()) {
        if (event instanceof MetadataEvent.SegmentSealsBegun begun) {
          begun.refused().forEach(item -> refused.put(item.segment(), item.refusal()));
        }
      }
    }
    for (BeginSealItem item : began.items()) {
      answered(item.segment(), outcome, refused.get(item.segment()), List.of());
    }
  }

  private void onSealed(Sealed sealed) {
    Map<SegmentId, Refusal> refused = new HashMap<>();
    Outcome outcome = sealed.outcome();
    if (outcome != null) {
      for (MetadataEvent event : outcome.events()) {
        if (event instanceof MetadataEvent.SegmentsSealedAndOpened applied) {
          applied.refused().forEach(item -> refused.put(item.segment(), item.refusal()));
        }
      }
    }
    for (SealAndOpenItem item : sealed.items()) {
      answered(item.segment(), outcome, refused.get(item.segment()), item.finalReplicas());
    }
  }

  private void answered(
      SegmentId segment,
      @Nullable Outcome outcome,
      @Nullable Refusal ofItem,
      List<ReplicaId> finalReplicas) {
    Seal seal = seals.get(segment);
    if (seal == null) {
      return;
    }
    if (outcome == null || outcome.isNotStored()) {
      seal.step(new SealerEvent.ProposalUnknown());
      return;
    }
    Refusal refusal =
        ofItem == null && outcome.reply() instanceof CommandResult.Refused refused
            ? refused.refusal()
            : ofItem;
    if (refusal != null) {
      getContext()
          .getLog()
          .atInfo()
          .addKeyValue("segment", segment)
          .log("seal refused: {}", refusal.message());
      seal.step(new SealerEvent.ProposalRefused(cause(segment, refusal, finalReplicas)));
    }
    // Otherwise the entry itself told it.
  }

  private SealerEvent.Cause cause(
      SegmentId segment, Refusal refusal, List<ReplicaId> finalReplicas) {
    SegmentRecord record = directory.unsealed(segment);
    if (record == null || refusal.reason() != Refusal.Reason.UNKNOWN_NODE) {
      return SealerEvent.Cause.PRECONDITION;
    }
    LivenessView now = now();
    boolean areFinalKnown =
        finalReplicas.stream()
            .allMatch(replica -> record.replicas().contains(replica) || now.isRegistered(replica));
    return areFinalKnown ? SealerEvent.Cause.NEXT : SealerEvent.Cause.FINAL_REPLICAS;
  }

  /// One segment.
  private final class Seal implements SealerEffects {
    private final SegmentDescription segment;
    private final SealerCore core;

    /// In an operator's words, once one gave up what cannot be had.
    private @Nullable String forcedReason;

    Seal(SegmentDescription segment) {
      this.segment = segment;
      this.core =
          new SealerCore(segment, self, SealerSettings.DEFAULT, SealerRules.SAFE, SealerTrace.NONE);
    }

    void step(SealerEvent event) {
      if (seals.get(segment.id()) != this) {
        return;
      }
      core.step(event, this);
      if (core.state() == SealerState.WATCHING && isOthers() && forcedReason == null) {
        // Another node seals it; whether it does is watched for all segments together.
        seals.remove(segment.id());
        isPlanWanted = true;
      }
    }

    private boolean isOthers() {
      SegmentRecord record = directory.unsealed(segment.id());
      return record != null
          && record.state() instanceof SegmentState.Sealing sealing
          && !sealing.sealer().equals(self);
    }

    @Override
    public void proposeBeginSeal(long expectedAttempt) {
      toBegin.add(new BeginSealItem(segment.partition(), segment.id(), expectedAttempt));
      flushSoon();
    }

    @Override
    public void send(NodeId to, ReplicationMessage message) {
      plane.send(to, message);
    }

    @Override
    public void askPlacement(List<ReplicaId> complete) {
      SuccessorPlanner successors = planner;
      if (successors == null) {
        successors = new SuccessorPlanner(now());
        planner = successors;
      }
      NextPlacement next = successors.onFailure(segment.partition(), complete);
      if (next instanceof io.floe.consensus.placement.NextSegment placed) {
        getContext()
            .getSelf()
            .tell(
                new Placed(
                    segment.id(),
                    new NextSegment(placed.writer(), placed.replicas(), placed.ackQuorum())));
      } else if (next instanceof NextPlacement.None none) {
        getContext()
            .getLog()
            .atWarn()
            .addKeyValue("partition", segment.partition())
            .log("no place for the next segment: {}", none.message());
        timers.startSingleTimer(
            new PlaceKey(segment.id()), new PlaceAgain(segment.id(), complete), READ_PAUSE);
      }
    }

    @Override
    public void proposeSealAndOpen(SealProposal proposal) {
      SealAndOpenItem item =
          new SealAndOpenItem(
              proposal.segment().partition(),
              proposal.segment().id(),
              proposal.attempt(),
              proposal.endOffset(),
              proposal.digest(),
              false,
              proposal.finalReplicas(),
              false,
              proposal.next().writer(),
              proposal.next().replicas(),
              proposal.next().ackQuorum());
      if (proposal.isForced()) {
        propose(
            new MetadataCommand.ForceSeal(
                item, proposal.nextBase(), Objects.requireNonNull(forcedReason)),
            outcome -> new Forced(item, outcome));
      } else {
        toSeal.add(item);
        flushSoon();
      }
    }

    @Override
    public void readMetadata() {
      Again again = new Again(segment.id());
      // It is asked more often than that, and a timer that begins anew never ends.
      if (!timers.isTimerActive(again)) {
        timers.startSingleTimer(again, again, READ_PAUSE);
      }
    }

    @Override
    public void countedShort(long endOffset, List<ReplicaId> inDoubt) {
      getContext()
          .getLog()
          .atWarn()
          .addKeyValue("partition", segment.partition())
          .addKeyValue("segment", segment.id())
          .addKeyValue("offset", endOffset)
          .addKeyValue("copies", inDoubt)
          .log("what was in doubt when these copies crashed counts as never acknowledged");
    }

    @Override
    public void blocked(String why) {
      getContext()
          .getLog()
          .atWarn()
          .addKeyValue("partition", segment.partition())
          .addKeyValue("segment", segment.id())
          .log("the seal waits: {}", why);
    }

    @Override
    public void done(boolean isOurs) {
      seals.remove(segment.id());
      if (isOurs) {
        getContext()
            .getLog()
            .atInfo()
            .addKeyValue("partition", segment.partition())
            .addKeyValue("segment", segment.id())
            .log("sealed after a failure");
      }
    }
  }

  private record PlaceKey(SegmentId segment) {}

  private record Placed(SegmentId segment, NextSegment next) implements Command {}

  private record PlaceAgain(SegmentId segment, List<ReplicaId> complete) implements Command {
    private PlaceAgain {
      complete = List.copyOf(complete);
    }
  }
}
