package io.floe.http.filter;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Random;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RecordMatcherTest {
  @Test
  void findsTextThatJsonHasEscaped() {
    String json = "M\\u00FCller \\u0026 a\\/b \\u20ac\\ud83d\\ude00 \\\"q\\\" \\\\u0041 \\x \\u12";
    for (String text : List.of("Müller & a/b €😀 \"q\"", "\\u0041 \\x \\u12", "M\\u00FC")) {
      assertThat(new TextPattern(text, false).isIn(UTF_8.encode(json))).as(text).isTrue();
    }
    assertThat(new TextPattern("A", false).isIn(UTF_8.encode(json))).isFalse();
  }

  @Test
  void searchesAsStringContainsDoes() {
    List<String> words =
        IntStream.range(2, 256).mapToObj(n -> Integer.toBinaryString(n).substring(1)).toList();
    for (String pattern : words.subList(0, 62)) {
      TextPattern search = new TextPattern(pattern, false);
      assertThat(words)
          .allMatch(word -> search.isIn(UTF_8.encode(word)) == word.contains(pattern), pattern);
    }
  }

  @Test
  void everyLetterMatchesItsOtherCasesAtAnyPosition() {
    for (int letter = 0; letter <= Character.MAX_CODE_POINT; letter++) {
      for (int other : new int[] {Character.toUpperCase(letter), Character.toLowerCase(letter)}) {
        if (other != letter) {
          String text =
              "ẞİ[@`{Z".repeat(letter % 3)
                  + "x".repeat(letter % 9)
                  + Character.toString(other)
                  + "!AFTERWARDS";
          assertThat(
                  new TextPattern(Character.toString(letter) + "!afterwards", true)
                      .isIn(UTF_8.encode(text)))
              .as(text)
              .isTrue();
        }
      }
    }
    assertThat(new TextPattern("{`{`{`{`", true).isIn(UTF_8.encode("[@[@[@[@"))).isFalse();
    assertThat(new TextPattern("müller", true).isIn(UTF_8.encode("\"M\\u00dcLLER\""))).isTrue();
    assertThat(new TextPattern("müller", false).isIn(UTF_8.encode("Müller"))).isFalse();
  }

  @Test
  void findsTextAmongBytesThatAreNotUtf8() {
    RandomGenerator random = new Random(1);
    TextPattern pattern = new TextPattern("needle", true);
    for (int i = 0; i < 20_000; i++) {
      byte[] bytes = new byte[6 + random.nextInt(40)];
      random.nextBytes(bytes);
      assertThat(pattern.isIn(ByteBuffer.wrap(bytes))).isFalse();
      assertThat(
              pattern.isIn(
                  ByteBuffer.wrap(bytes)
                      .put(random.nextInt(bytes.length - 5), "NeeDle".getBytes(UTF_8))))
          .isTrue();
    }
  }

  private static boolean holds(String field, String json) {
    return new FieldCondition(field).holdsIn(UTF_8.encode(json), true);
  }

  @Test
  void followsAPathThroughObjectsArraysAndDottedNames() {
    String json =
        "\ufeff {'x':{'id':1},'nan':NaN,'id':9007199254740993,'a.b':{'c':null},'price':10.50,'items':[{'sku':'A'},[{'sku':'M\\u00fcller'}]],'tags':['t','u=v'],'ok':true}"
            .replace('\'', '"');
    assertThat(
            List.of(
                "id=9007199254740993",
                "x.id=1",
                "a.b.c=null",
                "a.b",
                "price=10.5",
                "items.sku=müller",
                "$.items[0].sku=A",
                ".items[].sku=a",
                "tags=u=v",
                "OK=true",
                "nan=NaN"))
        .allMatch(field -> holds(field, json));
    assertThat(
            List.of(
                "id=1",
                "id=9007199254740992",
                "i",
                "x=1",
                "a",
                "sku",
                "items[1].sku=A",
                "price=10",
                "x.id.y",
                "nan=1"))
        .noneMatch(field -> holds(field, json));
    assertThat(
            List.of("", "text", "{", "[[", "{\"a\":", "[".repeat(100_000), "{\"a\":1e99999999999}"))
        .noneMatch(text -> holds("a=1", text));
  }

  @Test
  void findsAFieldAfterANameWithAnUnpairedSurrogate() {
    String json = "\ufeff{\"cut\\ud83d\":1,\"id\":\"\\ud83d\\ude00\"}";
    assertThat(holds("id=😀", json)).isTrue();
    assertThat(holds("id=1", json)).isFalse();
  }

  @Test
  void refusesAComparisonInsteadOfFindingNothing() {
    for (String field : List.of("price>5", "price>=5", "a!=b", "a==b", "=b", ".")) {
      assertThatThrownBy(() -> new RecordFilter(null, null, List.of(), List.of(field), true))
          .isInstanceOf(RecordFilter.Invalid.class);
    }
  }
}
