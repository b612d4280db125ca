package io.floe.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.api.metrics.Metric;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/// The alert rules and the dashboard against the catalogue and the runbook.
/// `MonitoringMultiJvmTest` runs them in Prometheus.
class MonitoringFilesTest {
  private static final String RULES = "config/monitoring/alerts.yml";
  private static final String METRIC = "(?<![\\w:])(floe_\\w+?)(?:_bucket)?\\b";
  private static final List<String> CATALOGUE =
      Arrays.stream(Metric.values()).map(Metric::exposedName).toList();

  private static List<String> find(String pattern, String file) throws IOException {
    String text = Files.readString(Path.of(System.getProperty("floe.root"), file));
    return Pattern.compile(pattern).matcher(text).results().map(each -> each.group(1)).toList();
  }

  @Test
  void rulesAndPanelsUseOnlyMetricsOfTheCatalogue() throws IOException {
    assertThat(find(METRIC, RULES)).isNotEmpty().isSubsetOf(CATALOGUE);
    assertThat(find(METRIC, "config/monitoring/dashboard.json")).isNotEmpty().isSubsetOf(CATALOGUE);
  }

  @Test
  void theTableOfAlertsHasEveryRuleWithItsSeverityAndDelay() throws IOException {
    List<String> rules =
        find("(?s)- alert: (.*?)annotations:", RULES).stream()
            .map(
                rule ->
                    rule.replaceFirst(
                        "(?s)(\\w+).*?(?:for: (\\d+)m\\s+)?labels:\\s+severity: (\\w+).*",
                        "$1 $3 $2"))
            .toList();

    assertThat(find("\n\\| \\[(Floe.*)", "docs/operating/alerts.md"))
        .map(row -> row.replaceFirst("].*? \\| (\\w+) \\|.*\\| (?:(\\d+) min )?\\|", " $1 $2"))
        .isNotEmpty()
        .isEqualTo(rules);
  }

  @Test
  void everyAlertHasARunbookEntryAndACaseThatFiresIt() throws IOException {
    List<String> alerts = find("- alert: (\\w+)", RULES);

    assertThat(find("\n## (Floe\\w+)", "docs/operating/alerts.md")).isNotEmpty().isEqualTo(alerts);
    assertThat(find("runbook: docs/operating/alerts.md#(\\w+)", RULES))
        .isEqualTo(alerts.stream().map(name -> name.toLowerCase(Locale.ROOT)).toList());
    assertThat(
            find(
                "alertname=\"(\\w+)",
                "multi-jvm-tests/src/test/resources/monitoring/alerts-test.yml"))
        .hasSameElementsAs(alerts);
  }
}
