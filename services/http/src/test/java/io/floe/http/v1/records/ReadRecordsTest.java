package io.floe.http.v1.records;

import static io.floe.http.v1.records.TestTopic.each;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.floe.actors.log.LogService;
import io.floe.api.Caller;
import io.floe.http.rest.Json;
import io.floe.http.testing.Client;
import io.floe.model.TopicId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Reads over HTTP what Kafka's producer has written.
class ReadRecordsTest {
  /// Record `n` of 0 to 29 has the value `vn` and the timestamp 1000 + n, in partition n % 3.
  private static TestTopic numbers;

  @BeforeAll
  static void produceNumbers() {
    numbers = TestTopic.create(3, "retention.ms", "-1");
    numbers.produce(
        "none",
        IntStream.range(0, 30).mapToObj(n -> numbers.record(n % 3, 1000 + n, "v" + n)).toList());
  }

  private static List<String> values(int from, int to) {
    return IntStream.range(from, to).mapToObj(n -> "v" + n).toList();
  }

  @Test
  void listsPartitionsInPagesOnAnyNode() {
    JsonNode first = numbers.get(2, "/partitions?limit=2");
    assertThat(each(first, "partition")).containsExactly("0", "1");
    assertThat(each(first, "highWatermark")).containsExactly("10", "10");
    assertThat(first.get("total").asInt()).isEqualTo(3);
    JsonNode last =
        numbers.get(3, "/partitions?after=" + first.get("next").asText()).at("/items/0");
    assertThat(last).isEqualTo(numbers.get(1, "/partitions/2"));
    assertThat(last.get("replicas")).hasSize(3).contains(last.get("leader"));
    assertThat(numbers.send(1, "GET", "/partitions/3").json(404).get("detail").asText())
        .endsWith("has partitions 0 to 2, not 3");
  }

  @Test
  void readsAPartitionFromEveryKindOfStart() {
    String path = "/partitions/1/records?";
    int node = numbers.follower(1);
    JsonNode page = numbers.get(node, path + "limit=2");
    assertThat(each(page, "value")).containsExactly("v1", "v4");
    assertThat(page.get("nextOffset").asLong()).isEqualTo(2);
    assertThat(page.get("atEnd").asBoolean()).isFalse();
    assertThat(each(numbers.get(node, path + "from=8"), "value")).containsExactly("v25", "v28");
    assertThat(each(numbers.get(node, path + "last=2"), "offset")).containsExactly("8", "9");
    assertThat(each(numbers.get(node, path + "last=2&before=5"), "offset"))
        .containsExactly("3", "4");
    assertThat(each(numbers.get(node, path + "last=1&before=99"), "offset")).containsExactly("9");
    assertThat(each(numbers.get(node, path + "last=1&before=0"), "offset")).isEmpty();
    assertThat(each(numbers.get(node, path + "last=1000"), "offset")).hasSize(10);
    assertThat(each(numbers.get(node, path + "timestamp=1026"), "value")).containsExactly("v28");
    for (String end : List.of("from=latest", "from=10", "timestamp=2000")) {
      JsonNode empty = numbers.get(node, path + end);
      assertThat(empty.get("items")).isEmpty();
      assertThat(empty.get("nextOffset").asLong()).isEqualTo(10);
      assertThat(empty.get("atEnd").asBoolean()).isTrue();
    }
    JsonNode problem = numbers.send(node, "GET", path + "from=11").json(416);
    assertThat(problem.get("detail").asText()).contains("starts at 0", "high watermark 10");
  }

  @Test
  void mergesATopicByTimeAndContinuesOnAnyNode() {
    assertThat(each(numbers.read(1, "last=7"), "value")).isEqualTo(values(23, 30));
    assertThat(each(numbers.read(1, "last=3&partitions=0-1"), "value"))
        .containsExactly("v25", "v27", "v28");
    JsonNode page = numbers.read(1, "timestamp=1005&limit=4");
    assertThat(page.get("remainingRecords").asLong()).isEqualTo(21);
    List<String> all = new ArrayList<>(each(page, "value"));
    for (int i = 0; !page.get("atEnd").asBoolean(); i++) {
      page = numbers.read(i % 3 + 1, "limit=4&cursor=" + page.get("cursor").asText());
      all.addAll(each(page, "value"));
    }
    assertThat(all).isEqualTo(values(5, 30));
  }

