package io.floe.compatibility;

import static io.floe.compatibility.Fixture.line;
import static io.floe.compatibility.Fixture.select;
import static io.floe.compatibility.Fixture.utf8;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.ListTransactionsOptions;
import org.apache.kafka.clients.admin.TransactionState;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;

/// The transactions of a cluster at feature level 4, as the lines of a [Fixture]. Their records are
/// among the `record` lines, whatever their outcome.
///
/// ```
/// transactional TOPIC-PARTITION                    has markers between its records
/// aborted       TOPIC-PARTITION OFFSET             of a transaction that is aborted or open
/// producer      TRANSACTIONAL-ID PRODUCER-ID
/// open          TRANSACTIONAL-ID
/// ```
///
/// An open transaction has timed out long before a test opens the fixture, so it can only abort.
final class TransactionContents {

  private static final int RECORDS_PER_ROUND = 3;

  private final KafkaClients kafka;
  private final TopicPartition partition;
  private final String group;
  private final List<String> lines = new ArrayList<>();

  private TransactionContents(KafkaClients kafka, TopicPartition partition) {
    this.kafka = kafka;
    this.partition = partition;
    group = partition.topic() + ".readers";
  }

  /// Interleaves committed and aborted transactions in a new topic's first partition, each with an
  /// offset of a new group.
  ///
  /// @param leavesOpen whether two more transactions stay open: an early and a late one
  static List<String> write(KafkaClients kafka, String topic, boolean leavesOpen) throws Exception {
    TransactionContents contents = new TransactionContents(kafka, new TopicPartition(topic, 0));
    try (Writer commits = contents.new Writer("commits");
        Writer aborts = contents.new Writer("aborts")) {
      for (int round = 1; round <= 3; round++) {
        aborts.producer.beginTransaction();
        commits.producer.beginTransaction();
        // The last round is short, so that it ends in the segment in which it began.
        for (int i = 0; i < (round == 3 ? 1 : RECORDS_PER_ROUND); i++) {
          aborts.send(false);
          commits.send(true);
        }
        commits.sendOffset(round);
        aborts.sendOffset(100 + round);
        commits.producer.commitTransaction();
        aborts.producer.abortTransaction();
        if (leavesOpen && round != 2) {
          contents.leaveOpen("open-" + round);
        }
      }
    }
    contents.lines.add(line("transactional", contents.partition));
    contents.lines.add(line("group", contents.group));
    contents.lines.add(
        ClusterContents.commitLine(contents.group, contents.partition, new OffsetAndMetadata(3)));
    return contents.lines;
  }

  private void leaveOpen(String name) throws Exception {
    try (Writer writer = new Writer(name)) {
      writer.producer.beginTransaction();
      writer.send(false);
      writer.sendOffset(1_000);
      lines.add(line("open", writer.id));
    }
  }

  /// Aborts the open transactions, unless their timeout has, and waits for all markers.
  static void endAll(KafkaClients kafka, List<String> contents) throws Exception {
    if (select(contents, "producer").isEmpty()) {
      return;
    }
    List<String> open = select(contents, "open").stream().map(words -> words.get(1)).toList();
    Await.result(kafka.admin().fenceProducers(open).all());
    var unfinished =
        new ListTransactionsOptions()
            .filterStates(
                Set.of(
                    TransactionState.ONGOING,
                    TransactionState.PREPARE_COMMIT,
                    TransactionState.PREPARE_ABORT));
    Await.until(
        "all transactions to end",
        () -> Await.result(kafka.admin().listTransactions(unfinished).all()),
        listings -> listings.isEmpty());
  }

  /// The `aborted` and `producer` lines of the cluster, for the partitions and ids in `contents`.
  static List<String> read(KafkaClients kafka, List<String> contents) throws Exception {
    List<String> lines = new ArrayList<>();
    for (List<String> words : select(contents, "transactional")) {
      TopicPartition partition = ClusterContents.partition(words.get(1));
      Set<Long> hidden = offsets(kafka, partition, "read_uncommitted");
      hidden.removeAll(offsets(kafka, partition, "read_committed"));
      hidden.forEach(offset -> lines.add(line("aborted", partition, offset)));
    }
    for (List<String> words : select(contents, "producer")) {
      lines.add(producerLine(kafka, words.get(1)));
    }
    return lines;
  }

  private static Set<Long> offsets(KafkaClients kafka, TopicPartition partition, String isolation)
      throws Exception {
    Set<Long> offsets = new HashSet<>();
    try (KafkaConsumer<byte[], byte[]> consumer =
        kafka.consumer(Map.of("isolation.level", isolation))) {
      consumer.assign(List.of(partition));
      long end = consumer.endOffsets(List.of(partition)).getOrDefault(partition, 0L);
      Await.until(
          partition + " to be read to offset " + end + " with " + isolation,
          () -> {
            consumer.poll(Duration.ofMillis(50)).forEach(record -> offsets.add(record.offset()));
            return consumer.position(partition);
          },
          position -> position >= end);
    }
    return offsets;
  }

  private static String producerLine(KafkaClients kafka, String id) throws Exception {
    return line(
        "producer",
        id,
        Await.result(kafka.admin().describeTransactions(List.of(id)).description(id)).producerId());
  }

  private final class Writer implements AutoCloseable {
    final String id;
    final KafkaProducer<byte[], byte[]> producer;

    Writer(String name) throws Exception {
      id = partition.topic() + "." + name;
      producer =
          kafka.producer(
              Map.of("transactional.id", id, "transaction.timeout.ms", 900_000, "linger.ms", 0));
      producer.initTransactions();
      lines.add(producerLine(kafka, id));
    }

    void send(boolean isCommitted) throws Exception {
      byte[] value = utf8(id + " " + lines.size());
      RecordMetadata ack =
          Await.result(producer.send(new ProducerRecord<>(partition.topic(), 0, null, value)));
      lines.add(
          ClusterContents.recordLine(
              partition, ack.offset(), ack.timestamp(), null, value, List.of()));
      if (!isCommitted) {
        lines.add(line("aborted", partition, ack.offset()));
      }
    }

    void sendOffset(long offset) {
      try (KafkaConsumer<byte[], byte[]> consumer = kafka.consumer(Map.of("group.id", group))) {
        producer.sendOffsetsToTransaction(
            Map.of(partition, new OffsetAndMetadata(offset)), consumer.groupMetadata());
      }
    }

    /// Leaves an open transaction as it is.
    @Override
    public void close() {
      producer.close(Duration.ZERO);
    }
  }
}
