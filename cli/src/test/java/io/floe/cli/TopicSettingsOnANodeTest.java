package io.floe.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.actors.node.HostPort;
import io.floe.adminclient.ClusterConnection;
import io.floe.adminclient.ConsumeOptions;
import io.floe.adminclient.RemoteRecords;
import io.floe.api.Caller;
import io.floe.api.log.AppendResult;
import io.floe.api.log.Log;
import io.floe.api.log.PartitionLog;
import io.floe.client.ClientLog;
import io.floe.client.ClientSettings;
import io.floe.client.Consumer;
import io.floe.client.ConsumerBatch;
import io.floe.client.ConsumerRecord;
import io.floe.client.ConsumerSettings;
import io.floe.client.Deserializer;
import io.floe.client.Producer;
import io.floe.client.ProducerMessage;
import io.floe.client.ProducerRecord;
import io.floe.client.ProducerSettings;
import io.floe.client.Serializer;
import io.floe.client.StartAt;
import io.floe.client.Subscriptions;
import io.floe.client.TopicPartition;
import io.floe.model.PartitionId;
import io.floe.model.batch.BatchBuilder;
import io.floe.model.batch.BatchHeader;
import io.floe.model.batch.BatchInfo;
import io.floe.model.batch.Compression;
import io.floe.server.Server;
import io.floe.testcluster.InProcessCluster;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/// `LogAppendTime` and `compression.type` through every listener of a real node.
@SuppressWarnings("NullAway.Init")
final class TopicSettingsOnANodeTest {
  private static final long LONG_AGO = 5;

  private static InProcessCluster nodes;
  private static Server server;
  private static ActorSystem<?> system;
  private static ClusterConnection cluster;
  private static ClientLog member;

  @BeforeAll
  static void startNode() {
    nodes = InProcessCluster.startAlone("floe.walrus.listen = \"127.0.0.1:0\"");
    server = nodes.server(1);
    system = server.node().system();
    member = ClientSettings.member(system);
    cluster = ClusterConnection.connect(String.valueOf(server.listeners().kafka()));
  }

  @AfterAll
  static void stopNode() {
    member.close();
    cluster.close();
    nodes.close();
  }

  @Test
  void everyWritePathAppliesThemAndEveryReaderSeesIt() throws Exception {
    cluster
        .topics()
        .create(
            "all",
            1,
            1,
            Map.of("message.timestamp.type", "LogAppendTime", "compression.type", "zstd"));
    long before = System.currentTimeMillis();
    long byKafka = writeWithKafka();
    long inNode = writeWithStreams(member, "in node");
    long remote;
    try (ClientLog log =
        ClientSettings.connect(String.valueOf(server.listeners().nativeClients()))) {
      remote = writeWithStreams(log, "native");
    }
    assertThat(askWalrus("PUT all walrus")).isEqualTo("OK");
    long after = System.currentTimeMillis();

    var settings =
        ConsumerSettings.create(system, member, Deserializer.string(), Deserializer.string());
    var since =
        Subscriptions.assignment(new TopicPartition("all", 0), new StartAt.Timestamp(before));
    List<ConsumerRecord<String, String>> records = first(4, Consumer.plainSource(settings, since));
    assertThat(records)
        .extracting(ConsumerRecord::value)
        .containsExactly("kafka", "in node", "native", "walrus");
    assertThat(records)
        .extracting(ConsumerRecord::timestamp)
        .startsWith(byKafka, inNode, remote)
        .isSorted()
        .allMatch(time -> time >= before && time <= after);
    for (ConsumerBatch batch : first(4, Consumer.batchSource(settings, since))) {
      assertThat(BatchHeader.hasCompression(batch.bytes(), 0, Compression.ZSTD)).isTrue();
      assertThat(BatchHeader.isLogAppendTime(batch.bytes(), 0)).isTrue();
    }
    assertThat(askWalrus("GET all")).isEqualTo("OK kafka");
    var options =
        new ConsumeOptions(
            "all", null, Set.of(), new ConsumeOptions.Start.Timestamp(before), 1, false);
    try (RemoteRecords consumed = cluster.consume(options)) {
      assertThat(consumed.next().timestamp()).isEqualTo(byKafka);
    }
  }

