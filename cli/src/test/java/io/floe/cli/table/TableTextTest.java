package io.floe.cli.table;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.api.table.TableStatus.Contents;
import io.floe.http.rest.Json;
import io.floe.http.v1.admin.TableView;
import java.util.List;
import org.junit.jupiter.api.Test;

final class TableTextTest {
  private static TableView table(String moreContents) {
    String json =
        """
        {"committedAtMillis":1,"rows":2,"errorRows":0,"skippedOffsets":0,"files":1,"sizeBytes":9,"columns":[]
        """;
    Contents contents = Json.read((json + moreContents + "}").getBytes(UTF_8), Contents.class);
    return new TableView(
        "orders", "debezium", null, null, "running", null, 1, 0, 0, contents, List.of());
  }

  @Test
  void everyCommandMentionsWarnings() {
    TableView table = table(",\"warnings\":[\"one\",\"two\"]");

    assertThat(TableText.status(table))
        .startsWith("table orders is running", "warning: one", "warning: two");
    assertThat(TableText.list(List.of(table)))
        .endsWith(
            "table orders may differ from its source: 'floe table status orders' shows 2 warnings");
    assertThat(TableText.flushed(table).getFirst()).endsWith("; 2 warnings");
  }

  @Test
  void theStatusFromAnEarlierReleaseHasNoWarnings() {
    TableView table = table("");

    assertThat(TableText.status(table).toString()).doesNotContain("warning");
    assertThat(TableText.list(List.of(table))).hasSize(2);
  }
}
