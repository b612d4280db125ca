package io.floe.storage.write;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.model.LogSlice;
import io.floe.model.SegmentId;
import io.floe.model.batch.BatchHeader;
import io.floe.storage.JournalFormat;
import io.floe.storage.MemoryDirectory;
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
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Small appends are durable in the tail journal, and reach their files later in larger writes.
class JournaledAppendsTest {
  private static final long NEVER = 3_600_000_000_000L;
  private static final SegmentId ID = new SegmentId(1);
  private static final int BATCH_BYTES = 2_000;

  @TempDir(factory = MemoryDirectory.class)
  Path directory;

  private final List<ByteBuffer> appended = new ArrayList<>();

  private JournalFormat format = JournalFormat.WRITE_AHEAD;

  @BeforeAll
  static void quiet() {
    TestLogging.quiet();
  }

  /// With a tail cache that evicts whatever it may.
  private SegmentStore open(StorageIo io, long checkpointBytes) throws StoreException {
    return SegmentStores.open(
        new StoreSettings(
            directory.resolve("store"),
            StoreSettings.Io.FILE_CHANNEL,
            1 << 20,
            4 << 10,
            16 << 20,
            64,
            512,
            1 << 20,
            0),
        new StoreTuning(1 << 20, NEVER, 16, NEVER, 8, checkpointBytes, 1, NEVER, format),
        () -> io);
  }

  private FaultyIo faulty() {
    return FaultyIo.around(FileChannelIo.create(16), directory.resolve("attic"), 1);
  }

  private void append(TestLog log, int batches) throws InterruptedException {
    for (int i = 0; i < batches; i++) {
      ByteBuffer batch = TestLog.batch(BATCH_BYTES, appended.size(), 1);
      appended.add(TestLog.stamped(batch, log.append(batch)));
      log.awaitDurable();
    }
  }

  private static long writtenOffset(TestLog log) {
    return ((SegmentTail) log.segment()).stored().written().endOffset();
  }

  private void assertReadable(SegmentStore store) throws Exception {
    for (int offset = 0; offset < appended.size(); offset++) {
      try (LogSlice slice = store.reads().read(ID, offset, offset + 1, 1)) {
        assertThat(slice.asBuffer()).as("offset " + offset).isEqualTo(appended.get(offset));
      }
    }
  }

  private void assertRecovered() throws Exception {
    try (SegmentStore store = open(FileChannelIo.create(16), Long.MAX_VALUE)) {
      RecoveredSegment found =
          store.recovered().stream()
              .filter(each -> each.spec().id().equals(ID))
              .findFirst()
              .orElseThrow();
      assertThat(found.endOffset()).isEqualTo(appended.size());
      assertThat(found.damaged()).isEmpty();
      assertReadable(store);
    }
  }

  @Test
  void theFileIsWrittenOnlyWhenTheCheckpointIsDue() throws Exception {
    try (SegmentStore store = open(faulty(), Long.MAX_VALUE)) {
      TestLog log = TestLog.open(store, TestLog.spec(1, 0, false));
      // Each append takes one block. The first file takes about 240, and 80% of the second 205.
      append(log, 430);
      assertThat(writtenOffset(log)).isZero();
      assertReadable(store);

      append(log, 25);
      Waits.await().until(() -> writtenOffset(log) > 430);
      assertReadable(store);
    }
  }

  @Test
  void aStoreThatWasNotToldKeepsOnlyLastBlocksInTheJournal() throws Exception {
    format = JournalFormat.ENDS;
    try (SegmentStore store = open(faulty(), Long.MAX_VALUE)) {
      TestLog log = TestLog.open(store, TestLog.spec(1, 0, false));
      append(log, 20);
      assertThat(writtenOffset(log)).isGreaterThanOrEqualTo(19);
    }
  }

