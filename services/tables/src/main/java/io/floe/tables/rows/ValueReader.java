package io.floe.tables.rows;

import io.floe.model.batch.RecordCursor;
import io.floe.model.schema.SchemaFormat;
import io.floe.model.schema.SchemaRefusal;
import io.floe.model.schema.SchemaState;
import io.floe.model.schema.StoredSchema;
import io.floe.model.schema.Subject;
import io.floe.model.schema.SubjectVersion;
import io.floe.schemas.ParsedSchema;
import io.floe.schemas.SchemaCache;
import io.floe.schemas.SchemaFrame;
import io.floe.schemas.SchemaGuids;
import io.floe.schemas.Versions;
import io.floe.schemas.format.InvalidValue;
import io.floe.schemas.format.Shape;
import io.floe.schemas.format.Shape.Scalar;
import io.floe.schemas.format.ShapeReader;
import io.floe.schemas.format.Shaped;
import io.floe.schemas.format.ValueBudget;
import io.floe.schemas.shape.ConnectEnvelope;
import io.floe.schemas.shape.Conversions;
import io.floe.schemas.shape.JsonTrees;
import io.floe.schemas.shape.JsonValues;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// Finds the schema of each record of a round, and reads the value with it.
final class ValueReader {
  /// The shape of JSON without a schema. Its encoded value is the record's text.
  static final Shape PLAIN =
      new Shape.Encoded(Scalar.JSON, (text, budget) -> JsonTrees.parse((String) text, budget));

  /// Stands for no schema in [#assumeJsonSchema].
  private static final int NO_SCHEMA = 0;

  /// Characters of the schemas that are kept, each of which takes some 20 bytes.
  private static final long WEIGHT_MAX = 2 << 20;

  private static final int ENTRY_WEIGHT = 1 << 10;

  /// Outlasts the rounds, because it hashes every schema of the registry.
  private static final SchemaGuids GUIDS = new SchemaGuids();

  private sealed interface Lookup {}

  private record Found(int id, SchemaFormat format, ShapeReader reader) implements Lookup {}

  private record Missing(String reason) implements Lookup {}

  private final List<String> subjects;
  private final SchemaSource schemas;
  private final SchemaCache cache;
  private final Runnable onEviction;
  private final SchemaFrame frame = new SchemaFrame();

  /// By id and by GUID.
  private final Map<Object, Lookup> registered = new HashMap<>();

  /// By the text of an envelope's schema. [#PLAIN] if that is not a schema of Connect.
  private final Map<String, Shape> embedded = new HashMap<>();

  private long weight;
  private String lastEmbedded = "null";
  private @Nullable Lookup latestJsonSchema;
  private @Nullable Integer assumedJsonSchemaId;
  private boolean wasBareJson;
  private boolean isCoarse;
  private int schemaId;

  /// @param onEviction is told when the shapes returned so far will not be returned again
  ValueReader(List<String> subjects, SchemaSource schemas, SchemaCache cache, Runnable onEviction) {
    this.subjects = List.copyOf(subjects);
    this.schemas = schemas;
    this.cache = cache;
    this.onEviction = onEviction;
  }

  /// Null for a tombstone. Errors: [InvalidValue], and those of [SchemaSource#latest].
  @Nullable Shaped read(RecordCursor record, ValueBudget budget) {
    schemaId = 0;
    wasBareJson = false;
    if (isCoarse) {
      budget.coarsen();
    }
    if (!record.hasValue()) {
      return null;
    }
    if (frame.readValue(record)) {
      return framed(frame, budget);
    }
    if (frame.isInHeader()) {
      throw new InvalidValue(frame.problem());
    }
    byte[] bytes = new byte[record.valueSize()];
    record.buffer().get(record.valuePosition(), bytes);
    return json(bytes, budget);
  }

  /// Reads a key that names its schema.
  Shaped read(SchemaFrame key, ValueBudget budget) {
    // After a misfit the key would be compared by its bytes, which change with its schema's id.
    budget.coarsen();
    return framed(key, budget);
  }

  private Shaped framed(SchemaFrame named, ValueBudget budget) {
    Found found = find(named.hasGuid() ? named.guid() : named.id());
    schemaId = found.id();
    return found.reader().read(named.payload(found.format()), budget);
  }

  SchemaFormat format(int id) {
    return find(id).format();
  }

  /// Reads a key that is JSON, with or without Connect's envelope.
  Shaped jsonKey(byte[] bytes, ValueBudget budget) {
    String text = Conversions.utf8(bytes, 0, bytes.length);
    Shaped payload = unwrap(text, budget);
    return payload == null ? new Shaped(Scalar.JSON, JsonTrees.parse(text, budget)) : payload;
  }

  /// The id of the schema that the last read used, or 0.
  int schemaId() {
    return schemaId;
  }

