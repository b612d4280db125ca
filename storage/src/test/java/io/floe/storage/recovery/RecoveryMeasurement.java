package io.floe.storage.recovery;

import io.floe.storage.SegmentStore;
import io.floe.storage.StoreSettings;
import io.floe.storage.StoreTuning;
import io.floe.storage.TestLog;
import io.floe.storage.engine.SegmentStores;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;

/// Measures how fast a large unsealed segment is verified when its store is opened. Not a test: run
/// it by hand.
///
/// Arguments: an empty directory, and how many mebibytes.
final class RecoveryMeasurement {
  private RecoveryMeasurement() {}

  public static void main(String[] arguments) throws Exception {
    Path directory = Path.of(arguments[0]);
    long bytes = Long.parseLong(arguments[1]) << 20;
    ByteBuffer batch = TestLog.batch(16 << 10, 1, 1);
    try (SegmentStore store =
        SegmentStores.open(StoreSettings.of(directory), StoreTuning.DEFAULT)) {
      TestLog log = TestLog.open(store, TestLog.spec(1, 100, true));
      while (log.segment().sizeBytes() < bytes) {
        log.append(batch);
      }
      log.awaitDurable();
      System.out.printf("%s, %d MiB%n", store.ioName(), log.segment().sizeBytes() >> 20);
    }
    for (int i = 0; i < 3; i++) {
      // With it there would be little to verify.
      Files.deleteIfExists(directory.resolve("checkpoint"));
      long start = System.nanoTime();
      SegmentStores.open(StoreSettings.of(directory), StoreTuning.DEFAULT).close();
      double seconds = (System.nanoTime() - start) / 1e9;
      System.out.printf("opened in %.2f s: %.0f MB/s%n", seconds, bytes / seconds / 1e6);
    }
  }
}
