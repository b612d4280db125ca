package io.floe.cli.records;

import com.fasterxml.jackson.core.JsonGenerator;
import io.floe.adminclient.RemoteHeader;
import io.floe.adminclient.RemoteRecord;
import io.floe.cli.options.BootstrapOption;
import io.floe.cli.output.ControlCharacters;
import io.floe.cli.output.Terminal;
import io.floe.cli.schema.RemoteDecoder;
import io.floe.schemas.Decoded;
import io.floe.schemas.RecordDecoder;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Decodes the keys or values that `floe consume` prints, and says why one is printed raw.
///
/// Thread-safety: none.
final class DecodedFields implements AutoCloseable {
  private static final int WARNINGS_MAX = 10;

  private final @Nullable RemoteDecoder decoder;
  private final boolean decodesKeys;
  private final boolean decodesValues;
  private final Terminal terminal = Terminal.standardError();
  private long rawCount;

  DecodedFields(BootstrapOption node, boolean decodesKeys, boolean decodesValues) {
    this.decoder = decodesKeys || decodesValues ? new RemoteDecoder(node) : null;
    this.decodesKeys = decodesKeys;
    this.decodesValues = decodesValues;
  }

  /// Null if keys are not decoded, or this one is null.
  @Nullable Decoded key(RemoteRecord record) {
    return decodesKeys ? decode("key", RecordDecoder.KEY_HEADER, record.key(), record) : null;
  }

  @Nullable Decoded value(RemoteRecord record) {
    return decodesValues
        ? decode("value", RecordDecoder.VALUE_HEADER, record.value(), record)
        : null;
  }

  private @Nullable Decoded decode(
      String part, String header, byte @Nullable [] bytes, RemoteRecord record) {
    Decoded decoded =
        bytes == null || decoder == null
            ? null
            : decoder.decode(bytes, lastHeader(record.headers(), header));
    if (decoded != null && decoded.json() == null && ++rawCount <= WARNINGS_MAX) {
      terminal.warn(
          "the %s at offset %d of partition %d is printed raw: %s"
              .formatted(part, record.offset(), record.partition(), decoded.problem()));
    }
    return decoded;
  }

  static byte @Nullable [] lastHeader(List<RemoteHeader> headers, String name) {
    for (RemoteHeader header : headers.reversed()) {
      if (header.name().equals(name)) {
        return header.value();
      }
    }
    return null;
  }

  /// The bytes to print for a key or value. JSON is printed without what a terminal would act on.
  static byte @Nullable [] printed(byte @Nullable [] raw, @Nullable Decoded decoded) {
    String json = decoded == null ? null : decoded.json();
    return json == null ? raw : ControlCharacters.escape(json).getBytes(StandardCharsets.UTF_8);
  }

  /// Adds a field such as `decodedValue`, if there is something to say.
  static void write(JsonGenerator out, String name, @Nullable Decoded decoded) throws IOException {
    if (decoded == null) {
      return;
    }
    out.writeObjectFieldStart(name);
    if (decoded.schemaId() != null) {
      out.writeNumberField("schemaId", decoded.schemaId());
    }
    if (decoded.json() == null) {
      out.writeStringField("error", decoded.problem());
    } else {
      out.writeFieldName("data");
      out.writeRawValue(ControlCharacters.escape(decoded.json()));
    }
    out.writeEndObject();
  }

  @Override
  public void close() {
    if (rawCount > WARNINGS_MAX) {
      terminal.warn(rawCount + " keys and values were printed raw");
    }
    if (decoder != null) {
      decoder.close();
    }
  }
}
