package io.floe.storage;

import io.floe.model.SegmentId;
import io.floe.storage.io.AlignedMemory;
import io.floe.storage.io.FileNames;
import io.floe.storage.io.StorageFile;
import io.floe.storage.io.StorageIo;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The thread of a store that may block: it makes files ahead of need, opens and closes them,
/// seals, deletes and recycles. Nothing here is on the way of an append that finds its space ready.
///
/// Errors: no space is told to those who wait and tried again each [#RETRY_MILLIS]; any other
/// failure of the disk fails the store.
///
/// Thread-safety: [#prepare], [#submit], [#compute], [#execute], [#shortage] and [#stop] any
/// thread; everything else is its own.
final class Housekeeping implements Runnable {
  /// The largest step by which a file grows.
  static final long GROW_BYTES_MAX = 16L << 20;

  /// First size of a file of which little is expected.
  static final long FIRST_BYTES = 16L << 10;

  /// First size of a hot segment's file when there is none to recycle.
  private static final long FIRST_HOT_BYTES = 1L << 20;

  private static final long RETRY_MILLIS = 200;

  /// How long files grow by no more than they must when a step found no space.
  private static final long FULL_NANOS = 1_000_000_000;

  private static final long IDLE_MILLIS = 1_000;
  private static final int BATCH = 256;
  private static final int ROOM_TRIES = 100;
  private static final long ROOM_PAUSE_NANOS = 2_000_000;
  private static final int JOURNAL_HEADROOM = 4;

  private static final Logger LOG = LoggerFactory.getLogger(Housekeeping.class);
  private static final Task NUDGE = () -> {};

  /// Something to do here.
  @FunctionalInterface
  interface Task {
    void run() throws StoreException, IOException;
  }

  /// Something to find out here.
  @FunctionalInterface
  interface Computation<T> {
    T run() throws StoreException, IOException;
  }

  private final StoreLayout layout;
  private final StoreSettings settings;
  private final StoreTuning tuning;
  private final StoreThread thread;
  private final Disk disk;
  private final TailJournal journal;
  private final MachineRun machineRun;
  private final Collection<SegmentTail> tails;
  private final Collection<StoreThread.Journaled> unsealed;
  private final LinkedBlockingQueue<Task> tasks = new LinkedBlockingQueue<>();

  /// What comes before all tasks. For each there is a [#NUDGE] among those.
  private final ConcurrentLinkedQueue<Task> first = new ConcurrentLinkedQueue<>();

  private final ConcurrentLinkedQueue<SegmentTail> toPrepare = new ConcurrentLinkedQueue<>();
  private final CompletableFuture<Void> ended = new CompletableFuture<>();

  private final Set<SegmentTail> withoutSpace = new LinkedHashSet<>();
  private final Set<Path> knownDirectories = new HashSet<>();

  /// Files to use again, the newest last.
  private final ArrayDeque<Pooled> pool = new ArrayDeque<>();

  /// Files from the pool that are in use and still have their old name.
  private final Map<SegmentTail, Path> recycled = new HashMap<>();

  /// Deleted segments whose data file some reader still needs.
  private final Set<SegmentId> pinnedAfterDeletion = new HashSet<>();

  private @Nullable Task atLeisure;
  private long nextPoolNumber;
  private int openFiles;
  private long lastCoolNanos = System.nanoTime();
  private long checkpointedBytes;
  private Thread checkpoint = new Thread();
  private long lastRetryNanos = System.nanoTime();
  private long fullSinceNanos = System.nanoTime() - FULL_NANOS;
  private volatile @Nullable String shortage;
  private volatile boolean isStopping;

  Housekeeping(
      StoreLayout layout,
      StoreSettings settings,
      StoreTuning tuning,
      StoreThread thread,
      Disk disk,
      TailJournal journal,
      MachineRun machineRun,
      Collection<SegmentTail> tails,
      Collection<StoreThread.Journaled> unsealed) {
    this.layout = layout;
    this.settings = settings;
    this.tuning = tuning;
    this.thread = thread;
    this.disk = disk;
    this.journal = journal;
    this.machineRun = machineRun;
    this.tails = tails;
    this.unsealed = unsealed;
  }

