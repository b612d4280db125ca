package io.floe.cli.logging;

import ch.qos.logback.classic.spi.ILoggingEvent;
import io.floe.http.diagnostics.Level;
import io.floe.http.diagnostics.LogLine;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/// The last lines of the log, each of bounded size. Warnings and errors are kept for longer, so
/// that the cause of a fault outlasts the lines about its effects.
///
/// Thread-safety: any thread.
final class RecentLines {
  static final int LINES_MAX = 1_000;
  static final int OLDER_WARNINGS_MAX = 200;
  private static final int MESSAGE_CHARS_MAX = 2_000;
  private static final int STACK_TRACE_CHARS_MAX = 8_000;
  private static final int FIELDS_MAX = 10;
  private static final int VALUE_CHARS_MAX = 500;

  private final UnaryOperator<String> redaction;
  private final Deque<LogLine> lines = new ArrayDeque<>();
  private final Deque<LogLine> olderWarnings = new ArrayDeque<>();
  private long nextSequence;

  /// @param redaction removes secrets from a text
  RecentLines(UnaryOperator<String> redaction) {
    this.redaction = redaction;
  }

  synchronized void add(ILoggingEvent event) {
    Level level = LogEvents.level(event.getLevel());
    if (mayBeConfidential(event, level)) {
      return;
    }
    String stackTrace = LogEvents.stackTrace(event);
    lines.add(
        new LogLine(
            nextSequence++,
            event.getTimeStamp(),
            level,
            event.getLoggerName(),
            kept(event.getThreadName(), VALUE_CHARS_MAX),
            kept(LogEvents.message(event), MESSAGE_CHARS_MAX),
            stackTrace == null ? null : kept(stackTrace, STACK_TRACE_CHARS_MAX),
            LogEvents.fields(event, FIELDS_MAX, value -> kept(value, VALUE_CHARS_MAX))));
    if (lines.size() > LINES_MAX) {
      LogLine oldest = lines.remove();
      if (oldest.level().compareTo(Level.WARN) >= 0) {
        olderWarnings.add(oldest);
      }
      if (olderWarnings.size() > OLDER_WARNINGS_MAX) {
        olderWarnings.remove();
      }
    }
  }

  /// The debug output of libraries can hold the bytes of requests, and so of records. With
  /// `pekko.log-config-on-start`, the actor system logs all settings and system properties.
  private static boolean mayBeConfidential(ILoggingEvent event, Level level) {
    String logger = event.getLoggerName();
    return (level.compareTo(Level.INFO) < 0 && !logger.startsWith("io.floe."))
        || (level == Level.INFO && logger.equals("org.apache.pekko.actor.ActorSystemImpl"));
  }

  /// Oldest first.
  synchronized List<LogLine> lines() {
    return Stream.concat(olderWarnings.stream(), lines.stream()).toList();
  }

  private String kept(String text, int charsMax) {
    return LogEvents.shorten(redaction.apply(text), charsMax);
  }
}
