package io.floe.simulation.cluster.compaction;

import io.floe.consensus.compaction.CompactionPass;
import io.floe.consensus.compaction.CompactionSchedule;
import io.floe.consensus.compaction.CopyRequest;
import io.floe.consensus.compaction.PassEffects;
import io.floe.consensus.compaction.PassEvent;
import io.floe.consensus.compaction.PassInput;
import io.floe.consensus.compaction.PassResult;
import io.floe.consensus.compaction.PassScope;
import io.floe.consensus.compaction.RewriteEvent;
import io.floe.consensus.compaction.RewriteOwner;
import io.floe.consensus.metadata.core.CommandResult;
import io.floe.consensus.metadata.core.Decision;
import io.floe.consensus.metadata.core.MetadataCommand;
import io.floe.consensus.replication.message.SegmentDescription;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.SegmentId;
import io.floe.model.compaction.CleaningRule;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.PendingRewrite;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.transaction.VisibleBatches;
import io.floe.simulation.World;
import io.floe.simulation.cluster.ClusterFault;
import io.floe.simulation.cluster.disk.ClusterStore;
import io.floe.simulation.cluster.disk.ReplicaFile;
import io.floe.simulation.cluster.disk.StoredBatch;
import io.floe.simulation.cluster.host.SimulatedHost;
import io.floe.simulation.cluster.transaction.AbortLookup;
import io.floe.simulation.cluster.transaction.ClusterTransactions;
import io.floe.simulation.cluster.writer.WriterShell;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The simulator's shell of one [CompactionPass]. Each piece of work takes time, so that the
/// metadata, the leader and the replicas can change under it.
final class PassShell implements PassEffects {
  private static final long WORK_NANOS_MAX = 3 * World.MILLISECOND;
  private static final long STALL_NANOS_MAX = 200 * World.MILLISECOND;

  private final ClusterCompaction cluster;
  private final CompactorShell compactor;
  private final SimulatedHost node;
  private final World<ClusterFault> world;
  private final PartitionId id;
  private final CompactionPass core;

  /// When each command was first proposed.
  private final Map<MetadataCommand, Long> proposedMillis = new HashMap<>();

  private @Nullable SimulatedCleaner cleaner;
  private @Nullable SegmentId writing;

  /// For the checker: the generation that was surveyed, plus the steps of this pass.
  private long generation;

  PassShell(
      ClusterCompaction cluster,
      CompactorShell compactor,
      SimulatedHost node,
      CompactionSchedule.Turn turn) {
    this.cluster = cluster;
    this.compactor = compactor;
    this.node = node;
    world = node.world;
    id = turn.partition();
    core = new CompactionPass(id, node.writerId(), turn.isForced(), cluster.rules, this);
  }

  @Override
  public String toString() {
    return "pass over " + id + ", " + core.state() + ", rewrite " + core.rewriteState();
  }

  void step(PassEvent event) {
    RewriteOwner.State before = core.rewriteState();
    core.step(event, compactor.context());
    if (core.rewriteState() != before) {
      world.tell(() -> node + ": " + this);
      cluster.mayDisturb(node, 60);
    }
  }

  private void afterWork(Runnable then) {
    world.soon(
        world.strikes(60) ? STALL_NANOS_MAX : WORK_NANOS_MAX,
        node.inThisLife(
            () -> {
              if (core.state() != CompactionPass.State.ENDED) {
                then.run();
              }
            }));
  }

  @Override
  public void survey() {
    PassScope scope = compactor.scope(id);
    if (scope == null) {
      afterWork(() -> step(new PassEvent.Failed("the partition could not be checked")));
      return;
    }
    generation = scope.partition().compaction().generation();
    cluster.surveyed(id);
    switch (scope.reason()) {
      case DIRTY_RATIO -> cluster.history.count(CompactionCase.PASS_BY_DIRTY_RATIO);
      case MAX_LAG -> cluster.history.count(CompactionCase.PASS_BY_MAX_LAG);
      case EXPIRED_TOMBSTONES -> cluster.history.count(CompactionCase.PASS_FOR_EXPIRED_TOMBSTONES);
      case QUIET -> cluster.history.count(CompactionCase.PASS_OF_A_QUIET_PARTITION);
      case SMALL_SEGMENTS -> {}
      case null -> {}
    }
    afterWork(() -> step(new PassEvent.Surveyed(scope)));
  }

  @Override
  public void measureSpace(List<NodeId> nodes) {
    SortedMap<NodeId, Long> spareBytes = new TreeMap<>();
    for (NodeId each : nodes) {
      if (cluster.reaches(node, each)) {
        spareBytes.put(each, cluster.spareBytes());
      }
    }
    afterWork(() -> step(new PassEvent.SpaceMeasured(spareBytes)));
  }

  @Override
  public void scan(List<PassInput> inputs, CleaningRule rule, long scratchBytesMax) {
    SimulatedCleaner engine = new SimulatedCleaner(rule, node.compactionBug);
    cleaner = engine;
    afterWork(() -> scanNext(engine, inputs));
  }