  /// Asks for the file, or more of it, that a segment wants. Answered by [SegmentTail#tellSpace].
  void prepare(SegmentTail tail) {
    toPrepare.add(tail);
    tasks.add(NUDGE);
  }

  /// Runs a task in order with the others.
  CompletableFuture<Void> submit(Task task) {
    CompletableFuture<Void> done = new CompletableFuture<>();
    if (isStopping) {
      done.completeExceptionally(
          new StoreException(StoreException.Category.FAILED, "the store is closed"));
      return done;
    }
    queue(new Submitted(task, done));
    return done;
  }

  /// A task whose end somebody waits for.
  private record Submitted(Task task, CompletableFuture<Void> done) implements Task {
    @Override
    public void run() {
      try {
        task.run();
        done.complete(null);
      } catch (StoreException | IOException | RuntimeException e) {
        done.completeExceptionally(e);
      } catch (Error e) {
        done.completeExceptionally(e);
        throw e;
      }
    }

    void refuse() {
      done.completeExceptionally(
          new StoreException(StoreException.Category.FAILED, "the store is closed"));
    }
  }

  /// A step of something that others wait for.
  private record Continued(Runnable step) implements Task {
    @Override
    public void run() {
      step.run();
    }
  }

  /// Runs something in order with the other tasks; it must not fail. After the end of the thread it
  /// runs on the caller's: what waits for it must hear that the store is closed.
  void execute(Runnable step) {
    queue(new Continued(step));
  }

  /// As [#compute], before all that is queued. For fences: a partition waits for them that nobody
  /// can write, and the deletion of a topic may have queued thousands of tasks.
  <T> CompletableFuture<T> computeFirst(Computation<T> computation) {
    CompletableFuture<T> result = new CompletableFuture<>();
    CompletableFuture<Void> done = new CompletableFuture<>();
    var _ =
        done.whenComplete(
            (ran, failure) -> {
              if (failure != null) {
                result.completeExceptionally(failure);
              }
            });
    first.add(new Submitted(() -> result.complete(computation.run()), done));
    queue(NUDGE);
    return result;
  }

  private void queue(Task task) {
    tasks.add(task);
    if (ended.isDone()) {
      refuseQueued();
    }
  }

  /// Nobody carries these out any more, and somebody may wait for them.
  private void refuseQueued() {
    Task task;
    while ((task = first.poll()) != null || (task = tasks.poll()) != null) {
      if (task instanceof Submitted submitted) {
        submitted.refuse();
      } else if (task instanceof Continued continued) {
        continued.run();
      }
    }
  }

  /// As [#submit(Task)], with a result.
  <T> CompletableFuture<T> compute(Computation<T> computation) {
    CompletableFuture<T> done = new CompletableFuture<>();
    var _ =
        submit(() -> done.complete(computation.run()))
            .whenComplete(
                (ran, failure) -> {
                  if (failure != null) {
                    done.completeExceptionally(failure);
                  }
                });
    return done;
  }

  /// Runs a task when no other one waits, at most once however often it was asked for. Own thread.
  void whenIdle(Task task) {
    atLeisure = task;
  }

  /// Why some segments wait for space, or null when none does.
  @Nullable String shortage() {
    return shortage;
  }

  /// Ends after what is queued.
  CompletableFuture<Void> stop() {
    isStopping = true;
    tasks.add(NUDGE);
    return ended;
  }

