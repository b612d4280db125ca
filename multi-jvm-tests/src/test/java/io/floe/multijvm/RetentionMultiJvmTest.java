package io.floe.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.multijvm.Commands.Result;
import io.floe.multijvm.cluster.ClusterOptions;
import io.floe.multijvm.cluster.NodeView;
import io.floe.multijvm.cluster.TestCluster;
import io.floe.testsupport.Waits;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// What goes is free space within a minute: on every node, by Kafka's own tools.
@Timeout(400)
@Tag("full")
final class RetentionMultiJvmTest {
  private static final TopicPartition T = new TopicPartition("t", 0);
  private static final long MEBIBYTE = 1 << 20;
  private static final int LARGE_BYTES = 100_000;
  private static final Duration MINUTE = Duration.ofSeconds(60);

  @RegisterExtension final ClusterFixture fixture = new ClusterFixture();
  @TempDir Path files;

  private static long segmentBytes(Path dataDir) {
    // Not the metadata's log, which lies beside the store.
    try (Stream<Path> walk = Files.walk(dataDir.resolve("store"))) {
      return walk.filter(file -> file.toString().endsWith(".log"))
          .filter(file -> !file.toString().contains("journal"))
          .mapToLong(file -> file.toFile().length())
          .sum();
    } catch (IOException | UncheckedIOException walkedWhileTheyWent) {
      return Long.MAX_VALUE;
    }
  }

  private static void awaitLessThan(TestCluster cluster, int node, long bytes)
      throws InterruptedException {
    Waits.awaitSlowly(MINUTE)
        .alias("bytes on node " + node)
        .until(() -> segmentBytes(cluster.dataDir(node)), held -> held < bytes);
  }

  private static void produce(String bootstrap, int records) throws Exception {
    produce(bootstrap, records, 10_000);
  }

  private static void produce(String bootstrap, int records, int bytes) throws Exception {
    Map<String, Object> settings =
        Map.of(
            "bootstrap.servers", bootstrap,
            "key.serializer", ByteArraySerializer.class,
            "value.serializer", ByteArraySerializer.class);
    try (KafkaProducer<byte[], byte[]> producer = new KafkaProducer<>(settings)) {
      byte[] value = new byte[bytes];
      List<Future<?>> sent = new ArrayList<>();
      for (int i = 0; i < records; i++) {
        sent.add(producer.send(new ProducerRecord<>("t", 0, null, value)));
      }
      for (Future<?> each : sent) {
        each.get(60, TimeUnit.SECONDS);
      }
    }
  }

  private static long earliest(Admin admin) {
    return offset(admin, OffsetSpec.earliest());
  }

  /// Asks until the partition has a leader that answers.
  private static long offset(Admin admin, OffsetSpec spec) {
    return Waits.awaitSlowly(MINUTE.multipliedBy(2))
        .ignoreExceptionsInstanceOf(ExecutionException.class)
        .until(
            () -> admin.listOffsets(Map.of(T, spec)).partitionResult(T).get(60, TimeUnit.SECONDS),
            Objects::nonNull)
        .offset();
  }

