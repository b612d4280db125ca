package io.floe.storage.engine;

import io.floe.model.SegmentId;
import io.floe.model.StoreIncarnation;
import io.floe.storage.Fence;
import io.floe.storage.JournalFormat;
import io.floe.storage.RecoveredSegment;
import io.floe.storage.SegmentStore;
import io.floe.storage.StoreException;
import io.floe.storage.StoreSettings;
import io.floe.storage.StoreTuning;
import io.floe.storage.files.BootMarker;
import io.floe.storage.files.OpenFileBudget;
import io.floe.storage.format.ChecksummedFile;
import io.floe.storage.format.StoreCheckpoint;
import io.floe.storage.format.StoreFences;
import io.floe.storage.format.StoreLayout;
import io.floe.storage.format.StoreMarks;
import io.floe.storage.format.StoreMeta;
import io.floe.storage.format.TailJournal;
import io.floe.storage.read.ChunkPool;
import io.floe.storage.read.StoredSegment;
import io.floe.storage.read.TailCache;
import io.floe.storage.recovery.FenceTable;
import io.floe.storage.recovery.JournalRebuild;
import io.floe.storage.recovery.JournalRecovery;
import io.floe.storage.recovery.MarkTable;
import io.floe.storage.recovery.StoreRecovery;
import io.floe.storage.write.Backlog;
import io.floe.storage.write.Disk;
import io.floe.storage.write.HeldSegments;
import io.floe.storage.write.RecoveredTail;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Opens a store: creates it if the directory is new, recovers it, and starts a [FileSegmentStore].
///
/// Thread-safety: one thread; an instance opens one store.
final class StoreOpener {
  private static final Logger LOG = LoggerFactory.getLogger(StoreOpener.class);

  /// The state that a running store takes over from recovery.
  record Recovered(
      JournalVolume volume,
      TailJournal journal,
      BootMarker bootMarker,
      Backlog backlog,
      ChunkPool chunks,
      HeldSegments held,
      MarkTable marks,
      FenceTable fences,
      List<RecoveredSegment> unsealed) {}

  /// What the directory is opened as.
  private record Expected(
      boolean isAlone, @Nullable StoreIncarnation owner, JournalPlace journal) {}

  private final StoreLayout layout;
  private final Disk disk;
  private final Backlog backlog;
  private final ChunkPool pool;
  private final HeldSegments held = new HeldSegments();
  private final MarkTable marks;
  private final FenceTable fences;
  private final List<RecoveredSegment> recovered = new ArrayList<>();
  private @Nullable JournalVolume volume;

  private StoreOpener(StoreLayout layout, Disk disk, StoreSettings settings) {
    this.layout = layout;
    this.disk = disk;
    this.backlog = new Backlog(settings.inflightBytesMax(), settings.writeBackBytes());
    this.pool =
        new ChunkPool(
            settings.tailCacheBytes(), settings.writeBackBytes(), backlog::journaledBytes);
    this.marks = new MarkTable(layout, disk);
    this.fences = new FenceTable(layout, disk);
  }

  /// Opens a store that has one directory.
  static SegmentStore open(
      StoreSettings requested,
      StoreTuning tuning,
      SegmentStores.IoFactory ioFactory,
      JournalPlace journal)
      throws StoreException {
    return open(
        OpenFileBudget.fit(requested), tuning, ioFactory, new Expected(true, null, journal));
  }

  /// Opens one of a store's directories.
  ///
  /// @param owner the incarnation of the first directory; null if this is the first
  static FileSegmentStore openPart(
      StoreSettings settings,
      StoreTuning tuning,
      SegmentStores.IoFactory ioFactory,
      @Nullable StoreIncarnation owner,
      JournalPlace journal)
      throws StoreException {
    return open(settings, tuning, ioFactory, new Expected(false, owner, journal));
  }