  @Test
  void aCappedMinInsyncReplicasIsNoWarning() {
    cluster.topics().create("capped", 1, 1, Map.of("min.insync.replicas", "2"));
    assertThat(cluster.topics().describe("capped").quorumShortfall()).isNull();
    assertThat(cluster.cluster().health().findings())
        .noneMatch(finding -> finding.kind().equals("QUORUM_BELOW_MIN_INSYNC"));
  }

  @Test
  void theWriterSetsTheTimeAndADuplicateGetsThatOfItsOriginal() throws Exception {
    cluster.topics().create("twice", 1, 1, Map.of("floe.segment.records", "1"));
    Log log = server.node().log().log();
    PartitionId id = new PartitionId(Objects.requireNonNull(log.metadata().topic("twice")).id(), 0);
    PartitionLog partition = Objects.requireNonNull(log.partition(Caller.NODE, id));
    long before = System.currentTimeMillis();

    AppendResult.Acked first = append(partition, Compression.NONE, 0);
    assertThat(first.logAppendTime()).isBetween(before, System.currentTimeMillis());
    int sequence = 1;
    while (append(partition, Compression.NONE, sequence++).logAppendTime()
        == first.logAppendTime()) {
      Thread.sleep(1);
    }

    // With another codec, as after a change of compression.type, and from a sealed segment.
    assertThat(append(partition, Compression.GZIP, 0))
        .isEqualTo(new AppendResult.Acked(0, 0, true, first.logAppendTime()));
    assertThat(partition.firstAtOrAfter(0).get().orElseThrow().timestamp())
        .isEqualTo(first.logAppendTime());
  }

  /// Appends a batch that has waited long since it was admitted.
  private static AppendResult.Acked append(
      PartitionLog partition, Compression compression, int sequence) throws Exception {
    ByteBuffer batch =
        new BatchBuilder(compression, 1 << 10)
            .producer(9, (short) 0, sequence)
            .logAppendTime(LONG_AGO)
            .append(LONG_AGO, null, ByteBuffer.allocate(1))
            .build();
    CompletableFuture<AppendResult> result = new CompletableFuture<>();
    partition.append(batch, BatchInfo.of(batch, 0), result::complete);
    return (AppendResult.Acked) result.get(60, SECONDS);
  }

  private static long writeWithKafka() throws Exception {
    Map<String, Object> settings =
        Map.of(
            "bootstrap.servers",
            String.valueOf(server.listeners().kafka()),
            "compression.type",
            "gzip");
    try (var producer =
        new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
      var record =
          new org.apache.kafka.clients.producer.ProducerRecord<>(
              "all", 0, LONG_AGO, "key", "kafka");
      return producer.send(record).get().timestamp();
    }
  }

  private static long writeWithStreams(ClientLog log, String value) throws Exception {
    var settings = ProducerSettings.create(system, log, Serializer.string(), Serializer.string());
    ProducerMessage.Envelope<String, String, Integer> message =
        ProducerMessage.single(
            ProducerRecord.<String, String>of("all", value).withTimestamp(LONG_AGO), 0);
    var results =
        first(1, Source.single(message).via(Producer.<String, String, Integer>flexiFlow(settings)));
    return ((ProducerMessage.Result<String, String, Integer>) results.getFirst())
        .metadata()
        .timestamp();
  }

  private static String askWalrus(String command) throws Exception {
    HostPort address = Objects.requireNonNull(server.listeners().walrus());
    try (Socket socket = new Socket(address.host(), address.port())) {
      DataOutputStream out = new DataOutputStream(socket.getOutputStream());
      out.writeInt(Integer.reverseBytes(command.length()));
      out.write(command.getBytes(UTF_8));
      DataInputStream in = new DataInputStream(socket.getInputStream());
      return new String(in.readNBytes(Integer.reverseBytes(in.readInt())), UTF_8);
    }
  }

  private static <T> List<T> first(int count, Source<T, ?> source) throws Exception {
    return source.take(count).runWith(Sink.<T>seq(), system).toCompletableFuture().get(60, SECONDS);
  }
}
