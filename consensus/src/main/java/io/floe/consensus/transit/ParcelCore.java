package io.floe.consensus.transit;

import io.floe.model.PartitionId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Collects a node's batches in parcels, and releases them to their writers once the upload has
/// succeeded, failed or timed out. To a writer, that is only a delay between producer and node.
///
/// ```
///   open ──full, or linger over──▶ uploading ──PUT ended, or timeout──▶ decided ──oldest──▶ released
///   open ──too small─────────────────────────────────────────────────▶ decided
///   any ──no memory, store avoided, or node stops────────────────────▶ decided
/// ```
///
/// Invariants:
/// - P3: the items of a partition are released in the order of their arrival. One that needs no
///   parcel passes at once only if all earlier ones have been [delivered][#delivered].
/// - P4: no item waits longer than the linger and the PUT timeout together.
///
/// Units: nanoseconds of a monotonic clock. Thread-safety: none.
///
/// @param <T> a batch, or a notice that must keep its place among the batches
public final class ParcelCore<T> {

  /// What the core wants done. No method may call the core.
  public interface Effects<T> {
    /// Copies a batch into the open parcel.
    ///
    /// @return how many blocks the parcel has now, or 0 if there is no memory for the batch
    int pack(T item);

    /// Closes the open parcel and puts it into the store. [#uploaded] follows, unless that hangs.
    void upload(long parcel);

    /// Closes the open parcel without an upload.
    void skipUpload();

    /// Passes an item to its writer, after those of earlier calls. [#delivered] follows.
    void release(T item, Route route);

    /// Calls [#tick] at this time or soon after it.
    void wakeAt(long nanos);
  }

  /// @param route null for a batch that is packed, and so takes the parcel's route
  private record Item<T>(T value, @Nullable Route route) {}

  private static final class Parcel<T> {
    final long number;
    final List<Item<T>> items = new ArrayList<>();
    long deadlineNanos;
    long sizeBytes;
    int blocks;
    boolean isReleased;

    /// Null until it is decided.
    @Nullable Route route;

    Parcel(long number, long deadlineNanos) {
      this.number = number;
      this.deadlineNanos = deadlineNanos;
    }
  }

  /// The items of a partition that are not delivered, and the last parcel that has one of them.
  private static final class Backlog<T> {
    int items;
    Parcel<T> last;

    Backlog(Parcel<T> last) {
      this.last = last;
    }
  }

  private final ParcelLimits limits;
  private final TransitRules rules;
  private final Effects<T> effects;
  private final StoreBreaker breaker = new StoreBreaker();
  private final Deque<Parcel<T>> parcels = new ArrayDeque<>();
  private final Map<PartitionId, Backlog<T>> backlogs = new HashMap<>();
  private @Nullable Parcel<T> open;
  private long nextNumber = 1;
  private boolean isStopping;

  public ParcelCore(ParcelLimits limits, TransitRules rules, Effects<T> effects) {
    this.limits = limits;
    this.rules = rules;
    this.effects = effects;
  }

  /// Why the node avoids the store, or null if it uses it.
  public @Nullable Route avoidedFor() {
    return breaker.cause();
  }

  /// Takes a batch that should travel through the store.
  ///
  /// @return null if the batch will be released; otherwise the caller passes it on, with this route
  public @Nullable Route add(PartitionId partition, T batch, int bodyBytes, long nowNanos) {
    Route avoided = isStopping ? Route.SMALL : breaker.cause();
    if (avoided != null) {
      return pass(partition, batch, avoided);
    }
    if (open != null && open.sizeBytes + bodyBytes > limits.sizeBytesMax()) {
      close(open, nowNanos);
    }
    int blocks = effects.pack(batch);
    if (blocks == 0) {
      releaseAll(Route.MEMORY);
      return pass(partition, batch, Route.MEMORY);
    }
    Parcel<T> parcel = open == null ? open(nowNanos) : open;
    parcel.items.add(new Item<>(batch, null));
    parcel.sizeBytes += bodyBytes;
    parcel.blocks = blocks;
    Backlog<T> backlog = backlogs.computeIfAbsent(partition, _ -> new Backlog<>(parcel));
    backlog.items++;
    backlog.last = parcel;
    if (parcel.sizeBytes >= limits.sizeBytesMax()) {
      close(parcel, nowNanos);
    }
    return null;
  }

