package io.floe.simulation.cluster;

import io.floe.consensus.metadata.core.Decision;
import io.floe.consensus.metadata.core.MetadataCommand;
import io.floe.consensus.node.SealEvent;
import io.floe.consensus.replication.core.AppendRefusal;
import io.floe.consensus.replication.core.FollowerEvent;
import io.floe.consensus.replication.core.ProducerState;
import io.floe.consensus.replication.core.StartupRecovery;
import io.floe.consensus.replication.core.TransactionGateRules;
import io.floe.consensus.replication.core.WriterCore;
import io.floe.consensus.replication.core.WriterEvent;
import io.floe.consensus.replication.core.WriterSettings;
import io.floe.consensus.replication.core.WriterState;
import io.floe.consensus.replication.core.repair.RepairEvent;
import io.floe.consensus.replication.core.repair.SourcePacer;
import io.floe.consensus.replication.core.replica.ReplicaEvent;
import io.floe.consensus.replication.core.replica.ReplicaStart;
import io.floe.consensus.replication.message.ReplicationMessage;
import io.floe.consensus.replication.message.ReplicationMessage.Fetched;
import io.floe.consensus.replication.message.SegmentDescription;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.ProcessIncarnation;
import io.floe.model.SegmentId;
import io.floe.model.batch.BatchInfo;
import io.floe.model.metadata.ForcedGap;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.ReplicaId;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.SegmentState;
import io.floe.model.metadata.StoredProducers;
import io.floe.model.metadata.TopicRecord;
import io.floe.model.metadata.WriterId;
import io.floe.model.transaction.TransactionError;
import io.floe.simulation.World;
import io.floe.simulation.cluster.ClusterNetwork.Payload;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A simulated machine: a disk that outlives its processes, and a process with a shell for each
/// core. It delivers messages, disk events and metadata entries to those shells.
final class SimulatedHost implements ClusterStore.Listener {
  private static final long TICK_NANOS = 8 * World.MILLISECOND;
  private static final int PLAN_EVERY_TICKS = 4;
  private static final long LAG_NANOS_MAX = 4 * World.MILLISECOND;
  private static final long TABLE_TIMEOUT_NANOS = 20 * World.MILLISECOND;

  /// Number of the requests for the producer table at the end of a sealed segment. Any other one is
  /// for that at the base.
  private static final long TABLE_AT_END = 2;

  /// Small, so that every bound is reached.
  private static final WriterSettings SETTINGS =
      new WriterSettings(
          8,
          3_000,
          4,
          1_000,
          15 * World.MILLISECOND,
          20 * World.MILLISECOND,
          200 * World.MILLISECOND,
          30 * World.MILLISECOND);

  final World<ClusterFault> world;
  final ClusterHistory history;
  final @Nullable String rack;
  final PlantedBugs bugs;
  final @Nullable ClusterBug bug;
  WriterBug writerBug = WriterBug.NONE;
  CompactionBug compactionBug = CompactionBug.NONE;

  /// Null in a run without transactions.
  @Nullable ClusterTransactions transactions;

  /// Null in a run without compaction.
  @Nullable ClusterCompaction compaction;

  private final int id;
  private final List<SimulatedHost> nodes;
  private final ClusterNetwork network;
  private final MetadataLog log;
  private final ClusterStore store;

  /// Nobody starts it before.
  private long downUntilNanos;

  /// It hears nothing of the metadata before.
  private long uninformedUntilNanos;

  // Of a life.
  private long life;
  private boolean isUp;
  private long pausedUntilNanos;
  private long process;
  private int applied;
  private int appliedAtCrash;
  private long ticks;
  private SimulatedDetectors livenessView;
  private StartupShell startup;

  /// Null until the node serves.
  private @Nullable SealShell seals;

  private @Nullable RouterShell router;
  private @Nullable SchedulerShell repairs;
  private @Nullable CompactorShell compactor;

  /// Replicas whose footers startup recovery is writing.
  private final TreeSet<SegmentId> finishing = new TreeSet<>();

  private boolean isMetadataAnswering = true;
  private final Map<SegmentId, ReplicaShell> replicas = new TreeMap<>();
  private final Map<PartitionId, WriterShell> writers = new TreeMap<>();
  private final TreeSet<SegmentId> begun = new TreeSet<>();

  /// Peers, with their lives.
  private final Map<Integer, Long> sessions = new TreeMap<>();

  /// Partitions to write as soon as the producer table at the end of a segment is here.
  private final Map<SegmentId, PartitionId> awaitedTables = new TreeMap<>();

