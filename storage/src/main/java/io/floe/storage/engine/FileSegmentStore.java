package io.floe.storage.engine;

import io.floe.model.SegmentId;
import io.floe.model.StoreIncarnation;
import io.floe.storage.DurabilityListener;
import io.floe.storage.Fence;
import io.floe.storage.FenceAnswer;
import io.floe.storage.FenceRequest;
import io.floe.storage.JournalFormat;
import io.floe.storage.OffsetRange;
import io.floe.storage.OpenSegment;
import io.floe.storage.RecoveredSegment;
import io.floe.storage.ReplicaStatus;
import io.floe.storage.ScrubResult;
import io.floe.storage.SegmentCopy;
import io.floe.storage.SegmentReads;
import io.floe.storage.SegmentSpec;
import io.floe.storage.SegmentStore;
import io.floe.storage.StoreException;
import io.floe.storage.StoreSettings;
import io.floe.storage.StoreStatistics;
import io.floe.storage.StoreTuning;
import io.floe.storage.files.BootMarker;
import io.floe.storage.files.DataFileOpener;
import io.floe.storage.files.FilePool;
import io.floe.storage.files.GroupedTasks;
import io.floe.storage.files.IdleSegments;
import io.floe.storage.files.IndexBudget;
import io.floe.storage.files.JournalAllocator;
import io.floe.storage.files.MaintenanceThread;
import io.floe.storage.files.NewSegmentTable;
import io.floe.storage.files.OpenFileBudget;
import io.floe.storage.files.ReserveWatch;
import io.floe.storage.files.SegmentCreator;
import io.floe.storage.files.SegmentPreparer;
import io.floe.storage.format.ChecksummedFile;
import io.floe.storage.format.SegmentDescriptor;
import io.floe.storage.format.SegmentFooter;
import io.floe.storage.format.StoreLayout;
import io.floe.storage.format.StoreMeta;
import io.floe.storage.io.FileNames;
import io.floe.storage.read.ChunkPool;
import io.floe.storage.read.SegmentReader;
import io.floe.storage.read.StoredSegment;
import io.floe.storage.read.TailCache;
import io.floe.storage.recovery.Checkpointer;
import io.floe.storage.recovery.FenceTable;
import io.floe.storage.recovery.Fencing;
import io.floe.storage.recovery.MarkTable;
import io.floe.storage.scrub.Scrubber;
import io.floe.storage.write.AppendPipeline;
import io.floe.storage.write.Disk;
import io.floe.storage.write.HeldSegments;
import io.floe.storage.write.RecoveredTail;
import io.floe.storage.write.SegmentTail;
import io.floe.storage.write.SpaceReserve;
import io.floe.storage.write.StoreThread;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The store of one data directory. It wires the components together and hands each call to one.
///
/// The [StoreThread] submits all I/O and commits appends. Two [MaintenanceThread]s do what may
/// block: the *files thread* what appends and write-back wait for, and the *maintenance thread* the
/// fences, seals and deletions, which wait for them. Writers copy into the tail cache, and readers
/// read, on their own threads.
///
/// Thread-safety: any thread.
final class FileSegmentStore implements SegmentStore {
  private static final Logger LOG = LoggerFactory.getLogger(FileSegmentStore.class);

  /// Seals in one task. Fences wait for the task that is running.
  private static final int GROUP_MAX = 16;

  private final StoreDirectory directory;
  private final StoreLayout layout;
  private final StoreThread thread;
  private final StoreIncarnation incarnation;

  /// The incarnation by which the cluster knows the store that this directory belongs to.
  private final StoreIncarnation owner;

  private final BootMarker bootMarker;
  private final ChunkPool chunks;
  private final HeldSegments held;
  private final MarkTable marks;
  private final FenceTable fences;
  private final MaintenanceThread maintenance;
  private final MaintenanceThread filesThread;
  private final AppendPipeline appends;
  private final NewSegmentTable newSegments;
  private final SegmentPreparer preparer;
  private final SpaceReserve reserve;
  private final SegmentTail.Context tailContext;
  private final SegmentReader reader;
  private final Fencing fencing;
  private final SegmentDeleter deleter;
  private final GroupedTasks<SegmentSealer.Request> seals;
  private final ReplicaInstaller installer;
  private final Scrubber scrubber;
  private final Map<SegmentId, byte[]> pendingSeals = new ConcurrentHashMap<>();

  private List<RecoveredSegment> recovered;
  private volatile boolean isClosed;

  /// What `store.meta` says. The files thread, once it runs.
  private StoreMeta meta;

