package io.floe.storage.scrub;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.floe.model.LogSlice;
import io.floe.model.SegmentId;
import io.floe.model.batch.BatchHeader;
import io.floe.storage.BatchRun;
import io.floe.storage.FenceRequest;
import io.floe.storage.MemoryDirectory;
import io.floe.storage.OffsetRange;
import io.floe.storage.ScrubResult;
import io.floe.storage.SegmentCopy;
import io.floe.storage.SegmentStore;
import io.floe.storage.StoreException;
import io.floe.storage.StoreSettings;
import io.floe.storage.StoreTuning;
import io.floe.storage.TestLog;
import io.floe.storage.TestLogging;
import io.floe.storage.engine.SegmentStores;
import io.floe.storage.format.StoreLayout;
import io.floe.storage.io.Errno;
import io.floe.storage.io.StorageFile;
import io.floe.storage.io.StorageIo;
import io.floe.storage.io.channel.FileChannelIo;
import io.floe.storage.read.ChunkPool;
import io.floe.storage.read.StoredSegment;
import io.floe.storage.read.TailCache;
import io.floe.storage.write.Disk;
import io.floe.storage.write.StoreThread;
import io.floe.testsupport.Waits;
import io.floe.testsupport.disk.Fault;
import io.floe.testsupport.disk.FaultyIo;
import io.floe.testsupport.disk.ForwardingIo;
import io.floe.testsupport.disk.Transfer;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What a scrub finds and what becomes of it.
class ScrubTest {
  private static final SegmentId ID = new SegmentId(1);
  private static final Duration SOON = Duration.ofSeconds(60);
  private static final int BATCHES = 40;
  private static final long END = 100 + BATCHES;

  @TempDir(factory = MemoryDirectory.class)
  Path directory;

  @BeforeAll
  static void quiet() {
    TestLogging.quiet();
  }

  private Path root() {
    return directory.resolve("store");
  }

  private Path log() {
    return root().resolve("segments/00/1.log");
  }

  private Path footer() {
    return root().resolve("segments/00/1.footer");
  }

  private SegmentStore open(StorageIo io) throws StoreException {
    StoreSettings settings =
        new StoreSettings(
            root(),
            StoreSettings.Io.FILE_CHANNEL,
            1 << 20,
            64 << 10,
            16 << 20,
            64,
            1_000,
            64 << 10,
            2);
    return SegmentStores.open(settings, new StoreTuning(64 << 10, 30_000_000_000L, 32), () -> io);
  }

  private SegmentStore open() throws StoreException {
    return open(FileChannelIo.create(32));
  }

  /// Returns the size of a batch.
  private int make() throws Exception {
    try (SegmentStore store = open()) {
      TestLog log = TestLog.open(store, TestLog.spec(1));
      for (int i = 0; i < BATCHES; i++) {
        log.append(TestLog.batch(200, i, i));
      }
      log.awaitDurable();
      int size = (int) log.segment().sizeBytes() / BATCHES;
      store.seal(ID, END, new byte[] {1}).toCompletableFuture().join();
      return size;
    }
  }

  private static ScrubResult verify(SegmentStore store) throws Exception {
    return store.verify(ID, 1L << 30).toCompletableFuture().get();
  }

