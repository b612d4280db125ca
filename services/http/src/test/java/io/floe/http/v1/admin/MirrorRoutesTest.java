package io.floe.http.v1.admin;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.floe.actors.node.FreePorts;
import io.floe.api.Caller;
import io.floe.api.group.CommittedOffset;
import io.floe.api.group.GroupException;
import io.floe.api.group.GroupHeartbeat;
import io.floe.api.group.GroupPartition;
import io.floe.api.group.OffsetCommit;
import io.floe.api.group.OffsetQuery;
import io.floe.api.metrics.Metric;
import io.floe.http.testing.ClassOrder;
import io.floe.http.testing.Eventually;
import io.floe.http.testing.Scrape;
import io.floe.http.testing.TestCluster;
import io.floe.mirror.cluster.LocalCluster;
import io.floe.mirror.cluster.ShareStarts;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.PartitionRecord;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;

/// One node mirrors another. Each test has a mirror and topics of its own.
@Order(ClassOrder.OWN_NODES)
final class MirrorRoutesTest {
  private static TestCluster source;
  private static TestCluster standby;
  private static ScriptedSource scripted;
  private static Calls there;
  private static Calls here;
  private static Admin thereAdmin;
  private static Admin hereAdmin;

  @BeforeAll
  static void start() throws IOException {
    scripted = new ScriptedSource();
    String small = "floe.groups.partitions = 1, floe.transactions.partitions = 1, ";
    source =
        TestCluster.startAlone(
            small
                + "floe.topic-defaults.log.retention.ms = -1, floe.retention.check-interval = 1h");
    standby =
        TestCluster.startAlone(
            small + "floe.mirror.sync-interval = 100ms, floe.retention.check-interval = 100ms");
    // The node then holds a block of low producer ids, which the first mirror must discard.
    standby.node(1).log().nextProducerId(Caller.NODE).toCompletableFuture().join();
    there = new Calls(source.client(1));
    here = new Calls(standby.client(1));
    thereAdmin = Admin.create(Map.of("bootstrap.servers", source.bootstrap()));
    hereAdmin = Admin.create(Map.of("bootstrap.servers", standby.bootstrap()));
  }

  @AfterAll
  static void stop() throws IOException {
    scripted.close();
    thereAdmin.close();
    hereAdmin.close();
    standby.close();
    source.close();
  }

  private static String definition(String name, String more) {
    return "{'name': '%s', 'source': '%s', 'topics': '%1$s.*'%s}"
        .formatted(name, source.bootstrap(), more);
  }

  /// Creates a topic of that name with so many records, and waits until it is mirrored.
  private static String mirror(String name, int records, String more) {
    there.send(201, "POST", "/v1/topics", "{'name': '" + name + "'}");
    IntStream.range(0, records).forEach(timestamp -> there.produce(name, 0, timestamp));
    here.send(201, "POST", "/v1/mirrors", definition(name, more));
    awaitEnd(name, records);
    return "/v1/mirrors/" + name;
  }

  private static void awaitEnd(String topic, long end) {
    Eventually.holds(
        () ->
            assertThat(
                    here.get("/v1/topics/" + topic + "/partitions")
                        .at("/items/0/highWatermark")
                        .asLong())
                .isEqualTo(end));
  }

  private static JsonNode verify(String mirror) {
    String run =
        mirror
            + "/verifications/"
            + here.send(202, "POST", mirror + "/verifications").get("id").asText();
    Eventually.holds(() -> assertThat(here.get(run).get("state").asText()).isNotEqualTo("running"));
    return here.get(run);
  }

  private static KafkaProducer<String, String> producer(
      TestCluster cluster, String... transactionalId) {
    Map<String, Object> settings = new HashMap<>(Map.of("bootstrap.servers", cluster.bootstrap()));
    Stream.of(transactionalId).forEach(id -> settings.put("transactional.id", id));
    return new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
  }