  @Test
  void deletedRecordsAreFreeSpaceOnEveryNodeAlsoOnOneThatWasDown() throws Exception {
    TestCluster cluster = fixture.onLoopback(ClusterOptions.of(3));
    cluster.form(3);
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.kafka(1)))) {
      admin
          .createTopics(
              List.of(
                  new NewTopic("t", 1, (short) 3)
                      .configs(Map.of("segment.bytes", Long.toString(4 * MEBIBYTE)))))
          .all()
          .get(60, TimeUnit.SECONDS);
      produce(cluster.kafka(1), 3_000);
      for (int node = 1; node <= 3; node++) {
        assertThat(segmentBytes(cluster.dataDir(node))).isGreaterThan(20 * MEBIBYTE);
      }
      cluster.kill(3);
      Path wanted = files.resolve("offsets.json");
      Files.writeString(
          wanted,
          "{\"partitions\": [{\"topic\": \"t\", \"partition\": 0, \"offset\": 2900}],"
              + " \"version\": 1}");
      String bootstrap = cluster.kafka(1);
      awaitLeader(admin);
      Result deleted =
          Commands.kafkaTool(
                  "",
                  "org.apache.kafka.tools.DeleteRecordsCommand",
                  "--bootstrap-server",
                  bootstrap,
                  "--offset-json-file",
                  wanted.toString())
              .ok();
      assertThat(deleted.out()).contains("low_watermark: 2900");
      assertThat(earliest(admin)).isEqualTo(2_900);
      awaitLessThan(cluster, 1, 10 * MEBIBYTE);
      awaitLessThan(cluster, 2, 10 * MEBIBYTE);
      assertThat(segmentBytes(cluster.dataDir(3))).as("is down").isGreaterThan(20 * MEBIBYTE);
      cluster.launch(3).awaitReady(TestCluster.READY_LIMIT);
      awaitLessThan(cluster, 3, 10 * MEBIBYTE);

      // And by time, of a topic that nobody writes to any more.
      Commands.kafkaTool(
              "",
              "org.apache.kafka.tools.ConfigCommand",
              "--bootstrap-server",
              bootstrap,
              "--alter",
              "--entity-type",
              "topics",
              "--entity-name",
              "t",
              "--add-config",
              "retention.ms=1000")
          .ok();
      for (int node = 1; node <= 3; node++) {
        awaitLessThan(cluster, node, MEBIBYTE);
      }
      // The last segment is smaller than that, and goes last.
      Waits.awaitSlowly(MINUTE).until(() -> earliest(admin), offset -> offset >= 3_000);
      produce(bootstrap, 1);
    }
  }

  /// A reader holds the file that it reads, on whatever node it is, though the segment is gone and
  /// its neighbours' files are written again.
  @Test
  void aSlowReaderGetsWholeWhatWasTrimmedWhileItReadOnEveryNode() throws Exception {
    // Else the newest bytes come from memory and hold no file.
    TestCluster cluster =
        fixture.onLoopback(ClusterOptions.of(3).with("floe.store.tail-cache-bytes", "1 MiB"));
    cluster.form(3);
    Map<String, String> small = Map.of("segment.bytes", Long.toString(12 * MEBIBYTE));
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.kafka(1)))) {
      admin
          .createTopics(List.of(new NewTopic("t", 1, (short) 3).configs(small)))
          .all()
          .get(60, TimeUnit.SECONDS);
      produce(cluster.kafka(1), 400, LARGE_BYTES); // Three sealed segments, and one more.
      List<SlowFetch> readers = new ArrayList<>();
      try {
        for (int node = 1; node <= 3; node++) {
          readers.add(new SlowFetch(cluster, node, (int) (12 * MEBIBYTE)));
        }
        admin
            .deleteRecords(Map.of(T, RecordsToDelete.beforeOffset(390)))
            .all()
            .get(60, TimeUnit.SECONDS);
        assertThat(earliest(admin)).isEqualTo(390);
        for (int node = 1; node <= 3; node++) {
          awaitOneDeletedFile(cluster.dataDir(node));
        }
        // Into the files of the segments that nobody read.
        produce(cluster.kafka(1), 200, LARGE_BYTES);
        for (SlowFetch reader : readers) {
          long records = reader.readTheRest();
          System.out.printf(
              "RESULT node %d: %d records read whole after they were trimmed%n",
              reader.node, records);
          assertThat(records).isGreaterThan(80);
        }
      } finally {
        for (SlowFetch reader : readers) {
          reader.close();
        }
      }
      for (int node = 1; node <= 3; node++) {
        awaitDeletedFiles(cluster.dataDir(node), 0);
      }
    }
  }

  /// Of the trimmed segments the one that is read keeps its data file, and says that it is to go.
  private static void awaitOneDeletedFile(Path dataDir) throws Exception {
    awaitDeletedFiles(dataDir, 1);
    // It stays: files that nobody reads are gone within a second.
    Thread.sleep(3_000);
    assertThat(deletedFiles(dataDir)).hasSize(1);
  }

  private static void awaitDeletedFiles(Path dataDir, int count) throws Exception {
    Waits.awaitSlowly(MINUTE).untilAsserted(() -> assertThat(deletedFiles(dataDir)).hasSize(count));
  }

  private static List<Path> deletedFiles(Path dataDir) throws IOException {
    try (Stream<Path> walk = Files.walk(dataDir.resolve("store").resolve("segments"))) {
      return walk.filter(file -> file.toString().endsWith(".deleted")).toList();
    } catch (UncheckedIOException walkedWhileTheyWent) {
      return List.of();
    }
  }

  /// A fetch from the beginning of [#T] whose answer is begun, and read on only when it is asked
  /// for.
  private static final class SlowFetch implements AutoCloseable {
    private static final short VERSION = 12;
    private final int node;
    private final Socket socket = new Socket();
    private final RequestHeader header;
    private final DataInputStream in;
    private final int sizeBytes;

    SlowFetch(TestCluster cluster, int node, int bytes) throws Exception {
      this.node = node;
      // Little fits on its way: the rest stays in the node's file.
      socket.setReceiveBufferSize(64 << 10);
      String address = cluster.kafka(node);
      int colon = address.lastIndexOf(':');
      socket.connect(
          new InetSocketAddress(
              address.substring(0, colon), Integer.parseInt(address.substring(colon + 1))));
      socket.setSoTimeout((int) MINUTE.toMillis());
      // Who names the current epoch may read from any copy.
      FetchRequest.PartitionData wanted =
          new FetchRequest.PartitionData(
              Uuid.ZERO_UUID, 0, 0, bytes, Optional.of(epoch(cluster, node)));
      FetchRequest request =
          FetchRequest.Builder.forConsumer(VERSION, 500, 1, Map.of(T, wanted))
              .setMaxBytes(bytes)
              .build(VERSION);
      header = new RequestHeader(ApiKeys.FETCH, VERSION, "slow", 1);
      ByteBuffer message = request.serializeWithHeader(header);
      byte[] frame = new byte[Integer.BYTES + message.remaining()];
      ByteBuffer.wrap(frame).putInt(message.remaining()).put(message);
      socket.getOutputStream().write(frame);
      in = new DataInputStream(socket.getInputStream());
      sizeBytes = in.readInt();
      assertThat(sizeBytes).as("answer of node %d", node).isGreaterThan(8 << 20);
    }

    private static int epoch(TestCluster cluster, int node) throws IOException {
      try (NodeView view = new NodeView(cluster.kafka(node), Duration.ofSeconds(10))) {
        return view.newestSegments(List.of(T.topic())).getFirst().epoch();
      }
    }

    /// Returns how many records there are, one after the other, each with the CRC that its producer
    /// gave it.
    long readTheRest() throws IOException {
      byte[] body = new byte[sizeBytes];
      in.readFully(body);
      FetchResponse response =
          (FetchResponse) AbstractResponse.parseResponse(ByteBuffer.wrap(body), header);
      var partition = response.data().responses().getFirst().partitions().getFirst();
      assertThat(Errors.forCode(partition.errorCode())).isEqualTo(Errors.NONE);
      long next = 0;
      for (RecordBatch batch : FetchResponse.recordsOrFail(partition).batches()) {
        // The last one may be cut off where the answer had to end.
        batch.ensureValid();
        assertThat(batch.baseOffset()).isEqualTo(next);
        next = batch.nextOffset();
      }
      return next;
    }

    @Override
    public void close() throws IOException {
      socket.close();
    }
  }

  private static void awaitLeader(Admin admin) {
    var _ = offset(admin, OffsetSpec.latest());
  }

  @Test
  void aDeletedTopicIsFreeSpaceWithinAMinute() throws Exception {
    TestCluster cluster = fixture.onLoopback(ClusterOptions.of(3));
    cluster.form(3);
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.kafka(1)))) {
      admin.createTopics(List.of(new NewTopic("t", 1, (short) 3))).all().get(60, TimeUnit.SECONDS);
      produce(cluster.kafka(1), 5_000);
      for (int node = 1; node <= 3; node++) {
        assertThat(segmentBytes(cluster.dataDir(node))).isGreaterThan(40 * MEBIBYTE);
      }
      admin.deleteTopics(List.of("t")).all().get(60, TimeUnit.SECONDS);
      for (int node = 1; node <= 3; node++) {
        awaitLessThan(cluster, node, MEBIBYTE);
      }
    }
  }
}
