package io.floe.consensus.retention;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.consensus.retention.RetentionPlan.Why;
import io.floe.model.NodeId;
import io.floe.model.ProcessIncarnation;
import io.floe.model.SegmentId;
import io.floe.model.StoreIncarnation;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.RecordAges;
import io.floe.model.metadata.ReplicaId;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.SegmentState;
import io.floe.model.metadata.WriterId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.pcollections.TreePVector;

/// Tables of what goes. Segments have ten offsets; time is small.
class RetentionPlanTest {
  private static final RetentionPolicy FOR_EVER = new RetentionPolicy(true, -1, -1);
  private static final ReplicaId REPLICA = new ReplicaId(new NodeId(1), new StoreIncarnation(1));
  private static final WriterId WRITER = new WriterId(new NodeId(1), new ProcessIncarnation(1));

  private final Map<Long, SegmentStatus> facts = new TreeMap<>();
  private long logStart;

  /// What the records of any segment say when they are read, and how often they were.
  private OptionalLong newestRecord = OptionalLong.empty();

  private int segmentsRead;

  private static RetentionPolicy byTime(long millis) {
    return new RetentionPolicy(true, millis, -1);
  }

  private static RetentionPolicy bySize(long bytes) {
    return new RetentionPolicy(true, -1, bytes);
  }

  /// A chain of sealed segments with these facts (null for unknown), and an open one.
  private PartitionRecord chain(@Nullable SegmentStatus... sealed) {
    List<SegmentRecord> chain = new ArrayList<>();
    for (int i = 0; i <= sealed.length; i++) {
      SegmentStatus known = i < sealed.length ? sealed[i] : null;
      if (known != null) {
        facts.put((long) i + 1, known);
      }
      chain.add(
          new SegmentRecord(
              new SegmentId(i + 1),
              1,
              i * 10L,
              WRITER,
              List.of(REPLICA),
              1,
              i < sealed.length
                  ? new SegmentState.Sealed(i * 10L + 10, 0, List.of(REPLICA), false)
                  : new SegmentState.Open()));
    }
    return new PartitionRecord(0, logStart, TreePVector.from(chain));
  }

  private static SegmentStatus segment(long sizeBytes, long maxTimestamp) {
    return new SegmentStatus(sizeBytes, maxTimestamp, maxTimestamp);
  }

  private record Open(long highWatermark, long sizeBytes, long maxTimestamp, long writtenMillis)
      implements RetentionPlan.OpenSegment {}

  private static Open open(long highWatermark, long sizeBytes, long maxTimestamp) {
    return new Open(highWatermark, sizeBytes, maxTimestamp, maxTimestamp);
  }

  private RetentionPlan plan(PartitionRecord chain, RetentionPolicy policy, long now, Open open) {
    return RetentionPlan.of(
        chain,
        policy,
        now,
        open,
        new RetentionPlan.SealedSegments() {
          @Override
          public @Nullable SegmentStatus status(SegmentRecord segment) {
            return facts.get(segment.id().value());
          }

          @Override
          public OptionalLong newestRecord(SegmentRecord segment) {
            segmentsRead++;
            return newestRecord;
          }
        });
  }

  private static void assertNothing(RetentionPlan plan, long logStart) {
    assertThat(plan).isEqualTo(new RetentionPlan(logStart, false, false, false, Why.NOTHING));
  }

  @Test
  void keepsEverythingByDefaultOfForEver() {
    assertNothing(
        plan(chain(segment(100, 1), segment(100, 2)), FOR_EVER, 1_000_000, open(25, 9, 3)), 0);
  }

  @Test
  void letsGoWhatIsOlderThanRetentionMs() {
    PartitionRecord chain = chain(segment(1, 100), segment(1, 200), segment(1, 300));
    assertNothing(plan(chain, byTime(50), 150, open(35, 1, 400)), 0);
    assertThat(plan(chain, byTime(50), 151, open(35, 1, 400)))
        .as("one millisecond older than what is kept")
        .isEqualTo(new RetentionPlan(10, true, false, false, Why.AGE));
    assertThat(plan(chain, byTime(50), 300, open(35, 1, 400)).logStartOffset()).isEqualTo(20);
  }

  @Test
  void stopsAtTheFirstThatIsYoung() {
    PartitionRecord chain = chain(segment(1, 500), segment(1, 1));
    assertNothing(plan(chain, byTime(50), 510, open(20, 0, 0)), 0);
  }

