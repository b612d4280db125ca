package io.floe.storage.recovery;

import io.floe.model.SegmentId;
import io.floe.storage.OffsetRange;
import io.floe.storage.RecoveredSegment;
import io.floe.storage.StoreException;
import io.floe.storage.StoreSettings;
import io.floe.storage.files.MaintenanceThread;
import io.floe.storage.format.BareDataFile;
import io.floe.storage.format.ChecksummedFile;
import io.floe.storage.format.SegmentDescriptor;
import io.floe.storage.format.SegmentFooter;
import io.floe.storage.format.StoreCheckpoint;
import io.floe.storage.format.StoreLayout;
import io.floe.storage.format.StoreMarks;
import io.floe.storage.format.TailJournalReader;
import io.floe.storage.io.AlignedMemory;
import io.floe.storage.io.FileNames;
import io.floe.storage.io.StorageFile;
import io.floe.storage.io.StorageIo;
import io.floe.storage.read.ChunkPool;
import io.floe.storage.read.StoredSegment;
import io.floe.storage.read.TailCache;
import io.floe.storage.recovery.SegmentVerifier.Verdict;
import io.floe.storage.write.Disk;
import io.floe.storage.write.RecoveredTail;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Brings the segment files into a consistent, durable state at startup.
///
/// 1. *List* the segment directories. A segment with a footer is sealed and is not opened.
/// 2. *Replay* the journal into the files that lack its bytes ([JournalReplay]).
/// 3. *Verify* the unsealed segments ([SegmentVerifier]).
/// 4. *Mark* damaged and in-doubt ranges durably, before changing anything that could hide them.
/// 5. *Sync* the files that count from now on, then their directories.
///
/// A file of an unsupported version stops recovery before the replay, and so before it changes
/// anything.
///
/// Until the first frame of the journal's next generation is written, nothing here changes what a
/// second run would find. A crash at any point therefore leads to the same result.
///
/// Thread-safety: the thread that opens the store.
public final class StoreRecovery {
  private static final Logger LOG = LoggerFactory.getLogger(StoreRecovery.class);

  /// The number of files that are synced concurrently.
  private static final int SYNCS_IN_FLIGHT = 64;

  private static final OffsetRange EMPTY_RANGE = new OffsetRange(0, 0);

  private final StoreLayout layout;
  private final Disk disk;
  private final ChunkPool pool;
  private final TailJournalReader journal;
  private final StoreMarks oldMarks;

  private final NavigableSet<Long> logs = new TreeSet<>();
  private final NavigableSet<Long> descriptors = new TreeSet<>();
  private final NavigableSet<Long> footers = new TreeSet<>();
  private final NavigableSet<Long> deleted = new TreeSet<>();
  private final NavigableSet<Long> copies = new TreeSet<>();
  private final NavigableSet<Long> copied = new TreeSet<>();
  private final NavigableSet<Long> copiesToMove = new TreeSet<>();
  private final NavigableSet<Long> copiesToAbandon = new TreeSet<>();
  private final List<Path> temporaries = new ArrayList<>();
  private final Set<Path> toSync = new HashSet<>();

  private final SortedMap<SegmentId, StoredSegment> sealed = new TreeMap<>();
  private final List<RecoveredTail> recovered = new ArrayList<>();
  private final SortedMap<SegmentId, StoreMarks.Marks> marks = new TreeMap<>();

  public StoreRecovery(
      StoreLayout layout,
      Disk disk,
      ChunkPool pool,
      TailJournalReader journal,
      StoreMarks oldMarks) {
    this.layout = layout;
    this.disk = disk;
    this.pool = pool;
    this.journal = journal;
    this.oldMarks = oldMarks;
  }

  public SortedMap<SegmentId, StoredSegment> sealed() {
    return sealed;
  }

  public List<RecoveredTail> recovered() {
    return recovered;
  }

  public StoreMarks marks() {
    return new StoreMarks(marks);
  }

