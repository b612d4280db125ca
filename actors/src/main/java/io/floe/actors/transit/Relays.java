package io.floe.actors.transit;

import io.floe.api.jobs.Jobs;
import io.floe.api.log.AppendResult;
import io.floe.api.log.AppendTarget;
import io.floe.api.peer.PeerRpc;
import io.floe.api.peer.Peers;
import io.floe.api.transaction.TransactionalWrite;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.batch.BatchInfo;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.SegmentState;
import io.floe.model.metadata.TopicRecord;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;

/// Takes the batches of producers in this node's rack for writers in other racks. They go through
/// the node's parcels as its own do, and then to whichever node writes their partition by then.
///
/// Thread-safety: any thread; nothing blocks. The links belong to the one thread of `peers`.
public final class Relays {
  static final ByteBuffer EMPTY = ByteBuffer.allocate(0);

  private final NodeId self;
  private final Transit transit;
  private final RelayedAppend.Writers local;
  private final Peers peers;
  private final Runnable onInvalid;
  private final long session = new SecureRandom().nextLong();
  private final Map<NodeId, RelayLink> links = new HashMap<>();

  /// Also starts to serve the relays of other nodes.
  ///
  /// @param onInvalid counts a batch that the listener has refused
  public Relays(
      NodeId self,
      Transit transit,
      RelayedAppend.Writers local,
      PeerRpc rpc,
      Jobs jobs,
      Runnable onInvalid) {
    this.self = self;
    this.transit = transit;
    this.local = local;
    this.onInvalid = onInvalid;
    // The listeners' memory and the parcels' pages bound the queue.
    peers = new Peers(rpc, jobs.pool("transit-relay", 1, Integer.MAX_VALUE));
    RelayServer.start(transit, local, rpc, jobs);
  }

  public AppendTarget of(PartitionId partition) {
    return new AppendTarget() {
      @Override
      public void append(
          ByteBuffer batch,
          BatchInfo info,
          long connection,
          Runnable onTaken,
          Consumer<AppendResult> onResult) {
        send(new RelayedAppend(partition, info, null, connection, false, onResult), batch, onTaken);
      }

      @Override
      public void appendTransactional(
          ByteBuffer batch,
          BatchInfo info,
          TransactionalWrite write,
          long connection,
          Runnable onTaken,
          Consumer<AppendResult> onResult) {
        send(
            new RelayedAppend(partition, info, write, connection, false, onResult), batch, onTaken);
      }

      @Override
      public void refused(BatchInfo first, Runnable onRecorded) {
        send(
            new RelayedAppend(partition, first, null, 0, true, _ -> onRecorded.run()),
            EMPTY,
            () -> {});
      }

      @Override
      public void countInvalid() {
        onInvalid.run();
      }
    };
  }

  private void send(RelayedAppend request, ByteBuffer batch, Runnable onTaken) {
    Parcels parcels = transit.parcels();
    Forward forward = new Forward(request);
    if (parcels == null) {
      forward.append(batch, onTaken, Passage.DIRECT);
      return;
    }
    PartitionId id = request.partition();
    MetadataState state = transit.metadata();
    TopicRecord topic = state.topic(id.topic());
    PartitionRecord partition = state.partition(id);
    List<NodeId> recipients =
        topic != null && topic.hasStoreTransit() && partition != null
            ? transit.recipients(partition)
            : List.of();
    parcels.send(id, recipients, batch, onTaken, forward);
  }

  private final class Forward implements Parcels.Destination {
    private final RelayedAppend request;

    Forward(RelayedAppend request) {
      this.request = request;
    }

    @Override
    public boolean isRelay() {
      return true;
    }

    @Override
    public void append(ByteBuffer batch, Runnable onTaken, Passage passage) {
      PartitionRecord partition = transit.metadata().partition(request.partition());
      if (partition == null || !(partition.last().state() instanceof SegmentState.Open)) {
        onTaken.run();
        refuse();
        return;
      }
      NodeId writer = partition.last().writer().node();
      if (writer.equals(self)) {
        // The connection's next batch may not be relayed, and would overtake a call.
        local.append(request, batch, passage, onTaken);
        return;
      }
      RelayLink.Append append = new RelayLink.Append(request, batch, passage, onTaken);
      try {
        peers.threads().execute(() -> link(writer).add(append, partition.last().epoch()));
      } catch (RejectedExecutionException stopped) {
        onTaken.run();
        refuse();
      }
    }

    @Override
    public void refuse() {
      request
          .onResult()
          .accept(
              new AppendResult.Refused(
                  AppendResult.Reason.NOT_WRITER,
                  "partition " + request.partition() + " has no leader to relay to"));
    }
  }

  private RelayLink link(NodeId writer) {
    return links.computeIfAbsent(writer, _ -> new RelayLink(writer, session, peers));
  }
}
