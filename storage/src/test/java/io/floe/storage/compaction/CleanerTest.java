package io.floe.storage.compaction;

import static io.floe.storage.compaction.TestSegment.batch;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.floe.model.SegmentId;
import io.floe.model.batch.BatchBuilder;
import io.floe.model.batch.BatchHeader;
import io.floe.model.batch.Compression;
import io.floe.model.batch.RecordHeader;
import io.floe.model.compaction.CleaningRule;
import io.floe.model.transaction.AbortedTransaction;
import io.floe.storage.MemoryDirectory;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CleanerTest {
  private static final int GIB = 1 << 30;

  @TempDir(factory = MemoryDirectory.class)
  Path directory;

  private int batchBytesMax = 1 << 20;
  private int level = 1;

  private Cleaner cleaner() {
    return new Cleaner(
        new CleanerSettings(
            directory, Long.MAX_VALUE, new CleaningRule(0, 0), batchBytesMax, codec -> level),
        bytes -> {});
  }

  private Cleaner reduced(TestSegment... inputs) throws CleaningException {
    Cleaner cleaner = cleaner();
    for (TestSegment input : inputs) {
      input.scan(cleaner);
    }
    cleaner.reduce(progress -> {});
    return cleaner;
  }

  private TestSegment clean(TestSegment... inputs) throws CleaningException {
    try (Cleaner cleaner = reduced(inputs)) {
      return TestSegment.rewrite(cleaner, 0, List.of(inputs), 99);
    }
  }

  /// Each batch as `base offset+offsets:records`.
  private static List<String> shape(TestSegment segment) {
    return segment.batches().stream()
        .map(
            batch ->
                BatchHeader.baseOffset(batch, 0)
                    + "+"
                    + (BatchHeader.lastOffsetDelta(batch, 0) + 1)
                    + ":"
                    + BatchHeader.recordCount(batch, 0))
        .toList();
  }

  private static CleaningException failure(
      CleaningException.Category category, ThrowingCallable call) {
    CleaningException failure = catchThrowableOfType(CleaningException.class, call);
    assertThat(failure).isNotNull();
    assertThat(failure.category()).isEqualTo(category);
    return failure;
  }

  @Test
  void aKeylessRecordIsKept() throws Exception {
    ByteBuffer withoutAnything =
        TestSegment.copy(
            new BatchBuilder(Compression.NONE, 0).begin(4).epoch(1).append(1, null, null).build());
    TestSegment input = TestSegment.of(1, batch(0, 1, "=1", "a=1", "=1", "a=2"), withoutAnything);
    CleanerSettings allExpired =
        new CleanerSettings(directory, 0, new CleaningRule(0, 100), 1 << 20, codec -> 1);
    try (Cleaner cleaner = new Cleaner(allExpired, bytes -> {})) {
      input.scan(cleaner);
      cleaner.reduce(progress -> {});
      assertThat(TestSegment.rewrite(cleaner, 0, List.of(input), 2).offsets())
          .containsExactly(0L, 2L, 3L, 4L);
    }
  }

  @Test
  void thePassStopsBeforeADamagedOrUndecodableBatch() throws Exception {
    TestSegment sound = TestSegment.of(1, batch(0, 1, "a=1", "b=1", "b=2"));
    ByteBuffer flipped = batch(4, 1, "c=1");
    flipped.put(flipped.limit() - 2, (byte) '2');
    ByteBuffer undecodable = batch(4, 1, "c=1");
    undecodable.putShort(BatchHeader.ATTRIBUTES, (short) Compression.GZIP.id());
    BatchHeader.setMaxTimestamp(undecodable, 0, 1);
    ByteBuffer cut = batch(4, 1, "c=1").limit(65);
    for (ByteBuffer bad :
        List.of(
            flipped,
            undecodable,
            cut,
            batch(5, 1, "c=1"),
            batch(4, 0, "c=1"),
            batch(4, 1, "c=1", "d=1"))) {
      try (Cleaner cleaner = cleaner()) {
        sound.scan(cleaner);
        cleaner.beginSegment(new SegmentId(2), 3, 5, 0);
        ByteBuffer batches = TestSegment.join(List.of(batch(3, 1, "a=2"), bad));
        CleaningException failure =
            failure(
                CleaningException.Category.DAMAGED, () -> cleaner.scan(batches, TestSegment.ALL));
        assertThat(failure.offset()).hasValue(4);
        assertThat(failure).hasMessageContaining("offset 4");
        cleaner.discardSegment();
        assertThat(cleaner.reduce(progress -> {})).hasSize(1);
        // a=2 lies in the discarded segment, so it supersedes nothing.
        assertThat(TestSegment.rewrite(cleaner, 0, List.of(sound), 3).offsets())
            .containsExactly(0L, 2L);
      }
    }
  }

  @Test
  void aSegmentMustReachItsEndAndItsDigest() throws Exception {
    TestSegment input = TestSegment.of(1, batch(0, 1, "a=1"), batch(1, 1, "b=1"));
    try (Cleaner cleaner = cleaner()) {
      input.begin(cleaner);
      cleaner.scan(input.batches().getFirst(), TestSegment.ALL);
      assertThat(failure(CleaningException.Category.DAMAGED, cleaner::endSegment).offset())
          .hasValue(1);
      // The CRC does not cover the epoch.
      cleaner.scan(batch(1, 9, "b=1"), TestSegment.ALL);
      assertThat(failure(CleaningException.Category.DAMAGED, cleaner::endSegment))
          .hasMessageContaining("digest");
    }
  }

  @Test
  void refusesASecondReadThatDiffersFromTheFirst() throws Exception {
    BatchBuilder builder = new BatchBuilder(Compression.NONE, 0);
    ByteBuffer first =
        TestSegment.build(
            builder.begin(0).epoch(1).producer(1, (short) 0, 0).transactional(), "a=1");
    ByteBuffer second =
        TestSegment.build(
            builder.begin(1).epoch(1).producer(2, (short) 0, 0).transactional(), "b=1");
    TestSegment input =
        new TestSegment(
            new SegmentId(1), List.of(first, second), List.of(new AbortedTransaction(1, 0, 5)));
    TestSegment otherAborts =
        new TestSegment(input.id(), input.batches(), List.of(new AbortedTransaction(2, 1, 5)));
    try (Cleaner cleaner = reduced(input)) {
      failure(
          CleaningException.Category.MISMATCH,
          () -> TestSegment.rewrite(cleaner, 0, List.of(otherAborts), 2));
      TestSegment otherBytes = TestSegment.of(1, first, batch(1, 1, "c=1"));
      failure(
          CleaningException.Category.DAMAGED,
          () -> TestSegment.rewrite(cleaner, 0, List.of(otherBytes), 2));
    }
  }

  @Test
  void theVerifierRejectsEveryChangeOfTheOutput() throws Exception {
    TestSegment input = TestSegment.of(1, batch(0, 1, "a=1"), batch(1, 1, "b=1"));
    ByteBuffer first = input.batches().getFirst();
    ByteBuffer flipped = batch(1, 1, "b=1");
    flipped.put(flipped.limit() - 2, (byte) '2');
    BatchBuilder builder = new BatchBuilder(Compression.NONE, 0).begin(1).epoch(1);
    ByteBuffer otherTime =
        builder.append(5, TestSegment.bytes("b"), TestSegment.bytes("1")).build();
    ByteBuffer otherCodec =
        TestSegment.build(new BatchBuilder(Compression.GZIP, 0).begin(1).epoch(1), "b=1");
    try (Cleaner cleaner = reduced(input)) {
      Rewriter rewriter = cleaner.rewrite(0, 0, new SegmentId(2), batches -> {});
      rewriter.append(input.whole(), TestSegment.ALL);
      rewriter.finish();
      assertThat(rejection(rewriter, first, flipped)).contains("CRC");
      assertThat(rejection(rewriter, batch(0, 1, "a=1", "b=1")))
          .contains("batches that were written");
      for (ByteBuffer other :
          List.of(
              batch(1, 1, "b=2"),
              batch(1, 2, "b=1"),
              otherTime,
              otherCodec,
              TestSegment.empty(1, 1, 1))) {
        assertThat(rejection(rewriter, first, other)).contains("should survive");
      }
    }
  }

  private static String rejection(Rewriter rewriter, ByteBuffer... stored) {
    Verifier verifier = rewriter.verifier();
    return failure(
            CleaningException.Category.MISMATCH,
            () -> {
              verifier.append(TestSegment.join(List.of(stored)));
              verifier.finish();
            })
        .toString();
  }

  @Test
  void copiesABatchThatLosesNothingAndFollowsNoGap() throws Exception {
    ByteBuffer idempotent =
        TestSegment.build(
            new BatchBuilder(Compression.GZIP, 0).begin(0).epoch(1).producer(4, (short) 0, 8),
            "a=1",
            "b=1");
    TestSegment output =
        clean(
            TestSegment.of(
                1,
                idempotent,
                batch(2, 1, "c=1", "d=1", "e=1"),
                batch(5, 1, "e=2", "c=2"),
                batch(7, 1, "f=1")));
    assertThat(shape(output)).containsExactly("0+2:2", "2+5:3", "7+1:1");
    assertThat(output.batches().getFirst()).isEqualTo(idempotent);
  }

  @Test
  void emptyBatchesCoverOnlyTheTailAndHugeGaps() throws Exception {
    long far = 1 + 3L * GIB + 5;
    TestSegment input =
        TestSegment.of(
            1,
            batch(0, 1, "a=1"),
            TestSegment.empty(1, 1, GIB),
            TestSegment.empty(1L + GIB, 1, Integer.MAX_VALUE),
            TestSegment.empty(3L * GIB, 1, 6),
            batch(far, 2, "b=1", "c=1"),
            TestSegment.empty(far + 2, 3, GIB + 1));
    TestSegment output = clean(input);
    assertThat(output.entries()).isEqualTo(input.entries());
    assertThat(shape(output))
        .containsExactly(
            "0+1:1",
            "1+" + GIB + ":0",
            (1L + GIB) + "+" + GIB + ":0",
            (1 + 2L * GIB) + "+" + GIB + ":0",
            (far - 5) + "+7:2",
            (far + 2) + "+" + GIB + ":0",
            (far + 2 + GIB) + "+1:0");
    assertThat(BatchHeader.epoch(output.batches().getLast(), 0)).isEqualTo(3);
  }

  @Test
  void recordsFarApartDoNotShareABatch() throws Exception {
    BatchBuilder builder = new BatchBuilder(Compression.NONE, 0).begin(2L + GIB).epoch(1);
    ByteBuffer late = builder.append(1_000, TestSegment.bytes("b"), null).build();
    TestSegment output =
        clean(TestSegment.of(1, batch(0, 1, "a=1", "a=2"), TestSegment.empty(2, 1, GIB), late));
    assertThat(shape(output)).containsExactly("0+2:1", "2+" + GIB + ":0", (2L + GIB) + "+1:1");

    late = builder.begin(3).epoch(1).append(1L << 32, TestSegment.bytes("b"), null).build();
    output = clean(TestSegment.of(1, batch(0, 1, "a=1", "a=2"), TestSegment.empty(2, 1, 1), late));
    assertThat(shape(output)).containsExactly("0+2:1", "2+2:1");
  }

  @Test
  void aBatchAtTheLimitDoesNotGrowPastIt() throws Exception {
    ByteBuffer one = batch(100_000, 1, "a=" + "x".repeat(500));
    batchBytesMax = one.remaining();
    assertThat(shape(clean(TestSegment.of(1, TestSegment.empty(0, 1, 100_000), one))))
        .containsExactly("0+100000:0", "100000+1:1");

    ByteBuffer two = batch(100_000, 1, "a=" + "x".repeat(500), "b=1");
    assertThat(shape(clean(TestSegment.of(1, TestSegment.empty(0, 1, 100_000), two))))
        .containsExactly("0+100001:1", "100001+1:1");
  }

  @Test
  void mergesSparseBatchesUpTo16KiB() throws Exception {
    ByteBuffer[] batches = new ByteBuffer[100];
    Arrays.setAll(batches, i -> batch(2L * i, 1, i + "=old", i + "=" + "x".repeat(1_000)));
    TestSegment input = TestSegment.of(1, batches);
    assertThat(clean(input).batches()).hasSize(7).allMatch(batch -> batch.remaining() < 17 << 10);
  }

  @Test
  void estimatesTheSurvivingBytesGenerously() throws Exception {
    TestSegment input =
        TestSegment.of(
            1,
            batch(0, 1, "a=" + "x".repeat(50_000), "b=" + "x".repeat(900)),
            batch(2, 1, "a=1", "c"));
    try (Cleaner cleaner = cleaner()) {
      input.scan(cleaner);
      long estimate = cleaner.reduce(progress -> {}).getFirst().survivingBytes();
      long actual = TestSegment.rewrite(cleaner, 0, List.of(input), 2).whole().remaining();
      assertThat(estimate).isBetween(actual, actual + 200);
    }
  }

  @Test
  void compressesAtTheTopicsLevel() throws Exception {
    BatchBuilder builder = new BatchBuilder(Compression.GZIP, 0).begin(0).epoch(1);
    TestSegment input =
        TestSegment.of(1, TestSegment.build(builder, "a=1", "a=" + "xyz".repeat(10_000)));
    int fast = clean(input).whole().remaining();
    level = 9;
    assertThat(clean(input).whole().remaining()).isLessThan(fast);
  }

  @Test
  void keepsAHeaderKeyThatIsNotUtf8() throws Exception {
    BatchBuilder builder = new BatchBuilder(Compression.NONE, 0).begin(0).epoch(1);
    builder.append(1, TestSegment.bytes("a"), null);
    ByteBuffer batch =
        builder
            .append(1, TestSegment.bytes("a"), null, List.of(new RecordHeader("h", null)))
            .build();
    batch.put(batch.limit() - 2, (byte) 0xFF);
    BatchHeader.setMaxTimestamp(batch, 0, 1);
    ByteBuffer output = clean(TestSegment.of(1, batch)).whole();
    assertThat(output.slice(output.limit() - 6, 6)).isEqualTo(batch.slice(batch.limit() - 6, 6));
  }

  @Test
  void refusesToMergeAcrossAGap() throws Exception {
    try (Cleaner cleaner =
        reduced(TestSegment.of(1, batch(0, 1, "a=1")), TestSegment.of(2, batch(5, 1, "a=2")))) {
      assertThatThrownBy(() -> cleaner.rewrite(0, 1, new SegmentId(3), batches -> {}))
          .hasMessageContaining("gap at offset 1");
    }
  }
}
