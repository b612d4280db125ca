package io.floe.schemas;

import static io.floe.schemas.Examples.decode;
import static io.floe.schemas.Examples.encode;
import static io.floe.schemas.Examples.json;
import static io.floe.schemas.Examples.problems;
import static io.floe.schemas.Examples.quoted;
import static io.floe.schemas.Examples.refusal;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class JsonSchemaTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
      {'type':'number'}                                        | {'type':'integer','title':'t'}                              |
      {'type':'integer'}                                       | {'type':'number'}                                           | the writer allows number, but the reader's 'type' is "integer"
      {'properties':{'a':{'type':'string'}}}                   | {'additionalProperties':false}                              |
      {'properties':{'a':{'type':'string'}}}                   | {}                                                          | field a: the reader restricts it, but the writer allows any value there
      {'properties':{'a':{'description':'d'}}}                 | {}                                                          |
      {}                                                       | {'properties':{'a':{'type':'string'}}}                      |
      {'additionalProperties':false}                           | {'properties':{'a':{}},'additionalProperties':false}        | field a: the writer allows it, but the reader does not
      {'additionalProperties':false}                           | {'type':'object'}                                           | the writer allows other properties
      {'required':['a']}                                       | {'properties':{'a':{'default':1}}}                          | field a: the reader requires it
      {'items':{'properties':{'a':{'maxLength':3}}}}           | {'items':{'properties':{'a':{'maxLength':4}}}}              | field [].a: the reader's 'maxLength' of 3 is stricter
      {'enum':['a','b','c']}                                   | {'enum':['b','a']}                                          |
      {'enum':['a']}                                           | {'enum':['b','a']}                                          | the reader refuses the writer's value "b"
      {'minimum':1}                                            | {'exclusiveMinimum':1}                                      |
      {'exclusiveMaximum':1}                                   | {'maximum':1}                                               | 'exclusiveMaximum' of 1 is stricter
      {'multipleOf':0.5}                                       | {'type':'integer'}                                          |
      {'pattern':'^a'}                                         | {'pattern':'^ab'}                                           | the reader adds or changes 'pattern'
      {'not':{'const':1},'maxLength':9}                        | {'not':{'const':1},'maxLength':8}                           |
      {'if':{'const':1},'then':false}                          | {'if':{'const':2},'then':false}                             | the reader adds or changes 'if'
      {'oneOf':[{'type':'null'},{'type':'string'}]}            | {'type':['string','null'],'maxLength':1}                    |
      {'oneOf':[{'type':'number'},{'minimum':5}]}              | {'type':'number'}                                           | may match several branches
      {'anyOf':[{'type':'null'},{'properties':{'a':{'type':'null'}},'type':'object'}]} | {'type':'object','properties':{'a':{'type':'string'}}} | field a: the writer allows string
      {'oneOf':[{'properties':{'k':{'const':1}}},{'properties':{'k':{'const':2}}}]} | {'type':'object','properties':{'k':{'const':1}},'required':['k']} |
      {'properties':{'next':{'$ref':'#'},'n':{'type':'number'}}} | {'properties':{'next':{'$ref':'#'},'n':{'type':'integer'}}} |
      {'$ref':'#/definitions/a','definitions':{'a':{'type':'null'}}} | {'$ref':'#/definitions/a','definitions':{'a':{'type':'string'}}} | the writer allows string
      {'type':'null'}                                          | {'$ref':'#/definitions/a','type':'null','definitions':{'a':{}}} | the writer allows boolean
      {'$schema':'2020-12','unevaluatedProperties':false}      | {'$schema':'2020-12','unevaluatedProperties':false,'properties':{'a':{}}} | beside 'unevaluatedProperties' cannot be judged
      {'$schema':'2020-12','prefixItems':[{'type':'null'}]}    | {'items':[{'type':'null'}],'additionalItems':false}         |
      """)
  void namesTheFieldAndTheRule(String reader, String writer, String problem) {
    List<String> problems = problems(json(reader), json(writer));
    if (problem == null) {
      assertThat(problems).isEmpty();
    } else {
      assertThat(problems).first().asString().contains(problem);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "address.json#/definitions/zip",
        "./address.json#zip",
        "https://example.com/a#/definitions/zip",
        "urn:zip"
      })
  void resolvesReferencesByNameAndById(String reference) {
    ParsedSchema address =
        json(
            "{'$id':'https://example.com/a','definitions':{'zip':{'$anchor':'zip','$ref':'#/x/a%20b'},'other':{'$id':'urn:zip','type':'integer'}},"
                + "'x':{'a b':{'type':'integer'}}}");
    ParsedSchema schema =
        json("{'properties':{'zip':{'$ref':'" + reference + "'}}}", "address.json", address);

    assertThat(decode(schema, encode(schema, "{'zip': 1}"))).isEqualTo("{'zip':1}");
    assertThatThrownBy(() -> encode(schema, "{'zip':'x'}"))
        .hasMessageContaining("/zip")
        .hasMessageContaining("integer");
  }

  @Test
  void neverOpensAUrlOrAFile(@TempDir Path directory) throws IOException {
    try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      String url = "http://127.0.0.1:" + server.getLocalPort() + "/a.json";
      String file = Files.writeString(directory.resolve("a.json"), "{}").toUri().toString();
      for (String reference : List.of(url, file, "classpath:draft-07/schema", "#/none")) {
        assertThat(refusal(() -> json("{'items':{'$ref':'" + reference + "'}}")))
            .contains(reference, "names no schema");
      }
      ParsedSchema schema =
          json("{'$schema':'" + url + "','$id':'" + url + "','items':{'$ref':'#'}}");
      schema.validate();
      assertThat(encode(schema, "[[]]")).hasSize(9);
      server.setSoTimeout(1);
      assertThatThrownBy(server::accept).isInstanceOf(SocketTimeoutException.class);
    }
  }

  @Test
  void namesThePlaceOfAMistake() {
    assertThat(refusal(() -> json("{'properties':{'a':{'type':'strng'}}}")))
        .contains("/properties/a/type");
    assertThat(refusal(() -> json("[]"))).contains("an object or a boolean");
    assertThat(refusal(() -> json("{'multipleOf':1e999999999}"))).contains("exponent");
    assertThat(refusal(() -> json("{'items':".repeat(250) + "{}" + "}".repeat(250))))
        .isEqualTo("accepted");
  }

  @Test
  void givesUpOnExponentialWork() {
    String doubling =
        IntStream.range(0, 60)
            .mapToObj(
                i ->
                    "'d%d':{'allOf':[{'$ref':'#/definitions/d%2$d'},{'$ref':'#/definitions/d%2$d'}]}"
                        .formatted(i, i + 1))
            .collect(
                Collectors.joining(
                    ",", "{'$ref':'#/definitions/d0','definitions':{'d60':{},", "}}"));
    ParsedSchema writer = json("{'const':'" + "a".repeat(60) + "'}");
    for (String reader : List.of(doubling, "{'$ref':'#'}", "{'pattern':'^(.*a){20}b'}")) {
      assertThat(problems(json(reader), writer)).singleElement().asString().contains("too complex");
    }
  }

  /// In the text, `<k>` stands for an object that the constant `k` tells from the others.
  @ParameterizedTest
  @ValueSource(
      strings = {
        "{'oneOf':[{'oneOf':[<a>,<b>]},<c>]}",
        "{'oneOf':[{'anyOf':[<a>,<b>]},{'oneOf':[<c>,{'oneOf':[<d>,{'type':'null'}]}]}]}",
        "{'oneOf':[{'$ref':'#/definitions/x'},<c>],'definitions':{'x':{'oneOf':[<a>,<b>]}}}",
        "{'oneOf':[<a>,{'type':'object','required':['k'],'properties':{'k':{'oneOf':[{'const':'b'},{'const':'c'}]}}}]}",
        "{'oneOf':[{'properties':{'k':{'const':'a'},'v':{'enum':[%s]}},'required':['k']},{'properties':{'k':{'const':'b'}},'required':['k']}]}"
      })
  void tellsTheBranchesOfNestedUnionsApart(String shape) {
    String text =
        shape.replaceAll(
            "<(.)>",
            "{'type':'object','required':['k'],'properties':{'k':{'const':'$1'},'v':{'enum':[%s]}}}");
    ParsedSchema narrow = json(text.replace("%s", "1"));
    ParsedSchema wide = json(text.replace("%s", "1,2"));

    assertThat(problems(wide, narrow)).isEmpty();
    assertThat(problems(narrow, wide)).first().asString().contains("field v", "value 2");
  }

  @Test
  void refusesANestedBranchThatBeginsToOverlap() {
    String text = "{'oneOf':[{'oneOf':[{'const':1},{'type':'%s'}]},{'type':'string'}]}";

    assertThat(problems(json(text.formatted("string")), json(text.formatted("null"))))
        .anyMatch(each -> each.contains("several branches"));
  }

  @Test
  void onlyArraysNeedUniqueItems() {
    ParsedSchema schema = json("{'uniqueItems':true}");
    assertThat(decode(schema, encode(schema, "{'a':1,'b':1}"))).isEqualTo("{'a':1,'b':1}");
    assertThatThrownBy(() -> encode(schema, "[1,1]")).hasMessageContaining("unique");
  }

  @Test
  void decodesAnyJsonExactlyAndNothingElse() {
    ParsedSchema schema = json("{'type':'null'}");
    Function<String, String> decoded =
        text ->
            decode(schema, HexFormat.of().formatHex(quoted(text).getBytes(StandardCharsets.UTF_8)));

    assertThat(decoded.apply("{ 'a': 12345678901234567890.10 }\n"))
        .isEqualTo("{'a':12345678901234567890.10}");
    assertThat(decoded.apply("{} {}")).contains("more follows");
    assertThat(decoded.apply("[".repeat(300))).contains("more than 256 levels");
  }
}
