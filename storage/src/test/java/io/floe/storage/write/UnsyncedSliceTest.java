package io.floe.storage.write;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.floe.model.LogSlice;
import io.floe.model.SegmentId;
import io.floe.model.batch.BatchHeader;
import io.floe.model.batch.ChainDigest;
import io.floe.storage.BatchRun;
import io.floe.storage.DurabilityListener;
import io.floe.storage.MemoryDirectory;
import io.floe.storage.OpenSegment;
import io.floe.storage.SegmentStore;
import io.floe.storage.StoreException;
import io.floe.storage.StoreSettings;
import io.floe.storage.StoreTuning;
import io.floe.storage.TailSlice;
import io.floe.storage.TestLog;
import io.floe.storage.TestLogging;
import io.floe.storage.engine.SegmentStores;
import io.floe.storage.io.channel.FileChannelIo;
import io.floe.testsupport.disk.FaultyIo;
import io.floe.testsupport.disk.Transfer;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What a writer sends to its followers, and what a follower appends of it.
class UnsyncedSliceTest {
  private static final SegmentId ID = new SegmentId(1);

  @TempDir(factory = MemoryDirectory.class)
  Path directory;

  @BeforeAll
  static void quiet() {
    TestLogging.quiet();
  }

  private SegmentStore open(
      String name, long cacheBytes, long idleNanos, SegmentStores.IoFactory io)
      throws StoreException {
    StoreSettings settings =
        new StoreSettings(
            directory.resolve(name),
            StoreSettings.Io.FILE_CHANNEL,
            8 << 20,
            cacheBytes,
            16 << 20,
            16,
            4096,
            64 << 10,
            2);
    return SegmentStores.open(settings, new StoreTuning(256 << 10, idleNanos, 32), io);
  }

  private SegmentStore open(String name) throws StoreException {
    return open(name, 16 << 20, 30_000_000_000L, () -> FileChannelIo.create(32));
  }

  private static byte[] bytes(LogSlice slice) throws Exception {
    byte[] bytes = new byte[slice.sizeBytes()];
    slice.asBuffer().get(bytes);
    ByteBuffer gathered = ByteBuffer.allocate(bytes.length);
    for (ByteBuffer part : slice.asBuffers()) {
      gathered.put(part);
    }
    assertThat(gathered.array()).as("the same in parts").isEqualTo(bytes);
    return bytes;
  }

  private static TailSlice slice(TestLog log, long from, int maxBytes) {
    TailSlice slice = log.segment().unsyncedSlice(from, maxBytes);
    assertThat(slice).as("slice from " + from).isNotNull();
    return java.util.Objects.requireNonNull(slice);
  }

