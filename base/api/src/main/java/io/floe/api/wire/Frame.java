package io.floe.api.wire;

import java.nio.ByteBuffer;

/// A frame that is ready to be sent.
///
/// @param head length, type, correlation and the small fields
/// @param payload large bytes behind it, as they are; empty for most
public record Frame(ByteBuffer head, ByteBuffer payload) {
  private static final ByteBuffer NOTHING = ByteBuffer.allocate(0).asReadOnlyBuffer();

  static Frame of(int type, int correlation, Fields.Writer body) {
    return of(type, correlation, body, NOTHING);
  }

  static Frame of(int type, int correlation, Fields.Writer body, ByteBuffer payload) {
    return new Frame(head(type, correlation, body, payload.remaining()), payload.duplicate());
  }

  /// A head whose payload is sent by other means.
  static ByteBuffer head(int type, int correlation, Fields.Writer body, int payloadBytes) {
    ByteBuffer fields = body.done();
    ByteBuffer head = ByteBuffer.allocate(Wire.LENGTH_BYTES + Wire.HEAD_BYTES + fields.remaining());
    head.putInt(Wire.HEAD_BYTES + fields.remaining() + payloadBytes);
    return head.put((byte) type).putInt(correlation).put(fields).flip();
  }

  public int sizeBytes() {
    return head.remaining() + payload.remaining();
  }
}
