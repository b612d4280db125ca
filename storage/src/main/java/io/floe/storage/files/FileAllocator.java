package io.floe.storage.files;

import io.floe.model.SegmentId;
import io.floe.storage.SegmentSpec;
import io.floe.storage.StoreException;
import io.floe.storage.StoreTuning;
import io.floe.storage.format.SegmentDescriptor;
import io.floe.storage.format.StoreLayout;
import io.floe.storage.io.AlignedMemory;
import io.floe.storage.io.StorageFile;
import io.floe.storage.io.StorageIo;
import io.floe.storage.write.Disk;
import io.floe.storage.write.SegmentFile;
import io.floe.storage.write.SegmentTail;
import io.floe.storage.write.StoreThread;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Creates and extends the files of unsealed segments ahead of their appends.
///
/// Errors: a segment that finds no space is notified, and retried every [#RETRY_MILLIS].
///
/// Thread-safety: [#prepare] and [#shortage] any thread; the rest the maintenance thread.
public final class FileAllocator implements MaintenanceThread.Duty {
  private static final Logger LOG = LoggerFactory.getLogger(FileAllocator.class);

  private static final long FIRST_BYTES = 16L << 10;

  /// The first size of a hot segment's file if the pool has none.
  private static final long FIRST_HOT_BYTES = 1L << 20;

  private static final long RETRY_MILLIS = 200;

  /// How long files grow only by what they need, after a larger step found no space.
  private static final long FULL_NANOS = 1_000_000_000;

  private static final int BATCH_MAX = 256;

  /// One write of zeros at a time delays commits least, but cannot keep up when many files grow.
  private static final int FILES_PER_ZERO_WRITE = 16;

  private static final int ZERO_WRITES_MAX = 8;

  /// Files that grow by at most this much overlap their writes. After a failover hundreds of new
  /// files do so at once.
  private static final long SMALL_STEP_BYTES = 64L << 10;

  /// As many bytes as [#ZERO_WRITES_MAX] full writes of zeros.
  private static final int SMALL_STEPS_MAX = 32;

  private final StoreLayout layout;
  private final StoreTuning tuning;
  private final StoreThread thread;
  private final MaintenanceThread maintenance;
  private final Disk disk;
  private final JournalAllocator journal;
  private final BootMarker bootMarker;
  private final OpenFileCache openFiles;
  private final FilePool pool;

  private final ConcurrentLinkedQueue<SegmentTail> toPrepare = new ConcurrentLinkedQueue<>();
  private final Set<SegmentTail> withoutSpace = new LinkedHashSet<>();
  private final Set<Path> knownDirectories = new HashSet<>();
  private final ArrayDeque<CompletableFuture<Integer>> smallSteps = new ArrayDeque<>();
  private long lastRetryNanos = System.nanoTime();
  private long fullSinceNanos = System.nanoTime() - FULL_NANOS;
  private int zeroWritesInFlight = 1;
  private volatile @Nullable String shortage;

  public FileAllocator(
      StoreLayout layout,
      StoreTuning tuning,
      StoreThread thread,
      MaintenanceThread maintenance,
      Disk disk,
      JournalAllocator journal,
      BootMarker bootMarker,
      OpenFileCache openFiles,
      FilePool pool) {
    this.layout = layout;
    this.tuning = tuning;
    this.thread = thread;
    this.maintenance = maintenance;
    this.disk = disk;
    this.journal = journal;
    this.bootMarker = bootMarker;
    this.openFiles = openFiles;
    this.pool = pool;
  }

  /// Asks to create, extend or reopen the file of a segment. [SegmentTail#notifySpace] answers.
  public void prepare(SegmentTail tail) {
    toPrepare.add(tail);
    maintenance.wakeUp();
  }

  /// Why segments wait for space, or null if none does.
  public @Nullable String shortage() {
    return shortage;
  }

  /// Waits until everything appended to a segment is synced, then closes the tail and its file.
  public void close(SegmentTail tail) throws StoreException {
    tail.close();
    withoutSpace.remove(tail);
    openFiles.close(tail);
    pool.giveBack(tail);
  }

  /// Creates a directory of the store durably, unless it exists.
  public void makeDirectory(Path directory) throws StoreException, IOException {
    if (!knownDirectories.contains(directory)) {
      if (!Files.isDirectory(directory)) {
        try {
          Files.createDirectories(directory);
        } catch (IOException e) {
          throw Disk.failed("create", directory, e);
        }
        disk.syncDirectory(layout.segments());
      }
      knownDirectories.add(directory);
    }
  }

