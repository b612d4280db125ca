package io.floe.compatibility;

import static io.floe.compatibility.ClusterFixtureWriter.EMPTY_GROUP;
import static io.floe.compatibility.Fixture.line;
import static io.floe.compatibility.Fixture.select;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.adminclient.ClusterAdmin;
import io.floe.adminclient.ClusterConnection;
import io.floe.api.admin.MetadataBackup;
import io.floe.api.admin.UpgradeStatus;
import io.floe.consensus.raft.core.Membership;
import io.floe.consensus.recovery.MetadataCopy;
import io.floe.model.metadata.FeatureLevel;
import io.floe.model.metadata.MetadataState;
import io.floe.model.security.ScramCredential;
import io.floe.model.security.ScramMechanism;
import io.floe.model.security.UserRecord;
import io.floe.security.authentication.ScramCredentials;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;

/// An unpacked fixture of one or three nodes, and the checks that it holds all its contents and
/// takes more, before and after the upgrade is finalized.
final class StoredCluster {
  /// Committed offsets and transactional ids expire after a week by default, and fixtures are older
  /// than that.
  private static final Map<String, String> NO_EXPIRY =
      Map.of(
          "floe.groups.kafka.offsets.retention.minutes",
          Integer.toString(Integer.MAX_VALUE),
          "floe.transactions.id-expiration",
          "36500d");

  private static final boolean IS_FULL = Boolean.getBoolean("floe.test.full");
  private static final String CHECKED_ELSEWHERE =
      "(sequence|level|transactional|open|share|unfinished|schema|schema-again) .*|schedule|keys";
  private static final String APPEND_TIME = "message.timestamp.type=LogAppendTime";

  private final Path directory;

  /// What the cluster must hold now: the fixture's contents and what the test has added.
  final List<String> expected;

  StoredCluster(Path fixture, Path directory) throws IOException {
    this.directory = directory;
    expected = new ArrayList<>(Fixture.unpack(fixture, directory));
  }

  static FloeProcess startOneNode(Path directory, String... options) throws IOException {
    List<String> start = new ArrayList<>(List.of("start", "--cluster", "127.0.0.1:0"));
    start.addAll(
        List.of("--kafka", "127.0.0.1:0", "--walrus", "127.0.0.1:0", "--http", "127.0.0.1:0"));
    start.addAll(List.of("--data-dir", directory.resolve("node-1").toString()));
    NO_EXPIRY.forEach((key, value) -> start.addAll(List.of("--set", key + "=" + value)));
    if (Files.exists(directory.resolve(ClusterFixtureWriter.SECOND_DISK))) {
      start.addAll(List.of("--set", ClusterFixtureWriter.twoDisks(directory)));
    }
    start.addAll(List.of(options));
    return FloeProcess.floe(start);
  }

  /// Starts the three nodes at new addresses, and checks and extends them.
  void openThreeNodes() throws Exception {
    Map<String, String> settings = new HashMap<>(NO_EXPIRY);
    // A pause of the machine must not move leaders under the checks.
    settings.put("floe.replication.peer-timeout", "20 s");
    // The second run opens files of both versions.
    int runs = IS_FULL ? 2 : 1;
    for (int run = 0; run < runs; run++) {
      List<String> seeds =
          List.of(Loopback.freeAddress(), Loopback.freeAddress(), Loopback.freeAddress());
      try (EmbeddedNodes nodes = new EmbeddedNodes(directory, seeds, settings)) {
        List<Future<String>> starts = new ArrayList<>();
        seeds.forEach(address -> starts.add(nodes.start(starts.size() + 1, address)));
        List<String> brokers = new ArrayList<>();
        for (Future<String> start : starts) {
          brokers.add(Await.result(start));
        }
        checkAndExtend(brokers);
      }
    }
  }

  void checkAndExtend(List<String> brokers) throws Exception {
    try (KafkaClients kafka = new KafkaClients(String.join(",", brokers))) {
      DirectRequests.awaitBrokers(brokers);
      checkContents(kafka);
      checkTimeIndex(kafka);
      checkReplicas(kafka, brokers.size());
      checkProducerState(kafka);
      checkShareGroups(kafka);
      if (expected.contains(ScheduleContents.LINE)) {
        ScheduleContents.check(kafka);
      }
      if (expected.contains(KeyContents.LINE)) {
        KeyContents.check(kafka);
      }
      finalizeUpgrade(brokers.getFirst());
      expected.addAll(
          SecurityContents.write(kafka, expected.size(), FeatureLevel.HIGHEST.number()));
      checkPasswords(brokers.getFirst());
      String topic = createTopic(kafka, brokers.size());
      appendToEveryPartition(kafka);
      commitOffset(kafka);
      if (IS_FULL) {
        expected.addAll(TransactionContents.write(kafka, topic, false));
      }
      checkContents(kafka);
    }
  }

