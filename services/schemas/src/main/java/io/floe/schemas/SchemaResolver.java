package io.floe.schemas;

import io.floe.model.schema.SubjectVersion;
import io.floe.schemas.format.FormatLimits;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;

/// Parses schemas whose references another registry holds, each of them once.
///
/// Thread-safety: none.
public final class SchemaResolver {
  private final Function<SubjectVersion, SchemaDefinition> source;
  private final Map<SubjectVersion, ParsedSchema> referenced = new HashMap<>();

  /// @param source throws a `SchemaRefusal` for a version that does not exist
  public SchemaResolver(Function<SubjectVersion, SchemaDefinition> source) {
    this.source = source;
  }

  /// Errors: `SchemaRefusal`.
  public ParsedSchema parse(SchemaDefinition definition) {
    return parse(definition, 0);
  }

  private ParsedSchema parse(SchemaDefinition definition, int depth) {
    if (depth > FormatLimits.REFERENCE_DEPTH_MAX) {
      throw ParsedSchema.tooDeep();
    }
    return ParsedSchema.parse(definition, reference -> resolve(reference.target(), depth + 1));
  }

  private ParsedSchema resolve(SubjectVersion version, int depth) {
    ParsedSchema schema = referenced.get(version);
    if (schema == null) {
      schema = parse(source.apply(version), depth);
      referenced.put(version, schema);
    }
    return schema;
  }
}
