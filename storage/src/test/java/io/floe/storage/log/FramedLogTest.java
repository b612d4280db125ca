package io.floe.storage.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.floe.storage.StoreException;
import io.floe.storage.StoreSettings;
import io.floe.storage.TestLogging;
import io.floe.storage.engine.StorageIos;
import io.floe.storage.io.Errno;
import io.floe.storage.io.StorageFile;
import io.floe.storage.io.StorageIo;
import io.floe.storage.io.channel.FileChannelIo;
import io.floe.testsupport.disk.Fault;
import io.floe.testsupport.disk.FaultyIo;
import io.floe.testsupport.disk.ForwardingIo;
import io.floe.testsupport.disk.PowerLoss;
import io.floe.testsupport.disk.Transfer;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.Serial;
import java.io.UncheckedIOException;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.OptionalInt;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.opentest4j.TestAbortedException;

class FramedLogTest {
  private static final int BLOCK = 4096;
  private static final LogSettings SETTINGS = new LogSettings(16 * BLOCK, 20_000, 8 * BLOCK, 1);

  @TempDir private Path temporary;

  private final List<String> acknowledged = new ArrayList<>();
  private final List<StoreException> failures = new ArrayList<>();

  @Test
  void readsBackEntriesOverManyFiles() throws StoreException {
    List<String> expected = new ArrayList<>();
    try (Opened log = open("a")) {
      for (int i = 0; i < 60; i++) {
        expected.add("entry-" + i + "x".repeat(i * 50));
        log.append(expected.get(i));
        if (i % 3 == 0) {
          log.log.commit();
        }
      }
      log.log.commit();
      assertThat(log.log.fileCount()).isGreaterThan(1);
    }
    try (Opened log = open("a")) {
      assertThat(log.recovered).isEqualTo(expected);
      assertThat(acknowledged).isEqualTo(expected);
      for (int i = 0; i < expected.size(); i++) {
        assertThat(log.log.read(log.positions.get(i)))
            .isEqualTo(expected.get(i).getBytes(StandardCharsets.UTF_8));
      }
    }
  }

  /// A replay of thousands of small events is thousands of calls, on the thread that also writes.
  @Test
  void readsManySmallEntriesAtOnce() throws StoreException {
    FaultyIo io = faulty();
    int[] reads = {0};
    io.add(
        transfer -> {
          reads[0] += transfer.kind() == Transfer.Kind.READ ? 1 : 0;
          return OptionalInt.empty();
        });
    try (Opened log = open("a", io)) {
      for (int round = 0; round < 3; round++) {
        for (int i = 0; i < 1_000; i++) {
          log.append("entry-" + round + "-" + i);
        }
        log.log.commit();
        // Each round also reads what was written behind the end of the one before.
        for (int i = 0; i < acknowledged.size(); i++) {
          assertThat(log.log.read(log.positions.get(i)))
              .isEqualTo(acknowledged.get(i).getBytes(StandardCharsets.UTF_8));
        }
      }
      assertThat(log.log.fileCount()).isGreaterThan(2);
      assertThat(reads[0]).isLessThan(50);
    }
  }

  @Test
  void warnsOfAnyChangeToTheLastGroupButNotOfACleanEnd() throws StoreException, IOException {
    TestLogging.quiet();
    for (int at = 0; at < FrameFormat.HEADER_BYTES + "three".length(); at += 4) {
      crashAfter("a" + at, "one", "two", "three");
      damage(path("a" + at, 1), 4 * BLOCK + at + 10);
      TestLogging.forget();
      open("a" + at).close();
      assertThat(TestLogging.logged()).as("byte " + at).contains("dropping the journal's last");
      TestLogging.forget();
      open("a" + at).close();
      assertThat(TestLogging.logged()).doesNotContain("dropping the journal's last");
    }
  }

  private FaultyIo withUnreadableBlock(int block) {
    FaultyIo io = faulty();
    io.add(
        Fault.failIf(
            transfer ->
                transfer.kind() == Transfer.Kind.READ
                    && transfer.position() <= (long) block * BLOCK
                    && (long) block * BLOCK < transfer.position() + transfer.sizeBytes(),
            Errno.EIO));
    return io;
  }

