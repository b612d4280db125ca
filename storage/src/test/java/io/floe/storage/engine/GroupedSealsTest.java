package io.floe.storage.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.model.LogSlice;
import io.floe.model.SegmentId;
import io.floe.model.batch.ChainDigest;
import io.floe.storage.BatchRun;
import io.floe.storage.FenceRequest;
import io.floe.storage.MemoryDirectory;
import io.floe.storage.SegmentCopy;
import io.floe.storage.SegmentSpec;
import io.floe.storage.SegmentStore;
import io.floe.storage.StoreException;
import io.floe.storage.StoreSettings;
import io.floe.storage.StoreTuning;
import io.floe.storage.TestLog;
import io.floe.storage.TestLogging;
import io.floe.storage.io.StorageFile;
import io.floe.storage.io.StorageIo;
import io.floe.storage.io.channel.FileChannelIo;
import io.floe.testsupport.Waits;
import io.floe.testsupport.disk.FaultyIo;
import io.floe.testsupport.disk.ForwardingIo;
import io.floe.testsupport.disk.PowerLoss;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Seals, deletions and installs of copies that wait for the maintenance thread together share
/// their syncs.
class GroupedSealsTest {
  private static final StoreTuning TUNING = new StoreTuning(64 << 10, 30_000_000_000L, 16);
  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final int SEGMENTS = 3;
  private static final long BASE = 100;
  private static final long END = BASE + 1;

  @TempDir(factory = MemoryDirectory.class)
  Path directory;

  @BeforeAll
  static void quiet() {
    TestLogging.quiet();
  }

  /// Records the steps that follow [#release].
  private static final class Steps extends ForwardingIo {
    final List<String> seen = new CopyOnWriteArrayList<>();
    volatile Consumer<String> onStep = _ -> {};
    volatile String fileWithoutSpace = "";
    private final Semaphore held = new Semaphore(0);
    private final Semaphore released = new Semaphore(0);
    private volatile boolean isHolding;

    Steps(StorageIo io) {
      super(io);
    }

    /// Blocks the maintenance thread at the end of a fence.
    void hold(SegmentStore store) {
      isHolding = true;
      var fenced = store.fence(List.of(fenceOf(99))).toCompletableFuture();
      Waits.await().until(() -> held.availablePermits() > 0 || fenced.isDone());
      assertThat(held.tryAcquire()).as("the fence syncs its directory").isTrue();
    }

    void release() {
      seen.clear();
      released.release();
    }

    private void step(String what, Path path) {
      seen.add(what + " " + path.getFileName());
      onStep.accept(what);
    }

    @Override
    public StorageFile open(Path path, Mode mode, boolean direct) throws IOException {
      if (path.getFileName().toString().equals(fileWithoutSpace)) {
        throw new FileSystemException(path.toString(), null, "No space left on device");
      }
      return super.open(path, mode, direct);
    }

    @Override
    public void sync(StorageFile file, long operation) {
      step("sync", file.path());
      super.sync(file, operation);
    }

    @Override
    public void rename(Path from, Path to) throws IOException {
      step("rename", to);
      super.rename(from, to);
    }

    @Override
    public void delete(Path path) throws IOException {
      step("delete", path);
      super.delete(path);
    }

    @Override
    public void syncDirectory(Path synced) throws IOException {
      step("sync", synced);
      super.syncDirectory(synced);
      if (isHolding) {
        isHolding = false;
        held.release();
        released.acquireUninterruptibly();
      }
    }
  }

  private static FenceRequest fenceOf(long id) {
    return new FenceRequest(TestLog.spec(id), 1, TestLog.TABLE);
  }

  private static SegmentStore open(Path path, StorageIo io) throws StoreException {
    StoreSettings settings =
        new StoreSettings(
            path, StoreSettings.Io.FILE_CHANNEL, 1 << 20, 1 << 20, 16 << 20, 64, 1024, 1 << 20, 1);
    return SegmentStores.open(settings, TUNING, () -> io);
  }

