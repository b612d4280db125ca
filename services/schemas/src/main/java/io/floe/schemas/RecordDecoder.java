package io.floe.schemas;

import com.fasterxml.jackson.core.JsonGenerator;
import io.floe.model.schema.SchemaRefusal;
import io.floe.schemas.format.BoundedText;
import io.floe.schemas.format.FormatLimits;
import io.floe.schemas.format.InvalidValue;
import io.floe.schemas.format.JsonText;
import io.floe.schemas.format.Messages;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.UUID;
import java.util.function.IntFunction;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/// Decodes keys and values in Confluent's wire format, which [SchemaFrame] describes.
///
/// Thread-safety: none.
public final class RecordDecoder {
  public static final String KEY_HEADER = "__key_schema_id";
  public static final String VALUE_HEADER = "__value_schema_id";

  /// A topic of plain numbers seems to name another id in each record.
  private static final int IDS_MAX = 1_000;

  /// @param id null for a GUID that names none
  private record Lookup(@Nullable Integer id, @Nullable ParsedSchema schema, String problem) {}

  private final IntFunction<ParsedSchema> schemas;
  private final ToIntFunction<UUID> ids;
  private final SchemaFrame frame = new SchemaFrame();

  /// By id and by GUID.
  private final LinkedHashMap<Object, Lookup> known = new LinkedHashMap<>(16, 0.75f, true);

  /// Both functions throw a `SchemaRefusal` with the reason why this reader gets no answer.
  public RecordDecoder(IntFunction<ParsedSchema> schemas, ToIntFunction<UUID> ids) {
    this.schemas = schemas;
    this.ids = ids;
  }

  /// Leaves the buffers as they are.
  ///
  /// @param header the value of the header that names the schema; null if there is none
  public Decoded decode(ByteBuffer bytes, @Nullable ByteBuffer header) {
    if (!frame.read(bytes, header)) {
      return new Decoded(null, null, frame.problem());
    }
    Object name = frame.hasGuid() ? frame.guid() : frame.id();
    Lookup lookup = known.computeIfAbsent(name, this::lookUp);
    if (known.size() > IDS_MAX) {
      known.pollFirstEntry();
    }
    ParsedSchema schema = lookup.schema();
    if (schema == null) {
      return new Decoded(lookup.id(), null, lookup.problem());
    }
    byte[] payload = frame.payload(schema.format());
    BoundedText json = new BoundedText(FormatLimits.decodedCharsMax(payload.length));
    try (JsonGenerator out = JsonText.generator(json)) {
      schema.body().decode(payload, out);
    } catch (InvalidValue | IOException e) {
      return new Decoded(
          lookup.id(), null, "it does not fit schema " + lookup.id() + ": " + Messages.of(e));
    }
    return new Decoded(lookup.id(), json.toString(), null);
  }

  private Lookup lookUp(Object name) {
    Integer id = null;
    try {
      id = name instanceof UUID guid ? ids.applyAsInt(guid) : (int) name;
      return new Lookup(id, schemas.apply(id), "");
    } catch (SchemaRefusal refusal) {
      return new Lookup(id, null, refusal.text());
    }
  }
}
