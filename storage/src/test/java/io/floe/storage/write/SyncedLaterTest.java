package io.floe.storage.write;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.floe.model.LogSlice;
import io.floe.model.SegmentId;
import io.floe.model.batch.BatchHeader;
import io.floe.storage.FenceRequest;
import io.floe.storage.JournalVolumes;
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
import io.floe.storage.format.StoreMarks;
import io.floe.storage.io.StorageIo;
import io.floe.storage.io.channel.FileChannelIo;
import io.floe.testsupport.Waits;
import io.floe.testsupport.disk.Fault;
import io.floe.testsupport.disk.FaultyIo;
import io.floe.testsupport.disk.ForwardingIo;
import io.floe.testsupport.disk.PowerLoss;
import io.floe.testsupport.disk.Transfer;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Segments whose batches are reported when they are written: what a killed process and what a loss
/// of power leave of them, beside segments that are synced first.
///
/// Rerun one history with `-Dfloe.test.seed=<seed>`; what a seed repeats is said in
/// `PowerLossTest`.
class SyncedLaterTest {
  private static final StoreTuning TUNING = new StoreTuning(48 << 10, 2_000_000L, 64);

  /// An idle segment is closed, and the group that reopens it is synced.
  private static final StoreTuning NEVER_IDLE = new StoreTuning(48 << 10, 3_600_000_000_000L, 64);

  private static final int HISTORIES = Integer.getInteger("floe.test.histories", 60);

  @TempDir(factory = MemoryDirectory.class)
  Path directory;

  @BeforeAll
  static void quiet() {
    TestLogging.quiet();
  }

  private static SegmentSpec spec(long id, boolean isSyncedLater) {
    SegmentSpec spec = TestLog.spec(id);
    return new SegmentSpec(
        spec.id(), spec.partition(), spec.baseOffset(), spec.epoch(), false, isSyncedLater);
  }

  private SegmentStore open(FaultyIo io) throws StoreException {
    return open(directory.resolve("store"), io);
  }

  private static SegmentStore open(Path store, FaultyIo io) throws StoreException {
    return SegmentStores.open(StoreSettings.of(store), TUNING, () -> io);
  }

  private SegmentStore openNeverIdle(FaultyIo io) throws StoreException {
    return SegmentStores.open(StoreSettings.of(directory.resolve("store")), NEVER_IDLE, () -> io);
  }

  private FaultyIo faulty() {
    return FaultyIo.around(FileChannelIo.create(64), directory.resolve("attic"), 1);
  }

  private static AtomicInteger countSyncs(FaultyIo io) {
    AtomicInteger syncs = new AtomicInteger();
    io.add(
        transfer -> {
          if (transfer.kind() == Transfer.Kind.SYNC) {
            syncs.incrementAndGet();
          }
          return OptionalInt.empty();
        });
    return syncs;
  }

  private static void appendOne(TestLog log) throws Exception {
    log.append(TestLog.batch(100, log.segment().endOffset(), 5));
    log.awaitDurable();
  }

  @Test
  void reportsWithoutASyncAndSyncsWithinASecond() throws Exception {
    FaultyIo io = faulty();
    try (SegmentStore store = openNeverIdle(io)) {
      TestLog log = TestLog.open(store, spec(1, true));
      appendOne(log); // With the first frame of the journal: that one is synced.
      AtomicInteger syncs = countSyncs(io);
      for (int i = 0; i < 20; i++) {
        appendOne(log);
      }
      int before = syncs.get();
      assertThat(before).as("syncs for 20 batches").isLessThan(10);
      Waits.await()
          .atMost(Duration.ofSeconds(10))
          .untilAsserted(() -> assertThat(io.unsyncedWrites()).isZero());
    }
  }

