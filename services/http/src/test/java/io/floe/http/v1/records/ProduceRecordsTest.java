package io.floe.http.v1.records;

import static io.floe.http.v1.records.TestTopic.each;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.floe.api.log.AppendResult;
import io.floe.http.rest.ApiResponse;
import io.floe.http.rest.Json;
import io.floe.http.rest.Problem;
import io.floe.http.testing.Eventually;
import io.floe.http.testing.TestCluster;
import io.floe.http.v1.records.LeaderAppend.Outcome;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.junit.jupiter.api.Test;

/// Produces over HTTP, and reads with Kafka's consumer.
class ProduceRecordsTest {
  private static String text(byte[] bytes) {
    return bytes == null ? null : new String(bytes, UTF_8);
  }

  @Test
  void storesTextBase64AndEmbeddedJsonExactly() {
    TestTopic topic = TestTopic.create(1, "retention.ms", "-1");
    String embedded =
        "{ \"é\": [1.10, 1e400, 123456789012345678901234567890], \"\\ud800\":0, \"value\":\"\\u0041\" }";
    String body =
        """
        {"records": [
          {"key": "é", "value": "a\\nb", "timestamp": 5, "headers": [
            {"key": "h", "value": "/w==", "valueEncoding": "base64"},
            {"key": "g", "value": null}, {"key": "h", "value": [ 0.0 ]}]},
          {"key": 12345678901234567890.0, "value": %s},
          {"key": "", "value": null},
          {"value": "\\u0041", "valueEncoding": "json", "key": null, "keyEncoding": "json"},
          {"key": "YQ==", "keyEncoding": "base64", "value": true}]}
        """
            .formatted(embedded);
    JsonNode result =
        topic.post(topic.follower(0), "", "application/json", body.getBytes(UTF_8)).json(200);
    assertThat(each(result, "offset")).containsExactly("0", "1", "2", "3", "4");
    topic
        .post(
            1, "?key=a%20b&partition=0", "application/x-www-form-urlencoded", "x=%".getBytes(UTF_8))
        .json(200);
    topic.post(2, "", "text/plain", new byte[0]).json(200);

    List<ConsumerRecord<byte[], byte[]>> records = topic.consume();
    assertThat(records)
        .extracting(record -> text(record.key()))
        .containsExactly("é", "12345678901234567890.0", "", "null", "a", "a b", null);
    assertThat(records)
        .extracting(record -> text(record.value()))
        .containsExactly("a\nb", embedded, null, "\"\\u0041\"", "true", "x=%", "");
    assertThat(records.getFirst().timestamp()).isEqualTo(5);
    assertThat(records.get(1).timestamp()).isEqualTo(result.at("/records/1/timestamp").asLong());
    assertThat(records.getFirst().headers()).extracting(Header::key).containsExactly("h", "g", "h");
    assertThat(records.getFirst().headers())
        .extracting(Header::value)
        .containsExactly(new byte[] {-1}, null, "[ 0.0 ]".getBytes(UTF_8));
  }

  @Test
  void partitionsKeysAsKafkasProducerDoes() {
    TestTopic topic = TestTopic.create(5);
    List<String> keys = IntStream.range(0, 40).mapToObj(n -> n == 0 ? "" : "ké" + n).toList();
    String records =
        keys.stream()
            .map(key -> "{'key':'" + key + "','value':''}")
            .collect(Collectors.joining(","));
    JsonNode result = topic.post(2, "{'records':[" + records + "]}").json(200);
    assertThat(topic.consume())
        .hasSize(keys.size())
        .allSatisfy(
            record -> {
              JsonNode answer = result.get("records").get(keys.indexOf(text(record.key())));
              assertThat(answer.get("partition").asInt()).isEqualTo(record.partition());
              assertThat(answer.get("offset").asLong()).isEqualTo(record.offset());
            });
    List<RecordMetadata> kafka =
        topic.produce(
            "none",
            keys.stream()
                .map(key -> new ProducerRecord<>(topic.name(), key.getBytes(UTF_8), new byte[0]))
                .toList());
    assertThat(each(result, "partition"))
        .isEqualTo(kafka.stream().map(metadata -> "" + metadata.partition()).toList());
  }

  @Test
  void appliesTheTopicsCodecAndTimestampType() {
    TestTopic topic =
        TestTopic.create(1, "compression.type", "gzip", "message.timestamp.type", "LogAppendTime");
    JsonNode result = topic.post(1, "{'records':[{'value':'a','timestamp':5}]}").json(200);
    JsonNode record = topic.read(1, "").at("/items/0");
    assertThat(record.get("compression").asText()).isEqualTo("gzip");
    assertThat(record.get("timestampType").asText()).isEqualTo("log-append-time");
    assertThat(record.get("timestamp").asLong())
        .isGreaterThan(5)
        .isEqualTo(result.at("/records/0/timestamp").asLong());
  }

