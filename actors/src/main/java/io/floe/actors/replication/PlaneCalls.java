package io.floe.actors.replication;

import io.floe.api.peer.PeerRpc;
import io.floe.api.peer.PeerRpcException;
import io.floe.api.peer.PeerService;
import io.floe.model.NodeId;
import io.floe.model.bytes.FormatVersion;
import io.floe.transport.Offer;
import io.floe.transport.Received;
import io.floe.transport.StreamKind;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Calls between edges, on the lane of the batches; those that are urgent go with the acks.
///
/// ```
///   0      1      2         3      11
///   +------+------+---------+------+----------
///   | 0xC0 | kind | service |  id  | bytes…       kind: 0 call, 1 answer, 2 refused (undone)
///   +------+------+---------+------+----------
/// ```
///
/// Big-endian. The first byte tells it from a replication message, which begins with its version.
/// That byte is also the format version: 0xC0 is version 1, and 0xC1 to 0xCF are versions 2 to 16.
///
/// Thread-safety: any thread.
final class PlaneCalls implements PeerRpc {
  static final byte FIRST_BYTE = (byte) 0xC0;

  private static final Logger LOG = LoggerFactory.getLogger(PlaneCalls.class);
  private static final FormatVersion VERSION = new FormatVersion("peer call", 1);
  private static final int HEADER_BYTES = 11;
  private static final byte CALL = 0;
  private static final byte ANSWER = 1;
  private static final byte REFUSED = 2;
  private static final ByteBuffer NOTHING = ByteBuffer.allocate(0);

  /// How bytes go to another node.
  interface Wire {
    Offer offer(NodeId to, StreamKind lane, ByteBuffer header, ByteBuffer bytes);

    void whenWritable(NodeId to, StreamKind lane, Runnable task);
  }

  private record Open(NodeId node, CompletableFuture<ByteBuffer> answer) {}

  private final NodeId self;
  private final Wire wire;
  private final Map<PeerService, Handler> handlers = new ConcurrentHashMap<>();
  private final Map<Long, Open> open = new ConcurrentHashMap<>();
  private final AtomicInteger openCount = new AtomicInteger();
  private final AtomicInteger inHand = new AtomicInteger();
  private final AtomicLong nextId = new AtomicLong(1);

  PlaneCalls(NodeId self, Wire wire) {
    this.self = self;
    this.wire = wire;
  }

  @Override
  public void serve(PeerService service, Handler handler) {
    handlers.put(service, handler);
  }

  @Override
  public CompletionStage<ByteBuffer> call(
      NodeId node, PeerService service, ByteBuffer request, Duration timeout) {
    if (openCount.incrementAndGet() > OPEN_MAX) {
      openCount.decrementAndGet();
      return CompletableFuture.failedStage(
          new PeerRpcException("more than " + OPEN_MAX + " calls to other nodes are open", true));
    }
    long id = nextId.getAndIncrement();
    CompletableFuture<ByteBuffer> answer = new CompletableFuture<>();
    open.put(id, new Open(node, answer));
    var _ =
        answer.whenComplete(
            (bytes, failure) -> {
              open.remove(id);
              openCount.decrementAndGet();
            });
    if (node.equals(self)) {
      handle(self, service.code(), id, request.slice());
    } else {
      send(node, CALL, service.code(), id, request, answer);
    }
    return answer
        .orTimeout(timeout.toNanos(), TimeUnit.NANOSECONDS)
        .exceptionally(
            failure -> {
              throw failure instanceof PeerRpcException known
                  ? known
                  : new PeerRpcException("no answer from node " + node + " in time", false);
            });
  }

