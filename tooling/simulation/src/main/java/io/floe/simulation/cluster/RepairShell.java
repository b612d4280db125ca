package io.floe.simulation.cluster;

import io.floe.consensus.metadata.core.Decision;
import io.floe.consensus.metadata.core.MetadataCommand;
import io.floe.consensus.replication.core.repair.RepairCore;
import io.floe.consensus.replication.core.repair.RepairEffects;
import io.floe.consensus.replication.core.repair.RepairEvent;
import io.floe.consensus.replication.core.replica.ReplicaStart;
import io.floe.consensus.replication.core.replica.SegmentKnowledge;
import io.floe.consensus.replication.message.ReplicationMessage;
import io.floe.consensus.replication.message.ReplicationMessage.Fetched;
import io.floe.consensus.replication.message.SegmentDescription;
import io.floe.model.NodeId;
import io.floe.model.metadata.ReplicaId;
import io.floe.model.metadata.SegmentState;
import io.floe.simulation.World;
import io.floe.simulation.cluster.ClusterNetwork.Payload;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/// The simulator's shell of one [RepairCore].
final class RepairShell implements RepairEffects {
  private static final long FETCH_TIMEOUT_NANOS = 40 * World.MILLISECOND;
  private static final long RETRY_NANOS = 30 * World.MILLISECOND;

  private final SimulatedHost node;
  private final World<ClusterFault> world;
  final SegmentDescription segment;

  /// Whether it replaces a copy with bytes that went bad.
  boolean wasDamaged;

  final RepairCore core;
  private SegmentState.Sealed sealed;
  private List<StoredBatch> incoming = List.of();

  /// Null for a repair.
  private final @Nullable Pull pull;

  /// A target's copy of the output of a pending rewrite.
  ///
  /// @param onCopied hears the size of each batch
  /// @param onEnded hears whether the store holds the output
  record Pull(NodeId source, IntConsumer onCopied, Consumer<Boolean> onEnded) {}

  RepairShell(
      SimulatedHost node,
      SegmentDescription segment,
      ReplicaStart start,
      SegmentState.Sealed sealed,
      @Nullable ReplicaId replaced,
      @Nullable Pull pull) {
    this.node = node;
    this.pull = pull;
    this.segment = segment;
    this.sealed = sealed;
    world = node.world;
    core =
        new RepairCore(
            segment,
            node.replica(),
            start,
            sealed,
            replaced,
            node.replicationFactor(segment.partition()),
            (id, from, to, reason) ->
                world.tell(
                    () -> node + ": repair of " + id + " " + from + " → " + to + ", " + reason));
  }

  void step(RepairEvent event) {
    core.step(event, this);
  }

  void fetched(Fetched fetched, List<StoredBatch> batches) {
    incoming = batches;
    long digest = core.acceptedDigest();
    long expected = fetched.fromOffset();
    boolean isValid = true;
    for (StoredBatch batch : batches) {
      isValid &=
          batch.baseOffset() == expected
              && (isRewritten()
                  ? batch.epoch() >= segment.epoch()
                  : batch.epoch() == segment.epoch());
      expected = batch.endOffset();
      digest = batch.digestAfter(digest);
    }
    step(
        new RepairEvent.FetchArrived(fetched, isValid && expected == fetched.nextOffset(), digest));
  }

  private boolean isRewritten() {
    return node.history.isOutput(segment.id());
  }

  void stateApplied() {
    if (pull != null) {
      return; // The rewrite target follows the metadata.
    }
    switch (SegmentKnowledge.of(node.metadata(), segment.partition(), segment.id())) {
      case SegmentKnowledge.Unheard unheard -> {}
      case SegmentKnowledge.Unsealed unsealed -> {}
      case SegmentKnowledge.IsSealed now -> {
        sealed = now.sealed();
        step(new RepairEvent.StateApplied(sealed));
      }
      case SegmentKnowledge.Gone gone -> step(new RepairEvent.Gone());
    }
  }

  private ReplicaFile file() {
    return node.store().create(segment);
  }

