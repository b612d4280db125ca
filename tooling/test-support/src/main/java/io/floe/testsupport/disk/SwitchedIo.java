package io.floe.testsupport.disk;

import io.floe.storage.io.Errno;
import io.floe.storage.io.StorageFile;
import io.floe.storage.io.StorageIo;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// A [StorageIo] whose disk is slow, broken or full while [DiskFaults] says so. Unlike [FaultyIo]
/// it keeps no book of what a loss of power would take, and leaves nothing behind when its process
/// is killed: it is for real processes.
///
/// Thread-safety and ownership: as [StorageIo]; closes the real one.
final class SwitchedIo extends ForwardingIo {
  private final DiskFaults faults;
  private final Set<Long> syncs = new HashSet<>();

  /// What has ended and was not handed over yet.
  private final List<Ended> ended = new ArrayList<>();

  private volatile boolean isWoken;

  private record Ended(long operation, int result, long dueNanos) {}

  SwitchedIo(StorageIo real, DiskFaults faults) {
    super(real);
    this.faults = faults;
  }

  @Override
  public long usableBytes(Path directory) throws IOException {
    return faults.isFull() ? 0 : super.usableBytes(directory);
  }

  @Override
  public boolean allocate(StorageFile file, long from, long to) throws IOException {
    if (faults.isFull()) {
      faults.countRefused();
      throw new FileSystemException(file.path().toString(), null, Errno.describe(-Errno.ENOSPC));
    }
    return super.allocate(file, from, to);
  }

  @Override
  public void write(StorageFile file, long position, MemorySegment source, long operation) {
    if (faults.isFull()) {
      faults.countRefused();
      end(operation, -Errno.ENOSPC, 0);
    } else {
      super.write(file, position, source, operation);
    }
  }

  @Override
  public void sync(StorageFile file, long operation) {
    if (faults.isSyncFailing()) {
      faults.countFailed();
      end(operation, -Errno.EIO, 0);
    } else {
      syncs.add(operation);
      super.sync(file, operation);
    }
  }

  private void end(long operation, int result, long delayNanos) {
    ended.add(new Ended(operation, result, System.nanoTime() + delayNanos));
  }

  private void endedInReal(long operation, int result) {
    long delayNanos = syncs.remove(operation) ? faults.syncDelayNanos() : 0;
    if (delayNanos > 0) {
      faults.countDelayed();
    }
    end(operation, result, delayNanos);
  }

  @Override
  public int reap(Completion completion, long waitNanos) {
    long startNanos = System.nanoTime();
    long pauseNanos = 0;
    while (true) {
      super.reap(this::endedInReal, pauseNanos);
      int handedOver = handOver(completion);
      long remainingNanos = waitNanos - (System.nanoTime() - startNanos);
      if (handedOver > 0 || waitNanos <= 0) {
        return handedOver;
      }
      if (isWoken || remainingNanos <= 0) {
        isWoken = false;
        return 0;
      }
      pauseNanos = Math.min(remainingNanos, nanosToNextDue());
    }
  }

  private long nanosToNextDue() {
    long now = System.nanoTime();
    long least = Long.MAX_VALUE;
    for (Ended one : ended) {
      least = Math.min(least, Math.max(1, one.dueNanos - now));
    }
    return least;
  }

  private int handOver(Completion completion) {
    long now = System.nanoTime();
    List<Ended> due = ended.stream().filter(one -> one.dueNanos - now <= 0).toList();
    // Before the calls: they may submit, and that may end at once.
    ended.removeAll(due);
    due.forEach(one -> completion.onComplete(one.operation, one.result));
    return due.size();
  }

  @Override
  public void wake() {
    isWoken = true;
    super.wake();
  }
}
