package io.floe.tables.rows;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.floe.model.batch.RecordCursor;
import io.floe.model.schema.SchemaFormat;
import io.floe.model.schema.SubjectVersion;
import io.floe.model.table.TableMode;
import io.floe.schemas.RecordDecoder;
import io.floe.schemas.SchemaCache;
import io.floe.schemas.SchemaFrame;
import io.floe.schemas.format.InvalidValue;
import io.floe.schemas.format.Shaped;
import io.floe.schemas.format.ValueBudget;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.CharsetEncoder;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import org.apache.iceberg.StructLike;
import org.jspecify.annotations.Nullable;

/// Finds the identity of keys: their value if they have a schema or are a JSON object, and
/// otherwise their bytes.
///
/// Thread-safety: none. Errors: those of [SchemaSource#latest].
public final class KeyReader {
  private static final byte[] SCHEMA_HEADER = RecordDecoder.KEY_HEADER.getBytes(UTF_8);

  /// Debezium sets it on the insert that follows the change of a primary key.
  private static final byte[] OLD_KEY_HEADER = "__debezium.oldkey".getBytes(UTF_8);

  private static final byte[] NEW_KEY_HEADER = "__debezium.newkey".getBytes(UTF_8);

  private final boolean isPrimaryKey;
  private final String subject;
  private final SchemaSource schemas;
  private final ValueReader reader;
  private final SchemaFrame frame = new SchemaFrame();
  private final CharsetEncoder encoder = UTF_8.newEncoder();
  private boolean hasSeenHeader;
  private @Nullable KeyColumns lastColumns;

  public KeyReader(TableMode mode, String topic, SchemaSource schemas, SchemaCache cache) {
    this.isPrimaryKey = mode == TableMode.DEBEZIUM;
    this.subject = topic + "-key";
    this.schemas = schemas;
    this.reader = new ValueReader(List.of(subject), schemas, cache, () -> {});
  }

  /// Null if the record has no key.
  public @Nullable RowKey of(RecordCursor record) {
    ByteBuffer key = record.key();
    ByteBuffer header = header(record, SCHEMA_HEADER);
    hasSeenHeader |= header != null;
    return key == null ? null : of(key, header);
  }

  /// The key of a stored row.
  ///
  /// @param headers its column [Columns#HEADERS]; may be left out unless [#needsHeaders]
  public RowKey ofRow(ByteBuffer key, List<?> headers) {
    ByteBuffer header = null;
    for (Object each : headers) {
      if (each instanceof StructLike pair
          && RecordDecoder.KEY_HEADER.equals(String.valueOf(pair.get(0, Object.class)))) {
        header = pair.get(1, ByteBuffer.class);
      }
    }
    return of(key, header);
  }

  /// Whether stored rows may name their key's schema in a header.
  public boolean needsHeaders() {
    return hasSeenHeader || schemas.current().subjects().containsKey(subject);
  }

  /// The key that the record's row had before its primary key changed, or null.
  public @Nullable RowKey formerKey(RecordCursor record) {
    ByteBuffer header = header(record, OLD_KEY_HEADER);
    return header == null ? null : of(header, null);
  }

  /// The key that the record's row gets, if it is deleted for a change of its primary key.
  public @Nullable RowKey laterKey(RecordCursor record) {
    ByteBuffer header = header(record, NEW_KEY_HEADER);
    return header == null ? null : of(header, null);
  }

  private static @Nullable ByteBuffer header(RecordCursor record, byte[] name) {
    return record.findLastHeader(name) && record.foundHeaderSize() > 0
        ? record.buffer().slice(record.foundHeaderPosition(), record.foundHeaderSize())
        : null;
  }

  private RowKey of(ByteBuffer key, @Nullable ByteBuffer header) {
    byte[] bytes = new byte[key.remaining()];
    key.get(key.position(), bytes);
    try {
      KeyText.Result text = null;
      if ((header != null || (bytes.length > 0 && (bytes[0] & ~1) == 0))
          && frame.read(key, header)) {
        text = framed(new ValueBudget(bytes.length));
      } else if (bytes.length > 0 && bytes[0] == '{') {
        ValueBudget budget = new ValueBudget(bytes.length);
        text = KeyText.of(reader.jsonKey(bytes, budget), isPrimaryKey, budget);
      }
      if (text != null) {
        ByteBuffer encoded = encoder.encode(CharBuffer.wrap(text.text()));
        byte[] identity = new byte[encoded.remaining()];
        encoded.get(identity);
        // A round holds many keys with the same columns.
        lastColumns = Objects.equals(lastColumns, text.columns()) ? lastColumns : text.columns();
        return new RowKey(true, identity, lastColumns);
      }
    } catch (InvalidValue | CharacterCodingException | ArithmeticException _) {
      // Any bytes are a valid key, also if they only look like JSON or like a schema id.
    }
    return new RowKey(false, bytes, null);
  }

  private KeyText.Result framed(ValueBudget budget) {
    Shaped key = reader.read(frame, budget);
    KeyText.Result text = KeyText.of(key, isPrimaryKey, budget);
    if (isPrimaryKey) {
      return text;
    }
    int id = reader.schemaId();
    // Fields that a later schema adds have defaults in Protobuf, but leave the bytes as they are.
    return new KeyText.Result(
        type(id)
            + (reader.format(id) == SchemaFormat.PROTOBUF
                ? HexFormat.of().formatHex(frame.payload(SchemaFormat.PROTOBUF))
                : text.text()),
        null);
  }

  /// With subjects that are named after record types, a topic has keys of several types.
  private String type(int id) {
    String first = "";
    for (SubjectVersion use : schemas.latest().uses(id)) {
      if (use.subject().equals(subject)) {
        return "";
      }
      first = first.isEmpty() ? "t" + use.subject().length() + ":" + use.subject() : first;
    }
    return first;
  }
}
