package io.floe.actors.node;

import io.floe.actors.replication.DataPlane;
import io.floe.api.peer.PeerService;
import io.floe.model.NodeId;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.NodeRecord;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Tells the other nodes that this one is stopping. A node that has handed over its partitions
/// leads the fewest, so balancing and preferred leadership would otherwise give some back, and they
/// would need a failover.
///
/// A notice only affects placement. Nodes of 0.2.0 refuse it.
///
/// Thread-safety: any thread.
final class StopNotices {
  private static final Duration TIMEOUT = Duration.ofSeconds(1);

  private StopNotices() {}

  /// Deprioritizes each node that sends a notice.
  static void serve(DataPlane plane) {
    plane
        .calls()
        .serve(
            PeerService.STOPPING,
            (from, _, reply) -> {
              plane.deprioritized().stopping(from, System.nanoTime());
              reply.send(ByteBuffer.allocate(0));
            });
  }

  /// The nodes that have sent a notice lately.
  ///
  /// @param plane null after it has closed
  static Set<NodeId> received(@Nullable DataPlane plane) {
    return plane == null ? Set.of() : plane.deprioritized().stopping(System.nanoTime());
  }

  /// Does not deprioritize this node in its own view. The segments that it opens for other writers
  /// keep its replica, which catches up after a restart without a roll or a repair.
  static void send(DataPlane plane, NodeId self, MetadataState state) {
    for (NodeRecord node : state.nodes()) {
      if (!node.id().equals(self)) {
        var _ =
            plane.calls().call(node.id(), PeerService.STOPPING, ByteBuffer.allocate(0), TIMEOUT);
      }
    }
  }
}
