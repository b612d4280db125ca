package io.floe.actors.replication;

import io.floe.actors.metadata.AppliedEntry;
import io.floe.consensus.metadata.core.MetadataEvent;
import io.floe.consensus.node.SegmentDirectory;
import io.floe.consensus.replication.core.replica.ReplicaDisposition;
import io.floe.consensus.replication.core.replica.ReplicaStart;
import io.floe.consensus.replication.message.ReplicationMessage;
import io.floe.consensus.replication.message.ReplicationMessage.FenceRefused;
import io.floe.consensus.replication.message.SegmentDescription;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.SegmentId;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.SegmentState;
import io.floe.model.metadata.TopicRecord;
import io.floe.storage.ReplicaStatus;
import io.floe.transport.Received;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.ChildFailed;
import org.apache.pekko.actor.typed.Signal;
import org.apache.pekko.actor.typed.javadsl.AbstractMatchingBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.jspecify.annotations.Nullable;

/// The copies that this node holds for other nodes' writers, and its own writers' copies once
/// somebody seals them: starts an actor for a copy when the first message or entry concerns it.
///
/// An idle copy costs nothing: no actor, no file that is open. What the metadata knows as sealed or
/// deleted is answered for without an actor.
public final class ReplicaHost extends AbstractMatchingBehavior<ReplicaHost.Command> {

  /// What the host is told.
  public sealed interface Command {}

  /// Entries were applied.
  public record Applied(List<AppliedEntry> entries) implements Command {
    public Applied {
      entries = List.copyOf(entries);
    }
  }

  /// A message to a copy that has no actor.
  ///
  /// @param bytes to be released; null without
  public record FromPeer(
      NodeId from, ReplicationMessage.OfSegment message, @Nullable Received bytes)
      implements Command {}

  /// A whole copy took the place of what there was.
  public record Replaced(SegmentId segment) implements Command {}

  /// The actor of a copy is about to end.
  record Done(SegmentId segment, ActorRef<ReplicaCommand> actor) implements Command {}

  /// The writer of a segment here ended without writing its footer.
  public record WriterEnded(PartitionId partition, SegmentId segment) implements Command {}

  record StopWriter(PartitionId partition, SegmentId segment) implements Command {}

  /// The writer here writes nothing more to the segment; now its copy may be fenced.
  private record WriterStopped(
      SegmentRecord segment, NodeId from, ReplicationMessage.OfSegment message)
      implements Command {}

  /// A copy is not what the metadata says.
  record RepairWanted(SegmentDescription segment, long from, boolean isFinal) implements Command {}

  /// How the host reaches the rest of the node.
  public interface Node {

    /// Makes the writer of a segment end, if it runs here, and lets none begin; then runs the task.
    void stopWriter(PartitionId partition, SegmentId segment, Runnable whenStopped);

    /// A copy here needs a repair.
    void repairWanted(SegmentId segment);

    /// Whether a whole copy of the segment is being made here now.
    boolean isCopying(SegmentId segment);
  }

  /// Messages about segments whose OPEN was not applied here yet that are remembered.
  private static final int AWAITED_MAX = 100_000;

  private final ReplicaShared shared;
  private final Node node;
  private final SegmentDirectory directory;
  private final Map<SegmentId, ActorRef<ReplicaCommand>> actors = new HashMap<>();

  /// Somebody spoke to us about them before we had heard of them.
  private final Set<SegmentId> awaited = new HashSet<>();

  private ReplicaHost(
      ActorContext<Command> context, ReplicaShared shared, Node node, MetadataState state) {
    super(context);
    context.setLoggerName(ReplicaHost.class);
    this.shared = shared;
    this.node = node;
    this.directory = new SegmentDirectory(state);
  }

  static Behavior<Command> create(ReplicaShared shared, Node node, MetadataState state) {
    return Behaviors.setup(context -> new ReplicaHost(context, shared, node, state));
  }

  @Override
  public Behavior<Command> onMessage(Command command) {
    switch (command) {
      case Applied applied -> applied.entries().forEach(this::onApplied);
      case FromPeer message -> onPeer(message);
      case Replaced replaced -> tell(replaced.segment(), ReplicaCommand.Replaced.REPLACED);
      case Done done -> actors.remove(done.segment(), done.actor());
      case StopWriter stop -> node.stopWriter(stop.partition(), stop.segment(), () -> {});
      case WriterEnded ended -> onWriterEnded(ended);
      case WriterStopped stopped -> onWriterStopped(stopped);
      case RepairWanted wanted -> node.repairWanted(wanted.segment().id());
    }
    return this;
  }

