package io.floe.storage.write;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.model.SegmentId;
import io.floe.storage.MemoryDirectory;
import io.floe.storage.SegmentStore;
import io.floe.storage.StoreException;
import io.floe.storage.StoreSettings;
import io.floe.storage.StoreTuning;
import io.floe.storage.TestLog;
import io.floe.storage.TestLogging;
import io.floe.storage.engine.SegmentStores;
import io.floe.storage.io.StorageFile;
import io.floe.storage.io.StorageIo;
import io.floe.storage.io.channel.FileChannelIo;
import io.floe.testsupport.Waits;
import io.floe.testsupport.disk.ForwardingIo;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What a store does while its writes queue.
class CongestedVolumeTest {
  private static final StoreTuning TUNING = new StoreTuning(4 << 20, 3_600_000_000_000L, 16);
  private static final int LARGE = 200_000;

  @TempDir(factory = MemoryDirectory.class)
  Path directory;

  /// Writes 4 MB a second once it is capped.
  private static final class CappedIo extends ForwardingIo {
    final AtomicInteger allocations = new AtomicInteger();
    volatile boolean isCapped;
    volatile boolean isFull;
    final AtomicInteger writesOfSecond = new AtomicInteger();
    volatile boolean holdsSyncOfFirst;
    volatile @Nullable Runnable heldSync;

    CappedIo(StorageIo io) {
      super(io);
    }

    @Override
    public void write(StorageFile file, long position, MemorySegment source, long operation) {
      LockSupport.parkNanos(isCapped ? source.byteSize() * 250 : 0);
      if (file.path().endsWith("2.log")) {
        writesOfSecond.incrementAndGet();
      }
      super.write(file, position, source, operation);
    }

    @Override
    public void sync(StorageFile file, long operation) {
      if (holdsSyncOfFirst && file.path().endsWith("1.log")) {
        heldSync = () -> super.sync(file, operation);
      } else {
        super.sync(file, operation);
      }
    }

    @Override
    public int reap(Completion completion, long waitNanos) {
      Runnable held = heldSync;
      if (held != null && !holdsSyncOfFirst) {
        heldSync = null;
        held.run();
      }
      return super.reap(completion, waitNanos);
    }

    @Override
    public boolean overwritesInPlace(Path path) {
      return true;
    }

    @Override
    public long usableBytes(Path path) {
      return 1L << 40;
    }

    @Override
    public boolean allocate(StorageFile file, long from, long to) throws IOException {
      if (file.path().endsWith("1.log")) {
        allocations.incrementAndGet();
        if (isFull) {
          throw new IOException("No space left on device");
        }
      }
      return super.allocate(file, from, to);
    }
  }

  @BeforeAll
  static void quiet() {
    TestLogging.quiet();
  }

  private SegmentStore open(StorageIo io) throws StoreException {
    return SegmentStores.open(StoreSettings.of(directory.resolve("store")), TUNING, () -> io);
  }

  private long fileBytes() throws IOException {
    return Files.size(directory.resolve("store/segments/00/1.log"));
  }

  /// Shows the store how fast the volume can be, and then caps it.
  private static TestLog openAndCap(SegmentStore store, CappedIo io) throws InterruptedException {
    TestLog log = TestLog.open(store, TestLog.spec(1, 0, false));
    log.appendOneByOne(20, 10);
    log.appendOneByOne(10, LARGE);
    io.isCapped = true;
    return log;
  }

  private static void appendUntil(TestLog log, int valueBytes, Callable<Boolean> condition) {
    Waits.await()
        .until(
            () -> {
              log.appendOneByOne(10, valueBytes);
              return condition.call();
            });
  }

  @Test
  void mediumAppendsAreWrittenOnce() throws Exception {
    CappedIo io = new CappedIo(FileChannelIo.create(16));
    try (SegmentStore store = open(io)) {
      TestLog log = openAndCap(store, io);
      Waits.await()
          .until(
              () -> {
                log.appendOneByOne(30, 40_000);
                // More than a segment may have in the journal, so write-back is counted too.
                long before = store.statistics().writtenBytes();
                log.appendOneByOne(30, 40_000);
                return store.statistics().writtenBytes() - before < 30 * 40_000 * 1.3;
              });
    }
  }

  @Test
  void aLargeAppendWaitsForTheRunningRoundWhileSmallOnesGoOn() throws Exception {
    CappedIo io = new CappedIo(FileChannelIo.create(16));
    try (SegmentStore store = open(io)) {
      TestLog second = TestLog.open(store, TestLog.spec(2, 0, false));
      TestLog small = TestLog.open(store, TestLog.spec(3, 0, false));
      second.appendOneByOne(3, LARGE);
      TestLog first = openAndCap(store, io);
      AtomicInteger inARow = new AtomicInteger();
      appendUntil(
          first,
          LARGE,
          () -> {
            io.holdsSyncOfFirst = true;
            long offset = first.append(TestLog.batch(LARGE, 0, 1));
            Waits.await().until(() -> io.heldSync != null || first.reported() > offset);
            int writes = io.writesOfSecond.get();
            long reported = second.reported();
            second.append(TestLog.batch(LARGE, 0, 1));
            small.appendOneByOne(3, 10);
            boolean hasWaited = io.writesOfSecond.get() == writes && second.reported() == reported;
            io.holdsSyncOfFirst = false;
            io.wake();
            first.awaitDurable();
            second.awaitDurable();
            // A single append may also be delayed by chance.
            return inARow.updateAndGet(count -> hasWaited ? count + 1 : 0) == 4;
          });
    }
  }

  @Test
  void blocksAreAllocatedAheadAndGivenBackByTheSeal() throws Exception {
    CappedIo io = new CappedIo(FileChannelIo.create(16));
    try (SegmentStore store = open(io)) {
      TestLog log = openAndCap(store, io);
      appendUntil(log, LARGE, () -> fileBytes() > log.segment().sizeBytes() + LARGE);
      store
          .seal(new SegmentId(1), log.reported(), TestLog.TABLE)
          .toCompletableFuture()
          .get(60, TimeUnit.SECONDS);
      assertThat(fileBytes()).isEqualTo(log.segment().sizeBytes());
    }
  }

  @Test
  void aFailedAllocationCostsNoAppend() throws Exception {
    CappedIo io = new CappedIo(FileChannelIo.create(16));
    io.isFull = true;
    long end;
    try (SegmentStore store = open(io)) {
      TestLog log = openAndCap(store, io);
      appendUntil(log, LARGE, () -> io.allocations.get() > 0);
      end = log.reported();
    }
    try (SegmentStore store = open(FileChannelIo.create(16))) {
      assertThat(store.recovered().getFirst().endOffset()).isEqualTo(end);
      assertThat(store.recovered().getFirst().damaged()).isEmpty();
    }
  }
}
