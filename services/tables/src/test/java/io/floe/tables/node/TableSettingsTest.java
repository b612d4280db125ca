package io.floe.tables.node;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class TableSettingsTest {
  private static List<String> check(String settings) {
    return new TableService()
        .check(
            ConfigFactory.parseString("floe { " + settings + " }")
                .withFallback(ConfigFactory.load()));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
      tables.url = lake | floe.tables.url must be s3://
      tables.url = "s3://lake" | floe.tables.s3.credentials-file
      tables { url = "file:/a", s3.region = x } | would have no effect
      tables.url = "file:/a#b" | a part of a URL
      tables.url = "file:/a/b", tiering.url = "file:///a/" | overlaps floe.tiering.url
      tables.url = "file:/c/../a", tiering.url = "file:/a/b" | overlaps floe.tiering.url
      tables.threads = 0 | floe.tables.threads is 0
      tables.profiles-dir = "/no/such/directory" | which is no directory
      """)
  void namesAMistake(String settings, String mistake) {
    assertThat(check(settings)).singleElement().asString().contains(mistake);
  }

  @Test
  void storesMayLieSideBySide() {
    assertThat(check("tables.url = \"file:/a/bc\", tiering.url = \"file:/a/b\"")).isEmpty();
  }
}
