package io.floe.cli.records;

import io.floe.cli.output.Terminal;
import io.floe.model.TextEncoding;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// The records in the input of `floe produce`, one per line.
///
/// Thread-safety: none.
final class InputRecords implements ProduceInput {
  /// More than any default limit of a node; a longer line is most likely no line at all.
  private static final int LINE_BYTES_MAX = 64 << 20;

  private final LineReader lines;
  private final @Nullable String keySeparator;
  private final byte[] separator;
  private final Terminal terminal;
  private boolean mayWarn;
  private byte @Nullable [] key;
  private byte[] value = {};
  private int lineBytes;
  private @Nullable String problem;

  /// @param isText whether to convert the input with [TextInput]; otherwise its bytes are kept
  InputRecords(InputStream in, boolean isText, @Nullable String keySeparator, Terminal terminal) {
    this.lines = new LineReader(isText ? new TextInput(in) : in, LINE_BYTES_MAX);
    this.keySeparator = keySeparator;
    this.separator = (keySeparator == null ? "" : keySeparator).getBytes(StandardCharsets.UTF_8);
    this.terminal = terminal;
    this.mayWarn = !isText;
  }

  @Override
  public boolean next() throws IOException {
    try {
      byte[] line = lines.next();
      if (line == null) {
        return false;
      }
      if (mayWarn) {
        warnOfTextFormat(line);
      }
      lineBytes = line.length;
      value = line;
      return keySeparator == null || split(line);
    } catch (CharacterCodingException e) {
      problem =
          "line "
              + (lines.lineNumber() + 1)
              + " is not valid UTF-8 or UTF-16 (convert the input with iconv, or leave out --text"
              + " to store its bytes)";
      return false;
    }
  }

  @Override
  public long lineNumber() {
    return lines.lineNumber();
  }

  @Override
  public byte @Nullable [] key() {
    return key;
  }

  @Override
  public byte[] value() {
    return value;
  }

  @Override
  public int lineBytes() {
    return lineBytes;
  }

  @Override
  public @Nullable String problem() {
    return problem;
  }

  private boolean split(byte[] line) throws IOException {
    int at = indexOf(line, separator);
    if (at >= 0) {
      key = Arrays.copyOf(line, at);
      value = Arrays.copyOfRange(line, at + separator.length, line.length);
      return true;
    }
    long lineNumber = lines.lineNumber();
    // Editors leave blank lines at the end of a file. They are an error only if a record follows.
    byte[] following = line;
    while (following != null && isBlank(following)) {
      following = lines.next();
    }
    if (following != null) {
      problem =
          "line %s has no '%s'%s"
              .formatted(
                  lineNumber,
                  keySeparator,
                  "\\t".equals(keySeparator) ? " (for a tab write -k $'\\t')" : "");
    }
    return false;
  }

  private void warnOfTextFormat(byte[] line) {
    String finding = null;
    if (lines.lineNumber() == 1) {
      TextEncoding encoding = TextEncoding.detect(line);
      if (!encoding.charset().equals(StandardCharsets.UTF_8)) {
        finding = "the input looks like " + encoding.charset() + " and is stored unconverted";
      } else if (encoding.hasByteOrderMark()) {
        finding = "the input starts with a byte order mark, which is stored in the first record";
      }
    }
    if (finding == null && line.length > 0 && line[line.length - 1] == '\r') {
      finding =
          "line " + lines.lineNumber() + " ends with a carriage return (CRLF), which is stored";
    }
    if (finding != null) {
      mayWarn = false;
      terminal.warn(finding + "; use --text to store plain UTF-8 lines");
    }
  }

  static boolean isBlank(byte[] line) {
    for (byte b : line) {
      if (b != ' ' && b != '\t' && b != '\r') {
        return false;
      }
    }
    return true;
  }

  private static int indexOf(byte[] line, byte[] separator) {
    for (int at = 0; at + separator.length <= line.length; at++) {
      if (Arrays.equals(line, at, at + separator.length, separator, 0, separator.length)) {
        return at;
      }
    }
    return -1;
  }
}