  @Override
  public Behavior<Command> onSignal(Signal signal) {
    if (signal instanceof ChildFailed failed) {
      shared.onFatal().accept(failed.getCause());
    }
    return this;
  }

  // ---- messages

  private void onPeer(FromPeer arrived) {
    SegmentId id = arrived.message().segment();
    ActorRef<ReplicaCommand> actor = actors.get(id);
    if (actor == null) {
      actor = actorFor(arrived);
    }
    if (actor != null) {
      actor.tell(new ReplicaCommand.Message(arrived.from(), arrived.message(), arrived.bytes()));
    } else if (arrived.bytes() != null) {
      arrived.bytes().release();
    }
  }

  /// An actor for a copy that none speaks for, or null when the message was answered, or is
  /// dropped.
  private @Nullable ActorRef<ReplicaCommand> actorFor(FromPeer arrived) {
    SegmentId id = arrived.message().segment();
    if (directory.isPast(id)) {
      ReplicationMessage answer =
          ReplicaDisposition.answerForPast(arrived.message(), shared.self().incarnation());
      if (answer != null) {
        shared.plane().send(arrived.from(), answer);
      }
      return null;
    }
    SegmentRecord record = directory.unsealed(id);
    if (record != null && isWriterHere(record)) {
      if (arrived.message() instanceof ReplicationMessage.Fence
          || arrived.message() instanceof ReplicationMessage.Recover) {
        stopWriterFirst(record, arrived);
      }
      return null; // Nobody but this node's own writer asks anything else, and it knows.
    }
    // A copy is also completed in a store that is none of R, when R cannot make a quorum any more.
    boolean isRecovery = arrived.message() instanceof ReplicationMessage.Recover;
    if (record != null && (!isRecovery || record.replicas().contains(shared.self()))) {
      return follower(id);
    }
    SegmentDescription described =
        switch (arrived.message()) {
          case ReplicationMessage.Fence fence -> fence.description();
          case ReplicationMessage.Recover recover -> recover.description();
          default -> null;
        };
    if (described == null) {
      if (awaited.size() < AWAITED_MAX) {
        awaited.add(id);
      }
      return null;
    }
    return isRecovery || described.replicas().contains(shared.self())
        ? spawn(described, start(described), false)
        : refuseStranger(arrived);
  }

  private @Nullable ActorRef<ReplicaCommand> refuseStranger(FromPeer arrived) {
    if (arrived.message() instanceof ReplicationMessage.Fence fence) {
      shared
          .plane()
          .send(
              arrived.from(),
              new FenceRefused(
                  fence.segment(),
                  shared.self().incarnation(),
                  fence.attempt(),
                  FenceRefused.Reason.NOT_A_REPLICA,
                  0));
    }
    return null;
  }

  /// The copy of a segment that another node's writer writes, or null when this store is none.
  private @Nullable ActorRef<ReplicaCommand> follower(SegmentId id) {
    SegmentRecord record = directory.unsealed(id);
    PartitionId partition = directory.partitionOf(id);
    if (record == null || partition == null) {
      if (awaited.size() < AWAITED_MAX && !directory.isPast(id)) {
        awaited.add(id);
      }
      return null;
    }
    if (isWriterHere(record) || !record.replicas().contains(shared.self())) {
      return null;
    }
    SegmentDescription described = SegmentDescription.of(partition, record);
    ActorRef<ReplicaCommand> actor = spawn(described, start(described), false);
    actor.tell(ReplicaCommand.Opened.OPENED);
    return actor;
  }

  private boolean isWriterHere(SegmentRecord record) {
    return record.writer().equals(shared.writer()) && record.replicas().contains(shared.self());
  }

  /// What the writer here has given to the store counts, and nothing may come after it: so it ends
  /// before its copy is fenced.
  private void stopWriterFirst(SegmentRecord record, FromPeer arrived) {
    PartitionId partition = directory.partitionOf(record.id());
    ActorRef<Command> self = getContext().getSelf();
    if (partition != null) {
      node.stopWriter(
          partition,
          record.id(),
          () -> self.tell(new WriterStopped(record, arrived.from(), arrived.message())));
    }
  }