  @Override
  public long intervalMillis() {
    return withoutSpace.isEmpty() ? MaintenanceThread.IDLE_MILLIS : RETRY_MILLIS;
  }

  @Override
  public void poll() throws StoreException, IOException {
    List<SegmentTail> batch = new ArrayList<>();
    if (isRetryDue()) {
      batch.addAll(withoutSpace);
    }
    // Each new segment briefly holds two descriptors, so the open-file budget bounds the batch.
    int batchMax = Math.min(openFiles.budget().createdMax(), BATCH_MAX);
    SegmentTail next;
    while (batch.size() < batchMax && (next = toPrepare.poll()) != null) {
      batch.add(next);
    }
    if (!batch.isEmpty() && !maintenance.isStopping() && thread.failure() == null) {
      prepareBatch(batch);
    }
    if (withoutSpace.isEmpty()) {
      shortage = null;
    }
  }

  /// Goes by the clock, so that a steady flow of tasks does not postpone the retries.
  private boolean isRetryDue() {
    long now = System.nanoTime();
    if (withoutSpace.isEmpty() || now - lastRetryNanos < RETRY_MILLIS * 1_000_000) {
      return false;
    }
    lastRetryNanos = now;
    return true;
  }

  /// One segment's progress through a batch.
  private static final class Preparation {
    final SegmentTail tail;
    final List<Disk.Pending> writes = new ArrayList<>();
    @Nullable StorageFile temporary;

    /// The segment's file, if its new size must be synced before use.
    @Nullable StorageFile grown;

    long allocated;

    /// Where the blocks that were never written begin.
    long unwrittenFrom = Long.MAX_VALUE;

    boolean isRecycled;
    boolean isSmallStep;
    @Nullable StoreException problem;

    Preparation(SegmentTail tail) {
      this.tail = tail;
    }
  }

  /// Prepares many segments at once, so that their writes and syncs overlap.
  private void prepareBatch(List<SegmentTail> batch) throws StoreException, IOException {
    zeroWritesInFlight = Math.clamp(batch.size() / FILES_PER_ZERO_WRITE, 1, ZERO_WRITES_MAX);
    List<Preparation> preparations = new ArrayList<>();
    Set<Path> directories = new LinkedHashSet<>();
    StoreException journalProblem = journal.grow(batch.size());
    for (SegmentTail tail : batch) {
      Preparation preparation = new Preparation(tail);
      preparations.add(preparation);
      preparation.problem = journalProblem;
      if (journalProblem == null) {
        attempt(preparation, this::begin);
      }
    }
    List<Disk.Pending> syncs = new ArrayList<>();
    for (Preparation preparation : preparations) {
      awaitWrites(preparation);
      if (preparation.isSmallStep && preparation.problem != null) {
        growByWhatIsNeeded(preparation);
      }
      if (preparation.problem == null) {
        startSync(preparation.temporary, syncs);
        startSync(preparation.grown, syncs);
      }
    }
    smallSteps.clear();
    for (Disk.Pending sync : syncs) {
      Disk.check("sync", sync.file(), 0, Disk.await(sync.done()));
    }
    for (Preparation preparation : preparations) {
      attempt(preparation, p -> name(p, directories));
      if (preparation.isRecycled) {
        directories.add(layout.pool());
      }
    }
    for (Path directory : directories) {
      disk.syncDirectory(directory);
    }
    int created = 0;
    for (Preparation preparation : preparations) {
      if (preparation.problem == null && preparation.tail.state() == SegmentTail.State.NEW) {
        created++;
      }
      end(preparation);
    }
    maintenance.served(created);
  }

  private void startSync(@Nullable StorageFile file, List<Disk.Pending> syncs) {
    if (file != null) {
      syncs.add(new Disk.Pending(file, 0, disk.startSync(file)));
    }
  }

  /// A step that may find the disk full.
  @FunctionalInterface
  private interface Step {
    void run(Preparation preparation) throws StoreException, IOException;
  }

  private static void attempt(Preparation preparation, Step step)
      throws StoreException, IOException {
    if (preparation.problem != null) {
      return;
    }
    try {
      step.run(preparation);
    } catch (StoreException e) {
      if (e.category() != StoreException.Category.NO_SPACE) {
        throw e;
      }
      preparation.problem = e;
    }
  }

