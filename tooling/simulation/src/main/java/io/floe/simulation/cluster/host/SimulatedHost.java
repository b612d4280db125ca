package io.floe.simulation.cluster.host;

import io.floe.consensus.node.SealEvent;
import io.floe.consensus.replication.core.AppendRefusal;
import io.floe.consensus.replication.core.StartupRecovery;
import io.floe.consensus.replication.core.WriterEvent;
import io.floe.consensus.replication.core.repair.RepairEvent;
import io.floe.consensus.replication.core.replica.ReplicaEvent;
import io.floe.consensus.replication.core.replica.ReplicaStart;
import io.floe.consensus.replication.message.ReplicationMessage;
import io.floe.consensus.replication.message.SegmentDescription;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.ProcessIncarnation;
import io.floe.model.SegmentId;
import io.floe.model.batch.BatchInfo;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.ReplicaId;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.SegmentState;
import io.floe.model.metadata.TopicRecord;
import io.floe.model.metadata.WriterId;
import io.floe.model.transaction.TransactionError;
import io.floe.simulation.World;
import io.floe.simulation.cluster.ClusterFault;
import io.floe.simulation.cluster.bug.ClusterBug;
import io.floe.simulation.cluster.bug.CompactionBug;
import io.floe.simulation.cluster.bug.PlantedBugs;
import io.floe.simulation.cluster.bug.WriterBug;
import io.floe.simulation.cluster.compaction.ClusterCompaction;
import io.floe.simulation.cluster.compaction.CompactorShell;
import io.floe.simulation.cluster.disk.ClusterStore;
import io.floe.simulation.cluster.disk.ReplicaFile;
import io.floe.simulation.cluster.disk.StoredBatch;
import io.floe.simulation.cluster.history.ClusterHistory;
import io.floe.simulation.cluster.host.ClusterNetwork.Payload;
import io.floe.simulation.cluster.replica.RepairShell;
import io.floe.simulation.cluster.replica.ReplicaShell;
import io.floe.simulation.cluster.replica.RouterShell;
import io.floe.simulation.cluster.replica.SchedulerShell;
import io.floe.simulation.cluster.replica.SealShell;
import io.floe.simulation.cluster.transaction.ClusterTransactions;
import io.floe.simulation.cluster.transit.SimulatedTransit;
import io.floe.simulation.cluster.writer.AppendRole;
import io.floe.simulation.cluster.writer.HostWriters;
import io.floe.simulation.cluster.writer.WriterShell;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A simulated machine: a disk that outlives its processes, and a process with a shell for each
/// core. It delivers messages, disk events and metadata entries to those shells.
public final class SimulatedHost implements ClusterStore.Listener {
  private static final long TICK_NANOS = 8 * World.MILLISECOND;
  private static final int PLAN_EVERY_TICKS = 4;

  /// With production settings. A real node plans repairs and ticks an idle writer once a second.
  static final long PRODUCTION_TICK_NANOS = 100 * World.MILLISECOND;

  private static final int PRODUCTION_TICKS_PER_SECOND = 10;

  /// Number of the requests for the producer table at the end of a sealed segment. Any other one is
  /// for that at the base.
  public static final long TABLE_AT_END = 2;

  public final World<ClusterFault> world;
  public final ClusterHistory history;
  final @Nullable String rack;
  public final PlantedBugs bugs;
  public final @Nullable ClusterBug bug;
  public WriterBug writerBug = WriterBug.NONE;
  public CompactionBug compactionBug = CompactionBug.NONE;

  /// Whether its pauses are too short for peers to miss its heartbeats.
  public boolean isThrottled;

  /// Null in a run without transactions.
  public @Nullable ClusterTransactions transactions;

  /// Null in a run without compaction.
  public @Nullable ClusterCompaction compaction;

  /// Null in a run without replication through the object store.
  public @Nullable SimulatedTransit transit;

