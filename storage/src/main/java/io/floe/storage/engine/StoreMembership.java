package io.floe.storage.engine;

import io.floe.storage.JournalFormat;
import io.floe.storage.StoreException;
import io.floe.storage.engine.MemberStore.Role;
import io.floe.storage.format.StoreMeta;
import io.floe.storage.write.Disk;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Adds directories to a store and removes them, in the first directory's `store.meta`.
///
/// A directory is recorded before it gets a segment, and stays recorded until its last one is gone.
/// So the store knows of every directory that may hold segments, and does not open without it.
///
/// The record needs a format that 0.2.0 refuses. Until the store may use it, all segments go to the
/// first directory.
///
/// Thread-safety: any thread.
final class StoreMembership {
  private static final Logger LOG = LoggerFactory.getLogger(StoreMembership.class);

  private final MemberStore first;
  private final SegmentLocations locations;
  private final AtomicBoolean hasWarned = new AtomicBoolean();
  private volatile boolean isInUse;

  StoreMembership(MemberStore first, SegmentLocations locations) {
    this.first = first;
    this.locations = locations;
  }

  CompletionStage<Void> raiseJournalFormat(JournalFormat format) {
    if (isInUse) {
      return CompletableFuture.completedFuture(null);
    }
    if (format == JournalFormat.WRITE_AHEAD) {
      return first
          .store
          .raiseJournalFormat(format)
          .thenCompose(_ -> first.store.recordOthers(this::others))
          .thenRun(this::use);
    }
    if (!hasWarned.getAndSet(true)) {
      LOG.warn(
          "floe.store.dirs takes effect at feature level 6; until 'floe cluster upgrade finalize',"
              + " all segments stay in {}",
          first.store.directory());
    }
    return first.store.raiseJournalFormat(format);
  }

  private List<StoreMeta.Directory> others() {
    return locations.members().stream()
        .filter(member -> !member.equals(first) && member.role != Role.REMOVED)
        .map(MemberStore::record)
        .toList();
  }

  private synchronized void use() {
    if (isInUse) {
      return;
    }
    isInUse = true;
    locations.useListed();
    for (MemberStore member : locations.members()) {
      if (!member.isListed) {
        LOG.atInfo()
            .addKeyValue("path", member.store.directory())
            .addKeyValue("segments", member.store.segments().size())
            .log("the directory is not in floe.store.dirs; moving its segments to the others");
      }
    }
  }

  /// Forgets and closes an emptied directory. The first one stays, because it has the record.
  /// Blocks.
  void emptied(MemberStore member) throws StoreException {
    if (member.equals(first)) {
      LOG.atInfo()
          .addKeyValue("path", member.store.directory())
          .log("the directory holds no segments; it stays part of the data directory");
      return;
    }
    member.role = Role.REMOVED;
    try {
      Disk.awaitValue(first.store.recordOthers(this::others));
    } catch (StoreException e) {
      member.role = Role.DRAINING;
      throw e;
    }
    member.store.close(true);
    LOG.atInfo()
        .addKeyValue("path", member.store.directory())
        .log("the directory is empty and no longer used; it can be removed");
  }
}
