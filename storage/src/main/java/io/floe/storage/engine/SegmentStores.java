package io.floe.storage.engine;

import io.floe.storage.SegmentStore;
import io.floe.storage.StoreDirectories;
import io.floe.storage.StoreException;
import io.floe.storage.StoreSettings;
import io.floe.storage.StoreTuning;
import io.floe.storage.format.StoreMeta;
import io.floe.storage.io.StorageIo;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Opens a data directory as a [SegmentStore].
public final class SegmentStores {
  /// Opens the I/O of a store, which then owns it.
  @FunctionalInterface
  public interface IoFactory {
    StorageIo open() throws StoreException;
  }

  private SegmentStores() {}

  /// Opens or creates the store in a directory. Blocks until every unsealed segment is verified
  /// from the last checkpoint on.
  ///
  /// @throws StoreException LOCKED, WRONG_IDENTITY, DAMAGED or IO, naming the path
  public static SegmentStore open(StoreSettings settings) throws StoreException {
    return open(settings, StoreTuning.of(settings));
  }

  /// As [#open(StoreSettings)], for a store that may have further directories.
  public static SegmentStore open(StoreSettings settings, StoreDirectories directories)
      throws StoreException {
    return MultiDirectoryOpener.open(settings, directories, SegmentStores::openIo);
  }

  /// Opens a store with all directories that it has recorded, for tools. It moves no segment. If it
  /// [has lost a journal][#hasLostJournal], it shows what the data files have.
  public static SegmentStore openRecorded(StoreSettings settings) throws StoreException {
    return MultiDirectoryOpener.open(
        settings, null, new JournalPlace.Salvaged(false), SegmentStores::openIo);
  }

  /// As [#openRecorded], but rebuilt journals are kept, so that a node can open the store again.
  /// The caller must keep the offsets that the lost journals may have had from being used again.
  public static SegmentStore openAcceptingLoss(StoreSettings settings) throws StoreException {
    return MultiDirectoryOpener.open(
        settings, null, new JournalPlace.Salvaged(true), SegmentStores::openIo);
  }

  /// Whether the operator has given up the journal of a directory, by deleting its link.
  public static boolean hasLostJournal(Path first) throws StoreException, IOException {
    for (DirectoryPlan.Entry entry : DirectoryPlan.of(first, List.of()).directories()) {
      StoreMeta meta = DirectoryPlan.read(entry.path());
      if (meta != null && JournalSearch.isGivenUp(entry.path(), meta)) {
        return true;
      }
    }
    return false;
  }

  /// The directories that may hold segments of the store in `first`, beginning with that one; none
  /// if the store is new. Opens and changes nothing.
  public static List<StoreMeta.Directory> recordedDirectories(
      Path first, StoreDirectories directories) throws StoreException, IOException {
    return DirectoryPlan.of(first, directories.listed()).recorded();
  }

  /// The directory that has the journal of one directory of a store. Opens and changes nothing.
  ///
  /// @throws StoreException if that journal is missing, or does not belong to these segments
  public static Path journalOf(Path directory, StoreMeta meta) throws StoreException, IOException {
    Path recorded = meta.journal();
    return recorded == null ? directory : JournalSearch.requireOwn(directory, meta, recorded, true);
  }

  private static StorageIo openIo(StoreSettings settings, StoreTuning tuning)
      throws StoreException {
    return StorageIos.openFor(settings.directory(), settings.io(), tuning.ioDepth());
  }

  /// As [#open(StoreSettings)], on the caller's I/O, which the store closes.
  public static SegmentStore open(StoreSettings settings, StorageIo io) throws StoreException {
    return open(settings, StoreTuning.of(settings), () -> io);
  }

  /// As [#open(StoreSettings)], with other internal limits.
  public static SegmentStore open(StoreSettings settings, StoreTuning tuning)
      throws StoreException {
    return open(settings, tuning, () -> openIo(settings, tuning));
  }

  /// As [#open(StoreSettings, StoreTuning)], on an I/O that is opened once the directory is locked.
  public static SegmentStore open(StoreSettings settings, StoreTuning tuning, IoFactory io)
      throws StoreException {
    return StoreOpener.open(settings, tuning, io, JournalPlace.RECORDED);
  }

  /// As [#open(StoreSettings, StoreTuning, IoFactory)], and moves the journal if necessary.
  ///
  /// @param journals see [StoreDirectories#journals()]
  public static SegmentStore open(
      StoreSettings settings, StoreTuning tuning, IoFactory io, @Nullable Path journals)
      throws StoreException {
    JournalPlace place = new JournalPlace.Configured(journals);
    MultiDirectoryOpener.plan(settings.directory(), List.of(), place);
    return StoreOpener.open(settings, tuning, io, place);
  }
}
