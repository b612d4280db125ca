package io.floe.gateway.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.typesafe.config.ConfigFactory;
import io.floe.actors.node.FloeNode;
import io.floe.actors.node.HostPort;
import io.floe.actors.node.NodeSettings;
import io.floe.api.Caller;
import io.floe.api.admin.AdminResult;
import io.floe.gateway.GatewayFixture;
import io.floe.gateway.KafkaGateway;
import io.floe.gateway.ListenSocket;
import io.floe.gateway.group.ConsumerGroups;
import io.floe.gateway.settings.GatewaySettings;
import io.floe.model.metadata.FeatureLevel;
import java.lang.reflect.Field;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.ApiVersions;
import org.apache.kafka.clients.NodeApiVersions;
import org.apache.kafka.clients.admin.AbortTransactionSpec;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ListTransactionsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.TransactionDescription;
import org.apache.kafka.clients.admin.TransactionListing;
import org.apache.kafka.clients.admin.TransactionState;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidTxnStateException;
import org.apache.kafka.common.errors.ProducerFencedException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Kafka's Java clients in transactions on a real node, which starts below their feature level.
/// Each test has a topic of two partitions and a transactional id of the same name.
final class TransactionalClientsTest {
  enum Protocol {
    KIP_890,
    OLDER
  }

  private static FloeNode node;
  private static KafkaGateway gateway;
  private static Admin admin;
  private static String failureBelowTheLevel;

  @BeforeAll
  static void start(@TempDir Path directory) throws Exception {
    GatewaySettings settings = GatewayFixture.settings("");
    ListenSocket socket = ListenSocket.bind(settings);
    node =
        FloeNode.start(
            new NodeSettings(
                directory,
                null,
                new HostPort("127.0.0.1", 0),
                List.of(),
                false,
                new HostPort("127.0.0.1", socket.advertisedPort()),
                ConfigFactory.parseString(
                    "floe.node.drain-timeout = 200 ms, floe.transactions { max-timeout = 11 m, partitions = 2 }"
                        + ", floe.metadata.initial-feature-level = 3")));
    ConsumerGroups groups = ConsumerGroups.start(node.log(), GatewayFixture.groupSettings(""));
    gateway = KafkaGateway.start(node.log(), settings, groups, socket);
    failureBelowTheLevel =
        String.valueOf(catchThrowable(() -> producer("early", Protocol.KIP_890).close()));
    int level = FeatureLevel.TRANSACTIONS.number();
    assertThat(
            node.log()
                .admin()
                .finalizeUpgrade(Caller.NODE, level, false)
                .toCompletableFuture()
                .get())
        .isInstanceOf(AdminResult.Done.class);
    admin = Admin.create(client(Map.of()));
  }

  @AfterAll
  static void stop() {
    admin.close();
    gateway.close();
    node.close();
  }

  private static Map<String, Object> client(Map<String, Object> more) {
    Map<String, Object> settings = new HashMap<>(more);
    settings.put("bootstrap.servers", "127.0.0.1:" + gateway.boundAddress().getPort());
    settings.put("enable.metrics.push", false);
    return settings;
  }

  private static String topic(String name) throws Exception {
    admin.createTopics(List.of(new NewTopic(name, 2, (short) 1))).all().get();
    return name;
  }

  private static KafkaProducer<String, String> producer(String id, Protocol protocol)
      throws Exception {
    return producer(id, protocol, 600_000);
  }

  private static KafkaProducer<String, String> producer(
      String id, Protocol protocol, int timeoutMillis) throws Exception {
    var producer =
        new KafkaProducer<>(
            client(Map.of("transactional.id", id, "transaction.timeout.ms", timeoutMillis)),
            new StringSerializer(),
            new StringSerializer());
    if (protocol == Protocol.OLDER) {
      // The producer has no setting for its protocol. It follows the features with the highest
      // epoch.
      Field versions = KafkaProducer.class.getDeclaredField("apiVersions");
      versions.setAccessible(true);
      ((ApiVersions) versions.get(producer))
          .update("none", new NodeApiVersions(List.of(), List.of(), List.of(), Long.MAX_VALUE));
    }
    try {
      producer.initTransactions();
    } catch (KafkaException e) {
      producer.close();
      throw e;
    }
    return producer;
  }

  /// Begins a transaction, and writes the value to both partitions.
  private static void write(KafkaProducer<String, String> producer, String topic, String value)
      throws Exception {
    producer.beginTransaction();
    var first = producer.send(new ProducerRecord<>(topic, 0, null, value));
    producer.send(new ProducerRecord<>(topic, 1, null, value)).get();
    first.get();
  }

  /// What a new consumer sees in each of the two partitions, once no markers are under way.
  private static List<String> read(String topic, String isolation) throws Exception {
    AuthorizingGateway.until(() -> !describe(topic).state().toString().startsWith("Prepare"));
    List<TopicPartition> both = List.of(new TopicPartition(topic, 0), new TopicPartition(topic, 1));
    List<List<String>> values = List.of(new ArrayList<>(), new ArrayList<>());
    try (var consumer =
        new KafkaConsumer<>(
            client(Map.of("isolation.level", isolation, "fetch.max.wait.ms", 10)),
            new StringDeserializer(),
            new StringDeserializer())) {
      consumer.assign(both);
      consumer.seekToBeginning(both);
      Map<TopicPartition, Long> ends = consumer.endOffsets(both);
      while (both.stream().anyMatch(each -> consumer.position(each) < ends.get(each))) {
        consumer
            .poll(Duration.ofMillis(10))
            .forEach(record -> values.get(record.partition()).add(record.value()));
      }
    }
    assertThat(values.getFirst()).isEqualTo(values.getLast());
    return values.getFirst();
  }