  private static FileSegmentStore open(
      StoreSettings settings,
      StoreTuning tuning,
      SegmentStores.IoFactory ioFactory,
      Expected expected)
      throws StoreException {
    try {
      StoreDirectory directory = StoreDirectory.open(settings, ioFactory);
      StoreOpener opener = null;
      try {
        opener = new StoreOpener(directory.layout, directory.disk, settings);
        Recovered state = opener.recover(settings, tuning, expected);
        return new FileSegmentStore(directory, settings, tuning, state);
      } catch (StoreException | IOException | RuntimeException e) {
        if (directory.thread.failure() != null) {
          distrustUnsynced(directory, e);
        }
        directory.stopIo();
        if (opener != null && opener.volume != null) {
          opener.volume.unlock();
        }
        directory.unlock();
        throw e;
      }
    } catch (IOException e) {
      throw new StoreException(
          StoreException.Category.IO,
          "store " + settings.directory() + " cannot be opened: " + e.getMessage(),
          e);
    }
  }

  private static void distrustUnsynced(StoreDirectory directory, Exception cause) {
    try {
      new BootMarker(directory.layout, directory.disk, directory.disk.io()).distrust();
    } catch (IOException e) {
      cause.addSuppressed(e);
    }
  }

  private Recovered recover(StoreSettings settings, StoreTuning tuning, Expected expected)
      throws StoreException, IOException {
    if (!Files.exists(layout.meta())) {
      create(tuning, expected.owner);
    }
    StoreMeta meta =
        StoreMeta.decode(ChecksummedFile.readWithRetries(layout.meta()), layout.meta());
    require(expected, meta);
    Path found = JournalSearch.find(layout.directory(), meta, expected.journal);
    JournalVolume placed =
        new JournalVolume(
            layout.directory(), meta, found == null ? layout.directory() : found, disk);
    volume = placed;
    StoreMarks oldMarks =
        Files.exists(layout.marks()) ? readMarks() : new StoreMarks(new TreeMap<>());
    // A killed process may have left the names of the fence files unsynced.
    disk.syncDirectory(layout.directory());
    // Read before recovery writes anything, so that an unsupported version leaves the store as it
    // is.
    Collection<StoreFences.Entry> oldFences = fences.load();
    // The marker names the volume that the journal was written on, so it is read before a move.
    boolean wasMachineDown = new BootMarker(placed.layout(), disk, disk.io()).wasMachineDown();
    if (found == null) {
      new JournalRebuild(layout, disk).run(meta.incarnation().value(), tuning.journalBytes());
    }
    place(placed, expected.journal, found == null);
    JournalRecovery journal =
        new JournalRecovery(placed.layout(), disk, meta.incarnation().value());
    StoreRecovery recovery = new StoreRecovery(layout, disk, pool, journal.records(), oldMarks);
    recovery.run(wasMachineDown, StoreCheckpoint.load(layout.checkpoint()), settings);
    journal.eraseTornBlocks();
    deleteScratchFiles();
    held.addSealed(recovery.sealed());
    marks.adopt(recovery.marks());
    recovery.recovered().forEach(this::adopt);
    adoptFences(oldFences);
    return new Recovered(
        placed,
        journal.nextGeneration(tuning.journalBytes()),
        new BootMarker(placed.layout(), disk, disk.io()),
        backlog,
        pool,
        held,
        marks,
        fences,
        List.copyOf(recovered));
  }

  private void place(JournalVolume journal, JournalPlace place, boolean isRebuilt)
      throws StoreException, IOException {
    if (place instanceof JournalPlace.Configured configured) {
      journal.settleIn(configured.directoryOf(layout.directory(), journal.meta().incarnation()));
    } else if (!isRebuilt || place.equals(new JournalPlace.Salvaged(true))) {
      journal.settleIn(journal.layout().journalDirectory());
    }
  }

