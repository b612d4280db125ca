package io.floe.compatibility;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;

/// A schedule topic and its target, from feature level 12 on. The line `schedule` of a [Fixture]
/// stands for both, since a node writes to them by itself.
final class ScheduleContents {
  static final String LINE = "schedule";

  private static final String TARGET = "reminders";
  private static final String TOPIC = "reminders.later";

  static final List<String> PARTITIONS = List.of(TARGET + "-0", TOPIC + "-0");

  private ScheduleContents() {}

  static boolean owns(String topic) {
    return topic.equals(TARGET) || topic.equals(TOPIC);
  }

  /// Leaves a pending record, and a cancelled and a delivered one behind it.
  static void write(KafkaClients kafka, int replicas) throws Exception {
    Map<String, String> configs =
        Map.of(
            "floe.schedule.target",
            TARGET,
            "floe.schedule.replace",
            "key",
            "floe.schedule.delay.max.ms",
            Long.toString(Duration.ofDays(36_500).toMillis()));
    for (NewTopic topic :
        List.of(
            new NewTopic(TARGET, 1, (short) replicas).configs(Map.of("retention.ms", "-1")),
            new NewTopic(TOPIC, 1, (short) replicas).configs(configs))) {
      Await.result(kafka.admin().createTopics(List.of(topic)).all());
    }
    send(kafka, "pending", "36000d");
    send(kafka, "cancelled", "10m");
    try (KafkaProducer<byte[], byte[]> producer = kafka.producer(Map.of())) {
      Await.result(producer.send(new ProducerRecord<>(TOPIC, "cancelled".getBytes(UTF_8), null)));
    }
    copiesUpTo(kafka, "delivered");
  }

  /// Checks that no record is delivered again, and that a new one is.
  static void check(KafkaClients kafka) throws Exception {
    assertThat(copiesUpTo(kafka, "added " + System.nanoTime()))
        .filteredOn(key -> !key.startsWith("added "))
        .containsExactly("delivered");
  }

  /// Needs the admin API, which embedded nodes lack.
  static void checkPending(String broker) throws Exception {
    Await.until(
        "one pending record",
        () ->
            new ObjectMapper()
                .readTree(
                    String.join(
                        "",
                        FloeProcess.run(
                            List.of("schedule", "status", TOPIC, "--json", "-b", broker)))),
        status -> status.get("pendingExact").asBoolean() && status.get("pending").asInt() == 1);
  }

  private static void send(KafkaClients kafka, String key, String delay) throws Exception {
    ProducerRecord<byte[], byte[]> record =
        new ProducerRecord<>(TOPIC, key.getBytes(UTF_8), new byte[1]);
    record.headers().add("floe.deliver.after", delay.getBytes(UTF_8));
    try (KafkaProducer<byte[], byte[]> producer = kafka.producer(Map.of())) {
      Await.result(producer.send(record));
    }
  }

  /// Schedules a record for now, and returns the target's keys once it is among them.
  private static List<String> copiesUpTo(KafkaClients kafka, String key) throws Exception {
    send(kafka, key, "0s");
    List<String> keys = new ArrayList<>();
    try (KafkaConsumer<byte[], byte[]> consumer =
        kafka.consumer(Map.of("isolation.level", "read_committed"))) {
      consumer.assign(List.of(new TopicPartition(TARGET, 0)));
      return Await.until(
          "the delivery of " + key,
          () -> {
            consumer
                .poll(Duration.ofMillis(50))
                .forEach(copy -> keys.add(new String(copy.key(), UTF_8)));
            return keys;
          },
          found -> found.contains(key));
    }
  }
}
