package io.floe.storage.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.floe.model.LogSlice;
import io.floe.model.SegmentId;
import io.floe.storage.JournalFormat;
import io.floe.storage.MemoryDirectory;
import io.floe.storage.OpenSegment;
import io.floe.storage.SegmentReads;
import io.floe.storage.SegmentSpec;
import io.floe.storage.SegmentStore;
import io.floe.storage.StoreException;
import io.floe.storage.StoreSettings;
import io.floe.storage.StoreTuning;
import io.floe.storage.TestLog;
import io.floe.storage.TestLogging;
import io.floe.storage.format.SegmentFooter;
import io.floe.storage.format.SparseIndex;
import io.floe.storage.format.StoreLayout;
import io.floe.storage.io.StorageIo;
import io.floe.storage.io.channel.FileChannelIo;
import io.floe.testsupport.Waits;
import io.floe.testsupport.disk.ForwardingIo;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Sealed segments: opened in no time however many there are, and readable without their footer.
class SealedSegmentTest {
  private static final StoreTuning TUNING = new StoreTuning(64 << 10, 30_000_000_000L, 16);
  private static final SegmentId SEGMENT = new SegmentId(1);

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

  private Path file(String suffix) {
    return directory.resolve("segments/00/1" + suffix);
  }

  private byte[] makeSealed(int batches) throws Exception {
    try (SegmentStore store = open()) {
      TestLog log = TestLog.open(store, TestLog.spec(1));
      for (int i = 0; i < batches; i++) {
        log.append(TestLog.batch(200, i, 1_000 + i));
      }
      log.awaitDurable();
      store.seal(SEGMENT, log.segment().endOffset(), new byte[] {7}).toCompletableFuture().join();
    }
    return Files.readAllBytes(file(".log"));
  }

  @Test
  void syncsTheFootersNameBeforeItDeletesTheDescriptor() throws Exception {
    List<String> steps = new CopyOnWriteArrayList<>();
    StorageIo io =
        new ForwardingIo(FileChannelIo.create(16)) {
          @Override
          public void rename(Path from, Path to) throws IOException {
            steps.add("rename " + to.getFileName());
            super.rename(from, to);
          }

          @Override
          public void syncDirectory(Path synced) throws IOException {
            steps.add("sync " + synced.getFileName());
            super.syncDirectory(synced);
          }

          @Override
          public void delete(Path path) throws IOException {
            steps.add("delete " + path.getFileName());
            super.delete(path);
          }
        };
    try (SegmentStore store = SegmentStores.open(StoreSettings.of(directory), TUNING, () -> io)) {
      TestLog log = TestLog.open(store, TestLog.spec(1));
      log.append(TestLog.batch(200, 1, 1_000));
      log.awaitDurable();
      store.seal(SEGMENT, log.segment().endOffset(), new byte[0]).toCompletableFuture().join();
    }
    assertThat(steps).containsSubsequence("rename 1.footer", "sync 00", "delete 1.open");
  }

  private static void checkWhole(SegmentStore store, byte[] data, int batches) throws Exception {
    try (LogSlice slice = store.reads().read(SEGMENT, 100, 100 + batches, 1 << 30)) {
      byte[] bytes = new byte[slice.sizeBytes()];
      slice.asBuffer().get(bytes);
      assertThat(bytes).isEqualTo(data);
    }
    assertThat(store.reads().firstAtOrAfter(SEGMENT, 1_031, 100 + batches))
        .isEqualTo(new SegmentReads.Found(131, 1_031));
    try (LogSlice slice = store.reads().read(SEGMENT, 100, 110, 1 << 30)) {
      assertThat(slice.nextOffset()).as("committed up to there").isEqualTo(110);
    }
    try (LogSlice slice = store.reads().read(SEGMENT, 140, 100 + batches, 1)) {
      assertThat(slice.nextOffset()).isEqualTo(141);
    }
  }

