package io.floe.storage.write;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.model.SegmentId;
import io.floe.storage.MemoryDirectory;
import io.floe.storage.SegmentStore;
import io.floe.storage.StoreSettings;
import io.floe.storage.TestLog;
import io.floe.storage.TestLogging;
import io.floe.storage.engine.SegmentStores;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HeldSegmentsTest {
  private static final int SEGMENTS = 50_000;

  @TempDir(factory = MemoryDirectory.class)
  Path directory;

  /// A fence that finds a segment without its tail leaves the tail unfenced and fails the store.
  @Test
  void segmentBecomesVisibleTogetherWithItsTail() throws Exception {
    TestLogging.quiet();
    StoreSettings settings =
        new StoreSettings(
            directory,
            StoreSettings.Io.FILE_CHANNEL,
            8 << 20,
            16 << 20,
            16 << 20,
            64,
            4096,
            64 << 10,
            2);
    try (SegmentStore store = SegmentStores.open(settings)) {
      AtomicLong opening = new AtomicLong(1);
      AtomicBoolean isDone = new AtomicBoolean();
      CompletableFuture<Integer> seenWithoutTail =
          CompletableFuture.supplyAsync(
              () -> countWithoutTail(store, opening, isDone), Thread.ofPlatform()::start);
      try {
        for (long id = 1; id <= SEGMENTS; id++) {
          opening.set(id);
          TestLog.open(store, TestLog.spec(id));
        }
      } finally {
        isDone.set(true);
      }

      assertThat(seenWithoutTail.join()).isZero();
    }
  }

  private static int countWithoutTail(
      SegmentStore store, AtomicLong opening, AtomicBoolean isDone) {
    int count = 0;
    while (!isDone.get()) {
      SegmentId id = new SegmentId(opening.get());
      if (store.holds(id) && store.status(id) == null) {
        count++;
      }
    }
    return count;
  }
}