  private final ArrayDeque<Runnable> todo = new ArrayDeque<>();
  private boolean isRunning;

  /// What a producer asks for.
  record Request(
      long content, BatchInfo batch, long connection, AppendRole role, Consumer<Answer> onAnswer) {}

  /// What it hears.
  sealed interface Answer {
    record Acked(long baseOffset) implements Answer {}

    record Refused(AppendRefusal reason) implements Answer {}

    record NotVerified(TransactionError error) implements Answer {}

    record Unknown() implements Answer {}
  }

  /// What a consumer hears.
  sealed interface ReadAnswer {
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

  SimulatedHost(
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
  }

  // ---- who

  NodeId nodeId() {
    return new NodeId(id);
  }

  ReplicaId replica() {
    return new ReplicaId(nodeId(), store.incarnation());
  }

  WriterId writerId() {
    return new WriterId(nodeId(), new ProcessIncarnation(process));
  }

  long process() {
    return process;
  }

  ClusterStore store() {
    return store;
  }

  SimulatedDetectors livenessView() {
    return livenessView;
  }

  SealShell seals() {
    return Objects.requireNonNull(seals);
  }

  @Nullable CompactorShell compactor() {
    return compactor;
  }

  boolean isServing() {
    return seals != null;
  }

  boolean isFinishing(SegmentId segment) {
    WriterShell writer = writerOf(segment);
    return finishing.contains(segment) || (writer != null && writer.isLive());
  }

  int replicationFactor(PartitionId partition) {
    return Objects.requireNonNull(metadata().topic(partition.topic())).replicationFactor();
  }

  SchedulerShell repairs() {
    return Objects.requireNonNull(repairs);
  }

  private @Nullable RepairShell repairOf(SegmentId segment) {
    return repairs == null ? null : repairs.get(segment);
  }

  boolean isUp() {
    return isUp;
  }

  boolean isPaused() {
    return world.nowNanos() < pausedUntilNanos;
  }

  long life() {
    return life;
  }

  int appliedIndex() {
    return applied;
  }

  MetadataState metadata() {
    return log.at(applied);
  }

  @Nullable ReplicaShell replicaShell(SegmentId segment) {
    return replicas.get(segment);
  }

  /// Who speaks for a copy from now on is up to the caller.
  @Nullable ReplicaShell takeReplica(SegmentId segment) {
    return replicas.remove(segment);
  }

  @Nullable WriterShell writer(PartitionId partition) {
    return writers.get(partition);
  }

