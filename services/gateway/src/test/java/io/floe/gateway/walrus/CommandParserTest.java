package io.floe.gateway.walrus;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class CommandParserTest {
  private static WalrusCommand parse(String text) {
    return CommandParser.parse(StandardCharsets.UTF_8.encode(text));
  }

  private static WalrusCommand.Put put(String topic, String payload) {
    return new WalrusCommand.Put(topic, StandardCharsets.UTF_8.encode(payload));
  }

  @Test
  void readsEveryCommand() {
    assertThat(parse("REGISTER logs")).isEqualTo(new WalrusCommand.Register("logs"));
    assertThat(parse("PUT logs hello")).isEqualTo(put("logs", "hello"));
    assertThat(parse("GET logs")).isEqualTo(new WalrusCommand.Get("logs"));
    assertThat(parse("STATE logs")).isEqualTo(new WalrusCommand.State("logs"));
    assertThat(parse("METRICS")).isEqualTo(new WalrusCommand.Metrics(false));
    assertThat(parse("FETCH logs 2 17")).isEqualTo(new WalrusCommand.Fetch("logs", 2, 17));
  }

  @ParameterizedTest
  @CsvSource({
    "REGISTER,REGISTER requires a topic",
    "PUT,PUT requires a topic",
    "PUT logs,PUT requires a payload",
    "GET,GET requires a topic",
    "STATE,STATE requires a topic",
    "FETCH,FETCH requires a topic",
    "FETCH logs 1,FETCH requires a segment and an offset",
    "FETCH logs one 2,FETCH requires a segment and an offset",
    "get logs,unknown command",
    "' GET logs',unknown command",
    "GETlogs,unknown command",
    "'   ',unknown command",
  })
  void saysWhatIsMissing(String text, String error) {
    assertThat(parse(text)).isEqualTo(new WalrusCommand.Invalid(error));
  }

  @Test
  void keepsThePayloadButForWhiteSpaceAtItsEnd() {
    assertThat(parse("PUT t  two  inner\nlines \r\n\t ")).isEqualTo(put("t", " two  inner\nlines"));
    assertThat(parse("PUT  x")).isEqualTo(put("", "x"));
    assertThat(parse("PUT t   ")).isEqualTo(new WalrusCommand.Invalid("PUT requires a payload"));
  }

  @Test
  void ignoresWhatIsBehindTheLastArgument() {
    assertThat(parse("REGISTER logs twice over")).isEqualTo(new WalrusCommand.Register("logs"));
    assertThat(parse("GET logs 5")).isEqualTo(new WalrusCommand.Get("logs"));
    assertThat(parse("METRICS please")).isEqualTo(new WalrusCommand.Metrics(false));
    assertThat(parse("FETCH logs 1 0 more")).isEqualTo(new WalrusCommand.Fetch("logs", 1, 0));
  }

  @Test
  void anEmptyTopicIsAName() {
    assertThat(parse("REGISTER  x")).isEqualTo(new WalrusCommand.Register(""));
    assertThat(parse("GET  x")).isEqualTo(new WalrusCommand.Get(""));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "\u0085", "\u00A0", "\u1680", "\u2007", "\u2028", "\u202F", "\u205F", "\u3000", "\u000B"
      })
  void dropsEveryUnicodeWhiteSpaceAtTheEnd(String space) {
    assertThat(parse("PUT t x" + space)).isEqualTo(put("t", "x"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"\u001C", "\u001F", "\u200B", "\u180E", "\uFEFF"})
  void keepsWhatUnicodeDoesNotCallWhiteSpace(String kept) {
    assertThat(parse("PUT t x" + kept)).isEqualTo(put("t", "x" + kept));
  }

  @Test
  void refusesBytesThatAreNotUtf8() {
    for (byte[] bytes :
        new byte[][] {
          {'P', 'U', 'T', ' ', (byte) 0xFF},
          {(byte) 0xC0, (byte) 0x80},
          {(byte) 0xED, (byte) 0xA0, (byte) 0x80},
          {'G', (byte) 0xE2, (byte) 0x82},
        }) {
      assertThat(CommandParser.parse(ByteBuffer.wrap(bytes)))
          .isEqualTo(new WalrusCommand.Invalid("invalid utf-8"));
    }
  }
}
