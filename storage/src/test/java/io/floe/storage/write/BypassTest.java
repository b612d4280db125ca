package io.floe.storage.write;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import io.floe.model.LogSlice;
import io.floe.model.SegmentId;
import io.floe.storage.MemoryDirectory;
import io.floe.storage.SegmentStore;
import io.floe.storage.StoreException;
import io.floe.storage.StoreSettings;
import io.floe.storage.StoreTuning;
import io.floe.storage.TestLog;
import io.floe.storage.TestLogging;
import io.floe.storage.engine.SegmentStores;
import io.floe.storage.format.StoreLayout;
import io.floe.storage.io.StorageIo;
import io.floe.storage.io.channel.FileChannelIo;
import io.floe.testsupport.disk.FaultyIo;
import io.floe.testsupport.disk.PowerLoss;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Large appends are written to their files and synced before the journal names their end.
class BypassTest {
  private static final SegmentId ID = new SegmentId(1);
  private static final int LARGE = 200_000;
  private static final StoreTuning TUNING = new StoreTuning(1 << 20, 3_600_000_000_000L, 16);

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

  private static boolean isFileSync(HeldIo.Operation operation) {
    return operation.isSync() && operation.file().endsWith("1.log");
  }

  @Test
  void theyAreWrittenOnce() throws Exception {
    try (SegmentStore store = open(FileChannelIo.create(16))) {
      TestLog log = TestLog.open(store, TestLog.spec(1));
      long before = store.statistics().writtenBytes();
      for (int i = 0; i < 20; i++) {
        log.append(TestLog.batch(LARGE, i, 1));
        log.awaitDurable();
      }
      assertThat(store.statistics().writtenBytes() - before).isBetween(20L * LARGE, 22L * LARGE);
    }
  }

  @Test
  void withTheJournalOnAnotherDeviceTheyDoNotWaitForTheirFile(@TempDir Path journals)
      throws Exception {
    assumeThat(Files.getAttribute(journals, "unix:dev"))
        .as("another device")
        .isNotEqualTo(Files.getAttribute(directory, "unix:dev"));
    StoreSettings settings = StoreSettings.of(directory.resolve("store"));
    HeldIo io = new HeldIo(FileChannelIo.create(16));
    try (SegmentStore store = SegmentStores.open(settings, TUNING, () -> io, journals)) {
      TestLog log = TestLog.open(store, TestLog.spec(1, 0, false));
      io.hold(HeldIo.Operation::isSegmentWrite);
      try {
        log.appendOneByOne(1, LARGE);
        assertThat(log.reported()).isOne();
      } finally {
        io.release();
      }
    }
  }

  @Test
  void otherSegmentsAreAcknowledgedWhileTheirFileIsBeingSynced() throws Exception {
    HeldIo io = new HeldIo(FileChannelIo.create(16));
    try (SegmentStore store = open(io)) {
      TestLog bulk = TestLog.open(store, TestLog.spec(1, 0, false));
      TestLog quiet = TestLog.open(store, TestLog.spec(2, 0, false));
      io.hold(BypassTest::isFileSync);
      try {
        bulk.append(TestLog.batch(LARGE, 1, 1));
        io.awaitHeld(BypassTest::isFileSync);
        bulk.append(TestLog.batch(10, 2, 1));
        for (int i = 0; i < 5; i++) {
          quiet.append(TestLog.batch(10, i, 1));
          quiet.awaitDurable();
        }
        assertThat(bulk.reported()).isZero();
      } finally {
        io.release();
      }
      bulk.awaitDurable(2);
    }
  }

  /// The journal is reused several times while the segment is idle, and in one case while its write
  /// is in flight. The power loss destroys the block that the write began with.
  @ParameterizedTest
  @ValueSource(ints = {0, 100})
  void theLastBlockIsInTheJournalWhileItIsRewritten(int framesDuringTheWrite) throws Exception {
    FaultyIo faulty = faulty();
    HeldIo io = new HeldIo(faulty);
    ByteBuffer first = TestLog.batch(1_000, 1, 1);
    try (SegmentStore store = open(io)) {
      TestLog log = TestLog.open(store, TestLog.spec(1, 0, false));
      TestLog busy = TestLog.open(store, TestLog.spec(2, 0, false));
      log.append(first);
      log.awaitDurable();
      busy.appendOneByOne(700, 10);
      io.hold(BypassTest::isFileSync);
      try {
        log.append(TestLog.batch(LARGE, 2, 1));
        io.awaitHeld(BypassTest::isFileSync);
        busy.appendOneByOne(framesDuringTheWrite, 10);
        faulty.cutPower();
      } finally {
        io.release();
      }
    }
    faulty.applyPowerLoss(PowerLoss.everythingUnsynced());
    Files.write(new StoreLayout(directory.resolve("store")).log(ID), new byte[Disk.BLOCK_BYTES]);

    try (SegmentStore store = open(FileChannelIo.create(16));
        LogSlice slice = store.reads().read(ID, 0, 1, 1 << 20)) {
      assertThat(store.recovered().getFirst().endOffset()).isOne();
      assertThat(slice.asBuffer()).isEqualTo(TestLog.stamped(first, 0));
    }
  }
}
