package io.floe.schemas;

import io.floe.model.schema.SchemaFormat;
import io.floe.schemas.format.InvalidValue;
import io.floe.schemas.format.JsonText;
import io.floe.schemas.format.Messages;
import io.floe.schemas.format.SchemaBody;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// Encodes JSON in the format that [RecordDecoder] reads.
///
/// Thread-safety: none.
public final class RecordEncoder {
  private final int id;
  private final SchemaBody.Encoder encoder;

  /// Errors: [InvalidValue] if the schema has no such message.
  ///
  /// @param message the name of a Protobuf message; null for the first
  public RecordEncoder(int id, ParsedSchema schema, @Nullable String message) {
    if (message != null && schema.format() != SchemaFormat.PROTOBUF) {
      throw new InvalidValue(
          "only Protobuf schemas have messages, and this one is " + schema.format());
    }
    this.id = id;
    this.encoder = schema.body().encoder(message);
  }

  /// Errors: [InvalidValue], which names the field.
  public byte[] encode(String json) {
    try {
      byte[] payload = encoder.encode(JsonText.parseValue(json));
      return ByteBuffer.allocate(SchemaFrame.ID_BYTES + payload.length)
          .put((byte) 0)
          .putInt(id)
          .put(payload)
          .array();
    } catch (IOException e) {
      throw new InvalidValue(Messages.of(e));
    }
  }
}