  void checkContents(KafkaClients kafka) throws Exception {
    List<String> groups = select(expected, "group").stream().map(words -> words.get(1)).toList();
    TransactionContents.endAll(kafka, expected);
    List<String> unexpected = ClusterContents.read(kafka, groups);
    unexpected.addAll(TransactionContents.read(kafka, expected));
    List<String> missing = new ArrayList<>();
    for (String line : expected) {
      if (!unexpected.remove(line) && !line.matches(CHECKED_ELSEWHERE)) {
        missing.add(line);
      }
    }
    assertThat(missing).as("missing, while these are unexpected: %s", unexpected).isEmpty();
    assertThat(unexpected).as("unexpected").isEmpty();
  }

  /// Looks up the timestamp of each partition's middle record.
  void checkTimeIndex(KafkaClients kafka) throws Exception {
    Map<TopicPartition, OffsetSpec> questions = new HashMap<>();
    Map<TopicPartition, Long> answers = new HashMap<>();
    for (List<String> start : select(expected, "start")) {
      List<List<String>> records = select(expected, line("record", start.get(1)));
      if (!records.isEmpty()) {
        TopicPartition partition = ClusterContents.partition(start.get(1));
        long timestamp = Long.parseLong(records.get(records.size() / 2).get(3));
        questions.put(partition, OffsetSpec.forTimestamp(timestamp));
        answers.put(
            partition,
            records.stream()
                .filter(record -> Long.parseLong(record.get(3)) >= timestamp)
                .map(record -> Long.parseLong(record.get(2)))
                .min(Comparator.naturalOrder())
                .orElseThrow());
      }
    }
    Map<TopicPartition, Long> found = new HashMap<>();
    Await.result(kafka.admin().listOffsets(questions).all())
        .forEach((partition, result) -> found.put(partition, result.offset()));
    assertThat(found).isEqualTo(answers);
  }

  /// Consumers read one replica of each segment; this reads them all.
  private void checkReplicas(KafkaClients kafka, int nodeCount) throws Exception {
    for (int node = 1; node <= nodeCount; node++) {
      assertThat(kafka.verify(node, "fixture", "*"))
          .as("some replicas and no bad ones on node %d", node)
          .singleElement()
          .asString()
          .matches("run\tfixture\tdone\t[1-9]\\d*\t\\d+\t\\d+\t\\d+\t0(\t.*)?");
    }
  }

  private void checkProducerState(KafkaClients kafka) throws Exception {
    List<List<String>> batches = select(expected, "sequence");
    String topic = batches.getFirst().get(1);
    Map<Long, Integer> nextSequences = new HashMap<>();
    for (List<String> batch : batches) {
      long producerId = Long.parseLong(batch.get(2));
      int sequence = Integer.parseInt(batch.get(3));
      assertThat(sendToLeader(kafka, topic, producerId, sequence))
          .as("a duplicate of %s", batch)
          .isEqualTo(new SequencedProducer.Reply(0, Long.parseLong(batch.get(4))));
      nextSequences.put(producerId, sequence + 1);
    }
    assertThat(SequencedProducer.newProducerId(kafka.leader(topic)))
        .isNotIn(nextSequences.keySet());

    TopicPartition partition = new TopicPartition(topic, 0);
    for (Map.Entry<Long, Integer> next : nextSequences.entrySet()) {
      long producerId = next.getKey();
      int sequence = next.getValue();
      assertThat(sendToLeader(kafka, topic, producerId, sequence + 1).errorCode())
          .isEqualTo(SequencedProducer.OUT_OF_ORDER_SEQUENCE_NUMBER);
      long offset = endOffset(partition);
      assertThat(sendToLeader(kafka, topic, producerId, sequence))
          .isEqualTo(new SequencedProducer.Reply(0, offset));
      byte[] value = SequencedProducer.value(sequence);
      expected.add(line("sequence", topic, producerId, sequence, offset));
      expected.add(
          ClusterContents.recordLine(
              partition, offset, SequencedProducer.TIMESTAMP, null, value, List.of()));
    }
  }

  /// Follows the leader as a Kafka client does: a cluster may balance its leaders at any time.
  private static SequencedProducer.Reply sendToLeader(
      KafkaClients kafka, String topic, long producerId, int sequence) throws Exception {
    return Await.until(
        "a response from the leader of " + topic,
        () -> SequencedProducer.send(kafka.leader(topic), topic, producerId, sequence),
        reply -> reply.errorCode() != Errors.NOT_LEADER_OR_FOLLOWER.code());
  }

  /// Only a delivery shows a record's state, so this check can run only once.
  void checkShareGroups(KafkaClients kafka) throws Exception {
    List<String> stored =
        expected.stream().filter(line -> line.matches("(share|unfinished) .*")).toList();
    assertThat(ShareContents.drain(kafka, stored)).containsExactlyInAnyOrderElementsOf(stored);
    expected.removeAll(stored);
  }

