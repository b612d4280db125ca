package io.floe.multijvm;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.floe.multijvm.cluster.Pyiceberg;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/// Compares the rows of a `debezium` table with those of its source, value by value. It ignores the
/// columns that the source does not have.
final class RowDifferences {
  private static final int SHOWN_CHARS_MAX = 80;

  private RowDifferences() {}

  /// A sentence for each difference.
  ///
  /// @param source see [SourceTable#rows]
  /// @param table see [Pyiceberg#rows]
  /// @param documents the columns whose text is compared as JSON
  static List<String> between(List<JsonNode> source, List<JsonNode> table, Set<String> documents)
      throws JsonProcessingException {
    List<String> differences = new ArrayList<>();
    Map<String, JsonNode> unmatched = new TreeMap<>();
    for (JsonNode row : table) {
      if (unmatched.put(row.path("id").toString(), row) != null) {
        differences.add("row " + row.path("id") + " is in the table twice");
      }
      if (row.has("_error")) {
        differences.add("row " + row.path("id") + " has the error " + row.get("_error"));
      }
    }
    for (JsonNode expected : source) {
      JsonNode id = expected.get("id");
      JsonNode row = unmatched.remove(id.toString());
      if (row == null) {
        differences.add("row " + id + " is not in the table");
        continue;
      }
      JsonNode rest = Pyiceberg.JSON.readTree(row.path("_json").asText("{}"));
      for (Map.Entry<String, JsonNode> column : expected.properties()) {
        String name = column.getKey();
        JsonNode value = value(row, rest, name);
        if (!isSame(column.getValue(), value, documents.contains(name))) {
          differences.add(
              "row %s has %s in %s, not %s"
                  .formatted(id, brief(value), name, brief(column.getValue())));
        }
      }
    }
    unmatched.keySet().forEach(id -> differences.add("row " + id + " is not in the source"));
    return differences;
  }

  /// The column's value, or an object with what the column and `_json` have.
  private static JsonNode value(JsonNode row, JsonNode rest, String name) {
    if (!rest.has(name)) {
      return row.has(name) ? row.get(name) : NullNode.getInstance();
    }
    ObjectNode both = Pyiceberg.JSON.createObjectNode().set("_json", rest.get(name));
    return row.has(name) ? both.set("column", row.get(name)) : both;
  }

  private static boolean isSame(JsonNode one, JsonNode other, boolean isDocument)
      throws JsonProcessingException {
    if (isDocument && one.isTextual() && other.isTextual()) {
      return isSame(
          Pyiceberg.JSON.readTree(one.asText()), Pyiceberg.JSON.readTree(other.asText()), false);
    }
    return one.equals(RowDifferences::compareScalars, other);
  }

  /// 1 and 1.0 are the same number.
  private static int compareScalars(JsonNode one, JsonNode other) {
    if (one.isNumber() && other.isNumber()) {
      return one.decimalValue().compareTo(other.decimalValue());
    }
    return one.equals(other) ? 0 : 1;
  }

  private static String brief(JsonNode value) {
    String text = value.toString();
    return text.length() <= SHOWN_CHARS_MAX ? text : text.substring(0, SHOWN_CHARS_MAX) + "…";
  }
}