  private static void fill(SegmentStore store) throws InterruptedException {
    for (int id = 1; id <= SEGMENTS; id++) {
      TestLog log = TestLog.open(store, TestLog.spec(id));
      log.append(TestLog.batch(200, id, 1_000));
      log.awaitDurable();
    }
  }

  private static CompletableFuture<Void> seal(SegmentStore store, long id, long end, byte[] table) {
    return store.seal(new SegmentId(id), end, table).toCompletableFuture();
  }

  private static List<CompletableFuture<Void>> sealAll(SegmentStore store, byte[] table) {
    return LongStream.rangeClosed(1, SEGMENTS).mapToObj(id -> seal(store, id, END, table)).toList();
  }

  private static void assertDone(List<CompletableFuture<Void>> all) {
    all.forEach(each -> assertThat(each).succeedsWithin(TIMEOUT));
  }

  @Test
  void aGroupSyncsItsFootersThenTheirDirectoryOnceAndThenDeletesTheDescriptors() throws Exception {
    Steps io = new Steps(FileChannelIo.create(16));
    try (SegmentStore store = open(directory, io)) {
      fill(store);
      io.hold(store);
      List<CompletableFuture<Void>> seals = sealAll(store, TestLog.TABLE);
      assertThat(store.producerStateOfPendingSeal(new SegmentId(1))).isEqualTo(TestLog.TABLE);
      io.release();
      assertDone(seals);
      assertThat(store.producerStateOfPendingSeal(new SegmentId(1))).isNull();
      assertThat(io.seen)
          .containsSubsequence(
              "sync 1.footer.tmp",
              "sync 3.footer.tmp",
              "rename 1.footer",
              "rename 3.footer",
              "sync 00",
              "delete 1.open",
              "delete 3.open")
          .containsOnlyOnce("sync 00");
    }
  }

  /// Commits wait for what the disk has in hand.
  @Test
  void largeFootersAreSyncedOneAfterAnother() throws Exception {
    Steps io = new Steps(FileChannelIo.create(16));
    try (SegmentStore store = open(directory, io)) {
      fill(store);
      io.hold(store);
      List<CompletableFuture<Void>> seals =
          List.of(
              seal(store, 1, END, new byte[200 << 10]),
              seal(store, 2, END, new byte[200 << 10]),
              seal(store, 3, END, new byte[300 << 10]));
      io.release();
      assertDone(seals);
      assertThat(io.seen)
          .containsSubsequence(
              "rename 1.footer",
              "sync 2.footer.tmp",
              "rename 2.footer",
              "sync 3.footer.tmp",
              "sync 3.footer.tmp",
              "rename 3.footer");
      assertThat(store.producerState(new SegmentId(3)).toCompletableFuture().join())
          .hasSize(300 << 10);
    }
  }

  @Test
  void aSealThatFailsLeavesTheRestOfItsGroupAloneAndCanBeRepeated() throws Exception {
    Steps io = new Steps(FileChannelIo.create(16));
    try (SegmentStore store = open(directory, io)) {
      fill(store);
      io.hold(store);
      io.fileWithoutSpace = "2.footer.tmp";
      CompletableFuture<Void> beyondTheEnd = seal(store, 1, END + 1, TestLog.TABLE);
      CompletableFuture<Void> withoutSpace = seal(store, 2, END, TestLog.TABLE);
      CompletableFuture<Void> sound = seal(store, 3, END, TestLog.TABLE);
      io.release();
      assertDone(List.of(sound));
      assertFails(beyondTheEnd, StoreException.Category.IO);
      assertFails(withoutSpace, StoreException.Category.NO_SPACE);
      assertThat(io.seen).doesNotContain("delete 1.open", "delete 2.open");

      io.fileWithoutSpace = "";
      assertDone(sealAll(store, TestLog.TABLE));
    }
  }