  @Test
  void writesNothingIfAnyRecordIsWrong() {
    TestTopic topic = TestTopic.create(2, "cleanup.policy", "compact", "max.message.bytes", "1024");
    String valid = "{'records':[{'key':'k','value':'v','partition':0},";
    Map.of(
            "{'value':'v','partition':1}", "records[1]",
            "{'key':'k'}", "records[1].value",
            "{'key':'k','value':'v','partition':2}", "records[1].partition",
            "{'key':'k','value':'v','timestamp':'now'}", "records[1].timestamp",
            "{'key':'k','value':'*','valueEncoding':'base64'}", "records[1].value",
            "{'key':'k','value':1,'valueEncoding':'text'}", "records[1].value",
            "{'key':'k','value':'v','valueEncoding':'hex'}", "records[1].valueEncoding",
            "{'key':'\\ud800','value':'v'}", "records[1].key",
            "{'key':'k','value':'v','headers':{'a':'b'}}", "records[1].headers",
            "{'key':'k','value':'v','offset':1}", "records[1].offset")
        .forEach(
            (record, field) ->
                assertThat(topic.post(1, valid + record + "]}").json(400).get("field").asText())
                    .as(record)
                    .isEqualTo(field));
    String large = "{'key':'k','partition':1,'value':'" + "x".repeat(1024) + "'}]}";
    assertThat(topic.post(1, valid + large).json(413).get("limit").asInt()).isEqualTo(1024);
    topic.post(1, "{'records':[]}").json(400);
    byte[] json = "{\"records\":[{\"key\":\"k\",\"value\":1}]}".getBytes(UTF_8);
    topic.post(1, "?partition=1", "application/json", json).json(400);
    topic.post(1, "", "application/json", text(json).getBytes(StandardCharsets.UTF_16BE)).json(400);
    topic.post(1, "?key=%FF", "text/plain", json).json(400);
    assertThat(topic.highWatermarks()).containsExactly(0L, 0L);
    topic.send(1, "DELETE", "/partitions/0/records?before=0&dryRun=true").json(409);
  }

  @Test
  void refusesInternalTopics() {
    TestCluster cluster = TestCluster.shared();
    Map<String, Object> settings =
        Map.of("bootstrap.servers", cluster.bootstrap(), "group.id", "records");
    // The first use of a group creates the topic.
    try (KafkaConsumer<byte[], byte[]> consumer =
        new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
      consumer.committed(Set.of(new TopicPartition("none", 0)));
    }
    TestTopic offsets = new TestTopic(cluster, "__consumer_offsets", 1);
    Eventually.holds(() -> offsets.post(1, "{'records':[{'key':'k','value':'v'}]}").json(403));
    offsets.send(1, "DELETE", "/partitions/0/records?before=latest").json(409);
  }

  @Test
  void sendsABatchAgainOnlyIfItCertainlyWasNotAppended() {
    assertThat(LeaderAppend.results(Problem.unavailable("down").response(), List.of(0)))
        .allMatch(result -> result.failure() != null);
    assertThat(LeaderAppend.results(Problem.outcomeUnknown("silent").response(), List.of(0)))
        .allMatch(result -> result.failure() == null && result.outcome() == Outcome.UNKNOWN);
    assertThat(LeaderAppend.result(0, new AppendResult.Unknown("fenced")).failure()).isNull();
    assertThat(
            LeaderAppend.result(0, new AppendResult.Refused(AppendResult.Reason.NOT_WRITER, ""))
                .failure())
        .isNotNull();
  }

  @Test
  void reportsTheOutcomeOfEachRecordWhenPartitionsDiffer() {
    assertThat(outcomes(Outcome.WRITTEN, Outcome.REFUSED))
        .isEqualTo("409 unknown [written, refused]");
    assertThat(outcomes(Outcome.REFUSED, Outcome.UNKNOWN))
        .isEqualTo("504 unknown [refused, unknown]");
    assertThat(outcomes(Outcome.REFUSED, Outcome.REFUSED))
        .isEqualTo("503 refused [refused, refused]");
    assertThat(outcomes(Outcome.NO_SPACE, Outcome.NO_SPACE))
        .isEqualTo("507 refused [refused, refused]");
  }

  private static String outcomes(Outcome first, Outcome second) {
    NewRecord record = new NewRecord(null, null, List.of(), 0, null);
    ApiResponse response =
        Produce.response(
            List.of(record, record),
            Map.of(0, List.of(0), 1, List.of(1)),
            List.of(LeaderAppend.Result.of(0, first, "a"), LeaderAppend.Result.of(1, second, "b")),
            List.of());
    JsonNode problem = Json.parse(response.body());
    return response.status()
        + " "
        + problem.get("outcome").asText()
        + " "
        + each(problem, "outcome");
  }
}