  /// Each append takes one block of the journal, whose files have room for about 240.
  @ParameterizedTest
  @CsvSource({
    "WRITE_AHEAD, 1",
    "WRITE_AHEAD, 195",
    "WRITE_AHEAD, 239",
    "WRITE_AHEAD, 241",
    "WRITE_AHEAD, 600",
    "SMALL_APPENDS, 50",
    "SMALL_APPENDS, 239",
    "SMALL_APPENDS, 241",
    "SMALL_APPENDS, 600"
  })
  void theyOutliveAPowerLossBeforeAndAfterASwitchOfJournalFiles(JournalFormat format, int batches)
      throws Exception {
    this.format = format;
    FaultyIo io = faulty();
    try (SegmentStore store = open(io, Long.MAX_VALUE)) {
      append(TestLog.open(store, TestLog.spec(1, 0, false)), batches);
      io.cutPower();
    }
    io.applyPowerLoss(PowerLoss.everythingUnsynced());

    assertRecovered();
    // The first recovery has put them into the file.
    assertRecovered();
  }

  @Test
  void thoseOfAnIdleSegmentOutliveTheJournalFileThatHadThem() throws Exception {
    FaultyIo io = faulty();
    try (SegmentStore store = open(io, Long.MAX_VALUE)) {
      append(TestLog.open(store, TestLog.spec(1, 0, false)), 10);
      TestLog busy = TestLog.open(store, TestLog.spec(2, 0, false));
      for (int i = 0; i < 600; i++) {
        busy.append(TestLog.batch(10, i, 1));
        busy.awaitDurable();
      }
      io.cutPower();
    }
    io.applyPowerLoss(PowerLoss.everythingUnsynced());

    assertRecovered();
  }

  /// Around the end of a journal file.
  @ParameterizedTest
  @ValueSource(ints = {238, 239, 240, 241})
  void theyOutliveACrashDuringTheirDeferredWrite(int batches) throws Exception {
    FaultyIo faulty = faulty();
    HeldIo io = new HeldIo(faulty);
    try (SegmentStore store = open(io, Long.MAX_VALUE)) {
      TestLog log = TestLog.open(store, TestLog.spec(1, 0, false));
      append(log, batches);
      long written = ((SegmentTail) log.segment()).stored().written().endPosition();
      io.hold(each -> each.isSegmentWrite() && each.position() <= written);
      var _ = store.seal(ID, batches, TestLog.TABLE);
      io.awaitHeld(HeldIo.Operation::isSegmentWrite);
      // For the other writes, the journal's among them.
      Thread.sleep(50);
      faulty.cutPower();
      io.release();
    }

    assertRecovered();
  }

  @Test
  void aCheckpointDoesNotHideThemFromRecovery() throws Exception {
    FaultyIo io = faulty();
    Path checkpoint = new StoreLayout(directory.resolve("store")).checkpoint();
    try (SegmentStore store = open(io, 20L * BATCH_BYTES)) {
      TestLog log = TestLog.open(store, TestLog.spec(1, 0, false));
      append(log, 455);
      Waits.await().until(() -> writtenOffset(log) > 430);
      append(log, 25);
      Waits.await().until(() -> Files.exists(checkpoint));
      io.cutPower();
    }
    assertRecovered();
  }

  @Test
  void theLossOfTheirFrameIsReportedAsDamage() throws Exception {
    FaultyIo io = faulty();
    try (SegmentStore store = open(io, Long.MAX_VALUE)) {
      append(TestLog.open(store, TestLog.spec(1, 0, false)), 10);
      io.cutPower();
    }
    for (int file = 0; file < 2; file++) {
      Path journal = new StoreLayout(directory.resolve("store")).journal(file);
      byte[] bytes = Files.readAllBytes(journal);
      bytes[4 * TailJournal.BLOCK_BYTES + 500] ^= 1;
      Files.write(journal, bytes);
    }

    try (SegmentStore store = open(FileChannelIo.create(16), Long.MAX_VALUE)) {
      RecoveredSegment found = store.recovered().getFirst();
      assertThat(found.endOffset()).isEqualTo(10);
      assertThat(found.inDoubt().from())
          .as("a later append may have been in that frame")
          .isEqualTo(10);
      assertThat(found.inDoubt().isEmpty()).isFalse();
      assertThat(found.damaged()).singleElement().matches(range -> range.to() == range.from() + 1);
      try (LogSlice slice = store.reads().read(ID, 9, 10, 1)) {
        assertThat(slice.asBuffer()).isEqualTo(appended.getLast());
      }
    }
  }

