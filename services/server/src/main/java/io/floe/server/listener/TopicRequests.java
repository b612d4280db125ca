package io.floe.server.listener;

import io.floe.api.metrics.RequestMetrics;
import io.floe.api.wire.Reply;
import io.floe.api.wire.WireException;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// One connection's requests for topics, of which one may wait for a change.
///
/// Thread-safety: any thread. Replies are queued under its lock, which keeps them in order.
final class TopicRequests {
  private final TopicUpdates updates;
  private final RequestMetrics metrics;
  private final BiConsumer<Integer, Reply> send;
  private @Nullable Integer waiting;
  private long waitingSinceNanos;

  /// @param send queues the reply to a request that has waited; must not block
  TopicRequests(TopicUpdates updates, RequestMetrics metrics, BiConsumer<Integer, Reply> send) {
    this.updates = updates;
    this.metrics = metrics;
    this.send = send;
  }

  /// Returns false if the request waits.
  ///
  /// @param answer queues the reply if there is one at once
  synchronized boolean ask(
      int correlation, boolean mayWait, long receivedNanos, Consumer<Reply> answer) {
    if (mayWait && waiting != null) {
      throw new WireException("two requests for topics wait");
    }
    Reply.Topics piece = mayWait ? updates.next() : updates.nextOrNothing();
    if (piece == null) {
      waiting = correlation;
      waitingSinceNanos = receivedNanos;
      return false;
    }
    answer.accept(piece);
    return true;
  }

  /// Answers the waiting request if something has changed.
  synchronized void sendUpdates() {
    Integer correlation = waiting;
    Reply.Topics piece = correlation == null ? null : updates.next();
    if (correlation != null && piece != null) {
      waiting = null;
      metrics.record(RequestLabels.TOPICS, RequestMetrics.NO_ERROR, waitingSinceNanos);
      send.accept(correlation, piece);
    }
  }
}
