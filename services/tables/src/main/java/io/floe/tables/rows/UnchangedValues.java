package io.floe.tables.rows;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.floe.schemas.format.InvalidValue;
import io.floe.schemas.format.Shape.Scalar;
import io.floe.schemas.format.ValueBudget;
import io.floe.schemas.shape.JsonTrees;
import io.floe.schemas.shape.ShapeJson;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.IntStream;
import org.apache.iceberg.Schema;
import org.apache.iceberg.StructLike;
import org.apache.iceberg.data.GenericRecord;
import org.apache.iceberg.types.Types.NestedField;
import org.jspecify.annotations.Nullable;

/// Finds and replaces the placeholders that Debezium sends for large values which an update did not
/// change. PostgreSQL leaves such values out of its log.
public final class UnchangedValues {
  private static final String TEXT = "__debezium_unavailable_value";
  private static final byte[] BYTES = TEXT.getBytes(UTF_8);
  private static final String BASE64 = Base64.getEncoder().encodeToString(BYTES);
  private static final String UUID_TEXT = UUID.nameUUIDFromBytes(BYTES).toString();
  private static final String HSTORE = "{\"" + TEXT + "\":\"" + TEXT + "\"}";

  /// An array of numbers has an element for each byte. This is its start in JSON.
  private static final String NUMBERS = "[95,95,100,";

  private UnchangedValues() {}

  /// The columns, and the properties of `_json`, that have a placeholder.
  public static Set<String> in(StructLike row, Schema schema) {
    Set<String> names = Set.of();
    List<NestedField> columns = schema.columns();
    for (int i = 0; i < columns.size(); i++) {
      Object value = row.get(i, Object.class);
      String name = columns.get(i).name();
      if (isPlaceholder(value) && Columns.INITIAL.findField(name) == null) {
        names = with(names, name);
      } else if (value instanceof String json && name.equals(Columns.JSON) && mayHaveOne(json)) {
        for (Map.Entry<String, JsonNode> property : object(json).properties()) {
          names = isPlaceholder(property.getValue()) ? with(names, property.getKey()) : names;
        }
      }
    }
    return names;
  }

  private static Set<String> with(Set<String> names, String name) {
    Set<String> more = names.isEmpty() ? new LinkedHashSet<>() : names;
    more.add(name);
    return more;
  }

  private static boolean mayHaveOne(String json) {
    return json.contains(TEXT)
        || json.contains(BASE64)
        || json.contains(UUID_TEXT)
        || json.contains(NUMBERS);
  }

  private static boolean isPlaceholder(@Nullable Object value) {
    return switch (value) {
      case String text -> text.equals(TEXT) || text.equals(HSTORE);
      case ByteBuffer bytes ->
          bytes.remaining() == BYTES.length && bytes.equals(ByteBuffer.wrap(BYTES));
      case List<?> list when list.size() == 1 ->
          isPlaceholder(list.getFirst()) || UUID_TEXT.equals(list.getFirst());
      case List<?> list ->
          list.size() == BYTES.length
              && IntStream.range(0, BYTES.length).allMatch(i -> isByte(list.get(i), BYTES[i]));
      case Map<?, ?> map -> map.size() == 1 && map.containsKey(TEXT);
      case JsonNode node when node.isArray() ->
          isPlaceholder(node.valueStream().map(UnchangedValues::plain).toList());
      case JsonNode node when node.isObject() -> node.size() == 1 && node.has(TEXT);
      case JsonNode node -> isPlaceholder(plain(node));
      case null, default -> false;
    };
  }

  private static Object plain(JsonNode node) {
    return node.isNumber()
        ? node.numberValue()
        : node.asText().equals(BASE64) ? TEXT : node.asText();
  }

  /// A decimal without a scale is text.
  private static boolean isByte(@Nullable Object element, byte expected) {
    return element instanceof Number number
        ? number.doubleValue() == expected
        : Byte.toString(expected).equals(element);
  }

  /// A copy of a row that has all columns of a later schema, and that [#copy] can change.
  public static StructLike widened(StructLike row, Schema schema) {
    StructLike copy = GenericRecord.create(schema);
    for (int i = 0; i < row.size(); i++) {
      copy.set(i, Widening.to(schema.columns().get(i).type(), row.get(i, Object.class)));
    }
    return copy;
  }

  /// Takes a value from an earlier row of the same schema, and returns whether that row had it. If
  /// not, the value becomes null.
  public static boolean copy(String name, @Nullable StructLike from, StructLike to, Schema schema) {
    int column = Columns.INITIAL.findField(name) == null ? Columns.position(name, schema) : -1;
    int jsonColumn = Columns.position(Columns.JSON, schema);
    Object value = from == null || column < 0 ? null : from.get(column, Object.class);
    JsonNode property = from == null ? null : object(from.get(jsonColumn, String.class)).get(name);
    boolean isKnown =
        (value != null || property != null) && !isPlaceholder(value) && !isPlaceholder(property);
    if (column >= 0) {
      to.set(column, isKnown ? value : null);
    }
    ObjectNode json = object(to.get(jsonColumn, String.class));
    boolean isChanged = isKnown && property != null;
    if (isChanged) {
      json.set(name, property);
    }
    if (isChanged || json.remove(name) != null) {
      to.set(jsonColumn, json.isEmpty() ? null : ShapeJson.print(Scalar.JSON, json, budget()));
    }
    return isKnown;
  }

  /// Empty unless the text is an object within the limits of a record.
  private static ObjectNode object(@Nullable String json) {
    try {
      if (json != null && JsonTrees.parse(json, budget()) instanceof ObjectNode object) {
        return object;
      }
    } catch (InvalidValue _) {
      // The caller then finds no value.
    }
    return JsonNodeFactory.instance.objectNode();
  }

  private static ValueBudget budget() {
    return new ValueBudget(Integer.MAX_VALUE);
  }
}
