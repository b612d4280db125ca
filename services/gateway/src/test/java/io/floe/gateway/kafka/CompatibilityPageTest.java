package io.floe.gateway.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.Test;

final class CompatibilityPageTest {
  /// A row with a key, a name and versions.
  private static final Pattern REQUEST =
      Pattern.compile("(?m)^\\| (\\d+) \\| ([A-Z][A-Za-z]+) \\| ([\\d–]+) \\|");

  @Test
  void thePageListsEveryRequestWithItsVersions() throws IOException {
    Path page = Path.of(System.getProperty("floe.root"), "docs/reference/kafka-compatibility.md");
    // Only listeners with SASL serve these two.
    List<String> served =
        new ArrayList<>(List.of("17 SaslHandshake 0–1", "36 SaslAuthenticate 0–2"));
    for (ApiKeys api : SupportedApis.all()) {
      short oldest = SupportedApis.oldest(api);
      short newest = SupportedApis.newest(api);
      served.add(api.id + " " + api.name + " " + oldest + (oldest == newest ? "" : "–" + newest));
    }

    assertThat(REQUEST.matcher(Files.readString(page)).results())
        .map(row -> row.group(1) + " " + row.group(2) + " " + row.group(3))
        .containsExactlyInAnyOrderElementsOf(served);
  }
}
