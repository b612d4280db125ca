package io.floe.storage.engine;

import static io.floe.storage.engine.TestDisks.END;
import static io.floe.storage.engine.TestDisks.GIB;
import static io.floe.storage.engine.TestDisks.TABLE_AT_END;
import static io.floe.storage.engine.TestDisks.assertWhole;
import static io.floe.storage.engine.TestDisks.write;
import static io.floe.storage.engine.TestDisks.writeSealed;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.floe.model.LogSlice;
import io.floe.model.SegmentId;
import io.floe.storage.FenceAnswer;
import io.floe.storage.FenceRequest;
import io.floe.storage.MemoryDirectory;
import io.floe.storage.SegmentSpec;
import io.floe.storage.SegmentStore;
import io.floe.storage.StoreDisk;
import io.floe.storage.TestLog;
import io.floe.storage.TestLogging;
import io.floe.storage.format.StoreLayout;
import io.floe.testsupport.disk.FaultyIo;
import io.floe.testsupport.disk.ForwardingIo;
import io.floe.testsupport.disk.PowerLoss;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Emptying a disk that was taken off the list.
class DiskDrainTest {
  private static final SegmentId ONE = new SegmentId(1);

  @TempDir(factory = MemoryDirectory.class)
  Path root;

  private TestDisks disks;

  @BeforeEach
  void makeDisks() {
    TestLogging.quiet();
    disks = new TestDisks(root);
  }

  private static ConditionFactory soon() {
    return await().atMost(Duration.ofSeconds(60)).pollInterval(Duration.ofMillis(5));
  }

  private void fillB(int segments) throws Exception {
    try (SegmentStore store = disks.open("b")) {
      writeSealed(store, segments);
    }
  }

  @Test
  void movesSealedSegmentsUnderReadersAndThenForgetsTheDisk() throws Exception {
    fillB(20);
    StoreLayout b = new StoreLayout(disks.path("b"));
    Files.setLastModifiedTime(b.log(ONE), FileTime.fromMillis(4_000));
    Files.setLastModifiedTime(b.footer(ONE), FileTime.fromMillis(5_000));
    try (SegmentStore store = disks.open("b")) {
      write(store, 21);
    }

    try (SegmentStore store = disks.open("a")) {
      assertThat(store.disks()).extracting(StoreDisk::isCordoned).containsExactly(false, true);
      while (disks.on(store, "b").size() > 1) {
        SegmentId next = disks.on(store, "b").getFirst();
        assertThat(store.segments()).hasSize(21);
        assertWhole(store, next.value());
      }
      assertThat(store.stranded()).extracting(SegmentSpec::id).containsExactly(new SegmentId(21));
      assertThat(store.disks()).hasSize(2);
      TestDisks.seal(store, 21);
      soon().until(() -> store.disks().size() == 1);
      assertThat(store.reads().summary(ONE).writtenMillis()).isEqualTo(5_000);
    }

    Files.move(disks.path("b"), disks.path("away"));
    try (SegmentStore store = SegmentStores.open(disks.settings("a"))) {
      for (long id = 1; id <= 21; id++) {
        assertWhole(store, id);
        assertThat(store.producerState(new SegmentId(id)).toCompletableFuture().join())
            .isEqualTo(TABLE_AT_END);
      }
    }
  }

  @Test
  void aReadFollowsASegmentThatMovesAfterItWasLookedUp() throws Exception {
    fillB(1);
    disks.usableBytes.put("a", 0L);
    try (SegmentStore store = disks.open("a")) {
      RoutedReads.Read<Long> overtaken =
          reads -> {
            disks.usableBytes.put("a", GIB);
            soon().until(() -> disks.on(store, "b").isEmpty());
            return reads.summary(ONE).sizeBytes();
          };

      assertThat(((RoutedReads) store.reads()).route(ONE, overtaken))
          .isEqualTo(TestDisks.contents(1).remaining());
    }
  }

  @Test
  void emptiesTheFirstDiskToo() throws Exception {
    try (SegmentStore store = disks.open()) {
      writeSealed(store, 2);
    }
    try (SegmentStore store = disks.open("b")) {
      soon().until(() -> disks.on(store, "a").isEmpty());

      assertThat(disks.on(store, "b")).hasSize(2);
      assertThat(store.disks()).extracting(StoreDisk::isCordoned).containsExactly(true, false);
    }
  }

  @Test
  void aMovingSegmentIsSealedForFencesAndIsDeletedFromBothDisks() throws Exception {
    fillB(1);
    CompletableFuture<Void> reached = new CompletableFuture<>();
    CompletableFuture<Void> gate = new CompletableFuture<>();
    disks.wrapper =
        (_, io) ->
            new ForwardingIo(io) {
              @Override
              public void rename(Path from, Path to) throws IOException {
                if (to.toString().endsWith(StoreLayout.COPIED)) {
                  reached.complete(null);
                  gate.join();
                }
                super.rename(from, to);
              }
            };
    try (SegmentStore store = disks.open("a")) {
      reached.join();
      CompletableFuture<Void> deleted;
      try {
        assertThat(store.fence(List.of(new FenceRequest(TestLog.spec(1), 1, TestLog.TABLE))))
            .isCompletedWithValue(
                List.of(new FenceAnswer.Refused(ONE, FenceAnswer.Refused.Reason.SEALED, 0)));
        assertThatThrownBy(() -> TestLog.open(store, TestLog.spec(1)))
            .hasMessageContaining("in the store already");
        assertThat(store.beginCopy(TestLog.spec(1)).append(TestDisks.contents(1)))
            .isCompletedExceptionally();
        deleted = store.delete(ONE).toCompletableFuture();
        assertWhole(store, 1);
      } finally {
        gate.complete(null);
      }
      deleted.join();
      assertThat(store.segments()).isEmpty();
    }
    try (SegmentStore store = disks.open("a")) {
      assertThat(store.segments()).isEmpty();
    }
  }

