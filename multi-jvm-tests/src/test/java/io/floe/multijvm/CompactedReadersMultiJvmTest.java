package io.floe.multijvm;

import static io.floe.multijvm.CompactedTopic.NAME;
import static io.floe.multijvm.Eventually.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.floe.actors.node.HostPort;
import io.floe.cli.process.Launcher;
import io.floe.multijvm.CompactedTopic.Entry;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Clients and front ends read a [CompactedTopic]. Partition 0 never changes; a test that writes
/// takes one of the others.
@Tag("full")
final class CompactedReadersMultiJvmTest {

  private static final int PARTITIONS = 10;
  private static final String COMMITTED = "read_committed";
  private static final String UNCOMMITTED = "read_uncommitted";
  private static final Path PROGRAMS = Launcher.home().resolve("multi-jvm-tests/src/test");

  /// Where `./floe test --full` installs the Go and Python clients.
  private static final Path INSTALLED = Launcher.home().resolve("target/kafka-clients");

  private static final String NATIVE_READER =
      """
      import io.floe.client.*;
      import org.apache.pekko.actor.typed.ActorSystem;
      import org.apache.pekko.actor.typed.javadsl.Behaviors;

      void main(String[] args) {
        ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "reader");
        var settings = ConsumerSettings.create(
            system, ClientSettings.connect(args[0]), Deserializer.string(), Deserializer.string());
        var partition = new TopicPartition(args[1], Integer.parseInt(args[2]));
        Consumer.plainSource(settings, Subscriptions.assignmentWithOffset(partition, Long.parseLong(args[4])))
            .takeWhile(record -> !record.key().equals("end"), true)
            .runForeach(record -> IO.println("%d %d %s %s [at=%s]".formatted(
                record.offset(), record.timestamp(), record.key(),
                Objects.toString(record.value(), "NULL"),
                new String(record.headers().getFirst().value()))), system)
            .toCompletableFuture().join();
        Runtime.getRuntime().halt(0);
      }
      """;

  private static final Nodes NODES = new Nodes();
  private static final AtomicInteger LAST_TAKEN = new AtomicInteger();

  @TempDir static Path dir;
  private static CompactedNode node;
  private static CompactedTopic topic;

  /// Where a reader starts.
  ///
  /// @param from a record, which may have been removed
  private record Start(String isolation, Entry from, boolean isByTime) {

    List<String> expected(List<Entry> later) {
      return Stream.concat(topic.survivors.stream(), later.stream())
          .filter(entry -> entry.offset() >= from.offset())
          .map(Entry::line)
          .toList();
    }

    /// An offset, or `@` and a timestamp.
    String argument() {
      return isByTime ? "@" + from.timestamp() : Long.toString(from.offset());
    }
  }

  @BeforeAll
  static void compact() throws Exception {
    NODES.open("CompactedReadersMultiJvmTest");
    node = new CompactedNode(NODES, dir.resolve("node"));
    topic = new CompactedTopic(node, PARTITIONS);
  }

  @AfterAll
  static void stop() throws IOException {
    NODES.close(true);
  }

  private static List<Start> starts() {
    Entry first = new Entry(0, 0, "", null, "");
    return List.of(
        new Start(COMMITTED, first, false),
        new Start(UNCOMMITTED, first, false),
        new Start(COMMITTED, topic.inGap, false),
        new Start(UNCOMMITTED, topic.inEmptiedSegment, false),
        new Start(COMMITTED, topic.inTail, false),
        new Start(UNCOMMITTED, topic.inGap, true),
        new Start(COMMITTED, topic.inEmptiedSegment, true));
  }

