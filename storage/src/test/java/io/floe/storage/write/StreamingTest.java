package io.floe.storage.write;

import static org.assertj.core.api.Assertions.assertThat;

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
import io.floe.storage.io.StorageIo;
import io.floe.storage.io.channel.FileChannelIo;
import io.floe.testsupport.Waits;
import io.floe.testsupport.disk.FaultyIo;
import io.floe.testsupport.disk.PowerLoss;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A busy segment that is synced later writes its appends to its file alone.
class StreamingTest {
  private static final int BATCH = 16_000;
  private static final StoreTuning TUNING = new StoreTuning(4 << 20, 3_600_000_000_000L, 16);

  @TempDir(factory = MemoryDirectory.class)
  Path directory;

  @BeforeAll
  static void quiet() {
    TestLogging.quiet();
  }

  private SegmentStore open(StorageIo io) throws StoreException {
    return SegmentStores.open(StoreSettings.of(directory.resolve("store")), TUNING, () -> io);
  }

  private FaultyIo faulty() {
    return FaultyIo.around(FileChannelIo.create(16), directory.resolve("attic"), 1);
  }

  /// Two large batches make the segment busy, however slow the machine is.
  private static TestLog openBusy(SegmentStore store) throws InterruptedException {
    SegmentSpec spec = TestLog.spec(1, 0, false);
    TestLog log =
        TestLog.open(
            store, new SegmentSpec(spec.id(), spec.partition(), 0, spec.epoch(), false, true));
    log.appendOneByOne(2, 2_000_000);
    return log;
  }

  private static boolean isFileSync(HeldIo.Operation operation) {
    return operation.isSync() && operation.file().endsWith("1.log");
  }

  @Test
  void appendsAreAcknowledgedWhileTheFileIsBeingSynced() throws Exception {
    HeldIo io = new HeldIo(FileChannelIo.create(16));
    try (SegmentStore store = open(io)) {
      TestLog log = openBusy(store);
      io.hold(StreamingTest::isFileSync);
      try {
        Waits.await()
            .until(
                () -> {
                  log.appendOneByOne(1, BATCH);
                  return io.holds(StreamingTest::isFileSync);
                });
        long before = log.reported();
        log.appendOneByOne(3, BATCH);
        assertThat(log.reported()).isEqualTo(before + 3);
      } finally {
        io.release();
      }
    }
  }

  @Test
  void theFileHasAnAppendWhenItIsAcknowledged() throws Exception {
    try (SegmentStore store = open(FileChannelIo.create(16))) {
      TestLog log = openBusy(store);
      Path file = directory.resolve("store/segments/00/1.log");
      // Only the appends that meet a sync of the file take the journal.
      Waits.await()
          .until(
              () -> {
                int inFile = 0;
                for (int i = 0; i < 10; i++) {
                  log.appendOneByOne(1, BATCH);
                  inFile += Files.size(file) >= log.segment().sizeBytes() ? 1 : 0;
                }
                return inFile == 10;
              });
    }
  }

  @Test
  void aKilledProcessLosesNothing() throws Exception {
    FaultyIo io = faulty();
    io.bootId("the same");
    try (SegmentStore store = open(io)) {
      openBusy(store).appendOneByOne(20, BATCH);
      io.cutPower();
    }
    FaultyIo again = faulty();
    again.bootId("the same");
    try (SegmentStore store = open(again)) {
      RecoveredSegment found = store.recovered().getFirst();
      assertThat(found.endOffset()).isEqualTo(22);
      assertThat(found.inDoubt().isEmpty()).isTrue();
    }
  }

  /// The last block was synced without an image, and the power loss destroys its rewrite.
  @ParameterizedTest
  @ValueSource(ints = {100, BATCH, 200_000})
  void aSyncedBlockSurvivesItsRewrite(int nextBytes) throws Exception {
    FaultyIo io = faulty();
    try (SegmentStore store = open(io)) {
      TestLog log = openBusy(store);
      log.appendOneByOne(5, BATCH);
      log.segment().settle().toCompletableFuture().get(60, TimeUnit.SECONDS);
      log.appendOneByOne(1, nextBytes);
      log.appendOneByOne(1, BATCH);
      io.cutPower();
    }
    io.applyPowerLoss(PowerLoss.of(1, List.of(PowerLoss.Fate.DESTROYED), true));
    try (SegmentStore store = open(faulty())) {
      RecoveredSegment found = store.recovered().getFirst();
      assertThat(found.damaged()).isEmpty();
      assertThat(found.endOffset()).isGreaterThanOrEqualTo(7);
    }
  }
}
