package io.floe.actors.replication;

import io.floe.consensus.replication.message.ReplicationMessage;
import io.floe.model.NodeId;
import io.floe.model.metadata.FeatureLevel;
import io.floe.transport.Offer;
import io.floe.transport.StreamKind;
import io.floe.transport.Transport;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The [Outbox]es of a node: one for the data lane and one for the acks lane of each session.
///
/// Thread-safety: [#opened] and [#lost] on the transport's thread, the rest on any.
final class Outboxes {
  /// The size of a full frame of appends.
  private static final int DATA_BYTES_MAX = 256 << 10;

  /// About 4,000 acknowledgements or 600 fences.
  private static final int ACKS_BYTES_MAX = 64 << 10;

  private record OfSession(Outbox data, Outbox acks) {}

  private final Supplier<Transport> transport;
  private final Map<NodeId, OfSession> sessions = new ConcurrentHashMap<>();
  private volatile boolean mayUseEnvelopes;

  Outboxes(Supplier<Transport> transport) {
    this.transport = transport;
  }

  void featureLevel(FeatureLevel level) {
    mayUseEnvelopes = level.isAtLeast(FeatureLevel.CLUSTER_SETTINGS);
  }

  void opened(NodeId peer) {
    sessions.put(
        peer,
        new OfSession(
            outbox(peer, StreamKind.DATA, DATA_BYTES_MAX),
            outbox(peer, StreamKind.ACKS, ACKS_BYTES_MAX)));
  }

  private Outbox outbox(NodeId peer, StreamKind stream, int sizeBytesMax) {
    Transport running = transport.get();
    return new Outbox(
        new TransportLane(running, peer, stream),
        Math.min(sizeBytesMax, running.messageBytesMax(peer)),
        () -> mayUseEnvelopes);
  }

  void lost(NodeId peer) {
    OfSession lost = sessions.remove(peer);
    if (lost != null) {
      lost.data().close();
      lost.acks().close();
    }
  }

  /// See [Outbox#offer].
  Offer offer(NodeId to, StreamKind stream, ReplicationMessage message, ByteBuffer... bytes) {
    Outbox outbox = find(to, stream);
    return outbox == null
        ? transport.get().offer(to, stream, Outbox.header(message), bytes)
        : outbox.offer(message, bytes);
  }

  /// See [Outbox#offerNow].
  Offer offerNow(NodeId to, StreamKind stream, ByteBuffer header, ByteBuffer bytes) {
    Outbox outbox = find(to, stream);
    return outbox == null
        ? transport.get().offer(to, stream, header, bytes)
        : outbox.offerNow(header, bytes);
  }

  private @Nullable Outbox find(NodeId peer, StreamKind stream) {
    OfSession session = sessions.get(peer);
    if (session == null) {
      return null;
    }
    return switch (stream) {
      case DATA -> session.data();
      case ACKS -> session.acks();
      case BULK -> null;
    };
  }

  private record TransportLane(Transport transport, NodeId peer, StreamKind stream)
      implements Outbox.Lane {
    @Override
    public Offer offer(ByteBuffer header, ByteBuffer... parts) {
      return transport.offer(peer, stream, header, parts);
    }

    @Override
    public void whenWritable(Runnable task) {
      transport.whenWritable(peer, stream, task);
    }
  }
}
