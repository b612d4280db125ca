package io.floe.storage.recovery;

import io.floe.model.SegmentId;
import io.floe.storage.Fence;
import io.floe.storage.StoreException;
import io.floe.storage.format.ChecksummedFile;
import io.floe.storage.format.StoreFences;
import io.floe.storage.format.StoreLayout;
import io.floe.storage.write.Disk;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The fences of a running store, in memory and in the two files of [StoreFences].
///
/// A fence takes effect as soon as it is in memory, and is reported only after [#save].
///
/// Thread-safety: any thread reads; the maintenance thread writes.
public final class FenceTable {
  private static final Logger LOG = LoggerFactory.getLogger(FenceTable.class);

  private final StoreLayout layout;
  private final Disk disk;
  private final SortedMap<SegmentId, StoreFences.Entry> fences = new ConcurrentSkipListMap<>();

  /// What both files hold; null when that is unknown.
  private @Nullable SortedMap<SegmentId, StoreFences.Entry> saved;

  public FenceTable(StoreLayout layout, Disk disk) {
    this.layout = layout;
    this.disk = disk;
  }

  /// Reads the files, at opening.
  ///
  /// @return what is there, the higher attempt where they differ, or null when neither file can be
  ///   read: then everything without a footer counts as fenced
  public @Nullable Collection<StoreFences.Entry> load() throws StoreException, IOException {
    SortedMap<SegmentId, StoreFences.Entry> all = new TreeMap<>();
    int readable = 0;
    List<byte[]> contents = new ArrayList<>();
    for (int i = 0; i < StoreLayout.FENCES; i++) {
      Path path = layout.fences(i);
      try {
        byte[] bytes = ChecksummedFile.readWithRetries(path);
        StoreFences.decode(bytes, path)
            .bySegment()
            .forEach((id, entry) -> all.merge(id, entry, FenceTable::higher));
        contents.add(bytes);
        readable++;
      } catch (NoSuchFileException e) {
        LOG.atError().addKeyValue("path", path).log("fence file is missing");
      } catch (StoreException e) {
        e.throwIfUnsupported();
        LOG.atError().addKeyValue("cause", e.getMessage()).log("cannot read a fence file");
      }
    }
    if (readable == StoreLayout.FENCES && Arrays.equals(contents.getFirst(), contents.getLast())) {
      saved = all;
    }
    return readable == 0 ? null : all.values();
  }

  private static StoreFences.Entry higher(StoreFences.Entry one, StoreFences.Entry other) {
    return one.attempt() >= other.attempt() ? one : other;
  }

  public @Nullable Fence of(SegmentId id) {
    StoreFences.Entry entry = fences.get(id);
    return entry == null ? null : entry.fence();
  }

  public List<Fence> all() {
    List<Fence> all = new ArrayList<>();
    fences.values().forEach(entry -> all.add(entry.fence()));
    return List.copyOf(all);
  }

  public void put(StoreFences.Entry entry) {
    fences.put(entry.spec().id(), entry);
  }

  /// Returns whether there was one.
  public boolean remove(SegmentId id) {
    return fences.remove(id) != null;
  }

  /// Whether the files speak of a segment, or may.
  public boolean isSaved(SegmentId id) {
    SortedMap<SegmentId, StoreFences.Entry> known = saved;
    return known == null || known.containsKey(id);
  }

  /// As [#save], for lines that are no longer needed: a full disk may keep them, until the next
  /// save or the next opening.
  public void prune() throws StoreException {
    try {
      save();
    } catch (StoreException e) {
      if (e.category() != StoreException.Category.NO_SPACE) {
        throw e;
      }
      LOG.atWarn()
          .addKeyValue("cause", e.getMessage())
          .log("no disk space to drop obsolete fences; will retry with the next write");
    }
  }

  /// Makes what is in memory durable: one write for all, in each of the two files.
  public void save() throws StoreException {
    if (fences.equals(saved)) {
      return;
    }
    SortedMap<SegmentId, StoreFences.Entry> now = new TreeMap<>(fences);
    saved = null;
    byte[] bytes = StoreFences.encode(now.values());
    for (int i = 0; i < StoreLayout.FENCES; i++) {
      disk.replace(layout.fences(i), bytes);
    }
    disk.syncDirectory(layout.directory());
    saved = now;
  }
}
