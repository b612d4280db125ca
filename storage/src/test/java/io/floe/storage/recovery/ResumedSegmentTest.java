package io.floe.storage.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.floe.model.LogSlice;
import io.floe.model.SegmentId;
import io.floe.model.batch.BatchHeader;
import io.floe.storage.FenceAnswer;
import io.floe.storage.FenceRequest;
import io.floe.storage.JournalEdits;
import io.floe.storage.MemoryDirectory;
import io.floe.storage.OffsetRange;
import io.floe.storage.OpenSegment;
import io.floe.storage.RecoveredSegment;
import io.floe.storage.ScrubResult;
import io.floe.storage.SegmentReads;
import io.floe.storage.SegmentStore;
import io.floe.storage.StoreException;
import io.floe.storage.StoreSettings;
import io.floe.storage.StoreTuning;
import io.floe.storage.TestLog;
import io.floe.storage.TestLogging;
import io.floe.storage.engine.SegmentStores;
import io.floe.storage.format.StoreMarks;
import io.floe.storage.io.channel.FileChannelIo;
import io.floe.testsupport.Waits;
import java.io.ByteArrayOutputStream;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Segments that go on after an opening, and their seals.
class ResumedSegmentTest {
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

  private Path log() {
    return root().resolve("segments/00/1.log");
  }

  private SegmentStore open() throws StoreException {
    return open(30_000_000_000L);
  }

  private SegmentStore open(long idleNanos) throws StoreException {
    StoreSettings settings =
        new StoreSettings(
            root(),
            StoreSettings.Io.FILE_CHANNEL,
            1 << 20,
            1 << 20,
            16 << 20,
            64,
            700,
            64 << 10,
            2);
    return SegmentStores.open(
        settings, new StoreTuning(64 << 10, idleNanos, 32), () -> FileChannelIo.create(32));
  }

  private static byte[] read(SegmentStore store, long from, long end) throws Exception {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    for (long offset = from; offset < end; ) {
      // One slice comes from the file or from memory.
      try (LogSlice slice = store.reads().read(ID, offset, end, Integer.MAX_VALUE)) {
        byte[] part = new byte[slice.sizeBytes()];
        slice.asBuffer().get(part);
        bytes.write(part);
        if (part.length == 0) {
          break;
        }
        offset = slice.nextOffset();
      }
    }
    return bytes.toByteArray();
  }

  private static byte[] bytes(List<ByteBuffer> batches) {
    return bytes(TestLog.frame(100, batches.toArray(ByteBuffer[]::new)));
  }

