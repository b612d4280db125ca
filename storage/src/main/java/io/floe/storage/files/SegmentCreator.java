package io.floe.storage.files;

import io.floe.storage.StoreException;
import io.floe.storage.format.SegmentDescriptor;
import io.floe.storage.format.StoreLayout;
import io.floe.storage.io.StorageIo;
import io.floe.storage.write.Disk;
import io.floe.storage.write.FileReplacements;
import io.floe.storage.write.SegmentTail;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/// Creates the descriptors and the empty data files of many segments, with shared syncs.
///
/// Thread-safety: [#makeDirectory] any thread; the rest the files thread.
public final class SegmentCreator {
  private final StoreLayout layout;
  private final Disk disk;
  private final FilePool pool;
  private final NewSegmentTable table;
  private final Set<Path> knownDirectories = new HashSet<>();

  public SegmentCreator(StoreLayout layout, Disk disk, FilePool pool, NewSegmentTable table) {
    this.layout = layout;
    this.disk = disk;
    this.pool = pool;
    this.table = table;
  }

  /// Creates a directory of the store durably, unless it exists.
  public synchronized void makeDirectory(Path directory) throws StoreException {
    if (!knownDirectories.contains(directory)) {
      disk.makeDirectory(directory);
      knownDirectories.add(directory);
    }
  }

  /// The bytes of the descriptor of a segment that has no files.
  byte[] descriptor(SegmentTail tail) {
    byte[] saved = table.descriptor(tail.spec().id());
    return saved != null
        ? saved
        : new SegmentDescriptor(tail.spec(), Objects.requireNonNull(tail.producerStateAtBase()))
            .encode();
  }

  /// Returns the segments that found no space, with the reasons. The others have their files.
  Map<SegmentTail, StoreException> create(List<SegmentTail> tails) throws StoreException {
    Map<SegmentTail, StoreException> shortages = new HashMap<>();
    Map<SegmentTail, FileReplacements.Replacement> descriptors = new LinkedHashMap<>();
    FileReplacements files = new FileReplacements(disk);
    try {
      for (SegmentTail tail : tails) {
        try {
          makeDirectory(layout.segmentDirectory(tail.spec().id()));
          descriptors.put(tail, files.add(layout.open(tail.spec().id()), descriptor(tail)));
        } catch (StoreException e) {
          shortages.put(tail, e.requireNoSpace());
        }
      }
    } finally {
      files.finish();
    }
    Set<Path> directories = new LinkedHashSet<>();
    for (Map.Entry<SegmentTail, FileReplacements.Replacement> each : descriptors.entrySet()) {
      try {
        each.getValue().check();
        createDataFile(each.getKey(), directories);
      } catch (StoreException e) {
        shortages.put(each.getKey(), e.requireNoSpace());
      }
    }
    for (Path directory : directories) {
      disk.syncDirectory(directory);
    }
    for (SegmentTail tail : tails) {
      if (!shortages.containsKey(tail)) {
        tail.lifecycle().filesCreated();
        table.remove(tail.spec().id());
      }
    }
    return shortages;
  }

  /// After the descriptor: without one, recovery would take a reused file's batches for this
  /// segment. It could do the same where a power loss drops an unsynced write, so a segment that is
  /// synced later always gets a new file.
  private void createDataFile(SegmentTail tail, Set<Path> directories) throws StoreException {
    Path log = layout.log(tail.spec().id());
    if (tail.lifecycle().isHot() && !tail.spec().isSyncedLater() && pool.moveOldestTo(log)) {
      directories.add(layout.pool());
    } else {
      disk.io().close(disk.openBlocks(log, StorageIo.Mode.CREATE));
    }
    directories.add(layout.segmentDirectory(tail.spec().id()));
  }
}
