package io.floe.security.audit;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.spi.LoggingEventBuilder;

/// Writes failed logins to the node's log, a limited number in each interval.
///
/// Thread-safety: any thread.
final class LoginFailureLog {
  static final int LINES_MAX = 10;
  static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final Logger log;
  private final LongSupplier nanoClock;
  private long startNanos;
  private int lines;
  private long suppressed;

  LoginFailureLog(Logger log, LongSupplier nanoClock) {
    this.log = log;
    this.nanoClock = nanoClock;
    startNanos = nanoClock.getAsLong();
  }

  void log(AuditEvent failure) {
    long skipped = admit();
    if (skipped < 0) {
      return;
    }
    AuditEvent event = failure.shortened();
    LoggingEventBuilder line =
        log.atWarn()
            .addKeyValue("listener", event.caller().listener())
            .addKeyValue("peer", event.caller().host())
            .addKeyValue("principal", AuditLines.escaped(event.caller().principal()))
            .addKeyValue("mechanism", AuditLines.escaped(event.operation()))
            .addKeyValue("cause", AuditLines.escaped(event.detail()));
    (skipped > 0 ? line.addKeyValue("suppressed", skipped) : line).log("Authentication failed");
  }

  /// The number of failures since the last line, or -1 if this one gets no line either.
  private synchronized long admit() {
    long now = nanoClock.getAsLong();
    if (now - startNanos >= INTERVAL_NANOS) {
      startNanos = now;
      lines = 0;
    }
    if (lines == LINES_MAX) {
      suppressed++;
      return -1;
    }
    lines++;
    long skipped = suppressed;
    suppressed = 0;
    return skipped;
  }
}
