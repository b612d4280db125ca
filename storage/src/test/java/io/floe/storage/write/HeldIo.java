package io.floe.storage.write;

import io.floe.storage.io.StorageFile;
import io.floe.storage.io.StorageIo;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/// Keeps chosen writes and syncs from the device, so that a test can stop a commit group half way.
final class HeldIo implements StorageIo {
  record Operation(boolean isSync, Path file, long position, Runnable submit) {
    boolean isSegmentWrite() {
      return !isSync && file.toString().endsWith(".log");
    }
  }

  private final StorageIo real;
  private final List<Operation> held = new ArrayList<>();
  private Predicate<Operation> isHeld = operation -> false;

  HeldIo(StorageIo real) {
    this.real = real;
  }

  /// Holds the matching operations, and submits those that were held and no longer match.
  synchronized void hold(Predicate<Operation> which) {
    isHeld = which;
    real.wake();
  }

  void release() {
    hold(operation -> false);
  }

  synchronized boolean holds(Predicate<Operation> which) {
    return held.stream().anyMatch(which);
  }

  synchronized void awaitHeld(Predicate<Operation> which) throws InterruptedException {
    while (!holds(which)) {
      wait();
    }
  }

  private synchronized void submit(Operation operation) {
    if (isHeld.test(operation)) {
      held.add(operation);
      notifyAll();
    } else {
      operation.submit.run();
    }
  }

  @Override
  public void write(StorageFile file, long position, MemorySegment source, long number) {
    submit(
        new Operation(
            false, file.path(), position, () -> real.write(file, position, source, number)));
  }

  @Override
  public void sync(StorageFile file, long number) {
    submit(new Operation(true, file.path(), 0, () -> real.sync(file, number)));
  }

  @Override
  public int reap(Completion completion, long waitNanos) {
    synchronized (this) {
      List<Operation> waiting = List.copyOf(held);
      held.clear();
      waiting.forEach(this::submit);
    }
    return real.reap(completion, waitNanos);
  }

  @Override
  public String name() {
    return real.name();
  }

  @Override
  public int depth() {
    return real.depth();
  }

  @Override
  public StorageFile open(Path path, Mode mode, boolean direct) throws IOException {
    return real.open(path, mode, direct);
  }

  @Override
  public void read(StorageFile file, long position, MemorySegment target, long number) {
    real.read(file, position, target, number);
  }

  @Override
  public void wake() {
    real.wake();
  }

  @Override
  public void rename(Path from, Path to) throws IOException {
    real.rename(from, to);
  }

  @Override
  public void delete(Path path) throws IOException {
    real.delete(path);
  }

  @Override
  public void syncDirectory(Path directory) throws IOException {
    real.syncDirectory(directory);
  }

  @Override
  public void close(StorageFile file) {
    real.close(file);
  }

  @Override
  public void close() {
    real.close();
  }
}
