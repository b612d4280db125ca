package io.floe.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.actors.node.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.serialization.BytesDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/// A real Kafka cluster on loopback, whose brokers can be killed and started again. A process of
/// its own is the controller if there are several brokers.
final class SourceKafka implements AutoCloseable {
  private static final int CONTROLLER = 0;

  private final Path directory;
  private final String classPath;
  private final Map<Integer, String> addresses = new TreeMap<>();
  private final Map<Integer, KafkaProgram> running = new HashMap<>();
  private int starts;
  private Admin admin;

  private SourceKafka(Path directory, String classPath) {
    this.directory = directory;
    this.classPath = classPath;
  }

  static SourceKafka start(Path directory, int brokers, String settings) throws Exception {
    return start(directory, Commands.jars(), brokers, "", settings);
  }

  /// One broker whose answers a test compares with Floe's. It can load the test's classes, and
  /// delays a group's first rebalance as Kafka does by default.
  ///
  /// @param listeners more listeners, each after a comma
  static SourceKafka reference(Path directory, String listeners, String settings) throws Exception {
    return start(
        directory,
        System.getProperty("java.class.path"),
        1,
        listeners,
        "offsets.topic.num.partitions=1\ngroup.initial.rebalance.delay.ms=3000\n" + settings);
  }

  /// @param listeners more of a single broker, each after a comma
  static SourceKafka start(
      Path directory, String classPath, int brokers, String listeners, String settings)
      throws Exception {
    SourceKafka kafka = new SourceKafka(Files.createDirectories(directory), classPath);
    try {
      kafka.form(brokers, listeners, settings);
      return kafka;
    } catch (Exception | AssertionError e) {
      kafka.close();
      for (KafkaProgram program : kafka.running.values()) {
        e.addSuppressed(new AssertionError("Kafka's log:\n" + program.log()));
      }
      throw e;
    }
  }

  private void form(int brokers, String listeners, String settings) throws Exception {
    String controller = "127.0.0.1:" + FreePorts.next();
    int first = brokers == 1 ? 1 : CONTROLLER;
    String clusterId = "--cluster-id=" + Uuid.randomUuid();
    for (int id = first; id <= brokers; id++) {
      List<String> roles = new ArrayList<>();
      List<String> own = new ArrayList<>();
      if (id != CONTROLLER) {
        addresses.put(id, "127.0.0.1:" + FreePorts.next());
        roles.add("broker");
        own.add("PLAINTEXT://" + addresses.get(id) + listeners);
      }
      if (id == first) {
        roles.add("controller");
        own.add("CONTROLLER://" + controller);
      }
      Files.writeString(
          config(id),
          """
          process.roles=%s
          node.id=%d
          controller.quorum.voters=%d@%s
          listeners=%s
          controller.listener.names=CONTROLLER
          listener.security.protocol.map=CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,SASL_SSL:SASL_SSL
          log.dirs=%s
          default.replication.factor=%7$d
          offsets.topic.replication.factor=%7$d
          offsets.topic.num.partitions=2
          transaction.state.log.replication.factor=%7$d
          transaction.state.log.num.partitions=2
          transaction.state.log.min.isr=1
          group.initial.rebalance.delay.ms=0
          log.cleaner.dedupe.buffer.size=2097152
          %8$s
          """
              .formatted(
                  String.join(",", roles),
                  id,
                  first,
                  controller,
                  String.join(",", own),
                  data(id),
                  brokers,
                  settings));
      try (KafkaProgram format =
          KafkaProgram.onClassPath(
              classPath,
              directory,
              "format",
              "kafka.tools.StorageTool",
              "format",
              clusterId,
              "-c",
              config(id).toString())) {
        Eventually.eventually(() -> assertThat(format.isAlive()).isFalse());
        assertThat(data(id).resolve("meta.properties")).as(format.log()).exists();
      }
      launch(id);
    }
    admin = Admin.create(Map.of("bootstrap.servers", bootstrap()));
    awaitBrokers();
  }

  private Path config(int id) {
    return directory.resolve("server-" + id + ".properties");
  }

  Path data(int id) {
    return directory.resolve("data-" + id);
  }

  void launch(int id) throws IOException {
    running.put(
        id,
        KafkaProgram.onClassPath(
            classPath,
            directory,
            "kafka-" + id + "-" + starts++,
            "kafka.Kafka",
            config(id).toString()));
  }

  void awaitBrokers() throws Exception {
    Eventually.eventually(
        () -> assertThat(admin.describeCluster().nodes().get()).hasSize(addresses.size()));
  }

  void kill(int id) {
    running.remove(id).close();
  }

  void stop(int id) throws InterruptedException {
    running.remove(id).stop();
  }

  String bootstrap() {
    return String.join(",", addresses.values());
  }

  Admin admin() {
    return admin;
  }

  void create(String topic, int partitions, String... settings) throws Exception {
    Map<String, String> configs = new HashMap<>();
    Stream.of(settings)
        .map(each -> each.split("=", 2))
        .forEach(pair -> configs.put(pair[0], pair[1]));
    NewTopic wanted =
        new NewTopic(topic, Optional.of(partitions), Optional.empty()).configs(configs);
    admin.createTopics(List.of(wanted)).all().get();
    Eventually.eventually(
        () ->
            admin
                .listOffsets(Map.of(new TopicPartition(topic, partitions - 1), OffsetSpec.latest()))
                .all()
                .get());
  }

  /// @param settings as `KEY=VALUE`
  static KafkaProducer<String, String> producer(String bootstrap, String... settings) {
    return new KafkaProducer<>(
        client(bootstrap, settings), new StringSerializer(), new StringSerializer());
  }

  static Map<String, Object> client(String bootstrap, String... settings) {
    Map<String, Object> all = new HashMap<>(Map.of("bootstrap.servers", bootstrap));
    Stream.of(settings).map(each -> each.split("=", 2)).forEach(pair -> all.put(pair[0], pair[1]));
    return all;
  }

  /// What a `read_committed` consumer sees of a topic, with the end of each partition.
  static List<String> committed(String bootstrap, String topic) {
    List<String> lines = new ArrayList<>();
    try (var consumer =
        new KafkaConsumer<>(
            client(bootstrap, "isolation.level=read_committed", "fetch.max.wait.ms=20"),
            new BytesDeserializer(),
            new BytesDeserializer())) {
      for (int index = consumer.partitionsFor(topic).size() - 1; index >= 0; index--) {
        List<TopicPartition> one = List.of(new TopicPartition(topic, index));
        consumer.assign(one);
        consumer.seekToBeginning(one);
        long end = consumer.endOffsets(one).get(one.getFirst());
        while (consumer.position(one.getFirst()) < end) {
          consumer
              .poll(Duration.ofMillis(50))
              .forEach(
                  record ->
                      lines.add(
                          "%s@%s %s %s %s %s %s"
                              .formatted(
                                  one,
                                  record.offset(),
                                  record.timestampType(),
                                  record.timestamp(),
                                  record.key(),
                                  Objects.hashCode(record.value()),
                                  record.headers())));
        }
        lines.add(one + " ends at " + end);
      }
    }
    return lines;
  }

  @Override
  public void close() {
    if (admin != null) {
      admin.close(Duration.ZERO);
    }
    running.values().forEach(KafkaProgram::close);
  }
}
