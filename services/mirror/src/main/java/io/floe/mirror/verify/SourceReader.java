package io.floe.mirror.verify;

import io.floe.api.admin.PartitionName;
import io.floe.api.mirror.MirrorException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.serialization.ByteBufferDeserializer;
import org.jspecify.annotations.Nullable;

/// Reads the source with an ordinary `read_committed` consumer, which joins no group.
final class SourceReader implements RecordReader, AutoCloseable {
  private static final Duration POLL = Duration.ofMillis(200);
  private static final Duration STALL = Duration.ofSeconds(60);

  private final KafkaConsumer<ByteBuffer, ByteBuffer> consumer;
  private TopicPartition partition = new TopicPartition("", 0);
  private Iterator<ConsumerRecord<ByteBuffer, ByteBuffer>> polled = Collections.emptyIterator();
  private long endOffset;

  SourceReader(Map<String, Object> settings) {
    settings.put(ConsumerConfig.ISOLATION_LEVEL_CONFIG, "read_committed");
    settings.put(ConsumerConfig.AUTO_OFFSET_RESET_CONFIG, "none");
    settings.put(ConsumerConfig.ALLOW_AUTO_CREATE_TOPICS_CONFIG, false);
    // A fetch that waits at the end of one partition delays the next partition.
    settings.put(ConsumerConfig.FETCH_MAX_WAIT_MS_CONFIG, 10);
    consumer =
        new KafkaConsumer<>(settings, new ByteBufferDeserializer(), new ByteBufferDeserializer());
  }

  void assign(PartitionName name) {
    partition = new TopicPartition(name.topic(), name.index());
    consumer.assign(List.of(partition));
  }

  long logStart() {
    return Objects.requireNonNull(consumer.beginningOffsets(List.of(partition)).get(partition));
  }

  long stableEnd() {
    return Objects.requireNonNull(consumer.endOffsets(List.of(partition)).get(partition));
  }

  @Override
  public void seek(long from, long to) {
    consumer.seek(partition, from);
    polled = Collections.emptyIterator();
    endOffset = to;
  }

  @Override
  public @Nullable Entry next() {
    long movedNanos = System.nanoTime();
    while (!polled.hasNext()) {
      long position = consumer.position(partition);
      if (position >= endOffset) {
        return null;
      }
      try {
        polled = consumer.poll(POLL).iterator();
      } catch (OffsetOutOfRangeException _) {
        throw new LogStartMoved();
      }
      if (consumer.position(partition) > position) {
        movedNanos = System.nanoTime();
      } else if (System.nanoTime() - movedNanos > STALL.toNanos()) {
        throw new MirrorException(
            MirrorException.Reason.SOURCE_UNUSABLE,
            "the source does not serve offset " + position + " of " + partition);
      }
    }
    ConsumerRecord<ByteBuffer, ByteBuffer> record = polled.next();
    return record.offset() >= endOffset
        ? null
        : new Entry(
            record.offset(),
            record.timestamp(),
            record.timestampType() == TimestampType.LOG_APPEND_TIME,
            record.key(),
            record.value(),
            RecordReader.headers(record.headers().toArray()));
  }

  @Override
  public void close() {
    consumer.close(CloseOptions.timeout(Duration.ZERO));
  }
}
