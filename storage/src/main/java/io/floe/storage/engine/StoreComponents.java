package io.floe.storage.engine;

import io.floe.storage.JournalFormat;
import io.floe.storage.StoreException;
import io.floe.storage.StoreSettings;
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
import io.floe.storage.format.StoreLayout;
import io.floe.storage.read.ChunkPool;
import io.floe.storage.read.SegmentReader;
import io.floe.storage.recovery.Checkpointer;
import io.floe.storage.recovery.FenceTable;
import io.floe.storage.recovery.Fencing;
import io.floe.storage.recovery.MarkTable;
import io.floe.storage.scrub.Scrubber;
import io.floe.storage.write.AppendPipeline;
import io.floe.storage.write.Disk;
import io.floe.storage.write.HeldSegments;
import io.floe.storage.write.SegmentTail;
import io.floe.storage.write.SpaceReserve;
import io.floe.storage.write.StoreThread;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The components of a [FileSegmentStore]: how they are connected, and the order in which they
/// start and stop.
///
/// The [StoreThread] submits all I/O and commits appends. Two [MaintenanceThread]s do what may
/// block: the *files thread* what appends and write-back wait for, and the *maintenance thread* the
/// fences, seals and deletions, which wait for them. Writers copy into the tail cache, and readers
/// read, on their own threads.
///
/// Thread-safety: any thread.
final class StoreComponents {
  private static final Logger LOG = LoggerFactory.getLogger(StoreComponents.class);

  /// Seals in one task. Fences wait for the task that is running.
  private static final int GROUP_MAX = 16;

  final MaintenanceThread maintenance;
  final AppendPipeline appends;
  final TailOpener tailOpener;
  final ProducerStates producerStates;
  final SegmentReader reader;
  final FenceTable fences;
  final Fencing fencing;
  final SegmentDeleter deleter;
  final GroupedTasks<SegmentSealer.Request> seals;
  final ReplicaInstaller installer;
  final Scrubber scrubber;
  final StoreMetaFile metaFile;

  private final StoreDirectory directory;
  private final StoreLayout layout;
  private final StoreThread thread;
  private final MaintenanceThread filesThread;
  private final BootMarker bootMarker;
  private final HeldSegments held;
  private final MarkTable marks;
  private final SegmentPreparer preparer;
  private final SpaceReserve reserve;
  private final JournalVolume volume;
  private final @Nullable LinkWriter links;

  /// Assembles the components from the recovered state and starts them.
  StoreComponents(
      StoreDirectory directory,
      StoreSettings settings,
      StoreTuning tuning,
      StoreOpener.Recovered state)
      throws StoreException, IOException {
    this.directory = directory;
    volume = state.volume();
    layout = volume.layout();
    thread = directory.thread;
    bootMarker = state.bootMarker();
    held = state.held();
    marks = state.marks();
    fences = state.fences();

    ChunkPool chunks = state.chunks();
    Disk disk = directory.disk;
    maintenance = new MaintenanceThread(thread);
    filesThread = new MaintenanceThread(thread);
    OpenFileBudget budget = new OpenFileBudget(settings.openFilesMax());
    FilePool pool = new FilePool(layout, settings, tuning.poolIdleNanos(), disk);
    disk.makeDirectory(layout.pool());
    pool.deleteLeftovers();
    NewSegmentTable newSegments = new NewSegmentTable(layout, disk);
    SegmentCreator creator = new SegmentCreator(layout, disk, pool, newSegments);
    DataFileOpener opener = new DataFileOpener(layout, disk, filesThread, creator, budget);
    reserve = SpaceReserve.of(disk.io(), layout);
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
    SegmentTail.Context tailContext =
        new SegmentTail.Context(appends, preparer::prepare, reserve, settings.indexIntervalBytes());
    tailOpener = new TailOpener(directory, state, maintenance, tailContext);
    producerStates = new ProducerStates(layout, held, newSegments);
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
    thread.adopt(appends, reserve.ofJournal(), this::onFailure, this::onCleanEnd);
    metaFile = new StoreMetaFile(directory, volume.meta(), appends, filesThread);
    metaFile.useFormat(volume.meta().isWriteAhead() ? JournalFormat.WRITE_AHEAD : tuning.format());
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
    links = volume.isElsewhere() ? new LinkWriter(volume, thread, tuning.linkNanos()) : null;
    if (links != null) {
      links.start();
    }
  }

  boolean isProbeOverdue() {
    return links != null && links.isOverdue();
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
    reserve.ofJournal().free();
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

  /// Why a component waits for disk space, or null if none does.
  @Nullable String shortage() {
    String ofReserve = reserve.shortage();
    StoreException ofWriteBack = appends.shortage();
    if (ofReserve != null) {
      return ofReserve;
    }
    return ofWriteBack != null ? ofWriteBack.getMessage() : preparer.shortage();
  }

  /// Blocks until the threads have ended, and unlocks the directory.
  ///
  /// @param isRemoved see [FileSegmentStore#close(boolean)]
  void stop(boolean isRemoved) {
    maintenance.stop().join();
    // After the maintenance thread, for which a scrub may be waiting.
    scrubber.close();
    // A failure is logged, and leaves the rest to the next recovery.
    appends.drain().exceptionally(_ -> null).join();
    filesThread.stop().join();
    if (links != null) {
      links.stop();
      if (isRemoved) {
        takeJournalBack();
      }
    }
    directory.stopIo();
    reader.close();
    volume.unlock();
    directory.unlock();
  }

  /// Without segments, nothing writes to the journal any more.
  private void takeJournalBack() {
    try {
      volume.settleIn(layout.directory());
    } catch (StoreException | IOException e) {
      LOG.atWarn()
          .addKeyValue("path", layout.journalDirectory())
          .addKeyValue("cause", e.getMessage())
          .log("cannot remove the journal of the emptied directory; delete both together");
    }
  }
}