  private static void assertFails(CompletableFuture<Void> seal, StoreException.Category category) {
    assertThat(seal)
        .failsWithin(TIMEOUT)
        .withThrowableOfType(ExecutionException.class)
        .havingCause()
        .hasFieldOrPropertyWithValue("category", category);
  }

  @Test
  void aSealOvertakesNoOtherTaskAndNotAnEarlierSealOfItsSegment() throws Exception {
    Steps io = new Steps(FileChannelIo.create(16));
    try (SegmentStore store = open(directory, io)) {
      fill(store);
      io.hold(store);
      List<CompletableFuture<Void>> all =
          List.of(
              seal(store, 1, END, TestLog.TABLE),
              seal(store, 1, END, new byte[0]),
              store.delete(new SegmentId(2)).toCompletableFuture(),
              seal(store, 2, END, TestLog.TABLE));
      io.release();
      assertDone(all);
      assertThat(io.seen).doesNotContain("rename 2.footer");
      assertThat(store.producerState(new SegmentId(1)).toCompletableFuture().join())
          .isEqualTo(TestLog.TABLE);
    }
  }

  @Test
  void deletedEmptyReplicasShareOneWriteOfTheFencesAndDoNotComeBack() throws Exception {
    FaultyIo disk = FaultyIo.around(FileChannelIo.create(16), directory.resolve("attic"), 1);
    Steps io = new Steps(disk);
    try (SegmentStore store = open(directory.resolve("store"), io)) {
      store.fence(List.of(fenceOf(1), fenceOf(2), fenceOf(3))).toCompletableFuture().join();
      io.hold(store);
      List<CompletableFuture<Void>> deletions = new ArrayList<>();
      for (int id = 1; id <= SEGMENTS; id++) {
        deletions.add(store.delete(new SegmentId(id)).toCompletableFuture());
      }
      io.release();
      assertDone(deletions);
      assertThat(io.seen).containsOnlyOnce("rename fences-0");
      disk.cutPower();
    }
    disk.applyPowerLoss(PowerLoss.everythingUnsynced());
    try (SegmentStore store = open(directory.resolve("store"), FileChannelIo.create(16))) {
      assertThat(store.segments()).containsExactly(new SegmentId(99));
    }
  }

  @Test
  void afterManyFencesFootersWaitASecondAndNewSegmentsAreStillServed() throws Exception {
    Steps io = new Steps(FileChannelIo.create(16));
    try (SegmentStore store = open(directory, io)) {
      fill(store);
      long beforeNanos = System.nanoTime();
      fenceMany(store);
      CompletableFuture<Long> sealedNanos =
          seal(store, 1, END, TestLog.TABLE).thenApply(_ -> System.nanoTime());
      TestLog next = TestLog.open(store, TestLog.spec(10));
      next.append(TestLog.batch(200, 0, 1_000));
      next.awaitDurable();
      assertThat(sealedNanos).succeedsWithin(TIMEOUT);
      assertThat(Duration.ofNanos(sealedNanos.join() - beforeNanos))
          .isGreaterThanOrEqualTo(Duration.ofSeconds(1));
    }
  }

  @Test
  void closingTheStoreFinishesTheSealsThatWait() throws Exception {
    List<CompletableFuture<Void>> seals;
    try (SegmentStore store = open(directory, FileChannelIo.create(16))) {
      fill(store);
      fenceMany(store);
      seals = sealAll(store, TestLog.TABLE);
    }
    assertThat(seals).allSatisfy(seal -> assertThat(seal).isCompleted());
  }

  private static void fenceMany(SegmentStore store) {
    List<FenceRequest> many = LongStream.range(100, 200).mapToObj(id -> fenceOf(id)).toList();
    store.fence(many).toCompletableFuture().join();
  }

  @Test
  void aPowerLossAtAnyStepOfAGroupLosesNoRecordAndNoReportedSeal() throws Exception {
    int step = 0;
    while (!sealsCompleteBefore(step)) {
      step++;
    }
    assertThat(step).isGreaterThan(3 * SEGMENTS);
  }

