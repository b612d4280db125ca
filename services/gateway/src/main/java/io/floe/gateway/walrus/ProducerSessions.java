package io.floe.gateway.walrus;

import io.floe.api.Caller;
import io.floe.api.log.Log;
import io.floe.model.TopicId;
import io.floe.model.batch.BatchBuilder;
import io.floe.model.batch.BatchHeader;
import io.floe.model.batch.Compression;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Deque;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/// Producer ids for `PUT`, so that one that is repeated inside the cluster is stored once. A
/// session belongs to one `PUT` at a time: its next sequence is given out only when the last one is
/// known to be stored.
///
/// Thread-safety: any thread that may block.
final class ProducerSessions {
  /// Without an id in that time (the metadata quorum has no leader) a `PUT` goes without one.
  private static final Duration ID_TIMEOUT = Duration.ofSeconds(2);

  private static final int IDLE_MAX = 256;

  private final Log log;
  private final Map<TopicId, Deque<Session>> idle = new ConcurrentHashMap<>();

  ProducerSessions(Log log) {
    this.log = log;
  }

  /// A producer of one topic.
  static final class Session {
    private final TopicId topic;
    private final long producerId;
    private int sequence;

    private Session(TopicId topic, long producerId) {
      this.topic = topic;
      this.producerId = producerId;
    }

    boolean isIdempotent() {
      return producerId != BatchHeader.NO_PRODUCER_ID;
    }

    /// A batch of one record, to be sent as often as necessary.
    ByteBuffer batch(ByteBuffer payload, long timestamp) {
      BatchBuilder builder = new BatchBuilder(Compression.NONE, payload.remaining() + 256).begin(0);
      if (isIdempotent()) {
        builder.producer(producerId, (short) 0, sequence);
      }
      return builder.append(timestamp, null, payload).build();
    }
  }

  Session borrow(Caller caller, TopicId topic) {
    Deque<Session> kept = idle.get(topic);
    Session session = kept == null ? null : kept.pollLast();
    return session == null ? new Session(topic, newId(caller)) : session;
  }

  private long newId(Caller caller) {
    try {
      return log.nextProducerId(caller)
          .toCompletableFuture()
          .get(ID_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    } catch (ExecutionException | TimeoutException e) {
      return BatchHeader.NO_PRODUCER_ID;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return BatchHeader.NO_PRODUCER_ID;
    }
  }

  /// @param isStored whether its batch is in the log; false: certainly not. When nobody knows, the
  ///   session is not given back
  void giveBack(Session session, boolean isStored) {
    if (!session.isIdempotent()) {
      return;
    }
    if (isStored) {
      session.sequence = session.sequence == Integer.MAX_VALUE ? 0 : session.sequence + 1;
    }
    Deque<Session> kept =
        idle.computeIfAbsent(session.topic, topic -> new ConcurrentLinkedDeque<>());
    if (kept.size() < IDLE_MAX) {
      kept.addLast(session);
    }
  }

  /// Forgets the sessions of deleted topics.
  void sweep() {
    idle.keySet().removeIf(topic -> log.metadata().topic(topic) == null);
  }
}
