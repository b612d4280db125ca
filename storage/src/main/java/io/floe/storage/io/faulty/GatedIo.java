package io.floe.storage.io.faulty;

import io.floe.storage.io.StorageFile;
import io.floe.storage.io.StorageIo;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;

/// A [StorageIo] that submits a sync only when a [SyncGate] lets it pass.
///
/// Thread-safety and ownership: as [StorageIo]; closes the one behind it.
final class GatedIo implements StorageIo {
  private final StorageIo io;
  private final SyncGate gate;
  private final Deque<HeldSync> held = new ArrayDeque<>();

  private record HeldSync(StorageFile file, long operation, long ticket) {}

  GatedIo(StorageIo io, SyncGate gate) {
    this.io = io;
    this.gate = gate;
  }

  @Override
  public void write(StorageFile file, long position, MemorySegment source, long operation) {
    gate.onWrite(source);
    io.write(file, position, source, operation);
  }

  @Override
  public void sync(StorageFile file, long operation) {
    Long ticket = gate.tryHold(file.path(), io::wake);
    if (ticket == null) {
      io.sync(file, operation);
    } else {
      held.add(new HeldSync(file, operation, ticket));
    }
  }

  @Override
  public int reap(Completion completion, long waitNanos) {
    while (!held.isEmpty() && gate.isReleased(held.getFirst().ticket())) {
      HeldSync sync = held.removeFirst();
      io.sync(sync.file(), sync.operation());
    }
    return io.reap(completion, waitNanos);
  }

  @Override
  public String name() {
    return io.name();
  }

  @Override
  public int depth() {
    return io.depth();
  }

  @Override
  public String bootId() {
    return io.bootId();
  }

  @Override
  public StorageFile open(Path path, Mode mode, boolean direct) throws IOException {
    return io.open(path, mode, direct);
  }

  @Override
  public void close(StorageFile file) {
    io.close(file);
  }

  @Override
  public void read(StorageFile file, long position, MemorySegment target, long operation) {
    io.read(file, position, target, operation);
  }

  @Override
  public boolean allocate(StorageFile file, long from, long to) throws IOException {
    return io.allocate(file, from, to);
  }

  @Override
  public long usableBytes(Path directory) throws IOException {
    return io.usableBytes(directory);
  }

  @Override
  public void wake() {
    io.wake();
  }

  @Override
  public void rename(Path from, Path to) throws IOException {
    io.rename(from, to);
  }

  @Override
  public void delete(Path path) throws IOException {
    io.delete(path);
  }

  @Override
  public void syncDirectory(Path directory) throws IOException {
    io.syncDirectory(directory);
  }

  @Override
  public void close() {
    io.close();
  }
}
