package io.floe.cli.logging;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.jul.LevelChangePropagator;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.OutputStreamAppender;
import ch.qos.logback.core.UnsynchronizedAppenderBase;
import io.floe.api.jobs.Jobs;
import io.floe.api.jobs.Pace;
import io.floe.cli.process.FatalErrors;
import io.floe.http.diagnostics.LogLevel;
import io.floe.http.diagnostics.LogLine;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import org.slf4j.bridge.SLF4JBridgeHandler;
import org.slf4j.event.KeyValuePair;

/// The log of a node's process. It puts itself between the root logger and its appenders:
///
/// ```
///   SLF4J, System.Logger, java.util.logging ─┐                    ┌▶ recent lines
///   uncaught exceptions ─────────────────────┼─▶ RepeatLimiter ───┤
///   System.err, if the format is JSON ───────┘                    └▶ appenders of logback.xml
/// ```
///
/// For JSON it replaces the console appender, and leaves any others as they are.
///
/// Thread-safety: any thread.
public final class NodeLogging {
  private static final String OWN_LOGGER = NodeLogging.class.getName();

  private final LoggerContext context;
  private final List<Appender<ILoggingEvent>> appenders = new ArrayList<>();
  private final @Nullable RepeatLimiter limiter;
  private final RecentLines recent;
  private final LogLevels levels;
  private final LineStream standardError;
  private volatile @Nullable Integer nodeId;

  /// @param jsonTarget where lines go if the format is JSON
  NodeLogging(
      LoggerContext context,
      LogSettings settings,
      UnaryOperator<String> redaction,
      OutputStream jsonTarget) {
    this.context = context;
    this.limiter =
        settings.repeatsMax() == 0
            ? null
            : new RepeatLimiter(settings.repeatsMax(), settings.repeatWindow(), this::summarize);
    this.recent = new RecentLines(redaction);
    this.levels = new LogLevels(context, System::currentTimeMillis, this::announce);
    this.standardError =
        new LineStream(line -> limit(event(Level.WARN, "stderr", line, null, Map.of())));
    // At DEBUG these write records, session tokens and the keys from STS, so they inherit no level.
    for (String name : List.of("wire", "headers")) {
      Logger http = context.getLogger("org.apache.hc.client5.http." + name);
      if (http.getLevel() == null) {
        http.setLevel(Level.WARN);
      }
    }
    settings
        .levels()
        .forEach((name, level) -> context.getLogger(name).setLevel(Level.valueOf(level)));

    Logger root = context.getLogger(Logger.ROOT_LOGGER_NAME);
    root.iteratorForAppenders().forEachRemaining(appenders::add);
    List<Appender<ILoggingEvent>> configured = List.copyOf(appenders);
    if (settings.isJson()) {
      appenders.removeIf(appender -> appender instanceof ConsoleAppender);
      appenders.add(jsonAppender(jsonTarget));
    }
    Appender<ILoggingEvent> front =
        new UnsynchronizedAppenderBase<>() {
          @Override
          protected void append(ILoggingEvent event) {
            limit(event);
          }
        };
    front.setContext(context);
    front.start();
    root.addAppender(front);
    configured.forEach(root::detachAppender);
  }

  /// Takes over the logging of this JVM, until it ends. Call it on the main thread.
  ///
  /// @param nodeId null if it is not known yet
  /// @param redaction removes secrets from the lines that the admin API shows
  public static NodeLogging install(
      LogSettings settings, @Nullable Integer nodeId, UnaryOperator<String> redaction) {
    LoggerContext context = (LoggerContext) LoggerFactory.getILoggerFactory();
    NodeLogging logging = new NodeLogging(context, settings, redaction, System.err);
    logging.nodeId = nodeId;
    if (settings.isJson()) {
      System.setErr(new PrintStream(logging.standardError, false, StandardCharsets.UTF_8));
    }
    bridgeJavaUtilLogging(context);
    FatalErrors.install(
        (thread, thrown) -> logging.write(logging.uncaught(thread, thrown)),
        (thread, thrown) -> logging.limit(logging.uncaught(thread, thrown)));
    new Jobs(Thread.ofVirtual().factory())
        .repeat("logging", Pace.every(Duration.ofSeconds(1)).delayed(), logging::tick);
    return logging;
  }

  private static void bridgeJavaUtilLogging(LoggerContext context) {
    SLF4JBridgeHandler.removeHandlersForRootLogger();
    SLF4JBridgeHandler.install();
    LevelChangePropagator propagator = new LevelChangePropagator();
    propagator.setContext(context);
    propagator.start();
    context.addListener(propagator);
  }

  private Appender<ILoggingEvent> jsonAppender(OutputStream target) {
    OutputStreamAppender<ILoggingEvent> appender = new OutputStreamAppender<>();
    appender.setContext(context);
    appender.setEncoder(new JsonLogEncoder(this::nodeId));
    appender.setOutputStream(target);
    appender.start();
    return appender;
  }

  public @Nullable Integer nodeId() {
    return nodeId;
  }

  public void setNodeId(int id) {
    nodeId = id;
  }

  public LogLevels levels() {
    return levels;
  }

  public List<LogLine> recentLines() {
    return recent.lines();
  }

  /// Logs a warning about the configuration, whatever the levels are.
  public void warn(String message) {
    write(event(Level.WARN, OWN_LOGGER, message, null, Map.of()));
  }

  /// Logs why the process ends, whatever the levels are.
  public void fatal(String message, @Nullable Throwable cause) {
    write(event(Level.ERROR, OWN_LOGGER, message, cause, Map.of()));
  }

  /// Writes what is held back. Call it before the process ends.
  public void flush() {
    standardError.endLine();
    if (limiter != null) {
      limiter.endAllWindows(System.nanoTime());
    }
  }

  private ILoggingEvent uncaught(Thread thread, Throwable thrown) {
    String message = "uncaught exception in thread " + thread.getName();
    return event(Level.ERROR, OWN_LOGGER, message, thrown, Map.of());
  }

  private void tick() {
    levels.expire();
    if (limiter != null) {
      limiter.endWindows(System.nanoTime());
    }
  }

  private void limit(ILoggingEvent event) {
    if (limiter == null || limiter.admits(event, System.nanoTime())) {
      write(event);
    }
  }

  private void write(ILoggingEvent event) {
    recent.add(event);
    appenders.forEach(appender -> appender.doAppend(event));
  }

  private void summarize(RepeatLimiter.Summary summary) {
    Map<String, Object> fields = new LinkedHashMap<>(summary.fields());
    fields.put("suppressed", summary.count());
    fields.put("lastRepeat", summary.last().truncatedTo(ChronoUnit.MILLIS));
    String message = "suppressed repeats of: " + summary.message();
    write(event(summary.level(), summary.logger(), message, null, fields));
  }

  /// Written whatever the levels are, so that the log shows why it fell silent.
  private void announce(LogLevel level, String cause) {
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("logger", level.logger());
    fields.put("level", level.level());
    if (level.expiresAt() != null) {
      fields.put("until", Instant.ofEpochMilli(level.expiresAt()));
    }
    fields.put("cause", cause);
    limit(event(Level.INFO, OWN_LOGGER, "log level changed", null, fields));
  }

  private ILoggingEvent event(
      Level level,
      String logger,
      String message,
      @Nullable Throwable cause,
      Map<String, ?> fields) {
    LoggingEvent event =
        new LoggingEvent(OWN_LOGGER, context.getLogger(logger), level, message, cause, null);
    fields.forEach((key, value) -> event.addKeyValuePair(new KeyValuePair(key, value)));
    return event;
  }
}
