package io.floe.cli.group;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.adminclient.ClusterConnection;
import io.floe.adminclient.ConsumedRecords;
import io.floe.api.Caller;
import io.floe.api.admin.ConfigUpdate;
import io.floe.api.admin.TopicSpec;
import io.floe.cli.RoutedCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The records of `floe consume --share-group`, for a reader that stops early or blocks.
final class SharedConsumeTest {
  private static RoutedCluster cluster;
  private static ClusterConnection connection;

  private final List<String> warnings = new CopyOnWriteArrayList<>();

  @BeforeAll
  static void start() {
    cluster =
        RoutedCluster.of(
            1,
            """
            floe.groups.partitions = 1
            floe.groups.kafka {
              "share.coordinator.state.topic.num.partitions" = 1
              "group.share.assignment.interval.ms" = 0
              "group.share.min.heartbeat.interval.ms" = 100
              "group.share.heartbeat.interval.ms" = 100
              "group.share.min.record.lock.duration.ms" = 1000
            }
            """);
    connection = ClusterConnection.connect(cluster.bootstrap());
  }

  @AfterAll
  static void stop() {
    connection.close();
    cluster.close();
  }

  /// Creates a topic with four jobs, and a group of the same name.
  private static void queue(String name, int lockMillis) throws Exception {
    var admin = cluster.node(1).admin();
    List<ConfigUpdate> configs =
        List.of(
            new ConfigUpdate("share.auto.offset.reset", "earliest"),
            new ConfigUpdate("share.delivery.count.limit", "2"),
            new ConfigUpdate("share.record.lock.duration.ms", String.valueOf(lockMillis)));
    admin.alterGroupConfigs(Caller.NODE, name, configs, false).toCompletableFuture().join();
    admin
        .createTopic(Caller.NODE, TopicSpec.of(name, 1, 1, Map.of()), false)
        .toCompletableFuture()
        .join();
    try (var producer =
        new KafkaProducer<>(
            Map.<String, Object>of("bootstrap.servers", cluster.bootstrap()),
            new StringSerializer(),
            new StringSerializer())) {
      for (int job = 0; job < 4; job++) {
        producer.send(new ProducerRecord<>(name, String.valueOf(job))).get();
      }
    }
  }

  private static Long lag(String name) {
    var group = cluster.node(1).groups().admin().describe(Caller.NODE, name);
    return group.toCompletableFuture().join().partitions().getFirst().lag().records();
  }

  private static String take(ConsumedRecords records) {
    return new String(Objects.requireNonNull(records.next().value()), UTF_8);
  }

  @Test
  void recordsThatWereNotPrintedKeepTheirDeliveries() throws Exception {
    queue("early", 60_000);
    List<String> printed = new ArrayList<>();
    for (long lag = 3; lag > 0; lag--) {
      try (ConsumedRecords records =
          connection.consumeShared("early", "early", -1, warnings::add)) {
        printed.add(take(records));
        records.processed();
        // Its write fails.
        take(records);
      }
      assertThat(lag("early")).isEqualTo(lag);
    }

    assertThat(printed).containsExactly("0", "1", "2");
    assertThat(warnings).isEmpty();
  }

  @Test
  @Tag("full")
  void aBlockedReaderAcceptsWhatItPrintedAndKeepsTheOtherLocks() throws Exception {
    Duration lock = Duration.ofSeconds(6);
    queue("slow", (int) lock.toMillis());
    try (ConsumedRecords records = connection.consumeShared("slow", "slow", 4, warnings::add)) {
      assertThat(take(records)).isEqualTo("0");
      records.processed();
      assertThat(take(records)).isEqualTo("1");
      Awaitility.await()
          .dontCatchUncaughtExceptions()
          .atMost(Duration.ofMinutes(1))
          .during(lock.plusSeconds(1))
          .until(() -> lag("slow") == 3);

      records.processed();
      assertThat(List.of(take(records), take(records))).containsExactly("2", "3");
      records.processed();
    }

    assertThat(lag("slow")).isZero();
    assertThat(warnings).isEmpty();
  }
}
