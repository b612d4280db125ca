package io.floe.tables.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.floe.actors.log.LogService;
import io.floe.api.Caller;
import io.floe.api.admin.AdminResult;
import io.floe.api.admin.ConfigUpdate;
import io.floe.api.admin.TopicChange;
import io.floe.api.admin.TopicSpec;
import io.floe.api.log.LogRead;
import io.floe.api.log.PartitionLog;
import io.floe.api.table.TableStatus;
import io.floe.api.table.TableStatus.State;
import io.floe.api.table.TableVerification;
import io.floe.api.table.Tables;
import io.floe.model.LogSlice;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.TopicId;
import io.floe.model.batch.BatchBuilder;
import io.floe.model.batch.Compression;
import io.floe.model.table.TableMode;
import io.floe.storage.objects.DirectoryObjectStore;
import io.floe.tables.host.TableHost;
import io.floe.tables.host.Warehouse;
import io.floe.tables.work.TableContext;
import io.floe.testcluster.InProcessCluster;
import io.floe.testsupport.Waits;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;
import java.nio.file.Path;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tables on three whole nodes, with Kafka's producer.
final class TablesOnNodesTest {
  @TempDir static Path lake;
  private static InProcessCluster cluster;

  @BeforeAll
  static void start() {
    cluster = InProcessCluster.start(3, "floe.tables.url = \"file:" + lake + "\"");
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  private static <T> T done(CompletionStage<T> stage) {
    return stage.toCompletableFuture().join();
  }

  private static LogService node() {
    return cluster.server(cluster.running().getFirst()).api();
  }

  private static Tables tables() {
    return node().tables();
  }

  private static TopicId create(String name, int partitions, int replicas, String mode) {
    TopicSpec spec =
        TopicSpec.of(
            name,
            partitions,
            replicas,
            Map.of(
                "floe.table",
                mode,
                "floe.table.interval.ms",
                "3600000",
                "max.message.bytes",
                "16777216"));
    assertThat(done(node().admin().createTopic(Caller.NODE, spec, false)))
        .isInstanceOf(AdminResult.Done.class);
    return spec.id();
  }

  private static void set(TopicId topic, String name, String value) {
    var change =
        new TopicChange(
            topic, TopicChange.ANY_VERSION, List.of(new ConfigUpdate(name, value)), null);
    assertThat(done(node().admin().alterTopic(Caller.NODE, change, false)))
        .isInstanceOf(AdminResult.Done.class);
  }

  private static KafkaProducer<String, String> producer(Map<String, Object> more) {
    Map<String, Object> settings = new HashMap<>(more);
    settings.put("bootstrap.servers", cluster.bootstrap());
    settings.put("max.request.size", 17 << 20);
    return new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
  }

  private static void produce(String topic, int keys) {
    try (var producer = producer(Map.of("compression.type", "lz4"))) {
      send(producer, topic, keys);
    }
  }

  private static void send(KafkaProducer<String, String> producer, String topic, int keys) {
    for (int i = 0; i < keys; i++) {
      var _ = producer.send(new ProducerRecord<>(topic, "k" + i, "{\"n\":" + i + "}"));
    }
    producer.flush();
  }

  private static TableStatus await(String name, Predicate<TableStatus> condition) {
    return Waits.await().until(() -> done(tables().status(Caller.NODE, name)), condition);
  }

  private static TableStatus flush(String name) {
    return Waits.await()
        .until(
            () -> done(tables().flush(Caller.NODE, name)),
            status ->
                status.state() == State.RUNNING
                    && status.partitions().stream()
                        .allMatch(each -> each.offset() == each.endOffset()));
  }

  private static void assertVerified(String name, long records) {
    long run = done(tables().startVerification(Caller.NODE, name)).run();
    assertThat(
            Waits.await()
                .until(
                    () -> done(tables().verification(Caller.NODE, name, run)),
                    each -> each.state() != TableVerification.State.RUNNING))
        .isEqualTo(
            new TableVerification(
                name, run, TableVerification.State.EQUAL, records, List.of(), List.of()));
  }

  @Test
  void aTableHasOnlyTheCommittedRecordsOfAllNodes() {
    create("orders", 3, 1, "append");
    try (var producer =
        producer(Map.of("transactional.id", "orders", "transaction.timeout.ms", 600_000))) {
      producer.initTransactions();
      producer.beginTransaction();
      send(producer, "orders", 50);
      producer.abortTransaction();
      producer.beginTransaction();
      send(producer, "orders", 30);
      assertThat(flush("orders").contents().rows()).isZero();
      producer.commitTransaction();
    }
    await(
        "orders",
        status ->
            status.partitions().stream().mapToLong(TableStatus.Partition::endOffset).sum()
                == 80 + 6);

    assertThat(flush("orders").contents().rows()).isEqualTo(30);
    assertVerified("orders", 30);
  }

  @Test
  void everyNodeReportsInexactRows() throws Exception {
    create("inexact", 1, 1, "append");
    String value =
        "{'schema':{'type':'struct','fields':[{'field':'n','type':'int32'}]},'payload':{'n':1.5}}";
    try (var producer = producer(Map.of())) {
      producer.send(new ProducerRecord<>("inexact", "k", value.replace('\'', '"'))).get();
    }
    flush("inexact");

    for (var id : cluster.running()) {
      Tables tables = cluster.server(id).api().tables();
      assertThat(done(tables.status(Caller.NODE, "inexact")).contents().inexactRows()).isOne();
    }
  }

  @Test
  void theLargestRecordCrossesNodes() throws Exception {
    create("large", 2, 1, "append");
    byte[] noise = new byte[(12 << 20) - 1000];
    new Random(1).nextBytes(noise);
    try (var producer = producer(Map.of())) {
      producer
          .send(new ProducerRecord<>("large", 1, "k", Base64.getEncoder().encodeToString(noise)))
          .get();
    }

    TableStatus.Contents contents = flush("large").contents();

    assertThat(contents.errorRows()).isOne();
    assertThat(contents.sizeBytes()).isGreaterThan(noise.length);
  }

  @Test
  void anotherNodeContinuesTheTableAtItsInterval() {
    TopicId topic = create("users", 3, 3, "upsert");
    produce("users", 20);
    int worker = flush("users").worker().value();
    set(topic, "floe.table.interval.ms", "1000");

    cluster.stop(worker);
    try {
      produce("users", 25);
      await(
          "users",
          status ->
              status.contents() != null
                  && status.partitions().stream().mapToLong(TableStatus.Partition::offset).sum()
                      == 45);
      assertThat(flush("users").contents().rows()).isEqualTo(25);
      assertVerified("users", 45);
    } finally {
      cluster.start(worker);
      Waits.await()
          .until(
              () ->
                  cluster.running().stream()
                      .allMatch(
                          id ->
                              cluster.running().stream()
                                  .allMatch(
                                      other -> cluster.node(id).log().isLive(new NodeId(other)))));
    }
  }

  @Test
  void deletedRecordsStopATableUntilTheirLossIsAccepted() {
    TopicId topic = create("gap", 1, 1, "append");
    // Without a flush, whose round could still be running when the records arrive.
    int leader = await("gap", status -> status.state() == State.RUNNING).worker().value();
    set(topic, "floe.table", "off");
    await("gap", status -> status.state() == State.OFF);
    produce("gap", 10);
    done(
        cluster
            .node(leader)
            .admin()
            .deleteRecords(Caller.NODE, Map.of(new PartitionId(topic, 0), 4L)));
    set(topic, "floe.table", "append");

    assertThat(await("gap", status -> status.state() == State.STOPPED).problem())
        .contains("offsets 0 to 3 of partition 0", "were deleted");
    assertThatThrownBy(() -> done(tables().resume(Caller.NODE, "gap", false, false)))
        .hasMessageContaining("only with --accept-loss");
    done(tables().resume(Caller.NODE, "gap", true, true));
    assertThat(node().log().metadata().tables().byName().get("gap").offsets()).containsExactly(0L);
    done(tables().resume(Caller.NODE, "gap", true, false));

    assertThat(flush("gap").contents())
        .extracting("rows", "skippedOffsets")
        .containsExactly(6L, 4L);
  }

  @Test
  void aRecreatedTopicGetsItsOwnTableOnceTheOldOneIsDropped() {
    TopicId first = create(".a.b", 1, 1, "append");
    produce(".a.b", 3);
    Path directory = Path.of(URI.create(flush(".a.b").location()));
    assertThatThrownBy(() -> done(tables().drop(Caller.NODE, ".a.b", false, false)))
        .hasMessageContaining("floe.table=off");
    done(node().admin().deleteTopic(Caller.NODE, first, false));
    assertThat(
            await(".a.b", status -> status.state() == State.OFF && status.contents() != null)
                .contents()
                .rows())
        .isEqualTo(3);

    create(".a.b", 1, 1, "upsert");
    produce(".a.b", 5);
    assertThat(await(".a.b", status -> status.state() == State.STOPPED).problem())
        .contains("a deleted topic");
    done(tables().drop(Caller.NODE, ".a.b", false, false));
    await(".a.b", status -> status.mode() == TableMode.UPSERT);

    assertThat(flush(".a.b").contents().rows()).isEqualTo(5);
    assertThat(directory).doesNotExist();
  }

  @Test
  void aReadEndsBeforeABatchWithAWrongChecksum() {
    ByteBuffer batch =
        new BatchBuilder(Compression.NONE, 100)
            .begin(0)
            .append(1, null, ByteBuffer.allocate(9))
            .build();
    int size = batch.remaining();
    ByteBuffer both =
        ByteBuffer.allocate(2 * size)
            .put(batch.duplicate())
            .put(batch.duplicate())
            .put(2 * size - 3, (byte) 1);
    PartitionLog log =
        (PartitionLog)
            java.lang.reflect.Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {PartitionLog.class},
                (_, _, arguments) -> {
                  int first = Math.toIntExact((long) arguments[0]);
                  int next = (int) arguments[1] < size ? first + 1 : 2;
                  return CompletableFuture.completedFuture(
                      new LogRead.Batches(
                          new Slice(both.slice(first * size, (next - first) * size), next), next));
                });
    NodeHost host = new NodeHost(cluster.node(1));

    assertThat(host.read(log, 0, 1000)).isEqualTo(new TableHost.Batches(1, List.of(), batch));
    assertThat(host.read(log, 1, 1000)).isEqualTo(new TableHost.Lost(2, "are damaged"));
  }