  private static void commit(Admin admin, String group, String topic, long offset)
      throws Exception {
    admin
        .alterConsumerGroupOffsets(
            group,
            Map.of(
                new TopicPartition(topic, 0),
                new OffsetAndMetadata(offset, Optional.of(1), "note")))
        .all()
        .get();
  }

  private static void awaitOffset(String group, String topic, OffsetAndMetadata expected) {
    Eventually.holds(
        () ->
            assertThat(
                    hereAdmin
                        .listConsumerGroupOffsets(group)
                        .partitionsToOffsetAndMetadata()
                        .toCompletionStage()
                        .toCompletableFuture()
                        .join())
                .containsEntry(new TopicPartition(topic, 0), expected));
  }

  @Test
  void copiesCommittedRecordsAtTheirOffsetsAndFailsOver() throws Exception {
    there.send(
        201,
        "POST",
        "/v1/topics",
        "{'name': 'orders', 'configs': {'min.insync.replicas': '1', 'message.timestamp.type': 'LogAppendTime'}}");
    try (var producer = producer(source, "orders")) {
      producer.initTransactions();
      for (String value : List.of("trimmed", "aborted", "committed")) {
        producer.beginTransaction();
        producer.send(new ProducerRecord<>("orders", value)).get();
        if (value.equals("aborted")) {
          producer.abortTransaction();
        } else {
          producer.commitTransaction();
        }
      }
    }
    thereAdmin
        .deleteRecords(Map.of(new TopicPartition("orders", 0), RecordsToDelete.beforeOffset(2)))
        .all()
        .get();
    JsonNode plan = here.send(200, "POST", "/v1/mirrors?dryRun", definition("orders", ""));
    assertThat(plan.at("/topics/0/notCopied/0").asText()).startsWith("min.insync.replicas=1");
    here.send(404, "GET", "/v1/mirrors/orders");

    here.send(201, "POST", "/v1/mirrors", definition("orders", ""));
    awaitEnd("orders", 6);
    String records = "/v1/topics/orders/records?from=earliest";
    assertThat(here.get(records + "&isolation=read_uncommitted").get("items"))
        .hasSize(1)
        .isEqualTo(there.get(records).get("items"));
    assertThat(standby.node(1).log().metadata().topic("orders").configs())
        .containsEntry("retention.ms", "-1");
    assertThat(verify("/v1/mirrors/orders").toString()).contains("\"equal\"", "\"records\":1");
    assertThat(here.get("/v1/mirrors").findValuesAsText("name")).contains("orders");
    assertThat(here.get("/v1/mirrors/orders").get("lagRecords").asText()).isEqualTo("0");
    Scrape scrape = Scrape.of(standby);
    assertThat(Metric.values()).filteredOn(Scrape::needsMirror).isNotEmpty().allMatch(scrape::has);
    assertThat(scrape.sum(Metric.MIRROR_RECORDS_TOTAL, "mirror", "orders")).isOne();
    assertThat(standby.node(1).log().nextProducerId(Caller.NODE).toCompletableFuture().get())
        .isGreaterThan(1L << 39);

    assertThat(
            here.send(200, "POST", "/v1/mirrors/orders/failover?dryRun")
                .get("promoted")
                .asBoolean())
        .isFalse();
    here.send(409, "DELETE", "/v1/mirrors/orders");
    here.send(200, "POST", "/v1/mirrors/orders/failover");
    assertThat(here.produce("orders", 0, 1)).isEqualTo(6);
    Eventually.holds(
        () ->
            assertThat(here.lastSegment("orders", 0).get("baseOffset").asLong())
                .isGreaterThanOrEqualTo(6));
    here.send(200, "DELETE", "/v1/mirrors/orders");
  }

