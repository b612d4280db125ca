package io.floe.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.Deserializer;
import org.apache.kafka.common.serialization.LongDeserializer;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.streams.CloseOptions;
import org.apache.kafka.streams.CloseOptions.GroupMembershipOperation;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.kstream.Grouped;
import org.apache.kafka.streams.kstream.Produced;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.kafka.CommitterSettings;
import org.apache.pekko.kafka.ConsumerMessage;
import org.apache.pekko.kafka.ConsumerSettings;
import org.apache.pekko.kafka.ProducerMessage;
import org.apache.pekko.kafka.ProducerSettings;
import org.apache.pekko.kafka.Subscriptions;
import org.apache.pekko.kafka.javadsl.Consumer;
import org.apache.pekko.kafka.javadsl.Producer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Libraries that people build on Kafka's clients, unchanged, against a node in its own process.
@Tag("full")
final class StreamLibrariesMultiJvmTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(90);
  private static final int RECORDS = 3_000;

  @RegisterExtension final Nodes nodes = new Nodes();
  @TempDir Path dir;

  @BeforeEach
  void startNode() throws Exception {
    nodes.start(dir.resolve("node"));
  }

  /// Its state is lost in between, so that the second life begins with what the log has of it. The
  /// topics in between are made by the application (classic) or by its group's coordinator
  /// (streams, KIP-1071).
  @ParameterizedTest
  @ValueSource(strings = {"classic", "streams"})
  void kafkaStreamsCountsWordsAndRestoresTheCounts(String protocol) throws Exception {
    createTopics("words", "counts");
    produce("words", IntStream.range(0, RECORDS).mapToObj(i -> "w" + i % 7).toList());
    try (KafkaStreams app = wordCount(protocol, dir.resolve("first"))) {
      app.start();
      awaitCounts(RECORDS);
      app.close(CloseOptions.groupMembershipOperation(GroupMembershipOperation.LEAVE_GROUP));
    }
    produce("words", IntStream.range(0, RECORDS).mapToObj(i -> "w" + i % 7).toList());
    try (KafkaStreams app = wordCount(protocol, dir.resolve("second"))) {
      app.start();
      awaitCounts(2 * RECORDS);
    }
  }

  private KafkaStreams wordCount(String protocol, Path state) {
    StreamsBuilder builder = new StreamsBuilder();
    builder.<String, String>stream("words")
        // Another key: through a topic of the application's own.
        .groupBy((key, word) -> word, Grouped.as("by-word"))
        .count()
        .toStream()
        .to("counts", Produced.with(Serdes.String(), Serdes.Long()));
    Properties config = new Properties();
    config.put(StreamsConfig.APPLICATION_ID_CONFIG, "word-count");
    config.put(StreamsConfig.BOOTSTRAP_SERVERS_CONFIG, nodes.bootstrap());
    config.put(StreamsConfig.STATE_DIR_CONFIG, state.toString());
    config.put(StreamsConfig.DEFAULT_KEY_SERDE_CLASS_CONFIG, Serdes.StringSerde.class);
    config.put(StreamsConfig.DEFAULT_VALUE_SERDE_CLASS_CONFIG, Serdes.StringSerde.class);
    config.put(StreamsConfig.PROCESSING_GUARANTEE_CONFIG, StreamsConfig.AT_LEAST_ONCE);
    config.put(StreamsConfig.COMMIT_INTERVAL_MS_CONFIG, 100);
    config.put(ConsumerConfig.AUTO_OFFSET_RESET_CONFIG, "earliest");
    config.put(StreamsConfig.GROUP_PROTOCOL_CONFIG, protocol);
    return new KafkaStreams(builder.build(), config);
  }

  private void awaitCounts(long total) {
    Map<String, Long> counts = new TreeMap<>();
    long end = System.nanoTime() + TIMEOUT.toNanos();
    try (KafkaConsumer<String, Long> consumer = reader("counts", new LongDeserializer())) {
      while (counts.values().stream().mapToLong(Long::longValue).sum() < total) {
        assertThat(System.nanoTime()).as("counted until now: " + counts).isLessThan(end);
        for (ConsumerRecord<String, Long> record : consumer.poll(Duration.ofMillis(200))) {
          counts.put(record.key(), record.value());
        }
      }
    }
    assertThat(counts).hasSize(7);
    assertThat(counts.values().stream().mapToLong(Long::longValue).sum()).isEqualTo(total);
  }

  @Test
  void pekkoConnectorsKafkaCopiesATopicAndGoesOnWhereItCommitted() throws Exception {
    createTopics("from", "to");
    List<String> first = IntStream.range(0, RECORDS).mapToObj(i -> "a" + i).toList();
    List<String> second = IntStream.range(0, RECORDS).mapToObj(i -> "b" + i).toList();
    ActorSystem system =
        ActorSystem.create(
            "connectors",
            ConfigFactory.parseString(
                    """
                    pekko.actor.provider = local
                    # JDK 25's fork-join pool starves actors otherwise.
                    pekko.actor.default-dispatcher.fork-join-executor.minimum-runnable = -1
                    pekko.actor.internal-dispatcher.fork-join-executor.minimum-runnable = -1
                    """)
                .withFallback(ConfigFactory.load()));
    try {
      produce("from", first);
      copyUntil(system, first.size());
      produce("from", second);
      copyUntil(system, first.size() + second.size());
    } finally {
      system.terminate();
      system.getWhenTerminated().toCompletableFuture().get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }
    List<String> all = new ArrayList<>(first);
    all.addAll(second);
    assertThat(read("to", all.size())).isEqualTo(all);
  }

  /// Copies as a group with committed offsets until so many are there, then stops and commits.
  private void copyUntil(ActorSystem system, int count) throws Exception {
    ConsumerSettings<String, String> consumer =
        ConsumerSettings.create(system, new StringDeserializer(), new StringDeserializer())
            .withBootstrapServers(nodes.bootstrap())
            .withGroupId("copier")
            // The draining control waits for the stream itself.
            .withStopTimeout(Duration.ZERO)
            .withProperty(ConsumerConfig.AUTO_OFFSET_RESET_CONFIG, "earliest");
    ProducerSettings<String, String> producer =
        ProducerSettings.create(system, new StringSerializer(), new StringSerializer())
            .withBootstrapServers(nodes.bootstrap());
    Consumer.DrainingControl<?> control =
        Consumer.committableSource(consumer, Subscriptions.topics("from"))
            .map(StreamLibrariesMultiJvmTest::copyOf)
            .toMat(
                Producer.committableSink(
                    producer,
                    CommitterSettings.create(system).withMaxInterval(Duration.ofMillis(200))),
                Consumer::createDrainingControl)
            .run(system);
    assertThat(read("to", count)).hasSize(count);
    control
        .drainAndShutdown(system.dispatcher())
        .toCompletableFuture()
        .get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
  }

  private static ProducerMessage.Envelope<String, String, ConsumerMessage.Committable> copyOf(
      ConsumerMessage.CommittableMessage<String, String> message) {
    return ProducerMessage.single(
        new ProducerRecord<>("to", message.record().value()), message.committableOffset());
  }

  // ---- the plain clients

  private void createTopics(String... names) throws Exception {
    try (Admin admin =
        Admin.create(Map.of(AdminClientConfig.BOOTSTRAP_SERVERS_CONFIG, nodes.bootstrap()))) {
      admin
          .createTopics(
              List.of(names).stream().map(name -> new NewTopic(name, 1, (short) 1)).toList())
          .all()
          .get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }
  }

  private void produce(String topic, List<String> values) {
    try (KafkaProducer<String, String> producer =
        new KafkaProducer<>(
            Map.of(ProducerConfig.BOOTSTRAP_SERVERS_CONFIG, nodes.bootstrap()),
            new StringSerializer(),
            new StringSerializer())) {
      for (String value : values) {
        var _ = producer.send(new ProducerRecord<>(topic, value));
      }
    }
  }

  /// Reads until so many are there, and a moment longer: there may be more than should be.
  private List<String> read(String topic, int count) {
    List<String> read = new ArrayList<>();
    long end = System.nanoTime() + TIMEOUT.toNanos();
    try (KafkaConsumer<String, String> consumer = reader(topic, new StringDeserializer())) {
      while (read.size() < count) {
        assertThat(System.nanoTime()).as("read until now: " + read.size()).isLessThan(end);
        consumer.poll(Duration.ofMillis(200)).forEach(record -> read.add(record.value()));
      }
      consumer.poll(Duration.ofMillis(300)).forEach(record -> read.add(record.value()));
    }
    return read;
  }

  private <V> KafkaConsumer<String, V> reader(String topic, Deserializer<V> values) {
    KafkaConsumer<String, V> consumer =
        new KafkaConsumer<>(
            Map.of(ConsumerConfig.BOOTSTRAP_SERVERS_CONFIG, nodes.bootstrap()),
            new StringDeserializer(),
            values);
    TopicPartition partition = new TopicPartition(topic, 0);
    consumer.assign(List.of(partition));
    consumer.seekToBeginning(List.of(partition));
    return consumer;
  }
}