  /// Runs all steps.
  ///
  /// @param wasMachineDown whether unsynced writes may have been lost
  public void run(boolean wasMachineDown, StoreCheckpoint checkpoint, StoreSettings settings)
      throws StoreException, IOException {
    list();
    for (long id : List.copyOf(copied)) {
      planCopy(new SegmentId(id));
    }
    NewSegmentRecovery newSegments = new NewSegmentRecovery(layout, disk, journal);
    checkDescriptorVersions();
    // Free the reserve, so that the replay has space for the bytes that the data files lack.
    disk.delete(layout.reserve());
    withSpareSpace(() -> descriptors.addAll(newSegments.writeDescriptors(describedSegments())));
    keepOrphans();
    replay(settings.writeBackBytes());
    for (long id : footers) {
      StoredSegment stored = stored(new SegmentId(id));
      stored.becomeSealed();
      StoreMarks.Marks known = oldMarks.bySegment().get(stored.id);
      if (known != null && !known.damaged().isEmpty() && !copied.contains(id)) {
        stored.damaged(known.damaged());
        marks.put(stored.id, new StoreMarks.Marks(EMPTY_RANGE, known.damaged()));
      }
      sealed.put(stored.id, stored);
    }
    List<Verdict> verdicts =
        new SegmentVerifier(
                layout,
                disk,
                journal,
                oldMarks,
                descriptors,
                logs,
                wasMachineDown,
                checkpoint,
                settings.indexIntervalBytes())
            .verifyAll(List.copyOf(unsealed()));
    moveCopies();
    saveMarks(verdicts);
    newSegments.deleteFile();
    finishCopies();
    for (int from = 0; from < verdicts.size(); from += SYNCS_IN_FLIGHT) {
      sync(verdicts.subList(from, Math.min(verdicts.size(), from + SYNCS_IN_FLIGHT)));
    }
    verdicts.forEach(this::publish);
    removeLeftovers();
    for (Path directory : toSync) {
      disk.syncDirectory(directory);
    }
  }

  private void list() throws IOException {
    if (!Files.isDirectory(layout.segments())) {
      return;
    }
    try (Stream<Path> directories = Files.list(layout.segments())) {
      for (Path directory : directories.filter(Files::isDirectory).toList()) {
        try (Stream<Path> files = Files.list(directory)) {
          files.forEach(this::addFile);
        }
      }
    }
  }

  private void addFile(Path file) {
    String name = file.getFileName().toString();
    if (name.endsWith(StoreLayout.TEMPORARY)) {
      temporaries.add(file);
    }
    addIfSuffix(name, StoreLayout.LOG, logs);
    addIfSuffix(name, StoreLayout.OPEN, descriptors);
    addIfSuffix(name, StoreLayout.FOOTER, footers);
    addIfSuffix(name, StoreLayout.DELETED, deleted);
    addIfSuffix(name, StoreLayout.COPY, copies);
    addIfSuffix(name, StoreLayout.COPIED, copied);
  }

  private static void addIfSuffix(String name, String suffix, Set<Long> into) {
    OptionalLong number = StoreLayout.number(name, suffix);
    if (number.isPresent()) {
      into.add(number.getAsLong());
    }
  }

  /// Decides whether to install a copied replica whose footer is durable. It supersedes the old
  /// replica and that replica's marks.
  private void planCopy(SegmentId id) throws StoreException, IOException {
    boolean isDataMoved = !copies.contains(id.value());
    boolean isReadable = true;
    try {
      SegmentFooter.decode(ChecksummedFile.readWithRetries(layout.copied(id)), layout.copied(id));
    } catch (StoreException e) {
      e.throwIfUnsupported();
      isReadable = false;
      LOG.atError()
          .addKeyValue("segment", id)
          .addKeyValue("cause", e.getMessage())
          .log(
              isDataMoved
                  ? "the footer of a copied replica is lost; keeping its data"
                  : "cannot read the footer of a copied replica; keeping the old replica");
    }
    if (!isReadable && !isDataMoved) {
      // The old replica has not been replaced yet.
      copiesToAbandon.add(id.value());
      copied.remove(id.value());
      return;
    }
    LOG.atInfo().addKeyValue("segment", id).log("finishing the installation of a copied replica");
    if (!isDataMoved) {
      copiesToMove.add(id.value());
      copies.remove(id.value());
    }
    logs.add(id.value());
    footers.add(id.value());
  }

