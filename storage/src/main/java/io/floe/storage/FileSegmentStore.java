package io.floe.storage;

import io.floe.model.SegmentId;
import io.floe.model.StoreIncarnation;
import io.floe.storage.engine.StorageIos;
import io.floe.storage.io.AlignedMemory;
import io.floe.storage.io.FileNames;
import io.floe.storage.io.StorageFile;
import io.floe.storage.io.StorageIo;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The store of one data directory.
///
/// Two threads of its own: [StoreThread] transfers and commits, [Housekeeping] does what may block.
/// Writers copy into chunks on their own threads, readers read on theirs.
///
/// Thread-safety: any thread.
public final class FileSegmentStore implements SegmentStore {
  private static final Logger LOG = LoggerFactory.getLogger(FileSegmentStore.class);

  private final StoreLayout layout;
  private final StoreSettings settings;
  private final FileChannel lockChannel;
  private final FileLock lock;
  private final StorageIo io;
  private final StoreThread thread;
  private final Thread threadOfStore;
  private final ChunkPool pool;
  private final Disk disk;
  private final HeldSegments held = new HeldSegments();
  private final MarkBook marks;
  private final FenceBook fences;
  private final Fencing fencing;
  private final SegmentReader reader;

  private StoreIncarnation incarnation = new StoreIncarnation(0);
  private final MachineRun machineRun;
  private List<RecoveredSegment> recovered = List.of();
  private @Nullable Housekeeping housekeeping;
  private @Nullable CopyPlace copies;
  private @Nullable Scrubber scrubber;

  /// Housekeeping's own: deletions that began and did not succeed.
  private final Set<SegmentId> halfDeleted = new HashSet<>();

  private volatile boolean isClosed;

  private FileSegmentStore(
      StoreLayout layout,
      StoreSettings settings,
      FileChannel lockChannel,
      FileLock lock,
      StorageIo io) {
    this.layout = layout;
    this.settings = settings;
    this.lockChannel = lockChannel;
    this.lock = lock;
    this.io = io;
    this.thread = new StoreThread(io, settings.inflightBytesMax());
    this.threadOfStore = Thread.ofPlatform().name("floe-store").daemon().unstarted(thread);
    this.pool = new ChunkPool(settings.tailCacheBytes());
    this.disk = new Disk(io, thread);
    this.marks = new MarkBook(layout, disk);
    this.machineRun = new MachineRun(layout, disk, io);
    this.fences = new FenceBook(layout, disk);
    this.fencing = new Fencing(held, fences, marks, thread, layout, pool);
    this.reader =
        new SegmentReader(
            layout,
            held::stored,
            this::knownDigest,
            new OpenFileBudget(settings.openFilesMax()).readMax(),
            settings.indexIntervalBytes());
  }

  /// How to get the door to the disk.
  @FunctionalInterface
  public interface IoFactory {
    StorageIo open() throws StoreException;
  }

  public static FileSegmentStore open(StoreSettings settings, StoreTuning tuning)
      throws StoreException {
    return open(
        settings,
        tuning,
        () -> StorageIos.openFor(settings.directory(), settings.io(), tuning.ioDepth()));
  }

