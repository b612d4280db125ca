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
import java.nio.ByteOrder;
import java.util.LinkedHashMap;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/// Decodes keys and values in Confluent's wire format: a zero byte, a schema id of four bytes, and
/// the format's own bytes.
///
/// Thread-safety: none.
public final class RecordDecoder {
  static final int HEADER_BYTES = 5;

  /// A topic of plain numbers seems to name another id in each record.
  private static final int IDS_MAX = 1_000;

  private record Lookup(@Nullable ParsedSchema schema, String problem) {}

  private final IntFunction<ParsedSchema> schemas;
  private final LinkedHashMap<Integer, Lookup> known = new LinkedHashMap<>(16, 0.75f, true);

  /// @param schemas throws a `SchemaRefusal` with the reason why an id has no schema for this
  ///   reader
  public RecordDecoder(IntFunction<ParsedSchema> schemas) {
    this.schemas = schemas;
  }

  /// Leaves the buffer as it is.
  public Decoded decode(ByteBuffer bytes) {
    int id =
        bytes.remaining() < HEADER_BYTES || bytes.get(bytes.position()) != 0
            ? 0
            : bytes.duplicate().order(ByteOrder.BIG_ENDIAN).getInt(bytes.position() + 1);
    if (id <= 0) {
      return new Decoded(null, null, "it does not begin with a zero byte and a schema id");
    }
    Lookup lookup = known.computeIfAbsent(id, this::lookUp);
    if (known.size() > IDS_MAX) {
      known.pollFirstEntry();
    }
    ParsedSchema schema = lookup.schema();
    if (schema == null) {
      return new Decoded(id, null, lookup.problem());
    }
    byte[] payload = new byte[bytes.remaining() - HEADER_BYTES];
    bytes.get(bytes.position() + HEADER_BYTES, payload);
    BoundedText json = new BoundedText(FormatLimits.decodedCharsMax(payload.length));
    try (JsonGenerator out = JsonText.generator(json)) {
      schema.body().decode(payload, out);
    } catch (InvalidValue | IOException e) {
      return new Decoded(id, null, "it does not fit schema " + id + ": " + Messages.of(e));
    }
    return new Decoded(id, json.toString(), null);
  }

  private Lookup lookUp(int id) {
    try {
      return new Lookup(schemas.apply(id), "");
    } catch (SchemaRefusal refusal) {
      return new Lookup(null, refusal.text());
    }
  }
}
