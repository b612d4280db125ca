package io.floe.simulation.cluster;

import io.floe.consensus.metadata.core.MetadataCommand;
import io.floe.consensus.placement.NextPlacement;
import io.floe.consensus.placement.NextSegment;
import io.floe.consensus.placement.SealTriggers;
import io.floe.consensus.placement.SuccessorPlanner;
import io.floe.consensus.replication.core.AppendRefusal;
import io.floe.consensus.replication.core.FollowerEffects;
import io.floe.consensus.replication.core.FollowerEvent;
import io.floe.consensus.replication.core.FollowerSender;
import io.floe.consensus.replication.core.FollowerSettings;
import io.floe.consensus.replication.core.WriterCore;
import io.floe.consensus.replication.core.WriterEffects;
import io.floe.consensus.replication.core.WriterEvent;
import io.floe.consensus.replication.core.WriterState;
import io.floe.consensus.replication.core.replica.ReplicaEvent;
import io.floe.consensus.replication.message.ReplicationMessage;
import io.floe.consensus.replication.message.ReplicationMessage.Append;
import io.floe.consensus.replication.message.SegmentDescription;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.SegmentId;
import io.floe.model.batch.BatchInfo;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.ReplicaId;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.SegmentState;
import io.floe.simulation.World;
import io.floe.simulation.cluster.ClusterNetwork.Payload;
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

/// The simulator's shell of one [WriterCore] and its [FollowerSender]s.
final class WriterShell implements WriterEffects {
  static final FollowerSettings FOLLOWERS =
      new FollowerSettings(600, 1_500, 4_000, 25 * World.MILLISECOND, 2 * World.MILLISECOND);

  private static final int SEGMENT_BATCHES_MAX = 14;
  private static final long READ_ROLL_NANOS = 10 * World.MILLISECOND;

  private final ClusterNode node;
  private final World<ClusterFault> world;
  final PartitionId partition;
  final SegmentRecord record;
  final SegmentDescription segment;
  WriterCore core;
  private final Map<Integer, Sender> senders = new TreeMap<>();
  private final Map<Long, ClusterNode.Request> requests = new TreeMap<>();

  /// Tokens of requests that were written while the metadata did not answer.
  private final Set<Long> writtenWhileAway = new TreeSet<>();

  private final Map<Long, Consumer<Long>> leaderships = new TreeMap<>();
  final List<ClusterNode.Request> handedOver = new ArrayList<>();
  private final int ownReplica;
  private long nextToken = 1;

  /// Who is to write the next segment; null for whoever is best.
  private @Nullable NodeId nextWriter;

  private boolean isRollPending;

  /// Whether a roll was due while the metadata did not answer.
  private boolean isRollLate;

  private boolean isRollUnknown;
  private boolean wasMetadataAway;
  private @Nullable Runnable onEnded;

  /// Replicas that said "not fenced", by question that a writer must not take.
  private final Map<Long, Set<Integer>> askedWhileProposed = new TreeMap<>();

  /// One follower.
  private final class Sender implements FollowerEffects {
    private final int index;
    private final ReplicaId follower;
    private final FollowerSender core;

    /// What it had acked before it rejoined with less; -1 when it did not.
    private long endBeforeRejoining = -1;

    private Sender(int index) {
      this.index = index;
      follower = segment.replicas().get(index);
      core = new FollowerSender(segment.id(), segment.baseOffset(), follower, FOLLOWERS);
    }

    private void step(FollowerEvent event) {
      core.step(event, this);
    }

    @Override
    public void send(long fromOffset, int maxBytes) {
      node.later(() -> offer(fromOffset, maxBytes));
    }

