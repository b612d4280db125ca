package io.floe.storage.recovery;

import io.floe.model.SegmentId;
import io.floe.storage.StoreException;
import io.floe.storage.format.ChecksummedFile;
import io.floe.storage.format.NewSegments;
import io.floe.storage.format.SegmentDescriptor;
import io.floe.storage.format.StoreLayout;
import io.floe.storage.format.TailJournalReader;
import io.floe.storage.write.Disk;
import io.floe.storage.write.FileReplacements;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Gives the segments in the file of [NewSegments] descriptor files, and then deletes that file.
///
/// Thread-safety: the thread that opens the store.
final class NewSegmentRecovery {
  private static final Logger LOG = LoggerFactory.getLogger(NewSegmentRecovery.class);

  /// Descriptors that are open at the same time.
  private static final int BATCH_MAX = 64;

  private final StoreLayout layout;
  private final Disk disk;
  private final SortedMap<Long, byte[]> descriptors = new TreeMap<>();

  /// Reads the file. If it is damaged, the journal's records make its segments count as damaged.
  ///
  /// @throws StoreException DAMAGED if the journal is damaged too
  NewSegmentRecovery(StoreLayout layout, Disk disk, TailJournalReader journal)
      throws StoreException, IOException {
    this.layout = layout;
    this.disk = disk;
    Path path = layout.newSegments();
    if (!Files.exists(path)) {
      return;
    }
    try {
      for (byte[] each :
          NewSegments.decode(ChecksummedFile.readWithRetries(path), path).descriptors()) {
        descriptors.put(SegmentDescriptor.decode(each, path).spec().id().value(), each);
      }
    } catch (StoreException e) {
      e.throwIfUnsupported();
      if (journal.isDamaged() || journal.isAmbiguous()) {
        throw new StoreException(
            StoreException.Category.DAMAGED,
            e.getMessage()
                + " and the tail journal is damaged: which segments the store held is unknown;"
                + " move the directory away and let the cluster re-replicate",
            e);
      }
      LOG.atError().addKeyValue("cause", e.getMessage()).log("cannot read the new segments");
    }
  }

  /// Writes the missing descriptors and returns their segments.
  ///
  /// @param described the segments that have a descriptor or need none
  List<Long> writeDescriptors(Set<Long> described) throws StoreException {
    List<Long> ids = descriptors.keySet().stream().filter(id -> !described.contains(id)).toList();
    Set<Path> directories = new HashSet<>();
    for (int from = 0; from < ids.size(); from += BATCH_MAX) {
      FileReplacements files = new FileReplacements(disk);
      List<FileReplacements.Replacement> batch = new ArrayList<>();
      try {
        for (long number : ids.subList(from, Math.min(ids.size(), from + BATCH_MAX))) {
          SegmentId id = new SegmentId(number);
          if (directories.add(layout.segmentDirectory(id))) {
            disk.makeDirectory(layout.segmentDirectory(id));
          }
          batch.add(files.add(layout.open(id), Objects.requireNonNull(descriptors.get(number))));
        }
      } finally {
        files.finish();
      }
      for (FileReplacements.Replacement each : batch) {
        each.check();
      }
    }
    // A killed process may have left the other descriptors' names unsynced.
    descriptors.keySet().forEach(id -> directories.add(layout.segmentDirectory(new SegmentId(id))));
    for (Path directory : directories) {
      if (Files.isDirectory(directory)) {
        disk.syncDirectory(directory);
      }
    }
    if (!descriptors.isEmpty()) {
      deleteFile();
    }
    return ids;
  }

  /// A damaged file is deleted only once the marks of its segments are durable.
  void deleteFile() throws StoreException {
    if (Files.exists(layout.newSegments())) {
      disk.delete(layout.newSegments());
      disk.syncDirectory(layout.directory());
    }
  }
}