  @Test
  void opensDespiteAnUnreadableBlockPastItsEnd() throws StoreException, IOException {
    crashAfter("a", "one", "two", "three");
    try (Opened log = open("a", withUnreadableBlock(6))) {
      assertThat(log.recovered).containsExactly("one", "two", "three");
    }
  }

  /// The blocks 3 and 4 hold the last group.
  @Tag("full")
  @ParameterizedTest
  @ValueSource(ints = {2, 3, 4})
  void refusesAnUnreadableBlockThatMayHoldAnEntry(int block) throws StoreException, IOException {
    crashAfter("a", "one", "x".repeat(BLOCK));
    assertThatThrownBy(() -> open("a", withUnreadableBlock(block)))
        .isInstanceOfSatisfying(
            StoreException.class,
            e -> assertThat(e.category()).isEqualTo(StoreException.Category.DAMAGED));
  }

  @Test
  void goesOnAfterATornTail() throws StoreException, IOException {
    crashAfter("a", "one", "two", "three");
    // The last group, unacknowledged as far as anyone can tell, is half there.
    damage(path("a", 1), 4 * BLOCK + 40);
    try (Opened log = open("a")) {
      assertThat(log.recovered).containsExactly("one", "two");
      log.append("four");
      log.log.commit();
    }
    try (Opened log = open("a")) {
      assertThat(log.recovered).containsExactly("one", "two", "four");
    }
  }

  @Test
  void refusesDamageBeforeALaterGroupAndNamesThePlace() throws StoreException, IOException {
    crashAfter("a", "one", "two", "three");
    damage(path("a", 1), 3 * BLOCK + 40);
    assertThatThrownBy(() -> open("a"))
        .isInstanceOfSatisfying(
            StoreException.class,
            e -> assertThat(e.category()).isEqualTo(StoreException.Category.DAMAGED))
        .hasMessageContaining(path("a", 1).toString())
        .hasMessageContaining("byte " + 3 * BLOCK);
  }

  @Test
  void refusesDamageToTheLastGroupOfAClosedLog() throws StoreException, IOException {
    try (Opened log = open("a")) {
      log.append("one");
      log.log.commit();
    }
    damage(path("a", 1), 2 * BLOCK + 40);
    assertThatThrownBy(() -> open("a")).hasMessageContaining("lacks sequence 2");
  }

  @Test
  void refusesAFileThatEndsBeforeTheNextBegins() throws StoreException, IOException {
    try (Opened log = open("a")) {
      for (int i = 0; i < 20; i++) {
        log.append("entry-" + i);
        log.log.commit();
      }
    }
    // The last group of the first file: no later group in it, but the second file knows.
    damage(path("a", 1), 15 * BLOCK + 40);
    assertThatThrownBy(() -> open("a")).hasMessageContaining("the next file says");
  }

  @Test
  void refusesAMissingFile() throws StoreException, IOException {
    try (Opened log = open("a")) {
      for (int i = 0; i < 40; i++) {
        log.append("entry-" + i);
        log.log.commit();
      }
    }
    Files.delete(path("a", 2));
    assertThatThrownBy(() -> open("a")).hasMessageContaining("is missing");
  }

  @Test
  void refusesAMissingOldestFileUnlessItWasGivenUp() throws StoreException, IOException {
    try (Opened log = open("a")) {
      for (int i = 0; i < 60; i++) {
        log.append("entry-" + i);
        log.log.commit();
      }
      log.log.releaseOldest();
    }
    Path second = path("a", 2);
    assertThat(path("a", 1)).doesNotExist();
    try (Opened log = open("a")) {
      assertThat(log.log.oldestFile()).isEqualTo(2);
    }
    Files.delete(second);
    assertThatThrownBy(() -> open("a"))
        .isInstanceOfSatisfying(
            StoreException.class,
            e -> assertThat(e.category()).isEqualTo(StoreException.Category.DAMAGED))
        .hasMessageContaining(second + " is missing")
        .hasMessageContaining("the log still needs it");
  }

