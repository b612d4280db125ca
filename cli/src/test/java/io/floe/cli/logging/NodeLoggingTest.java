package io.floe.cli.logging;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.util.LogbackMDCAdapter;
import ch.qos.logback.core.read.ListAppender;
import com.fasterxml.jackson.databind.JsonNode;
import io.floe.http.diagnostics.Level;
import io.floe.http.diagnostics.LogLevel;
import io.floe.http.diagnostics.LogLine;
import io.floe.http.rest.Json;
import java.io.ByteArrayOutputStream;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

final class NodeLoggingTest {
  private static final String HOSTILE =
      "a\"}\n{\"level\":\"X\\\033[2J\u0085\u2028\u202e\0 Köln 😀 {}";

  private final LoggerContext context = new LoggerContext();
  private final Logger logger = context.getLogger("io.floe.gateway.Test");
  private final ByteArrayOutputStream out = new ByteArrayOutputStream();

  private NodeLogging install(boolean isJson, int repeatsMax) {
    context.setMDCAdapter(new LogbackMDCAdapter());
    return new NodeLogging(
        context,
        new LogSettings(isJson, Map.of("io.floe", "info"), repeatsMax, Duration.ofHours(1)),
        text -> text.replace("hunter2", "(redacted)"),
        out);
  }

  private List<JsonNode> lines() {
    return out.toString(UTF_8).lines().map(line -> Json.parse(line.getBytes(UTF_8))).toList();
  }

  @Test
  void debuggingAllLibrariesLogsNoBytesOfRequestsToTheObjectStore() {
    install(true, 0).levels().set("ROOT", "debug", null, "a test");

    context.getLogger("org.apache.hc.client5.http.wire").debug("SecretAccessKey");
    context.getLogger("org.apache.hc.client5.http.headers").debug("X-Amz-Security-Token");
    context.getLogger("org.apache.hc.client5.http.impl").debug("connecting");

    assertThat(out.toString(UTF_8)).contains("connecting").doesNotContain("Secret", "Token");
  }

  @Test
  void writesAnyTextAsOneObjectWhosePairsReplaceNoFixedField() {
    install(true, 0).setNodeId(7);

    logger
        .atWarn()
        .setCause(new IllegalStateException(HOSTILE))
        .addKeyValue("node", 2)
        .addKeyValue("level", HOSTILE)
        .addKeyValue("level", "half \ud83d")
        .log("joined {}", HOSTILE);

    assertThat(out.toString(UTF_8)).doesNotContain("\033", "\u0085", "\u2028", "\u202e", "\0");
    assertThat(lines()).hasSize(1);
    JsonNode line = lines().getFirst();
    assertThat(Instant.parse(line.get("time").asText())).isAfter("2020-01-01T00:00:00Z");
    assertThat(line.get("level").asText()).isEqualTo("WARN");
    assertThat(line.get("node").intValue()).isEqualTo(7);
    assertThat(line.get("logger").asText()).isEqualTo(logger.getName());
    assertThat(line.get("thread").asText()).isEqualTo(Thread.currentThread().getName());
    assertThat(line.get("message").asText()).isEqualTo("joined " + HOSTILE);
    assertThat(line.get("exception").asText()).contains(HOSTILE, "\tat ");
    assertThat(line.at("/fields/node").textValue()).isEqualTo("2");
    assertThat(line.at("/fields/level").asText()).isEqualTo(HOSTILE);
    assertThat(line.at("/fields/level_").asText()).isEqualTo("half ?");
  }

  @Test
  void limitsRepeatsInTheTextFormatAndCountsThemAtTheEnd() {
    ListAppender<ILoggingEvent> configured = new ListAppender<>();
    configured.start();
    context.getLogger(Logger.ROOT_LOGGER_NAME).addAppender(configured);
    NodeLogging logging = install(false, 2);

    for (int i = 0; i < 9; i++) {
      logger.warn("again");
    }
    logging.flush();

    assertThat(configured.list)
        .map(ILoggingEvent::getFormattedMessage)
        .containsExactly("again", "again", "suppressed repeats of: again");
    assertThat(LogEvents.fields(configured.list.getLast())).containsEntry("suppressed", "7");
  }

  @Test
  void writesEveryRepeatWithoutALimit() {
    install(true, 0);
    for (int i = 0; i < 50; i++) {
      logger.warn("again");
    }
    assertThat(lines()).hasSize(50);
  }

  @Test
  void writesAFatalErrorAndAChangeOfLevelEvenIfLoggingIsOff() {
    NodeLogging logging = install(true, 1);

    logging.levels().set("io.floe", "OFF", null, "test");
    logger.error("hidden");
    logging.fatal("the end", null);

    assertThat(lines())
        .map(line -> line.get("message").asText())
        .containsExactly("log level changed", "the end");
  }

  @Test
  void keepsFewRecentLinesWithoutSecretsAndWarningsForLonger() {
    NodeLogging logging = install(false, 0);
    for (int i = 0; i < RecentLines.OLDER_WARNINGS_MAX + 5; i++) {
      logger.warn("warning {}", i);
    }
    for (int i = 0; i < RecentLines.LINES_MAX + 5; i++) {
      logger.info("effect {}", i);
    }
    context.getLogger("org.eclipse.jetty").debug("the bytes of a request");
    context.getLogger("org.apache.pekko.actor.ActorSystemImpl").info("all settings");
    logger
        .atInfo()
        .setCause(new IllegalStateException("hunter2"))
        .addKeyValue("password", "hunter2")
        .log("hunter2" + "x".repeat(100_000));

    List<LogLine> recent = logging.recentLines();
    assertThat(recent).hasSize(RecentLines.OLDER_WARNINGS_MAX + RecentLines.LINES_MAX);
    assertThat(recent.getFirst().message()).isEqualTo("warning 5");
    assertThat(recent.toString()).doesNotContain("hunter2", "bytes of a request", "all settings");
    assertThat(recent.getLast().message()).startsWith("(redacted)x").hasSizeLessThan(3_000);
  }

  @Test
  void restoresTheFirstLevelWhenTheLastChangeExpires() {
    install(false, 0);
    AtomicLong now = new AtomicLong();
    List<String> causes = new ArrayList<>();
    LogLevels levels = new LogLevels(context, now::get, (_, cause) -> causes.add(cause));

    levels.set("io.floe.gateway", "ERROR", Duration.ofSeconds(1), "first");
    levels.set("io.floe.gateway", "DEBUG", Duration.ofSeconds(5), "second");
    now.set(4_999);
    levels.expire();
    assertThat(logger.isDebugEnabled()).isTrue();
    assertThat(levels.list()).contains(new LogLevel("io.floe.gateway", Level.DEBUG, true, 5_000L));

    now.set(5_000);
    levels.expire();
    assertThat(logger.getEffectiveLevel()).isEqualTo(ch.qos.logback.classic.Level.INFO);
    assertThat(levels.list())
        .map(LogLevel::logger)
        .contains("ROOT", "io.floe")
        .doesNotContain("io.floe.gateway");
    assertThat(causes).containsExactly("first", "second", "expired");
  }

  @Test
  void createsNoLoggerForAnUnknownName() {
    LogLevels levels = install(false, 0).levels();

    assertThat(levels.set("io.floe.gatway", "DEBUG", null, "test")).isNull();
    assertThat(levels.reset("io.floe.gatway", "test")).isNull();
    assertThat(context.exists("io.floe.gatway")).isNull();
    assertThat(levels.reset("root", "test").logger()).isEqualTo("ROOT");
  }
}
