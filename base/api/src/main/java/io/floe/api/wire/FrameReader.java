package io.floe.api.wire;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// Cuts a byte stream into frames. Reads through one small direct buffer, so that a blocking read
/// of a large frame makes no large buffer outside of the heap.
///
/// Thread-safety: one thread. Errors: [WireException] for a length that cannot be; `EOFException`
/// when the stream ends inside of a frame.
public final class FrameReader {
  private static final int BUFFER_BYTES = 128 << 10;

  private final Input channel;
  private final Admission admission;
  private final int frameBytesMax;
  private final ByteBuffer in = ByteBuffer.allocateDirect(BUFFER_BYTES).limit(0);

  /// Where the bytes come from.
  @FunctionalInterface
  public interface Input {

    /// As `ReadableByteChannel.read`; blocks until there is something.
    int read(ByteBuffer into) throws IOException;
  }

  /// Asked before a frame's memory is taken.
  @FunctionalInterface
  public interface Admission {

    /// May block until there is room.
    ///
    /// @param bytes of the frame behind its length field
    void admit(int bytes) throws IOException;
  }

  public FrameReader(Input channel, int frameBytesMax, Admission admission) {
    this.channel = channel;
    this.frameBytesMax = frameBytesMax;
    this.admission = admission;
  }

  /// What follows the length field of the next frame, in a buffer of its own; null when the stream
  /// ended between two frames. Blocks.
  public @Nullable ByteBuffer next() throws IOException {
    if (!fill(Wire.LENGTH_BYTES)) {
      return null;
    }
    int bytes = in.getInt();
    checkLength(bytes, frameBytesMax);
    admission.admit(bytes);
    ByteBuffer frame = ByteBuffer.allocate(bytes);
    while (frame.hasRemaining()) {
      if (!in.hasRemaining()) {
        in.clear();
        int read = channel.read(in);
        in.flip();
        if (read < 0) {
          throw new EOFException("the connection closed in the middle of a frame");
        }
      }
      int count = Math.min(in.remaining(), frame.remaining());
      frame.put(frame.position(), in, in.position(), count);
      frame.position(frame.position() + count);
      in.position(in.position() + count);
    }
    return frame.flip();
  }

  /// Errors: [WireException] unless a frame's length field is within the limits.
  public static void checkLength(int bytes, int frameBytesMax) {
    if (bytes < Wire.HEAD_BYTES || bytes > frameBytesMax) {
      throw new WireException(
          "a frame of "
              + Integer.toUnsignedString(bytes)
              + " bytes, must have "
              + Wire.HEAD_BYTES
              + " to "
              + frameBytesMax,
          bytes > frameBytesMax);
    }
  }

  /// Makes `count` bytes available; false at a clean end.
  private boolean fill(int count) throws IOException {
    while (in.remaining() < count) {
      in.compact();
      int read = channel.read(in);
      in.flip();
      if (read < 0) {
        if (in.hasRemaining()) {
          throw new EOFException("the connection closed in the middle of a frame");
        }
        return false;
      }
    }
    return true;
  }
}