  @Test
  void opensAfterACrashRightAfterAFileWasGivenUp() throws StoreException {
    FaultyIo io = faulty();
    Opened log = open("a", io);
    for (int i = 0; i < 30; i++) {
      log.append("entry-" + i);
      log.log.commit();
    }
    log.log.releaseOldest();
    io.cutPower();
    log.close();
    try (Opened again = open("a")) {
      assertThat(again.log.oldestFile()).isEqualTo(2);
      assertThat(again.recovered).endsWith("entry-29");
    }
  }

  @Test
  void startsWithASmallFileAndGrows() throws StoreException {
    int mebibyte = 1 << 20;
    LogSettings settings = new LogSettings(8 * mebibyte, 5 * mebibyte, mebibyte, 1);
    try (Opened log = new Opened(temporary.resolve("a"), FileChannelIo.create(4), settings)) {
      assertThat(log.log.fileBytes(1)).isEqualTo(mebibyte);
      log.append("x".repeat(mebibyte));
      log.log.commit();
      assertThat(log.log.fileBytes(2)).isEqualTo(2L * mebibyte);
      // Does not fit in the 4 MiB that are the third file's turn.
      log.append("y".repeat(5 * mebibyte));
      log.log.commit();
      assertThat(log.log.fileBytes(3)).isEqualTo(8L * mebibyte);
      assertThat(failures).isEmpty();
    }
    // Files have the size that their header says, whatever the settings are now.
    try (Opened log = open("a")) {
      assertThat(log.recovered).hasSize(2);
      log.append("z");
      log.log.commit();
      assertThat(failures).isEmpty();
    }
  }

  @Test
  void givesAnEntryThatIsLargerThanAFileAFileOfItsOwn() throws StoreException {
    String large = "x".repeat(40 * BLOCK);
    LogSettings settings = new LogSettings(16 * BLOCK, large.length(), 8 * BLOCK, 2);
    try (Opened log = new Opened(temporary.resolve("a"), FileChannelIo.create(4), settings)) {
      log.append("before");
      log.append(large);
      log.append("after");
      log.log.commit();
      log.append("later");
      log.log.commit();
      assertThat(failures).isEmpty();
      // The file's header, the entry with its frame's, and a block for a mark.
      assertThat(log.log.fileBytes(2)).isEqualTo(43L * BLOCK);
      assertThat(log.log.fileBytes(3)).isEqualTo(16L * BLOCK);
    }
    try (Opened log = new Opened(temporary.resolve("a"), FileChannelIo.create(4), settings)) {
      assertThat(log.recovered).containsExactly("before", large, "after", "later");
      log.log.releaseOldest();
      log.log.releaseOldest();
      log.append("last");
      log.log.commit();
    }
    // Only a file of the usual size is kept for reuse.
    assertThat(temporary.resolve("a/spare-0000000001.log")).exists();
    assertThat(temporary.resolve("a/spare-0000000002.log")).doesNotExist();
  }

  @Test
  void refusesAFileThatWasCutShort() throws StoreException, IOException {
    open("a").close();
    try (RandomAccessFile file = new RandomAccessFile(path("a", 1).toFile(), "rw")) {
      file.setLength(8 * BLOCK);
    }
    assertThatThrownBy(() -> open("a")).hasMessageContaining("should have " + 16 * BLOCK);
  }

  /// A block that was synced may be destroyed by writing it again.
  @Test
  void neverWritesABlockOfAFileTwice() throws StoreException {
    Set<String> blocks = new HashSet<>();
    List<String> twice = new ArrayList<>();
    for (int life = 0; life < 4; life++) {
      FaultyIo io = faulty();
      io.add(
          transfer -> {
            if (transfer.kind() == Transfer.Kind.WRITE
                && transfer.path().toString().matches(".*/\\d+\\.log")) {
              for (int at = 0; at < transfer.sizeBytes(); at += BLOCK) {
                String block = transfer.path() + "@" + (transfer.position() + at);
                if (!blocks.add(block)) {
                  twice.add(block);
                }
              }
            }
            return OptionalInt.empty();
          });
      try (Opened log = open("a", io)) {
        for (int i = 0; i < 15; i++) {
          log.append("entry-" + i + "x".repeat(i * 300));
          if (i % 2 == 0) {
            log.log.commit();
          }
        }
      }
    }
    assertThat(blocks).hasSizeGreaterThan(40);
    assertThat(twice).isEmpty();
  }

