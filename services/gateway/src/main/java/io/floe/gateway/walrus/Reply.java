package io.floe.gateway.walrus;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/// The answer to one command.
///
/// @param delivery the record that it hands out to the client, to be settled; null for others
record Reply(ByteBuffer bytes, @Nullable Delivery delivery) {
  static Reply text(String text) {
    return new Reply(StandardCharsets.UTF_8.encode(text), null);
  }

  static Reply ok() {
    return text("OK");
  }

  static Reply empty() {
    return text("EMPTY");
  }

  static Reply error(String message) {
    return text("ERR " + message);
  }

  /// `OK `, words, and the bytes of a payload as they are.
  static Reply payload(String words, ByteBuffer payload, @Nullable Delivery delivery) {
    byte[] before = ("OK " + words).getBytes(StandardCharsets.UTF_8);
    ByteBuffer bytes =
        ByteBuffer.allocate(before.length + payload.remaining())
            .put(before)
            .put(payload.duplicate())
            .flip();
    return new Reply(bytes, delivery);
  }
}
