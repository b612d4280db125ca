package io.floe.storage.files;

import io.floe.model.SegmentId;
import io.floe.storage.JournalFormat;
import io.floe.storage.StoreException;
import io.floe.storage.StoreTuning;
import io.floe.storage.write.AppendPipeline;
import io.floe.storage.write.SegmentTail;
import io.floe.storage.write.StoreThread;
import io.floe.storage.write.TailLifecycle;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Makes segments ready for appends. A new one gets a durable descriptor, and an idle one its last
/// block.
///
/// Errors: a segment that finds no space is notified, and retried every [#RETRY_MILLIS].
///
/// Thread-safety: [#prepare] and [#shortage] any thread; the rest the files thread.
public final class SegmentPreparer implements MaintenanceThread.Duty {
  private static final Logger LOG = LoggerFactory.getLogger(SegmentPreparer.class);

  private static final long RETRY_MILLIS = 200;

  private static final int BATCH_MAX = 4096;

  /// The components that a preparation uses.
  public record Parts(
      JournalAllocator journal,
      BootMarker bootMarker,
      SegmentCreator creator,
      NewSegmentTable table,
      IdleSegments idle,
      FilePool pool,
      OpenFileBudget budget) {}

  private final StoreThread storeThread;
  private final AppendPipeline appends;
  private final MaintenanceThread thread;
  private final Parts parts;
  private final int burstSegments;
  private final IntConsumer onCreated;
  private final Queue<SegmentTail> toPrepare = new ConcurrentLinkedQueue<>();

  /// New segments that came during a pause of the table.
  private final Queue<SegmentTail> gathered = new ArrayDeque<>();

  private final Set<SegmentTail> withoutSpace = new LinkedHashSet<>();
  private long lastRetryNanos = System.nanoTime();
  private volatile @Nullable String shortage;

  /// @param onCreated told how many new segments a batch had
  public SegmentPreparer(
      StoreThread storeThread,
      AppendPipeline appends,
      MaintenanceThread thread,
      Parts parts,
      StoreTuning tuning,
      IntConsumer onCreated) {
    this.storeThread = storeThread;
    this.appends = appends;
    this.thread = thread;
    this.parts = parts;
    this.burstSegments = tuning.burstSegments();
    this.onCreated = onCreated;
  }

  /// [SegmentTail#notifySpace] answers.
  public void prepare(SegmentTail tail) {
    toPrepare.add(tail);
    thread.wakeUp();
  }

  /// Why segments wait for space, or null if none does.
  public @Nullable String shortage() {
    return shortage;
  }

  @Override
  public long intervalMillis() {
    if (!gathered.isEmpty()) {
      return Math.min(RETRY_MILLIS, 1 + parts.table.pauseNanos(System.nanoTime()) / 1_000_000);
    }
    return withoutSpace.isEmpty() ? MaintenanceThread.IDLE_MILLIS : RETRY_MILLIS;
  }

  @Override
  public void poll() throws StoreException, IOException {
    if (thread.isStopping() || storeThread.failure() != null) {
      return;
    }
    List<SegmentTail> fresh = new ArrayList<>();
    List<SegmentTail> cold = new ArrayList<>();
    if (isRetryDue()) {
      List.copyOf(withoutSpace).forEach(tail -> begin(tail, fresh, cold));
    }
    boolean isPaused = parts.table.pauseNanos(System.nanoTime()) > 0;
    SegmentTail next;
    while (!isPaused && fresh.size() < BATCH_MAX && (next = gathered.poll()) != null) {
      begin(next, fresh, cold);
    }
    while (fresh.size() < BATCH_MAX
        && cold.size() < IdleSegments.WAKES_MAX
        && (next = toPrepare.poll()) != null) {
      if (isPaused && next.lifecycle().state() == TailLifecycle.State.NEW) {
        gathered.add(next);
      } else {
        begin(next, fresh, cold);
      }
    }
    // Each file is open until its batch is read.
    int step = Math.min(IdleSegments.WAKES_MAX, parts.budget.createdMax());
    for (int from = 0; from < cold.size(); from += step) {
      wake(cold.subList(from, Math.min(cold.size(), from + step)));
    }
    if (!fresh.isEmpty()) {
      Map<SegmentTail, StoreException> shortages = create(fresh);
      for (SegmentTail tail : fresh) {
        end(tail, shortages.get(tail));
      }
      onCreated.accept(fresh.size() - shortages.size());
    }
    if (withoutSpace.isEmpty()) {
      shortage = null;
    }
  }

