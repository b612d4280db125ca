package io.floe.http.metrics;

import static io.floe.api.metrics.Metric.GROUP_LAG_RECORDS;
import static io.floe.api.metrics.Metric.GROUP_LAG_SECONDS;
import static io.floe.api.metrics.Metric.GROUP_MEMBERS;
import static io.floe.api.metrics.Metric.PARTITIONS_LED;
import static io.floe.api.metrics.Metric.TOPIC_IN_RECORDS_TOTAL;
import static io.floe.api.metrics.Metric.TOPIC_SIZE_BYTES;
import static io.floe.http.metrics.LabelValues.OVERFLOW;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.api.metrics.Metric;
import io.floe.api.metrics.Metrics;
import io.floe.http.testing.Scrape;
import io.floe.model.TopicId;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.TopicRecord;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.pcollections.TreePMap;
import org.pcollections.TreePVector;

class LimitedMetricsTest {
  private final Metrics metrics = new Metrics();
  private final Map<String, Long> records = new TreeMap<>();
  private MetadataState metadata = MetadataState.EMPTY;
  private final LimitedMetrics limited = new LimitedMetrics(metrics, () -> metadata);

  LimitedMetricsTest() {
    metrics.register(
        sink -> {
          sink.value(TOPIC_IN_RECORDS_TOTAL, 7, Metric.DELETED_TOPICS);
          records.forEach(
              (topic, count) -> {
                sink.value(TOPIC_IN_RECORDS_TOTAL, count.doubleValue(), topic);
                sink.value(TOPIC_SIZE_BYTES, 10, topic);
                sink.value(Metric.TOPIC_COMPACTION_DIRTY_RATIO, 0.75, topic);
              });
        });
  }

  private void change(Consumer<MetadataState.Draft> change) {
    MetadataState.Draft draft = metadata.draft();
    change.accept(draft);
    draft.version++;
    metadata = draft.done();
  }

  private void create(String name, long count) {
    TopicId id = new TopicId(UUID.randomUUID());
    change(
        draft ->
            draft.addTopic(new TopicRecord(id, name, 1, TreePMap.empty(), TreePVector.empty(), 0)));
    records.put(name, count);
  }

  private void delete(String name) {
    change(draft -> draft.removeTopic(metadata.topic(name)));
    records.remove(name);
  }

  /// The series of a metric by their first label.
  private static Map<String, Double> series(Samples samples, Metric metric) {
    Map<String, Double> series = new HashMap<>();
    samples.values(metric).forEach((labels, value) -> series.put(labels.getFirst(), value));
    return series;
  }

  private Map<String, Double> recordsIn() {
    return series(limited.collect(), TOPIC_IN_RECORDS_TOTAL);
  }

  @Test
  void addsUpTheTopicsBeyondAThousand() {
    for (int i = 0; i < 1_000; i++) {
      create("t" + i, 2);
    }
    assertThat(recordsIn()).hasSize(1_000).doesNotContainKey(OVERFLOW);

    for (int i = 0; i < 3; i++) {
      create("a" + i, 50);
    }
    Samples samples = limited.collect();
    assertThat(series(samples, TOPIC_IN_RECORDS_TOTAL))
        .hasSize(1_001)
        .containsEntry(OVERFLOW, 150.0);
    assertThat(series(samples, TOPIC_SIZE_BYTES)).hasSize(1_001).containsEntry(OVERFLOW, 30.0);
    assertThat(series(samples, Metric.TOPIC_COMPACTION_DIRTY_RATIO))
        .hasSize(1_001)
        .containsEntry(OVERFLOW, 0.75);
  }

  @Test
  void idleTopicsYieldTheirSeriesToTopicsWithTraffic() {
    for (int i = 0; i < 1_000; i++) {
      create("idle" + i, 0);
    }
    create("late", 0);
    assertThat(recordsIn()).doesNotContainKey("late");

    records.put("late", 5L);
    assertThat(recordsIn()).hasSize(1_001).containsEntry("late", 5.0).containsEntry(OVERFLOW, 0.0);
  }

  /// What Prometheus relies on: the increases of all series add up to the traffic.
  @Test
  void noCounterFallsOrJumpsWhileTopicsComeAndGo() {
    Random random = new Random(1);
    int created = 0;
    Map<String, Double> before = Map.of();
    for (int scrape = 0; scrape < 40; scrape++) {
      int target = 900 + random.nextInt(300);
      long traffic = 0;
      for (String topic : List.copyOf(records.keySet())) {
        if (random.nextInt(8) == 0) {
          delete(topic);
        } else if (random.nextBoolean()) {
          records.merge(topic, 3L, Long::sum);
          traffic += 3;
        }
      }
      while (records.size() < target) {
        int count = random.nextInt(2);
        create("t" + created++, count);
        traffic += count;
      }

      Map<String, Double> after = recordsIn();
      double increases = 0;
      for (Map.Entry<String, Double> series : after.entrySet()) {
        double increase = series.getValue() - before.getOrDefault(series.getKey(), 0.0);
        assertThat(increase).isNotNegative();
        increases += increase;
      }
      assertThat(increases).isEqualTo((double) traffic);
      assertThat(after.size()).isLessThanOrEqualTo(1_001);
      before.forEach(
          (topic, value) -> {
            boolean exists = records.containsKey(topic) || topic.equals(OVERFLOW);
            if (value > 0) {
              assertThat(after.containsKey(topic)).as(topic).isEqualTo(exists);
            }
          });
      before = after;
    }
    assertThat(before.get(OVERFLOW)).isPositive();
  }

