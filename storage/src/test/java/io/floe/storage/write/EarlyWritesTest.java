package io.floe.storage.write;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.model.SegmentId;
import io.floe.storage.MemoryDirectory;
import io.floe.storage.SegmentStore;
import io.floe.storage.StoreSettings;
import io.floe.storage.StoreTuning;
import io.floe.storage.TestLog;
import io.floe.storage.engine.SegmentStores;
import io.floe.storage.format.SparseIndex;
import io.floe.storage.format.StoreLayout;
import io.floe.storage.io.AlignedMemory;
import io.floe.storage.io.channel.FileChannelIo;
import io.floe.storage.read.ChunkPool;
import io.floe.storage.read.TailCache;
import io.floe.testsupport.disk.SimulatedDisk;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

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

  @Test
  void aGroupIsNotSyncedBeforeItsEarlyWritesHaveCompleted() throws Exception {
    HeldIo io = new HeldIo(FileChannelIo.create(16));
    StoreTuning tuning = StoreTuning.DEFAULT.withWriteLaterNanos(0);
    try (SegmentStore store = SegmentStores.open(StoreSettings.of(directory), tuning, () -> io)) {
      TestLog log = TestLog.open(store, TestLog.spec(1, 0, true));
      log.append(TestLog.batch(10, 0, 1));
      log.awaitDurable();
      io.hold(HeldIo.Operation::isSync);
      try {
        log.append(TestLog.batch(VALUE_BYTES, 1, 1));
        io.awaitHeld(HeldIo.Operation::isSync);
        long from = AlignedMemory.roundDown(log.segment().sizeBytes(), Disk.BLOCK_BYTES);
        Predicate<HeldIo.Operation> early =
            each -> each.isSegmentWrite() && each.position() == from;
        io.hold(early.or(HeldIo.Operation::isSync));
        log.append(TestLog.batch(VALUE_BYTES, 2, 1));
        io.awaitHeld(early);
        io.hold(early);
        log.awaitDurable(2);
        Thread.sleep(200);

        assertThat(log.reported()).isEqualTo(2);
      } finally {
        io.release();
      }
      log.awaitDurable(3);
    }
  }

  /// The offer of a large append can reach the store thread after the group that took it.
  @Test
  void aSmallAppendThatWasWrittenEarlyIsNotLeftToTheJournal() {
    SegmentEnd start = new SegmentEnd(0, 0, 0);
    TailCache cache = new TailCache(new ChunkPool(1 << 20));
    AppendBuffer buffer = new AppendBuffer(TestLog.spec(1), cache, new SparseIndex(), 512, start);
    ByteBuffer batch = TestLog.batch(10_000, 0, 1);
    buffer.copy(batch, 0, 0);
    buffer.publish(batch, 0, 0);
    CommitState commits = new CommitState(start);
    commits.writtenEarly(2 * Disk.BLOCK_BYTES);

    commits.beginGroup(buffer, true, Long.MAX_VALUE);

    assertThat(commits.isInJournalOnly()).isFalse();
  }
}
