package io.floe.storage.compaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.model.SegmentId;
import io.floe.model.batch.BatchBuilder;
import io.floe.model.batch.BatchHeader;
import io.floe.model.batch.Compression;
import io.floe.model.batch.RecordHeader;
import io.floe.model.compaction.CleaningRule;
import io.floe.model.metadata.CompactionState;
import io.floe.model.transaction.AbortedTransaction;
import io.floe.storage.MemoryDirectory;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Repeated passes over random logs, compared with a map of each key's latest record. Kafka's
/// classes read the inputs and the outputs.
class CleanerPropertyTest {
  /// Everything spills, splits and pages after a few records.
  private static final CleanerLimits TINY = new CleanerLimits(1, 16, 0, 8, 6);

  @TempDir(factory = MemoryDirectory.class)
  Path directory;

  @Test
  void keepsExactlyTheLatestRecordOfEachKey() {
    run(0, 10);
  }

  @Test
  @Tag("full")
  void keepsExactlyTheLatestRecordOfEachKeyForManySeeds() {
    run(10, 500);
  }

  private void run(int fromSeed, int toSeed) {
    for (int seed = fromSeed; seed < toSeed; seed++) {
      try {
        RandomLog log = new RandomLog(seed);
        for (int pass = 0; pass < 3; pass++) {
          log.grow();
          pass(log, seed % 4 == 0 ? CleanerLimits.DEFAULT : TINY);
        }
      } catch (CleaningException | RuntimeException | AssertionError e) {
        throw new AssertionError("seed " + seed + ": " + e.getMessage(), e);
      }
    }
  }

  private void pass(RandomLog log, CleanerLimits limits) throws CleaningException {
    Random random = log.random;
    List<TestSegment> inputs = List.copyOf(log.segments);
    int endOffset = (int) inputs.getLast().endOffset();
    CleaningRule rule =
        new CleaningRule(random.nextInt(endOffset / 4 + 1), random.nextInt(endOffset));
    int batchBytesMax = random.nextBoolean() ? 1 << 20 : 200;
    Map<String, Long> latest = new HashMap<>();
    for (TestSegment input : inputs) {
      input.entries().forEach(entry -> latest.put(String.valueOf(entry.key()), entry.offset()));
    }
    CleanerSettings settings =
        new CleanerSettings(directory, Long.MAX_VALUE, rule, batchBytesMax, codec -> 1);
    try (Cleaner cleaner = new Cleaner(settings, bytes -> {}, limits)) {
      for (TestSegment input : inputs) {
        if (random.nextInt(5) == 0) {
          // A read that failed half way.
          input.begin(cleaner);
          cleaner.scan(input.batches().getFirst(), input.visible());
          cleaner.discardSegment();
        }
        input.scan(cleaner);
      }
      List<SegmentSummary> summaries = cleaner.reduce(progress -> {});
      log.segments.clear();
      for (int first = 0; first < inputs.size(); ) {
        List<TestSegment> group = inputs.subList(first, random.nextInt(first, inputs.size()) + 1);
        List<TestSegment.Entry> expected = new ArrayList<>();
        for (int i = 0; i < group.size(); i++) {
          List<TestSegment.Entry> survivors = survivors(group.get(i), latest, rule);
          checkSummary(summaries.get(first + i), group.get(i), survivors);
          expected.addAll(survivors);
        }
        TestSegment output = TestSegment.rewrite(cleaner, first, group, log.nextId++);
        assertThat(output.entries()).isEqualTo(expected);
        checkBatches(output, group, batchBytesMax);
        log.segments.add(output);
        first += group.size();
      }
    }
  }

  private static List<TestSegment.Entry> survivors(
      TestSegment input, Map<String, Long> latest, CleaningRule rule) {
    return input.entries().stream()
        .filter(entry -> entry.offset() >= rule.logStartOffset())
        .filter(
            entry -> entry.key() == null || Objects.equals(latest.get(entry.key()), entry.offset()))
        .filter(entry -> !isTombstone(entry) || entry.offset() >= rule.tombstonesExpiredBelow())
        .toList();
  }

  private static boolean isTombstone(TestSegment.Entry entry) {
    return entry.key() != null && entry.value() == null;
  }

  private static void checkSummary(
      SegmentSummary summary, TestSegment input, List<TestSegment.Entry> survivors) {
    int records = input.entries().size();
    assertThat(summary)
        .isEqualTo(
            new SegmentSummary(
                input.baseOffset(),
                input.endOffset(),
                input.whole().remaining(),
                records,
                survivors.size(),
                survivors.size() < records
                    || input.batches().stream()
                        .anyMatch(batch -> BatchHeader.isTransactional(batch, 0)),
                summary.survivingBytes(),
                survivors.stream()
                    .filter(CleanerPropertyTest::isTombstone)
                    .mapToLong(TestSegment.Entry::offset)
                    .min()
                    .orElse(CompactionState.NO_TOMBSTONE)));
  }

