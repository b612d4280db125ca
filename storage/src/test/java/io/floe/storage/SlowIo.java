package io.floe.storage;

import io.floe.storage.io.StorageFile;
import io.floe.storage.io.channel.FileChannelIo;
import io.floe.testsupport.Waits;
import io.floe.testsupport.disk.ForwardingIo;
import java.lang.foreign.MemorySegment;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/// Lets the writes and syncs of some files wait for as long as a test wants, and nothing else.
///
/// Thread-safety: as every I/O; [#hold] and [#awaitHeld] any thread.
public final class SlowIo extends ForwardingIo {
  private final String suffix;
  private final Queue<Runnable> held = new ConcurrentLinkedQueue<>();
  private volatile boolean isHolding;

  /// @param suffix of the names of those files
  public SlowIo(String suffix) {
    super(FileChannelIo.create(32));
    this.suffix = suffix;
  }

  public void hold(boolean isOn) {
    isHolding = isOn;
    wake();
  }

  /// Waits until something waits.
  public void awaitHeld() {
    Waits.await().alias("an operation is held").until(() -> !held.isEmpty());
  }

  private void pass(StorageFile file, Runnable operation) {
    if (isHolding && file.path().toString().endsWith(suffix)) {
      held.add(operation);
    } else {
      operation.run();
    }
  }

  @Override
  public void write(StorageFile file, long position, MemorySegment source, long operation) {
    pass(file, () -> super.write(file, position, source, operation));
  }

  @Override
  public void sync(StorageFile file, long operation) {
    pass(file, () -> super.sync(file, operation));
  }

  @Override
  public int reap(Completion completion, long waitNanos) {
    Runnable next;
    while (!isHolding && (next = held.poll()) != null) {
      next.run();
    }
    return super.reap(completion, Math.min(waitNanos, 1_000_000));
  }
}
