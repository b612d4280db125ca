package io.floe.consensus.metadata.core;

import io.floe.consensus.BrokenInvariant;
import io.floe.consensus.metadata.core.MetadataEvent.CleanOffsetAdvanced;
import io.floe.consensus.metadata.core.MetadataEvent.CompactionEvent;
import io.floe.consensus.metadata.core.MetadataEvent.RewriteBegun;
import io.floe.consensus.metadata.core.MetadataEvent.RewriteCancelled;
import io.floe.consensus.metadata.core.MetadataEvent.RewriteCommitted;
import io.floe.model.metadata.CompactionState;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.PendingRewrite;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.SegmentState;
import java.util.List;
import org.pcollections.PVector;

/// Applies the events of compaction to their partition, for [MetadataApply].
final class CompactionApply {
  private static final String FITS = "event fits the state";
  private static final String REWRITE_REPLICATED = "I28 RewriteReplicated";

  private CompactionApply() {}

  static PartitionRecord apply(
      MetadataState.Draft draft, PartitionRecord partition, CompactionEvent event) {
    CompactionState before = partition.compaction();
    return switch (event) {
      case RewriteBegun(_, PendingRewrite rewrite) -> {
        check(
            before.pending() == null && rewrite.output().value() == draft.nextSegmentId,
            FITS,
            event);
        draft.nextSegmentId++;
        yield partition.withCompaction(before.withPending(rewrite));
      }
      case RewriteCancelled(_, PendingRewrite rewrite) -> {
        check(rewrite.equals(before.pending()), FITS, event);
        yield partition.withCompaction(before.withPending(null));
      }
      case CleanOffsetAdvanced(_, CompactionState after) -> {
        check(
            after.generation() == before.generation() + 1
                && after.cleanOffset() >= before.cleanOffset(),
            FITS,
            event);
        yield partition.withCompaction(after);
      }
      case RewriteCommitted committed ->
          partition
              .withChain(swapped(draft, partition, committed))
              .withCompaction(before.withPending(null));
    };
  }

  private static PVector<SegmentRecord> swapped(
      MetadataState.Draft draft, PartitionRecord partition, RewriteCommitted event) {
    PendingRewrite pending = partition.compaction().pending();
    SegmentRecord output = event.output();
    if (pending == null || !pending.output().equals(output.id())) {
      throw new BrokenInvariant(FITS, event.toString());
    }
    List<SegmentRecord> inputs = RewriteDecision.inputs(partition, pending.first(), pending.last());
    check(
        !inputs.isEmpty()
            && output.isRewritten()
            && output.baseOffset() == inputs.getFirst().baseOffset()
            && output.state() instanceof SegmentState.Sealed sealed
            && sealed.endOffset() == RewriteDecision.endOf(inputs.getLast())
            && sealed.replicas().size() >= output.ackQuorum(),
        REWRITE_REPLICATED,
        event);
    int first = partition.indexOf(pending.first());
    PVector<SegmentRecord> chain = partition.chain();
    for (SegmentRecord input : inputs) {
      draft.count(input, -1);
      chain = chain.minus(first);
    }
    draft.count(output, 1);
    return chain.plus(first, output);
  }

  private static void check(boolean holds, String invariant, CompactionEvent event) {
    if (!holds) {
      throw new BrokenInvariant(invariant, event.toString());
    }
  }
}
