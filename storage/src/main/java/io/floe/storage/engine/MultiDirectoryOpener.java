package io.floe.storage.engine;

import io.floe.model.SegmentId;
import io.floe.model.StoreIncarnation;
import io.floe.storage.Fence;
import io.floe.storage.JournalFormat;
import io.floe.storage.ReplicaStatus;
import io.floe.storage.SegmentStore;
import io.floe.storage.StoreDirectories;
import io.floe.storage.StoreException;
import io.floe.storage.StoreSettings;
import io.floe.storage.StoreTuning;
import io.floe.storage.engine.MemberStore.Role;
import io.floe.storage.files.OpenFileBudget;
import io.floe.storage.format.StoreMeta;
import io.floe.storage.io.StorageIo;
import io.floe.storage.write.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Opens all directories of a store at the same time, and joins them in a [MultiDirectoryStore].
final class MultiDirectoryOpener {
  private static final Logger LOG = LoggerFactory.getLogger(MultiDirectoryOpener.class);

  private static final Executor THREADS =
      task -> Thread.ofPlatform().name("floe-store-directory").daemon().start(task);

  /// Opens the I/O of one directory.
  @FunctionalInterface
  interface IoFactory {
    StorageIo open(StoreSettings settings, StoreTuning tuning) throws StoreException;
  }

  private MultiDirectoryOpener() {}

  static SegmentStore open(StoreSettings settings, StoreDirectories directories, IoFactory io)
      throws StoreException {
    return open(settings, directories, new JournalPlace.Configured(directories.journals()), io);
  }

  /// @param directories null to open the recorded ones and move nothing
  static SegmentStore open(
      StoreSettings settings,
      @Nullable StoreDirectories directories,
      JournalPlace journals,
      IoFactory io)
      throws StoreException {
    DirectoryPlan plan =
        plan(
            settings.directory(), directories == null ? List.of() : directories.listed(), journals);
    if (plan.directories().size() == 1) {
      StoreTuning tuning = StoreTuning.of(settings);
      return StoreOpener.open(settings, tuning, () -> io.open(settings, tuning), journals);
    }
    List<FileSegmentStore> stores = openAll(OpenFileBudget.fit(settings), plan, journals, io);
    try {
      MultiDirectoryStore store = join(plan, stores);
      if (directories != null) {
        if (plan.meta() != null && plan.meta().isWriteAhead()) {
          record(store);
        }
        store.start(directories.moveBytesPerSecond());
      }
      return store;
    } catch (StoreException | RuntimeException e) {
      closeAll(stores);
      throw e;
    }
  }

  /// Checks every directory and every journal, before any of them is written to.
  static DirectoryPlan plan(Path first, List<Path> listed, JournalPlace journals)
      throws StoreException {
    try {
      DirectoryPlan plan = DirectoryPlan.of(first, listed);
      if (plan.meta() == null && journals instanceof JournalPlace.Configured configured) {
        JournalSearch.requireUnshared(configured.root(), null);
      }
      for (DirectoryPlan.Entry entry : plan.directories()) {
        StoreMeta meta = DirectoryPlan.read(entry.path());
        if (meta != null) {
          var _ = JournalSearch.find(entry.path(), meta, journals);
        }
      }
      return plan;
    } catch (IOException e) {
      throw new StoreException(
          StoreException.Category.IO, "a directory of the store cannot be read: " + e, e);
    }
  }

  /// If the first disk is full, the owner's next raise of the format tries again.
  private static void record(MultiDirectoryStore store) throws StoreException {
    try {
      Disk.awaitValue(store.raiseJournalFormat(JournalFormat.WRITE_AHEAD).toCompletableFuture());
    } catch (StoreException e) {
      LOG.atWarn()
          .addKeyValue("cause", e.requireNoSpace().getMessage())
          .log("no disk space to record the directories of floe.store.dirs; will retry");
    }
  }

