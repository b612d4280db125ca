package io.floe.storage.compaction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.sun.management.ThreadMXBean;
import io.floe.model.SegmentId;
import io.floe.model.batch.BatchBuilder;
import io.floe.model.batch.Compression;
import io.floe.model.compaction.CleaningRule;
import io.floe.storage.MemoryDirectory;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CancellationException;
import java.util.function.IntConsumer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The memory and the scratch space of a pass.
class CleanerResourcesTest {
  private static final CleanerLimits SMALL = new CleanerLimits(2, 64, 0, 256, 9);

  @TempDir(factory = MemoryDirectory.class)
  Path directory;

  private long scratchBytesMax = Long.MAX_VALUE;

  private Path scratch() {
    return directory.resolve("scratch");
  }

  private Cleaner cleaner(CleanerLimits limits, IntConsumer scratchIo) {
    return new Cleaner(
        new CleanerSettings(
            scratch(), scratchBytesMax, new CleaningRule(0, 0), 1 << 20, codec -> 1),
        scratchIo,
        limits);
  }

  /// The key of a record is its offset modulo `keys`.
  private static TestSegment segment(long id, int baseOffset, int records, int keys) {
    TestSegment segment = new TestSegment(new SegmentId(id), new ArrayList<>(), List.of());
    BatchBuilder builder = new BatchBuilder(Compression.NONE, 0);
    ByteBuffer key = ByteBuffer.allocate(4);
    for (int offset = baseOffset; offset < baseOffset + records; ) {
      builder.begin(offset).epoch(1);
      for (int i = 0; i < 1_000; i++) {
        builder.append(1, key.putInt(0, offset++ % keys), key);
      }
      segment.addAll(builder.build());
    }
    return segment;
  }

  /// What a whole pass allocates, which also bounds what it holds.
  private long allocatedBytes(CleanerLimits limits, int records, int keys)
      throws CleaningException {
    TestSegment input = segment(1, 0, records, keys);
    ByteBuffer whole = input.whole();
    // Direct and read-only, as the store's large reads are.
    ByteBuffer batches =
        ByteBuffer.allocateDirect(whole.remaining()).put(whole).flip().asReadOnlyBuffer();
    long digest = input.digest();
    ByteBuffer stored = ByteBuffer.allocateDirect(2 * batches.remaining());
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    long before = threads.getCurrentThreadAllocatedBytes();
    try (Cleaner cleaner = cleaner(limits, bytes -> {})) {
      cleaner.beginSegment(input.id(), 0, records, digest);
      cleaner.scan(batches, TestSegment.ALL);
      cleaner.endSegment();
      cleaner.reduce(progress -> {});
      Rewriter rewriter = cleaner.rewrite(0, 0, new SegmentId(2), stored::put);
      rewriter.append(batches, TestSegment.ALL);
      long survivors = rewriter.finish().records();
      Verifier verifier = rewriter.verifier();
      verifier.append(stored.flip().asReadOnlyBuffer());
      verifier.finish();
      long allocated = threads.getCurrentThreadAllocatedBytes() - before;
      assertThat(survivors).isEqualTo(keys);
      return allocated;
    }
  }

  @Test
  void aSmallPartitionNeedsNoScratchFileAndLittleMemory() throws Exception {
    // The first pass loads classes.
    allocatedBytes(CleanerLimits.DEFAULT, 1_000, 10);
    assertThat(allocatedBytes(CleanerLimits.DEFAULT, 1_000, 100)).isLessThan(256 << 10);
    allocatedBytes(CleanerLimits.DEFAULT, 20_000, 1);
    assertThat(scratch()).doesNotExist();
  }

  @Test
  @Tag("full")
  void memoryDoesNotGrowWithRecordsOrKeys() throws Exception {
    allocatedBytes(CleanerLimits.DEFAULT, 1_000, 10);
    int records = 4_000_000;
    // The smallest object per record would add 61 MiB, and all entries 92 MiB.
    for (int keys : List.of(1, records / 2, records)) {
      assertThat(allocatedBytes(CleanerLimits.DEFAULT, records, keys))
          .as("%d keys", keys)
          .isLessThan(40 << 20);
    }
  }

