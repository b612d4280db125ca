package io.floe.multijvm;

import static io.floe.multijvm.AclNode.allow;
import static org.apache.kafka.common.acl.AclOperation.ALL;
import static org.apache.kafka.common.acl.AclOperation.READ;
import static org.apache.kafka.common.acl.AclOperation.WRITE;
import static org.apache.kafka.common.resource.PatternType.LITERAL;
import static org.apache.kafka.common.resource.PatternType.PREFIXED;
import static org.apache.kafka.common.resource.ResourceType.GROUP;
import static org.apache.kafka.common.resource.ResourceType.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.GroupAuthorizationException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.StreamsConfig;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Kafka's clients work with exactly the ACLs that Kafka documents for them.
@Tag("full")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class AuthorizedClientsMultiJvmTest {
  private static final Duration POLL = Duration.ofMillis(100);

  private final Nodes nodes = new Nodes();
  private AclNode node;

  @BeforeAll
  void start(@TempDir Path directory) throws Exception {
    nodes.open(getClass().getSimpleName());
    node = AclNode.startFloe(nodes, directory);
  }

  @AfterAll
  void stop() throws IOException {
    nodes.close(false);
    if (node != null) {
      node.close();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"classic", "consumer"})
  void anIdempotentProducerAndAConsumerGroup(String protocol) throws Exception {
    String topic = "orders-" + protocol;
    node.createTopics(List.of(topic));
    node.grant(List.of(allow(WRITE, TOPIC, LITERAL, topic)));
    produce(node.alice(), topic, "a", "b");

    AclBinding readTopic = allow(READ, TOPIC, LITERAL, topic);
    AclBinding readGroup = allow(READ, GROUP, LITERAL, topic);
    node.grant(List.of(readTopic));
    assertThatThrownBy(() -> consume(node.alice(), protocol, topic, 2))
        .isInstanceOf(GroupAuthorizationException.class);
    node.grant(List.of(readTopic, readGroup));
    assertThat(consume(node.alice(), protocol, topic, 2)).containsExactly("a", "b");
    assertThatThrownBy(() -> produce(node.alice(), topic, "c"))
        .hasCauseInstanceOf(AuthorizationException.class);
    node.grant(List.of(readGroup));
    assertThatThrownBy(() -> consume(node.alice(), protocol, topic, 2))
        .isInstanceOf(TopicAuthorizationException.class);
  }

  /// The topology has a repartition topic and a changelog.
  @ParameterizedTest
  @ValueSource(strings = {"classic", "streams"})
  void aKafkaStreamsApplication(String protocol, @TempDir Path state) throws Exception {
    String in = "words-" + protocol;
    String out = "counts-" + protocol;
    String application = "app-" + protocol;
    node.createTopics(List.of(in, out));
    produce(node.superuser(), in, "a", "b", "a");
    node.grant(
        List.of(
            allow(READ, TOPIC, LITERAL, in),
            allow(WRITE, TOPIC, LITERAL, out),
            allow(ALL, TOPIC, PREFIXED, application),
            allow(READ, GROUP, LITERAL, application)));
    StreamsBuilder builder = new StreamsBuilder();
    builder.<String, String>stream(in)
        .groupBy((_, word) -> word)
        .count()
        .toStream()
        .mapValues((word, count) -> word + count)
        .to(out);
    Properties config = new Properties();
    config.put(StreamsConfig.APPLICATION_ID_CONFIG, application);
    config.put(StreamsConfig.BOOTSTRAP_SERVERS_CONFIG, node.alice());
    config.put(StreamsConfig.STATE_DIR_CONFIG, state.toString());
    config.put(StreamsConfig.DEFAULT_KEY_SERDE_CLASS_CONFIG, Serdes.StringSerde.class);
    config.put(StreamsConfig.DEFAULT_VALUE_SERDE_CLASS_CONFIG, Serdes.StringSerde.class);
    config.put(StreamsConfig.STATESTORE_CACHE_MAX_BYTES_CONFIG, 0);
    config.put(StreamsConfig.GROUP_PROTOCOL_CONFIG, protocol);

    try (KafkaStreams streams = new KafkaStreams(builder.build(), config)) {
      streams.start();
      assertThat(consume(node.superuser(), "consumer", out, 3)).containsExactly("a1", "b1", "a2");
    }
    assertThat(
            node.admin()
                .listConsumerGroupOffsets(application)
                .partitionsToOffsetAndMetadata()
                .get()
                .get(new TopicPartition(in, 0))
                .offset())
        .isEqualTo(3);
  }

  private static void produce(String address, String topic, String... values) throws Exception {
    Map<String, Object> config = Map.of("bootstrap.servers", address, "enable.idempotence", true);
    try (KafkaProducer<String, String> producer =
        new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
      for (String value : values) {
        producer.send(new ProducerRecord<>(topic, value)).get();
      }
    }
  }

  /// Reads and commits in the group that has the topic's name.
  private static List<String> consume(String address, String protocol, String topic, int count) {
    Map<String, Object> config =
        Map.of(
            "bootstrap.servers",
            address,
            "group.id",
            topic,
            "group.protocol",
            protocol,
            "auto.offset.reset",
            "earliest",
            "enable.auto.commit",
            false);
    List<String> values = new ArrayList<>();
    long deadline = System.nanoTime() + Duration.ofMinutes(2).toNanos();
    try (KafkaConsumer<String, String> consumer =
        new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
      consumer.subscribe(List.of(topic));
      while (values.size() < count) {
        assertThat(deadline - System.nanoTime()).as("read so far: %s", values).isPositive();
        consumer.poll(POLL).forEach(record -> values.add(record.value()));
      }
      consumer.commitSync();
    }
    return values;
  }
}
