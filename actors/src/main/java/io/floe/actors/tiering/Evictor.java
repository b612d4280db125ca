package io.floe.actors.tiering;

import io.floe.actors.partition.SegmentUploads;
import io.floe.api.log.PartitionLog;
import io.floe.consensus.metadata.core.TieringCommand;
import io.floe.consensus.placement.LivenessView;
import io.floe.consensus.tiering.Archiver;
import io.floe.consensus.tiering.EvictionPlan;
import io.floe.consensus.tiering.TieringException;
import io.floe.model.ClockSteps;
import io.floe.model.ObjectKey;
import io.floe.model.PartitionId;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.ReplicaId;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.TopicRecord;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The thread that checks the object store, and evicts and archives segments after each restore
/// point.
final class Evictor implements Runnable {
  private static final Logger LOG = LoggerFactory.getLogger(Evictor.class);
  private static final long POLL_MILLIS = 500;

  /// Between two checks of a store that works, and between two evictions without a new point.
  private static final long CHECK_NANOS = 30_000_000_000L;

  private static final int CHECKS_AT_ONCE = 16;

  private final NodeTiering.Parts parts;
  private final RemoteTier tier;
  private final NodeHost host;
  private final SegmentUploads uploads;
  private final TieringMonitor monitor;
  private final Executor checkers = RemoteTier.pool("floe-tiering-check-", CHECKS_AT_ONCE);
  private final ClockSteps clock = new ClockSteps(System.currentTimeMillis(), System.nanoTime());

  Evictor(
      NodeTiering.Parts parts,
      RemoteTier tier,
      NodeHost host,
      SegmentUploads uploads,
      TieringMonitor monitor) {
    this.parts = parts;
    this.tier = tier;
    this.host = host;
    this.uploads = uploads;
    this.monitor = monitor;
  }

  @Override
  public void run() {
    long point = -1;
    long checkedNanos = System.nanoTime();
    boolean isUsable = false;
    do {
      var _ = clock.check(host.nowMillis(), System.nanoTime());
      long latest = host.metadata().tiering().committedPoint();
      boolean isFailing =
          monitor.problem(TieringMonitor.Activity.UPLOAD) != null
              || monitor.problem(TieringMonitor.Activity.POINT) != null;
      if (!isUsable
          || isFailing
          || latest != point
          || !tier.damaged.isEmpty()
          || System.nanoTime() - checkedNanos > CHECK_NANOS) {
        point = latest;
        checkedNanos = System.nanoTime();
        isUsable = monitor.run(TieringMonitor.Activity.STORE, this::checkStore);
        if (isUsable && latest > 0) {
          var _ = monitor.run(TieringMonitor.Activity.EVICTION, this::step);
        }
      }
    } while (host.pause(isUsable ? POLL_MILLIS : 4 * POLL_MILLIS));
  }

  private void checkStore() throws TieringException {
    MetadataState state = host.metadata();
    if (state.tiering().begunPoint() > 0) {
      tier.catalog.requireMarker(state.clusterId());
    } else {
      var _ = tier.catalog.clusters();
    }
  }

  private void step() throws TieringException {
    MetadataState state = host.metadata();
    boolean isDiskShort = parts.isDiskShort().getAsBoolean();
    Set<SegmentRecord> due = new LinkedHashSet<>();
    List<PartitionId> led = new ArrayList<>();
    for (TopicRecord topic : state.topics()) {
      for (PartitionRecord partition :
          topic.isTiered() ? topic.partitions() : List.<PartitionRecord>of()) {
        PartitionId id = new PartitionId(topic.id(), partition.index());
        PartitionLog log =
            partition.last().writer().equals(parts.shared().self())
                ? parts.directory().get(id)
                : null;
        if (log != null) {
          led.add(id);
          due.addAll(
              EvictionPlan.byRetention(state, topic, partition, new LocalFacts(partition, log)));
        }
        if (isDiskShort) {
          due.addAll(EvictionPlan.byShortage(state, partition, parts.shared().replica()));
        }
      }
    }
    for (List<SegmentRecord> batch : TieringCommand.batches(due)) {
      evict(batch);
    }
    for (List<ObjectKey> keys : TieringCommand.batches(tier.damaged)) {
      host.commit(new TieringCommand.MarkObjects(keys, true));
      keys.forEach(tier.damaged::remove);
    }
    archive(led);
  }

  /// The replicas go only if the object's footer can be read now.
  private void evict(List<SegmentRecord> segments) throws TieringException {
    List<ObjectKey> intact = Collections.synchronizedList(new ArrayList<>());
    forAll(
        segments,
        segment ->
            () -> {
              ObjectKey key = Objects.requireNonNull(segment.remote()).key();
              try {
                tier.bucket.check(segment, false);
                intact.add(key);
              } catch (TieringException e) {
                if (!e.isDamage()) {
                  throw e;
                }
                LOG.atWarn()
                    .addKeyValue("cause", e.getMessage())
                    .log("an object is damaged; its segment is uploaded again");
                tier.damaged.add(key);
              }
            });
    if (!intact.isEmpty()) {
      host.commit(new TieringCommand.Evict(intact));
      monitor.evictedSegments.add(intact.size());
      LOG.atInfo()
          .addKeyValue("segments", intact.size())
          .log("evicted segments that are in the object store");
    }
  }

  private void archive(List<PartitionId> partitions) throws TieringException {
    forAll(
        partitions, id -> () -> new Archiver(tier.bucket, host, Archiver.Shape.STANDARD).run(id));
  }

  /// Runs the steps side by side, and fails as the first of them did. After a failure of the store,
  /// the remaining ones are skipped.
  private <T> void forAll(List<T> items, Function<T, TieringMonitor.Step> steps)
      throws TieringException {
    AtomicReference<@Nullable TieringException> failure = new AtomicReference<>();
    AtomicBoolean isOver = new AtomicBoolean();
    CompletableFuture.allOf(
            items.stream()
                .map(
                    item ->
                        CompletableFuture.runAsync(
                            () -> {
                              try {
                                if (!isOver.get()) {
                                  steps.apply(item).run();
                                }
                              } catch (TieringException e) {
                                failure.compareAndSet(null, e);
                                isOver.compareAndSet(false, !e.isDamage());
                              }
                            },
                            checkers))
                .toArray(CompletableFuture<?>[]::new))
        .join();
    TieringException first = failure.get();
    if (first != null) {
      throw first;
    }
  }

  private final class LocalFacts implements EvictionPlan.Facts {
    private final PartitionRecord partition;
    private final PartitionLog log;

    LocalFacts(PartitionRecord partition, PartitionLog log) {
      this.partition = partition;
      this.log = log;
    }

    @Override
    public long bytesWithoutObject() {
      return uploads.bytesWithoutObject(partition, log.highWatermark());
    }

    @Override
    public long nowMillis() {
      return clock.isDoubted() ? Long.MIN_VALUE : host.nowMillis();
    }

    @Override
    public boolean isLost(ReplicaId replica) {
      LivenessView view = parts.shared().livenessView().get();
      return view != null
          && (view.isLost(replica) || (view.isDraining(replica.node()) && !view.isGood(replica)));
    }
  }
}
