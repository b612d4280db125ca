package io.floe.cli.logging;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import io.floe.api.Caller;
import io.floe.api.admin.Loggers;
import io.floe.http.diagnostics.LogLevel;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// The levels of the loggers, and the changes to them at run time.
///
/// Only a logger that exists can be changed, as in Kafka: a misspelled name is then an error, and
/// requests cannot fill the heap with loggers, which Logback never frees.
///
/// Thread-safety: any thread.
public final class LogLevels implements Loggers {
  /// @param original null if the logger inherited its level
  private record Change(@Nullable Level original, @Nullable Long expiresAt) {}

  private final LoggerContext context;
  private final LongSupplier clockMillis;
  private final BiConsumer<LogLevel, String> listener;
  private final Map<Logger, Change> changes = new HashMap<>();

  /// @param listener gets each new level and its cause
  LogLevels(
      LoggerContext context, LongSupplier clockMillis, BiConsumer<LogLevel, String> listener) {
    this.context = context;
    this.clockMillis = clockMillis;
    this.listener = listener;
  }

  /// The loggers that have a level of their own.
  public synchronized List<LogLevel> list() {
    return context.getLoggerList().stream()
        .filter(logger -> logger.getLevel() != null)
        .map(this::describe)
        .toList();
  }

  @Override
  public synchronized SortedMap<String, String> levels() {
    SortedMap<String, String> levels = new TreeMap<>();
    for (Logger logger : context.getLoggerList()) {
      String name = logger.getName().equals(Logger.ROOT_LOGGER_NAME) ? ROOT : logger.getName();
      levels.put(name, describe(logger).level().name());
    }
    return levels;
  }

  @Override
  public void set(Caller caller, String logger, String level) {
    set(logger, level, null, "set by " + caller.principal());
  }

  @Override
  public void reset(Caller caller, String logger) {
    reset(logger, "reset by " + caller.principal());
  }

  /// Sets a level, and replaces an earlier change.
  ///
  /// @param duration null for no limit
  /// @return null if there is no such logger
  public synchronized @Nullable LogLevel set(
      String name, String level, @Nullable Duration duration, String cause) {
    Logger logger = find(name);
    if (logger == null) {
      return null;
    }
    Change earlier = changes.get(logger);
    changes.put(
        logger,
        new Change(
            earlier == null ? logger.getLevel() : earlier.original(),
            duration == null ? null : clockMillis.getAsLong() + duration.toMillis()));
    logger.setLevel(Level.valueOf(level));
    listener.accept(describe(logger), cause);
    return describe(logger);
  }

  /// Undoes a change.
  ///
  /// @return null if there is no such logger
  public synchronized @Nullable LogLevel reset(String name, String cause) {
    Logger logger = find(name);
    if (logger == null) {
      return null;
    }
    undo(logger, cause);
    return describe(logger);
  }

  /// Undoes the changes whose time is over.
  synchronized void expire() {
    long now = clockMillis.getAsLong();
    Map.copyOf(changes)
        .forEach(
            (logger, change) -> {
              if (change.expiresAt() != null && change.expiresAt() <= now) {
                undo(logger, "expired");
              }
            });
  }

  private void undo(Logger logger, String cause) {
    Change change = changes.remove(logger);
    if (change != null) {
      logger.setLevel(change.original());
      listener.accept(describe(logger), cause);
    }
  }

  private @Nullable Logger find(String name) {
    return context.exists(
        name.equalsIgnoreCase(Logger.ROOT_LOGGER_NAME) ? Logger.ROOT_LOGGER_NAME : name);
  }

  private LogLevel describe(Logger logger) {
    Change change = changes.get(logger);
    return new LogLevel(
        logger.getName(),
        LogEvents.level(logger.getEffectiveLevel()),
        change != null,
        change == null ? null : change.expiresAt());
  }
}
