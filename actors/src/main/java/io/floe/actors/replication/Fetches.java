package io.floe.actors.replication;

import io.floe.consensus.replication.message.ReplicationMessage;
import io.floe.model.NodeId;
import io.floe.transport.Received;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// What was asked of other nodes' bulk servers and was not answered yet.
///
/// Answers share one lane to each node. A request's timeout therefore begins again when an earlier
/// request is answered: on a full link, concurrent repairs would otherwise all time out for ever.
///
/// Thread-safety: any thread.
final class Fetches {
  private final AtomicLong nextId = new AtomicLong(1);
  private final Map<Long, Open> open = new ConcurrentHashMap<>();

  /// The last answer of each node, also if its request had timed out.
  private final Map<NodeId, Arrival> arrivals = new ConcurrentHashMap<>();

  /// The answer: one of the bulk answers, once, the pieces of a table one after the other, or null
  /// when none came or no more came.
  @FunctionalInterface
  interface Answer {
    /// Takes an answer.
    ///
    /// @param bytes to be released by the callee; null without bytes
    void onAnswer(@Nullable ReplicationMessage message, @Nullable Received bytes);
  }

  private record Open(NodeId from, long askedNanos, long timeoutNanos, Answer answer) {}

  private record Arrival(long id, long nanos) {}

  /// A new request.
  ///
  /// @return its id, which the request has to carry
  long begin(NodeId from, long timeoutNanos, long nowNanos, Answer answer) {
    long id = nextId.getAndIncrement();
    open.put(id, new Open(from, nowNanos, timeoutNanos, answer));
    return id;
  }

  /// An answer arrived.
  void answered(
      NodeId from, long id, ReplicationMessage message, @Nullable Received bytes, long nowNanos) {
    arrivals.put(from, new Arrival(id, nowNanos));
    Open asked = open.get(id);
    if (asked != null
        && asked.from.equals(from)
        && (isPiece(message, bytes) || open.remove(id, asked))) {
      asked.answer.onAnswer(message, bytes);
    } else if (bytes != null) {
      bytes.release();
    }
  }

  private static boolean isPiece(ReplicationMessage message, @Nullable Received bytes) {
    return message instanceof ReplicationMessage.FetchedTable piece
        && bytes != null
        && piece.position() + bytes.bytes().remaining() < piece.totalBytes();
  }

  /// The request could not be sent.
  void failed(long id) {
    Open asked = open.remove(id);
    if (asked != null) {
      asked.answer.onAnswer(null, null);
    }
  }

  /// Nothing more comes from a node.
  void lost(NodeId from) {
    arrivals.remove(from);
    fail((_, asked) -> asked.from.equals(from));
  }

  /// Gives up what waited too long.
  void tick(long nowNanos) {
    fail((id, asked) -> isOverdue(id, asked, nowNanos));
  }

  private boolean isOverdue(long id, Open asked, long nowNanos) {
    if (nowNanos - asked.askedNanos <= asked.timeoutNanos) {
      return false;
    }
    // A piece of its own answer counts too.
    Arrival last = arrivals.get(asked.from);
    return last == null || last.id > id || nowNanos - last.nanos > asked.timeoutNanos;
  }

  void close() {
    fail((_, _) -> true);
  }

  private interface Which {
    boolean isMeant(long id, Open asked);
  }

  private void fail(Which which) {
    List<Long> ids = new ArrayList<>();
    open.forEach(
        (id, asked) -> {
          if (which.isMeant(id, asked)) {
            ids.add(id);
          }
        });
    ids.forEach(this::failed);
  }
}
