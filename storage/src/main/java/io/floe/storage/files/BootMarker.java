package io.floe.storage.files;

import io.floe.storage.StoreException;
import io.floe.storage.format.ChecksummedFile;
import io.floe.storage.format.StoreLayout;
import io.floe.storage.io.StorageIo;
import io.floe.storage.write.Disk;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// Tells recovery whether written but unsynced bytes may have been lost.
///
/// The file `boot` holds the ids of the machine's boot and of the mounts of the segments' and the
/// journal's volumes. It exists from before the first unsynced write until the store closes
/// cleanly. If the next process finds the current ids, only a process died and the kernel still has
/// every byte. After a failed write or sync the kernel may drop those bytes, so the file is renamed
/// to `unsynced` and the next recovery puts them in doubt. A volume that refuses this rename must
/// be mounted again, which changes its id.
///
/// Thread-safety: [#wasMachineDown()] and [#distrust()] during recovery, [#begin()] the files
/// thread, [#fail()] and [#end()] the store thread.
public final class BootMarker {
  private final StoreLayout layout;
  private final Disk disk;
  private final StorageIo io;
  private volatile boolean isNoted;

  public BootMarker(StoreLayout layout, Disk disk, StorageIo io) {
    this.layout = layout;
    this.disk = disk;
    this.io = io;
  }

  /// Whether the bytes may be gone. A damaged file says so, too.
  public boolean wasMachineDown() throws IOException, StoreException {
    if (Files.exists(layout.unsynced())) {
      return true;
    }
    if (!Files.exists(layout.boot())) {
      return false;
    }
    try {
      byte[] file = ChecksummedFile.readWithRetries(layout.boot());
      String noted =
          StandardCharsets.UTF_8
              .decode(ChecksummedFile.decode(ChecksummedFile.Kind.BOOT, file, layout.boot()))
              .toString();
      return !noted.equals(currentIds());
    } catch (StoreException e) {
      e.throwIfUnsupported();
      return true;
    }
  }

  private String currentIds() {
    String ids = io.bootId() + " " + io.mountId(layout.directory());
    return layout.isJournalElsewhere() ? ids + " " + io.mountId(layout.journalDirectory()) : ids;
  }

  /// Bytes are about to be written that are synced later. What was doubted before is marked by now.
  void begin() throws StoreException {
    if (!isNoted) {
      byte[] id = currentIds().getBytes(StandardCharsets.UTF_8);
      disk.replace(layout.boot(), ChecksummedFile.encode(ChecksummedFile.Kind.BOOT, id));
      disk.delete(layout.unsynced());
      disk.syncDirectory(layout.directory());
      isNoted = true;
    }
  }

  /// A write or a sync failed.
  public void fail() throws IOException {
    if (isNoted) {
      distrust();
    }
  }

  /// A sync failed that was to cover the writes of the process before. The kernel reports such an
  /// error only once, so the next recovery would not see it.
  public void distrust() throws IOException {
    if (Files.exists(layout.boot())) {
      io.rename(layout.boot(), layout.unsynced());
      io.syncDirectory(layout.directory());
    }
  }

  /// Everything is synced, and nothing comes any more. If this fails the next opening doubts more
  /// than it need.
  public void end() throws IOException {
    isNoted = false;
    boolean isChanged = false;
    for (Path file : List.of(layout.boot(), layout.unsynced())) {
      if (Files.exists(file)) {
        io.delete(file);
        isChanged = true;
      }
    }
    if (isChanged) {
      io.syncDirectory(layout.directory());
    }
  }
}