  private record Slice(ByteBuffer asBuffer, long nextOffset) implements LogSlice {
    @Override
    public int sizeBytes() {
      return asBuffer.remaining();
    }

    @Override
    public long transferTo(long from, WritableByteChannel target) {
      throw new UnsupportedOperationException();
    }

    @Override
    public void close() {}
  }

  @Test
  void aWrongCatalogIsNamedWhenTheTableIsEnabled() {
    TopicSpec spec =
        TopicSpec.of("wrong", 1, 1, Map.of("floe.table", "append", "floe.table.catalog", "lake"));

    assertThat(done(node().admin().createTopic(Caller.NODE, spec, false)).toString())
        .contains("INVALID_CONFIG", "floe.tables.profiles-dir");
    assertThat(lake).isDirectoryNotContaining("glob:**/preflight*");
  }

  @Test
  void aDirectoryThatIsMissingOrNotSharedIsNamed(@TempDir Path other) {
    NodeHost host = new NodeHost(cluster.node(1));
    Function<Path, String> problem =
        directory -> {
          var warehouse =
              new Warehouse(
                  new DirectoryObjectStore(directory), "file://" + lake + "/", other, host.stop);
          return done(new TablePreflight(
                      host, () -> new TableContext(host, warehouse, null, null, null))
                  .problem("t", ""))
              .orElseThrow();
        };

    assertThat(problem.apply(other.resolve("missing")))
        .contains("floe.tables.url", "missing is not a directory");
    assertThat(problem.apply(other)).contains("a store that all nodes share");
  }
}
