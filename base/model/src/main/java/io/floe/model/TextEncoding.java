package io.floe.model;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/// The encoding of a text, as far as its first bytes reveal it.
public record TextEncoding(Charset charset, boolean hasByteOrderMark) {
  /// How many bytes [#detect] needs at most.
  public static final int HEAD_BYTES = 4;

  /// Goes by the byte order mark, or else by the zero bytes that UTF-16 puts next to ASCII
  /// characters. Everything else counts as UTF-8.
  public static TextEncoding detect(byte[] head) {
    // UTF-32LE comes first because its mark begins with that of UTF-16LE.
    for (Charset charset :
        new Charset[] {
          Charset.forName("UTF-32LE"),
          Charset.forName("UTF-32BE"),
          StandardCharsets.UTF_16LE,
          StandardCharsets.UTF_16BE,
          StandardCharsets.UTF_8
        }) {
      byte[] mark = "\ufeff".getBytes(charset);
      if (head.length >= mark.length && Arrays.equals(head, 0, mark.length, mark, 0, mark.length)) {
        return new TextEncoding(charset, true);
      }
    }
    if (head.length >= HEAD_BYTES) {
      if (head[0] > 0 && head[1] == 0 && head[2] > 0 && head[3] == 0) {
        return new TextEncoding(StandardCharsets.UTF_16LE, false);
      }
      if (head[0] == 0 && head[1] > 0 && head[2] == 0 && head[3] > 0) {
        return new TextEncoding(StandardCharsets.UTF_16BE, false);
      }
    }
    return new TextEncoding(StandardCharsets.UTF_8, false);
  }

  /// As [#decode], for a properties file. Java's own tools write those in ISO 8859-1, which is
  /// taken for a text that is not Unicode and does not claim to be.
  public static String decodeProperties(byte[] bytes) throws CharacterCodingException {
    try {
      return decode(bytes);
    } catch (CharacterCodingException e) {
      if (detect(bytes).equals(new TextEncoding(StandardCharsets.UTF_8, false))) {
        return new String(bytes, StandardCharsets.ISO_8859_1);
      }
      throw e;
    }
  }

  /// A whole text in the encoding that [#detect] finds, without its byte order mark.
  public static String decode(byte[] bytes) throws CharacterCodingException {
    String text = detect(bytes).charset().newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
    return text.startsWith("\ufeff") ? text.substring(1) : text;
  }
}
