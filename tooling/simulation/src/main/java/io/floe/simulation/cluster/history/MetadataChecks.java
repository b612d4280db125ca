package io.floe.simulation.cluster.history;

import io.floe.consensus.metadata.core.MetadataEvent;
import io.floe.consensus.metadata.core.MetadataEvent.SealedAndOpened;
import io.floe.consensus.replication.message.SegmentDescription;
import io.floe.model.PartitionId;
import io.floe.model.batch.ChainDigest;
import io.floe.model.metadata.FeatureLevel;
import io.floe.model.metadata.ForcedGap;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.NodeRecord;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.ReplicaId;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.SegmentState;
import io.floe.model.metadata.TopicRecord;
import io.floe.simulation.World;
import io.floe.simulation.cluster.ClusterFault;
import io.floe.simulation.cluster.ClusterOutcome;
import io.floe.simulation.cluster.disk.ClusterStore;
import io.floe.simulation.cluster.disk.ReplicaFile;
import io.floe.simulation.cluster.disk.StoredBatch;
import io.floe.simulation.cluster.host.SimulatedHost;
import java.util.List;
import java.util.Objects;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/// Checks each committed metadata entry against the [ClusterHistory].
public final class MetadataChecks {

  private final ClusterHistory history;
  private final World<ClusterFault> world;
  private final SegmentTraceWriter trace;
  private ObjLongConsumer<SegmentDescription> onSeal = (_, _) -> {};

  MetadataChecks(ClusterHistory history) {
    this.history = history;
    world = history.world;
    trace = history.trace;
  }

  /// The listener hears each segment that is sealed without force, and its end offset.
  public void onSeal(ObjLongConsumer<SegmentDescription> listener) {
    onSeal = listener;
  }

  /// Records went from the front of a log: committed ones, and with whole segments only.
  private void trimmed(MetadataEvent.Trimmed item, MetadataState before) {
    PartitionRecord partition = Objects.requireNonNull(before.partition(item.partition()));
    SegmentRecord last = partition.last();
    ClusterHistory.check(
        item.logStartOffset() >= partition.logStartOffset()
            && item.logStartOffset()
                <= Math.max(
                    last.baseOffset(),
                    history.of(SegmentDescription.of(item.partition(), last)).committed()),
        "log start is committed",
        "%s of %s",
        item,
        partition);
    world.count(ClusterFault.TRIMMED);
    if (item.producersAtStart() != null) {
      world.count(ClusterFault.TRIMMED_TO_AN_EMPTY_SEGMENT);
    }
    for (SegmentRecord segment : partition.chain()) {
      if (segment.id().equals(item.first())) {
        break;
      }
      ClusterHistory.check(
          segment.state() instanceof SegmentState.Sealed sealed
              && sealed.endOffset() <= item.logStartOffset(),
          "what is kept stays",
          "%s went by %s",
          segment,
          item);
      history.of(item.partition()).removed.add(segment);
    }
  }

  /// A seal was committed.
  ///
  /// @param attempt that its proposer fenced the copies with, 0 for a planned roll
  public void committed(SealedAndOpened item, MetadataState before, long attempt) {
    trace.sealed(item, attempt);
    PartitionRecord partition = Objects.requireNonNull(before.partition(item.partition()));
    long current =
        partition.last().state() instanceof SegmentState.Sealing sealing ? sealing.attempt() : 0;
    ClusterHistory.check(
        attempt == current,
        "I6 SealOnce",
        "segment %s is sealed by attempt %s, it is at %s",
        item.segment(),
        attempt,
        current);
  }

  public void metadataChanged(
      MetadataEvent event, MetadataState before, MetadataState after, List<SimulatedHost> nodes) {
    history.newest = after;
    trace.metadataChanged(event, after);
    if (event instanceof MetadataEvent.SegmentsSealedAndOpened seals) {
      for (SealedAndOpened item : seals.applied()) {
        sealed(item, before, nodes);
        history.checkLog(
            item.partition(), Objects.requireNonNull(after.partition(item.partition())));
      }
    }
    if (event instanceof MetadataEvent.SegmentForceSealed forced) {
      forced(forced, before);
      PartitionId partition = forced.change().partition();
      history.checkLog(partition, Objects.requireNonNull(after.partition(partition)));
    }
    if (event instanceof MetadataEvent.ReplicaReplaced replaced) {
      replaced(replaced, nodes);
    }
    if (event instanceof MetadataEvent.NodeRegistered registered) {
      registered(registered.node(), before.node(registered.node().id()));
    }
    if (event instanceof MetadataEvent.RewriteCommitted rewrite) {
      history.of(SegmentDescription.of(rewrite.partition(), rewrite.output())).isSwappedIn = true;
      Objects.requireNonNull(before.partition(rewrite.partition())).chain().stream()
          .filter(segment -> rewrite.inputs().contains(segment.id()))
          .forEach(history.of(rewrite.partition()).removed::add);
    }
    if (event instanceof MetadataEvent.PartitionsTrimmed trims) {
      trims.applied().forEach(item -> trimmed(item, before));
    }
  }

