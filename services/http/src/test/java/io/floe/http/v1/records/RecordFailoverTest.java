package io.floe.http.v1.records;

import static io.floe.http.v1.records.TestTopic.each;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.floe.http.testing.Client;
import io.floe.http.testing.Eventually;
import io.floe.http.testing.TestCluster;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
class RecordFailoverTest {
  @Test
  void tailsAndProducesWhileALeaderStopsAndReturns() {
    try (TestCluster cluster = TestCluster.start(3, "")) {
      TestTopic replicated = TestTopic.create(cluster, 3, 3);
      TestTopic single = TestTopic.create(cluster, 3, 1);
      int lost =
          IntStream.range(0, 3).filter(each -> single.leader(each) == 3).findAny().orElseThrow();
      int kept =
          IntStream.range(0, 3).filter(each -> single.leader(each) != 3).findAny().orElseThrow();
      String both =
          "{'records':[{'value':'%s','partition':"
              + kept
              + "},{'value':'%s','partition':"
              + lost
              + "}]}";
      single.post(1, both.formatted("a", "b")).json(200);
      assertThat(each(replicated.get(1, "/partitions"), "leader")).contains("3");

      AtomicBoolean isStopped = new AtomicBoolean();
      CompletableFuture<Map<String, String>> outcomes =
          CompletableFuture.supplyAsync(
              () -> produce(replicated, isStopped), Thread::startVirtualThread);
      CompletableFuture<List<String>> tailed =
          CompletableFuture.supplyAsync(
              () -> tail(replicated, outcomes), Thread::startVirtualThread);
      Eventually.holds(() -> assertThat(replicated.highWatermarks()).allMatch(end -> end > 5));
      cluster.stop(3);
      replicated.awaitLeaders(1, 2);
      isStopped.set(true);
      List<String> stored = tailed.join();
      assertThat(stored)
          .doesNotHaveDuplicates()
          .containsExactlyInAnyOrderElementsOf(
              replicated.consume().stream().map(each -> new String(each.value(), UTF_8)).toList());
      outcomes
          .join()
          .forEach(
              (value, outcome) ->
                  assertThat(outcome)
                      .isIn("unknown", stored.contains(value) ? "written" : "refused"));

      Eventually.holds(
          () -> assertThat(single.get(1, "/partitions/" + lost).get("leader").isNull()).isTrue());
      assertThat(single.get(1, "/partitions/" + lost).get("highWatermark").isNull()).isTrue();
      JsonNode partial = single.get(1, "/records");
      assertThat(each(partial, "value")).containsExactly("a");
      assertThat(partial.at("/unavailable/0/partition").asInt()).isEqualTo(lost);
      String latest = single.get(1, "/records?from=latest").get("cursor").asText();
      CompletableFuture<Client.Reply> unreadable =
          CompletableFuture.supplyAsync(
              () -> single.send(1, "GET", "/partitions/" + lost + "/records"),
              Thread::startVirtualThread);
      assertThat(each(single.post(1, both.formatted("c", "d")).json(409), "outcome"))
          .containsExactly("written", "refused");
      unreadable.join().json(503);
      for (int i = 0; i < 10; i++) {
        assertThat(
                single
                    .post(1, "{'records':[{'value':'keyless'}]}")
                    .json(200)
                    .at("/records/0/partition")
                    .asInt())
            .isNotEqualTo(lost);
      }

      cluster.start(3);
      single.awaitLeaders(1);
      single.post(1, both.formatted("e", "f")).json(200);
      assertThat(each(single.get(1, "/records?cursor=" + partial.get("cursor").asText()), "value"))
          .filteredOn(value -> !value.equals("keyless"))
          .containsExactlyInAnyOrder("b", "c", "e", "f");
      assertThat(each(single.get(1, "/records?cursor=" + latest), "value"))
          .filteredOn(value -> !value.equals("keyless"))
          .containsExactlyInAnyOrder("c", "e", "f");
    }
  }

  /// The outcome of each value. The last request is sent after `isStopped` is set.
  private static Map<String, String> produce(TestTopic topic, AtomicBoolean isStopped) {
    Map<String, String> outcomes = new HashMap<>();
    for (boolean isLast = false; !isLast; ) {
      isLast = isStopped.get();
      int first = outcomes.size();
      String records =
          IntStream.range(0, 3)
              .mapToObj(each -> "{'value':'" + (first + each) + "','partition':" + each + "}")
              .collect(Collectors.joining(","));
      Client.Reply reply = topic.post(1, "{'records':[" + records + "]}");
      each(reply.json(isLast ? 200 : reply.status()), "outcome")
          .forEach(outcome -> outcomes.put("" + outcomes.size(), outcome));
    }
    return outcomes;
  }

  private static List<String> tail(TestTopic topic, CompletableFuture<?> producer) {
    List<String> values = new ArrayList<>();
    String start = "from=earliest";
    while (true) {
      boolean isComplete = producer.isDone();
      JsonNode page = topic.get(2, "/records?waitMillis=500&" + start);
      values.addAll(each(page, "value"));
      start = "cursor=" + page.get("cursor").asText();
      if (isComplete && page.get("atEnd").asBoolean() && page.get("unavailable").isEmpty()) {
        return values;
      }
    }
  }
}
