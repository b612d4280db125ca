package io.floe.cli.schedule;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.floe.adminclient.ClusterConnection;
import io.floe.adminclient.ConsumeOptions;
import io.floe.adminclient.ConsumedRecords;
import io.floe.adminclient.RemoteRecord;
import io.floe.cli.CommandRun;
import io.floe.cli.RoutedCluster;
import io.floe.cli.http.ApiClient;
import io.floe.model.Partitioner;
import io.floe.model.metadata.BrokerSettingRules;
import io.floe.model.metadata.FeatureLevel;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Schedule topics on one node, with Kafka's clients.
final class ScheduledRecordsTest {
  private static final String SETTINGS =
      "floe.transactions.partitions = 1\nfloe.retention.check-interval = 100 ms\nfloe.mirror.sync-interval = 200 ms";
  private static final Duration WAIT = Duration.ofSeconds(30);
  private static final String AFTER = "floe.deliver.after";

  @TempDir static Path directory;
  private static RoutedCluster cluster;
  private static ClusterConnection connection;

  private final String target = "jobs-" + UUID.randomUUID();
  private final String later = target + ".later";
  private KafkaProducer<String, String> producer = producer(Map.of());

  @BeforeAll
  static void start() {
    cluster = RoutedCluster.of(1, SETTINGS);
    connection = ClusterConnection.connect(cluster.bootstrap());
  }

  @AfterEach
  void closeProducer() {
    producer.close();
  }

  @AfterAll
  static void stop() {
    connection.close();
    cluster.close();
  }

  private static KafkaProducer<String, String> producer(Map<String, Object> more) {
    Map<String, Object> settings = new HashMap<>(more);
    settings.put("bootstrap.servers", cluster.bootstrap());
    settings.put("linger.ms", 0);
    return new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
  }

  private static Map<String, String> settings(String... pairs) {
    return Stream.of(pairs)
        .map(pair -> pair.split("=", 2))
        .collect(
            Collectors.toMap(pair -> pair[0], pair -> pair[1], (_, last) -> last, HashMap::new));
  }

  private void create(int partitions, Map<String, String> ofTarget, String... ofSchedule) {
    connection.topics().create(target, partitions, 1, ofTarget);
    Map<String, String> configs = settings(ofSchedule);
    configs.put("floe.schedule.target", target);
    connection.topics().create(later, partitions, 1, configs);
  }

  private ProducerRecord<String, String> record(
      Integer partition, String key, String value, String... headers) {
    ProducerRecord<String, String> record = new ProducerRecord<>(later, partition, key, value);
    Stream.of(headers)
        .map(header -> header.split("=", 2))
        .forEach(
            header ->
                record
                    .headers()
                    .add(header[0], header.length == 1 ? null : header[1].getBytes(UTF_8)));
    return record;
  }

  private RecordMetadata send(String key, String value, String... headers) throws Exception {
    return producer.send(record(null, key, value, headers)).get();
  }

  private List<RemoteRecord> delivered(ClusterConnection from) {
    List<RemoteRecord> all = new ArrayList<>();
    try (ConsumedRecords records =
        from.consume(ConsumeOptions.earliest(target).withUntilEnd(true))) {
      records.forEachRemaining(all::add);
    }
    return all;
  }

  private void awaitValues(ClusterConnection from, String... values) {
    await()
        .atMost(WAIT)
        .untilAsserted(
            () ->
                assertThat(delivered(from))
                    .map(each -> each.value() == null ? null : new String(each.value(), UTF_8))
                    .containsExactly(values));
  }

  private void awaitStatus(String... parts) {
    await()
        .atMost(WAIT)
        .untilAsserted(
            () ->
                assertThat(cluster.client(1).get("/v1/schedules/" + later).toString())
                    .contains(parts));
  }

