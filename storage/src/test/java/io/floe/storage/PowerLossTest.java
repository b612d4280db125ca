package io.floe.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.model.LogSlice;
import io.floe.model.SegmentId;
import io.floe.model.batch.BatchHeader;
import io.floe.storage.engine.SegmentStores;
import io.floe.storage.io.StorageIo;
import io.floe.storage.io.channel.FileChannelIo;
import io.floe.testsupport.disk.FaultyIo;
import io.floe.testsupport.disk.PowerLoss;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Short random histories, each cut off by a loss of power, several times over one directory.
///
/// Checked after each: nothing that was reported durable is missing, changed or in another order;
/// nothing that was never appended is there; nothing is called damaged. Rerun one history with
/// `-Dfloe.test.seed=<seed>`.
///
/// A seed repeats the steps, the faults and what each loss of power would do to a given set of
/// unsynced writes. It does not repeat the moment of the loss to the operation: the store has two
/// threads of its own, so which group a batch falls into, and what was reaped when the power went,
/// differ from run to run. A mistake that a seed has found comes back within some runs of it, not
/// always in the first.
class PowerLossTest {
  /// So small that most histories switch journal files. In half of the histories new segments get
  /// their files with their first flush. In a third each group is flushed at once, and in another
  /// third only the checkpoint flushes. A fifth write what 0.1.0 reads, and a fifth what 0.2.0
  /// does.
  static StoreTuning tuning(long seed) {
    long writeBack = List.of(0L, 5_000_000L, 3_600_000_000_000L).get((int) (seed % 3));
    return new StoreTuning(
        seed % 7 == 0 ? 192 << 10 : 48 << 10,
        2_000_000L,
        64,
        30_000_000_000L,
        seed % 2 == 0 ? 1 : 8,
        32 << 10,
        1,
        writeBack,
        List.of(JournalFormat.values()).get((int) Math.min(2, seed % 5)));
  }

  /// Mostly small, some of several blocks, and a few that are too large for the journal.
  static int batchBytes(Random random) {
    int kind = random.nextInt(10);
    return kind == 0 ? 33_000 + random.nextInt(9_000) : random.nextInt(kind < 3 ? 9_000 : 700);
  }

  private static final int HISTORIES = Integer.getInteger("floe.test.histories", 60);

  /// Histories that must pass. The search for a planted bug stops at the first one that fails.
  private static final int CLEAN_HISTORIES =
      Boolean.getBoolean("floe.test.full") ? HISTORIES : HISTORIES / 3;

  @TempDir(factory = MemoryDirectory.class)
  Path directory;