  @Test
  void onlyASyncCoversWhatAFenceReports() throws Exception {
    FaultyIo io = faulty();
    // A running write-back would count as an unsynced write.
    try (SegmentStore store = openNeverIdle(io)) {
      SegmentSpec spec = spec(1, true);
      TestLog log = TestLog.open(store, spec);
      appendOne(log);
      appendOne(log);
      store
          .fence(List.of(new FenceRequest(spec, 1, TestLog.TABLE)))
          .toCompletableFuture()
          .get(60, TimeUnit.SECONDS);
      assertThat(io.unsyncedWrites()).as("after the fence").isZero();
      assertThat(log.appendRecovery(1, TestLog.batch(100, 1, 5))).isTrue();
      log.awaitDurable();
      assertThat(io.unsyncedWrites()).as("after a recovery write").isZero();
    }
  }

  @Test
  void aFailedSyncStopsTheStoreThoughNobodyWaitedForIt() throws Exception {
    FaultyIo io = faulty();
    io.bootId("the same");
    try (SegmentStore store = openNeverIdle(io)) {
      TestLog log = TestLog.open(store, spec(1, true));
      appendOne(log);
      io.add(
          transfer ->
              transfer.kind() == Transfer.Kind.SYNC ? OptionalInt.of(-5) : OptionalInt.empty());
      appendOne(log);
      Waits.await()
          .untilAsserted(
              () -> assertThat(log.segment().reserve(100)).isEqualTo(OpenSegment.Space.FAILED));
    }
    // The kernel may have dropped what the sync was for, though the machine still runs.
    FaultyIo again = faulty();
    again.bootId("the same");
    try (SegmentStore store = open(again)) {
      assertThat(store.recovered().getFirst().inDoubt().isEmpty()).isFalse();
    }
  }

  /// Leaves reported records, the boot marker, and no trace of a failure.
  private void killWithUnsyncedRecord() throws Exception {
    FaultyIo io = sameBoot();
    try (SegmentStore store = openNeverIdle(io)) {
      TestLog log = TestLog.open(store, spec(1, true));
      appendOne(log);
      appendOne(log);
      appendOne(log);
      io.cutPower();
    }
  }

  private FaultyIo sameBoot() {
    FaultyIo io = faulty();
    io.bootId("the same");
    return io;
  }

  private boolean isInDoubt(StorageIo io) throws StoreException {
    try (SegmentStore store =
        SegmentStores.open(StoreSettings.of(directory.resolve("store")), NEVER_IDLE, () -> io)) {
      return !store.recovered().getFirst().inDoubt().isEmpty();
    }
  }

  @Test
  void aKilledProcessLeavesNoDoubtOnTheSameMount() throws Exception {
    killWithUnsyncedRecord();
    assertThat(isInDoubt(sameBoot())).isFalse();
  }

  @Test
  void aVolumeThatWasMountedAgainLeavesDoubtWithoutAReboot() throws Exception {
    killWithUnsyncedRecord();
    StorageIo remounted =
        new ForwardingIo(sameBoot()) {
          @Override
          public String mountId(Path path) {
            return "another";
          }
        };
    assertThat(isInDoubt(remounted)).isTrue();
  }

  @Test
  void aSyncThatFailsDuringRecoveryLeavesDoubtForTheNextOne() throws Exception {
    killWithUnsyncedRecord();
    FaultyIo failing = sameBoot();
    failing.add(Fault.failSync(1));
    assertThatThrownBy(() -> isInDoubt(failing)).isInstanceOf(StoreException.class);
    assertThat(isInDoubt(sameBoot())).isTrue();
  }

  @Test
  void aDamagedUnsyncedFrameLeavesDoubtThoughTheMachineStayedUp() throws Exception {
    FaultyIo io = sameBoot();
    try (SegmentStore store = openNeverIdle(io)) {
      TestLog log = TestLog.open(store, spec(1, true));
      TestLog other = TestLog.open(store, spec(2, true));
      appendOne(other);
      appendOne(log);
      appendOne(other);
      io.cutPower();
    }
    Path journal = directory.resolve("store/tail-1.journal");
    byte[] bytes = Files.readAllBytes(journal);
    bytes[Disk.BLOCK_BYTES + 100] ^= 1;
    Files.write(journal, bytes);
    assertThat(isInDoubt(sameBoot())).isTrue();
  }

