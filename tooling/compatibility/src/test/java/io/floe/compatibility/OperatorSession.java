package io.floe.compatibility;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.concurrent.Future;
import java.util.function.Predicate;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;

/// Takes a cluster through the states in which each JSON field, exit code and admin operation
/// shows: one node in use, a damaged segment, three nodes, and the loss of one.
final class OperatorSession {
  /// A pause of the machine must not make a node count as down. The crash signal finds a dead one.
  private static final String PEER_TIMEOUT = "20s";

  private static final Map<String, String> SETTINGS =
      Map.of(
          "floe.replication.peer-timeout",
          PEER_TIMEOUT,
          "floe.groups.partitions",
          "1",
          "floe.groups.replication-factor",
          "1",
          "floe.groups.kafka.group.initial.rebalance.delay.ms",
          "0");

  private final Path directory;
  private final KafkaClients kafka;
  private final Operator floe;
  private final AdminConfigs configs;

  private OperatorSession(Path directory, KafkaClients kafka, Operator floe) {
    this.directory = directory;
    this.kafka = kafka;
    this.floe = floe;
    this.configs = new AdminConfigs(kafka, floe.facts());
  }

  static SortedSet<String> observe(Path directory) throws Exception {
    String seed = Loopback.freeAddress();
    try (EmbeddedNodes nodes = new EmbeddedNodes(directory, List.of(seed), SETTINGS)) {
      String bootstrap = Await.result(nodes.start(1, seed));
      try (Operator floe = new Operator(bootstrap);
          KafkaClients kafka = new KafkaClients(bootstrap)) {
        OperatorSession session = new OperatorSession(directory, kafka, floe);
        session.misuse();
        session.useTopics();
        session.useGroups();
        session.damageASegment();
        session.growAndLoseANode(nodes, seed, bootstrap);
        return floe.facts();
      }
    }
  }

  /// The outputs that take long to bring about.
  static SortedSet<String> observeSlow(Path directory) throws Exception {
    String seed = Loopback.freeAddress();
    try (EmbeddedNodes nodes = new EmbeddedNodes(directory, List.of(seed), SETTINGS)) {
      String bootstrap = Await.result(nodes.start(1, seed));
      try (Operator floe = new Operator(bootstrap);
          KafkaClients kafka = new KafkaClients(bootstrap)) {
        floe.run("topic create long -r 1 -c floe.segment.records=1");
        OperatorSession session = new OperatorSession(directory, kafka, floe);
        // More segments than are listed.
        session.produceBatches("long", 1_005);
        floe.run("segment list --json --topic long");
        List<String> lines = session.configs.read("floe:segments:long");
        session.configs.noteLine("floe:segments:long", lines, "omitted", 2);
        try (FloeProcess demo = FloeProcess.floe(List.of("demo", "--seconds", "2", "--json"))) {
          floe.noteProcess("demo --seconds 2 --json", demo);
        }
        return floe.facts();
      }
    }
  }

  private void misuse() throws Exception {
    floe.runLocal("--help");
    floe.runLocal("--version");
    floe.runLocal("no-such-command");
    floe.run("topic list --no-such-option");
    floe.run("topic create");
    floe.run("topic create bad/name");
    floe.run("topic create bad -c no.such.setting=1");
    floe.run("topic describe missing");
    floe.run("topic delete missing");
    floe.run("consume missing --until-end");
    floe.run("cluster drain 9");
    floe.runLocal("start --node-id=-1");
    floe.runLocal("start --set floe.no-such-setting=1");
    floe.runLocal("inspect segment", directory.resolve("missing").toString());
  }

  private void useTopics() throws Exception {
    floe.run("topic create orders --json -p 2 -r 1 -c floe.segment.records=2");
    floe.run("topic create orders");
    floe.run("topic create defaults -r 2");
    kafka.alter(KafkaClients.topic("defaults"), OpType.SET, "floe.replicas.wished", "3");
    configs.noteTopicSettings("defaults");
    floe.run("topic describe defaults --json");
    floe.run("topic alter defaults -p 2");
    floe.run("topic alter defaults -c retention.ms=1000000");
    floe.run("topic alter defaults --delete-config retention.ms");
    floe.run("topic delete defaults");
    floe.pipeInto("produce orders --json -p 1 -k : -H name=value --acks all", "key:value\n");
    produceBatches("orders", 3);
    floe.run("topic list --json");
    floe.run("topic describe orders --json");
    floe.run("consume orders --json --from earliest --until-end");
    floe.run("consume orders --from earliest --count 1 -p 0,1 --print offset,timestamp");
    floe.runWithClosedOutput("consume orders --from earliest --until-end");
    floe.run("segment list --json --topic orders");
    configs.noteLine(
        "floe:segments:orders", configs.read("floe:segments:orders"), "segment\t0", 2, 3);
    floe.run("cluster status --json");
    floe.run("cluster upgrade status --json");
    floe.run("cluster upgrade finalize --json");
    floe.run("doctor --json");
    floe.run("segment verify orders --json");
    configs.noteLine("floe:doctor", configs.read("floe:doctor"), "safe");
    configs.noteOperation(
        "floe.moves", "TOPIC:INDEX:SEGMENT:WRITER:FROM:TO", "orders:0:1:1:1:2", true);
    configs.noteOperation("floe.moves", "MALFORMED", "orders", false);
    configs.noteOperation("floe.verify", "TOKEN:UNKNOWN-TOPIC", "token:missing", false);
  }

