package io.floe.actors.replication;

import io.floe.actors.dispatch.DataPathExecutor;
import io.floe.actors.metadata.AppliedEntry;
import io.floe.consensus.node.NodeRules;
import io.floe.consensus.node.ReplicaRouter;
import io.floe.consensus.replication.core.ReplicaProducers;
import io.floe.consensus.replication.core.replica.ReplicaEvent;
import io.floe.consensus.replication.core.replica.ReplicaStart;
import io.floe.consensus.replication.message.ReplicationMessage;
import io.floe.consensus.replication.message.SegmentDescription;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.SegmentId;
import io.floe.model.metadata.MetadataState;
import io.floe.transport.Received;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.ChildFailed;
import org.apache.pekko.actor.typed.Signal;
import org.apache.pekko.actor.typed.javadsl.AbstractMatchingBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.jspecify.annotations.Nullable;

/// Runs this node's [ReplicaRouter], and is the parent of the replica actors that it starts.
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

  /// The local writer has stopped, so its replica can get the message.
  private record WriterStopped(NodeId from, ReplicationMessage.OfSegment message)
      implements Command {}

  /// A copy is not what the metadata says.
  record RepairWanted(SegmentDescription segment, long from, boolean isFinal) implements Command {}

  /// Replaced segments may be due for deletion.
  private enum Tick implements Command {
    TICK
  }

  /// How the host reaches the rest of the node.
  public interface Node {

    /// See [Replication.Writers#stop].
    void stopWriter(PartitionId partition, SegmentId segment, CompletableFuture<Boolean> stopped);

    /// A copy here needs a repair.
    void repairWanted(SegmentId segment);

    /// Whether a whole copy of the segment is being made here now.
    boolean isCopying(SegmentId segment);

    boolean isDiskShort();
  }

  private static final Duration TICK_MAX = Duration.ofSeconds(1);

  private final ReplicaShared shared;
  private final Node node;
  private final ReplicaRouter router;
  private final Duration deleteDelay;
  private MetadataState metadata;
  private boolean isTickScheduled;
  private final Map<SegmentId, ActorRef<ReplicaCommand>> actors = new HashMap<>();

  private ReplicaHost(
      ActorContext<Command> context, ReplicaShared shared, Node node, MetadataState state) {
    super(context);
    context.setLoggerName(ReplicaHost.class);
    this.shared = shared;
    this.node = node;
    metadata = state;
    deleteDelay =
        context.getSystem().settings().config().getDuration("floe.compaction.delete-delay");
    router =
        new ReplicaRouter(shared.self(), shared.writer(), state, NodeRules.SAFE, new Replicas());
  }

  static Behavior<Command> create(ReplicaShared shared, Node node, MetadataState state) {
    return Behaviors.setup(context -> new ReplicaHost(context, shared, node, state));
  }

  @Override
  public Behavior<Command> onMessage(Command command) {
    switch (command) {
      case Applied applied -> onApplied(applied.entries());
      case Tick _ -> onTick();
      case FromPeer message -> onPeer(message);
      case Replaced replaced -> tell(replaced.segment(), ReplicaCommand.Replaced.REPLACED);
      case Done done -> actors.remove(done.segment(), done.actor());
      case StopWriter stop ->
          node.stopWriter(stop.partition(), stop.segment(), new CompletableFuture<>());
      case WriterEnded ended -> router.writerEnded(ended.partition(), ended.segment());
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

  private void onApplied(List<AppliedEntry> entries) {
    for (AppliedEntry entry : entries) {
      metadata = entry.state();
      router.applied(metadata, entry.events());
    }
    deleteReplaced();
  }

  private void onTick() {
    isTickScheduled = false;
    deleteReplaced();
  }

  private void deleteReplaced() {
    if (!router.hasReplaced()) {
      return;
    }
    boolean isDiskShort = node.isDiskShort() || shared.store().shortage() != null;
    router.deleteReplaced(System.nanoTime(), deleteDelay.toNanos(), isDiskShort);
    if (router.hasReplaced() && !isTickScheduled) {
      isTickScheduled = true;
      Duration pause = deleteDelay.compareTo(TICK_MAX) < 0 ? deleteDelay : TICK_MAX;
      getContext().scheduleOnce(pause, getContext().getSelf(), Tick.TICK);
    }
  }

  private void onPeer(FromPeer arrived) {
    if (router.route(arrived.from(), arrived.message())) {
      tell(
          arrived.message().segment(),
          new ReplicaCommand.Message(arrived.from(), arrived.message(), arrived.bytes()));
    } else if (arrived.bytes() != null) {
      arrived.bytes().release();
    }
  }

  private void onWriterStopped(WriterStopped stopped) {
    SegmentId id = stopped.message().segment();
    if (router.writerStopped(id)) {
      tell(id, new ReplicaCommand.Message(stopped.from(), stopped.message(), null));
    }
  }

  private void tell(SegmentId segment, ReplicaCommand command) {
    ActorRef<ReplicaCommand> actor = actors.get(segment);
    if (actor != null) {
      actor.tell(command);
    }
  }

  private final class Replicas implements ReplicaRouter.Host {
    @Override
    public boolean isRunning(SegmentId segment) {
      return actors.containsKey(segment);
    }

    @Override
    public boolean holdsUnsealed(SegmentId segment) {
      return shared.store().status(segment) != null;
    }

    @Override
    public boolean holds(SegmentId segment) {
      return shared.store().holds(segment);
    }

    @Override
    public boolean isRepairing(SegmentId segment) {
      return node.isCopying(segment);
    }

    @Override
    public void start(SegmentDescription segment, boolean isSyncedLater) {
      spawn(segment, Starts.of(segment, shared.store().status(segment.id())), isSyncedLater, false);
    }

    @Override
    public void startOwn(SegmentDescription segment, boolean isSyncedLater) {
      ReplicaStart found = Starts.of(segment, shared.store().status(segment.id()));
      // Prepared, because the writer stored the producer state with its first batch.
      ReplicaStart start =
          new ReplicaStart(
              true,
              found.isWritable(),
              found.durableEnd(),
              found.digest(),
              found.recordedEnd(),
              found.damaged(),
              found.inDoubt(),
              found.fencedAttempt());
      spawn(segment, start, isSyncedLater, true);
      tell(segment.id(), new ReplicaEvent.Opened());
      ReplicaHost.this.tell(segment.id(), ReplicaCommand.WriterStopped.WRITER_STOPPED);
    }

    private void spawn(
        SegmentDescription segment,
        ReplicaStart start,
        boolean isSyncedLater,
        boolean isWriterHere) {
      ActorRef<ReplicaCommand> actor =
          getContext()
              .spawnAnonymous(
                  SegmentReplica.create(
                      shared,
                      getContext().getSelf(),
                      segment,
                      ReplicaProducers.predecessor(metadata, segment),
                      start,
                      isSyncedLater,
                      isWriterHere),
                  DataPathExecutor.DISPATCHER);
      getContext().watch(actor);
      actors.put(segment.id(), actor);
    }

    @Override
    public void tell(SegmentId segment, ReplicaEvent event) {
      ReplicaHost.this.tell(segment, new ReplicaCommand.Event(event));
    }

    @Override
    public void send(NodeId to, ReplicationMessage message) {
      shared.plane().send(to, message);
    }

    @Override
    public void stopWriter(
        PartitionId partition, NodeId from, ReplicationMessage.OfSegment message) {
      CompletableFuture<Boolean> stopped = new CompletableFuture<>();
      getContext().pipeToSelf(stopped, (done, failure) -> new WriterStopped(from, message));
      node.stopWriter(partition, message.segment(), stopped);
    }

    @Override
    public void repairWanted(SegmentId segment) {
      node.repairWanted(segment);
    }

    @Override
    public void delete(SegmentId segment) {
      shared.finalizer().delete(segment);
    }
  }
}