  @Test
  void aMirroredTopicRefusesWhatOnlyItsSourceDecides() throws Exception {
    mirror("locked", 2, "");
    TopicPartition first = new TopicPartition("locked", 0);
    try (var producer = producer(standby, "locked")) {
      producer.initTransactions();
      producer.beginTransaction();
      assertThatThrownBy(() -> producer.send(new ProducerRecord<>("locked", "x")).get())
          .hasCauseInstanceOf(PolicyViolationException.class);
      producer.abortTransaction();
    }
    var retention =
        new AlterConfigOp(new ConfigEntry("retention.ms", "5"), AlterConfigOp.OpType.SET);
    Stream.of(
            hereAdmin.deleteRecords(Map.of(first, RecordsToDelete.beforeOffset(1))).all(),
            hereAdmin.createPartitions(Map.of("locked", NewPartitions.increaseTo(2))).all(),
            hereAdmin
                .incrementalAlterConfigs(
                    Map.of(
                        new ConfigResource(ConfigResource.Type.TOPIC, "locked"),
                        List.of(retention)))
                .all())
        .forEach(
            change ->
                assertThatThrownBy(change::get).hasCauseInstanceOf(PolicyViolationException.class));
    assertThat(
            Calls.detail(
                here.send(
                    409, "POST", "/v1/topics/locked/records", "{'records': [{'value': 'x'}]}")))
        .contains("floe mirror promote");
    here.send(
        200, "PATCH", "/v1/topics/locked/config", "{'configs': {'min.insync.replicas': '1'}}");
    try (var consumer =
        new KafkaConsumer<>(
            Map.<String, Object>of("bootstrap.servers", standby.bootstrap()),
            new StringDeserializer(),
            new StringDeserializer())) {
      consumer.partitionsFor("locked-not-yet");
    }
    assertThat(standby.node(1).log().metadata().topic("locked-not-yet")).isNull();

    // The source decides instead. Its old records stay, since only its log start counts here.
    there.send(200, "PATCH", "/v1/topics/locked/config", "{'configs': {'retention.ms': '1000'}}");
    thereAdmin.createPartitions(Map.of("locked", NewPartitions.increaseTo(2))).all().get();
    there.send(201, "POST", "/v1/topics", "{'name': 'locked-later'}");
    there.produce("locked", 0, 3);
    thereAdmin.deleteRecords(Map.of(first, RecordsToDelete.beforeOffset(1))).all().get();
    awaitEnd("locked", 3);
    Eventually.holds(
        () -> {
          MetadataState state = standby.node(1).log().metadata();
          assertThat(state.topic("locked-later")).isNotNull();
          assertThat(state.topic("locked").configs()).containsEntry("retention.ms", "1000");
          assertThat(state.topic("locked").partitions())
              .map(PartitionRecord::logStartOffset)
              .containsExactly(1L, 0L);
        });
    assertThat(verify("/v1/mirrors/locked").get("records").asInt()).isEqualTo(2);
  }

  @Test
  void copiesGroupOffsetsButNeverOverALocalCommit() throws Exception {
    String mirror = mirror("billed", 5, ", 'groups': 'billing.*'");
    commit(thereAdmin, "billing", "billed", 9);
    commit(thereAdmin, "unmatched", "billed", 1);
    awaitOffset("billing", "billed", new OffsetAndMetadata(5, "note"));
    Eventually.holds(
        () -> assertThat(here.get(mirror).at("/clampedGroups/0").asText()).isEqualTo("billing"));
    commit(thereAdmin, "billing", "billed", 2);
    awaitOffset("billing", "billed", new OffsetAndMetadata(2, "note"));
    assertThat(
            standby
                .node(1)
                .groups()
                .committed(Caller.NODE, OffsetQuery.all("billing"))
                .toCompletableFuture()
                .get()
                .values())
        .containsExactly(new CommittedOffset(2, -1, "note"));
    OffsetCommit late =
        OffsetCommit.plain(
            "billing", Map.of(new GroupPartition("billed", 0), CommittedOffset.of(1)));
    assertThatThrownBy(
            () ->
                standby
                    .node(1)
                    .groups()
                    .commitMirrored("billed", 0, late)
                    .toCompletableFuture()
                    .get())
        .hasCauseInstanceOf(GroupException.class);

    commit(hereAdmin, "billing", "billed", 4);
    commit(thereAdmin, "billing", "billed", 3);
    Eventually.holds(
        () ->
            assertThat(here.get(mirror).get("notCopied").toString())
                .contains("group billing: it has committed its own offsets here"));
    awaitOffset("billing", "billed", new OffsetAndMetadata(4, Optional.of(1), "note"));
    assertThat(
            hereAdmin.listConsumerGroupOffsets("unmatched").partitionsToOffsetAndMetadata().get())
        .isEmpty();
    assertThat(verify(mirror).get("detail").asText())
        .isEqualTo("group billing is at offset 3 of billed-0 at the source, and at 4 here");
  }

