package io.floe.consensus.compaction;

import io.floe.model.NodeId;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/// What a [CompactionPass] is told.
public sealed interface PassEvent
    permits PassEvent.Start,
        PassEvent.Surveyed,
        PassEvent.SpaceMeasured,
        PassEvent.Scanned,
        PassEvent.Failed,
        RewriteEvent {

  record Start() implements PassEvent {}

  record Surveyed(PassScope scope) implements PassEvent {}

  /// The free space beyond the reserve, of the nodes that answered
  record SpaceMeasured(SortedMap<NodeId, Long> spareBytes) implements PassEvent {}

  /// The scan has ended.
  ///
  /// @param segments the inputs that were scanned completely: all, or a prefix
  /// @param problem why the scan ended early
  record Scanned(List<ScannedSegment> segments, @Nullable String problem) implements PassEvent {
    public Scanned {
      segments = List.copyOf(segments);
    }
  }

  /// The survey or the scan has no result.
  record Failed(String problem) implements PassEvent {}
}