  private void scanNext(SimulatedCleaner engine, List<PassInput> inputs) {
    if (inputs.isEmpty()) {
      step(new PassEvent.Scanned(engine.summaries(), null));
      return;
    }
    PassInput input = inputs.getFirst();
    ReplicaFile file = compactor.readable(id, input.id());
    VisibleBatches visible = file == null ? null : visible(input);
    if (file == null || visible == null) {
      step(new PassEvent.Scanned(engine.summaries(), "segment " + input.id() + " is unreadable"));
      return;
    }
    engine.scan(input, List.copyOf(file.batches), visible);
    afterWork(() -> scanNext(engine, inputs.subList(1, inputs.size())));
  }

  /// Null if the aborts cannot be looked up.
  private @Nullable VisibleBatches visible(PassInput input) {
    ClusterTransactions transactions = node.transactions;
    if (transactions == null) {
      return VisibleBatches.of(List.of());
    }
    PartitionRecord record = Objects.requireNonNull(node.metadata().partition(id));
    WriterShell writer = node.writer(id);
    if (writer == null || !writer.record.id().equals(record.last().id())) {
      return null;
    }
    return new AbortLookup(
            transactions,
            cluster.nodes,
            record,
            writer.transactions().stable.list(),
            () -> world.strikes(10))
        .visible(input.id(), input.baseOffset(), input.endOffset(), new HashMap<>());
  }

  @Override
  public void propose(long proposal, MetadataCommand command) {
    long sinceMillis = proposedMillis.computeIfAbsent(command, _ -> cluster.nowMillis());
    if (cluster.mayHoldBack(node, id, () -> decide(command, sinceMillis))) {
      afterWork(() -> step(new RewriteEvent.Answered(proposal, null)));
      return;
    }
    node.metadataClient.propose(
        () -> decide(command, sinceMillis),
        decision -> {
          if (decision == null && command instanceof MetadataCommand.CommitRewrite) {
            cluster.history.count(CompactionCase.COMMIT_OUTCOME_UNKNOWN);
          }
          CommandResult result =
              switch (decision) {
                case null -> null;
                case Decision.Accepted _ -> new CommandResult.Applied(node.appliedIndex());
                case Decision.Refused refused -> new CommandResult.Refused(refused.refusal());
              };
          step(new RewriteEvent.Answered(proposal, result));
        });
  }

  /// Runs in the metadata log, perhaps long after this pass has ended.
  private Decision decide(MetadataCommand command, long sinceMillis) {
    PartitionRecord before = cluster.newest(id);
    Decision decision = cluster.log.run(command);
    if (decision instanceof Decision.Refused) {
      cluster.history.count(CompactionCase.STEP_REFUSED);
    } else if (cluster.newest(id).compaction().generation() > before.compaction().generation()) {
      cluster.history.stepCommitted(id, before, generation++, sinceMillis);
    }
    return decision;
  }

  @Override
  public void write(PendingRewrite rewrite) {
    writing = rewrite.output();
    afterWork(
        () -> {
          if (rewrite.output().equals(writing)) {
            writeNow(rewrite, Objects.requireNonNull(cleaner));
          }
        });
  }

  private void writeNow(PendingRewrite rewrite, SimulatedCleaner engine) {
    SegmentId output = rewrite.output();
    List<PassInput> inputs = engine.inputsOf(rewrite);
    byte[] footer = null;
    for (PassInput input : inputs) {
      ReplicaFile source = compactor.readable(id, input.id());
      if (source == null) {
        step(new RewriteEvent.WorkFailed(output, "segment " + input.id() + " is unreadable"));
        return;
      }
      footer = source.tableAtEnd();
    }
    SegmentRecord first = inputs.getFirst().segment();
    SegmentDescription description =
        new SegmentDescription(
            id, output, first.epoch(), first.baseOffset(), rewrite.owner(), rewrite.targets(), 1);
    List<StoredBatch> batches = engine.output(rewrite);
    node.history.rewrote(description, batches);
    ClusterStore store = node.store();
    ReplicaFile file = store.create(description);
    store.putTable(file, Objects.requireNonNull(footer));
    batches.forEach(batch -> store.append(file, batch));
    long digest = file.digestOf(batches.size());
    RewriteEvent written = new RewriteEvent.Written(output, digest, file.sizeBytes());
    store.finish(
        file,
        inputs.getLast().endOffset(),
        digest,
        isWhole ->
            afterWork(
                () -> step(isWhole ? written : new RewriteEvent.WorkFailed(output, "torn write"))));
  }

  @Override
  public void verify(SegmentId output) {
    ReplicaFile file = node.store().file(output);
    RewriteEvent result =
        file != null && file.bad.isEmpty()
            ? new RewriteEvent.Verified(output)
            : new RewriteEvent.WorkFailed(output, "the output failed its verification");
    afterWork(() -> step(result));
  }

  @Override
  public void send(NodeId target, CopyRequest request) {
    cluster.send(node, target, peer -> peer.requested(node.nodeId(), request));
  }

  @Override
  public void discard(SegmentId output) {
    writing = null;
    node.store().delete(output);
  }

  @Override
  public void ended(PassResult result) {
    world.tell(() -> node + ": pass over " + id + " ends, " + result);
    cluster.history.count(
        switch (result.kind()) {
          case FINISHED -> CompactionCase.PASS_FINISHED;
          case INTERRUPTED -> CompactionCase.PASS_INTERRUPTED;
          case FAILED -> CompactionCase.PASS_FAILED;
        });
    node.later(() -> compactor.passEnded(result));
  }
}