  /// A group that a killed process wrote and did not sync is made durable before the next mark is
  /// written; otherwise a loss of power could keep the mark and take the group, which would look
  /// like damage.
  @Test
  void opensAfterAKillBeforeTheSyncAndALossOfPowerDuringTheNextStart()
      throws StoreException, IOException {
    for (int seed = 1; seed <= 20; seed++) {
      String name = "kill-" + seed;
      FaultyIo io = FaultyIo.around(FileChannelIo.create(4), temporary.resolve("attic"), seed);
      boolean[] isKilling = {false};
      Opened killed =
          open(
              name,
              intercepted(
                  io,
                  method -> {
                    if (isKilling[0] && method.equals("sync")) {
                      throw new Killed();
                    }
                  }));
      killed.append("one");
      killed.log.commit();
      killed.append("two");
      isKilling[0] = true;
      assertThatThrownBy(killed.log::commit).isInstanceOf(Killed.class);
      boolean[] isMarkWritten = {false};
      io.add(
          transfer -> {
            isMarkWritten[0] |= transfer.kind() == Transfer.Kind.WRITE;
            if (transfer.kind() == Transfer.Kind.SYNC && isMarkWritten[0]) {
              io.cutPower();
            }
            return OptionalInt.empty();
          });
      assertThatThrownBy(() -> open(name, io)).hasMessageContaining("sync");
      io.applyPowerLoss(PowerLoss.seeded(seed));
      try (Opened log = open(name)) {
        assertThat(log.recovered).as("seed %s", seed).startsWith("one").hasSizeBetween(1, 2);
      }
    }
  }

  @Test
  void refusesFilesOfAnotherLog() throws StoreException, IOException {
    for (String name : List.of("a", "b")) {
      try (Opened log = open(name)) {
        for (int i = 0; i < 20; i++) {
          log.append("entry-" + i);
          log.log.commit();
        }
      }
    }
    Files.copy(path("b", 2), path("a", 2), StandardCopyOption.REPLACE_EXISTING);
    assertThatThrownBy(() -> open("a")).hasMessageContaining("another log");
  }

  @Test
  void neverTakesTheOldBytesOfARecycledFileForItsOwn() throws StoreException {
    for (int round = 0; round < 12; round++) {
      int expected;
      try (Opened log = open("a")) {
        expected = log.recovered.size();
        for (int i = 0; i < 9; i++) {
          log.append("round-" + round + "-" + i);
          expected++;
          log.log.commit();
        }
        while (log.log.oldestFile() != log.log.activeFile()) {
          log.log.releaseOldest();
        }
      }
      try (Opened log = open("a")) {
        assertThat(log.recovered).hasSizeLessThanOrEqualTo(expected);
        assertThat(log.recovered).allMatch(it -> it.startsWith("round-"));
        assertThat(log.recovered.getLast()).isEqualTo("round-" + round + "-8");
      }
    }
  }

  @Test
  void reportsAShortWriteAsDurableOnlyWhenTheRestFollowed() throws StoreException {
    FaultyIo io = faulty();
    io.add(Fault.shortenWrite(40, BLOCK));
    try (Opened log = open("a", io)) {
      for (int i = 0; i < 30; i++) {
        log.append("y".repeat(3 * BLOCK));
        log.log.commit();
      }
    }
    assertThat(failures).isEmpty();
    try (Opened log = open("a")) {
      assertThat(log.recovered).hasSize(30);
    }
  }