  @Test
  void opensTenGigabytesOfSealedSegmentsInNoTime() throws Exception {
    byte[] data = makeSealed(50);
    SegmentFooter footer = SegmentFooter.decode(Files.readAllBytes(file(".footer")), "footer");
    SparseIndex index = new SparseIndex();
    for (int i = 0; i < 4_096; i++) {
      SparseIndex.Entry entry = footer.index().get(i % footer.index().size());
      index.add(entry.offset() + i, entry.position() + i, entry.digest(), i);
    }
    // Footers as large as those of 64 MiB; the data are sparse files of that size.
    for (int id = 2; id <= 161; id++) {
      SegmentSpec spec = TestLog.spec(id);
      byte[] bytes =
          new SegmentFooter(spec, 1_000_000, 64 << 20, 5, 6, index, new byte[1_000]).encode();
      Files.write(directory.resolve("segments/00/" + id + ".footer"), bytes);
      try (var log =
          new RandomAccessFile(directory.resolve("segments/00/" + id + ".log").toFile(), "rw")) {
        log.setLength(64 << 20);
      }
    }
    long start = System.nanoTime();
    try (SegmentStore store = open()) {
      assertThat((System.nanoTime() - start) / 1_000_000).isLessThan(5_000);
      assertThat(store.segments()).hasSize(161);
      checkWhole(store, data, 50);
    }
  }

  @Test
  void makesTheIndexAgainWhenTheFooterIsWrong() throws Exception {
    byte[] data = makeSealed(50);
    byte[] footer = Files.readAllBytes(file(".footer"));
    for (int at : List.of(0, 5, 9, 20, 60, 90, footer.length - 40, footer.length - 1)) {
      byte[] wrong = footer.clone();
      wrong[at] ^= 0x10;
      Files.write(file(".footer"), wrong);
      try (SegmentStore store = open()) {
        checkWhole(store, data, 50);
        assertThatThrownBy(() -> store.producerState(SEGMENT).toCompletableFuture().get())
            .as("byte " + at)
            .isInstanceOf(ExecutionException.class)
            .rootCause()
            .isInstanceOf(StoreException.class);
      }
    }
    Files.write(file(".footer"), Arrays.copyOf(footer, footer.length / 2));
    try (SegmentStore store = open()) {
      checkWhole(store, data, 50);
    }
  }

  @Test
  void makesTheIndexAgainWhenTheFooterIsGoneAndKeepsTheData() throws Exception {
    byte[] data = makeSealed(50);
    try (SegmentStore store = open()) {
      Files.delete(file(".footer"));
      checkWhole(store, data, 50);
    }
    // Twice, and with other work between: nothing may take the file for debris.
    for (int i = 0; i < 2; i++) {
      try (SegmentStore store = open()) {
        assertThat(store.segments()).contains(SEGMENT);
        checkWhole(store, data, 50);
        TestLog log = TestLog.open(store, TestLog.spec(2 + i));
        log.append(TestLog.batch(10, 1, 1));
        log.awaitDurable();
      }
    }
  }

  @Test
  void finishesADeletionThatACrashCutShort() throws Exception {
    for (String last : List.of(".footer", ".deleted")) {
      makeSealed(50);
      Path copy = directory.resolve("copy");
      Files.copy(file(".log"), copy);
      Files.copy(file(".footer"), directory.resolve("footer"));
      try (SegmentStore store = open()) {
        store.delete(SEGMENT).toCompletableFuture().join();
      }
      assertThat(namesOf(directory.resolve("segments/00"))).isEmpty();
      // As if the file's own deletion was lost.
      Files.move(copy, file(".log"));
      Files.move(directory.resolve("footer"), file(last));
      try (SegmentStore store = open()) {
        boolean isBack = store.segments().contains(SEGMENT);
        assertThat(isBack).isEqualTo(last.equals(".footer"));
        if (isBack) {
          store.delete(SEGMENT).toCompletableFuture().join();
        }
      }
      assertThat(namesOf(directory.resolve("segments/00"))).isEmpty();
      deleteAll();
    }
  }

