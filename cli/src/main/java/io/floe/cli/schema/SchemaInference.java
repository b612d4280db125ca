package io.floe.cli.schema;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Proposes a JSON Schema that all of some objects match.
///
/// The registry lets a schema accept more, but never less. So the proposal allows only the fields
/// and types that were seen, and requires no field: a sample cannot show that one is always there.
final class SchemaInference {
  /// Fields, array elements and map values together. A table has at most 1,000 columns.
  static final int FIELDS_MAX = 900;

  static final int DEPTH_MAX = 16;
  static final int NAME_CHARS_MAX = 128;

  /// An object is a map if it has this many keys in the sample, all with values of one type, no key
  /// is in all objects, and the average key in less than one of [#MAP_SPARSENESS].
  private static final int MAP_KEYS_MIN = 20;

  private static final int MAP_SPARSENESS = 5;

  /// Numbers, times, IP addresses, UUIDs, hashes, e-mail addresses and paths.
  private static final Pattern DATA_KEY =
      Pattern.compile("-?\\d[\\d.:TZ+-]*+|[\\p{XDigit}-]{24,}+|[^@]++@.++|/.*+");

  private static final Pattern DATE = Pattern.compile("\\d{4}-\\d\\d-\\d\\d");
  private static final Pattern DATE_TIME =
      Pattern.compile(DATE + "T\\d\\d:\\d\\d:\\d\\d(\\.\\d{1,9})?(Z|[+-]\\d\\d:\\d\\d)");
  private static final String NULL = "null";

  /// @param isComplete whether every field was within the limits; the others may have any value
  record Proposal(ObjectNode schema, boolean isComplete) {}

  private int fieldsLeft = FIELDS_MAX;
  private boolean isComplete = true;

  private SchemaInference() {}

  static Proposal of(List<JsonNode> objects) {
    SchemaInference inference = new SchemaInference();
    ObjectNode schema = anything().put("$schema", "http://json-schema.org/draft-07/schema#");
    schema.setAll(inference.describe(objects, 0));
    return new Proposal(schema, inference.isComplete);
  }

  /// The schema of all the values that were seen at one place.
  private ObjectNode describe(List<JsonNode> values, int depth) {
    ObjectNode schema = anything();
    // Neither a long nor a double column could hold these; without a type they stay exact as text.
    if (values.stream().anyMatch(SchemaInference::isOutOfRange)) {
      return schema;
    }
    SequencedSet<String> types = types(values);
    if (types.size() == 1) {
      schema.put("type", types.getFirst());
    } else {
      types.forEach(schema.putArray("type")::add);
    }
    if (types.contains("string")) {
      List<JsonNode> present = only(values, value -> !value.isNull());
      if (areTimes(present, DATE_TIME, DateTimeFormatter.ISO_OFFSET_DATE_TIME)) {
        schema.put("format", "date-time");
      } else if (areTimes(present, DATE, DateTimeFormatter.ISO_LOCAL_DATE)) {
        schema.put("format", "date");
      }
    }
    if (types.contains("array")) {
      schema.set("items", describeElements(only(values, JsonNode::isArray), depth));
    }
    if (types.contains("object")) {
      describeObjects(only(values, JsonNode::isObject), schema, depth);
    }
    return schema;
  }

  private JsonNode describeElements(List<JsonNode> containers, int depth) {
    List<JsonNode> elements = elements(containers);
    if (elements.isEmpty()) {
      return BooleanNode.FALSE;
    }
    return reserve(1, depth) == 0 ? anything() : describe(elements, depth + 1);
  }

  private void describeObjects(List<JsonNode> objects, ObjectNode schema, int depth) {
    Map<String, List<JsonNode>> fields = new LinkedHashMap<>();
    for (JsonNode object : objects) {
      object.forEachEntry(
          (name, value) -> fields.computeIfAbsent(name, _ -> new ArrayList<>()).add(value));
    }
    if (isMap(objects, fields.keySet())) {
      schema.set("additionalProperties", describeElements(objects, depth));
      return;
    }
    boolean hasAll = !fields.keySet().removeIf(name -> name.length() > NAME_CHARS_MAX);
    Set<String> mostFrequent =
        fields.entrySet().stream()
            .sorted(Comparator.comparingInt(field -> -field.getValue().size()))
            .limit(reserve(fields.size(), depth))
            .map(Map.Entry::getKey)
            .collect(Collectors.toSet());
    hasAll &= !fields.keySet().retainAll(mostFrequent);
    isComplete &= hasAll;
    ObjectNode properties = schema.putObject("properties");
    fields.forEach((name, values) -> properties.set(name, describe(values, depth + 1)));
    schema.put("additionalProperties", !hasAll);
  }

  /// How many of the wanted fields are within the limits.
  private int reserve(int wanted, int depth) {
    int granted = depth < DEPTH_MAX ? Math.min(wanted, fieldsLeft) : 0;
    fieldsLeft -= granted;
    isComplete &= granted == wanted;
    return granted;
  }

  private static boolean isMap(List<JsonNode> objects, Collection<String> keys) {
    if (!keys.isEmpty() && keys.stream().allMatch(DATA_KEY.asMatchPredicate())) {
      return true;
    }
    List<JsonNode> values = elements(objects);
    long filled = objects.stream().filter(object -> !object.isEmpty()).count();
    return keys.size() >= MAP_KEYS_MIN
        && (long) values.size() * MAP_SPARSENESS < keys.size() * filled
        && keys.stream().noneMatch(key -> objects.stream().allMatch(object -> object.has(key)))
        && types(only(values, value -> !value.isNull())).size() == 1;
  }

  /// In alphabetical order, but with null last.
  private static SequencedSet<String> types(List<JsonNode> values) {
    SequencedSet<String> types =
        new TreeSet<>(
            Comparator.<String, Boolean>comparing(NULL::equals).thenComparing(type -> type));
    for (JsonNode value : values) {
      types.add(
          switch (value.getNodeType()) {
            case OBJECT -> "object";
            case ARRAY -> "array";
            case STRING -> "string";
            case BOOLEAN -> "boolean";
            case NUMBER -> value.isIntegralNumber() ? "integer" : "number";
            default -> NULL;
          });
    }
    if (types.contains("number")) {
      types.remove("integer");
    }
    return types;
  }

  private static boolean isOutOfRange(JsonNode value) {
    return value.isIntegralNumber()
        ? !value.canConvertToLong()
        : Double.isInfinite(value.doubleValue());
  }

  /// The pattern keeps to RFC 3339, and the format refuses days such as February 30.
  private static boolean areTimes(
      List<JsonNode> values, Pattern pattern, DateTimeFormatter format) {
    for (JsonNode value : values) {
      if (!pattern.matcher(value.asText()).matches()) {
        return false;
      }
      try {
        var _ = format.parse(value.asText());
      } catch (DateTimeParseException _) {
        return false;
      }
    }
    return true;
  }

  private static List<JsonNode> elements(List<JsonNode> containers) {
    return containers.stream().flatMap(JsonNode::valueStream).toList();
  }

  private static List<JsonNode> only(List<JsonNode> values, Predicate<JsonNode> test) {
    return values.stream().filter(test).toList();
  }

  private static ObjectNode anything() {
    return JsonNodeFactory.instance.objectNode();
  }
}
