package io.floe.storage.read;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.floe.model.LogSlice;
import io.floe.model.SegmentId;
import io.floe.model.batch.BatchHeader;
import io.floe.storage.MemoryDirectory;
import io.floe.storage.SegmentStore;
import io.floe.storage.StoreException;
import io.floe.storage.StoreSettings;
import io.floe.storage.StoreTuning;
import io.floe.storage.TestLog;
import io.floe.storage.TestLogging;
import io.floe.storage.engine.SegmentStores;
import io.floe.storage.files.OpenFileBudget;
import io.floe.storage.format.StoreLayout;
import io.floe.storage.io.channel.FileChannelIo;
import io.floe.storage.write.SegmentTail;
import io.floe.testsupport.Waits;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Where reads come from: near the end of a log from memory, far behind it from the file in large
/// pieces.
class SegmentReaderTest {
  private static final SegmentId ID = new SegmentId(1);
  private static final int BATCHES = 1_000;
  private static final int READ_BYTES = 1 << 20;

  @TempDir(factory = MemoryDirectory.class)
  Path directory;

  private final ByteArrayOutputStream written = new ByteArrayOutputStream();

  @BeforeAll
  static void quiet() {
    TestLogging.quiet();
  }

  private SegmentStore open(int tailCacheBytes) throws StoreException {
    StoreSettings settings =
        new StoreSettings(
            directory,
            StoreSettings.Io.FILE_CHANNEL,
            1 << 20,
            tailCacheBytes,
            16 << 20,
            64,
            16 << 10,
            64 << 20,
            2);
    StoreTuning tuning = StoreTuning.DEFAULT.withWriteBackNanos(1_000_000);
    return SegmentStores.open(settings, tuning, () -> FileChannelIo.create(64));
  }

  /// Some four megabytes, all in the file. Returns the segment as readers see it.
  private StoredSegment write(SegmentStore store) throws Exception {
    TestLog log = TestLog.open(store, TestLog.spec(ID.value(), 0, false));
    for (int i = 0; i < BATCHES; i++) {
      var batch = TestLog.batch(4_000, i, 1);
      written.write(TestLog.stamped(batch, log.append(batch)).array());
      if (i % 100 == 0) {
        // Only an append evicts from the cache, and only bytes that the file already has.
        awaitWritten(log);
      }
    }
    return awaitWritten(log);
  }

  /// Durable batches can be in the journal alone, and a read of the file ends before them.
  private static StoredSegment awaitWritten(TestLog log) throws InterruptedException {
    log.awaitDurable();
    StoredSegment stored = ((SegmentTail) log.segment()).stored();
    Waits.await().until(() -> stored.written().endOffset() == log.segment().endOffset());
    return stored;
  }

  @Test
  void readsNearTheEndFromMemoryAndOpensNoFile() throws Exception {
    try (SegmentStore store = open(2 << 20)) {
      StoredSegment segment = write(store);
      for (int behind : new int[] {1, 2, 100}) {
        try (LogSlice slice =
            store.reads().read(ID, BATCHES - behind, BATCHES, Integer.MAX_VALUE)) {
          assertThat(slice).isInstanceOf(MemorySlice.class);
          assertThat(slice.nextOffset()).isEqualTo(BATCHES);
          int from = written.size() / BATCHES * (BATCHES - behind);
          assertThat(bytes(slice)).isEqualTo(written(from, written.size()));
        }
      }
      assertThat(segment.hasChannel()).as("a file is open for readers").isFalse();
    }
  }

  @Test
  void slicesOfManySegmentsHoldNoMoreFilesThanTheBudget() throws Exception {
    int segments = 50;
    List<LogSlice> slices = new ArrayList<>();
    try (SegmentStore store = open(1 << 20)) {
      for (int id = 1; id <= segments; id++) {
        TestLog log = TestLog.open(store, TestLog.spec(id, 0, false));
        log.append(TestLog.batch(100, id, 1));
        log.awaitDurable();
        store.seal(new SegmentId(id), 1, new byte[0]).toCompletableFuture().get();
      }
    }
    try (SegmentStore store = open(1 << 20)) {
      for (int id = 1; id <= segments; id++) {
        slices.add(store.reads().read(new SegmentId(id), 0, 1, READ_BYTES));
      }
      for (int id = 1; id <= segments; id++) {
        assertThat(bytes(slices.get(id - 1)))
            .isEqualTo(TestLog.stamped(TestLog.batch(100, id, 1), 0).array());
      }
      assertThat(openSegmentFiles()).isEqualTo(new OpenFileBudget(64).readMax());
      slices.forEach(LogSlice::close);
    }
    assertThat(openSegmentFiles()).isZero();
  }

  private int openSegmentFiles() throws IOException {
    int count = 0;
    Path segments = new StoreLayout(directory.toRealPath()).segments();
    try (var descriptors = Files.newDirectoryStream(Path.of("/proc/self/fd"))) {
      for (Path descriptor : descriptors) {
        try {
          count += Files.readSymbolicLink(descriptor).startsWith(segments) ? 1 : 0;
        } catch (NoSuchFileException e) {
          // Another thread has closed it.
        }
      }
    }
    return count;
  }