  private boolean sealsCompleteBefore(int step) throws Exception {
    Path path = directory.resolve("store" + step);
    FaultyIo disk =
        FaultyIo.around(FileChannelIo.create(16), directory.resolve("attic" + step), step);
    Steps io = new Steps(disk);
    List<Boolean> areReported;
    try (SegmentStore store = open(path, io)) {
      fill(store);
      io.hold(store);
      List<CompletableFuture<Void>> seals = sealAll(store, TestLog.TABLE);
      AtomicInteger left = new AtomicInteger(step);
      io.onStep =
          _ -> {
            if (left.getAndDecrement() == 0) {
              disk.cutPower();
            }
          };
      io.release();
      areReported =
          seals.stream().map(seal -> seal.handle((_, failure) -> failure == null).join()).toList();
      disk.cutPower();
    }
    disk.applyPowerLoss(step % 2 == 0 ? PowerLoss.everythingUnsynced() : PowerLoss.seeded(step));
    try (SegmentStore store = open(path, FileChannelIo.create(16))) {
      for (int i = 0; i < SEGMENTS; i++) {
        SegmentId id = new SegmentId(i + 1);
        try (LogSlice slice = store.reads().read(id, BASE, END, 1 << 20)) {
          assertThat(slice.nextOffset()).as("segment %s at step %s", id, step).isEqualTo(END);
        }
        if (areReported.get(i) || store.status(id) == null) {
          assertThat(store.producerState(id).toCompletableFuture())
              .as("footer of segment %s at step %s", id, step)
              .succeedsWithin(TIMEOUT)
              .isEqualTo(TestLog.TABLE);
        }
      }
    }
    return !areReported.contains(false);
  }

  @Test
  void copiesAreInstalledTogetherAndOneWithoutSpaceFailsAlone() throws Exception {
    int overheadBytes = TestLog.batch(4_000, 1, 1_000).remaining() - 4_000;
    // Of a whole block, so that nothing is left to write when a copy is finished.
    ByteBuffer batch = TestLog.stamped(TestLog.batch(4_096 - overheadBytes, 1, 1_000), BASE);
    Steps io = new Steps(FileChannelIo.create(16));
    try (SegmentStore store = open(directory, io)) {
      List<SegmentCopy> copies = new ArrayList<>();
      for (int id = 1; id <= SEGMENTS; id++) {
        copies.add(store.beginCopy(TestLog.spec(id)));
        copies.getLast().append(batch.duplicate()).toCompletableFuture().join();
      }
      io.hold(store);
      io.fileWithoutSpace = "2.copied.tmp";
      List<CompletableFuture<Void>> installs =
          copies.stream().map(each -> finish(each, batch)).toList();
      io.release();

      assertDone(List.of(installs.get(0), installs.get(2)));
      assertThat(installs.get(1)).isCompletedExceptionally();
      assertThat(io.seen)
          .filteredOn(step -> step.matches("(sync|rename) (00|\\d\\.(copy|copied|log|footer))"))
          .containsExactly(
              "sync 1.copy",
              "sync 2.copy",
              "sync 3.copy",
              "sync 00",
              "rename 1.copied",
              "rename 3.copied",
              "sync 00",
              "rename 1.log",
              "rename 3.log",
              "sync 00",
              "rename 1.footer",
              "rename 3.footer");
      assertThat(store.holds(new SegmentId(2))).isFalse();

      io.fileWithoutSpace = "";
      assertDone(List.of(finish(copies.get(1), batch)));
      assertThat(store.holds(new SegmentId(2))).isTrue();
    }
  }

  private static CompletableFuture<Void> finish(SegmentCopy copy, ByteBuffer batch) {
    SegmentSpec spec = copy.spec();
    long start = ChainDigest.start(spec.id().value());
    long digest = BatchRun.verify(batch, BASE, spec.epoch(), false, start).digest();
    return copy.finish(END, digest, TestLog.TABLE).toCompletableFuture();
  }
}
