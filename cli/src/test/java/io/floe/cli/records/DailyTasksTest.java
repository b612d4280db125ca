package io.floe.cli.records;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.floe.adminclient.ClusterConnection;
import io.floe.adminclient.ConsumeOptions;
import io.floe.cli.CommandRun;
import io.floe.cli.RoutedCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The commands that find, trim and replay records, and that examine and move groups.
final class DailyTasksTest {
  private static final long START_MILLIS = System.currentTimeMillis() - 60_000;

  @TempDir static Path directory;
  private static RoutedCluster cluster;
  private static ClusterConnection connection;

  @BeforeAll
  static void start() {
    cluster = RoutedCluster.of(1, "floe.groups.partitions = 1\nfloe.transactions.partitions = 1");
    connection = ClusterConnection.connect(cluster.bootstrap());
    fill("orders");
  }

  @AfterAll
  static void stop() {
    connection.close();
    cluster.close();
  }

  private static KafkaProducer<String, String> producer(Map<String, Object> settings) {
    Map<String, Object> all = new HashMap<>(settings);
    all.put("bootstrap.servers", cluster.bootstrap());
    return new KafkaProducer<>(all, new StringSerializer(), new StringSerializer());
  }

  /// Record N is in partition N modulo 2, N milliseconds after the start.
  private static void fill(String topic) {
    connection.topics().create(topic, 2, 1, Map.of());
    try (var producer = producer(Map.of())) {
      for (int n = 0; n < 1_000; n++) {
        var _ =
            producer.send(
                new ProducerRecord<>(
                    topic,
                    n % 2,
                    START_MILLIS + n,
                    "u-" + n % 500,
                    n == 7 ? "{\"name\":\"M\\u00fcller\"}" : Integer.toString(n)));
      }
    }
  }

  private static CommandRun floe(String input, String arguments) throws Exception {
    return CommandRun.withInput(
        input, directory, (arguments + " -b " + cluster.bootstrap()).split(" ", -1));
  }

  private static List<String> lines(String arguments) throws Exception {
    CommandRun run = floe("", arguments);
    assertThat(run.exitCode()).as(run.err()).isZero();
    return run.out().lines().toList();
  }

  @Test
  void consumeTakesRangesAndFilters() throws Exception {
    assertThat(lines("consume orders --last 3")).containsExactly("997", "998", "999");
    assertThat(lines("consume orders --last 5 --key u-42")).containsExactly("42", "542");
    assertThat(lines("consume orders --last 2 --to @" + (START_MILLIS + 100)))
        .containsExactly("98", "99");
    assertThat(lines("consume orders -p 1 --from 10 --to 12")).containsExactly("21", "23");
    assertThat(lines("consume orders --field NAME=MÜLLER --count 1"))
        .singleElement()
        .asString()
        .contains("name");
    assertThat(floe("", "consume orders --group g --search x").err())
        .contains("cannot be used with a group");
  }

  @Test
  void trimAsksFirstAndNeverRoundsAnOffsetUp() throws Exception {
    fill("trimmed");
    assertThat(floe("", "topic trim trimmed --before latest").err()).contains("add --yes");
    assertThat(floe("", "topic trim trimmed --before 5 --yes").err()).contains("add --partition");
    assertThat(floe("", "topic trim trimmed --before 501 -p 0 --yes").err())
        .contains("outside the log");
    assertThat(lines("topic trim trimmed --yes --before @" + (START_MILLIS + 21)))
        .containsExactly(
            "trimmed-0: deleted 11 records before offset 11",
            "trimmed-1: deleted 10 records before offset 10");
  }

  @Test
  void movesAGroupByAShiftFromAFileAndFromAGroup() throws Exception {
    assertThat(
            floe(
                    "\ufefftopic;partition;offset\r\n\"orders\";0;100\r\norders,1,200\r\n",
                    "group reset a --from-file -")
                .exitCode())
        .isZero();
    CommandRun saved = floe("", "group describe a --json");
    assertThat(saved.out()).contains("NO_MEMBER");
    assertThat(lines("group reset a --shift-by -150 --json"))
        .zipSatisfy(
            List.of("\"after\":0", "\"after\":50"),
            (line, part) -> assertThat(line).contains(part));
    assertThat(lines("group reset b --from-group a --topic orders -p 1 --json"))
        .singleElement()
        .asString()
        .contains("\"after\":50");
    assertThat(floe(saved.out(), "group reset a --from-file - --json").out())
        .contains("\"after\":100", "\"after\":200");
    assertThat(floe("orders,0,1\norders,1\n", "group reset a --from-file -").err())
        .contains("line 2");
  }

  @Test
  void namesTheOpenTransactionThatHoldsAGroup() throws Exception {
    connection.topics().create("held", 1, 1, Map.of());
    connection
        .groups()
        .reset("waiting", "held", Set.of(), new ConsumeOptions.Start.Earliest(), false);
    try (var producer = producer(Map.of("transactional.id", "forgotten"))) {
      producer.initTransactions();
      producer.beginTransaction();
      producer.send(new ProducerRecord<>("held", "v")).get();
      assertThat(floe("", "consume held --until-end").err()).contains("an open transaction hides");
      await()
          .atMost(Duration.ofSeconds(30))
          .untilAsserted(
              () ->
                  assertThat(cluster.client(1).get("/v1/groups/waiting/obstacles").toString())
                      .contains("OPEN_TRANSACTION"));
      assertThat(floe("", "group describe waiting").err())
          .contains("in held-0, the transaction of 'forgotten'");
    }
  }

  @Test
  void replayTellsWhatItSentAndFailsIfItSkippedALetter() throws Exception {
    connection.topics().create("jobs", 1, 1, Map.of());
    connection.topics().create("dlq.jobs", 3, 1, Map.of());
    floe("a\nb\n", "produce dlq.jobs -H __dlq.errors.topic=jobs -H __dlq.errors.partition=0");
    assertThat(lines("topic replay dlq.jobs --dry-run"))
        .containsExactly("would send 2 records to jobs; every group of that topic gets them");
    floe("stray\n", "produce dlq.jobs");
    CommandRun run = floe("", "topic replay dlq.jobs");
    assertThat(run.out()).contains("sent 2 records to jobs", "no header names its topic");
    assertThat(run.exitCode()).isEqualTo(1);
  }
}
