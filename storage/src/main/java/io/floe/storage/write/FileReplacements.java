package io.floe.storage.write;

import io.floe.storage.StoreException;
import io.floe.storage.format.StoreLayout;
import io.floe.storage.io.StorageFile;
import io.floe.storage.io.StorageIo;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// [Disk#replace] for many small files, whose writes and syncs overlap. Each file is written beside
/// its target, synced and renamed, and fails by itself. The caller syncs the directories.
///
/// Commits wait for what the disk has in hand, so at most [Disk#PIECE_BYTES] are unsynced at a
/// time.
///
/// Thread-safety: one thread, which must not be the store thread.
public final class FileReplacements {
  private final Disk disk;
  private final List<Replacement> written = new ArrayList<>();
  private int writtenBytes;

  /// One file.
  public static final class Replacement {
    private final Path target;
    private final int sizeBytes;
    private @Nullable StoreException failure;
    private @Nullable StorageFile file;
    private CompletableFuture<Integer> transfer = CompletableFuture.completedFuture(0);

    private Replacement(Path target, int sizeBytes) {
      this.target = target;
      this.sizeBytes = sizeBytes;
    }

    /// After [FileReplacements#finish], throws unless the file has its name.
    public void check() throws StoreException {
      if (failure != null) {
        throw failure;
      }
    }
  }

  public FileReplacements(Disk disk) {
    this.disk = disk;
  }

  /// Starts to write a file. The caller must call [#finish].
  public Replacement add(Path target, byte[] bytes) throws StoreException {
    Replacement added = new Replacement(target, bytes.length);
    if (bytes.length > Disk.PIECE_BYTES - writtenBytes) {
      finish();
    }
    if (bytes.length > Disk.PIECE_BYTES) {
      disk.replace(target, bytes);
      return added;
    }
    Path temporary = StoreLayout.temporary(target);
    // What a crash left there may be longer.
    disk.delete(temporary);
    try {
      added.file = disk.io().open(temporary, StorageIo.Mode.CREATE, false);
    } catch (IOException e) {
      throw Disk.failed("write", target, e);
    }
    written.add(added);
    writtenBytes += bytes.length;
    added.transfer = disk.startWrite(added.file, 0, Disk.nativeCopy(bytes));
    return added;
  }

  /// Syncs and renames every file that was added.
  public void finish() {
    for (Replacement each : written) {
      attempt(
          each,
          file -> {
            Disk.check("write", file, each.sizeBytes, Disk.await(each.transfer));
            each.transfer = disk.startSync(file);
          });
    }
    for (Replacement each : written) {
      attempt(each, file -> Disk.check("sync", file, 0, Disk.await(each.transfer)));
    }
    for (Replacement each : written) {
      if (each.file != null) {
        disk.io().close(each.file);
      }
      attempt(each, file -> disk.rename(file.path(), each.target));
    }
    written.clear();
    writtenBytes = 0;
  }

  @FunctionalInterface
  private interface Step {
    void run(StorageFile file) throws StoreException;
  }

  private static void attempt(Replacement replacement, Step step) {
    try {
      if (replacement.failure == null && replacement.file != null) {
        step.run(replacement.file);
      }
    } catch (StoreException e) {
      replacement.failure = e;
    }
  }
}