  @Test
  void continuesASearchThatRanOutOfBytes() {
    TestTopic topic = TestTopic.create(1);
    topic.post(1, "{'records':[{'key':'a needle','value':'0'},{'value':'needl'}]}").json(200);
    topic.post(1, "{'records':[{'value':'Needle'},{'value':'neneedle'}]}").json(200);
    topic
        .post(1, "{'records':[{'value':'4','headers':[{'key':'needle','value':null}]}]}")
        .json(200);
    topic.post(1, "{'records':[{'value':'5','headers':[{'key':'h','value':'needle'}]}]}").json(200);
    JsonNode page = topic.read(2, "search=needle");
    List<String> found = each(page, "offset");
    while (!page.get("atEnd").asBoolean()) {
      page = topic.read(2, "search=needle&cursor=" + page.get("cursor").asText());
      found.addAll(each(page, "offset"));
    }
    assertThat(found).containsExactly("0", "3", "4", "5");
    String path = "/partitions/0/records?search=Needle&scanBytes=1&from=";
    JsonNode first = topic.get(2, path + "earliest&waitMillis=30000");
    assertThat(first.get("items")).isEmpty();
    assertThat(first.get("scannedRecords").asLong()).isEqualTo(2);
    assertThat(first.get("atEnd").asBoolean()).isFalse();
    assertThat(each(topic.get(2, path + first.get("nextOffset")), "offset")).containsExactly("2");
  }

  @Test
  void tailsATopicIncludingAddedPartitions() {
    TestTopic topic = TestTopic.create(2);
    topic.post(1, "{'records':[{'value':'old'}]}").json(200);
    JsonNode idle = topic.read(1, "from=latest&waitMillis=20");
    assertThat(idle.get("items")).isEmpty();
    String tail = "waitMillis=30000&cursor=";
    CompletableFuture<JsonNode> waiting =
        CompletableFuture.supplyAsync(
            () -> topic.read(topic.follower(1), tail + idle.get("cursor").asText()),
            Thread::startVirtualThread);
    // The poll has had as long to start as this one, which finds nothing.
    topic.read(1, "from=latest&waitMillis=100");
    topic.post(3, "{'records':[{'value':'new','partition':1}]}").json(200);
    assertThat(each(waiting.join(), "value")).containsExactly("new");

    LogService node = topic.cluster().node(1);
    TopicId id = node.log().metadata().topic(topic.name()).id();
    node.admin().addPartitions(Caller.NODE, id, 3, List.of(), false).toCompletableFuture().join();
    topic.post(1, "{'records':[{'value':'added','partition':2}]}").json(200);
    assertThat(each(topic.read(1, tail + waiting.join().get("cursor").asText()), "value"))
        .containsExactly("added");
  }

  @Test
  void showsKeysValuesAndHeadersExactlyInEveryCodec() {
    TestTopic topic = TestTopic.create(1, "retention.ms", "-1");
    byte[] binary = {(byte) 0xC3, 0x28, 0};
    List<Header> headers =
        List.of(
            new RecordHeader("b", binary),
            new RecordHeader("a", null),
            new RecordHeader("b", new byte[0]));
    List<String> codecs = List.of("none", "gzip", "snappy", "lz4", "zstd");
    for (String codec : codecs) {
      topic.produce(
          codec,
          List.of(
              new ProducerRecord<>(topic.name(), 0, 7L, binary, "é\0😀\"".getBytes(UTF_8), headers),
              new ProducerRecord<>(topic.name(), new byte[0], null)));
    }
    JsonNode items = topic.get(topic.follower(0), "/partitions/0/records").get("items");
    for (int i = 0; i < codecs.size(); i++) {
      String expected =
          """
          {"partition":0,"offset":%d,"timestamp":7,"timestampType":"create-time","compression":"%s",
           "key":"wygA","keyEncoding":"base64","keySizeBytes":3,"keyTruncated":false,
           "value":"é\\u0000😀\\"","valueEncoding":"text","valueSizeBytes":8,"valueTruncated":false,
           "headerCount":3,"headers":[
            {"key":"b","keyEncoding":"text","keySizeBytes":1,"keyTruncated":false,
             "value":"wygA","valueEncoding":"base64","valueSizeBytes":3,"valueTruncated":false},
            {"key":"a","keyEncoding":"text","keySizeBytes":1,"keyTruncated":false,
             "value":null,"valueEncoding":null,"valueSizeBytes":null,"valueTruncated":false},
            {"key":"b","keyEncoding":"text","keySizeBytes":1,"keyTruncated":false,
             "value":"","valueEncoding":"text","valueSizeBytes":0,"valueTruncated":false}]}
          """
              .formatted(2 * i, codecs.get(i));
      assertThat(items.get(2 * i)).isEqualTo(Json.parse(expected.getBytes(UTF_8)));
      assertThat(items.get(2 * i + 1).get("key").textValue()).isEmpty();
      assertThat(items.get(2 * i + 1).get("value").isNull()).isTrue();
    }
    JsonNode cut = topic.get(1, "/partitions/0/records?truncateBytes=5").at("/items/0");
    assertThat(cut.get("value").asText()).isEqualTo("é\0");
    assertThat(cut.get("valueTruncated").asBoolean()).isTrue();
    assertThat(cut.get("valueSizeBytes").asInt()).isEqualTo(8);
    assertThat(topic.send(1, "GET", "/partitions/0/records/1/value").status()).isEqualTo(204);
    assertThat(topic.send(1, "GET", "/partitions/0/records/8/value").text()).isEqualTo("é\0😀\"");
    topic.send(1, "GET", "/partitions/0/records/10/value").json(416);
  }

