package io.floe.storage.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.model.SegmentId;
import io.floe.model.batch.BatchBuilder;
import io.floe.model.batch.BatchHeader;
import io.floe.model.batch.BatchReader;
import io.floe.model.batch.Compression;
import io.floe.storage.MemoryDirectory;
import io.floe.storage.SegmentReads;
import io.floe.storage.SegmentReads.Found;
import io.floe.storage.SegmentStore;
import io.floe.storage.StoreException;
import io.floe.storage.StoreSettings;
import io.floe.storage.StoreTuning;
import io.floe.storage.TestLog;
import io.floe.storage.engine.SegmentStores;
import io.floe.storage.io.channel.FileChannelIo;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Look-ups by time against a list that is searched from its start. Rerun with
/// `-Dfloe.test.seed=<seed>`.
class TimestampLookupTest {
  private static final StoreTuning TUNING = new StoreTuning(1 << 20, 30_000_000_000L, 16);
  private static final SegmentId SEGMENT = new SegmentId(1);
  private static final long SEED =
      Long.getLong("floe.test.seed", Boolean.getBoolean("floe.test.full") ? System.nanoTime() : 1);

  @TempDir(factory = MemoryDirectory.class)
  Path directory;

  private final Random random = new Random(SEED);

  /// Timestamps by offset from 100 on, and where batches end.
  private final List<Long> timestamps = new ArrayList<>();

  private final List<Long> ends = new ArrayList<>();

  private SegmentStore open() throws StoreException {
    StoreSettings settings =
        new StoreSettings(
            directory,
            StoreSettings.Io.FILE_CHANNEL,
            1 << 20,
            32 << 10,
            16 << 20,
            64,
            700,
            1 << 20,
            1);
    return SegmentStores.open(settings, TUNING, () -> FileChannelIo.create(16));
  }

  private ByteBuffer batch() {
    Compression[] all = Compression.values();
    BatchBuilder builder = new BatchBuilder(all[random.nextInt(all.length)], 1 << 20);
    builder.begin(0);
    int count = 1 + random.nextInt(12);
    long near = 1_000 + ends.size() * 3L;
    for (int i = 0; i < count; i++) {
      // Out of order, many equal, now and then far ahead.
      long timestamp = near + random.nextInt(9) - 4 + (random.nextInt(60) == 0 ? 200 : 0);
      builder.append(timestamp, null, ByteBuffer.allocate(random.nextInt(80)));
      timestamps.add(timestamp);
    }
    ByteBuffer built = builder.build();
    return ByteBuffer.allocate(built.remaining()).put(built).flip();
  }

  private SegmentReads.@Nullable Found firstAtOrAfter(
      long timestamp, long fromOffset, long endOffset) {
    for (long offset = fromOffset; offset < endOffset; offset++) {
      long found = timestamps.get((int) (offset - 100));
      if (found >= timestamp) {
        return new SegmentReads.Found(offset, found);
      }
    }
    return null;
  }

  private SegmentReads.@Nullable Found largest(long fromOffset, long endOffset) {
    SegmentReads.Found largest = null;
    for (long offset = fromOffset; offset < endOffset; offset++) {
      long found = timestamps.get((int) (offset - 100));
      if (largest == null || found > largest.timestamp()) {
        largest = new SegmentReads.Found(offset, found);
      }
    }
    return largest;
  }

  private void check(SegmentStore store, String when) throws StoreException {
    long last = ends.getLast();
    for (int i = 0; i < ends.size(); i++) {
      long end = i % 3 == 0 ? ends.get(random.nextInt(ends.size())) : last;
      // Any offset, not only where a batch begins: a log may begin inside one.
      long from = i % 2 == 0 ? 100 : 100 + random.nextLong(last - 100);
      long timestamp = 990L + random.nextInt(ends.size() * 3 + 220);
      String name = when + ", seed " + SEED + ", time " + timestamp + " in " + from + " to " + end;
      assertThat(store.reads().firstAtOrAfter(SEGMENT, timestamp, from, end))
          .as(name)
          .isEqualTo(firstAtOrAfter(timestamp, from, end));
      if (i % 5 < 2) {
        assertThat(store.reads().maxTimestamp(SEGMENT, from, end))
            .as(name)
            .isEqualTo(largest(from, end));
      }
    }
    assertThat(store.reads().maxTimestamp(SEGMENT, 100)).as(when).isNull();
    assertThat(store.reads().firstAtOrAfter(SEGMENT, Long.MAX_VALUE, last)).as(when).isNull();
  }

  /// What producers write as a batch's largest timestamp, and earlier versions stored unchanged.
  enum Headers {
    RIGHT,
    UNSET,
    LAST_RECORD,
    TOO_LARGE,
    MIXED
  }

