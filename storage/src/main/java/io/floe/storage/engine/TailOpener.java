package io.floe.storage.engine;

import io.floe.model.SegmentId;
import io.floe.storage.DurabilityListener;
import io.floe.storage.Fence;
import io.floe.storage.OffsetRange;
import io.floe.storage.OpenSegment;
import io.floe.storage.RecoveredSegment;
import io.floe.storage.SegmentSpec;
import io.floe.storage.StoreException;
import io.floe.storage.files.MaintenanceThread;
import io.floe.storage.format.StoreLayout;
import io.floe.storage.read.ChunkPool;
import io.floe.storage.read.StoredSegment;
import io.floe.storage.read.TailCache;
import io.floe.storage.recovery.FenceTable;
import io.floe.storage.recovery.MarkTable;
import io.floe.storage.write.HeldSegments;
import io.floe.storage.write.RecoveredTail;
import io.floe.storage.write.SegmentTail;
import io.floe.storage.write.StoreThread;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Gives a writer the tail of a new segment, or of one that recovery found or a fence created.
///
/// Thread-safety: any thread.
final class TailOpener {
  private static final Logger LOG = LoggerFactory.getLogger(TailOpener.class);

  private final StoreLayout layout;
  private final StoreThread thread;
  private final ChunkPool chunks;
  private final HeldSegments held;
  private final MarkTable marks;
  private final FenceTable fences;
  private final MaintenanceThread maintenance;
  private final SegmentTail.Context tailContext;

  TailOpener(
      StoreDirectory directory,
      StoreOpener.Recovered state,
      MaintenanceThread maintenance,
      SegmentTail.Context tailContext) {
    this.layout = directory.layout;
    this.thread = directory.thread;
    this.chunks = state.chunks();
    this.held = state.held();
    this.marks = state.marks();
    this.fences = state.fences();
    this.maintenance = maintenance;
    this.tailContext = tailContext;
  }

  OpenSegment open(SegmentSpec spec, byte[] producerStateAtBase, DurabilityListener listener) {
    StoredSegment segment =
        StoredSegment.ofNewFile(spec.id(), layout.log(spec.id()), new TailCache(chunks));
    SegmentTail tail =
        SegmentTail.create(spec, producerStateAtBase, segment, listener, tailContext);
    if (!held.add(tail)) {
      throw new IllegalArgumentException("segment " + spec.id() + " is in the store already");
    }
    notifyIfFailed(tail);
    return tail;
  }

  private void notifyIfFailed(SegmentTail tail) {
    StoreException failure = thread.failure();
    if (failure != null) {
      tail.notifyFailed(failure);
    }
  }

  OpenSegment resume(SegmentId segment, DurabilityListener listener) throws StoreException {
    SegmentTail tail = held.resume(segment, found -> resume(found, listener));
    if (tail == null) {
      throw new IllegalArgumentException(
          "segment " + segment + " is sealed, or not in the store " + layout.directory());
    }
    tail.listener(listener);
    // After the tail is registered: a later fence finds it there, and an earlier one is found here.
    Fence fence = fences.of(segment);
    if (fence != null) {
      tail.fence(fence);
    }
    notifyIfFailed(tail);
    return tail;
  }

  private SegmentTail resume(RecoveredTail found, DurabilityListener listener)
      throws StoreException {
    RecoveredSegment segment = found.segment();
    SegmentId id = segment.spec().id();
    if (found.isLost()) {
      throw new StoreException(
          StoreException.Category.DAMAGED,
          "segment " + id + " lost its data file or its descriptor: it must be re-replicated");
    }
    OffsetRange inDoubt = marks.of(id).inDoubt();
    if (!inDoubt.isEmpty() && inDoubt.to() <= segment.endOffset()) {
      clearDoubt(id);
    }
    return SegmentTail.resume(
        found, inDoubt.isEmpty() ? 0 : inDoubt.to(), () -> clearDoubt(id), listener, tailContext);
  }

  private void clearDoubt(SegmentId id) {
    var _ =
        maintenance
            .submit(() -> marks.clearDoubt(id))
            .whenComplete(
                (done, failure) -> {
                  if (failure != null) {
                    // The mark stays, which at worst causes a needless repair.
                    LOG.atWarn()
                        .addKeyValue("segment", id)
                        .addKeyValue("cause", failure.toString())
                        .log("cannot clear the in-doubt mark");
                  }
                });
  }
}
