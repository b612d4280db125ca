package io.floe.actors.partition;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.floe.actors.replication.ReplicaFinalizer;
import io.floe.api.jobs.Jobs;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.SegmentId;
import io.floe.model.StoreIncarnation;
import io.floe.model.TopicId;
import io.floe.model.batch.BatchBuilder;
import io.floe.model.batch.BatchHeader;
import io.floe.model.batch.Compression;
import io.floe.model.batch.MarkerBatch;
import io.floe.model.metadata.ReplicaId;
import io.floe.storage.DurabilityListener;
import io.floe.storage.FenceRequest;
import io.floe.storage.OpenSegment;
import io.floe.storage.ReplicaStatus;
import io.floe.storage.SegmentSpec;
import io.floe.storage.SegmentStore;
import io.floe.storage.StoreException;
import io.floe.storage.StoreSettings;
import io.floe.storage.engine.SegmentStores;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FootersTest {
  private static final SegmentSpec SPEC =
      new SegmentSpec(
          new SegmentId(7), new PartitionId(new TopicId(UUID.randomUUID()), 0), 100, 3, false);

  @TempDir Path dir;

  /// The copy did not exist when it was fenced, and the node starts again before it is sealed. It
  /// has all records, and nobody can say here which producers wrote before them.
  @Test
  void aCopyWithoutAProducerTableIsMadeAnewAndNoReasonToStop() throws Exception {
    try (SegmentStore store = SegmentStores.open(StoreSettings.of(dir))) {
      store
          .fence(List.of(new FenceRequest(SPEC, 1, new byte[0])))
          .toCompletableFuture()
          .get(60, TimeUnit.SECONDS);
      fill(
          store,
          new BatchBuilder(Compression.NONE, 1 << 16)
              .begin(100)
              .append(1, null, ByteBuffer.wrap(new byte[] {1}))
              .build());
    }
    try (SegmentStore store = SegmentStores.open(StoreSettings.of(dir))) {
      ReplicaStatus status = Objects.requireNonNull(store.status(SPEC.id()));
      assertThat(status.durableEnd()).isEqualTo(101);
      CompletableFuture<Throwable> fatal = new CompletableFuture<>();
      Footers footers =
          new Footers(
              ObjectSegments.NONE,
              store,
              new ReplicaId(new NodeId(1), store.incarnation()),
              (from, segment, onTable) -> onTable.accept(null),
              ForkJoinPool.commonPool(),
              new Jobs(Thread::new),
              fatal::complete);
      assertThatThrownBy(
              () ->
                  footers
                      .finish(SPEC.id(), 101, status.digest(), null)
                      .toCompletableFuture()
                      .get(60, TimeUnit.SECONDS))
          .hasCauseInstanceOf(ReplicaFinalizer.Differs.class)
          .hasMessageContaining("producer state");
      footers
          .finish(SPEC.id(), 101, status.digest(), ReplicaFinalizer.emptyTable(100))
          .toCompletableFuture()
          .get(60, TimeUnit.SECONDS);
      assertThat(store.status(SPEC.id())).as("sealed").isNull();
      assertThat(fatal).isNotDone();
    }
  }

  @Test
  void aReplicaWithADamagedMarkerGetsNoFooterAndIsRepaired() throws Exception {
    try (SegmentStore store = SegmentStores.open(StoreSettings.of(dir))) {
      store
          .fence(List.of(new FenceRequest(SPEC, 1, ReplicaFinalizer.emptyTable(100))))
          .toCompletableFuture()
          .get(60, TimeUnit.SECONDS);
      fill(store, MarkerBatch.build(7, (short) 0, false, 0, 0).put(69, (byte) 1));
      Footers footers =
          new Footers(
              ObjectSegments.NONE,
              store,
              new ReplicaId(new NodeId(1), store.incarnation()),
              (from, segment, onTable) -> onTable.accept(null),
              Runnable::run,
              new Jobs(Thread::new),
              failure -> {});
      footers.outcomes().transactionsEnabled();
      long digest = Objects.requireNonNull(store.status(SPEC.id())).digest();
      assertThatThrownBy(footers.finish(SPEC.id(), 101, digest, null).toCompletableFuture()::join)
          .hasCauseInstanceOf(ReplicaFinalizer.Differs.class)
          .hasMessageContaining("batches that cannot be read");
    }
  }

  /// A replay would fail: the store has no table at this replica's base.
  @Test
  void aFollowedReplicaGetsItsFooterWithoutAReplay() throws Exception {
    try (SegmentStore store = SegmentStores.open(StoreSettings.of(dir))) {
      store.fence(List.of(new FenceRequest(SPEC, 1, new byte[0]))).toCompletableFuture().join();
      ByteBuffer marker = MarkerBatch.build(7, (short) 0, false, 0, 0);
      fill(store, marker);
      Footers footers =
          new Footers(
              ObjectSegments.NONE,
              store,
              new ReplicaId(new NodeId(1), store.incarnation()),
              (from, segment, onTable) -> onTable.accept(null),
              Runnable::run,
              new Jobs(Thread::new),
              failure -> {});
      footers.followed().follow(SPEC.id(), 100, ReplicaFinalizer.emptyTable(100)).append(marker);
      long digest = Objects.requireNonNull(store.status(SPEC.id())).digest();
      footers.finish(SPEC.id(), 101, digest, null).toCompletableFuture().join();
      assertThat(store.producerState(SPEC.id()).toCompletableFuture().join())
          .isEqualTo(footers.followed().encodeAt(SPEC.id(), 101));
    }
  }

  /// The threads are also those that load the producer tables of new writers.
  @Test
  void copiesAreFinishedOneAfterAnother() {
    Deque<Runnable> tasks = new ArrayDeque<>();
    Footers footers =
        new Footers(
            ObjectSegments.NONE,
            new FakeStore(),
            new ReplicaId(new NodeId(1), new StoreIncarnation(1)),
            (from, segment, onTable) -> onTable.accept(null),
            tasks::add,
            new Jobs(Thread::new),
            failure -> {});
    for (int i = 1; i <= 3; i++) {
      var _ = footers.finish(new SegmentId(i), 101, 0, null);
    }
    for (int i = 1; i <= 3; i++) {
      assertThat(tasks).hasSize(1);
      tasks.remove().run();
    }
    assertThat(tasks).isEmpty();
  }

  private static void fill(SegmentStore store, ByteBuffer batch) throws Exception {
    CompletableFuture<Long> durable = new CompletableFuture<>();
    OpenSegment open =
        store.resume(
            SPEC.id(),
            new DurabilityListener() {
              @Override
              public void onDurable(long endOffset) {
                durable.complete(endOffset);
              }

              @Override
              public void onSpace() {}

              @Override
              public void onFailed(StoreException cause) {
                durable.completeExceptionally(cause);
              }
            });
    BatchHeader.stamp(batch, batch.position(), 100, SPEC.epoch());
    while (open.reserveRecovery(1, batch.remaining()) == OpenSegment.Space.PREPARING) {
      Thread.sleep(5);
    }
    assertThat(open.appendRecovery(1, batch, 100)).isTrue();
    assertThat(durable.get(60, TimeUnit.SECONDS)).isEqualTo(101);
  }
}
