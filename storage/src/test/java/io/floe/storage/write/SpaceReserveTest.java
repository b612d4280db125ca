package io.floe.storage.write;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.model.SegmentId;
import io.floe.storage.FenceRequest;
import io.floe.storage.MemoryDirectory;
import io.floe.storage.OpenSegment;
import io.floe.storage.OpenSegment.Space;
import io.floe.storage.SegmentStore;
import io.floe.storage.StoreException;
import io.floe.storage.StoreSettings;
import io.floe.storage.StoreTuning;
import io.floe.storage.TestLog;
import io.floe.storage.TestLogging;
import io.floe.storage.engine.SegmentStores;
import io.floe.storage.io.Errno;
import io.floe.storage.io.StorageFile;
import io.floe.storage.io.StorageIo;
import io.floe.storage.io.channel.FileChannelIo;
import io.floe.testsupport.Waits;
import io.floe.testsupport.disk.Fault;
import io.floe.testsupport.disk.FaultyIo;
import io.floe.testsupport.disk.ForwardingIo;
import io.floe.testsupport.disk.Transfer;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A full disk, also one on which overwrites need space.
class SpaceReserveTest {
  private static final StoreTuning TUNING = new StoreTuning(64 << 10, 3_600_000_000_000L, 16);
  private static final long PLENTY = 1L << 40;

  @TempDir(factory = MemoryDirectory.class)
  Path directory;

  @BeforeAll
  static void quiet() {
    TestLogging.quiet();
  }

  /// No write succeeds without free bytes. Only the reserve changes their number.
  private static final class CopyOnWriteIo extends ForwardingIo {
    final AtomicLong freeBytes = new AtomicLong(PLENTY);
    final CountDownLatch refused = new CountDownLatch(1);

    /// Makes the free space look ample, so that only a write finds the disk full.
    volatile boolean isFillingSuddenly;

    volatile boolean isFreedSpaceTaken;

    CopyOnWriteIo(FaultyIo io) {
      super(io);
      io.add(Fault.failIf(this::refuses, Errno.ENOSPC));
    }

    private boolean refuses(Transfer transfer) {
      if (transfer.kind() != Transfer.Kind.WRITE || freeBytes.get() > 0) {
        return false;
      }
      isFillingSuddenly = false;
      refused.countDown();
      return true;
    }

    void fill() {
      isFillingSuddenly = true;
      freeBytes.set(0);
    }

    @Override
    public boolean overwritesInPlace(Path directory) {
      return false;
    }

    @Override
    public long usableBytes(Path directory) {
      long free = freeBytes.get();
      return isFillingSuddenly ? PLENTY : free;
    }

    @Override
    public boolean allocate(StorageFile file, long from, long to) throws IOException {
      if (!isReserve(file)) {
        return super.allocate(file, from, to);
      }
      freeBytes.addAndGet(from - to);
      return true;
    }

    @Override
    public void close(StorageFile file) {
      super.close(file);
      if (isReserve(file) && !isFreedSpaceTaken) {
        freeBytes.addAndGet(SpaceReserve.COPY_ON_WRITE_BYTES_MIN);
      }
    }

    private static boolean isReserve(StorageFile file) {
      return file.path().endsWith("reserve.tmp");
    }
  }

  /// File channels reach a file by its name to allocate, and the reserve has none here.
  @Test
  void aReserveWithoutANameGrowsAndIsFreedWithFileChannels() throws IOException {
    Path path = directory.resolve("reserve.tmp");
    try (ForwardingIo io =
        new ForwardingIo(FileChannelIo.create(1)) {
          @Override
          public boolean overwritesInPlace(Path unused) {
            return false;
          }
        }) {
      SpaceReserve reserve = new SpaceReserve(io, directory, path);
      var _ = reserve.poll(1);
      assertThat(path).doesNotExist();

      long grownBytes = SpaceReserve.COPY_ON_WRITE_BYTES_MIN + (1 << 20);
      var _ = reserve.poll(grownBytes);
      assertThat(sizesOfOpenFiles(path)).containsOnly(grownBytes);

      reserve.free();
      assertThat(sizesOfOpenFiles(path)).isEmpty();
    }
  }

  private static List<Long> sizesOfOpenFiles(Path deleted) throws IOException {
    List<Long> sizes = new ArrayList<>();
    try (DirectoryStream<Path> descriptors = Files.newDirectoryStream(Path.of("/proc/self/fd"))) {
      for (Path descriptor : descriptors) {
        try {
          if (Files.readSymbolicLink(descriptor).toString().equals(deleted + " (deleted)")) {
            sizes.add(Files.size(descriptor));
          }
        } catch (NoSuchFileException _) {
          // Another thread has closed it.
        }
      }
    }
    return sizes;
  }

  private FaultyIo faulty() {
    return FaultyIo.around(FileChannelIo.create(16), directory.resolve("attic"), 1);
  }

  private SegmentStore open(SegmentStores.IoFactory io) throws StoreException {
    return SegmentStores.open(StoreSettings.of(directory.resolve("store")), TUNING, io);
  }

