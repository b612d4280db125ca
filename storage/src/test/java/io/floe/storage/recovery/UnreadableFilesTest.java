package io.floe.storage.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.floe.model.LogSlice;
import io.floe.model.SegmentId;
import io.floe.storage.MemoryDirectory;
import io.floe.storage.OffsetRange;
import io.floe.storage.RecoveredSegment;
import io.floe.storage.ScrubResult;
import io.floe.storage.SegmentStore;
import io.floe.storage.StoreException;
import io.floe.storage.StoreSettings;
import io.floe.storage.StoreTuning;
import io.floe.storage.TestLog;
import io.floe.storage.TestLogging;
import io.floe.storage.engine.SegmentStores;
import io.floe.storage.format.StoreLayout;
import io.floe.storage.format.TailJournal;
import io.floe.storage.io.Errno;
import io.floe.storage.io.channel.FileChannelIo;
import io.floe.testsupport.disk.Fault;
import io.floe.testsupport.disk.FaultyIo;
import io.floe.testsupport.disk.Transfer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What the disk cannot read at startup is treated like wrong bytes. Each such file costs 1.5 s of
/// retries, so most of these tests are in the full suite.
class UnreadableFilesTest {
  private static final StoreTuning TUNING =
      new StoreTuning(64 << 10, 3_600_000_000_000L, 16).withWriteBackNanos(3_600_000_000_000L);
  private static final SegmentId OPEN = new SegmentId(1);
  private static final SegmentId SEALED = new SegmentId(2);

  @TempDir(factory = MemoryDirectory.class)
  Path directory;

  private StoreLayout layout;

  /// Leaves three records of the open segment in the blocks 3 to 5 of the journal, and nowhere
  /// else.
  @BeforeEach
  void crash() throws Exception {
    TestLogging.quiet();
    layout = new StoreLayout(directory.resolve("store"));
    FaultyIo io = disk();
    try (SegmentStore store = open(io)) {
      TestLog sealed = TestLog.open(store, TestLog.spec(SEALED.value()));
      sealed.append(TestLog.batch(5_000, 1, 1));
      sealed.awaitDurable();
      store.seal(SEALED, 101, TestLog.TABLE).toCompletableFuture().join();
      TestLog log = TestLog.open(store, TestLog.spec(OPEN.value()));
      for (int i = 0; i < 3; i++) {
        log.append(TestLog.batch(100, i, 1));
        log.awaitDurable();
      }
      io.cutPower();
    }
  }

  private FaultyIo disk() {
    return FaultyIo.around(FileChannelIo.create(16), directory.resolve("attic"), 1);
  }

  private SegmentStore open(FaultyIo io) throws StoreException {
    return SegmentStores.open(StoreSettings.of(layout.directory()), TUNING, () -> io);
  }

  private FaultyIo failingReads(Predicate<Transfer> condition) {
    FaultyIo io = disk();
    io.add(Fault.failIf(t -> t.kind() == Transfer.Kind.READ && condition.test(t), Errno.EIO));
    return io;
  }

  private static Predicate<Transfer> touches(Path file, int block) {
    long position = (long) block * TailJournal.BLOCK_BYTES;
    return t ->
        t.path().equals(file)
            && t.position() <= position
            && position < t.position() + t.sizeBytes();
  }

  /// The kernel answers EIO for an address at which this process has no memory.
  private static void makeUnreadable(Path file) throws IOException {
    Files.deleteIfExists(file);
    Files.createSymbolicLink(file, Path.of("/proc/self/mem"));
  }

  private static void assertIntact(SegmentStore store) {
    RecoveredSegment found = store.recovered().getFirst();
    assertThat(found.endOffset()).isEqualTo(103);
    assertThat(found.inDoubt().isEmpty()).isTrue();
    assertThat(found.damaged()).isEmpty();
  }

  @Test
  @Tag("full")
  void anUnusedJournalBlockDoesNoHarm() throws Exception {
    try (SegmentStore store = open(failingReads(touches(layout.journal(0), 7)))) {
      assertIntact(store);
    }
  }

