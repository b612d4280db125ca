package io.floe.actors.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.consensus.replication.message.ReplicationMessage;
import io.floe.consensus.replication.message.ReplicationMessage.Fetched;
import io.floe.consensus.replication.message.ReplicationMessage.FetchedTable;
import io.floe.model.NodeId;
import io.floe.model.SegmentId;
import io.floe.transport.Offer;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

final class BulkSenderTest {
  private static final NodeId PEER = new NodeId(2);
  private static final NodeId OTHER = new NodeId(3);
  private static final SegmentId SEGMENT = new SegmentId(7);
  private static final FetchedTable TABLE = new FetchedTable(1, SEGMENT, 0, 0);
  private static final Fetched RANGE = new Fetched(2, SEGMENT, 0, 1, 1, 0);

  private final List<String> sent = new CopyOnWriteArrayList<>();
  private final BulkSender sender = new BulkSender(this::offer);
  private final Thread range = new Thread(() -> sender.range(PEER, RANGE));

  /// Refuses the table until a range for the same node has been sent or has begun to wait.
  private Offer offer(NodeId to, ReplicationMessage message, ByteBuffer... unused) {
    if (message instanceof FetchedTable) {
      if (range.getState() == Thread.State.NEW) {
        sender.range(OTHER, RANGE);
        range.start();
      }
      if (range.isAlive() && range.getState() != Thread.State.TIMED_WAITING) {
        return Offer.BACK_PRESSURED;
      }
    }
    sent.add(message.getClass().getSimpleName() + " to " + to);
    return Offer.SENT;
  }

  @Test
  void aRangeWaitsForTheTablesOfItsOwnLane() throws Exception {
    assertThat(sender.table(PEER, TABLE, ByteBuffer.allocate(0))).isTrue();
    range.join();
    assertThat(sent).containsExactly("Fetched to 3", "FetchedTable to 2", "Fetched to 2");
  }
}
