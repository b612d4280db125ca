package io.floe.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.model.LogSlice;
import io.floe.model.SegmentId;
import io.floe.model.batch.BatchHeader;
import io.floe.model.batch.ChainDigest;
import io.floe.storage.engine.SegmentStores;
import io.floe.storage.io.StorageIo;
import io.floe.storage.io.channel.FileChannelIo;
import io.floe.testsupport.disk.FaultyIo;
import io.floe.testsupport.disk.PowerLoss;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Short random histories of a replica's store, each cut off by losses of power: followed segments
/// that are resumed, fenced, completed, sealed short of their end, replaced by copies, deleted.
///
/// A segment has one content, as in a cluster: whatever a store holds of it must be a part of that.
/// Checked after each loss: nothing that was reported durable is missing, unless a seal dropped it;
/// no reported fence is forgotten or lowered; nothing comes by a normal append after a reported
/// fence; a copy is there as a whole or not at all. Rerun one history with
/// `-Dfloe.test.seed=<seed>`; what a seed repeats is said in `PowerLossTest`.
class ReplicaPowerLossTest {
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
  void keepsWhatAReplicaPromised(boolean hasJournalVolume) throws Exception {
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

  /// See `PowerLossTest`.
  @ParameterizedTest
  @ValueSource(
      strings = {
        "segments/../[0-9]+[.]log$",
        "tail-[01][.]journal$",
        "segments/../[0-9]+[.]copy$",
        "fences-[01][.]tmp$",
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

  /// One segment's content and what was promised of it.
  private static final class Model {
    final SegmentSpec spec;
    private final Random random;
    private final List<ByteBuffer> batches = new ArrayList<>();
    @Nullable TestLog log;
    volatile long reported;

    /// The end when a fence was reported: only recovery writes go beyond.
    volatile long fencedEnd = Long.MAX_VALUE;

    volatile long fenced;
    volatile long fenceAsked;
    long recoveredTo;
    long sealAt = -1;
    volatile boolean isSealDone;
    boolean isDeleteAsked;
    volatile boolean isDeleteDone;

    Model(SegmentSpec spec, long seed) {
      this.spec = spec;
      this.random = new Random(seed);
      this.reported = spec.baseOffset();
    }

    /// The batch that begins at an offset.
    ByteBuffer at(long offset) {
      int number = 0;
      long next = spec.baseOffset();
      while (true) {
        if (number == batches.size()) {
          int size = PowerLossTest.batchBytes(random);
          ByteBuffer batch =
              random.nextBoolean()
                  ? TestLog.batch(size, random.nextLong(), 5)
                  : TestLog.batch(size, random.nextLong(), 5, 6);
          batches.add(TestLog.stamped(batch, next));
        }
        ByteBuffer batch = batches.get(number);
        if (next == offset) {
          return batch;
        }
        assertThat(next).as("boundary").isLessThan(offset);
        next = BatchHeader.nextOffset(batch, 0);
        number++;
      }
    }

    ByteBuffer frame(long from, int count) {
      ByteBuffer[] parts = new ByteBuffer[count];
      long offset = from;
      for (int i = 0; i < count; i++) {
        parts[i] = at(offset);
        offset = BatchHeader.nextOffset(parts[i], 0);
      }
      return TestLog.frame(from, parts);
    }

    long boundaryAfter(long from, int batchCount) {
      long offset = from;
      for (int i = 0; i < batchCount; i++) {
        offset = BatchHeader.nextOffset(at(offset), 0);
      }
      return offset;
    }

    byte[] bytes(long end) {
      ByteBuffer all = ByteBuffer.allocate(1 << 22);
      long offset = spec.baseOffset();
      while (offset < end) {
        ByteBuffer batch = at(offset);
        all.put(batch.duplicate());
        offset = BatchHeader.nextOffset(batch, 0);
      }
      assertThat(offset).as("ends at a batch").isEqualTo(end);
      byte[] bytes = new byte[all.position()];
      all.get(0, bytes);
      return bytes;
    }

    long digest(long end) {
      ByteBuffer all = ByteBuffer.wrap(bytes(end));
      return BatchRun.verify(
              all, spec.baseOffset(), spec.epoch(), ChainDigest.start(spec.id().value()))
          .digest();
    }
  }

  private static final class History {
    private final Path root;
    private final Random random;
    private final Map<Long, Model> models = new TreeMap<>();
    private final List<CompletableFuture<?>> running = new ArrayList<>();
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
          16 << 20,
          random.nextBoolean() ? 2 : 64,
          512,
          32 << 10,
          4);
    }

    void run() throws Exception {
      int rounds = 2 + random.nextInt(4);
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
      return SegmentStores.open(
          settings(), PowerLossTest.tuning(seed), () -> disk.apply(io), volumes.next());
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
        assertThat(e.category()).isNotEqualTo(StoreException.Category.DAMAGED);
      }
      cutter.join();
      io.close();
      io.applyPowerLoss(volumes.loss(this::policy));
    }

    private void work() throws Exception {
      FaultyIo io = faulty();
      try (SegmentStore store = open(io)) {
        check(store);
        resumeSome(store);
        int steps = random.nextInt(60);
        for (int i = 0; i < steps; i++) {
          step(store);
        }
        io.cutPower();
      }
      for (CompletableFuture<?> each : running) {
        try {
          each.get(60, TimeUnit.SECONDS);
        } catch (ExecutionException e) {
          assertThat(cause(e)).isInstanceOf(StoreException.class);
        }
      }
      running.clear();
      for (Model model : models.values()) {
        TestLog log = model.log;
        if (log != null) {
          model.reported = Math.max(model.reported, log.reported());
        }
        model.log = null;
      }
      io.applyPowerLoss(volumes.loss(this::policy));
    }

    private static Throwable cause(Throwable e) {
      Throwable cause = e;
      while ((cause instanceof ExecutionException || cause instanceof CompletionException)
          && cause.getCause() != null) {
        cause = cause.getCause();
      }
      return cause;
    }

    private void resumeSome(SegmentStore store) throws Exception {
      for (RecoveredSegment found : store.recovered()) {
        Model model = models.get(found.spec().id().value());
        if (model != null && !model.isDeleteAsked && random.nextInt(3) > 0) {
          model.log = TestLog.resume(store, model.spec);
          assertThat(model.log.segment().digest()).isEqualTo(model.digest(found.endOffset()));
        }
      }
    }

    private void step(SegmentStore store) throws Exception {
      List<Model> open = models.values().stream().filter(m -> m.log != null).toList();
      int choice = random.nextInt(24);
      if (open.isEmpty() || (choice == 0 && models.size() < 8)) {
        Model model =
            new Model(
                TestLog.spec(nextId++, random.nextInt(1000), random.nextBoolean()),
                random.nextLong());
        models.put(model.spec.id().value(), model);
        if (random.nextInt(4) == 0) {
          fence(store, model);
          running.getLast().get(60, TimeUnit.SECONDS);
          model.log = TestLog.resume(store, model.spec);
        } else {
          model.log = TestLog.open(store, model.spec);
        }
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
        case 5, 6 -> {
          fence(store, model);
          if (random.nextBoolean()) {
            running.getLast().get(60, TimeUnit.SECONDS);
          }
        }
        case 7, 8 -> seal(store, model, log);
        case 9 -> copy(store, model);
        case 10 -> {
          List<Model> all = new ArrayList<>(models.values());
          Model victim = all.get(random.nextInt(all.size()));
          if (!victim.isDeleteAsked) {
            end(victim);
            victim.isDeleteAsked = true;
            running.add(
                store
                    .delete(victim.spec.id())
                    .toCompletableFuture()
                    .thenRun(() -> victim.isDeleteDone = true));
          }
        }
        default -> append(model, log);
      }
    }

    private static void end(Model model) {
      TestLog log = model.log;
      if (log != null) {
        model.reported = Math.max(model.reported, log.reported());
      }
      model.log = null;
    }

    private void append(Model model, TestLog log) throws Exception {
      long from = log.segment().endOffset();
      ByteBuffer frame = model.frame(from, 1 + random.nextInt(4));
      Fence fence = log.segment().fence();
      if (fence == null) {
        if (log.reserve(frame.remaining()) == OpenSegment.Space.READY) {
          log.segment().append(frame, from);
        }
        return;
      }
      assertThat(log.reserve(frame.remaining())).isEqualTo(OpenSegment.Space.FAILED);
      log.segment().append(frame.duplicate(), from);
      assertThat(log.segment().endOffset()).as("dropped").isEqualTo(from);
      if (random.nextBoolean()) {
        assertThat(log.appendRecovery(fence.attempt(), frame)).isTrue();
        model.recoveredTo = Math.max(model.recoveredTo, log.segment().endOffset());
      }
    }

    private void fence(SegmentStore store, Model model) {
      long attempt = model.fenceAsked + random.nextInt(2);
      attempt = Math.max(1, attempt);
      model.fenceAsked = Math.max(model.fenceAsked, attempt);
      running.add(
          store
              .fence(List.of(new FenceRequest(model.spec, attempt, TestLog.TABLE)))
              .toCompletableFuture()
              .thenAccept(
                  answers -> {
                    if (answers.getFirst() instanceof FenceAnswer.Fenced fenced) {
                      model.reported = Math.max(model.reported, fenced.durableEnd());
                      model.fencedEnd = Math.min(model.fencedEnd, fenced.durableEnd());
                      model.fenced = Math.max(model.fenced, fenced.attempt());
                    }
                  }));
    }

    private void seal(SegmentStore store, Model model, TestLog log) throws Exception {
      log.awaitDurable();
      long end = log.segment().endOffset();
      if (model.sealAt < 0) {
        if (end == model.spec.baseOffset()) {
          return;
        }
        model.sealAt = boundaryNear(model, end);
      }
      if (model.sealAt > end) {
        assertThat(store.seal(model.spec.id(), model.sealAt, new byte[0]).toCompletableFuture())
            .failsWithin(java.time.Duration.ofSeconds(20));
        return;
      }
      end(model);
      running.add(
          store
              .seal(model.spec.id(), model.sealAt, new byte[0])
              .toCompletableFuture()
              .thenRun(() -> model.isSealDone = true));
    }

    /// Some batches before or behind the end.
    private long boundaryNear(Model model, long end) {
      int count = 0;
      for (long at = model.spec.baseOffset(); at < end; at = model.boundaryAfter(at, 1)) {
        count++;
      }
      return model.boundaryAfter(
          model.spec.baseOffset(), Math.max(1, count + random.nextInt(5) - 2));
    }

    private void copy(SegmentStore store, Model model) throws Exception {
      if (model.sealAt < 0) {
        model.sealAt =
            boundaryNear(model, java.util.Objects.requireNonNull(model.log).segment().endOffset());
      }
      long end = model.sealAt;
      SegmentCopy copy = store.beginCopy(model.spec);
      ByteBuffer all = ByteBuffer.wrap(model.bytes(end));
      while (all.hasRemaining()) {
        int sizeBytes = BatchHeader.sizeBytes(all, all.position());
        copy.append(all.slice(all.position(), sizeBytes)).toCompletableFuture().get();
        all.position(all.position() + sizeBytes);
      }
      if (random.nextInt(4) == 0) {
        copy.abort().toCompletableFuture().get(60, TimeUnit.SECONDS);
        return;
      }
      end(model);
      CompletableFuture<Void> finished =
          copy.finish(end, model.digest(end), new byte[] {3}).toCompletableFuture();
      running.add(finished.thenRun(() -> model.isSealDone = true));
      if (random.nextBoolean()) {
        finished.get(60, TimeUnit.SECONDS);
        checkBytes(store, model, end, "copied " + model.spec.id());
      }
    }

    private static void checkBytes(SegmentStore store, Model model, long end, String name)
        throws Exception {
      try (LogSlice slice =
          store.reads().read(model.spec.id(), model.spec.baseOffset(), end, Integer.MAX_VALUE)) {
        byte[] bytes = new byte[slice.sizeBytes()];
        slice.asBuffer().get(bytes);
        assertThat(bytes).as(name + " bytes").isEqualTo(model.bytes(end));
      }
    }

    private void check(SegmentStore store) throws Exception {
      List<SegmentId> present = store.segments();
      Map<Long, Long> fences = new TreeMap<>();
      store.fences().forEach(fence -> fences.put(fence.segment().value(), fence.attempt()));
      for (Model model : models.values()) {
        SegmentId id = model.spec.id();
        String name = "segment " + id + " in round " + round;
        if (!present.contains(id)) {
          boolean mayBeGone =
              model.isDeleteAsked
                  || (model.reported == model.spec.baseOffset()
                      && model.fenced == 0
                      && !model.isSealDone);
          assertThat(mayBeGone).as(name + " is gone").isTrue();
          continue;
        }
        assertThat(model.isDeleteDone).as(name + " came back").isFalse();
        if (model.isDeleteAsked) {
          // Half deleted: it may have any of its states.
          continue;
        }
        ReplicaStatus status = store.status(id);
        long end;
        if (status == null) {
          assertThat(model.sealAt).as(name + " is sealed").isGreaterThanOrEqualTo(0);
          assertThat(fences).as(name + " needs no fence").doesNotContainKey(id.value());
          end = model.sealAt;
          model.isSealDone = true;
        } else {
          assertThat(model.isSealDone).as(name + " is sealed").isFalse();
          end = checkUnsealed(model, status, name);
        }
        checkBytes(store, model, end, name);
        assertThat(store.reads().digestAt(id, end)).as(name).isEqualTo(model.digest(end));
      }
    }

    private static long checkUnsealed(Model model, ReplicaStatus status, String name) {
      long end = status.durableEnd();
      assertThat(status.damaged()).as(name + " damaged").isEmpty();
      assertThat(end).as(name + " end").isGreaterThanOrEqualTo(model.reported);
      assertThat(status.digest()).as(name + " digest").isEqualTo(model.digest(end));
      assertThat(status.inDoubt().from()).as(name).isGreaterThanOrEqualTo(model.reported);
      Fence fence = status.fence();
      long attempt = fence == null ? 0 : fence.attempt();
      assertThat(attempt).as(name + " fence").isBetween(model.fenced, model.fenceAsked);
      if (model.fenced > 0) {
        assertThat(end)
            .as(name + " behind its fence")
            .isLessThanOrEqualTo(Math.max(model.fencedEnd, model.recoveredTo));
      }
      // What came back is durable now, and stays; the same for the fence.
      model.reported = end;
      model.fenced = attempt;
      if (attempt > 0) {
        model.fencedEnd = Math.min(model.fencedEnd, Math.max(end, model.recoveredTo));
      }
      return end;
    }
  }
}
