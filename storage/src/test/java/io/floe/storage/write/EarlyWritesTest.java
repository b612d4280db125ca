package io.floe.storage.write;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.model.SegmentId;
import io.floe.storage.MemoryDirectory;
import io.floe.storage.SegmentStore;
import io.floe.storage.StoreSettings;
import io.floe.storage.TestLog;
import io.floe.storage.engine.SegmentStores;
import io.floe.storage.format.StoreLayout;
import io.floe.testsupport.disk.SimulatedDisk;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class EarlyWritesTest {
  private static final SegmentId ID = new SegmentId(1);
  private static final int VALUE_BYTES = 50_000;

  @TempDir(factory = MemoryDirectory.class)
  Path directory;

  @Test
  void aLargeAppendIsWrittenDuringThePreviousSyncAndAcknowledgedAfterItsOwn() throws Exception {
    Path store = directory.resolve("store");
    try (SimulatedDisk disk = SimulatedDisk.mount(store);
        SegmentStore opened = SegmentStores.open(StoreSettings.of(store))) {
      // A hot segment's file is large enough from the start.
      TestLog log = TestLog.open(opened, TestLog.spec(1, 0, true));
      log.append(TestLog.batch(10, 0, 1));
      log.awaitDurable();
      ByteBuffer first = TestLog.batch(VALUE_BYTES, 1, 1);
      // A deferred write of the small batch may have a sync of its own before this one.
      disk.syncs().holdAfterWriteOf(ISO_8859_1.decode(first.slice(1_000, 32)).toString());
      log.append(first);
      disk.syncs().awaitHeld();

      ByteBuffer second = TestLog.stamped(TestLog.batch(VALUE_BYTES, 2, 1), 2);
      int position = (int) log.segment().sizeBytes();
      log.append(second.duplicate());
      ByteBuffer fullBlocks = second.slice(0, VALUE_BYTES - Disk.BLOCK_BYTES);
      Path file = new StoreLayout(store).log(ID);
      while (!ByteBuffer.wrap(Files.readAllBytes(file), position, fullBlocks.limit())
          .equals(fullBlocks)) {
        Thread.sleep(5);
      }
      assertThat(log.reported()).isOne();

      disk.syncs().release();
      log.awaitDurable();
      opened.seal(ID, 3, TestLog.TABLE).toCompletableFuture().join();
      assertThat(ByteBuffer.wrap(Files.readAllBytes(file)).position(position)).isEqualTo(second);
    }
  }
}