  /// Assembles the store from its recovered state and starts it.
  FileSegmentStore(
      StoreDirectory directory,
      StoreSettings settings,
      StoreTuning tuning,
      StoreOpener.Recovered state)
      throws StoreException, IOException {
    this.directory = directory;
    layout = directory.layout;
    thread = directory.thread;
    incarnation = state.meta().incarnation();
    owner = state.meta().owner();
    bootMarker = state.bootMarker();
    chunks = state.chunks();
    held = state.held();
    marks = state.marks();
    fences = state.fences();
    recovered = state.unsealed();

    Disk disk = directory.disk;
    maintenance = new MaintenanceThread(thread);
    filesThread = new MaintenanceThread(thread);
    OpenFileBudget budget = new OpenFileBudget(settings.openFilesMax());
    FilePool pool = new FilePool(layout, settings, tuning.poolIdleNanos(), disk);
    disk.makeDirectory(layout.pool());
    pool.deleteLeftovers();
    newSegments = new NewSegmentTable(layout, disk);
    SegmentCreator creator = new SegmentCreator(layout, disk, pool, newSegments);
    DataFileOpener opener = new DataFileOpener(layout, disk, filesThread, creator, budget);
    reserve = new SpaceReserve(disk.io(), layout.directory(), layout.reserve());
    ReserveWatch reserveWatch =
        new ReserveWatch(reserve, settings, state.journal(), pool, thread, held.tails());
    reserveWatch.poll();
    appends =
        new AppendPipeline(
            thread, settings, tuning, state.journal(), held, state.backlog(), reserve, opener);
    JournalAllocator journal =
        new JournalAllocator(
            layout, settings, disk, state.journal(), appends, filesThread, held.unsealed());
    IdleSegments idle =
        new IdleSegments(layout, settings, tuning.idleNanos(), appends, disk, held.tails());
    preparer =
        new SegmentPreparer(
            thread,
            appends,
            filesThread,
            new SegmentPreparer.Parts(
                journal, bootMarker, creator, newSegments, idle, pool, budget),
            tuning,
            maintenance::served);
    tailContext =
        new SegmentTail.Context(appends, preparer::prepare, reserve, settings.indexIntervalBytes());
    reader =
        new SegmentReader(
            layout,
            held::stored,
            held::knownDigest,
            budget.readMax(),
            settings.indexIntervalBytes());
    fencing = new Fencing(held, fences, marks, thread, appends, layout, chunks, pool);
    TailCloser closer = new TailCloser(appends, newSegments);
    deleter =
        new SegmentDeleter(
            layout, disk, maintenance, closer, pool, held, marks, fences, newSegments);
    SegmentSealer sealer =
        new SegmentSealer(
            layout,
            disk,
            thread,
            closer,
            deleter,
            reader,
            held,
            marks,
            fences,
            this::pruneWhenIdle);
    installer =
        new ReplicaInstaller(
            directory,
            maintenance,
            creator,
            closer,
            deleter,
            held,
            marks,
            fences,
            this::pruneWhenIdle,
            chunks);
    seals = new GroupedTasks<>(maintenance, Math.min(GROUP_MAX, budget.createdMax()), sealer::seal);
    scrubber = new Scrubber(layout, disk, maintenance, held, marks);
    thread.adopt(appends, reserve, this::onFailure, this::onCleanEnd);
    meta = state.meta();
    useFormat(meta.isWriteAhead() ? JournalFormat.WRITE_AHEAD : tuning.format());
    Checkpointer checkpointer =
        new Checkpointer(layout, tuning, thread, state.backlog(), disk, held.unsealed());
    filesThread.start(
        "floe-store-files",
        List.of(
            opener,
            preparer,
            idle,
            new IndexBudget(held.tails()),
            newSegments,
            journal,
            reserveWatch,
            checkpointer));
    maintenance.start("floe-store-maintenance", List.of(pool));
    LOG.atInfo()
        .addKeyValue("path", layout.directory())
        .addKeyValue("io", disk.io().name())
        .addKeyValue("segments", held.count())
        .addKeyValue("unsealed", recovered.size())
        .log("store is open");
  }

  private void pruneWhenIdle() {
    maintenance.whenIdle(
        () -> {
          fences.prune();
          marks.prune();
        });
  }

  private void onCleanEnd() {
    reserve.free();
    try {
      bootMarker.end();
    } catch (IOException e) {
      LOG.atWarn()
          .addKeyValue("path", layout.boot())
          .setCause(e)
          .log("cannot delete the boot marker");
    }
  }

