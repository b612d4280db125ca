package io.floe.storage.write;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.floe.model.LogSlice;
import io.floe.storage.MemoryDirectory;
import io.floe.storage.OpenSegment;
import io.floe.storage.SegmentReads;
import io.floe.storage.SegmentStore;
import io.floe.storage.SlowIo;
import io.floe.storage.StoreException;
import io.floe.storage.StoreSettings;
import io.floe.storage.StoreTuning;
import io.floe.storage.TestLog;
import io.floe.storage.TestLogging;
import io.floe.storage.engine.SegmentStores;
import io.floe.storage.io.channel.FileChannelIo;
import io.floe.testsupport.Waits;
import io.floe.testsupport.disk.ForwardingIo;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.lang.management.ThreadMXBean;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What a writer may ask of its segment, and what it gets when it asks for more.
class OpenSegmentTest {
  private static final long IDLE_NANOS = 5_000_000;
  private static final int INFLIGHT_BYTES = 64 << 10;

  @TempDir(factory = MemoryDirectory.class)
  Path directory;

  @BeforeAll
  static void quiet() {
    TestLogging.quiet();
  }

  private SegmentStore open(long idleNanos, SegmentStores.IoFactory io) throws StoreException {
    StoreSettings settings =
        new StoreSettings(
            directory.resolve("store"),
            StoreSettings.Io.FILE_CHANNEL,
            INFLIGHT_BYTES,
            1 << 20,
            16 << 20,
            16,
            4096,
            64 << 10,
            2);
    return SegmentStores.open(settings, new StoreTuning(64 << 10, idleNanos, 32), io);
  }

  private SegmentStore open(long idleNanos) throws StoreException {
    return open(idleNanos, () -> FileChannelIo.create(32));
  }

  @Test
  void refusesWhatWasNotReserved() throws Exception {
    try (SegmentStore store = open(30_000_000_000L)) {
      TestLog log = TestLog.open(store, TestLog.spec(1));
      ByteBuffer batch = TestLog.batch(500, 1, 1);
      assertThatThrownBy(() -> log.segment().append(batch.duplicate(), 100))
          .isInstanceOf(IllegalStateException.class)
          .hasMessageContaining("reserved up to 0");
      assertThat(log.reserve(batch.remaining() - 1)).isEqualTo(OpenSegment.Space.READY);
      assertThatThrownBy(() -> log.segment().append(batch.duplicate(), 100))
          .isInstanceOf(IllegalStateException.class);
      assertThat(log.reserve(batch.remaining())).isEqualTo(OpenSegment.Space.READY);
      log.segment().giveBack();
      assertThatThrownBy(() -> log.segment().append(batch.duplicate(), 100))
          .as("given back")
          .isInstanceOf(IllegalStateException.class);
      log.append(batch);
      log.awaitDurable();
      assertThat(log.reported()).isEqualTo(101);
    }
  }

  @Test
  void refusesAnotherOffsetThanTheNextAndWhatIsNotOneBatch() throws Exception {
    try (SegmentStore store = open(30_000_000_000L)) {
      TestLog log = TestLog.open(store, TestLog.spec(1));
      ByteBuffer batch = TestLog.batch(500, 1, 1);
      assertThat(log.reserve(2_000)).isEqualTo(OpenSegment.Space.READY);
      for (long offset : new long[] {0, 99, 101}) {
        assertThatThrownBy(() -> log.segment().append(batch.duplicate(), offset))
            .isInstanceOf(IllegalArgumentException.class);
      }
      for (int size : new int[] {0, 20, batch.limit() - 1}) {
        assertThatThrownBy(() -> log.segment().append(batch.duplicate().limit(size), 100))
            .isInstanceOf(IllegalArgumentException.class)
            .hasMessageContaining("no whole batch");
      }
      ByteBuffer twice = ByteBuffer.allocate(2 * batch.limit());
      twice.put(batch.duplicate()).put(batch.duplicate()).flip();
      assertThatThrownBy(() -> log.segment().append(twice, 100))
          .isInstanceOf(IllegalArgumentException.class)
          .hasMessageContaining("follows one that ends at 1");
      assertThat(log.segment().endOffset()).isEqualTo(100);
      assertThat(log.segment().sizeBytes()).isZero();
    }
  }

