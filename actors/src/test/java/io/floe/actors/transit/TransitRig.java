package io.floe.actors.transit;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.api.jobs.Jobs;
import io.floe.consensus.metadata.core.MetadataEvent;
import io.floe.consensus.metadata.core.MetadataMachine;
import io.floe.consensus.transit.ParcelLimits;
import io.floe.consensus.transit.Route;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.TopicId;
import io.floe.model.batch.BatchHeader;
import io.floe.model.metadata.MetadataState;
import io.floe.testsupport.Waits;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;

/// The parcels of one node on a [GatedStore].
final class TransitRig implements AutoCloseable {
  static final PartitionId PARTITION = new PartitionId(new TopicId(new UUID(1, 1)), 0);
  static final List<NodeId> FOLLOWERS = List.of(new NodeId(2), new NodeId(3));
  static final Duration NEVER = Duration.ofHours(1);

  private static final MetadataState FOUNDED =
      MetadataMachine.apply(MetadataState.EMPTY, new MetadataEvent.ClusterFounded("cluster"));

  record Delivered(ByteBuffer batch, Runnable onTaken, Passage passage) {}

  final GatedStore objects = new GatedStore();
  final Jobs jobs = new Jobs(Thread::new);
  final ParcelStore store =
      new ParcelStore(new NodeId(1), objects, () -> FOUNDED, new TransitMetrics());
  final PagePool pages;
  final Parcels parcels;
  final AtomicInteger taken = new AtomicInteger();
  final AtomicInteger refused = new AtomicInteger();
  private final Queue<Delivered> delivered = new ConcurrentLinkedQueue<>();

  /// Only a full parcel closes.
  TransitRig(long bufferBytes, int parcelBytes, Duration putTimeout) {
    pages = new PagePool(bufferBytes);
    ParcelLimits limits =
        new ParcelLimits(NEVER.toNanos(), putTimeout.toNanos(), parcelBytes, 0, 0);
    parcels = new Parcels(store, pages, limits, jobs);
    parcels.probePassed();
  }

  /// A batch of one record with random bytes, which does not begin at position 0.
  static ByteBuffer batch(int bodyBytes) {
    byte[] bytes = new byte[3 + BatchHeader.SIZE_BYTES + bodyBytes];
    new Random(bodyBytes).nextBytes(bytes);
    ByteBuffer batch = ByteBuffer.wrap(bytes).position(3);
    batch.putInt(3 + BatchHeader.LENGTH, batch.remaining() - BatchHeader.LENGTH_PREFIX_BYTES);
    BatchHeader.stamp(batch, 3, 0, 0);
    return batch;
  }

  /// Overwrites the batch as soon as it is taken, as a listener would reuse its memory.
  void send(List<NodeId> followers, int bodyBytes) {
    ByteBuffer batch = batch(bodyBytes);
    parcels.send(
        PARTITION,
        followers,
        batch,
        () -> {
          batch.put(0, new byte[batch.limit()]);
          taken.incrementAndGet();
        },
        new Parcels.Destination() {
          @Override
          public void append(ByteBuffer released, Runnable onTaken, Passage passage) {
            delivered.add(new Delivered(released, onTaken, passage));
          }

          @Override
          public void refuse() {
            refused.incrementAndGet();
          }
        });
  }

  /// Checks and takes the next batch.
  Passage next(int bodyBytes, Route route) {
    Waits.await().until(() -> !delivered.isEmpty());
    Delivered next = delivered.remove();
    assertThat(next.batch().equals(batch(bodyBytes))).as("the batch is unchanged").isTrue();
    assertThat(next.passage().route()).isEqualTo(route);
    next.onTaken().run();
    return next.passage();
  }

  @Override
  public void close() {
    objects.close();
    assertThat(jobs.close(Duration.ofMinutes(1))).isEmpty();
  }
}