  @Test
  void resubmitsInterruptedReadsAndWrites() throws StoreException {
    Fault everyOther =
        Fault.failIf(
            transfer -> transfer.kind() != Transfer.Kind.SYNC && transfer.ordinal() % 2 == 1,
            Errno.EAGAIN);
    FaultyIo writing = faulty();
    writing.add(everyOther);
    try (Opened log = open("a", writing)) {
      log.append("one");
      log.log.commit();
    }
    assertThat(failures).isEmpty();
    FaultyIo reading = faulty();
    reading.add(everyOther);
    try (Opened log = open("a", reading)) {
      assertThat(log.recovered).hasSize(1);
    }
  }

  @Test
  void refusesEverythingAfterAFailedWrite() throws StoreException {
    FaultyIo io = faulty();
    try (Opened log = open("a", io)) {
      log.append("one");
      log.log.commit();
      io.add(Fault.failIf(transfer -> true, 5));
      log.append("two");
      log.log.commit();
      io.heal();
      log.append("three");
      log.log.commit();
    }
    assertThat(acknowledged).containsExactly("one");
    assertThat(failures).hasSize(2);
    assertThat(failures.getLast()).hasMessageContaining("until it is reopened");
  }

  @Test
  void tellsWhoWaitsForItThatItHasNoMemory() {
    assertThatThrownBy(
            () ->
                LogThread.start(
                    "log",
                    1,
                    BLOCK,
                    () -> {
                      throw new OutOfMemoryError("as the test wants");
                    }))
        .isInstanceOf(StoreException.class)
        .hasMessageContaining("as the test wants");
  }

  private static Fault noSpaceToOverwrite() {
    return Fault.failIf(transfer -> transfer.kind() == Transfer.Kind.WRITE, Errno.ENOSPC);
  }

  @Test
  void opensAndGoesOnWhenOverwritesFindNoSpace() throws StoreException {
    crashAfter("a", "one");
    FaultyIo io = faulty();
    io.add(noSpaceToOverwrite());
    try (Opened log = open("a", io)) {
      for (String entry : List.of("two", "three")) {
        io.add(noSpaceToOverwrite());
        log.append("refused");
        log.log.commit();
        io.heal();
        log.append(entry);
        log.log.commit();
      }
    }
    assertThat(failures)
        .extracting(StoreException::category)
        .containsExactly(StoreException.Category.NO_SPACE, StoreException.Category.NO_SPACE);
    try (Opened log = open("a")) {
      assertThat(log.recovered).containsExactly("one", "two", "three");
    }
  }

  /// Each entry fills a block, so the refused ones lie where the next sequence is looked for.
  @Test
  void neverShowsWhatAWriteWithoutSpaceLeftInLaterBlocks() throws StoreException {
    String filler = "x".repeat(BLOCK - FrameFormat.HEADER_BYTES - 1);
    FaultyIo faulty = faulty();
    boolean[] isFull = {false};
    StorageIo io =
        new ForwardingIo(faulty) {
          @Override
          public void write(StorageFile file, long position, MemorySegment source, long operation) {
            if (isFull[0]) {
              try (RandomAccessFile raw = new RandomAccessFile(file.path().toFile(), "rw")) {
                raw.seek(position + BLOCK);
                raw.write(source.asSlice(BLOCK).toArray(ValueLayout.JAVA_BYTE));
                raw.getFD().sync();
              } catch (IOException e) {
                throw new UncheckedIOException(e);
              }
            }
            super.write(file, position, source, operation);
          }
        };
    try (Opened log = open("a", io)) {
      isFull[0] = true;
      faulty.add(noSpaceToOverwrite());
      List.of("1", "2", "3", "4").forEach(entry -> log.append(entry + filler));
      log.log.commit();
      isFull[0] = false;
      faulty.heal();
      log.append("kept");
      log.log.commit();
      faulty.cutPower();
    }
    try (Opened log = open("a")) {
      assertThat(log.recovered).containsExactly("kept");
    }
  }

