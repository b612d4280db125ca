package io.floe.simulation.cluster.writer;

import io.floe.consensus.placement.LivenessView;
import io.floe.consensus.replication.core.AppendRefusal;
import io.floe.consensus.replication.core.FollowerEvent;
import io.floe.consensus.replication.core.FollowerSettings;
import io.floe.consensus.replication.core.WriterCore;
import io.floe.consensus.replication.core.WriterEffects;
import io.floe.consensus.replication.core.WriterEvent;
import io.floe.consensus.replication.core.WriterState;
import io.floe.consensus.replication.core.lifecycle.AppendQueue;
import io.floe.consensus.replication.core.lifecycle.DiskStallDetector;
import io.floe.consensus.replication.core.lifecycle.PartitionSettings;
import io.floe.consensus.replication.core.lifecycle.ReplicaExchange;
import io.floe.consensus.replication.core.lifecycle.RollCoordinator;
import io.floe.consensus.replication.core.lifecycle.RollLimits;
import io.floe.consensus.replication.core.lifecycle.RollPolicy;
import io.floe.consensus.replication.core.lifecycle.WriterAuthority;
import io.floe.consensus.replication.core.lifecycle.WriterEventQueue;
import io.floe.consensus.replication.core.lifecycle.WriterHost;
import io.floe.consensus.replication.core.lifecycle.WriterRules;
import io.floe.consensus.replication.message.ReplicationMessage;
import io.floe.consensus.replication.message.SegmentDescription;
import io.floe.consensus.transit.StubLog;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.SegmentId;
import io.floe.model.batch.BatchInfo;
import io.floe.model.batch.BatchKind;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.SegmentRecord;
import io.floe.simulation.World;
import io.floe.simulation.cluster.ClusterFault;
import io.floe.simulation.cluster.ClusterOutcome;
import io.floe.simulation.cluster.bug.BuggyWriterRules;
import io.floe.simulation.cluster.bug.ClusterBug;
import io.floe.simulation.cluster.disk.ClusterStore;
import io.floe.simulation.cluster.disk.ReplicaFile;
import io.floe.simulation.cluster.disk.StoredBatch;
import io.floe.simulation.cluster.history.ClusterHistory;
import io.floe.simulation.cluster.host.ClusterNetwork.Payload;
import io.floe.simulation.cluster.host.SimulatedHost;
import io.floe.simulation.cluster.transaction.ClusterTransactions;
import io.floe.simulation.cluster.transaction.WriterTransactions;
import io.floe.simulation.cluster.transit.ParcelShell;
import io.floe.simulation.cluster.transit.SimulatedTransit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The simulator's counterpart of the segment writer actor. It runs the same cores: [WriterCore],
/// [RollCoordinator], [AppendQueue], [DiskStallDetector], [WriterAuthority] and a [FollowerSender]
/// for each follower.
public final class WriterShell implements WriterEffects {
  static final FollowerSettings FOLLOWERS =
      new FollowerSettings(600, 1_500, 4_000, 25 * World.MILLISECOND, 2 * World.MILLISECOND);

  static final RollLimits LIMITS =
      new RollLimits(10 * World.MILLISECOND, 30 * World.MILLISECOND, 0);

  /// Longer than two syncs of a slow disk.
  static final long DISK_STALL_NANOS = 200 * World.MILLISECOND;

  private static final long TICK_NANOS_MAX = 10 * World.MILLISECOND;

  /// About twelve batches. Partitions 1 and 2 also roll by record count and rotate writers.
  private static final PartitionSettings BY_SIZE = new PartitionSettings(3_000, 200);

  private static final PartitionSettings ROTATED =
      new PartitionSettings(3_000, 200, 20, true, false, false, false);

  final SimulatedHost node;
  final World<ClusterFault> world;
  public final PartitionId partition;
  public final SegmentRecord record;
  public final SegmentDescription segment;
  public WriterCore core;
  WriterEventQueue events;
  RollCoordinator rolls;
  private AppendQueue<Arrival> appends;
  private final PartitionSettings settings;
  private final WriterRules rules;
  private final DiskStallDetector diskStall;
  final WriterAuthority authority;
  private final WriterChecks checks;
  private final @Nullable WriterTransactions transactions;
  private final Map<Integer, FollowerShell> senders = new TreeMap<>();
  private final Map<Long, Arrival> requests = new TreeMap<>();