  @Test
  void fetchesReturnEveryShapeThatTheOtherTestsRelyOn() throws Exception {
    List<List<? extends RecordBatch>> fetches = new ArrayList<>();
    try (KafkaConnection connection = new KafkaConnection(node.kafka())) {
      for (long at = 0; at < topic.endOffset; at = fetches.getLast().getLast().nextOffset()) {
        fetches.add(fetch(connection, 0, at, 12, 0));
      }
    }

    assertThat(fetches).hasSize(4);
    List<? extends RecordBatch> first = fetches.getFirst();
    assertThat(first.getFirst().iterator().next().offset()).isPositive();
    assertThat(first.stream().map(RecordBatch::compressionType).distinct()).hasSize(5);
    assertThat(first.stream().map(RecordBatch::partitionLeaderEpoch).distinct()).hasSize(2);
    assertThat(fetches.get(1)).map(RecordBatch::countOrNull).containsExactly(0);
    assertThat(fetches.get(2)).map(RecordBatch::countOrNull).containsExactly(0);
    assertThat(fetches.get(3)).map(RecordBatch::countOrNull).containsExactly(2, 1);
    assertThat(fetches.get(3).getLast().isControlBatch()).isTrue();
  }

  @Test
  void oldFetchesPassEmptiedSegmentsAndWaitAtAnEmptiedTail() throws Exception {
    try (KafkaConnection connection = new KafkaConnection(node.kafka())) {
      assertThat(fetch(connection, 0, topic.inEmptiedSegment.offset(), 10, 0))
          .map(RecordBatch::countOrNull)
          .containsExactly(2, 0);
      long began = System.nanoTime();
      assertThat(fetch(connection, 0, topic.inTail.offset(), 10, 500)).isEmpty();
      // A lower bound, which no pause can break.
      assertThat(Duration.ofNanos(System.nanoTime() - began)).isGreaterThan(Duration.ofMillis(400));
    }
  }

  private static List<? extends RecordBatch> fetch(
      KafkaConnection connection, int index, long offset, int version, int waitMillis)
      throws IOException {
    var partition =
        new FetchRequestData.FetchPartition()
            .setPartition(index)
            .setFetchOffset(offset)
            .setPartitionMaxBytes(1 << 20);
    var wanted = new FetchRequestData.FetchTopic().setTopic(NAME).setPartitions(List.of(partition));
    var request =
        new FetchRequestData().setMinBytes(1).setMaxWaitMs(waitMillis).setTopics(List.of(wanted));
    var response = (FetchResponseData) connection.call(request, version);
    List<RecordBatch> batches = new ArrayList<>();
    ((MemoryRecords) response.responses().getFirst().partitions().getFirst().records())
        .batches()
        .forEach(batches::add);
    return batches;
  }

  @Test
  void javaConsumerReadsTheSurvivorsAndLaterRecords() throws Exception {
    TopicPartition partition = new TopicPartition(NAME, LAST_TAKEN.incrementAndGet());
    Map<Start, KafkaConsumer<String, String>> consumers = new HashMap<>();
    try {
      for (Start start : starts()) {
        var consumer =
            new KafkaConsumer<>(
                Map.of(
                    "bootstrap.servers",
                    node.kafka(),
                    "isolation.level",
                    start.isolation(),
                    "auto.offset.reset",
                    "none",
                    "fetch.max.wait.ms",
                    100),
                new StringDeserializer(),
                new StringDeserializer());
        consumers.put(start, consumer);
        consumer.assign(List.of(partition));
        var time = Map.of(partition, start.from().timestamp());
        consumer.seek(
            partition,
            start.isByTime()
                ? consumer.offsetsForTimes(time).get(partition).offset()
                : start.from().offset());
        assertThat(pollTo(consumer, partition, topic.endOffset))
            .isEqualTo(start.expected(List.of()));
      }
      List<Entry> later = topic.appendLater(partition.partition());
      for (var consumer : consumers.values()) {
        assertThat(pollTo(consumer, partition, later.getLast().offset() + 1))
            .isEqualTo(later.stream().map(Entry::line).toList());
      }
    } finally {
      consumers.values().forEach(KafkaConsumer::close);
    }
  }

  private static List<String> pollTo(
      KafkaConsumer<String, String> consumer, TopicPartition partition, long end) {
    List<String> lines = new ArrayList<>();
    while (consumer.position(partition) < end) {
      consumer.poll(Duration.ofMillis(100)).forEach(record -> lines.add(Entry.of(record).line()));
    }
    return lines;
  }