  @Test
  void reportsSkippedOffsetsAndARecreatedTopic() throws Exception {
    String mirror = mirror("faults", 1, "");
    here.send(200, "POST", mirror + "/pause");
    Eventually.holds(() -> assertThat(here.get("/v1/health").toString()).contains("MIRROR_PAUSED"));
    Eventually.holds(
        () -> assertThat(here.get(mirror).get("contactAgeSeconds").asDouble()).isGreaterThan(0.5));
    assertThat(here.send(200, "POST", mirror + "/promote").toString())
        .contains("the mirror is paused", "\"retriable\":false");
    IntStream.range(0, 4).forEach(timestamp -> there.produce("faults", 0, timestamp));
    thereAdmin
        .deleteRecords(Map.of(new TopicPartition("faults", 0), RecordsToDelete.beforeOffset(4)))
        .all()
        .get();
    here.send(200, "POST", mirror + "/resume");
    awaitEnd("faults", 5);
    assertThat(here.get(mirror).toString())
        .contains("the source deleted offsets from 1 to 3 before they were copied");

    there.send(200, "DELETE", "/v1/topics/faults");
    there.send(201, "POST", "/v1/topics", "{'name': 'faults'}");
    IntStream.range(0, 7).forEach(timestamp -> there.produce("faults", 0, timestamp));
    Eventually.holds(
        () ->
            assertThat(here.get("/v1/health").toString())
                .contains("MIRROR_FAILED", "at the source"));
    assertThat(here.get(mirror).get("state").asText()).isEqualTo("failed");
    awaitEnd("faults", 5);
    here.send(200, "DELETE", "/v1/topics/faults");
    awaitEnd("faults", 7);
  }

  @Test
  void aCopyThatLacksRecordsOrTopicsIsNotEqual() {
    String mirror = mirror("partial", 1, "");
    here.send(201, "POST", "/v1/topics", "{'name': 'partial-taken'}");
    there.send(201, "POST", "/v1/topics", "{'name': 'partial-taken'}");
    assertThat(verify(mirror).get("detail").asText())
        .startsWith("topic partial-taken matches at the source, and is not mirrored");
    Eventually.holds(
        () ->
            assertThat(
                    here.send(200, "POST", mirror + "/promote?dryRun").get("notCopied").toString())
                .contains("topic partial-taken"));

    here.send(200, "POST", mirror + "/pause");
    Eventually.holds(
        () -> assertThat(here.get(mirror).get("contactAgeSeconds").asDouble()).isGreaterThan(0.5));
    there.produce("partial", 0, 1);
    JsonNode run = verify(mirror);
    assertThat(run.get("state").asText()).isEqualTo("different");
    assertThat(run.get("detail").asText())
        .isEqualTo("partial-0: the copy lacks offsets 1 to 1, because the topic is paused");
    assertThat(here.send(200, "POST", mirror + "/failover?dryRun").get("notCopied").toString())
        .contains("since the mirror was paused");
  }

