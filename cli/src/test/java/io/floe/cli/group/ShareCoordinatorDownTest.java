package io.floe.cli.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.floe.actors.node.HostPort;
import io.floe.api.Caller;
import io.floe.api.admin.AdminResult;
import io.floe.api.admin.TopicSpec;
import io.floe.cli.CommandRun;
import io.floe.cli.RoutedCluster;
import io.floe.cli.http.ApiClient;
import io.floe.model.NodeId;
import io.floe.model.metadata.TopicNames;
import io.floe.model.metadata.TopicRecord;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsOptions;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestGroup;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.DescribeShareGroupOffsetsRequest;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.common.utils.Utils;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Share groups on a topic with two partitions, while the share coordinator of one is down. The
/// state topic has one replica, so no other node can take over.
final class ShareCoordinatorDownTest {
  private static final String TOPIC = "jobs";
  private static final String BUSY = "busy";
  private static final String IDLE = "idle";
  private static final int DOWN = 3;

  /// The start offset, the end offset and the lag of a partition.
  private static final String KNOWN = "4 10 6";

  private static final String UNKNOWN = "null 10 null";

  /// Longer than a node tries to reach a share coordinator, so that the client gets its response.
  private static final int KAFKA_TIMEOUT_MILLIS = 12_000;

  @TempDir Path files;

  @Test
  void aDescriptionSaysWhatIsUnknown() throws Exception {
    try (RoutedCluster cluster =
            RoutedCluster.of(
                3,
                """
                floe.groups { partitions = 1, replication-factor = 1 }
                floe.groups.kafka { "share.coordinator.state.topic.num.partitions" = 2 }
                """);
        Admin kafka = Admin.create(Map.of("bootstrap.servers", listener(cluster).toString()));
        ApiClient api = cluster.client(2);
        KafkaShareConsumer<String, String> worker = worker(cluster);
        ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      createGroups(cluster, api);
      worker.subscribe(List.of(TOPIC));
      eventually(() -> assertThat(worker.poll(Duration.ofMillis(100))).isNotEmpty());

      cluster.stop(DOWN);

      // Each of these waits some seconds for the coordinator, so they run at once.
      List<Callable<Boolean>> checks =
          List.of(
              check(() -> assertRouteDescribes(api, kafka)),
              check(() -> assertGroupLagIsUnknown(api)),
              check(() -> assertCommandDescribes(cluster)),
              check(() -> assertResetIsRefused(api)),
              check(() -> assertAdminClientGetsNoOffsets(kafka)),
              check(() -> assertKafkaResponseNamesTheCause(cluster)));
      for (Future<Boolean> result : threads.invokeAll(checks, 2, TimeUnit.MINUTES)) {
        result.get();
      }

      cluster.start(DOWN);
      eventually(() -> assertThat(rows(api, BUSY)).containsExactly(KNOWN, KNOWN));
      assertThat(rows(api, IDLE)).containsExactly(KNOWN, KNOWN);
    }
  }

  private static void assertRouteDescribes(ApiClient api, Admin kafka) throws Exception {
    List<String> rows = rows(api, BUSY);
    assertThat(rows).containsExactlyInAnyOrder(KNOWN, UNKNOWN);

    TopicPartition known = new TopicPartition(TOPIC, rows.indexOf(KNOWN));
    var spec = new ListShareGroupOffsetsSpec().topicPartitions(List.of(known));
    assertThat(kafka.listShareGroupOffsets(Map.of(BUSY, spec)).partitionsToOffsetInfo(BUSY).get())
        .hasEntrySatisfying(known, offsets -> assertThat(offsets.lag()).contains(6L));
  }

  private static void assertGroupLagIsUnknown(ApiClient api) {
    JsonNode group = api.get("/v1/groups/" + BUSY);
    assertThat(group.required("members")).hasSize(1);
    assertThat(group.required("lagRecords").asText()).isEqualTo("null");
    assertThat(api.get("/v1/groups").required("items"))
        .map(each -> each.required("id").asText() + " " + each.required("lagRecords"))
        .containsExactlyInAnyOrder(BUSY + " null", IDLE + " null");
  }

  private void assertCommandDescribes(RoutedCluster cluster) throws Exception {
    CommandRun run = CommandRun.of(files, "group", "describe", IDLE, "-b", cluster.bootstrap());

    assertThat(run.exitCode()).as(run.err()).isZero();
    assertThat(run.out())
        .startsWith("group idle: share, Empty, 0 members")
        .containsPattern("jobs +[01] +4 +10 +6 ")
        .containsPattern("jobs +[01] +\\? +10 +\\? ")
        .containsOnlyOnce("share coordinator is unavailable");
  }

  /// A reset reports the offsets that it replaces, and must not change only some partitions.
  private static void assertResetIsRefused(ApiClient api) {
    assertThatThrownBy(() -> reset(api, IDLE, 0)).hasMessageContaining("share coordinator");
  }

  /// Kafka's response could only show the partition as never read, so the client is told to retry.
  private static void assertAdminClientGetsNoOffsets(Admin kafka) throws Exception {
    assertThat(kafka.describeShareGroups(List.of(BUSY)).all().get())
        .hasEntrySatisfying(BUSY, group -> assertThat(group.members()).hasSize(1));
    var options = new ListShareGroupOffsetsOptions().timeoutMs(KAFKA_TIMEOUT_MILLIS);
    var offsets =
        kafka.listShareGroupOffsets(Map.of(BUSY, new ListShareGroupOffsetsSpec()), options);
    assertThatThrownBy(() -> offsets.all().get()).hasCauseInstanceOf(TimeoutException.class);
  }

