package io.floe.compatibility;

import static io.floe.compatibility.Fixture.line;
import static io.floe.compatibility.Fixture.utf8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;

/// Fills the data directories `node-1`, `node-2` and so on through `floe start` and clients.
///
/// Besides the lines of [ClusterContents] it lists each batch of a [SequencedProducer], `sequence
/// TOPIC PRODUCER-ID SEQUENCE OFFSET`, and the feature level, `level NUMBER`.
///
/// The first run's metadata ends up in a snapshot, and the second run's stays in the log. A cluster
/// that ends killed is founded at level 1 and finalized in its second run.
final class ClusterFixtureWriter implements AutoCloseable {
  /// A topic of the Walrus listener. Record `n` is `job n`.
  static final String WALRUS_TOPIC = "jobs";

  static final String WALRUS_GROUP = "floe.walrus";

  /// A group without members, so that anybody may commit for it.
  static final String EMPTY_GROUP = "billing";

  /// The file of `floe metadata backup`, from level 2 on.
  static final String BACKUP = "metadata.backup";

  /// The second directory of a single node, from format version 9 on.
  static final String SECOND_DISK = "node-1-disk-2";

  /// The object store of a tiered node, from level 7 on.
  static final String STORE = "store";

  private static final List<String> COMPRESSIONS = List.of("none", "gzip", "snappy", "lz4", "zstd");

  /// Low thresholds make a small directory hold a metadata snapshot and a group checkpoint.
  private static final List<String> SETTINGS =
      List.of(
          "floe.metadata.tail-entries=10",
          "floe.groups.partitions=2",
          "floe.groups.checkpoint-bytes=1KiB");

  enum Ending {
    STOPPED,
    KILLED
  }

  private final Path directory;
  private final List<String> addresses = new ArrayList<>();
  private final List<FloeProcess> nodes = new ArrayList<>();
  private final List<String> contents = new ArrayList<>();
  private final Random random = new Random(1);
  private int recordCount;
  private int level;

  private ClusterFixtureWriter(Path directory, int nodeCount) throws IOException {
    this.directory = directory;
    for (int i = 0; i < nodeCount; i++) {
      addresses.add(Loopback.freeAddress());
    }
  }

  static void write(Path directory, int nodeCount, Ending ending, Path zip) throws Exception {
    try (ClusterFixtureWriter writer = new ClusterFixtureWriter(directory, nodeCount)) {
      writer.level = ending == Ending.KILLED ? 1 : FeatureLevels.highest();
      writer.firstRun();
      writer.secondRun(ending);
      Fixture.pack(directory, writer.contents, zip);
    }
  }

  /// One node and its object store, with evicted, archived, compacted and transactional segments.
  /// The newest restore point has all contents.
  static void writeTiered(Path directory, Path zip) throws Exception {
    try (ClusterFixtureWriter writer = new ClusterFixtureWriter(directory, 1)) {
      writer.level = FeatureLevels.highest();
      writer.tieredRun(Files.createDirectory(directory.resolve(STORE)));
      Fixture.pack(directory, writer.contents, zip);
    }
  }