  public static FileSegmentStore open(
      StoreSettings settings, StoreTuning tuning, IoFactory ioFactory) throws StoreException {
    StoreLayout layout = new StoreLayout(settings.directory());
    StoreSettings fitted = OpenFileBudget.fit(settings);
    try {
      Files.createDirectories(layout.directory());
      FileChannel channel =
          FileChannel.open(layout.lock(), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
      FileLock lock = lock(channel, layout);
      StorageIo io;
      try {
        io = ioFactory.open();
      } catch (StoreException | RuntimeException e) {
        // Frees the directory: the caller may try again, with another I/O.
        channel.close();
        throw e;
      }
      FileSegmentStore store = new FileSegmentStore(layout, fitted, channel, lock, io);
      try {
        store.start(tuning);
      } catch (StoreException | IOException | RuntimeException e) {
        store.close();
        throw e;
      }
      return store;
    } catch (IOException e) {
      throw new StoreException(
          StoreException.Category.IO,
          "store " + layout.directory() + " cannot be opened: " + e.getMessage(),
          e);
    }
  }

  private static FileLock lock(FileChannel channel, StoreLayout layout)
      throws StoreException, IOException {
    FileLock lock = null;
    try {
      lock = channel.tryLock();
    } catch (OverlappingFileLockException e) {
      // This process has it: the same answer as for another one.
      LOG.atDebug().addKeyValue("path", layout.lock()).log("held by this process");
    }
    if (lock == null) {
      channel.close();
      throw new StoreException(
          StoreException.Category.LOCKED,
          "store " + layout.directory() + " is open in another process; stop that one first");
    }
    return lock;
  }

  private void start(StoreTuning tuning) throws StoreException, IOException {
    threadOfStore.start();
    if (!Files.exists(layout.meta())) {
      create(tuning);
    }
    incarnation = StoreMeta.decode(Files.readAllBytes(layout.meta()), layout.meta()).incarnation();
    StorageFile[] files = {openJournal(0), openJournal(1)};
    // A killed process may have left its last frame unsynced: what is read here must still be there
    // after a loss of power, or a segment would end before the end that was reported.
    disk.sync(files[0]);
    disk.sync(files[1]);
    ByteBuffer[] contents = {readWhole(files[0]), readWhole(files[1])};
    TailJournalReader journal = TailJournalReader.read(incarnation.value(), contents);
    StoreMarks oldMarks =
        Files.exists(layout.marks()) ? readMarks() : new StoreMarks(new TreeMap<>());
    StoreRecovery recovery =
        new StoreRecovery(
            layout,
            disk,
            pool,
            journal,
            oldMarks,
            machineRun.isOver(),
            StoreCheckpoint.load(layout.checkpoint()),
            settings.indexIntervalBytes());
    recovery.run();
    scrub(journal, files);
    adopt(recovery);
    adoptFences();
    long capacity = growJournals(files, contents, tuning);
    TailJournal tailJournal =
        new TailJournal(
            incarnation.value(),
            files,
            1 - journal.truth(),
            journal.generation() + 1,
            journal.lastGroup() + 1,
            capacity);
    Housekeeping keeper =
        new Housekeeping(
            layout,
            settings,
            tuning,
            thread,
            disk,
            tailJournal,
            machineRun,
            held.tails(),
            held.unsealed());
    keeper.findPool();
    housekeeping = keeper;
    copies =
        new CopyPlace(layout, disk, thread, keeper, held, marks, fences, this::dropAtLeisure, pool);
    scrubber = new Scrubber(layout, disk, keeper, held, marks);
    thread.adopt(
        tailJournal,
        held.unsealed(),
        tuning.writeLaterNanos(),
        this::tellFailed,
        this::allIsSynced);
    Thread.ofPlatform().name("floe-store-keeper").daemon().start(keeper);
    LOG.atInfo()
        .addKeyValue("path", layout.directory())
        .addKeyValue("io", io.name())
        .addKeyValue("segments", held.count())
        .addKeyValue("unsealed", recovered.size())
        .log("store is open");
  }

  /// Makes a store: everything else first, its identity last.
  private void create(StoreTuning tuning) throws StoreException, IOException {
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
    for (int i = 0; i < 2; i++) {
      StorageFile file = disk.openBlocks(layout.journal(i), StorageIo.Mode.CREATE);
      try {
        disk.prewrite(file, 0, AlignedMemory.roundUp(tuning.journalBytes(), Disk.BLOCK_BYTES));
        disk.sync(file);
      } finally {
        io.close(file);
      }
    }
    fences.save();
    disk.syncDirectory(layout.directory());
    StoreIncarnation drawn = new StoreIncarnation(new SecureRandom().nextLong());
    disk.replace(layout.meta(), new StoreMeta(drawn).encode());
    disk.syncDirectory(layout.directory());
    LOG.atInfo()
        .addKeyValue("path", layout.directory())
        .addKeyValue("incarnation", drawn)
        .log("store created");
  }

  private StoreMarks readMarks() throws StoreException, IOException {
    try {
      return StoreMarks.decode(Files.readAllBytes(layout.marks()), layout.marks());
    } catch (StoreException e) {
      throw new StoreException(
          e.category(),
          e.getMessage()
              + ": which ranges are in doubt or damaged is unknown, and nothing here may count as"
              + " whole; restore that file, or move the directory away and let the others copy",
          e);
    }
  }

  private StorageFile openJournal(int number) throws StoreException {
    return disk.openBlocks(layout.journal(number), StorageIo.Mode.CREATE);
  }

  private ByteBuffer readWhole(StorageFile file) throws StoreException, IOException {
    long sizeBytes = AlignedMemory.roundDown(Files.size(file.path()), Disk.BLOCK_BYTES);
    if (sizeBytes == 0) {
      return ByteBuffer.allocate(0);
    }
    MemorySegment memory = AlignedMemory.allocate(Arena.ofAuto(), sizeBytes);
    disk.read(file, 0, memory);
    return memory.asByteBuffer();
  }

  /// Makes both files whole again if one is missing or was cut. On a full disk the size that both
  /// have is enough: the last run had no more.
  private long growJournals(StorageFile[] files, ByteBuffer[] contents, StoreTuning tuning)
      throws StoreException, IOException {
    long capacity =
        Math.max(
            AlignedMemory.roundUp(tuning.journalBytes(), Disk.BLOCK_BYTES),
            Math.max(contents[0].capacity(), contents[1].capacity()));
    try {
      for (int i = 0; i < 2; i++) {
        if (contents[i].capacity() < capacity) {
          disk.prewrite(files[i], contents[i].capacity(), capacity);
          disk.sync(files[i]);
          disk.syncDirectory(layout.directory());
        }
      }
      return capacity;
    } catch (StoreException e) {
      int both = Math.min(contents[0].capacity(), contents[1].capacity());
      if (e.category() != StoreException.Category.NO_SPACE || both == 0) {
        throw e;
      }
      for (int i = 0; i < 2; i++) {
        Housekeeping.truncate(files[i].path(), contents[i].capacity());
      }
      return both;
    }
  }

  /// Blanks blocks of the journal that a crash tore, now that what they put in doubt is marked: a
  /// later generation that ends before them must not take them for its own. In a damaged journal
  /// they stay: they are the evidence.
  private void scrub(TailJournalReader journal, StorageFile[] files) throws StoreException {
    if (journal.isDamaged()) {
      return;
    }
    for (int i = 0; i < files.length; i++) {
      List<Long> positions = journal.garbage(i);
      for (long position : positions) {
        disk.write(files[i], position, Disk.zeros(TailJournal.BLOCK_BYTES));
      }
      if (!positions.isEmpty()) {
        disk.sync(files[i]);
      }
    }
  }

  private void adopt(StoreRecovery recovery) {
    held.addSealed(recovery.sealed());
    marks.adopt(recovery.marks());
    List<RecoveredSegment> found = new ArrayList<>();
    for (RecoveredTail tail : recovery.recovered()) {
      held.add(tail);
      found.add(tail.segment());
    }
    recovered = List.copyOf(found);
  }

  /// Brings the fences of segments without a footer back. A segment that was fenced before it had a
  /// file exists by its fence alone.
  private void adoptFences() throws StoreException, IOException {
    // A killed process may have left their names unsynced: what counts from now on must stay.
    disk.syncDirectory(layout.directory());
    Collection<StoreFences.Entry> loaded = fences.load();
    if (loaded == null) {
      for (RecoveredSegment each : recovered) {
        fences.put(new StoreFences.Entry(each.spec(), Fence.UNKNOWN_ATTEMPT, new byte[0]));
      }
      LOG.atError()
          .addKeyValue("path", layout.directory())
          .addKeyValue("segments", recovered.size())
          .log("fences are unknown: every segment without a footer counts as fenced");
    } else {
      List<RecoveredSegment> all = new ArrayList<>(recovered);
      loaded.forEach(entry -> adoptFence(entry, all));
      all.sort(Comparator.comparing(each -> each.spec().id()));
      recovered = List.copyOf(all);
    }
    // On a full disk the files say more than they need to, or nothing: both are safe.
    fences.dropAtLeisure();
  }

  /// @param found gets the segment when nothing else knows of it
  private void adoptFence(StoreFences.Entry entry, List<RecoveredSegment> found) {
    SegmentId id = entry.spec().id();
    StoredSegment known = held.stored(id);
    if (known != null && known.isSealed()) {
      return;
    }
    if (known == null) {
      StoredSegment empty = new StoredSegment(id, layout.log(id), new TailCache(pool));
      RecoveredTail tail = RecoveredTail.empty(entry.spec(), entry.producerState(), empty);
      held.add(tail);
      found.add(tail.segment());
    }
    fences.put(entry);
  }

  private void allIsSynced() {
    try {
      machineRun.end();
    } catch (IOException e) {
      LOG.atWarn().addKeyValue("path", layout.boot()).setCause(e).log("file not removed");
    }
  }

  private void tellFailed() {
    try {
      machineRun.fail();
    } catch (IOException e) {
      LOG.atError()
          .addKeyValue("path", layout.unsynced())
          .setCause(e)
          .log("not noted that unsynced records may be gone");
    }
    StoreException cause = thread.failure();
    if (cause != null) {
      held.tails().forEach(tail -> tail.tellFailed(cause));
    }
  }

  private OptionalLong knownDigest(SegmentId id, long offset) {
    SegmentTail tail = held.tail(id);
    if (tail != null) {
      return tail.digestAt(offset);
    }
    RecoveredTail found = held.recovered(id);
    return found != null && found.segment().endOffset() == offset
        ? OptionalLong.of(found.segment().digest())
        : OptionalLong.empty();
  }

  private static <T> T opened(@Nullable T part) {
    if (part == null) {
      throw new IllegalStateException("the store is not open");
    }
    return part;
  }

  private Housekeeping housekeeping() {
    Housekeeping running = housekeeping;
    if (running == null) {
      throw new IllegalStateException("store " + layout.directory() + " is not open");
    }
    return running;
  }

  @Override
  public StoreIncarnation incarnation() {
    return incarnation;
  }

  @Override
  public String ioName() {
    return io.name();
  }

  @Override
  public List<RecoveredSegment> recovered() {
    return recovered;
  }

  @Override
  public void forgetRecovered() {
    recovered = List.of();
  }

  @Override
  public OpenSegment open(
      SegmentSpec spec, byte[] producerStateAtBase, DurabilityListener listener) {
    StoredSegment segment =
        new StoredSegment(spec.id(), layout.log(spec.id()), new TailCache(pool));
    SegmentTail tail =
        new SegmentTail(
            spec,
            producerStateAtBase,
            listener,
            thread,
            housekeeping(),
            segment,
            settings.indexIntervalBytes());
    if (!held.add(tail)) {
      throw new IllegalArgumentException("segment " + spec.id() + " is in the store already");
    }
    tellIfFailed(tail);
    return tail;
  }

  private void tellIfFailed(SegmentTail tail) {
    StoreException failure = thread.failure();
    if (failure != null) {
      tail.tellFailed(failure);
    }
  }

  @Override
  public OpenSegment resume(SegmentId segment, DurabilityListener listener) throws StoreException {
    SegmentTail tail = held.resume(segment, found -> resume(found, listener));
    if (tail == null) {
      throw new IllegalArgumentException(
          "segment " + segment + " is sealed, or not in the store " + layout.directory());
    }
    tail.listener(listener);
    // After it can be found: a fence that comes now sees the tail, one that came before is seen
    // here.
    Fence fence = fences.of(segment);
    if (fence != null) {
      tail.fence(fence);
    }
    tellIfFailed(tail);
    return tail;
  }

  private SegmentTail resume(RecoveredTail found, DurabilityListener listener)
      throws StoreException {
    RecoveredSegment segment = found.segment();
    SegmentId id = segment.spec().id();
    if (found.isLost()) {
      throw new StoreException(
          StoreException.Category.DAMAGED,
          "segment " + id + " lost its data file or its descriptor: it needs a whole copy");
    }
    OffsetRange inDoubt = marks.of(id).inDoubt();
    SegmentTail.Start start =
        new SegmentTail.Start(
            segment.endOffset(),
            found.position(),
            segment.digest(),
            found.isRecorded(),
            inDoubt.isEmpty() ? 0 : inDoubt.to(),
            () -> clearDoubt(id));
    if (!inDoubt.isEmpty() && inDoubt.to() <= segment.endOffset()) {
      clearDoubt(id);
    }
    return SegmentTail.resume(
        found, start, listener, thread, housekeeping(), settings.indexIntervalBytes());
  }

  private void clearDoubt(SegmentId id) {
    var _ =
        housekeeping()
            .submit(() -> marks.clearDoubt(id))
            .whenComplete(
                (done, failure) -> {
                  if (failure != null) {
                    // It stays marked: more is copied than need be.
                    LOG.atWarn()
                        .addKeyValue("segment", id)
                        .addKeyValue("cause", failure.toString())
                        .log("mark of doubt not removed");
                  }
                });
  }

  @Override
  public CompletionStage<List<FenceAnswer>> fence(Collection<FenceRequest> requests) {
    List<FenceRequest> all = List.copyOf(requests);
    Fencing.refuseRepeated(all);
    Housekeeping keeper = housekeeping();
    fencing.stop(all);
    return keeper.computeFirst(() -> fencing.fence(all, incarnation, keeper));
  }

  @Override
  public List<Fence> fences() {
    return fences.all();
  }

  @Override
  public @Nullable ReplicaStatus status(SegmentId segment) {
    return fencing.status(segment);
  }

  @Override
  public SegmentCopy beginCopy(SegmentSpec spec) {
    return opened(copies).begin(spec, settings.indexIntervalBytes());
  }

  @Override
  public CompletionStage<ScrubResult> verify(SegmentId segment, long bytesPerSecond) {
    return opened(scrubber).verify(segment, bytesPerSecond);
  }

  @Override
  public CompletionStage<Void> seal(SegmentId segment, long endOffset, byte[] producerState) {
    byte[] table = producerState.clone();
    return housekeeping().submit(() -> sealNow(segment, endOffset, table));
  }

  private void sealNow(SegmentId id, long endOffset, byte[] table)
      throws StoreException, IOException {
    refuseFailed();
    StoredSegment segment = held.stored(id);
    if (segment == null) {
      // Sealed without a record before: it left nothing.
      return;
    }
    if (segment.isSealed()) {
      refuseOtherEnd(id, endOffset);
      return;
    }
    held.beginLeaving(id);
    try {
      seal(segment, endOffset, table);
    } finally {
      held.endLeaving(id);
    }
  }

  private void seal(StoredSegment segment, long endOffset, byte[] table)
      throws StoreException, IOException {
    SegmentId id = segment.id;
    SegmentTail tail = held.tail(id);
    RecoveredTail known = held.recovered(id);
    if (tail != null) {
      // Before it is closed: one that is short goes on, with recovery writes.
      refuseShort(id, endOffset, tail.endOffset());
      housekeeping().closeTail(tail);
    }
    refuseShort(id, endOffset, segment.view().endOffset());
    SegmentSpec spec;
    if (tail != null) {
      spec = tail.spec();
    } else if (known != null) {
      spec = known.segment().spec();
    } else {
      throw new IllegalStateException("segment " + id + " is neither open nor recovered");
    }
    if (endOffset == spec.baseOffset()) {
      remove(segment, isRecorded(tail, known));
      return;
    }
    SegmentFooter footer = footer(spec, endOffset, table);
    housekeeping().saveFooter(footer);
    boolean wasInDoubt = marks.forgetDoubt(id);
    segment.show(spec.baseOffset(), endOffset, footer.sizeBytes(), footer.index());
    segment.becomeSealed();
    held.forgetTail(id);
    housekeeping().forgetOpen(id);
    // Only now: until then the journal may have to carry the image of the last block.
    segment.cache.becameFinal();
    if (fences.remove(id) || wasInDoubt) {
      // The footer fences it and ends the doubt; the lines in the files may wait.
      housekeeping().whenIdle(this::dropAtLeisure);
    }
  }

  /// The one task for idle times.
  private void dropAtLeisure() throws StoreException {
    fences.dropAtLeisure();
    marks.dropAtLeisure();
  }

  private static void refuseShort(SegmentId id, long endOffset, long readable)
      throws StoreException {
    if (endOffset > readable) {
      throw new StoreException(
          StoreException.Category.IO,
          "segment "
              + id
              + " cannot be sealed at "
              + endOffset
              + ": it ends at "
              + readable
              + "; recovery writes or a copy must complete it");
    }
  }

  private static boolean isRecorded(@Nullable SegmentTail tail, @Nullable RecoveredTail known) {
    return (tail != null && tail.isRecorded()) || (known != null && known.isRecorded());
  }

  private SegmentFooter footer(SegmentSpec spec, long endOffset, byte[] table)
      throws StoreException {
    StoredSegment.View view = stored(spec.id()).view();
    SparseIndex index = view.index();
    if (index == null) {
      throw new IllegalStateException("segment " + spec.id() + " has no index");
    }
    if (!view.damaged().isEmpty() && endOffset == view.endOffset()) {
      OptionalLong digest = knownDigest(spec.id(), endOffset);
      if (digest.isPresent()) {
        // The batches cannot all be walked; the journal says where they end.
        return new SegmentFooter(
            spec,
            endOffset,
            view.endPosition(),
            digest.getAsLong(),
            SparseIndex.NO_TIMESTAMP,
            index,
            table);
      }
    }
    SegmentReader.Ending ending = reader.ending(spec.id(), endOffset);
    return new SegmentFooter(
        spec, endOffset, ending.position(), ending.digest(), ending.maxTimestamp(), index, table);
  }

  private StoredSegment stored(SegmentId id) throws StoreException {
    StoredSegment segment = held.stored(id);
    if (segment == null) {
      throw new StoreException(
          StoreException.Category.IO,
          "segment " + id + " is not in the store " + layout.directory());
    }
    return segment;
  }

  private void refuseOtherEnd(SegmentId id, long endOffset) throws StoreException {
    reader.bytesBetween(id, 0, 0);
    long sealedAt = stored(id).view().endOffset();
    if (sealedAt != endOffset) {
      throw new StoreException(
          StoreException.Category.IO,
          "segment " + id + " is sealed at " + sealedAt + ", not at " + endOffset);
    }
  }

  @Override
  public CompletionStage<Void> delete(SegmentId segment) {
    return housekeeping()
        .submit(
            () -> {
              refuseFailed();
              opened(copies).segmentDeleted(segment);
              StoredSegment known = held.stored(segment);
              if (known == null) {
                refuseHalfDeleted(segment);
                return;
              }
              held.beginLeaving(segment);
              try {
                SegmentTail tail = held.tail(segment);
                if (tail != null) {
                  housekeeping().closeTail(tail);
                }
                remove(known, isRecorded(tail, held.recovered(segment)));
              } finally {
                held.endLeaving(segment);
              }
            });
  }

  private void remove(StoredSegment segment, boolean isRecorded)
      throws StoreException, IOException {
    SegmentId id = segment.id;
    held.remove(id);
    halfDeleted.add(id);
    // A sealed one too: a crash may have taken its release, and the journal speak of it still.
    housekeeping().deleteFiles(segment, isRecorded || segment.isSealed());
    halfDeleted.remove(id);
    marks.clearIfSpace(id);
    boolean wasFenced = fences.remove(id);
    if (wasFenced || fences.isSaved(id)) {
      // A fence in the files brings its segment back, empty, when the store is opened.
      fences.dropAtLeisure();
    }
  }

  /// A deletion that failed on its way may be undone by the next opening: nobody may hear "done".
  private void refuseHalfDeleted(SegmentId id) throws StoreException {
    if (halfDeleted.contains(id)) {
      throw new StoreException(
          StoreException.Category.IO,
          "deletion of segment " + id + " failed before; open the store again and repeat it");
    }
  }

  private void refuseFailed() throws StoreException {
    StoreException failure = thread.failure();
    if (failure != null) {
      throw failure;
    }
  }

  @Override
  public CompletionStage<byte[]> producerState(SegmentId segment) {
    try {
      Path footer = layout.footer(segment);
      return CompletableFuture.completedFuture(
          SegmentFooter.decode(Files.readAllBytes(footer), footer).producerState());
    } catch (StoreException | IOException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  @Override
  public CompletionStage<byte[]> producerStateAtBase(SegmentId segment) {
    SegmentTail tail = held.tail(segment);
    RecoveredTail found = held.recovered(segment);
    if (tail != null) {
      byte[] table = tail.producerStateAtBase();
      return table == null
          ? storedTableAtBase(segment)
          : CompletableFuture.completedFuture(table.clone());
    }
    if (found != null) {
      return CompletableFuture.completedFuture(found.segment().producerStateAtBase().clone());
    }
    return CompletableFuture.failedFuture(
        new StoreException(
            StoreException.Category.IO,
            "segment " + segment + " is sealed, or not in the store " + layout.directory()));
  }

  private CompletionStage<byte[]> storedTableAtBase(SegmentId segment) {
    try {
      Path descriptor = layout.open(segment);
      return CompletableFuture.completedFuture(
          SegmentDescriptor.decode(
                  FileNames.openPatiently(() -> Files.readAllBytes(descriptor)), descriptor)
              .producerState());
    } catch (StoreException | IOException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  @Override
  public List<SegmentId> segments() {
    return held.ids();
  }

  @Override
  public boolean holds(SegmentId segment) {
    return held.stored(segment) != null;
  }

  @Override
  public Map<SegmentId, Long> sizes() {
    Map<SegmentId, Long> sizes = new TreeMap<>();
    for (SegmentId id : held.ids()) {
      StoredSegment segment = held.stored(id);
      if (segment != null) {
        sizes.put(id, sizeOf(segment));
      }
    }
    return sizes;
  }

  private static long sizeOf(StoredSegment segment) {
    // The file of an open segment is larger: it was written with zeros ahead.
    long durable = segment.view().endPosition();
    if (!segment.isSealed()) {
      return durable;
    }
    try {
      return Files.size(segment.path);
    } catch (IOException e) {
      // Deleted just now.
      return durable;
    }
  }

  @Override
  public long usableBytes() throws IOException {
    return io.usableBytes(layout.directory());
  }

  @Override
  public @Nullable String shortage() {
    Housekeeping keeper = housekeeping;
    return keeper == null ? null : keeper.shortage();
  }

  @Override
  public Path directory() {
    return layout.directory();
  }

  @Override
  public SegmentReads reads() {
    return reader;
  }

  @Override
  public void close() {
    if (isClosed) {
      return;
    }
    isClosed = true;
    Housekeeping keeper = housekeeping;
    if (keeper != null) {
      keeper.stop().join();
    }
    // After housekeeping, which a scrub may wait for.
    Scrubber scrubbing = scrubber;
    if (scrubbing != null) {
      scrubbing.close();
    }
    if (threadOfStore.isAlive()) {
      thread.stop().join();
    }
    reader.close();
    try {
      lock.release();
      lockChannel.close();
    } catch (IOException e) {
      LOG.atWarn().addKeyValue("path", layout.lock()).setCause(e).log("lock not released");
    }
  }
}