  /// Whether one sealed segment expires under a retention period of 50 ms.
  private boolean expires(long maxTimestamp, long writtenMillis, long now) {
    PartitionRecord chain = chain(new SegmentStatus(1, maxTimestamp, writtenMillis));
    return plan(chain, byTime(50), now, open(10, 0, -1)).isTrim();
  }

  @Test
  void usesTheWriteTimeWithoutAPlausibleTimestamp() {
    for (long timestamp : new long[] {-1, Long.MIN_VALUE, 1_000_000, Long.MAX_VALUE}) {
      assertThat(expires(timestamp, 100, 150)).as("%s", timestamp).isFalse();
      assertThat(expires(timestamp, 100, 151)).as("%s", timestamp).isTrue();
      Open open = new Open(5, 9, timestamp, 100);
      assertThat(plan(chain(), byTime(50), 150, open).isRoll()).as("%s", timestamp).isFalse();
      assertThat(plan(chain(), byTime(50), 151, open).isRoll()).as("%s", timestamp).isTrue();
    }
    assertThat(segmentsRead).isZero();
  }

  @Test
  void keepsFreshRecordsThatWereWrittenWhileTheClockWasBehind() {
    assertThat(expires(990, 0, 1_000)).isFalse();
    assertThat(expires(1_000 + RetentionPlan.CLOCK_SKEW_MILLIS, 0, 1_000)).isFalse();
    assertThat(expires(1_001 + RetentionPlan.CLOCK_SKEW_MILLIS, 0, 1_000)).isTrue();
  }

  @Test
  void expiresARecentSegmentOnlyWhenItsRecordsConfirmItsHeaders() {
    assertThat(expires(100, 990, 1_000)).as("a record without a timestamp").isFalse();
    newestRecord = OptionalLong.of(980);
    assertThat(expires(100, 990, 1_000)).as("a newer record").isFalse();
    newestRecord = OptionalLong.of(100);
    assertThat(expires(100, 990, 1_000)).isTrue();
  }

  @Test
  void readsNoRecordsWhenTheHeadersAndTheWriteTimeAgree() {
    assertThat(expires(100, 110, 1_000)).isTrue();
    assertThat(expires(980, 990, 1_000)).isFalse();
    assertThat(segmentsRead).isZero();
  }

  @Test
  void expiresNothingByAgeAtATimeBeforeAllRecords() {
    for (long timestamp : new long[] {-1, 0, 100, Long.MAX_VALUE}) {
      assertThat(expires(timestamp, 100, Long.MIN_VALUE)).isFalse();
    }
  }

  @Test
  void keepsAtLeastRetentionBytes() {
    PartitionRecord chain = chain(segment(100, 1), segment(100, 1), segment(100, 1));
    assertNothing(plan(chain, bySize(301), 9, open(35, 50, 1)), 0);
    assertNothing(plan(chain, bySize(251), 9, open(35, 50, 1)), 0);
    assertThat(plan(chain, bySize(250), 9, open(35, 50, 1)))
        .as("what is left is as much")
        .isEqualTo(new RetentionPlan(10, true, false, false, Why.SIZE));
    assertThat(plan(chain, bySize(1), 9, open(35, 50, 1)).logStartOffset()).isEqualTo(30);
    assertThat(plan(chain, bySize(1), 9, open(30, 0, 1)).logStartOffset())
        .as("the last sealed one holds it")
        .isEqualTo(20);
  }

  @Test
  void keepsWhatNobodyCanTellTheAgeOf() {
    PartitionRecord chain = chain(null, segment(100, 1));
    assertNothing(plan(chain, byTime(5), 1_000, open(25, 1, 1)), 0);
    assertNothing(plan(chain, bySize(110), 1_000, open(25, 1, 1)), 0);
    assertThat(plan(chain, bySize(100), 1_000, open(25, 1, 1)).logStartOffset())
        .as("what is known to be behind it is enough")
        .isEqualTo(10);
  }

  @Test
  void unknownSizesBehindCountAsNone() {
    PartitionRecord chain = chain(segment(100, 1), null);
    assertNothing(plan(chain, bySize(50), 9, open(25, 10, 1)), 0);
  }

  @Test
  void compactedTopicsLoseNothingByTimeOrSize() {
    PartitionRecord chain = chain(segment(100, 1));
    assertNothing(plan(chain, new RetentionPolicy(false, 1, 1), 1_000, open(15, 9, 1)), 0);
  }

