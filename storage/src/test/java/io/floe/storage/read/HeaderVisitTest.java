package io.floe.storage.read;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.floe.model.LogSlice;
import io.floe.model.SegmentId;
import io.floe.model.batch.BatchHeader;
import io.floe.model.batch.BatchKind;
import io.floe.model.batch.MarkerBatch;
import io.floe.storage.MemoryDirectory;
import io.floe.storage.SegmentStore;
import io.floe.storage.StoreException;
import io.floe.storage.StoreSettings;
import io.floe.storage.StoreTuning;
import io.floe.storage.TestLog;
import io.floe.storage.TestLogging;
import io.floe.storage.engine.SegmentStores;
import io.floe.storage.io.channel.FileChannelIo;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What producers wrote is learned from headers alone, in memory and in files.
class HeaderVisitTest {
  private static final StoreTuning TUNING = new StoreTuning(64 << 10, 30_000_000_000L, 16);
  private static final SegmentId SEGMENT = new SegmentId(1);
  private static final int BATCHES = 60;

  @TempDir(factory = MemoryDirectory.class)
  Path directory;

  @BeforeAll
  static void quiet() {
    TestLogging.quiet();
  }

  private SegmentStore open() throws StoreException {
    StoreSettings settings =
        new StoreSettings(
            directory,
            StoreSettings.Io.FILE_CHANNEL,
            1 << 20,
            1 << 20,
            16 << 20,
            64,
            1024,
            1 << 20,
            1);
    return SegmentStores.open(settings, TUNING, () -> FileChannelIo.create(16));
  }

  private record Visit(long end, List<Long> offsets) {}

  private static Visit visit(SegmentStore store, long from, long to) throws StoreException {
    List<Long> offsets = new ArrayList<>();
    long end =
        store
            .reads()
            .visitHeaders(
                SEGMENT, from, to, header -> offsets.add(BatchHeader.baseOffset(header, 0)));
    return new Visit(end, offsets);
  }

  /// Every second batch has three records and is larger than a window of headers.
  private static TestLog fill(SegmentStore store) throws Exception {
    TestLog log = TestLog.open(store, TestLog.spec(1));
    for (int i = 0; i < BATCHES; i++) {
      log.append(i % 2 == 0 ? TestLog.batch(50, i, 1) : TestLog.batch(20_000, i, 1, 2, 3));
    }
    log.awaitDurable();
    return log;
  }

  private static List<Long> all() {
    return LongStream.range(0, BATCHES).map(i -> 100 + i / 2 * 4 + i % 2).boxed().toList();
  }

  @Test
  void showsEveryBatchOnceWhereverItLies() throws Exception {
    long end = 100 + BATCHES * 2L;
    try (SegmentStore store = open()) {
      TestLog log = fill(store);
      assertThat(visit(store, 100, end)).as("open").isEqualTo(new Visit(end, all()));
      store.seal(SEGMENT, log.segment().endOffset(), new byte[0]).toCompletableFuture().join();
      assertThat(visit(store, 100, end)).as("sealed").isEqualTo(new Visit(end, all()));
    }
    try (SegmentStore store = open()) {
      assertThat(visit(store, 100, end)).as("opened").isEqualTo(new Visit(end, all()));
      assertThat(visit(store, 102, 109))
          .as("from inside a batch")
          .isEqualTo(new Visit(109, List.of(101L, 104L, 105L, 108L)));
      assertThat(visit(store, end, end)).isEqualTo(new Visit(end, List.of()));
      assertThat(visit(store, 100, end + 5)).as("beyond").isEqualTo(new Visit(end, all()));
      assertThatThrownBy(() -> visit(store, 99, end)).isInstanceOf(IllegalArgumentException.class);
    }
  }

  /// Markers of 78 bytes lie across the ends of the windows in which headers are read.
  @Test
  void showsMarkersWholeAndRefusesADamagedOne() throws Exception {
    List<BatchKind> written = new ArrayList<>();
    try (SegmentStore store = open()) {
      TestLog log = TestLog.open(store, TestLog.spec(1));
      for (int i = 0; i < 1_000; i++) {
        log.append(MarkerBatch.build(7, (short) 0, i % 3 == 0, 1, 0));
        written.add(i % 3 == 0 ? BatchKind.COMMIT : BatchKind.ABORT);
      }
      log.awaitDurable();
      assertThat(kinds(store, 100)).as("in memory").isEqualTo(written);
      store.seal(SEGMENT, log.segment().endOffset(), new byte[0]).toCompletableFuture().join();
    }
    try (SegmentStore store = open()) {
      assertThat(kinds(store, 100)).as("in the file").isEqualTo(written);
    }
    Path file = directory.resolve("segments/00/1.log");
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
      // Makes the second marker a commit.
      channel.write(ByteBuffer.wrap(new byte[] {1}), MarkerBatch.SIZE_BYTES + 69);
    }
    try (SegmentStore store = open()) {
      assertThat(kinds(store, 100)).containsExactly(BatchKind.COMMIT);
      assertThatThrownBy(() -> kinds(store, 101))
          .isInstanceOfSatisfying(
              StoreException.class, e -> assertThat(e.readableFrom()).hasValue(102));
    }
  }

  private static List<BatchKind> kinds(SegmentStore store, long from) throws StoreException {
    List<BatchKind> kinds = new ArrayList<>();
    store
        .reads()
        .visitHeaders(SEGMENT, from, 1_100, batch -> kinds.add(MarkerBatch.kind(batch, 0)));
    return kinds;
  }

  @Test
  void stopsBeforeADamageAndSaysWhereToGoOn() throws Exception {
    long end = 100 + BATCHES * 2L;
    try (SegmentStore store = open()) {
      TestLog log = fill(store);
      store.seal(SEGMENT, log.segment().endOffset(), new byte[0]).toCompletableFuture().join();
    }
    Path file = directory.resolve("segments/00/1.log");
    long at;
    try (SegmentStore store = open();
        LogSlice before = store.reads().read(SEGMENT, 100, 141, 1 << 30)) {
      at = before.sizeBytes();
    }
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
      channel.write(ByteBuffer.wrap(new byte[] {9, 9, 9, 9, 9, 9, 9, 9}), at);
    }
    try (SegmentStore store = open()) {
      Visit first = visit(store, 100, end);
      assertThat(first.end()).isEqualTo(141);
      assertThat(first.offsets()).isEqualTo(all().subList(0, 21));
      assertThatThrownBy(() -> visit(store, 141, end))
          .isInstanceOfSatisfying(
              StoreException.class,
              e -> {
                assertThat(e.category()).isEqualTo(StoreException.Category.DAMAGED);
                assertThat(e.readableFrom().orElse(0)).isBetween(142L, end);
              });
    }
  }
}
