package io.floe.storage.write;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.model.SegmentId;
import io.floe.storage.MemoryDirectory;
import io.floe.storage.OffsetRange;
import io.floe.storage.OpenSegment;
import io.floe.storage.RecoveredSegment;
import io.floe.storage.SegmentStore;
import io.floe.storage.StoreException;
import io.floe.storage.StoreSettings;
import io.floe.storage.StoreTuning;
import io.floe.storage.TestLog;
import io.floe.storage.TestLogging;
import io.floe.storage.engine.SegmentStores;
import io.floe.storage.format.StoreLayout;
import io.floe.storage.format.TailJournal;
import io.floe.storage.io.StorageIo;
import io.floe.storage.io.channel.FileChannelIo;
import io.floe.testsupport.Waits;
import io.floe.testsupport.disk.FaultyIo;
import io.floe.testsupport.disk.PowerLoss;
import io.floe.testsupport.disk.Transfer;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// When data files are flushed, and when a file of the journal may be reused.
class WriteBackTest {
  private static final long NEVER = 3_600_000_000_000L;
  private static final int JOURNAL_BYTES = 256 << 10;
  private static final SegmentId ID = new SegmentId(1);

  @TempDir(factory = MemoryDirectory.class)
  Path directory;

  @BeforeAll
  static void quiet() {
    TestLogging.quiet();
  }

  private StoreLayout layout() {
    return new StoreLayout(directory.resolve("store"));
  }

  private SegmentStore open(StorageIo io, int journalBytes, long writeBackBytes)
      throws StoreException {
    return open(io, journalBytes, writeBackBytes, 16);
  }

  private SegmentStore open(StorageIo io, int journalBytes, long writeBackBytes, int openFilesMax)
      throws StoreException {
    return SegmentStores.open(
        new StoreSettings(
            layout().directory(),
            StoreSettings.Io.FILE_CHANNEL,
            1 << 20,
            64 << 10,
            writeBackBytes,
            openFilesMax,
            512,
            1 << 20,
            0),
        new StoreTuning(journalBytes, NEVER, 16).withWriteBackNanos(NEVER),
        () -> io);
  }

  /// With a budget that keeps the journal from growing, and does not force flushes here.
  private SegmentStore open(StorageIo io) throws StoreException {
    return open(io, JOURNAL_BYTES, 1 << 20);
  }

  private FaultyIo faulty() {
    return FaultyIo.around(FileChannelIo.create(16), directory.resolve("attic"), 1);
  }

  private static boolean isOfFirstSegment(HeldIo.Operation operation) {
    return operation.file().endsWith("1.log");
  }

  private static List<TestLog> openMany(SegmentStore store, int count) {
    return IntStream.rangeClosed(1, count)
        .mapToObj(id -> TestLog.open(store, TestLog.spec(id, 0, false)))
        .toList();
  }

  @Test
  void aGroupIsOneWriteAndOneSyncHoweverManySegmentsItHas() throws Exception {
    FaultyIo faulty = faulty();
    HeldIo io = new HeldIo(faulty);
    try (SegmentStore store = open(io, 4 << 20, 16 << 20)) {
      List<TestLog> logs = openMany(store, 200);
      for (TestLog log : logs) {
        assertThat(log.reserve(4_000)).isEqualTo(OpenSegment.Space.READY);
      }
      io.hold(HeldIo.Operation::isSync);
      logs.getFirst().append(TestLog.batch(10, 1, 1));
      io.awaitHeld(HeldIo.Operation::isSync);
      for (TestLog log : logs) {
        log.append(TestLog.batch(3_000, 1, 1));
      }
      List<Transfer.Kind> transfers = new CopyOnWriteArrayList<>();
      faulty.add(
          transfer -> {
            transfers.add(transfer.kind());
            return OptionalInt.empty();
          });
      io.release();
      for (TestLog log : logs) {
        log.awaitDurable();
      }

      assertThat(transfers)
          .as("the held sync, then one group")
          .containsExactly(Transfer.Kind.SYNC, Transfer.Kind.WRITE, Transfer.Kind.SYNC);
    }
  }

  /// Groups go on in the second file, and stop at its end. Only a release still passes.
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aJournalFileIsNotReusedBeforeItsSegmentsAreSynced(boolean isWritten) throws Exception {
    FaultyIo faulty = faulty();
    HeldIo io = new HeldIo(faulty);
    int framesOfAFile = JOURNAL_BYTES / TailJournal.BLOCK_BYTES;
    try (SegmentStore store = open(io)) {
      List<TestLog> logs = openMany(store, 3);
      io.hold(each -> isOfFirstSegment(each) && (each.isSync() || !isWritten));
      try {
        logs.get(2).appendOneByOne(1, 10);
        logs.get(0).appendOneByOne(3, 3_000);
        TestLog busy = logs.get(1);
        busy.appendOneByOne(3 * framesOfAFile / 2, 10);
        int appended = 0;
        while (isAcknowledgedSoon(busy)) {
          assertThat(++appended).isLessThan(framesOfAFile / 2);
        }
        store.delete(new SegmentId(3)).toCompletableFuture().get();
        faulty.cutPower();
      } finally {
        io.release();
      }
    }
    faulty.applyPowerLoss(PowerLoss.everythingUnsynced());

    try (SegmentStore store = open(FileChannelIo.create(16))) {
      assertThat(store.recovered()).hasSize(2).allMatch(each -> each.damaged().isEmpty());
      assertThat(store.recovered().getFirst().endOffset()).isEqualTo(3);
    }
  }

