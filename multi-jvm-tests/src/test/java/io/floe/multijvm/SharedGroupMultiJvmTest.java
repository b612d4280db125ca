package io.floe.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.floe.cli.process.NodeProcess;
import io.floe.cli.process.ReadyLine;
import io.floe.client.ClientLog;
import io.floe.client.ClientSettings;
import io.floe.client.Committer;
import io.floe.client.CommitterSettings;
import io.floe.client.Consumer;
import io.floe.client.ConsumerSettings;
import io.floe.client.Deserializer;
import io.floe.client.Subscriptions;
import io.floe.testsupport.Waits;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A group is one, whatever its members speak.
@Tag("full")
final class SharedGroupMultiJvmTest {
  private static final String TOPIC = "orders";
  private static final String GROUP = "billing";
  private static final int PARTITIONS = 4;
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  @RegisterExtension final Nodes nodes = new Nodes();
  @TempDir Path dir;

  private final Set<Integer> readByStream = new ConcurrentSkipListSet<>();
  private final Set<Integer> readByKafka = new ConcurrentSkipListSet<>();

  /// Partitions from which the stream had something since the last look.
  private final Set<Integer> ofStream = ConcurrentHashMap.newKeySet();

  private int produced;

  private String kafka;
  private ActorSystem<Void> system;
  private Admin admin;
  private ClientLog log;
  private KafkaProducer<String, String> producer;

  @BeforeEach
  void start() throws Exception {
    NodeProcess node =
        nodes.launchWith(
            List.of(
                "--data-dir", dir.toString(), "--kafka", "127.0.0.1:0", "--native", "127.0.0.1:0"),
            Map.of());
    ReadyLine ready = node.awaitReady(Nodes.READY_LIMIT);
    kafka = ready.kafka();
    system = ActorSystem.create(Behaviors.empty(), "outside", ConfigFactory.load());
    log = ClientSettings.connect(String.valueOf(ready.nativeClients()));
    producer =
        new KafkaProducer<>(
            Map.of("bootstrap.servers", kafka), new StringSerializer(), new StringSerializer());
    admin = Admin.create(Map.of("bootstrap.servers", kafka));
    admin
        .createTopics(List.of(new NewTopic(TOPIC, PARTITIONS, (short) 1)))
        .all()
        .get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
  }

  @AfterEach
  void stop() {
    producer.close(Duration.ZERO);
    admin.close(Duration.ZERO);
    log.close();
    system.terminate();
  }

  /// @param protocol of the Kafka client: the coordinator makes one group of both
  @ParameterizedTest
  @ValueSource(strings = {"classic", "consumer"})
  void aStreamAndAKafkaClientShareThePartitions(String protocol) throws Exception {
    Consumer.DrainingControl<?> stream = stream();
    produceUntil(() -> ofStream.size() == PARTITIONS);
    int handedOver;
    try (KafkaConsumer<String, String> consumer = consumer(protocol)) {
      produceUntil(() -> poll(consumer) > 0 && consumer.assignment().size() == 2);
      // What the stream had on the way when it gave two away has come by now.
      ofStream.clear();
      handedOver = produced;
      produceUntil(() -> poll(consumer) > 0 && produced > handedOver + 200);
      assertThat(ofStream).hasSize(2).doesNotContainAnyElementsOf(partitions(consumer));
    }
    produceUntil(() -> ofStream.size() == PARTITIONS);
    eventually(() -> readByEither().size() == produced);
    drain(stream);
    // What the stream had not committed when it gave two partitions away is read again.
    assertThat(readByKafka)
        .anyMatch(value -> value >= handedOver)
        .noneMatch(value -> value >= handedOver && readByStream.contains(value));
    assertThat(committed()).isEqualTo(produced);
  }

  /// How an application tries the native client: beside what is there already.
  @Test
  void aStreamJoinsAGroupOfClassicClients() throws Exception {
    Consumer.DrainingControl<?> stream;
    try (KafkaConsumer<String, String> consumer = consumer("classic")) {
      produceUntil(() -> poll(consumer) > 0 && consumer.assignment().size() == PARTITIONS);
      stream = stream();
      produceUntil(() -> poll(consumer) > 0 && ofStream.size() == 2);
      assertThat(ofStream).doesNotContainAnyElementsOf(partitions(consumer));
    }
    produceUntil(() -> ofStream.size() == PARTITIONS);
    eventually(() -> readByEither().size() == produced);
    drain(stream);
    assertThat(committed()).isEqualTo(produced);
  }

  private Consumer.DrainingControl<?> stream() {
    return Consumer.committableSource(
            ConsumerSettings.create(system, log, Deserializer.string(), Deserializer.string())
                .withGroupId(GROUP),
            Subscriptions.topics(TOPIC))
        .map(
            message -> {
              ofStream.add(message.record().partition());
              readByStream.add(Integer.valueOf(String.valueOf(message.record().value())));
              return message.committableOffset();
            })
        .toMat(
            Committer.sink(new CommitterSettings(100, Duration.ofMillis(50), 1)),
            Consumer::createDrainingControl)
        .run(system);
  }

  private void drain(Consumer.DrainingControl<?> stream) throws Exception {
    stream
        .drainAndShutdown(system.executionContext())
        .toCompletableFuture()
        .get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
  }

  private KafkaConsumer<String, String> consumer(String protocol) {
    KafkaConsumer<String, String> consumer =
        new KafkaConsumer<>(
            Map.of(
                "bootstrap.servers",
                kafka,
                "group.id",
                GROUP,
                "group.protocol",
                protocol,
                "auto.offset.reset",
                "earliest",
                "auto.commit.interval.ms",
                100),
            new StringDeserializer(),
            new StringDeserializer());
    consumer.subscribe(List.of(TOPIC));
    return consumer;
  }

  /// Over all partitions.
  private long committed() throws Exception {
    return admin
        .listConsumerGroupOffsets(GROUP)
        .partitionsToOffsetAndMetadata()
        .get(TIMEOUT.toSeconds(), TimeUnit.SECONDS)
        .values()
        .stream()
        .mapToLong(OffsetAndMetadata::offset)
        .sum();
  }

  private int poll(KafkaConsumer<String, String> consumer) {
    var records = consumer.poll(Duration.ofMillis(50));
    records.forEach(record -> readByKafka.add(Integer.valueOf(record.value())));
    return records.count();
  }

  private Set<Integer> readByEither() {
    Set<Integer> all = new HashSet<>(readByStream);
    all.addAll(readByKafka);
    return all;
  }

  private static Set<Integer> partitions(KafkaConsumer<?, ?> consumer) {
    return Set.copyOf(consumer.assignment().stream().map(part -> part.partition()).toList());
  }

  /// Into each partition in turn.
  private void produceUntil(Condition condition) throws Exception {
    eventually(
        () -> {
          for (int i = 0; i < PARTITIONS; i++) {
            String value = Integer.toString(produced++);
            producer.send(new ProducerRecord<>(TOPIC, i, null, value)).get();
          }
          return condition.holds();
        });
  }

  private interface Condition {
    boolean holds() throws Exception;
  }

  private static void eventually(Condition condition) throws Exception {
    Waits.await().pollInterval(Duration.ofMillis(10)).until(condition::holds);
  }
}
