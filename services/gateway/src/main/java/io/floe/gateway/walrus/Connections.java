package io.floe.gateway.walrus;

import io.floe.api.log.MetadataView;
import io.floe.api.peer.PeerRpc;
import io.floe.api.peer.PeerService;
import io.floe.model.NodeId;
import io.floe.model.ProcessIncarnation;
import io.floe.model.metadata.NodeRecord;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/// The clients' connections to this node, and the request to other nodes which of theirs are gone.
///
/// A connection says itself what became of a record that it was given. It cannot when the record's
/// reply was lost on the way to it, or when its node could not reach the writer as it ended: the
/// writer finds out by this request.
///
/// ```
///   request   2 (1)  connection (8)…
///   answer     connection (8)…           those that are not there
/// ```
///
/// Thread-safety: any thread; nothing blocks.
final class Connections {
  /// Where a [WriterRequest] has its version.
  private static final byte REQUEST = 2;

  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  private final MetadataView log;
  private final PeerRpc peers;
  private final AtomicLong last = new AtomicLong();
  private final Set<Long> open = ConcurrentHashMap.newKeySet();

  Connections(MetadataView log, PeerRpc peers) {
    this.log = log;
    this.peers = peers;
  }

  /// A new connection's name in the cluster. No later one has the same.
  Holder begin() {
    NodeRecord self = log.metadata().node(log.nodeId());
    ProcessIncarnation process = self == null ? new ProcessIncarnation(1) : self.process();
    Holder holder = new Holder(log.nodeId(), process, last.incrementAndGet());
    open.add(holder.connection());
    return holder;
  }

  /// It will not speak of its records any more.
  void end(Holder holder) {
    open.remove(holder.connection());
  }

  /// Which of some connections to a node, perhaps this one, are not there any more. The stage fails
  /// when the node does not answer.
  CompletionStage<Set<Holder>> gone(NodeId node, Set<Holder> holders) {
    ByteBuffer request = ByteBuffer.allocate(1 + holders.size() * Long.BYTES).put(REQUEST);
    holders.forEach(holder -> request.putLong(holder.connection()));
    return peers
        .call(node, PeerService.WALRUS, request.flip(), TIMEOUT)
        .thenApply(
            answer -> {
              Set<Long> numbers = new HashSet<>();
              while (answer.remaining() >= Long.BYTES) {
                numbers.add(answer.getLong());
              }
              Set<Holder> gone = new HashSet<>(holders);
              gone.removeIf(holder -> !numbers.contains(holder.connection()));
              return gone;
            });
  }

  static boolean isRequest(ByteBuffer request) {
    return request.hasRemaining() && request.get(request.position()) == REQUEST;
  }

  ByteBuffer answer(ByteBuffer request) {
    ByteBuffer answer = ByteBuffer.allocate(request.remaining());
    request.get();
    while (request.remaining() >= Long.BYTES) {
      long connection = request.getLong();
      if (!open.contains(connection)) {
        answer.putLong(connection);
      }
    }
    return answer.flip();
  }
}