  private static TestLog withOneRecord(SegmentStore store) throws InterruptedException {
    TestLog log = TestLog.open(store, TestLog.spec(1));
    log.append(TestLog.batch(10, 1, 1));
    log.awaitDurable();
    return log;
  }

  @Test
  void finishesAdmittedAppendsRefusesOthersAndResumesWithSpace() throws Exception {
    CopyOnWriteIo io = new CopyOnWriteIo(faulty());
    try (SegmentStore store = open(() -> io)) {
      TestLog log = withOneRecord(store);
      assertThat(store.directory().resolve("reserve.tmp")).doesNotExist();
      assertThat(log.reserve(1_000)).isEqualTo(OpenSegment.Space.READY);
      io.fill();
      log.segment().append(TestLog.batch(10, 2, 1), 101);
      log.awaitDurable();
      assertThat(io.refused.getCount()).isZero();
      assertThat(log.reserve(100)).isEqualTo(OpenSegment.Space.NO_SPACE);
      assertThat(store.shortage()).contains("no space left");

      io.freeBytes.set(PLENTY);
      do {
        log.awaitSpaceNotice();
      } while (store.shortage() != null);
      log.append(TestLog.batch(10, 3, 1));
      log.awaitDurable();
      assertThat(store.shortage()).isNull();
    }
    try (SegmentStore store = open(this::faulty)) {
      assertThat(store.recovered().getFirst().endOffset()).isEqualTo(103);
    }
  }

  @Test
  void aGroupWaitsIfSomethingElseTakesTheFreedSpace() throws Exception {
    CopyOnWriteIo io = new CopyOnWriteIo(faulty());
    io.isFreedSpaceTaken = true;
    try (SegmentStore store = open(() -> io)) {
      TestLog log = withOneRecord(store);
      assertThat(log.reserve(1_000)).isEqualTo(OpenSegment.Space.READY);
      io.fill();
      log.segment().append(TestLog.batch(10, 2, 1), 101);
      io.refused.await();
      assertThat(log.reported()).isEqualTo(101);
      io.freeBytes.set(PLENTY);
      log.awaitDurable();
    }
  }

  @Test
  @Tag("full")
  void aGroupThatWaitsDoesNotKeepTheStoreFromClosing() throws Exception {
    CopyOnWriteIo io = new CopyOnWriteIo(faulty());
    io.isFreedSpaceTaken = true;
    TestLog log;
    try (SegmentStore store = open(() -> io)) {
      log = withOneRecord(store);
      assertThat(log.reserve(1_000)).isEqualTo(OpenSegment.Space.READY);
      io.fill();
      log.segment().append(TestLog.batch(10, 2, 1), 101);
    }
    assertThat(log.awaitFailure()).hasMessageContaining("ENOSPC");
    assertThat(log.reported()).isEqualTo(101);
  }

  @Test
  @Tag("full")
  void aGroupThatFindsNoSpaceForHalfAMinuteFailsTheStore() throws Exception {
    CopyOnWriteIo io = new CopyOnWriteIo(faulty());
    io.isFreedSpaceTaken = true;
    try (SegmentStore store = open(() -> io)) {
      TestLog log = withOneRecord(store);
      assertThat(log.reserve(1_000)).isEqualTo(OpenSegment.Space.READY);
      io.fill();
      log.segment().append(TestLog.batch(10, 2, 1), 101);
      io.refused.await();
      while (log.reserve(100) != OpenSegment.Space.FAILED) {
        Thread.sleep(100);
      }
      assertThat(log.awaitFailure()).hasMessageContaining("ENOSPC");
      assertThat(log.reported()).isEqualTo(101);
    }
  }

  @Test
  @Tag("full")
  void anIdleStoreFreesTheReserveForTheMetadataLog() throws Exception {
    CopyOnWriteIo io = new CopyOnWriteIo(faulty());
    try (SegmentStore store = open(() -> io)) {
      io.freeBytes.set(0);
      while (io.freeBytes.get() == 0) {
        Thread.sleep(20);
      }
      assertThat(store.shortage()).isNotNull();
    }
  }

  @Test
  void opensWithoutRoomForTheReserveAndTakesOnlyTheWritesThatFreeSpace() throws Exception {
    CopyOnWriteIo io = new CopyOnWriteIo(faulty());
    io.freeBytes.set(SpaceReserve.COPY_ON_WRITE_BYTES_MIN);
    try (SegmentStore store = open(() -> io)) {
      TestLog log = TestLog.open(store, TestLog.spec(1));
      assertThat(log.reserve(100)).isEqualTo(OpenSegment.Space.NO_SPACE);

      FenceRequest fence = new FenceRequest(log.spec(), 1, TestLog.TABLE);
      store.fence(List.of(fence)).toCompletableFuture().join();
      assertThat(log.appendRecovery(1, TestLog.batch(10, 1, 1))).isTrue();

      TestLog catalog = TestLog.open(store, TestLog.spec(2));
      catalog.segment().allowReserve();
      assertThat(catalog.reserve(100)).isEqualTo(OpenSegment.Space.READY);
    }
  }