  /// Tokens of requests that were written while the metadata did not answer.
  private final Set<Long> writtenWhileAway = new TreeSet<>();

  private final Map<Long, Consumer<Long>> leaderships = new TreeMap<>();
  final List<SimulatedHost.Request> handedOver = new ArrayList<>();
  final ReplicaFile file;

  /// Null in a run without transit.
  final @Nullable StubLog<StoredBatch> stubs;

  private final int ownReplica;

  /// The partition's last segment at an index of the metadata log. Every tick asks for it.
  private @Nullable SegmentRecord lastSegment;

  private int lastSegmentIndex;

  private long nextToken = 1;

  private long arrivals;
  long ageTimer;
  private long outcomeTimer;
  String rollReason = "";

  /// Whether a roll was due while the metadata did not answer.
  private boolean isRollLate;

  /// Whether the present roll began all the same. Another outage may begin while it drains.
  boolean hasRollBegunWhileAway;

  private @Nullable Runnable onEnded;

  /// Replicas that said "not fenced", by question that a writer must not take.
  private final Map<Long, Set<Integer>> askedWhileProposed = new TreeMap<>();

  /// A request with its number in the order of arrival.
  private record Arrival(long number, SimulatedHost.Request request) {}

  WriterShell(SimulatedHost node, PartitionId partition, SegmentRecord record, WriterCore core) {
    this.node = node;
    this.partition = partition;
    this.record = record;
    world = node.world;
    segment = SegmentDescription.of(partition, record);
    file = Objects.requireNonNull(node.store().file(segment.id()));
    ownReplica = record.replicas().indexOf(node.replica());
    for (int i = 0; i < record.replicas().size(); i++) {
      if (i != ownReplica) {
        senders.put(i, new FollowerShell(this, i));
      }
    }
    boolean mayRotate = node.compaction == null || node.compaction.rotatesWriters;
    if (node.hasProductionSettings()) {
      settings =
          PartitionSettings.of(Objects.requireNonNull(node.metadata().topic(partition.topic())));
    } else {
      settings = partition.index() % 3 != 0 && mayRotate ? ROTATED : BY_SIZE;
    }
    stubs =
        node.transit == null
            ? null
            : new StubLog<>(SimulatedTransit.STUBS_KEPT_NANOS, node.transit.rules);
    rules = new BuggyWriterRules(node.writerBug);
    diskStall = new DiskStallDetector(DISK_STALL_NANOS, TICK_NANOS_MAX, rules, world.nowNanos());
    authority = new WriterAuthority(node.writerId(), rules);
    authority.writerStarted(record);
    checks = new WriterChecks(node);
    ClusterTransactions cluster = node.transactions;
    transactions = cluster == null ? null : new WriterTransactions(cluster, node, this, file);
    resume(core);
  }

  /// Starts to run a core. Only a planted bug does this a second time.
  void resume(WriterCore started) {
    core = started;
    if (stubs != null) {
      core.extendRollGrace();
    }
    events = new WriterEventQueue(core, this);
    RollPolicy policy =
        new RollPolicy(settings, node.hasProductionSettings() ? RollLimits.DEFAULT : LIMITS, rules);
    rolls = new RollCoordinator(partition, core, policy, rules, new Host(), new RollShell(this));
    appends = new AppendQueue<>(rolls, rules, new Admission());
  }

  @Override
  public String toString() {
    List<String> followers = new ArrayList<>();
    senders.values().forEach(sender -> followers.add(sender.core.toString()));
    return core + (isLive() ? " → " + followers : "");
  }

  public boolean isLive() {
    return core.state().compareTo(WriterState.SEALED) < 0;
  }

  public void step(WriterEvent event) {
    boolean wasProposed = core.state() == WriterState.PROPOSED;
    events.step(event);
    if (wasProposed
        && event instanceof WriterEvent.Fenced
        && lastSegment().id().equals(record.id())) {
      countRace();
    }
    afterEvent();
  }

