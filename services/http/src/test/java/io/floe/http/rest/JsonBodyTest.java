package io.floe.http.rest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

class JsonBodyTest {
  private static JsonBody field(String json) {
    return JsonBody.of(
            Json.parse(("{\"a\": " + json + "}").getBytes(StandardCharsets.UTF_8)), "", "a")
        .get("a");
  }

  @Test
  void readsValuesUpToTheirLimits() {
    assertThat(field("9223372036854775807").number(0, Long.MAX_VALUE)).isEqualTo(Long.MAX_VALUE);
    assertThat(field("\"\\ud83d\\ude00\"").string()).isEqualTo("😀");
    assertThat(field("[true, false]").elements(2)).map(JsonBody::flag).containsExactly(true, false);
    assertThat(field("{\"z\": 1, \"b\": 2}").entries().keySet()).containsExactly("z", "b");
    assertThat(field("null").isPresent()).isFalse();
  }

  @Test
  void convertsNothing() {
    for (String json :
        List.of(
            "\"1\"",
            "1.0",
            "1e0",
            "true",
            "null",
            "[1]",
            "0",
            "6",
            "4294967297",
            "18446744073709551617")) {
      assertThatThrownBy(() -> field(json).integer(1, 5), "%s", json)
          .hasMessageStartingWith("a must be an integer from 1 to 5, not ");
    }
    assertThatThrownBy(() -> field("1").string()).hasMessage("a must be a string, not 1");
    assertThatThrownBy(() -> field("\"true\"").flag())
        .hasMessage("a must be true or false, not the string 'true'");
  }

  @Test
  void refusesHalfOfASurrogatePair() {
    for (String json : List.of("\"\\ud83d\"", "\"x\\ude00\"", "\"\\ude00\\ud83d\"")) {
      assertThatThrownBy(() -> field(json).string())
          .hasMessageStartingWith("a has an unpaired surrogate");
    }
  }

  @Test
  void namesThePlaceOfAFault() {
    JsonBody second = field("[{}, {\"b\": 1}]").elements(2).get(1);
    assertThatThrownBy(() -> second.get("c").string())
        .hasMessage("a[1].c is required, and must be a string");
    assertThatThrownBy(() -> second.object("c", "d"))
        .hasMessage("a[1].b is not a field; the fields are c, d");
    JsonNode problem =
        Json.parse(
            catchThrowableOfType(Problem.class, () -> field("[1, 2]").elements(1))
                .response()
                .body());
    assertThat(problem.get("field").asText()).isEqualTo("a");
    assertThat(problem.get("limit").asInt()).isEqualTo(1);
  }

  @Test
  void shortensTheClientsTextBetweenCharacters() {
    assertThatThrownBy(() -> field("\"" + "😀".repeat(10_000) + "\"").flag())
        .hasMessageEndingWith("'" + "😀".repeat(300) + "…'");
  }

  @Test
  void saysWhereJsonIsMalformed() {
    assertThatThrownBy(() -> field("\n  ?"))
        .hasMessageStartingWith("the body is not valid JSON at line 2, column 3");
    assertThatThrownBy(() -> Json.parse(new byte[] {'"', (byte) 0xFF, '"'}))
        .isInstanceOf(Problem.class)
        .hasMessageContaining("UTF-8");
  }
}
