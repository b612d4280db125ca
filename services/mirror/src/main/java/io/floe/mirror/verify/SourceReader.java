package io.floe.mirror.verify;

import io.floe.api.admin.PartitionName;
import io.floe.api.mirror.MirrorException;
import io.floe.mirror.core.FetchWait;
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

  /// After so long, a source that may lack batches is taken to have none.
  private static final Duration NO_BATCH = Duration.ofSeconds(10);

  /// A fetch that waits at the end of one partition delays the next partition.
  private static final int WAIT_MILLIS_MIN = 10;

  /// What a fetch may take beyond its wait before the wait is taken for too short.
  private static final Duration SLACK = Duration.ofSeconds(2);

  private final Map<String, Object> settings;
  private volatile KafkaConsumer<ByteBuffer, ByteBuffer> consumer;
  private volatile boolean isAborted;
  private int waitMillis = WAIT_MILLIS_MIN;
  private TopicPartition partition = new TopicPartition("", 0);
  private boolean mayLackBatches;
  private Iterator<ConsumerRecord<ByteBuffer, ByteBuffer>> polled = Collections.emptyIterator();
  private long endOffset;

  SourceReader(Map<String, Object> settings) {
    this.settings = settings;
    settings.put(ConsumerConfig.ISOLATION_LEVEL_CONFIG, "read_committed");
    settings.put(ConsumerConfig.AUTO_OFFSET_RESET_CONFIG, "none");
    settings.put(ConsumerConfig.ALLOW_AUTO_CREATE_TOPICS_CONFIG, false);
    consumer = connect(settings, waitMillis);
  }

  private static KafkaConsumer<ByteBuffer, ByteBuffer> connect(
      Map<String, Object> settings, int waitMillis) {
    settings.put(ConsumerConfig.FETCH_MAX_WAIT_MS_CONFIG, waitMillis);
    return new KafkaConsumer<>(
        settings, new ByteBufferDeserializer(), new ByteBufferDeserializer());
  }

  private void reconnect(int newWaitMillis) {
    close();
    waitMillis = newWaitMillis;
    consumer = connect(settings, waitMillis);
    if (isAborted) {
      consumer.wakeup();
    }
  }

  /// Makes the present or the next wait fail. Any thread may call it, also after [#close].
  void abort() {
    isAborted = true;
    consumer.wakeup();
  }

  /// Chooses the partition to read.
  ///
  /// @param mayLackBatches see `Source.mayLackBatches`
  void assign(PartitionName name, boolean mayLackBatches) {
    if (waitMillis > WAIT_MILLIS_MIN && !name.topic().equals(partition.topic())) {
      reconnect(WAIT_MILLIS_MIN);
    }
    this.mayLackBatches = mayLackBatches;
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
    long triedNanos = movedNanos;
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
      long now = System.nanoTime();
      if (consumer.position(partition) > position) {
        movedNanos = now;
        triedNanos = now;
      } else if (mayLackBatches
          && now - movedNanos > NO_BATCH.toNanos()
          && stableEnd() >= endOffset) {
        // A record that the copy has from here on shows as a difference.
        endOffset = position;
      } else if (waitMillis < FetchWait.MILLIS_MAX
          && now - triedNanos > SLACK.plusMillis(waitMillis).toNanos()) {
        // The source may cancel a read from remote storage when the wait ends.
        reconnect(Math.clamp(4L * waitMillis, 2 * FetchWait.MILLIS_MIN, FetchWait.MILLIS_MAX));
        consumer.assign(List.of(partition));
        consumer.seek(partition, position);
        triedNanos = System.nanoTime();
      } else if (now - movedNanos > STALL.toNanos()) {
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
