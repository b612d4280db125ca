package io.floe.consensus.schedule;

import io.floe.model.batch.KeyHash;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Delivers the due records of one schedule partition, a transaction at a time. The transaction
/// also stores the [Progress], so a record is copied once whichever leader fails when.
///
/// It is sequential, and every effect is a call of its [ScheduleHost].
///
/// Thread-safety: none. Errors: [ScheduleHost.Failure]. The next round then loads the progress
/// again.
public final class Rounds {
  /// The memory of one entry of the capacity: there are up to two windows.
  public static final int BYTES_PER_ENTRY = 2 * Window.ENTRY_BYTES;

  /// The limits of one transaction.
  ///
  /// @param idleMillis how often progress without copies is stored, if producers have written
  public record Limits(int records, long bytes, long idleMillis) {
    public static final Limits DEFAULT = new Limits(10_000, 4 << 20, 10_000);
  }

  private final ScheduleHost host;
  private final ScheduleLog log;
  private final Limits limits;

  private Progress progress = new Progress(0, List.of());
  private boolean isLoaded;
  private Window window;

  /// Scanned between rounds, to take over before the window reaches its horizon.
  private @Nullable Window second;

  private long cut;
  private long storedFloor;
  private long storedMillis;
  private long storedProducedEnd;

  /// When the window became the present one.
  private long windowMillis;

  private long delivered;

  /// Makes the rounds of a new leader.
  ///
  /// @param keys null unless records replace each other by their keys
  /// @param defaultDelayMillis of a record that names no time
  public Rounds(ScheduleHost host, @Nullable KeyHash keys, long defaultDelayMillis, Limits limits) {
    this.host = host;
    this.limits = limits;
    log = new ScheduleLog(host, keys, defaultDelayMillis);
    window = log.newWindow(0);
  }

  /// Runs one round, and says whether more is due already.
  public boolean run() {
    if (!isLoaded) {
      load();
    }
    isLoaded = false;
    // Before the cut, so that a cancellation which was committed by this time is below it.
    long nowMillis = host.nowMillis();
    if (second != null && second.next >= cut) {
      window = second;
      second = null;
      windowMillis = nowMillis;
      window.retainUnfinished(progress, host.capacity());
    }
    cut = newCut();
    if (host.logStartOffset() > progress.floor()) {
      adopt(progress.from(host.logStartOffset()));
    }
    window.fit(host.capacity());
    while (window.next < cut) {
      log.scan(window, cut, progress);
    }
    Position now = new Position(nowMillis + 1, 0);
    List<Window.Entry> due = window.take(now, limits.records(), limits.bytes());
    Progress next = progress.with(new Progress.Step(cut, now.min(window.first())), window.floor());
    if (!due.isEmpty()
        || (hasUnstored(next) && Math.abs(nowMillis - storedMillis) >= limits.idleMillis())) {
      host.commit(
          next, due.stream().mapToLong(Window.Entry::sizeBytes).sum(), () -> log.copies(due));
      storedFloor = next.floor();
      storedMillis = nowMillis;
      storedProducedEnd = log.producedEnd();
      delivered += due.size();
    }
    window.removeTaken();
    progress = next;
    isLoaded = true;
    if (second == null && nowMillis >= secondMillis()) {
      second = log.newWindow(progress.floor());
    }
    return now.follows(window.first());
  }

  private void load() {
    // A deposed leader would otherwise keep fencing its successor.
    host.confirmLeadership();
    host.fence();
    Progress stored = log.lastProgress(newCut());
    storedFloor = Math.max(storedFloor, stored.floor());
    storedMillis = host.nowMillis();
    storedProducedEnd = 0;
    if (windowMillis == 0) {
      windowMillis = storedMillis;
    }
    adopt(stored);
  }

  /// An end of the log that has everything committed so far, and no open transaction below it. A
  /// transaction can be committed before its marker is written, so the stable offset is not enough.
  private long newCut() {
    host.confirmLeadership();
    long end = host.highWatermark();
    long stable = host.awaitStable(end);
    while (stable < end) {
      stable = host.awaitStable(end);
    }
    return end;
  }

  /// The window stays, since a scan can take long.
  private void adopt(Progress committed) {
    progress = committed;
    second = null;
    window.retainUnfinished(committed, host.capacity());
    window.next = Math.max(window.next, committed.floor());
  }

  /// The progress's own records do not count, or an idle partition would write for ever.
  private boolean hasUnstored(Progress next) {
    return log.producedEnd() > storedProducedEnd
        || (next.floor() > storedFloor && storedFloor < log.producedEnd());
  }

  /// When a second window is due: halfway to the horizon, in records and in time.
  private long secondMillis() {
    if (window.isComplete() || window.size() > host.capacity() * 3L / 8) {
      return Long.MAX_VALUE;
    }
    long horizonMillis = window.horizon().dueMillis();
    return Math.min(horizonMillis, windowMillis + Math.ceilDiv(horizonMillis - windowMillis, 2));
  }

  /// Continues the scan of the second window with one read, and says whether more of it remains.
  public boolean scanAhead() {
    if (second != null && second.next < cut) {
      log.scan(second, cut, progress);
    }
    return second != null && second.next < cut;
  }

  /// When the next round is needed, unless the log grows beyond [#cut] before that.
  public long nextMillis() {
    if (!isLoaded || second != null) {
      return 0;
    }
    long storeMillis = hasUnstored(progress) ? storedMillis + limits.idleMillis() : Long.MAX_VALUE;
    return Math.min(Math.min(window.first().dueMillis(), secondMillis()), storeMillis);
  }

  /// The end of the log as of the last round.
  public long cut() {
    return cut;
  }

  /// The offset below which every record is finished.
  public long floor() {
    return progress.floor();
  }

  /// The offset up to which the present scan has come.
  public long scannedEnd() {
    return second == null ? window.next : second.next;
  }

  /// The first offset that retention must keep; 0 until the progress is loaded.
  public long heldFrom() {
    return storedFloor;
  }

  /// The pending records in memory.
  public int pending() {
    return window.size();
  }

  /// Whether no pending record is beyond the horizon.
  public boolean hasAllPending() {
    return window.isComplete();
  }

  public List<Position> earliest(int count) {
    return window.earliest(count);
  }

  /// The time of the earliest record that may be pending; `Long.MAX_VALUE` without one.
  public long firstDueMillis() {
    return earliest(1).stream().findFirst().orElse(window.horizon()).dueMillis();
  }

  public long delivered() {
    return delivered;
  }
}