  private void moveCopies() throws StoreException {
    for (long number : copiesToAbandon) {
      disk.delete(layout.copied(new SegmentId(number)));
    }
    for (long number : copiesToMove) {
      SegmentId id = new SegmentId(number);
      disk.rename(layout.copy(id), layout.log(id));
      disk.syncDirectory(layout.segmentDirectory(id));
    }
  }

  /// Renames the footers of copied replicas, once the old marks are gone. An unreadable footer is
  /// renamed too: the segment is sealed, and the first read rebuilds the footer from the data.
  private void finishCopies() throws StoreException {
    for (long number : copied) {
      SegmentId id = new SegmentId(number);
      disk.rename(layout.copied(id), layout.footer(id));
      toSync.add(layout.segmentDirectory(id));
    }
  }

  /// A data file without descriptor, journal record or deletion marker has lost its footer. It is
  /// kept as a sealed segment, and the first read rebuilds the footer.
  private void keepOrphans() throws IOException {
    NavigableSet<Long> orphans = new TreeSet<>(logs);
    orphans.removeAll(footers);
    orphans.removeAll(descriptors);
    orphans.removeAll(deleted);
    orphans.removeAll(journal.segments());
    for (long number : orphans) {
      SegmentId id = new SegmentId(number);
      if (mayHoldRecords(layout.log(id))) {
        LOG.atError()
            .addKeyValue("segment", id)
            .log("footer and descriptor are lost; keeping the data");
        footers.add(number);
      }
    }
  }

  private static boolean mayHoldRecords(Path log) throws IOException {
    try {
      return BareDataFile.beginsWithBatch(log);
    } catch (IOException e) {
      if (!FileNames.isDiskError(e)) {
        throw e;
      }
      return true;
    }
  }

  /// Segments that need a verdict: those with a descriptor, and those with a journal record whose
  /// files are gone.
  private NavigableSet<Long> unsealed() {
    NavigableSet<Long> ids = new TreeSet<>(descriptors);
    ids.addAll(journal.segments());
    ids.removeAll(footers);
    ids.removeAll(deleted);
    // A segment that was released without a footer was being deleted. removeLeftovers finishes the
    // deletion.
    ids.removeIf(journal::isReleased);
    return ids;
  }

  /// Fails if a descriptor has an unsupported format version. Damaged descriptors are left to the
  /// verification.
  private void checkDescriptorVersions() throws StoreException, IOException {
    Set<Long> ids = unsealed();
    ids.retainAll(descriptors);
    var _ =
        EachSegment.run(
            List.copyOf(ids),
            id -> {
              Path path = layout.open(new SegmentId(id));
              try {
                SegmentDescriptor.decode(ChecksummedFile.read(path), path);
              } catch (StoreException e) {
                e.throwIfUnsupported();
              }
              return null;
            });
  }

  private Set<Long> describedSegments() {
    Set<Long> ids = new HashSet<>(descriptors);
    ids.addAll(footers);
    ids.addAll(deleted);
    return ids;
  }

  /// Replays the journal into the data files. A segment is skipped, and later counts as damaged, if
  /// it has lost its descriptor, or has lost a data file that the journal cannot rebuild.
  private void replay(long memoryBytes) throws StoreException, IOException {
    Set<Long> ids = unsealed();
    ids.removeIf(id -> !descriptors.contains(id) || !(logs.contains(id) || journal.hasAllOf(id)));
    withSpareSpace(() -> new JournalReplay(layout, disk, memoryBytes).run(journal, ids));
    ids.stream().filter(id -> Files.exists(layout.log(new SegmentId(id)))).forEach(logs::add);
  }

