package io.floe.testsupport.disk;

import io.floe.storage.io.StorageFile;
import io.floe.storage.io.StorageIo;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.file.Path;

/// Forwards every call to another [StorageIo]. Subclasses override the calls that they change.
///
/// The three-argument `reap` keeps its default, so that it goes through a subclass's two-argument
/// `reap`.
///
/// Thread-safety: that of the delegate.
public class ForwardingIo implements StorageIo {
  private final StorageIo io;

  protected ForwardingIo(StorageIo io) {
    this.io = io;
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
  public StorageFile open(Path path, Mode mode, boolean direct) throws IOException {
    return io.open(path, mode, direct);
  }

  @Override
  public void close(StorageFile file) {
    io.close(file);
  }

  @Override
  public void write(StorageFile file, long position, MemorySegment source, long operation) {
    io.write(file, position, source, operation);
  }

  @Override
  public void read(StorageFile file, long position, MemorySegment target, long operation) {
    io.read(file, position, target, operation);
  }

  @Override
  public void sync(StorageFile file, long operation) {
    io.sync(file, operation);
  }

  @Override
  public int reap(Completion completion, long waitNanos) {
    return io.reap(completion, waitNanos);
  }

  @Override
  public String bootId() {
    return io.bootId();
  }

  @Override
  public String mountId(Path directory) {
    return io.mountId(directory);
  }

  @Override
  public boolean overwritesInPlace(Path directory) {
    return io.overwritesInPlace(directory);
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