  /// Each zero byte takes six in JSON, and the value alone exceeds the transport's 17 MiB.
  @Test
  @Tag("full")
  void truncatesAndDownloadsAValueThatNoMessageCanCarry() {
    TestTopic topic = TestTopic.create(1);
    byte[] value = new byte[20 << 20];
    topic.produce("zstd", List.of(new ProducerRecord<>(topic.name(), value)));
    int node = topic.follower(0);
    JsonNode record = topic.read(node, "maxBytes=4194304").at("/items/0");
    assertThat(record.get("value").asText().length()).isEqualTo(4 << 20);
    assertThat(record.get("valueSizeBytes").asInt()).isEqualTo(value.length);
    Client.Reply download = topic.send(node, "GET", "/partitions/0/records/0/value");
    assertThat(Arrays.equals(download.response().body(), value)).isTrue();
    assertThat(download.header("Content-Type")).isEqualTo("application/octet-stream");
    assertThat(download.header("Content-Disposition"))
        .isEqualTo("attachment; filename=\"" + topic.name() + "-0-0.bin\"");
  }

  @Test
  void deletesRecordsAfterADryRunAndReportsThemToReaders() {
    TestTopic topic = TestTopic.create(1);
    String cursor = topic.read(1, "").get("cursor").asText();
    topic.post(1, "{'records':[{'value':'a'},{'value':'b'},{'value':'c'}]}").json(200);
    int node = topic.follower(0);
    String path = "/partitions/0/records";
    JsonNode preview = topic.send(node, "DELETE", path + "?before=latest&dryRun=true").json(200);
    assertThat(preview.get("deletedRecords").asLong()).isEqualTo(3);
    assertThat(topic.get(node, path).get("items")).hasSize(3);
    topic.send(node, "DELETE", path + "?before=4&dryRun=true").json(416);
    topic.send(node, "DELETE", path).json(400);

    JsonNode done = topic.send(node, "DELETE", path + "?before=2").json(200);
    assertThat(done.get("deletedRecords").asLong()).isEqualTo(2);
    assertThat(topic.send(node, "GET", path + "?from=1").json(416).get("logStartOffset").asLong())
        .isEqualTo(2);
    JsonNode resumed = topic.read(node, "cursor=" + cursor);
    assertThat(each(resumed, "value")).containsExactly("c");
    assertThat(resumed.at("/skipped/0/reason").asText()).isEqualTo("deleted");
    assertThat(resumed.at("/skipped/0/toOffset").asLong()).isEqualTo(2);
    assertThat(numbers.send(1, "GET", "/records?cursor=" + cursor).json(400).get("detail").asText())
        .contains("another topic");
  }

  @Test
  void namesTheParameterThatIsWrong() {
    String cursor = numbers.read(1, "").get("cursor").asText();
    Map.ofEntries(
            Map.entry("/records?from=3", "from"),
            Map.entry("/partitions/0/records?from=-1", "from"),
            Map.entry("/partitions/0/records?from=99999999999999999999", "from"),
            Map.entry("/records?from=latest&last=1", "last"),
            Map.entry("/records?last=1&limit=1", "limit"),
            Map.entry("/partitions/0/records?before=1", "before"),
            Map.entry("/partitions/0/records?last=1&before=-1", "before"),
            Map.entry("/partitions/0/records?last=1&before=1&waitMillis=1", "waitMillis"),
            Map.entry("/records?last=1&search=a&waitMillis=1", "waitMillis"),
            Map.entry("/records?search=", "search"),
            Map.entry("/records?scanBytes=5", "scanBytes"),
            Map.entry("/records?maxBytes=4194305", "maxBytes"),
            Map.entry("/records?waitMillis=30001", "waitMillis"),
            Map.entry("/records?partitions=1-3", "partitions"),
            Map.entry("/records?partitions=2-1", "partitions"),
            Map.entry("/records?partitions=0&cursor=" + cursor, "partitions"),
            Map.entry("/records?cursor=" + cursor.substring(0, cursor.length() - 2), "cursor"),
            Map.entry("/records?cursor=*", "cursor"))
        .forEach(
            (path, field) ->
                assertThat(numbers.send(1, "GET", path).json(400).get("field").asText())
                    .as(path)
                    .isEqualTo(field));
  }

  @Test
  void hidesTheRoutesBetweenNodesFromClients() {
    numbers.cluster().client(1).send("POST", "/peer/read", "{}").json(405);
  }
}