  @Test
  void handsOutWhatNoDiskHasSeen() throws Exception {
    CountDownLatch release = new CountDownLatch(1);
    FaultyIo io = FaultyIo.around(FileChannelIo.create(32), directory.resolve("attic"), 1);
    try (SegmentStore store = open("store", 16 << 20, 30_000_000_000L, () -> io)) {
      TestLog log = TestLog.open(store, TestLog.spec(1));
      log.append(TestLog.batch(100, 1, 1));
      log.awaitDurable();
      io.add(
          transfer -> {
            if (transfer.kind() == Transfer.Kind.WRITE) {
              try {
                release.await();
              } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
              }
            }
            return java.util.OptionalInt.empty();
          });
      ByteBuffer second = TestLog.batch(200, 2, 1, 2);
      ByteBuffer third = TestLog.batch(300, 3, 1);
      long before = log.segment().digest();
      log.append(second);
      log.append(third);
      try (TailSlice slice = slice(log, 101, 1 << 20)) {
        assertThat(log.reported()).isEqualTo(101);
        assertThat(slice.baseOffset()).isEqualTo(101);
        assertThat(slice.endOffset()).isEqualTo(104);
        assertThat(slice.digestBefore()).isEqualTo(before);
        assertThat(slice.digest()).isEqualTo(log.segment().digest());
        assertThat(bytes(slice.bytes())).isEqualTo(TestLog.frame(101, second, third).array());
        assertThat(slice.bytes().asBuffer().isDirect()).as("a view, no copy").isTrue();
      }
      assertThat(store.reads().digestAt(ID, 103)).as("not durable").isNotEqualTo(before);
      release.countDown();
      log.awaitDurable();
    }
  }

  @Test
  void cutsAtBatchesWithinTheBound() throws Exception {
    try (SegmentStore store = open("store")) {
      TestLog log = TestLog.open(store, TestLog.spec(1));
      int size = TestLog.batch(100, 0, 1).remaining();
      for (int i = 0; i < 5; i++) {
        log.append(TestLog.batch(100, i, 1));
      }
      for (int batches = 0; batches <= 6; batches++) {
        for (int more : new int[] {0, size - 1}) {
          try (TailSlice slice = slice(log, 100, batches * size + more)) {
            long expected = Math.clamp(batches, 1, 5);
            assertThat(slice.endOffset()).as(batches + " batches").isEqualTo(100 + expected);
            assertThat(slice.bytes().sizeBytes()).isEqualTo((int) expected * size);
          }
        }
      }
      try (TailSlice empty = slice(log, 105, 1 << 20)) {
        assertThat(empty.bytes().sizeBytes()).isZero();
        assertThat(empty.endOffset()).isEqualTo(105);
        assertThat(empty.digest()).isEqualTo(log.segment().digest());
      }
      assertThatThrownBy(() -> log.segment().unsyncedSlice(106, 10))
          .isInstanceOf(IllegalArgumentException.class);
      assertThatThrownBy(() -> log.segment().unsyncedSlice(99, 10))
          .isInstanceOf(IllegalArgumentException.class);
      log.append(TestLog.batch(10, 9, 1, 2, 3));
      assertThatThrownBy(() -> log.segment().unsyncedSlice(106, 10))
          .as("inside a batch")
          .isInstanceOf(IllegalArgumentException.class);
    }
  }

  @Test
  void neverCopiesButABatchThatLiesInTwoChunks() throws Exception {
    try (SegmentStore store = open("store")) {
      TestLog log = TestLog.open(store, TestLog.spec(1));
      for (int i = 0; i < 400; i++) {
        log.append(TestLog.batch(1_500, i, 1));
      }
      long from = 100;
      int single = 0;
      while (from < log.segment().endOffset()) {
        try (TailSlice slice = slice(log, from, 256 << 10)) {
          // The parts are never copies: a whole at the address of the first one is none either.
          boolean isView =
              MemorySegment.ofBuffer(slice.bytes().asBuffer()).address()
                  == MemorySegment.ofBuffer(slice.bytes().asBuffers()[0]).address();
          if (!isView) {
            assertThat(slice.endOffset()).as("straddles two chunks").isEqualTo(from + 1);
            single++;
          }
          from = slice.endOffset();
        }
      }
      assertThat(single).isBetween(1, 12);
    }
  }

  @Test
  void saysWhenItIsNoLongerInMemory() throws Exception {
    try (SegmentStore store =
        open("store", 64 << 10, 30_000_000_000L, () -> FileChannelIo.create(32))) {
      TestLog log = TestLog.open(store, TestLog.spec(1));
      for (int i = 0; i < 1_000; i++) {
        log.append(TestLog.batch(2_000, i, 1));
      }
      log.awaitDurable();
      assertThat(log.segment().unsyncedSlice(100, 1 << 20)).as("evicted").isNull();
      try (LogSlice slice = store.reads().read(ID, 100, 1_100, 256 << 10)) {
        ByteBuffer bytes = slice.asBuffer();
        BatchRun run = BatchRun.verify(bytes, 100, TestLog.EPOCH, ChainDigest.start(1));
        assertThat(run.isValid()).isTrue();
        assertThat(store.reads().digestAt(ID, slice.nextOffset())).isEqualTo(run.digest());
      }
      // The end is still there, and so is the place where it goes on.
      long end = log.segment().endOffset();
      log.append(TestLog.batch(10, 1, 1));
      try (TailSlice slice = slice(log, end, 1 << 20)) {
        assertThat(slice.endOffset()).isEqualTo(end + 1);
      }
    }
  }

  @Test
  void forgetsTheBoundariesOfEvictedBatches() throws Exception {
    try (SegmentStore store =
        open("store", 64 << 10, 30_000_000_000L, () -> FileChannelIo.create(32))) {
      TestLog log = TestLog.open(store, TestLog.spec(1));
      SegmentTail tail = (SegmentTail) log.segment();
      log.append(TestLog.batch(2_000, 0, 1));
      long digest = tail.digest();
      for (int i = 1; i < BatchEnds.SIZE_MAX - 1; i++) {
        log.append(TestLog.batch(2_000, i, 1));
        try (TailSlice slice = slice(log, 100 + i, 1)) {
          assertThat(slice.digest()).isEqualTo(tail.digest());
        }
        if (i % 128 == 0) {
          log.awaitDurable();
        }
      }
      assertThat(tail.digestAt(101)).isEmpty();
      assertThat(store.reads().digestAt(ID, 101)).isEqualTo(digest);
    }
  }

  @Test
  void remembersOnlyTheLatestBatches() throws Exception {
    try (SegmentStore store = open("store")) {
      TestLog log = TestLog.open(store, TestLog.spec(1));
      int count = BatchEnds.SIZE_MAX + 500;
      List<Long> digests = new ArrayList<>();
      for (int i = 0; i < count; i++) {
        digests.add(log.segment().digest());
        log.append(TestLog.batch(1, i, 1));
      }
      assertThat(log.segment().unsyncedSlice(100, 100)).as("forgotten").isNull();
      log.awaitDurable();
      long first = 100 + 502;
      for (long offset = first; offset < 100 + count; offset += 7) {
        try (TailSlice slice = slice(log, offset, 100)) {
          assertThat(slice.digestBefore()).isEqualTo(digests.get((int) offset - 100));
        }
      }
      for (long offset = 100; offset < 100 + count; offset += 97) {
        assertThat(store.reads().digestAt(ID, offset))
            .as("digest at " + offset)
            .isEqualTo(digests.get((int) offset - 100));
      }
    }
  }

  @Test
  void findsTheEndAgainAfterASleep() throws Exception {
    try (SegmentStore store = open("store", 16 << 20, 5_000_000, () -> FileChannelIo.create(32))) {
      TestLog log = TestLog.open(store, TestLog.spec(1));
      log.append(TestLog.batch(100, 1, 1));
      log.awaitDurable();
      long digest = log.segment().digest();
      long deadlineNanos = System.nanoTime() + 10_000_000_000L;
      TailSlice inMemory;
      while ((inMemory = log.segment().unsyncedSlice(100, 10)) != null) {
        inMemory.close();
        assertThat(System.nanoTime()).as("cools").isLessThan(deadlineNanos);
        Thread.sleep(5);
      }
      assertThat(((SegmentTail) log.segment()).digestAt(100)).as("forgotten").isEmpty();
      try (TailSlice empty = slice(log, 101, 10)) {
        assertThat(empty.digest()).isEqualTo(digest);
      }
      // The rest of the reservation keeps the segment in memory.
      assertThat(log.reserve(1_000)).isEqualTo(OpenSegment.Space.READY);
      log.append(TestLog.batch(100, 2, 1));
      try (TailSlice slice = slice(log, 101, 1 << 20)) {
        assertThat(slice.digestBefore()).isEqualTo(digest);
        assertThat(slice.endOffset()).isEqualTo(102);
      }
    }
  }

  @Test
  void aSliceOutlivesTheSeal() throws Exception {
    try (SegmentStore store = open("store")) {
      TestLog log = TestLog.open(store, TestLog.spec(1));
      ByteBuffer batch = TestLog.batch(500, 1, 1);
      log.append(batch);
      try (TailSlice slice = slice(log, 100, 1 << 20)) {
        log.append(TestLog.batch(50, 2, 1));
        log.awaitDurable();
        store.seal(ID, 101, new byte[0]).toCompletableFuture().join();
        assertThat(log.segment().unsyncedSlice(101, 10)).as("dropped by the seal").isNull();
        store.delete(ID).toCompletableFuture().join();
        TestLog other = TestLog.open(store, TestLog.spec(2));
        other.append(TestLog.batch(500, 2, 1));
        assertThat(bytes(slice.bytes())).isEqualTo(TestLog.frame(100, batch).array());
      }
      assertThat(log.segment().unsyncedSlice(100, 10)).as("closed").isNull();
    }
  }

  @Test
  void aFollowerHasTheWritersBytesAndDigestWhateverTheFrames() throws Exception {
    Random random = new Random(5);
    try (SegmentStore writers = open("writer");
        SegmentStore followers = open("follower")) {
      TestLog writer = TestLog.open(writers, TestLog.spec(1));
      TestLog follower = TestLog.open(followers, TestLog.spec(1));
      while (writer.segment().endOffset() < 2_000) {
        for (int i = random.nextInt(12); i >= 0; i--) {
          int size = random.nextInt(10) == 0 ? random.nextInt(20_000) : random.nextInt(300);
          writer.append(TestLog.batch(size, i, i, i + 1));
        }
        while (follower.segment().endOffset() < writer.segment().endOffset()) {
          long from = follower.segment().endOffset();
          try (TailSlice slice = slice(writer, from, 1 + random.nextInt(40_000))) {
            ByteBuffer frame = slice.bytes().asBuffer();
            BatchRun run = BatchRun.verify(frame, from, TestLog.EPOCH, follower.segment().digest());
            assertThat(run.isValid()).isTrue();
            assertThat(run.digest()).isEqualTo(slice.digest());
            assertThat(follower.append(frame)).isEqualTo(from);
            assertThat(follower.segment().digest()).isEqualTo(slice.digest());
            assertThat(follower.segment().endOffset()).isEqualTo(slice.endOffset());
          }
        }
      }
      writer.awaitDurable();
      follower.awaitDurable();
      long end = writer.segment().endOffset();
      try (LogSlice one = writers.reads().read(ID, 100, end, Integer.MAX_VALUE);
          LogSlice other = followers.reads().read(ID, 100, end, Integer.MAX_VALUE)) {
        assertThat(bytes(other)).isEqualTo(bytes(one));
      }
      followers.seal(ID, end, new byte[0]).toCompletableFuture().join();
      writers.seal(ID, end, new byte[0]).toCompletableFuture().join();
      for (long offset = 100; offset <= end; offset += 2) {
        assertThat(followers.reads().digestAt(ID, offset))
            .isEqualTo(writers.reads().digestAt(ID, offset));
      }
    }
  }

  @Test
  void takesAFrameAsAWholeOrNotAtAll() throws Exception {
    try (SegmentStore store = open("store")) {
      TestLog log = TestLog.open(store, TestLog.spec(1));
      ByteBuffer frame =
          TestLog.frame(
              100, TestLog.batch(50, 1, 1), TestLog.batch(60, 2, 1), TestLog.batch(7, 3, 1));
      assertThat(log.reserve(frame.remaining() + 10)).isEqualTo(OpenSegment.Space.READY);
      int first = BatchHeader.sizeBytes(frame, 0);
      for (int cut = 1; cut < frame.remaining(); cut++) {
        ByteBuffer part = frame.duplicate().limit(cut);
        boolean isBoundary = cut == first || cut == first + BatchHeader.sizeBytes(frame, first);
        if (!isBoundary) {
          assertThatThrownBy(() -> log.segment().append(part, 100))
              .as("cut to " + cut)
              .isInstanceOf(IllegalArgumentException.class);
        }
      }
      assertThat(log.segment().endOffset()).isEqualTo(100);
      log.segment().append(frame.duplicate(), 100);
      assertThat(log.segment().endOffset()).isEqualTo(103);
      log.awaitDurable();
      assertThat(log.reported()).isEqualTo(103);
    }
  }

  @Test
  void aFrameIsOneGroup() throws Exception {
    CountDownLatch isWriting = new CountDownLatch(1);
    List<Long> reported = new ArrayList<>();
    try (SegmentStore store = open("store")) {
      OpenSegment segment =
          store.open(
              TestLog.spec(1),
              TestLog.TABLE,
              new DurabilityListener() {
                @Override
                public void onDurable(long endOffset) {
                  synchronized (reported) {
                    reported.add(endOffset);
                  }
                  isWriting.countDown();
                }

                @Override
                public void onSpace() {}

                @Override
                public void onFailed(StoreException cause) {}
              });
      ByteBuffer[] batches = new ByteBuffer[200];
      for (int i = 0; i < batches.length; i++) {
        batches[i] = TestLog.batch(2_000, i, 1);
      }
      ByteBuffer frame = TestLog.frame(100, batches);
      while (segment.reserve(frame.remaining()) != OpenSegment.Space.READY) {
        Thread.sleep(1);
      }
      segment.append(frame, 100);
      assertThat(isWriting.await(10, java.util.concurrent.TimeUnit.SECONDS)).isTrue();
      synchronized (reported) {
        assertThat(reported).containsExactly(300L);
      }
    }
  }

  @Test
  void isSafeBesideTheWriter() throws Exception {
    AtomicBoolean isDone = new AtomicBoolean();
    AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
    try (SegmentStore store =
        open("store", 1 << 20, 30_000_000_000L, () -> FileChannelIo.create(32))) {
      TestLog log = TestLog.open(store, TestLog.spec(1));
      Thread sender =
          Thread.ofPlatform()
              .start(
                  () -> {
                    long from = 100;
                    long digest = ChainDigest.start(1);
                    try {
                      while (!isDone.get() || from < log.segment().endOffset()) {
                        TailSlice slice = log.segment().unsyncedSlice(from, 64 << 10);
                        if (slice == null) {
                          from = Math.max(from, log.segment().durableEnd());
                          digest = store.reads().digestAt(ID, from);
                          continue;
                        }
                        try (slice) {
                          ByteBuffer bytes = slice.bytes().asBuffer();
                          BatchRun run = BatchRun.verify(bytes, from, TestLog.EPOCH, digest);
                          assertThat(run.isValid()).isTrue();
                          assertThat(slice.digestBefore()).isEqualTo(digest);
                          assertThat(run.digest()).isEqualTo(slice.digest());
                          digest = run.digest();
                          from = slice.endOffset();
                        }
                      }
                    } catch (Throwable e) {
                      failure.set(e);
                    }
                  });
      for (int i = 0; i < 6_000; i++) {
        log.append(TestLog.batch(i % 700, i, i));
      }
      log.awaitDurable();
      isDone.set(true);
      assertThat(sender.join(Duration.ofSeconds(60))).isTrue();
      assertThat(failure.get()).isNull();
    }
  }
}