  private static void assertKafkaResponseNamesTheCause(RoutedCluster cluster) throws IOException {
    var group = new DescribeShareGroupOffsetsRequestGroup().setGroupId(BUSY).setTopics(null);
    short version = 1;
    RequestHeader header = new RequestHeader(ApiKeys.DESCRIBE_SHARE_GROUP_OFFSETS, version, "t", 1);
    ByteBuffer request =
        new DescribeShareGroupOffsetsRequest(
                new DescribeShareGroupOffsetsRequestData().setGroups(List.of(group)), version)
            .serializeWithHeader(header);
    try (Socket socket = new Socket(listener(cluster).host(), listener(cluster).port())) {
      DataOutputStream out = new DataOutputStream(socket.getOutputStream());
      out.writeInt(request.remaining());
      out.write(Utils.toArray(request));
      DataInputStream in = new DataInputStream(socket.getInputStream());
      ByteBuffer bytes = ByteBuffer.wrap(in.readNBytes(in.readInt()));
      var response =
          (DescribeShareGroupOffsetsResponseData)
              AbstractResponse.parseResponse(bytes, header).data();

      assertThat(Errors.forCode(response.groups().getFirst().errorCode()))
          .isEqualTo(Errors.COORDINATOR_NOT_AVAILABLE);
      assertThat(response.groups().getFirst().errorMessage())
          .startsWith("a share coordinator is unavailable");
    }
  }

  /// Leaves everything on node 1, except for one partition of the state topic. The keys of
  /// neighbouring partitions have consecutive hashes, so each group uses both share coordinators.
  private static void createGroups(RoutedCluster cluster, ApiClient api) throws Exception {
    List<NodeId> first = List.of(new NodeId(1));
    TopicSpec topic = TopicSpec.of(TOPIC, 2, 1, Map.of()).withAssignment(List.of(first, first));
    assertDone(cluster.node(1).admin().createTopic(Caller.NODE, topic, false));
    try (var producer =
        new KafkaProducer<>(
            Map.<String, Object>of("bootstrap.servers", cluster.bootstrap(), "linger.ms", 0),
            new StringSerializer(),
            new StringSerializer())) {
      for (int i = 0; i < 20; i++) {
        producer.send(new ProducerRecord<>(TOPIC, i % 2, null, "job")).get();
      }
    }
    // The first reset creates the internal topics.
    eventually(() -> reset(api, BUSY, 4));
    assign(cluster, TopicNames.GROUP_OFFSETS, 1);
    assign(cluster, TopicNames.SHARE_GROUP_STATE, 1, DOWN);
    eventually(() -> reset(api, IDLE, 4));
    for (String group : List.of(BUSY, IDLE)) {
      eventually(() -> assertThat(rows(api, group)).containsExactly(KNOWN, KNOWN));
    }
  }

  /// Moves each partition of a topic to its node.
  private static void assign(RoutedCluster cluster, String name, int... nodes) {
    eventually(() -> assertThat(cluster.node(1).log().metadata().topic(name)).isNotNull());
    TopicRecord topic = Objects.requireNonNull(cluster.node(1).log().metadata().topic(name));
    Map<Integer, List<NodeId>> replicas = new HashMap<>();
    for (int index = 0; index < nodes.length; index++) {
      replicas.put(index, List.of(new NodeId(nodes[index])));
    }
    var admin = cluster.node(1).admin();
    assertDone(admin.assignReplicas(Caller.NODE, topic.id(), replicas, null, false));
    eventually(
        () -> assertThat(admin.reassignments(Caller.NODE).toCompletableFuture().join()).isEmpty());
  }

  private static void reset(ApiClient api, String group, long offset) {
    List<Map<String, String>> topics = List.of(Map.of("topic", TOPIC));
    api.send(
        "POST",
        "/v1/groups/" + group + "/offsets/reset",
        Map.of("share", true, "to", "offset", "offset", offset, "topics", topics));
  }

  private static List<String> rows(ApiClient api, String group) {
    List<String> rows = new ArrayList<>();
    for (JsonNode row : api.get("/v1/groups/" + group + "/offsets").required("items")) {
      rows.add(
          row.get("committedOffset") + " " + row.get("endOffset") + " " + row.get("lagRecords"));
    }
    return rows;
  }

  /// It acknowledges nothing, so the lag stays as it is.
  private static KafkaShareConsumer<String, String> worker(RoutedCluster cluster) {
    return new KafkaShareConsumer<>(
        Map.of(
            "bootstrap.servers",
            listener(cluster).toString(),
            "group.id",
            BUSY,
            "share.acknowledgement.mode",
            "explicit",
            "fetch.max.wait.ms",
            50),
        new StringDeserializer(),
        new StringDeserializer());
  }

  private static HostPort listener(RoutedCluster cluster) {
    return Objects.requireNonNull(cluster.server(1).listeners().kafka());
  }

  private static void assertDone(CompletionStage<AdminResult> change) {
    assertThat(change.toCompletableFuture().join()).isInstanceOf(AdminResult.Done.class);
  }

  private interface Check {
    void run() throws Exception;
  }

  private static Callable<Boolean> check(Check check) {
    return () -> {
      check.run();
      return true;
    };
  }

  /// Routes fail while a coordinator loads.
  private static void eventually(ThrowingRunnable assertion) {
    Awaitility.await()
        .dontCatchUncaughtExceptions()
        .pollInSameThread()
        .ignoreExceptions()
        .atMost(Duration.ofMinutes(1))
        .untilAsserted(assertion);
  }
}
