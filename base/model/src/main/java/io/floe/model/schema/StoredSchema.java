package io.floe.model.schema;

import java.util.List;

/// A schema as the metadata keeps it.
public record StoredSchema(
    SchemaFormat format,
    SchemaText text,
    List<SchemaReference> references,
    Fingerprint fingerprint) {
  private static final int REFERENCE_BYTES = 16;

  public StoredSchema {
    references = List.copyOf(references);
  }

  /// What it counts against [SchemaLimits#SCHEMA_BYTES_MAX].
  public int sizeBytes() {
    int bytes = text.sizeBytes();
    for (SchemaReference reference : references) {
      bytes += REFERENCE_BYTES + SubjectNames.sizeBytes(reference.name() + reference.subject());
    }
    return bytes;
  }
}
