package io.floe.embedded;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.floe.embedded.EmbeddedCursor.Saving;
import io.floe.storage.StoreSettings;
import io.floe.storage.engine.SegmentStores;
import io.floe.storage.io.Errno;
import io.floe.storage.io.channel.FileChannelIo;
import io.floe.testsupport.disk.Fault;
import io.floe.testsupport.disk.FaultyIo;
import io.floe.testsupport.disk.Transfer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What Walrus's library gets wrong, by the numbers of `docs/internals/corner-cases.md`.
class WalrusRegressionTest {
  @TempDir Path dir;

  private static byte[] bytes(String text) {
    return text.getBytes(UTF_8);
  }

  private static List<byte[]> batch(int count) {
    return IntStream.range(0, count).mapToObj(i -> bytes("r" + i)).toList();
  }

  private static List<String> rest(EmbeddedCursor cursor) {
    List<String> texts = new ArrayList<>();
    for (EmbeddedRecord next = cursor.next(Saving.AT_LEAST_ONCE);
        next != null;
        next = cursor.next(Saving.AT_LEAST_ONCE)) {
      texts.add(next.text());
    }
    return texts;
  }

  /// Reading to the end, and once more, sets the durable cursor back to the block's begin.
  @Test
  void b01_readingToTheEndKeepsTheCursorOverARestart() {
    try (EmbeddedLog log = EmbeddedLog.open(dir)) {
      log.topic("t").appendBatch(batch(3));
      EmbeddedCursor cursor = log.topic("t").cursor("c");
      assertThat(rest(cursor)).containsExactly("r0", "r1", "r2");
      assertThat(cursor.next(Saving.AT_LEAST_ONCE)).isNull();
    }
    try (EmbeddedLog log = EmbeddedLog.open(dir)) {
      assertThat(rest(log.topic("t").cursor("c"))).isEmpty();
      log.topic("t").append(bytes("new"));
      assertThat(rest(log.topic("t").cursor("c"))).containsExactly("new");
    }
  }

  /// Two readers at the tail get the same entry.
  @Test
  void b02_readersOfOneCursorNeverGetTheSameRecord() throws Exception {
    try (EmbeddedLog log = EmbeddedLog.open(dir)) {
      EmbeddedTopic topic = log.topic("t");
      ConcurrentLinkedQueue<Long> got = new ConcurrentLinkedQueue<>();
      AtomicBoolean isOver = new AtomicBoolean();
      List<Thread> readers = new ArrayList<>();
      for (int i = 0; i < 4; i++) {
        readers.add(
            Thread.ofVirtual()
                .start(
                    () -> {
                      EmbeddedCursor cursor = topic.cursor("c");
                      while (true) {
                        boolean isLast = isOver.get();
                        EmbeddedRecord next = cursor.next();
                        if (next != null) {
                          got.add(next.offset());
                        } else if (isLast) {
                          return;
                        } else {
                          LockSupport.parkNanos(10_000);
                        }
                      }
                    }));
      }
      for (int i = 0; i < 300; i++) {
        topic.append(bytes("x"));
      }
      isOver.set(true);
      for (Thread reader : readers) {
        reader.join();
      }
      assertThat(got).hasSize(300).doesNotHaveDuplicates();
    }
  }

  /// A batch that fails where a block ends leaves a hole that no reader passes.
  @Test
  void b03_aBatchThatFailsForWantOfSpaceLeavesNoHole() throws Exception {
    AtomicBoolean isFull = new AtomicBoolean();
    FaultyIo io = FaultyIo.around(FileChannelIo.create(32), dir.resolve("attic"), 1);
    io.add(
        Fault.failIf(
            transfer ->
                isFull.get()
                    && transfer.kind() == Transfer.Kind.WRITE
                    && transfer.path().toString().endsWith(".log"),
            Errno.ENOSPC));
    StoreSettings settings = StoreSettings.of(dir.resolve("log"));
    long acked = 0;
    try (EmbeddedLog log =
        EmbeddedLog.on(
            SegmentStores.open(settings, io),
            EmbeddedSettings.DEFAULT.withSegmentBytes(16 << 10))) {
      EmbeddedTopic topic = log.topic("t");
      for (int i = 0; i < 20; i++) {
        acked = topic.append(new byte[2_000]) + 1;
      }
      isFull.set(true);
      int failed = 0;
      for (int i = 0; i < 20; i++) {
        try {
          acked = topic.appendBatch(List.of(new byte[4_000], new byte[4_000])) + 2;
        } catch (EmbeddedException e) {
          failed++;
        }
      }
      assertThat(failed).isPositive();
      isFull.set(false);
    }
    try (EmbeddedLog again = EmbeddedLog.open(dir.resolve("log"))) {
      EmbeddedTopic kept = again.topic("t");
      assertThat(kept.endOffset()).isGreaterThanOrEqualTo(acked);
      long next = kept.append(bytes("after"));
      assertThat(rest(kept.cursor("c"))).hasSize((int) next + 1).endsWith("after");
    }
  }

