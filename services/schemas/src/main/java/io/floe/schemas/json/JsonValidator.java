package io.floe.schemas.json;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.networknt.schema.AbsoluteIri;
import com.networknt.schema.ExecutionConfig;
import com.networknt.schema.ExecutionContext;
import com.networknt.schema.OutputFormat;
import com.networknt.schema.Schema;
import com.networknt.schema.SchemaException;
import com.networknt.schema.SchemaLocation;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SchemaRegistryConfig;
import com.networknt.schema.SpecificationVersion;
import com.networknt.schema.resource.InputStreamSource;
import com.networknt.schema.resource.SchemaLoader;
import io.floe.schemas.format.InvalidValue;
import io.floe.schemas.format.Messages;
import io.floe.schemas.shape.ConnectShapes;
import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// Validates values with networknt's validator. The validator never sees a user's URI: each place
/// is handed to it as a numbered document, whose references are the numbers of other places.
///
/// Thread-safety: none.
final class JsonValidator {
  private static final String PREFIX = "floe://place/";
  private static final int ERRORS_MAX = 1 << 20;
  private static final Map<Draft, Schema> META_SCHEMAS = new ConcurrentHashMap<>();

  private final List<Place> places = new ArrayList<>();
  private final Map<Place, Integer> numbers = new HashMap<>();
  private final SchemaRegistry registry;
  private final ExecutionConfig execution;
  private final Map<Place, Schema> compiled = new HashMap<>();
  private final boolean takesBase64Decimals;
  private Budget budget = new Budget(0);
  private boolean hasSeenDecimal;

  JsonValidator() {
    this(config(), false);
  }

  /// A validator that stops at a value's first error.
  ///
  /// @param takesBase64Decimals whether a decimal of Kafka Connect may be a string
  static JsonValidator failingFast(boolean takesBase64Decimals) {
    return new JsonValidator(
        ExecutionConfig.builder(config()).failFast(true).build(), takesBase64Decimals);
  }

  /// Whether a schema that it has used declares a decimal of Kafka Connect as a number.
  boolean hasSeenDecimal() {
    return hasSeenDecimal;
  }

  private JsonValidator(ExecutionConfig execution, boolean takesBase64Decimals) {
    this.takesBase64Decimals = takesBase64Decimals;
    this.execution = execution;
    SchemaRegistryConfig config =
        SchemaRegistryConfig.builder()
            .preloadSchema(false)
            .regularExpressionFactory(regex -> text -> matches(regex, text))
            .build();
    registry =
        SchemaRegistry.withDefaultDialect(
            SpecificationVersion.DRAFT_7,
            builder -> builder.schemaRegistryConfig(config).schemaLoader(new Places()));
  }

  private boolean matches(String regex, String text) {
    try {
      return budget.matches(regex, text);
    } catch (InvalidValue e) {
      // The validator logs any other exception as an error, with the text.
      throw new SchemaException(e.reason());
    }
  }

  /// Why a schema breaks the meta-schema of its draft, or null.
  static @Nullable String problemOfSchema(Place root) {
    Schema meta =
        META_SCHEMAS.computeIfAbsent(
            root.draft(),
            draft ->
                SchemaRegistry.withDefaultDialect(draft.version())
                    .getSchema(SchemaLocation.of(draft.version().getDialectId())));
    return firstProblem(meta, new ExecutionContext(config()), root.node());
  }

