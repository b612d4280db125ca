package io.floe.schemas.format;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One schema in its format's own terms.
///
/// Thread-safety: immutable. An encoder belongs to one thread.
public interface SchemaBody {
  /// The text that the registry stores and returns.
  String text();

  /// Equal for equal schemas. Stored fingerprints are made of it, so it must never change.
  String identity();

  /// Equal for the spellings that a subject takes for one version, apart from [#messageIndexes]. It
  /// is never stored.
  String shape(boolean isNormalized);

  default MessageIndexes messageIndexes() {
    return MessageIndexes.NONE;
  }

  /// The text with everything in order whose order has no meaning.
  String normalizedText();

  /// Makes the checks that a new schema must pass, but an imported one may fail.
  ///
  /// Errors: `SchemaRefusal`.
  void validate();

  /// Makes the part of those checks that `validateNewSchemas=false` does not turn off.
  default void validateLeniently() {}

  /// Why this schema cannot read every value of a writer of the same format; empty if it can.
  ///
  /// Errors: [InvalidValue] if that cannot be decided.
  List<Incompatibility> problemsReading(SchemaBody writer, Progress progress);

  /// Writes the bytes that follow a record's schema id as one JSON value.
  ///
  /// Errors: [InvalidValue], also if bytes are left over.
  void decode(byte[] payload, JsonGenerator out) throws IOException;

  /// A value for [#encoder] with a placeholder in each field, for a person to fill in. A constraint
  /// such as a pattern may refuse a placeholder.
  JsonNode skeleton();

  /// A new reader of typed values.
  ShapeReader shapeReader();

  /// The reverse of [#decode].
  ///
  /// @param message the name of a Protobuf message; null for the first
  Encoder encoder(@Nullable String message);

  /// Turns values into the bytes that follow a record's schema id.
  @FunctionalInterface
  interface Encoder {
    /// Errors: [InvalidValue], which names the field.
    byte[] encode(JsonNode value) throws IOException;
  }
}
