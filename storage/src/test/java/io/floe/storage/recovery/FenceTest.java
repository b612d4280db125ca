package io.floe.storage.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.floe.model.SegmentId;
import io.floe.model.batch.ChainDigest;
import io.floe.storage.BatchRun;
import io.floe.storage.Fence;
import io.floe.storage.FenceAnswer;
import io.floe.storage.FenceRequest;
import io.floe.storage.MemoryDirectory;
import io.floe.storage.OffsetRange;
import io.floe.storage.OpenSegment;
import io.floe.storage.ReplicaStatus;
import io.floe.storage.SegmentStore;
import io.floe.storage.SlowIo;
import io.floe.storage.StoreException;
import io.floe.storage.StoreSettings;
import io.floe.storage.StoreTuning;
import io.floe.storage.TestLog;
import io.floe.storage.TestLogging;
import io.floe.storage.engine.SegmentStores;
import io.floe.storage.format.StoreFences;
import io.floe.storage.io.Errno;
import io.floe.storage.io.channel.FileChannelIo;
import io.floe.testsupport.disk.Fault;
import io.floe.testsupport.disk.FaultyIo;
import io.floe.testsupport.disk.ForwardingIo;
import io.floe.testsupport.disk.PowerLoss;
import io.floe.testsupport.disk.Transfer;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What a fence promises: it stops at once, it is durable before it is told, it is never forgotten.
class FenceTest {
  private static final SegmentId ID = new SegmentId(1);
  private static final Duration SOON = Duration.ofSeconds(60);

  @TempDir(factory = MemoryDirectory.class)
  Path directory;

  @BeforeAll
  static void quiet() {
    TestLogging.quiet();
  }

  private Path root() {
    return directory.resolve("store");
  }

  private StoreSettings settings() {
    return new StoreSettings(
        root(), StoreSettings.Io.FILE_CHANNEL, 8 << 20, 16 << 20, 16 << 20, 64, 4096, 64 << 10, 2);
  }

  private SegmentStore open(io.floe.storage.io.StorageIo io) throws StoreException {
    return SegmentStores.open(
        settings(), new StoreTuning(256 << 10, 30_000_000_000L, 32), () -> io);
  }

  private SegmentStore open() throws StoreException {
    return open(FileChannelIo.create(32));
  }

  private FaultyIo faulty() {
    return FaultyIo.around(FileChannelIo.create(32), directory.resolve("attic"), 1);
  }

  private static FenceRequest request(long id, long attempt) {
    return new FenceRequest(TestLog.spec(id), attempt, TestLog.TABLE);
  }

  private static List<FenceAnswer> fence(SegmentStore store, FenceRequest... requests) {
    return store.fence(List.of(requests)).toCompletableFuture().join();
  }

  private static FenceAnswer.Fenced fenced(SegmentStore store, long id, long attempt) {
    FenceAnswer answer = fence(store, request(id, attempt)).getFirst();
    assertThat(answer).isInstanceOf(FenceAnswer.Fenced.class);
    return (FenceAnswer.Fenced) answer;
  }

  /// A partition that nobody can write waits for it; the deletion of a topic may take minutes.
  @Test
  void comesBeforeDeletionsThatWereAskedForEarlier() throws Exception {
    int segments = 10;
    CountDownLatch isAsked = new CountDownLatch(1);
    ForwardingIo io =
        new ForwardingIo(FileChannelIo.create(32)) {
          @Override
          public void rename(Path from, Path to) throws IOException {
            if (to.endsWith("2.deleted")) {
              await(isAsked);
            }
            super.rename(from, to);
          }
        };
    try (SegmentStore store = open(io)) {
      for (int id = 1; id <= segments; id++) {
        TestLog log = TestLog.open(store, TestLog.spec(id));
        log.append(TestLog.batch(10, id, 1));
        log.awaitDurable();
      }
      List<CompletableFuture<Void>> deletions = new ArrayList<>();
      for (int id = 2; id <= segments; id++) {
        deletions.add(store.delete(new SegmentId(id)).toCompletableFuture());
      }
      CompletableFuture<List<FenceAnswer>> fencing =
          store.fence(List.of(request(1, 1))).toCompletableFuture();
      // Runs on the thread that deletes, before it goes on.
      CompletableFuture<Boolean> wasFencedFirst =
          deletions.getLast().thenApply(_ -> fencing.isDone());
      isAsked.countDown();
      assertThat(fencing.join()).singleElement().isInstanceOf(FenceAnswer.Fenced.class);
      assertThat(wasFencedFirst.join()).isTrue();
      deletions.forEach(CompletableFuture::join);
    }
  }