    private void offer(long fromOffset, int maxBytes) {
      if (world.strikes(80)) {
        world.count(ClusterFault.CHANNEL_FULL);
        step(new FollowerEvent.NotSent());
        world.soon(
            5 * World.MILLISECOND, node.inThisLife(() -> step(new FollowerEvent.Writable())));
        return;
      }
      ReplicaFile file = node.store().file(segment.id());
      if (file == null) {
        // A node that lags behind the metadata hears of the deletion with this on the way.
        step(new FollowerEvent.NotSent());
        return;
      }
      int first = file.countTo(fromOffset);
      List<StoredBatch> batches = new ArrayList<>();
      int bytes = 0;
      for (StoredBatch batch : file.batches.subList(first, file.batches.size())) {
        if (!batches.isEmpty() && bytes + batch.info().sizeBytes() > maxBytes) {
          break;
        }
        batches.add(batch);
        bytes += batch.info().sizeBytes();
      }
      if (batches.isEmpty() || file.endOf(first) != fromOffset) {
        step(new FollowerEvent.NotSent());
        return;
      }
      long next = batches.getLast().endOffset();
      node.send(
          follower.node().value(),
          new Append(
              segment.id(),
              segment.epoch(),
              fromOffset,
              next,
              file.digestOf(first),
              file.digestOf(first + batches.size()),
              WriterShell.this.core.highWatermark()),
          new Payload(batches, null));
      step(new FollowerEvent.Sent(fromOffset, next, bytes));
    }

    @Override
    public void askStatus() {
      node.send(
          follower.node().value(),
          new ReplicationMessage.AskStatus(segment.id(), segment.epoch()),
          Payload.NONE);
    }

    @Override
    public void sendHighWatermark(long highWatermark) {
      node.send(
          follower.node().value(),
          new ReplicationMessage.HighWatermarks(
              List.of(new ReplicationMessage.HighWatermark(segment.id(), highWatermark))),
          Payload.NONE);
    }

    @Override
    public void durableEnd(long endOffset) {
      tell(new WriterEvent.DurableEnd(segment.id(), index, endOffset));
    }

    @Override
    public void rejoined(long endOffset) {
      tell(new WriterEvent.ReplicaRejoined(segment.id(), index, endOffset));
    }

    @Override
    public void fenced(long attempt) {
      tell(new WriterEvent.FencedBy(segment.id(), index, attempt));
    }

    @Override
    public void lagging(boolean isLagging) {
      if (isLagging) {
        world.count(ClusterFault.LAGGARD);
      }
      tell(new WriterEvent.Lagging(segment.id(), index, isLagging));
    }

    private void tell(WriterEvent event) {
      node.later(() -> WriterShell.this.step(event));
    }
  }

  WriterShell(ClusterNode node, PartitionId partition, SegmentRecord record, WriterCore core) {
    this.node = node;
    this.partition = partition;
    this.record = record;
    this.core = core;
    world = node.world;
    segment = SegmentDescription.of(partition, record);
    ownReplica = record.replicas().indexOf(node.replica());
    for (int i = 0; i < record.replicas().size(); i++) {
      if (i != ownReplica) {
        senders.put(i, new Sender(i));
      }
    }
    checkMetadata();
  }

  private void checkMetadata() {
    if (wasMetadataAway != node.isMetadataAway()) {
      wasMetadataAway = !wasMetadataAway;
      step(new WriterEvent.MetadataAnswers(!wasMetadataAway));
    }
  }

  private ReplicaFile file() {
    return Objects.requireNonNull(node.store().file(segment.id()));
  }

  @Override
  public String toString() {
    List<String> followers = new ArrayList<>();
    senders.values().forEach(sender -> followers.add(sender.core.toString()));
    return core + (isLive() ? " → " + followers : "");
  }

  boolean isLive() {
    return core.state().compareTo(WriterState.SEALED) < 0;
  }

  void step(WriterEvent event) {
    boolean wasDraining = core.state() == WriterState.DRAINING;
    core.step(event, this);
    if (wasDraining && core.state() == WriterState.OPEN) {
      world.count(ClusterFault.ROLL_CALLED_OFF);
    }
    if (isRollUnknown && core.state() == WriterState.SEALED) {
      isRollUnknown = false;
      node.history.outcome(ClusterOutcome.UNKNOWN_ROLL_FOUND_COMMITTED);
    }
    if (onEnded != null && !isLive()) {
      node.later(onEnded);
      onEnded = null;
    }
  }

  // ---- from the node