  /// Null in a run in which [MetadataLog] stands in for Raft.
  @Nullable QuorumShell quorum;

  public final int id;
  final List<SimulatedHost> nodes;
  private final ClusterNetwork network;
  public final MetadataLog log;
  public final ClusterStore store;
  final MessageDispatcher messages;
  final FetchServer fetches;
  public final ReadServer reads;
  public final MetadataClient metadataClient;
  public final HostWriters writing;

  /// Nobody starts it before.
  private long downUntilNanos;

  // Of a life.
  long life;
  boolean isUp;
  private long pausedUntilNanos;
  private long process;
  private int applied;
  private int appliedAtCrash;
  private long ticks;
  private SimulatedDetectors livenessView;
  private StartupShell startup;

  /// Null until the node serves.
  private @Nullable SealShell seals;

  @Nullable RouterShell router;
  private @Nullable SchedulerShell repairs;
  private @Nullable CompactorShell compactor;

  /// Replicas whose footers startup recovery is writing.
  private final TreeSet<SegmentId> finishing = new TreeSet<>();

  private boolean isMetadataAnswering = true;
  public final NavigableMap<SegmentId, ReplicaShell> replicas = new TreeMap<>();

  /// Peers, with their lives.
  public final Map<Integer, Long> sessions = new TreeMap<>();

  private final ArrayDeque<Runnable> todo = new ArrayDeque<>();
  private boolean isRunning;

  /// What a producer asks for.
  public record Request(
      long content, BatchInfo batch, long connection, AppendRole role, Consumer<Answer> onAnswer) {}

  /// What it hears.
  public sealed interface Answer {
    record Acked(long baseOffset) implements Answer {}

    record Refused(AppendRefusal reason) implements Answer {}

    record NotVerified(TransactionError error) implements Answer {}

    record Unknown() implements Answer {}
  }

  /// What a consumer hears.
  public sealed interface ReadAnswer {
    record Batches(SegmentDescription segment, List<StoredBatch> batches) implements ReadAnswer {}

    /// Nothing there yet, as far as is known here.
    record Nothing() implements ReadAnswer {}

    /// Ask another node.
    record NotHere() implements ReadAnswer {}

    /// An operator gave up what was here.
    record Gap(long toOffset) implements ReadAnswer {}

    /// Nothing will be there, or is there any more.
    ///
    /// @param logStart as the node knows it
    record OutOfRange(long logStart) implements ReadAnswer {}
  }

  public SimulatedHost(
      World<ClusterFault> world,
      ClusterHistory history,
      int id,
      @Nullable String rack,
      List<SimulatedHost> nodes,
      ClusterNetwork network,
      MetadataLog log,
      @Nullable ClusterBug bug) {
    this.world = world;
    this.history = history;
    this.id = id;
    this.rack = rack;
    this.nodes = nodes;
    this.network = network;
    this.log = log;
    this.bug = bug;
    bugs = new PlantedBugs(this, nodes);
    store = new ClusterStore(world, history, id, bug);
    store.listen(this);
    livenessView = new SimulatedDetectors(this, nodes, network);
    startup = new StartupShell(this, log);
    messages = new MessageDispatcher(this);
    fetches = new FetchServer(this);
    reads = new ReadServer(this);
    metadataClient = new MetadataClient(this);
    writing = new HostWriters(this);
  }

  // ---- who

  public NodeId nodeId() {
    return new NodeId(id);
  }

  public ReplicaId replica() {
    return new ReplicaId(nodeId(), store.incarnation());
  }

  public WriterId writerId() {
    return new WriterId(nodeId(), new ProcessIncarnation(process));
  }

  /// Whether the node runs Raft and has the default timeouts and limits of a real node. Otherwise
  /// they are small, so that a short run reaches all of them.
  public boolean hasProductionSettings() {
    return quorum != null;
  }

  public long process() {
    return process;
  }

  public ClusterStore store() {
    return store;
  }

  public SimulatedDetectors livenessView() {
    return livenessView;
  }

