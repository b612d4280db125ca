package io.floe.bench.disk;

import io.floe.model.FileTrees;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// A new directory of our own below one that the user named; everything in it goes when it is
/// closed, also when the JVM is told to stop.
///
/// Thread-safety: none.
public final class ScratchDirectory implements AutoCloseable {
  private final Path path;
  private final Thread hook;

  private ScratchDirectory(Path path) {
    this.path = path;
    this.hook = new Thread(() -> delete(path), "scratch-cleaner");
  }

  public static ScratchDirectory create(Path parent) throws IOException {
    Files.createDirectories(parent);
    ScratchDirectory scratch =
        new ScratchDirectory(Files.createTempDirectory(parent.toRealPath(), "floe-bench-"));
    Runtime.getRuntime().addShutdownHook(scratch.hook);
    return scratch;
  }

  public Path path() {
    return path;
  }

  /// A new directory inside.
  public Path directory(String name) throws IOException {
    return Files.createDirectories(path.resolve(name));
  }

  @Override
  public void close() {
    delete(path);
    try {
      Runtime.getRuntime().removeShutdownHook(hook);
    } catch (IllegalStateException e) {
      // The JVM is stopping: the hook runs by itself.
    }
  }

  /// Deletes a tree, whatever of it is still there.
  public static void delete(Path tree) {
    try {
      FileTrees.delete(tree);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
