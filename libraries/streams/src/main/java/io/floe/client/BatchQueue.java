package io.floe.client;

import io.floe.model.PartitionId;
import io.floe.model.batch.BatchBuilder;
import io.floe.model.batch.BatchInfo;
import io.floe.model.batch.RecordHeader;
import io.floe.model.transaction.ProducerIdentity;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A producer's batches for one partition: the batch being filled, and the unacknowledged batches
/// in sequence order.
///
/// ```
///             close             send                  acknowledged
///   (filling) -----> (queued) --------> (in flight) --------------> removed
///                       ^                    |
///                       +--------------------+  retriable error or unknown outcome
/// ```
///
/// The log accepts a producer's batches only in sequence order, which it cannot check for a
/// producer that it does not know yet. Therefore only one batch is in flight until the first
/// acknowledgement. After an error the queue waits for all responses, then again sends the oldest
/// batch alone.
///
/// Thread-safety: none; belongs to one stage.
final class BatchQueue {
  /// Bytes of a record beside key, value and headers: lengths, deltas and counts as varints.
  private static final int RECORD_OVERHEAD_BYTES = 36;

  private static final int HEADER_OVERHEAD_BYTES = 10;

  /// A serialized record.
  ///
  /// @param part which record of the envelope it is
  record Item(
      PendingEnvelope<?, ?, ?> envelope,
      int part,
      long timestamp,
      @Nullable ByteBuffer key,
      @Nullable ByteBuffer value,
      List<RecordHeader> headers) {

    /// Upper bound of its bytes in a batch.
    long sizeBytes() {
      long size = RECORD_OVERHEAD_BYTES;
      size += key == null ? 0 : key.remaining();
      size += value == null ? 0 : value.remaining();
      for (RecordHeader header : headers) {
        ByteBuffer headerValue = header.value();
        // A char is at most three bytes of UTF-8.
        size += HEADER_OVERHEAD_BYTES + 3L * header.key().length();
        size += headerValue == null ? 0 : headerValue.remaining();
      }
      return size;
    }
  }

  /// A closed batch. Its bytes and sequence never change, so the log recognizes a retry.
  static final class Batch {
    final ByteBuffer bytes;
    final BatchInfo info;
    final List<Item> items;
    final long itemBytes;
    final long createdNanos;

    /// Its position among all batches of the queue.
    final long number;

    boolean isInFlight;

    /// Whether it was the oldest unacknowledged batch when it was last sent.
    boolean isFirst;

    Batch(ByteBuffer bytes, List<Item> items, long itemBytes, long createdNanos, long number) {
      this.bytes = bytes;
      this.number = number;
      this.info = BatchInfo.of(bytes, 0);
      this.items = items;
      this.itemBytes = itemBytes;
      this.createdNanos = createdNanos;
    }
  }

  final TopicPartition name;
  final PartitionId id;
  final ArrayDeque<Batch> unacked = new ArrayDeque<>();
  int inFlight;

  /// Whether several batches may be in flight: one was acknowledged since the start or the last
  /// error.
  boolean isPipelining;

  /// A batch must be retried. Nothing is sent until all responses have arrived.
  boolean hasRetries;

  /// All responses have arrived, and the retry backoff is running.
  boolean isBackingOff;

  String lastError = "no response";

  private List<Item> filling = new ArrayList<>();
  private long fillingBytes;
  private long fillingSinceNanos;
  private int nextSequence;
  private long nextNumber;

  BatchQueue(TopicPartition name, PartitionId id) {
    this.name = name;
    this.id = id;
  }

  boolean isFilling() {
    return !filling.isEmpty();
  }

  long fillingBytes() {
    return fillingBytes;
  }

  long fillingSinceNanos() {
    return fillingSinceNanos;
  }

  void add(Item item, long nowNanos) {
    if (filling.isEmpty()) {
      fillingSinceNanos = nowNanos;
    }
    filling.add(item);
    fillingBytes += item.sizeBytes();
  }

  /// Closes the batch that is being filled: from now on its bytes and its sequence are fixed.
  void close(BatchBuilder builder, ProducerIdentity producer, boolean isTransactional) {
    builder.begin(0).producer(producer.id(), producer.epoch(), nextSequence);
    if (isTransactional) {
      builder.transactional();
    }
    for (Item item : filling) {
      builder.append(item.timestamp(), item.key(), item.value(), item.headers());
    }
    ByteBuffer built = builder.build();
    ByteBuffer bytes = ByteBuffer.allocate(built.remaining());
    bytes.put(0, built, built.position(), built.remaining());
    Batch batch = new Batch(bytes, filling, fillingBytes, fillingSinceNanos, nextNumber++);
    unacked.add(batch);
    // Sequences wrap from the largest int to 0.
    nextSequence = (batch.info.lastSequence() + 1) & Integer.MAX_VALUE;
    filling = new ArrayList<>();
    fillingBytes = 0;
  }

  /// Whether the next batch is fewer than `batches` positions after the oldest unacknowledged one.
  ///
  /// Responses can be reordered, so the in-flight count alone does not bound that distance. The log
  /// remembers only a producer's last few batches and would not recognize an older retry.
  boolean isNextWithin(int batches) {
    Batch oldest = unacked.peek();
    if (oldest == null) {
      return true;
    }
    Batch next = nextToSend();
    return (next == null ? nextNumber : next.number) - oldest.number < batches;
  }

  @Nullable Batch nextToSend() {
    for (Batch batch : unacked) {
      if (!batch.isInFlight) {
        return batch;
      }
    }
    return null;
  }

  /// When the oldest record was accepted, in nanoseconds; null if there is none.
  @Nullable Long oldestNanos() {
    Batch oldest = unacked.peek();
    if (oldest != null) {
      return oldest.createdNanos;
    }
    return isFilling() ? fillingSinceNanos : null;
  }
}
