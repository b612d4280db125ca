package io.floe.consensus.recovery;

import static io.floe.consensus.recovery.RecoveryPlannerTest.CLUSTER;
import static io.floe.consensus.recovery.RecoveryPlannerTest.PARTITION;
import static io.floe.consensus.recovery.RecoveryPlannerTest.after;
import static io.floe.consensus.recovery.RecoveryPlannerTest.partition;
import static io.floe.consensus.recovery.RecoveryPlannerTest.store;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.floe.consensus.metadata.core.MetadataCommand;
import io.floe.consensus.raft.core.Membership;
import io.floe.consensus.recovery.HeldReplica.End;
import io.floe.consensus.replication.message.OffsetRange;
import io.floe.model.SegmentId;
import io.floe.model.metadata.CompactionState;
import io.floe.model.metadata.FeatureLevel;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.RecordAges;
import io.floe.model.metadata.RecoveryReport.Cause;
import io.floe.model.metadata.RecoveryReport.Quarantined;
import io.floe.model.metadata.RecoveryReport.Range;
import io.floe.model.metadata.RecoveryReport.Risk;
import io.floe.model.metadata.SegmentRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import org.junit.jupiter.api.Test;

/// The recovery of a partition whose stores hold the inputs and outputs of rewrites.
class CompactedRecoveryTest {
  private static final RecordAges LISTED_AGES = new RecordAges(1, 2);
  private static final RecordAges HELD_AGES = new RecordAges(9, 9);

  private MetadataState state = compacted();

  /// Segments 1 to 4 have ten offsets each, and segment 5 is open.
  private static MetadataState compacted() {
    var policy = List.of(new MetadataCommand.ConfigChange("cleanup.policy", "compact"));
    MetadataState state =
        after(
            RecoveryPlannerTest.cluster(FeatureLevel.COMPACTION),
            new MetadataCommand.AlterTopicConfigs(PARTITION.topic(), -1, policy));
    for (long end = 10; end <= 40; end += 10) {
      state = roll(state, end);
    }
    return state;
  }

  private static MetadataState roll(MetadataState state, long end) {
    SegmentRecord last = Objects.requireNonNull(state.partition(PARTITION)).last();
    var item =
        new MetadataCommand.SealAndOpenItem(
            PARTITION,
            last.id(),
            0,
            end,
            end,
            false,
            last.replicas(),
            true,
            last.writer(),
            last.replicas(),
            2);
    return after(state, new MetadataCommand.SealAndOpen(List.of(item)));
  }

  private PartitionRecord listed() {
    return Objects.requireNonNull(state.partition(PARTITION));
  }

  private long topicVersion() {
    return Objects.requireNonNull(state.topic(PARTITION.topic())).version();
  }

  private SegmentId begin(long first, long last) {
    SegmentId output = new SegmentId(state.nextSegmentId());
    SegmentRecord open = listed().last();
    state =
        after(
            state,
            new MetadataCommand.BeginRewrite(
                PARTITION,
                topicVersion(),
                listed().compaction().generation(),
                new SegmentId(first),
                new SegmentId(last),
                open.writer(),
                open.replicas(),
                null));
    return output;
  }

  private void commit(SegmentId output) {
    state =
        after(
            state,
            new MetadataCommand.CommitRewrite(
                PARTITION,
                topicVersion(),
                output,
                0,
                listed().last().replicas(),
                LISTED_AGES,
                new MetadataCommand.CleanStep(5, 0, null)));
  }

  private static HeldReplica original(int id) {
    return original(id, (id - 1) * 10L, id * 10L);
  }

  private static HeldReplica original(long id, long base, long end) {
    return new HeldReplica(
        new SegmentId(id), PARTITION, 1, base, new End(end, end), true, List.of(), List.of());
  }

  private static HeldReplica output(long id, long base, long end, OffsetRange... damaged) {
    return new HeldReplica(
        new SegmentId(id),
        PARTITION,
        1,
        base,
        new End(end, 0),
        true,
        List.of(damaged),
        List.of(),
        HELD_AGES);
  }

