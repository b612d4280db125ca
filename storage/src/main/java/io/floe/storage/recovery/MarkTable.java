package io.floe.storage.recovery;

import io.floe.model.SegmentId;
import io.floe.storage.OffsetRange;
import io.floe.storage.StoreException;
import io.floe.storage.format.StoreLayout;
import io.floe.storage.format.StoreMarks;
import io.floe.storage.write.Disk;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentSkipListMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The damaged and in-doubt ranges of a running store, in memory and in the file `marks`.
///
/// Thread-safety: any thread reads; the maintenance thread writes.
public final class MarkTable {
  private static final Logger LOG = LoggerFactory.getLogger(MarkTable.class);
  private static final OffsetRange NOTHING = new OffsetRange(0, 0);
  private static final StoreMarks.Marks NONE = new StoreMarks.Marks(NOTHING, List.of());

  private final StoreLayout layout;
  private final Disk disk;
  private final SortedMap<SegmentId, StoreMarks.Marks> marks = new ConcurrentSkipListMap<>();

  /// Whether the file has doubts that are not in memory any more.
  private boolean hasObsolete;

  public MarkTable(StoreLayout layout, Disk disk) {
    this.layout = layout;
    this.disk = disk;
  }

  public void adopt(StoreMarks recovered) {
    marks.putAll(recovered.bySegment());
  }

  public StoreMarks.Marks of(SegmentId id) {
    return marks.getOrDefault(id, NONE);
  }

  /// What was in doubt is decided by a footer, beside which an opening does not look at the mark:
  /// the file may keep it until [#prune]. Returns whether there was one.
  public boolean forgetDoubt(SegmentId id) {
    StoreMarks.Marks now = of(id);
    if (now.inDoubt().isEmpty()) {
      return false;
    }
    put(marks, id, new StoreMarks.Marks(NOTHING, now.damaged()));
    hasObsolete = true;
    return true;
  }

  /// Takes what was forgotten out of the file, in one write. A full disk may keep it.
  public void prune() throws StoreException {
    if (!hasObsolete) {
      return;
    }
    try {
      write(marks);
    } catch (StoreException e) {
      if (e.category() != StoreException.Category.NO_SPACE) {
        throw e;
      }
      LOG.atWarn()
          .addKeyValue("cause", e.getMessage())
          .log("no disk space to drop obsolete marks; will retry with the next write");
    }
  }

  /// What was in doubt is decided, by bytes that were written again and are durable. What is
  /// damaged stays so until it is copied.
  public void clearDoubt(SegmentId id) throws StoreException {
    StoreMarks.Marks now = of(id);
    if (!now.inDoubt().isEmpty()) {
      save(id, new StoreMarks.Marks(NOTHING, now.damaged()));
    }
  }

  /// The segment is gone, or was replaced by a whole copy.
  void clear(SegmentId id) throws StoreException {
    if (marks.containsKey(id)) {
      save(id, NONE);
    }
  }

  /// As [#clear]. On a full disk the mark stays in the file until marks are written again: then the
  /// next opening takes a whole copy for a damaged one, which costs another copy and no more.
  public void clearIfSpace(SegmentId id) throws StoreException {
    try {
      clear(id);
    } catch (StoreException e) {
      if (e.category() != StoreException.Category.NO_SPACE) {
        throw e;
      }
      LOG.atWarn()
          .addKeyValue("segment", id)
          .addKeyValue("cause", e.getMessage())
          .log("no disk space to remove a mark; will retry with the next write");
      marks.remove(id);
    }
  }

  /// Adds damage that was found. Returns all that is known of the segment, in order.
  public List<OffsetRange> addDamage(SegmentId id, List<OffsetRange> found) throws StoreException {
    StoreMarks.Marks old = of(id);
    List<OffsetRange> all = union(old.damaged(), found);
    if (!all.equals(old.damaged())) {
      save(id, new StoreMarks.Marks(old.inDoubt(), all));
    }
    return all;
  }

  private static List<OffsetRange> union(List<OffsetRange> one, List<OffsetRange> other) {
    List<OffsetRange> sorted = new ArrayList<>(one);
    sorted.addAll(other);
    sorted.sort(Comparator.comparingLong(OffsetRange::from).thenComparingLong(OffsetRange::to));
    List<OffsetRange> all = new ArrayList<>();
    for (OffsetRange range : sorted) {
      OffsetRange last = all.isEmpty() ? null : all.getLast();
      if (last != null && range.from() <= last.to()) {
        all.set(all.size() - 1, new OffsetRange(last.from(), Math.max(last.to(), range.to())));
      } else {
        all.add(range);
      }
    }
    return all;
  }

  private void save(SegmentId id, StoreMarks.Marks now) throws StoreException {
    SortedMap<SegmentId, StoreMarks.Marks> next = new ConcurrentSkipListMap<>(marks);
    put(next, id, now);
    write(next);
    // Only now: a mark that could not be written again is still there.
    put(marks, id, now);
  }

  private static void put(
      SortedMap<SegmentId, StoreMarks.Marks> marks, SegmentId id, StoreMarks.Marks now) {
    if (now.isEmpty()) {
      marks.remove(id);
    } else {
      marks.put(id, now);
    }
  }

  private void write(SortedMap<SegmentId, StoreMarks.Marks> now) throws StoreException {
    disk.replace(layout.marks(), new StoreMarks(now).encode());
    disk.syncDirectory(layout.directory());
    hasObsolete = false;
  }
}
