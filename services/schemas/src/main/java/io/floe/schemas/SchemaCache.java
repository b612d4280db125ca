package io.floe.schemas;

import io.floe.model.schema.Fingerprint;
import io.floe.model.schema.SchemaState;
import io.floe.model.schema.StoredSchema;
import io.floe.model.schema.Subject;
import io.floe.schemas.format.Messages;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Parses the registry's schemas, and keeps those that were used last. A fingerprint covers a
/// schema and its references, so an entry is never outdated.
///
/// Thread-safety: any thread.
public final class SchemaCache {
  /// A parsed schema takes some 20 bytes of memory for each character.
  private static final long WEIGHT_MAX = 2 << 20;

  private static final int ENTRY_WEIGHT = 256;

  /// About 3 MiB.
  private static final int SHAPES_MAX = 20_000;

  private final LinkedHashMap<Fingerprint, ParsedSchema> recent =
      new LinkedHashMap<>(16, 0.75f, true);
  private final LinkedHashMap<ShapeKey, Fingerprint> shapes = new LinkedHashMap<>(16, 0.75f, true);
  private long weight;

  private record ShapeKey(Fingerprint schema, boolean isNormalized) {}

  public ParsedSchema parse(SchemaState state, StoredSchema stored) {
    return parse(state, stored, new HashMap<>());
  }

  /// Errors: `SchemaRefusal`.
  public ParsedSchema parse(SchemaState state, SchemaDefinition definition) {
    return parse(state, definition, new HashMap<>());
  }

  /// See [ParsedSchema#shape]. Shapes outlast their schemas here, because each new version is
  /// compared with those of the whole subject.
  public Fingerprint shape(SchemaState state, StoredSchema stored, boolean isNormalized) {
    ShapeKey key = new ShapeKey(stored.fingerprint(), isNormalized);
    Fingerprint shape;
    synchronized (this) {
      shape = shapes.get(key);
    }
    if (shape == null) {
      shape = parse(state, stored).shape(isNormalized);
      synchronized (this) {
        shapes.put(key, shape);
        if (shapes.size() > SHAPES_MAX) {
          shapes.pollFirstEntry();
        }
      }
    }
    return shape;
  }

  /// @param used what this call has parsed, which the cache may have dropped again
  private ParsedSchema parse(
      SchemaState state, StoredSchema stored, Map<Fingerprint, ParsedSchema> used) {
    Fingerprint key = stored.fingerprint();
    ParsedSchema schema = used.containsKey(key) ? used.get(key) : cached(key);
    if (schema == null) {
      schema = parse(state, SchemaDefinition.of(stored), used).storedAs(key);
      keep(key, schema);
    }
    used.put(key, schema);
    return schema;
  }

  private ParsedSchema parse(
      SchemaState state, SchemaDefinition definition, Map<Fingerprint, ParsedSchema> used) {
    return ParsedSchema.parse(
        definition,
        reference -> {
          Subject.Version version = state.version(reference.target());
          if (version == null) {
            throw Messages.invalid(
                "the referenced " + reference.target().describe() + " does not exist");
          }
          return parse(state, state.schema(version), used);
        });
  }

  private synchronized @Nullable ParsedSchema cached(Fingerprint key) {
    return recent.get(key);
  }

  private synchronized void keep(Fingerprint key, ParsedSchema schema) {
    if (recent.putIfAbsent(key, schema) == null) {
      weight += schema.weight() + ENTRY_WEIGHT;
    }
    while (weight > WEIGHT_MAX && recent.size() > 1) {
      weight -= recent.pollFirstEntry().getValue().weight() + ENTRY_WEIGHT;
    }
  }
}