  /// Whether the last value was JSON that neither names nor embeds a schema.
  boolean wasBareJson() {
    return wasBareJson;
  }

  /// Every schema that may once have been the latest for bare JSON, newest first, and then none.
  List<Integer> jsonSchemaIds() {
    SchemaState state = schemas.latest();
    Set<Integer> ids = new LinkedHashSet<>();
    for (String name : subjects) {
      Subject subject = state.subjects().get(name);
      if (subject != null) {
        subject.versions().descendingMap().values().stream()
            .filter(version -> state.schema(version).format() == SchemaFormat.JSON)
            .forEach(version -> ids.add(version.id()));
      }
    }
    ids.add(NO_SCHEMA);
    return List.copyOf(ids);
  }

  /// Reads bare JSON with one of [#jsonSchemaIds] from now on.
  void assumeJsonSchema(int id) {
    assumedJsonSchemaId = id;
  }

  /// Whether to read the following values with a [coarse][ValueBudget#coarsen] budget.
  void assumeCoarse(boolean isAssumed) {
    isCoarse = isAssumed;
  }

  private @Nullable Shaped json(byte[] bytes, ValueBudget budget) {
    String text = Conversions.utf8(bytes, 0, bytes.length);
    Shaped payload = unwrap(text, budget);
    if (payload != null) {
      return payload.value() == null ? null : payload;
    }
    wasBareJson = true;
    if (assumedJsonSchemaId != null) {
      schemaId = assumedJsonSchemaId;
      return schemaId == NO_SCHEMA
          ? new Shaped(PLAIN, text)
          : find(schemaId).reader().read(bytes, budget);
    }
    if (latestJsonSchema == null) {
      latestJsonSchema = latestJsonSchema(schemas.latest());
    }
    if (latestJsonSchema instanceof Found found) {
      schemaId = found.id();
      return found.reader().read(bytes, budget);
    }
    return new Shaped(PLAIN, text);
  }

  /// The payload of Connect's envelope, or null if the text is no such envelope.
  private @Nullable Shaped unwrap(String text, ValueBudget budget) {
    ConnectEnvelope envelope = ConnectEnvelope.split(text, lastEmbedded);
    if (envelope == null) {
      return null;
    }
    lastEmbedded = envelope.schema();
    Shape shape = embedded.get(lastEmbedded);
    if (shape == null) {
      shape = Objects.requireNonNullElse(envelope.shape(), PLAIN);
      makeRoom(lastEmbedded.length());
      embedded.put(lastEmbedded, shape);
    }
    return shape.equals(PLAIN)
        ? null
        : new Shaped(shape, JsonValues.orNull(JsonTrees.parse(envelope.payload(), budget)));
  }

  private Lookup latestJsonSchema(SchemaState state) {
    int id = Versions.latestJsonSchemaId(state, subjects);
    return id == 0 ? new Missing("no subject has a JSON Schema") : lookUp(state, id);
  }

  private Found find(Object name) {
    Lookup lookup = registered.get(name);
    if (lookup == null) {
      lookup = lookUp(schemas.current(), name);
      if (lookup instanceof Missing) {
        lookup = lookUp(schemas.latest(), name);
        makeRoom(0);
      }
      registered.put(name, lookup);
    }
    return switch (lookup) {
      case Found found -> found;
      case Missing missing -> throw new InvalidValue(missing.reason());
    };
  }

  private Lookup lookUp(SchemaState state, Object name) {
    try {
      for (int id : name instanceof UUID guid ? GUIDS.ids(state, guid) : List.of((Integer) name)) {
        StoredSchema stored = Versions.schema(state, id);
        if (state.uses(id).stream().map(SubjectVersion::subject).anyMatch(this::isUsable)) {
          ParsedSchema schema = cache.parse(state, stored);
          makeRoom(schema.weight());
          return new Found(id, schema.format(), schema.shapeReader());
        }
      }
      return new Missing(
          "schema "
              + name
              + " is not one of this topic's; add its subject to floe.schema.subjects");
    } catch (SchemaRefusal refusal) {
      return new Missing(refusal.text());
    }
  }

  /// Columns show a schema to the table's readers, so a producer must not be able to choose another
  /// topic's. Subjects that are named after a record type are meant to be shared.
  private boolean isUsable(String subject) {
    return subjects.contains(subject) || !(subject.endsWith("-value") || subject.endsWith("-key"));
  }

  private void makeRoom(long chars) {
    // A few large schemas must not evict each other for every record.
    long added = ENTRY_WEIGHT + chars;
    if (weight + added > WEIGHT_MAX && registered.size() + embedded.size() >= 3) {
      registered.clear();
      embedded.clear();
      weight = 0;
      onEviction.run();
    }
    weight += added;
  }
}