  private void onWriterStopped(WriterStopped stopped) {
    SegmentId id = stopped.segment().id();
    ActorRef<ReplicaCommand> actor = actors.get(id);
    PartitionId partition = directory.partitionOf(id);
    if (actor == null && partition != null && !directory.isPast(id)) {
      SegmentDescription described = SegmentDescription.of(partition, stopped.segment());
      ReplicaStart start = start(described);
      actor =
          spawn(
              described,
              // Its table was given to the store with its first batch.
              new ReplicaStart(
                  true,
                  start.isWritable(),
                  start.durableEnd(),
                  start.digest(),
                  start.recordedEnd(),
                  start.damaged(),
                  start.inDoubt(),
                  start.fencedAttempt()),
              true);
      actor.tell(ReplicaCommand.Opened.OPENED);
      actor.tell(ReplicaCommand.WriterStopped.WRITER_STOPPED);
    }
    if (actor != null) {
      actor.tell(new ReplicaCommand.Message(stopped.from(), stopped.message(), null));
    }
  }

  private ReplicaStart start(SegmentDescription described) {
    return Starts.of(described, shared.store().status(described.id()));
  }

  private ActorRef<ReplicaCommand> spawn(
      SegmentDescription described, ReplicaStart start, boolean isWriterHere) {
    // As the topic is now. That is never older than the segment, so that a topic that was changed
    // back to synced has no such copy in its next one.
    TopicRecord topic = directory.state().topic(described.partition().topic());
    boolean isSyncedLater = topic != null && topic.isSyncedLater();
    ActorRef<ReplicaCommand> actor =
        getContext()
            .spawnAnonymous(
                SegmentReplica.create(
                    shared, getContext().getSelf(), described, start, isSyncedLater, isWriterHere));
    getContext().watch(actor);
    actors.put(described.id(), actor);
    return actor;
  }

  // ---- entries

  private void onApplied(AppliedEntry applied) {
    MetadataState before = directory.state();
    for (MetadataEvent event : applied.events()) {
      switch (event) {
        case MetadataEvent.SegmentsSealedAndOpened sealed ->
            sealed.applied().forEach(item -> onSealed(before, item, false));
        case MetadataEvent.SegmentForceSealed forced -> onSealed(before, forced.change(), true);
        case MetadataEvent.TopicDeleted deleted -> onDeleted(before.topic(deleted.id()));
        case MetadataEvent.ReplicaReplaced replaced -> onReplaced(applied.state(), replaced);
        case MetadataEvent.PartitionsTrimmed trimmed ->
            trimmed.applied().forEach(item -> onTrimmed(before, item));
        case MetadataEvent.SegmentsGivenUp given -> onGivenUp(before, given);
        default -> {}
      }
    }
    directory.applied(applied.state(), applied.events());
    awaited.removeIf(
        id -> {
          boolean isKnown = id.value() < applied.state().nextSegmentId();
          if (isKnown && actors.get(id) == null) {
            follower(id);
          } else if (isKnown) {
            tell(id, ReplicaCommand.Opened.OPENED);
          }
          return isKnown;
        });
  }

  private void onSealed(
      MetadataState before, MetadataEvent.SealedAndOpened item, boolean isForced) {
    SegmentId id = item.segment();
    PartitionRecord partition = before.partition(item.partition());
    SegmentRecord record =
        partition != null && partition.last().id().equals(id) ? partition.last() : null;
    boolean isFinal = item.sealed().replicas().contains(shared.self());
    if (record == null
        || (!record.replicas().contains(shared.self())
            && !isFinal
            && shared.store().status(id) == null)) {
      return;
    }
    boolean isRolled = record.state() instanceof SegmentState.Open && !isForced;
    if (isRolled && record.writer().equals(shared.writer())) {
      return; // Its writer, which proposed it, writes the footer.
    }
    boolean isEmpty = item.sealed().endOffset() == record.baseOffset();
    ActorRef<ReplicaCommand> actor = actors.get(id);
    if (actor == null) {
      ReplicaStatus status = shared.store().status(id);
      if (status == null) {
        if (isFinal && !isEmpty) {
          node.repairWanted(id);
        }
        return;
      }
      SegmentDescription described = SegmentDescription.of(item.partition(), record);
      actor = spawn(described, Starts.of(described, status), false);
      actor.tell(ReplicaCommand.Opened.OPENED);
    }
    actor.tell(
        isEmpty
            ? ReplicaCommand.Removed.REMOVED
            : new ReplicaCommand.SealedApplied(
                item.sealed().endOffset(),
                item.sealed().digest(),
                ReplicaDisposition.disposition(
                    item.sealed(), shared.self(), wished(before, item.partition()))));
  }

