package io.floe.actors.node;

import io.floe.actors.metadata.ClusterReply;
import io.floe.actors.metadata.MetadataProtocol;
import io.floe.actors.partition.Partitions;
import io.floe.consensus.placement.LivenessView;
import io.floe.consensus.placement.StopPlan;
import io.floe.model.PartitionId;
import io.floe.model.SegmentId;
import io.floe.model.metadata.WriterId;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The steps of a controlled shutdown. The node first hands its partitions over to other nodes, so
/// that clients find the next writer at once. It then drains the appends in flight, and finally
/// transfers the leadership of the metadata quorum, so that the others need no election timeout.
///
/// Thread-safety: confined to the [NodeGuardian].
final class NodeShutdown {
  private static final Logger LOG = LoggerFactory.getLogger(NodeShutdown.class);
  private static final Duration CHECK_INTERVAL = Duration.ofMillis(50);
  private static final Duration LEADER_TRANSFER_TIMEOUT = Duration.ofSeconds(2);

  /// A step of the shutdown. `done` is counted down after the last step of each request.
  sealed interface Step extends NodeGuardian.Command {}

  /// Hands partitions over until [HandOverProgress] says that the listeners may close.
  record HandOverPartitions(long deadlineNanos, CountDownLatch done) implements Step {}

  /// Stops accepting appends, waits for those in flight, and transfers metadata leadership.
  record Drain(CountDownLatch done) implements Step {}

  private record Drained(CountDownLatch done) implements Step {}

  private record LeaderTransferred(CountDownLatch done) implements Step {}

  /// What the shutdown needs of a node that serves.
  ///
  /// @param view the nodes that can take partitions now
  record Serving(Partitions partitions, WriterId self, LivenessView view) {}

  private final ActorContext<NodeGuardian.Command> context;
  private final ActorRef<MetadataProtocol> metadataLog;
  private final Map<PartitionId, SegmentId> rollsRequested = new HashMap<>();
  private @Nullable HandOverProgress progress;

  NodeShutdown(ActorContext<NodeGuardian.Command> context, ActorRef<MetadataProtocol> metadataLog) {
    this.context = context;
    this.metadataLog = metadataLog;
  }

  /// Runs one step.
  ///
  /// @param node null while the node is still starting
  void handle(Step step, @Nullable Serving node) {
    switch (step) {
      case HandOverPartitions handOver -> handOver(handOver, node);
      case Drain drain -> drain(drain.done(), node);
      case Drained drained ->
          context.ask(
              ClusterReply.class,
              metadataLog,
              LEADER_TRANSFER_TIMEOUT,
              MetadataProtocol.HandOver::new,
              (reply, failure) -> new LeaderTransferred(drained.done()));
      case LeaderTransferred transferred -> transferred.done().countDown();
    }
  }

  private void handOver(HandOverPartitions request, @Nullable Serving node) {
    if (node == null) {
      request.done().countDown();
      return;
    }
    long misdirected = node.partitions().misdirectedAppends();
    if (progress == null) {
      progress = new HandOverProgress(request.deadlineNanos(), misdirected);
    }
    List<StopPlan.Move> left = StopPlan.of(node.view(), node.self());
    for (StopPlan.Move move : left) {
      if (!move.segment().equals(rollsRequested.put(move.partition(), move.segment()))) {
        node.partitions().roll(move.partition(), move.segment(), "the node stops", move.writer());
      }
    }
    if (!progress.isOver(!left.isEmpty(), misdirected, System.nanoTime())) {
      context.scheduleOnce(CHECK_INTERVAL, context.getSelf(), request);
      return;
    }
    if (!rollsRequested.isEmpty()) {
      LOG.atInfo()
          .addKeyValue("partitions", rollsRequested.size())
          .addKeyValue("left", left.size())
          .log("handed partitions over to other nodes");
    }
    rollsRequested.clear();
    progress = null;
    request.done().countDown();
  }

  private void drain(CountDownLatch done, @Nullable Serving node) {
    ActorRef<NodeGuardian.Command> guardian = context.getSelf();
    if (node == null) {
      guardian.tell(new Drained(done));
    } else {
      node.partitions().drain(() -> guardian.tell(new Drained(done)));
    }
  }
}
