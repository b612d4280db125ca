package io.floe.actors.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.consensus.replication.message.ReplicationMessage;
import io.floe.model.NodeId;
import io.floe.model.SegmentId;
import io.floe.model.metadata.MetadataState;
import io.floe.storage.SegmentStore;
import java.lang.reflect.Proxy;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class BulkServerTest {
  private static final NodeId PEER = new NodeId(2);
  private static final SegmentId SEGMENT = new SegmentId(7);

  /// A follower of a new segment acknowledges nothing before it has the table.
  @Test
  @SuppressWarnings("NullAway") // Nothing is read or answered while all wait for a thread.
  void producerTableIsGivenWhileAllReadsAreTaken() {
    List<Runnable> begun = new ArrayList<>();
    BulkServer server =
        new BulkServer(
            null,
            null,
            new ReadableEnds(),
            begun::add,
            segment -> {},
            PEER,
            () -> MetadataState.EMPTY);
    for (int i = 0; i < 8; i++) {
      server.serve(PEER, new ReplicationMessage.Fetch(i, SEGMENT, 0, 100, 1_000, true));
    }
    server.serve(PEER, new ReplicationMessage.FetchTable(8, SEGMENT));
    assertThat(begun).hasSize(9);
  }

  /// Whoever is refused asks again after a pause: with a thousand that ask at once most would wait
  /// for many pauses.
  @Test
  @SuppressWarnings("NullAway") // Nobody is there to hear a refusal.
  void whoeverFindsNoTurnWaitsForIt() {
    Queue<Runnable> threads = new ArrayDeque<>();
    List<SegmentId> asked = new ArrayList<>();
    BulkServer server =
        new BulkServer(
            storeThatNotes(asked),
            null,
            new ReadableEnds(),
            threads::add,
            segment -> {},
            PEER,
            () -> MetadataState.EMPTY);
    for (int i = 0; i < 1_000; i++) {
      server.serve(PEER, new ReplicationMessage.FetchTable(i, new SegmentId(i + 1)));
    }
    assertThat(threads).hasSizeLessThan(10);
    while (!threads.isEmpty()) {
      try {
        threads.remove().run();
      } catch (NullPointerException noDataPlaneTakesTheAnswer) {
        // The next one gets its turn all the same.
      }
    }
    assertThat(asked).hasSize(1_000).doesNotHaveDuplicates();
  }

  private static SegmentStore storeThatNotes(List<SegmentId> asked) {
    return (SegmentStore)
        Proxy.newProxyInstance(
            SegmentStore.class.getClassLoader(),
            new Class<?>[] {SegmentStore.class},
            (proxy, method, arguments) -> {
              if (method.getName().equals("producerState")) {
                asked.add((SegmentId) arguments[0]);
                return CompletableFuture.completedFuture(new byte[10]);
              }
              return null;
            });
  }
}
