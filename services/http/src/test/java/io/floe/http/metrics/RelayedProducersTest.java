package io.floe.http.metrics;

import static io.floe.api.metrics.Metric.TRANSIT_STORE_IN_USE;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.floe.api.Caller;
import io.floe.api.admin.AdminResult;
import io.floe.api.metrics.Metric;
import io.floe.http.testing.ClassOrder;
import io.floe.http.testing.Eventually;
import io.floe.http.testing.Scrape;
import io.floe.model.NodeId;
import io.floe.testsupport.Waits;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;

/// Producers that name the first rack, so that node 1 relays for two of three partitions.
@Order(ClassOrder.OWN_NODES)
class RelayedProducersTest extends ThreeRacks {
  private static final String TAGGED = "app,floe.rack=rack-1";

  private void createTagged(String topic, Map<String, String> configs, Map<String, Object> more) {
    Map<String, Object> settings = new HashMap<>(more);
    settings.putIfAbsent("client.id", TAGGED);
    create(topic, configs, settings);
  }

  private JsonNode bytes(String topic) {
    return cluster
        .client(2)
        .get("/v1/cluster/traffic")
        .json(200)
        .get("topics")
        .valueStream()
        .filter(each -> each.get("name").asText().equals(topic))
        .findAny()
        .orElseThrow()
        .get("bytes");
  }

  private List<Integer> leaders() {
    return producer.partitionsFor(traffic.topic()).stream()
        .map(each -> each.leader().id())
        .toList();
  }

  /// Repeats a round until one has sent no batch across racks.
  private void writeUntilNothingCrosses(Runnable round) {
    round.run();
    producer.flush();
    Eventually.holds(
        () -> {
          JsonNode before = bytes(traffic.topic());
          round.run();
          producer.flush();
          JsonNode after = bytes(traffic.topic());
          assertThat(after.get("produce")).isEqualTo(before.get("produce"));
          assertThat(after.get("throughStore").asLong() - before.get("throughStore").asLong())
              .isGreaterThan(ROUND_RECORDS * RECORD_BYTES);
        });
  }

  private static List<String> ignoredTags() {
    return cluster
        .node(1)
        .admin()
        .health(Caller.NODE)
        .toCompletableFuture()
        .join()
        .findings()
        .stream()
        .filter(finding -> finding.kind().equals("CLIENT_RACK_IGNORED"))
        .map(finding -> finding.what())
        .toList();
  }

  @Test
  void noBatchCrossesAndTheRelayDownloadsNothing() {
    createTagged(
        "relayed",
        Map.of("floe.transit", "store", "message.timestamp.type", "LogAppendTime"),
        Map.of("compression.type", "lz4"));
    assertThat(leaders()).containsOnly(1);
    writeUntilNothingCrosses(this::sendRound);
    checkEveryReplica();

    assertThat(bytes("relayed").get("producedWithoutRack").asLong()).isZero();
    assertThat(bytes("relayed").get("fetchedWithoutRack").asLong()).isZero();
    assertThat(sent.getLast())
        .succeedsWithin(Duration.ZERO)
        .matches(record -> record.offset() == sent.size() / PARTITIONS - 1);
    Eventually.holds(
        () -> {
          double before = downloadsOfTheRelay();
          writeUntilNothingCrosses(this::sendRound);
          assertThat(downloadsOfTheRelay()).isEqualTo(before);
        });
  }

  private static double downloadsOfTheRelay() {
    return Scrape.of(cluster.client(1)).count(Metric.TRANSIT_GET_SECONDS);
  }

  @Test
  void keepsTheOrderWithoutIdempotenceWhileTheSettingFlipsUnderStaleMetadata() {
    createTagged(
        "flips",
        Map.of("floe.transit", "store", "segment.bytes", "1000000"),
        Map.of(
            "enable.idempotence",
            false,
            "max.in.flight.requests.per.connection",
            50,
            "retries",
            0));
    writeUntil(
        "route",
        "store",
        () -> {
          for (String transit : List.of("store", "direct")) {
            sendRound();
            assertThat(alter(traffic.id(), transit)).isEqualTo(AdminResult.DONE);
          }
        });
    checkEveryReplica();
    assertThat(leaders()).containsOnly(1);
  }

  @Test
  void commitsAndAbortsTransactions() {
    createTagged("transactions", STORE, Map.of("transactional.id", "relayed"));
    producer.initTransactions();
    writeUntilNothingCrosses(this::abortAndCommitRounds);
    checkEveryReplica();
  }

