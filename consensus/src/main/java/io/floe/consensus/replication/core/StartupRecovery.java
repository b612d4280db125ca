package io.floe.consensus.replication.core;

import io.floe.consensus.metadata.core.MetadataCommand.SealAndOpenItem;
import io.floe.consensus.replication.core.replica.ReplicaDisposition;
import io.floe.model.PartitionId;
import io.floe.model.SegmentId;
import io.floe.model.batch.ChainDigest;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.PendingRewrite;
import io.floe.model.metadata.ReplicaId;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.SegmentState;
import io.floe.model.metadata.TopicRecord;
import io.floe.model.metadata.WriterId;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.pcollections.PVector;

/// The plan for the replicas that a node's previous incarnation left in its store. The node makes
/// the plan before it serves.
///
/// A restarted writer never resumes its segment. If this store is the whole replica set, its
/// recovered end is the segment's end: every acknowledgement waited for this store's sync, so the
/// store holds every acknowledged record. The plan seals such a segment at that end, and opens the
/// successor with a new epoch. With several replicas, no single store knows the end. The seal
/// triggers then start a seal on failure, in which this store is one of the fenced replicas.
///
/// A replica of any other unsealed segment is left unchanged. It accepts appends, fences and
/// recovery writes again.
///
/// A replica is deleted only if the metadata has removed it. Either its segment has left the chain,
/// or the segment was sealed without this store and the replica is incomplete or superfluous. A
/// complete replica of an under-replicated segment is kept, because the previous incarnation may
/// have proposed it with `ReplaceReplica`. The metadata for the plan must include this
/// incarnation's registration, which makes it newer than anything that the previous incarnation
/// knew.
///
/// The output of a pending rewrite is kept, although no chain lists it yet.
///
/// @param toSeal the seals to propose to the metadata log, in partition order
/// @param toFinish the segments without a footer that are sealed in the metadata, or are about to
///   be
/// @param toComplete the final replicas that lack records which other stores hold
/// @param toDelete the segments that no partition lists any more, or that were sealed without this
///   store
/// @param unheardOf the segments that are newer than any in the metadata. The metadata has been
///   rolled back, and would assign their ids again
/// @param troubles the problems to report to an operator; each names the partition, the segment and
///   any affected offsets
public record StartupRecovery(
    List<SealAndOpenItem> toSeal,
    List<Finish> toFinish,
    List<Complete> toComplete,
    List<SegmentId> toDelete,
    List<SegmentId> unheardOf,
    List<String> troubles) {

  /// The result of the store's recovery for a segment without a footer.
  ///
  /// @param endOffset the end of the segment's durable records
  /// @param digest the chain digest at `endOffset`
  /// @param inDoubt the unreadable offsets of the last commit group before a crash; may be empty
  /// @param damaged the acknowledged offsets below `endOffset` that are unreadable
  public record Recovered(
      SegmentId id, long endOffset, long digest, Offsets inDoubt, List<Offsets> damaged) {
    public Recovered {
      damaged = List.copyOf(damaged);
    }
  }

  /// Offsets [from, to).
  public record Offsets(long from, long to) {}

  /// A footer to write.
  ///
  /// @param chain the partition's segment chain, as it was before this incarnation changed it
  /// @param index the segment's index in `chain`
  public record Finish(
      SegmentId segment, long endOffset, PVector<SegmentRecord> chain, int index) {}

  /// A final replica that needs repair.
  ///
  /// @param missing the offsets that this store cannot read, in order; never empty
  /// @param sources the other final replicas; never empty
  public record Complete(
      PartitionId partition,
      SegmentId segment,
      List<Offsets> missing,
      long endOffset,
      long digest,
      List<ReplicaId> sources) {
    public Complete {
      missing = List.copyOf(missing);
      sources = List.copyOf(sources);
    }
  }

  public StartupRecovery {
    toSeal = List.copyOf(toSeal);
    toFinish = List.copyOf(toFinish);
    toComplete = List.copyOf(toComplete);
    toDelete = List.copyOf(toDelete);
    unheardOf = List.copyOf(unheardOf);
    troubles = List.copyOf(troubles);
  }

  /// Makes the plan. The result depends only on the arguments.
  ///
  /// @param self this process incarnation
  /// @param replica this store
  /// @param held every segment in the store, with or without a footer
  public static StartupRecovery plan(
      MetadataState metadata,
      WriterId self,
      ReplicaId replica,
      List<Recovered> recovered,
      List<SegmentId> held) {
    return plan(metadata, self, replica, recovered, held, true);
  }

  /// Makes the plan, optionally with a planted bug.
  ///
  /// @param keepsPendingOutputs false only in a simulation that plants that bug
  public static StartupRecovery plan(
      MetadataState metadata,
      WriterId self,
      ReplicaId replica,
      List<Recovered> recovered,
      List<SegmentId> held,
      boolean keepsPendingOutputs) {
    Planner planner = new Planner(self, replica, recovered, held);
    SortedSet<SegmentId> listed = new TreeSet<>();
    for (TopicRecord topic : metadata.topics()) {
      for (PartitionRecord partition : topic.partitions()) {
        partition.chain().forEach(segment -> listed.add(segment.id()));
        PendingRewrite pending = partition.compaction().pending();
        if (pending != null && keepsPendingOutputs) {
          listed.add(pending.output());
        }
        planner.plan(topic, new PartitionId(topic.id(), partition.index()), partition);
      }
    }
    List<SegmentId> orphans = new ArrayList<>();
    List<SegmentId> unheardOf = new ArrayList<>();
    for (SegmentId id : held) {
      if (!listed.contains(id)) {
        (id.value() < metadata.nextSegmentId() ? orphans : unheardOf).add(id);
      }
    }
    orphans.addAll(planner.toDelete);
    return new StartupRecovery(
        planner.toSeal, planner.toFinish, planner.toComplete, orphans, unheardOf, planner.troubles);
  }

  private static final class Planner {
    private final WriterId self;
    private final ReplicaId replica;
    private final SortedSet<SegmentId> held;
    private final SortedMap<SegmentId, Recovered> recovered = new TreeMap<>();
    private final List<SealAndOpenItem> toSeal = new ArrayList<>();
    private final List<Finish> toFinish = new ArrayList<>();
    private final List<Complete> toComplete = new ArrayList<>();
    private final List<SegmentId> toDelete = new ArrayList<>();
    private final List<String> troubles = new ArrayList<>();

    Planner(WriterId self, ReplicaId replica, List<Recovered> recovered, List<SegmentId> held) {
      this.self = self;
      this.replica = replica;
      this.held = new TreeSet<>(held);
      recovered.forEach(segment -> this.recovered.put(segment.id(), segment));
    }

    void plan(TopicRecord topic, PartitionId id, PartitionRecord partition) {
      for (int index = 0; index < partition.chain().size(); index++) {
        SegmentRecord segment = partition.chain().get(index);
        if (segment.state() instanceof SegmentState.Sealed sealed) {
          planSealed(topic, id, partition.chain(), index, sealed);
        } else if (!segment.writer().equals(self) || !segment.replicas().contains(replica)) {
          planUnsealed(id, partition.chain(), index);
        }
      }
    }

    private void planSealed(
        TopicRecord topic,
        PartitionId id,
        PVector<SegmentRecord> chain,
        int index,
        SegmentState.Sealed sealed) {
      SegmentRecord segment = chain.get(index);
      Recovered found = recovered.get(segment.id());
      if (!sealed.replicas().contains(replica)) {
        planUnlisted(topic, segment, sealed, found);
        return;
      }
      if (found == null && held.contains(segment.id())) {
        return; // The replica already has its footer.
      }
      long end = found == null ? segment.baseOffset() : found.endOffset();
      List<Offsets> missing = missing(found, end, sealed.endOffset());
      List<ReplicaId> sources =
          sealed.replicas().stream().filter(other -> !other.equals(replica)).toList();
      if (missing.isEmpty() && segment.isRewritten()) {
        // The footer is lost, and a rewritten segment's producer state cannot be rebuilt from its
        // batches.
        missing = List.of(new Offsets(segment.baseOffset(), sealed.endOffset()));
      }
      if (!missing.isEmpty() && !sources.isEmpty()) {
        toComplete.add(
            new Complete(id, segment.id(), missing, sealed.endOffset(), sealed.digest(), sources));
      } else if (found == null) {
        troubles.add(
            name(id, segment.id())
                + ": sealed at offset "
                + sealed.endOffset()
                + " but not in the store");
      } else if (end < sealed.endOffset()) {
        troubles.add(
            name(id, segment.id())
                + ": sealed at offset "
                + sealed.endOffset()
                + " but the store can read only to "
                + found.endOffset()
                + "; what is readable is served, reads beyond fail");
      } else {
        // The process ended before the footer was written.
        toFinish.add(new Finish(found.id(), sealed.endOffset(), chain, index));
      }
    }

    private static List<Offsets> missing(@Nullable Recovered found, long end, long sealedEnd) {
      List<Offsets> missing = new ArrayList<>();
      if (found != null) {
        for (Offsets range : found.damaged()) {
          if (range.from() < Math.min(end, sealedEnd)) {
            missing.add(new Offsets(range.from(), Math.min(range.to(), sealedEnd)));
          }
        }
      }
      if (end < sealedEnd) {
        missing.add(new Offsets(end, sealedEnd));
      }
      return missing;
    }

    private void planUnlisted(
        TopicRecord topic,
        SegmentRecord segment,
        SegmentState.Sealed sealed,
        @Nullable Recovered found) {
      if (!held.contains(segment.id())) {
        return;
      }
      boolean isComplete =
          found == null || (found.endOffset() >= sealed.endOffset() && found.damaged().isEmpty());
      if (!isComplete
          || ReplicaDisposition.isSuperfluous(sealed, replica, topic.replicationFactor())) {
        toDelete.add(segment.id());
      }
    }

    private void planUnsealed(PartitionId id, PVector<SegmentRecord> chain, int index) {
      SegmentRecord segment = chain.get(index);
      boolean isOwn = segment.writer().node().equals(self.node());
      boolean isOnlyReplica = segment.replicas().size() == 1;
      if (isOwn && isOnlyReplica) {
        seal(id, chain, index);
      }
    }

    private void seal(PartitionId id, PVector<SegmentRecord> chain, int index) {
      SegmentRecord segment = chain.get(index);
      if (!segment.replicas().contains(replica)) {
        // This store cannot tell what the node's previous store acknowledged.
        troubles.add(
            name(id, segment.id())
                + ": was written to another store of this node, which is gone; the partition is not"
                + " served");
        return;
      }
      Recovered found = recovered.get(segment.id());
      long end = found == null ? segment.baseOffset() : found.endOffset();
      long digest = found == null ? ChainDigest.start(segment.id().value()) : found.digest();
      boolean damaged = found != null && !found.damaged().isEmpty();
      if (found != null) {
        report(id, found);
        toFinish.add(new Finish(found.id(), end, chain, index));
      }
      toSeal.add(
          new SealAndOpenItem(
              id,
              segment.id(),
              segment.state() instanceof SegmentState.Sealing sealing ? sealing.attempt() : 0,
              end,
              digest,
              damaged,
              segment.replicas(),
              false,
              self,
              List.of(replica),
              1));
    }

    private static String name(PartitionId id, SegmentId segment) {
      return "partition " + id + ", segment " + segment;
    }

    private void report(PartitionId id, Recovered found) {
      Offsets inDoubt = found.inDoubt();
      if (inDoubt.from() < inDoubt.to()) {
        troubles.add(
            name(id, found.id())
                + ": what was written from offset "
                + inDoubt.from()
                + " on just before the crash cannot be read; no other replica exists, so it counts as"
                + " never acknowledged");
      }
      for (Offsets range : found.damaged()) {
        troubles.add(
            name(id, found.id())
                + ": acknowledged offsets "
                + range.from()
                + " to "
                + (range.to() - 1)
                + " are damaged; reads there fail, what lies behind is served");
      }
    }
  }
}
