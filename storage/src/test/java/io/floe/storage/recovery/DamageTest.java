package io.floe.storage.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.floe.model.LogSlice;
import io.floe.model.SegmentId;
import io.floe.model.batch.BatchHeader;
import io.floe.storage.JournalEdits;
import io.floe.storage.MemoryDirectory;
import io.floe.storage.OffsetRange;
import io.floe.storage.RecoveredSegment;
import io.floe.storage.SegmentStore;
import io.floe.storage.StoreException;
import io.floe.storage.StoreSettings;
import io.floe.storage.StoreTuning;
import io.floe.storage.TestLog;
import io.floe.storage.TestLogging;
import io.floe.storage.engine.SegmentStores;
import io.floe.storage.format.StoreMarks;
import io.floe.storage.format.TailJournal;
import io.floe.storage.io.channel.FileChannelIo;
import io.floe.storage.write.SegmentTail;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Damage to the files of a closed store: every truncation and single flipped bits of a small
/// segment, told apart as in doubt (last group) or damaged (before it).
class DamageTest {
  private static final StoreTuning TUNING = new StoreTuning(32 << 10, 30_000_000_000L, 16);
  private static final SegmentId VICTIM = new SegmentId(1);
  private static final SegmentId OTHER = new SegmentId(2);
  private static final String JOURNAL_0 = "tail-0.journal";
  private static final String JOURNAL_1 = "tail-1.journal";

  @TempDir(factory = MemoryDirectory.class)
  Path directory;

  @BeforeAll
  static void quiet() {
    TestLogging.quiet();
  }

  private record Made(long size, long lastGroupPosition, long lastGroupOffset, long end) {}

  private SegmentStore open(Path path) throws StoreException {
    return SegmentStores.open(StoreSettings.of(path), TUNING, () -> FileChannelIo.create(16));
  }

  /// Three durable groups of the victim; the other segment's group comes before its last one.
  private Made make(Path path) throws Exception {
    try (SegmentStore store = open(path)) {
      TestLog other = TestLog.open(store, TestLog.spec(2));
      TestLog log = TestLog.open(store, TestLog.spec(1));
      log.append(TestLog.batch(2, 1, 10));
      log.awaitDurable();
      log.append(TestLog.batch(3, 2, 11, 12));
      log.awaitDurable();
      other.append(TestLog.batch(30, 3, 11));
      other.awaitDurable();
      long position = log.segment().sizeBytes();
      long offset = log.segment().endOffset();
      log.append(TestLog.batch(4, 4, 13));
      log.awaitDurable();
      return new Made(log.segment().sizeBytes(), position, offset, log.segment().endOffset());
    }
  }