  private void tieredRun(Path store) throws Exception {
    JsonNode ready =
        start(
            "floe.metadata.snapshot-entries=25",
            "floe.retention.check-interval=200ms",
            "floe.tiering.url=file://" + store,
            "floe.tiering.interval=1s",
            "floe.tiering.points-kept=2",
            "floe.tiering.sweep-interval=1s");
    String bootstrap = ready.path("kafka").asText();
    useLevelNine(ready, "first");
    try (KafkaClients kafka = new KafkaClients(bootstrap)) {
      contents.add(line("cluster", Await.result(kafka.admin().describeCluster().clusterId())));
      contents.add(line("level", level));
      useLevelThree(kafka, 1);
      create(kafka, "orders", 3, Map.of("floe.segment.records", "4"));
      for (int batch = 0; batch < 20; batch++) {
        produce(kafka, "orders", 3, 12, COMPRESSIONS.get(batch % COMPRESSIONS.size()));
      }
      commit(kafka, EMPTY_GROUP, Map.of());
      create(kafka, "ledger", 1, Map.of("floe.segment.records", "8"));
      contents.addAll(TransactionContents.write(kafka, "ledger", false));
      useLevelFive(kafka, "table");
      List<String> tiered = new ArrayList<>(List.of("orders", "ledger", "table"));
      if (level >= 11) {
        useLevelEight(kafka, "first");
        tiered.addAll(List.of("first.queue", "dlq.first.queue"));
      }
      for (String topic : tiered) {
        set(kafka, KafkaClients.topic(topic), "remote.storage.enable", "true");
        set(kafka, KafkaClients.topic(topic), "local.retention.bytes", "0");
      }
      if (level >= 12) {
        set(kafka, KafkaClients.topic("orders"), "floe.transit", "store");
      }
      long writtenMillis = System.currentTimeMillis();
      Await.until(
          "all but the newest segments to be evicted, and some later restore points",
          () ->
              new ObjectMapper()
                  .readTree(
                      FloeProcess.run(List.of("tiering", "status", "--json", "-b", bootstrap))
                          .getFirst()),
          status ->
              status.get("evictedBytes").asLong() > 0.9 * status.get("remoteBytes").asLong()
                  && status.at("/points/0/takenAt").asLong() > writtenMillis + 10_000);
    }
    end(Ending.STOPPED);
  }

  /// The setting that spreads a single node's segments over two directories.
  static String twoDisks(Path directory) {
    return "floe.store.dirs=" + directory.resolve("node-1") + "," + directory.resolve(SECOND_DISK);
  }

  /// A node's `floe.store.journal-dir`. From format version 18 on, the third node has one.
  static Path journalDir(Path directory, int node) {
    return directory.resolve("node-" + node + "-journal");
  }

  /// Leaves sealed segments, fences and epochs of an earlier process.
  private void firstRun() throws Exception {
    JsonNode ready = start("floe.metadata.snapshot-entries=25");
    try (KafkaClients kafka = new KafkaClients(ready.path("kafka").asText())) {
      contents.add(line("cluster", Await.result(kafka.admin().describeCluster().clusterId())));
      useLevelTwo(kafka, "first");
      useLevelThree(kafka, 1);
      useLevelFour(kafka, "first.ledger");
      useLevelFive(kafka, "first.table");
      useLevelSix(kafka, "log.roll.ms", "1209600000", "leader");
      useLevelEight(kafka, "first");
      useLevelNine(ready, "first");
      create(kafka, "orders", 3, Map.of("segment.bytes", "4096", "max.message.bytes", "200000"));
      create(kafka, "trimmed", 2, Map.of("floe.segment.records", "10"));
      create(kafka, "payments", 1, Map.of("floe.segment.records", "3"));
      create(kafka, "written", 1, Map.of("floe.durability", "written"));
      create(kafka, "empty", 1, Map.of("cleanup.policy", "compact", "retention.bytes", "1000000"));
      create(kafka, "deleted", 2, Map.of());
      create(kafka, "recreated", 2, Map.of("segment.bytes", "2048"));
      for (String compression : COMPRESSIONS) {
        produce(kafka, "orders", 3, 45, compression);
        produce(kafka, "trimmed", 2, 16, compression);
      }
      if (addresses.size() == 1) {
        snapshotTheRaftLog(kafka);
      }
      produce(kafka, "written", 1, 10, "none");
      produce(kafka, "deleted", 2, 10, "none");
      produce(kafka, "recreated", 2, 10, "none");
      produceInSequence(kafka, 5);
    }
    end(Ending.KILLED);
  }

