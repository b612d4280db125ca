package io.floe.cli.tiering;

import static io.floe.cli.tiering.TieredNode.FILLER;
import static io.floe.cli.tiering.TieredNode.eventually;
import static io.floe.cli.tiering.TieredNode.numbers;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.floe.actors.node.HostPort;
import io.floe.api.Caller;
import io.floe.api.log.LogRead;
import io.floe.api.log.PartitionLog;
import io.floe.model.PartitionId;
import io.floe.model.SegmentId;
import io.floe.model.TopicId;
import io.floe.model.metadata.PartitionTiers;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.transaction.Isolation;
import io.floe.testcluster.InProcessCluster.Settings;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.LongStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tiered topics as Kafka's clients see them.
final class TieredTopicsTest {
  @TempDir static Path store;
  private static TieredNode node;

  @BeforeAll
  static void start() {
    node = new TieredNode(store);
    node.start(1);
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  @Test
  void archivedRecordsAreReadSearchedDeletedAndSwept() throws Exception {
    node.create("plain");
    node.write("plain", 0, 60);
    node.awaitEvicted("plain");
    eventually("an archive", () -> node.partition("plain").chain().getFirst().isArchive());
    TopicId id = node.metadata().topic("plain").id();

    assertThat(node.keys("plain")).isEqualTo(numbers(0, 60));
    assertThat(node.offset("plain", OffsetSpec.forTimestamp(55))).isEqualTo(6);
    assertThat(node.offset("plain", OffsetSpec.maxTimestamp())).isEqualTo(59);
    assertThat(node.offset("plain", OffsetSpec.earliest())).isZero();
    assertThat(node.offset("plain", OffsetSpec.earliestLocal())).isEqualTo(59);
    assertThat(node.offset("plain", OffsetSpec.latestTiered())).isEqualTo(59);
    assertThat(node.offset("plain", OffsetSpec.earliestPendingUpload())).isEqualTo(60);
    assertThatThrownBy(() -> node.alter("plain", "cleanup.policy", "compact"))
        .hasMessageContaining("archived");

    try (Admin admin = node.admin()) {
      admin
          .deleteRecords(Map.of(new TopicPartition("plain", 0), RecordsToDelete.beforeOffset(5)))
          .all()
          .get();
      assertThat(node.keys("plain")).isEqualTo(numbers(5, 60));
      assertThat(node.offset("plain", OffsetSpec.forTimestamp(0))).isEqualTo(5);

      long segmentBytes = node.partition("plain").chain().reversed().get(1).remote().sizeBytes();
      node.alter("plain", "retention.bytes", Long.toString(50 * segmentBytes));
      eventually("retention by size", () -> node.partition("plain").logStartOffset() == 10);
      eventually(
          "the sweep of ten segments and the old pages", () -> node.objects(id).size() == 51);
      assertThat(node.keys("plain")).isEqualTo(numbers(10, 60));

      node.alter("plain", "retention.ms", "3600000");
      eventually("retention by age", () -> node.partition("plain").logStartOffset() == 60);
      node.write("plain", 60, 62);
      admin.deleteTopics(List.of("plain")).all().get();
    }
    eventually("the sweep of the topic", () -> node.objects(id).isEmpty());
  }

  @Test
  void evictionDeletesTheReplicasAndKeepsLocalRetention() throws Exception {
    node.create("partly", "local.retention.bytes", "3000");
    node.write("partly", 0, 8);
    eventually("eviction", () -> node.offset("partly", OffsetSpec.earliestLocal()) == 5);
    node.awaitPoint();
    List<SegmentId> ids =
        node.partition("partly").chain().stream()
            .filter(SegmentRecord::isSealed)
            .map(SegmentRecord::id)
            .toList();

    eventually(
        "the deletion",
        () ->
            node.node(1).admin().replicas(Caller.NODE, ids).toCompletableFuture().join().size()
                == 3);
    assertThat(node.offset("partly", OffsetSpec.earliestLocal())).isEqualTo(5);
    assertThat(node.keys("partly")).isEqualTo(numbers(0, 8));
  }

  @Test
  void anUploadAloneDeletesNoReplica(@TempDir Path ownStore) throws Exception {
    try (TieredNode slow =
        new TieredNode(ownStore, 1, Settings.parse("floe.tiering.interval = 1h"))) {
      slow.start(1);
      eventually("the only restore point", () -> slow.metadata().tiering().committedPoint() > 0);
      slow.create("unlisted");
      slow.write("unlisted", 0, 4);
      eventually(
          "three uploads",
          () -> PartitionTiers.of(slow.partition("unlisted")).uploadedEndOffset() >= 3);

      List<SegmentRecord> uploaded = slow.partition("unlisted").chain().subList(0, 3);
      List<SegmentId> ids = uploaded.stream().map(SegmentRecord::id).toList();
      assertThat(slow.node(1).admin().replicas(Caller.NODE, ids).toCompletableFuture().join())
          .hasSize(3);
      for (SegmentRecord segment : uploaded) {
        Files.delete(slow.fileOf(segment));
      }
      assertThat(slow.keys("unlisted")).isEqualTo(numbers(0, 4));
    }
  }

  @Test
  void abortsStayHiddenAlsoWhileTheObjectWithTheirMarkerIsMissing() throws Exception {
    node.create("ledger", "local.retention.bytes", "-1");
    List<String> committed = new ArrayList<>();
    try (KafkaProducer<String, String> producer =
        node.producer(Map.of("transactional.id", "teller"))) {
      producer.initTransactions();
      for (int transaction = 0; transaction < 9; transaction++) {
        producer.beginTransaction();
        List<String> keys = numbers(3 * transaction, 3 * transaction + 3);
        for (String key : keys) {
          producer.send(new ProducerRecord<>("ledger", key, FILLER)).get();
        }
        if (transaction % 2 == 0) {
          producer.abortTransaction();
        } else {
          producer.commitTransaction();
          committed.addAll(keys);
        }
      }
    }
    eventually("the last marker", () -> node.offset("ledger", OffsetSpec.latest()) == 36);
    node.awaitPoint();
    Path withMarker =
        node.fileOf(
            node.partition("ledger").chain().reversed().stream()
                .filter(each -> each.baseOffset() <= 3)
                .findFirst()
                .orElseThrow());
    node.alter("ledger", "local.retention.bytes", "0");
    node.awaitEvicted("ledger");
    eventually("an archive", () -> node.partition("ledger").chain().getFirst().isArchive());
    byte[] object = Files.readAllBytes(withMarker);
    Files.delete(withMarker);
    node.restart();

    PartitionLog log = awaitLog("ledger");
    assertThat(log.read(0, 1 << 20, Isolation.READ_COMMITTED).join())
        .isInstanceOf(LogRead.Failed.class);
    Files.write(withMarker, object);
    assertThat(node.keys("ledger")).isEqualTo(committed);
    assertThat(node.verify(true).damaged()).isZero();
  }

  private static PartitionLog awaitLog(String topic) {
    PartitionId id = new PartitionId(node.metadata().topic(topic).id(), 0);
    eventually("the leader", () -> node.node(1).log().partition(Caller.NODE, id) != null);
    return node.node(1).log().partition(Caller.NODE, id);
  }

  @Test
  void compactionRewritesEvictedSegments() throws Exception {
    node.create("table", "cleanup.policy", "compact", "min.cleanable.dirty.ratio", "0");
    node.write("table", 0, 10);
    node.awaitEvicted("table");
    node.write("table", 0, 6);
    eventually("compaction", () -> node.partition("table").compaction().cleanOffset() == 16);
    node.awaitEvicted("table");

    assertThat(node.records("table").stream().map(ConsumerRecord::offset))
        .isEqualTo(LongStream.range(6, 16).boxed().toList());
    assertThatThrownBy(
            () ->
                node.alter(
                    "table",
                    "remote.storage.enable",
                    "false",
                    "remote.log.delete.on.disable",
                    "true"))
        .hasMessageContaining("must stay tiered");
  }

  @Test
  void disablingNeedsConsentAndDeletesOnlyWhatIsEvicted() throws Exception {
    node.create("back");
    node.write("back", 0, 5);
    node.awaitEvicted("back");

    assertThatThrownBy(() -> node.alter("back", "remote.storage.enable", "false"))
        .hasMessageContaining("remote.log.delete.on.disable=true");
    node.alter("back", "remote.storage.enable", "false", "remote.log.delete.on.disable", "true");

    assertThat(node.keys("back")).containsExactly("4");
    eventually("the sweep", () -> node.objects(node.metadata().topic("back").id()).isEmpty());
  }

  @Test
  void aDamagedObjectIsUploadedAgainOrReported() throws Exception {
    node.create("fragile", "local.retention.bytes", "-1");
    node.write("fragile", 0, 4);
    node.awaitPoint();
    Path missing = node.fileOf(node.partition("fragile").chain().get(0));
    Files.delete(missing);
    node.alter("fragile", "local.retention.bytes", "0");
    node.awaitEvicted("fragile");
    assertThat(node.fileOf(node.partition("fragile").chain().get(0)))
        .exists()
        .isNotEqualTo(missing);

    Path corrupt = node.fileOf(node.partition("fragile").chain().get(1));
    byte[] intact = Files.readAllBytes(corrupt);
    byte[] flipped = intact.clone();
    flipped[100] ^= 1;
    Files.write(corrupt, flipped);
    assertThat(node.verify(false).damaged()).isZero();
    assertThat(awaitLog("fragile").read(1, 1 << 20).join())
        .isInstanceOfSatisfying(
            LogRead.Damaged.class, damaged -> assertThat(damaged.nextOffset()).isEqualTo(2));
    eventually("the finding", () -> node.findings().contains("DATA_DAMAGED"));
    assertThat(node.verify(false).damage())
        .singleElement()
        .satisfies(damage -> assertThat(store.resolve(damage.key())).isEqualTo(corrupt));

    assertDamageIsReportedBesideABusyPartition();

    Files.write(corrupt, intact);
    assertThat(node.verify(false).damaged()).isZero();
    assertThat(node.findings()).doesNotContain("DATA_DAMAGED");
    assertThat(node.keys("fragile")).isEqualTo(numbers(0, 4));
  }

  /// The first fetch has records of `busy`, so it has no other reason to wait for the store.
  private static void assertDamageIsReportedBesideABusyPartition() throws Exception {
    node.create("busy", "remote.storage.enable", "false");
    node.write("busy", 0, 1);
    Map<TopicPartition, FetchRequest.PartitionData> parts = new LinkedHashMap<>();
    for (String topic : List.of("busy", "fragile")) {
      parts.put(
          new TopicPartition(topic, 0),
          new FetchRequest.PartitionData(
              Uuid.ZERO_UUID, topic.equals("busy") ? 0 : 1, 0, 1 << 20, Optional.empty()));
    }
    short version = 12;
    FetchRequest request = FetchRequest.Builder.forConsumer(version, 0, 1, parts).build(version);
    RequestHeader header = new RequestHeader(ApiKeys.FETCH, version, "test", 1);
    ByteBuffer bytes = request.serializeWithHeader(header);
    HostPort address = HostPort.parse(node.bootstrap());
    try (Socket socket = new Socket(address.host(), address.port())) {
      DataOutputStream out = new DataOutputStream(socket.getOutputStream());
      out.writeInt(bytes.remaining());
      out.write(Utils.toArray(bytes));
      DataInputStream in = new DataInputStream(socket.getInputStream());
      assertThat(
              AbstractResponse.parseResponse(ByteBuffer.wrap(in.readNBytes(in.readInt())), header)
                  .errorCounts())
          .containsEntry(Errors.CORRUPT_MESSAGE, 1);
    }
  }

  @Test
  void whileTheStoreIsGoneWritesContinueAndNothingIsEvicted() throws Exception {
    node.create("outage");
    node.create("local", "remote.storage.enable", "false");
    node.write("outage", 0, 4);
    node.write("local", 0, 3);
    node.awaitEvicted("outage");
    node.stop(1);
    Path away = Files.move(store, store.resolveSibling(store.getFileName() + "-away"));
    Files.createDirectory(store); // An empty mount point.
    try {
      node.start(1);
      node.write("outage", 4, 8);
      eventually("the finding", () -> node.findings().contains("OBJECT_STORE_UNUSABLE"));

      assertThat(awaitLog("outage").read(0, 1 << 20).join()).isInstanceOf(LogRead.Failed.class);
      try (KafkaConsumer<String, String> consumer = node.consumer("outage", "local")) {
        List<String> topics = new ArrayList<>();
        eventually(
            "the local topic",
            () -> {
              consumer.poll(Duration.ofMillis(50)).forEach(record -> topics.add(record.topic()));
              return topics.size() >= 3;
            });
        assertThat(topics).containsOnly("local");
      }
      assertThat(node.offset("outage", OffsetSpec.earliestLocal())).isEqualTo(3);
      assertThat(store).isEmptyDirectory();
    } finally {
      Files.move(away, store, StandardCopyOption.ATOMIC_MOVE);
    }
    node.awaitEvicted("outage");
    assertThat(node.keys("outage")).isEqualTo(numbers(0, 8));
  }
}