  @Test
  void boundsTheBytesThatAreNotDurable() throws Exception {
    SlowIo io = new SlowIo("");
    try (SegmentStore store = open(30_000_000_000L, () -> io)) {
      TestLog log = TestLog.open(store, TestLog.spec(1));
      ByteBuffer batch = TestLog.batch(4_000, 1, 1);
      log.append(batch);
      log.awaitDurable();
      assertThat(log.reserve(200_000))
          .as("alone it may be larger")
          .isEqualTo(OpenSegment.Space.READY);
      log.segment().giveBack();
      io.hold(true);
      int appended = 0;
      try {
        while (log.segment().reserve(batch.remaining()) == OpenSegment.Space.READY) {
          log.segment().append(batch.duplicate(), log.segment().endOffset());
          assertThat(++appended * batch.remaining()).isLessThanOrEqualTo(INFLIGHT_BYTES);
        }
      } finally {
        io.hold(false);
      }
      assertThat(appended).isGreaterThan(10);
      assertThat(log.reserve(batch.remaining())).as("told").isEqualTo(OpenSegment.Space.READY);
    }
  }

  private static void awaitState(TestLog log, TailLifecycle.State state) throws Exception {
    Waits.await().until(() -> ((SegmentTail) log.segment()).lifecycle().state(), state::equals);
  }

  @Test
  void staysReadyForWhatIsReservedUntilThatIsGivenBack() throws Exception {
    try (SegmentStore store = open(IDLE_NANOS)) {
      TestLog log = TestLog.open(store, TestLog.spec(1));
      TestLog other = TestLog.open(store, TestLog.spec(2));
      log.append(TestLog.batch(10, 1, 1));
      log.awaitDurable();
      assertThat(log.reserve(500)).isEqualTo(OpenSegment.Space.READY);
      other.append(TestLog.batch(10, 1, 1));
      other.awaitDurable();
      // The maintenance thread has been by, and passed it over.
      awaitState(other, TailLifecycle.State.COLD);
      Thread.sleep(50);
      store.delete(new io.floe.model.SegmentId(99)).toCompletableFuture().join();
      assertThat(((SegmentTail) log.segment()).lifecycle().state())
          .isEqualTo(TailLifecycle.State.WARM);
      log.segment().giveBack();
      awaitState(log, TailLifecycle.State.COLD);
    }
  }

