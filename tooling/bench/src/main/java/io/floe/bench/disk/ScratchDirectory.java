package io.floe.bench.disk;

import io.floe.model.FileTrees;
import io.floe.multijvm.net.LoopVolume;
import io.floe.storage.io.FileSystemKind;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/// A new directory of our own below one that the user named; everything in it goes when it is
/// closed, also when the JVM is told to stop.
///
/// Thread-safety: none.
public final class ScratchDirectory implements AutoCloseable {
  private static final long VOLUME_BYTES_MAX = 64L << 30;

  private final Path path;
  private final Optional<String> note;
  private final Runnable removal;

  private ScratchDirectory(Path path, Optional<String> note, Runnable removal) {
    this.path = path;
    this.note = note;
    this.removal = removal;
  }

  /// On the file system of `parent`, whichever that is.
  public static ScratchDirectory create(Path parent) throws IOException {
    return plain(parent, "--dir chose it");
  }

  /// On a loop volume in `parent`, if Floe does not support the file system of `parent` and this
  /// process may make one.
  public static ScratchDirectory createOnSupportedFileSystem(Path parent) throws IOException {
    FileSystemKind kind = FileSystemKind.of(Files.createDirectories(parent));
    if (kind.objection().isEmpty()) {
      return create(parent);
    }
    FileStore store = Files.getFileStore(parent);
    if (store.type().equals("tmpfs")) {
      return plain(parent, "a loop volume would be in memory too, so name a disk with --dir");
    }
    LoopVolume volume;
    try {
      volume =
          LoopVolume.create(parent, Math.min(VOLUME_BYTES_MAX, store.getUsableSpace() / 4 * 3));
    } catch (IOException e) {
      return plain(parent, String.valueOf(e.getMessage()));
    }
    String note =
        "file system: ext4 with a journal on an uncapped loop volume, because the temporary directory is on "
            + kind.name();
    return new ScratchDirectory(volume.directory(), Optional.of(note), () -> unmount(volume));
  }

  /// @param excuse why the directory is not on a loop volume
  private static ScratchDirectory plain(Path parent, String excuse) throws IOException {
    Path path =
        Files.createTempDirectory(Files.createDirectories(parent).toRealPath(), "floe-bench-");
    Thread hook = new Thread(() -> delete(path), "scratch-cleaner");
    Runtime.getRuntime().addShutdownHook(hook);
    return new ScratchDirectory(
        path, warning(FileSystemKind.of(path), excuse), () -> remove(path, hook));
  }

  private static Optional<String> warning(FileSystemKind kind, String excuse) {
    return kind.objection()
        .map(
            objection ->
                "UNSUPPORTED file system: %s (%s), so \"synced\" means only that the sync was called; %s"
                    .formatted(kind.name(), objection, excuse));
  }

  /// What a report must say about the file system.
  public Optional<String> note() {
    return note;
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
    removal.run();
  }

  private static void unmount(LoopVolume volume) {
    try {
      volume.close();
    } catch (IOException inUse) {
      // The results stand. The run's registry tries again at the end, and says what is left.
    }
  }

  private static void remove(Path path, Thread hook) {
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