  private void onFailure() {
    try {
      bootMarker.fail();
    } catch (IOException e) {
      LOG.atError()
          .addKeyValue("path", layout.unsynced())
          .setCause(e)
          .log("cannot record that unsynced records may be lost");
    }
    StoreException cause = thread.failure();
    if (cause != null) {
      held.tails().forEach(tail -> tail.notifyFailed(cause));
    }
  }

  @Override
  public StoreIncarnation incarnation() {
    return incarnation;
  }

  @Override
  public String ioName() {
    return directory.disk.io().name();
  }

  @Override
  public List<RecoveredSegment> recovered() {
    return recovered;
  }

  @Override
  public CompletionStage<Void> raiseJournalFormat(JournalFormat format) {
    return format.compareTo(appends.format()) <= 0
        ? CompletableFuture.completedFuture(null)
        : filesThread.submit(() -> useFormat(format));
  }

  /// `store.meta` comes first, so that an earlier release refuses the whole store.
  private void useFormat(JournalFormat format) throws StoreException {
    if (format == JournalFormat.WRITE_AHEAD && !meta.isWriteAhead()) {
      // This much needs no write, which a full disk may refuse.
      useFormat(JournalFormat.SMALL_APPENDS);
      write(new StoreMeta(incarnation, true));
    }
    Disk.awaitValue(appends.raiseFormat(format));
  }

  /// Records the other directories of a store that uses the write-ahead format, as they are when
  /// the write's turn comes.
  CompletableFuture<Void> recordOthers(Supplier<List<StoreMeta.Directory>> others) {
    return filesThread.submit(
        () -> write(new StoreMeta(incarnation, true, incarnation, others.get())));
  }

  private void write(StoreMeta next) throws StoreException {
    if (!next.equals(meta)) {
      directory.disk.replace(layout.meta(), next.encode());
      directory.disk.syncDirectory(layout.directory());
      meta = next;
    }
  }

  /// Stops the store as a failed write does.
  void fail(String message, Exception cause) {
    thread.fail(
        new StoreException(
            StoreException.Category.FAILED, message + ": " + cause.getMessage(), cause));
  }

  boolean holdsSealed(SegmentId id) {
    StoredSegment segment = held.stored(id);
    return segment != null && segment.isSealed();
  }

  boolean hasUnsealed() {
    return !held.unsealed().isEmpty();
  }

  List<SegmentSpec> unsealed() {
    return held.unsealedSpecs();
  }

  /// Whether every deletion is finished, and no reader holds a deleted file. Blocks.
  boolean hasNoDataFiles() throws StoreException {
    return Disk.awaitValue(maintenance.compute(() -> held.count() == 0 && deleter.isFinished()));
  }

  @Override
  public void forgetRecovered() {
    recovered = List.of();
  }

  @Override
  public OpenSegment open(
      SegmentSpec spec, byte[] producerStateAtBase, DurabilityListener listener) {
    StoredSegment segment =
        StoredSegment.ofNewFile(spec.id(), layout.log(spec.id()), new TailCache(chunks));
    SegmentTail tail =
        SegmentTail.create(spec, producerStateAtBase, segment, listener, tailContext);
    if (!held.add(tail)) {
      throw new IllegalArgumentException("segment " + spec.id() + " is in the store already");
    }
    notifyIfFailed(tail);
    return tail;
  }

