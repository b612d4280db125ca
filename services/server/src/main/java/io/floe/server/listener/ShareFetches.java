package io.floe.server.listener;

import io.floe.api.wire.Reply;
import io.floe.api.wire.Request;
import io.floe.api.wire.ShareSessions;
import io.floe.server.listener.ReadHandler.Job;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.function.Consumer;

/// Admits one connection's share fetches, in order. A fetch is held back before it locks anything:
/// while the caller is over its fetch quota, and while too many responses are unsent. The
/// connection's other requests go on meanwhile. `requests-max` bounds the held fetches.
///
/// Thread-safety: [#fetch] from any thread; all state belongs to the writing thread.
final class ShareFetches {
  /// Fetches that are being read or sent. Bounds the memory of a client that stops reading.
  static final int ACTIVE_MAX = 16;

  /// Writes a response, on the writing thread.
  @FunctionalInterface
  interface Responder {
    void send(Reply reply) throws IOException;
  }

  private final ShareSessions sessions;
  private final FetchThrottle throttle;
  private final Consumer<Job> writer;
  private final ArrayDeque<Job> held = new ArrayDeque<>();
  private int active;

  /// @param writer queues a job for the writing thread, from any thread
  ShareFetches(ShareSessions sessions, FetchThrottle throttle, Consumer<Job> writer) {
    this.sessions = sessions;
    this.throttle = throttle;
    this.writer = writer;
  }

  void fetch(Request.ShareFetch fetch, Responder responder) {
    Job acquire =
        () -> sessions.handle(fetch, reply -> writer.accept(() -> send(reply, responder)));
    writer.accept(
        () -> {
          held.add(acquire);
          admit();
        });
  }

  private void admit() throws IOException {
    while (active < ACTIVE_MAX && !held.isEmpty()) {
      active++;
      throttle.run(held.remove());
    }
  }

  private void send(Reply reply, Responder responder) throws IOException {
    if (reply instanceof Reply.Acquired acquired) {
      throttle.charge(acquired.records().batches().remaining());
    }
    responder.send(reply);
    active--;
    admit();
  }
}
