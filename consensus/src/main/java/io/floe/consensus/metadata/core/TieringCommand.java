package io.floe.consensus.metadata.core;

import io.floe.model.ObjectKey;
import io.floe.model.metadata.MetadataLimits;
import io.floe.model.metadata.RemoteSegment;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.TieringState;
import java.util.Collection;
import java.util.List;
import java.util.stream.Gatherers;

/// A command of tiered storage. Of a list of items, those that do not fit are left out; the command
/// is refused if none fits. Source: ADR 57.
public sealed interface TieringCommand extends MetadataCommand {
  /// Splits items into lists that fit one command each.
  static <T> List<List<T>> batches(Collection<T> items) {
    return items.stream()
        .gather(Gatherers.<T>windowFixed(MetadataLimits.TIERING_ITEMS_MAX))
        .toList();
  }

  /// Records the objects of sealed segments, each partition's in offset order. An object replaces
  /// only a damaged one. Its key names the segment.
  record CommitUploads(List<RemoteSegment.Uploaded> objects) implements TieringCommand {
    public CommitUploads {
      objects = List.copyOf(objects);
    }
  }

  /// Removes all replicas of the segments that have these objects. The newest restore point must
  /// list them.
  record Evict(List<ObjectKey> objects) implements TieringCommand {
    public Evict {
      objects = List.copyOf(objects);
    }
  }

  /// Records what a check has found out about objects.
  record MarkObjects(List<ObjectKey> objects, boolean isDamaged) implements TieringCommand {
    public MarkObjects {
      objects = List.copyOf(objects);
    }
  }

  /// Replaces the first entries of a chain, which are evicted, by one archive.
  ///
  /// @param first the object or root page of the first entry, as the proposer saw it
  /// @param entries how many are replaced
  record Archive(ObjectKey first, int entries, SegmentRecord archive) implements TieringCommand {}

  /// Allocates the number of a restore point.
  ///
  /// @param number the next one, as the proposer saw it
  /// @param token random; unused if the previous point was not committed
  record BeginPoint(long number, long token) implements TieringCommand {}

  /// Records that a restore point is in the store. Refused once a later one has begun.
  ///
  /// @param listedVersion of the metadata in it
  /// @param kept how many points are retained, including this one
  record CommitPoint(TieringState.Point point, long listedVersion, int kept)
      implements TieringCommand {}

  /// Raises the sweep number by one, to `number`.
  record BeginSweep(long number, long timeMillis) implements TieringCommand {}

  /// Makes this cluster sweep the objects of a dead one.
  record Retire(String clusterId) implements TieringCommand {}
}
