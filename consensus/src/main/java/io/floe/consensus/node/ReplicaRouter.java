package io.floe.consensus.node;

import io.floe.consensus.metadata.core.MetadataEvent;
import io.floe.consensus.metadata.core.TieringEvent;
import io.floe.consensus.replication.core.replica.ReplicaDisposition;
import io.floe.consensus.replication.core.replica.ReplicaEvent;
import io.floe.consensus.replication.core.replica.SegmentKnowledge;
import io.floe.consensus.replication.message.ReplicationMessage;
import io.floe.consensus.replication.message.ReplicationMessage.FenceRefused;
import io.floe.consensus.replication.message.ReplicationMessage.OfSegment;
import io.floe.consensus.replication.message.SegmentDescription;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.SegmentId;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.PendingRewrite;
import io.floe.model.metadata.ReplicaId;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.SegmentState;
import io.floe.model.metadata.TopicRecord;
import io.floe.model.metadata.WriterId;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Decides which replica on this node gets a message or a metadata change, and starts a replica
/// when the first one concerns it.
///
/// An idle replica has no running core and no open file. The router itself answers for segments
/// that the metadata knows as sealed or deleted. The replica of a local writer starts only when
/// another node fences or recovers it.
///
/// The router also deletes what the metadata has removed, including the inputs and the unused
/// outputs of rewrites.
///
/// Thread-safety: none.
public final class ReplicaRouter {
  /// Bounds the segments that are remembered until the metadata names them.
  private static final int AWAITED_MAX = 100_000;

  /// The node that the router runs on. No method may call the router.
  public interface Host {
    boolean isRunning(SegmentId segment);

    /// Whether the store holds a replica of the segment without a footer.
    boolean holdsUnsealed(SegmentId segment);

    boolean holds(SegmentId segment);

    /// Whether a repair is writing a replica of the segment.
    boolean isRepairing(SegmentId segment);

    /// Starts a replica from what the store holds.
    void start(SegmentDescription segment, boolean isSyncedLater);

    /// Starts and opens the replica of a local writer that has stopped.
    void startOwn(SegmentDescription segment, boolean isSyncedLater);

    /// Passes `Opened`, `SealedApplied` or `Removed` to a running replica.
    void tell(SegmentId segment, ReplicaEvent event);

    void send(NodeId to, ReplicationMessage message);

    /// Stops the segment's local writer; answered by [ReplicaRouter#writerStopped], after which the
    /// host delivers the message.
    void stopWriter(PartitionId partition, NodeId from, OfSegment message);

    /// The metadata lists a replica here that the store does not hold.
    void repairWanted(SegmentId segment);

    /// Deletes a replica that is not running.
    void delete(SegmentId segment);
  }

  private final ReplicaId self;
  private final WriterId writer;
  private final NodeRules rules;
  private final Host host;
  private final SegmentDirectory directory;

  /// Segments that a peer mentioned before this node applied their opening.
  private final Set<SegmentId> awaited = new TreeSet<>();

  /// Unsealed segments whose local writer ended without writing the footer.
  private final Set<SegmentId> abandoned = new TreeSet<>();

  private final ReplacedSegments replacedInputs = new ReplacedSegments();

  public ReplicaRouter(
      ReplicaId self, WriterId writer, MetadataState state, NodeRules rules, Host host) {
    this.self = self;
    this.writer = writer;
    this.rules = rules;
    this.host = host;
    directory = new SegmentDirectory(state);
  }

  // ---- messages

  /// Routes a message from a peer.
  ///
  /// @return whether the segment's replica is running and must get the message now
  public boolean route(NodeId from, OfSegment message) {
    SegmentId id = message.segment();
    if (host.isRunning(id)) {
      return true;
    }
    if (directory.isPast(id)) {
      ReplicationMessage answer = ReplicaDisposition.answerForPast(message, self.incarnation());
      if (answer != null) {
        host.send(from, answer);
      }
      return false;
    }
    SegmentDescription described =
        switch (message) {
          case ReplicationMessage.Fence fence -> fence.description();
          case ReplicationMessage.Recover recover -> recover.description();
          default -> null;
        };
    SegmentRecord record = directory.unsealed(id);
    if (record != null && isWriterHere(record)) {
      if (described != null) {
        host.stopWriter(described.partition(), from, message);
      }
      return false;
    }
    // A seal also completes a replica outside the replica set when that set lacks an ack quorum.
    boolean isRecovery = message instanceof ReplicationMessage.Recover;
    if (record != null && (!isRecovery || record.replicas().contains(self))) {
      return rules.startsFollower(message) && startFollower(id);
    }
    if (described == null) {
      if (awaited.size() < AWAITED_MAX) {
        awaited.add(id);
      }
      return false;
    }
    if (message instanceof ReplicationMessage.Fence fence && !described.replicas().contains(self)) {
      host.send(
          from,
          new FenceRefused(
              id, self.incarnation(), fence.attempt(), FenceRefused.Reason.NOT_A_REPLICA, 0));
      return false;
    }
    host.start(described, isSyncedLater(described));
    return true;
  }

