package io.floe.compatibility;

import static io.floe.compatibility.Fixture.line;
import static io.floe.compatibility.Fixture.select;
import static io.floe.compatibility.Fixture.utf8;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.admin.SharePartitionOffsetInfo;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.header.internals.RecordHeaders;

/// The share groups of a cluster at feature level 8, as the lines of a [Fixture]. Their configs and
/// dead letters are among the `config` and `record` lines.
///
/// ```
/// share      GROUP TOPIC-PARTITION START-OFFSET LAG
/// unfinished GROUP TOPIC-PARTITION OFFSET DELIVERIES-SO-FAR
/// ```
final class ShareContents {
  /// Of the first records, by offset.
  static final List<AcknowledgeType> OUTCOMES =
      List.of(
          AcknowledgeType.ACCEPT,
          AcknowledgeType.RELEASE,
          AcknowledgeType.REJECT,
          AcknowledgeType.ACCEPT,
          AcknowledgeType.RELEASE);

  private static final Duration POLL = Duration.ofMillis(50);

  private ShareContents() {}

  static Map<String, String> configs(String deadLetterTopic) {
    return Map.of(
        "share.auto.offset.reset", "earliest",
        "share.delivery.count.limit", "7",
        "errors.deadletterqueue.topic.name", deadLetterTopic,
        "errors.deadletterqueue.copy.record.enable", "true",
        "floe.share.order", "key",
        "floe.share.retry.backoff.ms", "1",
        "floe.share.retry.backoff.max.ms", "2");
  }

  /// Gives the records of a topic their [#OUTCOMES]. They must be one batch, with different keys.
  static List<String> write(KafkaClients kafka, String group, String topic, String deadLetterTopic)
      throws Exception {
    TopicPartition partition = new TopicPartition(topic, 0);
    List<String> lines = new ArrayList<>(List.of(line("group", group)));
    try (KafkaShareConsumer<byte[], byte[]> consumer = kafka.shareConsumer(group, topic)) {
      List<ConsumerRecord<byte[], byte[]>> released = new ArrayList<>();
      for (var record : Await.until("records", () -> consumer.poll(POLL), got -> !got.isEmpty())) {
        AcknowledgeType outcome = OUTCOMES.get((int) record.offset());
        if (outcome == AcknowledgeType.RELEASE) {
          released.add(record);
          continue;
        }
        consumer.acknowledge(record, outcome);
        commit(consumer);
        if (outcome == AcknowledgeType.REJECT) {
          lines.add(deadLetterLine(kafka, group, record, new TopicPartition(deadLetterTopic, 0)));
        }
      }
      // Closing sends these. After a commit, a background fetch could deliver the records again.
      for (var record : released) {
        consumer.acknowledge(record, AcknowledgeType.RELEASE);
        lines.add(line("unfinished", group, partition, record.offset(), 1));
      }
    }
    String progress = line("share", group, partition, 1, 2);
    Await.until(progress, () -> progressLine(kafka, group, partition), progress::equals);
    lines.add(progress);
    return lines;
  }

  private static void commit(KafkaShareConsumer<byte[], byte[]> consumer) {
    for (var failure : consumer.commitSync().values()) {
      if (failure.isPresent()) {
        throw failure.get();
      }
    }
  }

  /// The node chose the timestamp, so only that is read back.
  private static String deadLetterLine(
      KafkaClients kafka,
      String group,
      ConsumerRecord<byte[], byte[]> record,
      TopicPartition target)
      throws Exception {
    List<List<String>> letters =
        Await.until(
            "a dead letter",
            () -> select(ClusterContents.records(kafka, List.of(target)), "record"),
            found -> !found.isEmpty());
    Headers headers =
        new RecordHeaders(record.headers().toArray())
            .add("__dlq.errors.topic", utf8(record.topic()))
            .add("__dlq.errors.partition", utf8("0"))
            .add("__dlq.errors.offset", utf8(Long.toString(record.offset())))
            .add("__dlq.errors.group", utf8(group))
            .add("__dlq.errors.delivery.count", utf8("1"))
            .add("__dlq.errors.message", utf8("Offset rejected by client."));
    long timestamp = Long.parseLong(letters.getFirst().get(3));
    return ClusterContents.recordLine(target, 0, timestamp, record.key(), record.value(), headers);
  }

  private static String progressLine(KafkaClients kafka, String group, TopicPartition partition)
      throws Exception {
    var all = Map.of(group, new ListShareGroupOffsetsSpec());
    SharePartitionOffsetInfo progress =
        Await.result(kafka.admin().listShareGroupOffsets(all).partitionsToOffsetInfo(group))
            .get(partition);
    return progress == null
        ? ""
        : line("share", group, partition, progress.startOffset(), progress.lag().orElse(-1L));
  }

  /// Accepts all that the groups in `contents` deliver. Returns the `share` and `unfinished` lines
  /// that the cluster had before.
  static List<String> drain(KafkaClients kafka, List<String> contents) throws Exception {
    List<String> lines = new ArrayList<>();
    for (List<String> words : select(contents, "share")) {
      String group = words.get(1);
      TopicPartition partition = ClusterContents.partition(words.get(2));
      lines.add(progressLine(kafka, group, partition));
      try (KafkaShareConsumer<byte[], byte[]> consumer =
          kafka.shareConsumer(group, partition.topic())) {
        Await.until(
            group + " to have no lag",
            () -> {
              for (ConsumerRecord<byte[], byte[]> record : consumer.poll(POLL)) {
                int before = record.deliveryCount().orElseThrow() - 1;
                lines.add(line("unfinished", group, partition, record.offset(), before));
                consumer.acknowledge(record);
              }
              commit(consumer);
              return progressLine(kafka, group, partition);
            },
            progress -> progress.endsWith(" 0"));
      }
    }
    return lines;
  }
}