  @Test
  void failsWhenTheLastBlockChangedWhileItWasIdle() throws Exception {
    try (SegmentStore store = open(IDLE_NANOS)) {
      TestLog log = TestLog.open(store, TestLog.spec(1));
      log.append(TestLog.batch(10, 1, 1));
      log.awaitDurable();
      awaitState(log, TailLifecycle.State.COLD);
      Path path = directory.resolve("store/segments/00/1.log");
      try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
        file.seek(30);
        file.write(file.read() ^ 1);
      }
      assertThat(log.reserve(500)).isEqualTo(OpenSegment.Space.FAILED);
      assertThat(log.awaitFailure()).hasMessageContaining("is not what was written");
    }
  }

  @Test
  void saysThatTheStoreIsClosed() throws Exception {
    SegmentStore store = open(30_000_000_000L);
    TestLog log = TestLog.open(store, TestLog.spec(1));
    ByteBuffer batch = TestLog.batch(10, 1, 1);
    log.append(batch);
    assertThat(log.reserve(batch.remaining())).isEqualTo(OpenSegment.Space.READY);
    store.close();
    assertThat(log.reported()).isEqualTo(101);
    log.segment().append(batch, 101);
    assertThat(log.awaitFailure()).hasMessageContaining("the store is closed");
    assertThat(log.reserve(10)).isEqualTo(OpenSegment.Space.FAILED);
    TestLog late = TestLog.open(store, TestLog.spec(2));
    assertThat(late.awaitFailure()).hasMessageContaining("the store is closed");
    assertThat(late.reserve(10)).isEqualTo(OpenSegment.Space.FAILED);
  }

  @Test
  void isNotClosedBeforeReadersSeeWhatBecameDurable() throws Exception {
    try (SegmentStore store = open(30_000_000_000L)) {
      TestLog log = TestLog.open(store, TestLog.spec(1));
      log.append(TestLog.batch(10, 1, 1));
      log.awaitDurable();
      SegmentTail tail = (SegmentTail) log.segment();
      Thread closer =
          Thread.ofPlatform()
              .name("closer")
              .unstarted(
                  () -> {
                    while (!tail.lifecycle().tryClose(true)) {
                      Thread.onSpinWait();
                    }
                  });
      ByteBuffer batch = TestLog.batch(10, 2, 1);
      assertThat(log.reserve(batch.remaining())).isEqualTo(OpenSegment.Space.READY);
      // Not this thread: an append ends under the tail's lock, which the store's thread may hold by
      // then while it waits for the lock that is taken here.
      Thread appender = Thread.ofPlatform().unstarted(() -> log.segment().append(batch, 101));
      synchronized (tail.stored()) {
        appender.start();
        // The group ends, and the store's thread has to show it to readers.
        long ending = awaitBlocked("floe-store", Thread.currentThread().threadId(), closer);
        closer.start();
        assertThat(awaitBlocked("closer", ending, closer)).isEqualTo(closer.threadId());
      }
      appender.join();
      closer.join();
      assertThat(tail.stored().view().endOffset()).isEqualTo(102);
    }
  }

  /// Waits until a thread of that name waits for a lock of `owner`, and says which; -1 when
  /// `closer` ended.
  private static long awaitBlocked(String name, long owner, Thread closer) throws Exception {
    ThreadMXBean threads = ManagementFactory.getThreadMXBean();
    long deadlineNanos = System.nanoTime() + 20_000_000_000L;
    while (closer.getState() != Thread.State.TERMINATED) {
      for (ThreadInfo each : threads.getThreadInfo(threads.getAllThreadIds())) {
        if (each != null && each.getLockOwnerId() == owner && each.getThreadName().equals(name)) {
          return each.getThreadId();
        }
      }
      assertThat(System.nanoTime()).as("time is up").isLessThan(deadlineNanos);
      Thread.sleep(1);
    }
    return -1;
  }

  @Test
  void anIdleSegmentKeepsASmallIndexAndIsReadAsBefore() throws Exception {
    try (SegmentStore store = open(IDLE_NANOS)) {
      TestLog log = TestLog.open(store, TestLog.spec(1));
      int batches = 60;
      for (int i = 0; i < batches; i++) {
        log.append(TestLog.batch(8_000, i, 1_000 + i));
      }
      log.awaitDurable();
      SegmentTail tail = (SegmentTail) log.segment();
      awaitState(log, TailLifecycle.State.COLD);
      assertThat(tail.index().size()).isBetween(2, 6);
      long end = log.segment().endOffset();
      for (int i = 0; i < batches; i++) {
        assertThat(store.reads().firstAtOrAfter(tail.spec().id(), 1_000 + i, end))
            .isEqualTo(new SegmentReads.Found(100 + i, 1_000 + i));
        try (LogSlice slice = store.reads().read(tail.spec().id(), 100 + i, end, 1)) {
          assertThat(slice.nextOffset()).isEqualTo(101 + i);
        }
        assertThat(store.reads().bytesBetween(tail.spec().id(), 100 + i, 101 + i))
            .as("a reader waits when there is nothing")
            .isPositive();
      }
    }
  }

  /// Whoever sees a segment without a footer asks for the table at its base: it must be there until
  /// then, though the memory lets it go.
  @Test
  void theProducerTableAtTheBaseIsOnDiskForAsLongAsTheSegmentIsUnsealed() throws Exception {
    AtomicReference<SegmentStore> opened = new AtomicReference<>();
    List<Boolean> wasUnsealed = new CopyOnWriteArrayList<>();
    ForwardingIo io =
        new ForwardingIo(FileChannelIo.create(32)) {
          @Override
          public void delete(Path path) throws IOException {
            if (path.toString().endsWith(".open")) {
              wasUnsealed.add(opened.get().status(TestLog.spec(1).id()) != null);
            }
            super.delete(path);
          }
        };
    try (SegmentStore store = open(30_000_000_000L, () -> io)) {
      opened.set(store);
      TestLog log = TestLog.open(store, TestLog.spec(1));
      SegmentTail tail = (SegmentTail) log.segment();
      for (int i = 0; i < 2; i++) {
        assertThat(store.producerStateAtBase(tail.spec().id()).toCompletableFuture().join())
            .isEqualTo(TestLog.TABLE);
        log.append(TestLog.batch(10, i, 1));
        log.awaitDurable();
        assertThat(tail.producerStateAtBase()).isNull();
      }
      store.seal(tail.spec().id(), 102, new byte[0]).toCompletableFuture().join();
      assertThat(wasUnsealed).as("when the descriptor went").containsExactly(false);
    }
  }
}
