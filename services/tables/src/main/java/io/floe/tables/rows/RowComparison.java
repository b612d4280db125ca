package io.floe.tables.rows;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.floe.model.batch.RecordCursor;
import io.floe.model.table.TableMode;
import io.floe.schemas.format.InvalidValue;
import io.floe.schemas.format.ValueBudget;
import io.floe.schemas.shape.JsonTrees;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.apache.iceberg.Schema;
import org.apache.iceberg.StructLike;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.Types.NestedField;
import org.jspecify.annotations.Nullable;

/// Decides whether a stored row has the headers and values of its record.
///
/// The record is converted again, with the table's present columns. A row does not say which JSON
/// Schema was the latest when it was written, so bare JSON is tried with each, and with none.
///
/// A table does not say which columns are another engine's either. A value that its record lacks is
/// therefore a difference only if some record fills that column, which is known at the end.
///
/// Thread-safety: none.
public final class RowComparison {
  /// The result for one row.
  public sealed interface Verdict {}

  /// The row matches, apart from what [#strayValues] may report.
  public record Same() implements Verdict {}

  /// The row does not match.
  public record Different(String problem) implements Verdict {}

  /// The record can no longer be converted, as after the deletion of its schema.
  public record Unreadable(String problem) implements Verdict {}

  /// These identify a row, which the caller has done. Only the presence of an error is compared.
  private static final Set<String> SKIPPED =
      Set.of(Columns.PARTITION, Columns.OFFSET, Columns.TIMESTAMP, Columns.KEY, Columns.ERROR);

  private final TableMode mode;
  private final RowConverter converter;
  private final Schema table;
  private final ReplacedColumns replaced;
  private final int valueAt;
  private final int errorAt;

  /// The names of columns that were dropped or renamed, with the values that they had.
  private final Set<String> droppedNames = new HashSet<>();

  /// The ids of the columns that a record has filled.
  private final BitSet filled = new BitSet();

  /// By column id, the problem of the first row that has a value which its record lacks.
  private final Map<Integer, String> strays = new TreeMap<>();

  // The same two, for the conversion that is being tried.
  private final BitSet triedFilled = new BitSet();
  private final BitSet triedStrays = new BitSet();

  private List<Integer> jsonSchemaIds = List.of();

  /// @param converter has converted nothing yet, and is not used by anything else
  /// @param history the schemas that the table has had
  public RowComparison(TableMode mode, RowConverter converter, List<Schema> history) {
    this.mode = mode;
    this.converter = converter.replaying();
    TableColumns columns = converter.columns();
    replaced = columns.replaced();
    table = converter.schema();
    valueAt = Columns.position(Columns.VALUE, table);
    errorAt = Columns.position(Columns.ERROR, table);
    for (Schema earlier : history) {
      earlier
          .idToName()
          .forEach(
              (id, name) -> {
                if (!name.equals(table.findColumnName(id)) && !columns.hasRenamed(id)) {
                  droppedNames.add(name);
                }
              });
    }
  }

  /// Errors: those of [SchemaSource#latest].
  ///
  /// @param stored has all columns of the table
  public Verdict compare(int partition, RecordCursor record, StructLike stored) {
    Set<String> placeholders = placeholders(stored, table);
    if (!placeholders.isEmpty()) {
      return new Different(
          at(
              partition,
              record,
              placeholders.iterator().next() + " has Debezium's placeholder instead of its value"));
    }
    Verdict verdict = attempt(partition, record, stored);
    ValueReader reader = converter.reader();
    if (verdict instanceof Same || !reader.wasBareJson()) {
      return verdict;
    }
    if (jsonSchemaIds.isEmpty()) {
      jsonSchemaIds = reader.jsonSchemaIds();
    }
    // The schema that matches stays in use, because the next row probably has it too.
    int closest = reader.schemaId();
    int mostFilled = triedFilled.cardinality();
    for (int id : jsonSchemaIds) {
      reader.assumeJsonSchema(id);
      Verdict other = attempt(partition, record, stored);
      if (other instanceof Same) {
        return other;
      }
      if (other instanceof Different
          && (verdict instanceof Unreadable || triedFilled.cardinality() > mostFilled)) {
        verdict = other;
        closest = id;
        mostFilled = triedFilled.cardinality();
      }
    }
    reader.assumeJsonSchema(closest);
    return verdict;
  }

