package io.floe.storage.write;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.storage.MemoryDirectory;
import io.floe.storage.SegmentStore;
import io.floe.storage.StoreException;
import io.floe.storage.StoreSettings;
import io.floe.storage.StoreTuning;
import io.floe.storage.TestLog;
import io.floe.storage.TestLogging;
import io.floe.storage.engine.SegmentStores;
import io.floe.storage.format.TailRecord;
import io.floe.storage.io.channel.FileChannelIo;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What the first frame of a journal file says of a segment's last block: its bytes or nothing. The
/// next opening writes them over the file.
class CarriedBlockTest {
  private static final StoreTuning TUNING =
      new StoreTuning(64 << 10, 30_000_000_000L, 16).withWriteLaterNanos(0);

  @TempDir(factory = MemoryDirectory.class)
  Path directory;

  @BeforeAll
  static void quiet() {
    TestLogging.quiet();
  }

  private SegmentStore open() throws StoreException {
    return SegmentStores.open(StoreSettings.of(directory), TUNING, () -> FileChannelIo.create(16));
  }

  private static SegmentTail tailWithABatch(SegmentStore store) throws Exception {
    TestLog log = TestLog.open(store, TestLog.spec(1));
    log.append(TestLog.batch(500, 1, 1));
    log.awaitDurable();
    SegmentTail tail = (SegmentTail) log.segment();
    assertThat(carriedImage(tail)).hasSize((int) tail.sizeBytes());
    return tail;
  }

  private static byte[] carriedImage(SegmentTail tail) {
    ByteBuffer target = ByteBuffer.allocateDirect(TailRecord.BYTES_MAX);
    tail.putCarried(target);
    return TailRecord.get(target.flip(), 1).image();
  }

  @Test
  void isNotCopiedWhileItsMemoryIsGivenAway() throws Exception {
    try (SegmentStore store = open()) {
      SegmentTail tail = tailWithABatch(store);
      CompletableFuture<byte[]> image = new CompletableFuture<>();
      Thread carrier = Thread.ofPlatform().unstarted(() -> image.complete(carriedImage(tail)));
      // In the middle of cool(), which has the lock.
      synchronized (tail) {
        carrier.start();
        while (carrier.isAlive() && carrier.getState() != Thread.State.BLOCKED) {
          Thread.onSpinWait();
        }
        assertThat(tail.cool()).isNotNull();
      }
      assertThat(image.get(60, TimeUnit.SECONDS)).isEmpty();
    }
  }

  @Test
  void isNotCopiedBeforeItIsBackInMemory() throws Exception {
    try (SegmentStore store = open()) {
      SegmentTail tail = tailWithABatch(store);
      assertThat(tail.cool()).isNotNull();
      // In the middle of wake(): the chunk is there and holds what another segment left in it.
      tail.stored().cache.chunkToWrite(0, Disk.BLOCK_BYTES);
      assertThat(carriedImage(tail)).isEmpty();
    }
  }
}