  private SegmentRecord lastSegment() {
    if (lastSegment == null || lastSegmentIndex != node.appliedIndex()) {
      lastSegment = Objects.requireNonNull(node.metadata().partition(partition)).last();
      lastSegmentIndex = node.appliedIndex();
    }
    return lastSegment;
  }

  private void afterEvent() {
    appends.flush(world.nowNanos());
    if (onEnded != null && !isLive()) {
      node.later(onEnded);
      onEnded = null;
    }
  }

  /// Wraps a callback as an event of this writer, which the end of the writer or process drops.
  Runnable event(Runnable action) {
    return node.inThisLife(
        () -> {
          if (isLive()) {
            action.run();
            afterEvent();
          }
        });
  }

  // ---- from the node

  public void chainChanged(PartitionRecord now) {
    if (authority.lastSegmentChanged(now.last())) {
      checks.stoppedBy(record, now.last());
      step(new WriterEvent.Fenced());
    }
  }

  /// The writer had proposed a roll, and was told that its segment is being sealed.
  void countRace() {
    world.count(ClusterFault.ROLL_RACED_A_SEAL);
    if (core.state() == WriterState.RESIGNED) {
      node.history.outcome(ClusterOutcome.ROLL_GAVE_WAY_TO_A_SEAL);
    }
  }

  /// Starts the next segment's writer once this one has ended, if that is still wanted then.
  void whenEnded(BooleanSupplier isWanted, Runnable startNext) {
    onEnded =
        () -> {
          if (isWanted.getAsBoolean()) {
            startNext.run();
          }
        };
  }

  void request(SimulatedHost.Request request) {
    if (node.bug == ClusterBug.DUPLICATE_ACKED_BEFORE_COMMIT && ackEarly(request)) {
      return;
    }
    if (request.role() instanceof AppendRole.InEpoch(int epoch) && epoch != segment.epoch()) {
      request.onAnswer().accept(new SimulatedHost.Answer.Refused(AppendRefusal.NOT_WRITER));
      return;
    }
    if (core.state() == WriterState.DRAINING || core.state() == WriterState.PROPOSED) {
      world.count(ClusterFault.APPEND_DURING_ROLL);
    }
    appends.append(new Arrival(++arrivals, request), world.nowNanos());
    afterEvent();
  }

  private boolean ackEarly(SimulatedHost.Request request) {
    for (StoredBatch stored : file.batches) {
      if (stored.content() == request.content() && stored.endOffset() > core.highWatermark()) {
        ack(request, stored.baseOffset());
        return true;
      }
    }
    return false;
  }

  /// Asks for a roll.
  ///
  /// @param to the next segment's writer, or null to let the planner choose
  public void roll(String reason, @Nullable NodeId to) {
    roll(reason, to, null);
  }

  public void roll(String reason, @Nullable NodeId to, @Nullable ReplicaExchange exchange) {
    isRollLate |= core.state() == WriterState.OPEN && node.isMetadataAway();
    rolls.rollRequested(reason, to, exchange);
    afterEvent();
  }

  public void tick(long nowNanos) {
    if (!isLive()) {
      return;
    }
    if (diskStall.check(nowNanos, file.syncedEnd(), file.endOffset(), rolls.isSuperseded())) {
      checks.diskStalled(core);
      world.count(ClusterFault.DISK_STALL_DETECTED);
      step(new WriterEvent.StoreFailed());
      world.after(1, node.inThisLife(() -> node.crash(false)));
      return;
    }
    senders.values().forEach(sender -> sender.tick(nowNanos));
    if (stubs != null) {
      stubs.trim(
          senders.values().stream().mapToLong(each -> each.core.ackedEnd()).min().orElse(0),
          nowNanos);
    }
    rolls.tick(nowNanos);
    afterEvent();
    checks.ticked(core, file.sizeBytes() >= settings.segmentBytes());
  }

  public void session(int peer, boolean isOpen) {
    for (FollowerShell sender : senders.values()) {
      if (sender.follower.node().value() == peer) {
        sender.step(isOpen ? new FollowerEvent.SessionOpened() : new FollowerEvent.SessionClosed());
      }
    }
  }