  /// After the last row: for each column that records fill, a row with a value that its record
  /// lacks.
  public List<String> strayValues() {
    List<String> problems = new ArrayList<>();
    strays.forEach(
        (id, problem) -> {
          if (filled.get(id)) {
            problems.add(problem);
          }
        });
    return problems;
  }

  /// Release 0.4.0 dropped nanoseconds and the sign of zero.
  private Verdict attempt(int partition, RecordCursor record, StructLike stored) {
    Verdict verdict = convertAndCompare(partition, record, stored);
    if (!(verdict instanceof Different)) {
      return verdict;
    }
    converter.reader().assumeCoarse(true);
    try {
      return convertAndCompare(partition, record, stored) instanceof Same same ? same : verdict;
    } finally {
      converter.reader().assumeCoarse(false);
    }
  }

  private Verdict convertAndCompare(int partition, RecordCursor record, StructLike stored) {
    triedFilled.clear();
    triedStrays.clear();
    Row row = converter.convert(partition, record);
    boolean hasError = stored.get(errorAt, Object.class) != null;
    boolean hasBytes = stored.get(valueAt, Object.class) != null;
    StructLike expected = row.values();
    Set<String> unchanged = Set.of();
    if (hasError && (hasBytes || !record.hasValue())) {
      expected = errorRow(expected, record);
    } else if (row.kind() == Row.Kind.ERROR
        && !hasBytes
        && (!hasError || mode == TableMode.DEBEZIUM)) {
      // A row whose unchanged values were unknown has an error, but not its record's bytes.
      return new Unreadable(
          at(partition, record, String.valueOf(expected.get(errorAt, Object.class))));
    } else {
      unchanged = placeholders(expected, converter.schema());
      if (unchanged.isEmpty() && hasError != (row.kind() == Row.Kind.ERROR)) {
        return differs(partition, record, Columns.ERROR);
      }
    }
    String column = rowDifference(expected, stored, unchanged);
    if (column != null) {
      return differs(partition, record, column);
    }
    filled.or(triedFilled);
    for (int id = triedStrays.nextSetBit(0); id >= 0; id = triedStrays.nextSetBit(id + 1)) {
      strays.computeIfAbsent(id, each -> differs(partition, record, name(each)).problem());
    }
    return new Same();
  }

  /// An earlier release or an earlier registry may have refused a record that is good today.
  private StructLike errorRow(StructLike converted, RecordCursor record) {
    List<NestedField> columns = converter.schema().columns();
    for (int i = 0; i < columns.size(); i++) {
      if (!columns.get(i).name().equals(Columns.HEADERS)) {
        converted.set(i, i == valueAt ? record.value() : null);
      }
    }
    return converted;
  }

  /// The name of a column that differs, or null.
  private @Nullable String rowDifference(
      StructLike expected, StructLike stored, Set<String> unchanged) {
    List<NestedField> columns = converter.schema().columns();
    String first = null;
    for (int i = 0; i < columns.size(); i++) {
      NestedField column = columns.get(i);
      String name = column.name();
      Object wanted = expected.get(i, Object.class);
      Object found = i < stored.size() ? stored.get(i, Object.class) : null;
      String differing = null;
      if (name.equals(Columns.JSON)) {
        differing = isSameJson((String) wanted, (String) found, unchanged) ? null : name;
      } else if (name.equals(Columns.VALUE) || name.equals(Columns.HEADERS)) {
        differing = difference(column.fieldId(), column.type(), wanted, found);
      } else if (!SKIPPED.contains(name) && !isUnchanged(name, unchanged)) {
        differing = fieldDifference(column, wanted, found);
      }
      first = first == null ? differing : first;
    }
    return first;
  }

  /// A replaced column passes its unchanged value on.
  private static boolean isUnchanged(String column, Set<String> unchanged) {
    return !unchanged.isEmpty()
        && unchanged.stream().map(ColumnNames::stemOf).anyMatch(ColumnNames.stemOf(column)::equals);
  }

