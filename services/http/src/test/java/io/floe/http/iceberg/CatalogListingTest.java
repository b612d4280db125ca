package io.floe.http.iceberg;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.floe.http.rest.Json;
import io.floe.http.testing.FakeNode;
import io.floe.model.TopicId;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.TableState;
import io.floe.model.table.TableMode;
import io.floe.model.table.TableRecord;
import java.util.HashMap;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/// The node has no table service, so a listing can only come from its metadata.
final class CatalogListingTest {
  private final FakeNode node =
      node(
          table("a", "", "file:/a", false),
          table("b", "", "file:/b", false),
          table("dropping", "", "file:/d", true),
          table("external", "lake", "file:/e", false),
          table("uncommitted", "", "", false),
          table("z", "", "file:/z", false));

  @Test
  void listsOnlyTablesThatCanBeLoaded() {
    assertThat(list("").findValuesAsText("name")).containsExactly("a", "b", "z");
  }

  @Test
  void pagesOnlyForAClientThatSendsAToken() {
    JsonNode first = list("?pageSize=2&pageToken=");
    assertThat(first.findValuesAsText("name")).containsExactly("a", "b");
    JsonNode last = list("?pageSize=1&pageToken=" + first.get("next-page-token").asText());
    assertThat(last.findValuesAsText("name")).containsExactly("z");
    assertThat(last.get("next-page-token").isNull()).isTrue();
    assertThat(list("?pageSize=2").get("identifiers")).hasSize(3);
    assertThat(list("?pageSize=0&pageToken=").get("field").asText()).isEqualTo("pageSize");
  }

  private JsonNode list(String query) {
    return Json.parse(node.send("GET", "/iceberg/v1/namespaces/floe/tables" + query, "").body());
  }

  private static FakeNode node(TableRecord... tables) {
    MetadataState.Draft draft = MetadataState.EMPTY.draft();
    for (TableRecord table : tables) {
      draft.tables = new TableState(draft.tables.byName().plus(table.name(), table));
    }
    return new FakeNode(1, new HashMap<>(), draft.done(), null, CatalogRoutes.all());
  }

  private static TableRecord table(String name, String catalog, String file, boolean isDropping) {
    TopicId topic = new TopicId(new UUID(1, name.hashCode()));
    return new TableRecord(
        name,
        topic,
        TableMode.APPEND,
        catalog,
        "file:/",
        "cluster",
        1,
        file,
        List.of(),
        false,
        isDropping);
  }
}