  private void secondRun(Ending ending) throws Exception {
    JsonNode ready = start("floe.metadata.snapshot-entries=5000");
    String bootstrap = ready.path("kafka").asText();
    if (level < FeatureLevels.highest()) {
      FloeProcess.run(List.of("cluster", "upgrade", "finalize", "--yes", "-b", bootstrap));
      level = FeatureLevels.highest();
    }
    contents.add(line("level", level));
    try (KafkaClients kafka = new KafkaClients(bootstrap)) {
      useLevelTwo(kafka, "second");
      useLevelThree(kafka, 2);
      useLevelFour(kafka, "second.ledger");
      useLevelFive(kafka, "second.table");
      useLevelSix(kafka, "message.max.bytes", "2000000", "follower");
      useLevelEight(kafka, "second");
      useLevelNine(ready, "second");
      if (level >= 12) {
        ScheduleContents.write(kafka, addresses.size());
        contents.add(ScheduleContents.LINE);
        KeyContents.write(kafka, addresses.size());
        contents.add(KeyContents.LINE);
      }
      deleteTopic(kafka, "deleted");
      deleteTopic(kafka, "recreated");
      create(kafka, "recreated", 1, Map.of());
      deleteRecords(kafka, new TopicPartition("trimmed", 0), 21);
      deleteRecords(kafka, new TopicPartition("trimmed", 1), 40);
      addPartition(kafka, "orders", 4);
      set(kafka, KafkaClients.topic("orders"), "segment.ms", "86400000");
      useWalrus(kafka, ready.path("walrus").asText());
      useGroups(kafka);
      produceInSequence(kafka, 4);
      produce(kafka, "recreated", 1, 3, "none");
      produce(kafka, "written", 1, 3, "none");
      if (level >= 2) {
        FloeProcess.run(
            List.of("metadata", "backup", directory.resolve(BACKUP).toString(), "-b", bootstrap));
      }
      // Last, so that killed nodes have these records in open segments and the tail journal.
      for (String compression : COMPRESSIONS) {
        produce(kafka, "orders", 4, 8, compression);
      }
      end(ending);
    }
  }

  /// Writes topics whose names begin with `run`, if the cluster has level 2.
  private void useLevelTwo(KafkaClients kafka, String run) throws Exception {
    if (level < 2) {
      return;
    }
    create(
        kafka,
        run + ".stamped",
        1,
        Map.of("message.timestamp.type", "LogAppendTime", "floe.segment.records", "4"));
    create(
        kafka,
        run + ".recompressed",
        1,
        Map.of(
            "compression.type", "zstd",
            "compression.zstd.level", "7",
            "message.timestamp.before.max.ms", Long.toString(Duration.ofDays(36_500).toMillis()),
            "message.timestamp.after.max.ms", "3600000",
            "segment.index.bytes", "1048576",
            "floe.segment.records", "4"));
    for (String compression : COMPRESSIONS) {
      produce(kafka, run + ".stamped", 1, 3, compression);
      produce(kafka, run + ".recompressed", 1, 3, compression);
    }
    assignReplicas(kafka, run + ".assigned");
  }

  private void useLevelThree(KafkaClients kafka, int run) throws Exception {
    if (level >= 3) {
      contents.addAll(SecurityContents.write(kafka, run, level));
    }
  }

  private void useLevelFour(KafkaClients kafka, String topic) throws Exception {
    if (level >= 4) {
      // Leaves a commit, two aborts and an open transaction in the open segment.
      create(kafka, topic, 1, Map.of("floe.segment.records", "8"));
      contents.addAll(TransactionContents.write(kafka, topic, true));
    }
  }

  private void useLevelFive(KafkaClients kafka, String topic) throws Exception {
    if (level >= 5) {
      create(kafka, topic, 1, CompactionContents.CONFIGS);
      contents.addAll(CompactionContents.write(kafka, topic));
    }
  }

  private void useLevelSix(KafkaClients kafka, String topicDefault, String value, String throttle)
      throws Exception {
    if (level >= 6) {
      set(kafka, KafkaClients.CLUSTER, topicDefault, value);
      set(kafka, KafkaClients.broker(1), throttle + ".replication.throttled.rate", "123456789");
    }
  }

