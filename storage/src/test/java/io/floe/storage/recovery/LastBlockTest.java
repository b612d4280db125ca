package io.floe.storage.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.model.LogSlice;
import io.floe.model.SegmentId;
import io.floe.storage.JournalFormat;
import io.floe.storage.MemoryDirectory;
import io.floe.storage.RecoveredSegment;
import io.floe.storage.SegmentStore;
import io.floe.storage.StoreException;
import io.floe.storage.StoreSettings;
import io.floe.storage.StoreTuning;
import io.floe.storage.TestLog;
import io.floe.storage.TestLogging;
import io.floe.storage.engine.SegmentStores;
import io.floe.storage.format.TailJournal;
import io.floe.storage.io.channel.FileChannelIo;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The last block of a segment holds acknowledged bytes and is written again by the next flush.
/// Every way in which the power can cut off that write, and the write of the journal's frame beside
/// it, keeps what was acknowledged: torn at each byte, and each sector old, new or destroyed.
class LastBlockTest {
  private static final StoreTuning TUNING = new StoreTuning(32 << 10, 30_000_000_000L, 16);
  private static final SegmentId SEGMENT = new SegmentId(1);
  private static final int SECTOR = 512;
  private static final int BLOCK = TailJournal.BLOCK_BYTES;

  @TempDir(factory = MemoryDirectory.class)
  Path directory;

  private int openings;

  /// Whether appends stay in the journal, or each is flushed before its record.
  private boolean isInJournal;

  @BeforeAll
  static void quiet() {
    TestLogging.quiet();
  }

  /// The files after a group, and what they must give back.
  @SuppressWarnings("ArrayRecordComponent")
  private record Snapshot(byte[] content, byte[] log, byte[][] journals, long end) {
    static Snapshot of(Path store, TestLog log, byte[] content) throws IOException {
      return new Snapshot(
          content,
          Arrays.copyOf(Files.readAllBytes(logFile(store)), BLOCK),
          new byte[][] {
            Files.readAllBytes(journal(store, 0)), Files.readAllBytes(journal(store, 1))
          },
          log.segment().endOffset());
    }

    int position() {
      return content.length;
    }

    /// The journal file that differs from an earlier snapshot.
    int changedJournal(Snapshot earlier) {
      boolean isFirst = !Arrays.equals(journals[0], earlier.journals[0]);
      boolean isSecond = !Arrays.equals(journals[1], earlier.journals[1]);
      assertThat(isFirst ^ isSecond).as("one journal file changed").isTrue();
      return isFirst ? 0 : 1;
    }
  }

  /// The file of a block that only the journal has is the same before and after, so fewer tears of
  /// it tell as much. The default suite tries a fifth of the tears.
  private int sparseness() {
    return (isInJournal ? 3 : 1) * (Boolean.getBoolean("floe.test.full") ? 1 : 5);
  }

  private static Path logFile(Path store) {
    return store.resolve("segments/00/1.log");
  }

  private static Path journal(Path store, int number) {
    return store.resolve("tail-" + number + ".journal");
  }

  private SegmentStore open() throws StoreException {
    return SegmentStores.open(
        StoreSettings.of(directory),
        TUNING.withFormat(isInJournal ? JournalFormat.WRITE_AHEAD : JournalFormat.ENDS),
        () -> FileChannelIo.create(16));
  }

  private Snapshot append(SegmentStore store, TestLog log, int valueBytes, long seed)
      throws Exception {
    log.append(TestLog.batch(valueBytes, seed, seed));
    log.awaitDurable();
    return Snapshot.of(directory, log, content(store, log.segment().endOffset()));
  }

  private static byte[] content(SegmentStore store, long end) throws Exception {
    try (LogSlice slice = store.reads().read(SEGMENT, 100, end, 1 << 20)) {
      byte[] bytes = new byte[slice.sizeBytes()];
      slice.asBuffer().get(bytes);
      return bytes;
    }
  }

  /// Opens what a loss of power left and checks it.
  private void check(
      String name, byte[] log, byte[][] journals, boolean isFrameWhole, Snapshot a, Snapshot b)
      throws Exception {
    Files.write(logFile(directory), log);
    Files.write(journal(directory, 0), journals[0]);
    Files.write(journal(directory, 1), journals[1]);
    Files.deleteIfExists(directory.resolve("marks"));
    openings++;
    // Every eighth is opened twice: what the first opening mended and marked must stand.
    long endBefore = -1;
    for (int i = 0; i < (openings % 8 == 0 ? 2 : 1); i++) {
      try (SegmentStore store = open()) {
        RecoveredSegment found = store.recovered().getFirst();
        assertThat(found.damaged()).as(name).isEmpty();
        long end = found.endOffset();
        if (isFrameWhole) {
          assertThat(end).as(name).isEqualTo(b.end);
        } else {
          assertThat(end).as(name).isBetween(a.end, b.end);
        }
        assertThat(content(store, end)).as(name).isEqualTo(end == a.end ? a.content : b.content);
        assertThat(endBefore == -1 || end == endBefore).as(name + ", again").isTrue();
        endBefore = end;
      }
    }
  }

