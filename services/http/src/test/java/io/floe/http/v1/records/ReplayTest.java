package io.floe.http.v1.records;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.floe.api.producer.OwnProducer;
import io.floe.http.testing.Eventually;
import io.floe.model.PartitionId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Test;

class ReplayTest {
  private final TestTopic jobs = TestTopic.create(2);

  private ProducerRecord<byte[], byte[]> letter(
      TestTopic letters, String key, String value, String topic, int partition, long offset) {
    ProducerRecord<byte[], byte[]> letter =
        new ProducerRecord<>(
            letters.name(),
            0,
            key == null ? null : key.getBytes(UTF_8),
            value == null ? null : value.getBytes(UTF_8));
    Map.of("topic", topic, "partition", partition, "offset", offset, "group", "workers")
        .forEach(
            (name, text) ->
                letter.headers().add("__dlq.errors." + name, text.toString().getBytes(UTF_8)));
    return letter;
  }

  private TestTopic letters(int count) {
    TestTopic letters = TestTopic.create(2);
    letters.produce(
        "lz4",
        IntStream.range(0, count)
            .mapToObj(
                i ->
                    letter(
                        letters,
                        "k",
                        "{\"n\":%d,\"odd\":%b}".formatted(i, i % 2 == 1),
                        jobs.name(),
                        i % 2,
                        i))
            .toList());
    return letters;
  }

  /// Runs a replay to its end, and returns the records sent, already sent and skipped.
  private static List<Long> replay(TestTopic letters, String query) {
    long[] sums = new long[3];
    for (String cursor = "0"; cursor != null; ) {
      JsonNode step = letters.send(1, "POST", "/replay?" + query + "&cursor=" + cursor).json(200);
      step.get("targets").forEach(target -> sums[0] += target.get("records").asLong());
      sums[1] += step.get("alreadyReplayed").asLong();
      sums[2] += step.get("skipped").asLong();
      cursor = step.get("cursor").textValue();
    }
    return Arrays.stream(sums).boxed().toList();
  }

  private List<String> committed() {
    List<String> values = new ArrayList<>();
    for (int partition = 0; partition < 2; partition++) {
      String path = "/partitions/" + partition;
      Eventually.holds(
          () ->
              assertThat(jobs.get(1, path).get("lastStableOffset"))
                  .isEqualTo(jobs.get(1, path).get("highWatermark")));
      JsonNode page = null;
      do {
        page =
            jobs.get(
                1,
                path
                    + "/records?limit=1000&from="
                    + (page == null ? "earliest" : page.get("nextOffset")));
        values.addAll(TestTopic.each(page, "value"));
      } while (!page.get("atEnd").asBoolean());
    }
    return values;
  }

  @Test
  void sendsEachLetterOnceAcrossFiltersAndInterruptions() {
    TestTopic letters = letters(5_000);
    assertThat(replay(letters, "dryRun")).containsExactly(5_000L, 0L, 0L);
    assertThat(jobs.highWatermarks()).containsOnly(0L);

    assertThat(letters.send(2, "POST", "/replay").json(200).get("cursor").asText())
        .isEqualTo("0.1000.5000");
    assertThat(replay(letters, "field=odd=true")).containsExactly(2_000L, 500L, 0L);
    assertThat(replay(letters, "")).containsExactly(2_000L, 3_000L, 0L);
    assertThat(replay(letters, "")).containsExactly(0L, 5_000L, 0L);

    assertThat(committed()).hasSize(5_000).doesNotHaveDuplicates();
    JsonNode first = jobs.get(1, "/partitions/1/records?limit=1").at("/items/0");
    assertThat(first.get("value").asText()).contains("\"n\":1,");
    assertThat(first.get("headers"))
        .singleElement()
        .matches(header -> header.get("value").asText().equals(letters.name() + "/0/1"));
  }

  @Test
  void racingReplaysSendEachLetterOnce() {
    TestTopic letters = letters(100);
    IntStream.range(0, 9)
        .mapToObj(
            i ->
                CompletableFuture.runAsync(
                    () -> letters.send(1 + i % 3, "POST", "/replay"), Thread::startVirtualThread))
        .toList()
        .forEach(CompletableFuture::join);
    replay(letters, "");
    assertThat(committed()).hasSize(100).doesNotHaveDuplicates();
  }

  @Test
  void waitsForAnotherTransactionThatCouldHideAPage() throws Exception {
    replay(letters(1), "");
    TestTopic letters = letters(2);
    var node = jobs.cluster().node(1);
    OwnProducer other = new OwnProducer(node, "another-replay");
    other.send(
        new PartitionId(node.log().metadata().topic(ReplayLedger.TOPIC).id(), 0),
        List.of(
            new OwnProducer.Entry(
                System.currentTimeMillis(), UTF_8.encode("other"), null, List.of())));

    CompletableFuture<List<Long>> waiting =
        CompletableFuture.supplyAsync(() -> replay(letters, ""), Thread::startVirtualThread);
    assertThatThrownBy(() -> waiting.get(1, TimeUnit.SECONDS)).isInstanceOf(TimeoutException.class);
    other.commit();
    assertThat(waiting.get()).containsExactly(2L, 0L, 0L);
  }

  @Test
  void readsTheRecordOfALetterWithoutACopyAndNamesWhatItSkips() {
    jobs.post(
            1,
            "{'records':[{'value':'original','partition':1},{'value':'newer','partition':1,'timestamp':%d}]}"
                .formatted(System.currentTimeMillis() + 600_000))
        .json(200);
    TestTopic letters = TestTopic.create(1);
    ProducerRecord<byte[], byte[]> spring =
        new ProducerRecord<>(letters.name(), "spring".getBytes(UTF_8));
    spring
        .headers()
        .add("kafka_dlt-original-topic", jobs.name().getBytes(UTF_8))
        .add("kafka_dlt-original-partition", new byte[4]);
    letters.produce(
        "none",
        List.of(
            letter(letters, null, null, jobs.name(), 1, 1),
            letter(letters, null, null, jobs.name(), 1, 99),
            letter(letters, "k", "v", "missing", 0, 0),
            letter(letters, "k", "v", jobs.name(), 2, 0),
            letter(letters, "k", "v", letters.name(), 0, 0),
            new ProducerRecord<>(letters.name(), new byte[1]),
            letter(letters, null, null, jobs.name(), 1, 0),
            letter(letters, "workers/" + jobs.name() + "/1/0", "", jobs.name(), 1, 0),
            spring));

    assertThat(
            letters.send(1, "POST", "/replay").json(200).get("problems").findValuesAsText("reason"))
        .zipSatisfy(
            List.of(
                "is newer",
                "no longer in",
                "does not exist",
                "no partition 2",
                "itself",
                "no header"),
            (reason, part) -> assertThat(reason).contains(part));
    assertThat(committed()).containsExactly("spring", "original", "newer", "original", "original");
  }

  @Test
  void aLetterOfAVersionedTopicIsSkippedAndTheOthersAreSent() {
    TestTopic accounts = TestTopic.create(1, "floe.keys", "versioned");
    TestTopic letters = TestTopic.create(1);
    ProducerRecord<byte[], byte[]> event = letter(letters, "k", "v", accounts.name(), 0, 0);
    event.headers().add("floe.version", "1".getBytes(UTF_8));
    letters.produce("none", List.of(event, letter(letters, "k", "job", jobs.name(), 0, 0)));

    assertThat(
            letters.send(1, "POST", "/replay").json(200).get("problems").findValuesAsText("reason"))
        .singleElement()
        .asString()
        .contains("is versioned");
    assertThat(committed()).containsExactly("job");
  }
}