  private ByteBuffer batch(Headers headers) {
    ByteBuffer batch = batch();
    switch (headers == Headers.MIXED ? Headers.values()[random.nextInt(4)] : headers) {
      case UNSET -> BatchHeader.setMaxTimestamp(batch, 0, -1);
      case LAST_RECORD -> BatchHeader.setMaxTimestamp(batch, 0, timestamps.getLast());
      case TOO_LARGE -> BatchHeader.setMaxTimestamp(batch, 0, timestamps.getLast() + 1_000);
      case RIGHT, MIXED -> {}
    }
    return batch;
  }

  /// Batches of 100 KB with the timestamps 1,000, 1,001 and so on; some have another header.
  private static void appendLarge(SegmentStore store, int wrongFrom, int wrongTo, long header)
      throws Exception {
    TestLog log = TestLog.open(store, TestLog.spec(1));
    for (int i = 0; i < 24; i++) {
      ByteBuffer batch = TestLog.batch(100_000, i, 1_000 + i);
      if (i >= wrongFrom && i < wrongTo) {
        BatchHeader.setMaxTimestamp(batch, 0, header);
      }
      log.append(batch);
      log.awaitDurable();
    }
    store.seal(SEGMENT, 124, new byte[0]).toCompletableFuture().join();
  }

  @Test
  void findsRecordsUnderWrongHeadersInTheMiddleOfALargeSegment() throws Exception {
    try (SegmentStore store = open()) {
      appendLarge(store, 4, 16, -1);
      SegmentReads reads = store.reads();
      assertThat(reads.summary(SEGMENT).maxTimestamp()).as("its end is right").isEqualTo(1_023);
      for (int i : new int[] {5, 0, 15, 23}) {
        assertThat(reads.firstAtOrAfter(SEGMENT, 1_000 + i, 124))
            .isEqualTo(new Found(100 + i, 1_000 + i));
      }
      assertThat(reads.firstAtOrAfter(SEGMENT, 1_024, 124)).isNull();
    }
  }

  @Test
  void findsTheLargestTimestampWhenAnEarlyHeaderOverstatesIt() throws Exception {
    try (SegmentStore store = open()) {
      appendLarge(store, 2, 3, 9_999);
      assertThat(store.reads().maxTimestamp(SEGMENT, 124)).isEqualTo(new Found(123, 1_023));
    }
  }

  @Test
  void summaryStatesNoTimestampWhenTheLastHeadersAreWrong() throws Exception {
    try (SegmentStore store = open()) {
      appendLarge(store, 4, 24, -1);
      assertThat(store.reads().summary(SEGMENT).maxTimestamp()).isEqualTo(-1);
    }
  }

  @ParameterizedTest
  @EnumSource
  void findsExactlyWhatASearchFromTheStartFinds(Headers headers) throws Exception {
    try (SegmentStore store = open()) {
      TestLog log = TestLog.open(store, TestLog.spec(1));
      for (int i = 0; i < (headers == Headers.RIGHT ? 400 : 60); i++) {
        log.append(batch(headers));
        ends.add(log.segment().endOffset());
      }
      log.awaitDurable();
      check(store, "open");
    }
    try (SegmentStore store = open()) {
      check(store, "recovered");
      store.seal(SEGMENT, ends.getLast(), new byte[0]).toCompletableFuture().join();
      check(store, "sealed");
    }
    try (SegmentStore store = open()) {
      check(store, "sealed, opened again");
    }
  }

  /// A few kilobytes that would take all memory of a node.
  @Test
  void goesByTheHeaderOfABatchThatDecompressesTooFar() throws Exception {
    BatchBuilder builder = new BatchBuilder(Compression.ZSTD, 1 << 30);
    ByteBuffer zeros = ByteBuffer.allocate(BatchReader.DECOMPRESSED_BYTES_MAX / 2);
    builder.begin(0).append(1_000, null, zeros.duplicate());
    builder.append(3_000, null, zeros);
    try (SegmentStore store = open()) {
      TestLog log = TestLog.open(store, TestLog.spec(1));
      log.append(builder.build());
      log.append(TestLog.batch(10, 1, 5_000));
      log.awaitDurable();
      SegmentReads reads = store.reads();
      assertThat(reads.firstAtOrAfter(SEGMENT, 2_000, 103)).isEqualTo(new Found(100, 3_000));
      assertThat(reads.firstAtOrAfter(SEGMENT, 2_000, 101, 103)).isEqualTo(new Found(101, 3_000));
      assertThat(reads.firstAtOrAfter(SEGMENT, 4_000, 103)).isEqualTo(new Found(102, 5_000));
      assertThat(reads.maxTimestamp(SEGMENT, 102)).isEqualTo(new Found(100, 3_000));
      assertThat(reads.maxTimestamp(SEGMENT, 101, 102)).isEqualTo(new Found(101, 3_000));
    }
  }
}