  @Test
  void oneHotKeyIsWrittenToScratchOnlyOnce() throws Exception {
    long[] transferred = {0};
    try (Cleaner cleaner =
        cleaner(new CleanerLimits(2, 1_024, 0, 8, 20), bytes -> transferred[0] += bytes)) {
      segment(1, 0, 10_000, 1).scan(cleaner);
      assertThat(cleaner.reduce(progress -> {}).getFirst().survivors()).isEqualTo(1);
    }
    assertThat(transferred[0]).isBetween(2 * 9_000 * 24L, 2 * 10_100 * 24L);
  }

  @Test
  void stopsAtTheScratchBoundAndCanStillCleanTheEarlierSegments() throws Exception {
    scratchBytesMax = 100_000;
    TestSegment first = segment(1, 0, 1_000, 10);
    try (Cleaner cleaner = cleaner(new CleanerLimits(2, 64, 0, 256, 20), bytes -> {})) {
      first.scan(cleaner);
      CleaningException failure =
          catchThrowableOfType(
              CleaningException.class, () -> segment(2, 1_000, 5_000, 10).scan(cleaner));
      assertThat(failure).hasMessageContaining("100000 bytes");
      assertThat(failure.category()).isEqualTo(CleaningException.Category.NO_SPACE);
      cleaner.discardSegment();
      cleaner.reduce(progress -> {});
      assertThat(TestSegment.rewrite(cleaner, 0, List.of(first), 3).offsets())
          .isEqualTo(LongStream.range(990, 1_000).boxed().toList());
    }
  }

  @Test
  void splitsReuseTheirScratchSpace() throws Exception {
    // Two levels of splitting would need three times the entries' 192,000 bytes without reuse.
    scratchBytesMax = 320_000;
    try (Cleaner cleaner = cleaner(SMALL, bytes -> {})) {
      segment(1, 0, 8_000, 8_000).scan(cleaner);
      assertThat(cleaner.reduce(progress -> {}).getFirst().needsRewrite()).isFalse();
    }
    assertThat(scratch()).isEmptyDirectory();
  }

  @Test
  void aScratchFileThatCannotBeWrittenIsAnError() throws Exception {
    Files.createFile(scratch());
    try (Cleaner cleaner = cleaner(SMALL, bytes -> {})) {
      CleaningException failure =
          catchThrowableOfType(
              CleaningException.class, () -> segment(1, 0, 1_000, 10).scan(cleaner));
      assertThat(failure).hasMessageContaining(scratch().toString());
      assertThat(failure.category()).isEqualTo(CleaningException.Category.IO);
    }
  }

  @Test
  void aScratchBlockIsCheckedWhenItIsRead() throws Exception {
    CleanerSettings settings =
        new CleanerSettings(scratch(), Long.MAX_VALUE, new CleaningRule(0, 0), 1, codec -> 1);
    try (ScratchFile file = new ScratchFile(new ScratchSpace(settings, SMALL, bytes -> {}))) {
      long[] words = new Random(1).longs(20_000).toArray();
      long position = file.write(words, words.length);
      file.write(words, 1);
      long[] read = new long[words.length];
      file.read(position, read, read.length);
      assertThat(Arrays.equals(read, words)).isTrue();
      assertThatThrownBy(() -> file.read(position + 1, read, read.length))
          .hasMessageContaining("CRC");
    }
  }

  @Test
  void aReductionReportsRisingProgressAndCanBeCancelled() throws Exception {
    TestSegment input = segment(1, 0, 40_000, 40_000);
    List<Double> reports = new ArrayList<>();
    try (Cleaner cleaner = cleaner(new CleanerLimits(2, 1_024, 0, 8_192, 20), bytes -> {})) {
      input.scan(cleaner);
      cleaner.reduce(reports::add);
    }
    assertThat(reports).isSorted().hasSizeGreaterThan(2).endsWith(1.0);
    try (Cleaner cleaner = cleaner(CleanerLimits.DEFAULT, bytes -> {})) {
      input.scan(cleaner);
      assertThatThrownBy(
              () ->
                  cleaner.reduce(
                      progress -> {
                        if (progress < 1) {
                          throw new CancellationException();
                        }
                      }))
          .isInstanceOf(CancellationException.class);
    }
  }
}