  private void useLevelEight(KafkaClients kafka, String run) throws Exception {
    if (level < 8) {
      return;
    }
    String queue = run + ".queue";
    String deadLetters = "dlq." + queue;
    String group = run + ".workers";
    create(kafka, queue, 1, Map.of("remote.copy.lag.ms", "1000"));
    create(kafka, deadLetters, 1, Map.of("errors.deadletterqueue.group.enable", "true"));
    for (var config : new TreeMap<>(ShareContents.configs(deadLetters)).entrySet()) {
      set(kafka, KafkaClients.group(group), config.getKey(), config.getValue());
    }
    produce(kafka, queue, 1, ShareContents.OUTCOMES.size(), "lz4");
    contents.addAll(ShareContents.write(kafka, group, queue, deadLetters));
  }

  private void useLevelNine(JsonNode ready, String run) throws Exception {
    if (level >= 9) {
      contents.addAll(SchemaContents.write(ready, run, level));
    }
  }

  /// Assigns replicas in each of the three ways that Kafka has.
  private void assignReplicas(KafkaClients kafka, String name) throws Exception {
    Map<String, String> configs = Map.of("retention.ms", "-1");
    NewTopic topic = new NewTopic(name, Map.of(0, nodesFrom(0), 1, nodesFrom(1))).configs(configs);
    listTopic(
        name, Await.result(kafka.admin().createTopics(List.of(topic)).topicId(name)), 3, configs);
    Await.result(
        kafka
            .admin()
            .createPartitions(Map.of(name, NewPartitions.increaseTo(3, List.of(nodesFrom(2)))))
            .all());
    Await.result(
        kafka
            .admin()
            .alterPartitionReassignments(
                Map.of(
                    new TopicPartition(name, 0),
                    Optional.of(new NewPartitionReassignment(nodesFrom(0).reversed()))))
            .all());

    contents.add(
        ClusterContents.assignmentLine(new TopicPartition(name, 0), nodesFrom(0).reversed()));
    contents.add(ClusterContents.assignmentLine(new TopicPartition(name, 1), nodesFrom(1)));
    contents.add(ClusterContents.assignmentLine(new TopicPartition(name, 2), nodesFrom(2)));
    produce(kafka, name, 3, 6, "none");
  }

  /// All node ids, rotated by `first` places.
  private List<Integer> nodesFrom(int first) {
    int count = addresses.size();
    return IntStream.range(0, count).mapToObj(i -> (first + i) % count + 1).toList();
  }

  /// The Raft log saves itself in the snapshot store after thousands of writes. That is too much to
  /// keep three times, so only the single node has it.
  private void snapshotTheRaftLog(KafkaClients kafka) throws Exception {
    Path snapshots = directory.resolve("node-1/metadata-snapshots");
    for (int n = 1; ; n++) {
      kafka.alter(KafkaClients.topic("deleted"), OpType.SET, "flush.ms", Integer.toString(n));
      try (Stream<Path> files = Files.walk(snapshots)) {
        if (files.anyMatch(file -> Files.isRegularFile(file) && !file.endsWith("lock"))) {
          return;
        }
      }
    }
  }

