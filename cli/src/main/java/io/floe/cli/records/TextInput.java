package io.floe.cli.records;

import io.floe.model.TextEncoding;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/// Text in any [TextEncoding], converted to UTF-8 with line feeds. CRLF and CR become LF. A byte
/// order mark is dropped at the start of any line, since files may have been concatenated.
///
/// A complete line is passed on without waiting for more input. Unlike an `InputStreamReader`, this
/// stream delivers all text before an invalid byte, so the caller can name the line.
///
/// Thread-safety: none. Errors: [java.nio.charset.CharacterCodingException] at an invalid byte.
final class TextInput extends InputStream {
  private static final char BYTE_ORDER_MARK = 0xfeff;
  private static final int BUFFER_SIZE = 64 * 1024;

  private final InputStream in;
  private final ByteBuffer undecoded = ByteBuffer.allocate(BUFFER_SIZE).limit(0);
  private final CharBuffer decoded = CharBuffer.allocate(BUFFER_SIZE);
  private ByteBuffer converted = ByteBuffer.allocate(0);
  private @Nullable CharsetDecoder decoder;
  private boolean isAtEnd;
  private char previous = '\n';

  TextInput(InputStream in) {
    this.in = in;
  }

  @Override
  public int read() throws IOException {
    return fill() ? converted.get() & 0xff : -1;
  }

  @Override
  public int read(byte[] into, int from, int length) throws IOException {
    if (length == 0) {
      return 0;
    }
    if (!fill()) {
      return -1;
    }
    int count = Math.min(length, converted.remaining());
    converted.get(into, from, count);
    return count;
  }

  /// Makes converted bytes available; false at the end of the input.
  private boolean fill() throws IOException {
    if (decoder == null) {
      decoder = detectEncoding().charset().newDecoder();
    }
    while (!converted.hasRemaining()) {
      CoderResult result = decoder.decode(undecoded, decoded.clear(), isAtEnd);
      if (decoded.flip().hasRemaining()) {
        converted = ByteBuffer.wrap(normalize(decoded).getBytes(StandardCharsets.UTF_8));
      } else if (result.isError()) {
        result.throwException();
      } else if (isAtEnd) {
        return false;
      } else {
        readMore();
      }
    }
    return true;
  }

  private TextEncoding detectEncoding() throws IOException {
    while (!isAtEnd && undecoded.limit() < TextEncoding.HEAD_BYTES && !endsWithLineFeed()) {
      readMore();
    }
    byte[] head = new byte[Math.min(undecoded.limit(), TextEncoding.HEAD_BYTES)];
    undecoded.get(0, head);
    return TextEncoding.detect(head);
  }

  private boolean endsWithLineFeed() {
    return undecoded.hasRemaining() && undecoded.get(undecoded.limit() - 1) == '\n';
  }

  private void readMore() throws IOException {
    undecoded.compact();
    int count = in.read(undecoded.array(), undecoded.position(), undecoded.remaining());
    isAtEnd = count < 0;
    undecoded.position(undecoded.position() + Math.max(0, count)).flip();
  }

  private String normalize(CharBuffer text) {
    StringBuilder normalized = new StringBuilder(text.remaining());
    while (text.hasRemaining()) {
      char c = text.get();
      boolean isLineStart = previous == '\n' || previous == '\r';
      boolean isDropped = (c == '\n' && previous == '\r') || (c == BYTE_ORDER_MARK && isLineStart);
      if (!isDropped) {
        normalized.append(c == '\r' ? '\n' : c);
      }
      previous = c;
    }
    return normalized.toString();
  }
}
