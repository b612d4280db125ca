package io.floe.storage.write;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.floe.model.LogSlice;
import io.floe.model.SegmentId;
import io.floe.storage.FenceRequest;
import io.floe.storage.JournalEdits;
import io.floe.storage.MemoryDirectory;
import io.floe.storage.OffsetRange;
import io.floe.storage.OpenSegment;
import io.floe.storage.RecoveredSegment;
import io.floe.storage.SegmentSpec;
import io.floe.storage.SegmentStore;
import io.floe.storage.StoreException;
import io.floe.storage.StoreSettings;
import io.floe.storage.StoreTuning;
import io.floe.storage.TestLog;
import io.floe.storage.TestLogging;
import io.floe.storage.engine.SegmentStores;
import io.floe.storage.io.Errno;
import io.floe.storage.io.StorageFile;
import io.floe.storage.io.channel.FileChannelIo;
import io.floe.testsupport.Waits;
import io.floe.testsupport.disk.Fault;
import io.floe.testsupport.disk.FaultyIo;
import io.floe.testsupport.disk.ForwardingIo;
import io.floe.testsupport.disk.Transfer;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What a store does when the disk says no.
class StoreFailureTest {
  private static final StoreTuning TUNING = new StoreTuning(64 << 10, 5_000_000L, 32);

  /// Neither a deferred write nor the reopening of an idle segment meets a fault first.
  private static final StoreTuning NO_TIMERS = new StoreTuning(64 << 10, 3_600_000_000_000L, 32);

  /// Too large for a record of this journal.
  private static final int LARGE = 20_000;

  @TempDir(factory = MemoryDirectory.class)
  Path directory;

  @BeforeAll
  static void quiet() {
    TestLogging.quiet();
  }

  private FaultyIo faulty() {
    return FaultyIo.around(FileChannelIo.create(32), directory.resolve("attic"), 1);
  }

  private StoreSettings settings(int openFilesMax) {
    return new StoreSettings(
        directory.resolve("store"),
        StoreSettings.Io.FILE_CHANNEL,
        1 << 20,
        1 << 20,
        16 << 20,
        openFilesMax,
        4096,
        64 << 10,
        2);
  }

  private static boolean isLog(Transfer transfer) {
    return transfer.path().toString().endsWith(".log");
  }

  @Test
  void failsTheStoreOnAFailedSyncAndNeverSyncsAgain() throws Exception {
    FaultyIo io = faulty();
    AtomicInteger syncs = new AtomicInteger();
    try (SegmentStore store = SegmentStores.open(settings(16), NO_TIMERS, () -> io)) {
      TestLog log = TestLog.open(store, TestLog.spec(1));
      log.append(TestLog.batch(10, 1, 1));
      log.awaitDurable();
      long durable = log.reported();
      io.add(
          Fault.failIf(
              transfer ->
                  transfer.kind() == Transfer.Kind.SYNC
                      && isLog(transfer)
                      && syncs.incrementAndGet() == 1,
              Errno.EIO));
      log.append(TestLog.batch(LARGE, 2, 1));
      StoreException cause = log.awaitFailure();
      assertThat(cause.category()).isEqualTo(StoreException.Category.FAILED);
      assertThat(cause).hasMessageContaining("1.log").hasMessageContaining("EIO");
      assertThat(log.segment().reserve(10)).isEqualTo(OpenSegment.Space.FAILED);
      assertThat(log.reported()).isEqualTo(durable);
      assertThat(store.seal(new SegmentId(1), durable, new byte[0]).toCompletableFuture())
          .failsWithin(java.time.Duration.ofSeconds(10));
    }
    assertThat(syncs).hasValue(1);
  }

  @Test
  void failsTheStoreOnAWriteThatNeverMakesProgress() throws Exception {
    FaultyIo io = faulty();
    try (SegmentStore store = SegmentStores.open(settings(16), NO_TIMERS, () -> io)) {
      TestLog log = TestLog.open(store, TestLog.spec(1));
      log.append(TestLog.batch(10, 1, 1));
      log.awaitDurable();
      long durable = log.reported();
      io.add(
          transfer ->
              isLog(transfer) && transfer.kind() == Transfer.Kind.WRITE
                  ? java.util.OptionalInt.of(0)
                  : java.util.OptionalInt.empty());
      log.append(TestLog.batch(LARGE, 2, 1));
      assertThat(log.awaitFailure()).hasMessageContaining("short");
      assertThat(log.reported()).isEqualTo(durable);
    }
  }

