package io.floe.simulation.cluster.host;

import io.floe.consensus.replication.core.repair.SourcePacer;
import io.floe.consensus.replication.message.ReplicationMessage;
import io.floe.consensus.replication.message.ReplicationMessage.Fetched;
import io.floe.simulation.World;
import io.floe.simulation.cluster.ClusterFault;
import io.floe.simulation.cluster.disk.ClusterStore;
import io.floe.simulation.cluster.disk.ReplicaFile;
import io.floe.simulation.cluster.disk.StoredBatch;
import io.floe.simulation.cluster.host.ClusterNetwork.Payload;
import java.util.ArrayList;
import java.util.List;

/// Serves ranges of a [SimulatedHost]'s replicas to other nodes' seals and repairs.
final class FetchServer {

  private final SimulatedHost host;
  private final World<ClusterFault> world;
  private final ClusterStore store;

  FetchServer(SimulatedHost host) {
    this.host = host;
    world = host.world;
    store = host.store;
  }

  void serve(int from, ReplicationMessage.Fetch fetch) {
    ReplicaFile file = store.file(fetch.segment());
    if (file == null) {
      refuse(from, fetch, ReplicationMessage.FetchRefused.Reason.NO_COPY);
      return;
    }
    SourcePacer pacer = host.repairs().sourcePacer;
    int maxBytes =
        Math.min(
            fetch.maxBytes(),
            pacer.allowedBytes(host.metadata(), fetch.segment(), world.nowNanos()));
    if (maxBytes == 0) {
      refuse(from, fetch, ReplicationMessage.FetchRefused.Reason.BUSY);
      return;
    }
    int first = file.countTo(fetch.fromOffset());
    List<StoredBatch> batches = new ArrayList<>();
    int bytes = 0;
    for (StoredBatch batch : file.batches.subList(Math.min(first, file.synced), file.synced)) {
      if (batch.endOffset() > fetch.toOffset()
          || file.bad.contains(batch.baseOffset())
          || (!batches.isEmpty() && bytes + batch.info().sizeBytes() > maxBytes)) {
        break;
      }
      batches.add(batch);
      bytes += batch.info().sizeBytes();
    }
    if (batches.isEmpty() || file.endOf(first) != fetch.fromOffset()) {
      refuse(from, fetch, ReplicationMessage.FetchRefused.Reason.BEYOND_END);
      return;
    }
    pacer.sent(host.metadata(), fetch.segment(), bytes, world.nowNanos());
    host.send(
        from,
        new Fetched(
            fetch.requestId(),
            fetch.segment(),
            fetch.fromOffset(),
            batches.getLast().endOffset(),
            0,
            file.digestOf(first + batches.size())),
        new Payload(batches, null));
  }

  private void refuse(
      int to, ReplicationMessage.Fetch fetch, ReplicationMessage.FetchRefused.Reason reason) {
    host.send(
        to,
        new ReplicationMessage.FetchRefused(fetch.requestId(), fetch.segment(), reason, 0),
        Payload.NONE);
  }
}
