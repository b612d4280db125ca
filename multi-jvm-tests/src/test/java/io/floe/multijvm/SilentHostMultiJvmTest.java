package io.floe.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.multijvm.cluster.ClusterOptions;
import io.floe.multijvm.cluster.TestCluster;
import io.floe.multijvm.net.ServiceProxy;
import io.floe.testsupport.Waits;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.ClusterResource;
import org.apache.kafka.common.ClusterResourceListener;
import org.apache.kafka.common.Metric;
import org.apache.kafka.common.MetricName;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.Deserializer;
import org.apache.kafka.common.serialization.IntegerDeserializer;
import org.apache.kafka.common.serialization.IntegerSerializer;
import org.apache.kafka.common.serialization.Serializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Kafka's Java clients behind a Service while a node is frozen. Their own timeouts are longer than
/// the test may take, so only the survivors can free them.
final class SilentHostMultiJvmTest {
  private static final int PARTITIONS = 6;
  private static final int HOUR_MILLIS = 3_600_000;
  private static final String LOSS = "a node is silent";

  @RegisterExtension final ClusterFixture fixture = new ClusterFixture();

  private final List<Future<RecordMetadata>> sent = new ArrayList<>();
  private final List<List<Integer>> read =
      IntStream.range(0, PARTITIONS).<List<Integer>>mapToObj(_ -> new ArrayList<>()).toList();
  private int rounds;

  /// One client's way into the cluster. A node closes the bootstrap connection after its use, and
  /// the client then asks any node for metadata. No survivor can free a client whose request for
  /// metadata went to the frozen node, so the test waits for that response first.
  ///
  /// Clients report each metadata response to their serializers. The records have no keys.
  private static final class Bootstrap
      implements Serializer<Integer>, Deserializer<Integer>, ClusterResourceListener {
    final ServiceProxy service = new ServiceProxy();
    volatile Supplier<Map<MetricName, ? extends Metric>> metrics = Map::of;
    volatile boolean isOver;

    Bootstrap() throws IOException {}

    @Override
    public void onUpdate(ClusterResource cluster) {
      isOver =
          service.connections() == 0 && metrics.get().values().stream().anyMatch(this::isClose);
    }

    private boolean isClose(Metric metric) {
      return metric.metricName().name().equals("connection-close-total")
          && (double) metric.metricValue() > 0;
    }

    @Override
    public void configure(Map<String, ?> configs, boolean isKey) {}

    @Override
    public byte[] serialize(String topic, Integer key) {
      return null;
    }

    @Override
    public Integer deserialize(String topic, byte[] key) {
      return null;
    }

    @Override
    public void close() {
      try {
        service.close();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  @Test
  void theSurvivorsFreeAProducerAndAConsumer() throws Exception {
    TestCluster cluster =
        fixture.onLoopback(
            ClusterOptions.of(3).with("floe.gateway.silent-node-action", "rebootstrap"));
    var _ = cluster.form(3);
    // Only the end of a data session shows that a node is silent, and nodes are ready before that.
    for (int survivor : List.of(1, 2)) {
      Waits.await()
          .untilAsserted(
              () ->
                  assertThat(Files.readString(cluster.log(survivor)))
                      .containsPattern("Session with .* peer=3"));
    }
    createTopic(cluster.kafka(1));
    try (Bootstrap ofProducer = new Bootstrap();
        Bootstrap ofConsumer = new Bootstrap()) {
      // The clients' first connections lead to the node that will be lost.
      List<ServiceProxy> services = List.of(ofProducer.service, ofConsumer.service);
      services.forEach(service -> service.add(cluster.kafka(3)));
      var producer =
          new KafkaProducer<>(
              Map.of(
                  "bootstrap.servers",
                  ofProducer.service.address(),
                  "request.timeout.ms",
                  HOUR_MILLIS,
                  "delivery.timeout.ms",
                  2 * HOUR_MILLIS),
              ofProducer,
              new IntegerSerializer());
      ofProducer.metrics = producer::metrics;
      var consumer =
          new KafkaConsumer<>(
              Map.of(
                  "bootstrap.servers",
                  ofConsumer.service.address(),
                  "request.timeout.ms",
                  HOUR_MILLIS,
                  "auto.offset.reset",
                  "earliest"),
              ofConsumer,
              new IntegerDeserializer());
      ofConsumer.metrics = consumer::metrics;
      try {
        consumer.assign(
            IntStream.range(0, PARTITIONS).mapToObj(i -> new TopicPartition("t", i)).toList());
        runUntilRead(producer, consumer, () -> ofProducer.isOver && ofConsumer.isOver);
        for (ServiceProxy service : services) {
          service.remove(cluster.kafka(3));
          service.add(cluster.kafka(1));
        }
        cluster.pause(3);
        runUntilRead(producer, consumer, () -> true);
        for (Future<RecordMetadata> each : sent) {
          assertThat(each).succeedsWithin(Duration.ofMinutes(1));
        }
      } finally {
        cluster.kill(3);
        producer.close(Duration.ZERO);
        consumer.close();
      }
    }
    assertThat(Files.readString(cluster.log(1))).contains(LOSS);
    for (List<Integer> values : read) {
      assertThat(values).isEqualTo(IntStream.range(0, values.size()).boxed().toList());
    }
  }

  private static void createTopic(String node) throws Exception {
    Map<Integer, List<Integer>> replicas = new HashMap<>();
    for (int i = 0; i < PARTITIONS; i++) {
      replicas.put(i, List.of(1 + i % 3, 1 + (i + 1) % 3, 1 + (i + 2) % 3));
    }
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", node))) {
      admin.createTopics(List.of(new NewTopic("t", replicas))).all().get();
    }
  }

  /// Produces and consumes until every partition has delivered a record of this call.
  private void runUntilRead(
      KafkaProducer<Integer, Integer> producer,
      KafkaConsumer<Integer, Integer> consumer,
      BooleanSupplier also) {
    int before = rounds;
    Waits.await()
        .pollInSameThread()
        .untilAsserted(
            () -> {
              for (int partition = 0; partition < PARTITIONS; partition++) {
                sent.add(producer.send(new ProducerRecord<>("t", partition, null, rounds)));
              }
              rounds++;
              consumer
                  .poll(Duration.ofMillis(50))
                  .forEach(record -> read.get(record.partition()).add(record.value()));
              assertThat(read.stream().map(List::size))
                  .as(
                      "records read from each partition; %d of %d sent ones are answered",
                      sent.stream().filter(Future::isDone).count(), sent.size())
                  .allMatch(count -> count > before);
              assertThat(also.getAsBoolean()).as("both clients have left their bootstrap").isTrue();
            });
  }
}