  private @Nullable String fieldDifference(
      NestedField field, @Nullable Object wanted, @Nullable Object found) {
    int id = field.fieldId();
    if (wanted == null) {
      if (found != null && name(id).startsWith(Columns.HEADERS + ".")) {
        return name(id);
      }
      if (found != null && !replaced.contains(id)) {
        triedStrays.set(id);
      }
      return null;
    }
    if (found == null) {
      return droppedNames.contains(name(id)) ? null : name(id);
    }
    triedFilled.set(id);
    return difference(id, field.type(), wanted, found);
  }

  private @Nullable String difference(
      int id, Type type, @Nullable Object wanted, @Nullable Object found) {
    String differing = null;
    if (wanted instanceof StructLike left && found instanceof StructLike right) {
      List<NestedField> fields = type.asStructType().fields();
      for (int i = 0; i < fields.size() && differing == null; i++) {
        differing =
            fieldDifference(
                fields.get(i),
                left.get(i, Object.class),
                i < right.size() ? right.get(i, Object.class) : null);
      }
    } else if (wanted instanceof List<?> left && found instanceof List<?> right) {
      differing = left.size() == right.size() ? null : name(id);
      for (int i = 0; i < left.size() && differing == null; i++) {
        differing = difference(id, type.asListType().elementType(), left.get(i), right.get(i));
      }
    } else if (wanted instanceof Map<?, ?> left && found instanceof Map<?, ?> right) {
      differing = left.keySet().equals(right.keySet()) ? null : name(id);
      for (var entries = left.entrySet().iterator(); entries.hasNext() && differing == null; ) {
        Map.Entry<?, ?> entry = entries.next();
        differing =
            difference(
                id, type.asMapType().valueType(), entry.getValue(), right.get(entry.getKey()));
      }
    } else if (!Objects.equals(widest(wanted), widest(found))) {
      differing = name(id);
    }
    return differing;
  }

  /// A schema that is only tried can widen a column for the converter, but not in the table.
  private static @Nullable Object widest(@Nullable Object value) {
    return switch (value) {
      case Integer number -> number.longValue();
      case Float number -> number.doubleValue();
      case BigDecimal number -> number.stripTrailingZeros();
      case null, default -> value;
    };
  }

  /// The text differs if unchanged values were put into it.
  private static boolean isSameJson(
      @Nullable String wanted, @Nullable String found, Set<String> unchanged) {
    if (Objects.equals(wanted, found)) {
      return true;
    }
    try {
      return !unchanged.isEmpty()
          && without(unchanged, wanted)
              .equals(
                  (left, right) -> isSameScalar(left, right) ? 0 : 1, without(unchanged, found));
    } catch (InvalidValue _) {
      return false;
    }
  }

  private static boolean isSameScalar(JsonNode left, JsonNode right) {
    return left.equals(right)
        || (isFinite(left)
            && isFinite(right)
            && left.decimalValue().compareTo(right.decimalValue()) == 0);
  }

  private static boolean isFinite(JsonNode node) {
    return node.isNumber() && Double.isFinite(node.doubleValue());
  }

  private static JsonNode without(Set<String> names, @Nullable String json) {
    JsonNode tree =
        json == null
            ? JsonNodeFactory.instance.objectNode()
            : JsonTrees.parse(json, new ValueBudget(Integer.MAX_VALUE));
    return tree instanceof ObjectNode object ? object.remove(names) : tree;
  }

  private Set<String> placeholders(StructLike row, Schema schema) {
    return mode == TableMode.DEBEZIUM ? UnchangedValues.in(row, schema) : Set.of();
  }

  private String name(int columnId) {
    return converter.schema().findColumnName(columnId);
  }

  private static Different differs(int partition, RecordCursor record, String column) {
    return new Different(at(partition, record, "column " + column + " differs from the record"));
  }

  private static String at(int partition, RecordCursor record, String problem) {
    return "offset " + record.offset() + " of partition " + partition + ": " + problem;
  }
}
