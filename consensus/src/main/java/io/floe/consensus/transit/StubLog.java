package io.floe.consensus.transit;

import io.floe.consensus.replication.message.BlockRef;
import io.floe.consensus.replication.message.ReplicationMessage;
import io.floe.model.SegmentId;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The recent batches of an open segment with their routes. It cuts the frames for followers in
/// other racks, so that a frame has either the stubs of one block or whole batches.
///
/// A repeated frame always has whole batches. Whatever kept a follower from loading a block
/// therefore costs one round trip, and replication never depends on the store.
///
/// Units: nanoseconds of a monotonic clock. Thread-safety: none.
///
/// @param <S> a batch's stub
public final class StubLog<S> {

  /// One appended batch.
  ///
  /// @param digestBefore the chain digest at `baseOffset`
  /// @param digest the chain digest at `endOffset`
  /// @param block set with [Route#STORE] alone, as is `stub`
  public record Batch<S>(
      long baseOffset,
      long endOffset,
      int sizeBytes,
      long digestBefore,
      long digest,
      long appendedNanos,
      Route route,
      @Nullable BlockRef block,
      @Nullable S stub) {}

  /// The next frame for a follower.
  ///
  /// @param sizeBytes of the whole batches; for a frame that goes directly it is only a limit
  /// @param stubs empty unless the route is [Route#STORE]
  public record Frame<S>(Route route, int sizeBytes, List<Batch<S>> stubs) {
    /// The message that precedes the stubs.
    public ReplicationMessage.AppendStubs header(SegmentId segment, int epoch, long highWatermark) {
      Batch<S> first = stubs.getFirst();
      Batch<S> last = stubs.getLast();
      return new ReplicationMessage.AppendStubs(
          new ReplicationMessage.Append(
              segment,
              epoch,
              first.baseOffset(),
              last.endOffset(),
              first.digestBefore(),
              last.digest(),
              highWatermark),
          Objects.requireNonNull(first.block()));
    }
  }

  private final long keptNanos;
  private final TransitRules rules;
  private final NavigableMap<Long, Batch<S>> batches = new TreeMap<>();

  /// @param keptNanos how long a stub is used. A follower that is further behind catches up
  ///   directly, because it would load a whole block for the few batches of one partition.
  public StubLog(long keptNanos, TransitRules rules) {
    this.keptNanos = keptNanos;
    this.rules = rules;
  }

  public boolean isEmpty() {
    return batches.isEmpty();
  }

  public void appended(Batch<S> batch) {
    batches.put(batch.baseOffset(), batch);
  }

  /// Forgets the batches that are too old, or that all followers in other racks have acknowledged.
  public void trim(long ackedEnd, long nowNanos) {
    for (Iterator<Batch<S>> each = batches.values().iterator(); each.hasNext(); ) {
      Batch<S> batch = each.next();
      if (batch.endOffset() > ackedEnd && nowNanos - batch.appendedNanos() < keptNanos) {
        return;
      }
      each.remove();
    }
  }

  /// Plans one frame, with at least one batch.
  ///
  /// @param sentEnd the end of everything that was ever sent to the follower
  public Frame<S> plan(long fromOffset, int maxBytes, long sentEnd) {
    Batch<S> first = batches.get(fromOffset);
    if (first == null) {
      return new Frame<>(Route.RESENT, maxBytes, List.of());
    }
    boolean isRepeat = fromOffset < sentEnd && rules.repeatsWithBodies();
    Route route = isRepeat ? Route.RESENT : first.route();
    List<Batch<S>> taken = new ArrayList<>();
    long endOffset = fromOffset;
    int sizeBytes = 0;
    for (Batch<S> batch : batches.tailMap(fromOffset).values()) {
      boolean isAlike =
          isRepeat
              ? batch.baseOffset() < sentEnd
              : batch.route() == route && Objects.equals(batch.block(), first.block());
      boolean fits = taken.isEmpty() || batch.sizeBytes() <= maxBytes - sizeBytes;
      if (batch.baseOffset() != endOffset || !isAlike || !fits) {
        break;
      }
      taken.add(batch);
      endOffset = batch.endOffset();
      sizeBytes += batch.sizeBytes();
    }
    return new Frame<>(route, sizeBytes, route == Route.STORE ? taken : List.of());
  }
}