  private static void checkBatches(TestSegment output, List<TestSegment> group, int batchBytesMax) {
    int largest =
        group.stream()
            .flatMap(input -> input.batches().stream())
            .mapToInt(ByteBuffer::remaining)
            .reduce(batchBytesMax, Math::max);
    long offset = group.getFirst().baseOffset();
    for (RecordBatch batch : MemoryRecords.readableRecords(output.whole()).batches()) {
      assertThat(batch.baseOffset()).isEqualTo(offset);
      assertThat(batch.isTransactional() || batch.isControlBatch()).isFalse();
      long lastOffset = batch.lastOffset();
      long maxTimestamp = -1;
      for (var record : batch) {
        lastOffset = record.offset();
        maxTimestamp = Math.max(maxTimestamp, record.timestamp());
      }
      assertThat(batch.lastOffset()).isEqualTo(lastOffset);
      assertThat(batch.maxTimestamp()).isEqualTo(maxTimestamp);
      // One record may compress worse at the topic's level than at its producer's.
      if (!batch.isCompressed() || batch.lastOffset() > offset) {
        assertThat(batch.sizeInBytes()).isLessThanOrEqualTo(largest);
      }
      offset = batch.nextOffset();
    }
    assertThat(offset).isEqualTo(group.getLast().endOffset());
  }

  /// A log with every kind of batch and record.
  private static final class RandomLog {
    private static final long PRODUCER = 5;

    final Random random;
    final List<TestSegment> segments = new ArrayList<>();
    long nextId = 1;
    private final int keys;
    private long offset;
    private int epoch;
    private Compression codec = Compression.NONE;

    RandomLog(int seed) {
      random = new Random(seed * 1_000_003L);
      keys = List.of(1, 10, 300).get(seed % 3);
    }

    void grow() {
      for (int i = random.nextInt(1, 4); i > 0; i--) {
        TestSegment segment =
            new TestSegment(new SegmentId(nextId++), new ArrayList<>(), new ArrayList<>());
        epoch += random.nextInt(2);
        for (int batches = random.nextInt(1, 10); batches > 0; batches--) {
          if (random.nextInt(4) == 0) {
            addTransaction(segment);
          } else {
            add(segment, records(builder()));
          }
        }
        segments.add(segment);
      }
    }

    private void addTransaction(TestSegment segment) {
      long firstOffset = offset;
      add(segment, records(builder().producer(PRODUCER, (short) 0, 0).transactional()));
      add(segment, records(builder().producer(PRODUCER, (short) 0, 0)));
      if (random.nextBoolean()) {
        segment.aborts().add(new AbortedTransaction(PRODUCER, firstOffset, offset));
      }
      add(
          segment,
          builder()
              .producer(PRODUCER, (short) 0, -1)
              .transactional()
              .control()
              .append(1, ByteBuffer.allocate(4), ByteBuffer.allocate(6)));
    }

    private BatchBuilder builder() {
      if (random.nextInt(4) == 0) {
        codec = Compression.of((short) random.nextInt(Compression.values().length));
      }
      BatchBuilder builder = new BatchBuilder(codec, 0).begin(offset).epoch(epoch);
      return random.nextInt(3) == 0 ? builder.logAppendTime(7_000 + random.nextInt(2)) : builder;
    }

    private BatchBuilder records(BatchBuilder builder) {
      for (int i = random.nextInt(1, 12); i > 0; i--) {
        long timestamp =
            random.nextInt(20) == 0 ? -1 : 1_700_000_000_000L + random.nextInt(100_000);
        int key = random.nextInt(keys);
        builder.append(
            timestamp,
            random.nextInt(20) == 0
                ? null
                : TestSegment.bytes(key == 0 ? "" : "k".repeat(key % 20) + key),
            bytesOrNull(),
            random.nextInt(4) == 0 ? List.of(new RecordHeader("é", bytesOrNull())) : List.of());
      }
      return builder;
    }

    private @Nullable ByteBuffer bytesOrNull() {
      byte[] bytes = new byte[random.nextInt(100)];
      random.nextBytes(bytes);
      return random.nextInt(6) == 0 ? null : ByteBuffer.wrap(bytes);
    }

    private void add(TestSegment segment, BatchBuilder builder) {
      offset = builder.nextOffset();
      segment.batches().add(TestSegment.copy(builder.build()));
    }
  }
}