  /// Appends to partition 0: alternately nulls, and bytes that are not UTF-8.
  private void produceBatches(String topic, int count) throws Exception {
    try (KafkaProducer<byte[], byte[]> producer = kafka.producer(Map.of("linger.ms", 0))) {
      for (int n = 0; n < count; n++) {
        byte[] bytes = n % 2 == 0 ? null : new byte[] {-1};
        ProducerRecord<byte[], byte[]> record = new ProducerRecord<>(topic, 0, bytes, bytes);
        record.headers().add("name", bytes);
        Await.result(producer.send(record));
      }
    }
  }

  private void useGroups() throws Exception {
    try (KafkaConsumer<byte[], byte[]> member =
        kafka.consumer(Map.of("group.id", "billing", "group.instance.id", "first"))) {
      KafkaClients.join(member, "orders");
      member.commitSync(Map.of(new TopicPartition("orders", 0), new OffsetAndMetadata(1)));
      floe.run("group list --json");
      floe.run("group describe billing --json");
      floe.run("group delete billing");
    }
    floe.run("group reset audit --json --topic orders --to earliest");
    floe.run("group reset audit --json --topic orders -p 0,1 --to latest --dry-run");
    floe.run("group describe audit --json");
    floe.run("group delete audit");
  }

  private void damageASegment() throws Exception {
    String id =
        floe.run("topic create damaged --json -r 1 -c floe.segment.records=2")
            .getFirst()
            .path("id")
            .asText();
    produceBatches("damaged", 3);
    Path file = sealedFile(id);
    List<JsonNode> lines =
        floe.runLocal("inspect segment --json --batches --records", file.toString());
    JsonNode batch = lines.getFirst();
    try (RandomAccessFile bytes = new RandomAccessFile(file.toFile(), "rw")) {
      bytes.seek(batch.path("position").asLong() + batch.path("sizeBytes").asLong() - 2);
      bytes.write('?');
    }
    floe.runLocal("inspect segment --json", file.toString());
    floe.run("segment verify damaged --json");
    List<String> report = kafka.verify(1, "token", "damaged");
    configs.noteLine("floe.verify.report", report, "run", 5);
    configs.noteLine("floe.verify.report", report, "copy", 4, 8);
    floe.run("topic delete damaged");

    int gzip = 1;
    Path undecodable = Files.write(directory.resolve("0.log"), SequencedProducer.batch(1, 0, gzip));
    floe.runLocal("inspect segment --records --json", undecodable.toString());
  }

  /// The file of a topic's first segment, once it has its footer.
  private Path sealedFile(String topicId) throws Exception {
    String store = directory.resolve("node-1/store").toString();
    List<JsonNode> files =
        Await.until(
            "a sealed segment file",
            () ->
                floe.peek("inspect segment --json", store).stream()
                    .filter(file -> file.path("topic").asText().equals(topicId))
                    .filter(file -> file.path("endSource").asText().equals("footer"))
                    .toList(),
            found -> !found.isEmpty());
    return Path.of(files.getFirst().path("file").asText());
  }

  private void growAndLoseANode(EmbeddedNodes nodes, String seed, String first) throws Exception {
    String secondAddress = Loopback.freeAddress();
    Future<String> second = nodes.start(2, secondAddress);
    Path dataDir = directory.toRealPath().resolve("node-3");
    List<String> start =
        new ArrayList<>(List.of("start", "--node-id", "3", "--seeds", seed + "," + secondAddress));
    for (String listener : List.of("--cluster", "--kafka", "--walrus")) {
      start.addAll(List.of(listener, "127.0.0.1:0"));
    }
    start.addAll(List.of("--set", "floe.replication.peer-timeout=" + PEER_TIMEOUT));
    Map<String, String> environment =
        Map.of("FLOE_DATA_DIR", dataDir.toString(), "WALRUS_MAX_SEGMENT_ENTRIES", "7");
    int lost;
    try (FloeProcess third = FloeProcess.start(FloeProcess.MAIN, start, environment)) {
      JsonNode ready = third.awaitReady();
      DirectRequests.awaitBrokers(
          List.of(first, Await.result(second), ready.path("kafka").asText()));
      floe.facts().addAll(JsonFields.of("READY", ready));
      floe.facts()
          .add(
              "FLOE_DATA_DIR is used: "
                  + ready.path("dataDir").asText().equals(dataDir.toString()));
      floe.runLocal(
          "start --cluster 127.0.0.1:0 --kafka 127.0.0.1:0 --data-dir", dataDir.toString());
      Await.until(
          "a metadata quorum that can lose node 3",
          () -> floe.run("doctor --json").getFirst().path("safeToStop"),
          safe -> safe.valueStream().anyMatch(node -> node.asInt() == 3));
      rebalance();
      lost = createPartitionOn(3);
      try (WalrusClient walrus = new WalrusClient(ready.path("walrus").asText())) {
        walrus.expect("REGISTER jobs", "OK");
      }
      String records =
          Await.known(
              "jobs", () -> kafka.config(KafkaClients.topic("jobs"), "floe.segment.records"));
      floe.facts().add("WALRUS_MAX_SEGMENT_ENTRIES=7 gives floe.segment.records=" + records);
    }
    DirectRequests.awaitBrokers(List.of(first, Await.result(second)));
    forceSeal(lost);
    configs.noteDraining();
  }

