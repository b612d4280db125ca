package io.floe.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.floe.multijvm.cluster.Pyiceberg;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class RowDifferencesTest {
  @Test
  void acceptsOtherLayoutsAndExtraColumns() throws IOException {
    assertThat(
            between(
                "{'id': 1, 'a': [1.0], 'b': null, 'c': {'_json': 5}, 'doc': '[1, 2]'}",
                "{'id': 1, 'a': [1], '_json': '{\\'c\\': 5}', 'doc': '[1,2]', 'a__int': 7}"))
        .isEmpty();
  }

  @Test
  void findsMissingExtraDoubledAndErrorRows() throws IOException {
    assertThat(between("{'id': 1}, {'id': 2}", "{'id': 2}, {'id': 2}, {'id': 3, '_error': 'x'}"))
        .containsExactlyInAnyOrder(
            "row 1 is not in the table",
            "row 2 is in the table twice",
            "row 3 has the error \"x\"",
            "row 3 is not in the source");
  }

  @Test
  void findsEachChangedValue() throws IOException {
    assertThat(
            between(
                "{'id': 1, 'a': 0.10000000000000000001, 'b': null, 'c': '', 'd': 7, 'e': 5,"
                    + " 'f': '[1, 2]', 'doc': '[1, 2]'}",
                "{'id': 1, 'a': 0.1, 'b': 0, 'd': '7', 'e': 5, '_json': '{\\'e\\': 5}',"
                    + " 'f': '[1,2]', 'doc': '[1, 3]'}"))
        .hasSize(7);
  }

  private static List<String> between(String source, String table) throws IOException {
    return RowDifferences.between(rows(source), rows(table), Set.of("doc"));
  }

  private static List<JsonNode> rows(String text) throws IOException {
    return Pyiceberg.JSON.readTree("[" + text.replace('\'', '"') + "]").valueStream().toList();
  }
}