  /// A batch without entries, or a rejected one, or one damaged place, makes recovery drop all
  /// later blocks of all topics.
  @Test
  void b04_aRefusedBatchOrADamagedTopicCostsNoOtherTopic() throws Exception {
    try (EmbeddedLog log = EmbeddedLog.open(dir)) {
      EmbeddedTopic hurt = log.topic("a");
      for (int i = 0; i < 20; i++) {
        // Too large for the journal, from which recovery would restore it.
        hurt.append(new byte[140_000]);
      }
      assertThatThrownBy(() -> hurt.appendBatch(List.of()))
          .isInstanceOf(IllegalArgumentException.class);
      EmbeddedTopic long249 = log.topic("n".repeat(249));
      long249.appendBatch(batch(3));
      log.topic("z").appendBatch(batch(2_001));
    }
    Path largest;
    try (Stream<Path> files = Files.walk(dir)) {
      // The data of topic a: nothing else comes near its 2,800,000 bytes, but for z's 2,001
      // records.
      largest =
          files
              .filter(file -> file.toString().endsWith(".log"))
              .filter(WalrusRegressionTest::holdsZeroes)
              .findFirst()
              .orElseThrow();
    }
    byte[] data = Files.readAllBytes(largest);
    data[10_000] ^= 1;
    Files.write(largest, data);
    try (EmbeddedLog log = EmbeddedLog.open(dir)) {
      assertThat(rest(log.topic("n".repeat(249)).cursor("c"))).hasSize(3);
      assertThat(rest(log.topic("z").cursor("c"))).hasSize(2_001);
      // And the damage is told, not passed over in silence.
      assertThatThrownBy(() -> rest(log.topic("a").cursor("c")))
          .isInstanceOfSatisfying(
              EmbeddedException.class,
              e -> {
                assertThat(e.reason()).isEqualTo(EmbeddedException.Reason.DAMAGED);
                assertThat(log.topic("a").read(e.nextOffset(), 1, 1)).hasSize(1);
              });
    }
  }

  private static boolean holdsZeroes(Path file) {
    try {
      byte[] data = Files.readAllBytes(file);
      return data.length > 20_000 && data[9_000] == 0 && data[10_000] == 0 && data[20_000] == 0;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Entries above 10 MiB are parsed in the middle, small ones behind them vanish.
  @Test
  void b05_largeRecordsAndTheSmallOnesBehindThemSurvive() {
    byte[] large = new byte[12 << 20];
    new Random(5).nextBytes(large);
    try (EmbeddedLog log = EmbeddedLog.open(dir)) {
      log.topic("t").append(bytes("before"));
      log.topic("t").append(large);
      log.topic("t").append(bytes("behind"));
    }
    try (EmbeddedLog log = EmbeddedLog.open(dir)) {
      EmbeddedCursor cursor = log.topic("t").cursor("c");
      assertThat(Objects.requireNonNull(cursor.next()).text()).isEqualTo("before");
      assertThat(Objects.requireNonNull(cursor.next()).bytes()).isEqualTo(large);
      assertThat(Objects.requireNonNull(cursor.next()).text()).isEqualTo("behind");
    }
  }

  /// Cursors point elsewhere once a file was deleted.
  @Test
  void b06_deletedFilesMoveNoCursor() {
    EmbeddedSettings settings = EmbeddedSettings.DEFAULT.withSegmentBytes(1 << 10);
    try (EmbeddedLog log = EmbeddedLog.open(dir, settings)) {
      EmbeddedTopic topic = log.topic("t");
      for (int i = 0; i < 100; i++) {
        topic.append(bytes("r" + i));
      }
      topic.cursor("c").seek(60);
      topic.cursor("c").commit();
      assertThat(topic.deleteBefore(50)).isPositive();
    }
    for (int life = 0; life < 2; life++) {
      try (EmbeddedLog log = EmbeddedLog.open(dir, settings)) {
        EmbeddedCursor cursor = log.topic("t").cursor("c");
        assertThat(Objects.requireNonNull(cursor.peek()).text()).isEqualTo("r60");
      }
    }
  }

  /// Peeking often at a block's end deletes the file, with other topics' unread entries.
  @Test
  void b07_lookingDeletesNothing() {
    EmbeddedSettings settings = EmbeddedSettings.DEFAULT.withSegmentBytes(1 << 10);
    try (EmbeddedLog log = EmbeddedLog.open(dir, settings)) {
      for (int i = 0; i < 50; i++) {
        log.topic("a").append(new byte[300]);
        log.topic("b").append(new byte[300]);
      }
      EmbeddedCursor cursor = log.topic("a").cursor("c");
      for (int i = 0; i < 50; i++) {
        for (int look = 0; look < 200; look++) {
          assertThat(cursor.peek()).isNotNull();
        }
        cursor.next();
      }
    }
    try (EmbeddedLog log = EmbeddedLog.open(dir, settings)) {
      assertThat(rest(log.topic("a").cursor("other"))).hasSize(50);
      assertThat(rest(log.topic("b").cursor("other"))).hasSize(50);
    }
  }

  /// Space never comes back.
  @Test
  void b08_deletedRecordsAndTopicsGiveTheirBytesBack() throws Exception {
    EmbeddedSettings settings = EmbeddedSettings.DEFAULT.withSegmentBytes(1 << 20);
    try (EmbeddedLog log = EmbeddedLog.open(dir, settings)) {
      for (int round = 0; round < 6; round++) {
        EmbeddedTopic topic = log.topic("t" + round);
        for (int i = 0; i < 16; i++) {
          topic.append(new byte[512 << 10]);
        }
        topic.deleteBefore(topic.endOffset());
        log.deleteTopic("t" + round);
      }
    }
    try (EmbeddedLog log = EmbeddedLog.open(dir, settings)) {
      assertThat(log.topics()).isEmpty();
    }
    long segments = 0;
    try (Stream<Path> files = Files.walk(dir.resolve("segments"))) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        segments += Files.size(file);
      }
    }
    // 48 MiB were written; what is left are the catalog and files that wait to be used again.
    assertThat(segments).isLessThan(20L << 20);
  }
}