  @Test
  void theLastFrameIsInDoubtAndNotTakenForUnwritten() throws Exception {
    try (SegmentStore store = open(failingReads(touches(layout.journal(1), 5)))) {
      RecoveredSegment found = store.recovered().getFirst();
      assertThat(found.endOffset()).isEqualTo(102);
      assertThat(found.inDoubt().contains(102)).isTrue();
    }
  }

  @Test
  @Tag("full")
  void anErrorThatPassesLosesNothing() throws Exception {
    AtomicInteger failures = new AtomicInteger(4);
    Predicate<Transfer> isLastFrame = touches(layout.journal(1), 5);
    try (SegmentStore store =
        open(failingReads(isLastFrame.and(_ -> failures.getAndDecrement() > 0)))) {
      assertIntact(store);
    }
  }

  @Test
  void aDiskThatReadsNothingKeepsTheStoreClosedAndUnchanged() throws Exception {
    assertThatThrownBy(() -> open(failingReads(_ -> true)))
        .isInstanceOf(StoreException.class)
        .hasMessageContaining("EIO");
    try (SegmentStore store = open(disk())) {
      assertIntact(store);
    }
  }

  @Test
  @Tag("full")
  void theOtherFenceFileIsEnoughAndTheCheckpointAndBootMarkerAreNotNeeded() throws Exception {
    makeUnreadable(layout.fences(0));
    makeUnreadable(layout.checkpoint());
    makeUnreadable(layout.boot());
    try (SegmentStore store = open(disk())) {
      assertIntact(store);
      assertThat(store.fences()).isEmpty();
    }
  }

  @Test
  @Tag("full")
  void aDescriptorDamagesOnlyItsSegment() throws Exception {
    makeUnreadable(layout.open(OPEN));
    try (SegmentStore store = open(disk())) {
      assertThat(store.recovered().getFirst().damaged()).containsExactly(new OffsetRange(100, 103));
    }
  }

  @Test
  void aFooterIsRebuiltFromTheData() throws Exception {
    makeUnreadable(layout.footer(SEALED));
    try (SegmentStore store = open(disk());
        LogSlice slice = store.reads().read(SEALED, 100, 101, 1 << 20)) {
      assertThat(slice.nextOffset()).isEqualTo(101);
    }
  }

  /// A writer retries any other error for ever.
  @Test
  @Tag("full")
  void theProducerStateOfAFooterCountsAsDamaged() throws Exception {
    makeUnreadable(layout.footer(SEALED));
    try (SegmentStore store = open(disk())) {
      assertThatThrownBy(store.producerState(SEALED).toCompletableFuture()::join)
          .cause()
          .isInstanceOfSatisfying(
              StoreException.class,
              e -> assertThat(e.category()).isEqualTo(StoreException.Category.DAMAGED));
    }
  }

  @Test
  @Tag("full")
  void aScrubReportsTheFooterAsDamage() throws Exception {
    makeUnreadable(layout.footer(SEALED));
    try (SegmentStore store = open(disk())) {
      assertThat(store.verify(SEALED, Long.MAX_VALUE).toCompletableFuture().join())
          .isInstanceOf(ScrubResult.Damaged.class);
    }
  }

  @Test
  @Tag("full")
  void aDataFileWithoutAFooterIsKept() throws Exception {
    Files.delete(layout.footer(SEALED));
    makeUnreadable(layout.log(SEALED));
    try (SegmentStore store = open(disk())) {
      assertThat(store.holds(SEALED)).isTrue();
    }
  }

  @Test
  @Tag("full")
  void theMarksKeepTheStoreClosedWithAdvice() throws Exception {
    makeUnreadable(layout.marks());
    assertThatThrownBy(() -> open(disk()))
        .isInstanceOf(StoreException.class)
        .hasMessageContainingAll("marks cannot be read", "restore that file");
  }
}