  @Test
  void survivesInterruptedAndShortTransfersAndLosesNothing() throws Exception {
    ByteArrayOutputStream written = new ByteArrayOutputStream();
    try (SegmentStore store = SegmentStores.open(settings(16), TUNING, this::unsteady)) {
      TestLog log = TestLog.open(store, TestLog.spec(1, 0, false));
      for (int i = 0; i < 10; i++) {
        ByteBuffer batch = TestLog.batch(i % 2 == 0 ? LARGE : 9_000, i, 1);
        written.write(TestLog.stamped(batch, log.append(batch)).array());
        log.awaitDurable();
      }
    }
    try (SegmentStore store = SegmentStores.open(settings(16), TUNING, this::unsteady);
        LogSlice slice = store.reads().read(new SegmentId(1), 0, 10, 1 << 20)) {
      assertThat(slice.asBuffer()).isEqualTo(ByteBuffer.wrap(written.toByteArray()));
    }
  }

  /// Three of four reads and writes are interrupted or short.
  private FaultyIo unsteady() {
    FaultyIo io = faulty();
    io.add(
        transfer ->
            transfer.kind() == Transfer.Kind.SYNC
                ? OptionalInt.empty()
                : switch ((int) (transfer.ordinal() % 4)) {
                  case 0 -> OptionalInt.of(-Errno.EAGAIN);
                  case 1 -> OptionalInt.of(-Errno.EINTR);
                  case 2 ->
                      transfer.sizeBytes() > 4096 ? OptionalInt.of(4096) : OptionalInt.empty();
                  default -> OptionalInt.empty();
                });
    return io;
  }

  @Test
  void refusesWhileTheDiskIsFullAndHealsWithoutLoss() throws Exception {
    FaultyIo io = faulty();
    try (SegmentStore store = SegmentStores.open(settings(16), TUNING, () -> io)) {
      TestLog log = TestLog.open(store, TestLog.spec(1));
      log.append(TestLog.batch(10, 1, 1));
      log.awaitDurable();
      assertThat(store.shortage()).isNull();
      io.limitSpace(0);
      int appended = 0;
      while (log.reserve(3_000) == OpenSegment.Space.READY) {
        log.segment().append(TestLog.batch(2_000, appended++, 1), log.segment().endOffset());
        log.awaitDurable();
        assertThat(appended).isLessThan(1_000);
      }
      assertThat(log.reserve(3_000)).isEqualTo(OpenSegment.Space.NO_SPACE);
      assertThat(store.shortage()).contains("no space left");
      log.awaitDurable();
      io.limitSpace(1L << 40);
      Waits.await().until(() -> log.reserve(3_000) != OpenSegment.Space.NO_SPACE);
      Waits.eventually(() -> store.shortage() == null);
      log.append(TestLog.batch(2_000, 77, 1));
      log.awaitDurable();
      assertThat(log.reported()).isEqualTo(100 + 1 + appended + 1);
    }
  }

  @Test
  void keepsFewFilesOpenAndWakesIdleSegments() throws Exception {
    List<TestLog> logs = new ArrayList<>();
    try (SegmentStore store =
        SegmentStores.open(settings(8), TUNING, () -> FileChannelIo.create(32))) {
      for (int i = 1; i <= 100; i++) {
        TestLog log = TestLog.open(store, TestLog.spec(i));
        logs.add(log);
        log.append(TestLog.batch(100, i, 1));
        log.awaitDurable();
      }
      // Appended to again after they were closed: the last block must come back as it was.
      for (TestLog log : logs) {
        log.append(TestLog.batch(100, 5, 1));
        log.awaitDurable();
      }
    }
    try (SegmentStore store =
        SegmentStores.open(settings(8), TUNING, () -> FileChannelIo.create(32))) {
      assertThat(store.recovered()).hasSize(100);
      assertThat(store.recovered())
          .allMatch(each -> each.endOffset() == 102 && each.damaged().isEmpty());
    }
  }