  public void follower(int peer, FollowerEvent event) {
    if (!isLive()) {
      return;
    }
    for (FollowerShell sender : senders.values()) {
      if (sender.follower.node().value() == peer) {
        long before = sender.core.ackedEnd();
        sender.step(event);
        if (sender.core.ackedEnd() < before) {
          world.count(ClusterFault.REJOINED_WITH_LESS);
          sender.endBeforeRejoining = before;
        } else if (sender.endBeforeRejoining >= 0
            && sender.core.ackedEnd() >= sender.endBeforeRejoining) {
          sender.endBeforeRejoining = -1;
          node.history.outcome(ClusterOutcome.CAUGHT_UP_AFTER_REJOINING);
        }
      }
    }
  }

  public void leadershipAnswered(int peer, ReplicationMessage.LeadershipReply reply) {
    for (FollowerShell sender : senders.values()) {
      if (sender.follower.node().value() == peer
          && sender.follower.incarnation().equals(reply.store())) {
        if (reply.nonce() < 0) {
          answeredWhileProposed(sender.index, reply);
          return;
        }
        step(
            new WriterEvent.LeadershipAnswered(
                segment.id(), sender.index, reply.nonce(), reply.fencedAttempt()));
      }
    }
  }

  /// Asks whether this still is the writer.
  ///
  /// @param onAnswer hears the high watermark, or -1 when nobody knows
  public void askLeadership(Consumer<Long> onAnswer) {
    long token = nextToken++;
    leaderships.put(token, onAnswer);
    if (node.bug == ClusterBug.LEADERSHIP_NOT_CHECKED) {
      leadershipHeld(token, core.highWatermark());
    } else if (node.bug == ClusterBug.ASKED_WHILE_PROPOSED
        && core.state() == WriterState.PROPOSED) {
      // The core would not answer: it is asked in its place whether the replicas are fenced.
      askedWhileProposed.put(-token, new TreeSet<>(Set.of(ownReplica)));
      checkLeadership(-token);
    } else {
      step(new WriterEvent.LeadershipAsked(token));
    }
  }

  private void answeredWhileProposed(int replica, ReplicationMessage.LeadershipReply reply) {
    Set<Integer> held = askedWhileProposed.get(reply.nonce());
    if (held != null && reply.fencedAttempt() == 0) {
      held.add(replica);
      if (held.size() >= segment.ackQuorum()) {
        askedWhileProposed.remove(reply.nonce());
        leadershipHeld(-reply.nonce(), core.highWatermark());
      }
    }
  }

  public void durable(long endOffset) {
    node.history.replicaAcked(segment, node.replica(), endOffset);
    step(new WriterEvent.DurableEnd(segment.id(), ownReplica, endOffset));
  }

  // ---- from the cores

  private final class Admission implements AppendQueue.Effects<Arrival> {
    private boolean wasDiskFull;

    @Override
    public boolean isOverload(Arrival arrival) {
      return false;
    }

    @Override
    public boolean endsTransaction(Arrival arrival) {
      BatchInfo batch = arrival.request().batch();
      return batch.kind().isMarker() && core.hasOpenTransaction(batch.producerId());
    }

    @Override
    public AppendQueue.Space reserve(Arrival arrival) {
      AppendQueue.Space space = node.store().reserve(file);
      wasDiskFull = space == AppendQueue.Space.NO_SPACE;
      if (space == AppendQueue.Space.PREPARING) {
        world.after(ClusterStore.PREPARE_NANOS, event(() -> appends.spaceAvailable()));
      } else {
        checks.reserved(wasDiskFull);
      }
      return space;
    }

    @Override
    public void appendReserved(Arrival arrival) {
      appendUnreserved(arrival, false);
    }

    @Override
    public void appendUnreserved(Arrival arrival, boolean isOutOfSpace) {
      if (wasDiskFull) {
        wasDiskFull = false;
        checks.diskRefused(core);
      }
      long token = nextToken++;
      requests.put(token, arrival);
      SimulatedHost.Request request = arrival.request();
      BatchInfo batch = node.bugs.asBug(request, file);
      events.step(
          isOutOfSpace
              ? new WriterEvent.AppendWithoutSpace(token, batch)
              : request.role().event(token, batch, request.connection()));
    }
  }

  private final class Host implements WriterHost {
    @Override
    public LivenessView livenessView() {
      return node.livenessView().now();
    }

    @Override
    public boolean isMetadataAnswering() {
      return !node.isMetadataAway();
    }