  private RecoveryPlan plan(HeldReplica... replicas) throws RecoveryRefused {
    var survivor = new Inventory(store(1), CLUSTER, null, true, List.of(replicas), List.of());
    var backup = new MetadataCopy(10, 1, Membership.NONE, state);
    RecoveryPlan plan =
        RecoveryPlanner.plan(new RecoveryInput(List.of(survivor), backup, "lost", 1));
    assertThat(RecoveryCodec.decodePlan(RecoveryCodec.encode(plan)).report())
        .isEqualTo(plan.report());
    return plan;
  }

  private static List<Long> kept(RecoveryPlan plan) {
    return partition(plan).chain().stream()
        .filter(SegmentRecord::isSealed)
        .map(each -> each.id().value())
        .toList();
  }

  private static List<Range> ranges(RecoveryPlan plan, Risk risk) {
    return RecoveryPlannerTest.ranges(plan).stream().filter(range -> range.risk() == risk).toList();
  }

  @Test
  void keepsAListedChainWithoutDoubtAndQuarantinesReplacedInputs() throws Exception {
    commit(begin(2, 3));
    RecoveryPlan plan = plan(original(1), original(2), original(3), original(4), output(6, 10, 30));

    assertThat(kept(plan)).containsExactly(1L, 6L, 4L);
    assertThat(partition(plan).chain().get(1).rewritten()).isEqualTo(LISTED_AGES);
    assertThat(RecoveryPlannerTest.ranges(plan))
        .extracting(Range::risk)
        .containsExactly(Risk.UNKNOWN);
    assertThat(plan.report().quarantined())
        .extracting(each -> each.segment().value(), Quarantined::cause)
        .containsExactly(tuple(2L, Cause.REPLACED), tuple(3L, Cause.REPLACED));
    assertThat(partition(plan).compaction())
        .isEqualTo(new CompactionState(2, 0, CompactionState.NO_TOMBSTONE, List.of(), null, null));
  }

  @Test
  void prefersTheNewestOfRewritesThatTheMetadataDoesNotKnow() throws Exception {
    RecoveryPlan plan =
        plan(original(1), original(4), output(6, 0, 20), output(7, 20, 40), output(90, 0, 40));

    assertThat(kept(plan)).containsExactly(90L);
    assertThat(partition(plan).chain().getFirst().rewritten()).isEqualTo(HELD_AGES);
    assertThat(partition(plan).last().id().value())
        .isGreaterThan(90 + Margins.STANDARD.segmentIds());
  }

  @Test
  void takesAPendingOutputButNotACancelledOne() throws Exception {
    SegmentId cancelled = begin(3, 4);
    state = after(state, new MetadataCommand.CancelRewrite(PARTITION, cancelled));
    begin(1, 2);
    RecoveryPlan plan =
        plan(
            original(1),
            original(2),
            original(3),
            original(4),
            output(6, 20, 40),
            output(7, 0, 20));

    assertThat(kept(plan)).containsExactly(7L, 3L, 4L);
    assertThat(partition(plan).compaction().pending()).isNull();
  }

  @Test
  void keepsOlderSegmentsWhereTheNewestWouldLoseRecords() throws Exception {
    assertThat(kept(plan(original(1), output(6, 10, 40), output(7, 0, 20))))
        .containsExactly(1L, 6L);
    assertThat(kept(plan(original(1), original(2), output(6, 0, 20, new OffsetRange(3, 4)))))
        .containsExactly(1L, 2L);
    assertThat(kept(plan(original(1), output(6, 0, 20, new OffsetRange(3, 4)))))
        .containsExactly(6L);
  }