  private static void flip(Path path, long position, int bit) throws Exception {
    try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
      file.seek(position);
      int value = file.read();
      file.seek(position);
      file.write(value ^ 1 << bit);
    }
  }

  @Test
  void findsEveryFlippedBitOfABatchAndWhereItIs() throws Exception {
    int size = make();
    byte[] whole = Files.readAllBytes(log());
    try (SegmentStore store = open()) {
      ScrubResult result = verify(store);
      assertThat(result).isInstanceOf(ScrubResult.Healthy.class);
      ScrubResult.Healthy healthy = (ScrubResult.Healthy) result;
      assertThat(healthy.endOffset()).isEqualTo(END);
      assertThat(healthy.sizeBytes()).isEqualTo(whole.length);
      assertThat(healthy.digest()).isEqualTo(store.reads().digestAt(ID, END));
      int victim = 17;
      for (int bit = 0; bit < size * 8; bit += bit < BatchHeader.SIZE_BYTES * 8 ? 1 : 37) {
        flip(log(), (long) victim * size + bit / 8, bit % 8);
        List<OffsetRange> found =
            new Scrub(sealed(), new StoreLayout(root()), disk(), 1L << 30, () -> false).run()
                    instanceof ScrubResult.Damaged damaged
                ? damaged.ranges()
                : List.of();
        assertThat(found).as("bit " + bit).hasSize(1);
        assertThat(found.getFirst().from()).as("bit " + bit).isEqualTo(100 + victim);
        assertThat(found.getFirst().to()).as("bit " + bit).isEqualTo(101 + victim);
        Files.write(log(), whole);
      }
      assertThat(verify(store)).isInstanceOf(ScrubResult.Healthy.class);
    }
  }

  private StoredSegment sealed() {
    StoredSegment segment =
        new StoredSegment(ID, log(), new TailCache(new ChunkPool(1 << 20, 0, () -> 0)));
    segment.becomeSealed();
    return segment;
  }

  private Disk disk() {
    FileChannelIo io = FileChannelIo.create(8);
    StoreThread thread = new StoreThread(io);
    Thread.ofPlatform().daemon().start(thread);
    return new Disk(io, thread);
  }

  @Test
  void marksDamageForGoodUntilACopyComes() throws Exception {
    int size = make();
    byte[] whole = Files.readAllBytes(log());
    flip(log(), 3L * size + 100, 2);
    OffsetRange first = new OffsetRange(103, 104);
    OffsetRange second = new OffsetRange(120, 121);
    try (SegmentStore store = open()) {
      assertThat(((ScrubResult.Damaged) verify(store)).ranges()).containsExactly(first);
      assertThatThrownBy(() -> store.reads().read(ID, 103, END, 10))
          .isInstanceOf(StoreException.class)
          .hasMessageContaining("damaged");
      try (LogSlice slice = store.reads().read(ID, 100, END, 1 << 20)) {
        assertThat(slice.nextOffset()).isEqualTo(103);
      }
      try (LogSlice slice = store.reads().read(ID, 104, END, 1 << 20)) {
        assertThat(slice.nextOffset()).isEqualTo(END);
      }
    }
    // The disk gives the bytes back today. Tomorrow it may not: the mark stays.
    Files.write(log(), whole);
    try (SegmentStore store = open()) {
      assertThat(((ScrubResult.Damaged) verify(store)).ranges()).containsExactly(first);
      assertThatThrownBy(() -> store.reads().read(ID, 103, END, 10))
          .isInstanceOf(StoreException.class);
      flip(log(), 20L * size + 100, 2);
      assertThat(((ScrubResult.Damaged) verify(store)).ranges()).containsExactly(first, second);
      SegmentCopy copy = store.beginCopy(TestLog.spec(1));
      ByteBuffer all = ByteBuffer.wrap(whole);
      copy.append(all).toCompletableFuture().get();
      long digest =
          BatchRun.verify(all, 100, TestLog.EPOCH, io.floe.model.batch.ChainDigest.start(1))
              .digest();
      copy.finish(END, digest, new byte[0]).toCompletableFuture().get();
      assertThat(verify(store)).isInstanceOf(ScrubResult.Healthy.class);
      store.reads().read(ID, 103, END, 10).close();
    }
    try (SegmentStore store = open()) {
      assertThat(verify(store)).isInstanceOf(ScrubResult.Healthy.class);
    }
  }

  @Test
  void findsStaleBatchesThatAreWellFormed() throws Exception {
    int size = make();
    byte[] whole = Files.readAllBytes(log());
    for (int victim : new int[] {0, 13, BATCHES - 1}) {
      // Another batch of the same size for the same offset: CRC, epoch and offset are valid.
      ByteBuffer stale = TestLog.stamped(TestLog.batch(200, 999, victim), 100 + victim);
      assertThat(stale.remaining()).isEqualTo(size);
      byte[] wrong = whole.clone();
      stale.get(wrong, victim * size, size);
      Files.write(log(), wrong);
      try (SegmentStore store = open()) {
        List<OffsetRange> ranges = ((ScrubResult.Damaged) verify(store)).ranges();
        assertThat(ranges).hasSize(1);
        assertThat(ranges.getFirst().contains(100 + victim)).isTrue();
        assertThat(ranges.getFirst().to() - ranges.getFirst().from())
            .as("narrowed by the index")
            .isLessThanOrEqualTo(6);
      }
      Files.write(log(), whole);
      Files.delete(root().resolve("marks"));
    }
  }

  @Test
  void takesABlockThatCannotBeReadForDamage() throws Exception {
    make();
    FaultyIo io = FaultyIo.around(FileChannelIo.create(32), directory.resolve("attic"), 1);
    try (SegmentStore store = open(io)) {
      io.add(
          Fault.failIf(
              t ->
                  t.kind() == Transfer.Kind.READ
                      && t.path().equals(log())
                      && t.position() < 8192
                      && t.position() + t.sizeBytes() > 4096,
              Errno.EIO));
      List<OffsetRange> ranges = ((ScrubResult.Damaged) verify(store)).ranges();
      assertThat(ranges).hasSize(1);
      assertThat(ranges.getFirst().from()).isBetween(110L, 116L);
      assertThat(ranges.getFirst().to()).isBetween(124L, 131L);
      assertThat(store.segments()).as("the store lives").containsExactly(ID);
    }
  }

  @Test
  void findsEveryFlippedBitOfTheFooterAndALostOne() throws Exception {
    make();
    byte[] whole = Files.readAllBytes(footer());
    try (SegmentStore store = open()) {
      for (int bit = 0; bit < whole.length * 8; bit += 11) {
        flip(footer(), bit / 8, bit % 8);
        ScrubResult result = verify(store);
        assertThat(result).as("bit " + bit).isInstanceOf(ScrubResult.Damaged.class);
        assertThat(((ScrubResult.Damaged) result).ranges()).isEmpty();
        Files.write(footer(), whole);
      }
      Files.delete(footer());
      assertThat(((ScrubResult.Damaged) verify(store)).problem()).contains("missing");
      Files.write(footer(), whole);
      assertThat(verify(store)).isInstanceOf(ScrubResult.Healthy.class);
    }
  }

  @Test
  void findsEveryCut() throws Exception {
    int size = make();
    byte[] whole = Files.readAllBytes(log());
    for (int cut = 0; cut < whole.length; cut += 97) {
      try (RandomAccessFile file = new RandomAccessFile(log().toFile(), "rw")) {
        file.setLength(cut);
      }
      try (SegmentStore store = open()) {
        List<OffsetRange> ranges = ((ScrubResult.Damaged) verify(store)).ranges();
        assertThat(ranges).as("cut to " + cut).hasSize(1);
        assertThat(ranges.getFirst())
            .as("cut to " + cut)
            .isEqualTo(new OffsetRange(100 + cut / size, END));
      }
      Files.write(log(), whole);
      Files.delete(root().resolve("marks"));
    }
  }

  @Test
  void keepsToItsSpeedAndEndsWithTheStore() throws Exception {
    SegmentStore store = open();
    TestLog log = TestLog.open(store, TestLog.spec(1));
    for (int i = 0; i < 3; i++) {
      log.append(TestLog.batch(1 << 20, i, i));
    }
    log.awaitDurable();
    store.seal(ID, 103, new byte[] {1}).toCompletableFuture().join();
    long start = System.nanoTime();
    assertThat(store.verify(ID, 4L << 20).toCompletableFuture().get())
        .isInstanceOf(ScrubResult.Healthy.class);
    assertThat(Duration.ofNanos(System.nanoTime() - start)).isBetween(Duration.ofMillis(750), SOON);
    CompletableFuture<ScrubResult> slow = store.verify(ID, 1).toCompletableFuture();
    CompletableFuture<ScrubResult> waiting = store.verify(ID, 1).toCompletableFuture();
    assertThatThrownBy(() -> store.verify(ID, 0)).isInstanceOf(IllegalArgumentException.class);
    Thread.sleep(50);
    assertThat(slow).isNotDone();
    store.close();
    assertThat(slow).failsWithin(SOON);
    assertThat(waiting).failsWithin(SOON);
    assertThat(store.verify(ID, 1).toCompletableFuture()).failsWithin(SOON);
  }

  @Test
  void doesNotKeepAStoreOpenWhenItWaitsForBackgroundWork() throws Exception {
    make();
    CompletableFuture<Void> isBusy = new CompletableFuture<>();
    CompletableFuture<Void> goOn = new CompletableFuture<>();
    CompletableFuture<Void> isRead = new CompletableFuture<>();
    SegmentStore store =
        open(
            new ForwardingIo(FileChannelIo.create(32)) {
              @Override
              public void rename(Path from, Path to) throws IOException {
                isBusy.complete(null);
                goOn.join();
                super.rename(from, to);
              }

              @Override
              public void close(StorageFile file) {
                super.close(file);
                if (file.path().equals(log())) {
                  isRead.complete(null);
                }
              }
            });
    CompletableFuture<Void> closed;
    try {
      var _ = store.fence(List.of(new FenceRequest(TestLog.spec(2), 1, TestLog.TABLE)));
      isBusy.join();
      var _ = store.verify(ID, 1L << 30);
      isRead.join();
      closed = CompletableFuture.runAsync(store::close);
      Waits.await()
          .alias("background work is told to end")
          .until(
              () ->
                  store.delete(new SegmentId(99)).toCompletableFuture().isCompletedExceptionally());
    } finally {
      goOn.complete(null);
    }
    assertThat(closed).succeedsWithin(SOON);
  }

  @Test
  void refusesWhatIsNotSealedOrNotHere() throws Exception {
    try (SegmentStore store = open()) {
      TestLog log = TestLog.open(store, TestLog.spec(1));
      log.append(TestLog.batch(10, 1, 1));
      assertThat(store.verify(ID, 100).toCompletableFuture()).failsWithin(SOON);
      assertThat(store.verify(new SegmentId(2), 100).toCompletableFuture()).failsWithin(SOON);
    }
  }
}
