package io.floe.gateway.kafka.protocol;

import io.floe.api.security.Quotas;
import io.floe.gateway.network.Exchange;
import io.floe.model.security.QuotaKind;
import org.jspecify.annotations.Nullable;

/// Charges the time that threads spend on one request to its caller's `request_percentage`
/// (KIP-124). Waiting for records, replicas or a rebalance takes no thread, and costs nothing.
///
/// A step may run a step of another request, as when an append wakes a fetch. The time goes to the
/// innermost request that has a quota.
///
/// Thread-safety: any thread.
public final class RequestTime {
  /// For callers without the quota. It reads no clock.
  private static final RequestTime UNLIMITED = new RequestTime(null);

  private static final ThreadLocal<Stopwatch> STOPWATCH = ThreadLocal.withInitial(Stopwatch::new);

  private final @Nullable Exchange exchange;

  /// The response can no longer tell the client to pause. Later time delays its next request.
  private volatile boolean isAnswered;

  /// The request for which a thread is working, and since when its time has not been charged.
  private static final class Stopwatch {
    @Nullable RequestTime running;
    long sinceNanos;

    void switchTo(@Nullable RequestTime next) {
      long now = System.nanoTime();
      if (running != null) {
        running.charge(now - sinceNanos);
      }
      running = next;
      sinceNanos = now;
    }
  }

  private RequestTime(@Nullable Exchange exchange) {
    this.exchange = exchange;
  }

  /// Starts the account of a request that this thread has just received and parsed.
  public static RequestTime of(Exchange exchange) {
    if (Double.isInfinite(quotas(exchange).rate(exchange.caller(), QuotaKind.REQUEST_TIME))) {
      return UNLIMITED;
    }
    RequestTime time = new RequestTime(exchange);
    time.charge(System.nanoTime() - exchange.receivedNanos());
    return time;
  }

  private static Quotas quotas(Exchange exchange) {
    return exchange.session().listener().security().quotas();
  }

  /// Runs one step of the request on this thread.
  public void measure(Runnable step) {
    if (exchange == null) {
      step.run();
      return;
    }
    Stopwatch stopwatch = STOPWATCH.get();
    RequestTime outer = stopwatch.running;
    stopwatch.switchTo(this);
    try {
      step.run();
    } finally {
      stopwatch.switchTo(outer);
    }
  }

  /// Whether the caller is over its quota, in which case it is throttled.
  public boolean isExceeded() {
    return charge(0);
  }

  /// Charges the present step so far, so that the response has the whole throttle time.
  void answering() {
    if (exchange != null) {
      Stopwatch stopwatch = STOPWATCH.get();
      stopwatch.switchTo(stopwatch.running);
      isAnswered = true;
    }
  }

  private boolean charge(long nanos) {
    if (exchange == null) {
      return false;
    }
    long pauseMillis = quotas(exchange).charge(exchange.caller(), QuotaKind.REQUEST_TIME, nanos);
    if (!isAnswered) {
      exchange.throttle(pauseMillis);
    }
    return pauseMillis > 0;
  }
}
