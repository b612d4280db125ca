package io.floe.consensus.replication.core.lifecycle;

import io.floe.consensus.metadata.core.Decision;
import io.floe.consensus.metadata.core.MetadataCommand;
import io.floe.consensus.metadata.core.MetadataEvent;
import io.floe.consensus.metadata.core.MetadataMachine;
import io.floe.consensus.placement.LivenessView;
import io.floe.consensus.replication.core.AppendRefusal;
import io.floe.consensus.replication.core.CoordinatorQuery;
import io.floe.consensus.replication.core.ProducerState;
import io.floe.consensus.replication.core.TransactionEffects;
import io.floe.consensus.replication.core.WriterCore;
import io.floe.consensus.replication.core.WriterEffects;
import io.floe.consensus.replication.core.WriterEvent;
import io.floe.consensus.replication.core.WriterSettings;
import io.floe.consensus.replication.core.WriterTrace;
import io.floe.consensus.replication.core.lifecycle.AppendQueue.Space;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.ProcessIncarnation;
import io.floe.model.StoreIncarnation;
import io.floe.model.TopicId;
import io.floe.model.batch.BatchHeader;
import io.floe.model.batch.BatchInfo;
import io.floe.model.batch.BatchKind;
import io.floe.model.batch.MarkerBatch;
import io.floe.model.metadata.FeatureLevel;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.NodeRecord;
import io.floe.model.metadata.ReplicaId;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.transaction.Marker;
import io.floe.model.transaction.TransactionError;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// The cores of one writer on real metadata, with their effects recorded. A request is its token.
final class WriterRig
    implements WriterHost,
        RollEffects,
        WriterEffects,
        TransactionEffects,
        AppendQueue.Effects<Long> {
  static final long SECOND = 1_000_000_000L;
  static final Duration AGE = Duration.ofMinutes(1);
  private static final PartitionId PARTITION = new PartitionId(new TopicId(new UUID(1, 1)), 0);
  private static final BatchInfo BATCH =
      new BatchInfo(100, 1, 0, BatchHeader.NO_PRODUCER_ID, (short) -1, -1);

  final List<NodeId> live = new ArrayList<>();
  final List<Long> written = new ArrayList<>();
  final List<Long> refused = new ArrayList<>();
  final List<MetadataCommand.SealAndOpen> proposals = new ArrayList<>();
  final List<SegmentRecord> successors = new ArrayList<>();
  final List<NodeId> deprioritized = new ArrayList<>();
  final WriterCore core;
  final RollCoordinator rolls;
  final AppendQueue<Long> appends;

  /// The tokens that pass as markers of open transactions.
  final List<Long> closingMarkers = new ArrayList<>();

  Space space = Space.READY;
  boolean isMetadataAnswering = true;
  boolean isSyncedLater;
  boolean isFenced;
  long nowNanos;
  long ageTimerNanos = -1;
  @Nullable NodeId announced;
  private @Nullable CoordinatorQuery query;
  private final WriterEventQueue events;
  private MetadataState metadata = MetadataState.EMPTY;

  /// A writer whose segment is full after three batches and overfull after twelve.
  WriterRig(int nodes, int replicas) {
    this(nodes, replicas, new PartitionSettings(300, AGE.toMillis()));
  }

  WriterRig(int nodes, int replicas, PartitionSettings settings) {
    apply(new MetadataCommand.FoundCluster("c"));
    for (int id = 0; id < nodes; id++) {
      NodeId node = new NodeId(id);
      live.add(node);
      apply(
          new MetadataCommand.RegisterNode(
              new NodeRecord(
                  node,
                  new StoreIncarnation(id + 1),
                  new ProcessIncarnation(1),
                  "host",
                  9092,
                  null)));
    }
    apply(new MetadataCommand.CreateTopic(PARTITION.topic(), "t", 1, replicas, new TreeMap<>()));
    core =
        new WriterCore(
            lastSegment(), new ProducerState(), WriterSettings.DEFAULT, WriterTrace.NONE);
    events = new WriterEventQueue(core, this);
    RollPolicy policy =
        new RollPolicy(settings, new RollLimits(SECOND, 3 * SECOND, 0), WriterRules.SAFE);
    rolls = new RollCoordinator(PARTITION, core, policy, WriterRules.SAFE, this, this);
    appends = new AppendQueue<>(rolls, WriterRules.SAFE, this);
  }

  List<MetadataEvent> apply(MetadataCommand command) {
    List<MetadataEvent> applied =
        ((Decision.Accepted) MetadataMachine.decide(metadata, command)).events();
    applied.forEach(event -> metadata = MetadataMachine.apply(metadata, event));
    return applied;
  }

  void beginSeal() {
    apply(new MetadataCommand.BeginSeal(PARTITION, lastSegment().id(), self()));
  }

  /// Prefers the present replicas in reverse order, and returns the new preferred leader.
  NodeId preferLastReplica() {
    List<NodeId> nodes = lastSegment().replicas().reversed().stream().map(ReplicaId::node).toList();
    apply(MetadataCommand.RaiseFeatureLevel.supportedByAll(metadata, FeatureLevel.HIGHEST));
    apply(
        new MetadataCommand.AssignReplicas(
            PARTITION.topic(), new TreeMap<>(Map.of(0, nodes)), null));
    return nodes.getFirst();
  }

  NodeId self() {
    return core.segment().writer().node();
  }

  void append(long... tokens) {
    for (long token : tokens) {
      appends.append(token, nowNanos);
      appends.flush(nowNanos);
    }
  }

  /// Writes one record in a transaction of its own, and aborts that.
  void abortTransaction(short epoch) {
    BatchInfo batch = new BatchInfo(100, 1, 0, 7, epoch, 0, BatchKind.TRANSACTIONAL);
    WriterEvent append = new WriterEvent.AppendTransactional(0, batch, 0, "id", true);
    step(append);
    step(new WriterEvent.Verified(Objects.requireNonNull(query), epoch));
    step(append);
    BatchInfo marker = BatchInfo.of(MarkerBatch.build(7, epoch, false, 0, 0), 0);
    step(new WriterEvent.AppendMarker(0, marker, epoch));
    rolls.appended(nowNanos);
    syncAllReplicas();
  }

  void tickAfter(long nanos) {
    nowNanos += nanos;
    rolls.tick(nowNanos);
    appends.flush(nowNanos);
  }

  void syncAllReplicas() {
    for (int replica = 0; replica < core.segment().replicas().size(); replica++) {
      step(new WriterEvent.DurableEnd(core.segment().id(), replica, core.endOffset()));
    }
  }

  @Override
  public LivenessView livenessView() {
    return LivenessView.of(metadata, live);
  }

  @Override
  public boolean isMetadataAnswering() {
    return isMetadataAnswering;
  }

  @Override
  public SegmentRecord lastSegment() {
    return Objects.requireNonNull(metadata.partition(PARTITION)).last();
  }

  @Override
  public long sizeBytes() {
    return (long) written.size() * BATCH.sizeBytes();
  }

  @Override
  public long digest() {
    return 7;
  }

  @Override
  public boolean isFenced() {
    return isFenced;
  }

  @Override
  public boolean isSyncedLater() {
    return isSyncedLater;
  }

  @Override
  public void step(WriterEvent event) {
    events.step(event);
  }

  @Override
  public void startAgeTimer(long delayNanos) {
    ageTimerNanos = delayNanos;
  }

  @Override
  public void syncSegment() {}

  @Override
  public void announceNextWriter(@Nullable NodeId next) {
    announced = next;
  }

  @Override
  public void propose(MetadataCommand.SealAndOpen command) {
    proposals.add(command);
  }

  @Override
  public void sealed(SegmentRecord next) {
    successors.add(next);
  }

  @Override
  public void deprioritize(ReplicaId replica, boolean isExcluded) {
    deprioritized.add(replica.node());
  }

  @Override
  public void resigning(List<ReplicaId> idle) {}

  @Override
  public boolean isOverload(Long token) {
    return false;
  }

  @Override
  public boolean endsTransaction(Long token) {
    return closingMarkers.contains(token);
  }

  @Override
  public Space reserve(Long token) {
    return space;
  }

  @Override
  public void appendReserved(Long token) {
    appendUnreserved(token, false);
  }

  @Override
  public void appendUnreserved(Long token, boolean isOutOfSpace) {
    step(
        isOutOfSpace
            ? new WriterEvent.AppendWithoutSpace(token, BATCH)
            : new WriterEvent.Append(token, BATCH));
  }

  @Override
  public void write(long token, long baseOffset, int epoch) {
    written.add(token);
  }

  @Override
  public void refused(long token, AppendRefusal reason) {
    refused.add(token);
  }

  @Override
  public void offerAgain(long token) {
    appends.requeue(token);
  }

  @Override
  public void proposeSealAndOpen(long endOffset) {
    rolls.readyToPropose();
  }

  @Override
  public void quorumStalled(long sinceNanos) {
    rolls.quorumStalled();
  }

  @Override
  public TransactionEffects transactions() {
    return this;
  }

  @Override
  public void verify(CoordinatorQuery asked, short epoch, String id, boolean addsPartition) {
    query = asked;
  }

  @Override
  public void resolve(CoordinatorQuery asked) {}

  @Override
  public void held(long token) {}

  @Override
  public void release(long token) {}

  @Override
  public void notVerified(long token, TransactionError error, String reason) {
    refused.add(token);
  }

  @Override
  public void appendMarker(Marker marker, long firstOffset, boolean isOrphan) {}

  @Override
  public void advanceHighWatermark(long highWatermark) {}

  @Override
  public void acked(long token, long baseOffset, boolean isDuplicate) {}

  @Override
  public void unknown(long token) {}

  @Override
  public void readRollOutcome() {}

  @Override
  public void handOver(long token) {}

  @Override
  public void halt(HaltReason reason) {}
}