  private static byte[] bytes(ByteBuffer frame) {
    byte[] bytes = new byte[frame.remaining()];
    frame.get(bytes);
    return bytes;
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
  void goesOnWhereItEndedManyTimes() throws Exception {
    Random random = new Random(3);
    List<ByteBuffer> batches = new ArrayList<>();
    long end = 100;
    long digest = 0;
    for (int opening = 0; opening < 12; opening++) {
      try (SegmentStore store = open(opening % 2 == 0 ? 30_000_000_000L : 2_000_000L)) {
        TestLog log =
            opening == 0
                ? TestLog.open(store, TestLog.spec(1))
                : TestLog.resume(store, TestLog.spec(1));
        assertThat(log.segment().endOffset()).isEqualTo(end);
        assertThat(log.segment().durableEnd()).isEqualTo(end);
        if (opening > 0) {
          assertThat(log.segment().digest()).isEqualTo(digest);
          assertThat(store.reads().digestAt(ID, end)).isEqualTo(digest);
          assertThat(store.producerStateAtBase(ID).toCompletableFuture().join())
              .isEqualTo(TestLog.TABLE);
        }
        for (int i = random.nextInt(6); i >= 0; i--) {
          int size = random.nextInt(3) == 0 ? random.nextInt(9_000) : random.nextInt(200);
          // Times go up and down: the index must know the largest so far.
          ByteBuffer batch = TestLog.batch(size, random.nextLong(), 1_000 + random.nextInt(500));
          log.append(batch);
          batches.add(batch);
          if (random.nextInt(3) == 0) {
            log.awaitDurable();
          }
        }
        log.awaitDurable();
        end = log.segment().endOffset();
        digest = log.segment().digest();
        assertThat(read(store, 100, end)).isEqualTo(bytes(batches));
        for (long timestamp = 1_000; timestamp < 1_500; timestamp += 50) {
          assertThat(store.reads().firstAtOrAfter(ID, timestamp, end))
              .isEqualTo(firstAtOrAfter(batches, timestamp));
        }
      }
    }
    try (SegmentStore store = open()) {
      store.seal(ID, end, new byte[0]).toCompletableFuture().join();
      assertThat(read(store, 100, end)).isEqualTo(bytes(batches));
      assertThat(store.reads().digestAt(ID, end)).isEqualTo(digest);
      for (long timestamp = 1_000; timestamp < 1_500; timestamp += 10) {
        assertThat(store.reads().firstAtOrAfter(ID, timestamp, end))
            .isEqualTo(firstAtOrAfter(batches, timestamp));
      }
      assertThat(store.reads().maxTimestamp(ID, end))
          .isEqualTo(
              firstAtOrAfter(
                  batches,
                  batches.stream().mapToLong(b -> BatchHeader.maxTimestamp(b, 0)).max().orElse(0)));
    }
  }

  private static SegmentReads.@Nullable Found firstAtOrAfter(
      List<ByteBuffer> batches, long timestamp) {
    long offset = 100;
    for (ByteBuffer batch : batches) {
      long found = BatchHeader.maxTimestamp(batch, 0);
      if (found >= timestamp) {
        return new SegmentReads.Found(offset, found);
      }
      offset++;
    }
    return null;
  }

  @Test
  void handsOutTheSameSegmentTwiceWithTheNewListener() throws Exception {
    try (SegmentStore store = open()) {
      TestLog log = TestLog.open(store, TestLog.spec(1));
      log.append(TestLog.batch(10, 1, 1));
      log.awaitDurable();
      TestLog again = TestLog.resume(store, TestLog.spec(1));
      assertThat(again.segment()).isSameAs(log.segment());
      again.append(TestLog.batch(10, 2, 1));
      again.awaitDurable();
      assertThat(log.reported()).as("hears nothing more").isEqualTo(101);
      assertThatThrownBy(() -> TestLog.resume(store, TestLog.spec(2)))
          .isInstanceOf(IllegalArgumentException.class);
      store.seal(ID, 102, new byte[0]).toCompletableFuture().join();
      assertThatThrownBy(() -> TestLog.resume(store, TestLog.spec(1)))
          .as("sealed")
          .isInstanceOf(IllegalArgumentException.class);
    }
  }

  /// Three groups, the last one in doubt: [102, 104).
  private ByteBuffer[] inDoubt() throws Exception {
    ByteBuffer[] batches = {
      TestLog.batch(5_000, 1, 1), TestLog.batch(5_000, 2, 1),
      TestLog.batch(5_000, 3, 1), TestLog.batch(5_000, 4, 1)
    };
    long position;
    try (SegmentStore store = open()) {
      TestLog log = TestLog.open(store, TestLog.spec(1));
      log.append(batches[0]);
      log.awaitDurable();
      log.append(batches[1]);
      log.awaitDurable();
      position = log.segment().sizeBytes();
      log.append(TestLog.frame(102, batches[2], batches[3]));
      log.awaitDurable();
    }
    JournalEdits.asOfAnEarlierRelease(root());
    flip(log(), position + 700);
    return batches;
  }

  @Test
  void keepsTheMarkOfDoubtUntilTheRangeIsWrittenAgain() throws Exception {
    ByteBuffer[] batches = inDoubt();
    OffsetRange doubt = new OffsetRange(102, 104);
    try (SegmentStore store = open()) {
      assertThat(store.recovered().getFirst().inDoubt()).isEqualTo(doubt);
      TestLog log = TestLog.resume(store, TestLog.spec(1));
      assertThat(log.segment().endOffset()).as("cut").isEqualTo(102);
      log.append(batches[2]);
      log.awaitDurable();
      assertThat(java.util.Objects.requireNonNull(store.status(ID)).inDoubt())
          .isEqualTo(new OffsetRange(103, 104));
      assertThat(marks()).as("half of it is not all").isEqualTo(doubt);
    }
    try (SegmentStore store = open()) {
      assertThat(store.recovered().getFirst().endOffset()).isEqualTo(103);
      assertThat(store.recovered().getFirst().inDoubt()).isEqualTo(new OffsetRange(103, 104));
      FenceAnswer answer =
          store
              .fence(List.of(new FenceRequest(TestLog.spec(1), 1, new byte[0])))
              .toCompletableFuture()
              .join()
              .getFirst();
      assertThat(((FenceAnswer.Fenced) answer).inDoubt()).isEqualTo(new OffsetRange(103, 104));
      TestLog log = TestLog.resume(store, TestLog.spec(1));
      assertThat(log.appendRecovery(1, batches[3])).isTrue();
      log.awaitDurable();
      Waits.await().alias("the mark is removed").until(() -> marks().isEmpty());
      assertThat(read(store, 100, 104)).isEqualTo(bytes(List.of(batches)));
    }
    try (SegmentStore store = open()) {
      assertThat(store.recovered().getFirst().endOffset()).isEqualTo(104);
      assertThat(store.recovered().getFirst().inDoubt().isEmpty()).isTrue();
    }
  }

  private OffsetRange marks() throws Exception {
    Path marks = root().resolve("marks");
    StoreMarks.Marks found =
        StoreMarks.decode(Files.readAllBytes(marks), marks).bySegment().get(ID);
    return found == null ? new OffsetRange(0, 0) : found.inDoubt();
  }

  @Test
  void keepsTheMarkOfDoubtThroughAFailedSealAndLosesItWithTheFooter() throws Exception {
    inDoubt();
    try (SegmentStore store = open()) {
      TestLog.resume(store, TestLog.spec(1));
      assertThat(store.seal(ID, 104, new byte[0]).toCompletableFuture())
          .failsWithin(SOON)
          .withThrowableOfType(java.util.concurrent.ExecutionException.class)
          .withMessageContaining("it ends at 102")
          .withMessageContaining("recovery writes or a repair");
      assertThat(marks()).isEqualTo(new OffsetRange(102, 104));
      store.seal(ID, 102, new byte[0]).toCompletableFuture().join();
    }
    assertThat(marks().isEmpty()).isTrue();
  }

  @Test
  void forgetsTheIndexOfStaleBatches() throws Exception {
    List<ByteBuffer> batches = new ArrayList<>();
    for (int i = 0; i < 8; i++) {
      batches.add(TestLog.batch(900, i, 1_000 + i));
    }
    List<Long> digests = new ArrayList<>();
    int size = batches.getFirst().remaining();
    try (SegmentStore store = open()) {
      TestLog log = TestLog.open(store, TestLog.spec(1));
      log.append(batches.get(0));
      log.awaitDurable();
      log.append(TestLog.frame(101, batches.subList(1, 8).toArray(ByteBuffer[]::new)));
      log.awaitDurable();
      for (long offset = 100; offset <= 108; offset++) {
        digests.add(store.reads().digestAt(ID, offset));
      }
    }
    JournalEdits.asOfAnEarlierRelease(root());
    // A well formed batch of another time in the place of one of the last group.
    ByteBuffer stale = TestLog.stamped(TestLog.batch(900, 99, 5_000), 102);
    try (RandomAccessFile file = new RandomAccessFile(log().toFile(), "rw")) {
      byte[] bytes = bytes(stale);
      file.seek(2L * size);
      file.write(bytes);
    }
    try (SegmentStore store = open()) {
      assertThat(store.recovered().getFirst().inDoubt()).isEqualTo(new OffsetRange(101, 108));
      TestLog log = TestLog.resume(store, TestLog.spec(1));
      for (ByteBuffer batch : batches.subList(1, 8)) {
        log.append(batch);
      }
      log.awaitDurable();
      store.seal(ID, 108, new byte[0]).toCompletableFuture().join();
      for (long offset = 100; offset <= 108; offset++) {
        assertThat(store.reads().digestAt(ID, offset)).isEqualTo(digests.get((int) offset - 100));
      }
      assertThat(store.verify(ID, 1L << 30).toCompletableFuture().get())
          .isInstanceOf(ScrubResult.Healthy.class);
    }
  }

  @Test
  void aShortOneRefusesTheSealAndGoesOn() throws Exception {
    try (SegmentStore store = open()) {
      TestLog log = TestLog.open(store, TestLog.spec(1));
      log.append(TestLog.batch(10, 1, 1));
      log.awaitDurable();
      CompletableFuture<Void> tooFar = store.seal(ID, 102, new byte[0]).toCompletableFuture();
      assertThat(tooFar)
          .failsWithin(SOON)
          .withThrowableOfType(java.util.concurrent.ExecutionException.class)
          .withMessageContaining("cannot be sealed at 102: it ends at 101");
      log.append(TestLog.batch(10, 2, 1));
      log.awaitDurable();
      store.seal(ID, 102, new byte[0]).toCompletableFuture().join();
      assertThat(store.status(ID)).isNull();
    }
  }

  @Test
  void dropsWhatLiesBehindTheSeal() throws Exception {
    List<ByteBuffer> batches = new ArrayList<>();
    for (int i = 0; i < 6; i++) {
      batches.add(TestLog.batch(1_000, i, 1));
    }
    long size = 3L * batches.getFirst().remaining();
    for (int state = 0; state < 4; state++) {
      SegmentId id = ID;
      try (SegmentStore store = open()) {
        TestLog log = TestLog.open(store, TestLog.spec(1));
        for (ByteBuffer batch : batches) {
          log.append(batch);
        }
        log.awaitDurable();
        if (state == 0) {
          store.seal(id, 103, new byte[0]).toCompletableFuture().join();
        } else if (state >= 2) {
          var _ =
              store
                  .fence(List.of(new FenceRequest(TestLog.spec(1), 1, new byte[0])))
                  .toCompletableFuture()
                  .join();
        }
      }
      try (SegmentStore store = open()) {
        if (state == 1 || state == 3) {
          TestLog log = TestLog.resume(store, TestLog.spec(1));
          if (state == 1) {
            log.append(TestLog.batch(50, 9, 1));
          } else {
            assertThat(log.appendRecovery(1, TestLog.batch(50, 9, 1))).isTrue();
          }
        }
        store.seal(id, 103, new byte[] {1}).toCompletableFuture().join();
        assertThat(store.fences()).isEmpty();
        assertThat(read(store, 100, 200)).isEqualTo(bytes(batches.subList(0, 3)));
        assertThat(Files.size(log())).isEqualTo(size);
      }
      try (SegmentStore store = open()) {
        assertThat(store.recovered()).isEmpty();
        assertThat(store.fences()).isEmpty();
        assertThat(read(store, 100, 200)).isEqualTo(bytes(batches.subList(0, 3)));
        store.delete(id).toCompletableFuture().join();
      }
    }
  }

  @Test
  void goesOnBehindDamageAndNamesIt() throws Exception {
    ByteBuffer[] batches = new ByteBuffer[6];
    for (int i = 0; i < 6; i++) {
      batches[i] = TestLog.batch(5_000, i, 1_000 + i);
    }
    try (SegmentStore store = open()) {
      TestLog log = TestLog.open(store, TestLog.spec(1));
      for (int i = 0; i < 4; i++) {
        log.append(batches[i]);
        log.awaitDurable();
      }
    }
    JournalEdits.asOfAnEarlierRelease(root());
    flip(log(), batches[0].remaining() + 400);
    OffsetRange damage = new OffsetRange(101, 102);
    long digest;
    try (SegmentStore store = open()) {
      assertThat(store.recovered().getFirst().damaged()).containsExactly(damage);
      TestLog log = TestLog.resume(store, TestLog.spec(1));
      log.append(batches[4]);
      log.append(batches[5]);
      log.awaitDurable();
      digest = log.segment().digest();
      assertThat(java.util.Objects.requireNonNull(store.status(ID)).damaged())
          .containsExactly(damage);
      assertThat(read(store, 102, 106).length).isEqualTo(4 * batches[0].remaining());
      assertThatThrownBy(() -> read(store, 101, 106)).isInstanceOf(StoreException.class);
      assertThat(store.reads().digestAt(ID, 106)).isEqualTo(digest);
      assertThatThrownBy(() -> store.reads().digestAt(ID, 103))
          .as("nobody knows it")
          .isInstanceOf(StoreException.class);
    }
    try (SegmentStore store = open()) {
      assertThat(store.recovered().getFirst().damaged()).containsExactly(damage);
      assertThat(store.recovered().getFirst().endOffset()).isEqualTo(106);
      assertThat(store.recovered().getFirst().digest()).isEqualTo(digest);
      TestLog.resume(store, TestLog.spec(1));
      store.seal(ID, 106, new byte[0]).toCompletableFuture().join();
      assertThatThrownBy(() -> read(store, 101, 106)).isInstanceOf(StoreException.class);
      assertThat(read(store, 102, 106).length).isEqualTo(4 * batches[0].remaining());
    }
  }

  @Test
  void refusesWhatLostItsFile() throws Exception {
    for (String lost : new String[] {"segments/00/1.log", "segments/00/1.open"}) {
      try (SegmentStore store = open()) {
        TestLog log = TestLog.open(store, TestLog.spec(1));
        log.append(TestLog.batch(10, 1, 1));
        log.awaitDurable();
      }
      JournalEdits.dropImages(root());
      Files.delete(root().resolve(lost));
      try (SegmentStore store = open()) {
        assertThatThrownBy(() -> TestLog.resume(store, TestLog.spec(1)))
            .isInstanceOf(StoreException.class)
            .hasMessageContaining("must be re-replicated");
        store.delete(ID).toCompletableFuture().join();
      }
    }
  }

  @Test
  void noticesWhenTheEndChangedSinceTheOpening() throws Exception {
    try (SegmentStore store = open()) {
      TestLog log = TestLog.open(store, TestLog.spec(1));
      log.append(TestLog.batch(5_000, 1, 1));
      log.awaitDurable();
    }
    try (SegmentStore store = open()) {
      TestLog log = TestLog.resume(store, TestLog.spec(1));
      flip(log(), 4_500);
      assertThat(log.reserve(10)).isEqualTo(OpenSegment.Space.FAILED);
      assertThat(log.awaitFailure()).hasMessageContaining("has changed at position");
    }
  }

  @Test
  void deletesWhatWasCutToNothing() throws Exception {
    try (SegmentStore store = open()) {
      TestLog log = TestLog.open(store, TestLog.spec(1));
      log.append(TestLog.batch(5_000, 1, 1));
      log.awaitDurable();
    }
    JournalEdits.asOfAnEarlierRelease(root());
    flip(log(), 300);
    try (SegmentStore store = open()) {
      assertThat(store.recovered().getFirst().endOffset()).isEqualTo(100);
      TestLog log = TestLog.resume(store, TestLog.spec(1));
      // The journal still speaks of it: it must be told, or the missing file is damage.
      store.delete(ID).toCompletableFuture().join();
      assertThat(log.segment().reserve(10)).isEqualTo(OpenSegment.Space.FAILED);
    }
    try (SegmentStore store = open()) {
      assertThat(store.segments()).isEmpty();
    }
  }

  @Test
  void goesOnFromNothing() throws Exception {
    try (SegmentStore store = open()) {
      TestLog log = TestLog.open(store, TestLog.spec(1));
      log.append(TestLog.batch(5_000, 1, 1));
      log.awaitDurable();
    }
    JournalEdits.asOfAnEarlierRelease(root());
    flip(log(), 300);
    try (SegmentStore store = open()) {
      TestLog log = TestLog.resume(store, TestLog.spec(1));
      assertThat(log.segment().endOffset()).isEqualTo(100);
      log.append(TestLog.batch(30, 1, 1));
      log.awaitDurable();
    }
    try (SegmentStore store = open()) {
      RecoveredSegment found = store.recovered().getFirst();
      assertThat(found.endOffset()).isEqualTo(101);
      assertThat(found.damaged()).isEmpty();
      assertThat(found.inDoubt().isEmpty()).isTrue();
    }
  }
}
