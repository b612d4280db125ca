package io.floe.consensus.metadata.core;

import io.floe.model.PartitionId;
import io.floe.model.SegmentId;
import io.floe.model.metadata.RemoteSegment;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.TieringState;

/// A change by tiered storage.
public sealed interface TieringEvent extends MetadataEvent {
  /// A change of one partition's chain.
  sealed interface OfChain extends TieringEvent {
    PartitionId partition();
  }

  /// The chain entry that the key names has another object, or the object's damage is known.
  record RemoteSet(RemoteSegment remote) implements OfChain {
    @Override
    public PartitionId partition() {
      return remote.key().partition();
    }
  }

  /// A segment has no replicas any more.
  record Evicted(PartitionId partition, SegmentId segment) implements OfChain {}

  /// An archive took the place of a chain's first entries.
  record PrefixArchived(PartitionId partition, int entries, SegmentRecord archive)
      implements OfChain {}

  /// A partition that has nothing evicted forgets its objects.
  record UploadsDiscarded(PartitionId partition) implements OfChain {}

  /// Carries the whole state, as it is from now on.
  record StateSet(TieringState state) implements TieringEvent {}
}
