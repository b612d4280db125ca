package io.floe.actors.replication;

import io.floe.consensus.replication.message.ReplicationMessage;
import io.floe.model.NodeId;
import io.floe.transport.Received;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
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

  /// Each node's answers since the last tick, also those whose requests had timed out.
  private final Map<NodeId, Arrivals> arrivals = new ConcurrentHashMap<>();

  /// The answer: one of the bulk answers, once, the pieces of a table one after the other, or null
  /// when none came or no more came.
  @FunctionalInterface
  interface Answer {
    /// Takes an answer.
    ///
    /// @param bytes to be released by the callee; null without bytes
    void onAnswer(@Nullable ReplicationMessage message, @Nullable Received bytes);
  }

  private static final class Open {
    final NodeId from;
    final long timeoutNanos;
    final Answer answer;
    volatile long waitsSinceNanos;

    Open(NodeId from, long askedNanos, long timeoutNanos, Answer answer) {
      this.from = from;
      this.waitsSinceNanos = askedNanos;
      this.timeoutNanos = timeoutNanos;
      this.answer = answer;
    }
  }

  /// Answers overtake each other: a node reads on several threads, and refusals take another lane.
  private record Arrivals(long lowestId, long lastNanos) {
    Arrivals with(Arrivals later) {
      return new Arrivals(Math.min(lowestId, later.lowestId), later.lastNanos);
    }
  }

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
    arrivals.merge(from, new Arrivals(id, nowNanos), Arrivals::with);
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
    fail(asked -> asked.from.equals(from));
  }

  /// Gives up what waited too long.
  void tick(long nowNanos) {
    Map<NodeId, Arrivals> recent = new HashMap<>();
    arrivals.keySet().forEach(node -> recent.put(node, arrivals.remove(node)));
    open.forEach(
        (id, asked) -> {
          Arrivals arrived = recent.get(asked.from);
          // A piece of its own answer counts too.
          if (arrived != null
              && arrived.lowestId <= id
              && arrived.lastNanos - asked.waitsSinceNanos > 0) {
            asked.waitsSinceNanos = arrived.lastNanos;
          }
        });
    fail(asked -> nowNanos - asked.waitsSinceNanos > asked.timeoutNanos);
  }

  void close() {
    fail(_ -> true);
  }

  private void fail(Predicate<Open> which) {
    List<Long> ids = new ArrayList<>();
    open.forEach(
        (id, asked) -> {
          if (which.test(asked)) {
            ids.add(id);
          }
        });
    ids.forEach(this::failed);
  }
}
