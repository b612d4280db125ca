package io.floe.storage.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.model.LogSlice;
import io.floe.storage.MemoryDirectory;
import io.floe.storage.RecoveredSegment;
import io.floe.storage.SegmentSpec;
import io.floe.storage.SegmentStore;
import io.floe.storage.StoreException;
import io.floe.storage.StoreSettings;
import io.floe.storage.StoreTuning;
import io.floe.storage.TestLog;
import io.floe.storage.TestLogging;
import io.floe.storage.engine.SegmentStores;
import io.floe.storage.format.StoreLayout;
import io.floe.storage.io.Errno;
import io.floe.storage.io.channel.FileChannelIo;
import io.floe.testsupport.Waits;
import io.floe.testsupport.disk.Fault;
import io.floe.testsupport.disk.FaultyIo;
import io.floe.testsupport.disk.PowerLoss;
import io.floe.testsupport.disk.Transfer;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntPredicate;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// When a power loss drops an unsynced write, older batches at that place in the file must not be
/// recovered instead of it.
class StaleBatchesTest {
  private static final StoreTuning NEVER_IDLE = new StoreTuning(48 << 10, 3_600_000_000_000L, 64);
  private static final int STALE_BYTES = 9_000;

  private static final PowerLoss KEEPS_ONLY_THE_JOURNAL =
      PowerLoss.only(
          PowerLoss.Fate.DROPPED, write -> !write.path().toString().endsWith(".journal"));

  @TempDir(factory = MemoryDirectory.class)
  Path directory;

  @BeforeAll
  static void quiet() {
    TestLogging.quiet();
  }

  @ParameterizedTest
  @CsvSource({"0, true", "0, false", "1, true", "1, false"})
  void aBatchThatRecoveryDiscardedDoesNotReturn(int kept, boolean isRebooted) throws Exception {
    SegmentSpec spec = syncedLater(1);
    FaultyIo first = boot("first");
    try (SegmentStore store = open(first)) {
      TestLog log = TestLog.open(store, spec);
      log.reserve(100);
      log.segment().giveBack();
      log.appendOneByOne(kept, 100);
      first.cutPower();
    }
    leaveStaleBatch(spec, kept);

    FaultyIo second = boot(isRebooted ? "second" : "first");
    try (SegmentStore store = open(second)) {
      appendAndCutPower(store, TestLog.resume(store, spec), second);
    }

    assertNoStaleBatch(second, spec, spec.baseOffset() + kept);
  }

  @Test
  void aBatchOfADeletedSegmentDoesNotAppearInAnother() throws Exception {
    SegmentSpec deleted = syncedLater(1);
    SegmentSpec spec = syncedLater(2);
    FaultyIo io = boot("first");
    try (SegmentStore store = open(io)) {
      TestLog.open(store, deleted).appendOneByOne(1, STALE_BYTES);
      store.seal(deleted.id(), deleted.baseOffset() + 1, new byte[0]).toCompletableFuture().get();
      store.delete(deleted.id()).toCompletableFuture().get();
      Waits.await().untilAsserted(() -> assertThat(layout().pool()).isNotEmptyDirectory());
      appendAndCutPower(store, TestLog.open(store, spec), io);
    }

    assertNoStaleBatch(io, spec, spec.baseOffset());
  }

  @Test
  void aDiscardedBatchDoesNotReturnInADamagedSegment() throws Exception {
    SegmentSpec spec = syncedLater(1);
    int kept = 50;
    try (SegmentStore store = open(boot("first"))) {
      TestLog.open(store, spec).appendOneByOne(kept, 100);
    }
    leaveStaleBatch(spec, kept);
    try (FileChannel file = FileChannel.open(layout().log(spec.id()), StandardOpenOption.WRITE)) {
      file.write(ByteBuffer.allocate(20), 100);
    }

    FaultyIo second = boot("second");
    try (SegmentStore store = open(second)) {
      assertThat(store.recovered().getFirst().damaged()).isNotEmpty();
      appendAndCutPower(store, TestLog.resume(store, spec), second);
    }

    assertNoStaleBatch(second, spec, spec.baseOffset() + kept);
  }