  private static void copy(Path from, Path to) throws IOException {
    if (Files.exists(to)) {
      try (Stream<Path> files = Files.walk(to)) {
        for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
          Files.delete(file);
        }
      }
    }
    try (Stream<Path> files = Files.walk(from)) {
      for (Path file : files.toList()) {
        Files.copy(file, to.resolve(from.relativize(file)));
      }
    }
  }

  private static Path log(Path store) {
    return store.resolve("segments/00/1.log");
  }

  private static RecoveredSegment recovered(SegmentStore store, SegmentId id) {
    return store.recovered().stream()
        .filter(each -> each.spec().id().equals(id))
        .findFirst()
        .orElseThrow();
  }

  /// Only an earlier release can have torn a group in a data file.
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void detectsEveryFlippedBitAndTellsDoubtFromDamage(boolean isOfAnEarlierRelease)
      throws Exception {
    Path original = directory.resolve("original");
    Made made = make(original);
    if (isOfAnEarlierRelease) {
      JournalEdits.asOfAnEarlierRelease(original);
    } else {
      JournalEdits.dropImages(original);
    }
    Path victim = directory.resolve("victim");
    copy(original, victim);
    byte[] bytes = Files.readAllBytes(log(original));
    // The default suite flips a bit of every other byte.
    int step = Boolean.getBoolean("floe.test.full") ? 1 : 15;
    for (int bit = 0; bit < made.size * 8; bit += step) {
      byte[] wrong = bytes.clone();
      wrong[bit / 8] ^= (byte) (1 << bit % 8);
      Files.write(log(victim), wrong);
      Files.deleteIfExists(victim.resolve("marks"));
      boolean isInLastGroup = isOfAnEarlierRelease && bit / 8 >= made.lastGroupPosition;
      // Some are opened again: the marks must not be forgotten.
      for (int opening = 0; opening < (bit % 50 == 0 ? 2 : 1); opening++) {
        try (SegmentStore store = open(victim)) {
          RecoveredSegment found = recovered(store, VICTIM);
          String name = "bit " + bit % 8 + " of byte " + bit / 8 + ", opening " + opening;
          if (isInLastGroup) {
            assertThat(found.inDoubt())
                .as(name)
                .isEqualTo(new OffsetRange(made.lastGroupOffset, made.end));
            assertThat(found.endOffset()).as(name).isEqualTo(made.lastGroupOffset);
            assertThat(found.damaged()).as(name).isEmpty();
          } else {
            assertThat(found.damaged()).as(name).isNotEmpty();
            assertThat(found.inDoubt().from()).as(name).isEqualTo(found.inDoubt().to());
            assertThat(found.endOffset()).as(name).isEqualTo(made.end);
          }
          RecoveredSegment other = recovered(store, OTHER);
          assertThat(other.damaged()).as(name).isEmpty();
          assertThat(other.endOffset()).as(name).isEqualTo(101);
        }
      }
    }
  }

  @Test
  void healsEveryFlippedBitOfTheLastBlockFromTheJournal() throws Exception {
    Path original = directory.resolve("original");
    Made made = make(original);
    Path victim = directory.resolve("victim");
    for (int position = 0; position < made.size; position += 3) {
      copy(original, victim);
      flip(log(victim), position, position % 8);
      try (SegmentStore store = open(victim)) {
        RecoveredSegment found = recovered(store, VICTIM);
        assertThat(found.endOffset()).isEqualTo(made.end);
        assertThat(found.damaged()).isEmpty();
      }
      assertThat(Files.readAllBytes(log(victim))).isEqualTo(Files.readAllBytes(log(original)));
    }
  }

  @Test
  void detectsEveryTruncation() throws Exception {
    Path original = directory.resolve("original");
    Made made = make(original);
    JournalEdits.dropImages(original);
    Path victim = directory.resolve("victim");
    copy(original, victim);
    for (long size = 0; size < made.size; size += Boolean.getBoolean("floe.test.full") ? 1 : 3) {
      Files.copy(log(original), log(victim), StandardCopyOption.REPLACE_EXISTING);
      Files.deleteIfExists(victim.resolve("marks"));
      try (RandomAccessFile file = new RandomAccessFile(log(victim).toFile(), "rw")) {
        file.setLength(size);
      }
      try (SegmentStore store = open(victim)) {
        RecoveredSegment found = recovered(store, VICTIM);
        boolean isTold =
            !found.damaged().isEmpty() || found.inDoubt().to() > found.inDoubt().from();
        assertThat(isTold).as("cut to " + size).isTrue();
        assertThat(recovered(store, OTHER).endOffset()).isEqualTo(101);
      }
    }
  }

  @Test
  void keepsMarksThroughLaterGenerationsUntilTheSeal() throws Exception {
    Path path = directory.resolve("original");
    Made made = make(path);
    JournalEdits.asOfAnEarlierRelease(path);
    flip(log(path), 20, 1);
    flip(log(path), made.size - 1, 1);
    OffsetRange inDoubt = new OffsetRange(made.lastGroupOffset, made.end);
    for (int opening = 0; opening < 4; opening++) {
      try (SegmentStore store = open(path)) {
        RecoveredSegment found = recovered(store, VICTIM);
        assertThat(found.inDoubt()).as("opening " + opening).isEqualTo(inDoubt);
        assertThat(found.endOffset()).isEqualTo(made.lastGroupOffset);
        assertThat(found.damaged()).containsExactly(new OffsetRange(100, 101));
        // A new generation: the record with the group in doubt is gone from the journal.
        TestLog next = TestLog.open(store, TestLog.spec(10 + opening));
        for (int i = 0; i < 20; i++) {
          next.append(TestLog.batch(10, 1, 1));
          next.awaitDurable();
        }
      }
    }
    try (SegmentStore store = open(path)) {
      store.seal(VICTIM, made.lastGroupOffset, new byte[0]).toCompletableFuture().join();
    }
    for (int opening = 0; opening < 2; opening++) {
      try (SegmentStore store = open(path)) {
        StoreMarks marks =
            StoreMarks.decode(Files.readAllBytes(path.resolve("marks")), path.resolve("marks"));
        assertThat(marks.bySegment().get(VICTIM))
            .isEqualTo(
                new StoreMarks.Marks(new OffsetRange(0, 0), List.of(new OffsetRange(100, 101))));
        assertThatThrownBy(() -> store.reads().read(VICTIM, 100, made.lastGroupOffset, 1 << 20))
            .isInstanceOf(StoreException.class)
            .extracting(e -> ((StoreException) e).readableFrom())
            .isEqualTo(OptionalLong.of(101));
        try (LogSlice slice = store.reads().read(VICTIM, 101, made.lastGroupOffset, 1 << 20)) {
          assertThat(slice.nextOffset()).isEqualTo(made.lastGroupOffset);
        }
      }
    }
  }

  /// Two losses of power: one tears a group, the next one the first frame after that opening.
  @Test
  void whatIsInDoubtDoesNotBecomeDamageWhenTheNextFrameIsTorn() throws Exception {
    Path path = directory.resolve("original");
    Made made = make(path);
    JournalEdits.asOfAnEarlierRelease(path);
    flip(log(path), made.size - 1, 1);
    OffsetRange inDoubt = new OffsetRange(made.lastGroupOffset, made.end);
    try (SegmentStore store = open(path)) {
      assertThat(recovered(store, VICTIM).inDoubt()).isEqualTo(inDoubt);
    }
    for (int opening = 0; opening < 2; opening++) {
      tearFirstFrameOfNextGeneration(path);
      try (SegmentStore store = open(path)) {
        RecoveredSegment found = recovered(store, VICTIM);
        assertThat(found.damaged()).as("opening " + opening).isEmpty();
        assertThat(found.inDoubt())
            .isEqualTo(
                new OffsetRange(inDoubt.from(), made.end + SegmentTail.UNSYNCED_RECORDS_MAX));
        assertThat(found.endOffset()).isEqualTo(made.lastGroupOffset);
      }
    }
  }

  /// The range in doubt reaches far past the records that follow, so it outlives them.
  @Test
  void aGroupThatIsTornInsideAnOlderDoubtDoesNotBecomeDamageEither() throws Exception {
    Path path = directory.resolve("original");
    make(path);
    tearFirstFrameOfNextGeneration(path);
    long size;
    try (SegmentStore store = open(path)) {
      TestLog log = TestLog.resume(store, TestLog.spec(1));
      for (int i = 0; i < 2; i++) {
        log.append(TestLog.batch(10, i, 1));
        log.awaitDurable();
      }
      size = log.segment().sizeBytes();
    }
    JournalEdits.asOfAnEarlierRelease(path);
    flip(log(path), size - 1, 1);
    open(path).close();
    tearFirstFrameOfNextGeneration(path);
    try (SegmentStore store = open(path)) {
      assertThat(recovered(store, VICTIM).damaged()).isEmpty();
      assertThat(recovered(store, VICTIM).inDoubt().from()).isEqualTo(105);
    }
  }

  private static void tearFirstFrameOfNextGeneration(Path path) throws IOException {
    Path next = path.resolve(generation(path, 0) > generation(path, 1) ? JOURNAL_1 : JOURNAL_0);
    byte[] torn = Files.readAllBytes(next);
    Arrays.fill(torn, 0, TailJournal.BLOCK_BYTES, (byte) 0x5A);
    Files.write(next, torn);
  }

  private static long generation(Path store, int journal) throws IOException {
    ByteBuffer first =
        ByteBuffer.wrap(Files.readAllBytes(store.resolve(journal == 0 ? JOURNAL_0 : JOURNAL_1)));
    return first.getInt(0) == TailJournal.MAGIC ? first.getLong(16) : 0;
  }

  @Test
  void refusesToOpenWhenTheMarksCannotBeRead() throws Exception {
    Path path = directory.resolve("original");
    Made made = make(path);
    JournalEdits.asOfAnEarlierRelease(path);
    flip(log(path), made.size - 1, 1);
    open(path).close();
    byte[] marks = Files.readAllBytes(path.resolve("marks"));
    for (int size : new int[] {0, 10, marks.length - 1}) {
      Files.write(path.resolve("marks"), Arrays.copyOf(marks, size));
      assertThatThrownBy(() -> open(path))
          .isInstanceOf(StoreException.class)
          .hasMessageContaining("marks")
          .hasMessageContaining("restore that file")
          .extracting(e -> ((StoreException) e).category())
          .isEqualTo(StoreException.Category.DAMAGED);
    }
    Files.write(path.resolve("marks"), marks);
    try (SegmentStore store = open(path)) {
      assertThat(recovered(store, VICTIM).inDoubt().to()).isEqualTo(made.end);
    }
  }

  @Test
  void saysWhereReadingGoesOnBehindDamageThatNobodyMarked() throws Exception {
    Path path = directory.resolve("original");
    SegmentId id = new SegmentId(5);
    StoreSettings settings =
        new StoreSettings(
            path, StoreSettings.Io.FILE_CHANNEL, 1 << 20, 1 << 20, 16 << 20, 64, 400, 1, 1);
    long end;
    long position;
    try (SegmentStore store =
        SegmentStores.open(settings, TUNING, () -> FileChannelIo.create(16))) {
      TestLog log = TestLog.open(store, TestLog.spec(5));
      for (int i = 0; i < 30; i++) {
        log.append(TestLog.batch(50, i, i));
      }
      log.awaitDurable();
      end = log.segment().endOffset();
      position = log.segment().sizeBytes() / 30;
      store.seal(id, end, new byte[0]).toCompletableFuture().join();
    }
    // The base offset of the eleventh batch.
    flip(path.resolve("segments/00/5.log"), 10 * position + 3, 1);
    try (SegmentStore store =
        SegmentStores.open(settings, TUNING, () -> FileChannelIo.create(16))) {
      try (LogSlice slice = store.reads().read(id, 109, end, (int) (2 * position))) {
        assertThat(slice.nextOffset()).as("up to the damage").isEqualTo(110);
      }
      StoreException e =
          catchThrowableOfType(StoreException.class, () -> store.reads().read(id, 110, end, 10));
      assertThat(e.category()).isEqualTo(StoreException.Category.DAMAGED);
      long next = e.readableFrom().orElseThrow();
      assertThat(next).isBetween(111L, 115L);
      try (LogSlice slice = store.reads().read(id, next, end, 1 << 20)) {
        assertThat(slice.nextOffset()).isEqualTo(end);
      }
    }
  }

  /// No header leads over damage: the index entry behind it must outlast that others are dropped
  /// while nothing is appended.
  @Test
  void readsOnRightBehindDamageInASegmentThatIsIdle() throws Exception {
    long second;
    try (SegmentStore store = open(directory)) {
      TestLog log = TestLog.open(store, TestLog.spec(1));
      for (int i = 0; i < 6; i++) {
        log.append(TestLog.batch(20_000, i, 10));
        log.awaitDurable();
      }
      second = log.segment().sizeBytes() / 6;
    }
    JournalEdits.asOfAnEarlierRelease(directory);
    flip(log(directory), second + BatchHeader.LENGTH, 0);
    try (SegmentStore store = open(directory)) {
      assertThat(recovered(store, VICTIM).damaged()).containsExactly(new OffsetRange(101, 102));
      try (LogSlice slice = store.reads().read(VICTIM, 102, 106, 1 << 20)) {
        assertThat(slice.nextOffset()).isEqualTo(106);
      }
    }
  }

  @Test
  void callsACutFileDamagedToItsEnd() throws Exception {
    Path path = directory.resolve("original");
    Made made;
    try (SegmentStore store = open(path)) {
      TestLog log = TestLog.open(store, TestLog.spec(1));
      for (int i = 0; i < 40; i++) {
        log.append(TestLog.batch(1 << 20, i, i));
        log.awaitDurable();
      }
      made = new Made(log.segment().sizeBytes(), 0, 0, log.segment().endOffset());
    }
    try (RandomAccessFile file = new RandomAccessFile(log(path).toFile(), "rw")) {
      file.setLength(made.size / 20);
    }
    try (SegmentStore store = open(path)) {
      RecoveredSegment found = recovered(store, VICTIM);
      assertThat(found.damaged()).containsExactly(new OffsetRange(102, made.end));
      assertThat(found.inDoubt().isEmpty()).isTrue();
    }
  }

  @Test
  void callsAMissingFileDamagedAndNeverAbsent() throws Exception {
    Path path = directory.resolve("original");
    Made made = make(path);
    Files.delete(log(path));
    Files.delete(path.resolve("segments/00/1.open"));
    try (SegmentStore store = open(path)) {
      RecoveredSegment found = recovered(store, VICTIM);
      assertThat(found.spec()).isEqualTo(TestLog.spec(1));
      assertThat(found.endOffset()).isEqualTo(made.end);
      assertThat(found.damaged()).isEqualTo(List.of(new OffsetRange(100, made.end)));
    }
  }

  @Test
  void tellsStaleBatchesOfEqualSizeByTheDigest() throws Exception {
    Path path = directory.resolve("original");
    Made made = make(path);
    JournalEdits.asOfAnEarlierRelease(path);
    // As a tear over a recycled file could leave it: size, epoch, offset and CRC are all valid.
    ByteBuffer stale = TestLog.stamped(TestLog.batch(4, 99, 13), made.lastGroupOffset);
    try (RandomAccessFile file = new RandomAccessFile(log(path).toFile(), "rw")) {
      assertThat(made.lastGroupPosition + stale.limit()).isEqualTo(made.size);
      file.seek(made.lastGroupPosition);
      byte[] bytes = new byte[stale.limit()];
      stale.get(0, bytes);
      file.write(bytes);
    }
    assertThat(BatchHeader.computeCrc(stale, 0, stale.limit()))
        .isEqualTo(BatchHeader.crc(stale, 0));
    try (SegmentStore store = open(path)) {
      RecoveredSegment found = recovered(store, VICTIM);
      assertThat(found.endOffset()).isEqualTo(made.lastGroupOffset);
      assertThat(found.inDoubt()).isEqualTo(new OffsetRange(made.lastGroupOffset, made.end));
    }
  }

  @Test
  void tellsStaleBatchesOfAnEarlierGroupByTheDigest() throws Exception {
    Path path = directory.resolve("original");
    Made made = make(path);
    JournalEdits.asOfAnEarlierRelease(path);
    byte[] bytes = Files.readAllBytes(log(path));
    ByteBuffer stale = TestLog.stamped(TestLog.batch(2, 99, 10), 100);
    assertThat(BatchHeader.sizeBytes(ByteBuffer.wrap(bytes), 0)).isEqualTo(stale.limit());
    stale.get(0, bytes, 0, stale.limit());
    Files.write(log(path), bytes);
    for (int opening = 0; opening < 2; opening++) {
      try (SegmentStore store = open(path)) {
        RecoveredSegment found = recovered(store, VICTIM);
        assertThat(found.damaged()).containsExactly(new OffsetRange(100, made.lastGroupOffset));
        assertThat(found.inDoubt().from()).isEqualTo(found.inDoubt().to());
        assertThat(found.endOffset()).isEqualTo(made.end);
      }
    }
  }

  @Test
  void callsALastGroupDamagedWhenAnotherGroupFollowedIt() throws Exception {
    Path path = directory.resolve("original");
    // The other segment's group comes last, so the first one's was durable before it.
    try (SegmentStore store = open(path)) {
      TestLog log = TestLog.open(store, TestLog.spec(11));
      log.append(TestLog.batch(200, 1, 10));
      log.awaitDurable();
      TestLog other = TestLog.open(store, TestLog.spec(12));
      other.append(TestLog.batch(30, 3, 11));
      other.awaitDurable();
    }
    JournalEdits.asOfAnEarlierRelease(path);
    flip(path.resolve("segments/00/11.log"), 100, 1);
    for (int opening = 0; opening < 2; opening++) {
      try (SegmentStore store = open(path)) {
        RecoveredSegment found = recovered(store, new SegmentId(11));
        assertThat(found.damaged()).containsExactly(new OffsetRange(100, 101));
        assertThat(found.inDoubt().from()).isEqualTo(found.inDoubt().to());
        assertThat(found.endOffset()).isEqualTo(101);
      }
    }
  }

  @Test
  void findsDamageInALargeSegmentWhereverItIs() throws Exception {
    Path path = directory.resolve("original");
    long[] offsets = {100, 115, 116, 140, 163};
    long size;
    try (SegmentStore store = open(path)) {
      TestLog log = TestLog.open(store, TestLog.spec(1));
      for (int i = 0; i < 64; i++) {
        log.append(TestLog.batch((64 << 10) - 200 + i * 13, i, i));
      }
      log.awaitDurable();
      log.append(TestLog.batch(10, 1, 1));
      log.awaitDurable();
      size = log.segment().sizeBytes();
    }
    JournalEdits.dropImages(path);
    assertThat(size).as("read ahead in several pieces").isGreaterThan(4L << 20);
    byte[] bytes = Files.readAllBytes(log(path));
    int position = 0;
    for (int i = 0; i < 64; i++) {
      int offset = 100 + i;
      int sizeBytes = BatchHeader.sizeBytes(ByteBuffer.wrap(bytes), position);
      if (Arrays.stream(offsets).anyMatch(each -> each == offset)) {
        bytes[position + 1_000] ^= 4;
      }
      position += sizeBytes;
    }
    Files.write(log(path), bytes);
    try (SegmentStore store = open(path)) {
      RecoveredSegment found = recovered(store, VICTIM);
      assertThat(found.damaged().stream().flatMapToLong(DamageTest::offsetsOf).toArray())
          .containsExactly(offsets);
      assertThat(found.endOffset()).isEqualTo(165);
    }
  }

  private static java.util.stream.LongStream offsetsOf(OffsetRange range) {
    return java.util.stream.LongStream.range(range.from(), range.to());
  }

  @Test
  void neverShrinksSilentlyWhenTheJournalIsDamaged() throws Exception {
    neverShrinksSilently(make(directory.resolve("original")), false);
  }

  @Test
  void neverShrinksSilentlyWhenTheJournalIsDamagedBeforeItsEnd() throws Exception {
    Made made;
    try (SegmentStore store = open(directory.resolve("original"))) {
      TestLog log = TestLog.open(store, TestLog.spec(1));
      TestLog other = TestLog.open(store, TestLog.spec(2));
      for (int i = 0; i < 3; i++) {
        log.append(TestLog.batch(20, i, 10));
        log.awaitDurable();
      }
      // Another one's group comes last: the victim's newest record lies in the middle.
      other.append(TestLog.batch(30, 3, 11));
      other.awaitDurable();
      made = new Made(log.segment().sizeBytes(), 0, 0, log.segment().endOffset());
    }
    // What lies behind the lost record is kept and called damaged: nothing is cut.
    neverShrinksSilently(made, true);
  }

  private void neverShrinksSilently(Made made, boolean mustKeepAll) throws Exception {
    Path original = directory.resolve("original");
    Path victim = directory.resolve("victim");
    // Every used block of both journal files, one bit each.
    for (int file = 0; file < 2; file++) {
      Path journal = original.resolve("tail-" + file + ".journal");
      byte[] bytes = Files.readAllBytes(journal);
      for (int at = 0; at < bytes.length; at += TailJournal.BLOCK_BYTES) {
        if (ByteBuffer.wrap(bytes).getInt(at) != TailJournal.MAGIC) {
          continue;
        }
        copy(original, victim);
        flip(victim.resolve("tail-" + file + ".journal"), at + 60, 3);
        try (SegmentStore store = open(victim)) {
          RecoveredSegment found = recovered(store, VICTIM);
          boolean isWhole = found.endOffset() == made.end;
          boolean isTold = !found.damaged().isEmpty() || found.inDoubt().to() >= made.end;
          assertThat(isWhole || (isTold && !mustKeepAll))
              .as("block at " + at + " of file " + file)
              .isTrue();
        }
      }
    }
  }

  private static void flip(Path path, long position, int bit) throws IOException {
    try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
      file.seek(position);
      int value = file.read();
      file.seek(position);
      file.write(value ^ (1 << bit));
    }
  }
}