  /// @param waiting who is told when nothing went out
  private void send(
      NodeId to,
      byte kind,
      int service,
      long id,
      ByteBuffer bytes,
      CompletableFuture<ByteBuffer> waiting) {
    if (waiting.isDone()) {
      return;
    }
    ByteBuffer header = ByteBuffer.allocate(HEADER_BYTES);
    header.put(FIRST_BYTE).put(kind).put((byte) service).putLong(id).flip();
    PeerService known = PeerService.of(service);
    StreamKind lane = known != null && known.isUrgent() ? StreamKind.ACKS : StreamKind.DATA;
    Offer offer = wire.offer(to, lane, header, bytes);
    switch (offer) {
      case SENT -> {
        if (kind != CALL) {
          waiting.complete(NOTHING);
        }
      }
      case BACK_PRESSURED ->
          wire.whenWritable(to, lane, () -> send(to, kind, service, id, bytes, waiting));
      case NOT_CONNECTED, TOO_LARGE, CLOSED ->
          waiting.completeExceptionally(
              new PeerRpcException("nothing goes to node " + to + ": " + offer, true));
    }
  }

  /// Whether a message is a call or an answer, of any version.
  static boolean isCall(ByteBuffer message) {
    return message.hasRemaining() && (byte) (message.get(message.position()) & 0xF0) == FIRST_BYTE;
  }

  /// A message for which [#isCall] holds; releases it.
  void received(NodeId from, Received received) {
    ByteBuffer bytes = received.bytes();
    int version = (bytes.get(bytes.position()) & 0x0F) + 1;
    if (version != VERSION.number()) {
      received.release();
      LOG.atWarn()
          .addKeyValue("from", from)
          .addKeyValue("cause", VERSION.unsupported(version))
          .log("dropping a message");
      return;
    }
    if (bytes.remaining() < HEADER_BYTES) {
      received.release();
      LOG.atWarn().addKeyValue("from", from).log("a call of {} bytes", bytes.remaining());
      return;
    }
    bytes.get();
    byte kind = bytes.get();
    int service = bytes.get();
    long id = bytes.getLong();
    ByteBuffer rest = ByteBuffer.allocate(bytes.remaining()).put(bytes).flip();
    received.release();
    switch (kind) {
      case CALL -> handle(from, service, id, rest);
      case ANSWER -> answered(from, id, rest);
      case REFUSED -> refused(from, id);
      default -> LOG.atWarn().addKeyValue("from", from).log("a call of unknown kind {}", kind);
    }
  }

  private void handle(NodeId from, int code, long id, ByteBuffer request) {
    PeerService service = PeerService.of(code);
    Handler handler = service == null ? null : handlers.get(service);
    if (handler == null || inHand.incrementAndGet() > OPEN_MAX) {
      if (handler != null) {
        inHand.decrementAndGet();
      }
      back(from, REFUSED, code, id, NOTHING);
      return;
    }
    try {
      handler.onCall(
          from,
          request,
          answer -> {
            inHand.decrementAndGet();
            back(from, ANSWER, code, id, answer);
          });
    } catch (RuntimeException | Error e) {
      // A mistake of an edge must not end the data plane's thread.
      inHand.decrementAndGet();
      LOG.atError().setCause(e).addKeyValue("from", from).log("a call failed");
    }
  }

  private void back(NodeId to, byte kind, int service, long id, ByteBuffer bytes) {
    if (!to.equals(self)) {
      send(to, kind, service, id, bytes, new CompletableFuture<>());
    } else if (kind == ANSWER) {
      answered(self, id, bytes);
    } else {
      refused(self, id);
    }
  }

  private void answered(NodeId from, long id, ByteBuffer bytes) {
    Open call = open.get(id);
    if (call != null && call.node.equals(from)) {
      call.answer.complete(bytes);
    }
  }

  private void refused(NodeId from, long id) {
    Open call = open.get(id);
    if (call != null && call.node.equals(from)) {
      call.answer.completeExceptionally(
          new PeerRpcException("node " + from + " takes no such calls now", true));
    }
  }

  /// Nothing more comes from a node.
  void lost(NodeId node) {
    open.values().stream()
        .filter(call -> call.node.equals(node))
        .forEach(
            call ->
                call.answer.completeExceptionally(
                    new PeerRpcException("the session with node " + node + " was lost", false)));
  }

  void close() {
    open.values()
        .forEach(
            call ->
                call.answer.completeExceptionally(
                    new PeerRpcException("the data plane is closed", false)));
  }
}
