package io.floe.cli.records;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.cli.output.CapturedTerminal;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.charset.Charset;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class InputRecordsTest {
  private static final String BOM = "\ufeff";

  private final CapturedTerminal err = new CapturedTerminal();

  /// Each record as `key=value`, then the problem if there is one.
  private List<String> read(InputStream in, boolean isText, @Nullable String separator)
      throws IOException {
    InputRecords records = new InputRecords(in, isText, separator, err.terminal());
    List<String> read = new ArrayList<>();
    while (records.next()) {
      byte[] key = records.key();
      read.add(
          (key == null ? "" : new String(key, UTF_8) + "=") + new String(records.value(), UTF_8));
    }
    String problem = records.problem();
    if (problem != null) {
      read.add(problem);
    }
    return read;
  }

  private static InputStream input(String text, Charset charset) {
    return new ByteArrayInputStream(text.getBytes(charset));
  }

  @Test
  void keepsCarriageReturnsAndWarnsOnce() throws IOException {
    assertThat(read(input("a\nb\r\nc\r\n", UTF_8), false, null)).containsExactly("a", "b\r", "c\r");
    assertThat(err.lines()).singleElement().asString().contains("line 2", "CRLF", "--text");
  }

  @Test
  void keepsAByteOrderMarkAndWarnsOnce() throws IOException {
    assertThat(read(input(BOM + "a\r\nb\r\n", UTF_8), false, null))
        .containsExactly(BOM + "a\r", "b\r");
    assertThat(err.lines()).singleElement().asString().contains("byte order mark");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", BOM})
  void warnsOfUtf16(String mark) throws IOException {
    assertThat(read(input(mark + "ab", UTF_16LE), false, null))
        .singleElement()
        .asString()
        .endsWith("a\0b\0");
    assertThat(err.lines()).singleElement().asString().contains("UTF-16LE");
  }

  @Test
  void doesNotWarnOfPlainLines() throws IOException {
    assertThat(read(input("ö\n\na\rb\n\n", UTF_8), false, null))
        .containsExactly("ö", "", "a\rb", "");
    assertThat(err.lines()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "UTF-8, false", "UTF-8, true", "UTF-16LE, false", "UTF-16LE, true",
    "UTF-16BE, false", "UTF-16BE, true", "UTF-32LE, true", "UTF-32BE, true",
  })
  void convertsTextHoweverItArrives(Charset charset, boolean hasMark) throws IOException {
    String mark = hasMark ? BOM : "";
    // In UTF-16, the letter Ċ contains the byte of a line feed.
    byte[] bytes = (mark + "a:Köln\r\n" + mark + "b:Ċ😀\rc:\n\r\n").getBytes(charset);
    InputStream byteByByte =
        new ByteArrayInputStream(bytes) {
          @Override
          public synchronized int read(byte[] into, int from, int length) {
            return super.read(into, from, 1);
          }
        };

    assertThat(read(new ByteArrayInputStream(bytes), true, ":"))
        .containsExactly("a=Köln", "b=Ċ😀", "c=")
        .isEqualTo(read(byteByByte, true, ":"));
    assertThat(err.lines()).isEmpty();
  }

  @Test
  void convertsTextThatIsLargerThanItsBuffers() throws IOException {
    String line = "€😀".repeat(30_000);
    assertThat(read(input((line + "\r\n").repeat(2), UTF_8), true, null))
        .containsExactly(line, line);
    assertThat(read(input("", UTF_8), true, null)).isEmpty();
  }

  @Test
  void deliversALineOfTextWithoutWaitingForMore() throws IOException {
    InputStream notYet =
        new ByteArrayInputStream(new byte[0]) {
          @Override
          public synchronized int read(byte[] into, int from, int length) {
            throw new AssertionError("waited for more input");
          }
        };
    InputRecords records =
        new InputRecords(
            new SequenceInputStream(input("a\n", UTF_8), notYet), true, null, err.terminal());

    assertThat(records.next()).isTrue();
    assertThat(records.value()).containsExactly('a');
  }

  @Test
  void stopsAtTheLineThatIsNotText() throws IOException {
    List<String> latin1 = read(input("a\nb\nKöln\nc\n", ISO_8859_1), true, null);
    assertThat(latin1).hasSize(3).startsWith("a", "b");
    assertThat(latin1.getLast()).startsWith("line 3 is not valid UTF-8");

    byte[] cutOff = Arrays.copyOf("a\nö".getBytes(UTF_8), 3);
    assertThat(read(new ByteArrayInputStream(cutOff), true, null).getLast()).startsWith("line 2 ");
  }

  @ParameterizedTest
  @ValueSource(strings = {"\n", "\n\n", "\r\n", "  "})
  void skipsBlankLinesAtTheEndOfKeyedInput(String end) throws IOException {
    assertThat(read(input("a:1\n" + end, UTF_8), false, ":")).containsExactly("a=1");
  }

  @Test
  void stopsAtALineWithoutAKey() throws IOException {
    assertThat(read(input("a:1\n\n\nb:2\n", UTF_8), false, ":"))
        .containsExactly("a=1", "line 2 has no ':'");
    assertThat(read(input("a:1\nb", UTF_8), false, ":"))
        .containsExactly("a=1", "line 2 has no ':'");
    assertThat(read(input("a\t1\n", UTF_8), false, "\\t").getLast()).contains("for a tab write");
  }
}