  private static List<FileSegmentStore> openAll(
      StoreSettings settings, DirectoryPlan plan, JournalPlace journals, IoFactory io)
      throws StoreException {
    List<CompletableFuture<FileSegmentStore>> opening = new ArrayList<>();
    StoreIncarnation owner = plan.meta() == null ? null : plan.meta().incarnation();
    for (DirectoryPlan.Entry entry : plan.directories()) {
      if (owner == null && !opening.isEmpty()) {
        owner = Disk.awaitValue(opening.getFirst()).incarnation();
      }
      StoreSettings share = settings.share(entry.path(), plan.directories().size());
      opening.add(begin(share, opening.isEmpty() ? null : owner, journals, io));
    }
    try {
      Disk.awaitValue(CompletableFuture.allOf(opening.toArray(CompletableFuture<?>[]::new)));
      return opening.stream().map(CompletableFuture::join).toList();
    } catch (StoreException | RuntimeException e) {
      closeAll(
          opening.stream()
              .map(each -> each.exceptionally(_ -> null).join())
              .filter(Objects::nonNull)
              .toList());
      throw e;
    }
  }

  private static CompletableFuture<FileSegmentStore> begin(
      StoreSettings settings,
      @Nullable StoreIncarnation owner,
      JournalPlace journals,
      IoFactory io) {
    StoreTuning tuning = StoreTuning.of(settings);
    return CompletableFuture.supplyAsync(
        () -> {
          try {
            return StoreOpener.openPart(
                settings, tuning, () -> io.open(settings, tuning), owner, journals);
          } catch (StoreException e) {
            throw new CompletionException(e);
          }
        },
        THREADS);
  }

  private static MultiDirectoryStore join(DirectoryPlan plan, List<FileSegmentStore> stores)
      throws StoreException {
    List<MemberStore> members = new ArrayList<>();
    for (int i = 0; i < stores.size(); i++) {
      DirectoryPlan.Entry entry = plan.directories().get(i);
      if (!entry.isRecorded() && !stores.get(i).segments().isEmpty()) {
        throw new StoreException(
            StoreException.Category.WRONG_IDENTITY,
            entry.path()
                + " holds segments, but the data directory does not know of it: one of the two was"
                + " restored from an older copy");
      }
      members.add(
          new MemberStore(
              stores.get(i), entry.isListed(), entry.isRecorded() ? Role.ACTIVE : Role.PENDING));
    }
    dropDuplicates(stores);
    return new MultiDirectoryStore(members);
  }

  /// An interrupted move leaves a sealed segment twice. An empty or lost replica can return from a
  /// fence or journal record of a segment that was deleted, and was since copied to another disk.
  private static void dropDuplicates(List<FileSegmentStore> stores) throws StoreException {
    Map<SegmentId, FileSegmentStore> holders = new HashMap<>();
    for (FileSegmentStore store : stores) {
      for (SegmentId id : store.segments()) {
        FileSegmentStore earlier = holders.put(id, store);
        if (earlier != null) {
          boolean isEarlierKept = isKept(id, earlier, store);
          FileSegmentStore dropped = isEarlierKept ? store : earlier;
          holders.put(id, isEarlierKept ? earlier : store);
          LOG.atInfo()
              .addKeyValue("segment", id)
              .addKeyValue("path", dropped.directory())
              .log("deleting a second replica of the segment");
          Disk.awaitValue(dropped.delete(id).toCompletableFuture());
        }
      }
    }
  }

  /// Whether `one` keeps its replica, and not `other`.
  private static boolean isKept(SegmentId id, FileSegmentStore one, FileSegmentStore other)
      throws StoreException {
    ReplicaStatus unsealed = one.status(id);
    ReplicaStatus otherUnsealed = other.status(id);
    if (unsealed == null || otherUnsealed == null) {
      return unsealed == null;
    }
    if (isEmpty(unsealed) && isEmpty(otherUnsealed)) {
      return attempt(unsealed) >= attempt(otherUnsealed);
    }
    if (isEmpty(unsealed) || isEmpty(otherUnsealed)) {
      return isEmpty(otherUnsealed);
    }
    throw new StoreException(
        StoreException.Category.DAMAGED,
        "%s and %s both have unsealed records of segment %s: one was restored from an older copy"
            .formatted(one.directory(), other.directory(), id));
  }

  private static boolean isEmpty(ReplicaStatus status) {
    return status.durableEnd() == status.spec().baseOffset();
  }

  private static long attempt(ReplicaStatus status) {
    Fence fence = status.fence();
    return fence == null ? -1 : fence.attempt();
  }

  /// Closes stores at the same time, because each writes back what only its journal has.
  static void closeAll(List<FileSegmentStore> stores) {
    CompletableFuture.allOf(
            stores.stream()
                .map(store -> CompletableFuture.runAsync(store::close, THREADS))
                .toArray(CompletableFuture<?>[]::new))
        .join();
  }
}