  /// The answer to [Host#stopWriter].
  ///
  /// @return whether the segment's replica is running and must get the message now
  public boolean writerStopped(SegmentId id) {
    SegmentDescription segment = unsealed(id);
    if (segment != null && !host.isRunning(id)) {
      host.startOwn(segment, isSyncedLater(segment));
    }
    return host.isRunning(id);
  }

  /// A local writer ended without writing its footer, perhaps without learning that its own roll
  /// was committed.
  public void writerEnded(PartitionId partition, SegmentId id) {
    if (!directory.isPast(id)) {
      abandoned.add(id);
    } else if (host.holdsUnsealed(id) && !host.isRunning(id)) {
      if (SegmentKnowledge.of(directory.state(), partition, id)
          instanceof SegmentKnowledge.IsSealed known) {
        open(SegmentDescription.of(partition, known.segment()));
        host.tell(id, sealedApplied(partition, known.sealed()));
      } else {
        host.delete(id); // It was sealed empty.
      }
    }
  }

  private boolean isWriterHere(SegmentRecord record) {
    return rules.stopsWriterBeforeFence()
        && record.writer().equals(writer)
        && record.replicas().contains(self);
  }

  private @Nullable SegmentDescription unsealed(SegmentId id) {
    SegmentRecord record = directory.unsealed(id);
    PartitionId partition = directory.partitionOf(id);
    return record == null || partition == null ? null : SegmentDescription.of(partition, record);
  }

  /// Returns false if this store is not a follower of the segment.
  private boolean startFollower(SegmentId id) {
    SegmentRecord record = directory.unsealed(id);
    if (record == null || isWriterHere(record) || !record.replicas().contains(self)) {
      return false;
    }
    open(Objects.requireNonNull(unsealed(id)));
    return true;
  }

  private void open(SegmentDescription segment) {
    host.start(segment, isSyncedLater(segment));
    host.tell(segment.id(), new ReplicaEvent.Opened());
  }

  /// Uses the topic's present setting, which is never older than the segment. A topic that was
  /// changed back to synced therefore has only synced replicas from its next segment on.
  private boolean isSyncedLater(SegmentDescription segment) {
    TopicRecord topic = directory.state().topic(segment.partition().topic());
    return topic != null && topic.isSyncedLater();
  }

  // ---- metadata

  /// This node applied a metadata entry.
  ///
  /// @param state the metadata after the entry
  public void applied(MetadataState state, List<MetadataEvent> events) {
    MetadataState before = directory.state();
    for (MetadataEvent event : events) {
      switch (event) {
        case MetadataEvent.SegmentsSealedAndOpened sealed ->
            sealed.applied().forEach(item -> onSealed(item, false));
        case MetadataEvent.SegmentForceSealed forced -> onSealed(forced.change(), true);
        case MetadataEvent.TopicDeleted deleted -> onDeleted(before.topic(deleted.id()));
        case MetadataEvent.ReplicaReplaced replaced -> onReplaced(state, replaced);
        case MetadataEvent.PartitionsTrimmed trimmed -> trimmed.applied().forEach(this::onTrimmed);
        case MetadataEvent.SegmentsGivenUp given -> onGivenUp(given);
        case MetadataEvent.RewriteCancelled cancelled -> onCancelled(cancelled.rewrite());
        case MetadataEvent.RewriteCommitted committed -> onCommitted(committed);
        case TieringEvent.Evicted evicted -> remove(evicted.segment());
        default -> {}
      }
    }
    directory.applied(state, events);
    abandoned.removeIf(directory::isPast);
    awaited.removeIf(
        id -> {
          boolean isKnown = id.value() < state.nextSegmentId();
          if (isKnown && host.isRunning(id)) {
            host.tell(id, new ReplicaEvent.Opened());
          } else if (isKnown) {
            startFollower(id);
          }
          return isKnown;
        });
  }

  private void onSealed(MetadataEvent.SealedAndOpened item, boolean isForced) {
    SegmentId id = item.segment();
    SegmentRecord record = directory.unsealed(id);
    boolean isListed = item.sealed().replicas().contains(self);
    if (record == null
        || (!record.replicas().contains(self) && !isListed && !host.holdsUnsealed(id))) {
      return;
    }
    boolean isRoll = record.state() instanceof SegmentState.Open && !isForced;
    if (isRoll && record.writer().equals(writer) && !abandoned.contains(id)) {
      return; // The writer that proposed the roll writes the footer.
    }
    boolean isEmpty = item.sealed().endOffset() == record.baseOffset();
    if (!host.isRunning(id)) {
      if (!host.holdsUnsealed(id)) {
        if (isListed && !isEmpty) {
          host.repairWanted(id);
        }
        return;
      }
      open(SegmentDescription.of(item.partition(), record));
    }
    host.tell(
        id, isEmpty ? new ReplicaEvent.Removed() : sealedApplied(item.partition(), item.sealed()));
  }