  /// A writer that did not hear that its own roll was applied leaves its copy as it is.
  private void onWriterEnded(WriterEnded ended) {
    SegmentId id = ended.segment();
    ReplicaStatus status = shared.store().status(id);
    if (status == null || actors.containsKey(id) || !directory.isPast(id)) {
      return; // Finished, or whoever seals it will see to that.
    }
    PartitionRecord partition = directory.state().partition(ended.partition());
    int index = partition == null ? -1 : partition.indexOf(id);
    if (partition == null || index < 0) {
      remove(id); // Sealed without a record.
      return;
    }
    SegmentRecord record = partition.chain().get(index);
    if (record.state() instanceof SegmentState.Sealed sealed) {
      SegmentDescription described = SegmentDescription.of(ended.partition(), record);
      ActorRef<ReplicaCommand> actor = spawn(described, Starts.of(described, status), false);
      actor.tell(ReplicaCommand.Opened.OPENED);
      actor.tell(
          new ReplicaCommand.SealedApplied(
              sealed.endOffset(),
              sealed.digest(),
              ReplicaDisposition.disposition(
                  sealed, shared.self(), wished(directory.state(), ended.partition()))));
    }
  }

  static int wished(MetadataState state, PartitionId partition) {
    TopicRecord topic = state.topic(partition.topic());
    return topic == null ? 0 : topic.replicationFactor();
  }

  private void onDeleted(@Nullable TopicRecord topic) {
    if (topic == null) {
      return;
    }
    for (PartitionRecord partition : topic.partitions()) {
      boolean isServedHere = partition.last().writer().equals(shared.writer());
      for (SegmentRecord segment : partition.chain()) {
        ActorRef<ReplicaCommand> actor = actors.get(segment.id());
        if (actor != null) {
          actor.tell(ReplicaCommand.Removed.REMOVED);
        } else if (!isServedHere) {
          shared.finishing().delete(segment.id());
        }
      }
    }
  }

  private void onReplaced(MetadataState state, MetadataEvent.ReplicaReplaced replaced) {
    SegmentId id = replaced.segment();
    PartitionRecord partition = state.partition(replaced.partition());
    int index = partition == null ? -1 : partition.indexOf(id);
    if (partition == null
        || index < 0
        || !(partition.chain().get(index).state() instanceof SegmentState.Sealed sealed)) {
      return; // Deleted by now.
    }
    boolean isHeld = actors.containsKey(id) || shared.store().holds(id);
    if (sealed.replicas().contains(shared.self())) {
      if (!isHeld) {
        // An offer of a former life was accepted late.
        node.repairWanted(id);
      }
      return;
    }
    boolean isTakenAway = shared.self().equals(replaced.removed());
    // One that is being made may be wanted in the place of another that is lost but still listed:
    // it drops itself, or is listed next and must be there.
    if (isTakenAway
        || (isHeld
            && !node.isCopying(id)
            && ReplicaDisposition.isSuperfluous(
                sealed, shared.self(), wished(state, replaced.partition())))) {
      remove(id);
    }
  }

  /// Segments left the front of a chain; whoever has a copy lets go of it.
  private void onTrimmed(MetadataState before, MetadataEvent.Trimmed item) {
    PartitionRecord partition = before.partition(item.partition());
    if (partition == null) {
      return;
    }
    for (SegmentRecord segment : partition.chain()) {
      if (segment.id().equals(item.first())) {
        return;
      }
      remove(segment.id());
    }
  }

  /// Of a node that came back after an operator gave it up: its copies count no more.
  private void onGivenUp(MetadataState before, MetadataEvent.SegmentsGivenUp given) {
    PartitionRecord partition = before.partition(given.partition());
    if (partition != null) {
      int first = partition.indexOf(given.first());
      int last = partition.indexOf(given.gap().segment());
      partition.chain().subList(first, last + 1).forEach(segment -> remove(segment.id()));
    }
  }

  private void remove(SegmentId id) {
    ActorRef<ReplicaCommand> actor = actors.get(id);
    if (actor != null) {
      actor.tell(ReplicaCommand.Removed.REMOVED);
    } else {
      shared.finishing().delete(id);
    }
  }

  private void tell(SegmentId segment, ReplicaCommand command) {
    ActorRef<ReplicaCommand> actor = actors.get(segment);
    if (actor != null) {
      actor.tell(command);
    }
  }
}
