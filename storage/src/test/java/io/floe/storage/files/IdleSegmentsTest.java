package io.floe.storage.files;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.storage.MemoryDirectory;
import io.floe.storage.SegmentStore;
import io.floe.storage.StoreException;
import io.floe.storage.StoreSettings;
import io.floe.storage.StoreTuning;
import io.floe.storage.TestLog;
import io.floe.storage.TestLogging;
import io.floe.storage.engine.SegmentStores;
import io.floe.storage.io.channel.FileChannelIo;
import io.floe.storage.write.SegmentTail;
import io.floe.storage.write.TailLifecycle;
import io.floe.testsupport.Waits;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Many partitions of which most are idle: no open file, no block in memory, kilobytes on disk.
class IdleSegmentsTest {
  private static final int SEGMENTS =
      Integer.getInteger("floe.test.segments", Boolean.getBoolean("floe.test.full") ? 2_000 : 800);

  @TempDir(factory = MemoryDirectory.class)
  Path directory;

  @BeforeAll
  static void quiet() {
    TestLogging.quiet();
  }

  private static long openFiles() throws Exception {
    try (Stream<Path> files = Files.list(Path.of("/proc/self/fd"))) {
      return files.count();
    }
  }

  private static long heapBytes() {
    var memory = ManagementFactory.getMemoryMXBean();
    memory.gc();
    return memory.getHeapMemoryUsage().getUsed();
  }

  private SegmentStore open() throws StoreException {
    StoreTuning tuning = new StoreTuning(1 << 20, 50_000_000L, 64);
    return SegmentStores.open(StoreSettings.of(directory), tuning, () -> FileChannelIo.create(64));
  }

  @Test
  void idleSegmentsHoldNoFileAndLittleMemory() throws Exception {
    long heapBefore = heapBytes();
    long filesBefore = openFiles();
    long filesAtMost = 0;
    ByteBuffer batch = TestLog.batch(50, 1, 1);
    long start = System.nanoTime();
    try (SegmentStore store = open()) {
      List<TestLog> logs = new ArrayList<>();
      for (int id = 1; id <= SEGMENTS; id++) {
        TestLog log = TestLog.open(store, TestLog.spec(id));
        // Asked for together, so that the files thread makes many at once.
        log.segment().reserve(batch.remaining());
        logs.add(log);
      }
      for (int i = 0; i < SEGMENTS; i++) {
        logs.get(i).append(batch);
        if (i % 256 == 0) {
          filesAtMost = Math.max(filesAtMost, openFiles());
        }
      }
      for (TestLog log : logs) {
        log.awaitDurable();
      }
      long made = System.nanoTime();
      long deadlineNanos = made + 20_000_000_000L;
      for (TestLog log : logs) {
        Waits.eventually(
            () -> ((SegmentTail) log.segment()).lifecycle().state() == TailLifecycle.State.COLD);
      }
      while (openFiles() >= filesBefore + 20 && System.nanoTime() < deadlineNanos) {
        Thread.sleep(20);
      }
      long filesIdle = openFiles() - filesBefore;
      long heapEach = (heapBytes() - heapBefore) / SEGMENTS;
      System.out.printf(
          "%d segments made in %d ms; at most %d files open, idle %d; %d bytes of heap each%n",
          SEGMENTS, (made - start) / 1_000_000, filesAtMost, filesIdle, heapEach);
      assertThat(filesAtMost).isLessThan(20_000);
      assertThat(filesIdle).isLessThan(20);
      assertThat(heapEach).isLessThan(4_096);
      logs.get(SEGMENTS / 2).append(batch);
      logs.get(SEGMENTS / 2).awaitDurable();
      assertThat(Files.size(directory.resolve("segments/00/1.log"))).isLessThan(20_000);
    }
    long reopened = System.nanoTime();
    try (SegmentStore store = open()) {
      System.out.printf("opened again in %d ms%n", (System.nanoTime() - reopened) / 1_000_000);
      assertThat(store.recovered()).hasSize(SEGMENTS);
      assertThat(store.recovered())
          .allMatch(each -> each.endOffset() >= 101 && each.damaged().isEmpty());
      assertThat(openFiles()).isLessThan(filesBefore + 20);
    }
  }

  @Test
  void segmentsThatWakeTogetherGetTheirOwnLastBlocks() throws Exception {
    int segments = 2 * IdleSegments.WAKES_MAX + 1;
    try (SegmentStore store = open()) {
      List<TestLog> logs = new ArrayList<>();
      for (int id = 1; id <= segments; id++) {
        logs.add(TestLog.open(store, TestLog.spec(id)));
        logs.getLast().append(TestLog.batch(id, id, 1));
      }
      for (TestLog log : logs) {
        Waits.eventually(
            () -> ((SegmentTail) log.segment()).lifecycle().state() == TailLifecycle.State.COLD);
      }
      logs.forEach(log -> log.segment().reserve(100));
      for (TestLog log : logs) {
        log.append(TestLog.batch(1, 0, 1));
      }
    }
    try (SegmentStore store = open()) {
      assertThat(store.recovered())
          .hasSize(segments)
          .allMatch(each -> each.endOffset() == 102 && each.damaged().isEmpty());
    }
  }

  /// With so many a group takes a while to be put together, and some are appended to meanwhile.
  @Test
  void busySegmentsAreInEachGroupOnce() throws Exception {
    try (SegmentStore store = open()) {
      List<Thread> writers = new ArrayList<>();
      List<Throwable> failures = Collections.synchronizedList(new ArrayList<>());
      for (int writer = 0; writer < 4; writer++) {
        int first = 1 + writer * 100;
        writers.add(
            Thread.ofPlatform()
                .start(
                    () -> {
                      try {
                        appendInTurn(store, first, first + 100);
                      } catch (Throwable e) {
                        failures.add(e);
                      }
                    }));
      }
      for (Thread each : writers) {
        each.join();
      }
      assertThat(failures).isEmpty();
    }
  }

  private static void appendInTurn(SegmentStore store, int from, int to) throws Exception {
    ByteBuffer batch = TestLog.batch(37, 1, 1);
    List<TestLog> logs = new ArrayList<>();
    for (int id = from; id < to; id++) {
      logs.add(TestLog.open(store, TestLog.spec(id)));
    }
    for (int round = 0; round < 100; round++) {
      for (TestLog log : logs) {
        log.append(batch);
      }
    }
    for (TestLog log : logs) {
      log.awaitDurable();
    }
  }
}
