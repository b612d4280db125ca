package io.floe.storage.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.floe.model.SegmentId;
import io.floe.storage.JournalFormat;
import io.floe.storage.MemoryDirectory;
import io.floe.storage.OffsetRange;
import io.floe.storage.RecoveredSegment;
import io.floe.storage.SegmentStore;
import io.floe.storage.StoreException;
import io.floe.storage.StoreSettings;
import io.floe.storage.StoreTuning;
import io.floe.storage.TestLog;
import io.floe.storage.TestLogging;
import io.floe.storage.engine.SegmentStores;
import io.floe.storage.format.NewSegments;
import io.floe.storage.format.StoreLayout;
import io.floe.storage.format.StoreMeta;
import io.floe.storage.format.TailJournal;
import io.floe.storage.io.Errno;
import io.floe.storage.io.StorageIo;
import io.floe.storage.io.channel.FileChannelIo;
import io.floe.testsupport.disk.Fault;
import io.floe.testsupport.disk.FaultyIo;
import io.floe.testsupport.disk.PowerLoss;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A burst of new segments shares one file of descriptors until each is flushed.
class NewSegmentTableTest {
  private static final long NEVER = 3_600_000_000_000L;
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

  /// A single new segment counts as a burst.
  private SegmentStore open(StorageIo io, JournalFormat format) throws StoreException {
    return SegmentStores.open(
        StoreSettings.of(layout().directory()),
        new StoreTuning(1 << 20, NEVER, 16, NEVER, 1, 1L << 30, 1 << 20, NEVER, format),
        () -> io);
  }

  private SegmentStore reopen() throws StoreException {
    return open(FileChannelIo.create(16), JournalFormat.ENDS);
  }

  @FunctionalInterface
  private interface Work {
    void with(SegmentStore store) throws Exception;
  }

  /// Gives two segments a batch each, and cuts the power after `work`.
  private void crashAfter(Work work) throws Exception {
    FaultyIo io = FaultyIo.around(FileChannelIo.create(16), directory.resolve("attic"), 1);
    try (SegmentStore store = open(io, JournalFormat.WRITE_AHEAD)) {
      TestLog.open(store, TestLog.spec(2)).appendOneByOne(1, 100);
      TestLog.open(store, TestLog.spec(1)).appendOneByOne(1, 100);
      work.with(store);
      io.cutPower();
    }
    io.applyPowerLoss(PowerLoss.everythingUnsynced());
  }

  private static void flip(Path file, int position) throws IOException {
    byte[] bytes = Files.readAllBytes(file);
    bytes[position] ^= 1;
    Files.write(file, bytes);
  }

  @Test
  void segmentsAreAcknowledgedAndRecoveredWithoutFilesOfTheirOwn() throws Exception {
    crashAfter(
        store -> {
          assertThat(layout().segments()).isEmptyDirectory();
          assertThat(store.producerStateAtBase(ID).toCompletableFuture().get())
              .isEqualTo(TestLog.TABLE);
        });

    try (SegmentStore store = reopen()) {
      assertThat(store.recovered())
          .hasSize(2)
          .allMatch(each -> each.endOffset() == 101 && each.damaged().isEmpty())
          .allMatch(each -> Arrays.equals(each.producerStateAtBase(), TestLog.TABLE));
      assertThat(layout().newSegments()).doesNotExist();
    }
  }

  @Test
  void segmentsThatComeDuringThePauseAfterALargeAdditionAreDurableToo() throws Exception {
    int last = 600;
    crashAfter(
        store -> {
          List<TestLog> logs = new ArrayList<>();
          for (int id = 3; id < last - 2; id++) {
            logs.add(TestLog.open(store, TestLog.spec(id)));
            var _ = logs.getLast().segment().reserve(200);
          }
          logs.getLast().reserve(200);
          for (int id = last - 2; id <= last; id++) {
            TestLog.open(store, TestLog.spec(id)).appendOneByOne(1, 100);
          }
        });

    assertThat(NewSegments.decode(Files.readAllBytes(layout().newSegments()), "").descriptors())
        .hasSize(last);
  }

