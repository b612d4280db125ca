package io.floe.consensus.metadata.core;

import io.floe.consensus.BrokenInvariant;
import io.floe.model.SegmentId;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.RemoteSegment;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.SegmentState;
import java.util.function.UnaryOperator;
import org.pcollections.PVector;

/// Applies the events of tiered storage to their partition, for [MetadataApply].
final class TieringApply {
  private static final String EVICTED_HAS_OBJECT = "T1 an evicted segment has an object";

  private TieringApply() {}

  static PartitionRecord apply(
      MetadataState.Draft draft, PartitionRecord partition, TieringEvent.OfChain event) {
    return switch (event) {
      case TieringEvent.RemoteSet(RemoteSegment remote) ->
          changed(
              draft,
              partition,
              partition.indexOf(remote.key().segment()),
              state -> state.withRemote(remote));
      case TieringEvent.Evicted(_, SegmentId segment) ->
          changed(draft, partition, partition.indexOf(segment), SegmentState.Sealed::evicted);
      case TieringEvent.PrefixArchived(_, int entries, SegmentRecord archive) -> {
        PVector<SegmentRecord> chain = partition.chain();
        for (int i = 0; i < entries; i++) {
          draft.count(chain.getFirst(), -1);
          chain = chain.minus(0);
        }
        draft.count(archive, 1);
        yield new PartitionRecord(
            partition.index(),
            Math.max(partition.logStartOffset(), archive.baseOffset()),
            chain.plus(0, archive),
            partition.gaps(),
            null,
            partition.assignment(),
            partition.compaction());
      }
      case TieringEvent.UploadsDiscarded _ -> {
        PartitionRecord after = partition;
        for (int i = 0; i < partition.chain().size() - 1; i++) {
          after = changed(draft, after, i, state -> state.withRemote(null));
        }
        yield after;
      }
    };
  }

  private static PartitionRecord changed(
      MetadataState.Draft draft,
      PartitionRecord partition,
      int index,
      UnaryOperator<SegmentState.Sealed> change) {
    SegmentRecord before = partition.chain().get(index);
    SegmentRecord after = before.withState(change.apply(before.sealed()));
    if (after.holders().isEmpty() && after.remote() == null) {
      throw new BrokenInvariant(EVICTED_HAS_OBJECT, after.toString());
    }
    draft.count(before, -1);
    draft.count(after, 1);
    return partition.withChain(partition.chain().with(index, after));
  }
}
