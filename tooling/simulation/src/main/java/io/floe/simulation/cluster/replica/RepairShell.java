package io.floe.simulation.cluster.replica;

import io.floe.consensus.metadata.core.Decision;
import io.floe.consensus.metadata.core.MetadataCommand;
import io.floe.consensus.replication.core.repair.CopyPacer;
import io.floe.consensus.replication.core.repair.RepairCore;
import io.floe.consensus.replication.core.repair.RepairEffects;
import io.floe.consensus.replication.core.repair.RepairEvent;
import io.floe.consensus.replication.core.repair.RepairState;
import io.floe.consensus.replication.core.replica.ReplicaStart;
import io.floe.consensus.replication.core.replica.SegmentKnowledge;
import io.floe.consensus.replication.message.ReplicationMessage;
import io.floe.consensus.replication.message.ReplicationMessage.Fetched;
import io.floe.consensus.replication.message.SegmentDescription;
import io.floe.model.NodeId;
import io.floe.model.metadata.ReplicaId;
import io.floe.model.metadata.ReplicationThrottle;
import io.floe.model.metadata.SegmentState;
import io.floe.simulation.World;
import io.floe.simulation.cluster.ClusterFault;
import io.floe.simulation.cluster.ClusterOutcome;
import io.floe.simulation.cluster.disk.ReplicaFile;
import io.floe.simulation.cluster.disk.StoredBatch;
import io.floe.simulation.cluster.host.ClusterNetwork.Payload;
import io.floe.simulation.cluster.host.SimulatedHost;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/// The simulator's shell of one [RepairCore].
public final class RepairShell implements RepairEffects {
  private static final long FETCH_TIMEOUT_NANOS = 40 * World.MILLISECOND;
  private static final long RETRY_NANOS = 30 * World.MILLISECOND;

  private static final long BUSY_PAUSE_NANOS = 10 * World.MILLISECOND;
  private static final int FETCH_BYTES_MAX = 1_000;

  private final SimulatedHost node;
  private final World<ClusterFault> world;
  final SegmentDescription segment;

  /// Whether it replaces a copy with bytes that went bad.
  boolean wasDamaged;

  /// Whether the metadata lists no replica here, and the store had none.
  private final boolean isNewReplica;

  public final RepairCore core;
  private List<StoredBatch> incoming = List.of();

  /// The fetch that was sent last; null after a busy source has refused it.
  private @Nullable Fetch outstanding;

  private long sends;

  private record Fetch(NodeId source, long requestId, long from, long to) {}

  /// Null for a repair.
  private final @Nullable Pull pull;

  /// A target's copy of the output of a pending rewrite.
  ///
  /// @param onCopied hears the size of each batch
  /// @param onEnded hears whether the store holds the output
  public record Pull(NodeId source, IntConsumer onCopied, Consumer<Boolean> onEnded) {}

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
    world = node.world;
    isNewReplica =
        !sealed.replicas().contains(node.replica()) && node.store().file(segment.id()) == null;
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

  public void step(RepairEvent event) {
    core.step(event, this);
  }

  public void fetched(Fetched fetched, List<StoredBatch> batches) {
    incoming = batches;
    int sizeBytes = batches.stream().mapToInt(batch -> batch.info().sizeBytes()).sum();
    node.repairs().copyPacer.received(sizeBytes, throttle(), world.nowNanos());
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

  public void refused(ReplicationMessage.FetchRefused refused) {
    Fetch fetch = outstanding;
    if (refused.reason() != ReplicationMessage.FetchRefused.Reason.BUSY) {
      step(new RepairEvent.FetchFailed(refused.requestId()));
    } else if (fetch != null && fetch.requestId == refused.requestId()) {
      node.history.outcome(ClusterOutcome.REPAIR_REFUSED_BY_A_BUSY_SOURCE);
      outstanding = null;
      world.after(
          BUSY_PAUSE_NANOS,
          node.inThisLife(() -> fetchInTurn(fetch, node.repairs().copyPacer.nextTurn())));
    }
  }

  public boolean isPull() {
    return pull != null;
  }

  private long throttle() {
    return pull == null
        ? ReplicationThrottle.FOLLOWER.bytesPerSecond(
            node.metadata(), node.nodeId(), segment.partition())
        : ReplicationThrottle.UNLIMITED;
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
      case SegmentKnowledge.IsSealed now -> step(new RepairEvent.StateApplied(now.sealed()));
      case SegmentKnowledge.Gone gone -> step(new RepairEvent.Gone());
    }
  }

  private ReplicaFile file() {
    return node.store().create(segment);
  }

  @Override
  public void prepare(NodeId source) {
    ReplicaFile file = file();
    byte[] local = isRewritten() ? null : node.writing.localTable(segment);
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

  public void table(byte[] table) {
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
    fetchInTurn(new Fetch(source, requestId, from, to), node.repairs().copyPacer.nextTurn());
  }

  private void fetchInTurn(Fetch fetch, CopyPacer.Turn turn) {
    if (core.state() != RepairState.COPYING) {
      return;
    }
    CopyPacer pacer = node.repairs().copyPacer;
    long pauseNanos = pacer.pauseNanos(turn, throttle(), world.nowNanos());
    if (pauseNanos > 0) {
      node.history.outcome(ClusterOutcome.REPAIR_PACED);
      world.after(pauseNanos, node.inThisLife(() -> fetchInTurn(fetch, turn)));
      return;
    }
    outstanding = fetch;
    long send = ++sends;
    int maxBytes = Math.min(FETCH_BYTES_MAX, pacer.fetchBytes(throttle()));
    node.send(
        fetch.source.value(),
        new ReplicationMessage.Fetch(
            fetch.requestId, segment.id(), fetch.from, fetch.to, maxBytes, true),
        Payload.NONE);
    world.after(
        FETCH_TIMEOUT_NANOS,
        node.inThisLife(
            () -> {
              if (send == sends && outstanding != null) {
                step(new RepairEvent.FetchFailed(fetch.requestId));
              }
            }));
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
                      if (isWhole && node.repairs().get(segment.id()) == this && pull == null) {
                        node.repairs().installed(segment.id());
                      }
                      step(isWhole ? new RepairEvent.Finished() : new RepairEvent.Unfinished());
                    }));
  }

  @Override
  public void proposeReplaceReplica(SegmentState.Sealed seen, @Nullable ReplicaId replaced) {
    node.metadataClient.submit(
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
    node.metadataClient.readMetadata(
        this::stateApplied, () -> world.after(RETRY_NANOS, node.inThisLife(this::readMetadata)));
  }

  @Override
  public void delete() {
    node.store().delete(segment.id());
  }

  @Override
  public void interrupted(String why, RepairEvent.Retry retry) {
    world.after(RETRY_NANOS, node.inThisLife(() -> step(retry)));
  }

  @Override
  public void failed(String why) {
    if (pull == null) {
      if (isNewReplica && !file().isSealed()) {
        delete(); // As a node discards the separate file into which it copies.
      }
      end(false);
    } else {
      world.after(
          RETRY_NANOS, node.inThisLife(() -> step(new RepairEvent.Retry(List.of(pull.source)))));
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
    end(isListed);
  }

  private void end(boolean isListed) {
    if (pull == null) {
      node.later(() -> node.repairs().repairEnded(this, isListed));
    } else {
      node.later(() -> node.repairs().pullEnded(this));
      node.later(() -> pull.onEnded.accept(isListed));
    }
  }
}