  /// Checks the chain of every partition.
  public void checkChains(MetadataState state) {
    for (TopicRecord topic : state.topics()) {
      for (PartitionRecord partition : topic.partitions()) {
        chain(new PartitionId(topic.id(), partition.index()), partition);
      }
    }
  }

  /// The stores of a node are numbered in order here.
  private static void registered(NodeRecord node, @Nullable NodeRecord before) {
    ClusterHistory.check(
        before == null || node.store().value() >= before.store().value(),
        "I13 UncleanExcluded",
        "%s takes the place of %s, which came after it",
        node,
        before);
  }

  /// Another copy of a sealed segment is listed.
  private void replaced(MetadataEvent.ReplicaReplaced event, List<SimulatedHost> nodes) {
    ReplicaId added = event.added();
    SegmentHistory of = history.segments.get(event.segment());
    if (added == null || of == null) {
      return;
    }
    if (of.leftOut.contains(added)) {
      history.outcome(ClusterOutcome.LAGGARD_COMPLETED);
    }
    ReplicaId removed = event.removed();
    if (removed != null && !nodes.get(removed.node().value() - 1).replica().equals(removed)) {
      history.outcome(ClusterOutcome.LOST_COPY_REPLACED);
    }
  }

  /// An operator gave up what the copies that cannot be reached may hold. Whatever was promised of
  /// it must lie inside of the gap that the metadata tells of from now on.
  private void forced(MetadataEvent.SegmentForceSealed event, MetadataState before) {
    SealedAndOpened item = event.change();
    PartitionRecord record = Objects.requireNonNull(before.partition(item.partition()));
    SegmentHistory of = history.of(SegmentDescription.of(item.partition(), record.last()));
    ClusterHistory.check(
        of.sealed == null, "I6 SealOnce", "segment %s sealed twice", item.segment());
    of.sealed = item.sealed();
    long everAssigned = of.assigned.isEmpty() ? 0 : of.assigned.lastEntry().getValue().endOffset();
    ClusterHistory.check(
        event.gap().toOffset() >= everAssigned,
        "I1 UniqueContent",
        "%s, offsets were given to %s",
        event,
        everAssigned);
    history.outcome(ClusterOutcome.SEALED_BY_FORCE);
    PartitionHistory partition = history.of(item.partition());
    if (partition.ackedOffsets.values().removeIf(offset -> isIn(event.gap(), offset))) {
      history.outcome(ClusterOutcome.LOSS_ON_RECORD);
    }
    partition.readContents.keySet().removeIf(offset -> isIn(event.gap(), offset));
  }

  static boolean isIn(ForcedGap gap, long offset) {
    return gap.fromOffset() <= offset && offset < gap.toOffset();
  }

