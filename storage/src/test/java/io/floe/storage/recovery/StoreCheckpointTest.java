package io.floe.storage.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.model.LogSlice;
import io.floe.model.SegmentId;
import io.floe.storage.JournalFormat;
import io.floe.storage.MemoryDirectory;
import io.floe.storage.OffsetRange;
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
import io.floe.storage.format.ChecksummedFile;
import io.floe.storage.format.SparseIndex;
import io.floe.storage.format.StoreLayout;
import io.floe.storage.io.StorageFile;
import io.floe.storage.io.StorageIo;
import io.floe.storage.io.channel.FileChannelIo;
import io.floe.testsupport.Waits;
import io.floe.testsupport.disk.ForwardingIo;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// An opening reads what came since the last checkpoint, and everything when that does not fit.
class StoreCheckpointTest {
  private static final SegmentId ID = new SegmentId(1);
  private static final int BATCH_BYTES = 40_000;
  private static final int BATCHES = 100;

  /// Groups of half a mebibyte, a checkpoint for each two of them.
  private static final StoreTuning TUNING =
      new StoreTuning(
          64 << 10,
          30_000_000_000L,
          16,
          30_000_000_000L,
          8,
          1 << 20,
          1 << 10,
          100_000_000L,
          JournalFormat.WRITE_AHEAD);

  @TempDir(factory = MemoryDirectory.class)
  Path directory;

  private final AtomicLong read = new AtomicLong();

  @BeforeAll
  static void quiet() {
    TestLogging.quiet();
  }

  private SegmentStore open(Path path) throws StoreException {
    read.set(0);
    StorageIo io =
        new ForwardingIo(FileChannelIo.create(16)) {
          @Override
          public void read(StorageFile file, long position, MemorySegment target, long operation) {
            if (file.path().toString().endsWith(StoreLayout.LOG)) {
              read.addAndGet(target.byteSize());
            }
            super.read(file, position, target, operation);
          }
        };
    return SegmentStores.open(StoreSettings.of(path), TUNING, () -> io);
  }

  /// The timestamp of each batch is its number; so is its offset, from 100 on.
  private static void append(TestLog log, int from, int to) throws Exception {
    for (int i = from; i < to; i++) {
      log.append(TestLog.batch(BATCH_BYTES, i, i));
      if (i % 13 == 0) {
        log.awaitDurable();
      }
    }
    log.awaitDurable();
  }

  private Path closedInGoodOrder() throws Exception {
    Path path = directory.resolve("store");
    try (SegmentStore store = open(path)) {
      append(TestLog.open(store, TestLog.spec(1)), 0, BATCHES);
    }
    return path;
  }

  private static RecoveredSegment onlyOne(SegmentStore store) {
    assertThat(store.recovered()).hasSize(1);
    return store.recovered().getFirst();
  }

  private static void assertWhole(SegmentStore store, int batches) throws Exception {
    RecoveredSegment found = onlyOne(store);
    assertThat(found.endOffset()).isEqualTo(100 + batches);
    assertThat(found.damaged()).isEmpty();
    assertThat(found.inDoubt().isEmpty()).isTrue();
    for (int i = 0; i < batches; i++) {
      ByteBuffer expected = TestLog.stamped(TestLog.batch(BATCH_BYTES, i, i), 100 + i);
      try (LogSlice slice = store.reads().read(ID, 100 + i, 101 + i, 1)) {
        assertThat(slice.asBuffer()).isEqualTo(expected);
      }
      assertThat(store.reads().firstAtOrAfter(ID, i, found.endOffset()))
          .isEqualTo(new SegmentReads.Found(100 + i, i));
    }
  }

  @Test
  void readsLittleAfterACloseInGoodOrder() throws Exception {
    Path path = closedInGoodOrder();
    long digest;
    try (SegmentStore store = open(path)) {
      assertThat(read.get()).isLessThan(BATCHES * BATCH_BYTES / 4);
      assertWhole(store, BATCHES);
      digest = onlyOne(store).digest();
    }
    // Nobody resumed it, and it is known all the same.
    try (SegmentStore store = open(path)) {
      assertThat(read.get()).isLessThan(BATCHES * BATCH_BYTES / 4);
      append(TestLog.resume(store, TestLog.spec(1)), BATCHES, BATCHES + 3);
    }
    Files.delete(path.resolve("checkpoint"));
    try (SegmentStore store = open(path)) {
      assertThat(read.get()).isGreaterThanOrEqualTo(BATCHES * BATCH_BYTES);
      assertWhole(store, BATCHES + 3);
      assertThat(onlyOne(store).digest()).isNotEqualTo(digest);
    }
  }

