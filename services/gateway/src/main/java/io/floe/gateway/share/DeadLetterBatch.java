package io.floe.gateway.share;

import io.floe.model.batch.BatchBuilder;
import io.floe.model.batch.BatchHeader;
import io.floe.model.batch.Compression;
import io.floe.model.batch.RecordCursor;
import io.floe.model.batch.RecordHeader;
import io.floe.model.share.DeadLetter;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Builds one batch of dead letters, with the headers of KIP-1191.
///
/// Thread-safety: none.
final class DeadLetterBatch {
  private static final String PREFIX = "__dlq.errors.";
  // Kafka's texts, which consumers of the topic may match.
  private static final String REJECTED = "Offset rejected by client.";
  private static final String EXHAUSTED = "Offset delivery count exceeded the threshold.";

  private final ShareKey key;
  private final String topic;
  private final List<DeadLetter> letters;
  private final int bytesMax;
  private final BatchBuilder batch;
  private final long nowMillis;

  /// Begins an empty batch.
  ///
  /// @param topic of the records
  /// @param letters ascending
  DeadLetterBatch(
      ShareKey key, String topic, List<DeadLetter> letters, int bytesMax, long nowMillis) {
    this.key = key;
    this.topic = topic;
    this.letters = letters;
    this.bytesMax = bytesMax;
    this.nowMillis = nowMillis;
    batch = new BatchBuilder(Compression.NONE, bytesMax);
  }

  /// Adds the letter of a record with a copy of it, or without one if the copy alone is too large.
  ///
  /// @return false if the batch is full
  boolean addCopy(RecordCursor record) {
    if (!addWithoutCopies(record.offset())) {
      return false;
    }
    List<RecordHeader> context = context(letters.get(batch.recordCount()));
    long copyBytes = sizeBytes(context) + record.contentSize();
    if (BatchHeader.SIZE_BYTES + copyBytes > bytesMax) {
      return add(null, null, context, sizeBytes(context));
    }
    List<RecordHeader> headers = new ArrayList<>(record.headers());
    // A name that is not UTF-8 grows when it is encoded again.
    long namesBytes = headers.stream().mapToLong(DeadLetterBatch::replacementBytes).sum();
    if (BatchHeader.SIZE_BYTES + copyBytes + namesBytes > bytesMax) {
      return add(null, null, context, sizeBytes(context));
    }
    headers.addAll(context);
    return add(record.key(), record.value(), headers, copyBytes + namesBytes);
  }

  private static long replacementBytes(RecordHeader header) {
    return 3 * header.key().chars().filter(c -> c == 0xFFFD).count();
  }

  /// Adds the letters below an offset that are not added yet, with headers only.
  ///
  /// @return false if the batch is full
  boolean addWithoutCopies(long endOffset) {
    while (batch.recordCount() < letters.size()
        && letters.get(batch.recordCount()).offset() < endOffset) {
      List<RecordHeader> context = context(letters.get(batch.recordCount()));
      if (!add(null, null, context, sizeBytes(context))) {
        return false;
      }
    }
    return true;
  }

  private boolean add(
      @Nullable ByteBuffer recordKey,
      @Nullable ByteBuffer value,
      List<RecordHeader> headers,
      long sizeBytes) {
    if (!batch.isEmpty() && batch.sizeBytes() + sizeBytes > bytesMax) {
      return false;
    }
    batch.append(nowMillis, recordKey, value, headers);
    return true;
  }

  private List<RecordHeader> context(DeadLetter letter) {
    return List.of(
        header("topic", topic),
        header("partition", key.partition().index()),
        header("offset", letter.offset()),
        header("group", key.groupId()),
        header("delivery.count", letter.deliveryCount()),
        header("message", letter.isRejected() ? REJECTED : EXHAUSTED));
  }

  private static RecordHeader header(String name, Object value) {
    return new RecordHeader(
        PREFIX + name, ByteBuffer.wrap(value.toString().getBytes(StandardCharsets.UTF_8)));
  }

  /// An upper bound for a record with only these headers.
  private static long sizeBytes(List<RecordHeader> context) {
    long sizeBytes = 32;
    for (RecordHeader header : context) {
      ByteBuffer value = header.value();
      sizeBytes += 4 + header.key().length() + (value == null ? 0 : value.remaining());
    }
    return sizeBytes;
  }

  /// The letters in the batch.
  List<DeadLetter> added() {
    return letters.subList(0, batch.recordCount());
  }

  ByteBuffer build() {
    return batch.build();
  }
}