  @BeforeAll
  static void quiet() {
    TestLogging.quiet();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void keepsWhatWasReportedDurableThroughLossesOfPower(boolean hasJournalVolume) throws Exception {
    Long one = Long.getLong("floe.test.seed");
    long first =
        Long.getLong(
            "floe.test.seed", Boolean.getBoolean("floe.test.full") ? System.nanoTime() : 1);
    boolean isShort = hasJournalVolume && !Boolean.getBoolean("floe.test.full");
    int count = one != null ? 1 : isShort ? CLEAN_HISTORIES / 2 : CLEAN_HISTORIES;
    for (long seed = first; seed < first + count; seed++) {
      TestLogging.forget();
      try {
        run(seed, hasJournalVolume, io -> io);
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
  }

  /// The checks are worth something: each of these is what a store with a mistake would leave out.
  @ParameterizedTest
  @ValueSource(
      strings = {
        "segments/../[0-9]+[.]log$",
        "tail-[01][.]journal$",
        "segments/..$",
        "[.]footer[.]tmp$",
      })
  void noticesAStoreThatReportsWhatItDidNotSync(String unsynced) throws Exception {
    for (long seed = 1; seed <= 10L * HISTORIES; seed++) {
      try {
        run(seed, false, io -> new LyingIo(io, unsynced));
      } catch (AssertionError | StoreException e) {
        return;
      }
    }
    throw new AssertionError(
        10 * HISTORIES + " histories without a sync of " + unsynced + " passed");
  }

  /// Nothing on one device is made durable by a sync of the other.
  @ParameterizedTest
  @ValueSource(strings = {"volume./.*[.]journal$", "volume./journal-[0-9a-f]+$", "[0-9]+[.]log$"})
  void noticesAMissingSyncOnEitherDevice(String unsynced) throws Exception {
    for (long seed = 1; seed <= 10L * HISTORIES; seed++) {
      try {
        run(seed, true, io -> new LyingIo(io, unsynced));
      } catch (AssertionError | StoreException e) {
        return;
      }
    }
    throw new AssertionError("all histories without a sync of " + unsynced + " passed");
  }

  private void run(long seed, boolean hasJournalVolume, UnaryOperator<StorageIo> disk)
      throws Exception {
    Path root = directory.resolve("h" + seed);
    Files.createDirectories(root);
    new History(root, seed, hasJournalVolume, disk).run();
    deleteAll(root);
  }

  private static void deleteAll(Path root) throws IOException {
    try (Stream<Path> files = Files.walk(root)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    }
  }

  /// What a test knows of one segment.
  private static final class Model {
    final SegmentSpec spec;
    final List<ByteBuffer> batches = new ArrayList<>();
    @Nullable TestLog log;
    long reported;
    long sealAt = -1;
    boolean isSealDone;
    boolean isDeleteAsked;
    boolean isDeleteDone;

    Model(SegmentSpec spec) {
      this.spec = spec;
      this.reported = spec.baseOffset();
    }

    byte[] bytesUpTo(long endOffset) {
      ByteBuffer all = ByteBuffer.allocate(1 << 22);
      for (ByteBuffer batch : batches) {
        if (BatchHeader.nextOffset(batch, 0) <= endOffset) {
          all.put(batch.duplicate());
        }
      }
      byte[] bytes = new byte[all.position()];
      all.get(0, bytes);
      return bytes;
    }

    boolean isBoundary(long offset) {
      return offset == spec.baseOffset()
          || batches.stream().anyMatch(batch -> BatchHeader.nextOffset(batch, 0) == offset);
    }
  }

  private static final class History {
    private final Path root;
    private final Random random;
    private final Map<Long, Model> models = new TreeMap<>();
    private long nextId = 1;
    private int round;

    private final JournalVolumes volumes;
    private final long seed;
    private final UnaryOperator<StorageIo> disk;

    /// @param disk what the store gets instead of a disk
    History(Path root, long seed, boolean hasJournalVolume, UnaryOperator<StorageIo> disk) {
      this.volumes = new JournalVolumes(hasJournalVolume ? root : null, seed);
      this.seed = seed;
      this.disk = disk;
      this.root = root;
      this.random = new Random(seed);
    }

    private StoreSettings settings() {
      return new StoreSettings(
          root.resolve("store"),
          StoreSettings.Io.FILE_CHANNEL,
          1 << 20,
          random.nextBoolean() ? 64 << 10 : 16 << 20,
          random.nextBoolean() ? 16 << 10 : 16 << 20,
          random.nextBoolean() ? 2 : 64,
          512,
          32 << 10,
          4);
    }

    void run() throws Exception {
      int rounds = 1 + random.nextInt(4);
      for (round = 0; round < rounds; round++) {
        work();
        if (random.nextInt(3) == 0) {
          crashWhileOpening();
        }
      }
      try (SegmentStore store = open(FileChannelIo.create(64))) {
        check(store);
      }
    }

    private SegmentStore open(StorageIo io) throws StoreException {
      return SegmentStores.open(settings(), tuning(seed), () -> disk.apply(io), volumes.next());
    }

    private FaultyIo faulty() {
      FaultyIo io =
          FaultyIo.around(
              FileChannelIo.create(64), root.resolve("attic" + round), random.nextLong());
      io.limitSpace(1L << 40);
      io.reorderCompletions(random.nextBoolean());
      return io;
    }

    private PowerLoss policy() {
      return switch (random.nextInt(4)) {
        case 0 -> PowerLoss.everythingUnsynced();
        case 1 -> PowerLoss.seeded(random.nextLong());
        default -> PowerLoss.seededWithGarbage(random.nextLong());
      };
    }

    private void crashWhileOpening() throws Exception {
      FaultyIo io = faulty();
      int delayNanos = random.nextInt(3_000_000);
      Thread cutter =
          Thread.ofPlatform()
              .start(
                  () -> {
                    LockSupport.parkNanos(delayNanos);
                    io.cutPower();
                  });
      try {
        open(io).close();
      } catch (StoreException e) {
        // As expected, unless the opening was faster.
        assertThat(e.category()).isNotEqualTo(StoreException.Category.DAMAGED);
      }
      cutter.join();
      io.close();
      io.applyPowerLoss(volumes.loss(this::policy));
    }

    private void work() throws Exception {
      FaultyIo io = faulty();
      List<CompletableFuture<?>> running = new ArrayList<>();
      try (SegmentStore store = open(io)) {
        check(store);
        sealRecovered(store);
        int steps = random.nextInt(60);
        for (int i = 0; i < steps; i++) {
          step(store, running);
        }
        io.cutPower();
      }
      for (CompletableFuture<?> each : running) {
        try {
          each.get(60, TimeUnit.SECONDS);
        } catch (java.util.concurrent.ExecutionException e) {
          assertThat(e.getCause()).isInstanceOf(StoreException.class);
        }
      }
      for (Model model : models.values()) {
        TestLog log = model.log;
        if (log != null) {
          model.reported = Math.max(model.reported, log.reported());
        }
        model.log = null;
      }
      io.applyPowerLoss(volumes.loss(this::policy));
    }

    private void sealRecovered(SegmentStore store) throws Exception {
      for (RecoveredSegment recovered : store.recovered()) {
        Model model = model(recovered.spec().id());
        if (random.nextBoolean()) {
          model.sealAt = recovered.endOffset();
          store
              .seal(recovered.spec().id(), recovered.endOffset(), TestLog.TABLE)
              .toCompletableFuture()
              .get(60, TimeUnit.SECONDS);
          model.isSealDone = true;
        }
      }
    }

    private Model model(SegmentId id) {
      Model model = models.get(id.value());
      assertThat(model).as("segment " + id).isNotNull();
      return java.util.Objects.requireNonNull(model);
    }

    private void step(SegmentStore store, List<CompletableFuture<?>> running) throws Exception {
      List<Model> open = models.values().stream().filter(m -> m.log != null).toList();
      int choice = random.nextInt(20);
      if (open.isEmpty() || (choice == 0 && open.size() < 4)) {
        Model model = new Model(TestLog.spec(nextId++, random.nextInt(1000), random.nextBoolean()));
        model.log = TestLog.open(store, model.spec);
        models.put(model.spec.id().value(), model);
        return;
      }
      Model model = open.get(random.nextInt(open.size()));
      TestLog log = java.util.Objects.requireNonNull(model.log);
      switch (choice) {
        case 1, 2, 3 -> log.awaitDurable();
        case 4 -> {
          log.awaitDurable();
          LockSupport.parkNanos(3_000_000);
        }
        case 5 -> {
          log.awaitDurable();
          model.reported = log.reported();
          model.sealAt = log.segment().endOffset();
          model.log = null;
          running.add(
              store
                  .seal(model.spec.id(), model.sealAt, TestLog.TABLE)
                  .toCompletableFuture()
                  .thenRun(() -> model.isSealDone = true));
        }
        case 7 -> {
          if (random.nextInt(8) == 0) {
            running.add(store.raiseJournalFormat(JournalFormat.WRITE_AHEAD).toCompletableFuture());
          }
        }
        case 6 -> {
          List<Model> all = new ArrayList<>(models.values());
          Model victim = all.get(random.nextInt(all.size()));
          victim.isDeleteAsked = true;
          victim.log = null;
          running.add(
              store
                  .delete(victim.spec.id())
                  .toCompletableFuture()
                  .thenRun(() -> victim.isDeleteDone = true));
        }
        default -> {
          int size = batchBytes(random);
          ByteBuffer batch = TestLog.batch(size, random.nextLong(), 5);
          long base = log.append(batch);
          model.batches.add(TestLog.stamped(batch, base));
        }
      }
    }

    private void check(SegmentStore store) throws Exception {
      List<SegmentId> present = store.segments();
      for (Model model : models.values()) {
        SegmentId id = model.spec.id();
        String name = "segment " + id + " in round " + round;
        if (!present.contains(id)) {
          boolean mayBeGone =
              model.isDeleteAsked
                  || model.reported == model.spec.baseOffset()
                  || model.sealAt == model.spec.baseOffset();
          assertThat(mayBeGone).as(name + " is gone").isTrue();
          continue;
        }
        assertThat(model.isDeleteDone).as(name + " came back").isFalse();
        RecoveredSegment recovered =
            store.recovered().stream()
                .filter(each -> each.spec().id().equals(id))
                .findFirst()
                .orElse(null);
        long end;
        if (recovered == null) {
          assertThat(model.sealAt).as(name + " is sealed").isGreaterThanOrEqualTo(0);
          end = model.sealAt;
          assertThat(store.producerState(id).toCompletableFuture())
              .as(name + " producer table")
              .succeedsWithin(Duration.ofSeconds(60))
              .isEqualTo(TestLog.TABLE);
        } else {
          assertThat(model.isSealDone).as(name + " is sealed").isFalse();
          assertThat(recovered.damaged()).as(name + " damaged").isEmpty();
          end = recovered.endOffset();
          assertThat(end).as(name + " end").isGreaterThanOrEqualTo(model.reported);
          OffsetRange inDoubt = recovered.inDoubt();
          if (inDoubt.to() > inDoubt.from()) {
            assertThat(inDoubt.from()).as(name).isGreaterThanOrEqualTo(model.reported);
          }
          assertThat(model.isBoundary(end)).as(name + " ends at a batch").isTrue();
          // What came back is durable now, and stays.
          model.reported = end;
          model.batches.removeIf(batch -> BatchHeader.nextOffset(batch, 0) > end);
        }
        try (LogSlice slice =
            store.reads().read(id, model.spec.baseOffset(), end, Integer.MAX_VALUE)) {
          byte[] bytes = new byte[slice.sizeBytes()];
          slice.asBuffer().get(bytes);
          assertThat(bytes).as(name + " bytes").isEqualTo(model.bytesUpTo(end));
        }
      }
    }
  }
}
