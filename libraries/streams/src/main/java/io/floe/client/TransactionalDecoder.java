package io.floe.client;

import io.floe.client.ConsumerMessage.TransactionalMessage;
import io.floe.client.ConsumerMessage.TransactionalOffset;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// Decodes records and pairs each with its transactional offset.
///
/// Thread-safety: none; belongs to one stage.
final class TransactionalDecoder<K, V> implements SourceStage.Decoder<TransactionalMessage<K, V>> {
  private final RecordDecoder<K, V> records;
  private final TransactionalOffsets offsets;

  /// As the stage knows them. The session may be ahead: after a loss it can own a partition again
  /// while the stage still emits records that another member has processed.
  private final Map<TopicPartition, OwnedPartition> partitions = new HashMap<>();

  private long sequence;

  TransactionalDecoder(ConsumerSettings<K, V> settings, GroupSession session) {
    this.records = new RecordDecoder<>(settings);
    this.offsets = session.commitInTransactions();
  }

  @Override
  public void assigned(List<OwnedPartition> assigned) {
    assigned.forEach(partition -> partitions.put(partition.name, partition));
  }

  @Override
  public SourceStage.Elements<TransactionalMessage<K, V>> open(
      TopicPartition name, ByteBuffer batch, long fromOffset) {
    SourceStage.Elements<ConsumerRecord<K, V>> inside = records.open(name, batch, fromOffset);
    OwnedPartition partition = Objects.requireNonNull(partitions.get(name));
    return () -> {
      ConsumerRecord<K, V> record = inside.next();
      if (record == null) {
        return null;
      }
      partition.emitted(record.offset() + 1);
      return new TransactionalMessage<>(
          record,
          new TransactionalOffset(
              new EmittedOffset(offsets, partition, record.offset(), record.epoch(), sequence++)));
    };
  }

  /// Takes effect with the next transaction. A commit outside one could be delayed, and then undo a
  /// later transaction's offset.
  @Override
  public void skipped(TopicPartition name, long from, StartAt.Offset next) {
    Objects.requireNonNull(partitions.get(name)).skipped(from, next);
  }
}
