package io.floe.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.multijvm.Commands.Result;
import io.floe.multijvm.cluster.ClusterOptions;
import io.floe.multijvm.cluster.TestCluster;
import io.floe.testsupport.Waits;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Future;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.Metric;
import org.apache.kafka.common.MetricName;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.IntegerDeserializer;
import org.apache.kafka.common.serialization.IntegerSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Three nodes in three racks: the tools of administrators, readers near their copy, and a planned
/// hand-over under load. One cluster for all, since its start takes longest.
@Tag("full")
final class AdminToolsMultiJvmTest {
  private static final String TOOLS = "org.apache.kafka.tools.";
  private static final int PARTITIONS = 3;

  @RegisterExtension final ClusterFixture fixture = new ClusterFixture();

  @Test
  void toolsOfAdministratorsAndReadersInOtherRacks() throws Exception {
    TestCluster cluster = fixture.onLoopback(ClusterOptions.of(3));
    for (int id = 1; id <= 3; id++) {
      cluster.launch(id, "--rack", "rack-" + id);
    }
    cluster.awaitAllReady();
    String bootstrap = cluster.kafka(1);
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", bootstrap))) {
      admin.createTopics(List.of(new NewTopic("t", PARTITIONS, (short) 3))).all().get();
      int records = produceAcrossHandOvers(admin, bootstrap);
      awaitAllCopies(bootstrap);
      readFromTheCopyInTheRack(admin, cluster, records);
      runTools(bootstrap, records / PARTITIONS);
      everyNodeShowsTheSame(cluster);
    }
    whatAStoppedNodeWroteIsWrittenOn(cluster);
    assertThat(cluster.deaths()).isNull();
  }

  /// A steady producer does not notice that each node in turn gives its leaderships away.
  private static int produceAcrossHandOvers(Admin admin, String bootstrap) throws Exception {
    Map<String, Object> settings = new HashMap<>();
    settings.put("bootstrap.servers", bootstrap);
    settings.put("acks", "all");
    settings.put("linger.ms", 2);
    List<Future<RecordMetadata>> sent = new ArrayList<>();
    try (KafkaProducer<Integer, Integer> producer =
        new KafkaProducer<>(settings, new IntegerSerializer(), new IntegerSerializer())) {
      CompletableFuture<Void> handOvers = CompletableFuture.runAsync(() -> drainEachInTurn(admin));
      long began = System.nanoTime();
      for (int i = 0; !handOvers.isDone() || i % PARTITIONS != 0; i++) {
        sent.add(producer.send(new ProducerRecord<>("t", i % PARTITIONS, i, i)));
        if (i % 3 == 0) {
          Thread.sleep(1);
        }
      }
      handOvers.get();
      producer.flush();
      double retries = metric(producer.metrics(), "record-retry-total");
      double errors = metric(producer.metrics(), "record-error-total");
      System.out.printf(
          "RESULT 3 hand-overs under load: %d records in %d ms, %.0f sent again, %.0f failed,"
              + " slowest request %.0f ms%n",
          sent.size(),
          (System.nanoTime() - began) / 1_000_000,
          retries,
          errors,
          metric(producer.metrics(), "request-latency-max"));
      assertThat(errors).isZero();
    }
    Map<Integer, Long> next = new HashMap<>();
    for (int i = 0; i < sent.size(); i++) {
      // Each once, and in order.
      assertThat(sent.get(i).get().offset())
          .isEqualTo(next.merge(i % PARTITIONS, 1L, Long::sum) - 1);
    }
    return sent.size();
  }

  private static void drainEachInTurn(Admin admin) {
    try {
      Thread.sleep(1_000);
      for (int node = 1; node <= 3; node++) {
        drain(admin, AlterConfigOp.OpType.SET, Integer.toString(node));
        awaitNoLeader(admin, node);
        Thread.sleep(1_000);
      }
      drain(admin, AlterConfigOp.OpType.DELETE, "");
    } catch (Exception e) {
      throw new CompletionException(e);
    }
  }

  private static void drain(Admin admin, AlterConfigOp.OpType type, String nodes) throws Exception {
    admin
        .incrementalAlterConfigs(
            Map.of(
                new ConfigResource(ConfigResource.Type.BROKER, ""),
                List.of(new AlterConfigOp(new ConfigEntry("floe.draining.nodes", nodes), type))))
        .all()
        .get();
  }

  private static void awaitNoLeader(Admin admin, int node) throws Exception {
    Waits.awaitSlowly(Duration.ofMinutes(1))
        .untilAsserted(() -> assertThat(leaders(admin)).doesNotContainValue(node));
  }

  private static Map<Integer, Integer> leaders(Admin admin) throws Exception {
    Map<Integer, Integer> leaders = new TreeMap<>();
    admin
        .describeTopics(List.of("t"))
        .allTopicNames()
        .get()
        .values()
        .forEach(
            topic ->
                topic
                    .partitions()
                    .forEach(
                        p -> {
                          Node leader = p.leader();
                          leaders.put(p.partition(), leader == null ? -1 : leader.id());
                        }));
    return leaders;
  }

  private static double metric(Map<MetricName, ? extends Metric> metrics, String name) {
    return metrics.values().stream()
        .filter(m -> m.metricName().name().equals(name))
        .filter(m -> !m.metricName().tags().containsKey("topic"))
        .filter(m -> !m.metricName().tags().containsKey("node-id"))
        .mapToDouble(m -> (Double) m.metricValue())
        .max()
        .orElse(0);
  }

  /// Segments that were written while a node was drained have no copy there until it is made.
  private static void awaitAllCopies(String bootstrap) {
    Waits.awaitSlowly(Duration.ofMinutes(1))
        .until(
            () -> Commands.floe("", "doctor", "-b", bootstrap), doctor -> doctor.exitCode() == 0);
  }

  /// Nearly all bytes come from the node in the consumer's rack, whoever the leaders are.
  private static void readFromTheCopyInTheRack(Admin admin, TestCluster cluster, int records)
      throws Exception {
    Map<Integer, Integer> leaders = leaders(admin);
    for (int rack = 1; rack <= 3; rack++) {
      Map<String, Object> settings = new HashMap<>();
      settings.put("bootstrap.servers", cluster.kafka(1));
      settings.put("client.rack", "rack-" + rack);
      settings.put("auto.offset.reset", "none");
      Map<Integer, Long> next = new HashMap<>();
      try (KafkaConsumer<Integer, Integer> consumer =
          new KafkaConsumer<>(settings, new IntegerDeserializer(), new IntegerDeserializer())) {
        List<TopicPartition> all = new ArrayList<>();
        for (int p = 0; p < PARTITIONS; p++) {
          all.add(new TopicPartition("t", p));
        }
        consumer.assign(all);
        all.forEach(partition -> consumer.seek(partition, 0));
        long deadline = System.nanoTime() + 60_000_000_000L;
        int read = 0;
        while (read < records) {
          assertThat(System.nanoTime()).as(read + " read").isLessThan(deadline);
          for (ConsumerRecord<Integer, Integer> record : consumer.poll(Duration.ofMillis(200))) {
            assertThat(record.offset())
                .isEqualTo(next.merge(record.partition(), 1L, Long::sum) - 1);
            assertThat(record.value())
                .isEqualTo((int) record.offset() * PARTITIONS + record.partition());
            read++;
          }
        }
        Map<String, Double> bytes = new TreeMap<>();
        consumer
            .metrics()
            .forEach(
                (name, metric) -> {
                  if (name.name().equals("incoming-byte-total")
                      && name.tags().getOrDefault("node-id", "").matches("node-[0-9]+")) {
                    bytes.put(name.tags().get("node-id"), (Double) metric.metricValue());
                  }
                });
        System.out.println(
            "RESULT consumer in rack " + rack + ", leaders " + leaders + ": bytes " + bytes);
        double near = bytes.getOrDefault("node-" + rack, 0.0);
        double all3 = bytes.values().stream().mapToDouble(b -> b).sum();
        assertThat(near).isGreaterThan(0.8 * all3);
      }
    }
  }

  private static Result tool(String bootstrap, String name, String... arguments)
      throws InterruptedException {
    List<String> all = new ArrayList<>(List.of("--bootstrap-server", bootstrap));
    all.addAll(List.of(arguments));
    return Commands.kafkaTool("", name, all.toArray(new String[0]));
  }

  private static void copiesAreAddedByKafkasToolAndRemovedByOurs(String bootstrap)
      throws Exception {
    Path plan = Files.createTempFile("floe-test-", ".json");
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", bootstrap))) {
      admin.createTopics(List.of(new NewTopic("few", 1, (short) 1))).all().get();
      Files.writeString(
          plan,
          "{\"version\":1,\"partitions\":"
              + "[{\"topic\":\"few\",\"partition\":0,\"replicas\":[1,2,3]}]}");
      assertThat(
              tool(
                      bootstrap,
                      TOOLS + "reassign.ReassignPartitionsCommand",
                      "--execute",
                      "--reassignment-json-file",
                      plan.toString())
                  .ok()
                  .out())
          .contains("Successfully started partition reassignment for few-0");
      awaitReplicas(admin, "few", 3);
      tool(
              bootstrap,
              TOOLS + "reassign.ReassignPartitionsCommand",
              "--verify",
              "--reassignment-json-file",
              plan.toString())
          .ok();
      Commands.floe("", "topic", "alter", "few", "--replicas", "1", "--bootstrap", bootstrap).ok();
      awaitReplicas(admin, "few", 1);
      admin.deleteTopics(List.of("few")).all().get();
    } finally {
      Files.delete(plan);
    }
  }

  private static void awaitReplicas(Admin admin, String topic, int count) {
    Waits.awaitSlowly(Duration.ofMinutes(1))
        .alias("replicas of " + topic)
        .until(
            () ->
                Objects.requireNonNull(
                        admin.describeTopics(List.of(topic)).allTopicNames().get().get(topic))
                    .partitions()
                    .getFirst()
                    .isr(),
            isr -> isr.size() == count);
  }

  /// By Kafka's tool, and by librdkafka, which shares no code with it.
  private static void everyNodeShowsTheSame(TestCluster cluster) throws Exception {
    String missing = Commands.missingKcat();
    if (missing != null) {
      System.out.println("SKIPPED kcat through each node: " + missing);
    }
    Set<List<String>> shownByTool = new HashSet<>();
    Set<List<String>> shownByKcat = new HashSet<>();
    for (int id : cluster.ids()) {
      String node = cluster.kafka(id);
      shownByTool.add(tool(node, TOOLS + "TopicCommand", "--describe").ok().lines());
      if (missing == null) {
        List<String> lines = Commands.run("", List.of("kcat", "-b", node, "-L")).ok().lines();
        // The first line says whom it asked, and so does the controller: any node takes changes.
        shownByKcat.add(
            lines.subList(1, lines.size()).stream()
                .map(line -> line.replace(" (controller)", ""))
                .toList());
      }
    }
    assertThat(shownByTool).as("what kafka-topics shows").hasSize(1);
    assertThat(shownByTool.iterator().next().toString()).contains("Topic: t", "PartitionCount: 3");
    if (missing == null) {
      assertThat(shownByKcat).as("what kcat shows").hasSize(1);
      assertThat(shownByKcat.iterator().next().toString())
          .contains("3 brokers", "topic \"t\" with 3 partitions");
    }
  }

  /// The others know the next writers before the process ends, not when they miss it.
  private static void whatAStoppedNodeWroteIsWrittenOn(TestCluster cluster) throws Exception {
    int stopped;
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.kafka(1)))) {
      stopped = leaders(admin).values().iterator().next();
    }
    assertThat(cluster.stop(stopped, Nodes.STOP_LIMIT)).isZero();
    for (int id : cluster.ids()) {
      try (Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.kafka(id)))) {
        assertThat(leaders(admin)).hasSize(PARTITIONS).doesNotContainValue(stopped);
      }
    }
    kafkaFindsTheMissingCopies(cluster.kafka(cluster.ids().iterator().next()));
  }

  /// Segments that were opened since have all of their own copies, and lack one all the same.
  private static void kafkaFindsTheMissingCopies(String bootstrap) throws Exception {
    long deadline = System.nanoTime() + 60_000_000_000L;
    List<String> found = List.of();
    while (found.size() != PARTITIONS) {
      assertThat(System.nanoTime()).as("found " + found).isLessThan(deadline);
      found =
          tool(
                  bootstrap,
                  TOOLS + "TopicCommand",
                  "--describe",
                  "--topic",
                  "t",
                  "--under-replicated-partitions")
              .ok()
              .lines();
    }
  }

  private static void runTools(String bootstrap, int each) throws Exception {
    String dirs = tool(bootstrap, TOOLS + "LogDirsCommand", "--describe").ok().out();
    Matcher sizes = Pattern.compile("\"partition\":\"t-[0-2]\",\"size\":([0-9]+)").matcher(dirs);
    List<Long> found = new ArrayList<>();
    while (sizes.find()) {
      found.add(Long.parseLong(sizes.group(1)));
    }
    assertThat(found).as("three copies of three partitions").hasSize(9);
    // Each record takes about 15 bytes in its batch.
    assertThat(found).allMatch(size -> size > each * 10L && size < each * 200L);

    assertThat(
            tool(
                    bootstrap,
                    TOOLS + "LeaderElectionCommand",
                    "--election-type",
                    "preferred",
                    "--topic",
                    "t",
                    "--partition",
                    "0")
                .ok()
                .out())
        .contains("Valid replica already elected for partitions t-0");
    tool(
            bootstrap,
            TOOLS + "LeaderElectionCommand",
            "--election-type",
            "preferred",
            "--all-topic-partitions")
        .ok();
    assertThat(tool(bootstrap, TOOLS + "reassign.ReassignPartitionsCommand", "--list").ok().out())
        .contains("No partition reassignments found.");
    copiesAreAddedByKafkasToolAndRemovedByOurs(bootstrap);
    assertThat(tool(bootstrap, TOOLS + "GetOffsetShell", "--topic", "t").ok().out())
        .contains("t:0:" + each, "t:1:" + each, "t:2:" + each);
    assertThat(tool(bootstrap, TOOLS + "AclCommand", "--list").ok().out()).isBlank();
    tool(bootstrap, TOOLS + "FeatureCommand", "describe").ok();
    assertThat(
            tool(
                    bootstrap,
                    "org.apache.kafka.tools.ConfigCommand",
                    "--describe",
                    "--entity-type",
                    "brokers",
                    "--entity-name",
                    "1",
                    "--all")
                .ok()
                .out())
        .contains("broker.rack=rack-1", "log.retention.ms=", "delete.topic.enable=true");
    tool(bootstrap, "org.apache.kafka.tools.ConfigCommand", "--describe", "--entity-type", "users")
        .ok();
    tool(
            bootstrap,
            "org.apache.kafka.tools.ConfigCommand",
            "--describe",
            "--entity-type",
            "clients")
        .ok();
    assertThat(
            Commands.kafkaTool(
                    "", TOOLS + "ClusterTool", "list-endpoints", "--bootstrap-server", bootstrap)
                .ok()
                .out())
        .contains("rack-1", "rack-2", "rack-3");
    Result verified =
        tool(
                bootstrap,
                TOOLS + "VerifiableProducer",
                "--topic",
                "t",
                "--max-messages",
                "500",
                "--acks",
                "-1")
            .ok();
    assertThat(verified.out()).contains("\"acked\":500");
  }
}
