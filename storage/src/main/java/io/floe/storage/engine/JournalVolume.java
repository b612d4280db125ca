package io.floe.storage.engine;

import io.floe.storage.StoreException;
import io.floe.storage.format.JournalLink;
import io.floe.storage.format.StoreLayout;
import io.floe.storage.format.StoreMeta;
import io.floe.storage.log.DirectoryLock;
import io.floe.storage.recovery.JournalRecovery;
import io.floe.storage.write.Disk;
import java.io.IOException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The place of a directory's journal: it locks the journal, moves it, and writes the
/// [JournalLink]s of one that is not with its segments.
///
/// A move copies the files as they are, so recovery finds what it would have found before.
///
/// 1. Copy and sync both files. In another directory than the store's, write the link last.
/// 2. Write the new place into `store.meta`. From here on the copy counts.
/// 3. Delete the files that do not count. After a crash, the next opening does that.
/// 4. Advance the links, so that no other copy of the journal matches any more.
///
/// Thread-safety: one thread at a time. Source: ADR 75.
final class JournalVolume {
  private static final Logger LOG = LoggerFactory.getLogger(JournalVolume.class);

  /// After so many writes, a copy of either side no longer matches the other.
  private static final int WRITES_TO_OUTDATE = 3;

  private final Path store;
  private final Disk disk;
  private final SecureRandom random = new SecureRandom();
  private StoreMeta meta;
  private Path journal;
  private @Nullable DirectoryLock lock;
  private @Nullable JournalLink ofStore;
  private @Nullable JournalLink ofJournal;
  private boolean isShortOfSpace;

  /// @param journal the directory that has the journal now
  JournalVolume(Path store, StoreMeta meta, Path journal, Disk disk) throws StoreException {
    this.store = store;
    this.meta = meta;
    this.journal = journal;
    this.disk = disk;
    lock = isElsewhere() ? DirectoryLock.acquire(journal) : null;
  }

  StoreMeta meta() {
    return meta;
  }

  StoreLayout layout() {
    return new StoreLayout(store, journal);
  }

  /// Whether the journal is outside the store's directory.
  boolean isElsewhere() {
    return !journal.equals(store);
  }

  /// Brings the journal to a directory, which may be the one that has it. The names in the store's
  /// directory must be synced.
  void settleIn(Path target) throws StoreException, IOException {
    if (isElsewhere()) {
      // A killed process may have left the link unsynced.
      disk.syncDirectory(journal);
    }
    deleteLeftovers();
    boolean isMove = !JournalSearch.isSame(journal, target);
    if (isMove) {
      copyTo(target);
    }
    journal = target;
    StoreMeta next = meta.withJournal(isElsewhere() ? target : null);
    if (!next.equals(meta)) {
      disk.replace(layout().meta(), next.encode());
      disk.syncDirectory(store);
      meta = next;
      LOG.atInfo().addKeyValue("path", store).log("the journal is now in {}", target);
      deleteLeftovers();
    }
    if (isElsewhere()) {
      loadLinks();
      advanceFully();
    }
  }

  private void copyTo(Path target) throws StoreException, IOException {
    DirectoryLock targetLock = target.equals(store) ? null : DirectoryLock.acquire(target);
    try {
      copyFiles(target);
    } catch (StoreException | IOException | RuntimeException e) {
      if (targetLock != null) {
        targetLock.close();
      }
      throw e;
    }
    unlock();
    lock = targetLock;
  }

  private void copyFiles(Path target) throws StoreException, IOException {
    if (!target.equals(store)) {
      // The link of an interrupted move would vouch for files that are half written.
      disk.delete(StoreLayout.linkIn(target));
      disk.syncDirectory(target);
    }
    deleteFiles(target);
    try {
      JournalRecovery.copy(layout(), new StoreLayout(store, target), disk);
    } catch (StoreException e) {
      var _ = e.requireNoSpace();
      deleteFiles(target);
      throw new StoreException(
          e.category(),
          "the journal stays in %s, because %s: make room, or undo the change of %s"
              .formatted(journal, e.getMessage(), "floe.store.journal-dir"),
          e);
    }
    disk.syncDirectory(target);
    if (!target.equals(store)) {
      if (isElsewhere()) {
        loadLinks();
      }
      // Between two volumes, both journals must match the store until `store.meta` has chosen.
      JournalLink known =
          ofStore != null ? ofStore : write(store, ofJournal, isElsewhere() ? journal : target);
      var _ = write(target, known, store);
    }
  }