  @Test
  void findsWhatCameAfterTheLastCheckpointOfAKilledProcess() throws Exception {
    Path path = directory.resolve("store");
    Path killed = directory.resolve("killed");
    try (SegmentStore store = open(path)) {
      TestLog log = TestLog.open(store, TestLog.spec(1));
      append(log, 0, BATCHES);
      Waits.eventually(
          () ->
              Files.exists(path.resolve("checkpoint"))
                  && !Files.exists(path.resolve("checkpoint.tmp")));
      copy(path, killed);
    }
    try (SegmentStore store = open(killed)) {
      assertThat(read.get()).isLessThan(BATCHES * BATCH_BYTES);
      assertWhole(store, BATCHES);
    }
  }

  @Test
  void readsEverythingWhenTheCheckpointIsDamagedOrOfAnotherLog() throws Exception {
    Path path = closedInGoodOrder();
    Path checkpoint = path.resolve("checkpoint");
    byte[] good = Files.readAllBytes(checkpoint);
    byte[] torn = good.clone();
    torn[good.length / 2] ^= 1;
    Files.write(checkpoint, torn);
    try (SegmentStore store = open(path)) {
      assertThat(read.get()).isGreaterThanOrEqualTo(BATCHES * BATCH_BYTES);
      assertWhole(store, BATCHES);
    }
    // The same place in another log: all there is to tell them apart is the digest.
    ByteBuffer payload = ChecksummedFile.decode(ChecksummedFile.Kind.CHECKPOINT, good, checkpoint);
    byte[] other = new byte[payload.remaining()];
    payload.get(other);
    for (int at = 12; at < other.length; at += SparseIndex.ENTRY_BYTES) {
      other[at + 16] ^= 1;
    }
    Files.write(checkpoint, ChecksummedFile.encode(ChecksummedFile.Kind.CHECKPOINT, other));
    try (SegmentStore store = open(path)) {
      assertThat(read.get()).isGreaterThanOrEqualTo(BATCHES * BATCH_BYTES);
      assertWhole(store, BATCHES);
    }
  }

  /// What an opening does not read is verified as soon as the segment is sealed.
  @Test
  void aScrubFindsDamageBeforeTheCheckpoint() throws Exception {
    Path path = closedInGoodOrder();
    damage(path, BATCH_BYTES / 2);
    try (SegmentStore store = open(path)) {
      assertThat(onlyOne(store).damaged()).isEmpty();
      store.seal(ID, 100 + BATCHES, new byte[0]).toCompletableFuture().join();
      assertThat(store.verify(ID, 1L << 30).toCompletableFuture().join())
          .isInstanceOfSatisfying(
              ScrubResult.Damaged.class,
              found -> assertThat(found.ranges()).containsExactly(new OffsetRange(100, 101)));
    }
  }

  @Test
  void damageBehindItIsFoundAtOnce() throws Exception {
    Path path = closedInGoodOrder();
    damage(path, (BATCHES - 1L) * BATCH_BYTES + BATCH_BYTES / 2);
    try (SegmentStore store = open(path)) {
      RecoveredSegment found = onlyOne(store);
      assertThat(found.damaged().isEmpty() && found.inDoubt().isEmpty()).isFalse();
    }
  }

  private static void damage(Path store, long position) throws IOException {
    try (FileChannel log =
        FileChannel.open(store.resolve("segments/00/1.log"), StandardOpenOption.WRITE)) {
      log.write(ByteBuffer.wrap(new byte[] {1, 2, 3}), position);
    }
  }

  private static void copy(Path from, Path to) throws IOException {
    Files.copy(from, to);
    if (Files.isDirectory(from)) {
      // Not a walk, which fails when a temporary file is renamed meanwhile.
      try (var files = Files.list(from)) {
        for (Path file : files.sorted().toList()) {
          if (!file.toString().endsWith(StoreLayout.TEMPORARY)) {
            copy(file, to.resolve(file.getFileName()));
          }
        }
      }
    }
  }
}
