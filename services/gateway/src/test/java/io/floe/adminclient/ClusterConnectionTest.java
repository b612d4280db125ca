package io.floe.adminclient;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.floe.adminclient.ConsumeOptions.Start;
import io.floe.adminclient.RemoteException.Kind;
import io.floe.api.admin.ClusterHealth;
import io.floe.api.admin.TopicSegments;
import io.floe.api.log.LogRead;
import io.floe.consensus.placement.NodeStatus;
import io.floe.gateway.GatewayFixture;
import io.floe.gateway.GatewayLog;
import io.floe.model.NodeId;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ClusterConnectionTest {
  private GatewayFixture fixture;
  private ClusterConnection remote;

  @BeforeEach
  void start() throws Exception {
    fixture = GatewayFixture.start();
    remote = ClusterConnection.connect(fixture.bootstrap());
  }

  @AfterEach
  void stop() {
    remote.close();
    fixture.close();
  }

  private static void assertKind(Kind kind, ThrowingCallable call) {
    assertThatThrownBy(call)
        .isInstanceOfSatisfying(RemoteException.class, e -> assertThat(e.kind()).isEqualTo(kind));
  }

  private void produce(String topic, int partition, String... values) {
    try (RemoteProducer producer = remote.producer(ProduceOptions.defaults())) {
      List<CompletableFuture<Position>> sent = new ArrayList<>();
      for (int i = 0; i < values.length; i++) {
        sent.add(
            producer.send(
                topic,
                partition,
                ("key " + i).getBytes(UTF_8),
                values[i].getBytes(UTF_8),
                List.of(new RemoteHeader("h", new byte[] {1})),
                1_000 + i));
      }
      producer.flush();
      assertThat(sent).allMatch(CompletableFuture::isDone);
      for (int i = 0; i < values.length; i++) {
        assertThat(sent.get(i).join()).isEqualTo(new Position(partition, i));
      }
    }
  }

  private List<String> consume(ConsumeOptions options) {
    List<String> values = new ArrayList<>();
    try (RemoteRecords records = remote.consume(options)) {
      records.forEachRemaining(
          record -> values.add(new String(Objects.requireNonNull(record.value()), UTF_8)));
    }
    return values;
  }

  @Test
  void createsListsDescribesAndDeletesTopics() {
    CreatedTopic created = remote.topics().create("b", 3, 2, Map.of("retention.ms", "5000"));
    assertThat(created.partitions()).isEqualTo(3);
    assertThat(created.replicas()).as("asked for 2, there is one node").isEqualTo(1);
    remote.topics().create("a", -1, -1, Map.of());
    assertThat(remote.topics().list()).containsExactly("a", "b");
    produce("b", 1, "x", "y");
    TopicDescription described = remote.topics().describe("b");
    assertThat(described.configs()).isEqualTo(Map.of("retention.ms", "5000"));
    assertThat(described.retentionDefaults()).isEqualTo(Map.of("retention.bytes", "-1"));
    assertThat(described.id()).isEqualTo(created.id());
    assertThat(described.replicationFactor()).isEqualTo(2);
    assertThat(described.damagedSegments()).isEmpty();
    assertThat(described.partitions()).hasSize(3);
    TopicDescription.PartitionDescription partition = described.partitions().get(1);
    assertThat(partition.leader()).isEqualTo(7);
    assertThat(partition.epoch()).isEqualTo(fixture.log.memory("b", 1).epoch());
    assertThat(partition.replicas()).containsExactly(7);
    assertThat(partition.earliest()).isZero();
    assertThat(partition.latest()).isEqualTo(2);
    remote.topics().delete("b");
    assertThat(remote.topics().list()).containsExactly("a");
  }

  @Test
  void altersTheNumberOfCopiesWithTheSettings() {
    remote.topics().create("t", 1, 1, Map.of());
    fixture.log.register(new NodeId(3), "127.0.0.1", fixture.port());
    remote.topics().alter("t", 3, Map.of("min.insync.replicas", "2"), List.of());
    TopicDescription altered = remote.topics().describe("t");
    assertThat(altered.replicationFactor()).isEqualTo(3);
    assertThat(altered.configs()).isEqualTo(Map.of("min.insync.replicas", "2"));
    // min.insync.replicas is capped at the replication factor, so it does not prevent this.
    remote.topics().alter("t", 1, Map.of(), List.of());
    assertThat(remote.topics().describe("t").replicationFactor()).isEqualTo(1);
    remote.topics().alter("t", 3, Map.of(), List.of());
    assertKind(Kind.INVALID, () -> remote.topics().alter("t", 99, Map.of(), List.of()));
    remote.topics().alter("t", -1, Map.of(), List.of("min.insync.replicas"));
    assertThat(remote.topics().describe("t").replicationFactor()).isEqualTo(3);
  }

  @Test
  void reportsAnAckQuorumBelowMinInsyncReplicas() {
    Map<String, String> two = Map.of("min.insync.replicas", "2");
    assertKind(Kind.INVALID, () -> remote.topics().create("t", 1, 3, two));
    remote.topics().create("t", 1, -1, two);
    assertThat(remote.topics().describe("t").quorumShortfall())
        .isEqualTo(new TopicDescription.QuorumShortfall(1, 2));
    assertThat(remote.cluster().health().findings().getFirst().kind())
        .isEqualTo("QUORUM_BELOW_MIN_INSYNC");
    remote.topics().alter("t", -1, Map.of(), two.keySet());
    assertThat(remote.topics().describe("t").quorumShortfall()).isNull();
    assertThat(remote.cluster().health().isHealthy()).isTrue();
  }

  @Test
  void compressesWithoutAUsableTemporaryDirectory(@TempDir Path directory) throws Exception {
    remote.topics().create("t", 1, 1, Map.of());
    // Not even root can create anything below a file.
    Path output = Files.createFile(directory.resolve("output"));
    Process process =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Djava.io.tmpdir=" + output.resolve("tmp"),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                SnappyProducer.class.getName(),
                fixture.bootstrap())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    try {
      assertThat(process.waitFor()).as(Files.readString(output)).isZero();
    } finally {
      process.destroyForcibly();
    }
    assertThat(remote.topics().describe("t").partitions().getFirst().latest()).isEqualTo(1);
  }

  /// A native library is loaded once in a JVM, so this runs in a process of its own.
  static final class SnappyProducer {
    private SnappyProducer() {}

    public static void main(String[] args) {
      ProduceOptions options =
          ProduceOptions.defaults().withCompression(ProduceOptions.Compression.SNAPPY);
      try (ClusterConnection log = ClusterConnection.connect(args[0]);
          RemoteProducer producer = log.producer(options)) {
        var _ = producer.send("t", 0, null, new byte[100], List.of(), 1_000).join();
      }
    }
  }

  @Test
  void addsPartitionsAndTakesNoneAway() {
    remote.topics().create("t", 2, 1, Map.of());
    remote.topics().addPartitions("t", 3);
    assertThat(remote.topics().describe("t").partitions()).hasSize(3);
    assertKind(Kind.INVALID, () -> remote.topics().addPartitions("t", 3));
    assertKind(Kind.INVALID, () -> remote.topics().addPartitions("t", 0));
    assertKind(Kind.UNKNOWN_TOPIC, () -> remote.topics().addPartitions("none", 3));
  }

  @Test
  void aPartitionWithoutAWriterDoesNotHideTheOthers() {
    remote.topics().create("t", 2, 1, Map.of());
    produce("t", 0, "a", "b");
    fixture.log.register(new NodeId(3), "elsewhere", 9);
    fixture.log.handOver("t", 1, new NodeId(3), Duration.ZERO);
    fixture.log.down(new NodeId(3));

    List<TopicDescription.PartitionDescription> partitions =
        remote.topics().describe("t").partitions();
    assertThat(partitions.get(0).latest()).isEqualTo(2);
    assertThat(partitions.get(1).leader()).isEqualTo(-1);
    assertThat(partitions.get(1).earliest()).isEqualTo(-1);
    assertThat(partitions.get(1).latest()).isEqualTo(-1);
    remote.topics().requirePartition("t", 1);
    remote.topics().requirePartition("t", -1);
    assertKind(Kind.UNKNOWN_PARTITION, () -> remote.topics().requirePartition("t", 2));
    assertKind(Kind.UNKNOWN_PARTITION, () -> remote.topics().requirePartition("t", -2));
    assertThat(consume(ConsumeOptions.earliest("t").withCount(2))).containsExactly("a", "b");
  }

  @Test
  void tellsMistakesByTheirKind() {
    remote.topics().create("a", 1, 1, Map.of());
    assertKind(Kind.TOPIC_EXISTS, () -> remote.topics().create("a", 1, 1, Map.of()));
    assertKind(Kind.INVALID, () -> remote.topics().create("no spaces", 1, 1, Map.of()));
    assertKind(Kind.INVALID, () -> remote.topics().create("b", 0, 1, Map.of()));
    assertKind(Kind.INVALID, () -> remote.topics().create("b", 1, 1, Map.of("no.such", "1")));
    assertKind(Kind.UNKNOWN_TOPIC, () -> remote.topics().delete("none"));
    assertKind(Kind.UNKNOWN_TOPIC, () -> remote.topics().describe("none"));
    assertThatThrownBy(() -> remote.topics().require("none"))
        .hasMessageContaining("there is no such topic");
    assertKind(Kind.UNKNOWN_TOPIC, () -> remote.consume(ConsumeOptions.earliest("none")));
    assertKind(
        Kind.UNKNOWN_PARTITION,
        () -> remote.consume(ConsumeOptions.earliest("a").withPartitions(Set.of(5))));
    assertKind(
        Kind.OUT_OF_RANGE,
        () -> remote.consume(ConsumeOptions.earliest("a").withFrom(new Start.Offset(9))));
    assertKind(Kind.INVALID, () -> ClusterConnection.connect("nonsense"));
    assertKind(Kind.UNREACHABLE, () -> ClusterConnection.connect("127.0.0.1:1"));
    assertThatThrownBy(() -> ClusterConnection.connect("nowhere.invalid:9092"))
        .hasMessage("no node answers at nowhere.invalid:9092: unknown host nowhere.invalid");
  }

  @Test
  void consumesFromEveryStartUntilTheEnd() {
    remote.topics().create("t", 1, 1, Map.of());
    produce("t", 0, "a", "b", "c", "d");
    ConsumeOptions all = ConsumeOptions.earliest("t").withUntilEnd(true);
    assertThat(consume(all)).containsExactly("a", "b", "c", "d");
    assertThat(consume(all.withCount(2))).containsExactly("a", "b");
    assertThat(consume(all.withFrom(new Start.Offset(2)))).containsExactly("c", "d");
    assertThat(consume(all.withFrom(new Start.Timestamp(1_003)))).containsExactly("d");
    assertThat(consume(all.withFrom(new Start.Timestamp(9_999)))).isEmpty();
    assertThat(consume(all.withFrom(new Start.Latest()))).isEmpty();
  }

  @Test
  void givesUpWhenNothingComesBeforeTheEnd() {
    remote.topics().create("t", 1, 1, Map.of());
    produce("t", 0, "a");
    fixture.log.memory("t", 0).readAs(new LogRead.AtEnd(0));
    try (RemoteRecords records =
        RemoteRecords.open(
            Map.of("bootstrap.servers", fixture.bootstrap()),
            ConsumeOptions.earliest("t").withUntilEnd(true),
            Duration.ofMillis(100))) {
      assertKind(Kind.TIMEOUT, records::hasNext);
    }
  }

  @Test
  void aMemberWithoutAPartitionEndsWhenTheOthersHaveReadAll() {
    remote.topics().create("t", 1, 1, Map.of());
    ConsumeOptions inGroup =
        new ConsumeOptions("t", "g", Set.of(), new Start.Earliest(), -1, false);
    assertThat(consume(inGroup.withUntilEnd(true))).isEmpty();
    produce("t", 0, "a", "b");
    try (RemoteRecords reader = remote.consume(inGroup);
        RemoteRecords idle = remote.consume(inGroup.withUntilEnd(true))) {
      reader.next();
      reader.next();
      reader.processed();
      CompletableFuture<Boolean> more =
          CompletableFuture.supplyAsync(reader::hasNext, task -> new Thread(task).start());
      assertThat(idle.hasNext()).isFalse();
      assertThat(more).isNotDone();
    }
  }

  @Test
  void keepsKeyHeadersAndTimestamp() {
    remote.topics().create("t", 1, 1, Map.of());
    produce("t", 0, "a");
    try (RemoteRecords records = remote.consume(ConsumeOptions.earliest("t").withCount(1))) {
      RemoteRecord record = records.next();
      assertThat(record.key()).isEqualTo("key 0".getBytes(UTF_8));
      assertThat(record.timestamp()).isEqualTo(1_000);
      assertThat(record.headers()).hasSize(1);
      assertThat(record.headers().get(0).name()).isEqualTo("h");
      assertThat(records.hasNext()).isFalse();
    }
  }

  @Test
  void endsTheIterationWhenClosedMeanwhile() throws Exception {
    remote.topics().create("t", 1, 1, Map.of());
    RemoteRecords records = remote.consume(ConsumeOptions.earliest("t"));
    CompletableFuture<Boolean> next =
        CompletableFuture.supplyAsync(records::hasNext, task -> new Thread(task).start());
    Thread.sleep(200);
    records.close();
    assertThat(next.get(60, TimeUnit.SECONDS)).isFalse();
  }

  @Test
  void failsTheFutureOfARecordThatIsTooLarge() {
    remote.topics().create("t", 1, 1, Map.of("max.message.bytes", "2000"));
    try (RemoteProducer producer = remote.producer(ProduceOptions.defaults())) {
      CompletableFuture<Position> sent =
          producer.send("t", 0, null, new byte[5_000], List.of(), -1);
      producer.flush();
      assertThatThrownBy(sent::join)
          .hasCauseInstanceOf(RemoteException.class)
          .cause()
          .satisfies(e -> assertThat(((RemoteException) e).kind()).isEqualTo(Kind.TOO_LARGE));
    }
  }

  @Test
  void theTopicDecidesHowLargeARecordMayBe() {
    remote.topics().create("t", 1, 1, Map.of("max.message.bytes", Integer.toString(16 << 20)));
    remote.topics().create("small", 1, 1, Map.of());
    byte[] value = new byte[(16 << 20) - 1_000];
    try (RemoteProducer producer = remote.producer(ProduceOptions.defaults())) {
      assertThat(producer.send("t", 0, null, value, List.of(), -1).join().offset()).isZero();
      assertThatThrownBy(() -> producer.send("small", 0, null, value, List.of(), -1).join())
          .hasCauseInstanceOf(RemoteException.class)
          .hasMessageContaining("the limit is 1048588 bytes");
    }
  }

  @Test
  void drainsNodesAndEndsIt() {
    fixture.log.register(new NodeId(3), "elsewhere", 9);
    remote.cluster().setDraining(3, true);
    assertThat(isDraining(3)).isTrue();
    remote.cluster().setDraining(3, true);
    assertThat(remote.cluster().health().findings())
        .extracting(ClusterHealth.Finding::kind)
        .contains("DRAINED");
    // The last one that takes copies: refused at once, with the reason.
    assertThatThrownBy(() -> remote.cluster().setDraining(GatewayLog.NODE.value(), true))
        .hasMessageContaining("the last that does not drain");
    remote.cluster().setDraining(3, false);
    assertThat(isDraining(3)).isFalse();
    assertThatThrownBy(() -> remote.cluster().setDraining(8, true))
        .hasMessageContaining("there is no node 8");
  }

  private boolean isDraining(int id) {
    return Objects.requireNonNull(fixture.log.metadata().node(new NodeId(id))).isDraining();
  }

  @Test
  void saysWhatIsWrong() {
    assertThat(remote.cluster().health().isHealthy()).isTrue();
    assertThat(remote.cluster().health().safeToStop()).as("the only voter").isEmpty();
    remote.topics().create("t", 3, 3, Map.of());
    ClusterHealth.Finding lowered = remote.cluster().health().findings().getFirst();
    assertThat(lowered.kind()).isEqualTo("FACTOR_LOWERED");
    assertThat(lowered.severity()).isEqualTo(ClusterHealth.Severity.INFO);
    assertThat(lowered.partitionCount()).isEqualTo(3);
    assertThat(lowered.partitions()).map(Object::toString).containsExactly("t-0", "t-1", "t-2");
    fixture.log.sealDamaged("t", 1, 9);
    assertThat(remote.cluster().health().isHealthy()).isFalse();
    assertThat(remote.cluster().health().findings().getFirst().kind()).isEqualTo("DATA_DAMAGED");
    assertThat(remote.segments().planRebalance()).isEmpty();
  }

  @Test
  void saysWhoseDiskIsFull() {
    fixture.log.admin.said(
        new NodeStatus("write of /a\tb/1.log failed: no space left", new TreeMap<>()));
    ClusterHealth health = remote.cluster().health();
    assertThat(health.isHealthy()).isFalse();
    assertThat(health.findings().getFirst().kind()).isEqualTo("DISK_FULL");
    assertThat(health.findings().getFirst().nodes()).containsExactly(GatewayLog.NODE);
    assertThat(health.findings().getFirst().what()).contains("/a b/1.log failed: no space left");
  }

  /// Kafka's protocol has no strings above 32,767 bytes.
  @Test
  void listsMoreSegmentsThanAStringHolds() {
    remote.topics().create("wide", 2_000, 1, Map.of());
    assertThat(remote.segments().list("wide").segments())
        .extracting(TopicSegments.Segment::partition)
        .containsExactlyElementsOf(IntStream.range(0, 2_000).boxed().toList());
  }

  @Test
  void listsSegments() {
    remote.topics().create("t", 2, 1, Map.of());
    fixture.log.sealDamaged("t", 1, 9);
    TopicSegments segments = remote.segments().list("t");
    assertThat(segments.segments()).hasSize(3);
    TopicSegments.Segment sealed = segments.segments().get(1);
    assertThat(sealed.partition()).isEqualTo(1);
    assertThat(sealed.baseOffset()).isZero();
    assertThat(sealed.endOffset()).isEqualTo(9);
    assertThat(sealed.state()).isEqualTo(new TopicSegments.State.Sealed(true));
    assertThat(sealed.replicas())
        .containsExactly(
            new TopicSegments.Replica(GatewayLog.NODE, TopicSegments.Replica.Status.LIVE));
    assertThat(segments.segments().get(2).endOffset()).isEqualTo(-1);
    assertThat(segments.segments().get(2).state()).isEqualTo(new TopicSegments.State.Open());
    assertThat(segments.gaps()).isEmpty();
    assertKind(Kind.UNKNOWN_TOPIC, () -> remote.segments().list("nowhere"));
  }
}
