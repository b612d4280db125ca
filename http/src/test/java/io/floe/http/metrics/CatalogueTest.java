package io.floe.http.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.api.metrics.Metric;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class CatalogueTest {
  @Test
  void theReferencePageListsEveryMetricWithItsTypeAndLabels() throws IOException {
    List<List<String>> documented =
        Files.readAllLines(Path.of("../docs/reference/metrics.md")).stream()
            .filter(line -> line.startsWith("| `floe_"))
            .map(
                line ->
                    Arrays.stream(line.split("\\|", -1))
                        .skip(1)
                        .limit(3)
                        .map(String::strip)
                        .toList())
            .toList();
    assertThat(documented)
        .containsExactlyInAnyOrderElementsOf(
            Arrays.stream(Metric.values()).map(CatalogueTest::row).toList());
  }

  private static List<String> row(Metric metric) {
    return List.of(
        "`" + metric.exposedName() + "`",
        metric.type().name().toLowerCase(Locale.ROOT),
        metric.labels().stream().map(label -> "`" + label + "`").collect(Collectors.joining(", ")));
  }
}
