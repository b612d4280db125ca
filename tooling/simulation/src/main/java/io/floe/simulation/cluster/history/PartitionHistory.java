package io.floe.simulation.cluster.history;

import io.floe.consensus.replication.core.ProducerState;
import io.floe.model.SegmentId;
import io.floe.model.metadata.SegmentRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// What was promised of a partition.
final class PartitionHistory {
  final TreeMap<Long, Long> ackedOffsets = new TreeMap<>();
  final TreeMap<Long, Long> readContents = new TreeMap<>();

  /// Segments that were trimmed or replaced.
  final List<SegmentRecord> removed = new ArrayList<>();

  /// Batches of which a writer could not tell whether they are in the log, and its segment.
  final Map<Long, SegmentId> unknown = new TreeMap<>();

  /// The log, as far as it was checked.
  LogCheck log = new LogCheck(0);

  /// Where the log continues after a recovery, or 0. [RecoveryCheck] judges what lies below.
  long startOffset;

  byte[] tableAtStart = new ProducerState().encode();

  long exposedEnd;
}
