package io.floe.http.filter;

import com.fasterxml.jackson.databind.node.TextNode;
import io.floe.model.batch.RecordCursor;
import io.floe.schemas.Decoded;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Tests records against a [RecordFilter]. A key or value that has a schema is also tested as the
/// JSON to which it decodes.
///
/// Thread-safety: none.
public final class RecordMatcher {
  /// Decodes a key or value, as `RecordDecoder` does.
  @FunctionalInterface
  public interface Decoder {
    Decoded decode(ByteBuffer bytes, @Nullable ByteBuffer header);
  }

  /// The headers of one record.
  @FunctionalInterface
  public interface Headers {
    /// Returns false if the visitor has stopped.
    boolean visit(RecordCursor.HeaderVisitor visitor);
  }

  private record HeaderCondition(TextPattern name, @Nullable TextPattern value) {}

  private final @Nullable Decoder decoder;
  private final @Nullable TextPattern text;
  private final @Nullable TextPattern key;
  private final @Nullable TextPattern quotedKey;
  private final List<HeaderCondition> headers = new ArrayList<>();
  private final List<FieldCondition> fields;
  private final boolean ignoresCase;

  /// Makes a matcher. Without a decoder, it tests only the stored bytes.
  public RecordMatcher(RecordFilter filter, @Nullable Decoder decoder) {
    this.decoder = decoder;
    ignoresCase = filter.ignoresCase();
    text = filter.text() == null ? null : new TextPattern(filter.text(), ignoresCase);
    key = filter.key() == null ? null : new TextPattern(filter.key(), false);
    quotedKey =
        filter.key() == null
            ? null
            : new TextPattern(TextNode.valueOf(filter.key()).toString(), false);
    for (String header : filter.headers()) {
      String[] parts = header.split("=", 2);
      headers.add(
          new HeaderCondition(
              new TextPattern(parts[0], ignoresCase),
              parts.length == 1 ? null : new TextPattern(parts[1], ignoresCase)));
    }
    fields = filter.fields().stream().map(FieldCondition::new).toList();
  }

  /// Tests one record, and leaves its buffers as they are.
  public boolean matches(@Nullable ByteBuffer recordKey, @Nullable ByteBuffer value, Headers all) {
    for (HeaderCondition header : headers) {
      if (all.visit(
          (name, bytes) ->
              !(header.name.isAll(name) && (header.value == null || header.value.isAll(bytes))))) {
        return false;
      }
    }
    SchemaHeaders schemas = new SchemaHeaders();
    if (decoder != null) {
      all.visit(schemas);
    }
    if (key != null && !key.isAll(recordKey)) {
      ByteBuffer decoded = decoded(recordKey, schemas.ofKey());
      if (!key.isAll(decoded) && !Objects.requireNonNull(quotedKey).isAll(decoded)) {
        return false;
      }
    }
    ByteBuffer decodedValue =
        text == null && fields.isEmpty() ? null : decoded(value, schemas.ofValue());
    if (text != null
        && !text.isIn(recordKey)
        && !text.isIn(value)
        && !text.isIn(decodedValue)
        && all.visit((name, bytes) -> !text.isIn(name) && !text.isIn(bytes))
        && !text.isIn(decoded(recordKey, schemas.ofKey()))) {
      return false;
    }
    for (FieldCondition field : fields) {
      if (!field.holdsIn(decodedValue == null ? value : decodedValue, ignoresCase)) {
        return false;
      }
    }
    return true;
  }

  private @Nullable ByteBuffer decoded(@Nullable ByteBuffer bytes, @Nullable ByteBuffer header) {
    if (decoder == null
        || bytes == null
        || (header == null && (!bytes.hasRemaining() || bytes.get(bytes.position()) != 0))) {
      return null;
    }
    String json = decoder.decode(bytes, header).json();
    return json == null ? null : ByteBuffer.wrap(json.getBytes(StandardCharsets.UTF_8));
  }
}