  @Test
  void dropsABatchThatComesAfterTheDeletion() throws Exception {
    try (SegmentStore store = open()) {
      TestLog log = TestLog.open(store, TestLog.spec(1));
      log.append(TestLog.batch(3_000, 1, 1));
      log.awaitDurable();
      ByteBuffer late = TestLog.batch(3_000, 2, 1);
      TestLog other = TestLog.open(store, TestLog.spec(2));
      // The store admits one mebibyte in flight: forgotten bytes would add up to that.
      for (int i = 0; i < 400; i++) {
        TestLog victim = TestLog.open(store, TestLog.spec(10 + i));
        assertThat(victim.reserve(late.remaining())).isEqualTo(OpenSegment.Space.READY);
        store.delete(victim.spec().id()).toCompletableFuture().join();
        victim.segment().append(late.duplicate(), 100);
        assertThat(victim.segment().endOffset()).isEqualTo(101);
      }
      other.append(TestLog.batch(900_000, 2, 1));
      other.awaitDurable();
    }
  }

  @Test
  void refusesToSealWhereNoBatchEndsAndAtASecondEnd() throws Exception {
    makeSealed(1);
    try (SegmentStore store = open()) {
      SegmentId other = new SegmentId(2);
      TestLog log = TestLog.open(store, TestLog.spec(2));
      for (int i = 0; i < 5; i++) {
        log.append(TestLog.batch(200, i, 1, 2));
      }
      log.awaitDurable();
      for (long end : new long[] {101, 107, 111, 200}) {
        assertThat(store.seal(other, end, new byte[0]).toCompletableFuture())
            .as("end " + end)
            .failsWithin(java.time.Duration.ofSeconds(10))
            .withThrowableOfType(ExecutionException.class)
            .withRootCauseInstanceOf(StoreException.class);
        assertThat(directory.resolve("segments/00/2.footer")).doesNotExist();
      }
      store.seal(other, 106, new byte[0]).toCompletableFuture().join();
      // Said again: done already. With another end: an error.
      store.seal(other, 106, new byte[0]).toCompletableFuture().join();
      assertThat(store.seal(other, 110, new byte[0]).toCompletableFuture())
          .failsWithin(java.time.Duration.ofSeconds(10))
          .withThrowableOfType(ExecutionException.class)
          .withMessageContaining("is sealed at 106");
      assertThat(store.seal(SEGMENT, 100, new byte[0]).toCompletableFuture())
          .failsWithin(java.time.Duration.ofSeconds(10));
    }
  }

  @Test
  void aDeletionThatFailedIsNeverSaidToBeDone() throws Exception {
    makeSealed(5);
    Path obstacle = file(".deleted").resolve("in the way");
    try (SegmentStore store = open()) {
      Files.createDirectories(obstacle);
      for (int i = 0; i < 2; i++) {
        assertThat(store.delete(SEGMENT).toCompletableFuture())
            .as("attempt " + i)
            .failsWithin(java.time.Duration.ofSeconds(10));
      }
    }
    Files.delete(obstacle);
    Files.delete(file(".deleted"));
    try (SegmentStore store = open()) {
      assertThat(store.segments()).contains(SEGMENT);
      store.delete(SEGMENT).toCompletableFuture().join();
      store.delete(SEGMENT).toCompletableFuture().join();
    }
    assertThat(namesOf(directory.resolve("segments/00"))).isEmpty();
  }

  @Test
  void anUnfinishedDeletionIsFinishedAfterTheJournalHasSwitchedFiles() throws Exception {
    Path obstacle = file(".deleted").resolve("in the way");
    try (SegmentStore store = open()) {
      TestLog.open(store, TestLog.spec(1)).appendOneByOne(3, 200);
      Files.createDirectories(obstacle);
      assertThat(store.delete(SEGMENT).toCompletableFuture())
          .failsWithin(java.time.Duration.ofSeconds(60));
      // Each append takes a block, and a journal file has 16.
      TestLog.open(store, TestLog.spec(2)).appendOneByOne(40, 200);
    }
    Files.delete(obstacle);
    Files.delete(file(".deleted"));
    try (SegmentStore store = open()) {
      assertThat(store.segments()).containsExactly(new SegmentId(2));
    }
    assertThat(namesOf(directory.resolve("segments/00"))).noneMatch(name -> name.startsWith("1."));
  }

