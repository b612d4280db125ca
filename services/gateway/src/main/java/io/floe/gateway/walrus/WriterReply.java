package io.floe.gateway.walrus;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/// What the writer's node answers to a [WriterRequest].
///
/// ```
///   0      1
///   +------+----------------------------------------------
///   | kind | FOUND   offset(8) moves(8) payload…
///   |      | NOT_NOW, FAILED, UNKNOWN  UTF-8 text…
///   +------+----------------------------------------------
/// ```
sealed interface WriterReply {

  /// Done: appended, settled.
  record Done() implements WriterReply {}

  /// A record.
  ///
  /// @param moves as in [Delivery]; 0 when it was read without the cursor
  record Found(long offset, long moves, ByteBuffer payload) implements WriterReply {}

  /// There is no record yet.
  record Nothing() implements WriterReply {}

  /// Nothing was done, and somebody, perhaps another node, will be able to soon.
  record NotNow(String message) implements WriterReply {}

  /// Nothing was done, and trying again does not help.
  record Failed(String message) implements WriterReply {}

  /// It was done or not. An append may be sent again, with its sequence.
  record Unknown(String message) implements WriterReply {}

  default ByteBuffer encode() {
    return switch (this) {
      case Done _ -> ByteBuffer.allocate(1).put((byte) 0).flip();
      case Found record ->
          ByteBuffer.allocate(17 + record.payload().remaining())
              .put((byte) 1)
              .putLong(record.offset())
              .putLong(record.moves())
              .put(record.payload().duplicate())
              .flip();
      case Nothing _ -> ByteBuffer.allocate(1).put((byte) 2).flip();
      case NotNow(String message) -> text(3, message);
      case Failed(String message) -> text(4, message);
      case Unknown(String message) -> text(5, message);
    };
  }

  private static ByteBuffer text(int kind, String message) {
    byte[] bytes = message.getBytes(StandardCharsets.UTF_8);
    return ByteBuffer.allocate(1 + bytes.length).put((byte) kind).put(bytes).flip();
  }

  /// Reads one; what cannot be read is [Unknown].
  static WriterReply decode(ByteBuffer in) {
    try {
      byte kind = in.get();
      return switch (kind) {
        case 0 -> new Done();
        case 1 -> new Found(in.getLong(), in.getLong(), in.slice());
        case 2 -> new Nothing();
        case 3 -> new NotNow(StandardCharsets.UTF_8.decode(in).toString());
        case 4 -> new Failed(StandardCharsets.UTF_8.decode(in).toString());
        case 5 -> new Unknown(StandardCharsets.UTF_8.decode(in).toString());
        default -> new Unknown("a reply of unknown kind " + kind);
      };
    } catch (BufferUnderflowException e) {
      return new Unknown("a reply that ends early");
    }
  }
}
