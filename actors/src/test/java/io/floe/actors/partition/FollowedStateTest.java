package io.floe.actors.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.actors.Seeds;
import io.floe.actors.replication.FollowedProducers;
import io.floe.actors.replication.ReplicaFinalizer;
import io.floe.api.jobs.Jobs;
import io.floe.consensus.replication.core.ProducerState;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.SegmentId;
import io.floe.model.TopicId;
import io.floe.model.batch.BatchBuilder;
import io.floe.model.batch.BatchHeader;
import io.floe.model.batch.Compression;
import io.floe.model.batch.MarkerBatch;
import io.floe.model.metadata.ReplicaId;
import io.floe.storage.DurabilityListener;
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
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The producer state that a follower keeps equals the replay of its replica, byte for byte.
class FollowedStateTest {
  private static final PartitionId PARTITION = new PartitionId(new TopicId(UUID.randomUUID()), 0);
  private static final int EPOCH = 1;
  private static final int SEGMENTS = 12;
  private static final long HOUR_MILLIS = 3_600_000;

  @TempDir Path dir;

  private final long seed = Seeds.next();
  private final Random random = new Random(seed);
  private final Semaphore notices = new Semaphore(0);
  private long nowMillis;

  /// One chain, so that producers and open transactions cross segments. Every other segment is
  /// sealed below its replica's end.
  @Test
  void randomHistoriesGiveTheReplaysStateAtEveryEndAndInEveryFooter() throws Exception {
    try (SegmentStore store = SegmentStores.open(StoreSettings.of(dir))) {
      Footers footers =
          new Footers(
              ObjectSegments.NONE,
              store,
              new ReplicaId(new NodeId(1), store.incarnation()),
              (from, segment, onTable) -> onTable.accept(null),
              Runnable::run,
              new Jobs(Thread::new),
              failure -> {});
      byte[] atBase = ReplicaFinalizer.emptyTable(0);
      int outcomes = 0;
      for (int i = 1; i <= SEGMENTS; i++) {
        // Enough producers in one segment to make the oldest ones expire.
        int producers = i == SEGMENTS / 2 ? 4_000 : 1 + random.nextInt(12);
        ProducerState next =
            ProducerState.decode(follow(store, footers, new SegmentId(i), atBase, producers));
        outcomes += next.outcomes().outcomes().size();
        // Writers send it without the last segment's outcomes, but nothing relies on that.
        if (random.nextBoolean()) {
          next.beginSegment();
        }
        atBase = next.encode();
      }
      assertThat(outcomes).isPositive();
    }
  }

  /// Returns the footer's state.
  private byte[] follow(
      SegmentStore store, Footers footers, SegmentId id, byte[] atBase, int producers)
      throws Exception {
    long base = ProducerState.decode(atBase).endOffset();
    OpenSegment open =
        store.open(new SegmentSpec(id, PARTITION, base, EPOCH, false), atBase, new Notices());
    FollowedProducers.Followed followed = footers.followed().follow(id, base, atBase);
    List<Long> ends = new ArrayList<>();
    for (int i = 0; i < 6; i++) {
      ByteBuffer frame = frame(open.endOffset(), producers);
      followed.append(frame);
      append(open, frame);
      long end = open.endOffset();
      ends.add(end);
      assertThat(footers.followed().encodeAt(id, end))
          .as("-Dfloe.seed=%s, segment %s at %s", seed, id, end)
          .isEqualTo(footers.tables().atEnd(id, end, null, true).encode());
    }
    long end = id.value() % 2 == 0 ? ends.getLast() : ends.get(random.nextInt(ends.size() - 1));
    byte[] replayed = footers.tables().atEnd(id, end, null, true).encode();
    footers.finish(id, end, store.reads().digestAt(id, end), null).toCompletableFuture().join();
    followed.close();
    byte[] stored = store.producerState(id).toCompletableFuture().join();
    assertThat(stored).as("-Dfloe.seed=%s, footer of %s", seed, id).isEqualTo(replayed);
    return stored;
  }

  private ByteBuffer frame(long baseOffset, int producers) {
    ByteBuffer frame = ByteBuffer.allocate(1 << 20).position(random.nextInt(50));
    int start = frame.position();
    long offset = baseOffset;
    for (int left = 1 + random.nextInt(30) + producers / 10; left > 0; left--) {
      int at = frame.position();
      frame.put(batch(random.nextInt(producers)));
      BatchHeader.stamp(frame, at, offset, EPOCH);
      offset = BatchHeader.nextOffset(frame, at);
    }
    return frame.flip().position(start);
  }

  private ByteBuffer batch(long producer) {
    nowMillis += random.nextLong(HOUR_MILLIS);
    long timestamp = Math.max(0, nowMillis - random.nextLong(48 * HOUR_MILLIS));
    short epoch = (short) (random.nextInt(20) == 0 ? 1 : 0);
    int kind = random.nextInt(10);
    if (kind < 2) {
      return MarkerBatch.build(producer, epoch, kind == 0, random.nextInt(3), timestamp);
    }
    BatchBuilder batch = new BatchBuilder(Compression.NONE, 1 << 10).begin(0);
    if (kind > 2) {
      batch.producer(producer, epoch, random.nextBoolean() ? Integer.MAX_VALUE : random.nextInt(9));
    }
    if (kind > 7) {
      batch.transactional();
    }
    for (int left = 1 + random.nextInt(3); left > 0; left--) {
      batch.append(timestamp, null, null);
    }
    return batch.build();
  }

  private void append(OpenSegment open, ByteBuffer frame) throws InterruptedException {
    while (open.reserve(frame.remaining()) == OpenSegment.Space.PREPARING) {
      notices.acquire();
    }
    open.append(frame, open.endOffset());
    while (open.durableEnd() < open.endOffset()) {
      notices.acquire();
    }
  }

  private final class Notices implements DurabilityListener {
    @Override
    public void onDurable(long endOffset) {
      notices.release();
    }

    @Override
    public void onSpace() {
      notices.release();
    }

    @Override
    public void onFailed(StoreException cause) {}
  }
}