  /// Takes an item that needs no parcel. It joins the last parcel of its own partition, so that the
  /// parcels of others do not keep delaying a topic that has left the store.
  ///
  /// @return as [#add] does
  public @Nullable Route pass(PartitionId partition, T item, Route route) {
    Backlog<T> backlog = backlogs.get(partition);
    if (backlog == null) {
      return route;
    }
    backlog.items++;
    if (backlog.last.isReleased || !rules.queuesBehindParcels()) {
      effects.release(item, route);
    } else {
      backlog.last.items.add(new Item<>(item, route));
    }
    return null;
  }

  /// A released item is in its writer's mailbox.
  ///
  /// @return whether it was the partition's last
  public boolean delivered(PartitionId partition) {
    boolean isLast = --Objects.requireNonNull(backlogs.get(partition)).items == 0;
    if (isLast) {
      backlogs.remove(partition);
    }
    return isLast;
  }

  public void tick(long nowNanos) {
    for (Parcel<T> parcel : parcels) {
      if (parcel != open && parcel.route == null && nowNanos - parcel.deadlineNanos >= 0) {
        decide(parcel, Route.SLOW);
      }
    }
    releaseDecided();
    if (open != null && nowNanos - open.deadlineNanos >= 0) {
      close(open, nowNanos);
    }
  }

  /// An upload has ended. It no longer matters if the parcel has been decided meanwhile.
  public void uploaded(long number, boolean isStored) {
    for (Parcel<T> parcel : parcels) {
      if (parcel.number == number && parcel.route == null) {
        decide(parcel, isStored ? Route.STORE : Route.FAILED);
      }
    }
    releaseDecided();
  }

  /// This node's download of a block has ended.
  ///
  /// @param outcome [Route#STORE], [Route#SLOW] or [Route#FAILED]
  public void downloaded(Route outcome) {
    breaker.getEnded(outcome);
    releaseDecided();
  }

  /// An object was put and read in time.
  public void probePassed() {
    breaker.probePassed();
  }

  /// Releases everything, and packs nothing more.
  public void stop() {
    isStopping = true;
    releaseAll(Route.SMALL);
  }

  private Parcel<T> open(long nowNanos) {
    Parcel<T> parcel = new Parcel<>(nextNumber++, nowNanos + limits.lingerNanos());
    open = parcel;
    parcels.add(parcel);
    effects.wakeAt(parcel.deadlineNanos);
    return parcel;
  }

  private void close(Parcel<T> parcel, long nowNanos) {
    open = null;
    if (limits.isWorthUploading(parcel.sizeBytes, parcel.blocks)) {
      parcel.deadlineNanos = nowNanos + limits.putTimeoutNanos();
      effects.upload(parcel.number);
      effects.wakeAt(parcel.deadlineNanos);
    } else {
      parcel.route = Route.SMALL;
      effects.skipUpload();
      releaseDecided();
    }
  }

  private void decide(Parcel<T> parcel, Route route) {
    parcel.route = route;
    breaker.putEnded(route);
  }

  private void releaseDecided() {
    Route avoided = breaker.cause();
    if (avoided != null) {
      releaseAll(avoided);
      return;
    }
    for (Iterator<Parcel<T>> each = parcels.iterator(); each.hasNext(); ) {
      Parcel<T> parcel = each.next();
      if (parcel.route != null) {
        each.remove();
        release(parcel, parcel.route);
      } else if (rules.releasesInOrder()) {
        return;
      }
    }
  }

  private void releaseAll(Route cause) {
    if (open != null) {
      open = null;
      effects.skipUpload();
    }
    while (!parcels.isEmpty()) {
      Parcel<T> parcel = parcels.removeFirst();
      release(parcel, Objects.requireNonNullElse(parcel.route, cause));
    }
  }

  private void release(Parcel<T> parcel, Route route) {
    parcel.isReleased = true;
    for (Item<T> item : parcel.items) {
      effects.release(item.value(), Objects.requireNonNullElse(item.route(), route));
    }
    parcel.items.clear();
  }
}
