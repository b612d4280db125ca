package io.floe.http.v1.records;

import static io.floe.http.v1.records.TestTopic.each;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.floe.http.rest.Json;
import io.floe.http.testing.Client;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class FilteredReadsTest {
  /// The values of all pages of a backward read, newest first.
  private static List<String> backward(TestTopic topic, String path) {
    List<String> values = new ArrayList<>();
    for (String before = ""; before != null; ) {
      JsonNode page = topic.get(1 + values.size() % 3, path + before);
      values.addAll(each(page, "value").reversed());
      before = page.has("older") ? "&before=" + page.at("/older/before").asText() : null;
    }
    return values;
  }

  @Test
  void pagesBackwardInOrderWhateverTheBoundOnTheWork() {
    TestTopic topic = TestTopic.create(3);
    long start = System.currentTimeMillis() - 10_000;
    Random random = new Random(1);
    // One partition is much busier, so the same bytes take it less far back.
    topic.produce(
        "none",
        IntStream.range(0, 1_500)
            .mapToObj(
                i ->
                    topic.record(
                        Math.max(0, random.nextInt(12) - 9),
                        start + i,
                        (i % 37 == 0 ? "Hit-" : "v-") + i))
            .toList());
    List<String> hits =
        IntStream.range(0, 1_500)
            .filter(i -> i % 37 == 0)
            .mapToObj(i -> "Hit-" + i)
            .toList()
            .reversed();

    for (String bounds : List.of("last=7", "last=1000", "last=1000&scanBytes=3000")) {
      assertThat(backward(topic, "/records?search=hit&ignoreCase&" + bounds))
          .as(bounds)
          .isEqualTo(hits);
    }
    assertThat(backward(topic, "/records?search=Hit&last=5&scanBytes=1"))
        .containsExactlyInAnyOrderElementsOf(hits);
    assertThat(backward(topic, "/records?last=400"))
        .hasSize(1_500)
        .doesNotHaveDuplicates()
        .startsWith("v-1499")
        .endsWith("Hit-0");
    assertThat(backward(topic, "/partitions/1/records?last=2&search=Hit&scanBytes=100"))
        .isEqualTo(each(topic.get(1, "/partitions/1/records?search=Hit"), "value").reversed());
    assertThat(topic.get(1, "/records?last=1&search=Hit").get("scannedRecords").asLong())
        .isLessThan(1_000);
  }

  @Test
  void everyConditionMustHold() {
    TestTopic topic = TestTopic.create(1);
    topic
        .post(
            1,
            """
        {'records':[{'key':'u-42','value':{'a':1,'b':'x'},'headers':[{'key':'h','value':'1'},{'key':'h','value':'2'}]},
          {'key':'u-425','value':{'a':1,'b':'y'},'headers':[{'key':'H','value':null}]},{'key':'U-42','value':null}]}""")
        .json(200);
    Map.of(
            "key=u-42",
            "0",
            "header=h=1&header=h=2",
            "0",
            "header=h&ignoreCase",
            "01",
            "header=h=",
            "",
            "field=a=1",
            "01",
            "field=a=1&field=b=Y&ignoreCase",
            "1",
            "field=a=1&key=U-42&ignoreCase",
            "",
            "search=u-42&field=b=x",
            "0")
        .forEach(
            (query, offsets) ->
                assertThat(
                        String.join(
                            "", each(topic.get(2, "/partitions/0/records?" + query), "offset")))
                    .as(query)
                    .isEqualTo(offsets));
    assertThat(topic.send(1, "GET", "/records?field=a%3E1").json(400).get("field").asText())
        .isEqualTo("field");
  }

  @Test
  void producesFromTheSkeletonOfEachFormatAndFindsTheDecodedField() {
    Map.of(
            "AVRO",
            "{'type':'record','name':'N','fields':[{'name':'name','type':'string'},{'name':'next','type':['null','N']},{'name':'u','type':['int','string']},{'name':'all','type':{'type':'array','items':'N'}}]}",
            "PROTOBUF",
            "syntax = 'proto3'; message N { string name = 1; N next = 2; oneof o { int32 a = 3; bool b = 4; } map<string, N> m = 5; }",
            "JSON",
            "{'type':'object','required':['name'],'properties':{'name':{'type':'string'},'next':{'$ref':'#'},'e':{'enum':['x']},'n':{'type':['null','integer'],'minimum':3}}}")
        .forEach(
            (format, schema) -> {
              TestTopic topic = TestTopic.create(1);
              Client client = topic.cluster().client(1);
              String subject = "/v1/subjects/" + topic.name() + "-value";
              String body =
                  new String(
                      Json.write(Map.of("format", format, "schema", schema.replace('\'', '"'))),
                      UTF_8);
              assertThat(
                      client
                          .send("POST", subject + "/versions?dryRun", body)
                          .json(200)
                          .get("id")
                          .isNull())
                  .isTrue();
              client.send("GET", subject + "/skeleton").json(404);
              int id = client.send("POST", subject + "/versions", body).json(200).get("id").asInt();
              String value =
                  client
                      .send("GET", subject + "/skeleton")
                      .json(200)
                      .get("json")
                      .asText()
                      .replace("\"name\":\"\"", "\"name\":\"Müller\"");

              topic
                  .post(
                      1,
                      "{'records':[{'value':%s,'valueSchemaId':%d,'key':%1$s,'keySchemaId':%2$d}]}"
                          .formatted(value, id))
                  .json(200);
              assertThat(
                      topic
                          .post(
                              1,
                              "{'records':[{'value':{'name':[]},'valueSchemaId':%d}]}"
                                  .formatted(id))
                          .json(400)
                          .get("detail")
                          .asText())
                  .contains("does not fit");
              JsonNode found =
                  topic.read(2, "last=5&field=name=M%C3%9CLLER&ignoreCase").get("items");
              assertThat(found)
                  .as(format)
                  .singleElement()
                  .matches(
                      record ->
                          !record.has("decodedValue") && record.get("valueEncoding").isTextual());
            });
  }

  @Test
  void warnsOfATimestampInSecondsAndTakesUnitsInSettings() {
    TestTopic topic = TestTopic.create(1);
    assertThat(topic.post(1, "{'records':[{'value':'v'}]}").json(200).has("warnings")).isFalse();
    assertThat(
            topic
                .post(1, "{'records':[{'value':'v','timestamp':1769860800}]}")
                .json(200)
                .at("/warnings/0")
                .asText())
        .contains("1970");
    assertThat(
            topic
                .cluster()
                .client(1)
                .send(
                    "PATCH",
                    "/v1/topics/" + topic.name() + "/config?dryRun",
                    "{\"configs\":{\"retention.ms\":\"3d\",\"retention.bytes\":\"1GiB\"}}")
                .json(200)
                .get("message")
                .asText())
        .contains("259200000", "1073741824");
  }
}
