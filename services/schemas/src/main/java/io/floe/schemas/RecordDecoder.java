package io.floe.schemas;

import com.fasterxml.jackson.core.JsonGenerator;
import io.floe.model.schema.SchemaFormat;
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
import java.util.UUID;
import java.util.function.IntFunction;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/// Decodes keys and values in Confluent's wire format.
///
/// ```
///   schema   u8 0, i32 id   or   u8 1, 16 bytes of GUID;   for Protobuf then message indexes
/// ```
///
/// That precedes the format's own bytes, unless it is the value of the record's last header named
/// [#KEY_HEADER] or [#VALUE_HEADER].
///
/// Thread-safety: none.
public final class RecordDecoder {
  public static final String KEY_HEADER = "__key_schema_id";
  public static final String VALUE_HEADER = "__value_schema_id";

  static final int HEADER_BYTES = 5;
  private static final int GUID_HEADER_BYTES = 17;

  /// A topic of plain numbers seems to name another id in each record.
  private static final int IDS_MAX = 1_000;

  /// @param id null for a GUID that names none
  private record Lookup(@Nullable Integer id, @Nullable ParsedSchema schema, String problem) {}

  private final IntFunction<ParsedSchema> schemas;
  private final ToIntFunction<UUID> ids;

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
    ByteBuffer rest = (header == null ? bytes : header).slice().order(ByteOrder.BIG_ENDIAN);
    Object name = readName(rest);
    if (name == null) {
      return new Decoded(
          null,
          null,
          header == null
              ? "it does not begin with a zero byte and a schema id"
              : "its schema header has neither an id nor a GUID");
    }
    Lookup lookup = known.computeIfAbsent(name, this::lookUp);
    if (known.size() > IDS_MAX) {
      known.pollFirstEntry();
    }
    ParsedSchema schema = lookup.schema();
    if (schema == null) {
      return new Decoded(lookup.id(), null, lookup.problem());
    }
    byte[] payload =
        header == null
            ? joined(rest, ByteBuffer.allocate(0))
            : joined(indexes(schema, rest), bytes);
    BoundedText json = new BoundedText(FormatLimits.decodedCharsMax(payload.length));
    try (JsonGenerator out = JsonText.generator(json)) {
      schema.body().decode(payload, out);
    } catch (InvalidValue | IOException e) {
      return new Decoded(
          lookup.id(), null, "it does not fit schema " + lookup.id() + ": " + Messages.of(e));
    }
    return new Decoded(lookup.id(), json.toString(), null);
  }

  /// An id, a GUID or null.
  private static @Nullable Object readName(ByteBuffer in) {
    if (in.remaining() >= HEADER_BYTES && in.get(0) == 0 && in.getInt(1) > 0) {
      return in.position(1).getInt();
    }
    return in.remaining() >= GUID_HEADER_BYTES && in.get() == 1
        ? new UUID(in.getLong(), in.getLong())
        : null;
  }

  /// A header without message indexes names the first message.
  private static ByteBuffer indexes(ParsedSchema schema, ByteBuffer restOfHeader) {
    if (schema.format() != SchemaFormat.PROTOBUF) {
      return ByteBuffer.allocate(0);
    }
    return restOfHeader.hasRemaining() ? restOfHeader : ByteBuffer.allocate(1);
  }

  private static byte[] joined(ByteBuffer first, ByteBuffer second) {
    return ByteBuffer.allocate(first.remaining() + second.remaining())
        .put(first)
        .put(second.duplicate())
        .array();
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
