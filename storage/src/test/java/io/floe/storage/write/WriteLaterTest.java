package io.floe.storage.write;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.model.LogSlice;
import io.floe.model.SegmentId;
import io.floe.storage.MemoryDirectory;
import io.floe.storage.OpenSegment;
import io.floe.storage.SegmentStore;
import io.floe.storage.StoreException;
import io.floe.storage.StoreSettings;
import io.floe.storage.StoreTuning;
import io.floe.storage.TestLog;
import io.floe.storage.TestLogging;
import io.floe.storage.engine.SegmentStores;
import io.floe.storage.format.TailJournal;
import io.floe.storage.io.Errno;
import io.floe.storage.io.channel.FileChannelIo;
import io.floe.storage.read.StoredSegment;
import io.floe.testsupport.Waits;
import io.floe.testsupport.disk.FaultyIo;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.nio.file.Path;
import java.util.OptionalInt;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Small appends cost the write of one journal, however many segments they go to; the files get
/// them later.
class WriteLaterTest {
  private static final StoreTuning TUNING = new StoreTuning(1 << 20, 30_000_000_000L, 16);
  private static final SegmentId ID = new SegmentId(1);

  @TempDir(factory = MemoryDirectory.class)
  Path directory;

  private final AtomicBoolean isJournalFailing = new AtomicBoolean();

  @BeforeAll
  static void quiet() {
    TestLogging.quiet();
  }

  private SegmentStore open(long writeLaterNanos) throws StoreException {
    FaultyIo io = FaultyIo.around(FileChannelIo.create(16), directory.resolve("attic"), 1);
    io.add(
        transfer -> {
          if (isJournalFailing.get() && transfer.path().toString().endsWith(".journal")) {
            return OptionalInt.of(Errno.EIO);
          }
          return OptionalInt.empty();
        });
    return SegmentStores.open(
        StoreSettings.of(directory.resolve("store")),
        TUNING.withWriteBackNanos(writeLaterNanos),
        () -> io);
  }

  private static void appendTen(TestLog log) throws Exception {
    for (int i = 0; i < 10; i++) {
      log.append(TestLog.batch(10, i, 1));
      log.awaitDurable();
    }
  }

  @Test
  void theFileGetsItSoonWhenNothingMoreComes() throws Exception {
    try (SegmentStore store = open(20_000_000L)) {
      TestLog log = TestLog.open(store, TestLog.spec(1));
      appendTen(log);
      StoredSegment stored = ((SegmentTail) log.segment()).stored();
      Waits.await().until(() -> stored.written().endOffset() == log.segment().endOffset());
    }
  }

  /// A walk over headers reads the file in pieces, which may reach behind what the file has.
  @Test
  void headersBehindTheWrittenEndComeFromMemory() throws Exception {
    try (SegmentStore store = open(0)) {
      TestLog log = TestLog.open(store, TestLog.spec(1));
      for (int i = 0; i < 10; i++) {
        appendTen(log);
      }
      assertThat(log.segment().sizeBytes()).isGreaterThan(TailJournal.BLOCK_BYTES);
    }
    try (SegmentStore store = open(3_600_000_000_000L)) {
      TestLog log = TestLog.resume(store, TestLog.spec(1));
      appendTen(log);
      AtomicInteger headers = new AtomicInteger();
      long end = store.reads().visitHeaders(ID, 100, 210, header -> headers.incrementAndGet());
      assertThat(end).isEqualTo(210);
      assertThat(headers).hasValue(110);
    }
  }

  @Test
  void aFailedStoreWaitsForNothing() throws Exception {
    try (SegmentStore store = open(100_000_000L)) {
      TestLog log = TestLog.open(store, TestLog.spec(1));
      TestLog other = TestLog.open(store, TestLog.spec(2));
      appendTen(other);
      // Reserved first, because the deferred write may fail the store before the append.
      assertThat(log.reserve(1_000)).isEqualTo(OpenSegment.Space.READY);
      isJournalFailing.set(true);
      log.segment().append(TestLog.batch(10, 1, 1), 100);
      log.awaitFailure();
      long before = storeThreadNanos();
      Thread.sleep(500);
      assertThat(storeThreadNanos() - before).isLessThan(150_000_000L);
    }
  }

  private static long storeThreadNanos() {
    ThreadMXBean threads = ManagementFactory.getThreadMXBean();
    return Thread.getAllStackTraces().keySet().stream()
        .filter(thread -> thread.getName().equals("floe-store"))
        .mapToLong(thread -> threads.getThreadCpuTime(thread.threadId()))
        .sum();
  }

  @Test
  void aSealTakesItAlong() throws Exception {
    try (SegmentStore store = open(3_600_000_000_000L)) {
      TestLog log = TestLog.open(store, TestLog.spec(1));
      appendTen(log);
      long end = log.segment().endOffset();
      store.seal(ID, end, new byte[0]).toCompletableFuture().join();
    }
    // Nothing but the file counts now.
    try (SegmentStore store = open(0);
        LogSlice all = store.reads().read(ID, 100, 110, 1 << 20)) {
      assertThat(all.nextOffset()).isEqualTo(110);
    }
  }
}
