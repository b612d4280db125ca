package io.floe.storage.engine;

import io.floe.model.StoreIncarnation;
import io.floe.storage.JournalFormat;
import io.floe.storage.StoreException;
import io.floe.storage.files.MaintenanceThread;
import io.floe.storage.format.StoreLayout;
import io.floe.storage.format.StoreMeta;
import io.floe.storage.write.AppendPipeline;
import io.floe.storage.write.Disk;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/// The `store.meta` of an open store, and the journal format that it allows.
///
/// Thread-safety: [#useFormat] the files thread, once it runs; the rest any thread.
final class StoreMetaFile {
  private final StoreLayout layout;
  private final Disk disk;
  private final StoreIncarnation incarnation;
  private final AppendPipeline appends;
  private final MaintenanceThread filesThread;

  /// What the file says.
  private StoreMeta meta;

  StoreMetaFile(
      StoreDirectory directory,
      StoreMeta meta,
      AppendPipeline appends,
      MaintenanceThread filesThread) {
    this.layout = directory.layout;
    this.disk = directory.disk;
    this.incarnation = meta.incarnation();
    this.appends = appends;
    this.filesThread = filesThread;
    this.meta = meta;
  }

  CompletionStage<Void> raiseFormat(JournalFormat format) {
    return format.compareTo(appends.format()) <= 0
        ? CompletableFuture.completedFuture(null)
        : filesThread.submit(() -> useFormat(format));
  }

  /// `store.meta` comes first, so that an earlier release refuses the whole store.
  void useFormat(JournalFormat format) throws StoreException {
    if (format == JournalFormat.WRITE_AHEAD && !meta.isWriteAhead()) {
      // This much needs no write, which a full disk may refuse.
      useFormat(JournalFormat.SMALL_APPENDS);
      write(new StoreMeta(incarnation, true).withJournal(meta.journal()));
    }
    Disk.awaitValue(appends.raiseFormat(format));
  }

  /// Records the other directories of a store that uses the write-ahead format, as they are when
  /// the write's turn comes.
  CompletableFuture<Void> recordOthers(Supplier<List<StoreMeta.Directory>> others) {
    return filesThread.submit(
        () -> write(new StoreMeta(incarnation, true, incarnation, others.get(), meta.journal())));
  }

  private void write(StoreMeta next) throws StoreException {
    if (!next.equals(meta)) {
      disk.replace(layout.meta(), next.encode());
      disk.syncDirectory(layout.directory());
      meta = next;
    }
  }
}