  @Test
  void theLagCountsWhatWaitsBehindAnOpenTransaction() throws Exception {
    String mirror = mirror("held", 1, "");
    try (var producer = producer(source, "held")) {
      producer.initTransactions();
      producer.beginTransaction();
      producer.send(new ProducerRecord<>("held", "open")).get();
      IntStream.range(0, 3).forEach(timestamp -> there.produce("held", 0, timestamp));
      Eventually.holds(
          () ->
              assertThat(
                      here.send(200, "POST", mirror + "/failover?dryRun")
                          .at("/topics/0/lagRecords")
                          .asLong())
                  .isEqualTo(4));
      producer.abortTransaction();
    }
  }

  @Test
  void aChangeNamesTheTopicsThatStayMirrored() {
    String mirror = mirror("canary", 1, "");
    assertThat(here.send(200, "PATCH", mirror, "{'exclude': 'canary'}").at("/warnings/0").asText())
        .startsWith("topic canary: it no longer matches, but stays mirrored");
    assertThat(here.get(mirror).at("/mirrorTopics/0/problems").toString())
        .contains("no longer matches");
  }

  private static void setStartOffset(String group, String topic, long offset) throws Exception {
    thereAdmin
        .alterShareGroupOffsets(group, Map.of(new TopicPartition(topic, 0), offset))
        .all()
        .get();
  }

  private static void awaitStartOffset(String group, long offset) {
    Eventually.holds(
        () ->
            assertThat(
                    here.get("/v1/groups/" + group + "/offsets")
                        .at("/items/0/committedOffset")
                        .asLong())
                .isEqualTo(offset));
  }

  private static void join(TestCluster cluster, String group, String topic) {
    cluster
        .node(1)
        .groups()
        .shareGroups()
        .heartbeat(Caller.NODE, GroupHeartbeat.join(group, "member", Set.of(topic), 60_000))
        .toCompletableFuture()
        .join();
  }

  @Test
  void carriesTheStartOffsetsOfAShareGroupAndWaitsForItsMembers() throws Exception {
    String mirror = mirror("jobs", 5, ", 'groups': 'workers'");
    var configs =
        Stream.of(
                new ConfigEntry("share.auto.offset.reset", "earliest"),
                new ConfigEntry("share.delivery.count.limit", "3"))
            .map(entry -> new AlterConfigOp(entry, AlterConfigOp.OpType.SET))
            .toList();
    thereAdmin
        .incrementalAlterConfigs(
            Map.of(new ConfigResource(ConfigResource.Type.GROUP, "workers"), configs))
        .all()
        .get();
    setStartOffset("workers", "jobs", 2);
    awaitStartOffset("workers", 2);
    setStartOffset("workers", "jobs", 3);
    awaitStartOffset("workers", 3);
    Eventually.holds(
        () ->
            assertThat(here.get(mirror).get("notCopied").toString())
                .contains("share group workers: share.delivery.count.limit=3"));
    assertThat(standby.node(1).log().metadata().groupConfigs("workers"))
        .isEqualTo(Map.of("share.auto.offset.reset", "earliest"));
    assertThat(verify(mirror).get("state").asText()).isEqualTo("equal");
    assertThat(here.send(200, "POST", mirror + "/promote?dryRun").get("obstacles")).isEmpty();
    assertThat(
            new LocalCluster(standby.node(1))
                .send(
                    new ShareStarts(
                        "jobs", 0, "workers", List.of(new ShareStarts.Start("jobs", 0, 1)), false))
                .message())
        .isEqualTo("mirror jobs has changed meanwhile");

    join(source, "workers", "jobs");
    join(standby, "workers", "jobs");
    assertThat(here.send(200, "POST", mirror + "/promote").get("obstacles"))
        .map(JsonNode::asText)
        .containsExactly(
            "share group workers still has members at the source",
            "share group workers has members here, and cannot take the source's start offsets");
  }

  private static MemoryRecords batch(int magic, long offset) {
    return MemoryRecords.withRecords(
        (byte) magic,
        offset,
        Compression.gzip().build(),
        TimestampType.CREATE_TIME,
        -1,
        (short) -1,
        -1,
        magic == 2 ? 0 : -1,
        false,
        new SimpleRecord(1, ("key-" + offset).getBytes(UTF_8), new byte[1]));
  }