  @Test
  void aSegmentWhoseOnlyFrameIsDamagedIsInDoubtAndNotAbsent() throws Exception {
    crashAfter(_ -> {});
    flip(layout().journal(1), TailJournal.BLOCK_BYTES + 200);

    try (SegmentStore store = reopen()) {
      RecoveredSegment found = store.recovered().getFirst();
      assertThat(found.spec().id()).isEqualTo(ID);
      assertThat(found.inDoubt().contains(100)).isTrue();
    }
  }

  @Test
  void theSegmentsOfADamagedTableAreDamaged() throws Exception {
    crashAfter(_ -> {});
    flip(layout().newSegments(), 40);

    for (int opening = 0; opening < 2; opening++) {
      try (SegmentStore store = reopen()) {
        assertThat(store.recovered())
            .hasSize(2)
            .allMatch(each -> each.damaged().equals(List.of(new OffsetRange(100, 101))));
      }
    }
  }

  @Test
  void theStoreStaysClosedIfTableAndJournalAreBothDamaged() throws Exception {
    crashAfter(_ -> {});
    flip(layout().newSegments(), 40);
    flip(layout().journal(1), TailJournal.BLOCK_BYTES + 200);

    assertThatThrownBy(this::reopen).hasMessageContaining("which segments the store held");
  }

  /// The journal has forgotten the release by then.
  @Test
  void aDeletedSegmentDoesNotComeBackFromTheTable() throws Exception {
    crashAfter(
        store -> {
          store.delete(ID).toCompletableFuture().get();
          assertThat(
                  NewSegments.decode(Files.readAllBytes(layout().newSegments()), "").descriptors())
              .hasSize(1);
          TestLog.open(store, TestLog.spec(3)).appendOneByOne(300, 10);
        });

    try (SegmentStore store = reopen()) {
      assertThat(store.holds(ID)).isFalse();
    }
  }

  @Test
  void aDeletedSegmentThatAFullDiskKeepsInTheTableDoesNotComeBack() throws Exception {
    FaultyIo io = FaultyIo.around(FileChannelIo.create(16), directory.resolve("attic"), 1);
    try (SegmentStore store = open(io, JournalFormat.WRITE_AHEAD)) {
      TestLog other = TestLog.open(store, TestLog.spec(2));
      other.appendOneByOne(1, 100);
      TestLog.open(store, TestLog.spec(1)).appendOneByOne(1, 100);
      Path table = StoreLayout.temporary(layout().newSegments());
      io.add(Fault.failIf(transfer -> transfer.path().equals(table), Errno.ENOSPC));
      store.delete(ID).toCompletableFuture().get();
      other.appendOneByOne(300, 10);
      io.cutPower();
    }
    io.applyPowerLoss(PowerLoss.everythingUnsynced());
    assertThat(NewSegments.decode(Files.readAllBytes(layout().newSegments()), "").descriptors())
        .hasSize(2);

    try (SegmentStore store = reopen()) {
      assertThat(store.holds(ID)).isFalse();
    }
  }

  @Test
  void anEarlierFormatCreatesBothFilesFirstAndKeepsTheVersionOfTheStore() throws Exception {
    try (SegmentStore store = open(FileChannelIo.create(16), JournalFormat.SMALL_APPENDS)) {
      TestLog.open(store, TestLog.spec(1)).appendOneByOne(1, 100);
      assertThat(layout().open(ID)).exists();
      assertThat(layout().log(ID)).exists();
      assertThat(isWriteAhead()).isFalse();

      store.raiseJournalFormat(JournalFormat.WRITE_AHEAD).toCompletableFuture().get();
      TestLog.open(store, TestLog.spec(2)).appendOneByOne(1, 100);
      assertThat(layout().open(new SegmentId(2))).doesNotExist();
      assertThat(isWriteAhead()).isTrue();
    }
  }

  private boolean isWriteAhead() throws Exception {
    return StoreMeta.decode(Files.readAllBytes(layout().meta()), "").isWriteAhead();
  }
}
