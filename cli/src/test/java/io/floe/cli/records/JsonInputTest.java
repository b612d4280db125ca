package io.floe.cli.records;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.adminclient.RemoteException;
import io.floe.adminclient.RemoteHeader;
import io.floe.cli.output.StandardOutput;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.Charset;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class JsonInputTest {
  private static JsonInput input(String text, Charset charset, @Nullable IntConsumer partitions) {
    return new JsonInput(
        new ByteArrayInputStream(text.getBytes(charset)), partitions, (record, _) -> record);
  }

  private static String printed(
      byte @Nullable [] key, byte @Nullable [] value, List<RemoteHeader> headers) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (StandardOutput out = new StandardOutput(bytes)) {
      new RecordPrinter(out, List.of(), true)
          .print("t", 2, 40, 1234, key, value, headers, null, null);
    }
    return bytes.toString(UTF_8);
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
  void readsBackWhatConsumePrints(String charset) throws IOException {
    List<byte @Nullable []> samples =
        Arrays.asList(
            null,
            new byte[0],
            new byte[] {0, -1, '\n'},
            "null".getBytes(UTF_8),
            "\ufeffzoë 😀 \"\\\r\n\0\u2028".getBytes(UTF_8));
    List<RemoteHeader> headers =
        samples.stream().map(each -> new RemoteHeader("same", each)).toList();
    for (byte[] key : samples) {
      for (byte[] value : samples) {
        String saved = "\ufeff\n" + printed(key, value, headers) + " \n";
        JsonInput input = input(saved.replace("\n", "\r\n"), Charset.forName(charset), null);

        assertThat(input.next()).isTrue();
        assertThat(input.key()).isEqualTo(key);
        assertThat(input.value()).isEqualTo(value);
        assertThat(input.headers()).usingRecursiveComparison().isEqualTo(headers);
        assertThat(input.timestamp()).isEqualTo(1234);
        assertThat(input.partition()).isEqualTo(-1);
        assertThat(input.next()).isFalse();
        assertThat(input.problem()).isNull();
      }
    }
  }

  @Test
  void readsDecodedDataWithAnUnpairedSurrogateInAName() throws IOException {
    String line = "{\"decodedValue\":{\"data\":{\"\\ud800\":1}},\"value\":\"v\"}";
    JsonInput input = input(line, UTF_8, null);

    assertThat(input.next()).isTrue();
    assertThat(input.value()).isEqualTo("v".getBytes(UTF_8));
  }

  @Test
  void readsTheLargestBinaryValue() throws IOException {
    byte[] value = new byte[16 << 20];
    Arrays.fill(value, (byte) -1);
    JsonInput input = input(printed(null, value, List.of()), UTF_8, null);

    assertThat(input.next()).isTrue();
    assertThat(Arrays.mismatch(input.value(), value)).isEqualTo(-1);
  }

  @Test
  void needsOnlyAValue() throws IOException {
    JsonInput input = input("{\"value\":\"v\"}", UTF_8, null);

    assertThat(input.next()).isTrue();
    assertThat(input.key()).isNull();
    assertThat(input.headers()).isEmpty();
    assertThat(input.timestamp()).isEqualTo(-1);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          hello                                         | not valid JSON near column
          [{"value":"v"}]                               | not a JSON object
          {                                             | incomplete
          {"value":"v                                   | incomplete
          {"value":"v",}                                | not valid JSON near column 14
          {"value":"v"}{"value":"w"}                    | more follows
          {"key":"k"}                                   | "value" is missing
          {"key":"k","vaule":"v"}                       | no field "vaule"; did you mean value?
          {"value":"v","valueBase64":"AA=="}            | the value is given twice
          {"value":{"a":1}}                             | "value" must be a string or null
          {"valueBase64":"A*=="}                        | "valueBase64" is not valid Base64
          {"value":"\\ud800"}                           | unpaired surrogate
          {"value":"v","timestamp":"2026-01-31"}        | "timestamp" must be milliseconds
          {"value":"v","timestamp":1.5}                 | "timestamp" must be milliseconds
          {"value":"v","timestamp":-2}                  | "timestamp" must be milliseconds
          {"value":"v","timestamp":9223372036854775808} | "timestamp" must be milliseconds
          {"value":"v","partition":4294967296}          | "partition" must be
          {"value":"v","headers":{"a":"b"}}             | "headers" must be an array
          {"value":"v","headers":["a","b"]}             | "headers" must be an array
          {"value":"v","headers":[{"name":"a"}]}        | header 1: it needs a "name", and a "value"
          {"value":"v","headers":[{"value":"a"}]}       | header 1: it needs a "name"
          """)
  void stopsAtABadLineAndNamesIt(String line, String cause) throws IOException {
    JsonInput input = input("{\"value\":null}\n\n" + line + "\n", UTF_8, null);

    assertThat(input.next()).isTrue();
    assertThat(input.next()).isFalse();
    assertThat(input.problem()).startsWith("line 3: ").contains(cause);
  }

  @Test
  void namesALineInAnotherEncoding() throws IOException {
    JsonInput input = input("\n{\"value\":\"Köln\"}\n", ISO_8859_1, null);

    assertThat(input.next()).isFalse();
    assertThat(input.problem()).startsWith("line 2 is not valid UTF-8");
  }

  @Test
  void keepsPartitionsThatTheTopicHas() throws IOException {
    IntConsumer twoPartitions =
        partition -> {
          if (partition > 1) {
            throw new RemoteException("no such partition", RemoteException.Kind.INVALID);
          }
        };
    String lines = "{\"value\":null,\"partition\":%d}\n".repeat(3).formatted(1, 0, 2);
    JsonInput input = input(lines, UTF_8, twoPartitions);
    List<Integer> partitions = new ArrayList<>();
    while (input.next()) {
      partitions.add(input.partition());
    }
    JsonInput without = input("{\"value\":null}", UTF_8, twoPartitions);

    assertThat(partitions).containsExactly(1, 0);
    assertThat(input.problem()).isEqualTo("line 3: no such partition");
    assertThat(without.next()).isFalse();
    assertThat(without.problem()).contains("--keep-partitions needs");
  }
}
