package io.floe.cli.output;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.joran.JoranConfigurator;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.core.OutputStreamAppender;
import io.floe.cli.Floe;
import java.io.ByteArrayOutputStream;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.slf4j.event.KeyValuePair;

final class ControlCharactersTest {
  private static final String RAW = "a\nb\033[2J";
  private static final String ESCAPED = "a\\nb\\u001b[2J";

  @Test
  void escapesOnlyWhatATerminalWouldActOn() {
    assertThat(ControlCharacters.escape("\t\r\0\177\233" + (char) 0x202e + (char) 0x2066))
        .isEqualTo("\\t\\r\\u0000\\u007f\\u009b\\u202e\\u2066");
    assertThat(ControlCharacters.escape("Köln 😀 a\\b")).isEqualTo("Köln 😀 a\\b");
  }

  @Test
  void alignsTablesByTheEscapedText() {
    TextTable table = new TextTable("group", "state");
    table.row(RAW, "Empty");

    assertThat(table.lines()).containsExactly("        group  state", ESCAPED + "  Empty");
  }

  @Test
  void escapesLinesAndMessagesButNotData() {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (StandardOutput out = new StandardOutput(bytes)) {
      out.line(RAW);
      out.write(RAW.getBytes(UTF_8));
    }
    CapturedTerminal err = new CapturedTerminal();
    err.terminal().note(RAW);
    err.terminal().say(RAW);

    assertThat(bytes.toString(UTF_8)).isEqualTo(ESCAPED + "\n" + RAW);
    assertThat(err.lines()).containsExactly("floe: " + ESCAPED, "a", "b\\u001b[2J");
  }

  @Test
  void escapesMessagesValuesAndExceptionsInTheLog() throws Exception {
    LoggerContext context = new LoggerContext();
    JoranConfigurator configurator = new JoranConfigurator();
    configurator.setContext(context);
    configurator.doConfigure(Floe.class.getResource("/logback.xml"));
    Logger root = context.getLogger(Logger.ROOT_LOGGER_NAME);
    Exception failure = new IllegalStateException(RAW, new IllegalArgumentException(RAW));
    failure.addSuppressed(new ArithmeticException(RAW));
    LoggingEvent event =
        new LoggingEvent("", root, Level.WARN, "joined {}", failure, new Object[] {RAW});
    event.addKeyValuePair(new KeyValuePair("group", RAW));

    var appender = (OutputStreamAppender<ILoggingEvent>) root.getAppender("STDERR");
    List<String> lines = new String(appender.getEncoder().encode(event), UTF_8).lines().toList();

    assertThat(lines.getFirst()).endsWith("WARN  ROOT: joined " + ESCAPED + " group=" + ESCAPED);
    assertThat(lines)
        .containsOnlyOnce(
            "java.lang.IllegalStateException: " + ESCAPED,
            "\tSuppressed: java.lang.ArithmeticException: " + ESCAPED,
            "Caused by: java.lang.IllegalArgumentException: " + ESCAPED)
        .anyMatch(line -> line.startsWith("\tat "))
        .noneMatch(line -> line.contains("\033"));
  }
}