  private static boolean isFences(Transfer transfer) {
    return transfer.path().getFileName().toString().startsWith("fences-");
  }

  @Test
  void reportsWhatIsDurableBehindTheFence() throws Exception {
    try (SegmentStore store = open()) {
      TestLog log = TestLog.open(store, TestLog.spec(1));
      log.append(TestLog.batch(10, 1, 1));
      log.awaitDurable();
      log.append(TestLog.batch(10, 2, 1, 2));
      log.append(TestLog.batch(10, 3, 1));
      // What was taken before is in flight, and settled first.
      FenceAnswer.Fenced fenced = fenced(store, 1, 4);
      assertThat(fenced.durableEnd()).isEqualTo(104);
      assertThat(fenced.digest()).isEqualTo(log.segment().digest());
      assertThat(fenced.incarnation()).isEqualTo(store.incarnation());
      assertThat(fenced.attempt()).isEqualTo(4);
      assertThat(fenced.damaged()).isEmpty();
      assertThat(fenced.inDoubt()).isEqualTo(new OffsetRange(104, 104));
      assertThat(log.reported()).as("durable before the report").isEqualTo(104);
      assertThat(store.fences()).containsExactly(new Fence(ID, 4));
    }
  }

  @Test
  void waitsForWhatIsInFlight() throws Exception {
    SlowIo io = new SlowIo(".journal");
    try (SegmentStore store = open(io)) {
      TestLog log = TestLog.open(store, TestLog.spec(1));
      log.append(TestLog.batch(10, 1, 1));
      log.awaitDurable();
      io.hold(true);
      log.append(TestLog.batch(10, 2, 1));
      io.awaitHeld();
      CompletableFuture<List<FenceAnswer>> fencing =
          store.fence(List.of(request(1, 1))).toCompletableFuture();
      Thread.sleep(200);
      boolean isEarly = fencing.isDone();
      io.hold(false);
      assertThat(isEarly).as("told while a byte is on its way").isFalse();
      assertThat(fencing).succeedsWithin(SOON);
      FenceAnswer.Fenced fenced = (FenceAnswer.Fenced) fencing.join().getFirst();
      assertThat(fenced.durableEnd()).isEqualTo(102);
    }
  }

  @Test
  void stopsNormalAppendsAtOnceAndForEver() throws Exception {
    CountDownLatch release = new CountDownLatch(1);
    FaultyIo io = faulty();
    try (SegmentStore store = open(io)) {
      TestLog log = TestLog.open(store, TestLog.spec(1));
      log.append(TestLog.batch(10, 1, 1));
      log.awaitDurable();
      assertThat(log.reserve(5_000)).isEqualTo(OpenSegment.Space.READY);
      io.add(
          transfer -> {
            if (isFences(transfer)) {
              await(release);
            }
            return OptionalInt.empty();
          });
      CompletableFuture<List<FenceAnswer>> fencing =
          store.fence(List.of(request(1, 1))).toCompletableFuture();
      // Not durable yet, and stopped.
      assertThat(log.segment().reserve(10)).isEqualTo(OpenSegment.Space.FAILED);
      log.segment().append(TestLog.batch(10, 2, 1), 101);
      log.segment().append(TestLog.batch(10, 2, 1), 102);
      assertThat(log.segment().endOffset()).isEqualTo(101);
      assertThat(log.segment().fence()).isEqualTo(new Fence(ID, 1));
      assertThat(fencing).isNotDone();
      release.countDown();
      assertThat(fencing).succeedsWithin(SOON);
      assertThat(log.segment().sizeBytes()).isEqualTo(TestLog.batch(10, 1, 1).remaining());
    }
    try (SegmentStore store = open()) {
      assertThat(store.fences()).containsExactly(new Fence(ID, 1));
      TestLog log = TestLog.resume(store, TestLog.spec(1));
      assertThat(log.segment().fence()).isEqualTo(new Fence(ID, 1));
      assertThat(log.segment().reserve(10)).isEqualTo(OpenSegment.Space.FAILED);
      log.segment().append(TestLog.batch(10, 2, 1), 101);
      assertThat(log.segment().endOffset()).isEqualTo(101);
    }
  }

