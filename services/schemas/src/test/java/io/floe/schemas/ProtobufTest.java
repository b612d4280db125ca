package io.floe.schemas;

import static io.floe.schemas.Examples.decode;
import static io.floe.schemas.Examples.encode;
import static io.floe.schemas.Examples.parse;
import static io.floe.schemas.Examples.problems;
import static io.floe.schemas.Examples.proto;
import static io.floe.schemas.Examples.refusal;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ApiProto;
import com.google.protobuf.DescriptorProtos;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.StructProto;
import com.google.protobuf.TypeProto;
import io.floe.model.schema.SchemaFormat;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ProtobufTest {
  private static final String RICH =
      """
      syntax = 'proto2';
      package a.b;
      import 'google/protobuf/descriptor.proto';
      import public 'google/type/money.proto';
      import 'confluent/meta.proto';
      option java_package = 'x "y"';
      extend google.protobuf.FieldOptions { optional Rule rule = 5000; repeated uint64 marks = 5001; }
      message Rule { optional string text = 1; optional Rule inner = 2; repeated Kind kinds = 3; }
      enum Kind { option allow_alias = true; A = 1; B = -2; C = 1 [deprecated = true]; reserved 7 to max; }
      message Order {
        reserved 9, 20 to 30; reserved 'old'; extensions 100 to max;
        message First {}
        map<int32, google.type.Money> prices = 4;
        message Second {}
        required string name = 2 [default = 'Köln\\n', json_name = 'N', (rule).inner.text = 't', (marks) = 18446744073709551615];
        optional bytes raw = 3 [default = '\\377a', (confluent.field_meta) = { tags: ['PII', 'x'], params: [{key: 'k', value: 'v'}] }];
        optional double ratio = 5 [default = -inf, (a.b.rule) = { kinds: [A, B] }];
        oneof choice { Kind kind = 1 [default = B]; Second second = 6; }
      }
      service Shop { rpc Buy(stream Order) returns (Rule) { option deprecated = true; } }
      """
          .replace("x \"y\"", "x \\\"y\\\"");

  private static ParsedSchema order(String fields) {
    return proto(
        (fields.contains("required") ? "syntax = 'proto2';" : "")
            + "message Order { "
            + fields
            + " } message A {} message B {}");
  }

  /// `protoc` has made these descriptors from these sources.
  @Test
  void textAndItsDescriptorAreTheSameSchema() throws IOException {
    for (FileDescriptor compiled :
        List.of(StructProto.getDescriptor(), TypeProto.getDescriptor(), ApiProto.getDescriptor())) {
      assertThat(source(compiled.getName()).fingerprint())
          .isEqualTo(
              parse(
                      SchemaFormat.PROTOBUF,
                      Base64.getEncoder().encodeToString(compiled.toProto().toByteArray()))
                  .fingerprint());
    }
    var linked =
        DescriptorProtos.FileDescriptorProto.parseFrom(
            Base64.getDecoder().decode(source("google/protobuf/struct.proto").serialized()));
    assertThat(linked.getMessageTypeList())
        .isEqualTo(StructProto.getDescriptor().toProto().getMessageTypeList());
    assertThat(source("google/protobuf/descriptor.proto").format())
        .isEqualTo(SchemaFormat.PROTOBUF);
  }

  private static ParsedSchema source(String path) throws IOException {
    URI jar =
        URI.create(
            "jar:"
                + StructProto.class.getProtectionDomain().getCodeSource().getLocation()
                + "!/"
                + path);
    try (InputStream in = jar.toURL().openStream()) {
      String text = new String(in.readAllBytes(), StandardCharsets.UTF_8);
      return ParsedSchema.parse(
          new SchemaDefinition(SchemaFormat.PROTOBUF, text, List.of()), _ -> null);
    }
  }

  @Test
  void nothingIsLostBetweenTextAndDescriptor() {
    ParsedSchema text = proto(RICH);
    ParsedSchema printed = parse(SchemaFormat.PROTOBUF, text.serialized());

    assertThat(printed.fingerprint()).isEqualTo(text.fingerprint());
    assertThat(printed.stored().text().text())
        .contains(
            "(a.b.rule) = { inner: { text: \"t\" } }",
            "(a.b.marks) = 18446744073709551615",
            "tags: \"PII\"",
            "default = \"\\377a\"",
            "Köln",
            "-inf")
        .containsSubsequence("message First", "message PricesEntry", "message Second");
    assertThat(refusal(() -> printed)).isEqualTo("accepted");
  }

  @Test
  void optionsCountAlsoWithoutTheirDefinitionButCommentsDoNot() {
    assertThat(order("int32 a = 1 [(x.y) = 1];").fingerprint())
        .isNotEqualTo(order("int32 a = 1 [(x.y) = 2];").fingerprint());
    assertThat(order("int32 a = 1 [(x.y) = 1];").normalized().stored().text().text())
        .contains("(x.y)");
    assertThat(order("/* { */ int32 a = 1;").fingerprint())
        .isEqualTo(order("int32 a = 1;").fingerprint());
    assertThat(order("/* kept */ int32 a = 1;").stored().text().text()).contains("kept");
  }

  @Test
  void normalizationSortsFields() {
    ParsedSchema sorted = order("int32 a = 1; A b = 2;");
    assertThat(order(".A b = 2; int32 a = 1;").fingerprint()).isNotEqualTo(sorted.fingerprint());
    assertThat(order(".A b = 2; int32 a = 1;").normalized().fingerprint())
        .isEqualTo(sorted.normalized().fingerprint());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
      message A { int32 a = 1 }                         | line 1, column 45
      message A { Missing a = 1; }                      | A.a: "Missing" is not defined
      message A { int32 a = 1; int32 b = 1; }           | A.b
      message A { int32 a = 536870912; }                | field a: its number is above
      message A { reserved 1; int32 a = 1; }            | A.a: its number is reserved
      message A { map<float, A> a = 1; }                | A.a: a map's key
      message A { int32 a = 1 [packd = true]; }         | option packd of 'A.a'
      enum E { X = 1; }                                 | E: its first value must be 0
      import '/etc/passwd';                             | import "/etc/passwd" is not the name of one of its references
      import 'google/api/http.proto';                   | is not the name of one of its references
      import 'google/type/none.proto';                  | is not the name of one of its references
      message A { optional group G = 1 {} }             | groups are not supported
      """)
  void namesThePlaceOfAMistake(String text, String problem) {
    assertThat(refusal(() -> proto(text))).startsWith("invalid schema: ").contains(problem);
  }

  @Test
  void refusesWhatWouldExhaustTheParser() {
    assertThat(refusal(() -> proto("message A {".repeat(41) + "}".repeat(41))))
        .contains("more than 40 deep");
    assertThat(refusal(() -> proto("message A {}".repeat(10_001))))
        .contains("more than 10000 messages");
    assertThat(refusal(() -> proto("option (a)" + ".a".repeat(100_000) + " = 1;")))
        .contains("more than 40 parts");
    assertThat(refusal(() -> parse(SchemaFormat.PROTOBUF, "notBase64")))
        .contains("neither Protobuf text nor a descriptor");
    assertThat(refusal(() -> parse(SchemaFormat.PROTOBUF, "edition = '2023';")))
        .contains("edition");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
      int64 renamed = 1; string added = 2;     | int32 a = 1; bool removed = 3;           |
      bytes a = 1;                             | optional string a = 1;                   |
      map<string, int64> b = 1;                | map<string, int32> a = 1;                |
      oneof o { int32 a = 1; int32 b = 2; }    | int32 a = 1;                             |
      string a = 1;                            | bytes a = 1;                             | field Order.a (number 1): the writer's bytes cannot be read as string
      sint32 a = 1;                            | int32 a = 1;                             | the writer's int32 cannot be read as sint32
      A a = 1;                                 | B a = 1;                                 | the writer's B cannot be read as A
      int32 a = 1;                             | repeated int32 a = 1;                    | it is repeated for the writer, but optional for the reader
      map<string, string> a = 1;               | map<string, int32> a = 1;                | Order.AEntry.value
      required int32 a = 1;                    | required int32 b = 2;                    | the reader requires it, but the writer lacks it
      oneof o { int32 a = 1; }                 | oneof o { int32 a = 1; int32 b = 2; }    | field Order.b (number 2): the reader's oneof o lacks it
      oneof o { int32 a = 1; int32 b = 2; }    | int32 a = 1; int32 b = 2;                | the reader has both in oneof o
      int32 a = 1;                             | message Inner {}                         | message Order.Inner: the reader lacks it
      """)
  void namesTheFieldAndTheRule(String reader, String writer, String problem) {
    List<String> problems = problems(order(reader), order(writer));
    if (problem == null) {
      assertThat(problems).isEmpty();
    } else {
      assertThat(problems).singleElement().asString().contains(problem);
    }
  }

  @Test
  void comparesReferencedMessages() {
    String text = "import 'm.proto'; message Order { M m = 1; }";
    assertThat(
            problems(
                proto(text, "m.proto", proto("message M { string a = 1; }")),
                proto(text, "m.proto", proto("message M { int32 a = 1; }"))))
        .singleElement()
        .asString()
        .startsWith("field M.a");
  }

  @Test
  void aRecordNamesItsMessageByIndexes() {
    ParsedSchema schema =
        proto(
            "package p; message A { int32 a = 1; } message B { map<int32, A> m = 2; message C { int32 c = 1; } int32 b = 1; }");

    assertThat(decode(schema, "00 0801")).isEqualTo("{'a':1}");
    assertThat(decode(schema, "0202 0801")).isEqualTo("{'b':1,'m':{}}");
    assertThat(decode(schema, "040202 0801")).isEqualTo("{'c':1}");
    assertThat(decode(schema, "040200 0801"))
        .as("without counting the map's entry")
        .isEqualTo("{'c':1}");
    assertThat(decode(schema, "0204 0801")).contains("no message with index 2");
    assertThat(HexFormat.of().formatHex(new RecordEncoder(7, schema, "B.C").encode("{\"c\":1}")))
        .isEqualTo("00000000070402020801");
    assertThatThrownBy(() -> new RecordEncoder(7, schema, "D"))
        .hasMessageContaining("[p.A, p.B, p.B.C]");
  }

  @Test
  void convertsStandardTypes() {
    ParsedSchema schema =
        proto(
            "import 'google/protobuf/timestamp.proto'; import 'google/protobuf/any.proto'; import 'confluent/type/decimal.proto';"
                + " message A { google.protobuf.Timestamp at = 1; google.protobuf.Any any = 2; string user_name = 3; optional confluent.type.Decimal d = 4; }");
    String value =
        "{'at':'2026-01-31T12:00:00Z','any':{'@type':'x/A','user_name':''},'user_name':'<b>'}";

    assertThat(decode(schema, encode(schema, value))).isEqualTo(value);
    assertThatThrownBy(() -> encode(schema, "{'at':7}")).hasMessageStartingWith("field at: ");
  }

  @Test
  void saysWhyBytesAreNoValue() {
    ParsedSchema schema = proto("message A { repeated A a = 1; int32 n = 2; }");
    assertThat(decode(schema, "00 1801")).contains("message A has no field 3");
    assertThat(decode(schema, "00 1200")).contains("field A.n has the wrong wire type");
    assertThat(decode(schema, "00 0a7f")).contains("ended unexpectedly");
    assertThat(decode(schema, "00" + "0a00".repeat(200_001))).contains("more than 200000 values");
  }
}