  @Test
  void leavesWhatIsDamagedOrBeingCopiedAndWaitsForRoom() throws Exception {
    fillB(3);
    try (RandomAccessFile file =
        new RandomAccessFile(new StoreLayout(disks.path("b")).log(ONE).toFile(), "rw")) {
      file.seek(300);
      file.write(new byte[64]);
    }
    disks.usableBytes.put("a", 200L << 20);
    try (SegmentStore store = disks.open("a")) {
      var _ = store.beginCopy(TestLog.spec(2));
      await().during(Duration.ofMillis(300)).until(() -> disks.on(store, "a").isEmpty());

      disks.usableBytes.put("a", GIB);
      soon().until(() -> disks.on(store, "b").size() < 3);
      assertThat(disks.on(store, "a")).containsExactly(new SegmentId(3));
      assertThat(disks.on(store, "b")).containsExactly(ONE, new SegmentId(2));
    }
  }

  @Test
  void keepsTheDiskWhileAReaderHoldsOneOfItsFiles() throws Exception {
    fillB(1);
    disks.usableBytes.put("a", 0L);
    try (SegmentStore store = disks.open("a")) {
      try (LogSlice slice = store.reads().read(ONE, 100, END, 1 << 20)) {
        disks.usableBytes.put("a", GIB);
        soon().until(() -> disks.on(store, "b").isEmpty());
        await().during(Duration.ofMillis(300)).until(() -> store.disks().size() == 2);
        assertThat(slice.asBuffer()).isEqualTo(TestDisks.contents(1));
      }
      soon().until(() -> store.disks().size() == 1);
    }
  }

  @Test
  void closingEndsASlowMove() throws Exception {
    fillB(1);
    disks.moveBytesPerSecond = 1;
    Path copy = new StoreLayout(disks.path("a")).copy(ONE);
    try (SegmentStore store = disks.open("a")) {
      soon().until(() -> Files.exists(copy));
      assertThat(disks.on(store, "b")).containsExactly(ONE);
    }
    assertThat(copy).doesNotExist();
  }

  /// The power fails before each directory sync of a move and of the removal of the disk.
  @Test
  void losesNothingWhenThePowerFailsDuringAMove() throws Exception {
    cutEverywhere(0);
  }

  @Test
  @Tag("full")
  void losesNothingWhateverAPowerFailureKeeps() throws Exception {
    for (int seed = 1; seed <= 10; seed++) {
      cutEverywhere(seed);
    }
  }

  private void cutEverywhere(int seed) throws Exception {
    int cutAt = 0;
    while (isCutDuringMove(++cutAt, seed)) {
      assertThat(cutAt).isLessThan(100);
    }
    assertThat(cutAt).as("the syncs of a move").isGreaterThan(5);
  }

  private boolean isCutDuringMove(int cutAt, int seed) throws Exception {
    Path run = Files.createDirectory(root.resolve(seed + "-" + cutAt));
    disks = new TestDisks(run);
    fillB(1);
    List<FaultyIo> ios = new CopyOnWriteArrayList<>();
    AtomicInteger syncsLeft = new AtomicInteger(cutAt);
    disks.wrapper =
        (disk, real) -> {
          FaultyIo io = FaultyIo.around(real, run.resolve("attic-" + disk), seed);
          ios.add(io);
          return new ForwardingIo(io) {
            @Override
            public void syncDirectory(Path directory) throws IOException {
              boolean isRunning = !Thread.currentThread().getName().equals("floe-store-directory");
              if (isRunning && syncsLeft.decrementAndGet() == 0) {
                ios.forEach(FaultyIo::cutPower);
              }
              super.syncDirectory(directory);
            }
          };
        };
    try (SegmentStore store = disks.openBeforeUpgrade("a")) {
      soon().until(() -> syncsLeft.get() <= 0 || store.disks().size() == 1);
    }
    for (FaultyIo io : ios) {
      io.applyPowerLoss(seed == 0 ? PowerLoss.everythingUnsynced() : PowerLoss.seeded(seed));
    }

    disks.wrapper = (_, io) -> io;
    try (SegmentStore store = disks.open("a", "b")) {
      assertWhole(store, 1);
      assertThat(disks.on(store, "a").size() + disks.on(store, "b").size())
          .as("replicas after cut %d, seed %d", cutAt, seed)
          .isOne();
    }
    return syncsLeft.get() <= 0;
  }
}