  private static JsonNode mirrorScripted(int status, String name, String query) {
    return here.send(
        status,
        "POST",
        "/v1/mirrors" + query,
        "{'name': '%s', 'source': '%s', 'topics': '%1$s.*'}".formatted(name, scripted.bootstrap()));
  }

  @Test
  void aDryRunNamesWhatItCannotPromise() {
    Map.of(
            "planned-a", Map.of("max.message.bytes", "40000000"),
            "planned-b", Map.of("remote.storage.enable", "true"),
            "planned-c", Map.of("min.compaction.lag.ms", "9", "max.compaction.lag.ms", "5"))
        .forEach(
            (name, configs) ->
                scripted.put(name, new ScriptedSource.Topic(configs, List.of(), 0, 0)));
    JsonNode plan = mirrorScripted(200, "planned", "?dryRun");
    assertThat(plan.at("/topics/0/notCopied/0").asText()).startsWith("max.message.bytes=40000000");
    assertThat(plan.at("/topics/0/sizeBytes").asLong()).isEqualTo(1_000);
    assertThat(plan.at("/topics/1/sizeBytes").isNull()).isTrue();
    assertThat(plan.get("warnings").toString()).contains("topic planned-b is tiered at the source");
    assertThat(plan.at("/topics/2/problem").asText()).contains("compaction.lag.ms");
  }

  @Test
  void copiesOldFormatsAndJumpsOverAWideGap() {
    long far = 10_000_000_000_000L;
    scripted.put(
        "aged",
        new ScriptedSource.Topic(
            Map.of(), List.of(batch(0, 0), batch(1, 3), batch(2, 4), batch(2, far)), far + 1, 0));
    mirrorScripted(201, "aged", "");
    awaitEnd("aged", far + 1);
    assertThat(standby.node(1).log().metadata().topic("aged").partition(0).chain()).hasSize(2);
    assertThat(verify("/v1/mirrors/aged").toString())
        .contains("\"equal\"", "\"records\":4", "\"offsetsTotal\":7");
    assertThat(here.get("/v1/health").toString()).doesNotContain("FORCED_GAP");
  }

  @Test
  void followsASourceWhoseReadsOutlastTheUsualWait() {
    scripted.put(
        "remote",
        new ScriptedSource.Topic(
            Map.of("remote.storage.enable", "true"), List.of(batch(2, 0)), 1, 300));
    mirrorScripted(201, "remote", "");
    awaitEnd("remote", 1);
    assertThat(verify("/v1/mirrors/remote").toString()).contains("\"equal\"", "\"records\":1");
  }

  @Test
  void coversLastOffsetsWithoutABatchOnlyWhereCompactionExplainsThem() {
    List<MemoryRecords> batches = List.of(batch(2, 0));
    scripted.put(
        "tail-compacted",
        new ScriptedSource.Topic(Map.of("cleanup.policy", "compact"), batches, 3, 0));
    scripted.put("tail-plain", new ScriptedSource.Topic(Map.of(), batches, 3, 0));
    scripted.put(
        "tail-tiered",
        new ScriptedSource.Topic(
            Map.of("cleanup.policy", "compact", "confluent.tier.enable", "true"), batches, 3, 0));
    mirrorScripted(201, "tail", "");
    awaitEnd("tail-compacted", 3);
    assertThat(
            here.send(200, "POST", "/v1/mirrors/tail/promote", "{'topics': ['tail-compacted']}")
                .toString())
        .contains("floe mirror verify tail tail-compacted", "\"retriable\":false");
    Eventually.holds(
        () -> assertThat(here.get("/v1/health").toString()).contains("MIRROR_UNVERIFIED"));
    for (int topic : List.of(1, 2)) {
      Eventually.holds(
          () ->
              assertThat(
                      here.get("/v1/mirrors/tail")
                          .at("/mirrorTopics/" + topic + "/problems")
                          .toString())
                  .contains("the source returns no records at offset 1, although it ends at 3"));
    }
    here.send(200, "POST", "/v1/mirrors/tail/failover");
  }