  public SealShell seals() {
    return Objects.requireNonNull(seals);
  }

  public @Nullable CompactorShell compactor() {
    return compactor;
  }

  public boolean isServing() {
    return seals != null;
  }

  public boolean isFinishing(SegmentId segment) {
    WriterShell writer = writing.writerOf(segment);
    return finishing.contains(segment) || (writer != null && writer.isLive());
  }

  public int replicationFactor(PartitionId partition) {
    return Objects.requireNonNull(metadata().topic(partition.topic())).replicationFactor();
  }

  public SchedulerShell repairs() {
    return Objects.requireNonNull(repairs);
  }

  @Nullable RepairShell repairOf(SegmentId segment) {
    return repairs == null ? null : repairs.get(segment);
  }

  public boolean isUp() {
    return isUp;
  }

  public boolean isPaused() {
    return world.nowNanos() < pausedUntilNanos;
  }

  public long life() {
    return life;
  }

  public int appliedIndex() {
    return applied;
  }

  public MetadataState metadata() {
    return log.at(applied);
  }

  public @Nullable ReplicaShell replicaShell(SegmentId segment) {
    return replicas.get(segment);
  }

  /// Who speaks for a copy from now on is up to the caller.
  public @Nullable ReplicaShell takeReplica(SegmentId segment) {
    return replicas.remove(segment);
  }

  public @Nullable WriterShell writer(PartitionId partition) {
    return writing.writers.get(partition);
  }

  public boolean isQuiet() {
    return seals != null
        && seals.core.isIdle()
        && repairs().all().isEmpty()
        && applied == log.newestIndex();
  }

  @Override
  public String toString() {
    return "node " + id;
  }

  /// Everything that is under way, for whoever asks why it does not end.
  public String state() {
    StringBuilder state = new StringBuilder(toString());
    state.append(isUp ? " up, applied " : " down, applied ").append(applied);
    writing.writers.values().forEach(writer -> state.append("\n  ").append(writer));
    replicas.values().forEach(copy -> state.append("\n  ").append(copy.core));
    if (seals != null) {
      seals.core.sealers().forEach(sealer -> state.append("\n  ").append(sealer));
      repairs().all().forEach(repair -> state.append("\n  ").append(repair.core));
    }
    return state.toString();
  }

  // ---- running

  /// Runs something and all that follows from it here, one after the other.
  public void run(Runnable action) {
    todo.add(action);
    if (isRunning) {
      return;
    }
    isRunning = true;
    while (!todo.isEmpty()) {
      todo.remove().run();
    }
    isRunning = false;
  }

  /// Runs something after the present step.
  public void later(Runnable action) {
    todo.add(action);
  }

  /// Runs in this life of the process only, and not while it is paused.
  public Runnable inThisLife(Runnable action) {
    return inLife(life, action);
  }

  /// The same for a given life.
  public Runnable inLife(long itsLife, Runnable action) {
    return () -> {
      if (itsLife != life) {
        return;
      }
      if (isPaused()) {
        world.after(pausedUntilNanos - world.nowNanos() + 1, inLife(itsLife, action));
      } else {
        run(action);
      }
    };
  }

  public void start() {
    if (isUp) {
      return;
    }
    if (world.nowNanos() < downUntilNanos && !world.isCalm()) {
      world.after(downUntilNanos - world.nowNanos(), this::start);
      return;
    }
    life++;
    isUp = true;
    livenessView = new SimulatedDetectors(this, nodes, network);
    world.tell(() -> this + ": starts on store " + store.incarnation());
    applied = Math.max(0, appliedAtCrash - (world.isCalm() ? 0 : world.below(8)));
    applied = Math.max(applied, log.firstIndex());
    if (applied < appliedAtCrash) {
      world.count(ClusterFault.OLDER_METADATA_AT_START);
    }
    startup = new StartupShell(this, log);
    if (compaction != null) {
      compaction.history.starts(store);
    }
    if (quorum != null) {
      quorum.start();
    }
    run(startup::start);
    world.after(1, inThisLife(this::tick));
  }

