package io.floe.api.limits;

import io.floe.api.Caller;
import io.floe.api.admin.ClusterHealth.Finding;
import io.floe.api.admin.ClusterHealth.Severity;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The requests that a node has refused because of its limits. Clients often hide the message of an
/// error, and a closed connection has none, so the node's log and its health name the limit.
///
/// A limit is logged at its first refusal, and then at most once a minute. It is a finding until an
/// hour after its last refusal. The finding has the severity INFO: scripts and upgrades rely on the
/// exit code of `floe doctor`, which a client must not be able to change. Only the log names
/// clients, groups and transactional ids, because the health report needs no right to those.
///
/// Thread-safety: any thread. It takes no lock, and keeps one entry for each limit.
public final class LimitRefusals {
  /// For a component without a node. It logs, and no health report shows its findings.
  public static final LimitRefusals LOG_ONLY = new LimitRefusals();

  static final Duration LOG_INTERVAL = Duration.ofMinutes(1);
  static final Duration SHOWN_FOR = Duration.ofHours(1);

  private static final int TEXT_CHARS_MAX = 300;
  private static final Logger LOG = LoggerFactory.getLogger(LimitRefusals.class);

  private final LongSupplier nanos;
  private final InstantSource clock;
  private final Map<Limit, AtomicReference<@Nullable Series>> series = new EnumMap<>(Limit.class);

  /// The refusals of one limit since the last pause of [#SHOWN_FOR].
  ///
  /// @param loggedCount `count` at the last log line
  private record Series(
      long count, String cause, Instant last, long lastNanos, long loggedCount, long loggedNanos) {
    boolean isOver(long nowNanos) {
      return nowNanos - lastNanos >= SHOWN_FOR.toNanos();
    }
  }

  public LimitRefusals() {
    this(System::nanoTime, InstantSource.system());
  }

  LimitRefusals(LongSupplier nanos, InstantSource clock) {
    this.nanos = nanos;
    this.clock = clock;
    for (Limit limit : Limit.values()) {
      series.put(limit, new AtomicReference<>());
    }
  }

  /// Records the refusal of a caller's request.
  public void record(Limit limit, String cause, Caller caller) {
    String host = caller.host().isEmpty() ? "" : " at " + caller.host();
    String id = caller.clientId().isEmpty() ? "" : " with client id " + caller.clientId();
    record(limit, cause, caller.principal() + host + id);
  }

  /// Records a refusal.
  ///
  /// @param cause the node's own words, with the figures if they are known
  /// @param client whose request it was, such as an address or a group; may be a client's text
  public void record(Limit limit, String cause, String client) {
    long now = nanos.getAsLong();
    Instant time = clock.instant();
    AtomicReference<@Nullable Series> slot = Objects.requireNonNull(series.get(limit));
    Series before;
    Series after;
    do {
      before = slot.get();
      if (before == null || before.isOver(now)) {
        after = new Series(1, cause, time, now, 1, now);
      } else {
        long count = before.count() + 1;
        after =
            now - before.loggedNanos() >= LOG_INTERVAL.toNanos()
                ? new Series(count, cause, time, now, count, now)
                : new Series(count, cause, time, now, before.loggedCount(), before.loggedNanos());
      }
    } while (!slot.compareAndSet(before, after));
    if (after.loggedCount() == after.count()) {
      LOG.atWarn()
          .addKeyValue("client", printable(client))
          .addKeyValue("cause", cause(limit, after))
          .addKeyValue("refusals", after.count())
          .log("a request was refused by {}", limit.title());
    }
  }

  /// One finding for each limit that has refused a request lately. They name no node.
  public List<Finding> findings() {
    long now = nanos.getAsLong();
    List<Finding> findings = new ArrayList<>();
    series.forEach(
        (limit, slot) -> {
          Series refusals = slot.get();
          if (refusals != null && !refusals.isOver(now)) {
            findings.add(finding(limit, refusals));
          }
        });
    return findings;
  }

  private static Finding finding(Limit limit, Series refusals) {
    String what =
        "%s refused %s at %s (%s)"
            .formatted(
                limit.title(),
                refusals.count() == 1 ? "a request" : refusals.count() + " requests, the last",
                refusals.last().truncatedTo(ChronoUnit.SECONDS),
                cause(limit, refusals));
    return new Finding(
        Severity.INFO, Finding.LIMIT_REACHED, List.of(), 0, List.of(), what, limit.advice());
  }

  private static String cause(Limit limit, Series refusals) {
    return printable(refusals.cause().replace(limit.mention(), ""));
  }

  /// An embedding application's log may not escape what would forge a line or steer a terminal.
  public static String printable(String text) {
    StringBuilder shown = new StringBuilder();
    text.codePoints()
        .limit(TEXT_CHARS_MAX)
        .forEach(each -> shown.appendCodePoint(isPrintable(each) ? each : '?'));
    return text.codePointCount(0, text.length()) > TEXT_CHARS_MAX ? shown + "…" : shown.toString();
  }

  private static boolean isPrintable(int codePoint) {
    return switch (Character.getType(codePoint)) {
      case Character.CONTROL,
          Character.FORMAT,
          Character.SURROGATE,
          Character.LINE_SEPARATOR,
          Character.PARAGRAPH_SEPARATOR ->
          false;
      default -> true;
    };
  }
}