  /// Returns the READY line of node 1.
  private JsonNode start(String... given) throws Exception {
    List<String> settings = new ArrayList<>(SETTINGS);
    settings.addAll(List.of(given));
    // Nodes that stop together wait this long in vain, and a stop may take only 9 s in all.
    settings.add("floe.node.drain-timeout=1s");
    if (FeatureLevels.highest() >= 2) {
      settings.add("floe.metadata.initial-feature-level=" + level);
    }
    if (FeatureLevels.highest() >= 4) {
      settings.add("floe.transactions.partitions=2");
      settings.add("floe.transactions.checkpoint-bytes=1KiB");
    }
    if (FeatureLevels.highest() >= 5) {
      settings.add("floe.compaction.check-interval=200ms");
    }
    if (FeatureLevels.highest() >= 8) {
      settings.add("floe.groups.kafka.share.coordinator.state.topic.num.partitions=2");
    }
    if (FeatureLevels.highest() >= 9) {
      settings.add("floe.http.listen=127.0.0.1:0");
    }
    if (level >= 6) {
      settings.add("floe.topic-defaults.log.retention.hours=720");
    }
    if (addresses.size() == 1 && ConfigurationKeys.observe().contains("floe.store.dirs list")) {
      settings.add(twoDisks(directory));
    }
    if (level >= 2) {
      settings.add("floe.gateway.listeners.external.listen-port=0");
      settings.add("floe.gateway.listeners.external.advertised-host=localhost");
    }
    for (String address : addresses) {
      String id = Integer.toString(nodes.size() + 1);
      List<String> arguments = new ArrayList<>(List.of("start", "--node-id", id));
      arguments.addAll(List.of("--data-dir", directory.resolve("node-" + id).toString()));
      arguments.addAll(List.of("--cluster", address, "--rack", "rack-" + id));
      arguments.addAll(List.of("--kafka", Loopback.anyPort(address)));
      arguments.addAll(List.of("--walrus", Loopback.anyPort(address)));
      if (addresses.size() > 1) {
        arguments.addAll(List.of("--seeds", String.join(",", addresses)));
      }
      arguments.addAll(List.of("--set", "floe.walrus.replication-factor=" + addresses.size()));
      if (id.equals("3") && ConfigurationKeys.observe().contains("floe.store.journal-dir string")) {
        arguments.addAll(List.of("--set", "floe.store.journal-dir=" + journalDir(directory, 3)));
      }
      settings.forEach(setting -> arguments.addAll(List.of("--set", setting)));
      nodes.add(FloeProcess.floe(arguments));
    }
    List<JsonNode> ready = new ArrayList<>();
    for (FloeProcess node : nodes) {
      ready.add(node.awaitReady());
    }
    DirectRequests.awaitBrokers(ready.stream().map(line -> line.path("kafka").asText()).toList());
    return ready.getFirst();
  }

  private void end(Ending ending) throws Exception {
    nodes.forEach(ending == Ending.KILLED ? FloeProcess::kill : FloeProcess::terminate);
    for (FloeProcess node : nodes) {
      if (node.awaitExit() != 0 && ending == Ending.STOPPED) {
        throw new AssertionError("a node did not stop cleanly:\n" + node.errors());
      }
    }
    close();
  }

  private void create(KafkaClients kafka, String name, int partitions, Map<String, String> given)
      throws Exception {
    Map<String, String> configs = new LinkedHashMap<>(given);
    // A fixture is opened years later.
    configs.put("retention.ms", "-1");
    NewTopic topic = new NewTopic(name, partitions, (short) addresses.size()).configs(configs);
    Object id = Await.result(kafka.admin().createTopics(List.of(topic)).topicId(name));
    listTopic(name, id, partitions, configs);
  }

  private void listTopic(String name, Object id, int partitions, Map<String, String> configs) {
    contents.add(line("topic", name, id, partitions, addresses.size()));
    for (int partition = 0; partition < partitions; partition++) {
      contents.add(line("start", new TopicPartition(name, partition), 0));
    }
    configs.forEach(
        (key, value) ->
            contents.add(ClusterContents.configLine(KafkaClients.topic(name), key, value)));
  }

  private void deleteTopic(KafkaClients kafka, String name) throws Exception {
    Await.result(kafka.admin().deleteTopics(List.of(name)).all());
    contents.removeIf(line -> line.matches("(topic|config TOPIC|start|record) " + name + "[ -].*"));
  }

  private void addPartition(KafkaClients kafka, String name, int total) throws Exception {
    Await.result(
        kafka.admin().createPartitions(Map.of(name, NewPartitions.increaseTo(total))).all());
    contents.replaceAll(
        line -> line.replaceFirst("^(topic " + name + " \\S+) \\d+", "$1 " + total));
    contents.add(line("start", new TopicPartition(name, total - 1), 0));
  }

  private void set(KafkaClients kafka, ConfigResource resource, String key, String value)
      throws Exception {
    kafka.alter(resource, OpType.SET, key, value);
    contents.add(ClusterContents.configLine(resource, key, value));
  }

