package io.floe.api.limits;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.floe.api.Caller;
import io.floe.api.admin.ClusterHealth;
import io.floe.api.admin.ClusterHealth.Finding;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.slf4j.LoggerFactory;

@Isolated
final class LimitRefusalsTest {
  private final Logger logger = (Logger) LoggerFactory.getLogger(LimitRefusals.class);
  private final ListAppender<ILoggingEvent> log = new ListAppender<>();
  private Duration elapsed = Duration.ZERO;
  private final LimitRefusals refusals =
      new LimitRefusals(
          () -> elapsed.toNanos(), () -> Instant.parse("2030-01-01T00:00:00.5Z").plus(elapsed));

  @BeforeEach
  void listen() {
    log.start();
    logger.addAppender(log);
  }

  @AfterEach
  void stopListening() {
    logger.detachAppender(log);
  }

  private List<String> lines() {
    return log.list.stream()
        .map(line -> line.getFormattedMessage() + " " + line.getKeyValuePairs())
        .toList();
  }

  @Test
  void namesTheSettingInTheLogAndInAFindingThatLeavesTheClusterHealthy() {
    Caller caller = new Caller("User:ann", "10.0.0.7", "kafka", "billing");
    refusals.record(Limit.OPEN_TRANSACTIONS, "5 are open (floe.transactions.max-open)", caller);

    assertThat(log.list).extracting(ILoggingEvent::getLevel).containsExactly(Level.WARN);
    assertThat(lines().getFirst())
        .startsWith("a request was refused by the setting floe.transactions.max-open ")
        .contains("User:ann at 10.0.0.7 with client id billing", "5 are open");
    Finding finding = refusals.findings().getFirst();
    assertThat(finding.kind()).isEqualTo("LIMIT_REACHED");
    assertThat(finding.what())
        .isEqualTo(
            "the setting floe.transactions.max-open refused a request at 2030-01-01T00:00:00Z"
                + " (5 are open)");
    assertThat(new ClusterHealth(refusals.findings(), List.of()).isHealthy()).isTrue();
  }

  @Test
  void logsEachLimitOnceAMinuteAndCountsEveryRefusalOfEveryThread() {
    IntStream.range(0, 10_000)
        .parallel()
        .forEach(i -> refusals.record(Limit.USERS, "full", "client " + i));
    elapsed = LimitRefusals.LOG_INTERVAL.minusNanos(1);
    refusals.record(Limit.USERS, "full", "late");
    refusals.record(Limit.ACLS, "full", "other");
    assertThat(lines()).hasSize(2);

    elapsed = LimitRefusals.LOG_INTERVAL;
    refusals.record(Limit.USERS, "still full", "last");

    assertThat(lines()).hasSize(3).last().asString().contains("users", "10002", "last");
    assertThat(refusals.findings().getFirst().what())
        .endsWith("refused 10002 requests, the last at 2030-01-01T00:01:00Z (still full)");
  }

  @Test
  void showsALimitUntilAnHourAfterItsLastRefusalAndThenCountsAgain() {
    refusals.record(Limit.USERS, "full", "a");
    elapsed = Duration.ofMinutes(30);
    refusals.record(Limit.USERS, "full", "a");
    elapsed = Duration.ofMinutes(89);
    assertThat(refusals.findings()).hasSize(1);
    elapsed = Duration.ofMinutes(90);
    assertThat(refusals.findings()).isEmpty();

    refusals.record(Limit.USERS, "full", "a");
    assertThat(refusals.findings().getFirst().what()).contains("refused a request");
  }

  @Test
  void boundsAClientsTextAndKeepsItsControlCharactersOut() {
    String hostile = "é{}%s\n\u001b[2J\u202e" + "x".repeat(100_000);
    refusals.record(Limit.ACLS, hostile, hostile);

    assertThat(List.of(lines().getFirst(), refusals.findings().getFirst().what()))
        .allSatisfy(text -> assertThat(text).contains("é{}%s??[2J?x", "x…").hasSizeLessThan(800));
  }
}
