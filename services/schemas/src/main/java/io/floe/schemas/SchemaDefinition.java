package io.floe.schemas;

import io.floe.model.schema.SchemaFormat;
import io.floe.model.schema.SchemaReference;
import io.floe.model.schema.StoredSchema;
import java.util.List;

/// A schema as a client sends or receives it.
public record SchemaDefinition(SchemaFormat format, String text, List<SchemaReference> references) {
  public SchemaDefinition {
    references = List.copyOf(references);
  }

  public static SchemaDefinition of(StoredSchema stored) {
    return new SchemaDefinition(stored.format(), stored.text().text(), stored.references());
  }
}
