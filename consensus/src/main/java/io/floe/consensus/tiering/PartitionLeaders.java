package io.floe.consensus.tiering;

import io.floe.model.PartitionId;
import java.util.Map;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/// What the writer of a restore point asks of the partitions' leaders. A leader that does not
/// answer is left out, and asked again.
public interface PartitionLeaders {
  record Ends(long highWatermark, long lastStableOffset) {}

  /// Asks for the ends of partitions.
  ///
  /// @param sealBelow for each partition an offset; its open segment is rolled if it begins below
  Map<PartitionId, Ends> flush(SortedMap<PartitionId, Long> sealBelow);

  /// The `OffsetsExport` of a partition of the offsets topic or of the share groups' topic, or
  /// null.
  byte @Nullable [] groupOffsets(PartitionId partition);

  /// Waits for [PointFlush#POLL_MILLIS]. Fails if the node is stopping.
  void pause() throws TieringException;
}