  @Test
  void aRecreatedTopicStartsAtZero() {
    create("t", 100);
    assertThat(recordsIn()).isEqualTo(Map.of("t", 100.0));
    delete("t");
    create("t", 1);
    assertThat(recordsIn()).isEqualTo(Map.of("t", 1.0));
  }

  @Test
  void aTopicThatIsRecreatedDuringAScrapeDoesNotInheritItsCounts() {
    create("t", 100);
    metrics.register(
        _ -> {
          if (records.get("t") == 100) {
            delete("t");
            create("t", 0);
          }
        });
    assertThat(recordsIn()).isEmpty();
    assertThat(recordsIn()).isEqualTo(Map.of("t", 0.0));
  }

  @Test
  void showsTheWorstLagsAndCombinesTheRest() {
    create("t", 0);
    metrics.register(
        sink -> {
          for (int i = 1; i <= 1_200; i++) {
            sink.value(GROUP_LAG_RECORDS, i, "g" + i, "t");
            sink.value(GROUP_LAG_SECONDS, 2_000 - i, "g" + i, "t");
            sink.value(GROUP_MEMBERS, 2, "g" + i);
          }
          sink.value(GROUP_LAG_RECORDS, 1e9, "g1", "deleted");
          sink.value(GROUP_LAG_SECONDS, 1e9, "g1", "deleted");
        });

    Samples samples = limited.collect();
    // Groups 1 to 500 lag most in seconds, and 701 to 1,200 in records.
    assertThat(series(samples, GROUP_LAG_RECORDS))
        .hasSize(1_001)
        .containsKeys("g1", "g500", "g701", "g1200");
    assertThat(samples.values(GROUP_LAG_RECORDS))
        .containsEntry(List.of(OVERFLOW, OVERFLOW), 200 * (501 + 700) / 2.0);
    assertThat(samples.values(GROUP_LAG_SECONDS))
        .hasSize(1_001)
        .containsEntry(List.of(OVERFLOW, OVERFLOW), 2_000.0 - 501);
    assertThat(series(samples, GROUP_MEMBERS)).hasSize(1_001).containsEntry(OVERFLOW, 400.0);
  }

  @Test
  void similarLagsDoNotReplaceEachOther() {
    create("t", 0);
    Random random = new Random(1);
    metrics.register(
        sink -> {
          for (int i = 0; i < 1_500; i++) {
            sink.value(GROUP_LAG_RECORDS, 100 + random.nextInt(50), "g" + i, "t");
            sink.value(GROUP_LAG_SECONDS, 1 + random.nextDouble(), "g" + i, "t");
          }
        });
    Map<String, Double> first = series(limited.collect(), GROUP_LAG_RECORDS);
    assertThat(series(limited.collect(), GROUP_LAG_RECORDS).keySet()).isEqualTo(first.keySet());
  }

  @Test
  void everyGroupIdGetsADistinctPrintableLabel() {
    String hashed = LabelValues.of(OVERFLOW);
    List<String> plain = List.of("plain", "a\"} 1 \\ #", "grüße 😀");
    List<String> ids = new ArrayList<>(plain);
    ids.addAll(List.of("", OVERFLOW, hashed, "a\nb", "a\rb", "\u001b[2J", "\ud800", "\ud801"));
    ids.addAll(List.of("x".repeat(30_000) + 1, "x".repeat(30_000) + 2));
    metrics.register(sink -> ids.forEach(id -> sink.value(GROUP_MEMBERS, 1, id)));

    List<String> labels =
        scrape().samples(GROUP_MEMBERS).stream().map(each -> each.labels().get("group")).toList();
    assertThat(labels)
        .hasSameSizeAs(ids)
        .doesNotHaveDuplicates()
        .containsAll(plain)
        .doesNotContain(OVERFLOW, "")
        .allSatisfy(
            label -> assertThat(label).hasSizeLessThan(256).doesNotContainPattern("\\p{Cc}"));
  }

  @Test
  void aFaultySourceDoesNotFailTheScrape() {
    metrics.register(
        _ -> {
          throw new IllegalStateException("planted");
        });
    metrics.register(sink -> sink.value(Metric.REPAIR_BYTES_TOTAL, -1));
    metrics.register(sink -> sink.value(Metric.SEALS_TOTAL, 1));
    metrics.register(sink -> sink.value(PARTITIONS_LED, 3));

    assertThat(scrape().sum(PARTITIONS_LED)).isEqualTo(3);
  }

  @Test
  void aStoppedNodeReportsOnlyTheJvm() {
    create("t", 5);
    metrics.register(sink -> sink.value(PARTITIONS_LED, 3));
    assertThat(scrape().sum(TOPIC_IN_RECORDS_TOTAL)).isEqualTo(5);

    metrics.stop();
    assertThat(scrape().all()).isNotEmpty().noneMatch(each -> each.name().startsWith("floe_"));
  }

  private Scrape scrape() {
    byte[] text = new Exposition(limited::collect).scrape("").body();
    return Scrape.parse(new String(text, StandardCharsets.UTF_8));
  }
}