  private static TransactionDescription describe(String id) throws Exception {
    return admin.describeTransactions(List.of(id)).description(id).get();
  }

  @ParameterizedTest
  @EnumSource
  void aCommittedReaderSeesOnlyCommittedTransactions(Protocol protocol) throws Exception {
    String name = topic("outcomes-" + protocol);
    try (var producer = producer(name, protocol)) {
      write(producer, name, "aborted");
      producer.abortTransaction();
      write(producer, name, "committed");
      producer.commitTransaction();
      write(producer, name, "open");

      assertThat(read(name, "read_committed")).containsExactly("committed");
      assertThat(read(name, "read_uncommitted")).containsExactly("aborted", "committed", "open");
      assertThat(describe(name).producerEpoch()).isEqualTo(protocol == Protocol.OLDER ? 0 : 2);
    }
  }

  @ParameterizedTest
  @EnumSource
  @Tag("full")
  void aNewProducerFencesTheOldOne(Protocol protocol) throws Exception {
    String name = topic("fenced-" + protocol);
    try (var zombie = producer(name, protocol)) {
      write(zombie, name, "zombie");
      try (var successor = producer(name, protocol)) {
        write(successor, name, "successor");
        assertThatThrownBy(zombie::commitTransaction).isInstanceOf(ProducerFencedException.class);
        successor.commitTransaction();
      }
    }
    assertThat(read(name, "read_committed")).containsExactly("successor");
  }

  @ParameterizedTest
  @EnumSource
  @Tag("full")
  void aTransactionIsAbortedAtItsTimeout(Protocol protocol) throws Exception {
    String name = topic("late-" + protocol);
    try (var producer = producer(name, protocol, 500)) {
      producer.beginTransaction();
      // The timeout may come before the record does.
      var _ = catchThrowable(() -> producer.send(new ProducerRecord<>(name, "late")).get());
      AuthorizingGateway.until(() -> describe(name).state() == TransactionState.COMPLETE_ABORT);
      assertThatThrownBy(producer::commitTransaction).isInstanceOf(KafkaException.class);
    }
    try (var next = producer(name, protocol)) {
      write(next, name, "next");
      next.commitTransaction();
    }
    assertThat(read(name, "read_committed")).containsExactly("next");
  }

  @ParameterizedTest
  @EnumSource
  @Tag("full")
  void aTopicThatMayLoseMarkersRefusesATransactionAndTheProducerGoesOn(Protocol protocol)
      throws Exception {
    String name = topic("durable-" + protocol);
    NewTopic written =
        new NewTopic("written-" + protocol, 2, (short) 1)
            .configs(Map.of("floe.durability", "written"));
    admin.createTopics(List.of(written)).all().get();
    try (var producer = producer(name, protocol)) {
      assertThatThrownBy(() -> write(producer, written.name(), "refused"))
          .hasCauseInstanceOf(InvalidRecordException.class)
          .hasMessageContaining("floe.durability");
      producer.abortTransaction();
      write(producer, name, "next");
      producer.commitTransaction();
    }
    assertThat(read(name, "read_committed")).containsExactly("next");
  }

  @Test
  @Tag("full")
  void anAdminClientInspectsAndFencesAProducer() throws Exception {
    String name = topic("inspected");
    TopicPartition first = new TopicPartition(name, 0);
    try (var producer = producer(name, Protocol.KIP_890)) {
      write(producer, name, "open");

      TransactionDescription open = describe(name);
      assertThat(open.topicPartitions()).containsOnly(first, new TopicPartition(name, 1));
      var ofProducer = new ListTransactionsOptions().filterProducerIds(List.of(open.producerId()));
      assertThat(admin.listTransactions(ofProducer).all().get())
          .containsExactly(
              new TransactionListing(name, open.producerId(), TransactionState.ONGOING));
      assertThat(admin.describeProducers(List.of(first)).all().get().get(first).activeProducers())
          .singleElement()
          .satisfies(active -> assertThat(active.currentTransactionStartOffset()).hasValue(0));
      var abort = new AbortTransactionSpec(first, open.producerId(), (short) 0, 0);
      assertThatThrownBy(() -> admin.abortTransaction(abort).all().get())
          .hasCauseInstanceOf(InvalidTxnStateException.class);

      admin.fenceProducers(List.of(name)).all().get();
      admin.abortTransaction(abort).all().get();
      assertThatThrownBy(producer::commitTransaction).isInstanceOf(ProducerFencedException.class);
    }
    assertThat(read(name, "read_committed")).isEmpty();
  }

  @Test
  void theBrokersConfigsShowTheNodesSettings() throws Exception {
    var broker =
        new ConfigResource(ConfigResource.Type.BROKER, node.log().log().nodeId().toString());
    Config config = admin.describeConfigs(List.of(broker)).all().get().get(broker);

    assertThat(config.get("transaction.max.timeout.ms").value()).isEqualTo("660000");
    assertThat(config.get("transaction.state.log.num.partitions").value()).isEqualTo("2");
  }

  @Test
  void belowItsFeatureLevelAProducerIsToldWhatIsMissing() {
    assertThat(failureBelowTheLevel)
        .startsWith(KafkaException.class.getName())
        .contains("needs feature level 4");
  }
}