  /// Gives node 1 a fourth partition to lead: too few for automatic balancing, enough by hand.
  private void rebalance() throws Exception {
    floe.run("topic create moved -r 3");
    JsonNode segment =
        Await.until(
                "a segment",
                () -> floe.run("segment list --json --topic moved"),
                all -> !all.isEmpty())
            .getLast();
    String move = "moved:0:" + segment.path("segment").asLong() + ":1";
    int writer = segment.path("writer").asInt();
    kafka.alter(KafkaClients.broker(writer), OpType.APPEND, "floe.moves", move);
    Await.until(
        "node 1 to write the partition",
        () -> Await.known("moved", () -> configs.read("floe:segments:moved")).getLast(),
        line -> line.contains("\topen\t1\t"));
    List<String> plan =
        Await.until(
            "a planned move", () -> configs.read("floe:rebalance"), moves -> !moves.isEmpty());
    configs.noteLine("floe:rebalance", plan, "moved", 2, 4);
    runUntilItPrints("cluster rebalance --json --dry-run", line -> line.has("to"));
    runUntilItPrints("cluster rebalance --json", line -> line.path("made").asBoolean());
  }

  /// Returns the partition of the new topic `lost` whose only replica is on `node`.
  private int createPartitionOn(int node) throws Exception {
    floe.run("topic create lost -p 3 -r 1");
    // Placement chooses the nodes, and it avoids one that was slow a moment ago.
    return Await.until(
            "a partition on node " + node,
            () -> {
              List<TopicPartitionInfo> all =
                  Await.known("lost", () -> kafka.describe("lost")).partitions();
              List<TopicPartitionInfo> there =
                  all.stream().filter(each -> each.replicas().getFirst().id() == node).toList();
              if (there.isEmpty()) {
                Map<String, NewPartitions> more =
                    Map.of("lost", NewPartitions.increaseTo(all.size() + 1));
                Await.result(kafka.admin().createPartitions(more).all());
              }
              return there;
            },
            there -> !there.isEmpty())
        .getFirst()
        .partition();
  }

  private void forceSeal(int partition) throws Exception {
    List<String> doctor =
        Await.until(
            "the loss of node 3",
            () ->
                configs.read("floe:doctor").stream()
                    .filter(line -> line.contains("\tlost"))
                    .toList(),
            lines -> lines.stream().anyMatch(line -> line.startsWith("ERROR\tNOT_WRITABLE")));
    configs.noteLine("floe:doctor", doctor, "ERROR\tNOT_WRITABLE", 3, 4, 5, 6);
    runUntilItPrints("doctor --json", report -> report.toString().contains("NOT_WRITABLE"));
    floe.run("segment verify --all --json");
    floe.run("cluster force-seal --lost-node 3,4");

    String name = "lost:" + partition;
    configs.noteOperation("floe.force.seal", "TOPIC:INDEX:REASON", name + ":burnt", false);
    configs.noteOperation("floe.give.up", "TOPIC:INDEX:NODES:REASON", name + ":3:burnt", true);
    List<String> segments =
        Await.until(
            "a gap",
            () -> Await.known("lost", () -> configs.read("floe:segments:lost")),
            lines -> lines.stream().anyMatch(line -> line.startsWith("gap")));
    configs.noteLine("floe:segments:lost", segments, "gap", 1, 2, 4);
    runUntilItPrints("segment list --json --topic lost", line -> line.has("gapFrom"));
  }

  /// A command asks any node, and that node may not yet have applied what another has shown.
  private void runUntilItPrints(String command, Predicate<JsonNode> line) throws Exception {
    Await.until("floe " + command, () -> floe.run(command), all -> all.stream().anyMatch(line));
  }
}