  /// Deletes the copy that a move has left behind, or that an interrupted move had made.
  private void deleteLeftovers() throws StoreException, IOException {
    JournalLink link = JournalSearch.read(store);
    if (link != null
        && !JournalSearch.isSame(link.otherSide(), journal)
        && JournalSearch.isPaired(store, link.otherSide())
        && JournalSearch.original(store, link.otherSide()) == null) {
      deleteDirectory(link.otherSide());
    }
    if (isElsewhere()) {
      deleteFiles(store);
    } else if (Files.exists(StoreLayout.linkIn(store))) {
      disk.delete(StoreLayout.linkIn(store));
      disk.syncDirectory(store);
    }
  }

  /// The link goes last, so that the next opening recognizes what a crash has left.
  private void deleteDirectory(Path old) throws StoreException, IOException {
    deleteFiles(old);
    disk.delete(StoreLayout.linkIn(old));
    disk.delete(StoreLayout.temporary(StoreLayout.linkIn(old)));
    disk.delete(new StoreLayout(old).reserve());
    disk.syncDirectory(old);
    Files.deleteIfExists(old.resolve(DirectoryLock.NAME));
    try {
      Files.delete(old);
    } catch (DirectoryNotEmptyException e) {
      LOG.atWarn().addKeyValue("path", old).log("other files remain where the journal was");
    }
  }

  private void deleteFiles(Path directory) throws StoreException {
    StoreLayout layout = new StoreLayout(store, directory);
    if (Files.exists(layout.journal(0)) || Files.exists(layout.journal(1))) {
      disk.delete(layout.journal(0));
      disk.delete(layout.journal(1));
      disk.syncDirectory(directory);
    }
  }

  private void loadLinks() throws StoreException, IOException {
    ofStore = JournalSearch.read(store);
    ofJournal = JournalSearch.read(journal);
    if (ofStore == null || ofJournal == null) {
      LOG.atWarn()
          .addKeyValue("path", StoreLayout.linkIn(ofStore == null ? store : journal))
          .log("the file is damaged; cannot check whether the journal is an older copy");
    }
  }

  /// Makes every copy of one side that was taken before this call an older one.
  void advanceFully() throws StoreException {
    for (int i = 0; i < WRITES_TO_OUTDATE; i++) {
      advance();
    }
  }

  /// Rewrites the older link. A full disk only delays that, because the store must stay usable.
  void advance() throws StoreException {
    try {
      if (ofStore == null || (ofJournal != null && ofStore.number() < ofJournal.number())) {
        ofStore = write(store, ofJournal, journal);
      } else {
        ofJournal = write(journal, ofStore, store);
      }
      isShortOfSpace = false;
    } catch (StoreException e) {
      var _ = e.requireNoSpace();
      if (!isShortOfSpace) {
        LOG.atWarn()
            .addKeyValue("cause", e.getMessage())
            .log("an older copy of the journal or of its segments would go unnoticed");
      }
      isShortOfSpace = true;
    }
  }

  /// @param previous the other side's link, or null to begin a new chain
  private JournalLink write(Path side, @Nullable JournalLink previous, Path otherSide)
      throws StoreException {
    JournalLink link =
        new JournalLink(
            meta.owner(),
            meta.incarnation(),
            // The clock puts a new chain above earlier ones. Only a refusal's wording relies on it.
            previous == null ? System.currentTimeMillis() : previous.number() + 1,
            random.nextLong(),
            previous == null ? random.nextLong() : previous.token(),
            otherSide.toAbsolutePath());
    disk.replace(StoreLayout.linkIn(side), link.encode());
    disk.syncDirectory(side);
    return link;
  }

  void unlock() {
    if (lock != null) {
      lock.close();
      lock = null;
    }
  }
}
