package io.floe.consensus.metadata.core;

import static io.floe.consensus.metadata.core.Refusal.Reason.CONFLICT;
import static io.floe.consensus.metadata.core.Refusal.Reason.UNKNOWN_TOPIC;

import io.floe.consensus.metadata.core.MetadataCommand.AdvanceCleanOffset;
import io.floe.consensus.metadata.core.MetadataCommand.BeginRewrite;
import io.floe.consensus.metadata.core.MetadataCommand.CancelRewrite;
import io.floe.consensus.metadata.core.MetadataCommand.CleanStep;
import io.floe.consensus.metadata.core.MetadataCommand.CommitRewrite;
import io.floe.consensus.metadata.core.MetadataCommand.CompactionCommand;
import io.floe.consensus.metadata.core.MetadataEvent.CleanOffsetAdvanced;
import io.floe.consensus.metadata.core.MetadataEvent.RewriteCommitted;
import io.floe.model.PartitionId;
import io.floe.model.metadata.CompactionState;
import io.floe.model.metadata.CompactionState.Mark;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.PendingRewrite;
import io.floe.model.metadata.SegmentState;
import io.floe.model.metadata.TopicRecord;
import io.floe.model.table.TableRecord;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Judges the commands of a compaction pass. [RewriteDecision] judges the replacement of segments;
/// this class adds the clean offset and the ageing of tombstones.
final class CompactionDecision {
  private CompactionDecision() {}

  static Decision decide(MetadataState state, CompactionCommand command) {
    TopicRecord topic = state.topic(command.partition().topic());
    PartitionRecord partition = state.partition(command.partition());
    if (topic == null || partition == null) {
      return new Decision.Refused(
          new Refusal(UNKNOWN_TOPIC, "partition " + command.partition() + " does not exist"));
    }
    Refusal problem = problem(topic, partition, command);
    if (problem != null) {
      return new Decision.Refused(problem);
    }
    RewriteDecision rewrites = new RewriteDecision(state, topic, partition);
    Decision decision =
        switch (command) {
          case BeginRewrite begin -> rewrites.begin(begin);
          case CancelRewrite cancel -> rewrites.cancel(cancel);
          case CommitRewrite commit -> {
            Decision swap = rewrites.commit(commit);
            yield swap instanceof Decision.Accepted(List<MetadataEvent> events)
                    && events.getFirst() instanceof RewriteCommitted committed
                    && committed.output().state() instanceof SegmentState.Sealed sealed
                ? step(commit.partition(), partition, sealed.endOffset(), commit.step(), events)
                : swap;
          }
          case AdvanceCleanOffset advance ->
              step(advance.partition(), partition, advance.offset(), advance.step(), List.of());
        };
    return besideTable(state, topic, partition.index(), decision);
  }

  /// A rewrite of records that a table lacks is refused. If the table is off, it is marked instead.
  private static Decision besideTable(
      MetadataState state, TopicRecord topic, int partition, Decision decision) {
    if (!(decision instanceof Decision.Accepted(List<MetadataEvent> events))) {
      return decision;
    }
    long end = 0;
    for (MetadataEvent event : events) {
      if (event instanceof RewriteCommitted committed) {
        end = committed.output().sealed().endOffset();
      }
    }
    if (end > state.heldFrom(topic, partition)) {
      return new Decision.Refused(
          conflict("table " + topic.name() + " has not reached offset " + end));
    }
    TableRecord table = state.tables().of(topic);
    if (table == null || table.hasMissedCompaction() || end <= table.offset(partition)) {
      return decision;
    }
    List<MetadataEvent> all = new ArrayList<>(events);
    all.add(new TableEvent.TableSet(table.withMissedCompaction(state.version() + 1)));
    return new Decision.Accepted(all);
  }

  private static @Nullable Refusal problem(
      TopicRecord topic, PartitionRecord partition, CompactionCommand command) {
    return switch (command) {
      case CancelRewrite _ -> null;
      case CommitRewrite commit -> topicProblem(topic, commit.topicVersion());
      case BeginRewrite begin ->
          passProblem(topic, partition, begin.topicVersion(), begin.generation());
      case AdvanceCleanOffset advance -> {
        Refusal problem =
            passProblem(topic, partition, advance.topicVersion(), advance.generation());
        yield problem != null ? problem : advanceProblem(partition, advance.offset());
      }
    };
  }

