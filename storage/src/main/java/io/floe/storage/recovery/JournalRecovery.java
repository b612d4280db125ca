package io.floe.storage.recovery;

import io.floe.storage.StoreException;
import io.floe.storage.format.JournalFile;
import io.floe.storage.format.StoreLayout;
import io.floe.storage.format.TailJournal;
import io.floe.storage.format.TailJournalReader;
import io.floe.storage.io.AlignedMemory;
import io.floe.storage.io.StorageFile;
import io.floe.storage.io.StorageIo;
import io.floe.storage.io.UnreadableBlocks;
import io.floe.storage.write.Disk;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reads the two files of the tail journal at startup and makes them ready for its next generation.
///
/// Thread-safety: the thread that opens the store.
public final class JournalRecovery {
  private static final Logger LOG = LoggerFactory.getLogger(JournalRecovery.class);

  private final StoreLayout layout;
  private final Disk disk;
  private final long incarnation;
  private final StorageFile[] files;
  private final JournalFile[] contents;
  private final TailJournalReader journal;

  /// Writes the empty journal of a new store. The caller syncs the directory.
  public static void create(StoreLayout layout, Disk disk, long sizeBytes) throws StoreException {
    for (int i = 0; i < 2; i++) {
      StorageFile file = disk.openBlocks(layout.journal(i), StorageIo.Mode.CREATE);
      try {
        disk.prewrite(file, 0, AlignedMemory.roundUp(sizeBytes, Disk.BLOCK_BYTES));
        disk.sync(file);
      } finally {
        disk.io().close(file);
      }
    }
  }

  /// Copies both files with any damage that they have. The caller syncs the directory.
  public static void copy(StoreLayout from, StoreLayout to, Disk disk)
      throws StoreException, IOException {
    for (int i = 0; i < 2; i++) {
      StorageFile source = disk.openBlocks(from.journal(i), StorageIo.Mode.CREATE);
      try {
        // The kernel reports a failed write of the previous process only to a sync.
        disk.sync(source);
        copy(source, to.journal(i), disk);
      } finally {
        disk.io().close(source);
      }
    }
  }

  private static void copy(StorageFile source, Path path, Disk disk)
      throws StoreException, IOException {
    long sizeBytes = AlignedMemory.roundDown(Files.size(source.path()), Disk.BLOCK_BYTES);
    MemorySegment window =
        AlignedMemory.allocate(Arena.ofAuto(), Math.clamp(sizeBytes, 1, JournalFile.WINDOW_BYTES));
    StorageFile target = disk.openBlocks(path, StorageIo.Mode.CREATE);
    try {
      for (long position = 0; position < sizeBytes; position += window.byteSize()) {
        MemorySegment part = window.asSlice(0, Math.min(window.byteSize(), sizeBytes - position));
        var _ = read(disk, source, position, part);
        disk.write(target, position, part);
      }
      disk.sync(target);
    } finally {
      disk.io().close(target);
    }
  }

  /// Opens, syncs and reads both files.
  public JournalRecovery(StoreLayout layout, Disk disk, long incarnation)
      throws StoreException, IOException {
    this.layout = layout;
    this.disk = disk;
    this.incarnation = incarnation;
    files = new StorageFile[] {openJournal(0), openJournal(1)};
    // A killed process may have left its last frame unsynced. What recovery reads must survive a
    // power loss, or a segment could later end before the end that this store reported.
    disk.sync(files[0]);
    disk.sync(files[1]);
    contents = new JournalFile[] {read(files[0]), read(files[1])};
    journal = new TailJournalReader(contents[0], contents[1]);
  }

  public TailJournalReader records() {
    return journal;
  }

  private StorageFile openJournal(int number) throws StoreException {
    return disk.openBlocks(layout.journal(number), StorageIo.Mode.CREATE);
  }

  private JournalFile read(StorageFile file) throws StoreException, IOException {
    long fileBytes = Files.size(file.path());
    MemorySegment window =
        AlignedMemory.allocate(Arena.ofAuto(), Math.clamp(fileBytes, 1, JournalFile.WINDOW_BYTES));
    return new JournalFile(
        file.path(),
        incarnation,
        fileBytes,
        (position, sizeBytes) -> read(disk, file, position, window.asSlice(0, sizeBytes)));
  }

  private static ByteBuffer read(Disk disk, StorageFile file, long start, MemorySegment memory)
      throws StoreException {
    BitSet unreadable =
        UnreadableBlocks.readAround(
            (position, into) -> disk.read(file, start + position, into), memory);
    if (!unreadable.isEmpty()) {
      LOG.atWarn()
          .addKeyValue("path", file.path())
          .addKeyValue("position", start)
          .addKeyValue("blocks", unreadable)
          .log("cannot read blocks of the tail journal; treating them as damaged");
    }
    return memory.asByteBuffer();
  }

  /// Zeroes the blocks that a crash tore, so that a later generation that ends before them does not
  /// take them for its own. Call it once the marks are durable. A damaged journal keeps these
  /// blocks as evidence.
  public void eraseTornBlocks() throws StoreException {
    if (journal.isDamaged()) {
      return;
    }
    for (int i = 0; i < files.length; i++) {
      List<Long> positions = contents[i].garbagePositions();
      if (!positions.isEmpty()) {
        LOG.atWarn()
            .addKeyValue("path", files[i].path())
            .addKeyValue("blocks", positions.size())
            .log("erasing torn or damaged blocks of the tail journal");
      }
      for (long position : positions) {
        disk.write(files[i], position, Disk.zeros(TailJournal.BLOCK_BYTES));
      }
      if (!positions.isEmpty()) {
        disk.sync(files[i]);
      }
    }
  }

  /// Returns the writer of the next generation, with files of at least `sizeBytes` if they fit.
  ///
  /// It skips a number, so that no later recovery takes images from the generation that was just
  /// read: the files are synced, and batches that this recovery cut off must not return.
  public TailJournal nextGeneration(long sizeBytes) throws StoreException, IOException {
    TailJournal next =
        new TailJournal(
            incarnation,
            files,
            1 - journal.currentFile(),
            journal.generation() == 0 ? 1 : journal.generation() + 2,
            journal.lastGroup() + 1,
            grow(sizeBytes));
    next.isOnOtherDevice(
        layout.isJournalElsewhere()
            && !Files.getAttribute(layout.directory(), "unix:dev")
                .equals(Files.getAttribute(layout.journalDirectory(), "unix:dev")));
    return next;
  }

  /// Extends a file that is missing or short. On a full disk the size that both have is enough,
  /// because the last run had no more.
  private long grow(long sizeBytes) throws StoreException, IOException {
    long capacity =
        Math.max(
            AlignedMemory.roundUp(sizeBytes, Disk.BLOCK_BYTES),
            Math.max(contents[0].sizeBytes(), contents[1].sizeBytes()));
    try {
      for (int i = 0; i < 2; i++) {
        if (contents[i].sizeBytes() < capacity) {
          disk.prewrite(files[i], contents[i].sizeBytes(), capacity);
          disk.sync(files[i]);
          disk.syncDirectory(layout.journalDirectory());
        }
      }
      return capacity;
    } catch (StoreException e) {
      long both = Math.min(contents[0].sizeBytes(), contents[1].sizeBytes());
      if (e.category() != StoreException.Category.NO_SPACE || both == 0) {
        throw e;
      }
      for (int i = 0; i < 2; i++) {
        Disk.truncate(files[i].path(), contents[i].sizeBytes());
      }
      return both;
    }
  }
}
