package io.floe.consensus.compaction;

import static io.floe.model.metadata.CompactionState.NO_TOMBSTONE;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.consensus.retention.SegmentStatus;
import io.floe.model.NodeId;
import io.floe.model.ProcessIncarnation;
import io.floe.model.SegmentId;
import io.floe.model.StoreIncarnation;
import io.floe.model.metadata.RecordAges;
import io.floe.model.metadata.ReplicaId;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.SegmentState;
import io.floe.model.metadata.WriterId;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class CompactionPlanTest {
  private static final CompactionPolicy COMPACT = policy(false);
  private static final WriterId WRITER = new WriterId(new NodeId(1), new ProcessIncarnation(1));
  private static final List<ReplicaId> STORES =
      List.of(new ReplicaId(new NodeId(1), new StoreIncarnation(1)));

  private final List<ScannedSegment> segments = new ArrayList<>();
  private long offset;
  private long timeMillis = 1_000;

  private static CompactionPolicy policy(boolean isDeleting) {
    return new CompactionPolicy(0, Long.MAX_VALUE, 0.5, 0, 100, 50, isDeleting);
  }

  private void add(long offsets, long sizeBytes, long survivingBytes) {
    SegmentRecord record =
        new SegmentRecord(
            new SegmentId(segments.size() + 1L),
            1,
            offset,
            WRITER,
            STORES,
            1,
            new SegmentState.Sealed(offset + offsets, 0, STORES, false));
    offset += offsets;
    PassInput input =
        PassInput.of(record, new SegmentStatus(sizeBytes, timeMillis, timeMillis), timeMillis);
    segments.add(
        new ScannedSegment(
            input, survivingBytes < sizeBytes, survivingBytes, NO_TOMBSTONE, timeMillis));
  }

  private List<String> plan(CompactionPolicy policy) {
    return CompactionPlan.of(segments, policy).stream()
        .map(
            step ->
                (step.isRewrite() ? "rewrite " : "keep ")
                    + step.first().id()
                    + "-"
                    + step.last().id())
        .toList();
  }

  @Test
  void segmentsAreGroupedByWhatSurvives() {
    add(10, 100, 40);
    add(10, 100, 0);
    add(10, 100, 60);
    add(10, 100, 1);

    assertThat(plan(COMPACT)).containsExactly("rewrite 1-3", "rewrite 4-4");
  }

  @Test
  void neighboursThatLoseNothingShareOneStep() {
    add(10, 100, 100);
    add(10, 130, 130);
    add(10, 100, 90);
    add(10, 100, 100);

    assertThat(plan(COMPACT)).containsExactly("keep 1-2", "rewrite 3-3", "keep 4-4");
  }

  @Test
  void smallSegmentsMergeEvenIfTheyLoseNothing() {
    add(10, 10, 10);
    add(10, 10, 10);
    add(10, 130, 130);

    assertThat(plan(COMPACT)).containsExactly("rewrite 1-2", "keep 3-3");
  }

  @Test
  void noGroupCrossesAGap() {
    add(10, 10, 5);
    offset += 1_000;
    add(10, 10, 5);

    assertThat(plan(COMPACT)).containsExactly("rewrite 1-1", "rewrite 2-2");
  }

  @Test
  void withDeletionAGroupSpansAtMostTheSegmentAge() {
    for (int i = 0; i < 4; i++) {
      add(10, 10, 10);
      timeMillis += 25;
    }

    assertThat(plan(COMPACT)).containsExactly("rewrite 1-4");
    assertThat(plan(policy(true))).containsExactly("rewrite 1-3", "keep 4-4");
    assertThat(CompactionPlan.of(segments, policy(true)).getFirst().ages())
        .isEqualTo(new RecordAges(1_000, 1_050));
  }

  @Test
  void recordsThatAreNewerThanTheirHeadersDateTheOutput() {
    add(10, 10, 5);
    SegmentRecord record = segments.getFirst().input().segment();
    PassInput input = PassInput.of(record, new SegmentStatus(10, 100, 900), 1_000);

    assertThat(input.confirmed(100).ages().newestMillis()).isEqualTo(100);
    assertThat(input.confirmed(500).ages().newestMillis()).isEqualTo(500);
    assertThat(input.confirmed(-1).ages().newestMillis()).isEqualTo(900);
  }

  @Test
  void theNumberOfOutputsIsBoundedByTheSurvivingBytes() {
    Random random = new Random(28);
    for (int i = 0; i < 2_000; i++) {
      add(10, 100, random.nextInt(4) == 0 ? random.nextInt(100) : 0);
    }
    long survivingBytes = segments.stream().mapToLong(ScannedSegment::survivingBytes).sum();

    List<CompactionPlan.Step> steps = CompactionPlan.of(segments, COMPACT);

    assertThat(steps.stream().flatMap(step -> step.segments().stream()).toList())
        .isEqualTo(segments);
    assertThat(steps).allMatch(step -> step.survivingBytes() <= 100);
    assertThat((long) steps.size()).isLessThanOrEqualTo(2 * survivingBytes / 100 + 1);
  }
}