  @ParameterizedTest
  @CsvSource({"1, true", "1000, false"})
  void readErrorsWhileErasingLoseNoRecord(int failures, boolean isErased) throws Exception {
    SegmentSpec spec = syncedLater(1);
    Path file = layout().log(spec.id());
    try (SegmentStore store = open(boot("first"))) {
      TestLog.open(store, spec).appendOneByOne(1, 100);
    }
    open(boot("first")).close();
    byte[] erased = Files.readAllBytes(file);
    // The erasure makes the last read of a recovery.
    leaveStaleBatch(spec, 1);
    AtomicInteger last = new AtomicInteger();
    open(failingReads(file, last, _ -> false)).close();
    leaveStaleBatch(spec, 1);
    byte[] unchanged = Arrays.copyOf(Files.readAllBytes(file), erased.length);

    AtomicInteger reads = new AtomicInteger();
    try (SegmentStore store =
        open(failingReads(file, reads, n -> n >= last.get() && n < last.get() + failures))) {
      RecoveredSegment found = store.recovered().getFirst();
      assertThat(found.endOffset()).isEqualTo(spec.baseOffset() + 1);
      assertThat(found.damaged()).isEmpty();
    }

    assertThat(reads).hasValueGreaterThan(last.get());
    assertThat(file).hasBinaryContent(isErased ? erased : unchanged);
  }

  private FaultyIo failingReads(Path file, AtomicInteger reads, IntPredicate fails) {
    FaultyIo io = boot("first");
    io.add(
        Fault.failIf(
            t ->
                t.kind() == Transfer.Kind.READ
                    && t.path().equals(file)
                    && fails.test(reads.incrementAndGet()),
            Errno.EIO));
    return io;
  }

  /// A batch that bypassed the journal, and whose journal record a crash prevented.
  private void leaveStaleBatch(SegmentSpec spec, int kept) throws Exception {
    try (FileChannel file = FileChannel.open(layout().log(spec.id()), StandardOpenOption.WRITE)) {
      file.write(
          TestLog.stamped(TestLog.batch(STALE_BYTES, 1, 1), spec.baseOffset() + kept),
          (long) kept * TestLog.batch(100, 0, 1).remaining());
    }
  }

  private static void appendAndCutPower(SegmentStore store, TestLog log, FaultyIo io)
      throws InterruptedException {
    // The first frame of a journal generation is always synced.
    TestLog.open(store, TestLog.spec(9)).appendOneByOne(1, 100);
    log.append(newBatch());
    log.awaitDurable();
    io.cutPower();
  }

  private void assertNoStaleBatch(FaultyIo crashed, SegmentSpec spec, long offset)
      throws Exception {
    crashed.applyPowerLoss(KEEPS_ONLY_THE_JOURNAL);
    try (SegmentStore store = open(boot("last"))) {
      RecoveredSegment found = store.recovered().getFirst();
      assertThat(found.spec().id()).isEqualTo(spec.id());
      assertThat(found.damaged()).allMatch(range -> range.to() < offset);
      assertThat(found.endOffset()).isGreaterThanOrEqualTo(offset);
      try (LogSlice slice = store.reads().read(spec.id(), offset, found.endOffset(), 1)) {
        // The periodic sync may have saved the new batch.
        assertThat(slice.asBuffer())
            .isIn(ByteBuffer.allocate(0), TestLog.stamped(newBatch(), offset));
      }
    }
  }

  /// Large enough to bypass the journal.
  private static ByteBuffer newBatch() {
    return TestLog.batch(100_000, 2, 1);
  }

  private static SegmentSpec syncedLater(long id) {
    SegmentSpec spec = TestLog.spec(id);
    return new SegmentSpec(
        spec.id(), spec.partition(), spec.baseOffset(), spec.epoch(), true, true);
  }

  private FaultyIo boot(String id) {
    FaultyIo io = FaultyIo.around(FileChannelIo.create(64), directory.resolve("attic"), 1);
    io.bootId(id);
    return io;
  }

  private StoreLayout layout() {
    return new StoreLayout(directory.resolve("store"));
  }

  private SegmentStore open(FaultyIo io) throws StoreException {
    StoreSettings settings =
        new StoreSettings(
            layout().directory(),
            StoreSettings.Io.FILE_CHANNEL,
            1 << 20,
            1 << 20,
            1 << 20,
            64,
            16 << 10,
            STALE_BYTES,
            2);
    return SegmentStores.open(settings, NEVER_IDLE, () -> io);
  }
}