  private void deleteRecords(KafkaClients kafka, TopicPartition partition, long before)
      throws Exception {
    Await.result(
        kafka.admin().deleteRecords(Map.of(partition, RecordsToDelete.beforeOffset(before))).all());
    for (long offset = 0; offset < before; offset++) {
      String prefix = line("record", partition, offset, "");
      contents.removeIf(line -> line.startsWith(prefix));
    }
    contents.set(contents.indexOf(line("start", partition, 0)), line("start", partition, before));
  }

  /// Sends one batch to each partition.
  private void produce(
      KafkaClients kafka, String topic, int partitions, int count, String compression)
      throws Exception {
    List<ProducerRecord<byte[], byte[]>> records = new ArrayList<>();
    List<Future<RecordMetadata>> acks = new ArrayList<>();
    try (KafkaProducer<byte[], byte[]> producer =
        kafka.producer(Map.of("compression.type", compression, "linger.ms", 10_000))) {
      for (int i = 0; i < count; i++) {
        records.add(nextRecord(topic, i % partitions));
        acks.add(producer.send(records.getLast()));
      }
    }
    for (int i = 0; i < count; i++) {
      ProducerRecord<byte[], byte[]> record = records.get(i);
      // Its timestamp is the record's own, or the LogAppendTime that the node reported.
      RecordMetadata ack = Await.result(acks.get(i));
      contents.add(
          ClusterContents.recordLine(
              new TopicPartition(topic, record.partition()),
              ack.offset(),
              ack.timestamp(),
              record.key(),
              record.value(),
              record.headers()));
    }
  }

  /// Cycles through null, empty, binary and large fields, with timestamps out of order.
  private ProducerRecord<byte[], byte[]> nextRecord(String topic, int partition) {
    int n = recordCount++;
    byte[] binary = new byte[1 + random.nextInt(40)];
    random.nextBytes(binary);
    byte[] key = n % 5 == 0 ? null : n % 5 == 1 ? new byte[0] : utf8("key " + n % 17);
    byte[] value =
        switch (n % 7) {
          case 0 -> null;
          case 1 -> new byte[0];
          case 2 -> binary;
          case 3 -> utf8(("Köln " + n).repeat(n == 3 ? 10_000 : 50));
          default -> utf8("value " + n);
        };
    long timestamp = 1_600_000_000_000L + 1_000L * n - random.nextInt(10_000);
    ProducerRecord<byte[], byte[]> record =
        new ProducerRecord<>(topic, partition, timestamp, key, value);
    if (n % 4 == 0) {
      record.headers().add("trace", binary).add("trace", utf8("again")).add("größe", null);
    }
    return record;
  }

  /// Uses a new producer id.
  private void produceInSequence(KafkaClients kafka, int count) throws Exception {
    TopicPartition partition = new TopicPartition("payments", 0);
    String leader = kafka.leader(partition.topic());
    long producerId = SequencedProducer.newProducerId(leader);
    for (int sequence = 0; sequence < count; sequence++) {
      SequencedProducer.Reply reply =
          SequencedProducer.send(leader, partition.topic(), producerId, sequence);
      if (reply.errorCode() != 0) {
        throw new AssertionError("sequence " + sequence + " was refused: " + reply);
      }
      byte[] value = SequencedProducer.value(sequence);
      contents.add(line("sequence", partition.topic(), producerId, sequence, reply.offset()));
      contents.add(
          ClusterContents.recordLine(
              partition, reply.offset(), SequencedProducer.TIMESTAMP, null, value, List.of()));
    }
  }