  private void notifyIfFailed(SegmentTail tail) {
    StoreException failure = thread.failure();
    if (failure != null) {
      tail.notifyFailed(failure);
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
    // After the tail is registered: a later fence finds it there, and an earlier one is found here.
    Fence fence = fences.of(segment);
    if (fence != null) {
      tail.fence(fence);
    }
    notifyIfFailed(tail);
    return tail;
  }

  private SegmentTail resume(RecoveredTail found, DurabilityListener listener)
      throws StoreException {
    RecoveredSegment segment = found.segment();
    SegmentId id = segment.spec().id();
    if (found.isLost()) {
      throw new StoreException(
          StoreException.Category.DAMAGED,
          "segment " + id + " lost its data file or its descriptor: it must be re-replicated");
    }
    OffsetRange inDoubt = marks.of(id).inDoubt();
    if (!inDoubt.isEmpty() && inDoubt.to() <= segment.endOffset()) {
      clearDoubt(id);
    }
    return SegmentTail.resume(
        found, inDoubt.isEmpty() ? 0 : inDoubt.to(), () -> clearDoubt(id), listener, tailContext);
  }

  private void clearDoubt(SegmentId id) {
    var _ =
        maintenance
            .submit(() -> marks.clearDoubt(id))
            .whenComplete(
                (done, failure) -> {
                  if (failure != null) {
                    // The mark stays, which at worst causes a needless repair.
                    LOG.atWarn()
                        .addKeyValue("segment", id)
                        .addKeyValue("cause", failure.toString())
                        .log("cannot clear the in-doubt mark");
                  }
                });
  }

  @Override
  public CompletionStage<List<FenceAnswer>> fence(Collection<FenceRequest> requests) {
    List<FenceRequest> all = List.copyOf(requests);
    Fencing.requireDistinct(all);

    fencing.stop(all);
    return maintenance.computeFirst(
        () -> {
          List<FenceAnswer> answers = fencing.fence(all, owner);
          maintenance.served(all.size());
          return answers;
        });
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
    return installer.begin(spec, tailContext.indexIntervalBytes());
  }

  @Override
  public CompletionStage<ScrubResult> verify(SegmentId segment, long bytesPerSecond) {
    return scrubber.verify(segment, bytesPerSecond);
  }

  @Override
  public CompletionStage<Void> seal(SegmentId segment, long endOffset, byte[] producerState) {
    byte[] state = producerState.clone();
    pendingSeals.putIfAbsent(segment, state);
    return seals
        .submit(segment, new SegmentSealer.Request(segment, endOffset, state))
        .whenComplete((_, _) -> pendingSeals.remove(segment, state));
  }

  @Override
  public byte @Nullable [] producerStateOfPendingSeal(SegmentId segment) {
    byte[] state = pendingSeals.get(segment);
    return state == null ? null : state.clone();
  }

  /// The tables are pruned after the queued tasks, so that the empty replicas of a failover share
  /// one write.
  @Override
  public CompletionStage<Void> delete(SegmentId segment) {
    return maintenance
        .compute(
            () -> {
              thread.throwIfFailed();
              installer.segmentDeleted(segment);
              deleter.delete(segment);
              return deleter.isInTables(segment);
            })
        .thenCompose(
            isInTables ->
                isInTables
                    ? maintenance.followUp(deleter::pruneTables)
                    : CompletableFuture.completedFuture(null));
  }

  @Override
  public CompletionStage<byte[]> producerState(SegmentId segment) {
    try {
      Path footer = layout.footer(segment);
      return CompletableFuture.completedFuture(
          SegmentFooter.decode(ChecksummedFile.readWithRetries(footer), footer).producerState());
    } catch (StoreException | IOException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  @Override
  public CompletionStage<byte[]> producerStateAtBase(SegmentId segment) {
    SegmentTail tail = held.tail(segment);
    RecoveredTail found = held.recovered(segment);
    if (tail != null) {
      byte[] state = tail.producerStateAtBase();
      return state == null
          ? readProducerStateAtBase(segment)
          : CompletableFuture.completedFuture(state.clone());
    }
    if (found != null) {
      return CompletableFuture.completedFuture(found.segment().producerStateAtBase().clone());
    }
    return CompletableFuture.failedFuture(
        new StoreException(
            StoreException.Category.IO,
            "segment " + segment + " is sealed, or not in the store " + layout.directory()));
  }

  private CompletionStage<byte[]> readProducerStateAtBase(SegmentId segment) {
    try {
      Path descriptor = layout.open(segment);
      byte[] bytes = newSegments.descriptor(segment);
      if (bytes == null) {
        bytes = FileNames.openWithRetry(() -> Files.readAllBytes(descriptor));
      }
      return CompletableFuture.completedFuture(
          SegmentDescriptor.decode(bytes, descriptor).producerState());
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

  @Override
  public @Nullable Long size(SegmentId id) {
    StoredSegment segment = held.stored(id);
    return segment == null ? null : sizeOf(segment);
  }

  private static long sizeOf(StoredSegment segment) {
    // The file of an unsealed segment may lack bytes, or be a larger one that was reused.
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
    return directory.disk.io().usableBytes(layout.directory());
  }

  @Override
  public @Nullable String shortage() {
    String ofReserve = reserve.shortage();
    StoreException ofWriteBack = appends.shortage();
    if (ofReserve != null) {
      return ofReserve;
    }
    return ofWriteBack != null ? ofWriteBack.getMessage() : preparer.shortage();
  }

  @Override
  public StoreStatistics statistics() {
    return appends.statistics();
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
    maintenance.stop().join();
    // After the maintenance thread, for which a scrub may be waiting.
    scrubber.close();
    // A failure is logged, and leaves the rest to the next recovery.
    appends.drain().exceptionally(_ -> null).join();
    filesThread.stop().join();
    directory.stopIo();
    reader.close();
    directory.unlock();
  }
}