  @Test
  void deliversInTheOrderOfDueTimesAndNamesTheOrigin() throws Exception {
    create(1, Map.of(), "floe.schedule.delay.ms=1200");
    send("k", "default");
    RecordMetadata first = send("k", "first", "trace=t", AFTER + "=600ms", "floe.scheduled=stale");
    send("k", null, "floe.deliver.at=" + Instant.now().plusMillis(1_500));
    send("k", "distant", AFTER + "=30d");

    awaitValues(connection, "first", "default", null);
    RemoteRecord copy = delivered(connection).getFirst();
    assertThat(copy.timestamp()).isGreaterThanOrEqualTo(first.timestamp() + 600);
    assertThat(copy.headers())
        .map(each -> each.name() + "=" + new String(each.value(), UTF_8))
        .containsExactly(
            "trace=t",
            "floe.scheduled=" + later + "/0/" + first.offset() + "/" + (first.timestamp() + 600));
    awaitStatus("\"pending\":1,\"pendingExact\":true");
    assertThat(
            CommandRun.of(directory, "schedule", "status", later, "-b", cluster.bootstrap()).out())
        .startsWith(later + " delivers to " + target + ": running, 1 pending");
  }

  @Test
  void aKeyReplacesOrCancelsAndATransactionDecidesWhether() throws Exception {
    create(1, Map.of(), "floe.schedule.replace=key");
    for (String key : List.of("replaced", "cancelled")) {
      send(key, key, AFTER + "=1h");
    }
    try (var transactional = producer(Map.of("transactional.id", later))) {
      transactional.initTransactions();
      transactional.beginTransaction();
      transactional.send(record(0, "aborted", "aborted", AFTER + "=0s")).get();
      send("spared", "spared", AFTER + "=0s");
      transactional.send(record(0, "spared", null)).get();
      awaitStatus("\"waiting\"", "a transaction is open at offset");
      transactional.abortTransaction();
      transactional.beginTransaction();
      transactional.send(record(0, "cancelled", null)).get();
      transactional.send(record(0, "replaced", "replacement", AFTER + "=0s")).get();
      transactional.commitTransaction();
    }
    awaitValues(connection, "spared", "replacement");
    awaitStatus("\"state\":\"running\",\"pending\":0");
  }

  @Test
  void refusesARecordThatItCouldNotDeliverAsMeant() throws Exception {
    create(
        2,
        settings("cleanup.policy=compact", "max.message.bytes=1000"),
        "floe.schedule.replace=key");
    String valid = AFTER + "=1h";
    Map<ProducerRecord<String, String>, String> refusals =
        Map.of(
            record(null, "k", "v"),
            "needs a header such as",
            record(null, "k", "v", valid, "floe.deliver.at=1769860800"),
            "exactly one time",
            record(null, "k", "v", AFTER),
            "exactly one time",
            record(null, "k", "v", "Floe.Deliver.After=1h"),
            "is unknown",
            record(null, "k", "v", AFTER + "=30"),
            "with a unit",
            record(null, "k", "v", AFTER + "=32d"),
            "allows 31 days",
            record(null, "k", null, "floe.schedule.progress=x"),
            "reserved",
            record(null, null, "v", valid),
            "target is compacted",
            record(1 - Partitioner.partitionOf("k".getBytes(UTF_8), 2), "k", null),
            "murmur2",
            record(null, null, null),
            "cancellation needs a key");
    refusals.forEach(
        (record, reason) ->
            assertThatThrownBy(() -> producer.send(record).get())
                .hasCauseInstanceOf(InvalidRecordException.class)
                .hasMessageContaining(reason));
    assertThatThrownBy(() -> send("k", "v".repeat(2_000), valid))
        .hasMessageContaining("limit is 1000");

    connection.topics().alter(target, -1, settings("floe.schema.validation=id"), List.of());
    assertThatThrownBy(() -> send("k", "plain", valid)).hasMessageContaining("schema");
    assertThatThrownBy(
            () ->
                cluster
                    .client(1)
                    .send(
                        "POST",
                        "/v1/topics/" + later + "/records",
                        Map.of("records", List.of(Map.of("key", "k", "value", "v")))))
        .hasMessageContaining("needs a header such as");
    send("k", null);
  }