  private static void await(CountDownLatch latch) {
    try {
      latch.await(60, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  @Test
  void onlyTheHighestAttemptCounts() throws Exception {
    try (SegmentStore store = open()) {
      TestLog log = TestLog.open(store, TestLog.spec(1));
      log.append(TestLog.batch(10, 1, 1));
      assertThat(log.appendRecovery(1, TestLog.batch(10, 2, 1))).as("not fenced").isFalse();
      fenced(store, 1, 3);
      assertThat(fence(store, request(1, 2)))
          .containsExactly(
              new FenceAnswer.Refused(ID, FenceAnswer.Refused.Reason.HIGHER_ATTEMPT, 3));
      assertThat(fenced(store, 1, 3).durableEnd()).as("answered again").isEqualTo(101);
      assertThat(log.appendRecovery(2, TestLog.batch(10, 2, 1))).isFalse();
      assertThat(log.appendRecovery(3, TestLog.batch(10, 2, 1))).isTrue();
      assertThat(log.appendRecovery(7, TestLog.batch(10, 3, 1))).as("higher than mine").isTrue();
      assertThat(log.segment().reserveRecovery(4, 10)).isEqualTo(OpenSegment.Space.READY);
      fenced(store, 1, 5);
      assertThat(log.segment().reserveRecovery(4, 10)).isEqualTo(OpenSegment.Space.FAILED);
      assertThat(log.segment().appendRecovery(4, TestLog.batch(10, 4, 1), 103)).isFalse();
      assertThat(log.segment().endOffset()).isEqualTo(103);
      log.awaitDurable();
    }
    try (SegmentStore store = open()) {
      assertThat(store.fences()).containsExactly(new Fence(ID, 5));
      assertThat(fence(store, request(1, 4)).getFirst()).isInstanceOf(FenceAnswer.Refused.class);
      TestLog log = TestLog.resume(store, TestLog.spec(1));
      assertThat(log.appendRecovery(4, TestLog.batch(10, 5, 1))).isFalse();
      assertThat(log.appendRecovery(5, TestLog.batch(10, 5, 1))).isTrue();
      log.awaitDurable();
      assertThat(fenced(store, 1, 5).durableEnd()).isEqualTo(104);
    }
  }

  @Test
  void makesASegmentThatItDoesNotHoldEmptyAndFenced() throws Exception {
    try (SegmentStore store = open()) {
      FenceAnswer.Fenced fenced = fenced(store, 1, 1);
      assertThat(fenced.durableEnd()).isEqualTo(100);
      assertThat(fenced.digest()).isEqualTo(ChainDigest.start(1));
      assertThatThrownBy(() -> TestLog.open(store, TestLog.spec(1)))
          .as("a later OPEN")
          .isInstanceOf(IllegalArgumentException.class);
    }
    for (int opening = 0; opening < 2; opening++) {
      try (SegmentStore store = open()) {
        assertThat(store.segments()).containsExactly(ID);
        assertThat(store.recovered()).hasSize(1);
        assertThat(store.recovered().getFirst().endOffset()).isEqualTo(100);
        assertThat(store.producerStateAtBase(ID).toCompletableFuture().join())
            .isEqualTo(TestLog.TABLE);
        assertThatThrownBy(() -> TestLog.open(store, TestLog.spec(1)))
            .isInstanceOf(IllegalArgumentException.class);
        assertThat(fenced(store, 1, 1).durableEnd()).isEqualTo(100);
      }
    }
    try (SegmentStore store = open()) {
      TestLog log = TestLog.resume(store, TestLog.spec(1));
      assertThat(log.segment().reserve(10)).isEqualTo(OpenSegment.Space.FAILED);
      assertThat(log.appendRecovery(1, TestLog.batch(10, 5, 1))).isTrue();
      log.awaitDurable();
    }
    try (SegmentStore store = open()) {
      assertThat(store.recovered().getFirst().endOffset()).isEqualTo(101);
      assertThat(store.fences()).containsExactly(new Fence(ID, 1));
      store.seal(ID, 101, new byte[] {9}).toCompletableFuture().join();
      assertThat(store.fences()).isEmpty();
      assertThat(fence(store, request(1, 9)))
          .containsExactly(new FenceAnswer.Refused(ID, FenceAnswer.Refused.Reason.SEALED, 0));
    }
  }

  @Test
  void aThousandFencesAreFewSyncs() throws Exception {
    FaultyIo io = faulty();
    List<Path> synced = new ArrayList<>();
    try (SegmentStore store = open(io)) {
      List<FenceRequest> requests = new ArrayList<>();
      for (int i = 1; i <= 1_000; i++) {
        if (i % 3 == 0) {
          TestLog.open(store, TestLog.spec(i));
        }
        requests.add(request(i, 1));
      }
      io.add(
          transfer -> {
            if (transfer.kind() == Transfer.Kind.SYNC) {
              synced.add(transfer.path().getFileName());
            }
            return OptionalInt.empty();
          });
      List<FenceAnswer> answers = store.fence(requests).toCompletableFuture().join();
      assertThat(answers).hasSize(1_000).allMatch(FenceAnswer.Fenced.class::isInstance);
      assertThat(answers).extracting(a -> a.segment().value()).startsWith(1L, 2L).endsWith(1_000L);
      assertThat(synced).hasSize(2);
    }
    io.close();
    io.applyPowerLoss(PowerLoss.everythingUnsynced());
    try (SegmentStore store = open()) {
      assertThat(store.fences()).hasSize(1_000);
      assertThat(store.segments()).hasSize(1_000);
    }
  }

  @Test
  void isDurableBeforeItIsTold() throws Exception {
    for (int lost = 0; lost < 2; lost++) {
      FaultyIo io = faulty();
      try (SegmentStore store = open(io)) {
        if (lost == 0) {
          TestLog log = TestLog.open(store, TestLog.spec(1));
          log.append(TestLog.batch(10, 1, 1));
        }
        FenceAnswer.Fenced fenced = fenced(store, 1, lost + 1);
        assertThat(fenced.durableEnd()).isEqualTo(101);
        io.cutPower();
      }
      io.close();
      io.applyPowerLoss(PowerLoss.everythingUnsynced());
      try (SegmentStore store = open()) {
        assertThat(store.fences()).containsExactly(new Fence(ID, lost + 1));
        assertThat(store.recovered().getFirst().endOffset()).isEqualTo(101);
      }
    }
  }

  @Test
  void tellsNothingWhenTheDiskFailsAndStopsTheStore() throws Exception {
    for (Transfer.Kind kind : List.of(Transfer.Kind.WRITE, Transfer.Kind.SYNC)) {
      FaultyIo io = faulty();
      try (SegmentStore store = open(io)) {
        TestLog log = TestLog.open(store, TestLog.spec(1));
        log.append(TestLog.batch(10, 1, 1));
        log.awaitDurable();
        io.add(Fault.failIf(t -> t.kind() == kind && isFences(t), Errno.EIO));
        assertThat(store.fence(List.of(request(1, 1))).toCompletableFuture()).failsWithin(SOON);
        assertThat(log.awaitFailure().category()).isEqualTo(StoreException.Category.FAILED);
        io.heal();
        assertThat(store.fence(List.of(request(1, 1))).toCompletableFuture())
            .as("no fence replies after a failure")
            .failsWithin(SOON);
      }
      try (var files = Files.walk(root())) {
        files.sorted(java.util.Comparator.reverseOrder()).forEach(p -> p.toFile().delete());
      }
    }
  }

  @Test
  void neverReportsWhatAFailedGroupHeld() throws Exception {
    FaultyIo io = faulty();
    try (SegmentStore store = open(io)) {
      TestLog log = TestLog.open(store, TestLog.spec(1));
      log.append(TestLog.batch(10, 1, 1));
      log.awaitDurable();
      assertThat(log.reserve(1_000)).isEqualTo(OpenSegment.Space.READY);
      io.add(
          Fault.failIf(
              t -> t.kind() == Transfer.Kind.SYNC && t.path().toString().endsWith(".journal"),
              Errno.EIO));
      log.segment().append(TestLog.batch(10, 2, 1), 101);
      assertThat(store.fence(List.of(request(1, 1))).toCompletableFuture()).failsWithin(SOON);
    }
  }

  @Test
  void triesAgainWhenTheDiskIsFullAndGivesUpPooledFilesForIt() throws Exception {
    FaultyIo io = faulty();
    try (SegmentStore store = open(io)) {
      TestLog log = TestLog.open(store, TestLog.spec(1));
      log.append(TestLog.batch(10, 1, 1));
      log.awaitDurable();
      io.limitSpace(0);
      CompletableFuture<List<FenceAnswer>> full =
          store.fence(List.of(request(1, 1))).toCompletableFuture();
      assertThat(full)
          .failsWithin(SOON)
          .withThrowableOfType(java.util.concurrent.ExecutionException.class)
          .withMessageContaining("ENOSPC");
      assertThat(log.segment().reserve(10)).as("stays stopped").isEqualTo(OpenSegment.Space.FAILED);
      io.limitSpace(1 << 20);
      assertThat(fenced(store, 1, 1).durableEnd()).isEqualTo(101);
      // A recycled file makes room.
      TestLog hot = TestLog.open(store, TestLog.spec(2, 0, true));
      io.limitSpace(1L << 30);
      for (int i = 0; i < 40; i++) {
        hot.append(TestLog.batch(2_000, i, 1));
      }
      hot.awaitDurable();
      store.seal(new SegmentId(2), 40, new byte[0]).toCompletableFuture().join();
      store.delete(new SegmentId(2)).toCompletableFuture().join();
      // One more task behind the one that recycles: what that one deletes would give room, too.
      store.delete(new SegmentId(77)).toCompletableFuture().join();
      Path pool = root().resolve("pool");
      assertThat(pool.toFile().list()).hasSize(1);
      io.limitSpace(0);
      assertThat(fenced(store, 1, 2).attempt()).isEqualTo(2);
      assertThat(pool.toFile().list()).isEmpty();
    }
  }

  @Test
  void aFullDiskDoesNotFailTheStoreForAFenceThatIsNoLongerNeeded() throws Exception {
    FaultyIo io = faulty();
    try (SegmentStore store = open(io)) {
      for (int i = 1; i <= 3; i++) {
        TestLog log = TestLog.open(store, TestLog.spec(i));
        log.append(TestLog.batch(10, 1, 1));
      }
      fence(store, request(1, 1), request(2, 1));
      io.add(Fault.failIf(t -> t.kind() == Transfer.Kind.WRITE && isFences(t), Errno.ENOSPC));
      store.seal(ID, 101, new byte[0]).toCompletableFuture().join();
      store.delete(new SegmentId(2)).toCompletableFuture().join();
      // One more task behind the one that ran when nothing else was to do.
      store.delete(new SegmentId(77)).toCompletableFuture().join();
      TestLog log = TestLog.resume(store, TestLog.spec(3));
      log.append(TestLog.batch(10, 2, 1));
      log.awaitDurable();
      io.heal();
      fenced(store, 3, 1);
    }
    try (SegmentStore store = open()) {
      assertThat(store.fences()).containsExactly(new Fence(new SegmentId(3), 1));
      assertThat(store.segments()).containsExactly(ID, new SegmentId(3));
    }
  }

  @Test
  void survivesTheLossOfEitherFile() throws Exception {
    for (int lost = 0; lost < 2; lost++) {
      for (boolean isDeleted : new boolean[] {false, true}) {
        long attempt = 1 + 2L * lost + (isDeleted ? 1 : 0);
        try (SegmentStore store = open()) {
          fenced(store, 1, attempt);
        }
        Path file = root().resolve("fences-" + lost);
        if (isDeleted) {
          Files.delete(file);
        } else {
          flip(file, 30);
        }
        try (SegmentStore store = open()) {
          assertThat(store.fences()).containsExactly(new Fence(ID, attempt));
        }
        assertThat(Files.readAllBytes(file))
            .as("written again")
            .isEqualTo(Files.readAllBytes(root().resolve("fences-" + (1 - lost))));
      }
    }
  }

  private static void flip(Path path, long position) throws Exception {
    try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
      file.seek(position);
      int value = file.read();
      file.seek(position);
      file.write(value ^ 4);
    }
  }

  @Test
  void takesEverythingForFencedWhenNoRecordCanBeRead() throws Exception {
    try (SegmentStore store = open()) {
      for (int i = 1; i <= 3; i++) {
        TestLog log = TestLog.open(store, TestLog.spec(i));
        log.append(TestLog.batch(10, i, 1));
        log.awaitDurable();
      }
      fenced(store, 1, 5);
      store.seal(new SegmentId(3), 101, new byte[0]).toCompletableFuture().join();
    }
    flip(root().resolve("fences-0"), 20);
    flip(root().resolve("fences-1"), 25);
    for (int opening = 0; opening < 2; opening++) {
      try (SegmentStore store = open()) {
        assertThat(store.fences())
            .containsExactly(
                new Fence(ID, Fence.UNKNOWN_ATTEMPT),
                new Fence(new SegmentId(2), Fence.UNKNOWN_ATTEMPT));
        TestLog log = TestLog.resume(store, TestLog.spec(2));
        assertThat(log.segment().reserve(10)).isEqualTo(OpenSegment.Space.FAILED);
        assertThat(log.appendRecovery(1_000_000, TestLog.batch(10, 1, 1)))
            .as("no attempt is known to be high enough")
            .isFalse();
        if (opening == 0) {
          // A segment that comes later is not concerned, also not at the next opening.
          TestLog.open(store, TestLog.spec(9)).append(TestLog.batch(10, 1, 1));
        } else {
          assertThat(TestLog.resume(store, TestLog.spec(9)).segment().fence()).isNull();
          assertThat(fenced(store, 2, 1).attempt()).isEqualTo(1);
          assertThat(log.appendRecovery(1, TestLog.batch(10, 1, 1))).isTrue();
        }
      }
    }
  }

  @Test
  void everyFlippedBitAndEveryCutIsNoticed() throws Exception {
    byte[] bytes =
        StoreFences.encode(
            List.of(
                new StoreFences.Entry(TestLog.spec(1), 3, new byte[0]),
                new StoreFences.Entry(TestLog.spec(2), 9, new byte[] {7, 8})));
    assertThat(StoreFences.decode(bytes, "x").bySegment().values())
        .extracting(StoreFences.Entry::attempt)
        .containsExactly(3L, 9L);
    for (int bit = 0; bit < bytes.length * 8; bit++) {
      byte[] wrong = bytes.clone();
      wrong[bit / 8] ^= (byte) (1 << bit % 8);
      assertThatThrownBy(() -> StoreFences.decode(wrong, "x")).isInstanceOf(StoreException.class);
    }
    for (int size = 0; size < bytes.length; size++) {
      byte[] cut = Arrays.copyOf(bytes, size);
      assertThatThrownBy(() -> StoreFences.decode(cut, "x")).isInstanceOf(StoreException.class);
    }
  }

  @Test
  void isForgottenWithTheSegmentAndNotBefore() throws Exception {
    try (SegmentStore store = open()) {
      TestLog log = TestLog.open(store, TestLog.spec(1));
      log.append(TestLog.batch(10, 1, 1));
      fence(store, request(1, 1), request(2, 1));
      assertThat(store.seal(ID, 105, new byte[0]).toCompletableFuture()).failsWithin(SOON);
      assertThat(store.fences()).as("short").hasSize(2);
      store.delete(new SegmentId(2)).toCompletableFuture().join();
      assertThat(store.fences()).containsExactly(new Fence(ID, 1));
    }
    try (SegmentStore store = open()) {
      assertThat(store.segments()).containsExactly(ID);
      assertThat(store.fences()).containsExactly(new Fence(ID, 1));
      store.seal(ID, 101, new byte[0]).toCompletableFuture().join();
      assertThat(store.fences()).isEmpty();
    }
    try (SegmentStore store = open()) {
      assertThat(store.fences()).isEmpty();
      store.delete(ID).toCompletableFuture().join();
    }
    try (SegmentStore store = open()) {
      assertThat(store.segments()).isEmpty();
    }
  }

  @Test
  void aDeletedSegmentStaysAwayThoughItsFenceWasNotWrittenOffYet() throws Exception {
    byte[] before;
    try (SegmentStore store = open()) {
      TestLog log = TestLog.open(store, TestLog.spec(1));
      log.append(TestLog.batch(10, 1, 1));
      fenced(store, 1, 1);
      before = Files.readAllBytes(root().resolve("fences-0"));
      store.seal(ID, 101, new byte[0]).toCompletableFuture().join();
    }
    // As a crash before the files were written again leaves them.
    Files.write(root().resolve("fences-0"), before);
    Files.write(root().resolve("fences-1"), before);
    try (SegmentStore store = open()) {
      assertThat(store.fences()).isEmpty();
      store.delete(ID).toCompletableFuture().join();
    }
    try (SegmentStore store = open()) {
      assertThat(store.segments()).isEmpty();
    }
  }

  @Test
  void refusesTheSameSegmentTwiceInACall() throws Exception {
    try (SegmentStore store = open()) {
      assertThatThrownBy(() -> store.fence(List.of(request(1, 1), request(1, 2))))
          .isInstanceOf(IllegalArgumentException.class);
      assertThatThrownBy(() -> request(1, 0)).isInstanceOf(IllegalArgumentException.class);
    }
  }

  @Test
  void standsWhereItSays() throws Exception {
    try (SegmentStore store = open()) {
      assertThat(store.status(ID)).isNull();
      TestLog log = TestLog.open(store, TestLog.spec(1));
      log.append(TestLog.batch(10, 1, 1));
      log.awaitDurable();
      ReplicaStatus status = java.util.Objects.requireNonNull(store.status(ID));
      assertThat(status.durableEnd()).isEqualTo(101);
      assertThat(status.digest()).isEqualTo(log.segment().digest());
      assertThat(status.fence()).isNull();
      assertThat(status.isOpen()).isTrue();
      fenced(store, 1, 2);
      assertThat(java.util.Objects.requireNonNull(store.status(ID)).fence())
          .isEqualTo(new Fence(ID, 2));
    }
    try (SegmentStore store = open()) {
      ReplicaStatus status = java.util.Objects.requireNonNull(store.status(ID));
      assertThat(status.isOpen()).isFalse();
      assertThat(status.durableEnd()).isEqualTo(101);
      assertThat(status.fence()).isEqualTo(new Fence(ID, 2));
      store.seal(ID, 101, new byte[0]).toCompletableFuture().join();
      assertThat(store.status(ID)).isNull();
    }
  }

  @Test
  void aFrameOfRecoveryWritesIsTakenLikeAnyOther() throws Exception {
    try (SegmentStore store = open()) {
      fenced(store, 1, 2);
      TestLog log = TestLog.resume(store, TestLog.spec(1));
      ByteBuffer frame = TestLog.frame(100, TestLog.batch(10, 1, 1), TestLog.batch(20, 2, 1, 2));
      assertThat(log.appendRecovery(2, frame)).isTrue();
      log.awaitDurable();
      assertThat(log.segment().digest())
          .isEqualTo(BatchRun.verify(frame, 100, TestLog.EPOCH, ChainDigest.start(1)).digest());
    }
  }
}
