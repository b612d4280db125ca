package io.floe.storage.engine;

import io.floe.model.SegmentId;
import io.floe.storage.StoreException;
import io.floe.storage.engine.MemberStore.Role;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Moves the sealed segments out of the draining directories, one at a time, and reports each
/// directory that has become empty. Unsealed segments stay until their writers roll them.
///
/// Thread-safety: one thread; it blocks.
final class DiskDrainer {
  private static final Logger LOG = LoggerFactory.getLogger(DiskDrainer.class);

  /// A damaged segment can move once it is repaired.
  private static final long RETRY_NANOS = TimeUnit.MINUTES.toNanos(1);

  /// Takes a directory that has no segment and will get none.
  @FunctionalInterface
  interface OnEmptied {
    void emptied(MemberStore member) throws StoreException;
  }

  private final SegmentLocations locations;
  private final SegmentMover mover;
  private final CountDownLatch closing;
  private final OnEmptied onEmptied;
  private final Map<SegmentId, Long> failedAtNanos = new HashMap<>();
  private final Set<MemberStore> emptied = new HashSet<>();
  private boolean isShortOfSpace;

  DiskDrainer(
      SegmentLocations locations,
      long bytesPerSecond,
      CountDownLatch closing,
      OnEmptied onEmptied) {
    this.locations = locations;
    this.mover = new SegmentMover(bytesPerSecond, closing);
    this.closing = closing;
    this.onEmptied = onEmptied;
  }

  /// Does what can be done now.
  void drain() throws InterruptedException {
    long now = System.nanoTime();
    failedAtNanos.values().removeIf(nanos -> now - nanos > RETRY_NANOS);
    for (MemberStore member : locations.members()) {
      if (member.role == Role.DRAINING && !emptied.contains(member)) {
        drain(member);
      }
    }
  }

  private void drain(MemberStore from) throws InterruptedException {
    for (SegmentId id : from.store.segments()) {
      if (closing.getCount() == 0) {
        return;
      }
      if (from.store.holdsSealed(id) && !failedAtNanos.containsKey(id) && !move(id, from)) {
        return;
      }
    }
    try {
      if (locations.isVacated(from) && from.store.hasNoDataFiles()) {
        onEmptied.emptied(from);
        emptied.add(from);
      }
    } catch (StoreException e) {
      LOG.atWarn()
          .addKeyValue("path", from.store.directory())
          .addKeyValue("cause", e.getMessage())
          .log("cannot remove the emptied directory from the store; will retry");
    }
  }

  /// Returns false if no directory has room for the segment.
  private boolean move(SegmentId id, MemberStore from) throws InterruptedException {
    MemberStore to = locations.emptiest();
    if (!hasRoom(to, Objects.requireNonNullElse(from.store.size(id), 0L), from)) {
      return false;
    }
    if (!locations.beginMove(id, from)) {
      return true;
    }
    try {
      mover.move(id, from.store, to.store);
    } catch (StoreException | IOException | RuntimeException e) {
      failedAtNanos.put(id, System.nanoTime());
      LOG.atWarn()
          .addKeyValue("segment", id)
          .addKeyValue("path", from.store.directory())
          .addKeyValue("cause", e.getMessage())
          .log("cannot move the segment to another directory; will retry");
    } finally {
      locations.endMove(id);
    }
    return true;
  }

  /// Moves stop well before new segments would.
  private boolean hasRoom(MemberStore to, long sizeBytes, MemberStore from) {
    to.measure();
    boolean hasRoom =
        to.takesSegments() && to.usableBytes() - sizeBytes >= 4 * MemberStore.ROOM_BYTES;
    if (!hasRoom && !isShortOfSpace) {
      LOG.atWarn()
          .addKeyValue("path", from.store.directory())
          .log("cannot empty the directory until another one has more free space");
    }
    isShortOfSpace = !hasRoom;
    return hasRoom;
  }
}