  @Test
  void failsWhenAWriteWithoutSpaceHasStoredAnEntry() throws StoreException {
    FaultyIo io = faulty();
    try (Opened log = open("a", io)) {
      io.add(
          transfer ->
              transfer.kind() != Transfer.Kind.WRITE
                  ? OptionalInt.empty()
                  : OptionalInt.of(transfer.sizeBytes() > BLOCK ? BLOCK : -Errno.ENOSPC));
      log.append("stored");
      log.append("x".repeat(BLOCK));
      log.log.commit();
    }
    assertThat(failures)
        .extracting(StoreException::category)
        .containsExactly(StoreException.Category.FAILED, StoreException.Category.FAILED);
  }

  @Test
  void opensWhenItsNewestFileAndTheDiskAreFull() throws StoreException {
    FaultyIo io = faulty();
    List<String> expected = new ArrayList<>();
    try (Opened log = open("a", io)) {
      // Beside the header and the mark of the opening.
      for (int i = 0; i < 14; i++) {
        expected.add("entry-" + i);
        log.append(expected.get(i));
        log.log.commit();
      }
      assertThat(log.log.fileCount()).isEqualTo(1);
      io.limitSpace(0);
    }
    FaultyIo full = FaultyIo.around(FileChannelIo.create(4), temporary.resolve("attic2"), 1);
    full.limitSpace(0);
    try (Opened log = open("a", full)) {
      assertThat(log.recovered).isEqualTo(expected);
      log.append("refused");
      log.log.commit();
      assertThat(failures.getLast().category()).isEqualTo(StoreException.Category.NO_SPACE);
      full.heal();
      log.append("later");
      log.log.commit();
      expected.add("later");
    }
    try (Opened log = open("a")) {
      assertThat(log.recovered).isEqualTo(expected);
    }
  }

  @Test
  void waitsForADescriptorWhenItNeedsAFile() throws StoreException {
    int[] openings = {0};
    StorageIo io =
        intercepted(
            FileChannelIo.create(4),
            method -> {
              if (method.equals("open") && openings[0]++ % 2 == 0) {
                throw new FileSystemException("a", null, "Too many open files");
              }
            });
    try (Opened log = open("a", io)) {
      for (int i = 0; i < 6; i++) {
        log.append("x".repeat(15_000));
        log.log.commit();
      }
      assertThat(log.log.fileCount()).isGreaterThan(1);
    }
    assertThat(failures).isEmpty();
    assertThat(acknowledged).hasSize(6);
  }

  /// Its header says how far the log had come: later groups in the file before it would be damage.
  @Test
  void goesNoFurtherWhenTheNextFileHasItsNameAndIsNotSafe() throws StoreException {
    boolean[] isFull = {false};
    StorageIo io =
        intercepted(
            FileChannelIo.create(4),
            method -> {
              if (isFull[0] && method.equals("syncDirectory")) {
                throw new FileSystemException("a", null, "No space left on device");
              }
            });
    try (Opened log = open("a", io)) {
      isFull[0] = true;
      while (failures.isEmpty()) {
        log.append("x".repeat(15_000));
        log.log.commit();
      }
      log.append("small");
      log.log.commit();
    }
    try (Opened log = open("a")) {
      assertThat(log.recovered).isEqualTo(acknowledged);
    }
  }

