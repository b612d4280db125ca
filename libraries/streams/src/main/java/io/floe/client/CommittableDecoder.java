package io.floe.client;

import io.floe.client.ConsumerMessage.CommittableMessage;
import io.floe.client.ConsumerMessage.CommittableOffset;
import java.nio.ByteBuffer;
import java.util.function.Function;

/// Decodes records and pairs each with its committable offset.
///
/// Thread-safety: none; one batch at a time.
final class CommittableDecoder<K, V> implements SourceStage.Decoder<CommittableMessage<K, V>> {
  private final RecordDecoder<K, V> records;
  private final GroupSession session;
  private final Function<ConsumerRecord<K, V>, String> metadata;

  /// @param metadata what to keep with a record's offset
  CommittableDecoder(
      ConsumerSettings<K, V> settings,
      GroupSession session,
      Function<ConsumerRecord<K, V>, String> metadata) {
    this.records = new RecordDecoder<>(settings);
    this.session = session;
    this.metadata = metadata;
  }

  @Override
  public SourceStage.Elements<CommittableMessage<K, V>> open(
      TopicPartition name, ByteBuffer batch, long fromOffset) {
    SourceStage.Elements<ConsumerRecord<K, V>> inside = records.open(name, batch, fromOffset);
    OwnedPartition partition = session.partition(name);
    return () -> {
      ConsumerRecord<K, V> record = inside.next();
      if (record == null) {
        return null;
      }
      partition.emitted(record.offset() + 1);
      return new CommittableMessage<>(
          record,
          new CommittableOffset(
              session, partition, record.offset(), record.epoch(), metadata.apply(record)));
    };
  }

  @Override
  public void skipped(TopicPartition name, long from, StartAt.Offset next) {
    session.skipped(name, from, next);
  }
}
