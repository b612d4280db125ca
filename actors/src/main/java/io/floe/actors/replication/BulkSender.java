package io.floe.actors.replication;

import io.floe.consensus.replication.message.ReplicationMessage;
import io.floe.model.NodeId;
import io.floe.transport.Offer;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/// Sends the answers of a [BulkServer], and waits while their lane is full.
///
/// Producer tables go first. They are small, and new segments, committed reads and repairs all wait
/// for them, while one range can take all the room that a slow lane has gained.
///
/// Thread-safety: any thread that may block.
final class BulkSender {
  private static final long WAIT_NANOS_MAX = 5_000_000_000L;

  /// The bulk lanes to the other nodes.
  interface Lanes {
    Offer offer(NodeId to, ReplicationMessage message, ByteBuffer... bytes);
  }

  private final Lanes lanes;

  /// Has only nodes for which a table waits.
  private final Map<NodeId, Integer> waitingTables = new ConcurrentHashMap<>();

  BulkSender(Lanes lanes) {
    this.lanes = lanes;
  }

  /// Returns whether the piece was sent.
  boolean table(NodeId to, ReplicationMessage.FetchedTable message, ByteBuffer piece) {
    waitingTables.merge(to, 1, Integer::sum);
    try {
      return untilSent(() -> lanes.offer(to, message, piece));
    } finally {
      waitingTables.computeIfPresent(to, (_, count) -> count == 1 ? null : count - 1);
    }
  }

  void range(NodeId to, ReplicationMessage.Fetched message, ByteBuffer... batches) {
    var _ =
        untilSent(
            () ->
                waitingTables.containsKey(to)
                    ? Offer.BACK_PRESSURED
                    : lanes.offer(to, message, batches));
  }

  private static boolean untilSent(Supplier<Offer> attempt) {
    long giveUpNanos = System.nanoTime() + WAIT_NANOS_MAX;
    while (true) {
      Offer offer = attempt.get();
      if (offer != Offer.BACK_PRESSURED || System.nanoTime() - giveUpNanos > 0) {
        return offer == Offer.SENT;
      }
      try {
        Thread.sleep(1);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        return false;
      }
    }
  }
}
