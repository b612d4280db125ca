package io.floe.storage.engine;

import io.floe.storage.SegmentCopy;
import io.floe.storage.SegmentSpec;
import io.floe.storage.StoreException;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;

/// A copy into one directory, which keeps its segment claimed there until it has ended.
///
/// Thread-safety: as [SegmentCopy].
final class RoutedCopy implements SegmentCopy {
  private final SegmentCopy copy;
  private final SegmentLocations locations;
  private final AtomicBoolean isReleased = new AtomicBoolean();

  private RoutedCopy(SegmentCopy copy, SegmentLocations locations) {
    this.copy = copy;
    this.locations = locations;
  }

  static SegmentCopy begin(SegmentSpec spec, SegmentLocations locations) {
    if (!(locations.claim(spec.id(), SegmentLocations.Use.COPY)
        instanceof SegmentLocations.Claimed(MemberStore member))) {
      return new Refused(spec);
    }
    try {
      return new RoutedCopy(member.store.beginCopy(spec), locations);
    } catch (RuntimeException e) {
      locations.release(spec.id());
      throw e;
    }
  }

  @Override
  public SegmentSpec spec() {
    return copy.spec();
  }

  @Override
  public long endOffset() {
    return copy.endOffset();
  }

  @Override
  public CompletionStage<Void> append(ByteBuffer batches) {
    return copy.append(batches);
  }

  @Override
  public CompletionStage<Void> finish(long endOffset, long digest, byte[] producerState) {
    return copy.finish(endOffset, digest, producerState).thenRun(this::release);
  }

  @Override
  public CompletionStage<Void> abort() {
    return copy.abort().whenComplete((_, _) -> release());
  }

  private void release() {
    if (!isReleased.getAndSet(true)) {
      locations.release(copy.spec().id());
    }
  }

  /// The copy of a segment that is being moved. It fails, and its caller tries again later.
  private record Refused(SegmentSpec spec) implements SegmentCopy {
    @Override
    public long endOffset() {
      return spec.baseOffset();
    }

    @Override
    public CompletionStage<Void> append(ByteBuffer batches) {
      return failure();
    }

    @Override
    public CompletionStage<Void> finish(long endOffset, long digest, byte[] producerState) {
      return failure();
    }

    @Override
    public CompletionStage<Void> abort() {
      return CompletableFuture.completedFuture(null);
    }

    private CompletionStage<Void> failure() {
      return CompletableFuture.failedFuture(
          new StoreException(
              StoreException.Category.IO,
              "segment " + spec.id() + " is being moved to another directory; try again later"));
    }
  }
}
