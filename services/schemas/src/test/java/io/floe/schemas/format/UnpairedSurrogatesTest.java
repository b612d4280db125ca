package io.floe.schemas.format;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonGenerator;
import java.io.IOException;
import java.io.StringWriter;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class UnpairedSurrogatesTest {
  private static final String JSON = "{\"\\uDC00\\ud800\\ud83d\\ude00\\\\\\ud800\":1}";
  private static final String NAME = "\udc00\ud800😀\\\ud800";

  @Test
  void everyReaderOfTextAcceptsSuchAName() throws IOException {
    assertThat(JsonText.parseValue(JSON).has(NAME)).isTrue();
    assertThat(JsonText.parseSchema(JSON).has(NAME)).isTrue();
    JsonText.requireAtMost(2, JSON);
    StringWriter copy = new StringWriter();
    try (JsonGenerator out = JsonText.generator(copy)) {
      JsonText.copy(JSON, out);
    }
    assertThat(JsonText.parseValue(copy.toString()).has(NAME)).isTrue();
  }

  @ParameterizedTest
  @ValueSource(strings = {"\\ud83d\\ude00", "\\\\ud800", "\\u0041", "\\ud80", "\\ud8zz", "\\", ""})
  void leavesOtherTextAlone(String text) {
    byte[] bytes = text.getBytes(UTF_8);
    assertThat(UnpairedSurrogates.unescape(text)).isSameAs(text);
    assertThat(UnpairedSurrogates.unescape(bytes, bytes.length)).isNull();
    assertThat(UnpairedSurrogates.mask(bytes)).isEqualTo(bytes);
  }

  @Test
  void doesNotRepairBytesThatAreNotUtf8() {
    byte[] bytes = "é\\ud800".getBytes(ISO_8859_1);
    assertThat(UnpairedSurrogates.unescape(bytes, bytes.length)).isNull();
  }
}