  /// Merges the new damaged and in-doubt marks with the old ones, and persists them.
  private void saveMarks(List<Verdict> verdicts) throws StoreException, IOException {
    for (Verdict verdict : verdicts) {
      StoreMarks.Marks now = new StoreMarks.Marks(verdict.inDoubt(), verdict.damaged());
      StoreMarks.Marks merged = merge(oldMarks.bySegment().get(verdict.spec().id()), now);
      if (!merged.isEmpty()) {
        marks.put(verdict.spec().id(), merged);
      }
    }
    if (!marks.equals(oldMarks.bySegment())) {
      withSpareSpace(() -> disk.replace(layout.marks(), new StoreMarks(marks).encode()));
      disk.syncDirectory(layout.directory());
    }
  }

  /// On a full disk, deletes the checkpoint and pooled files to make space.
  private void withSpareSpace(MaintenanceThread.Task step) throws StoreException, IOException {
    while (true) {
      try {
        step.run();
        return;
      } catch (StoreException e) {
        if (e.category() != StoreException.Category.NO_SPACE || !freeSpare()) {
          throw e;
        }
      }
    }
  }

  private boolean freeSpare() throws StoreException, IOException {
    for (Path hint : List.of(StoreLayout.temporary(layout.checkpoint()), layout.checkpoint())) {
      if (Files.exists(hint)) {
        disk.delete(hint);
        return true;
      }
    }
    if (!Files.isDirectory(layout.pool())) {
      return false;
    }
    try (Stream<Path> files = Files.list(layout.pool())) {
      Optional<Path> unused = files.findAny();
      if (unused.isEmpty()) {
        return false;
      }
      disk.delete(unused.get());
      return true;
    }
  }

  /// Keeps old marks: an earlier recovery may have removed the evidence for them.
  private static StoreMarks.Marks merge(StoreMarks.@Nullable Marks old, StoreMarks.Marks now) {
    if (old == null) {
      return now;
    }
    OffsetRange inDoubt = now.inDoubt();
    if (old.inDoubt().to() > old.inDoubt().from()) {
      boolean both = inDoubt.to() > inDoubt.from();
      // A new in-doubt range starts at the verified end, so the offsets before it have been
      // rewritten.
      long from = both ? inDoubt.from() : old.inDoubt().from();
      inDoubt = new OffsetRange(from, Math.max(inDoubt.to(), old.inDoubt().to()));
    }
    List<OffsetRange> damaged = new ArrayList<>(now.damaged());
    for (OffsetRange range : old.damaged()) {
      if (damaged.stream().noneMatch(d -> d.from() <= range.from() && d.to() >= range.to())) {
        damaged.add(range);
      }
    }
    damaged.sort((a, b) -> Long.compare(a.from(), b.from()));
    return new StoreMarks.Marks(inDoubt, damaged);
  }

  private void sync(List<Verdict> verdicts) throws StoreException, IOException {
    List<Disk.Pending> syncs = new ArrayList<>();
    try {
      for (Verdict verdict : verdicts) {
        SegmentId id = verdict.spec().id();
        boolean mustErase = verdict.spec().isSyncedLater() && verdict.damaged().isEmpty();
        if (!logs.contains(id.value()) || !(verdict.isRecorded() || mustErase)) {
          continue;
        }
        StorageFile file = disk.openBlocks(layout.log(id), StorageIo.Mode.WRITE);
        if (mustErase) {
          eraseFrom(file, verdict.position());
        }
        syncs.add(new Disk.Pending(file, 0, disk.startSync(file)));
        toSync.add(layout.segmentDirectory(id));
      }
    } finally {
      StoreException problem = null;
      for (Disk.Pending sync : syncs) {
        try {
          Disk.check("sync", sync.file(), 0, Disk.await(sync.done()));
        } catch (StoreException e) {
          problem = e;
        }
        disk.io().close(sync.file());
      }
      throwIfPresent(problem);
    }
  }