  private void require(Expected expected, StoreMeta meta) throws StoreException {
    if (expected.owner != null) {
      DirectoryPlan.requireOwner(layout.directory(), meta, expected.owner);
    } else if (expected.isAlone ? !meta.isAlone() : !meta.isFirst()) {
      throw new StoreException(
          StoreException.Category.WRONG_IDENTITY,
          layout.directory()
              + " is only one of a node's directories for segments; open the node's data directory");
    }
  }

  private void deleteScratchFiles() throws IOException {
    if (Files.isDirectory(layout.scratch())) {
      try (Stream<Path> files = Files.list(layout.scratch())) {
        for (Path file : files.filter(Files::isRegularFile).toList()) {
          Files.deleteIfExists(file);
        }
      }
    }
  }

  /// Creates an empty store. Its identity is written last, so a crash leaves none.
  private void create(StoreTuning tuning, @Nullable StoreIncarnation owner)
      throws StoreException, IOException {
    if (Files.isDirectory(layout.segments())) {
      try (Stream<Path> children = Files.list(layout.segments())) {
        if (children.findAny().isPresent()) {
          throw new StoreException(
              StoreException.Category.DAMAGED,
              layout.directory()
                  + " holds segments but no "
                  + layout.meta().getFileName()
                  + "; restore that file or move the directory away");
        }
      }
    }
    Files.createDirectories(layout.segments());
    Files.createDirectories(layout.pool());
    JournalRecovery.create(layout, disk, tuning.journalBytes());
    fences.save();
    disk.syncDirectory(layout.directory());
    StoreIncarnation drawn = new StoreIncarnation(new SecureRandom().nextLong());
    StoreMeta meta =
        owner == null
            ? new StoreMeta(drawn, tuning.format() == JournalFormat.WRITE_AHEAD)
            : new StoreMeta(drawn, true, owner, List.of());
    disk.replace(layout.meta(), meta.encode());
    disk.syncDirectory(layout.directory());
    LOG.atInfo()
        .addKeyValue("path", layout.directory())
        .addKeyValue("incarnation", drawn)
        .log("store created");
  }

  private StoreMarks readMarks() throws StoreException, IOException {
    try {
      return StoreMarks.decode(ChecksummedFile.readWithRetries(layout.marks()), layout.marks());
    } catch (StoreException e) {
      e.throwIfUnsupported();
      throw new StoreException(
          e.category(),
          e.getMessage()
              + ": the damaged and in-doubt ranges are unknown, so no replica here can be trusted;"
              + " restore that file, or move the directory away and let the cluster re-replicate",
          e);
    }
  }

  private void adopt(RecoveredTail tail) {
    held.add(tail);
    recovered.add(tail.segment());
  }

  /// Restores the fences of unsealed segments. One that was fenced before it had a file exists only
  /// as its fence.
  private void adoptFences(@Nullable Collection<StoreFences.Entry> loaded) throws StoreException {
    if (loaded == null) {
      for (RecoveredSegment each : recovered) {
        fences.put(new StoreFences.Entry(each.spec(), Fence.UNKNOWN_ATTEMPT, new byte[0]));
      }
      LOG.atError()
          .addKeyValue("path", layout.directory())
          .addKeyValue("segments", recovered.size())
          .log("the fences are lost; treating every unsealed segment as fenced");
    } else {
      loaded.forEach(this::adoptFence);
      recovered.sort(Comparator.comparing(each -> each.spec().id()));
    }
    // On a full disk the files keep stale fences or stay unreadable. Both are safe.
    fences.prune();
  }

  private void adoptFence(StoreFences.Entry entry) {
    SegmentId id = entry.spec().id();
    StoredSegment known = held.stored(id);
    if (known != null && known.isSealed()) {
      return;
    }
    if (known == null) {
      StoredSegment empty = new StoredSegment(id, layout.log(id), new TailCache(pool));
      adopt(RecoveredTail.empty(entry.spec(), entry.producerState(), empty));
    }
    fences.put(entry);
  }
}
