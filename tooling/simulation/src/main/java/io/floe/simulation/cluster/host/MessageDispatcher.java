package io.floe.simulation.cluster.host;

import io.floe.consensus.node.SealEvent;
import io.floe.consensus.replication.core.FollowerEvent;
import io.floe.consensus.replication.core.ProducerState;
import io.floe.consensus.replication.core.replica.ReplicaEvent;
import io.floe.consensus.replication.message.ReplicationMessage;
import io.floe.consensus.replication.message.ReplicationMessage.Fetched;
import io.floe.model.NodeId;
import io.floe.model.SegmentId;
import io.floe.simulation.cluster.disk.ClusterStore;
import io.floe.simulation.cluster.disk.ReplicaFile;
import io.floe.simulation.cluster.disk.StoredBatch;
import io.floe.simulation.cluster.host.ClusterNetwork.Payload;
import io.floe.simulation.cluster.replica.RepairShell;
import io.floe.simulation.cluster.replica.ReplicaShell;
import io.floe.simulation.cluster.writer.WriterShell;
import java.util.List;
import java.util.Objects;

/// Passes each message that a [SimulatedHost] receives to the shell that it is for.
final class MessageDispatcher {

  private final SimulatedHost host;
  private final ClusterStore store;

  MessageDispatcher(SimulatedHost host) {
    this.host = host;
    store = host.store;
  }

  void dispatch(int from, ReplicationMessage message, Payload payload) {
    NodeId peer = new NodeId(from);
    switch (message) {
      case ReplicationMessage.Append _,
          ReplicationMessage.AppendStubs _,
          ReplicationMessage.AskStatus _,
          ReplicationMessage.LeadershipCheck _,
          ReplicationMessage.Fence _,
          ReplicationMessage.Recover _ ->
          Objects.requireNonNull(host.router)
              .receive(peer, (ReplicationMessage.OfSegment) message, payload);
      case ReplicationMessage.HighWatermarks m ->
          m.segments()
              .forEach(
                  each ->
                      host.onReplica(
                          each.segment(),
                          new ReplicaEvent.HighWatermarkReceived(each.highWatermark())));
      case ReplicationMessage.Acks m -> {
        for (ReplicationMessage.DurableEnd each : m.segments()) {
          toSender(
              from, each.segment(), new FollowerEvent.Acked(m.store(), m.life(), each.endOffset()));
        }
      }
      case ReplicationMessage.Nack m -> toSender(from, m.segment(), new FollowerEvent.Nacked(m));
      case ReplicationMessage.Fenced m ->
          toSender(from, m.segment(), new FollowerEvent.FencedTold(m));
      case ReplicationMessage.Status m ->
          toSender(from, m.segment(), new FollowerEvent.StatusTold(m));
      case ReplicationMessage.LeadershipReply m -> {
        WriterShell writer = host.writing.writerOf(m.segment());
        if (writer != null && writer.isLive()) {
          writer.leadershipAnswered(from, m);
        }
      }
      case ReplicationMessage.FenceReport _,
          ReplicationMessage.FenceRefused _,
          ReplicationMessage.Recovered _,
          ReplicationMessage.RecoverFailed _ ->
          host.seals().step(new SealEvent.FromPeer(peer, (ReplicationMessage.OfSegment) message));
      case ReplicationMessage.Fetch m -> host.fetches.serve(from, m);
      case ReplicationMessage.Fetched m -> fetched(peer, m, payload.batches());
      case ReplicationMessage.FetchRefused m -> {
        RepairShell repair = host.repairOf(m.segment());
        if (repair != null) {
          repair.refused(m);
        } else {
          host.onReplica(m.segment(), new ReplicaEvent.FetchFailed(m.requestId()));
        }
      }
      case ReplicationMessage.AskSummary _, ReplicationMessage.Summary _ -> {
        // Nothing here keeps records by age or size.
      }
      case ReplicationMessage.FetchTable m -> {
        ReplicaFile file = store.file(m.segment());
        byte[] table =
            file == null
                ? null
                : m.requestId() == SimulatedHost.TABLE_AT_END ? file.tableAtEnd() : file.table;
        if (table != null) {
          host.send(
              from,
              new ReplicationMessage.FetchedTable(m.requestId(), m.segment(), 0, table.length),
              new Payload(List.of(), table));
        }
      }
      case ReplicationMessage.FetchedTable m -> {
        RepairShell repair = host.repairOf(m.segment());
        ReplicaShell copy = host.replicas.get(m.segment());
        byte[] table = Objects.requireNonNull(payload.table());
        if (m.requestId() == SimulatedHost.TABLE_AT_END) {
          host.writing.tableArrived(m.segment(), ProducerState.decode(table));
        } else if (repair != null) {
          repair.table(table);
        } else if (copy != null) {
          copy.table(table);
        }
      }
    }
  }

  private void toSender(int from, SegmentId segment, FollowerEvent event) {
    WriterShell writer = host.writing.writerOf(segment);
    if (writer != null) {
      writer.follower(from, event);
    }
  }

  private void fetched(NodeId peer, Fetched fetched, List<StoredBatch> batches) {
    RepairShell repair = host.repairOf(fetched.segment());
    ReplicaShell copy = host.replicas.get(fetched.segment());
    if (repair != null) {
      repair.fetched(fetched, batches);
    } else if (copy != null) {
      copy.fetched(peer, fetched, batches);
    }
  }
}
