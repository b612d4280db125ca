package io.floe.storage.write;

import io.floe.storage.StoreException;
import io.floe.storage.io.StorageFile;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The running flushes, at most one for each segment. It gets their files opened, keeps recently
/// used files open, and repeats a flush until the disk has space for it.
///
/// Thread-safety: [#shortage] any thread; the rest the store thread.
final class Flushes {
  private static final Logger LOG = LoggerFactory.getLogger(Flushes.class);

  private static final long RETRY_NANOS = 100_000_000;

  /// The first attempts may fail while the file system frees the [SpaceReserve].
  private static final int ATTEMPTS_BEFORE_SHORTAGE = 5;

  /// Blocks are allocated ahead for this part of a file's size, within these limits.
  private static final int AHEAD_SHARE = 4;

  private static final long AHEAD_BYTES_MIN = 256 << 10;
  private static final long AHEAD_BYTES_MAX = 8 << 20;

  private final FlushTransfers transfers;
  private final BooleanSupplier isCongested;
  private final DataFiles files;
  private final int openFilesMax;
  private final SpaceReserve reserve;
  private final StoreThread thread;
  private final Runnable onShortageChanged;
  private final Map<SegmentTail, Flush> running = new HashMap<>();

  /// The open files without a flush, least recently used first.
  private final SequencedMap<SegmentTail, StorageFile> idleFiles = new LinkedHashMap<>();

  private final List<Flush> toRetry = new ArrayList<>();

  /// Those that have lacked space for a while.
  private final Set<Flush> starved = new HashSet<>();

  private long retryNanos;
  private volatile @Nullable StoreException shortage;

  Flushes(
      FlushTransfers transfers,
      BooleanSupplier isCongested,
      DataFiles files,
      int openFilesMax,
      SpaceReserve reserve,
      StoreThread thread,
      Runnable onShortageChanged) {
    this.transfers = transfers;
    this.isCongested = isCongested;
    this.files = files;
    this.openFilesMax = openFilesMax;
    this.reserve = reserve;
    this.thread = thread;
    this.onShortageChanged = onShortageChanged;
  }

  /// Why flushes make no progress, or null if they do.
  @Nullable StoreException shortage() {
    return shortage;
  }

  Collection<Flush> running() {
    return running.values();
  }

  boolean isRunning(SegmentTail tail) {
    return running.containsKey(tail);
  }

  /// Whether the limit of open files allows another flush.
  boolean hasRoom() {
    return running.size() < openFilesMax;
  }

  void start(Flush flush) {
    running.put(flush.tail, flush);
    flush.file = idleFiles.remove(flush.tail);
    if (running.size() + idleFiles.size() > openFilesMax && !idleFiles.isEmpty()) {
      files.close(idleFiles.pollFirstEntry().getValue());
    }
    long aheadBytes = Math.min(flush.to / AHEAD_SHARE, AHEAD_BYTES_MAX);
    if (flush.isSyncedBypass()
        && isCongested.getAsBoolean()
        && aheadBytes >= AHEAD_BYTES_MIN
        && flush.to > flush.tail.committer.allocatedPosition) {
      allocateFirst(flush, flush.to + aheadBytes);
    } else {
      attempt(flush);
    }
  }

  /// With its blocks allocated, a sync writes half as much of the file system's own data. The flush
  /// waits for that, so that no allocation can follow the truncation of a sealed file.
  private void allocateFirst(Flush flush, long to) {
    flush.tail.committer.allocatedPosition = to;
    var _ =
        files
            .allocate(flush.tail, flush.from, to)
            .whenComplete((_, _) -> thread.execute(() -> attempt(flush)));
  }

  private void attempt(Flush flush) {
    flush.shortage = null;
    flush.attempts++;
    if (flush.file != null) {
      transfers.add(flush);
      return;
    }
    var _ =
        files
            .open(flush.tail)
            .whenComplete((file, failure) -> thread.execute(() -> opened(flush, file, failure)));
  }

  private void opened(Flush flush, @Nullable StorageFile file, @Nullable Throwable failure) {
    if (failure == null) {
      flush.file = file;
      transfers.add(flush);
    } else if (failure instanceof StoreException known
        && known.category() == StoreException.Category.NO_SPACE) {
      retryLater(flush, known);
    } else {
      thread.fail(
          new StoreException(
              StoreException.Category.FAILED,
              "write-back failed: " + failure.getMessage(),
              failure));
    }
  }

  private void retryLater(Flush flush, StoreException cause) {
    if (toRetry.isEmpty()) {
      retryNanos = System.nanoTime() + RETRY_NANOS;
    }
    toRetry.add(flush);
    if (flush.attempts >= ATTEMPTS_BEFORE_SHORTAGE) {
      starved.add(flush);
      if (shortage == null) {
        shortage = cause;
        LOG.atWarn()
            .addKeyValue("cause", cause.getMessage())
            .log("cannot write segment files; their records stay in the journal");
        onShortageChanged.run();
      }
    }
  }

  /// Submits what the disk can take.
  ///
  /// @param isHurried whether write-back need not be gentle with commits
  void submit(boolean isHurried) {
    if (nanosUntilRetry(1) == 0) {
      List<Flush> due = List.copyOf(toRetry);
      toRetry.clear();
      due.forEach(this::attempt);
    }
    transfers.submit(isHurried);
  }

  long nanosUntilRetry(long maxNanos) {
    return toRetry.isEmpty() ? maxNanos : Math.clamp(retryNanos - System.nanoTime(), 0, maxNanos);
  }

  /// The next flush that has succeeded, or null.
  @Nullable Flush pollDone() {
    Flush flush;
    while ((flush = transfers.pollEnded()) != null) {
      if (flush.shortage == null) {
        remove(flush);
        return flush;
      }
      reserve.makeRoom();
      retryLater(flush, flush.shortage);
    }
    return null;
  }

  /// Gives up the segment's flush if it waits for a retry. Returns that flush, or null.
  @Nullable Flush abandon(SegmentTail tail) {
    Flush flush = running.get(tail);
    if (flush == null || !toRetry.remove(flush)) {
      return null;
    }
    remove(flush);
    return flush;
  }

  private void remove(Flush flush) {
    running.remove(flush.tail);
    if (flush.file != null) {
      idleFiles.put(flush.tail, flush.file);
    }
    if (!starved.isEmpty() && starved.remove(flush) && starved.isEmpty()) {
      shortage = null;
      LOG.atInfo().log("segment files can be written again");
      onShortageChanged.run();
    }
  }

  /// Closes a segment's file unless a flush uses it.
  void closeFile(SegmentTail tail) {
    StorageFile file = idleFiles.remove(tail);
    if (file != null) {
      files.close(file);
    }
  }
}
