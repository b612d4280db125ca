package io.floe.server.listener;

import io.floe.api.Caller;
import io.floe.api.jobs.Jobs;
import io.floe.api.security.Quotas;
import io.floe.model.security.QuotaKind;
import io.floe.server.listener.ReadHandler.Job;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.function.Consumer;

/// Holds one connection's fetches, in order, while its caller is over the fetch quota. Its other
/// requests, such as group heartbeats, go on. `requests-max` bounds the held fetches.
///
/// Thread-safety: the writing thread only.
final class FetchThrottle {
  private final Caller caller;
  private final Quotas quotas;
  private final Jobs timer;
  private final Consumer<Job> writer;
  private final ArrayDeque<Job> held = new ArrayDeque<>();

  /// @param writer queues a job for the writing thread, from any thread
  FetchThrottle(Caller caller, Quotas quotas, Jobs timer, Consumer<Job> writer) {
    this.caller = caller;
    this.quotas = quotas;
    this.timer = timer;
    this.writer = writer;
  }

  /// Runs a fetch now, or when the quota allows.
  void run(Job fetch) throws IOException {
    held.add(fetch);
    if (held.size() == 1) {
      release();
    }
  }

  void charge(int bytes) {
    var _ = quotas.charge(caller, QuotaKind.FETCH_BYTES, bytes);
  }

  private void release() throws IOException {
    while (!held.isEmpty()) {
      long pauseMillis = quotas.charge(caller, QuotaKind.FETCH_BYTES, 0);
      if (pauseMillis > 0) {
        Duration pause = Duration.ofMillis(pauseMillis);
        var _ = timer.after("native-throttle", pause, () -> writer.accept(this::release));
        return;
      }
      held.remove().run();
    }
  }
}
