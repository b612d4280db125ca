package io.floe.http.v1.admin;

import static io.floe.http.v1.admin.FixedMetadata.topic;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.floe.api.admin.Admin;
import io.floe.http.testing.FakeNode;
import io.floe.model.SegmentId;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.RecordAges;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.TopicNames;
import io.floe.model.metadata.TopicRecord;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Lists over more metadata than a test cluster could make in time. Node 2 is down.
class LongListsTest {
  private static final int SEGMENTS = 1_200;

  @Test
  void reachesEverySegmentInBothOrders() {
    FakeNode node = node(List.of(topic("long", 2, SEGMENTS)));
    List<Long> first = LongStream.rangeClosed(1, SEGMENTS).boxed().toList();
    List<Long> second = first.stream().map(id -> id + SEGMENTS).toList();
    String url = "/v1/topics/long/segments?limit=";

    assertThat(all(node, url + 700, "id"))
        .map(JsonNode::asLong)
        .isEqualTo(Stream.concat(first.stream(), second.stream()).toList());
    assertThat(all(node, url + "600&partition=1&order=newest", "id"))
        .map(JsonNode::asLong)
        .isEqualTo(second.reversed());
    assertThat(node.json(200, "GET", url + 1).get("total").asInt()).isEqualTo(2 * SEGMENTS);
    node.json(404, "GET", url + "1&partition=2");
    assertThat(node.json(400, "GET", url + "1&after=7").get("field").asText()).isEqualTo("after");
  }

  @Test
  void countsSegmentsOlderThanTheNewestThousandAsLost() {
    JsonNode loss =
        node(List.of(topic("long", 1, SEGMENTS)))
            .json(200, "GET", "/v1/losses?lostNodes=2")
            .at("/items/0");
    assertThat(loss)
        .isEqualTo(
            Calls.json(
                "{'topic': 'long', 'partition': 0, 'sealedSegment': 1199, 'openSegment': 1200, 'offsets': [{'fromOffset': 0, 'toOffset': 11990, 'certain': true}, {'fromOffset': 11990, 'toOffset': null, 'certain': true}]}"));
  }

  @Test
  void pagesAndSearchesTenThousandTopics() {
    List<String> names = IntStream.range(10_000, 20_000).mapToObj(number -> "t" + number).toList();
    FakeNode node =
        node(
            Stream.concat(Stream.of(TopicNames.GROUP_OFFSETS), names.stream())
                .map(name -> topic(name, 1, 1))
                .toList());

    assertThat(all(node, "/v1/topics?limit=1000&search=T1", "name"))
        .map(JsonNode::asText)
        .isEqualTo(names);
    assertThat(node.json(200, "GET", "/v1/topics?limit=2").findValuesAsText("internal"))
        .containsExactly("true", "false");
  }

  @Test
  void pagesThroughAChainWhoseIdsDoNotAscend() {
    TopicRecord topic = topic("t", 1, 3);
    PartitionRecord partition = topic.partitions().getFirst();
    SegmentRecord input = partition.chain().getFirst();
    var output =
        new SegmentRecord(
            new SegmentId(9),
            1,
            0,
            input.writer(),
            input.replicas(),
            1,
            input.state(),
            new RecordAges(0, 0));
    partition = partition.withChain(partition.chain().with(0, output));
    FakeNode node = node(List.of(topic.withPartitions(topic.partitions().with(0, partition))));

    String url = "/v1/topics/t/segments?limit=1";
    assertThat(all(node, url, "id")).map(JsonNode::asLong).containsExactly(9L, 2L, 3L);
    assertThat(all(node, url + "&order=newest", "id"))
        .map(JsonNode::asLong)
        .containsExactly(3L, 2L, 9L);
  }

  private static List<JsonNode> all(FakeNode node, String url, String field) {
    List<JsonNode> values = new ArrayList<>();
    JsonNode page = node.json(200, "GET", url);
    while (true) {
      page.get("items").forEach(item -> values.add(item.get(field)));
      if (page.get("next").isNull()) {
        return values;
      }
      page = node.json(200, "GET", url + "&after=" + page.get("next").asText());
    }
  }

  private static FakeNode node(List<TopicRecord> topics) {
    Admin admin = FakeNode.stub(Admin.class, Map.of("isLagging", _ -> false));
    return new FakeNode(1, new HashMap<>(), FixedMetadata.of(topics), admin, AdminRoutes.all(3));
  }
}