  @Test
  void refusesToBeMadeAgainAroundSegments() throws Exception {
    makeSealed(5);
    Files.delete(directory.resolve("store.meta"));
    for (int i = 0; i < 2; i++) {
      assertThatThrownBy(this::open)
          .isInstanceOfSatisfying(
              StoreException.class,
              e -> assertThat(e.category()).isEqualTo(StoreException.Category.DAMAGED))
          .hasMessageContaining("holds segments but no store.meta");
    }
  }

  private static List<String> namesOf(Path directory) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.map(file -> file.getFileName().toString()).sorted().toList();
    }
  }

  private void deleteAll() throws IOException {
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        if (!file.equals(directory)) {
          Files.delete(file);
        }
      }
    }
  }

  @Test
  void saysHowLargeAndHowOldASegmentIs() throws Exception {
    byte[] data = makeSealed(20);
    try (SegmentStore store = open()) {
      StoreLayout layout = new StoreLayout(directory);
      // As after a crash: the data file's time lies before its last append.
      Files.setLastModifiedTime(layout.log(SEGMENT), FileTime.fromMillis(4_000));
      Files.setLastModifiedTime(layout.footer(SEGMENT), FileTime.fromMillis(5_000));
      assertThat(store.reads().summary(SEGMENT))
          .isEqualTo(new SegmentReads.Summary(data.length, 1_019, 5_000));
      assertThatThrownBy(() -> store.reads().summary(new SegmentId(2)))
          .isInstanceOf(StoreException.class);
      TestLog open = TestLog.open(store, TestLog.spec(3));
      open.append(TestLog.batch(10, 1, 1));
      open.awaitDurable();
      assertThatThrownBy(() -> store.reads().summary(new SegmentId(3)))
          .as("not sealed")
          .isInstanceOf(StoreException.class);
    }
  }

  @Test
  void givesAFileBackThatNobodyWantedAgain() throws Exception {
    StoreSettings settings =
        new StoreSettings(
            directory,
            StoreSettings.Io.FILE_CHANNEL,
            1 << 20,
            1 << 20,
            16 << 20,
            64,
            1024,
            64 << 10,
            4);
    long poolIdleNanos = 300_000_000L;
    StoreTuning soon =
        new StoreTuning(
            64 << 10,
            30_000_000_000L,
            16,
            poolIdleNanos,
            8,
            1L << 30,
            1 << 20,
            100_000_000L,
            JournalFormat.WRITE_AHEAD);
    List<Path> renamed = new CopyOnWriteArrayList<>();
    StorageIo io =
        new ForwardingIo(FileChannelIo.create(16)) {
          @Override
          public void rename(Path from, Path to) throws IOException {
            super.rename(from, to);
            renamed.add(to);
          }
        };
    try (SegmentStore store = SegmentStores.open(settings, soon, () -> io)) {
      TestLog hot = TestLog.open(store, TestLog.spec(2, 0, true));
      for (int i = 0; i < 40; i++) {
        hot.append(TestLog.batch(2_000, i, 1));
      }
      hot.awaitDurable();
      store.seal(new SegmentId(2), 40, new byte[0]).toCompletableFuture().join();
      long start = System.nanoTime();
      store.delete(new SegmentId(2)).toCompletableFuture().join();
      store.delete(new SegmentId(77)).toCompletableFuture().join();
      Path pool = directory.resolve("pool");
      assertThat(renamed).map(Path::getParent).containsOnlyOnce(pool);
      Waits.eventually(() -> pool.toFile().list().length == 0);
      assertThat(System.nanoTime() - start)
          .as("waits to be used again")
          .isGreaterThan(poolIdleNanos);
    }
  }
}