  /// Why a schema refuses a value, or null. Errors: [InvalidValue] if that cannot be decided.
  @Nullable String problem(Place schema, JsonNode value, Budget allowed) {
    if (schema.node().isBoolean()) {
      return schema.isFalse() ? "no value is allowed" : null;
    }
    budget = allowed;
    ExecutionContext counted =
        new ExecutionContext(execution) {
          private int errorCount;

          @Override
          public void addError(com.networknt.schema.Error error) {
            // Only the first is reported, and a branch of anyOf can have one for each element.
            // The others are repeats, which take little memory: keywords count their errors.
            if (++errorCount > ERRORS_MAX) {
              throw new InvalidValue(
                  "the schema's branches find more than " + ERRORS_MAX + " errors");
            }
            super.addError(getErrors().isEmpty() || isFailFast() ? error : getErrors().getFirst());
          }

          @Override
          public void evaluationPathAddLast(String name) {
            budget.step(getEvaluationSchema().size());
            super.evaluationPathAddLast(name);
          }
        };
    try {
      Schema validator =
          compiled.computeIfAbsent(
              schema, _ -> registry.getSchema(SchemaLocation.of(uriOf(schema))));
      return firstProblem(validator, counted, value);
    } catch (RuntimeException e) {
      throw new InvalidValue(Messages.of(e));
    }
  }

  /// `format` is an annotation, as in Confluent's Python and JavaScript clients.
  private static ExecutionConfig config() {
    return ExecutionConfig.builder().locale(Locale.ENGLISH).formatAssertionsEnabled(false).build();
  }

  private static @Nullable String firstProblem(
      Schema schema, ExecutionContext context, JsonNode value) {
    return schema.validate(context, value, OutputFormat.DEFAULT).stream()
        .findFirst()
        .map(
            error ->
                (error.getInstanceLocation().getNameCount() == 0
                        ? ""
                        : "at " + error.getInstanceLocation() + ": ")
                    + error.getMessage())
        .orElse(null);
  }

  private String uriOf(Place place) {
    return PREFIX
        + numbers.computeIfAbsent(
            place,
            _ -> {
              places.add(place);
              return places.size() - 1;
            });
  }

  /// A place without annotations, identifiers and definitions.
  private JsonNode rewritten(Place place) {
    if (!place.node().isObject()) {
      return place.node();
    }
    ObjectNode copy = JsonNodeFactory.instance.objectNode();
    for (Keyword keyword : place.keywords()) {
      if (keyword.isDynamicReference()) {
        throw new InvalidValue(keyword.name() + " is not supported");
      }
      String name = keyword.name();
      JsonNode value = place.get(name);
      if (name.equals("$ref")) {
        copy.put(name, uriOf(place.target()));
      } else if (keyword.shape() == Keyword.Shape.NONE) {
        copy.set(name, value);
      } else if (keyword.shape() == Keyword.Shape.NAMED_SCHEMAS) {
        ObjectNode schemas = copy.putObject(name);
        value.forEachEntry((key, schema) -> schemas.set(key, rewritten(place.within(schema))));
      } else if (value.isArray()) {
        copy.putArray(name).addAll(place.schemas(name).stream().map(this::rewritten).toList());
      } else {
        copy.set(name, rewritten(place.within(value)));
      }
    }
    if (copy.path("type").asText().equals("number")
        && place.node().path("title").asText().equals(ConnectShapes.DECIMAL)) {
      hasSeenDecimal = true;
      if (takesBase64Decimals) {
        copy.putArray("type").add("number").add("string");
      }
    }
    if (copy.has("uniqueItems") && JsonType.allowedBy(place).contains(JsonType.OBJECT)) {
      // The validator would apply it to the values of an object too.
      ArrayNode either = copy.withArrayProperty("allOf").addObject().putArray("anyOf");
      either.addObject().set("uniqueItems", copy.remove("uniqueItems"));
      either.addObject().put("type", "object");
    }
    return copy;
  }

  private final class Places extends SchemaLoader {
    Places() {
      super(List.of(), List.of());
    }

    @Override
    public InputStreamSource getSchemaResource(AbsoluteIri uri) {
      Place place = places.get(Integer.parseInt(uri.toString().substring(PREFIX.length())));
      // A boolean schema could not name its draft.
      ObjectNode document =
          JsonNodeFactory.instance
              .objectNode()
              .put("$schema", place.draft().version().getDialectId());
      document.putArray("allOf").add(rewritten(place));
      byte[] bytes = document.toString().getBytes(StandardCharsets.UTF_8);
      return () -> new ByteArrayInputStream(bytes);
    }
  }
}
