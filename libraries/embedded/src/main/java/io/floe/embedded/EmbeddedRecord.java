package io.floe.embedded;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/// A record.
///
/// @param timestamp when it was appended, in milliseconds since the epoch
/// @param value read-only; the record's own memory
public record EmbeddedRecord(long offset, long timestamp, ByteBuffer value) {
  /// The value as text.
  public String text() {
    return StandardCharsets.UTF_8.decode(value.duplicate()).toString();
  }

  /// The value as an array of its own.
  public byte[] bytes() {
    byte[] bytes = new byte[value.remaining()];
    value.duplicate().get(bytes);
    return bytes;
  }
}