  @Test
  void listOffsetsFindsOnlySurvivors() throws Exception {
    TopicPartition partition = new TopicPartition(NAME, 0);
    try (Admin admin = node.admin()) {
      for (var expected :
          Map.of(
                  OffsetSpec.earliest(),
                  0L,
                  OffsetSpec.latest(),
                  topic.endOffset,
                  OffsetSpec.maxTimestamp(),
                  topic.survivors.getLast().offset(),
                  OffsetSpec.forTimestamp(0),
                  topic.survivors.getFirst().offset(),
                  OffsetSpec.forTimestamp(topic.inTail.timestamp()),
                  -1L)
              .entrySet()) {
        var found = admin.listOffsets(Map.of(partition, expected.getKey())).all().get();
        assertThat(found.get(partition).offset()).isEqualTo(expected.getValue());
      }
    }
  }

  @Test
  void kcatReadsTheSurvivorsAndLaterRecords() throws Exception {
    String missing = Commands.missingKcat();
    assumeTrue(missing == null, missing);
    int partition = LAST_TAKEN.incrementAndGet();
    Start first = starts().getFirst();
    assertThat(Commands.run("", kcat(partition, first, "-e")).ok().lines())
        .isEqualTo(first.expected(List.of()));
    assertReads(
        partition,
        starts(),
        start -> kcat(partition, start, "-c" + (start.expected(List.of()).size() + 2)));
  }

  private static List<String> kcat(int partition, Start start, String until) {
    String line =
        "kcat -C -u -Z -q -b %s -t %s -p %d -o %s -X isolation.level=%s %s"
            .formatted(
                node.kafka(),
                NAME,
                partition,
                start.argument().replace("@", "s@"),
                start.isolation(),
                until);
    return Stream.concat(Stream.of(line.split(" ")), Stream.of("-f", "%o %T %k %s [%h]\\n"))
        .toList();
  }

  @ParameterizedTest
  @ValueSource(strings = {"franz-go", "sarama", "kafka-go"})
  void goClientReadsTheSurvivorsAndLaterRecords(String library) throws Exception {
    Path program = INSTALLED.resolve("consume");
    assumeTrue(Files.exists(program), "the Go clients are not installed");
    assertReads(starts(), node.kafka(), program.toString(), library);
  }