  private void finalizeUpgrade(String broker) throws Exception {
    try (ClusterConnection connection = ClusterConnection.connect(broker)) {
      ClusterAdmin cluster = connection.cluster();
      UpgradeStatus status =
          Await.until(
              "all nodes to report their levels",
              cluster::upgradeStatus,
              found -> found.isFinalized() || found.canFinalize());
      assertThat(status.level()).as("feature level").isEqualTo(FeatureLevels.of(expected));
      if (!status.isFinalized()) {
        cluster.finalizeUpgrade(FeatureLevel.HIGHEST.number());
        expected.add(line("level", FeatureLevel.HIGHEST.number()));
      }
    }
  }

  /// No request shows a verifier, but a backup has them.
  private void checkPasswords(String broker) {
    MetadataBackup backup;
    try (ClusterConnection connection = ClusterConnection.connect(broker)) {
      backup = connection.cluster().backupMetadata();
    }
    MetadataState state =
        MetadataCopy.decode(backup.index(), backup.term(), Membership.NONE, backup.state()).state();
    assertThat(state.security().users()).isNotEmpty();
    for (UserRecord user : state.security().users().values()) {
      String password = SecurityContents.password(user.name());
      for (ScramCredential stored : user.credentials()) {
        ScramMechanism mechanism = stored.mechanism();
        int iterations = stored.iterations();
        byte[] salted =
            ScramCredentials.saltedPassword(mechanism, password, stored.salt(), iterations);
        assertThat(stored)
            .as(user.name())
            .isEqualTo(ScramCredentials.ofSalted(mechanism, salted, stored.salt(), iterations));
      }
    }
  }

  /// Uses a setting that needs feature level 2.
  private String createTopic(KafkaClients kafka, int replicas) throws Exception {
    String name = "added." + expected.size();
    NewTopic topic =
        new NewTopic(name, 1, (short) replicas)
            .configs(Map.of("message.timestamp.type", "LogAppendTime"));
    Object id = Await.result(kafka.admin().createTopics(List.of(topic)).topicId(name));
    expected.add(line("topic", name, id, 1, replicas));
    expected.add(line("config TOPIC", name, APPEND_TIME));
    expected.add(line("start", new TopicPartition(name, 0), 0));
    return name;
  }

  void appendToEveryPartition(KafkaClients kafka) throws Exception {
    byte[] text = Fixture.utf8("added");
    long sent = System.currentTimeMillis() - 60_000;
    Map<TopicPartition, Future<RecordMetadata>> acks = new HashMap<>();
    try (KafkaProducer<byte[], byte[]> producer = kafka.producer(Map.of())) {
      for (List<String> start : select(expected, "start")) {
        TopicPartition to = ClusterContents.partition(start.get(1));
        acks.put(
            to, producer.send(new ProducerRecord<>(to.topic(), to.partition(), sent, text, text)));
      }
    }
    for (Map.Entry<TopicPartition, Future<RecordMetadata>> ack : acks.entrySet()) {
      RecordMetadata stored = Await.result(ack.getValue());
      long offset = stored.offset();
      if (expected.contains(line("transactional", ack.getKey()))) {
        // Markers take offsets too, and a new coordinator may repeat one.
        assertThat(offset).as("%s", ack.getKey()).isGreaterThanOrEqualTo(endOffset(ack.getKey()));
      } else {
        assertThat(offset).as("%s", ack.getKey()).isEqualTo(endOffset(ack.getKey()));
      }
      assertThat(stored.timestamp() != sent)
          .as("%s has the node's timestamp", ack.getKey())
          .isEqualTo(expected.contains(line("config TOPIC", stored.topic(), APPEND_TIME)));
      expected.add(
          ClusterContents.recordLine(
              ack.getKey(), offset, stored.timestamp(), text, text, List.of()));
    }
  }

  private void commitOffset(KafkaClients kafka) throws Exception {
    TopicPartition partition = new TopicPartition("orders", 0);
    OffsetAndMetadata commit = new OffsetAndMetadata(endOffset(partition), "added");
    Await.result(
        kafka.admin().alterConsumerGroupOffsets(EMPTY_GROUP, Map.of(partition, commit)).all());
    expected.removeIf(line -> line.startsWith(line("commit", EMPTY_GROUP, partition, "")));
    expected.add(ClusterContents.commitLine(EMPTY_GROUP, partition, commit));
  }

  private long endOffset(TopicPartition partition) {
    long start = Long.parseLong(select(expected, line("start", partition)).getFirst().get(2));
    return select(expected, line("record", partition)).stream()
        .mapToLong(record -> Long.parseLong(record.get(2)) + 1)
        .max()
        .orElse(start);
  }
}