    @Override
    public SegmentRecord lastSegment() {
      return WriterShell.this.lastSegment();
    }

    @Override
    public long sizeBytes() {
      return file.sizeBytes();
    }

    @Override
    public long digest() {
      return file.digestOf(file.batches.size());
    }

    @Override
    public boolean isFenced() {
      return file.fenceWanted > 0;
    }

    @Override
    public boolean isSyncedLater() {
      return node.store().isSyncedLater(file);
    }
  }

  @Override
  public WriterTransactions transactions() {
    return Objects.requireNonNull(transactions);
  }

  /// Offers a held request again, before all that wait.
  public void release(long token) {
    appends.release(Objects.requireNonNull(requests.remove(token)));
  }

  /// Adds a request from within an effect.
  public void requeue(SimulatedHost.Request request) {
    appends.requeue(new Arrival(++arrivals, request));
  }

  public SimulatedHost.Request peek(long token) {
    return Objects.requireNonNull(requests.get(token)).request();
  }

  public SimulatedHost.Request take(long token) {
    return Objects.requireNonNull(requests.remove(token)).request();
  }

  @Override
  public void write(long token, long baseOffset, int epoch) {
    Arrival arrival = Objects.requireNonNull(requests.get(token));
    SimulatedHost.Request request = arrival.request();
    if (request.batch().kind() == BatchKind.PLAIN) {
      checks.written(arrival.number()); // Others may wait for a coordinator.
    }
    if (node.isMetadataAway()) {
      writtenWhileAway.add(token);
    }
    StoredBatch batch = new StoredBatch(request.content(), request.batch(), baseOffset, epoch);
    node.history.assigned(segment, node.writerId(), batch);
    node.writing.checkHeardOf(segment);
    long digestBefore = stubs == null ? 0 : file.digestOf(file.batches.size());
    node.store().append(file, batch);
    if (stubs != null) {
      ParcelShell.Passage passage = node.writing.parcels().passageOf(request);
      stubs.appended(
          new StubLog.Batch<>(
              baseOffset,
              batch.endOffset(),
              batch.info().sizeBytes(),
              digestBefore,
              batch.digestAfter(digestBefore),
              world.nowNanos(),
              passage.route(),
              passage.block(),
              batch));
    }
    if (transactions != null) {
      transactions.written(batch);
    }
    long end = batch.endOffset();
    node.history.trace.accepted(node.nodeId().value(), segment.id(), end);
    long bytes = file.sizeBytes();
    senders.values().forEach(sender -> sender.step(new FollowerEvent.Appended(end, bytes)));
  }

  @Override
  public void advanceHighWatermark(long highWatermark) {
    node.history.published(segment, highWatermark);
    if (transactions != null) {
      transactions.committed(highWatermark);
    }
    senders
        .values()
        .forEach(sender -> sender.step(new FollowerEvent.HighWatermarkAdvanced(highWatermark)));
  }

  @Override
  public void acked(long token, long baseOffset, boolean isDuplicate) {
    if (isDuplicate) {
      world.count(ClusterFault.DUPLICATE_ANSWERED);
    }
    if (writtenWhileAway.remove(token) && node.isMetadataAway()) {
      world.count(ClusterFault.ACKED_WHILE_METADATA_AWAY);
    }
    SimulatedHost.Request request = take(token);
    if (isDuplicate && request.batch().kind().isMarker()) {
      request.onAnswer().accept(new SimulatedHost.Answer.Acked(baseOffset)); // It was not written.
    } else if (baseOffset == WriterEffects.FORGOTTEN_OFFSET) {
      world.count(ClusterFault.ANSWERED_WITHOUT_OFFSET);
      ack(request, node.history.clients.placeOf(segment, request.content()));
    } else if (isDuplicate && node.bug == ClusterBug.WRONG_OFFSET_FOR_DUPLICATE) {
      ack(request, core.highWatermark() - 1);
    } else {
      ack(request, baseOffset);
    }
  }

  private void ack(SimulatedHost.Request request, long baseOffset) {
    BatchInfo batch = request.batch();
    node.history.clients.acked(segment, request.content(), baseOffset, batch.recordCount());
    request.onAnswer().accept(new SimulatedHost.Answer.Acked(baseOffset));
  }

