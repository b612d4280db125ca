package io.floe.compatibility;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;

/// A versioned topic, from format version 21 on. The line `keys` of a [Fixture] stands for it.
final class KeyContents {
  static final String LINE = "keys";
  static final String TOPIC = "versioned-keys";

  private KeyContents() {}

  /// Leaves one key at version 5, after a gap.
  static void write(KafkaClients kafka, int replicas) throws Exception {
    Await.result(
        kafka
            .admin()
            .createTopics(
                List.of(
                    new NewTopic(TOPIC, 1, (short) replicas)
                        .configs(
                            Map.of(
                                "floe.keys", "versioned", "floe.keys.partitioner", "pekko-slice"))))
            .all());
    send(kafka, 0, 1);
    send(kafka, 1, 5);
  }

  /// Checks the key's version, and that only its next version is stored.
  static void check(KafkaClients kafka) throws Exception {
    TopicPartition partition = new TopicPartition(TOPIC, 0);
    long records =
        Await.result(
                kafka
                    .admin()
                    .listOffsets(Map.of(partition, OffsetSpec.latest()))
                    .partitionResult(partition))
            .offset();
    // The fixture has two records, and each earlier check has added one version.
    long last = 5 + records - 2;
    assertThat(last).isGreaterThanOrEqualTo(5);
    assertThatThrownBy(() -> send(kafka, 1, 2))
        .hasStackTraceContaining("its key is at version " + last);
    send(kafka, last, last + 1);
  }

  /// Needs the admin API, which embedded nodes lack.
  static void checkHistory(String broker) throws Exception {
    assertThat(FloeProcess.run(List.of("get", TOPIC, "a7", "--history", "-b", broker)))
        .startsWith("1", "5", "6");
  }

  private static void send(KafkaClients kafka, long previous, long version) throws Exception {
    byte[] number = Long.toString(version).getBytes(UTF_8);
    ProducerRecord<byte[], byte[]> record =
        new ProducerRecord<>(TOPIC, "a7".getBytes(UTF_8), number);
    record
        .headers()
        .add("floe.version", number)
        .add("floe.version.previous", Long.toString(previous).getBytes(UTF_8));
    try (KafkaProducer<byte[], byte[]> producer = kafka.producer(Map.of())) {
      Await.result(producer.send(record));
    }
  }
}