  @Test
  void takesAppendsWhileTheFreeSpaceIsUnknown() throws Exception {
    StorageIo io =
        new ForwardingIo(new CopyOnWriteIo(faulty())) {
          @Override
          public long usableBytes(Path directory) throws IOException {
            throw new IOException("Mount point not found");
          }
        };
    try (SegmentStore store = open(() -> io)) {
      assertThat(withOneRecord(store).reported()).isEqualTo(101);
    }
  }

  /// The next start finds the disk full, and the records only in the journal.
  @Test
  void recoveryWritesAcknowledgedRecordsIntoTheSpaceOfTheReserve() throws Exception {
    FaultyIo io = faulty();
    try (SegmentStore store = open(() -> io)) {
      TestLog.open(store, TestLog.spec(1)).appendOneByOne(3, 10_000);
      io.cutPower();
    }
    FaultyIo full = FaultyIo.around(FileChannelIo.create(16), directory.resolve("attic2"), 1);
    full.limitSpace(0);
    try (SegmentStore store = open(() -> full)) {
      assertThat(store.recovered().getFirst().endOffset()).isEqualTo(103);
      assertThat(store.recovered().getFirst().damaged()).isEmpty();
    }
  }

  @Test
  void aSealWritesAcknowledgedRecordsIntoTheSpaceOfTheReserve() throws Exception {
    FaultyIo io = faulty();
    try (SegmentStore store = open(() -> io)) {
      TestLog.open(store, TestLog.spec(1)).appendOneByOne(3, 10_000);
      io.limitSpace(0);

      store.seal(new SegmentId(1), 103, TestLog.TABLE).toCompletableFuture().get();
      assertThat(store.shortage()).contains("no space left");
    }
  }

  /// Something else takes all that the reserve frees.
  @Test
  void recordsStayInTheJournalAndSegmentsCanBeDeletedWhileNoFileCanGrow() throws Exception {
    FaultyIo io = faulty();
    try (SegmentStore store = open(() -> io)) {
      TestLog kept = withOneRecord(store);
      TestLog deleted = TestLog.open(store, TestLog.spec(2));
      io.add(
          Fault.failIf(
              each -> each.kind() == Transfer.Kind.WRITE && each.path().toString().endsWith(".log"),
              Errno.ENOSPC));
      deleted.append(TestLog.batch(200_000, 1, 1));

      StoreException refusal =
          Waits.failureOf(store.seal(new SegmentId(1), 101, TestLog.TABLE), StoreException.class);
      assertThat(refusal.category()).isEqualTo(StoreException.Category.NO_SPACE);
      deleted.segment().allowReserve();
      assertThat(deleted.reserve(10)).as("behind the large append").isEqualTo(Space.NO_SPACE);
      store.delete(deleted.spec().id()).toCompletableFuture().get();
      assertThat(deleted.reported()).isEqualTo(100);
      assertThat(store.statistics().inflightBytes()).isZero();
      assertThat(kept.reported()).isEqualTo(101);
    }
    try (SegmentStore store = open(() -> FileChannelIo.create(16))) {
      assertThat(store.recovered()).singleElement().matches(each -> each.endOffset() == 101);
    }
  }

  @Test
  void refusesAppendsWhileFilesCannotBeOpenedThoughTheReserveIsThere() throws Exception {
    AtomicBoolean isShort = new AtomicBoolean();
    StorageIo io =
        new ForwardingIo(FileChannelIo.create(16)) {
          @Override
          public StorageFile open(Path path, Mode mode, boolean direct) throws IOException {
            if (isShort.get() && path.endsWith("2.log") && mode == Mode.WRITE) {
              throw new FileSystemException(path.toString(), null, "Too many open files");
            }
            return super.open(path, mode, direct);
          }
        };
    try (SegmentStore store = open(() -> io)) {
      TestLog small = withOneRecord(store);
      TestLog large = TestLog.open(store, TestLog.spec(2));
      isShort.set(true);
      large.append(TestLog.batch(200_000, 1, 1));
      Waits.await().until(() -> store.shortage() != null);

      assertThat(small.reserve(10)).isEqualTo(Space.NO_SPACE);
      small.segment().allowReserve();
      assertThat(small.reserve(10)).isEqualTo(Space.READY);
      isShort.set(false);
      large.awaitDurable();
    }
  }

  @Test
  void anOverwriteWithoutSpaceFailsAStoreThatShouldNeedNone() throws Exception {
    FaultyIo io = faulty();
    try (SegmentStore store = open(() -> io)) {
      TestLog log = withOneRecord(store);
      assertThat(log.reserve(1_000)).isEqualTo(OpenSegment.Space.READY);
      io.add(Fault.failIf(transfer -> transfer.kind() == Transfer.Kind.WRITE, Errno.ENOSPC));
      log.segment().append(TestLog.batch(10, 2, 1), 101);
      assertThat(log.awaitFailure()).hasMessageContaining("ENOSPC");
    }
  }
}
