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

/// What a node's former life left behind, and what is to be done about it before it serves.
///
/// A restarted writer never resumes its segment. When this store is the whole replica set, the end
/// that it recovered is the agreed end: it holds every acknowledged record, since each
/// acknowledgement waited for exactly this store's sync. So such a segment is sealed here, at that
/// end, and its successor opened with a new epoch. With several replicas nobody knows the end
/// alone: the segment is left to a seal on failure, which the seal triggers start, and this store
/// is one of those that are asked.
///
/// A copy of an unsealed segment stays as it is: it takes appends, fences and recovery writes
/// again.
///
/// A copy is deleted only when the metadata took it away: its segment left the chain, or was sealed
/// without this store while the copy here is not whole or enough others are listed. A whole one
/// that others are still wanted beside stays: the former life may have offered it
/// (`ReplaceReplica`). The metadata that is planned with must hold this life's registration: it is
/// then newer than all that the former life knew.
///
/// The output of a pending rewrite stays although no chain lists it yet.
///
/// @param toSeal what the metadata log has to be told, in partition order
/// @param toFinish segments that the metadata log knows (or will know) as sealed and that have no
///   footer yet
/// @param toComplete final copies of which something is missing here that other stores hold
/// @param toDelete segments that no partition lists any more, or that were sealed without this
///   store
/// @param unheardOf segments that are newer than all that the metadata knows: it was set back, and
///   its ids would be given out again
/// @param troubles what a human must know; each names partition, segment and offsets
public record StartupRecovery(
    List<SealAndOpenItem> toSeal,
    List<Finish> toFinish,
    List<Complete> toComplete,
    List<SegmentId> toDelete,
    List<SegmentId> unheardOf,
    List<String> troubles) {

  /// What a store's recovery says of a segment without a footer.
  ///
  /// @param endOffset end of its readable, durable prefix
  /// @param digest chain digest there
  /// @param inDoubt offsets of the last group before a crash that cannot be read; empty if from =
  ///   to
  /// @param damaged acknowledged offsets below the end that cannot be read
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
  /// @param chain of its partition, as it was before this life
  /// @param index of the segment in it
  public record Finish(
      SegmentId segment, long endOffset, PVector<SegmentRecord> chain, int index) {}

  /// A final copy that is not whole.
  ///
  /// @param missing offsets that cannot be read here, in order, not empty
  /// @param sources other final replicas, never empty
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

  /// Plans. Decides only from its arguments.
  ///
  /// @param self this life of this process
  /// @param replica this store
  /// @param held every segment in the store, footers or not
  public static StartupRecovery plan(
      MetadataState metadata,
      WriterId self,
      ReplicaId replica,
      List<Recovered> recovered,
      List<SegmentId> held) {
    return plan(metadata, self, replica, recovered, held, true);
  }

  /// As above.
  ///
  /// @param keepsPendingOutputs false only where a simulation plants that bug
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
          sealedBefore(topic, id, partition.chain(), index, sealed);
        } else if (!segment.writer().equals(self) || !segment.replicas().contains(replica)) {
          unsealed(id, partition.chain(), index);
        }
      }
    }

    private void sealedBefore(
        TopicRecord topic,
        PartitionId id,
        PVector<SegmentRecord> chain,
        int index,
        SegmentState.Sealed sealed) {
      SegmentRecord segment = chain.get(index);
      Recovered found = recovered.get(segment.id());
      if (!sealed.replicas().contains(replica)) {
        sealedWithoutThisStore(topic, segment, sealed, found);
        return;
      }
      if (found == null && held.contains(segment.id())) {
        return; // It has its footer.
      }
      long end = found == null ? segment.baseOffset() : found.endOffset();
      List<Offsets> missing = missing(found, end, sealed.endOffset());
      List<ReplicaId> sources =
          sealed.replicas().stream().filter(other -> !other.equals(replica)).toList();
      if (missing.isEmpty() && segment.isRewritten()) {
        // Its footer is lost, and the producer state in it does not follow from its batches.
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

    private void sealedWithoutThisStore(
        TopicRecord topic,
        SegmentRecord segment,
        SegmentState.Sealed sealed,
        @Nullable Recovered found) {
      if (!held.contains(segment.id())) {
        return;
      }
      boolean isWhole =
          found == null || (found.endOffset() >= sealed.endOffset() && found.damaged().isEmpty());
      if (!isWhole
          || ReplicaDisposition.isSuperfluous(sealed, replica, topic.replicationFactor())) {
        toDelete.add(segment.id());
      }
    }

    private void unsealed(PartitionId id, PVector<SegmentRecord> chain, int index) {
      SegmentRecord segment = chain.get(index);
      boolean isOwn = segment.writer().node().equals(self.node());
      boolean isOnlyCopy = segment.replicas().size() == 1;
      if (isOwn && isOnlyCopy) {
        seal(id, chain, index);
      }
    }

    private void seal(PartitionId id, PVector<SegmentRecord> chain, int index) {
      SegmentRecord segment = chain.get(index);
      if (!segment.replicas().contains(replica)) {
        // To find nothing here says nothing about what was acknowledged there.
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