  @Test
  void sendsTheBodiesToAWriterThatLacksTheStore() throws IOException {
    createTagged("outage", STORE, Map.of("retries", 0, "enable.idempotence", false));
    writeUntilNothingCrosses(this::sendRound);
    long crossed = bytes("outage").get("produce").asLong();
    mount(2, links.resolve("missing"));
    try {
      writeUntil("cause", "resent", this::sendRound);
    } finally {
      mount(2, objects);
    }
    assertThat(bytes("outage").get("produce").asLong()).isGreaterThan(crossed);
    checkEveryReplica();
    Eventually.holds(() -> assertThat(Scrape.of(cluster).sum(TRANSIT_STORE_IN_USE)).isEqualTo(3));
  }

  @Test
  void relaysTheLargestBatchAndRefusesALargerOne() {
    int sizeBytes = 16 << 20;
    createTagged(
        "large", STORE, Map.of("max.request.size", 2 * sizeBytes, "buffer.memory", 4 * sizeBytes));
    IntFunction<Future<RecordMetadata>> send =
        size -> producer.send(new ProducerRecord<>("large", 1, null, new byte[size]));

    assertThat(send.apply(sizeBytes - 100)).failsWithin(Duration.ofMinutes(1));
    assertThat(alter(traffic.id(), "max.message.bytes", Integer.toString(sizeBytes)))
        .isEqualTo(AdminResult.DONE);
    assertThat(send.apply(sizeBytes))
        .failsWithin(Duration.ofMinutes(1))
        .withThrowableThat()
        .withCauseInstanceOf(RecordTooLargeException.class);
    assertThat(send.apply(sizeBytes - 100))
        .succeedsWithin(Duration.ofMinutes(1))
        .matches(record -> record.offset() == 0);
  }

  @Test
  void anUnknownRackGetsTheTrueLeadersAndAFinding() {
    createTagged("typo", STORE, Map.of("client.id", "app,floe.rack=rack1"));

    assertThat(leaders()).containsExactlyInAnyOrder(1, 2, 3);
    Eventually.holds(
        () -> assertThat(ignoredTags()).anyMatch(what -> what.contains("no node has")));
  }

  @Test
  void aTaggedConsumerFindsTheTrueLeaders() {
    createTagged("consumed", STORE, Map.of());
    sendRound();
    producer.flush();
    try (var consumer = traffic.consumer(Map.of("client.id", "both,floe.rack=rack-1"))) {
      Traffic.read(consumer, ROUND_RECORDS);
    }
    Eventually.holds(
        () -> assertThat(ignoredTags()).anyMatch(what -> what.contains("more than producing")));
  }

  @Test
  void countsTheCrossingsOfADirectTopicByCause() {
    createTagged("counted", Map.of(), Map.of());
    assertThat(leaders()).containsExactlyInAnyOrder(1, 2, 3);
    sendRound();
    producer.flush();
    try (var near = traffic.consumer(Map.of("client.rack", "elsewhere"));
        var unknown = traffic.consumer(Map.of())) {
      Traffic.read(near, ROUND_RECORDS);
      Traffic.read(unknown, ROUND_RECORDS);
    }

    double round = ROUND_RECORDS * RECORD_BYTES;
    Map<String, Double> times =
        Map.of("replication", 2.0, "produce", 2 / 3.0, "fetch", 1.0, "fetchedWithoutRack", 1.0);
    Eventually.holds(
        () ->
            times.forEach(
                (cause, expected) ->
                    assertThat(bytes("counted").get(cause).asLong() / round)
                        .as(cause)
                        .isBetween(expected, 1.5 * expected)));
    assertThat(bytes("counted").get("throughStore").asLong()).isZero();
  }