  @Test
  void aLossOfPowerLeavesNoLostBatchThatCouldPassForItsSuccessor() throws Exception {
    Path file = directory.resolve("store/segments/00/1.log");
    FaultyIo io = faulty();
    io.bootId("before");
    int end = TestLog.batch(100, 1, 5).remaining();
    try (SegmentStore store = open(io)) {
      TestLog log = TestLog.open(store, spec(1, true));
      appendOne(log);
      log.segment().settle().toCompletableFuture().get(60, TimeUnit.SECONDS);
      io.cutPower();
    }
    // Written, but their frame of the journal was lost.
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
      channel.write(TestLog.stamped(TestLog.batch(9_000, 2, 5), 101), end);
    }

    FaultyIo again = faulty();
    again.bootId("after");
    try (SegmentStore store = open(again)) {
      assertThat(store.recovered().getFirst().endOffset()).isEqualTo(101);
      byte[] bytes = Files.readAllBytes(file);
      assertThat(Arrays.copyOfRange(bytes, end, bytes.length)).containsOnly(0);
    }
  }

  @Test
  void aMachineThatWasShutDownInGoodOrderLeavesNoDoubt() throws Exception {
    try (SegmentStore store = open(faulty())) {
      appendOne(TestLog.open(store, spec(1, true)));
    }
    try (SegmentStore store = open(faulty())) {
      RecoveredSegment found = store.recovered().getFirst();
      assertThat(found.endOffset()).isEqualTo(101);
      assertThat(found.inDoubt().isEmpty()).isTrue();
    }
  }

  @Test
  void doubtsThatSealsEndLeaveTheFileTogether() throws Exception {
    Path marks = directory.resolve("store/marks");
    SortedMap<SegmentId, StoreMarks.Marks> doubts = new TreeMap<>();
    try (SegmentStore store = open(faulty())) {
      for (int id = 1; id <= 5; id++) {
        appendOne(TestLog.open(store, spec(id, true)));
        doubts.put(new SegmentId(id), new StoreMarks.Marks(new OffsetRange(101, 1_000), List.of()));
      }
    }
    Files.write(marks, new StoreMarks(doubts).encode());
    CompletableFuture<Void> areAllAsked = new CompletableFuture<>();
    List<Path> written = new CopyOnWriteArrayList<>();
    SegmentStores.IoFactory io =
        () ->
            new ForwardingIo(FileChannelIo.create(64)) {
              @Override
              public void rename(Path from, Path to) throws IOException {
                if (to.toString().endsWith(".footer")) {
                  areAllAsked.join();
                }
                written.add(to);
                super.rename(from, to);
              }
            };
    try (SegmentStore store =
        SegmentStores.open(StoreSettings.of(directory.resolve("store")), TUNING, io)) {
      assertThat(store.recovered()).noneMatch(each -> each.inDoubt().isEmpty());
      List<CompletionStage<Void>> seals = new ArrayList<>();
      for (SegmentId id : doubts.keySet()) {
        seals.add(store.seal(id, 101, new byte[0]));
      }
      areAllAsked.complete(null);
      for (CompletionStage<Void> seal : seals) {
        seal.toCompletableFuture().join();
      }
    }
    assertThat(written).containsOnlyOnce(marks);
    assertThat(StoreMarks.decode(Files.readAllBytes(marks), marks).bySegment()).isEmpty();
  }

  private static boolean isJournal(Path file) {
    return file.toString().endsWith(".journal");
  }

  /// A block with synced batches that is written again may be spoilt, also when the journal begins
  /// its next file, which does not have its image. Where 256 groups take longer than a second, a
  /// sync comes before, and this shows nothing.
  @Test
  void syncedBatchesOutliveTheJournalsChangeOfFiles() throws Exception {
    FaultyIo io = faulty();
    SegmentStore store = openNeverIdle(io);
    TestLog log = TestLog.open(store, spec(1, true));
    appendOne(log);
    // Else its file grows meanwhile, with a sync. The deletion waits until it has grown.
    assertThat(log.reserve(4_000_000)).isEqualTo(OpenSegment.Space.READY);
    log.segment().giveBack();
    store.delete(new SegmentId(99)).toCompletableFuture().get(60, TimeUnit.SECONDS);
    log.segment().settle().toCompletableFuture().get(60, TimeUnit.SECONDS);
    io.add(
        transfer -> {
          if (transfer.kind() == Transfer.Kind.SYNC && isJournal(transfer.path())) {
            io.cutPower();
          }
          return OptionalInt.empty();
        });
    assertThatThrownBy(
            () -> {
              for (int i = 0; i < 500; i++) {
                log.append(TestLog.batch(4_000, i, 5));
                log.awaitDurable();
              }
            })
        .isInstanceOf(IllegalStateException.class);
    store.close();
    io.applyPowerLoss(
        PowerLoss.only(
            PowerLoss.Fate.DESTROYED, write -> !isJournal(write.path()) && write.position() == 0));
    try (SegmentStore again = open(faulty())) {
      RecoveredSegment found = again.recovered().getFirst();
      assertThat(found.damaged()).isEmpty();
      assertThat(found.endOffset()).isGreaterThanOrEqualTo(101);
    }
  }

  /// The journal of the first run has images of batches that recovery cut off. In the second run, a
  /// batch of whole blocks bypasses the journal and takes their place in the file.
  @ParameterizedTest
  @CsvSource({"1, 1", "0, 1", "0, 0"})
  void imagesFromBeforeARecoveryDoNotOverwriteLaterBatches(int kept, int smallBefore)
      throws Exception {
    SegmentSpec spec = spec(1, true);
    FaultyIo first = faulty();
    first.bootId("before");
    try (SegmentStore store = openNeverIdle(first)) {
      TestLog log = TestLog.open(store, spec);
      appendOne(TestLog.open(store, spec(2, true)));
      for (int i = 0; i < 6; i++) {
        appendOne(log);
      }
      first.cutPower();
    }
    // One frame did not reach the disk, and those after it did.
    try (FileChannel journal =
        FileChannel.open(directory.resolve("store/tail-1.journal"), StandardOpenOption.WRITE)) {
      journal.write(ByteBuffer.allocate(Disk.BLOCK_BYTES), (1L + kept) * Disk.BLOCK_BYTES);
    }

    long end;
    FaultyIo second = sameBoot();
    try (SegmentStore store = openNeverIdle(second)) {
      assertThat(store.recovered().getFirst().endOffset()).isEqualTo(100 + kept);
      TestLog log = TestLog.resume(store, spec);
      for (int i = 0; i < smallBefore; i++) {
        appendOne(log);
      }
      int overheadBytes = TestLog.batch(100_000, 7, 5).remaining() - 100_000;
      log.append(TestLog.batch(25 * Disk.BLOCK_BYTES - overheadBytes, 7, 5));
      log.awaitDurable();
      log.segment().settle().toCompletableFuture().get(60, TimeUnit.SECONDS);
      end = log.reported();
      second.cutPower();
    }

    try (SegmentStore store = openNeverIdle(sameBoot())) {
      RecoveredSegment found = store.recovered().getFirst();
      assertThat(found.damaged()).isEmpty();
      assertThat(found.endOffset()).isEqualTo(end);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void losesNothingByAKilledProcessAndDoubtsWhatALossOfPowerMayHaveTaken(boolean hasJournalVolume)
      throws Exception {
    Long one = Long.getLong("floe.test.seed");
    long first =
        Long.getLong(
            "floe.test.seed", Boolean.getBoolean("floe.test.full") ? System.nanoTime() : 1);
    boolean isShort = hasJournalVolume && !Boolean.getBoolean("floe.test.full");
    int count = one != null ? 1 : isShort ? HISTORIES / 3 : HISTORIES;
    for (long seed = first; seed < first + count; seed++) {
      run(seed, true, hasJournalVolume);
    }
  }

  /// The checker notices a store that does not know of the loss of power.
  @Test
  void aForgottenMarkIsNoticed() {
    assertThatThrownBy(
            () -> {
              for (long seed = 1; seed <= 200; seed++) {
                run(seed, false, false);
              }
            })
        .isInstanceOf(AssertionError.class)
        .hasMessageContaining("vouched for");
  }

  private void run(long seed, boolean isLossKnown, boolean hasJournalVolume) throws Exception {
    Path root = directory.resolve("h" + seed + isLossKnown);
    Files.createDirectories(root);
    TestLogging.forget();
    try {
      new History(root, seed, isLossKnown, hasJournalVolume).run();
    } catch (AssertionError | Exception e) {
      throw new AssertionError(
          "history failed; rerun with -Dfloe.test.seed="
              + seed
              + ": "
              + e.getMessage()
              + TestLogging.logged(),
          e);
    }
  }

  /// What a test knows of one segment.
  private static final class Model {
    final SegmentSpec spec;
    final List<ByteBuffer> batches = new ArrayList<>();
    @Nullable TestLog log;
    long reported;

    /// What was synced when somebody waited for it.
    long settled;

    Model(SegmentSpec spec) {
      this.spec = spec;
      this.reported = spec.baseOffset();
      this.settled = spec.baseOffset();
    }

    byte[] bytesUpTo(long endOffset) {
      ByteBuffer all = ByteBuffer.allocate(batches.stream().mapToInt(ByteBuffer::remaining).sum());
      for (ByteBuffer batch : batches) {
        if (BatchHeader.nextOffset(batch, 0) <= endOffset) {
          all.put(batch.duplicate());
        }
      }
      byte[] bytes = new byte[all.position()];
      all.get(0, bytes);
      return bytes;
    }
  }

  private static final class History {
    private final Path root;
    private final Random random;
    private final boolean isLossKnown;
    private final JournalVolumes volumes;

    /// Segments that are synced first make every group with them a synced one.
    private final boolean isMixed;

    /// Most batches have more than a block, so that segments begin streaming.
    private final boolean isBusy;

    private final Map<Long, Model> models = new TreeMap<>();
    private int boot;
    private int round;

    History(Path root, long seed, boolean isLossKnown, boolean hasJournalVolume) {
      this.volumes = new JournalVolumes(hasJournalVolume ? root : null, seed);
      this.root = root;
      this.random = new Random(seed);
      this.isLossKnown = isLossKnown;
      this.isBusy = seed % 2 == 0;
      this.isMixed = random.nextInt(3) == 0;
    }

    void run() throws Exception {
      int rounds = 2 + random.nextInt(4);
      for (round = 0; round < rounds; round++) {
        work();
      }
    }

    private void work() throws Exception {
      FaultyIo io =
          FaultyIo.around(
              FileChannelIo.create(64), root.resolve("attic" + round), random.nextLong());
      io.bootId("boot " + boot);
      io.reorderCompletions(random.nextBoolean());
      SegmentStore store =
          SegmentStores.open(
              StoreSettings.of(root.resolve("store")), TUNING, () -> io, volumes.next());
      check(store);
      for (RecoveredSegment found : store.recovered()) {
        Model model = model(found.spec().id());
        if (random.nextInt(3) > 0) {
          model.log = TestLog.resume(store, model.spec);
        }
      }
      int steps = random.nextInt(80);
      for (int i = 0; i < steps; i++) {
        step(store);
      }
      io.cutPower();
      store.close();
      for (Model model : models.values()) {
        TestLog log = model.log;
        if (log != null) {
          model.reported = Math.max(model.reported, log.reported());
        }
        model.log = null;
      }
      // Without a loss of power everything stays: the process was killed, not the machine.
      if (random.nextInt(3) > 0) {
        boot += isLossKnown ? 1 : 0;
        isPowerLost = true;
        io.applyPowerLoss(volumes.loss(this::policy));
      }
    }

    /// A disk may be writing from its cache what was reaped long ago.
    private PowerLoss policy() {
      return switch (random.nextInt(4)) {
        case 0 -> PowerLoss.everythingUnsynced();
        case 1 -> PowerLoss.seededWithGarbage(random.nextLong());
        default ->
            PowerLoss.of(
                random.nextLong(),
                List.of(
                    PowerLoss.Fate.KEPT,
                    PowerLoss.Fate.KEPT,
                    PowerLoss.Fate.DROPPED,
                    PowerLoss.Fate.DESTROYED),
                true);
      };
    }

    private boolean isPowerLost;

    private Model model(SegmentId id) {
      return java.util.Objects.requireNonNull(models.get(id.value()));
    }

    private void step(SegmentStore store) throws Exception {
      List<Model> open = models.values().stream().filter(m -> m.log != null).toList();
      int choice = random.nextInt(20);
      if (open.isEmpty() || (choice == 0 && models.size() < 5)) {
        Model model = new Model(spec(models.size() + 1, !isMixed || random.nextInt(3) > 0));
        model.log = TestLog.open(store, model.spec);
        models.put(model.spec.id().value(), model);
        return;
      }
      Model model = open.get(random.nextInt(open.size()));
      TestLog log = java.util.Objects.requireNonNull(model.log);
      switch (choice) {
        case 1, 2, 3, 4, 5 -> log.awaitDurable();
        case 6 -> {
          long durable = log.segment().durableEnd();
          log.segment().settle().toCompletableFuture().get(60, TimeUnit.SECONDS);
          model.settled = Math.max(model.settled, durable);
        }
        case 7 -> {
          log.awaitDurable();
          Thread.sleep(3); // It may be put away meanwhile.
        }
        default -> {
          int size = random.nextInt(5) == 0 ? random.nextInt(9_000) : random.nextInt(700);
          size += isBusy && size % 4 > 0 ? 4_000 : 0;
          ByteBuffer batch = TestLog.batch(size, random.nextLong(), 5);
          long base = log.append(batch);
          model.batches.add(TestLog.stamped(batch, base));
        }
      }
    }

    private void check(SegmentStore store) throws Exception {
      for (Model model : models.values()) {
        SegmentId id = model.spec.id();
        String name = "segment " + id + " in round " + round;
        RecoveredSegment found =
            store.recovered().stream()
                .filter(each -> each.spec().id().equals(id))
                .findFirst()
                .orElse(null);
        if (found == null) {
          assertThat(model.reported).as(name + " is gone").isEqualTo(model.spec.baseOffset());
          continue;
        }
        assertThat(found.spec()).isEqualTo(model.spec);
        assertThat(found.damaged()).as(name + " damaged").isEmpty();
        long end = found.endOffset();
        boolean mayLose = model.spec.isSyncedLater() && isPowerLost;
        if (mayLose) {
          assertThat(end).as(name + " synced").isGreaterThanOrEqualTo(model.settled);
          // It must not say of a record that was acknowledged that it never was here.
          long vouched = found.inDoubt().isEmpty() ? end : Math.max(end, found.inDoubt().to());
          assertThat(vouched).as(name + " vouched for").isGreaterThanOrEqualTo(model.reported);
        } else {
          assertThat(end).as(name + " end").isGreaterThanOrEqualTo(model.reported);
        }
        try (LogSlice slice =
            store.reads().read(id, model.spec.baseOffset(), end, Integer.MAX_VALUE)) {
          byte[] bytes = new byte[slice.sizeBytes()];
          slice.asBuffer().get(bytes);
          assertThat(bytes).as(name + " bytes").isEqualTo(model.bytesUpTo(end));
        }
        model.reported = end;
        model.settled = end;
        model.batches.removeIf(batch -> BatchHeader.nextOffset(batch, 0) > end);
      }
      isPowerLost = false;
    }
  }
}
