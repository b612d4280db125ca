package io.floe.actors.replication;

import io.floe.model.SegmentId;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// How far the unsealed copies of this node may be read: below the high watermark that each was
/// told, and what is durable here (I10).
///
/// Thread-safety: any thread.
public final class ReadableEnds {
  private final Map<SegmentId, Exposed> ends = new ConcurrentHashMap<>();
  private volatile Consumer<SegmentId> onExposed = _ -> {};

  /// What may be read of a replica, and where it can hold transactions.
  ///
  /// @param transactionalEnd of the batches that it received, none after this is transactional
  /// @param recoveredEnd it found the batches below this in its file
  public record Exposed(long endOffset, long transactionalEnd, long recoveredEnd) {
    private Exposed max(Exposed other) {
      return new Exposed(
          Math.max(endOffset, other.endOffset),
          Math.max(transactionalEnd, other.transactionalEnd),
          Math.max(recoveredEnd, other.recoveredEnd));
    }
  }

  /// From now on hears which end has moved, after [#of] shows it, on any thread; must not block.
  public void onExposed(Consumer<SegmentId> listener) {
    onExposed = listener;
  }

  /// Never goes back.
  public void expose(SegmentId segment, Exposed exposed) {
    ends.merge(segment, exposed, Exposed::max);
    onExposed.accept(segment);
  }

  void forget(SegmentId segment) {
    ends.remove(segment);
  }

  /// First offset that may not be read; `otherwise` when nobody told.
  public long of(SegmentId segment, long otherwise) {
    Exposed exposed = ends.get(segment);
    return exposed == null ? otherwise : exposed.endOffset();
  }

  /// Null when nobody told.
  public @Nullable Exposed of(SegmentId segment) {
    return ends.get(segment);
  }
}