  private static void throwIfPresent(@Nullable StoreException problem) throws StoreException {
    if (problem != null) {
      throw problem;
    }
  }

  private void publish(Verdict verdict) {
    SegmentId id = verdict.spec().id();
    StoreMarks.Marks marked = marks.getOrDefault(id, new StoreMarks.Marks(EMPTY_RANGE, List.of()));
    StoredSegment stored = stored(id);
    stored.show(verdict.spec().baseOffset(), verdict.end(), verdict.position(), verdict.index());
    stored.damaged(marked.damaged());
    stored.thinIndex();
    recovered.add(
        new RecoveredTail(
            new RecoveredSegment(
                verdict.spec(),
                verdict.end(),
                verdict.digest(),
                // Records that have been rewritten and verified are no longer in doubt.
                marked.inDoubt().behind(verdict.end()),
                marked.damaged(),
                verdict.producerState()),
            stored,
            verdict.index(),
            verdict.position(),
            verdict.isRecorded(),
            verdict.isLost()));
  }

  /// Erases the file from position `end` on. Batches that a crash cut off may still lie there. If
  /// their offsets were reused and a second crash lost the new batches, recovery would mistake the
  /// old batches for the new ones.
  private void eraseFrom(StorageFile file, long end) throws StoreException, IOException {
    long blockStart = AlignedMemory.roundDown(end, Disk.BLOCK_BYTES);
    if (blockStart < end) {
      MemorySegment block = AlignedMemory.allocate(Arena.ofAuto(), Disk.BLOCK_BYTES);
      // An unreadable block reads as zeros, so it is not written and its records survive.
      new RetriedReads(disk, file).read(blockStart, block, (at, into) -> disk.read(file, at, into));
      MemorySegment rest = block.asSlice(end - blockStart);
      if (rest.mismatch(MemorySegment.ofArray(new byte[(int) rest.byteSize()])) >= 0) {
        rest.fill((byte) 0);
        disk.write(file, blockStart, block);
      }
    }
    Disk.truncate(file.path(), AlignedMemory.roundUp(end, Disk.BLOCK_BYTES));
  }

  private StoredSegment stored(SegmentId id) {
    return new StoredSegment(id, layout.log(id), new TailCache(pool));
  }

  /// Deletes the files whose creation or deletion a crash interrupted. None of them can hold
  /// acknowledged bytes: a descriptor's name is durable before the segment's first durable end is
  /// reported, and is removed only after the footer's name is durable or the journal has released
  /// the segment.
  private void removeLeftovers() throws StoreException, IOException {
    Set<Long> kept = new HashSet<>(footers);
    for (RecoveredTail tail : recovered) {
      kept.add(tail.segment().spec().id().value());
    }
    kept.removeAll(deleted);
    for (long id : logs) {
      if (!kept.contains(id)) {
        remove(layout.log(new SegmentId(id)));
        toSync.add(layout.segmentDirectory(new SegmentId(id)));
      }
    }
    for (long id : descriptors) {
      if (footers.contains(id) || !kept.contains(id)) {
        remove(layout.open(new SegmentId(id)));
        toSync.add(layout.segmentDirectory(new SegmentId(id)));
      }
    }
    for (long id : deleted) {
      remove(layout.deleted(new SegmentId(id)));
    }
    for (long id : copies) {
      remove(layout.copy(new SegmentId(id)));
    }
    for (Path file : temporaries) {
      remove(file);
    }
  }

  private void remove(Path file) throws StoreException {
    LOG.atInfo().addKeyValue("path", file).log("deleting a file left over from a crash");
    disk.delete(file);
  }
}