  /// Sends one batch of an idempotent producer to the partition that node 2 leads.
  private ProduceResponseData produce(int node, int sequence) throws IOException {
    int index = IntStream.range(0, PARTITIONS).filter(i -> traffic.leader(i) == 2).sum();
    var part =
        new ProduceRequestData.PartitionProduceData()
            .setIndex(index)
            .setRecords(
                MemoryRecords.withIdempotentRecords(
                    Compression.NONE, 7, (short) 0, sequence, new SimpleRecord(new byte[200_000])));
    ProduceRequestData data = new ProduceRequestData().setAcks((short) -1).setTimeoutMs(60_000);
    data.topicData()
        .add(
            new ProduceRequestData.TopicProduceData()
                .setName(traffic.topic())
                .setPartitionData(List.of(part)));
    RequestHeader header = new RequestHeader(ApiKeys.PRODUCE, (short) 12, TAGGED, 1);
    byte[] request =
        Utils.toArray(new ProduceRequest(data, header.apiVersion()).serializeWithHeader(header));
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port(node))) {
      socket.getOutputStream().write(ByteBuffer.allocate(4).putInt(request.length).array());
      socket.getOutputStream().write(request);
      DataInputStream in = new DataInputStream(socket.getInputStream());
      return (ProduceResponseData)
          AbstractResponse.parseResponse(ByteBuffer.wrap(in.readNBytes(in.readInt())), header)
              .data();
    }
  }

  private static int port(int node) {
    return cluster.node(1).log().metadata().node(new NodeId(node)).kafkaPort();
  }

  private static ProduceResponseData.PartitionProduceResponse only(ProduceResponseData response) {
    return response.responses().iterator().next().partitionResponses().getFirst();
  }

  @Test
  void aNodeInAnotherRackNamesTheRelayAndItsAddress() throws IOException {
    createTagged("hinted", STORE, Map.of());
    ProduceResponseData response = produce(3, 0);

    assertThat(only(response).errorCode()).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER.code());
    assertThat(only(response).currentLeader().leaderId()).isEqualTo(1);
    assertThat(response.nodeEndpoints().find(1).port()).isEqualTo(port(1));
  }

  @Test
  void aDuplicateIsRecognizedOnEitherRouteAfterASwitch() throws IOException {
    createTagged("repeated", STORE, Map.of());
    for (int sequence = 0; sequence < 4; sequence++) {
      assertThat(only(produce(1 + sequence % 2, sequence)).baseOffset()).isEqualTo(sequence);
    }
    assertThat(alter(traffic.id(), "direct")).isEqualTo(AdminResult.DONE);

    for (int sequence = 0; sequence < 4; sequence++) {
      assertThat(only(produce(2 - sequence % 2, sequence)).baseOffset()).isEqualTo(sequence);
    }
  }

  @Test
  void aGapIsReportedOnEitherRouteWhenTheBatchIsRepeated() throws IOException {
    createTagged("gap", STORE, Map.of());
    assertThat(only(produce(1, 0)).baseOffset()).isZero();

    for (int node : List.of(1, 2)) {
      assertThat(only(produce(node, 9)).errorCode()).isEqualTo(Errors.REQUEST_TIMED_OUT.code());
      assertThat(only(produce(node, 9)).errorCode())
          .isEqualTo(Errors.OUT_OF_ORDER_SEQUENCE_NUMBER.code());
    }
  }

  @Test
  void aTaggedAdminClientDeletesRecords() {
    createTagged("trimmed", STORE, Map.of());
    sendRound();
    producer.flush();
    try (Admin admin =
        Admin.create(
            Map.of(
                "bootstrap.servers", cluster.bootstrap(), "client.id", "tool,floe.rack=rack-1"))) {
      Map<TopicPartition, RecordsToDelete> all = new HashMap<>();
      for (int index = 0; index < PARTITIONS; index++) {
        all.put(new TopicPartition("trimmed", index), RecordsToDelete.beforeOffset(10));
      }
      assertThat(admin.deleteRecords(all).all()).succeedsWithin(Duration.ofMinutes(1));
    }
  }

  @Test
  void aQueueDeliversTheRecordsOfSuchATopic() {
    createTagged("queue", STORE, Map.of());
    Map<String, Object> settings =
        Map.of("bootstrap.servers", cluster.bootstrap(), "group.id", "workers");
    try (Admin admin = Admin.create(settings);
        var worker =
            new KafkaShareConsumer<>(
                settings, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
      AlterConfigOp earliest =
          new AlterConfigOp(
              new ConfigEntry("share.auto.offset.reset", "earliest"), AlterConfigOp.OpType.SET);
      assertThat(
              admin
                  .incrementalAlterConfigs(
                      Map.of(
                          new ConfigResource(ConfigResource.Type.GROUP, "workers"),
                          List.of(earliest)))
                  .all())
          .succeedsWithin(Duration.ofMinutes(1));
      writeUntilNothingCrosses(this::sendRound);
      worker.subscribe(List.of("queue"));
      Set<Long> numbers = new HashSet<>();
      Waits.await()
          .pollInSameThread()
          .until(
              () -> {
                for (var record : worker.poll(Duration.ofSeconds(1))) {
                  long number = record.offset() * PARTITIONS + record.partition();
                  assertThat(Arrays.equals(record.value(), value((int) number))).isTrue();
                  numbers.add(number);
                }
                return numbers.size() == sent.size();
              });
    }
  }
}
