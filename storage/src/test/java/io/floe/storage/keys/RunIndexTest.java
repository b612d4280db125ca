package io.floe.storage.keys;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.floe.model.PartitionId;
import io.floe.model.SegmentId;
import io.floe.model.TopicId;
import io.floe.model.keys.KeyDigest;
import io.floe.model.metadata.ForcedGap;
import io.floe.storage.MemoryDirectory;
import io.floe.storage.TestLogging;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RunIndexTest {
  private static final PartitionId PARTITION = new PartitionId(new TopicId(new UUID(1, 2)), 0);
  private static final IndexScope PLAIN = scope(true, false);

  @TempDir(factory = MemoryDirectory.class)
  Path directory;

  private final List<IndexEntry> log = new ArrayList<>();
  private final Map<Integer, Long> versions = new HashMap<>();

  private static IndexScope scope(boolean isVersioned, boolean isCompacted, ForcedGap... gaps) {
    return new IndexScope("c", PARTITION, isVersioned, isCompacted, List.of(gaps));
  }

  /// Neighbours share their high bits, so that every field has to decide the order somewhere.
  private static KeyDigest key(int number) {
    return new KeyDigest((number / 4) * 0x9E3779B97F4A7C15L + number / 2 % 2, -number * 31L);
  }

  private void append(int key, boolean isTombstone) {
    log.add(
        new IndexEntry(
            key(key).high(),
            key(key).low(),
            log.size(),
            IndexEntry.valueOf(versions.merge(key, 1L, Long::sum), isTombstone)));
  }

  private void catchUp(RunIndex index) throws IOException {
    for (IndexEntry entry : log.subList((int) index.position(), log.size())) {
      index.add(entry.high(), entry.low(), entry.offset(), entry.value());
    }
    index.advance(log.size(), 1);
  }

  private RunIndex withRuns(IndexScope scope, int... sizes) throws IOException {
    RunIndex index = RunIndex.open(directory, scope, 0);
    for (int size : sizes) {
      for (int i = 0; i < size; i++) {
        append(log.size(), false);
      }
      catchUp(index);
      index.flush();
    }
    return index;
  }

  private List<String> files() throws IOException {
    return RunDirectory.list(directory).stream()
        .map(file -> file.getFileName().toString())
        .sorted()
        .toList();
  }

  @ParameterizedTest
  @CsvSource({"true, false", "true, true", "false, false", "false, true"})
  void answersAsTheLogDoesThroughMergesRetentionRestartsAndDamage(
      boolean isVersioned, boolean isCompacted) throws IOException {
    TestLogging.quiet();
    Random random = new Random(7);
    IndexScope scope = scope(isVersioned, isCompacted);
    RunIndex index = RunIndex.open(directory, scope, 0);
    long logStart = 0;
    int found = 0;
    for (int round = 0; round < 150; round++) {
      for (int i = random.nextInt(random.nextBoolean() ? 20 : 1_500); i > 0; i--) {
        append(random.nextInt(random.nextBoolean() ? 3 : 20_000), random.nextInt(5) == 0);
      }
      catchUp(index);
      if (random.nextInt(4) > 0) {
        index.flush();
      }
      logStart +=
          isVersioned || random.nextInt(20) > 0 ? 0 : random.nextLong(log.size() - logStart + 1);
      List<Path> runs = RunDirectory.list(directory).stream().sorted().toList();
      if (random.nextInt(8) == 0 && !runs.isEmpty()) {
        damage(runs.get(random.nextInt(runs.size())), random);
      }
      if (random.nextInt(10) == 0) {
        index.close();
      }
      for (int check = 0; check < 20; check++) {
        try {
          while (index.needsMerge(logStart)) {
            index.merge(logStart);
          }
          found += check(index, key(random.nextInt(check < 3 ? 3 : 20_000)), logStart, random);
        } catch (IOException e) {
          assertThat(index.isClosed()).as(e.toString()).isTrue();
          index = RunIndex.open(directory, scope, logStart);
          catchUp(index);
        }
      }
      assertThat(index.runCount()).isLessThan(20);
    }
    index.close();
    assertThat(found).isGreaterThan(400);
  }

  private static void damage(Path run, Random random) throws IOException {
    try (FileChannel channel =
        FileChannel.open(run, StandardOpenOption.WRITE, StandardOpenOption.READ)) {
      long position = random.nextLong(channel.size() + 1);
      switch (random.nextInt(4)) {
        case 0 -> Files.delete(run);
        case 1 -> channel.truncate(position);
        case 2 -> channel.write(ByteBuffer.wrap(new byte[] {1, 2, 3}), position);
        default ->
            channel.write(
                ByteBuffer.wrap(Arrays.copyOf(Files.readAllBytes(run), RunPage.BYTES)),
                position / RunPage.BYTES * RunPage.BYTES);
      }
    }
  }

  private int check(RunIndex index, KeyDigest key, long logStart, Random random)
      throws IOException {
    List<IndexEntry> all =
        log.stream()
            .filter(
                entry ->
                    entry.high() == key.high()
                        && entry.low() == key.low()
                        && entry.offset() >= logStart)
            .toList();
    boolean hidesTombstones = index.scope().keepsLatestOnly() && !index.scope().isVersioned();
    Predicate<IndexEntry> shows =
        entry -> entry.offset() >= logStart && !(hidesTombstones && entry.isTombstone());
    assertThat(Optional.ofNullable(index.latest(key)).filter(shows))
        .isEqualTo(all.stream().reduce((_, last) -> last).filter(shows));
    if (!index.scope().keepsLatestOnly() && !all.isEmpty()) {
      long offset = all.get(random.nextInt(all.size())).offset();
      long version = all.get(random.nextInt(all.size())).version();
      int limit = 1 + random.nextInt(400);
      assertThat(index.history(IndexEntry.bound(key, offset, version), limit))
          .isEqualTo(
              all.stream()
                  .filter(entry -> entry.offset() >= offset && entry.version() >= version)
                  .limit(limit)
                  .toList());
    }
    return all.isEmpty() ? 0 : 1;
  }

  @Test
  void indexesAgainFromAHoleBetweenRuns() throws IOException {
    withRuns(PLAIN, 10, 10, 10).close();
    Files.delete(directory.resolve("10-20.run"));
    Files.writeString(directory.resolve("30-40.run123.tmp"), "unfinished");
    try (RunIndex index = RunIndex.open(directory, PLAIN, 0)) {
      assertThat(index.position()).isEqualTo(10);
      assertThat(files()).containsExactly("0-10.run");
    }
  }

  @Test
  void discardsRunsAcrossAGapAndOfAnotherMode() throws IOException {
    withRuns(PLAIN, 10, 10, 10).close();
    try (RunIndex index =
        RunIndex.open(
            directory, scope(true, false, new ForcedGap(new SegmentId(1), 15, 1_000, "lost")), 0)) {
      assertThat(index.position()).isEqualTo(10);
    }
    try (RunIndex index = RunIndex.open(directory, scope(true, true), 0)) {
      assertThat(index.position()).isZero();
    }
  }

  @Test
  void keepsATombstoneWhileAnOlderRunHasItsKey() throws IOException {
    try (RunIndex index = withRuns(scope(false, true), 10_000)) {
      for (int key = 0; key < 4; key++) {
        append(key, true);
        catchUp(index);
        index.flush();
      }
      index.merge(0);
      assertThat(files()).containsExactly("0-10000.run", "10000-10004.run");
      assertThat(index.latest(key(2))).isEqualTo(log.get(10_002));
    }
  }

  @Test
  void takesNoDamagedPageForAnAbsentKey() throws IOException {
    try (RunIndex index = withRuns(PLAIN, 500);
        FileChannel file =
            FileChannel.open(directory.resolve("0-500.run"), StandardOpenOption.WRITE)) {
      file.write(ByteBuffer.allocate(RunPage.BYTES), 0);
      IndexEntry first = Collections.min(log);
      assertThatThrownBy(() -> index.latest(new KeyDigest(first.high(), first.low())))
          .hasMessageContaining("wrong checksum in page 0");
      assertThat(files()).isEmpty();
    }
  }

  @Test
  void keepsARunOfANewerFormatWithoutUsingIt() throws IOException {
    withRuns(PLAIN, 10).close();
    RunPage trailer = new RunPage();
    trailer.bytes.putInt(RunPage.MAGIC).putInt(RunPage.FORMAT + 1);
    try (FileChannel file =
        FileChannel.open(directory.resolve("0-10.run"), StandardOpenOption.WRITE)) {
      file.write(trailer.sealed(0, 10, 1), RunPage.BYTES);
    }
    try (RunIndex index = RunIndex.open(directory, PLAIN, 0)) {
      assertThat(index.position()).isZero();
      assertThat(files()).containsExactly("0-10.run");
    }
  }

  @Test
  void keepsItsRunsWhenAWriteFails() throws IOException {
    try (RunIndex index = withRuns(PLAIN, 10)) {
      assertThatThrownBy(
              () ->
                  index.prepend(
                      0,
                      () -> {
                        throw new IOException("No space left on device");
                      }))
          .hasMessageContaining("No space");
      assertThat(files()).containsExactly("0-10.run");
      assertThat(index.latest(key(3))).isEqualTo(log.get(3));
    }
  }

  @Test
  void pagesThroughOneKeyThatFillsMoreThanATable() throws IOException {
    int records = KeyTable.ENTRIES_MAX + 1_000;
    try (RunIndex index = RunIndex.open(directory, PLAIN, 0)) {
      for (int offset = 0; offset < records; offset++) {
        index.add(key(1).high(), key(1).low(), offset, offset + 1);
      }
      assertThat(index.runCount()).isOne();
      assertThat(index.history(IndexEntry.bound(key(1), 0, KeyTable.ENTRIES_MAX - 1), 4))
          .map(IndexEntry::offset)
          .containsExactly(1_048_574L, 1_048_575L, 1_048_576L, 1_048_577L);
    }
  }

  @Test
  void writesTheBytesOfFormatOne() throws Exception {
    withRuns(PLAIN, 200).close();
    assertThat(
            HexFormat.of()
                .formatHex(
                    MessageDigest.getInstance("SHA-256")
                        .digest(Files.readAllBytes(directory.resolve("0-200.run")))))
        .isEqualTo("92a9a03690cc05e423de3b171a71c7ed23dd7aadfc5a3de8aaafd682f8483ad0");
  }
}