  /// Starts the components of the node.
  ///
  /// @param recovered what the store holds of each replica without a footer
  void serve(WriterId self, Map<SegmentId, ReplicaStart> recovered, StartupRecovery plan) {
    process = self.incarnation().value();
    world.tell(() -> this + ": process " + process + " serves");
    seals = new SealShell(this);
    repairs = new SchedulerShell(this);
    recovered.forEach(
        (segment, start) -> {
          if (!start.isWritable()) {
            seals().step(new SealEvent.ReplicaDamaged(segment));
          }
        });
    plan.toFinish().forEach(finish -> finish(finish.segment(), finish.endOffset()));
    router = new RouterShell(this, replicas, recovered);
    compactor = compaction == null ? null : new CompactorShell(compaction, this, router.core);
    for (TopicRecord topic : metadata().topics()) {
      for (PartitionRecord partition : topic.partitions()) {
        applySegment(new PartitionId(topic.id(), partition.index()), partition.last());
      }
    }
    for (SimulatedHost other : nodes) {
      if (other != this && other.isServing()) {
        connect(other);
      }
    }
  }

  /// A writer ended without writing its footer.
  public void writerEnded(SegmentDescription segment, String reason) {
    seals().writerEnded(segment, reason);
    Objects.requireNonNull(router).core.writerEnded(segment.partition(), segment.id());
  }

  /// Writes the footer of a segment that a local writer or startup recovery has sealed.
  public void finish(SegmentId segment, long endOffset) {
    ReplicaFile file = store.file(segment);
    if (file == null || endOffset == file.segment.baseOffset()) {
      store.delete(segment);
      return;
    }
    finishing.add(segment);
    store.finish(
        file,
        endOffset,
        file.digestOf(file.countTo(endOffset)),
        isWhole -> {
          finishing.remove(segment);
          if (isWhole) {
            history.trace.finished(id, segment, endOffset);
          }
        });
  }

  public void crash(boolean losesPower) {
    if (!isUp) {
      return;
    }
    world.count(losesPower ? ClusterFault.POWER_LOST : ClusterFault.PROCESS_KILLED);
    if (!isServing()) {
      world.count(ClusterFault.CRASH_DURING_START);
    }
    world.tell(() -> this + (losesPower ? ": loses power" : ": is killed"));
    down();
    if (losesPower) {
      store.losePower();
    } else {
      store.kill();
    }
    world.soon(60 * World.MILLISECOND, this::start);
  }

  /// It is off for a while.
  public void keepDown(long nanos) {
    downUntilNanos = world.nowNanos() + nanos;
    crash(true);
  }

  /// Loses power, and stays down until [#start] is called. Its peers get no [#crashSignal].
  public void powerOff() {
    down();
    store.losePower();
  }

  private void down() {
    life++;
    isUp = false;
    pausedUntilNanos = 0;
    appliedAtCrash = applied;
    replicas.clear();
    writing.clear();
    finishing.clear();
    seals = null;
    router = null;
    compactor = null;
    repairs = null;
    livenessView = new SimulatedDetectors(this, nodes, network);
    sessions.clear();
    todo.clear();
    isMetadataAnswering = true;
    long ended = life;
    for (SimulatedHost other : nodes) {
      if (other != this && other.isUp) {
        world.soon(20 * World.MILLISECOND, other.inThisLife(() -> other.sessionLost(id, ended)));
      }
    }
  }

  /// The disk is replaced while the node is down.
  public void wipe() {
    world.count(ClusterFault.STORE_WIPED);
    world.tell(() -> this + ": gets an empty disk");
    if (isUp) {
      down();
      world.soon(60 * World.MILLISECOND, this::start);
    }
    store.wipe();
  }

