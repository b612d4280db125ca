package io.floe.consensus.metadata.core;

import io.floe.consensus.BrokenInvariant;
import io.floe.model.metadata.CompactionState;
import io.floe.model.metadata.CompactionState.Mark;
import io.floe.model.metadata.FeatureLevel;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.PendingRewrite;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.SegmentState;
import io.floe.model.metadata.TopicRecord;
import java.util.ArrayList;
import java.util.List;

/// The part of [MetadataInvariants] that concerns compaction.
///
/// I9 says that an offset yields its original record or none. The metadata's share of it is that a
/// sealed range changes segments only by a rewrite of a new generation, which keeps the range's
/// ends and lies below the clean offset.
final class CompactionInvariants {
  private static final String READ_STABLE = "I9 ReadStable";
  private static final String REWRITE_REPLICATED = "I28 RewriteReplicated";
  private static final String PENDING = "a pending rewrite has its inputs";
  private static final String TOMBSTONES_AGE = "every clean tombstone has a mark";

  private CompactionInvariants() {}

  static void checkState(MetadataState state, TopicRecord topic, PartitionRecord partition) {
    CompactionState compaction = partition.compaction();
    check(
        compaction.equals(CompactionState.NONE)
            || state.featureLevel().isAtLeast(FeatureLevel.COMPACTION),
        READ_STABLE,
        compaction);
    check(compaction.cleanOffset() <= partition.last().baseOffset(), READ_STABLE, compaction);
    for (SegmentRecord segment : partition.chain()) {
      check(
          !segment.isRewritten() || (compaction.generation() > 0 && segment.isSealed()),
          READ_STABLE,
          segment);
    }
    checkMarks(compaction);
    PendingRewrite pending = compaction.pending();
    if (pending != null) {
      List<SegmentRecord> inputs =
          RewriteDecision.inputs(partition, pending.first(), pending.last());
      check(
          topic.isCompacted()
              && !inputs.isEmpty()
              && RewriteDecision.inputsProblem(inputs) == null
              && pending.targets().stream().allMatch(target -> state.node(target.node()) != null),
          PENDING,
          pending);
    }
  }

  private static void checkMarks(CompactionState compaction) {
    List<Mark> marks = compaction.marks();
    check(
        marks.isEmpty()
            ? compaction.firstTombstone() == CompactionState.NO_TOMBSTONE
            : marks.size() <= CompactionState.MARKS_MAX
                && marks.getFirst().offset() > compaction.firstTombstone()
                && marks.getLast().offset() == compaction.cleanOffset(),
        TOMBSTONES_AGE,
        compaction);
    for (int i = 1; i < marks.size(); i++) {
      check(
          marks.get(i - 1).offset() < marks.get(i).offset()
              && marks.get(i - 1).timeMillis() <= marks.get(i).timeMillis(),
          TOMBSTONES_AGE,
          compaction);
    }
  }

  /// Checks the rewrites between two states of a partition.
  ///
  /// @param isOneEvent whether nothing else can have happened to an output since its commit
  /// @return the outputs that are new in `later`
  static List<SegmentRecord> checkStep(
      MetadataState before, PartitionRecord earlier, PartitionRecord later, boolean isOneEvent) {
    CompactionState was = earlier.compaction();
    CompactionState is = later.compaction();
    check(
        is.generation() >= was.generation() && is.cleanOffset() >= was.cleanOffset(),
        READ_STABLE,
        is);
    PendingRewrite pending = was.pending();
    List<SegmentRecord> outputs = new ArrayList<>();
    for (SegmentRecord segment : later.chain()) {
      boolean wasPending = pending != null && pending.output().equals(segment.id());
      if (segment.isRewritten() && (wasPending || segment.id().value() >= before.nextSegmentId())) {
        outputs.add(segment);
        check(TrimDecision.isBelow(segment, is.cleanOffset()), READ_STABLE, segment);
        check(
            !isOneEvent || (wasPending && segment.holders().size() >= segment.ackQuorum()),
            REWRITE_REPLICATED,
            segment);
        earlier.chain().forEach(input -> checkCover(segment, input));
      }
    }
    return outputs;
  }

  /// An output replaces a sealed segment wholly or not at all, and has its first input's epoch.
  private static void checkCover(SegmentRecord output, SegmentRecord input) {
    if (input.state() instanceof SegmentState.Sealed sealed
        && input.baseOffset() < RewriteDecision.endOf(output)
        && output.baseOffset() < sealed.endOffset()) {
      check(
          covers(output, input)
              && (input.baseOffset() > output.baseOffset() || input.epoch() == output.epoch()),
          REWRITE_REPLICATED,
          output);
    }
  }

  /// Whether a segment lies within an output. Of one that is not sealed, only the base is known.
  static boolean covers(SegmentRecord output, SegmentRecord segment) {
    long end = RewriteDecision.endOf(output);
    return output.baseOffset() <= segment.baseOffset()
        && (segment.isSealed() ? TrimDecision.isBelow(segment, end) : segment.baseOffset() < end);
  }

  private static void check(boolean holds, String invariant, Object what) {
    if (!holds) {
      throw new BrokenInvariant(invariant, what.toString());
    }
  }
}
