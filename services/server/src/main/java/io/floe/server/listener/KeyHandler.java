package io.floe.server.listener;

import io.floe.api.Caller;
import io.floe.api.log.KeyReadException;
import io.floe.api.log.Log;
import io.floe.api.wire.Reply;
import io.floe.api.wire.Request;
import io.floe.model.keys.KeyLayout;
import io.floe.model.keys.KeyPage;
import io.floe.model.metadata.TopicRecord;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.function.Consumer;

/// Answers one connection's requests about keys. A limit on the reads that have begun and are not
/// written yet bounds the memory of their replies.
///
/// Thread-safety: confined to the connection's writing thread, except for [#describe].
final class KeyHandler {
  private static final int RUNNING_MAX = 16;

  private final Caller caller;
  private final RequestAccess access;
  private final FetchThrottle throttle;
  private final Log log;
  private final Consumer<ReadHandler.Job> writer;
  private final ArrayDeque<ReadHandler.Job> waiting = new ArrayDeque<>();
  private int running;

  KeyHandler(
      Caller caller,
      RequestAccess access,
      FetchThrottle throttle,
      Log log,
      Consumer<ReadHandler.Job> writer) {
    this.caller = caller;
    this.access = access;
    this.throttle = throttle;
    this.log = log;
    this.writer = writer;
  }

  Reply describe(Request.DescribeKeys request) {
    TopicRecord topic = log.metadata().topic(request.partition().topic());
    return topic == null
        ? new Reply.KeyNotRead(KeyReadException.Kind.NOT_LEADER, "there is no such topic")
        : new Reply.KeysDescribed(KeyLayout.of(topic));
  }

  /// Reads, and passes the reply to a consumer that queues it for the writing thread
  void read(Request.ReadKey request, Consumer<Reply> answer) throws IOException {
    waiting.add(() -> start(request, answer));
    startWaiting();
  }

  private void startWaiting() throws IOException {
    while (running < RUNNING_MAX && !waiting.isEmpty()) {
      running++;
      throttle.run(waiting.remove());
    }
  }

  private void start(Request.ReadKey request, Consumer<Reply> answer) {
    log.readKey(caller, request.partition(), request.query())
        .whenComplete(
            (page, failure) -> {
              answer.accept(failure == null ? found(request, page) : failed(request, failure));
              writer.accept(
                  () -> {
                    running--;
                    startWaiting();
                  });
            });
  }

  private Reply found(Request.ReadKey request, KeyPage page) {
    throttle.charge(page.batches().remaining());
    return Objects.requireNonNullElse(access.checkAgain(request), new Reply.KeyRead(page));
  }

  private Reply failed(Request.ReadKey request, Throwable failure) {
    KeyReadException cause = KeyReadException.from(failure);
    return Objects.requireNonNullElse(
        access.denied(request, failure),
        new Reply.KeyNotRead(cause.kind(), String.valueOf(cause.getMessage())));
  }
}