  @Test
  void readsFarBehindTheEndFromTheFileInPiecesOfTheSizeThatIsAskedFor() throws Exception {
    try (SegmentStore store = open(256 << 10)) {
      write(store);
      int batchBytes = written.size() / BATCHES;
      int position = 0;
      long offset = 0;
      while (position + READ_BYTES < written.size()) {
        try (LogSlice slice = store.reads().read(ID, offset, BATCHES, READ_BYTES)) {
          assertThat(slice).isInstanceOf(FileSlice.class);
          assertThat(slice.sizeBytes()).isBetween(READ_BYTES - batchBytes + 1, READ_BYTES);
          assertThat(bytes(slice)).isEqualTo(written(position, position + slice.sizeBytes()));
          position += slice.sizeBytes();
          offset = slice.nextOffset();
        }
      }
      assertThat(position).isGreaterThan(2 * READ_BYTES);
    }
  }

  @Test
  void handsOutNothingFromTheFileThatIsNotWhatWasWritten() throws Exception {
    Random random = new Random(7);
    try (SegmentStore store = open(256 << 10)) {
      StoredSegment segment = write(store);
      int batchBytes = written.size() / BATCHES;
      for (int bad = 100; bad < 500; bad += 100) {
        // Beside the epoch, of which only the digests of scrubs know.
        int at = bad < 300 ? random.nextInt(BatchHeader.EPOCH) : BatchHeader.MAGIC + bad;
        flip(segment.path, (long) bad * batchBytes + at, random.nextInt(8));
      }
      long offset = 0;
      for (int bad = 100; bad < 500; bad += 100) {
        while (offset < bad) {
          offset = readWritten(store, offset);
        }
        assertThat(offset).isEqualTo(bad);
        long from = offset;
        assertThatThrownBy(() -> store.reads().read(ID, from, BATCHES, READ_BYTES))
            .isInstanceOfSatisfying(
                StoreException.class,
                e -> {
                  assertThat(e.category()).isEqualTo(StoreException.Category.DAMAGED);
                  assertThat(e.readableFrom().orElse(-1)).isBetween(from + 1, from + 10);
                });
        offset = bad + 10L;
      }
    }
  }

  @Test
  void goesOnBehindABatchWhoseRecordsAreDamaged() throws Exception {
    try (SegmentStore store = open(256 << 10)) {
      StoredSegment segment = write(store);
      flip(segment.path, (long) written.size() / BATCHES * 50 + 2_000, 3);
      assertThatThrownBy(() -> store.reads().read(ID, 50, BATCHES, READ_BYTES))
          .isInstanceOfSatisfying(
              StoreException.class, e -> assertThat(e.readableFrom()).hasValue(51));
      assertThatThrownBy(() -> store.reads().read(ID, 50, BATCHES, 1))
          .as("a read of nothing else")
          .isInstanceOfSatisfying(
              StoreException.class, e -> assertThat(e.readableFrom()).hasValue(51));
      assertThat(readWritten(store, 51)).isGreaterThan(51);
    }
  }

  @Test
  void comparesBatchesThatAreLargerThanWhatItReadsAtOnce() throws Exception {
    try (SegmentStore store = open(256 << 10)) {
      TestLog log = TestLog.open(store, TestLog.spec(ID.value(), 0, false));
      for (int i = 0; i < 5; i++) {
        log.append(TestLog.batch(700_000, i, 1));
        awaitWritten(log);
      }
      try (LogSlice slice = store.reads().read(ID, 1, 5, 1)) {
        assertThat(slice).isInstanceOf(FileSlice.class);
        assertThat(slice.nextOffset()).isEqualTo(2);
      }
      StoredSegment segment = ((SegmentTail) log.segment()).stored();
      flip(segment.path, 3 * 700_000, 0);
      assertThatThrownBy(() -> store.reads().read(ID, 2, 5, 1))
          .isInstanceOf(StoreException.class)
          .hasMessageContaining("the batch of offset 2 at position")
          .hasMessageContaining("is not what was written");
    }
  }

  private long readWritten(SegmentStore store, long offset) throws Exception {
    try (LogSlice slice = store.reads().read(ID, offset, BATCHES, READ_BYTES)) {
      int from = (int) (written.size() / BATCHES * offset);
      assertThat(bytes(slice)).isEqualTo(written(from, from + slice.sizeBytes()));
      return slice.nextOffset();
    }
  }

  private static void flip(Path path, long position, int bit) throws IOException {
    try (FileChannel file =
        FileChannel.open(path, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
      ByteBuffer one = ByteBuffer.allocate(1);
      file.read(one, position);
      one.put(0, (byte) (one.get(0) ^ (1 << bit))).flip();
      file.write(one, position);
    }
  }

  private byte[] written(int from, int to) {
    return java.util.Arrays.copyOfRange(written.toByteArray(), from, to);
  }

  private static byte[] bytes(LogSlice slice) throws Exception {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (var target = Channels.newChannel(bytes)) {
      for (long sent = 0; sent < slice.sizeBytes(); ) {
        sent += slice.transferTo(sent, target);
      }
    }
    return bytes.toByteArray();
  }
}