  @Test
  void answersADeletionThatComesAfterTheFailure() throws Exception {
    FaultyIo io = faulty();
    try (SegmentStore store = SegmentStores.open(settings(16), TUNING, () -> io)) {
      TestLog log = TestLog.open(store, TestLog.spec(1));
      log.append(TestLog.batch(10, 1, 1));
      log.awaitDurable();
      AtomicInteger groups = new AtomicInteger();
      // The group of the deletion's own record fails, or was refused: both are an answer.
      io.add(
          Fault.failIf(
              transfer -> transfer.kind() == Transfer.Kind.SYNC && groups.incrementAndGet() == 1,
              Errno.EIO));
      assertThat(store.delete(new SegmentId(1)).toCompletableFuture())
          .failsWithin(java.time.Duration.ofSeconds(10));
    }
  }

  @Test
  void answersARequestThatComesAfterTheFailure() throws Exception {
    FaultyIo io = faulty();
    try (SegmentStore store = SegmentStores.open(settings(16), TUNING, () -> io)) {
      SegmentSpec usual = TestLog.spec(1);
      TestLog log =
          TestLog.open(
              store, new SegmentSpec(usual.id(), usual.partition(), 0, TestLog.EPOCH, false, true));
      assertThat(log.reserve(1_000)).isEqualTo(OpenSegment.Space.READY);
      io.cutPower();
      log.segment().append(TestLog.batch(10, 1, 1), 0);
      log.awaitFailure();

      assertThat(log.segment().settle().toCompletableFuture()).isCompletedExceptionally();
    }
  }

  @Test
  void refusesANewSegmentWithoutSpaceAndOpensItLater() throws Exception {
    // What is left runs out before or in the descriptor.
    for (int left : new int[] {0, 20}) {
      FaultyIo io = faulty();
      Path place = directory.resolve("left" + left);
      StoreSettings settings =
          new StoreSettings(
              place,
              StoreSettings.Io.FILE_CHANNEL,
              1 << 20,
              1 << 20,
              16 << 20,
              16,
              4096,
              64 << 10,
              2);
      try (SegmentStore store = SegmentStores.open(settings, NO_TIMERS, () -> io)) {
        TestLog first = TestLog.open(store, TestLog.spec(1));
        first.append(TestLog.batch(10, 1, 1));
        first.awaitDurable();
        io.limitSpace(left);
        TestLog log = TestLog.open(store, TestLog.spec(2));
        assertThat(log.reserve(100)).as(left + " bytes left").isEqualTo(OpenSegment.Space.NO_SPACE);
        assertThat(log.segment().endOffset()).isEqualTo(100);
        io.heal();
        // Other work does not put off the retry.
        long deadlineNanos = System.nanoTime() + 10_000_000_000L;
        while (log.reserve(100) != OpenSegment.Space.READY) {
          assertThat(System.nanoTime()).isLessThan(deadlineNanos);
          store.delete(new SegmentId(99)).toCompletableFuture().join();
        }
        log.append(TestLog.batch(10, 3, 1));
        log.awaitDurable();
      }
      try (SegmentStore store =
          SegmentStores.open(settings, TUNING, () -> FileChannelIo.create(32))) {
        assertThat(store.recovered()).hasSize(2).allMatch(each -> each.damaged().isEmpty());
        assertThat(store.recovered()).extracting(RecoveredSegment::endOffset).containsOnly(101L);
      }
    }
  }

  @Test
  void failsTheStoreWhenItsBackgroundWorkHasNoMemory() throws Exception {
    SegmentStores.IoFactory io =
        () ->
            new ForwardingIo(FileChannelIo.create(32)) {
              @Override
              public StorageFile open(Path path, Mode mode, boolean direct) throws IOException {
                if (path.endsWith("2.log")) {
                  throw new OutOfMemoryError("as the test wants");
                }
                return super.open(path, mode, direct);
              }
            };
    try (SegmentStore store = SegmentStores.open(settings(16), TUNING, io)) {
      TestLog log = TestLog.open(store, TestLog.spec(1));
      log.append(TestLog.batch(10, 1, 1));
      log.awaitDurable();
      assertThat(TestLog.open(store, TestLog.spec(2)).reserve(10))
          .isEqualTo(OpenSegment.Space.FAILED);
      assertThat(log.awaitFailure()).hasMessageContaining("as the test wants");
    }
  }

