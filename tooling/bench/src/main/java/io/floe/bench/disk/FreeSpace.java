package io.floe.bench.disk;

import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/// The free space of a file system, which shows whether a server is still deleting files.
public final class FreeSpace {
  private static final Duration QUIET = Duration.ofSeconds(1);
  private static final long NOISE_BYTES = 1 << 20;
  private static final int POLLS_MAX = 60;

  private FreeSpace() {}

  /// Waits until the free space has stopped growing, at most a minute.
  public static void awaitLevel(Path directory) throws IOException, InterruptedException {
    FileStore store = Files.getFileStore(directory);
    long free = store.getUsableSpace();
    for (int i = 0; i < POLLS_MAX; i++) {
      Thread.sleep(QUIET);
      long before = free;
      free = store.getUsableSpace();
      if (free - before < NOISE_BYTES) {
        return;
      }
    }
  }
}