  void chainChanged(PartitionRecord now) {
    int index = now.indexOf(segment.id());
    boolean isProposed = core.state() == WriterState.PROPOSED;
    if (index < 0) {
      if (isProposed && now.last().baseOffset() == core.endOffset()) {
        step(new WriterEvent.NextOpened(now.last().id()));
      } else {
        step(new WriterEvent.Fenced());
      }
      return;
    }
    switch (now.chain().get(index).state()) {
      case SegmentState.Open open -> {}
      case SegmentState.Sealing sealing -> {
        if (isProposed) {
          world.count(ClusterFault.ROLL_RACED_A_SEAL);
          rollRefused();
        } else {
          step(new WriterEvent.Fenced());
        }
      }
      case SegmentState.Sealed sealed -> {
        if (isProposed && sealed.endOffset() == core.endOffset()) {
          step(new WriterEvent.NextOpened(now.chain().get(index + 1).id()));
        } else {
          step(new WriterEvent.Fenced());
        }
      }
    }
  }

  /// Goes on with another core, which only a planted bug does.
  void resume(WriterCore resumed) {
    core = resumed;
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

  void request(ClusterNode.Request request) {
    if (node.bug == ClusterBug.DUPLICATE_ACKED_BEFORE_COMMIT && ackEarly(request)) {
      return;
    }
    long token = nextToken++;
    requests.put(token, request);
    boolean isFull = world.strikes(150);
    if (isFull) {
      world.count(ClusterFault.DISK_FULL);
    }
    step(
        isFull
            ? new WriterEvent.AppendWithoutSpace(token, request.batch())
            : new WriterEvent.Append(token, request.batch(), request.connection()));
    if (core.state() == WriterState.OPEN && file().batches.size() >= SEGMENT_BATCHES_MAX) {
      roll("size", null);
    }
  }

  private boolean ackEarly(ClusterNode.Request request) {
    ReplicaFile file = file();
    for (StoredBatch stored : file.batches) {
      if (stored.content() == request.content() && stored.endOffset() > core.highWatermark()) {
        ack(request, stored.baseOffset());
        return true;
      }
    }
    return false;
  }

  /// Ends the segment, if there is a place for the next one.
  ///
  /// @param to who is to write that, or null for whoever is best
  void roll(String reason, @Nullable NodeId to) {
    if (core.state() != WriterState.OPEN) {
      return;
    }
    nextWriter = to;
    if (placement(record.replicas()) != null) {
      isRollLate |= node.isMetadataAway();
      world.count(ClusterFault.ROLL);
      step(new WriterEvent.RollRequested(reason));
    }
  }

  private @Nullable NextSegment placement(List<ReplicaId> holders) {
    List<NodeId> laggards = core.laggards().stream().map(ReplicaId::node).toList();
    List<NodeId> idle = core.idle().stream().map(ReplicaId::node).toList();
    SuccessorPlanner planner =
        new SuccessorPlanner(node.livenessView().now().sparing(laggards).withExcluded(idle));
    NodeId wanted = nextWriter;
    NextPlacement next =
        wanted == null ? planner.onRoll(partition, holders) : planner.onHandOver(partition, wanted);
    return next instanceof NextSegment placed ? placed : null;
  }

  void tick(long nowNanos) {
    if (isLive()) {
      checkMetadata();
      step(new WriterEvent.Tick(nowNanos));
      senders.values().forEach(sender -> sender.step(new FollowerEvent.Tick(nowNanos)));
    }
  }

  void session(int peer, boolean isOpen) {
    for (Sender sender : senders.values()) {
      if (sender.follower.node().value() == peer) {
        sender.step(isOpen ? new FollowerEvent.SessionOpened() : new FollowerEvent.SessionClosed());
      }
    }
  }

  void follower(int peer, FollowerEvent event) {
    if (!isLive()) {
      return;
    }
    for (Sender sender : senders.values()) {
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

  void leadershipAnswered(int peer, ReplicationMessage.LeadershipReply reply) {
    for (Sender sender : senders.values()) {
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
  void askLeadership(Consumer<Long> onAnswer) {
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

  void durable(long endOffset) {
    step(new WriterEvent.DurableEnd(segment.id(), ownReplica, endOffset));
  }

  // ---- from the core

  @Override
  public void write(long token, long baseOffset, int epoch) {
    ClusterNode.Request request = Objects.requireNonNull(requests.get(token));
    if (node.isMetadataAway()) {
      writtenWhileAway.add(token);
    }
    StoredBatch batch = new StoredBatch(request.content(), request.batch(), baseOffset, epoch);
    node.history.assigned(segment, node.writerId(), batch);
    node.checkHeardOf(segment);
    ReplicaFile file = file();
    node.store().append(file, batch);
    long end = batch.endOffset();
    node.history.trace.accepted(node.nodeId().value(), segment.id(), end);
    ReplicaShell own = node.replicaShell(segment.id());
    if (own != null) {
      own.step(new ReplicaEvent.WriterWrote(end, file.digestOf(file.batches.size())));
    }
    long bytes = file.sizeBytes();
    senders.values().forEach(sender -> sender.step(new FollowerEvent.Appended(end, bytes)));
  }

  @Override
  public void advanceHighWatermark(long highWatermark) {
    node.history.trace.highWatermark(segment, highWatermark);
    ReplicaShell own = node.replicaShell(segment.id());
    if (own != null) {
      own.step(new ReplicaEvent.HighWatermarkReceived(highWatermark));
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
    ClusterNode.Request request = Objects.requireNonNull(requests.remove(token));
    if (baseOffset == WriterEffects.FORGOTTEN_OFFSET) {
      world.count(ClusterFault.ANSWERED_WITHOUT_OFFSET);
      ack(request, node.history.placeOf(segment, request.content()));
    } else {
      ack(request, baseOffset);
    }
  }

  private void ack(ClusterNode.Request request, long baseOffset) {
    BatchInfo batch = request.batch();
    node.history.acked(segment, request.content(), baseOffset, batch.recordCount());
    request.onAnswer().accept(new ClusterNode.Answer.Acked(baseOffset));
  }

  @Override
  public void refused(long token, AppendRefusal reason) {
    switch (reason) {
      case OVERLOADED -> world.count(ClusterFault.APPEND_OVERLOADED);
      case OUT_OF_ORDER_SEQUENCE -> world.count(ClusterFault.APPEND_OUT_OF_ORDER);
      case UNKNOWN_PRODUCER -> world.count(ClusterFault.FIRST_BATCH_OVERTAKEN);
      case PRODUCER_FENCED, NOT_WRITER, UNKNOWN_PARTITION, NO_SPACE, STORE_FAILED -> {}
    }
    Objects.requireNonNull(requests.remove(token))
        .onAnswer()
        .accept(new ClusterNode.Answer.Refused(reason));
  }

  @Override
  public void unknown(long token) {
    world.count(ClusterFault.APPEND_UNKNOWN);
    ClusterNode.Request request = Objects.requireNonNull(requests.remove(token));
    node.history.unknown(segment, request.content());
    request.onAnswer().accept(new ClusterNode.Answer.Unknown());
  }

  @Override
  public void offerAgain(long token) {
    ClusterNode.Request request = Objects.requireNonNull(requests.remove(token));
    node.later(() -> node.append(partition, request));
  }

  @Override
  public void handOver(long token) {
    handedOver.add(Objects.requireNonNull(requests.remove(token)));
  }

  @Override
  public void checkLeadership(long nonce) {
    for (Sender sender : senders.values()) {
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
    List<ReplicaId> idle = core.idle();
    if (!idle.isEmpty()
        && !isOvertaken()
        && !node.isMetadataAway()
        && SealTriggers.isQuorumElsewhere(node.livenessView().now(), partition, idle)) {
      node.livenessView().spare(idle, idle);
      node.later(() -> resign(idle));
    }
  }

  private boolean isOvertaken() {
    PartitionRecord now = node.metadata().partition(partition);
    return now == null || !now.last().equals(record);
  }

  private void resign(List<ReplicaId> idle) {
    if (isLive()) {
      world.count(ClusterFault.WRITER_RESIGNED);
      step(new WriterEvent.Resign("copies on " + idle + " take nothing"));
    }
  }

  @Override
  public void proposeSealAndOpen(long endOffset) {
    node.history.proposed(segment);
    if (isRollLate) {
      isRollLate = false;
      ClusterHistory.check(
          !node.isMetadataAway(), "liveness", "%s proposes to nobody", WriterShell.this);
      node.history.outcome(ClusterOutcome.ROLL_WAITED_FOR_THE_METADATA);
    }
    if (core.finalReplicas().size() < segment.replicas().size()) {
      world.count(ClusterFault.ROLL_LEAVES_ONE_OUT);
    }
    node.later(() -> propose(endOffset));
    if (node.bug == ClusterBug.NEXT_OPENED_BEFORE_THE_SEAL) {
      world.after(1, node.inThisLife(this::openNextTooEarly));
    }
  }

  private void propose(long endOffset) {
    if (isRollPending) {
      world.after(READ_ROLL_NANOS, node.inThisLife(this::readRollOutcome));
      return;
    }
    NextSegment next = placement(core.finalReplicas());
    node.livenessView().spare(core.laggards(), core.idle());
    if (next == null) {
      next = new NextSegment(record.writer(), true, record.replicas(), record.ackQuorum());
    }
    if (!next.writer().equals(node.writerId())) {
      world.count(ClusterFault.ROLL_MOVED);
    }
    isRollPending = true;
    node.submit(
        new MetadataCommand.SealAndOpen(
            List.of(
                next.item(
                    partition,
                    segment.id(),
                    0,
                    endOffset,
                    file().digestOf(file().batches.size()),
                    false,
                    core.finalReplicas()))),
        decision -> {
          isRollPending = false;
          if (core.state() != WriterState.PROPOSED) {
            return;
          }
          if (decision == null) {
            rollUnknown(endOffset);
          } else {
            readRollOutcome();
          }
        });
  }

  private void rollUnknown(long endOffset) {
    world.count(ClusterFault.ROLL_OUTCOME_UNKNOWN);
    isRollUnknown = true;
    if (node.bug == ClusterBug.APPEND_AFTER_A_PROPOSED_ROLL) {
      core = node.resumed(record, endOffset, core.encodeProducers());
      return;
    }
    step(new WriterEvent.RollUnknown());
  }

  private void openNextTooEarly() {
    if (core.state() == WriterState.PROPOSED) {
      SegmentRecord guess =
          ClusterNode.changed(
              record, new SegmentId(node.metadata().nextSegmentId()), core.endOffset());
      step(new WriterEvent.NextOpened(guess.id()));
      node.beginWriting(partition, guess);
    }
  }

  @Override
  public void readRollOutcome() {
    // After a while: whoever waits for the metadata need not ask all the time.
    world.after(READ_ROLL_NANOS, node.inThisLife(this::readRoll));
  }

  private void readRoll() {
    if (core.state() == WriterState.PROPOSED) {
      node.readMetadata(this::rollRead, this::readRollOutcome);
    }
  }

  private void rollRead() {
    if (core.state() != WriterState.PROPOSED) {
      return; // What was applied told already.
    }
    PartitionRecord now = Objects.requireNonNull(node.metadata().partition(partition));
    if (now.last().id().equals(segment.id())) {
      if (now.last().state() instanceof SegmentState.Open) {
        step(new WriterEvent.RollPending());
      } else {
        rollRefused();
      }
    }
  }

  void rollRefused() {
    world.count(ClusterFault.ROLL_REFUSED);
    step(new WriterEvent.RollRefused());
    if (core.state() == WriterState.RESIGNED) {
      node.history.outcome(ClusterOutcome.ROLL_GAVE_WAY_TO_A_SEAL);
    }
  }

  @Override
  public void halt(HaltReason reason) {
    if (reason == HaltReason.FENCED) {
      world.count(ClusterFault.WRITER_FENCED);
      node.history.stopped(segment);
    }
    if (reason == HaltReason.FENCED || reason == HaltReason.NO_QUORUM) {
      node.later(() -> node.seals().writerEnded(segment, "the writer ended: " + reason));
    }
  }
}
