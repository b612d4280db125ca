package io.floe.multijvm.workload;

import io.floe.multijvm.cluster.Endpoint;
import io.floe.multijvm.history.History;
import java.util.List;
import java.util.Map;

/// Records of a compacted [QueueWorkload] whose keys are written only once. Compaction removes most
/// other records before a lock expires or their deliveries run out, so those reach these cases only
/// by chance.
final class UniqueJobs {
  private static final String PRODUCER = "unique";

  /// The id of the record on which a worker stalls until another worker gets it.
  static final String STALLING = PRODUCER + ".0";

  /// The id of the record that fails in every delivery.
  static final String FAILING = PRODUCER + ".1";

  private UniqueJobs() {}

  /// Returns when the records have their outcomes.
  static void write(Endpoint bootstrap, History history) {
    try (var producer = new KeyedProducer(PRODUCER, bootstrap, history, Map.of())) {
      // The producer numbers its records in this order.
      for (String id : List.of(STALLING, FAILING)) {
        var _ = producer.send(QueueWorkload.PARTITIONS.getFirst(), id, new byte[1]);
      }
      producer.flush();
    }
  }
}