  @Test
  void freesTheDirectoryWhenThereIsNoWayToTheDisk() throws Exception {
    SegmentStores.IoFactory missing =
        () -> {
          throw new StoreException(StoreException.Category.IO, "no io_uring");
        };
    assertThatThrownBy(() -> SegmentStores.open(settings(16), TUNING, missing))
        .hasMessage("no io_uring");
    SegmentStores.open(settings(16), TUNING, () -> FileChannelIo.create(32)).close();
  }

  @Test
  void opensOnAFullDiskAfterItsJournalCouldNotGrow() throws Exception {
    Path journal = directory.resolve("store/tail-0.journal");
    FaultyIo io = faulty();
    try (SegmentStore store = SegmentStores.open(settings(16), TUNING, () -> io)) {
      // Enough for the first of the two files.
      io.limitSpace(1 << 20);
      TestLog last = TestLog.open(store, TestLog.spec(2));
      for (int id = 3; id < 200; id++) {
        last = TestLog.open(store, TestLog.spec(id));
      }
      assertThat(last.reserve(10)).isEqualTo(OpenSegment.Space.NO_SPACE);
    }
    assertThat(journal).hasSize(TUNING.journalBytes());
    // As a process leaves it that is killed between the two.
    Files.write(journal, new byte[1 << 20], StandardOpenOption.APPEND);
    FaultyIo full = FaultyIo.around(FileChannelIo.create(32), directory.resolve("attic2"), 1);
    full.limitSpace(0);
    try (SegmentStore store = SegmentStores.open(settings(16), TUNING, () -> full)) {
      full.heal();
      Waits.eventually(() -> store.shortage() == null);
      TestLog log = TestLog.open(store, TestLog.spec(1));
      log.append(TestLog.batch(10, 1, 1));
      log.awaitDurable();
    }
  }

  @Test
  void deletesAFencedSegmentWhoseMarkAFullDiskKeeps() throws Exception {
    FaultyIo io = faulty();
    try (SegmentStore store = SegmentStores.open(settings(16), TUNING, () -> io)) {
      TestLog log = TestLog.open(store, TestLog.spec(1));
      log.append(TestLog.batch(10, 1, 1));
      log.awaitDurable();
    }
    // Damage that is marked.
    JournalEdits.dropImages(directory.resolve("store"));
    Files.delete(directory.resolve("store/segments/00/1.log"));
    FaultyIo full = FaultyIo.around(FileChannelIo.create(32), directory.resolve("attic2"), 1);
    try (SegmentStore store = SegmentStores.open(settings(16), TUNING, () -> full)) {
      fence(store, 1);
      full.limitSpace(0);
      store.delete(new SegmentId(1)).toCompletableFuture().join();
      assertThat(store.fences()).isEmpty();
      full.heal();
      // The next fence takes the old one out of the files.
      fence(store, 2);
    }
    try (SegmentStore store =
        SegmentStores.open(settings(16), TUNING, () -> FileChannelIo.create(32))) {
      assertThat(store.segments()).containsExactly(new SegmentId(2));
    }
  }

  private static void fence(SegmentStore store, long id) {
    FenceRequest request = new FenceRequest(TestLog.spec(id), 1, TestLog.TABLE);
    store.fence(List.of(request)).toCompletableFuture().join();
  }

  @Test
  void pooledFilesGiveWayToAppendsAndToTheNextOpening() throws Exception {
    FaultyIo io = faulty();
    Path pool = directory.resolve("store/pool");
    try (SegmentStore store = SegmentStores.open(settings(16), NO_TIMERS, () -> io)) {
      TestLog log = TestLog.open(store, TestLog.spec(1));
      log.append(TestLog.batch(10, 1, 1));
      log.awaitDurable();
      fillPool(store, 2);
      assertThat(pool.toFile().list()).hasSize(2);
      io.limitSpace(0);
      TestLog other = TestLog.open(store, TestLog.spec(5));
      assertThat(other.reserve(100)).isEqualTo(OpenSegment.Space.READY);
      assertThat(pool.toFile().list()).hasSize(1);
    }
    // Damage that has to be marked.
    JournalEdits.dropImages(directory.resolve("store"));
    Files.delete(directory.resolve("store/segments/00/1.log"));
    FaultyIo full = FaultyIo.around(FileChannelIo.create(32), directory.resolve("attic2"), 1);
    full.limitSpace(0);
    try (SegmentStore store = SegmentStores.open(settings(16), TUNING, () -> full)) {
      assertThat(store.recovered().getFirst().damaged()).containsExactly(new OffsetRange(100, 101));
    }
    assertThat(pool.toFile().list()).isEmpty();
  }

