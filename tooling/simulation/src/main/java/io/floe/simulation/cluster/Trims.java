package io.floe.simulation.cluster;

import io.floe.consensus.metadata.core.Decision;
import io.floe.consensus.metadata.core.MetadataCommand;
import io.floe.consensus.metadata.core.MetadataCommand.OpenFact;
import io.floe.consensus.metadata.core.MetadataCommand.TrimItem;
import io.floe.model.PartitionId;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.StoredProducers;
import io.floe.simulation.cluster.host.SimulatedHost;
import io.floe.simulation.cluster.writer.WriterShell;
import java.util.List;
import java.util.function.LongBinaryOperator;

/// Deletes records from the front of a log, on the word of a node that believes it is the writer.
public final class Trims {
  private Trims() {}

  /// Asks for a trim of one partition.
  ///
  /// @param target gives the new log start, from the present one and the high watermark
  public static void request(SimulatedHost node, PartitionId id, LongBinaryOperator target) {
    WriterShell writer = node.writer(id);
    PartitionRecord partition = node.metadata().partition(id);
    if (writer == null || partition == null) {
      return;
    }
    long begin = partition.logStartOffset();
    long end = writer.core.highWatermark();
    if (end < begin) {
      return;
    }
    SegmentRecord written = writer.core.segment();
    OpenFact open = null;
    if (end > written.baseOffset()) {
      open = new OpenFact(written.id(), true, null);
    } else if (writer.core.endOffset() == written.baseOffset()) {
      open = new OpenFact(written.id(), false, StoredProducers.of(writer.core.encodeProducers()));
    }
    TrimItem item = new TrimItem(id, -1, target.applyAsLong(begin, end), open);
    node.metadataClient.submit(
        new MetadataCommand.TrimPartitions(List.of(item)),
        decision -> {
          if (decision instanceof Decision.Refused) {
            node.world.count(ClusterFault.TRIM_REFUSED);
          }
        });
  }
}
