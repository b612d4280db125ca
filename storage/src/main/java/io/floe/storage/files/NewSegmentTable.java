package io.floe.storage.files;

import io.floe.model.SegmentId;
import io.floe.storage.StoreException;
import io.floe.storage.format.NewSegments;
import io.floe.storage.format.StoreLayout;
import io.floe.storage.write.Disk;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// The descriptors of segments without files, in memory and in the file of [NewSegments].
///
/// A segment must be known outside the journal before its first acknowledgement. Otherwise a
/// damaged journal could hide it, and the store would report it as absent.
///
/// Thread-safety: any thread; changes block.
public final class NewSegmentTable implements MaintenanceThread.Duty {
  /// Every addition writes the whole file.
  private static final int SIZE_BYTES_MAX = 4 << 20;

  /// The pause after an addition, for each descriptor that it wrote. Without it, a failover of
  /// thousands of segments rewrites them all for every few that arrive.
  static final long PAUSE_NANOS_EACH = 20_000;

  private static final long PRUNE_NANOS = 5_000_000_000L;

  private final StoreLayout layout;
  private final Disk disk;
  private final Map<SegmentId, byte[]> descriptors = new ConcurrentHashMap<>();

  /// The segments that the file may have.
  private final Set<SegmentId> saved = new HashSet<>();

  /// When [#saved] last had no removed segment, or was pruned.
  private long exactNanos = System.nanoTime();

  private volatile long pauseEndNanos = System.nanoTime();

  public NewSegmentTable(StoreLayout layout, Disk disk) {
    this.layout = layout;
    this.disk = disk;
  }

  /// The bytes of a descriptor file, or null. Does not block.
  public byte @Nullable [] descriptor(SegmentId id) {
    return descriptors.get(id);
  }

  /// How much longer new segments should gather before the next addition. Does not block.
  long pauseNanos(long nowNanos) {
    return Math.max(0, pauseEndNanos - nowNanos);
  }

  /// Makes descriptors durable. Returns false if the table has no room for them.
  synchronized boolean tryAdd(Map<SegmentId, byte[]> added) throws StoreException {
    List<byte[]> all = new ArrayList<>(added.values());
    descriptors.forEach(
        (id, descriptor) -> {
          if (!added.containsKey(id)) {
            all.add(descriptor);
          }
        });
    if (all.stream().mapToLong(each -> each.length).sum() > SIZE_BYTES_MAX) {
      return false;
    }
    saved.addAll(added.keySet());
    save(all);
    descriptors.putAll(added);
    pauseEndNanos = System.nanoTime() + all.size() * PAUSE_NANOS_EACH;
    return true;
  }

  /// The segment has a descriptor file now, or needs none. The table's file keeps it for a while.
  public void remove(SegmentId id) {
    descriptors.remove(id);
  }

  /// Whether recovery might find the segment in the file.
  public synchronized boolean isSaved(SegmentId id) {
    return saved.contains(id);
  }

  /// Takes the removed segments out of the file. A full disk may keep them there.
  public synchronized void prune() throws StoreException {
    try {
      if (saved.size() > descriptors.size()) {
        Map<SegmentId, byte[]> kept = new HashMap<>(descriptors);
        save(List.copyOf(kept.values()));
        saved.retainAll(kept.keySet());
      }
    } catch (StoreException e) {
      if (e.category() != StoreException.Category.NO_SPACE) {
        throw e;
      }
    }
  }

  private void save(List<byte[]> all) throws StoreException {
    if (all.isEmpty()) {
      disk.delete(layout.newSegments());
    } else {
      disk.replace(layout.newSegments(), new NewSegments(all).encode());
    }
    disk.syncDirectory(layout.directory());
  }

  @Override
  public synchronized void poll() throws StoreException {
    if (saved.size() == descriptors.size()) {
      exactNanos = System.nanoTime();
    } else if (System.nanoTime() - exactNanos > PRUNE_NANOS) {
      exactNanos = System.nanoTime();
      prune();
    }
  }
}