  private ReplicaEvent sealedApplied(PartitionId partition, SegmentState.Sealed sealed) {
    return new ReplicaEvent.SealedApplied(
        sealed.endOffset(),
        sealed.digest(),
        ReplicaDisposition.disposition(
            sealed, self, replicationFactor(directory.state(), partition)));
  }

  /// Returns 0 for a deleted topic.
  public static int replicationFactor(MetadataState state, PartitionId partition) {
    TopicRecord topic = state.topic(partition.topic());
    return topic == null ? 0 : topic.replicationFactor();
  }

  private void onDeleted(@Nullable TopicRecord topic) {
    if (topic == null) {
      return;
    }
    for (PartitionRecord partition : topic.partitions()) {
      // A partition that is written here deletes its own files.
      boolean isWrittenHere = partition.last().writer().equals(writer);
      for (SegmentRecord segment : partition.chain()) {
        if (!isWrittenHere || host.isRunning(segment.id())) {
          remove(segment.id());
        }
      }
    }
  }

  private void onReplaced(MetadataState state, MetadataEvent.ReplicaReplaced replaced) {
    SegmentId id = replaced.segment();
    if (!(SegmentKnowledge.of(state, replaced.partition(), id)
        instanceof SegmentKnowledge.IsSealed known)) {
      return;
    }
    boolean isHeld = host.isRunning(id) || host.holds(id);
    if (known.sealed().replicas().contains(self)) {
      if (!isHeld) {
        host.repairWanted(id); // A previous incarnation's proposal was accepted late.
      }
      return;
    }
    // A replica under repair may be about to replace a lost one that is still listed. The repair
    // deletes it if not.
    if (self.equals(replaced.removed())
        || (isHeld
            && !host.isRepairing(id)
            && ReplicaDisposition.isSuperfluous(
                known.sealed(), self, replicationFactor(state, replaced.partition())))) {
      remove(id);
    }
  }

  private void onTrimmed(MetadataEvent.Trimmed item) {
    PartitionRecord partition = directory.state().partition(item.partition());
    if (partition != null) {
      partition.chain().stream()
          .map(SegmentRecord::id)
          .takeWhile(id -> !id.equals(item.first()))
          .forEach(this::remove);
    }
  }

  /// Concerns a node that returns after an operator gave its segments up.
  private void onGivenUp(MetadataEvent.SegmentsGivenUp given) {
    PartitionRecord partition = directory.state().partition(given.partition());
    if (partition != null) {
      int first = partition.indexOf(given.first());
      int last = partition.indexOf(given.gap().segment());
      partition.chain().subList(first, last + 1).forEach(segment -> remove(segment.id()));
    }
  }

  private void onCancelled(PendingRewrite rewrite) {
    if (rewrite.targets().contains(self)) {
      host.delete(rewrite.output());
    }
  }

  private void onCommitted(MetadataEvent.RewriteCommitted committed) {
    for (SegmentId input : committed.inputs()) {
      if (host.isRunning(input)) {
        remove(input); // It is still being completed, from sources that are about to go.
      } else if (host.holds(input)) {
        replacedInputs.add(input);
      }
    }
    SegmentRecord output = committed.output();
    if (output.holders().contains(self)) {
      if (!host.holds(output.id()) || host.holdsUnsealed(output.id())) {
        host.repairWanted(output.id()); // The store lost it after reporting it.
      }
    } else if (output.replicas().contains(self) && !host.isRepairing(output.id())) {
      host.delete(output.id());
    }
  }

  /// Whether [#deleteReplaced] has work left.
  public boolean hasReplaced() {
    return !replacedInputs.isEmpty();
  }

  /// Deletes the inputs of rewrites that were committed `delayNanos` ago, or all of them if the
  /// disk is short. While [#hasReplaced], the host calls it after [#applied] and then periodically.
  public void deleteReplaced(long nowNanos, long delayNanos, boolean isDiskShort) {
    replacedInputs.takeDue(nowNanos, isDiskShort ? 0 : delayNanos).forEach(this::remove);
  }

  private void remove(SegmentId id) {
    if (host.isRunning(id)) {
      host.tell(id, new ReplicaEvent.Removed());
    } else {
      host.delete(id);
    }
  }
}