  private void sealed(SealedAndOpened item, MetadataState before, List<SimulatedHost> nodes) {
    PartitionRecord partition = Objects.requireNonNull(before.partition(item.partition()));
    SegmentRecord last = partition.last();
    SegmentHistory of = history.of(SegmentDescription.of(item.partition(), last));
    SegmentState.Sealed sealed = item.sealed();
    long end = sealed.endOffset();
    ClusterHistory.check(
        end >= of.ackedEnd && end >= of.exposedEnd,
        "I4 SealCoversAcked",
        "segment %s sealed at %s, acked to %s, exposed to %s",
        item.segment(),
        end,
        of.ackedEnd,
        of.exposedEnd);
    ClusterHistory.check(
        of.sealed == null, "I6 SealOnce", "segment %s sealed twice", item.segment());
    of.sealed = sealed;
    onSeal.accept(of.description, end);
    if (end == last.baseOffset()) {
      world.count(ClusterFault.EMPTY_SEGMENT_SEALED);
      return;
    }
    long digest = ChainDigest.start(last.id().value());
    for (StoredBatch batch : of.assigned.headMap(end).values()) {
      digest = batch.digestAfter(digest);
    }
    ClusterHistory.check(
        digest == sealed.digest(), "I6 SealOnce", "segment %s: digest at %s", last.id(), end);
    tellOutcomes(of, last, sealed, nodes);
    int holders = 0;
    for (ReplicaId replica : sealed.replicas()) {
      holders += holds(replica, last, of, end, nodes) ? 1 : 0;
    }
    boolean mayOmitDamaged =
        last.state() instanceof SegmentState.Sealing
            && before.featureLevel().isAtLeast(FeatureLevel.CLUSTER_SETTINGS);
    long omitted =
        mayOmitDamaged
            ? of.unwritable.stream().filter(each -> !sealed.replicas().contains(each)).count()
            : 0;
    ClusterHistory.check(
        holders >= Math.max(1, last.ackQuorum() - omitted),
        "I7 SealedReplicated",
        "segment %s sealed at %s is held by %s of %s",
        last.id(),
        end,
        holders,
        sealed.replicas());
    if (holders < last.ackQuorum()) {
      history.outcome(ClusterOutcome.SEALED_BELOW_THE_ACK_QUORUM);
    }
  }

  private void tellOutcomes(
      SegmentHistory of,
      SegmentRecord last,
      SegmentState.Sealed sealed,
      List<SimulatedHost> nodes) {
    if (of.wasDamaged) {
      history.outcome(ClusterOutcome.SEALED_IN_SPITE_OF_DAMAGE);
    }
    if (!(last.state() instanceof SegmentState.Sealing sealing)) {
      of.leftOut =
          last.replicas().stream().filter(each -> !sealed.replicas().contains(each)).toList();
      return;
    }
    if (sealing.attempt() > 1) {
      history.outcome(ClusterOutcome.SEALED_BY_THE_HIGHEST_ATTEMPT);
    }
    for (ReplicaId replica : last.replicas()) {
      ReplicaId now = nodes.get(replica.node().value() - 1).replica();
      if (!now.equals(replica) && !sealed.replicas().contains(now)) {
        history.outcome(ClusterOutcome.SEALED_WITHOUT_THE_WIPED_STORE);
      }
    }
  }

  /// Whether a store holds all of a segment, or did until its disk was wiped or damaged.
  private static boolean holds(
      ReplicaId replica,
      SegmentRecord segment,
      SegmentHistory of,
      long end,
      List<SimulatedHost> nodes) {
    if (of.syncedEnds.getOrDefault(ClusterHistory.name(replica), segment.baseOffset()) < end) {
      return false;
    }
    ClusterStore store = nodes.get(replica.node().value() - 1).store();
    if (!store.incarnation().equals(replica.incarnation())) {
      return true;
    }
    ReplicaFile file = store.file(segment.id());
    return file != null
        && ((file.syncedEnd() >= end && file.torn.headSet(end).isEmpty())
            || !file.damaged.isEmpty()
            || !file.inDoubt.isEmpty()
            || file.wasPowerLost);
  }

  private void chain(PartitionId id, PartitionRecord partition) {
    long expected = partition.afterGaps(history.of(id).startOffset);
    int epoch = -1;
    @Nullable SegmentRecord previous = null;
    for (SegmentRecord segment : history.everything(id, partition)) {
      ClusterHistory.check(
          segment.baseOffset() == expected, "I8 ChainContiguous", "%s of %s", segment, id);
      ClusterHistory.check(
          segment.epoch() >= epoch
              && (previous == null
                  || (segment.epoch() == previous.epoch())
                      == previous.writer().equals(segment.writer())
                  || segment.epoch() > previous.epoch()),
          "I8 ChainContiguous",
          "epoch of %s after %s",
          segment,
          previous);
      epoch = segment.epoch();
      if (segment.state() instanceof SegmentState.Sealed sealed) {
        expected = partition.afterGaps(sealed.endOffset());
        SegmentState.Sealed known =
            Objects.requireNonNull(history.segments.get(segment.id())).sealed;
        ClusterHistory.check(
            known != null
                && known.endOffset() == sealed.endOffset()
                && known.digest() == sealed.digest(),
            "I6 SealOnce",
            "%s was %s",
            segment,
            known);
      } else {
        ClusterHistory.check(
            segment.equals(partition.last()), "I8 ChainContiguous", "%s is not the last", segment);
      }
      previous = segment;
    }
  }
}
