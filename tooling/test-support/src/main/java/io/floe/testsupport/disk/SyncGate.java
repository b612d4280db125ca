package io.floe.testsupport.disk;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Holds the file syncs of a [SimulatedDisk] until a test releases them.
///
/// A held sync has not reached the disk, so a power loss drops the writes that it would cover.
/// Reads, writes and directory syncs always pass.
///
/// Thread-safety: any thread.
public final class SyncGate {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  /// For each held sync, what wakes the thread that submitted it.
  private final List<Runnable> wakeUps = new ArrayList<>();

  private Predicate<Path> isHeld = file -> false;
  private volatile @Nullable String marker;

  /// How often the gate was released.
  private long releases;

  SyncGate() {}

  /// Holds every sync from now on.
  public void hold() {
    hold(file -> true);
  }

  /// Holds the syncs of the matching files from now on.
  public synchronized void hold(Predicate<Path> files) {
    isHeld = files;
  }

  /// Holds every sync that follows a write containing `marker`. Work that must precede that write,
  /// such as growing a file, is not delayed.
  ///
  /// @param marker ASCII; put it into the data twice, because a block boundary can split one
  public void holdAfterWriteOf(String marker) {
    this.marker = marker;
  }

  /// Waits until at least one sync is held.
  public synchronized void awaitHeld() throws InterruptedException, TimeoutException {
    long deadlineNanos = System.nanoTime() + TIMEOUT.toNanos();
    while (wakeUps.isEmpty()) {
      long leftNanos = deadlineNanos - System.nanoTime();
      if (leftNanos <= 0) {
        throw new TimeoutException("no sync reached the gate within " + TIMEOUT);
      }
      TimeUnit.NANOSECONDS.timedWait(this, leftNanos);
    }
  }

  /// Lets the held syncs and all later ones pass.
  public synchronized void release() {
    marker = null;
    isHeld = file -> false;
    releases++;
    // Under the lock: an I/O cannot finish its sync and close before it has been woken.
    wakeUps.forEach(Runnable::run);
    wakeUps.clear();
  }

  void onWrite(MemorySegment source) {
    String wanted = marker;
    if (wanted == null) {
      return;
    }
    String bytes = new String(source.toArray(ValueLayout.JAVA_BYTE), StandardCharsets.ISO_8859_1);
    synchronized (this) {
      if (marker != null && bytes.contains(wanted)) {
        marker = null;
        hold();
      }
    }
  }

  /// Returns null if a sync of the file may pass now, otherwise a ticket for [#isReleased].
  synchronized @Nullable Long tryHold(Path file, Runnable wakeUp) {
    if (!isHeld.test(file)) {
      return null;
    }
    wakeUps.add(wakeUp);
    notifyAll();
    return releases;
  }

  synchronized boolean isReleased(long ticket) {
    return releases > ticket;
  }
}