  /// A later bypass of another segment holds the only open file, so the flush cannot begin.
  @Test
  void aJournalFileIsNotReusedWhileAFlushWaitsForItsTurn() throws Exception {
    FaultyIo faulty = faulty();
    HeldIo io = new HeldIo(faulty);
    int framesOfAFile = JOURNAL_BYTES / TailJournal.BLOCK_BYTES;
    try (SegmentStore store = open(io, JOURNAL_BYTES, 1 << 20, 1)) {
      List<TestLog> logs = openMany(store, 3);
      TestLog busy = logs.get(2);
      busy.appendOneByOne(framesOfAFile * 3 / 4, 10);
      logs.get(1).appendOneByOne(3, 3_000);
      busy.appendOneByOne(framesOfAFile / 4, 10);
      io.hold(WriteBackTest::isOfFirstSegment);
      try {
        logs.get(0).append(TestLog.batch(200_000, 1, 1));
        io.awaitHeld(WriteBackTest::isOfFirstSegment);
        int appended = 0;
        while (isAcknowledgedSoon(busy)) {
          assertThat(++appended).isLessThan(framesOfAFile);
        }
        faulty.cutPower();
      } finally {
        io.release();
      }
    }
    faulty.applyPowerLoss(PowerLoss.everythingUnsynced());

    try (SegmentStore store = open(FileChannelIo.create(16))) {
      assertThat(store.recovered()).allMatch(each -> each.damaged().isEmpty());
      assertThat(store.recovered()).anyMatch(each -> each.endOffset() == 3);
    }
  }

  /// A slow machine only makes the test stop appending earlier.
  private static boolean isAcknowledgedSoon(TestLog log) throws InterruptedException {
    log.append(TestLog.batch(10, 1, 1));
    for (int i = 0; i < 300 && log.reported() < log.segment().endOffset(); i++) {
      Thread.sleep(1);
    }
    return log.reported() == log.segment().endOffset();
  }

  /// Leaves three batches of the first segment only in the older file of the journal.
  private void crashWithBytesInThePreviousGeneration() throws Exception {
    FaultyIo faulty = faulty();
    HeldIo io = new HeldIo(faulty);
    try (SegmentStore store = open(io)) {
      List<TestLog> logs = openMany(store, 2);
      io.hold(WriteBackTest::isOfFirstSegment);
      logs.get(0).appendOneByOne(3, 3_000);
      logs.get(1).appendOneByOne(JOURNAL_BYTES / TailJournal.BLOCK_BYTES, 10);
      faulty.cutPower();
      io.release();
    }
    faulty.applyPowerLoss(PowerLoss.everythingUnsynced());
  }

  @Test
  void damageToTheOlderJournalFileIsReportedAsDamageOfItsRecords() throws Exception {
    crashWithBytesInThePreviousGeneration();
    byte[] older = Files.readAllBytes(layout().journal(1));
    older[TailJournal.BLOCK_BYTES + 500] ^= 1;
    Files.write(layout().journal(1), older);

    for (int opening = 0; opening < 2; opening++) {
      try (SegmentStore store = open(FileChannelIo.create(16))) {
        RecoveredSegment found = store.recovered().getFirst();
        assertThat(found.endOffset()).isEqualTo(3);
        assertThat(found.damaged()).containsExactly(new OffsetRange(1, 2));
        assertThat(store.recovered().getLast().damaged()).isEmpty();
      }
    }
  }