  public void pause(long nanos) {
    if (isUp && !isPaused()) {
      world.count(ClusterFault.PROCESS_PAUSED);
      world.tell(() -> this + ": is stopped for " + nanos / World.MILLISECOND + " ms");
      pausedUntilNanos = world.nowNanos() + nanos;
    }
  }

  public void resume() {
    pausedUntilNanos = 0;
  }

  // ---- network

  public void connect(SimulatedHost other) {
    long delay = 10 * World.MILLISECOND;
    world.soon(delay, inThisLife(() -> session(other.id, true)));
    world.soon(delay, other.inThisLife(() -> other.session(id, true)));
  }

  /// The word of the end may come after that of the next session.
  private void sessionLost(int peer, long itsLife) {
    if (sessions.getOrDefault(peer, itsLife) <= itsLife) {
      session(peer, false);
    }
  }

  public void session(int peer, boolean isOpen) {
    if (isOpen && !(isServing() && nodes.get(peer - 1).isServing())) {
      return;
    }
    if (isOpen) {
      sessions.put(peer, nodes.get(peer - 1).life);
    } else {
      sessions.remove(peer);
    }
    for (WriterShell writer : List.copyOf(writing.writers.values())) {
      writer.session(peer, isOpen);
    }
  }

  /// The process of a peer seems to have ended.
  public void crashSignal(SimulatedHost peer) {
    session(peer.id, false);
    livenessView.drop(peer.nodeId(), seals()::step);
    seals().step(new SealEvent.CrashSignal(livenessView.heard()));
    if (quorum != null) {
      quorum.crashSignal(peer.nodeId());
    }
  }

  /// The transport has found that batches do not pass between this node and a peer.
  void stalled(SimulatedHost peer, boolean isOutbound) {
    livenessView.stalls().stalled(peer.nodeId(), isOutbound, world.nowNanos());
    session(peer.id, false);
    livenessView.drop(peer.nodeId(), seals()::step);
  }

  public void send(int to, ReplicationMessage message, Payload payload) {
    network.send(id, to, message, payload);
  }

  public void receive(int from, ReplicationMessage message, Payload payload) {
    if (isServing()) {
      inThisLife(() -> messages.dispatch(from, message, payload)).run();
    }
  }

  void onReplica(SegmentId segment, ReplicaEvent event) {
    ReplicaShell copy = replicas.get(segment);
    if (copy != null) {
      copy.step(event);
      forgetIfDone(copy);
    }
  }

  // ---- disk

  @Override
  public void onDurable(SegmentId segment, long endOffset) {
    inThisLife(
            () -> {
              ReplicaShell replica = replicas.get(segment);
              // A replica that starts after the seal does not follow its writer's last writes.
              if (replica != null
                  && (!writing.begun.contains(segment)
                      || endOffset <= replica.core.acceptedEnd())) {
                onReplica(segment, new ReplicaEvent.Durable(endOffset));
              }
              WriterShell writer = writing.writerOf(segment);
              if (writer != null && writer.isLive()) {
                writer.durable(endOffset);
              }
              RepairShell repair = repairOf(segment);
              if (repair != null) {
                repair.step(new RepairEvent.Durable(endOffset));
              }
            })
        .run();
  }

  @Override
  public void onTable(SegmentId segment) {
    inThisLife(
            () -> {
              onReplica(segment, new ReplicaEvent.Prepared());
              RepairShell repair = repairOf(segment);
              if (repair != null) {
                repair.step(new RepairEvent.Prepared());
              }
            })
        .run();
  }

  @Override
  public void onFence(SegmentId segment, long attempt) {
    inThisLife(() -> onReplica(segment, new ReplicaEvent.FencePersisted(attempt))).run();
  }