  @Test
  void refusesSettingsThatWouldBreakItsPromise() {
    create(1, Map.of(), "floe.schedule.replace=key");
    String to = "floe.schedule.target=";
    Map.of(
            settings(to + "missing"),
            "does not exist",
            settings(to + later),
            "schedule topic itself",
            settings("floe.schedule.replace=key"),
            "only for a topic",
            settings(to + target, "cleanup.policy=compact"),
            "compaction could",
            settings(to + target, "floe.durability=written"),
            "synced",
            settings(to + target, "message.timestamp.type=CreateTime"),
            "LogAppendTime",
            settings(to + target, "floe.schema.validation=id"),
            "set it on its target",
            settings(to + target, "errors.deadletterqueue.group.enable=true"),
            "dead letters",
            settings(to + target, "floe.schedule.delay.ms=9999999999"),
            "above its")
        .forEach(
            (configs, reason) ->
                assertThatThrownBy(() -> connection.topics().create("refused", 1, 1, configs))
                    .hasMessageContaining(reason));
    assertThatThrownBy(() -> connection.topics().create("refused", 2, 1, settings(to + target)))
        .hasMessageContaining("as many partitions");
    assertThatThrownBy(() -> connection.topics().addPartitions(later, 2))
        .hasMessageContaining("could miss");
    assertThatThrownBy(
            () ->
                connection
                    .topics()
                    .alter(later, -1, settings("floe.schedule.delay.ms=5"), List.of()))
        .hasMessageContaining("only when a topic is created");
    assertThatThrownBy(
            () ->
                connection
                    .topics()
                    .alter(target, -1, settings("floe.durability=written"), List.of()))
        .hasMessageContaining("target of " + later);
    assertThat(
            BrokerSettingRules.valueProblem(FeatureLevel.HIGHEST, "floe.schedule.target", target))
        .contains("cannot have a default");
  }

  private long logStart() {
    return cluster
        .client(1)
        .get("/v1/topics/" + later + "/partitions/0")
        .get("logStartOffset")
        .asLong();
  }

  @Test
  void retentionStopsAtAPendingRecordAlsoAfterARestart() throws Exception {
    create(1, Map.of(), "floe.schedule.replace=key", "retention.ms=1", "segment.bytes=1024");
    String filler = "x".repeat(1_000);
    send("a", filler, AFTER + "=0s");
    send("b", filler, AFTER + "=0s");
    long pending = send("held", filler, AFTER + "=1h").offset();
    send("c", "last", AFTER + "=0s");
    awaitValues(connection, filler, filler, "last");
    await().atMost(WAIT).until(() -> logStart() > 0);

    producer.close();
    connection.close();
    cluster.stop(1);
    cluster.start(1);
    // It has new ports.
    connection = ClusterConnection.connect(cluster.bootstrap());
    producer = producer(Map.of());
    awaitStatus("\"state\":\"running\",\"pending\":1");
    await().atMost(WAIT).during(Duration.ofMillis(500)).until(() -> logStart() <= pending);
    send("held", "now", AFTER + "=0s");
    awaitValues(connection, filler, filler, "last", "now");
    await().atMost(WAIT).until(() -> logStart() > pending);
  }

  @Test
  void waitsForAMissingTargetAndForgetsTrimmedRecords() throws Exception {
    create(1, Map.of());
    send("k", "trimmed", AFTER + "=2s");
    long kept = send("k", "kept", AFTER + "=2s").offset();
    connection.topics().delete(target);
    assertThatThrownBy(() -> send("k", "v", AFTER + "=1s")).hasMessageContaining("does not exist");
    awaitStatus("\"blocked\",\"pending\":2");
    await()
        .atMost(WAIT)
        .untilAsserted(
            () ->
                assertThat(cluster.client(1).get("/v1/health").toString())
                    .contains("SCHEDULE_BLOCKED", later));
    cluster
        .client(1)
        .send("DELETE", "/v1/topics/" + later + "/partitions/0/records?before=" + kept, null);
    awaitStatus("\"blocked\",\"pending\":1");

    // Rules that came later hold up no record.
    connection
        .topics()
        .create(
            target,
            1,
            1,
            settings(
                "max.message.bytes=70",
                "floe.schema.validation=id",
                "message.timestamp.before.max.ms=0"));
    awaitValues(connection, "kept");
  }