  @Override
  public void run() {
    try {
      while (!isStopping || !tasks.isEmpty()) {
        Task task = first.poll();
        if (task == null) {
          long waitMillis = withoutSpace.isEmpty() ? IDLE_MILLIS : RETRY_MILLIS;
          task = tasks.poll(waitMillis, TimeUnit.MILLISECONDS);
        }
        work(task);
      }
      checkpoint.join();
      if (thread.failure() == null) {
        saveCheckpoint();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (Error e) {
      // No memory, for one: nobody would make room for appends any more, and nobody say so.
      thread.fail(
          new StoreException(StoreException.Category.FAILED, "background work failed: " + e, e));
      throw e;
    } finally {
      ended.complete(null);
      refuseQueued();
    }
  }

  private void work(@Nullable Task task) {
    try {
      if (task != null) {
        task.run();
      }
      Task idle = atLeisure;
      if (idle != null && tasks.isEmpty()) {
        atLeisure = null;
        idle.run();
      }
      prepareAll(isRetryDue());
      if (withoutSpace.isEmpty()) {
        shortage = null;
      }
      coolIdle();
      freeUnwanted();
      if (thread.committedBytes() - checkpointedBytes >= tuning.checkpointBytes()) {
        startCheckpoint();
      }
    } catch (StoreException | IOException | RuntimeException e) {
      if (thread.failure() == null) {
        thread.fail(
            new StoreException(
                StoreException.Category.FAILED, "background work failed: " + e.getMessage(), e));
      }
    }
  }

  /// By the clock: other work must not put off those that wait for space.
  private boolean isRetryDue() {
    long now = System.nanoTime();
    if (withoutSpace.isEmpty() || now - lastRetryNanos < RETRY_MILLIS * 1_000_000) {
      return false;
    }
    lastRetryNanos = now;
    return true;
  }

  // Preparing.

  private void prepareAll(boolean isRetry) throws StoreException, IOException {
    List<SegmentTail> batch = new ArrayList<>();
    if (isRetry) {
      batch.addAll(withoutSpace);
    }
    SegmentTail next;
    // Each takes two files for a moment: a batch must not be much against what may be open.
    int most = Math.min(new OpenFileBudget(settings.openFilesMax()).createdMax(), BATCH);
    while (batch.size() < most && (next = toPrepare.poll()) != null) {
      batch.add(next);
    }
    if (!batch.isEmpty() && !isStopping && thread.failure() == null) {
      prepareBatch(batch);
    }
  }

  /// One segment on its way through a batch.
  private static final class Preparation {
    final SegmentTail tail;
    final List<Disk.Pending> writes = new ArrayList<>();
    @Nullable StorageFile temporary;

    /// The segment's file, when its new size is to be synced before it is used.
    @Nullable StorageFile grown;

    long allocated;

    /// From where on the blocks of the file have never been written.
    long unwrittenFrom = Long.MAX_VALUE;

    boolean isRecycled;
    @Nullable StoreException problem;

    Preparation(SegmentTail tail) {
      this.tail = tail;
    }
  }

  /// Prepares many at once: their writes, their syncs and their directories go together.
  private void prepareBatch(List<SegmentTail> batch) throws StoreException, IOException {
    List<Preparation> preparations = new ArrayList<>();
    Set<Path> directories = new LinkedHashSet<>();
    StoreException journalProblem = growJournal(batch.size());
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
      if (preparation.problem == null) {
        startSync(preparation.temporary, syncs);
        startSync(preparation.grown, syncs);
      }
    }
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
    for (Preparation preparation : preparations) {
      end(preparation);
    }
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
      machineRun.begin();
    }
    switch (tail.state()) {
      case NEW -> beginNew(preparation);
      case WARM -> grow(preparation);
      case COLD -> wake(tail);
      case WAKING, CLOSED -> {
        // Nothing to prepare any more.
      }
    }
  }

