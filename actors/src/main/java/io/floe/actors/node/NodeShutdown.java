package io.floe.actors.node;

import io.floe.actors.metadata.ClusterReply;
import io.floe.actors.metadata.MetadataProtocol;
import io.floe.actors.partition.Partitions;
import io.floe.consensus.node.HandOver;
import io.floe.consensus.node.NodeRules;
import io.floe.consensus.placement.StopPlan;
import io.floe.model.metadata.WriterId;
import java.time.Duration;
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

  /// Hands partitions over until the [HandOver] says that the listeners may close.
  record HandOverPartitions(long deadlineNanos, CountDownLatch done) implements Step {}

  /// Stops accepting appends, waits for those in flight, and transfers metadata leadership.
  record Drain(CountDownLatch done) implements Step {}

  private record Drained(CountDownLatch done) implements Step {}

  private record LeaderTransferred(CountDownLatch done) implements Step {}

  /// What the shutdown needs of a node that serves.
  record Serving(Partitions partitions, WriterId self, HandOver.Check now) {}

  private final ActorContext<NodeGuardian.Command> context;
  private final ActorRef<MetadataProtocol> metadataLog;
  private @Nullable HandOver handOver;

  NodeShutdown(ActorContext<NodeGuardian.Command> context, ActorRef<MetadataProtocol> metadataLog) {
    this.context = context;
    this.metadataLog = metadataLog;
  }

  /// Runs one step.
  ///
  /// @param node null while the node is still starting
  void handle(Step step, @Nullable Serving node) {
    switch (step) {
      case HandOverPartitions request -> handOver(request, node);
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
    if (handOver == null) {
      node.partitions().releaseParcels();
      Moves moves = new Moves(node.partitions());
      handOver =
          new HandOver(
              node.self(), request.deadlineNanos(), node.now().refused(), NodeRules.SAFE, moves);
    }
    if (handOver.check(node.now())) {
      handOver = null;
      request.done().countDown();
    } else {
      context.scheduleOnce(CHECK_INTERVAL, context.getSelf(), request);
    }
  }

  private record Moves(Partitions partitions) implements HandOver.Effects {
    @Override
    public void roll(StopPlan.Move move) {
      partitions.roll(move.partition(), move.segment(), "the node stops", move.writer());
    }

    @Override
    public void ended(int requested, int left) {
      if (requested > 0) {
        LOG.atInfo()
            .addKeyValue("partitions", requested)
            .addKeyValue("left", left)
            .log("handed partitions over to other nodes");
      }
    }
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
