package io.floe.api.wire;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;

/// Puts frames on a byte stream. Small ones are gathered until [#flush].
///
/// Thread-safety: one thread. Blocks while the channel does.
public final class FrameWriter {
  private static final int BUFFER_BYTES = 128 << 10;

  private final WritableByteChannel channel;
  private final ByteBuffer out = ByteBuffer.allocateDirect(BUFFER_BYTES);

  public FrameWriter(WritableByteChannel channel) {
    this.channel = channel;
  }

  public void put(Frame frame) throws IOException {
    put(frame.head());
    put(frame.payload());
  }

  /// All bytes up to the limit; the buffer's position is left as it is.
  public void put(ByteBuffer bytes) throws IOException {
    int at = bytes.position();
    while (at < bytes.limit()) {
      if (!out.hasRemaining()) {
        flush();
      }
      int count = Math.min(out.remaining(), bytes.limit() - at);
      out.put(out.position(), bytes, at, count);
      out.position(out.position() + count);
      at += count;
    }
  }

  public void flush() throws IOException {
    out.flip();
    while (out.hasRemaining()) {
      channel.write(out);
    }
    out.clear();
  }
}