  @ParameterizedTest
  @ValueSource(strings = {"kafka-python", "aiokafka"})
  void pythonClientReadsTheSurvivorsAndLaterRecords(String library) throws Exception {
    Path packages = INSTALLED.resolve("python");
    assumeTrue(Files.exists(packages), "the Python clients are not installed");
    String program = PROGRAMS.resolve("python/consume.py").toString();
    assertReads(
        starts(),
        node.kafka(),
        "env",
        "PYTHONPATH=" + packages,
        packages + "/python3",
        program,
        library);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void nativeClientReadsTheSurvivorsAndLaterRecords(boolean isFirstRelease) throws Exception {
    Path launcher = isFirstRelease ? Release.V0_1_0.launcher() : Launcher.find();
    assertReads(
        starts().subList(0, 1),
        node.nativeClients(),
        Path.of(System.getProperty("java.home"), "bin/java").toString(),
        "-XX:TieredStopAtLevel=1",
        "-cp",
        launcher.resolveSibling("cli/target/floe/lib/*").toString(),
        Files.writeString(dir.resolve("Reader.java"), NATIVE_READER).toString());
  }

  /// Runs a program whose further arguments are `ADDRESS TOPIC PARTITION ISOLATION START`.
  private static void assertReads(List<Start> starts, String address, String... program)
      throws Exception {
    int partition = LAST_TAKEN.incrementAndGet();
    assertReads(
        partition,
        starts,
        start ->
            Stream.concat(
                    Stream.of(program),
                    Stream.of(address, NAME, "" + partition, start.isolation(), start.argument()))
                .toList());
  }

  /// Starts a process for each start, and writes more when all have printed the survivors.
  private static void assertReads(
      int partition, List<Start> starts, Function<Start, List<String>> command) throws Exception {
    List<Process> processes = new ArrayList<>();
    List<Path> outputs = new ArrayList<>();
    try {
      for (Start start : starts) {
        outputs.add(Files.createTempFile(dir, "reader", ".out"));
        processes.add(
            new ProcessBuilder(command.apply(start))
                .redirectErrorStream(true)
                .redirectOutput(outputs.getLast().toFile())
                .start());
      }
      for (int i = 0; i < starts.size(); i++) {
        awaitRecords(processes.get(i), outputs.get(i), starts.get(i).expected(List.of()).size());
      }
      List<Entry> later = topic.appendLater(partition);
      for (int i = 0; i < starts.size(); i++) {
        awaitRecords(processes.get(i), outputs.get(i), starts.get(i).expected(later).size());
        assertThat(records(outputs.get(i)))
            .as("%s: %.4000s", starts.get(i), Files.readString(outputs.get(i)))
            .isEqualTo(starts.get(i).expected(later));
      }
    } finally {
      processes.forEach(Process::destroyForcibly);
    }
  }

  private static void awaitRecords(Process process, Path output, int count) throws Exception {
    eventually(
        () ->
            assertThat(!process.isAlive() || records(output).size() >= count)
                .as("%s: %s", process.info().commandLine(), Files.readString(output))
                .isTrue());
  }

  /// Without what the client has logged.
  private static List<String> records(Path output) throws IOException {
    return Files.readAllLines(output).stream()
        .filter(line -> line.matches("\\d+ \\d+ .*"))
        .toList();
  }

  @Test
  void consumeEndsAtAnEmptiedTail() throws Exception {
    String time = Instant.ofEpochMilli(topic.inEmptiedSegment.timestamp()).toString();
    assertThat(consume("earliest")).isEqualTo(offsetsFrom(0));
    assertThat(consume(time)).isEqualTo(offsetsFrom(topic.inEmptiedSegment.offset()));
    assertThat(consume("" + topic.inTail.offset())).isEmpty();
  }

  private static List<Long> consume(String from) throws InterruptedException {
    return node.floe("consume", NAME, "-p", "0", "-e", "--print", "offset", "--from", from).stream()
        .map(line -> Long.valueOf(line.substring(0, line.indexOf('\t'))))
        .toList();
  }

  private static List<Long> offsetsFrom(long offset) {
    return topic.survivors.stream().map(Entry::offset).filter(each -> each >= offset).toList();
  }

  @Test
  void httpApiPagesInBothDirections() throws Exception {
    List<Long> all = offsetsFrom(0);
    assertThat(browse("from=earliest")).isEqualTo(all);
    assertThat(browse("last=1000")).isEqualTo(all);
    assertThat(browse("last=3")).isEqualTo(all.subList(all.size() - 3, all.size()));
    assertThat(browse("last=5&before=" + all.get(2))).isEqualTo(all.subList(0, 2));
    assertThat(browse("from=" + topic.inGap.offset())).isEqualTo(offsetsFrom(topic.inGap.offset()));
    assertThat(browse("timestamp=" + topic.inEmptiedSegment.timestamp()))
        .isEqualTo(offsetsFrom(topic.inEmptiedSegment.offset()));
    assertThat(records("?from=" + topic.inTail.offset()).json().path("atEnd").asBoolean()).isTrue();

    Entry survivor = topic.survivors.getFirst();
    assertThat(records("/" + survivor.offset() + "/value").body()).isEqualTo(survivor.value());
    assertThat(records("/" + topic.inGap.offset() + "/value").status()).isEqualTo(404);
    assertThat(records("/" + topic.inTail.offset() + "/value").status()).isEqualTo(404);
  }

  private static HttpProbe.Reply records(String rest) throws IOException {
    return HttpProbe.get(node.http() + "/v1/topics/" + NAME + "/partitions/0/records" + rest);
  }

  private static List<Long> browse(String query) throws IOException {
    JsonNode page = records("?" + query).json();
    assertThat(page.get("skipped")).as("%s", page).isEmpty();
    return page.get("items").valueStream().map(item -> item.get("offset").asLong()).toList();
  }

  @Test
  void aGroupThatHasReadEverySurvivorHasNoLag() throws Exception {
    String time = Instant.ofEpochMilli(topic.inEmptiedSegment.timestamp()).toString();
    node.floe("group", "reset", "readers", "--topic", NAME, "-p", "0", "--to", time);
    assertThat(progress().get("committed").asLong())
        .isEqualTo(offsetsFrom(topic.inEmptiedSegment.offset()).getFirst());

    commit("readers", NAME, topic.survivors.getLast().offset() + 1);

    assertThat(progress().get("lag").asLong(-1)).isZero();
  }

  private static JsonNode progress() throws Exception {
    String json = node.floe("group", "describe", "readers", "--json").getFirst();
    return new ObjectMapper().readTree(json).at("/partitions/0");
  }

  private static void commit(String group, String name, long offset) throws Exception {
    try (Admin admin = node.admin()) {
      var offsets = Map.of(new TopicPartition(name, 0), new OffsetAndMetadata(offset));
      admin.alterConsumerGroupOffsets(group, offsets).all().get();
    }
  }

  @Test
  void lagAndTheWalrusCursorPassRecordsThatWereRemovedAheadOfThem() throws Exception {
    node.createTopic("small", 1, Map.of("cleanup.policy", "compact", "delete.retention.ms", "0"));
    try (var producer =
            new KafkaProducer<>(
                Map.of("bootstrap.servers", node.kafka()),
                new StringSerializer(),
                new StringSerializer());
        Socket walrus =
            new Socket(InetAddress.getLoopbackAddress(), HostPort.parse(node.walrus()).port())) {
      producer.send(new ProducerRecord<>("small", "a", "old")).get();
      producer.send(new ProducerRecord<>("small", "a", "new")).get();
      producer.send(new ProducerRecord<>("small", "b", "deleted")).get();
      producer.send(new ProducerRecord<>("small", "b", null)).get();
      endWithAMarker("small");
      commit("late", "small", 2);
      // The node now remembers the record at that offset.
      eventually(() -> assertThat(lag().get("lagRecords").asLong()).isEqualTo(4));
      eventually(() -> assertThat(lag().get("lagSeconds").isNumber()).isTrue());

      node.compact("small");
      node.compact("small");

      eventually(() -> assertThat(lag().get("lagRecords").asLong(-1)).isZero());
      assertThat(ask(walrus, "FETCH small 1 0")).isEqualTo("OK 2 new");
      assertThat(ask(walrus, "GET small")).isEqualTo("OK new");
      assertThat(ask(walrus, "GET small")).isEqualTo("EMPTY");
      producer.send(new ProducerRecord<>("small", "c", "later")).get();
      eventually(() -> assertThat(ask(walrus, "GET small")).isEqualTo("OK later"));
    }
  }

  /// Aborts a record, so that a tombstone before it is not the last record and can expire.
  private static void endWithAMarker(String name) throws Exception {
    try (var producer =
        new KafkaProducer<>(
            Map.of("bootstrap.servers", node.kafka(), "transactional.id", name),
            new StringSerializer(),
            new StringSerializer())) {
      producer.initTransactions();
      producer.beginTransaction();
      producer.send(new ProducerRecord<>(name, "aborted", "aborted")).get();
      producer.abortTransaction();
    }
  }

  private static JsonNode lag() throws IOException {
    return HttpProbe.get(node.http() + "/v1/groups/late").json();
  }

  private static String ask(Socket walrus, String request) throws IOException {
    ByteBuffer frame = ByteBuffer.allocate(4 + request.length()).order(ByteOrder.LITTLE_ENDIAN);
    walrus
        .getOutputStream()
        .write(frame.putInt(request.length()).put(request.getBytes(UTF_8)).array());
    int length =
        Integer.reverseBytes(ByteBuffer.wrap(walrus.getInputStream().readNBytes(4)).getInt());
    return new String(walrus.getInputStream().readNBytes(length), UTF_8);
  }
}
