package io.floe.cli.transaction;

import static io.floe.model.transaction.TransactionState.COMPLETE_ABORT;
import static io.floe.model.transaction.TransactionState.ONGOING;
import static io.floe.model.transaction.TransactionState.PREPARE_ABORT;
import static io.floe.model.transaction.TransactionState.PREPARE_COMMIT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.floe.adminclient.TransactionDetails;
import io.floe.adminclient.TransactionSummary;
import io.floe.cli.output.CommandFailure;
import io.floe.cli.output.ExitCodes;
import io.floe.cli.output.StandardOutput;
import java.io.ByteArrayOutputStream;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// The filters and the output of `floe transaction`.
final class TransactionCommandTest {
  private static final TransactionSummary OPEN =
      new TransactionSummary("a\u001b[2J\nb", "Ongoing", 7, 2, 1_000);
  private static final TransactionSummary IDLE = new TransactionSummary("idle", "Empty", 8, 1, -1);
  private static final TransactionDetails DETAILS =
      new TransactionDetails(OPEN, 3, 60_000, List.of(new TransactionDetails.Partition("t", 4)));

  private static String printed(boolean isJson, long now, Consumer<TransactionPrinter> print) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    print.accept(new TransactionPrinter(new StandardOutput(bytes), isJson, now));
    return bytes.toString(UTF_8);
  }

  @Test
  void listShowsAgesAndEscapesControlCharacters() {
    assertThat(printed(false, 3_500, printer -> printer.list(List.of(OPEN, IDLE))))
        .isEqualTo(
            """
                       id    state    age  producer  coordinator
            a\\u001b[2J\\nb  Ongoing  2.5 s         7            2
                     idle    Empty      -         8            1
            """);
  }

  @Test
  void describeShowsTheOpenTransaction() {
    assertThat(printed(false, 43_000, printer -> printer.describe(DETAILS)))
        .isEqualTo(
            """
            transactional id a\\u001b[2J\\nb: Ongoing, coordinator 2
            producer 7, epoch 3, timeout 1 minute
            open for 42 s, since 1970-01-01T00:00:01Z
            topic  partition
                t          4
            """);
    TransactionDetails idle = new TransactionDetails(IDLE, 0, 1_000, List.of());
    assertThat(printed(false, 0, printer -> printer.describe(idle)))
        .endsWith("no transaction is open\n");
  }

  @Test
  void jsonHasNoAgeWithoutATransactionAndNoNegativeAge() {
    assertThat(printed(true, 0, printer -> printer.list(List.of(IDLE))))
        .isEqualTo(
            "{\"transactionalId\":\"idle\",\"state\":\"Empty\",\"producerId\":8,"
                + "\"coordinator\":1,\"startMillis\":null,\"ageMillis\":null}\n");
    assertThat(printed(true, 500, printer -> printer.describe(DETAILS)))
        .endsWith(
            "\"startMillis\":1000,\"ageMillis\":0,\"producerEpoch\":3,\"timeoutMillis\":60000,"
                + "\"partitions\":[{\"topic\":\"t\",\"partition\":4}]}\n");
  }

  @Test
  void statesAreReadInAnySpelling() {
    assertThat(ListFilter.parse(List.of("ONGOING", "complete-abort"), null))
        .isEqualTo(new ListFilter(Set.of(ONGOING, COMPLETE_ABORT), -1));
    assertThat(ListFilter.parse(List.of("Open"), null).states())
        .containsExactly(ONGOING, PREPARE_COMMIT, PREPARE_ABORT);
  }

  @Test
  void aMinimumDurationSelectsOnlyOpenTransactions() {
    assertThat(ListFilter.parse(List.of(), "1m"))
        .isEqualTo(new ListFilter(Set.of(ONGOING, PREPARE_COMMIT, PREPARE_ABORT), 60_000));
    assertThat(ListFilter.parse(List.of("ongoing"), "0s"))
        .isEqualTo(new ListFilter(Set.of(ONGOING), 0));
  }

  @Test
  void aFilterThatCannotMatchIsAUsageError() {
    assertRefused(List.of("hanging"), null, "--state hanging: must be one of open, Empty, Ongoing");
    assertRefused(List.of(), "30", "--min-duration 30: must be a duration with a unit");
    assertRefused(List.of("empty"), "30s", "--min-duration selects open transactions");
  }

  private static void assertRefused(List<String> states, @Nullable String duration, String text) {
    assertThatThrownBy(() -> ListFilter.parse(states, duration))
        .hasMessageStartingWith(text)
        .isInstanceOfSatisfying(
            CommandFailure.class, e -> assertThat(e.exitCode()).isEqualTo(ExitCodes.USAGE));
  }
}
