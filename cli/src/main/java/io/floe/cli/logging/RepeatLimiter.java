package io.floe.cli.logging;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.IThrowableProxy;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Lets a line pass a few times in a window that begins with its first occurrence, and counts the
/// rest.
///
/// A line repeats another if their level, logger, formatted message, key-value pairs and exception
/// are all equal. Lines that only share a template are distinct: each may be the only one about its
/// partition or peer. One difference is ignored, since it changes with every connection: the port
/// of a client.
///
/// Memory is bounded. Beyond [#WINDOWS_MAX] distinct lines the oldest window ends early, so more
/// lines pass and no count is lost.
///
/// Thread-safety: any thread. Summaries are delivered outside the lock.
final class RepeatLimiter {
  static final int WINDOWS_MAX = 8_192;
  private static final int MESSAGE_CHARS_MAX = 300;
  private static final int FIELDS_MAX = 6;
  private static final int VALUE_CHARS_MAX = 260;

  /// Kafka's `LOCAL:PORT-REMOTE:PORT-THREAD-COUNT`, which its own classes put into messages.
  private static final Pattern CONNECTION_ID =
      Pattern.compile("(:\\d{1,5}-[\\w.:%\\[\\]]{3,60}):\\d{1,5}-\\d+-\\d+");

  /// A client's `NAME/IP:PORT`. Other nodes are logged by id, or by an address of another form.
  private static final Pattern SOCKET_ADDRESS = Pattern.compile("^([^/]*/[^/]*):\\d+$");

  /// The end of a window in which lines were suppressed, with the shortened text of the first.
  record Summary(
      Level level,
      String logger,
      String message,
      Map<String, String> fields,
      long count,
      Instant last) {}

  private static final class Window {
    final long beganNanos;
    int passed;
    @Nullable Summary summary;

    Window(long beganNanos) {
      this.beganNanos = beganNanos;
    }
  }

  private final int repeatsMax;
  private final long windowNanos;
  private final Consumer<Summary> summaries;

  /// Oldest first.
  private final LinkedHashMap<UUID, Window> windows = new LinkedHashMap<>();

  RepeatLimiter(int repeatsMax, Duration window, Consumer<Summary> summaries) {
    this.repeatsMax = repeatsMax;
    this.windowNanos = window.toNanos();
    this.summaries = summaries;
  }

  /// Whether to write the event.
  boolean admits(ILoggingEvent event, long nowNanos) {
    UUID identity = identity(event);
    endWindows(nowNanos);
    synchronized (this) {
      Window window = windows.computeIfAbsent(identity, _ -> new Window(nowNanos));
      if (window.passed < repeatsMax) {
        window.passed++;
        return true;
      }
      window.summary = counted(window.summary, event);
      return false;
    }
  }

  /// Ends the windows whose time is over, and the oldest ones if there are too many.
  void endWindows(long nowNanos) {
    List<Summary> ended = new ArrayList<>();
    synchronized (this) {
      while (!windows.isEmpty()
          && (windows.size() > WINDOWS_MAX
              || nowNanos - windows.firstEntry().getValue().beganNanos >= windowNanos)) {
        Summary summary = windows.pollFirstEntry().getValue().summary;
        if (summary != null) {
          ended.add(summary);
        }
      }
    }
    ended.forEach(summaries);
  }

  void endAllWindows(long nowNanos) {
    endWindows(nowNanos + windowNanos);
  }

  private static Summary counted(@Nullable Summary before, ILoggingEvent event) {
    if (before != null) {
      return new Summary(
          before.level(),
          before.logger(),
          before.message(),
          before.fields(),
          before.count() + 1,
          event.getInstant());
    }
    return new Summary(
        event.getLevel(),
        event.getLoggerName(),
        LogEvents.shorten(LogEvents.message(event), MESSAGE_CHARS_MAX),
        LogEvents.fields(event, FIELDS_MAX, value -> LogEvents.shorten(value, VALUE_CHARS_MAX)),
        1,
        event.getInstant());
  }

  /// A digest, because a line can be of any length.
  private static UUID identity(ILoggingEvent event) {
    List<String> parts = new ArrayList<>();
    parts.add(event.getLevel().toString());
    parts.add(event.getLoggerName());
    parts.add(LogEvents.message(event));
    LogEvents.fields(event)
        .forEach((key, value) -> parts.add(key + "=" + (key.equals("peer") ? host(value) : value)));
    for (IThrowableProxy cause = event.getThrowableProxy();
        cause != null;
        cause = cause.getCause()) {
      parts.add(cause.getClassName() + ": " + cause.getMessage());
    }
    String text = CONNECTION_ID.matcher(String.join("\0", parts)).replaceAll("$1");
    return UUID.nameUUIDFromBytes(text.getBytes(StandardCharsets.UTF_8));
  }

  private static String host(String peer) {
    return SOCKET_ADDRESS.matcher(peer).replaceFirst("$1");
  }
}
