package io.floe.http.filter;

import io.floe.model.batch.RecordCursor;
import io.floe.schemas.RecordDecoder;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/// The values of the headers that name the schemas of a record's key and value. The last of each
/// counts.
public final class SchemaHeaders implements RecordCursor.HeaderVisitor {
  private static final ByteBuffer KEY = StandardCharsets.UTF_8.encode(RecordDecoder.KEY_HEADER);
  private static final ByteBuffer VALUE = StandardCharsets.UTF_8.encode(RecordDecoder.VALUE_HEADER);

  private @Nullable ByteBuffer ofKey;
  private @Nullable ByteBuffer ofValue;

  public @Nullable ByteBuffer ofKey() {
    return ofKey;
  }

  public @Nullable ByteBuffer ofValue() {
    return ofValue;
  }

  @Override
  public boolean visit(ByteBuffer name, @Nullable ByteBuffer bytes) {
    if (name.equals(KEY)) {
      ofKey = bytes;
    } else if (name.equals(VALUE)) {
      ofValue = bytes;
    }
    return true;
  }
}
