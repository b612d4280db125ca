package io.floe.actors.partition;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.floe.actors.replication.ReplicaFinalizer;
import io.floe.actors.replication.ReplicationRig;
import io.floe.consensus.metadata.core.Decision;
import io.floe.consensus.metadata.core.MetadataCommand;
import io.floe.consensus.metadata.core.MetadataEvent;
import io.floe.consensus.metadata.core.MetadataMachine;
import io.floe.consensus.replication.core.ProducerState;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.ProcessIncarnation;
import io.floe.model.SegmentId;
import io.floe.model.StoreIncarnation;
import io.floe.model.TopicId;
import io.floe.model.batch.BatchBuilder;
import io.floe.model.batch.Compression;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.NodeRecord;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.ReplicaId;
import io.floe.storage.DurabilityListener;
import io.floe.storage.FenceRequest;
import io.floe.storage.OpenSegment;
import io.floe.storage.SegmentSpec;
import io.floe.storage.SegmentStore;
import io.floe.storage.StoreException;
import io.floe.storage.StoreSettings;
import io.floe.storage.engine.SegmentStores;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ProducerStatesTest {
  @TempDir Path dir;

  private final List<NodeId> asked = new CopyOnWriteArrayList<>();
  private MetadataState state = MetadataState.EMPTY;
  private int followedRecords;
  private boolean isFormerFollower;

  /// How many records the store has when it replays them for a footer; -1 for no such replay.
  private int replayedRecords = -1;

  private Executor mayBlock = ForkJoinPool.commonPool();

  private void apply(MetadataCommand command) {
    for (MetadataEvent event :
        ((Decision.Accepted) MetadataMachine.decide(state, command)).events()) {
      state = MetadataMachine.apply(state, event);
    }
  }

  /// The next writer is to have the segment before, and cannot say yet which producers wrote to it.
  @Test
  void whatCannotBeMadeHereComesFromAnotherCopy() throws Exception {
    assertThat(loaded(ReplicaFinalizer.emptyTable(5)).get(60, TimeUnit.SECONDS).endOffset())
        .isEqualTo(5);
    assertThat(asked).containsExactly(new NodeId(2));
  }

  @Test
  void aFollowerThatHasReachedTheSealsEndAsksNobody() throws Exception {
    followedRecords = 5;
    assertThat(loaded(null).get(60, TimeUnit.SECONDS).epochOf(7)).isEqualTo((short) 3);
    assertThat(asked).isEmpty();
  }

  @Test
  void aNewWriterTakesTheReplayThatWasMadeForTheFooter() throws Exception {
    replayedRecords = 5;
    mayBlock =
        _ -> {
          throw new AssertionError("replayed again");
        };
    assertThat(loaded(null).get().epochOf(7)).isEqualTo((short) 3);
  }

  @Test
  void aNewWriterDoesNotTakeAReplayThatPassedOverRecords() throws Exception {
    replayedRecords = 0;
    assertThat(loaded(ReplicaFinalizer.emptyTable(5), true).get().endOffset()).isEqualTo(5);
    assertThat(asked).containsExactly(new NodeId(2));
  }

  /// Its state has a batch that the seal dropped.
  @Test
  void aFollowerBeyondTheSealsEndDoesNotUseItsState() throws Exception {
    followedRecords = 6;
    assertThat(loaded(ReplicaFinalizer.emptyTable(5)).get(60, TimeUnit.SECONDS).producerCount())
        .isZero();
  }

  /// Whoever has the other copy may be the one that died: appends wait for this.
  @Test
  void aCopyThatDoesNotAnswerIsAskedOnce() throws Exception {
    assertThat(loaded(null)).failsWithin(10, TimeUnit.SECONDS);
    assertThat(asked).containsExactly(new NodeId(2));
  }

  /// Written and not synced when the power failed: a writer that forgot these batches would take
  /// them a second time.
  @Test
  void whatIsMissingHereIsKnownToAnotherCopy() throws Exception {
    assertThat(loaded(ReplicaFinalizer.emptyTable(5), true).get(60, TimeUnit.SECONDS).endOffset())
        .isEqualTo(5);
    assertThat(asked).containsExactly(new NodeId(2));
  }

  /// A follower that has restarted keeps no state, as in every rolling restart.
  @Test
  void aNewWriterDoesNotWaitForItsReplayIfTheOldWriterAnswers() throws Exception {
    isFormerFollower = true;
    AtomicBoolean isReplay = new AtomicBoolean(true);
    mayBlock =
        task -> {
          if (!isReplay.getAndSet(false)) {
            task.run();
          }
        };
    assertThat(loaded(ReplicaFinalizer.emptyTable(5), true).get().endOffset()).isEqualTo(5);
    assertThat(asked).hasSize(1);
  }

  /// The other copies lost it too, or their nodes never come back.
  @Test
  void whatIsMissingEverywhereIsForgottenAfterAWhile() throws Exception {
    assertThat(loaded(null, true).get(60, TimeUnit.SECONDS).endOffset()).isEqualTo(5);
    assertThat(asked).hasSizeGreaterThan(100).containsOnly(new NodeId(2));
  }

  /// A damaged replica would be replaced.
  @Test
  void aStoredTableOfALaterVersionIsNotDamage() throws Exception {
    try (SegmentStore store = SegmentStores.open(StoreSettings.of(dir))) {
      SegmentId segment = new SegmentId(1);
      PartitionId partition = new PartitionId(new TopicId(UUID.randomUUID()), 0);
      store
          .fence(
              List.of(
                  new FenceRequest(
                      new SegmentSpec(segment, partition, 0, 1, false), 1, new byte[] {4})))
          .toCompletableFuture()
          .get(60, TimeUnit.SECONDS);
      ProducerStates tables =
          new ProducerStates(
              ObjectSegments.NONE,
              store,
              new ReplicaId(new NodeId(1), store.incarnation()),
              (from, id, onTable) -> asked.add(from),
              Runnable::run,
              () -> CompletableFuture.completedFuture(null));

      assertThatThrownBy(() -> tables.atEnd(segment, 0, null, false))
          .hasMessageContainingAll(dir.toString(), "format version 4, this release supports 3")
          .hasFieldOrPropertyWithValue("category", StoreException.Category.UNSUPPORTED_VERSION);
    }
  }

  private static ByteBuffer batch(int records) {
    BatchBuilder batch =
        new BatchBuilder(Compression.NONE, 1 << 10).begin(0).producer(7, (short) 3, 0);
    for (int i = 0; i < records; i++) {
      batch.append(1, null, null);
    }
    return batch.build();
  }

  private CompletableFuture<ProducerState> loaded(byte @Nullable [] elsewhere) throws Exception {
    return loaded(elsewhere, false);
  }

  /// @param isShortHere whether the store has a copy, without a record
  private CompletableFuture<ProducerState> loaded(byte @Nullable [] elsewhere, boolean isShortHere)
      throws Exception {
    apply(new MetadataCommand.FoundCluster("c"));
    List<ReplicaId> replicas = new ArrayList<>();
    for (int id = 1; id <= 2; id++) {
      NodeRecord node =
          new NodeRecord(
              new NodeId(id),
              new StoreIncarnation(id),
              new ProcessIncarnation(1),
              "localhost",
              id,
              null);
      apply(new MetadataCommand.RegisterNode(node));
      replicas.add(new ReplicaId(node.id(), node.store()));
    }
    PartitionId id = new PartitionId(new TopicId(UUID.randomUUID()), 0);
    apply(new MetadataCommand.CreateTopic(id.topic(), "t", 1, 2, new TreeMap<>()));
    PartitionRecord opened = Objects.requireNonNull(state.partition(id));
    apply(
        new MetadataCommand.SealAndOpen(
            List.of(
                new MetadataCommand.SealAndOpenItem(
                    id,
                    opened.last().id(),
                    0,
                    5,
                    0,
                    false,
                    replicas,
                    true,
                    opened.last().writer(),
                    replicas,
                    2))));
    try (SegmentStore store = SegmentStores.open(StoreSettings.of(dir))) {
      if (isShortHere) {
        SegmentSpec spec = new SegmentSpec(opened.last().id(), id, 0, opened.last().epoch(), false);
        store
            .fence(List.of(new FenceRequest(spec, 1, ReplicaFinalizer.emptyTable(0))))
            .toCompletableFuture()
            .get(60, TimeUnit.SECONDS);
      }
      ProducerStates tables =
          new ProducerStates(
              ObjectSegments.NONE,
              store,
              isFormerFollower && opened.last().writer().node().equals(new NodeId(1))
                  ? replicas.getLast()
                  : replicas.getFirst(),
              (from, segment, onTable) -> {
                asked.add(from);
                onTable.accept(elsewhere);
              },
              mayBlock,
              () -> CompletableFuture.runAsync(() -> {}));
      if (followedRecords > 0) {
        tables
            .followed()
            .follow(opened.last().id(), 0, ReplicaFinalizer.emptyTable(0))
            .append(batch(followedRecords));
      }
      if (replayedRecords > 0) {
        SegmentSpec spec = new SegmentSpec(opened.last().id(), id, 0, opened.last().epoch(), false);
        Semaphore notices = new Semaphore(0);
        OpenSegment open =
            store.open(
                spec,
                ReplicaFinalizer.emptyTable(0),
                ReplicationRig.fake(
                    DurabilityListener.class,
                    (_, _) -> {
                      notices.release();
                      return null;
                    }));
        ByteBuffer batch = batch(replayedRecords);
        while (open.reserve(batch.remaining()) == OpenSegment.Space.PREPARING) {
          notices.acquire();
        }
        open.append(batch, 0);
        while (open.durableEnd() < open.endOffset()) {
          notices.acquire();
        }
      }
      if (replayedRecords >= 0) {
        var _ = tables.atEnd(opened.last().id(), 5, null, false);
      }
      CompletableFuture<ProducerState> table =
          tables.atBaseOfLast(Objects.requireNonNull(state.partition(id))).toCompletableFuture();
      // Before the store is closed.
      var _ = table.handle((made, failure) -> made).get(60, TimeUnit.SECONDS);
      return table;
    }
  }
}