  private void useWalrus(KafkaClients kafka, String address) throws Exception {
    int written = 6;
    int received = 2;
    try (WalrusClient walrus = new WalrusClient(address)) {
      walrus.expect("REGISTER " + WALRUS_TOPIC, "OK");
      for (int n = 0; n < written; n++) {
        walrus.expect("PUT " + WALRUS_TOPIC + " job " + n, "OK");
      }
      for (int n = 0; n < received; n++) {
        walrus.expect("GET " + WALRUS_TOPIC, "OK job " + n);
      }
    }
    TopicPartition partition = new TopicPartition(WALRUS_TOPIC, 0);
    OffsetAndMetadata cursor =
        Await.until(
            "the receipt of the last GET",
            () ->
                Await.result(
                        kafka
                            .admin()
                            .listConsumerGroupOffsets(WALRUS_GROUP)
                            .partitionsToOffsetAndMetadata())
                    .getOrDefault(partition, new OffsetAndMetadata(0)),
            commit -> commit.offset() == received);
    contents.add(line("group", WALRUS_GROUP));
    contents.add(ClusterContents.commitLine(WALRUS_GROUP, partition, cursor));
    listTopic(
        WALRUS_TOPIC,
        kafka.describe(WALRUS_TOPIC).topicId(),
        1,
        Map.of(
            "retention.ms",
            "-1",
            "floe.segment.records",
            "1000000",
            "floe.writer.rotation",
            "roll"));
    // The node chose the timestamps, so only these are read back.
    try (KafkaConsumer<byte[], byte[]> consumer = kafka.consumer(Map.of())) {
      consumer.assign(List.of(partition));
      while (consumer.position(partition) < written) {
        for (ConsumerRecord<byte[], byte[]> record : consumer.poll(Await.TIMEOUT)) {
          byte[] value = utf8("job " + record.offset());
          contents.add(
              ClusterContents.recordLine(
                  partition, record.offset(), record.timestamp(), null, value, List.of()));
        }
      }
    }
  }

  private void useGroups(KafkaClients kafka) throws Exception {
    commit(kafka, EMPTY_GROUP, Map.of("group.protocol", "classic"));
    commit(kafka, "analytics", Map.of("group.protocol", "consumer"));
    set(kafka, KafkaClients.group("analytics"), "consumer.session.timeout.ms", "50000");
    // Static members stay in their group when they close.
    commit(kafka, "static-classic", Map.of("group.protocol", "classic", "group.instance.id", "a"));
    commit(
        kafka, "static-consumer", Map.of("group.protocol", "consumer", "group.instance.id", "b"));

    TopicPartition forgotten = new TopicPartition("orders", 2);
    Await.result(kafka.admin().deleteConsumerGroupOffsets(EMPTY_GROUP, Set.of(forgotten)).all());
    contents.removeIf(line -> line.startsWith(line("commit", EMPTY_GROUP, forgotten)));
    Map<TopicPartition, OffsetAndMetadata> commit = Map.of(forgotten, new OffsetAndMetadata(1));
    Await.result(kafka.admin().alterConsumerGroupOffsets("deleted", commit).all());
    Await.result(kafka.admin().deleteConsumerGroups(List.of("deleted")).all());
  }

  /// Joins the group and commits many times; the last commit counts.
  private void commit(KafkaClients kafka, String group, Map<String, Object> given)
      throws Exception {
    Map<String, Object> settings = new LinkedHashMap<>(given);
    settings.put("group.id", group);
    Map<TopicPartition, OffsetAndMetadata> commits = new LinkedHashMap<>();
    try (KafkaConsumer<byte[], byte[]> consumer = kafka.consumer(settings)) {
      KafkaClients.join(consumer, "orders");
      for (int round = 0; round < 12; round++) {
        for (int partition = 0; partition < 3; partition++) {
          commits.put(
              new TopicPartition("orders", partition),
              new OffsetAndMetadata(random.nextInt(70), partition == 0 ? "round-" + round : ""));
        }
        consumer.commitSync(commits);
      }
    }
    contents.add(line("group", group));
    commits.forEach(
        (partition, commit) -> contents.add(ClusterContents.commitLine(group, partition, commit)));
  }

  @Override
  public void close() throws IOException {
    for (FloeProcess node : nodes) {
      node.close();
    }
    nodes.clear();
  }
}