  private void begin(Preparation preparation) throws StoreException, IOException {
    SegmentTail tail = preparation.tail;
    if (tail.spec().isSyncedLater()) {
      bootMarker.begin();
    }
    switch (tail.state()) {
      case NEW -> beginNew(preparation);
      case WARM -> grow(preparation, System.nanoTime() - fullSinceNanos < FULL_NANOS);
      case COLD -> openFiles.reopen(tail);
      case WAKING, CLOSED -> {
        // Nothing to prepare any more.
      }
    }
  }

  private void beginNew(Preparation preparation) throws StoreException, IOException {
    SegmentTail tail = preparation.tail;
    SegmentSpec spec = tail.spec();
    // A follower is not told that a segment is hot, but sees the size of its first batches.
    boolean isLarge = spec.isHot() || tail.wantedBytes() >= tuning.allocateGroupBytes();
    makeDirectory(layout.segmentDirectory(spec.id()));
    StorageFile file = tail.openFile();
    if (file == null) {
      openFiles.makeRoom();
      Path used = isLarge ? pool.lend(tail) : null;
      file =
          used == null
              ? openFiles.open(layout.log(spec.id()), StorageIo.Mode.CREATE)
              : openFiles.open(used, StorageIo.Mode.WRITE);
      tail.opened(file);
    }
    long from = AlignedMemory.roundDown(Files.size(file.path()), Disk.BLOCK_BYTES);
    if (from > 0 && pool.lentTo(tail) == null) {
      // An earlier attempt or process left this file, so any block may be unwritten.
      preparation.unwrittenFrom = 0;
    }
    long first = isLarge ? FIRST_HOT_BYTES : FIRST_BYTES;
    long to =
        Math.max(
            Math.max(from, first), AlignedMemory.roundUp(tail.wantedBytes(), Disk.BLOCK_BYTES));
    if (to - from <= FIRST_BYTES) {
      // Not synced: the first group's sync covers it.
      if (to > from) {
        MemorySegment zeros = Disk.zeros(to - from);
        preparation.writes.add(
            new Disk.Pending(file, zeros.byteSize(), disk.startWrite(file, from, zeros)));
      }
    } else {
      if (!isLarge || from > 0 || !allocate(preparation, file, 0, to)) {
        disk.prewrite(file, from, to);
      }
      preparation.grown = file;
    }
    preparation.allocated = to;
    Path temporary = StoreLayout.temporary(layout.open(spec.id()));
    disk.delete(temporary);
    byte[] table = Objects.requireNonNull(tail.producerStateAtBase());
    byte[] bytes = new SegmentDescriptor(spec, table).encode();
    StorageFile descriptor = openSmall(temporary);
    preparation.temporary = descriptor;
    MemorySegment source = Disk.nativeCopy(bytes);
    preparation.writes.add(
        new Disk.Pending(descriptor, source.byteSize(), disk.startWrite(descriptor, 0, source)));
  }

  private StorageFile openSmall(Path path) throws StoreException {
    try {
      return disk.io().open(path, StorageIo.Mode.CREATE, false);
    } catch (IOException e) {
      throw Disk.failed("create", path, e);
    }
  }

  private void grow(Preparation preparation, boolean wasJustFull)
      throws StoreException, IOException {
    SegmentTail tail = preparation.tail;
    StorageFile file = tail.file();
    long from = tail.allocatedBytes();
    long needed = Math.max(from, AlignedMemory.roundUp(tail.wantedBytes(), Disk.BLOCK_BYTES));
    boolean areGroupsLarge = tail.meanWriteBytes() >= tuning.allocateGroupBytes();
    long least = areGroupsLarge ? FIRST_HOT_BYTES : 0;
    long step =
        AlignedMemory.roundUp(
            Math.clamp(from, least, SegmentFile.GROW_BYTES_MAX), Disk.BLOCK_BYTES);
    long to = wasJustFull ? needed : Math.max(needed, from + step);
    if (!areGroupsLarge && !wasJustFull && to - from <= SMALL_STEP_BYTES) {
      startSmallStep(preparation, file, from, to);
    } else if (!areGroupsLarge || to == needed || !allocate(preparation, file, from, to)) {
      try {
        growOrCut(file, from, to);
      } catch (StoreException e) {
        if (e.category() != StoreException.Category.NO_SPACE || to == needed) {
          throw e;
        }
        fullSinceNanos = System.nanoTime();
        to = needed;
        growOrCut(file, from, to);
      }
    }
    // Synced here, so that the next commit does not pay for the new extents.
    preparation.grown = file;
    preparation.allocated = to;
  }