  @Test
  void aMirrorDeliversWhatIsStillPendingOnceItIsPromoted() throws Exception {
    create(1, Map.of(), "floe.schedule.replace=key");
    send("held", "held", AFTER + "=1h");
    send("done", "done", AFTER + "=0s");
    awaitValues(connection, "done");
    try (RoutedCluster standby = RoutedCluster.of(1, SETTINGS);
        ClusterConnection copy = ClusterConnection.connect(standby.bootstrap())) {
      assertThat(
              CommandRun.of(
                      directory,
                      "mirror",
                      "create",
                      "m",
                      "--source",
                      cluster.bootstrap(),
                      "--topics",
                      target + ".*",
                      "-b",
                      standby.bootstrap())
                  .exitCode())
          .isZero();
      ApiClient api = standby.client(1);
      await()
          .atMost(WAIT)
          .ignoreExceptions()
          .until(() -> api.get("/v1/schedules/" + later).toString().contains("is mirrored"));
      CommandRun promoted =
          CommandRun.of(directory, "mirror", "promote", "m", "-b", standby.bootstrap());
      assertThat(promoted.exitCode()).as(promoted.toString()).isZero();
      await()
          .atMost(WAIT)
          .untilAsserted(
              () ->
                  assertThat(api.get("/v1/schedules/" + later).toString())
                      .contains("\"state\":\"running\",\"pending\":1"));
      api.send(
          "POST",
          "/v1/topics/" + later + "/records",
          Map.of(
              "records",
              List.of(
                  Map.of(
                      "key",
                      "held",
                      "value",
                      "moved",
                      "headers",
                      List.of(Map.of("key", AFTER, "value", "0s"))))));
      awaitValues(copy, "done", "moved");
    }
  }

  @Test
  void aStoppingLeaderHandsItsPartitionsOverWithoutLossOrRepetition() throws Exception {
    try (RoutedCluster three = RoutedCluster.of(3, SETTINGS);
        ClusterConnection nodes = ClusterConnection.connect(three.bootstrap())) {
      nodes.topics().create(target, 3, 3, Map.of());
      nodes.topics().create(later, 3, 3, settings("floe.schedule.target=" + target));
      long start = System.currentTimeMillis();
      try (var spread =
          new KafkaProducer<>(
              Map.<String, Object>of(
                  "bootstrap.servers", three.bootstrap(), "compression.type", "lz4"),
              new StringSerializer(),
              new StringSerializer())) {
        for (int n = 0; n < 10_000; n++) {
          var _ =
              spread.send(
                  record(
                      n % 3,
                      null,
                      Integer.toString(n),
                      "floe.deliver.at=" + (start + 5_000 - n / 2)));
        }
      }
      await().atMost(WAIT).until(() -> !delivered(nodes).isEmpty());
      three.stop(1);
      await().atMost(WAIT).until(() -> delivered(nodes).size() >= 10_000);
      List<RemoteRecord> copies = delivered(nodes);
      ToIntFunction<RemoteRecord> number =
          copy -> Integer.parseInt(new String(copy.value(), UTF_8));
      assertThat(copies)
          .allMatch(
              copy ->
                  copy.partition() == number.applyAsInt(copy) % 3
                      && copy.timestamp() >= start + 5_000 - number.applyAsInt(copy) / 2);
      assertThat(copies.stream().mapToInt(number).distinct().count()).isEqualTo(copies.size());
    }
  }
}
