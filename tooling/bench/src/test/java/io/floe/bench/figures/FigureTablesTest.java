package io.floe.bench.figures;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.floe.bench.report.Limit;
import io.floe.bench.report.Machine;
import io.floe.bench.report.Ratio;
import io.floe.bench.report.Report;
import io.floe.bench.report.Series;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class FigureTablesTest {
  private static final String MARKER = "<!-- figures:rates -->\n";
  private static final String COMPARE = "{compare run: bulk; rate; Floe; Kafka}";
  private static final String LIMIT = "{limit run: bulk; rate; Floe}";

  private boolean isMeasurement = true;
  private String commit = "0123456789ab";
  private double otherPercent = 20;
  private List<String> notes = List.of();

  private FigureTables tables(String template) {
    Series floe = new Series("bulk", "Floe", "rate", List.of(1000.0, 1234.0, 3000.0));
    Series kafka = new Series("bulk", "Kafka", "rate", List.of(2000.0, 2000.0, 2000.0));
    Report report =
        new Report(
            "server",
            "server --rounds 3",
            isMeasurement,
            new Machine("now", commit, "jdk", "kernel", "Xeon(R) Processor", 2, 1, "ext4"),
            Map.of(),
            List.of(
                floe,
                kafka,
                new Series("bulk", Series.OTHERS, "CPU", List.of(1.0, otherPercent)),
                new Series("read", "Floe", "rate", List.of(7.0)),
                new Series("small", "Floe", "rate", List.of(5.0)),
                new Series("small", Series.OTHERS, "CPU", List.of(1.0))),
            List.of(Ratio.of(floe, kafka, Ratio.Direction.AT_LEAST, 1.3)),
            List.of(Limit.alwaysAtMost(floe, 2000)),
            notes);
    return new FigureTables("# A comment.\n\n[rates]\n" + template + "\n", Map.of("run", report));
  }

  private String print(String template) {
    return tables(template).fill(MARKER).substring(MARKER.length()).strip();
  }

  @Test
  void replacesOnlyTheTableAfterAMarker() {
    assertThat(
            tables("| $ {median run: bulk; rate; Floe} |").fill(MARKER + "| 9 |\n| 8 |\n\n| 7 |\n"))
        .isEqualTo(MARKER + "| $ 1,230 |\n\n| 7 |\n");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '=',
      value = {
        "{max run: bulk; rate; Floe} = 3,000",
        "{median*0.001 run: bulk; rate; Floe} = 1.23",
        "{range run: bulk; rate; Floe} = 1,230 (1,000–3,000)",
        "{range run: bulk; rate; Kafka} = 2,000",
        "{ratio run: bulk; rate; Floe; Kafka} = 0.62",
        COMPARE + " = 1,230 | 2,000 | 0.62 (0.50–1.50) | ≥ 1.3, **missed**",
        LIMIT + " = 1,230 (1,000–3,000) | ≤ 2,000, **missed**",
        "{runs} = | [run](benchmarks/run.json) | `server --rounds 3` | `01234567` | 2 × Xeon |"
      })
  void prints(String template, String expected) {
    assertThat(print(template)).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource({
    "0.7449, 0.74",
    "9.996, 10.0",
    "99.96, 100",
    "19, 19",
    "79449, '79,400'",
    "-0.171, -0.17"
  })
  void rounds(double value, String expected) {
    assertThat(ReportFigures.number(value)).isEqualTo(expected);
  }

  @Test
  void flagsTheFiguresOfBusyRounds() {
    otherPercent = 21;

    assertThat(print(COMPARE)).contains("†");
    assertThat(print("{median run: read; rate; Floe}")).isEqualTo("7 †");
    assertThat(print("{median run: small; rate; Floe}")).isEqualTo("5");
  }

  @Test
  void flagsTheFiguresOfAColdRun() {
    notes = List.of("warm-up of Kafka: 1 s. " + Report.COLD);

    assertThat(print(LIMIT)).contains("†");
  }

  @Test
  void refusesAQuickRun() {
    isMeasurement = false;

    assertThatThrownBy(() -> print(LIMIT)).hasMessage("run is a quick run");
  }

  @Test
  void refusesUncommittedSources() {
    commit += "-dirty";

    assertThatThrownBy(() -> print(LIMIT)).hasMessage("run is not from committed sources");
  }

  @ParameterizedTest
  @CsvSource({
    "{median run: bulk; rate; Walrus}, run has no bulk; rate; Walrus",
    "{median walk: bulk; rate; Floe}, there is no report walk",
    "{mean run: bulk; rate; Floe}, there is no function mean",
    "{median bulk; rate; Floe}, the template rates has a malformed figure"
  })
  void refusesAFigureThatWasNotMeasured(String template, String message) {
    assertThatThrownBy(() -> print(template)).hasMessage(message);
  }

  @Test
  void refusesAnUnknownTemplate() {
    assertThatThrownBy(() -> tables(LIMIT).fill("<!-- figures:other -->\n"))
        .hasMessage("there is no template other");
  }

  @Test
  void namesWhatNoPageShows() {
    assertThat(tables(LIMIT).notShown()).contains("the template rates", "the report run");
    assertThat(notShown(LIMIT + "{ratio run: bulk; rate; Floe; Kafka}"))
        .singleElement()
        .asString()
        .startsWith("run: Ratio");
    assertThat(notShown(COMPARE)).singleElement().asString().startsWith("run: Limit");
    assertThat(notShown(COMPARE + LIMIT)).isEmpty();
  }

  private List<String> notShown(String template) {
    FigureTables tables = tables(template);
    var _ = tables.fill(MARKER);
    return tables.notShown();
  }
}