  private void startSmallStep(Preparation preparation, StorageFile file, long from, long to) {
    if (smallSteps.size() == SMALL_STEPS_MAX) {
      // Its preparation examines the result.
      smallSteps.remove().exceptionally(_ -> 0).join();
    }
    CompletableFuture<Integer> written = disk.startWrite(file, from, Disk.zeros(to - from));
    smallSteps.add(written);
    preparation.writes.add(new Disk.Pending(file, to - from, written));
    preparation.isSmallStep = true;
  }

  /// After a small step found no space. See [#growOrCut].
  private void growByWhatIsNeeded(Preparation preparation) throws StoreException, IOException {
    Disk.truncate(preparation.tail.file().path(), preparation.tail.allocatedBytes());
    fullSinceNanos = System.nanoTime();
    preparation.problem = null;
    attempt(preparation, p -> grow(p, true));
  }

  /// Allocates blocks without writing zeros, which would double the writes of large groups (ADR
  /// 0011). Returns false if the file system cannot, or has too little space.
  private boolean allocate(Preparation preparation, StorageFile file, long from, long to)
      throws StoreException, IOException {
    try {
      if (!disk.allocate(file, from, to)) {
        return false;
      }
      preparation.unwrittenFrom = from;
      return true;
    } catch (StoreException e) {
      if (e.category() != StoreException.Category.NO_SPACE) {
        throw e;
      }
      fullSinceNanos = System.nanoTime();
      // Blocks from a partial allocation would later be taken for written ones.
      Disk.truncate(file.path(), from);
      return false;
    }
  }

  /// Cuts the zeros off again if the disk fills: the next startup may need that space.
  private void growOrCut(StorageFile file, long from, long to) throws StoreException, IOException {
    try {
      disk.prewrite(file, from, to, zeroWritesInFlight);
    } catch (StoreException e) {
      if (e.category() == StoreException.Category.NO_SPACE) {
        Disk.truncate(file.path(), from);
      }
      throw e;
    }
  }

  /// Waits even if the preparation has failed: a straggling write of zeros could overwrite the
  /// first batch.
  private static void awaitWrites(Preparation preparation) throws StoreException {
    for (Disk.Pending write : preparation.writes) {
      try {
        Disk.check("write", write.file(), write.sizeBytes(), Disk.await(write.done()));
      } catch (StoreException e) {
        if (e.category() != StoreException.Category.NO_SPACE) {
          throw e;
        }
        preparation.problem = e;
      }
    }
  }

  private void name(Preparation preparation, Set<Path> directories) throws StoreException {
    StorageFile temporary = preparation.temporary;
    if (temporary != null) {
      disk.io().close(temporary);
      preparation.temporary = null;
      SegmentId id = preparation.tail.spec().id();
      disk.rename(temporary.path(), layout.open(id));
      Path used = pool.lentTo(preparation.tail);
      if (used != null) {
        // After the descriptor: without one, recovery would take the old batches for this segment.
        disk.rename(used, layout.log(id));
        // Only after the rename: on a full disk it is retried, and no record may go into a file
        // that
        // is still in the pool directory.
        pool.renamed(preparation.tail);
        disk.io().close(preparation.tail.file());
        preparation.tail.opened(disk.openBlocksAgain(layout.log(id)));
        preparation.isRecycled = true;
      }
      directories.add(layout.segmentDirectory(id));
    }
  }

  private void end(Preparation preparation) throws StoreException {
    SegmentTail tail = preparation.tail;
    StorageFile temporary = preparation.temporary;
    if (temporary != null) {
      disk.io().close(temporary);
    }
    StoreException problem = preparation.problem;
    if (problem != null) {
      // Pooled files are deleted to make space. A segment that already waits is retried anyway.
      if (pool.freeOldest() && !withoutSpace.contains(tail)) {
        prepare(tail);
        return;
      }
      shortage = problem.getMessage();
      if (withoutSpace.add(tail)) {
        LOG.atWarn()
            .addKeyValue("segment", tail.spec().id())
            .addKeyValue("cause", problem.getMessage())
            .log("no disk space; rejecting appends until space is available");
        tail.foundNoSpace();
        thread.execute(tail::notifySpace);
      }
      return;
    }
    if (withoutSpace.remove(tail)) {
      LOG.atInfo().addKeyValue("segment", tail.spec().id()).log("disk space is available again");
    }
    if (preparation.allocated > 0) {
      tail.prepared(preparation.allocated, preparation.unwrittenFrom);
      thread.execute(tail::notifySpace);
    }
  }
}