  @Test
  void reportsWhereADeletedKeyCanReturn() throws Exception {
    commit(begin(1, 2));
    commit(begin(3, 3));
    RecoveryPlan replacedInputs = plan(original(1), original(2), original(4), output(7, 20, 30));
    assertThat(ranges(replacedInputs, Risk.STALE)).containsExactly(new Range(Risk.STALE, 0, 20));
    assertThat(replacedInputs.report().warnings()).anyMatch(each -> each.contains("deleted key"));

    RecoveryPlan laterPass = plan(output(7, 20, 30), output(8, 30, 40), output(9, 0, 20));
    assertThat(ranges(laterPass, Risk.STALE)).containsExactly(new Range(Risk.STALE, 20, 30));
  }

  @Test
  void cutsAnUnsealedTailWhereAnOutputBegins() throws Exception {
    var cutOff =
        new HeldReplica(
            new SegmentId(5),
            PARTITION,
            1,
            40,
            new End(55, 55),
            false,
            List.of(),
            List.of(new End(50, 50)));
    RecoveryPlan plan = plan(cutOff, output(9, 50, 70));

    assertThat(kept(plan)).containsExactly(5L, 9L);
    assertThat(ranges(plan, Risk.UNKNOWN).getFirst().from()).isEqualTo(70);
  }

  @Test
  void anOutputProvesTheFeatureLevel() throws Exception {
    state = RecoveryPlannerTest.cluster(FeatureLevel.INITIAL);
    RecoveryPlan plan = plan(output(9, 0, 70));

    assertThat(plan.metadata().state().featureLevel()).isEqualTo(FeatureLevel.COMPACTION);
    assertThat(plan.report().warnings())
        .anyMatch(each -> each.contains("feature level 5"))
        .anyMatch(each -> each.startsWith("Topic orders has compacted segments"));
  }

  /// The planner checks the metadata's invariants, which exclude overlaps.
  @Test
  void anySurvivorsOfAnyHistoryGiveAChainAndAFullReport() throws Exception {
    for (long seed = 0; seed < 100; seed++) {
      Random random = new Random(seed);
      state = compacted();
      List<HeldReplica> made =
          new ArrayList<>(List.of(original(1), original(2), original(3), original(4)));
      List<MetadataState> history = new ArrayList<>(List.of(state));
      for (int step = 0; step < 8; step++) {
        made.add(makeSegment(random, history));
        history.add(state);
      }
      long end = listed().last().baseOffset();
      state = history.get(random.nextInt(history.size()));
      boolean isAllHeld = seed % 4 == 0;
      made.removeIf(_ -> !isAllHeld && random.nextBoolean());
      RecoveryPlan plan = plan(made.toArray(HeldReplica[]::new));

      List<Long> accounted = new ArrayList<>(kept(plan));
      plan.report().quarantined().forEach(each -> accounted.add(each.segment().value()));
      assertThat(accounted)
          .as("seed %s", seed)
          .containsExactlyInAnyOrderElementsOf(
              made.stream().map(each -> each.id().value()).toList());
      if (isAllHeld) {
        assertThat(plan.report().partitions().getFirst().keptRecords())
            .as("seed %s", seed)
            .isEqualTo(end);
      }
    }
  }

  private HeldReplica makeSegment(Random random, List<MetadataState> history) {
    List<SegmentRecord> chain = listed().chain();
    if (random.nextInt(3) == 0) {
      long base = chain.getLast().baseOffset();
      state = roll(state, base + 10);
      return original(chain.getLast().id().value(), base, base + 10);
    }
    int first = random.nextInt(chain.size() - 1);
    int last = Math.min(first + random.nextInt(3), chain.size() - 2);
    SegmentId id = begin(chain.get(first).id().value(), chain.get(last).id().value());
    history.add(state);
    if (random.nextInt(3) == 0) {
      state = after(state, new MetadataCommand.CancelRewrite(PARTITION, id));
    } else {
      commit(id);
    }
    return output(id.value(), chain.get(first).baseOffset(), chain.get(last + 1).baseOffset());
  }
}