  boolean isQuiet() {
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
  String state() {
    StringBuilder state = new StringBuilder(toString());
    state.append(isUp ? " up, applied " : " down, applied ").append(applied);
    writers.values().forEach(writer -> state.append("\n  ").append(writer));
    replicas.values().forEach(copy -> state.append("\n  ").append(copy.core));
    if (seals != null) {
      seals.core.sealers().forEach(sealer -> state.append("\n  ").append(sealer));
      repairs().all().forEach(repair -> state.append("\n  ").append(repair.core));
    }
    return state.toString();
  }

  // ---- running

  /// Runs something and all that follows from it here, one after the other.
  void run(Runnable action) {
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
  void later(Runnable action) {
    todo.add(action);
  }

  /// Runs in this life of the process only, and not while it is paused.
  Runnable inThisLife(Runnable action) {
    return inLife(life, action);
  }

  private Runnable inLife(long itsLife, Runnable action) {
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

  void start() {
    if (isUp) {
      return;
    }
    if (world.nowNanos() < downUntilNanos && !world.isCalm()) {
      world.after(downUntilNanos - world.nowNanos(), this::start);
      return;
    }
    life++;
    isUp = true;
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
  void writerEnded(SegmentDescription segment, String reason) {
    seals().writerEnded(segment, reason);
    Objects.requireNonNull(router).core.writerEnded(segment.partition(), segment.id());
  }

  /// Writes the footer of a segment that a local writer or startup recovery has sealed.
  void finish(SegmentId segment, long endOffset) {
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

  void crash(boolean losesPower) {
    if (!isUp) {
      return;
    }
    world.count(losesPower ? ClusterFault.POWER_LOST : ClusterFault.PROCESS_KILLED);
    world.tell(() -> this + (losesPower ? ": loses power" : ": is killed"));
    down();
    if (losesPower) {
      store.losePower();
    } else {
      store.kill();
    }
    world.soon(60 * World.MILLISECOND, this::start);
  }

  /// It hears nothing of the metadata group for a while, which hears it.
  void keepUninformed(long nanos) {
    uninformedUntilNanos = world.nowNanos() + nanos;
  }

  private boolean isUninformed() {
    return world.nowNanos() < uninformedUntilNanos && !world.isCalm();
  }

  /// It is off for a while.
  void keepDown(long nanos) {
    downUntilNanos = world.nowNanos() + nanos;
    crash(true);
  }

  private void down() {
    life++;
    isUp = false;
    pausedUntilNanos = 0;
    appliedAtCrash = applied;
    replicas.clear();
    writers.clear();
    finishing.clear();
    seals = null;
    router = null;
    compactor = null;
    repairs = null;
    livenessView = new SimulatedDetectors(this, nodes, network);
    begun.clear();
    sessions.clear();
    awaitedTables.clear();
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
  void wipe() {
    world.count(ClusterFault.STORE_WIPED);
    world.tell(() -> this + ": gets an empty disk");
    if (isUp) {
      down();
      world.soon(60 * World.MILLISECOND, this::start);
    }
    store.wipe();
  }

  void pause(long nanos) {
    if (isUp && !isPaused()) {
      world.count(ClusterFault.PROCESS_PAUSED);
      world.tell(() -> this + ": is stopped for " + nanos / World.MILLISECOND + " ms");
      pausedUntilNanos = world.nowNanos() + nanos;
    }
  }

  void resume() {
    pausedUntilNanos = 0;
  }

  // ---- network

  void connect(SimulatedHost other) {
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

  void session(int peer, boolean isOpen) {
    if (isOpen && !(isServing() && nodes.get(peer - 1).isServing())) {
      return;
    }
    if (isOpen) {
      sessions.put(peer, nodes.get(peer - 1).life);
    } else {
      sessions.remove(peer);
    }
    for (WriterShell writer : List.copyOf(writers.values())) {
      writer.session(peer, isOpen);
    }
  }

  void send(int to, ReplicationMessage message, Payload payload) {
    network.send(id, to, message, payload);
  }

  void receive(int from, ReplicationMessage message, Payload payload) {
    if (isServing()) {
      inThisLife(() -> dispatch(from, message, payload)).run();
    }
  }

  private void dispatch(int from, ReplicationMessage message, Payload payload) {
    NodeId peer = new NodeId(from);
    switch (message) {
      case ReplicationMessage.Append _,
          ReplicationMessage.AskStatus _,
          ReplicationMessage.LeadershipCheck _,
          ReplicationMessage.Fence _,
          ReplicationMessage.Recover _ ->
          Objects.requireNonNull(router)
              .receive(peer, (ReplicationMessage.OfSegment) message, payload);
      case ReplicationMessage.HighWatermarks m ->
          m.segments()
              .forEach(
                  each ->
                      onReplica(
                          each.segment(),
                          new ReplicaEvent.HighWatermarkReceived(each.highWatermark())));
      case ReplicationMessage.Acks m -> {
        for (ReplicationMessage.DurableEnd each : m.segments()) {
          toSender(
              from, each.segment(), new FollowerEvent.Acked(m.store(), m.life(), each.endOffset()));
        }
      }
      case ReplicationMessage.Nack m -> toSender(from, m.segment(), new FollowerEvent.Nacked(m));
      case ReplicationMessage.Fenced m ->
          toSender(from, m.segment(), new FollowerEvent.FencedTold(m));
      case ReplicationMessage.Status m ->
          toSender(from, m.segment(), new FollowerEvent.StatusTold(m));
      case ReplicationMessage.LeadershipReply m -> {
        WriterShell writer = writerOf(m.segment());
        if (writer != null && writer.isLive()) {
          writer.leadershipAnswered(from, m);
        }
      }
      case ReplicationMessage.FenceReport _,
          ReplicationMessage.FenceRefused _,
          ReplicationMessage.Recovered _,
          ReplicationMessage.RecoverFailed _ ->
          seals().step(new SealEvent.FromPeer(peer, (ReplicationMessage.OfSegment) message));
      case ReplicationMessage.Fetch m -> serve(from, m);
      case ReplicationMessage.Fetched m -> fetched(m, payload.batches());
      case ReplicationMessage.FetchRefused m -> {
        RepairShell repair = repairOf(m.segment());
        if (repair != null) {
          repair.refused(m);
        } else {
          onReplica(m.segment(), new ReplicaEvent.FetchFailed(m.requestId()));
        }
      }
      case ReplicationMessage.AskSummary _, ReplicationMessage.Summary _ -> {
        // Nothing here keeps records by age or size.
      }
      case ReplicationMessage.FetchTable m -> {
        ReplicaFile file = store.file(m.segment());
        byte[] table =
            file == null ? null : m.requestId() == TABLE_AT_END ? file.tableAtEnd() : file.table;
        if (table != null) {
          send(
              from,
              new ReplicationMessage.FetchedTable(m.requestId(), m.segment(), 0, table.length),
              new Payload(List.of(), table));
        }
      }
      case ReplicationMessage.FetchedTable m -> {
        RepairShell repair = repairOf(m.segment());
        ReplicaShell copy = replicas.get(m.segment());
        byte[] table = Objects.requireNonNull(payload.table());
        if (m.requestId() == TABLE_AT_END) {
          tableArrived(m.segment(), ProducerState.decode(table));
        } else if (repair != null) {
          repair.table(table);
        } else if (copy != null) {
          copy.table(table);
        }
      }
    }
  }

  private void onReplica(SegmentId segment, ReplicaEvent event) {
    ReplicaShell copy = replicas.get(segment);
    if (copy != null) {
      copy.step(event);
      forgetIfDone(copy);
    }
  }

  private @Nullable WriterShell writerOf(SegmentId segment) {
    for (WriterShell writer : writers.values()) {
      if (writer.segment.id().equals(segment)) {
        return writer;
      }
    }
    return null;
  }

  private void toSender(int from, SegmentId segment, FollowerEvent event) {
    WriterShell writer = writerOf(segment);
    if (writer != null) {
      writer.follower(from, event);
    }
  }

  private void serve(int from, ReplicationMessage.Fetch fetch) {
    ReplicaFile file = store.file(fetch.segment());
    if (file == null) {
      refuse(from, fetch, ReplicationMessage.FetchRefused.Reason.NO_COPY);
      return;
    }
    SourcePacer pacer = repairs().sourcePacer;
    int maxBytes =
        Math.min(
            fetch.maxBytes(), pacer.allowedBytes(metadata(), fetch.segment(), world.nowNanos()));
    if (maxBytes == 0) {
      refuse(from, fetch, ReplicationMessage.FetchRefused.Reason.BUSY);
      return;
    }
    int first = file.countTo(fetch.fromOffset());
    List<StoredBatch> batches = new ArrayList<>();
    int bytes = 0;
    for (StoredBatch batch : file.batches.subList(Math.min(first, file.synced), file.synced)) {
      if (batch.endOffset() > fetch.toOffset()
          || file.bad.contains(batch.baseOffset())
          || (!batches.isEmpty() && bytes + batch.info().sizeBytes() > maxBytes)) {
        break;
      }
      batches.add(batch);
      bytes += batch.info().sizeBytes();
    }
    if (batches.isEmpty() || file.endOf(first) != fetch.fromOffset()) {
      refuse(from, fetch, ReplicationMessage.FetchRefused.Reason.BEYOND_END);
      return;
    }
    pacer.sent(metadata(), fetch.segment(), bytes, world.nowNanos());
    send(
        from,
        new Fetched(
            fetch.requestId(),
            fetch.segment(),
            fetch.fromOffset(),
            batches.getLast().endOffset(),
            0,
            file.digestOf(first + batches.size())),
        new Payload(batches, null));
  }

  private void refuse(
      int to, ReplicationMessage.Fetch fetch, ReplicationMessage.FetchRefused.Reason reason) {
    send(
        to,
        new ReplicationMessage.FetchRefused(fetch.requestId(), fetch.segment(), reason, 0),
        Payload.NONE);
  }

  private void fetched(Fetched fetched, List<StoredBatch> batches) {
    RepairShell repair = repairOf(fetched.segment());
    ReplicaShell copy = replicas.get(fetched.segment());
    if (repair != null) {
      repair.fetched(fetched, batches);
    } else if (copy != null) {
      copy.fetched(fetched, batches);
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
                  && (!begun.contains(segment) || endOffset <= replica.core.acceptedEnd())) {
                onReplica(segment, new ReplicaEvent.Durable(endOffset));
              }
              WriterShell writer = writerOf(segment);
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
    if (bug == ClusterBug.OFFSET_REASSIGNED_AFTER_FAILURE && goOnAfterFailure()) {
      return;
    }
    inThisLife(
            () -> {
              writers.values().forEach(writer -> writer.step(new WriterEvent.StoreFailed()));
              replicas.values().forEach(copy -> copy.step(new ReplicaEvent.StoreFailed()));
            })
        .run();
    world.soon(5 * World.MILLISECOND, inThisLife(() -> crash(true)));
  }

  /// Not before the producer table is synced: the store drops it, and nobody can go on.
  private boolean goOnAfterFailure() {
    for (WriterShell writer : writers.values()) {
      ReplicaFile file = store.file(writer.segment.id());
      if (writer.isLive()
          && file != null
          && file.isTableSynced
          && file.batches.size() > file.synced) {
        store.kill();
        file.cut(file.synced);
        writer.resume(
            resumed(writer.record, file.endOffset(), file.tableAt(file.endOffset()).encode()));
        replicas.remove(writer.segment.id());
        return true;
      }
    }
    return false;
  }

  /// What no writer must do: go on with a segment.
  WriterCore resumed(SegmentRecord segment, long endOffset, byte[] table) {
    return new WriterCore(
        changed(segment, segment.id(), endOffset),
        ProducerState.decode(table),
        SETTINGS,
        this::trace);
  }

  static SegmentRecord changed(SegmentRecord segment, SegmentId id, long baseOffset) {
    return new SegmentRecord(
        id,
        segment.epoch(),
        baseOffset,
        segment.writer(),
        segment.replicas(),
        segment.ackQuorum(),
        new SegmentState.Open());
  }

  private void trace(
      SegmentId segment, Object action, WriterState from, WriterState to, String reason) {
    world.tell(
        () ->
            this
                + ": writer of "
                + segment
                + " "
                + from
                + " → "
                + to
                + " by "
                + action
                + ", "
                + reason);
  }

  // ---- metadata

  void submit(MetadataCommand command, Consumer<@Nullable Decision> onOutcome) {
    submit(log.once(command), onOutcome);
  }

  private void submit(Supplier<Decision> entry, Consumer<@Nullable Decision> onOutcome) {
    long begunIn = life;
    log.submit(
        entry,
        decision ->
            inLife(begunIn, () -> onOutcome.accept(isUninformed() ? null : decision)).run());
  }

  void propose(MetadataCommand command, Consumer<@Nullable Decision> onOutcome) {
    propose(log.once(command), onOutcome);
  }

  /// Proposes an entry. As on a real node, the entry is applied here before the answer arrives.
  void propose(Supplier<Decision> entry, Consumer<@Nullable Decision> onOutcome) {
    submit(
        entry,
        decision -> {
          if (decision != null) {
            applyTo(log.newestIndex());
          }
          onOutcome.accept(decision);
        });
  }

  /// Applies all that is committed now, then runs.
  void readMetadata(Runnable then) {
    readMetadata(then, () -> {});
  }

  void readMetadata(Runnable then, Runnable otherwise) {
    long begunIn = life;
    log.read(
        index ->
            inLife(
                    begunIn,
                    () -> {
                      if (index == null || isUninformed()) {
                        otherwise.run();
                      } else {
                        applyTo(index);
                        then.run();
                      }
                    })
                .run());
  }

  /// An entry was committed; this node hears of it a little later.
  void metadataCommitted() {
    if (!isUp) {
      return;
    }
    int index = log.newestIndex();
    if (isUninformed()) {
      world.after(uninformedUntilNanos - world.nowNanos(), inThisLife(() -> applyTo(index)));
      return;
    }
    boolean isLagging = world.strikes(40);
    if (isLagging) {
      world.count(ClusterFault.METADATA_LAG);
    }
    world.soon(isLagging ? 60 * LAG_NANOS_MAX : LAG_NANOS_MAX, inThisLife(() -> applyTo(index)));
  }

  private void applyTo(int index) {
    while (applied < index) {
      MetadataState before = metadata();
      applied++;
      if (seals != null) {
        seals.step(new SealEvent.Applied(metadata(), List.of(log.eventAt(applied))));
        repairs().applied(log.eventAt(applied));
      }
      apply(before, metadata());
      if (router != null) {
        router.applied(before, metadata(), log.eventAt(applied));
      }
      if (compactor != null) {
        compactor.applied();
      }
      startup.applied(metadata());
    }
  }

  private void apply(MetadataState before, MetadataState after) {
    for (TopicRecord topic : after.topics()) {
      for (PartitionRecord partition : topic.partitions()) {
        PartitionId pid = new PartitionId(topic.id(), partition.index());
        PartitionRecord old = before.partition(pid);
        if (old == null || !old.chain().equals(partition.chain())) {
          apply(pid, old, partition);
        }
      }
    }
  }

  private void apply(PartitionId pid, @Nullable PartitionRecord old, PartitionRecord now) {
    history.trace.applied(id, pid, now.last().id());
    if (!isServing()) {
      return;
    }
    WriterShell writer = writers.get(pid);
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
      applyOpen(pid, segment);
    }
  }

  private void applyOpen(PartitionId pid, SegmentRecord segment) {
    if (segment.writer().equals(writerId())) {
      if (begun.add(segment.id())) {
        beginWriting(pid, segment);
      }
    } else if (bug == ClusterBug.SEGMENT_RESUMED_AFTER_RESTART
        && segment.writer().node().equals(nodeId())
        && begun.add(segment.id())) {
      resumeWriting(pid, segment, SegmentDescription.of(pid, segment));
    }
  }

  private void resumeWriting(
      PartitionId pid, SegmentRecord segment, SegmentDescription description) {
    ReplicaFile file = store.create(description);
    if (file.table != null) {
      WriterCore core = resumed(segment, file.endOffset(), file.tableAt(file.endOffset()).encode());
      replicas.remove(segment.id());
      writers.put(pid, new WriterShell(this, pid, segment, core));
    }
  }

  // ---- replicas

  void forgetIfDone(ReplicaShell copy) {
    if (copy.core.isDone()) {
      replicas.remove(copy.segment.id(), copy);
    }
  }

  void stopWriter(SegmentId segment) {
    WriterShell writer = writerOf(segment);
    if (writer != null && writer.isLive()) {
      writer.step(new WriterEvent.Fenced());
    }
  }

  /// The table at a segment's base, if a copy on this node holds what is below it.
  byte @Nullable [] localTable(SegmentDescription segment) {
    PartitionRecord partition = metadata().partition(segment.partition());
    if (partition == null) {
      return null;
    }
    if (segment.baseOffset() == 0) {
      return new ProducerState().encode();
    }
    long startOffset = history.startOffset(segment.partition());
    if (segment.baseOffset() < startOffset) {
      return null; // A recovery may have lost what came before, so only a replica has the table.
    }
    boolean isFirst = partition.chain().get(0).id().equals(segment.id());
    StoredProducers atStart = partition.producersAtStart();
    if (atStart != null && isFirst) {
      return atStart.bytes();
    }
    if (isFirst
        && (partition.afterGaps(0) == segment.baseOffset()
            || startOffset == segment.baseOffset())) {
      return passedOver(new ProducerState(), segment.baseOffset()); // All before it was given up.
    }
    for (SegmentRecord before : partition.chain()) {
      if (before.state() instanceof SegmentState.Sealed sealed
          && partition.afterGaps(sealed.endOffset()) == segment.baseOffset()) {
        ReplicaFile file = store.file(before.id());
        boolean isWhole =
            file != null
                && file.table != null
                && file.bad.isEmpty()
                && file.digestOf(file.countTo(sealed.endOffset())) == sealed.digest();
        return isWhole
            ? passedOver(
                bugs.tableAt(Objects.requireNonNull(file), sealed.endOffset()),
                segment.baseOffset())
            : null;
      }
    }
    return null;
  }

  private static byte[] passedOver(ProducerState table, long toOffset) {
    table.passOver(toOffset);
    table.beginSegment();
    return table.encode();
  }

  // ---- writing

  void beginWriting(PartitionId pid, SegmentRecord segment) {
    WriterShell before = writers.get(pid);
    if (before != null && before.isLive()) {
      before.whenEnded(() -> isToBeWritten(pid, segment), () -> beginWriting(pid, segment));
      return;
    }
    if (before != null
        && before.core.state() == WriterState.SEALED
        && before.core.endOffset() == segment.baseOffset()
        && before.record.writer().equals(segment.writer())
        && before.record.epoch() == segment.epoch()) {
      WriterCore successor = before.core.successor(segment);
      write(pid, segment, successor, successor.encodeProducers());
      return;
    }
    byte[] table = localTable(SegmentDescription.of(pid, segment));
    if (table == null) {
      fetchTable(pid, segment);
    } else {
      writeAfter(pid, segment, table);
    }
  }

  /// Asks those who have all of the segment before, one after the other, until one answers.
  private void fetchTable(PartitionId pid, SegmentRecord segment) {
    PartitionRecord partition = metadata().partition(pid);
    int index = partition == null ? -1 : partition.indexOf(segment.id());
    if (partition == null
        || index < 1
        || !(partition.chain().get(index - 1).state() instanceof SegmentState.Sealed sealed)) {
      return;
    }
    SegmentId before = partition.chain().get(index - 1).id();
    awaitedTables.put(before, pid);
    world.count(ClusterFault.TABLE_FETCHED);
    send(
        sealed.replicas().get(world.below(sealed.replicas().size())).node().value(),
        new ReplicationMessage.FetchTable(TABLE_AT_END, before),
        Payload.NONE);
    world.after(
        TABLE_TIMEOUT_NANOS,
        inThisLife(
            () -> {
              // A later segment may wait for the same table by now.
              PartitionRecord now = metadata().partition(pid);
              if (awaitedTables.remove(before, pid)
                  && now != null
                  && isToBeWritten(pid, now.last())) {
                beginWriting(pid, now.last());
              }
            }));
  }

  private void tableArrived(SegmentId before, ProducerState table) {
    PartitionId pid = awaitedTables.remove(before);
    PartitionRecord partition = pid == null ? null : metadata().partition(pid);
    // The answer may be for an earlier segment than the one that is open by now.
    if (pid != null
        && partition != null
        && partition.afterGaps(table.endOffset()) == partition.last().baseOffset()
        && isToBeWritten(pid, partition.last())) {
      writeAfter(pid, partition.last(), passedOver(table, partition.last().baseOffset()));
    }
  }

  /// Whether a segment still waits for its writer here.
  private boolean isToBeWritten(PartitionId pid, SegmentRecord segment) {
    PartitionRecord partition = metadata().partition(pid);
    return partition != null
        && partition.last().equals(segment)
        && segment.state() instanceof SegmentState.Open
        && segment.writer().equals(writerId())
        && writerOf(segment.id()) == null;
  }

  private void writeAfter(PartitionId pid, SegmentRecord segment, byte[] tableAtBase) {
    byte[] table = bugs.asBug(tableAtBase, segment.baseOffset());
    ProducerState decoded = ProducerState.decode(table);
    TransactionGateRules rules =
        transactions == null ? TransactionGateRules.SAFE : transactions.rules.gate();
    WriterCore core = new WriterCore(segment, decoded, SETTINGS, this::trace, rules);
    write(pid, segment, core, table);
  }

  private void write(PartitionId pid, SegmentRecord segment, WriterCore core, byte[] table) {
    SegmentDescription description = SegmentDescription.of(pid, segment);
    WriterShell before = writers.get(pid);
    world.tell(() -> this + ": writes " + segment);
    history.trace.writes(id, segment.id());
    history.tableLoaded(description, table);
    ReplicaFile file = store.create(description);
    store.putTable(file, table);
    boolean wasFenced = replicas.containsKey(segment.id());
    WriterShell writer = new WriterShell(this, pid, segment, core);
    writers.put(pid, writer);
    if (wasFenced) {
      writer.step(new WriterEvent.Fenced()); // The fence came before OPEN.
    }
    sessions.keySet().forEach(peer -> writer.session(peer, true));
    if (before != null) {
      List<Request> waiting = List.copyOf(before.handedOver);
      before.handedOver.clear();
      waiting.forEach(writer::request);
    }
  }

  /// Takes a batch to append.
  void append(PartitionId pid, Request request) {
    WriterShell writer = writers.get(pid);
    if (writer == null) {
      world.count(ClusterFault.APPEND_TO_NO_WRITER);
      request.onAnswer().accept(new Answer.Refused(AppendRefusal.NOT_WRITER));
      return;
    }
    writer.request(request);
    if (!writer.handedOver.isEmpty() && writers.get(pid) == writer) {
      // Sealed, and another node goes on.
      world.count(ClusterFault.APPEND_TO_NO_WRITER);
      List<Request> waiting = List.copyOf(writer.handedOver);
      writer.handedOver.clear();
      waiting.forEach(each -> each.onAnswer().accept(new Answer.Refused(AppendRefusal.NOT_WRITER)));
    }
  }

  /// A writer appends to what the metadata has opened, never to what it is about to open.
  void checkHeardOf(SegmentDescription segment) {
    ClusterHistory.check(
        segment.id().value() < log.newest().nextSegmentId(),
        "I2 OneWriter",
        "segment %s is written before it was opened",
        segment.id());
  }

  // ---- reading

  void read(PartitionId pid, long offset, Consumer<ReadAnswer> onAnswer) {
    PartitionRecord partition = metadata().partition(pid);
    if (partition == null || !isServing()) {
      onAnswer.accept(new ReadAnswer.NotHere());
      return;
    }
    if (offset < partition.logStartOffset()) {
      world.count(ClusterFault.READ_BELOW_THE_LOG_START);
      onAnswer.accept(new ReadAnswer.OutOfRange(partition.logStartOffset()));
      return;
    }
    for (ForcedGap gap : partition.gaps()) {
      if (gap.fromOffset() <= offset && offset < gap.toOffset()) {
        onAnswer.accept(new ReadAnswer.Gap(gap.toOffset()));
        return;
      }
    }
    SegmentRecord found = partition.chain().get(0);
    for (SegmentRecord segment : partition.chain()) {
      if (segment.baseOffset() <= offset) {
        found = segment;
      }
    }
    SegmentDescription description = SegmentDescription.of(pid, found);
    ReplicaFile file = store.file(found.id());
    ReplicaShell copy = replicas.get(found.id());
    WriterShell own = writerOf(found.id());
    long end = -1;
    if (found.state() instanceof SegmentState.Sealed sealed && file != null && file.isSealed()) {
      end = sealed.endOffset();
    } else if (copy != null) {
      end = copy.core.readableEnd();
    } else if (file != null && own != null) {
      end = Math.min(own.core.highWatermark(), file.syncedEnd());
    }
    if (file != null && offset < end) {
      serve(description, file, file.isSealed(), offset, end, onAnswer);
      return;
    }
    WriterShell writer = writers.get(pid);
    if (writer != null && writer.isLive() && writer.record.id().equals(partition.last().id())) {
      writer.askLeadership(
          highWatermark ->
              onAnswer.accept(
                  highWatermark < 0
                      ? new ReadAnswer.NotHere()
                      : offset > highWatermark
                          ? new ReadAnswer.OutOfRange(partition.logStartOffset())
                          : new ReadAnswer.Nothing()));
    } else {
      onAnswer.accept(end < 0 ? new ReadAnswer.NotHere() : new ReadAnswer.Nothing());
    }
  }

  private void serve(
      SegmentDescription segment,
      ReplicaFile file,
      boolean isSealed,
      long offset,
      long end,
      Consumer<ReadAnswer> onAnswer) {
    List<StoredBatch> batches = new ArrayList<>();
    for (StoredBatch batch : file.batches) {
      if (batch.endOffset() > offset && batch.endOffset() <= end && batches.size() < 4) {
        if (file.bad.contains(batch.baseOffset())) {
          world.count(ClusterFault.READ_OF_DAMAGED);
          break;
        }
        batches.add(batch);
      }
    }
    if (isSealed) {
      world.count(ClusterFault.READ_OF_SEALED);
    } else if (segment.writer().equals(writerId())) {
      world.count(ClusterFault.READ_FROM_WRITER);
    } else {
      world.count(ClusterFault.READ_FROM_FOLLOWER);
    }
    if (!isSealed && !batches.isEmpty() && !isRecoverable(segment)) {
      history.outcome(ClusterOutcome.READ_WITHOUT_A_RECOVERY_QUORUM);
    }
    batches.forEach(batch -> history.trace.served(id, segment.id(), batch.endOffset()));
    onAnswer.accept(
        batches.isEmpty() ? new ReadAnswer.NotHere() : new ReadAnswer.Batches(segment, batches));
  }

  /// Whether so many copies are up that a seal can find the end of a segment.
  boolean isRecoverable(SegmentDescription segment) {
    long up =
        segment.replicas().stream()
            .filter(
                replica -> {
                  SimulatedHost node = nodes.get(replica.node().value() - 1);
                  return node.isUp && node.replica().equals(replica);
                })
            .count();
    return up >= segment.replicas().size() - segment.ackQuorum() + 1;
  }

  // ---- planning

  /// Whether the metadata does not answer, and the writers here know it.
  boolean isMetadataAway() {
    return log.isAway() && !isMetadataAnswering;
  }

  private void tick() {
    world.after(TICK_NANOS, inThisLife(this::tick));
    ticks++;
    long now = world.nowNanos();
    isMetadataAnswering = !log.isAway();
    List.copyOf(writers.values()).forEach(writer -> writer.tick(now));
    boolean isPlanDue = ticks % PLAN_EVERY_TICKS == 0;
    if (seals != null) {
      if (isPlanDue) {
        livenessView.check(seals::step);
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