  @Test
  void namesWhatIsWrongAtCreation() {
    String own = "{'name': 'x', 'topics': 'x', 'source': '%s'%s}";
    assertThat(
            Calls.detail(
                here.send(400, "POST", "/v1/mirrors", own.formatted(standby.bootstrap(), ""))))
        .isEqualTo("the source is this cluster");
    assertThat(
            Calls.detail(
                here.send(
                    502,
                    "POST",
                    "/v1/mirrors",
                    own.formatted("127.0.0.1:" + FreePorts.next(), ""))))
        .contains("no node answers");
    Map.of(
            ", 'exclude': '*.tmp'", "exclude pattern is not a regular expression",
            ", 'sourceProfile': '../etc'", "the profile's name must be",
            ", 'sourceProfile': 'old'", "floe.mirror.profiles-dir",
            ", 'rateBytes': 5", "at least 1 KiB")
        .forEach(
            (more, problem) ->
                assertThat(
                        Calls.detail(
                            here.send(
                                400,
                                "POST",
                                "/v1/mirrors",
                                own.formatted(source.bootstrap(), more))))
                    .contains(problem));

    here.send(201, "POST", "/v1/topics", "{'name': 'taken'}");
    there.send(201, "POST", "/v1/topics", "{'name': 'taken'}");
    assertThat(
            here.send(201, "POST", "/v1/mirrors", definition("taken", ""))
                .at("/topics/0/problem")
                .asText())
        .contains("has a topic of that name");
    assertThat(here.produce("taken", 0, 1)).isZero();
    here.send(409, "POST", "/v1/mirrors", definition("taken", ""));
    here.send(404, "POST", "/v1/mirrors/taken/failover", "{'topics': ['taken']}");
    here.send(200, "PATCH", "/v1/mirrors/taken", "{'exclude': 'taken', 'rateBytes': 2048}");
    assertThat(here.get("/v1/mirrors/taken").toString())
        .contains("\"topics\":\"taken.*\"", "\"exclude\":\"taken\"", "2048");
  }

  @Test
  void promotesOnlyWhatTheSourceNoLongerUses() throws Exception {
    String mirror = mirror("moved", 3, "");
    try (var producer = producer(source, "moved");
        var member =
            new KafkaConsumer<>(
                Map.<String, Object>of(
                    "bootstrap.servers",
                    source.bootstrap(),
                    "group.id",
                    "mover",
                    "group.protocol",
                    "consumer"),
                new StringDeserializer(),
                new StringDeserializer())) {
      member.subscribe(List.of("moved"));
      while (member.assignment().isEmpty()) {
        member.poll(Duration.ofMillis(20));
      }
      producer.initTransactions();
      producer.beginTransaction();
      producer.send(new ProducerRecord<>("moved", "last")).get();
      assertThat(here.send(200, "POST", mirror + "/promote").get("obstacles"))
          .map(JsonNode::asText)
          .containsExactly(
              "group mover still has members at the source",
              "moved-0 has an open transaction at the source, from offset 3");
      producer.commitTransaction();
    }
    commit(thereAdmin, "mover", "moved", 2);
    Eventually.holds(
        () ->
            assertThat(here.send(200, "POST", mirror + "/promote?dryRun").get("obstacles"))
                .isEmpty());
    assertThat(here.get(mirror).get("state").asText()).isEqualTo("mirroring");

    JsonNode result = here.send(200, "POST", mirror + "/promote");
    assertThat(result.get("promoted").asBoolean()).as("%s", result).isTrue();
    awaitOffset("mover", "moved", new OffsetAndMetadata(2, "note"));
    there.produce("moved", 0, 1);
    Eventually.holds(
        () -> assertThat(here.get("/v1/health").toString()).contains("MIRROR_SOURCE_WRITTEN"));
    assertThat(here.produce("moved", 0, 1)).isEqualTo(5);
  }
}
