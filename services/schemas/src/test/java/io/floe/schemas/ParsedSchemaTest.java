package io.floe.schemas;

import static io.floe.schemas.Examples.avro;
import static io.floe.schemas.Examples.json;
import static io.floe.schemas.Examples.parse;
import static io.floe.schemas.Examples.refusal;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.model.schema.SchemaFormat;
import io.floe.model.schema.SchemaReference;
import io.floe.model.schema.SchemaRefusal;
import io.floe.model.schema.SchemaRefusal.Cause;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

final class ParsedSchemaTest {
  private static final String AVRO =
      "{'type': 'record',\n 'name': 'A', 'doc': 'Köln', 'fields': [{'name': 'a', 'type': 'double', 'default': 1.5, 'x': 1}]}";
  private static final String PROTO =
      "syntax = 'proto3';\npackage p;\n// A comment.\nmessage A { map<string, A> a = 1 [deprecated = true]; oneof o { int32 b = 2; } }";
  private static final String JSON = "{'type': 'object',\n 'properties': {'a': {'minimum': 1.50}}}";

  private static String text(SchemaFormat format) {
    return switch (format) {
      case AVRO -> AVRO;
      case PROTOBUF -> PROTO;
      case JSON -> JSON;
    };
  }

  /// Clusters have stored these. If a library's upgrade changed them, every schema would be new.
  @Test
  void fingerprintsNeverChange() {
    assertThat(
            Stream.of(SchemaFormat.values())
                .map(format -> parse(format, text(format)).fingerprint().hex()))
        .containsExactly(
            "871d09f8c557a25fc3128f1bbf74dab3",
            "4e0fbf2dbd7eae6861b4687f5ed36606",
            "cd69130bcd4765e771fcf538c10c63c3");
  }

  @ParameterizedTest
  @EnumSource
  void ignoresAByteOrderMarkLineEndsAndIndentation(SchemaFormat format) {
    for (String end : List.of("\r\n", "\r", "\n\n\t  ")) {
      assertThat(parse(format, "\uFEFF " + text(format).replace("\n", end) + end).fingerprint())
          .isEqualTo(parse(format, text(format)).fingerprint());
    }
  }

  @ParameterizedTest
  @EnumSource
  void refusesEmptyHugeAndBrokenText(SchemaFormat format) {
    assertThat(refusal(() -> parse(format, "\uFEFF \r\n"))).contains("it is empty");
    assertThat(refusal(() -> parse(format, " ".repeat(1 << 20) + text(format))))
        .contains("the limit is 1048576");
    assertThat(refusal(() -> parse(format, "'\ud800'"))).contains("surrogate");
    assertThat(refusal(() -> parse(format, "[".repeat(100_000))))
        .containsPattern("more than \\d+ (levels|deep)");
  }

  @ParameterizedTest
  @EnumSource(names = {"AVRO", "JSON"})
  void acceptsTheEscapeOfAnUnpairedSurrogateInAName(SchemaFormat format) {
    String text = text(format).replaceFirst("'type'", "'x\\\\ud800': 1, 'type'");
    assertThat(parse(format, text).fingerprint())
        .isNotEqualTo(parse(format, text(format)).fingerprint());
  }

  @Test
  void theFingerprintCoversWhatAReferenceHolds() {
    assertThat(json("{'$ref': 'a'}", "a", json("{'type': 'string'}")).fingerprint())
        .isNotEqualTo(json("{'$ref': 'a'}", "a", json("{'type': 'null'}")).fingerprint());
    assertThat(json("{}", "a", json("true"), "b", json("false")).fingerprint())
        .isEqualTo(json("{}", "b", json("false"), "a", json("true")).fingerprint());
    assertThat(refusal(() -> json("{}", "a", avro("")))).contains("is AVRO, not JSON");
  }

  @Test
  void boundsReferences() {
    SchemaResolver endless =
        new SchemaResolver(
            version ->
                new SchemaDefinition(
                    SchemaFormat.JSON, "{}", List.of(new SchemaReference("a", "a", 1))));
    assertThat(
            refusal(
                () ->
                    endless.parse(
                        new SchemaDefinition(
                            SchemaFormat.JSON, "{}", List.of(new SchemaReference("a", "a", 1))))))
        .contains("nested more than 32 deep");

    ParsedSchema deepest =
        Stream.iterate(json("{}"), inner -> json("{}", "a", inner))
            .skip(32)
            .findFirst()
            .orElseThrow();
    assertThat(refusal(() -> json("{}", "a", deepest))).contains("nested more than 32 deep");

    Object[] many =
        IntStream.range(0, 500)
            .boxed()
            .flatMap(i -> Stream.of("n" + i, json("{'const': " + i + "}")))
            .toArray();
    assertThat(refusal(() -> json("{}", "a", json("{}", many)))).contains("more than 500 schemas");

    Object[] large =
        IntStream.range(0, 5)
            .boxed()
            .flatMap(
                i -> Stream.of("n" + i, json("{'title': '" + i + "x".repeat(1_000_000) + "'}")))
            .toArray();
    assertThat(refusal(() -> json("{}", large))).contains("more than 4194304 characters");
  }

  @Test
  void looksEachIdUpOnce() {
    List<Integer> asked = new ArrayList<>();
    RecordDecoder decoder =
        new RecordDecoder(
            id -> {
              asked.add(id);
              throw new SchemaRefusal(Cause.UNKNOWN_SCHEMA, "unknown");
            },
            _ -> 1);
    for (String hex :
        List.of(
            "0000000102ff",
            "0000000102",
            "000000000000002a",
            "00000001",
            "7b7d202020",
            "00ffffffff")) {
      assertThat(decoder.decode(ByteBuffer.wrap(HexFormat.of().parseHex(hex)), null).json())
          .isNull();
    }
    assertThat(asked).containsExactly(258);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
      AVRO     | 01<guid>       | 02           | {"a":1}
      AVRO     | 0000000007     | 02           | {"a":1}
      AVRO     |                | 01<guid>02   | {"a":1}
      PROTOBUF | 01<guid>0202   | 0801         | {"b":1}
      PROTOBUF | 01<guid>00     | ''           | {"a":0}
      PROTOBUF | 01<guid>       | 0801         | {"a":1}
      AVRO     | 01<other>      | 02           | no such GUID
      AVRO     | 01ff           | 000000000702 | its schema header has neither an id nor a GUID
      AVRO     | ''             | 02           | its schema header has neither an id nor a GUID
      """)
  void findsTheSchemaThatAHeaderNames(
      SchemaFormat format, String header, String value, String result) {
    ParsedSchema schema =
        format == SchemaFormat.AVRO
            ? avro("{'name':'a','type':'int'}")
            : Examples.proto("message A { int32 a = 1; } message B { int32 b = 1; }");
    RecordDecoder decoder =
        new RecordDecoder(
            Map.of(7, schema)::get,
            guid -> {
              if (!guid.equals(new UUID(1, 2))) {
                throw new SchemaRefusal(Cause.UNKNOWN_SCHEMA, "no such GUID");
              }
              return 7;
            });

    Decoded decoded = decoder.decode(bytes(value), header == null ? null : bytes(header));

    assertThat(decoded.json() == null ? decoded.problem() : decoded.json()).isEqualTo(result);
    assertThat(decoded.schemaId()).isEqualTo(decoded.json() == null ? null : 7);
  }

  private static ByteBuffer bytes(String hex) {
    String digits =
        hex.replace("<guid>", "%016x%016x".formatted(1, 2)).replace("<other>", "ab".repeat(16));
    return ByteBuffer.wrap(HexFormat.of().parseHex(digits));
  }
}