  /// Group after group with a cut at each transfer in turn: what was acknowledged is there, in
  /// order, and nothing that was never written.
  @ParameterizedTest
  @EnumSource(names = {"FILE_CHANNEL", "IO_URING"})
  void keepsWhatItAcknowledgedAtEveryPointOfPowerLoss(StoreSettings.Io kind)
      throws StoreException, IOException {
    for (int cutAt = 1; cutAt <= 60; cutAt++) {
      String name = "cut-" + cutAt;
      acknowledged.clear();
      failures.clear();
      FaultyIo io = FaultyIo.around(realIo(kind), temporary.resolve("attic"), cutAt);
      int[] transfers = {0};
      int limit = cutAt;
      io.add(
          transfer -> {
            if (++transfers[0] == limit) {
              io.cutPower();
            }
            return OptionalInt.empty();
          });
      List<String> written = new ArrayList<>();
      try (Opened log = open(name, io)) {
        Random random = new Random(cutAt);
        for (int i = 0; i < 40 && failures.isEmpty(); i++) {
          written.add("entry-" + i + "z".repeat(random.nextInt(6000)));
          log.append(written.get(i));
          if (random.nextBoolean()) {
            log.log.commit();
          }
        }
      } catch (StoreException e) {
        assertThat(transfers[0]).isGreaterThanOrEqualTo(cutAt);
      }
      io.close();
      io.applyPowerLoss(PowerLoss.seededWithGarbage(cutAt));
      try (Opened log = open(name)) {
        assertThat(log.recovered)
            .as("cut at %s", cutAt)
            .hasSizeGreaterThanOrEqualTo(acknowledged.size());
        assertThat(acknowledged).isEqualTo(written.subList(0, acknowledged.size()));
        assertThat(log.recovered)
            .as("cut at %s", cutAt)
            .isEqualTo(written.subList(0, log.recovered.size()));
      }
    }
  }

  private static StorageIo realIo(StoreSettings.Io kind) {
    try {
      return StorageIos.open(kind, 4);
    } catch (StoreException e) {
      throw new TestAbortedException(e.getMessage(), e);
    }
  }

  /// The end of a process, as seen by the test.
  private static final class Killed extends RuntimeException {
    @Serial private static final long serialVersionUID = 1;
  }

  /// Runs before each operation, and may fail it.
  private interface Interceptor {
    void before(String method) throws IOException;
  }

  private static StorageIo intercepted(StorageIo io, Interceptor interceptor) {
    return (StorageIo)
        Proxy.newProxyInstance(
            StorageIo.class.getClassLoader(),
            new Class<?>[] {StorageIo.class},
            (proxy, method, arguments) -> {
              interceptor.before(method.getName());
              try {
                return method.invoke(io, arguments);
              } catch (InvocationTargetException e) {
                throw e.getCause();
              }
            });
  }

  private void crashAfter(String name, String... entries) throws StoreException {
    // As after kill -9: synced groups, but no mark at the end.
    FaultyIo io = faulty();
    Opened log = open(name, io);
    for (String entry : entries) {
      log.append(entry);
      log.log.commit();
    }
    io.cutPower();
    log.close();
  }

  private static void damage(Path path, long position) throws IOException {
    try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
      file.seek(position - 10);
      int value = file.read();
      file.seek(position - 10);
      file.write(value ^ 0x10);
    }
  }

  private Path path(String name, int number) {
    return temporary.resolve(name).resolve("%010d.log".formatted(number));
  }

  private FaultyIo faulty() {
    return FaultyIo.around(FileChannelIo.create(4), temporary.resolve("attic"), 1);
  }

  private Opened open(String name) throws StoreException {
    return open(name, FileChannelIo.create(4));
  }

  private Opened open(String name, StorageIo io) throws StoreException {
    boolean isOpen = false;
    try {
      Opened opened = new Opened(temporary.resolve(name), io, SETTINGS);
      isOpen = true;
      return opened;
    } finally {
      if (!isOpen) {
        io.close();
      }
    }
  }

  private final class Opened implements AutoCloseable {
    final StorageIo io;
    final FramedLog log;
    final List<String> recovered = new ArrayList<>();
    final List<EntryPosition> positions = new ArrayList<>();

    Opened(Path directory, StorageIo io, LogSettings settings) throws StoreException {
      this.io = io;
      this.log =
          FramedLog.open(
              directory,
              io,
              settings,
              (position, entry) -> {
                positions.add(position);
                recovered.add(StandardCharsets.UTF_8.decode(entry).toString());
              });
    }

    void append(String entry) {
      log.append(
          entry.getBytes(StandardCharsets.UTF_8),
          new AppendListener() {
            @Override
            public void onDurable(EntryPosition position) {
              acknowledged.add(entry);
              positions.add(position);
            }

            @Override
            public void onFailed(StoreException failure) {
              failures.add(failure);
            }
          });
    }

    @Override
    public void close() {
      log.close();
      io.close();
    }
  }
}