  @Override
  public void onFailed() {
    if (bug == ClusterBug.OFFSET_REASSIGNED_AFTER_FAILURE && writing.goOnAfterFailure()) {
      return;
    }
    inThisLife(
            () -> {
              writing
                  .writers
                  .values()
                  .forEach(writer -> writer.step(new WriterEvent.StoreFailed()));
              replicas.values().forEach(copy -> copy.step(new ReplicaEvent.StoreFailed()));
            })
        .run();
    world.soon(5 * World.MILLISECOND, inThisLife(() -> crash(true)));
  }

  public static SegmentRecord changed(SegmentRecord segment, SegmentId id, long baseOffset) {
    return new SegmentRecord(
        id,
        segment.epoch(),
        baseOffset,
        segment.writer(),
        segment.replicas(),
        segment.ackQuorum(),
        new SegmentState.Open());
  }

  // ---- metadata

  void applyTo(int index) {
    while (applied < index) {
      MetadataState before = metadata();
      applied++;
      if (seals != null) {
        seals.step(new SealEvent.Applied(metadata(), List.of(log.eventAt(applied))));
        repairs().applied(log.eventAt(applied));
      }
      for (PartitionChange change : log.changesAt(applied)) {
        apply(change.id(), change.before(), change.after());
      }
      if (router != null) {
        router.applied(before, metadata(), log.eventAt(applied));
      }
      if (compactor != null) {
        compactor.applied();
      }
      startup.applied(metadata());
    }
  }

  private void apply(PartitionId pid, @Nullable PartitionRecord old, PartitionRecord now) {
    history.trace.applied(id, pid, now.last().id());
    if (!isServing()) {
      return;
    }
    WriterShell writer = writing.writers.get(pid);
    if (writer != null && writer.isLive()) {
      writer.chainChanged(now);
    }
    if (old != null) {
      for (SegmentRecord segment : old.chain()) {
        if (now.indexOf(segment.id()) < 0) {
          gone(segment.id());
        }
      }
    }
    for (SegmentRecord segment : now.chain()) {
      int before = old == null ? -1 : old.indexOf(segment.id());
      if (old == null || before < 0 || !old.chain().get(before).equals(segment)) {
        applySegment(pid, segment);
      }
    }
  }

  private void gone(SegmentId segment) {
    RepairShell repair = repairOf(segment);
    if (repair != null && repair.isPull()) {
      repair.step(new RepairEvent.Gone());
    }
  }

  private void applySegment(PartitionId pid, SegmentRecord segment) {
    if (segment.state() instanceof SegmentState.Open && segment.replicas().contains(replica())) {
      writing.applyOpen(pid, segment);
    }
  }

  // ---- replicas

  public void forgetIfDone(ReplicaShell copy) {
    if (copy.core.isDone()) {
      replicas.remove(copy.segment.id(), copy);
    }
  }

  // ---- reading

  // ---- planning

  /// Whether the metadata does not answer, and the writers here know it.
  public boolean isMetadataAway() {
    return log.isAway() && !isMetadataAnswering;
  }

  private void tick() {
    boolean isProduction = hasProductionSettings();
    world.after(isProduction ? PRODUCTION_TICK_NANOS : TICK_NANOS, inThisLife(this::tick));
    ticks++;
    long now = world.nowNanos();
    isMetadataAnswering = !log.isAway();
    boolean isPlanDue =
        ticks % (isProduction ? PRODUCTION_TICKS_PER_SECOND : PLAN_EVERY_TICKS) == 0;
    if (isPlanDue || !isProduction) {
      List.copyOf(writing.writers.values()).forEach(writer -> writer.tick(now));
    }
    if (seals != null) {
      if (isPlanDue || isProduction) {
        livenessView.check(seals::step);
      }
      if (isPlanDue) {
        repairs().tick();
      }
      seals.step(new SealEvent.Tick(world.below(Integer.MAX_VALUE), livenessView.heard()));
    }
    if (compactor != null) {
      compactor.tick();
    }
    if (isPlanDue && bug == ClusterBug.ORPHANS_CLEANED_BY_OLDER_METADATA) {
      bugs.cleanOrphans();
    }
  }
}
