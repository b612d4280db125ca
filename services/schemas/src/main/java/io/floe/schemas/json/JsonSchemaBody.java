package io.floe.schemas.json;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.JsonNode;
import io.floe.schemas.format.Incompatibility;
import io.floe.schemas.format.InvalidValue;
import io.floe.schemas.format.JsonText;
import io.floe.schemas.format.Messages;
import io.floe.schemas.format.Progress;
import io.floe.schemas.format.SchemaBody;
import io.floe.schemas.format.ShapeReader;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A JSON Schema. Its identity is its text without whitespace.
public final class JsonSchemaBody implements SchemaBody {
  private static final long VALIDATION_STEPS_MAX = 100_000_000;

  private final JsonDocument document;
  private final String text;

  private JsonSchemaBody(JsonDocument document) {
    this.document = document;
    this.text = document.root().node().toString();
  }

  /// Errors: `SchemaRefusal`.
  ///
  /// @param dependencies by the names of their references
  public static JsonSchemaBody parse(String text, Map<String, JsonSchemaBody> dependencies) {
    JsonNode node = JsonText.parseSchema(text);
    if (!node.isObject() && !node.isBoolean()) {
      throw Messages.invalid("a JSON Schema must be an object or a boolean");
    }
    Map<String, JsonDocument> documents = new LinkedHashMap<>();
    dependencies.forEach((name, body) -> documents.put(name, body.document));
    JsonDocument document = new JsonDocument(node, documents);
    document.checkReferences();
    return new JsonSchemaBody(document);
  }

  Place root() {
    return document.root();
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
    return isNormalized ? normalizedText() : text;
  }

  @Override
  public String normalizedText() {
    return JsonText.sorted(document.root().node()).toString();
  }

  @Override
  public void validate() {
    String problem = JsonValidator.problemOfSchema(document.root());
    if (problem != null) {
      throw Messages.invalid(problem);
    }
  }

  @Override
  public List<Incompatibility> problemsReading(SchemaBody writer, Progress progress) {
    return JsonCompatibility.problems(
        document.root(), ((JsonSchemaBody) writer).document.root(), progress);
  }

  /// Does not validate, because a record that breaks its schema is still worth reading.
  @Override
  public void decode(byte[] payload, JsonGenerator out) throws IOException {
    JsonText.copy(JsonText.utf8(payload), out);
  }

  @Override
  public ShapeReader shapeReader() {
    return JsonShapes.reader(document.root());
  }

  @Override
  public Encoder encoder(@Nullable String message) {
    JsonValidator validator = new JsonValidator();
    return value -> {
      String problem = validator.problem(document.root(), value, new Budget(VALIDATION_STEPS_MAX));
      if (problem != null) {
        throw new InvalidValue(problem);
      }
      return JsonText.bytes(value);
    };
  }

  @Override
  public JsonNode skeleton() {
    return new JsonSkeleton().of(document.root());
  }
}