  @Override
  public void refused(long token, AppendRefusal reason) {
    switch (reason) {
      case OVERLOADED -> world.count(ClusterFault.APPEND_OVERLOADED);
      case OUT_OF_ORDER_SEQUENCE -> world.count(ClusterFault.APPEND_OUT_OF_ORDER);
      case UNKNOWN_PRODUCER -> world.count(ClusterFault.FIRST_BATCH_OVERTAKEN);
      case PRODUCER_FENCED -> world.count(ClusterFault.PRODUCER_FENCED);
      case NOT_WRITER, UNKNOWN_PARTITION, NO_SPACE, STORE_FAILED, VERSION_UNSETTLED -> {}
    }
    take(token).onAnswer().accept(new SimulatedHost.Answer.Refused(reason));
  }

  @Override
  public void unknown(long token) {
    world.count(ClusterFault.APPEND_UNKNOWN);
    SimulatedHost.Request request = take(token);
    node.history.clients.unknown(segment, request.content());
    request.onAnswer().accept(new SimulatedHost.Answer.Unknown());
  }

  @Override
  public void offerAgain(long token) {
    appends.requeue(Objects.requireNonNull(requests.remove(token)));
  }

  @Override
  public void handOver(long token) {
    handedOver.add(take(token));
  }

  @Override
  public void checkLeadership(long nonce) {
    for (FollowerShell sender : senders.values()) {
      node.send(
          sender.follower.node().value(),
          new ReplicationMessage.LeadershipCheck(segment.id(), segment.epoch(), nonce),
          Payload.NONE);
    }
  }

  @Override
  public void leadershipHeld(long token, long highWatermark) {
    world.count(ClusterFault.LEADERSHIP_HELD);
    Objects.requireNonNull(leaderships.remove(token)).accept(highWatermark);
  }

  @Override
  public void leadershipUnknown(long token) {
    world.count(ClusterFault.LEADERSHIP_UNKNOWN);
    Objects.requireNonNull(leaderships.remove(token)).accept(-1L);
  }

  @Override
  public void quorumStalled(long sinceNanos) {
    world.count(ClusterFault.QUORUM_STALLED);
    rolls.quorumStalled();
  }

  @Override
  public void proposeSealAndOpen(long endOffset) {
    node.history.proposed(segment);
    if (isRollLate) {
      isRollLate = false;
      ClusterHistory.check(
          !(hasRollBegunWhileAway && node.isMetadataAway()),
          "liveness",
          "%s proposes to nobody",
          WriterShell.this);
      node.history.outcome(ClusterOutcome.ROLL_WAITED_FOR_THE_METADATA);
    }
    if (core.finalReplicas().size() < segment.replicas().size()) {
      world.count(ClusterFault.ROLL_LEAVES_ONE_OUT);
    }
    rolls.readyToPropose();
    if (node.bug == ClusterBug.NEXT_OPENED_BEFORE_THE_SEAL) {
      world.after(1, node.inThisLife(this::openNextTooEarly));
    }
  }

  private void openNextTooEarly() {
    if (core.state() == WriterState.PROPOSED) {
      SegmentRecord guess =
          SimulatedHost.changed(
              record, new SegmentId(node.metadata().nextSegmentId()), core.endOffset());
      step(new WriterEvent.NextOpened(guess.id()));
      node.writing.beginWriting(partition, guess);
    }
  }

  @Override
  public void readRollOutcome() {
    long timer = ++outcomeTimer;
    world.after(
        LIMITS.retryNanos(),
        event(
            () -> {
              if (timer == outcomeTimer) {
                rolls.checkOutcome();
                if (core.state() == WriterState.SEALED) {
                  node.history.outcome(ClusterOutcome.UNKNOWN_ROLL_FOUND_COMMITTED);
                }
              }
            }));
  }

  @Override
  public void halt(HaltReason reason) {
    if (reason == HaltReason.FENCED) {
      world.count(ClusterFault.WRITER_FENCED);
      node.history.stopped(segment);
    }
    if (reason == HaltReason.FENCED || reason == HaltReason.NO_QUORUM) {
      node.later(() -> node.writerEnded(segment, "the writer ended: " + reason));
    }
  }
}
