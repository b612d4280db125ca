package io.floe.storage.engine;

import io.floe.storage.StoreException;
import io.floe.storage.StoreSettings;
import io.floe.storage.format.StoreLayout;
import io.floe.storage.io.FileNames;
import io.floe.storage.io.StorageIo;
import io.floe.storage.write.Disk;
import io.floe.storage.write.StoreThread;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.StandardOpenOption;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A locked data directory, with the I/O and the running store thread that serve it.
///
/// Thread-safety: any thread.
final class StoreDirectory {
  private static final Logger LOG = LoggerFactory.getLogger(StoreDirectory.class);

  final StoreLayout layout;
  final StoreThread thread;
  final Disk disk;
  private final FileChannel lock;

  private StoreDirectory(StoreLayout layout, FileChannel lock, StorageIo io) {
    this.layout = layout;
    this.lock = lock;
    this.thread = new StoreThread(io);
    this.disk = new Disk(io, thread);
    Thread.ofPlatform().name("floe-store").daemon().start(thread);
  }

  /// Creates the directory if necessary and locks it, and only then opens the I/O.
  static StoreDirectory open(StoreSettings settings, SegmentStores.IoFactory ioFactory)
      throws StoreException, IOException {
    StoreLayout layout = new StoreLayout(settings.directory());
    FileNames.createDirectories(layout.directory());
    FileChannel lock =
        FileChannel.open(layout.lock(), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    try {
      if (!tryLock(lock)) {
        throw new StoreException(
            StoreException.Category.LOCKED,
            "store " + layout.directory() + " is open in another process; stop that one first");
      }
      return new StoreDirectory(layout, lock, ioFactory.open());
    } catch (StoreException | IOException | RuntimeException e) {
      lock.close();
      throw e;
    }
  }

  private static boolean tryLock(FileChannel channel) throws IOException {
    try {
      return channel.tryLock() != null;
    } catch (OverlappingFileLockException heldByThisProcess) {
      return false;
    }
  }

  /// Finishes the I/O in flight and ends the store thread.
  void stopIo() {
    thread.stop().join();
  }

  void unlock() {
    try {
      lock.close();
    } catch (IOException e) {
      LOG.atWarn().addKeyValue("path", layout.lock()).setCause(e).log("cannot release the lock");
    }
  }
}
