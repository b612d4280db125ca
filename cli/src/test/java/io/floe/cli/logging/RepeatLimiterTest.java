package io.floe.cli.logging;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.LoggingEvent;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.slf4j.event.KeyValuePair;

final class RepeatLimiterTest {
  private static final Duration WINDOW = Duration.ofMinutes(1);

  private final Logger logger = new LoggerContext().getLogger("io.floe.Test");
  private final List<RepeatLimiter.Summary> summaries = new ArrayList<>();
  private final RepeatLimiter limiter = new RepeatLimiter(3, WINDOW, summaries::add);

  private LoggingEvent line(Level level, String template, Object... arguments) {
    return new LoggingEvent("", logger, level, template, null, arguments);
  }

  private LoggingEvent about(String key, Object value) {
    LoggingEvent event = line(Level.WARN, "closed");
    event.addKeyValuePair(new KeyValuePair(key, value));
    return event;
  }

  private long admitted(int count, IntFunction<LoggingEvent> lines) {
    return IntStream.range(0, count).filter(i -> limiter.admits(lines.apply(i), 0)).count();
  }

  @Test
  void countsAFloodThatStopsWhenItsWindowEnds() {
    assertThat(admitted(100, _ -> about("topic", "t"))).isEqualTo(3);
    limiter.endWindows(WINDOW.toNanos() - 1);
    assertThat(summaries).isEmpty();

    limiter.endWindows(WINDOW.toNanos());

    assertThat(summaries).hasSize(1);
    assertThat(summaries.getFirst().count()).isEqualTo(97);
    assertThat(summaries.getFirst().fields()).containsEntry("topic", "t");
    assertThat(limiter.admits(about("topic", "t"), WINDOW.toNanos())).isTrue();
  }

  @Test
  void passesEveryLineThatSaysSomethingNew() {
    assertThat(admitted(10, _ -> line(Level.WARN, "closed"))).isEqualTo(3);

    assertThat(admitted(1, _ -> line(Level.ERROR, "closed"))).isOne();
    assertThat(admitted(1_000, i -> about("partition", "t-" + i))).isEqualTo(1_000);
    assertThat(admitted(10, i -> line(Level.WARN, "node {} is down", i))).isEqualTo(10);
    assertThat(admitted(10, i -> about("peer", i))).isEqualTo(10);
    assertThat(admitted(10, i -> about("peer", "pekko://floe@host:" + i))).isEqualTo(10);
    assertThat(admitted(10, i -> about("peer", "/10.0.0." + i + ":5000"))).isEqualTo(10);
    assertThat(admitted(10, i -> failure(new IllegalStateException("x", new IOException("" + i)))))
        .isEqualTo(10);
  }

  private LoggingEvent failure(Throwable cause) {
    return new LoggingEvent("", logger, Level.WARN, "closed", cause, null);
  }

  @Test
  void takesTheConnectionsOfOneHostForRepeats() {
    assertThat(admitted(50, i -> about("peer", "/10.0.0.7:" + i))).isEqualTo(3);
    assertThat(admitted(50, i -> about("peer", "10.0.0.1:9092-10.0.0.7:" + i + "-0-" + i)))
        .isEqualTo(3);
    assertThat(admitted(50, i -> line(Level.WARN, "(channelId=[::1]:9092-[::1]:{}-0-{})", i, i)))
        .isEqualTo(3);
  }

  @Test
  void endsTheOldestWindowWhenThereAreTooManyAndKeepsLittleOfALine() {
    admitted(5, _ -> line(Level.WARN, "x".repeat(100_000)));

    admitted(RepeatLimiter.WINDOWS_MAX + 1, i -> about("partition", i));

    assertThat(summaries).hasSize(1);
    assertThat(summaries.getFirst().count()).isEqualTo(2);
    assertThat(summaries.getFirst().message()).hasSizeLessThan(1_000);
  }
}
