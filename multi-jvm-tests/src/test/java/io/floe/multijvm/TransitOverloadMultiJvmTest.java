package io.floe.multijvm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.floe.adminclient.ClusterConnection;
import io.floe.cli.http.ApiClient;
import io.floe.multijvm.cluster.ClusterOptions;
import io.floe.multijvm.cluster.Service;
import io.floe.multijvm.cluster.TestBucket;
import io.floe.multijvm.cluster.TestCluster;
import io.floe.testsupport.objects.FaultProxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Bursts of large records, far above transit's buffer, while the object store fails. Producers of
/// all racks and of none write them, and half of those in transactions.
@Tag("full")
final class TransitOverloadMultiJvmTest {
  private static final String TOPIC = "bursts";
  private static final int PARTITIONS = 128;
  private static final int PRODUCERS = 20;
  private static final int BURST_RECORDS = 4;
  private static final int RECORD_BYTES = 448 << 10;

  @RegisterExtension final ClusterFixture fixture = new ClusterFixture();
  private final List<KafkaProducer<String, byte[]>> producers = new ArrayList<>();

  /// The acknowledged key at each place.
  private final Map<String, String> acknowledged = new ConcurrentHashMap<>();

  private TestCluster cluster;
  private int bursts;

  @AfterEach
  void closeProducers() {
    producers.forEach(producer -> producer.close(Duration.ZERO));
  }

  @Test
  @Timeout(value = 10, unit = TimeUnit.MINUTES)
  void everyRecordIsStoredOnce() throws Exception {
    assumeTrue(TestBucket.isInstalled(), TestBucket.MISSING);
    cluster =
        fixture.onLoopback(
            ClusterOptions.of(3)
                .withService(Service.OBJECT_STORE)
                .with("floe.node.rack", "rack-%NODE%")
                .with("floe.tiering.interval", "5s")
                .with("floe.tiering.transit.buffer-bytes", "5MiB"));
    cluster.form(3);
    try (ClusterConnection connection = cluster.connect(1)) {
      connection.topics().create(TOPIC, PARTITIONS, 3, Map.of("floe.transit", "store"));
    }
    for (int i = 0; i < PRODUCERS; i++) {
      producers.add(producer(i));
    }
    FaultProxy store = cluster.bucket().proxy();

    burstUntilTheStoreIsUsed();
    store.refuse(2);
    burst();
    store.delayEach(60_000);
    burst();
    store.delayEach(0);
    store.refuse(Integer.MAX_VALUE);
    cluster.kill(1);
    cluster.launch(1);
    cluster.awaitAllReady();
    burst();
    store.refuse(0);
    burstUntilTheStoreIsUsed();

    assertThat(acknowledged).hasSize(bursts * PRODUCERS * BURST_RECORDS);
    assertThat(stored()).isEqualTo(acknowledged);
  }

  private KafkaProducer<String, byte[]> producer(int number) {
    Map<String, Object> settings = cluster.endpoint().settings();
    settings.put("client.id", number + (number % 4 == 0 ? "" : ",floe.rack=rack-" + number % 4));
    if (number < PRODUCERS / 2) {
      settings.put("transactional.id", "burst-" + number);
    }
    var producer = new KafkaProducer<>(settings, new StringSerializer(), new ByteArraySerializer());
    if (number < PRODUCERS / 2) {
      producer.initTransactions();
    }
    return producer;
  }

  private void burst() throws InterruptedException, ExecutionException {
    List<KafkaProducer<String, byte[]>> transactional = producers.subList(0, PRODUCERS / 2);
    transactional.forEach(KafkaProducer::beginTransaction);
    Map<String, Future<RecordMetadata>> sent = new HashMap<>();
    byte[] value = new byte[RECORD_BYTES];
    for (int i = 0; i < PRODUCERS * BURST_RECORDS; i++) {
      String key = bursts + "-" + i;
      // Each producer's records share a partition, so that their sequences matter.
      int partition = (bursts * PRODUCERS + i % PRODUCERS) % PARTITIONS;
      sent.put(
          key,
          producers.get(i % PRODUCERS).send(new ProducerRecord<>(TOPIC, partition, key, value)));
    }
    bursts++;
    transactional.forEach(KafkaProducer::commitTransaction);
    for (Map.Entry<String, Future<RecordMetadata>> each : sent.entrySet()) {
      RecordMetadata place = each.getValue().get();
      acknowledged.put(place.partition() + "@" + place.offset(), each.getKey());
    }
  }

  private void burstUntilTheStoreIsUsed() throws InterruptedException, ExecutionException {
    long before = throughStore();
    do {
      LockSupport.parkNanos(Duration.ofSeconds(2).toNanos());
      burst();
    } while (throughStore() == before);
  }

  private long throughStore() {
    try (ApiClient api = cluster.adminApi(2)) {
      return api.get("/v1/cluster/traffic").at("/topics/0/bytes/throughStore").asLong();
    }
  }

  private Map<String, String> stored() {
    Map<String, Object> settings = cluster.endpoint().settings();
    settings.putAll(Map.of("auto.offset.reset", "earliest", "isolation.level", "read_committed"));
    Map<String, String> stored = new HashMap<>();
    try (var consumer =
        new KafkaConsumer<>(settings, new StringDeserializer(), new ByteArrayDeserializer())) {
      consumer.assign(
          IntStream.range(0, PARTITIONS).mapToObj(i -> new TopicPartition(TOPIC, i)).toList());
      Map<TopicPartition, Long> ends = consumer.endOffsets(consumer.assignment());
      while (stored.size() < acknowledged.size()
          || ends.entrySet().stream()
              .anyMatch(end -> consumer.position(end.getKey()) < end.getValue())) {
        for (var record : consumer.poll(Duration.ofSeconds(1))) {
          stored.put(record.partition() + "@" + record.offset(), record.key());
        }
      }
    }
    return stored;
  }
}
