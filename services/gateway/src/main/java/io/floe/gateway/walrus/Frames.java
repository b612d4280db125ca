package io.floe.gateway.walrus;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/// The lengths of frames: `u32` little-endian, then as many bytes.
final class Frames {
  static final int LENGTH_BYTES = 4;

  /// Largest request. Replies may be longer.
  static final int REQUEST_BYTES_MAX = 65_536;

  /// What is read and thrown away to find the next frame; a longer length is taken for garbage.
  static final int SKIPPED_BYTES_MAX = 16 << 20;

  private Frames() {}

  /// What to do with a frame of some length.
  enum Verdict {
    /// Read it.
    TAKE,
    /// Refuse it; behind its bytes the next frame begins.
    SKIP,
    /// Refuse it and close: nobody knows where the next frame begins.
    CLOSE
  }

  static Verdict judge(long length) {
    if (length >= 1 && length <= REQUEST_BYTES_MAX) {
      return Verdict.TAKE;
    }
    return length <= SKIPPED_BYTES_MAX ? Verdict.SKIP : Verdict.CLOSE;
  }

  /// The frame of a reply.
  static ByteBuffer frame(ByteBuffer bytes) {
    return ByteBuffer.allocate(LENGTH_BYTES + bytes.remaining())
        .order(ByteOrder.LITTLE_ENDIAN)
        .putInt(bytes.remaining())
        .put(bytes.duplicate())
        .flip();
  }

  static long length(byte[] bytes) {
    return (bytes[0] & 0xFFL)
        | (bytes[1] & 0xFFL) << 8
        | (bytes[2] & 0xFFL) << 16
        | (bytes[3] & 0xFFL) << 24;
  }
}