  @Override
  public void prepare(NodeId source) {
    ReplicaFile file = file();
    byte[] local = isRewritten() ? null : node.localTable(segment);
    if (local != null) {
      table(local);
    } else {
      world.count(ClusterFault.TABLE_FETCHED);
      node.send(source.value(), new ReplicationMessage.FetchTable(1, segment.id()), Payload.NONE);
      world.after(
          FETCH_TIMEOUT_NANOS,
          node.inThisLife(
              () -> {
                if (file.table == null) {
                  step(new RepairEvent.PrepareFailed());
                }
              }));
    }
  }

  void table(byte[] table) {
    ReplicaFile file = file();
    if (file.table == null && isRewritten()) {
      node.store().putTable(file, table);
    } else if (file.table == null) {
      byte[] used = node.bugs.asBug(table, segment.baseOffset());
      node.history.tableLoaded(segment, used);
      node.store().putTable(file, used);
    }
  }

  @Override
  public void rewriteFrom(long offset) {
    node.store().rewriteFrom(file(), offset);
  }

  @Override
  public void fetch(NodeId source, long requestId, long from, long to) {
    node.send(
        source.value(),
        new ReplicationMessage.Fetch(requestId, segment.id(), from, to, 1_000, true),
        Payload.NONE);
    world.after(
        FETCH_TIMEOUT_NANOS, node.inThisLife(() -> step(new RepairEvent.FetchFailed(requestId))));
  }

  @Override
  public void append(long baseOffset, long endOffset, long digest) {
    ReplicaFile file = file();
    for (StoredBatch batch : incoming) {
      node.store().append(file, batch);
      if (pull != null) {
        pull.onCopied.accept(batch.info().sizeBytes());
      }
    }
  }

  @Override
  public void finish(long endOffset, long digest) {
    node.store()
        .finish(
            file(),
            endOffset,
            digest,
            isWhole ->
                node.run(
                    () -> {
                      if (isWhole) {
                        node.history.trace.copied(node.nodeId().value(), segment.id(), endOffset);
                      }
                      step(isWhole ? new RepairEvent.Finished() : new RepairEvent.Unfinished());
                    }));
  }

  @Override
  public void proposeReplaceReplica(SegmentState.Sealed seen, @Nullable ReplicaId replaced) {
    node.repairs().offered(segment.id(), seen);
    node.submit(
        MetadataCommand.ReplaceReplica.offering(
            node.metadata().featureLevel(),
            segment.partition(),
            segment.id(),
            seen,
            replaced,
            node.replica(),
            node.writerId().incarnation()),
        decision -> {
          if (decision == null) {
            step(new RepairEvent.ProposalUnknown());
          } else if (decision instanceof Decision.Refused) {
            step(new RepairEvent.ProposalRefused());
          } else {
            world.count(ClusterFault.REPLICA_REPLACED);
            readMetadata();
          }
        });
  }

  @Override
  public void readMetadata() {
    node.readMetadata(
        this::stateApplied, () -> world.after(RETRY_NANOS, node.inThisLife(this::readMetadata)));
  }

  @Override
  public void delete() {
    node.store().delete(segment.id());
  }

  @Override
  public void failed(String why) {
    world.after(RETRY_NANOS, node.inThisLife(this::retry));
  }

  private void retry() {
    List<NodeId> sources =
        pull == null ? node.repairs().sources(sealed.replicas()) : List.of(pull.source);
    if (sources.isEmpty()) {
      world.after(RETRY_NANOS, node.inThisLife(this::retry));
    } else {
      step(new RepairEvent.Retry(sources));
    }
  }

  @Override
  public void done(boolean isListed) {
    if (isListed && pull == null) {
      world.count(ClusterFault.COPY_REPAIRED);
      if (wasDamaged && file().isSealed() && file().bad.isEmpty()) {
        node.history.outcome(ClusterOutcome.DAMAGED_COPY_MADE_ANEW);
      }
    }
    node.later(() -> node.repairs().forget(this));
    if (pull != null) {
      node.later(() -> pull.onEnded.accept(isListed));
    }
  }
}
