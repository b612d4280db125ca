package io.floe.actors.replication;

import static io.floe.actors.replication.ReplicationRig.SELF;
import static io.floe.actors.replication.ReplicationRig.after;
import static io.floe.actors.replication.ReplicationRig.fake;
import static io.floe.actors.replication.ReplicationRig.sealedOn;
import static io.floe.model.metadata.ReplicationThrottle.LEADER;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.actors.metrics.TrafficMetrics;
import io.floe.consensus.metadata.core.MetadataCommand;
import io.floe.consensus.replication.message.ReplicationMessage;
import io.floe.consensus.replication.message.ReplicationMessage.FetchRefused;
import io.floe.model.LogSlice;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.SegmentId;
import io.floe.model.TopicId;
import io.floe.model.metadata.FeatureLevel;
import io.floe.model.metadata.MetadataState;
import io.floe.storage.SegmentReads;
import io.floe.storage.SegmentStore;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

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
            () -> MetadataState.EMPTY,
            new TrafficMetrics());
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
            () -> MetadataState.EMPTY,
            new TrafficMetrics());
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

  @Test
  void aSourceOverItsLeaderThrottleRefusesRepairsAndServesReaders(@TempDir Path dir)
      throws Exception {
    TopicId topic = new TopicId(UUID.randomUUID());
    MetadataState state = throttled(sealedOn(SELF, topic, 1, 1), topic);
    SegmentId sealed = state.partition(new PartitionId(topic, 0)).chain().getFirst().id();
    LogSlice batches =
        fake(
            LogSlice.class,
            (method, _) ->
                switch (method) {
                  case "nextOffset" -> 5L;
                  case "sizeBytes" -> 1_000;
                  case "asBuffer" -> ByteBuffer.allocate(1_000);
                  case "asBuffers" -> new ByteBuffer[] {ByteBuffer.allocate(1_000)};
                  default -> null;
                });
    SegmentReads reads = fake(SegmentReads.class, (_, _) -> batches);
    SegmentStore store =
        fake(SegmentStore.class, (method, _) -> method.equals("reads") ? reads : null);
    try (ScriptedPeer target = new ScriptedPeer(dir)) {
      serve(target, store, state);
      target.watch(sealed);
      assertThat(target.fetch(sealed, true)).isInstanceOf(ReplicationMessage.Fetched.class);
      assertThat(target.fetch(sealed, true))
          .isInstanceOfSatisfying(
              FetchRefused.class,
              refused -> assertThat(refused.reason()).isEqualTo(FetchRefused.Reason.BUSY));
      assertThat(target.fetch(sealed, false)).isInstanceOf(ReplicationMessage.Fetched.class);
    }
  }

  /// A new writer without a replica of the segment waits for it.
  @Test
  void theTableAtTheEndIsGivenWhileTheFooterWaits(@TempDir Path dir) throws Exception {
    byte[] atEnd = ReplicaFinalizer.emptyTable(5);
    SegmentStore store =
        fake(
            SegmentStore.class,
            (method, _) ->
                switch (method) {
                  case "producerStateOfPendingSeal" -> atEnd;
                  case "status" -> null;
                  default -> CompletableFuture.completedFuture(ReplicaFinalizer.emptyTable(0));
                });
    try (ScriptedPeer asking = new ScriptedPeer(dir)) {
      serve(asking, store, MetadataState.EMPTY);
      asking.watch(SEGMENT);
      assertThat(asking.fetchTable(SEGMENT)).isEqualTo(atEnd);
    }
  }

  private static void serve(ScriptedPeer target, SegmentStore store, MetadataState state) {
    BulkServer server =
        new BulkServer(
            store,
            target.testedPlane(),
            new ReadableEnds(),
            Runnable::run,
            _ -> {},
            SELF.id(),
            () -> state,
            new TrafficMetrics());
    target
        .testedPlane()
        .owner(
            fake(
                DataPlane.Owner.class,
                (method, arguments) -> {
                  if (method.equals("onFetch")) {
                    server.serve(PEER, (ReplicationMessage.OfSegment) arguments[1]);
                  }
                  return null;
                }));
  }

  /// Nodes may send one byte of the topic a second.
  private static MetadataState throttled(MetadataState before, TopicId topic) {
    MetadataState state =
        after(
            before, MetadataCommand.RaiseFeatureLevel.supportedByAll(before, FeatureLevel.HIGHEST));
    var rate = new MetadataCommand.ConfigChange(LEADER.rate().name(), "1");
    var all = new MetadataCommand.ConfigChange(LEADER.replicas().name(), "*");
    state = after(state, new MetadataCommand.AlterBrokerSettings(null, List.of(rate)));
    return after(state, new MetadataCommand.AlterTopicConfigs(topic, -1, List.of(all), null));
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