  private void crashAfter(int batches, boolean journalsAppends, int valueBytes) throws Exception {
    format = journalsAppends ? JournalFormat.WRITE_AHEAD : JournalFormat.ENDS;
    FaultyIo io = faulty();
    try (SegmentStore store = open(io, Long.MAX_VALUE)) {
      TestLog log = TestLog.open(store, TestLog.spec(1, 0, false));
      for (int i = 0; i < batches; i++) {
        log.append(TestLog.batch(valueBytes, i, 1));
        log.awaitDurable();
      }
      io.cutPower();
    }
  }

  /// Changes the file that a new store writes first.
  private void changeJournal(Consumer<byte[]> change) throws Exception {
    Path journal = new StoreLayout(directory.resolve("store")).journal(1);
    byte[] bytes = Files.readAllBytes(journal);
    change.accept(bytes);
    Files.write(journal, bytes);
  }

  /// Without journaled appends, the frame holds the only image of the segment's last block.
  @ParameterizedTest
  @CsvSource({"1, true", "5, true", "5, false"})
  void damageToTheLastFrameLeavesItsRecordsInDoubt(int batches, boolean journalsAppends)
      throws Exception {
    crashAfter(batches, journalsAppends, 100);
    changeJournal(bytes -> bytes[(batches - 1) * TailJournal.BLOCK_BYTES + 200] ^= 1);
    TestLogging.forget();

    for (int opening = 0; opening < 2; opening++) {
      try (SegmentStore store = open(FileChannelIo.create(16), Long.MAX_VALUE)) {
        RecoveredSegment found = store.recovered().getFirst();
        assertThat(found.endOffset()).isEqualTo(batches - 1);
        assertThat(found.inDoubt().contains(batches - 1)).as("opening " + opening).isTrue();
      }
    }
    assertThat(TestLogging.logged()).contains("last frame of the tail journal");
  }

  /// Only groups that are synced later have a limit on their records.
  @Test
  void theDoubtAfterADamagedLastFrameCoversAllThatTheFileHasOfItsGroup() throws Exception {
    int records = 2 * (int) SegmentTail.UNSYNCED_RECORDS_MAX;
    ByteBuffer many = TestLog.batch(40_000, 1, 1);
    many.putInt(BatchHeader.LAST_OFFSET_DELTA, records - 1)
        .putInt(BatchHeader.RECORD_COUNT, records)
        .putInt(BatchHeader.CRC, BatchHeader.computeCrc(many, 0, many.remaining()));
    FaultyIo io = faulty();
    try (SegmentStore store = open(io, Long.MAX_VALUE)) {
      TestLog log = TestLog.open(store, TestLog.spec(1, 0, false));
      log.append(TestLog.frame(0, many, TestLog.batch(5_000, 2, 1)));
      log.awaitDurable();
      io.cutPower();
    }
    changeJournal(bytes -> bytes[200] ^= 1);

    try (SegmentStore store = open(FileChannelIo.create(16), Long.MAX_VALUE)) {
      RecoveredSegment found = store.recovered().getFirst();
      assertThat(found.endOffset()).isZero();
      assertThat(found.inDoubt().to()).isGreaterThan(records);
    }
  }

  /// A killed process leaves whole blocks, so its last frame was certainly not acknowledged.
  @Test
  void aLastFrameThatLacksABlockLeavesNoDoubt() throws Exception {
    crashAfter(2, true, 6_000);
    changeJournal(
        bytes ->
            Arrays.fill(bytes, 3 * TailJournal.BLOCK_BYTES, 4 * TailJournal.BLOCK_BYTES, (byte) 0));

    try (SegmentStore store = open(FileChannelIo.create(16), Long.MAX_VALUE)) {
      RecoveredSegment found = store.recovered().getFirst();
      assertThat(found.endOffset()).isEqualTo(1);
      assertThat(found.inDoubt().isEmpty()).isTrue();
    }
  }
}
