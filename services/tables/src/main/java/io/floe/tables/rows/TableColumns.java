package io.floe.tables.rows;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.UncheckedIOException;
import org.apache.iceberg.Schema;

/// A table's schema with its [ColumnHistory]. Immutable.
public final class TableColumns {
  private static final ObjectMapper JSON =
      JsonMapper.builder()
          .enable(DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES)
          .enable(DeserializationFeature.FAIL_ON_MISSING_CREATOR_PROPERTIES)
          .build();

  private final Schema schema;
  private final int lastColumnId;
  final ColumnHistory history;

  TableColumns(Schema schema, int lastColumnId, ColumnHistory history) {
    this.schema = schema;
    this.lastColumnId = lastColumnId;
    this.history = history;
  }

  /// Errors: `IllegalArgumentException` unless `history` is a result of [#historyText].
  public static TableColumns of(Schema schema, int lastColumnId, String history) {
    try {
      ColumnHistory parsed =
          history.isEmpty() ? ColumnHistory.EMPTY : JSON.readValue(history, ColumnHistory.class);
      if (parsed == null) {
        throw new IllegalArgumentException(history);
      }
      return new TableColumns(schema, lastColumnId, parsed);
    } catch (JsonProcessingException e) {
      throw new IllegalArgumentException(e);
    }
  }

  public Schema schema() {
    return schema;
  }

  public int lastColumnId() {
    return lastColumnId;
  }

  /// Empty if there is nothing to remember.
  public String historyText() {
    try {
      return history.equals(ColumnHistory.EMPTY) ? "" : JSON.writeValueAsString(history);
    } catch (JsonProcessingException e) {
      throw new UncheckedIOException(e);
    }
  }

  public ReplacedColumns replaced() {
    return new ReplacedColumns(schema, history.replacements());
  }

  /// These columns once every stored row has the values of the replaced ones.
  public TableColumns converted() {
    return new TableColumns(replaced().withNamesHandedOver(), lastColumnId, history);
  }

  /// Whether Floe has renamed a column, or will. Otherwise another engine did.
  boolean hasRenamed(int column) {
    return history.formerNames().stream().anyMatch(each -> each.column() == column)
        || history.replacements().stream()
            .anyMatch(each -> each.column() == column || each.by() == column);
  }

  /// Whether a key's columns and another key's are the same, although some may have been renamed.
  public boolean isSameKey(KeyColumns one, KeyColumns other) {
    if (!one.kinds().equals(other.kinds())) {
      return false;
    }
    for (int i = 0; i < one.names().size(); i++) {
      String left = one.names().get(i);
      String right = other.names().get(i);
      if (!left.equals(right) && isInSource(left) && isInSource(right)) {
        return false;
      }
    }
    return true;
  }

  private boolean isInSource(String field) {
    String stem = new ColumnNames(schema.columns(), true).stem(field);
    return history.source().columns().stream()
        .map(each -> schema.findColumnName(each.column()))
        .anyMatch(name -> name != null && ColumnNames.stemOf(name).equals(stem));
  }
}
