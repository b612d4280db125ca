package io.floe.schemas.avro;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.JsonNode;
import io.floe.model.schema.SchemaRefusal;
import io.floe.schemas.format.Incompatibility;
import io.floe.schemas.format.JsonText;
import io.floe.schemas.format.Messages;
import io.floe.schemas.format.Progress;
import io.floe.schemas.format.SchemaBody;
import io.floe.schemas.format.ShapeReader;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.avro.NameValidator;
import org.apache.avro.Schema;
import org.jspecify.annotations.Nullable;

/// An Avro schema. Its identity is Avro's own print of it, which keeps defaults and documentation.
public final class AvroBody implements SchemaBody {
  private final Schema schema;
  private final String text;
  private final List<AvroBody> dependencies;

  /// Itself, and what it references directly or not.
  private final Set<AvroBody> closure = new LinkedHashSet<>();

  /// The named types that it defines or can use, by full name.
  private final Map<String, Schema> types;

  @SuppressWarnings("deprecation") // No other print leaves out the referenced types.
  private AvroBody(JsonNode source, List<AvroBody> dependencies) {
    this.dependencies = dependencies;
    dependencies.forEach(each -> closure.addAll(each.closure));
    AvroParseCost.check(
        Stream.concat(
                Stream.of(source), closure.stream().map(each -> JsonText.parseSchema(each.text)))
            .toList());
    closure.add(this);
    Schema.Parser parser =
        new Schema.Parser(NameValidator.NO_VALIDATION).setValidateDefaults(false);
    schema = parse(parser, source);
    types = parser.getTypes();
    new AvroSize().check(schema);
    text = schema.toString(referenced().values(), false);
  }

  /// Errors: `SchemaRefusal`.
  public static AvroBody parse(String text, List<AvroBody> dependencies) {
    return new AvroBody(JsonText.parseSchema(text), List.copyOf(dependencies));
  }

  private Map<String, Schema> referenced() {
    Map<String, Schema> all = new LinkedHashMap<>();
    dependencies.forEach(each -> all.putAll(each.types));
    return all;
  }

  private Schema parse(Schema.Parser parser, JsonNode source) {
    try {
      return parser.addTypes(referenced().values()).parse(source.toString());
    } catch (RuntimeException e) {
      String problem = Messages.of(e);
      String field = fieldMentioning(problem.substring(problem.lastIndexOf(' ') + 1), source);
      throw Messages.invalid((field == null ? "" : "field " + field + ": ") + problem);
    }
  }

  /// The innermost field that has a name or a type. Avro's messages end with one, but have no
  /// place.
  private static @Nullable String fieldMentioning(String name, JsonNode node) {
    for (JsonNode child : node) {
      String found = fieldMentioning(name, child);
      if (found != null) {
        return found;
      }
    }
    for (JsonNode field : node.path("fields")) {
      if (mentions(field, name)) {
        return node.path("name").asText() + "." + field.path("name").asText();
      }
    }
    return null;
  }

  private static boolean mentions(JsonNode node, String name) {
    return node.isTextual()
        ? name.equals(node.textValue()) || name.endsWith("." + node.textValue())
        : node.valueStream().anyMatch(child -> mentions(child, name));
  }

  /// The text with the referenced types written out.
  public String resolved() {
    return schema.toString();
  }

  Schema schema() {
    return schema;
  }

  @Override
  public String text() {
    return text;
  }

  @Override
  public String identity() {
    return text;
  }

  @Override
  public String shape(boolean isNormalized) {
    try {
      return JsonText.sorted(JsonText.parseSchema(resolved())).toString();
    } catch (SchemaRefusal _) {
      // With its references written out, it is nested more deeply than a client may send.
      return normalizedText();
    }
  }

  @Override
  public String normalizedText() {
    return JsonText.sorted(JsonText.parseSchema(text)).toString();
  }

  @Override
  public void validate() {
    try {
      var _ = parse(new Schema.Parser().setValidateDefaults(true), JsonText.parseSchema(text));
    } catch (StackOverflowError _) {
      throw Messages.invalid("the default of a field contains itself");
    }
  }

  @Override
  public void validateLeniently() {
    for (Schema type : types.values()) {
      requireName(type.getName());
      if (type.getType() == Schema.Type.RECORD) {
        type.getFields().forEach(field -> requireName(field.name()));
      } else if (type.getType() == Schema.Type.ENUM) {
        type.getEnumSymbols().forEach(AvroBody::requireName);
      }
    }
  }

  /// Confluent's Java client reads any namespace and default, but refuses other invalid names.
  private static void requireName(String name) {
    NameValidator.Result result = NameValidator.UTF_VALIDATOR.validate(name);
    if (!result.isOK()) {
      throw Messages.invalid(result.getErrors());
    }
  }

  @Override
  public List<Incompatibility> problemsReading(SchemaBody writer, Progress progress) {
    return AvroCompatibility.problems(schema, ((AvroBody) writer).schema, progress);
  }

  @Override
  public void decode(byte[] payload, JsonGenerator out) throws IOException {
    AvroDecoder.decode(schema, payload, out);
  }

  @Override
  public ShapeReader shapeReader() {
    return AvroShapes.reader(schema);
  }

  @Override
  public Encoder encoder(@Nullable String message) {
    return value -> AvroEncoder.encode(schema, value);
  }

  @Override
  public JsonNode skeleton() {
    return new AvroSkeleton().of(schema);
  }
}