  @Test
  void letsGoWhatSomebodyTrimmedWhateverThePolicy() {
    logStart = 20;
    PartitionRecord chain = chain(segment(1, 9), segment(1, 9), segment(1, 9));
    assertThat(plan(chain, new RetentionPolicy(false, -1, -1), 9, open(35, 1, 9)))
        .isEqualTo(new RetentionPlan(20, true, false, false, Why.BELOW_LOG_START));
  }

  @Test
  void neverMovesALogStartBack() {
    logStart = 25;
    PartitionRecord chain = chain(segment(1, 9), segment(1, 9), segment(1, 9));
    assertThat(plan(chain, byTime(5), 10, open(35, 1, 9)).logStartOffset()).isEqualTo(25);
  }

  @Test
  void asksForTheProducersWhenOnlyAnEmptySegmentIsLeft() {
    PartitionRecord chain = chain(segment(1, 1), segment(1, 2));
    assertThat(plan(chain, byTime(5), 100, open(20, 0, 0)))
        .isEqualTo(new RetentionPlan(20, true, true, false, Why.AGE));
    assertThat(plan(chain, byTime(5), 100, open(21, 1, 99)))
        .as("its followers have them with its first record")
        .isEqualTo(new RetentionPlan(20, true, false, false, Why.AGE));
  }

  @Test
  void rollsWhatIsWrittenOnceItIsTooOld() {
    PartitionRecord chain = chain();
    assertThat(plan(chain, byTime(50), 151, open(5, 9, 100)))
        .isEqualTo(new RetentionPlan(0, false, false, true, Why.AGE));
    assertNothing(plan(chain, byTime(50), 150, open(5, 9, 100)), 0);
    assertNothing(plan(chain, byTime(50), 1_000, open(0, 0, 100)), 0);
  }

  @Test
  void rollsOnlyWhenEverythingBeforeWent() {
    PartitionRecord chain = chain(segment(1, 140));
    assertNothing(plan(chain, byTime(50), 151, open(15, 9, 100)), 0);
  }

  @Test
  void rollsWhatSomebodyDeletedToTheEnd() {
    logStart = 5;
    assertThat(plan(chain(), FOR_EVER, 9, open(5, 9, 1)))
        .isEqualTo(new RetentionPlan(5, false, false, true, Why.BELOW_LOG_START));
    assertNothing(plan(chain(), FOR_EVER, 9, open(6, 9, 1)), 5);
  }

  /// Its file is new, and its records may be none or only the oldest of its inputs.
  @Test
  void aRewrittenSegmentIsAsOldAsItsNewestInput() {
    for (long maxTimestamp : List.of(-1L, 1L)) {
      PartitionRecord plain = chain(new SegmentStatus(1, maxTimestamp, 140));
      SegmentRecord first = plain.chain().getFirst();
      PartitionRecord rewritten =
          plain.withChain(
              plain
                  .chain()
                  .with(
                      0,
                      new SegmentRecord(
                          first.id(),
                          1,
                          0,
                          WRITER,
                          first.replicas(),
                          1,
                          first.state(),
                          new RecordAges(10, 100))));
      assertNothing(plan(rewritten, byTime(50), 150, open(10, 0, -1)), 0);
      assertThat(plan(rewritten, byTime(50), 151, open(10, 0, -1)).logStartOffset()).isEqualTo(10);
    }
    assertThat(segmentsRead).isZero();
  }

  @Test
  void keepsWhatATableLacks() {
    PartitionRecord chain = chain(segment(1, 1), segment(1, 1), segment(1, 1));
    assertNothing(plan(chain, new RetentionPolicy(true, 1, 0, 0), 100, open(35, 1, 1)), 0);
    assertThat(
            plan(chain, new RetentionPolicy(true, 1, -1, 19), 100, open(35, 1, 1)).logStartOffset())
        .isEqualTo(10);
    assertThat(
            plan(chain, new RetentionPolicy(true, -1, 0, 20), 100, open(35, 1, 1)).logStartOffset())
        .isEqualTo(20);
  }

  @Test
  void freesDeletedRecordsThatATableLacks() {
    logStart = 15;
    assertThat(
            plan(
                chain(segment(1, 1), segment(1, 1)),
                new RetentionPolicy(true, 1, 0, 0),
                100,
                open(25, 1, 1)))
        .isEqualTo(new RetentionPlan(15, true, false, false, Why.BELOW_LOG_START));
  }
}