  private void beginNew(Preparation preparation) throws StoreException, IOException {
    SegmentTail tail = preparation.tail;
    SegmentSpec spec = tail.spec();
    // Who copies a busy segment is not told that it is one, but sees its first batches.
    boolean isLarge = spec.isHot() || tail.wanted() >= tuning.allocateGroupBytes();
    makeDirectory(layout.segmentDirectory(spec.id()));
    StorageFile file = tail.openFile();
    if (file == null) {
      makeRoomForFile();
      Path used = isLarge ? takePooled() : null;
      if (used == null) {
        file = disk.openBlocks(layout.log(spec.id()), StorageIo.Mode.CREATE);
      } else {
        recycled.put(tail, used);
        file = disk.openBlocks(used, StorageIo.Mode.WRITE);
      }
      openFiles++;
      tail.opened(file);
    }
    long from = AlignedMemory.roundDown(Files.size(file.path()), Disk.BLOCK_BYTES);
    if (from > 0 && !recycled.containsKey(tail)) {
      // Left by an earlier try, or another process: nobody knows what of it was written.
      preparation.unwrittenFrom = 0;
    }
    long first = isLarge ? FIRST_HOT_BYTES : FIRST_BYTES;
    long to =
        Math.max(Math.max(from, first), AlignedMemory.roundUp(tail.wanted(), Disk.BLOCK_BYTES));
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

  private void grow(Preparation preparation) throws StoreException, IOException {
    SegmentTail tail = preparation.tail;
    StorageFile file = tail.file();
    long from = tail.allocated();
    long needed = Math.max(from, AlignedMemory.roundUp(tail.wanted(), Disk.BLOCK_BYTES));
    boolean areGroupsLarge = tail.meanGroupBytes() >= tuning.allocateGroupBytes();
    long least = areGroupsLarge ? FIRST_HOT_BYTES : 0;
    long step = AlignedMemory.roundUp(Math.clamp(from, least, GROW_BYTES_MAX), Disk.BLOCK_BYTES);
    boolean wasJustFull = System.nanoTime() - fullSinceNanos < FULL_NANOS;
    long to = wasJustFull ? needed : Math.max(needed, from + step);
    if (!areGroupsLarge || to == needed || !allocate(preparation, file, from, to)) {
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

  /// Gives a file blocks without writing them: for large groups, which would otherwise write twice
  /// as much as their records (ADR 0011). False when there is no room for all of them.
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
      // It may have got some of them, which would pass for written.
      truncate(file.path(), from);
      return false;
    }
  }

  /// Zeros that nobody uses must not keep the last room on a disk: the next opening may need some.
  private void growOrCut(StorageFile file, long from, long to) throws StoreException, IOException {
    try {
      disk.prewrite(file, from, to);
    } catch (StoreException e) {
      if (e.category() == StoreException.Category.NO_SPACE) {
        truncate(file.path(), from);
      }
      throw e;
    }
  }

  private void wake(SegmentTail tail) throws StoreException, IOException {
    makeRoomForFile();
    StorageFile file = disk.openBlocks(layout.log(tail.spec().id()), StorageIo.Mode.WRITE);
    openFiles++;
    MemorySegment block = AlignedMemory.allocate(Arena.ofAuto(), Disk.BLOCK_BYTES);
    long start = AlignedMemory.roundDown(tail.durablePosition(), Disk.BLOCK_BYTES);
    if (start < tail.durablePosition()) {
      disk.read(file, start, block);
    }
    if (tail.isEndUnverified()) {
      verifyEnd(tail, file);
    }
    if (!tail.wake(file, block)) {
      throw new StoreException(
          StoreException.Category.DAMAGED,
          file.path() + " at position " + start + " is not what was written");
    }
  }

  /// Looks at the last batches of a resumed segment once more, past the page cache, before anything
  /// is written behind them; and learns from them what the index does not say.
  private void verifyEnd(SegmentTail tail, StorageFile file) throws StoreException, IOException {
    SegmentTail.Durable durable = tail.durable();
    SparseIndex index = tail.index();
    long maxTimestamp = SparseIndex.NO_TIMESTAMP;
    if (index.size() > 0) {
      SparseIndex.Entry last = index.get(index.size() - 1);
      int windowBytes =
          Math.clamp(
              AlignedMemory.roundUp(durable.position() - last.position(), Disk.BLOCK_BYTES)
                  + Disk.BLOCK_BYTES,
              Disk.BLOCK_BYTES,
              SegmentScan.WINDOW_BYTES);
      SegmentScan scan =
          new SegmentScan(
              new ByteWindow(
                  (position, target) -> disk.read(file, position, target), windowBytes, List.of()),
              durable.position(),
              last.offset(),
              tail.spec().epoch(),
              last.digest(),
              settings.indexIntervalBytes());
      scan.jump(last.position(), last.offset(), last.digest());
      while (!scan.isAtLimit() && scan.next() == SegmentScan.Finding.VALID) {
        // Verifies.
      }
      boolean isWhole = scan.offset() == durable.end() && scan.digest() == durable.digest();
      if (!isWhole && tail.stored().view().damaged().isEmpty()) {
        throw new StoreException(
            StoreException.Category.DAMAGED,
            file.path() + " from position " + scan.position() + " on is not what was verified");
      }
      maxTimestamp = Math.max(last.maxTimestampBefore(), scan.maxTimestamp());
    }
    // A file that was cut inside its last block gets that block back with the first write.
    tail.endVerified(
        Math.max(
            AlignedMemory.roundDown(Files.size(file.path()), Disk.BLOCK_BYTES),
            AlignedMemory.roundUp(durable.position(), Disk.BLOCK_BYTES)),
        maxTimestamp);
  }

  /// Also when something else found no space: a write that is left alone could come after the first
  /// batch and wipe it out.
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
      Path used = recycled.get(preparation.tail);
      if (used != null) {
        // After the descriptor: the old batches in it must never stand there without one.
        disk.rename(used, layout.log(id));
        // Only now: without room for the name this is tried again, and records must not go into a
        // file of the pool.
        recycled.remove(preparation.tail);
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
      // Files that only wait to be used again give way. Who waits already is tried again anyway.
      if (freePooled() && !withoutSpace.contains(tail)) {
        prepare(tail);
        return;
      }
      shortage = problem.getMessage();
      if (withoutSpace.add(tail)) {
        LOG.atWarn()
            .addKeyValue("segment", tail.spec().id())
            .addKeyValue("cause", problem.getMessage())
            .log("no space: appends are refused until there is");
        tail.foundNoSpace();
        thread.execute(tail::tellSpace);
      }
      return;
    }
    if (withoutSpace.remove(tail)) {
      LOG.atInfo().addKeyValue("segment", tail.spec().id()).log("there is space again");
    }
    if (preparation.allocated > 0) {
      tail.prepared(preparation.allocated, preparation.unwrittenFrom);
      thread.execute(tail::tellSpace);
    }
  }

