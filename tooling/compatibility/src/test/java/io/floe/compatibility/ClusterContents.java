package io.floe.compatibility;

import static io.floe.compatibility.Fixture.line;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;

/// Everything that Kafka clients can read from a cluster, as the lines of a [Fixture].
///
/// ```
/// cluster ID
/// topic   NAME ID PARTITIONS REPLICATION-FACTOR
/// config  TOPIC|GROUP|BROKER NAME KEY=VALUE
/// prefer  TOPIC-PARTITION NODE,NODE,…
/// start   TOPIC-PARTITION OFFSET
/// record  TOPIC-PARTITION OFFSET TIMESTAMP KEY VALUE {HEADER VALUE}
/// group   NAME
/// commit  GROUP TOPIC-PARTITION OFFSET [METADATA]
/// ```
///
/// [SecurityContents], [TransactionContents] and [ShareContents] add their own.
final class ClusterContents {
  private static final String REPLICATION_FACTOR = "floe.replicas.wished";
  private static final Set<ConfigEntry.ConfigSource> EXPLICIT =
      Set.of(
          ConfigEntry.ConfigSource.DYNAMIC_TOPIC_CONFIG,
          ConfigEntry.ConfigSource.DYNAMIC_BROKER_CONFIG,
          ConfigEntry.ConfigSource.DYNAMIC_GROUP_CONFIG);

  private ClusterContents() {}

  /// @param groups those that are expected. Asking for a group waits until its coordinator has
  ///   loaded, which listing groups does not; other groups still show as `group` lines.
  static List<String> read(KafkaClients kafka, List<String> groups) throws Exception {
    List<String> lines = new ArrayList<>();
    lines.add(line("cluster", Await.result(kafka.admin().describeCluster().clusterId())));
    kafka.configs(KafkaClients.CLUSTER).entries().stream()
        .filter(entry -> !entry.name().equals("floe.draining.nodes"))
        .forEach(entry -> lines.add(configLine(KafkaClients.CLUSTER, entry.name(), entry.value())));
    lines.addAll(configs(kafka, KafkaClients.broker(1)));
    List<TopicPartition> partitions = new ArrayList<>();
    for (String name : Await.result(kafka.admin().listTopics().names())) {
      if (ScheduleContents.owns(name) || name.equals(KeyContents.TOPIC)) {
        continue;
      }
      TopicDescription topic = kafka.describe(name);
      String replicas = kafka.config(KafkaClients.topic(name), REPLICATION_FACTOR);
      lines.add(line("topic", name, topic.topicId(), topic.partitions().size(), replicas));
      topic
          .partitions()
          .forEach(each -> partitions.add(new TopicPartition(name, each.partition())));
      lines.addAll(configs(kafka, KafkaClients.topic(name)));
      lines.addAll(assignments(kafka, name));
    }
    lines.addAll(records(kafka, partitions));
    lines.addAll(SecurityContents.read(kafka));
    for (String group : groups) {
      Await.result(kafka.admin().listConsumerGroupOffsets(group).partitionsToOffsetAndMetadata())
          .forEach((partition, commit) -> lines.add(commitLine(group, partition, commit)));
      lines.addAll(configs(kafka, KafkaClients.group(group)));
    }
    for (GroupListing group : Await.result(kafka.admin().listGroups().all())) {
      lines.add(line("group", group.groupId()));
    }
    return lines;
  }

  private static List<String> configs(KafkaClients kafka, ConfigResource resource)
      throws Exception {
    return kafka.configs(resource).entries().stream()
        .filter(entry -> EXPLICIT.contains(entry.source()) && !entry.isReadOnly())
        .filter(entry -> !entry.name().equals(REPLICATION_FACTOR))
        .map(entry -> configLine(resource, entry.name(), entry.value()))
        .toList();
  }

  /// Kafka's metadata shows where replicas are, but not whether a user chose that.
  private static List<String> assignments(KafkaClients kafka, String topic) throws Exception {
    return kafka
        .config(KafkaClients.topic("floe:assignment:" + topic), "value")
        .lines()
        .map(row -> row.split("\t", -1))
        .map(row -> line("prefer", topic + "-" + row[0], row[1]))
        .toList();
  }

  static List<String> records(KafkaClients kafka, List<TopicPartition> partitions)
      throws Exception {
    List<String> lines = new ArrayList<>();
    try (KafkaConsumer<byte[], byte[]> consumer = kafka.consumer(Map.of())) {
      consumer.assign(partitions);
      consumer
          .beginningOffsets(partitions)
          .forEach((partition, offset) -> lines.add(line("start", partition, offset)));
      Map<TopicPartition, Long> ends = consumer.endOffsets(partitions);
      Await.until(
          "every partition to be read to its end",
          () -> {
            for (ConsumerRecord<byte[], byte[]> record : consumer.poll(Duration.ofMillis(50))) {
              lines.add(
                  recordLine(
                      new TopicPartition(record.topic(), record.partition()),
                      record.offset(),
                      record.timestamp(),
                      record.key(),
                      record.value(),
                      record.headers()));
            }
            return ends.entrySet().stream()
                .filter(end -> consumer.position(end.getKey()) < end.getValue())
                .toList();
          },
          List::isEmpty);
    }
    return lines;
  }

  static String configLine(ConfigResource resource, String key, String value) {
    return line("config", resource.type(), resource.name(), key + "=" + value);
  }

  static String assignmentLine(TopicPartition partition, List<Integer> nodes) {
    return line(
        "prefer", partition, nodes.stream().map(String::valueOf).collect(Collectors.joining(",")));
  }

  static String commitLine(String group, TopicPartition partition, OffsetAndMetadata commit) {
    return line("commit", group, partition, commit.offset(), commit.metadata()).strip();
  }

  static String recordLine(
      TopicPartition partition,
      long offset,
      long timestamp,
      byte @Nullable [] key,
      byte @Nullable [] value,
      Iterable<Header> headers) {
    StringBuilder text =
        new StringBuilder(line("record", partition, offset, timestamp, key, value));
    headers.forEach(header -> text.append(' ').append(line(header.key(), header.value())));
    return text.toString();
  }

  /// Parses `TOPIC-PARTITION`.
  static TopicPartition partition(String text) {
    int dash = text.lastIndexOf('-');
    return new TopicPartition(text.substring(0, dash), Integer.parseInt(text.substring(dash + 1)));
  }
}
