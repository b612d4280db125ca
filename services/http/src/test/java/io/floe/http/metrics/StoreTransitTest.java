package io.floe.http.metrics;

import static io.floe.api.metrics.Metric.TOPIC_OUT_BYTES_TOTAL;
import static io.floe.api.metrics.Metric.TRANSIT_STORE_IN_USE;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.api.Caller;
import io.floe.api.admin.AdminResult;
import io.floe.api.log.AppendResult;
import io.floe.api.log.PartitionLog;
import io.floe.http.testing.ClassOrder;
import io.floe.http.testing.Eventually;
import io.floe.http.testing.Scrape;
import io.floe.http.testing.TestCluster;
import io.floe.model.NodeId;
import io.floe.model.ObjectKey;
import io.floe.model.TopicId;
import io.floe.model.batch.BatchHeader;
import io.floe.model.batch.BatchInfo;
import io.floe.testsupport.Waits;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.LongStream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/// Replication through the object store, with producers that send to the leaders.
@Order(ClassOrder.OWN_NODES)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class StoreTransitTest extends ThreeRacks {
  /// First, because the repairs of other tests would count.
  @Test
  @Order(1)
  void onlyHeadersCrossAndSweepsDeleteTheParcels() {
    create(
        "stubs",
        Map.of("floe.transit", "store", "message.timestamp.type", "LogAppendTime"),
        Map.of());
    double crossedBefore = replicated();
    double directBefore = transit("route", "direct");
    double storeBefore = transit("route", "store");

    writeUntil("route", "store", this::sendRound);

    checkEveryReplica();
    double crossed = replicated() - crossedBefore;
    assertThat(crossed - (transit("route", "direct") - directBefore))
        .isLessThan(0.25 * (transit("route", "store") - storeBefore));
    Eventually.holds(
        () ->
            assertThat(cluster.running())
                .anyMatch(
                    node ->
                        cluster
                                .client(node)
                                .get("/v1/tiering")
                                .json(200)
                                .at("/transitBytes/store")
                                .asLong()
                            > 0));
    Eventually.holds(() -> assertThat(parcels()).isEmpty());
  }

  @Test
  void keepsTheOrderWithoutIdempotenceWhileTheSettingFlipsAndSegmentsRoll() {
    create(
        "flips",
        Map.of("segment.bytes", "1000000"),
        Map.of("enable.idempotence", false, "max.in.flight.requests.per.connection", 50));

    writeUntil(
        "route",
        "store",
        () -> {
          for (String transit : List.of("store", "direct")) {
            assertThat(alter(traffic.id(), transit)).isEqualTo(AdminResult.DONE);
            sendRound();
          }
        });

    checkEveryReplica();
  }

  @Test
  void commitsAndAbortsTransactions() {
    create("transactions", STORE, Map.of("transactional.id", "transit"));
    producer.initTransactions();

    writeUntil("route", "store", this::abortAndCommitRounds);
    checkEveryReplica();
    assertThat(alter(TopicId.TRANSACTION_STATE, "store")).asString().contains("internal");
  }

  @Test
  void sendsTheBytesAgainWhenParcelsVanish() throws InterruptedException {
    create("vanishing", STORE, Map.of());
    AtomicBoolean isDeleting = new AtomicBoolean(true);
    Thread deleter =
        Thread.ofPlatform()
            .start(
                () -> {
                  while (isDeleting.get()) {
                    parcels().stream()
                        .filter(path -> !path.getFileName().toString().matches("1-.*|.*\\..*"))
                        .forEach(path -> path.toFile().delete());
                    LockSupport.parkNanos(200_000);
                  }
                });
    try {
      writeUntil("cause", "resent", this::sendRound);
    } finally {
      isDeleting.set(false);
      deleter.join();
    }

    checkEveryReplica();
  }

  @Test
  void writesContinueWhileANodeLacksTheStoreAndReturnToIt() throws IOException {
    create("outage", STORE, Map.of());
    writeUntil("route", "store", this::sendRound);

    mount(1, links.resolve("missing"));
    try {
      writeUntil("cause", "resent", this::sendRound);
      Eventually.holds(
          () -> {
            sendRound();
            producer.flush();
            assertThat(Scrape.of(cluster.client(1)).sum(TRANSIT_STORE_IN_USE)).isZero();
          });
      mount(1, Files.createDirectory(links.resolve("not-mounted")));
      Eventually.holds(
          () ->
              assertThat(
                      cluster
                          .node(1)
                          .admin()
                          .health(Caller.NODE)
                          .toCompletableFuture()
                          .join()
                          .findings())
                  .anyMatch(
                      finding ->
                          finding.kind().equals("TRANSIT_BYPASSED")
                              && finding.what().contains(ObjectKey.MARKERS)));
    } finally {
      mount(1, objects);
    }

    Eventually.holds(() -> assertThat(Scrape.of(cluster).sum(TRANSIT_STORE_IN_USE)).isEqualTo(3));
    writeUntil("route", "store", this::sendRound);
    checkEveryReplica();
  }

  @Test
  void takesRecordsWithoutAcknowledgements() {
    create("unacknowledged", STORE, Map.of("acks", "0"));
    Eventually.holds(() -> assertThat(Scrape.of(cluster).sum(TRANSIT_STORE_IN_USE)).isEqualTo(3));

    sendRound();
    producer.close();

    checkEveryReplica();
  }

  @Test
  void aMirrorWritesThroughTheStore() {
    try (TestCluster source = TestCluster.startAlone("floe.groups.partitions = 1")) {
      source
          .client(1)
          .send("POST", "/v1/topics", "{\"name\": \"mirrored\", \"partitions\": 3}")
          .json(201);
      producer =
          new KafkaProducer<>(
              Map.of("bootstrap.servers", source.bootstrap(), "batch.size", 256 << 10),
              new ByteArraySerializer(),
              new ByteArraySerializer());
      String definition =
          "{\"name\": \"copy\", \"source\": \"%s\", \"topics\": \"mirrored\"}"
              .formatted(source.bootstrap());
      cluster.client(1).send("POST", "/v1/mirrors", definition).json(201);
      Waits.await().until(() -> cluster.node(1).log().metadata().topic("mirrored") != null);
      TopicId copy = cluster.node(1).log().metadata().topic("mirrored").id();
      assertThat(alter(copy, "store")).isEqualTo(AdminResult.DONE);
      traffic = new Traffic(cluster, "mirrored", copy, PARTITIONS);

      writeUntil("route", "store", this::sendRound);
      checkEveryReplica();
    }
  }

  /// Appends past the listeners, to the first partition.
  private CompletableFuture<AppendResult> append(PartitionLog log, ByteBuffer batch) {
    CompletableFuture<AppendResult> result = new CompletableFuture<>();
    log.append(batch, BatchInfo.of(batch, 0), result::complete);
    return result;
  }

  private static ByteBuffer batch() {
    return MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(0, value(0))).buffer();
  }

  private PartitionLog leaderInTransit(String topic) {
    create(topic, STORE, Map.of());
    Eventually.holds(() -> assertThat(Scrape.of(cluster).sum(TRANSIT_STORE_IN_USE)).isEqualTo(3));
    return cluster.node(traffic.leader(0)).log().partition(Caller.NODE, traffic.partition(0));
  }

  @Test
  void theNoticeOfARefusedBatchStaysBehindAParcel() {
    PartitionLog log = leaderInTransit("notices");
    assertThat(append(log, batch())).succeedsWithin(Duration.ofMinutes(1));
    CompletableFuture<Boolean> recorded = new CompletableFuture<>();

    var _ = append(log, batch());
    log.refused(
        new BatchInfo(BatchHeader.SIZE_BYTES, 1, 0, 7, (short) 0, 0),
        () -> recorded.complete(true));

    assertThat(recorded).succeedsWithin(Duration.ofMinutes(1));
    assertThat(log.confirmLeadership()).succeedsWithin(Duration.ofMinutes(1));
    assertThat(log.logEndOffset()).isEqualTo(2);
  }

  @Test
  void answersTheWaitingBatchesOfADeletedTopic() {
    PartitionLog log = leaderInTransit("deleted");
    List<CompletableFuture<AppendResult>> results = new ArrayList<>();

    var deletion =
        cluster.node(1).admin().deleteTopic(Caller.NODE, traffic.id(), false).toCompletableFuture();
    do {
      results.add(append(log, batch()));
      LockSupport.parkNanos(1_000_000);
    } while (!deletion.isDone());

    assertThat(results).allSatisfy(each -> assertThat(each).succeedsWithin(Duration.ofMinutes(1)));
  }

  /// Node 1 follows the second and third partition.
  private void evict(String topic) {
    create(
        topic,
        Map.of(
            "remote.storage.enable",
            "true",
            "local.retention.bytes",
            "0",
            "segment.bytes",
            "100000"),
        Map.of());
    sendRound();
    producer.flush();
    Eventually.holds(
        () ->
            assertThat(cluster.running())
                .allMatch(
                    node ->
                        cluster
                            .node(node)
                            .log()
                            .metadata()
                            .partition(traffic.partition(1))
                            .chain()
                            .getFirst()
                            .isEvicted()));

    for (int index = 1; index < PARTITIONS; index++) {
      var log =
          cluster
              .node(traffic.leader(index))
              .log()
              .partition(Caller.NODE, traffic.partition(index));
      Eventually.holds(
          () ->
              assertThat(LongStream.range(0, log.highWatermark()))
                  .allMatch(offset -> log.holders(offset).contains(new NodeId(1))));
    }
  }

  @Test
  void theLeaderServesEvictedRecordsThatTheNearFollowerCannotRead() throws IOException {
    evict("unreachable");
    mount(1, links.resolve("missing"));

    try (var consumer = traffic.consumer(Map.of("client.rack", "rack-1"))) {
      consumer.assign(List.of(new TopicPartition("unreachable", 1)));
      Traffic.read(consumer, ROUND_RECORDS / PARTITIONS);
    } finally {
      mount(1, objects);
    }
  }

  @Test
  void aConsumerReadsEvictedRecordsInItsRack() {
    evict("evicted");

    check(1);

    for (int node : List.of(2, 3)) {
      assertThat(Scrape.of(cluster.client(node)).sum(TOPIC_OUT_BYTES_TOTAL, "topic", "evicted"))
          .isZero();
    }
  }
}