  /// Makes a directory of the store and its name durable, once.
  void makeDirectory(Path directory) throws StoreException, IOException {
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

  /// Keeps both journal files large enough that a switch always fits: one image of every segment,
  /// several times over.
  private @Nullable StoreException growJournal(int added) throws StoreException, IOException {
    long segments = unsealed.size() + (long) added;
    long carried =
        Math.min(segments, settings.openFilesMax()) * TailRecord.BYTES_MAX
            + segments * TailRecord.HEADER_BYTES;
    long needed =
        AlignedMemory.roundUp(
            carried / TailJournal.BLOCK_PAYLOAD_BYTES * TailJournal.BLOCK_BYTES * JOURNAL_HEADROOM,
            1 << 20);
    long capacity = journal.capacityBytes();
    if (needed <= capacity) {
      return null;
    }
    StorageFile[] files = journal.files();
    // One may be larger than both are used: an opening had no room for the other.
    long[] sizes = {wholeBlocks(files[0]), wholeBlocks(files[1])};
    try {
      for (int i = 0; i < files.length; i++) {
        disk.prewrite(files[i], Math.max(capacity, sizes[i]), needed);
        disk.sync(files[i]);
      }
    } catch (StoreException e) {
      if (e.category() != StoreException.Category.NO_SPACE) {
        throw e;
      }
      for (int i = 0; i < files.length; i++) {
        truncate(files[i].path(), sizes[i]);
      }
      return e;
    }
    journal.capacityBytes(needed);
    return null;
  }

  private static long wholeBlocks(StorageFile file) throws IOException {
    return AlignedMemory.roundDown(Files.size(file.path()), Disk.BLOCK_BYTES);
  }

  // Open files.

  /// How long a segment has not been used.
  private record Unused(SegmentTail tail, long nanos) {}

  /// Files of segments with bytes in flight cannot be closed. When all are such, a moment's
  /// patience is what keeps a burst over all partitions from opening a file for each of them; only
  /// a moment, since a reservation that nobody uses could last for ever.
  private void makeRoomForFile() {
    int most = settings.openFilesMax();
    for (int i = 0; i < ROOM_TRIES && openFiles >= most && cool(most / 8 + 1, 0) == 0; i++) {
      if (i == 0) {
        // Some may lack nothing but their last block.
        var _ = thread.settle();
      }
      LockSupport.parkNanos(ROOM_PAUSE_NANOS);
    }
  }

  private void coolIdle() {
    long now = System.nanoTime();
    if (now - lastCoolNanos > tuning.idleNanos() / 4) {
      lastCoolNanos = now;
      cool(Integer.MAX_VALUE, tuning.idleNanos());
    }
  }

  private int cool(int count, long idleNanos) {
    long now = System.nanoTime();
    // Read once: segments are used meanwhile, and an order that changes under the sort breaks it.
    List<Unused> longestFirst =
        tails.stream()
            .map(tail -> new Unused(tail, now - tail.lastUseNanos()))
            .filter(each -> each.nanos >= idleNanos)
            .sorted(Comparator.comparingLong(Unused::nanos).reversed())
            .toList();
    int cooled = 0;
    for (Unused each : longestFirst) {
      if (cooled == count) {
        break;
      }
      StorageFile file = each.tail.cool();
      if (file != null) {
        disk.io().close(file);
        openFiles--;
        cooled++;
      }
    }
    return cooled;
  }

  // Checkpoints.

  /// On a thread of its own: of very many segments it takes a moment, in which others want files.
  private void startCheckpoint() {
    if (!checkpoint.isAlive()) {
      checkpointedBytes = thread.committedBytes();
      checkpoint =
          Thread.ofPlatform().name("floe-store-checkpoint").daemon().start(this::saveCheckpoint);
    }
  }

  /// Spares the next opening reading what is synced now. Without it that takes longer, so a failure
  /// is no reason to stop.
  private void saveCheckpoint() {
    try {
      StoreCheckpoint now = StoreCheckpoint.of(unsealed, tuning.checkpointSegmentBytes());
      if (!now.indexes().isEmpty()) {
        disk.replace(layout.checkpoint(), now.encode());
      }
    } catch (StoreException | RuntimeException e) {
      LOG.atWarn()
          .addKeyValue("path", layout.checkpoint())
          .addKeyValue("cause", e.toString())
          .log("no checkpoint: the next opening reads more");
    }
  }

  // Sealing and deleting.

  /// Waits until nothing of a segment is in flight and all of it is synced, and closes its file.
  void closeTail(SegmentTail tail) throws StoreException {
    while (!tail.close()) {
      awaitGroup(tail);
    }
    withoutSpace.remove(tail);
    StorageFile file = tail.takeFile();
    if (file != null) {
      disk.io().close(file);
      openFiles--;
    }
    Path unused = recycled.remove(tail);
    if (unused != null) {
      pool.addLast(new Pooled(unused, System.nanoTime()));
    }
  }

  /// Waits until what is in flight of a segment is synced. It is fenced: nothing new comes.
  void settle(SegmentTail tail) throws StoreException {
    while (!tail.isSettled()) {
      awaitGroup(tail);
    }
  }

  private void awaitGroup(SegmentTail tail) throws StoreException {
    StoreException failure = thread.failure();
    if (failure != null) {
      throw failure;
    }
    if (tail.canBeSettled()) {
      Disk.awaitValue(thread.settle());
    } else {
      // A group takes about as long as a sync.
      LockSupport.parkNanos(100_000);
    }
  }

  /// Gives back one file that waits to be used again. False when there is none.
  boolean freePooled() throws StoreException {
    Path unused = takePooled();
    if (unused == null) {
      return false;
    }
    disk.delete(unused);
    return true;
  }

  /// A file that waits to be used again.
  private record Pooled(Path path, long sinceNanos) {}

  /// The one that has waited longest.
  private @Nullable Path takePooled() {
    Pooled oldest = pool.pollFirst();
    return oldest == null ? null : oldest.path;
  }

  /// Gives files back that nobody wanted: deleted records are to be free space before long.
  private void freeUnwanted() throws StoreException {
    Pooled oldest = pool.peekFirst();
    if (oldest != null && System.nanoTime() - oldest.sinceNanos > tuning.poolIdleNanos()) {
      freePooled();
    }
  }

  /// Whether the data file of a deleted segment of that name still stands.
  boolean isStillDeleting(SegmentId id) {
    return pinnedAfterDeletion.contains(id);
  }

  /// Makes the footer durable; then the data file is cut to its length.
  void saveFooter(SegmentFooter footer) throws StoreException, IOException {
    SegmentId id = footer.spec().id();
    disk.replace(layout.footer(id), footer.encode());
    disk.syncDirectory(layout.segmentDirectory(id));
    truncate(layout.log(id), footer.sizeBytes());
  }

  /// Once nobody looks for the descriptor it goes, and the journal forgets the segment. A crash
  /// before that leaves a footer, which is what counts.
  void forgetOpen(SegmentId id) throws StoreException {
    disk.delete(layout.open(id));
    Disk.awaitValue(thread.release(id.value()));
  }

  /// Not synced: a file that is longer than its footer says is read no further.
  static void truncate(Path log, long sizeBytes) throws IOException {
    try (FileChannel channel =
        FileNames.openPatiently(() -> FileChannel.open(log, StandardOpenOption.WRITE))) {
      if (channel.size() > sizeBytes) {
        channel.truncate(sizeBytes);
      }
    }
  }

  /// Takes a segment's names away; its data file follows when no reader needs it. Until then a
  /// `.deleted` stands beside it: data without any other name would be taken for a segment that
  /// lost its footer.
  void deleteFiles(StoredSegment stored, boolean isRecorded) throws StoreException, IOException {
    SegmentId id = stored.id;
    if (isRecorded) {
      // First, or the next opening would miss the file that the journal speaks of.
      Disk.awaitValue(thread.release(id.value()));
    }
    boolean hasFooter = Files.exists(layout.footer(id));
    Path name = hasFooter ? layout.footer(id) : layout.open(id);
    if (Files.exists(name)) {
      disk.rename(name, layout.deleted(id));
    }
    disk.delete(layout.open(id));
    if (Files.isDirectory(layout.segmentDirectory(id))) {
      disk.syncDirectory(layout.segmentDirectory(id));
    }
    pinnedAfterDeletion.add(id);
    // Only a footer says where the last record ends: behind that, blocks may never have been
    // written.
    stored.delete(() -> tasks.add(() -> recycle(id, stored.path, hasFooter)));
  }

  private void recycle(SegmentId segment, Path log, boolean hasFooter)
      throws StoreException, IOException {
    pinnedAfterDeletion.remove(segment);
    if (!Files.exists(log)) {
      disk.delete(layout.deleted(segment));
      return;
    }
    boolean isReusable =
        hasFooter
            && pool.size() < settings.poolFilesMax()
            && isCutToFooter(segment, log)
            && Files.size(log) >= settings.hotFileBytes() / 2
            && Files.size(log) <= settings.hotFileBytes() * 2;
    if (!isReusable || !isMovedToPool(segment, log)) {
      disk.delete(log);
    }
    disk.delete(layout.deleted(segment));
  }

  /// False when the disk has no room for another name.
  private boolean isMovedToPool(SegmentId segment, Path log) throws StoreException {
    Path pooled = layout.pool().resolve(nextPoolNumber++ + StoreLayout.LOG);
    try {
      disk.rename(log, pooled);
    } catch (StoreException e) {
      if (e.category() != StoreException.Category.NO_SPACE) {
        throw e;
      }
      return false;
    }
    disk.syncDirectory(layout.pool());
    disk.syncDirectory(layout.segmentDirectory(segment));
    pool.addLast(new Pooled(pooled, System.nanoTime()));
    return true;
  }

  /// Cuts a deleted segment's file where its last record ends, which a crash during the seal may
  /// have prevented. False when nobody knows where that is.
  private boolean isCutToFooter(SegmentId segment, Path log) {
    Path footer = layout.deleted(segment);
    try {
      truncate(log, SegmentFooter.decode(Files.readAllBytes(footer), footer).sizeBytes());
      return true;
    } catch (StoreException | IOException e) {
      LOG.atWarn()
          .addKeyValue("segment", segment)
          .addKeyValue("cause", e.getMessage())
          .log("file of a deleted segment is not used again");
      return false;
    }
  }

  /// Finds the files that earlier runs left to recycle. Before the thread starts.
  void findPool() throws StoreException, IOException {
    makeDirectory(layout.pool());
    try (Stream<Path> files = Files.list(layout.pool())) {
      for (Path file : files.sorted().toList()) {
        var number = StoreLayout.number(file.getFileName().toString(), StoreLayout.LOG);
        if (number.isPresent() && pool.size() < settings.poolFilesMax()) {
          pool.addLast(new Pooled(file, System.nanoTime()));
          nextPoolNumber = Math.max(nextPoolNumber, number.getAsLong() + 1);
        } else {
          disk.delete(file);
        }
      }
    }
  }
}