  private static @Nullable Refusal topicProblem(TopicRecord topic, long version) {
    if (!topic.isCompacted()) {
      return conflict("topic " + topic.name() + " is not compacted");
    }
    return topic.version() == version
        ? null
        : conflict(
            "topic " + topic.name() + " is at version " + topic.version() + ", not " + version);
  }

  private static @Nullable Refusal passProblem(
      TopicRecord topic, PartitionRecord partition, long version, long generation) {
    Refusal problem = topicProblem(topic, version);
    long current = partition.compaction().generation();
    return problem != null || current == generation
        ? problem
        : conflict("the partition is at generation " + current + ", not " + generation);
  }

  private static @Nullable Refusal advanceProblem(PartitionRecord partition, long offset) {
    PendingRewrite pending = partition.compaction().pending();
    if (pending != null) {
      return conflict("the rewrite into segment " + pending.output() + " is pending");
    }
    long sealedEnd = partition.last().baseOffset();
    return offset >= 0 && offset <= sealedEnd
        ? null
        : conflict(
            "clean offset "
                + offset
                + " is not 0 to "
                + sealedEnd
                + ", where the open segment begins");
  }

  private static Decision step(
      PartitionId id,
      PartitionRecord partition,
      long end,
      CleanStep step,
      List<MetadataEvent> swap) {
    long kept = step.firstTombstone();
    if (kept != CompactionState.NO_TOMBSTONE && (kept < 0 || kept >= end)) {
      return new Decision.Refused(
          conflict("the tombstone at offset " + kept + " is not before the step's end, " + end));
    }
    List<MetadataEvent> events = new ArrayList<>();
    events.add(new CleanOffsetAdvanced(id, after(partition.compaction(), end, step)));
    events.addAll(swap);
    return new Decision.Accepted(events);
  }

  /// The state after a pass, which began at the log start, has reached `end`.
  private static CompactionState after(CompactionState before, long end, CleanStep step) {
    long cleanOffset = Math.max(before.cleanOffset(), end);
    long firstTombstone =
        step.firstTombstone() == CompactionState.NO_TOMBSTONE && end < before.cleanOffset()
            ? Math.max(before.firstTombstone(), end)
            : step.firstTombstone();
    return new CompactionState(
        before.generation() + 1,
        cleanOffset,
        firstTombstone,
        marks(before.marks(), new Mark(cleanOffset, step.timeMillis()), firstTombstone),
        before.pending(),
        step.finished() == null ? before.lastPass() : step.finished());
  }

  private static List<Mark> marks(List<Mark> before, Mark reached, long firstTombstone) {
    List<Mark> marks = new ArrayList<>(before);
    if (marks.isEmpty()) {
      marks.add(reached);
    } else if (marks.getLast().offset() < reached.offset()) {
      // With a clock that is behind the last mark, the new offsets share that mark's time.
      marks.add(
          reached.timeMillis() > marks.getLast().timeMillis()
              ? reached
              : new Mark(reached.offset(), marks.removeLast().timeMillis()));
    }
    marks.removeIf(mark -> mark.offset() <= firstTombstone);
    if (marks.size() > CompactionState.MARKS_MAX) {
      marks.remove(mostRedundant(marks));
    }
    return marks;
  }

  /// The tombstones of a dropped mark wait for the next one. The oldest mark always stays, so
  /// tombstones keep expiring however often passes run.
  private static int mostRedundant(List<Mark> marks) {
    int best = 1;
    for (int i = 2; i < marks.size() - 1; i++) {
      if (span(marks, i) < span(marks, best)) {
        best = i;
      }
    }
    return best;
  }

  private static long span(List<Mark> marks, int index) {
    return marks.get(index + 1).timeMillis() - marks.get(index - 1).timeMillis();
  }

  private static Refusal conflict(String message) {
    return new Refusal(CONFLICT, message);
  }
}