  /// As if the device had lost every write of the previous generation.
  @Test
  void framesOfAStaleGenerationAreNotReplayed() throws Exception {
    crashWithBytesInThePreviousGeneration();
    ByteBuffer newer = ByteBuffer.wrap(Files.readAllBytes(layout().journal(0)));
    for (int at = 0; newer.getInt(at) == TailJournal.MAGIC; at += TailJournal.BLOCK_BYTES) {
      newer.putLong(at + 16, newer.getLong(at + 16) + 2);
      newer.putInt(at + 4, TailJournal.blockCrc(newer, at, new CRC32C()));
    }
    Files.write(layout().journal(0), newer.array());

    try (SegmentStore store = open(FileChannelIo.create(16))) {
      assertThat(store.recovered().getFirst().damaged()).containsExactly(new OffsetRange(0, 3));
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {-1, 0, 1, 3})
  void aJournalFileThatIsMissingOrCutLeavesTheEndsInDoubt(int blocks) throws Exception {
    crashWithBytesInThePreviousGeneration();
    if (blocks < 0) {
      Files.delete(layout().journal(0));
    } else {
      Disk.truncate(layout().journal(0), (long) blocks * TailJournal.BLOCK_BYTES);
    }

    try (SegmentStore store = open(FileChannelIo.create(16))) {
      assertThat(store.recovered().getLast().inDoubt().to())
          .isGreaterThan(JOURNAL_BYTES / TailJournal.BLOCK_BYTES);
    }
  }

  @Test
  void theBudgetStopsAppendsWhileWriteBackIsBehind() throws Exception {
    HeldIo io = new HeldIo(FileChannelIo.create(16));
    int budgetBytes = 100_000;
    try (SegmentStore store = open(io, 4 << 20, budgetBytes)) {
      TestLog log = TestLog.open(store, TestLog.spec(1, 0, false));
      io.hold(WriteBackTest::isOfFirstSegment);
      try {
        log.appendOneByOne(budgetBytes / 10_000, 10_000);
        io.awaitHeld(WriteBackTest::isOfFirstSegment);
        assertThat(log.segment().reserve(10)).isEqualTo(OpenSegment.Space.PREPARING);
      } finally {
        io.release();
      }
      log.appendOneByOne(100, 10_000);
    }
  }

  @Test
  void moreSegmentsThanOpenFilesAreRecoveredInSeveralRounds() throws Exception {
    FaultyIo io = faulty();
    try (SegmentStore store = open(io, 4 << 20, 16 << 20)) {
      List<TestLog> logs = openMany(store, 100);
      for (int round = 0; round < 20; round++) {
        for (TestLog log : logs) {
          log.append(TestLog.batch(3_000, round, 1));
        }
      }
      for (TestLog log : logs) {
        log.awaitDurable();
      }
      io.cutPower();
    }
    io.applyPowerLoss(PowerLoss.everythingUnsynced());

    try (SegmentStore store = open(FileChannelIo.create(16), 4 << 20, 200_000)) {
      assertThat(store.recovered())
          .hasSize(100)
          .allMatch(each -> each.endOffset() == 20 && each.damaged().isEmpty());
    }
  }

  @Test
  void theJournalGrowsWithTheDirtySegmentsUpToTwiceTheBudget() throws Exception {
    try (SegmentStore store = open(FileChannelIo.create(16), 1 << 20, 3 << 20)) {
      List<TestLog> logs = openMany(store, 100);
      appendRounds(logs, 2);
      assertThat(layout().journal(1)).as("without a checkpoint").hasSize(1 << 20);

      appendRounds(logs, 3);
      Waits.await().until(() -> Files.size(layout().journal(1)) == 6 << 20);
      appendRounds(logs, 60);
    }
    assertThat(layout().journal(0)).hasSize(6 << 20);
  }

  @Test
  void theJournalGrowsOnlyJustAheadOfItsWrites() throws Exception {
    try (SegmentStore store = open(FileChannelIo.create(16), 1 << 20, 64 << 20)) {
      appendRounds(openMany(store, 100), 5);

      Waits.await()
          .during(Duration.ofMillis(200))
          .until(() -> Files.size(layout().journal(1)) >= 9 << 20);
      assertThat(Files.size(layout().journal(1))).isLessThanOrEqualTo(13 << 20);
    }
  }

  private static void appendRounds(List<TestLog> logs, int rounds) throws InterruptedException {
    for (int round = 0; round < rounds; round++) {
      for (TestLog log : logs) {
        log.append(TestLog.batch(3_000, round, 1));
      }
    }
    for (TestLog log : logs) {
      log.awaitDurable();
    }
  }

  @Test
  void appendsGoOnInAGrowingJournalWhileTheCheckpointIsStuck() throws Exception {
    HeldIo io = new HeldIo(FileChannelIo.create(16));
    try (SegmentStore store = open(io, 1 << 20, 16 << 20)) {
      io.hold(WriteBackTest::isOfFirstSegment);
      try {
        List<TestLog> logs = openMany(store, 100);
        for (int i = 0; i < 40; i++) {
          appendRounds(logs, 1);
        }
      } finally {
        io.release();
      }
    }
  }

  @Test
  void closingWritesEverythingAndFreesTheReserve() throws Exception {
    try (SegmentStore store = open(FileChannelIo.create(16))) {
      TestLog.open(store, TestLog.spec(1, 0, false)).appendOneByOne(3, 3_000);
      assertThat(layout().log(ID)).isEmptyFile();
      assertThat(layout().reserve()).hasSize(2 * JOURNAL_BYTES);
    }
    assertThat(layout().log(ID)).hasSize(3 * Disk.BLOCK_BYTES);
    assertThat(layout().reserve()).doesNotExist();
  }
}
