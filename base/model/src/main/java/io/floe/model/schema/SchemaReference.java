package io.floe.model.schema;

/// Another schema that a schema uses.
///
/// @param name an Avro type's full name, a Protobuf import, or a JSON Schema's `$ref`
public record SchemaReference(String name, String subject, int version) {
  public SubjectVersion target() {
    return new SubjectVersion(subject, version);
  }
}