  /// Every mixture of a range's sectors: each old, new or destroyed, where these differ; or so many
  /// of them, drawn by a fixed seed.
  private static List<byte[]> sectorMixtures(byte[] a, byte[] b, int from, int to, int most) {
    Random random = new Random(9);
    byte[] garbage = new byte[a.length];
    random.nextBytes(garbage);
    List<List<byte[]>> choices = new ArrayList<>();
    long total = 1;
    for (int at = from; at < to; at += SECTOR) {
      boolean isChanged = !Arrays.equals(a, at, at + SECTOR, b, at, at + SECTOR);
      choices.add(isChanged ? List.of(a, garbage, b) : List.of(a, garbage));
      total *= choices.getLast().size();
    }
    List<byte[]> mixtures = new ArrayList<>();
    for (long i = 0; i < Math.min(total, most); i++) {
      long number = total <= most ? i : random.nextLong(total);
      byte[] mixture = a.clone();
      for (int sector = 0; sector < choices.size(); sector++) {
        List<byte[]> choice = choices.get(sector);
        int at = from + sector * SECTOR;
        System.arraycopy(choice.get((int) (number % choice.size())), at, mixture, at, SECTOR);
        number /= choice.size();
      }
      mixtures.add(mixture);
    }
    return mixtures;
  }

  private static byte[] tornAt(byte[] a, byte[] b, int position) {
    byte[] torn = a.clone();
    System.arraycopy(b, 0, torn, 0, position);
    return torn;
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void survivesEveryTearOfTheLastBlock(boolean isInJournal) throws Exception {
    this.isInJournal = isInJournal;
    Snapshot a;
    Snapshot b;
    try (SegmentStore store = open()) {
      TestLog log = TestLog.open(store, TestLog.spec(1));
      append(store, log, 200, 1);
      a = append(store, log, 300, 2);
      b = append(store, log, 700, 3);
    }
    assertThat(a.position()).isBetween(SECTOR, 2 * SECTOR);
    assertThat(b.position()).isBetween(2 * SECTOR, 3 * SECTOR);
    // The frame is there: all of the group is, whatever became of the block.
    for (int at = a.position(); at <= b.position(); at += 7 * sparseness()) {
      check("torn at " + at, tornAt(a.log, b.log, at), b.journals, true, a, b);
    }
    List<byte[]> mixtures = sectorMixtures(a.log, b.log, 0, BLOCK, 1_000);
    assertThat(mixtures).hasSize(isInJournal ? 256 : 2 * 3 * 3 * 32);
    for (int i = 0; i < mixtures.size(); i += sparseness()) {
      check("mixture " + i, mixtures.get(i), b.journals, true, a, b);
      if (i % 4 == 0) {
        // It is not: what was acknowledged before is.
        check("mixture " + i + " without frame", mixtures.get(i), a.journals, false, a, b);
      }
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void survivesEveryTearOfTheJournalsFrame(boolean isInJournal) throws Exception {
    this.isInJournal = isInJournal;
    Snapshot a;
    Snapshot b;
    try (SegmentStore store = open()) {
      TestLog log = TestLog.open(store, TestLog.spec(1));
      append(store, log, 200, 1);
      a = append(store, log, 300, 2);
      b = append(store, log, 700, 3);
    }
    checkTornFrame(a, b);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void survivesEveryTearOfASwitchOfJournals(boolean isInJournal) throws Exception {
    this.isInJournal = isInJournal;
    List<Snapshot[]> switches = new ArrayList<>();
    try (SegmentStore store = open()) {
      TestLog log = TestLog.open(store, TestLog.spec(1));
      Snapshot before = append(store, log, 200, 1);
      int active = -1;
      for (int i = 2; switches.size() < 2; i++) {
        Snapshot now = append(store, log, 10, i);
        int changed = now.changedJournal(before);
        if (active >= 0 && changed != active) {
          switches.add(new Snapshot[] {before, now});
        }
        active = changed;
        before = now;
      }
    }
    // The first goes over zeros, the second over an older generation.
    for (Snapshot[] each : switches) {
      checkTornFrame(each[0], each[1]);
    }
  }

  private void checkTornFrame(Snapshot a, Snapshot b) throws Exception {
    int file = b.changedJournal(a);
    byte[] from = a.journals[file];
    byte[] to = b.journals[file];
    int start = Arrays.mismatch(from, to) / BLOCK * BLOCK;
    int used = to.length;
    while (to[used - 1] == from[used - 1]) {
      used--;
    }
    for (int at = start; at <= used; at += 23 * sparseness()) {
      byte[] torn = from.clone();
      System.arraycopy(to, start, torn, start, at - start);
      checkBoth("frame torn at " + (at - start), file, torn, false, a, b);
    }
    int sectorsEnd = start + (used - start + SECTOR - 1) / SECTOR * SECTOR;
    List<byte[]> mixtures = sectorMixtures(from, to, start, sectorsEnd, 150);
    mixtures.addFirst(to);
    for (int i = 0; i < mixtures.size(); i += sparseness()) {
      byte[] mixture = mixtures.get(i);
      // Over an older frame, its leftovers behind the new one's end count, too.
      boolean isWhole = Arrays.equals(mixture, to);
      checkBoth("frame mixture " + i, file, mixture, isWhole, a, b);
    }
  }

  private void checkBoth(
      String name, int file, byte[] journal, boolean isFrameWhole, Snapshot a, Snapshot b)
      throws Exception {
    byte[][] journals = a.journals.clone();
    journals[file] = journal;
    check(name + ", data written", b.log, journals, isFrameWhole, a, b);
    if (openings % 3 == 0) {
      check(name + ", data not written", a.log, journals, isFrameWhole, a, b);
    }
  }
}