  /// Goes by the clock, so that a steady flow of work does not postpone the retries.
  private boolean isRetryDue() {
    long now = System.nanoTime();
    if (withoutSpace.isEmpty() || now - lastRetryNanos < RETRY_MILLIS * 1_000_000) {
      return false;
    }
    lastRetryNanos = now;
    return true;
  }

  private void begin(SegmentTail tail, List<SegmentTail> fresh, List<SegmentTail> cold) {
    switch (tail.lifecycle().beginPreparation()) {
      case NEW -> fresh.add(tail);
      case COLD -> cold.add(tail);
      case WARM, CLOSED -> withoutSpace.remove(tail);
    }
  }

  private void noteUnsyncedWrites(SegmentTail tail) throws StoreException {
    if (tail.spec().isSyncedLater()) {
      parts.bootMarker.begin();
    }
  }

  private void wake(List<SegmentTail> tails) throws StoreException, IOException {
    List<SegmentTail> noted = new ArrayList<>();
    for (SegmentTail tail : tails) {
      try {
        noteUnsyncedWrites(tail);
        noted.add(tail);
      } catch (StoreException e) {
        end(tail, e.requireNoSpace());
      }
    }
    Map<SegmentTail, StoreException> shortages = parts.idle.wake(noted);
    for (SegmentTail tail : noted) {
      end(tail, shortages.get(tail));
    }
  }

  /// Returns the segments that found no space.
  private Map<SegmentTail, StoreException> create(List<SegmentTail> tails)
      throws StoreException, IOException {
    Map<SegmentTail, StoreException> shortages = new HashMap<>();
    try {
      parts.journal.fitSegments();
      for (SegmentTail tail : tails) {
        noteUnsyncedWrites(tail);
      }
      if (tryTable(tails)) {
        return shortages;
      }
    } catch (StoreException e) {
      StoreException cause = e.requireNoSpace();
      tails.forEach(tail -> shortages.put(tail, cause));
      return shortages;
    }
    // Each descriptor is open until its batch is synced.
    int step = parts.budget.createdMax();
    for (int from = 0; from < tails.size(); from += step) {
      shortages.putAll(
          parts.creator.create(tails.subList(from, Math.min(tails.size(), from + step))));
    }
    return shortages;
  }

  /// A burst of segments gets one write, and each gets its files with its first flush.
  private boolean tryTable(List<SegmentTail> tails) throws StoreException {
    if (tails.size() < burstSegments || appends.format() != JournalFormat.WRITE_AHEAD) {
      return false;
    }
    Map<SegmentId, byte[]> descriptors = new HashMap<>();
    tails.forEach(tail -> descriptors.put(tail.spec().id(), parts.creator.descriptor(tail)));
    return parts.table.tryAdd(descriptors);
  }

  private void end(SegmentTail tail, @Nullable StoreException problem) throws StoreException {
    if (problem == null) {
      if (withoutSpace.remove(tail)) {
        LOG.atInfo().addKeyValue("segment", tail.spec().id()).log("disk space is available again");
      }
      tail.lifecycle().prepared();
      storeThread.execute(tail::notifySpace);
      return;
    }
    // Pooled files are deleted to make space. A segment that already waits is retried anyway.
    if (parts.pool.freeOldest() && !withoutSpace.contains(tail)) {
      tail.lifecycle().notPrepared(false);
      prepare(tail);
      return;
    }
    shortage = problem.getMessage();
    tail.lifecycle().notPrepared(true);
    if (withoutSpace.add(tail)) {
      LOG.atWarn()
          .addKeyValue("segment", tail.spec().id())
          .addKeyValue("cause", problem.getMessage())
          .log("no disk space; rejecting appends until space is available");
      storeThread.execute(tail::notifySpace);
    }
  }
}