  @Test
  void waitsForADescriptorWhenAFileThatIsUsedAgainHasItsNewName() throws Exception {
    AtomicInteger refusals = new AtomicInteger();
    SegmentStores.IoFactory io =
        () ->
            new ForwardingIo(FileChannelIo.create(32)) {
              @Override
              public StorageFile open(Path path, Mode mode, boolean direct) throws IOException {
                if (path.endsWith("5.log") && refusals.getAndIncrement() == 0) {
                  throw new FileSystemException(path.toString(), null, "Too many open files");
                }
                return super.open(path, mode, direct);
              }
            };
    try (SegmentStore store = SegmentStores.open(settings(16), TUNING, io)) {
      fillPool(store, 1);
      TestLog log = TestLog.open(store, TestLog.spec(5, 0, true));
      log.append(TestLog.batch(10, 1, 1));
      log.awaitDurable();
    }
    assertThat(refusals).hasValueGreaterThan(1);
  }

  @Test
  void keepsRecordsWhenAFileThatIsUsedAgainGetsItsNameAtTheSecondTry() throws Exception {
    AtomicInteger refusals = new AtomicInteger(1);
    Path pool = directory.resolve("store/pool");
    try (SegmentStore store =
        SegmentStores.open(settings(16), TUNING, refusingNames(pool, null, refusals))) {
      fillPool(store, 2);
      TestLog log = TestLog.open(store, TestLog.spec(5, 0, true));
      log.append(TestLog.batch(LARGE, 1, 1));
      log.awaitDurable();
    }
    assertThat(refusals).hasNonPositiveValue();
    try (SegmentStore store =
        SegmentStores.open(settings(16), TUNING, () -> FileChannelIo.create(32))) {
      RecoveredSegment found = store.recovered().getFirst();
      assertThat(found.endOffset()).isEqualTo(1);
      assertThat(found.damaged()).isEmpty();
    }
  }

  @Test
  void deletesAFileThatFindsNoRoomInThePool() throws Exception {
    AtomicInteger refusals = new AtomicInteger(1);
    Path pool = directory.resolve("store/pool");
    try (SegmentStore store =
        SegmentStores.open(settings(16), TUNING, refusingNames(null, pool, refusals))) {
      fillPool(store, 2);
      assertThat(refusals).hasNonPositiveValue();
      assertThat(pool.toFile().list()).hasSize(1);
      assertThat(directory.resolve("store/segments/00").toFile().list()).isEmpty();
    }
  }

  /// A directory that has no room for a name, so many times.
  private static SegmentStores.IoFactory refusingNames(
      @Nullable Path from, @Nullable Path to, AtomicInteger times) {
    return () ->
        new ForwardingIo(FileChannelIo.create(32)) {
          @Override
          public void rename(Path source, Path target) throws IOException {
            boolean isMeant =
                Objects.equals(from, source.getParent()) || Objects.equals(to, target.getParent());
            if (isMeant && times.getAndDecrement() > 0) {
              throw new FileSystemException(source.toString(), null, "No space left on device");
            }
            super.rename(source, target);
          }
        };
  }

  private static void fillPool(SegmentStore store, int files) throws Exception {
    for (int id = 10; id < 10 + files; id++) {
      TestLog log = TestLog.open(store, TestLog.spec(id));
      log.append(TestLog.batch(50_000, id, 1));
      log.awaitDurable();
    }
    for (int id = 10; id < 10 + files; id++) {
      store.seal(new SegmentId(id), 101, new byte[0]).toCompletableFuture().join();
      store.delete(new SegmentId(id)).toCompletableFuture().join();
    }
    // One more task behind those that recycle.
    store.delete(new SegmentId(99)).toCompletableFuture().join();
  }
}
