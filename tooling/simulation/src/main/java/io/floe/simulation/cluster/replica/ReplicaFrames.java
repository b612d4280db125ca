package io.floe.simulation.cluster.replica;

import io.floe.consensus.replication.core.replica.ReplicaEvent;
import io.floe.consensus.replication.core.replica.ReplicaState;
import io.floe.consensus.replication.message.ReplicationMessage;
import io.floe.consensus.transit.FrameQueue;
import io.floe.consensus.transit.TransitRules;
import io.floe.model.NodeId;
import io.floe.simulation.cluster.history.ClusterHistory;
import io.floe.simulation.cluster.host.SimulatedHost;
import io.floe.simulation.cluster.transit.TransitCase;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The simulator's shell of one replica's [FrameQueue].
final class ReplicaFrames implements FrameQueue.Replica<ReplicaFrames.Frame> {
  private final SimulatedHost node;
  private final ReplicaShell replica;
  private final FrameQueue<Frame> queue;

  /// A frame of whole batches, or of stubs if it has a `header`.
  static final class Frame {
    final NodeId from;
    final ReplicationMessage.@Nullable Append header;
    final Runnable process;
    FrameQueue.Bodies bodies;

    Frame(NodeId from, ReplicationMessage.@Nullable Append header, Runnable process) {
      this.from = from;
      this.header = header;
      this.process = process;
      bodies = header == null ? FrameQueue.Bodies.PRESENT : FrameQueue.Bodies.LOADING;
    }
  }

  ReplicaFrames(SimulatedHost node, ReplicaShell replica) {
    this.node = node;
    this.replica = replica;
    queue = new FrameQueue<>(node.transit == null ? TransitRules.SAFE : node.transit.rules, this);
  }

  void addBatches(NodeId from, Runnable process) {
    boolean _ = queue.add(new Frame(from, null, process));
  }

  void addStubs(NodeId from, ReplicationMessage.AppendStubs message, Runnable process) {
    Frame frame = new Frame(from, message.frame(), process);
    node.writing
        .parcels()
        .load(
            message.block(),
            isLoaded -> {
              frame.bodies = isLoaded ? FrameQueue.Bodies.PRESENT : FrameQueue.Bodies.LOST;
              resume();
            });
    boolean _ = queue.add(frame);
  }

  /// Follows each step of the replica's core.
  void afterStep() {
    if (isNeedlesslyWaiting()) {
      Objects.requireNonNull(node.transit).count(TransitCase.STUBS_DROPPED_BY_A_FENCE);
      node.later(this::resume);
    }
  }

  private void resume() {
    if (node.replicaShell(replica.segment.id()) == replica) {
      queue.resume();
      ClusterHistory.check(
          !isNeedlesslyWaiting(), "P4 BoundedWaits", "%s waits for a block", replica.core);
      node.forgetIfDone(replica);
    }
  }

  private boolean isNeedlesslyWaiting() {
    return replica.core.state() != ReplicaState.OPEN && queue.isWaitingForBlock();
  }

  @Override
  public FrameQueue.Bodies bodies(Frame frame) {
    return frame.bodies;
  }

  @Override
  public boolean isNext(Frame frame) {
    return replica.core.isNext(Objects.requireNonNull(frame.header));
  }

  @Override
  public boolean process(Frame frame) {
    frame.process.run();
    return true;
  }

  @Override
  public void drop(Frame frame) {
    replica.step(new ReplicaEvent.StubsDropped(frame.from, Objects.requireNonNull(frame.header)));
  }
}
