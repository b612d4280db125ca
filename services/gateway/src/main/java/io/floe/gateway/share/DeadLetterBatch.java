package io.floe.gateway.share;

import io.floe.model.batch.BatchBuilder;
import io.floe.model.batch.Compression;
import io.floe.model.batch.RecordCursor;
import io.floe.model.batch.RecordHeader;
import io.floe.model.share.DeadLetter;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Builds one batch of dead letters that its topic takes, with the headers of KIP-1191. A letter
/// whose copy the topic cannot take is written without it.
///
/// Thread-safety: none.
final class DeadLetterBatch {
  /// Bounds the copies of a batch before compression. Only a first letter can be larger.
  private static final int COPIES_BYTES_MAX = 1 << 20;

  private static final String PREFIX = "__dlq.errors.";

  /// The headers that this class writes. An application may use others with the same prefix.
  private static final Set<String> OWN_HEADERS =
      Stream.of("topic", "partition", "offset", "group", "delivery.count", "message", "tombstone")
          .map(name -> PREFIX + name)
          .collect(Collectors.toUnmodifiableSet());

  // Kafka's texts, which consumers of the topic may match.
  private static final String REJECTED = "Offset rejected by client.";
  private static final String EXHAUSTED = "Offset delivery count exceeded the threshold.";

  private final ShareKey key;
  private final String topic;
  private final List<DeadLetter> letters;
  private final DeadLetterTarget target;
  private final boolean takesLargeCopy;
  private final long nowMillis;

  /// For each of the first letters: its record, or null.
  private final List<@Nullable Copy> copies = new ArrayList<>();

  private long copiesBytes;

  /// The letters that a batch holds.
  ///
  /// @param isWhole whether these are all that were added
  record Built(ByteBuffer batch, List<DeadLetter> letters, boolean isWhole) {}

  private record Copy(
      @Nullable ByteBuffer key,
      @Nullable ByteBuffer value,
      List<RecordHeader> headers,
      ShareReader.Origin origin,
      int sizeBytes) {}

  /// Begins an empty batch.
  ///
  /// @param topic of the records
  /// @param letters ascending
  /// @param takesLargeCopy without it, the batch stays empty if its first record is large
  DeadLetterBatch(
      ShareKey key,
      String topic,
      List<DeadLetter> letters,
      DeadLetterTarget target,
      long nowMillis,
      boolean takesLargeCopy) {
    this.key = key;
    this.topic = topic;
    this.letters = letters;
    this.target = target;
    this.nowMillis = nowMillis;
    this.takesLargeCopy = takesLargeCopy;
  }

  boolean isEmpty() {
    return copies.isEmpty();
  }

  /// Adds the letter of a record with a copy of it.
  ///
  /// @return false if the batch is full
  boolean addCopy(RecordCursor record, ShareReader.Origin origin) {
    addWithoutCopies(record.offset());
    if (copiesBytes + record.recordSize() > COPIES_BYTES_MAX && !(isEmpty() && takesLargeCopy)) {
      return false;
    }
    copiesBytes += record.recordSize();
    List<RecordHeader> headers =
        record.headers().stream()
            // Those of an earlier letter would contradict this one's.
            .filter(header -> !OWN_HEADERS.contains(header.key()))
            .map(header -> new RecordHeader(header.key(), copyOf(header.value())))
            .toList();
    copies.add(
        new Copy(
            copyOf(record.key()), copyOf(record.value()), headers, origin, record.recordSize()));
    return true;
  }

  private static @Nullable ByteBuffer copyOf(@Nullable ByteBuffer bytes) {
    return bytes == null
        ? null
        : ByteBuffer.allocate(bytes.remaining()).put(bytes.duplicate()).flip();
  }

  /// Adds the letters below an offset that are not added yet, with headers only.
  void addWithoutCopies(long endOffset) {
    while (copies.size() < letters.size() && letters.get(copies.size()).offset() < endOffset) {
      copies.add(null);
    }
  }

  /// Builds a batch of the first letters that were added, and at least one.
  ///
  /// Errors: `IllegalStateException` if the topic does not even take a letter without a copy.
  Built build() {
    Compression codec = target.codec(Compression.NONE);
    for (int count = copies.size(); count > 0; count /= 2) {
      ByteBuffer batch = encode(copies.subList(0, count), codec);
      if (target.refusal(batch, false) == null) {
        return built(batch, count);
      }
    }
    Copy copy = copies.getFirst();
    if (copy != null) {
      ByteBuffer batch = encode(copies.subList(0, 1), target.codec(copy.origin().compression()));
      if (target.refusal(batch, target.wouldTake(copy.origin(), copy.sizeBytes())) == null) {
        return built(batch, 1);
      }
    }
    ByteBuffer batch = encode(Collections.<@Nullable Copy>singletonList(null), codec);
    String refusal = target.refusal(batch, true);
    if (refusal != null) {
      throw DeadLetters.refused(target.topic().name(), "takes no dead letter: " + refusal);
    }
    return built(batch, 1);
  }

  private Built built(ByteBuffer batch, int count) {
    return new Built(batch, letters.subList(0, count), count == copies.size());
  }

  private ByteBuffer encode(List<@Nullable Copy> first, Compression codec) {
    BatchBuilder batch = new BatchBuilder(codec, Integer.MAX_VALUE);
    for (int i = 0; i < first.size(); i++) {
      append(batch, letters.get(i), first.get(i));
    }
    return batch.build(codec, target.topic().compressionLevel(codec));
  }

  private void append(BatchBuilder batch, DeadLetter letter, @Nullable Copy copy) {
    ByteBuffer letterKey = copy == null ? null : copy.key();
    ByteBuffer value = copy == null ? null : copy.value();
    List<RecordHeader> headers = new ArrayList<>(copy == null ? List.of() : copy.headers());
    headers.addAll(context(letter));
    if (target.topic().isCompacted()) {
      // The topic refuses a record without a key, and removes one without a value.
      if (letterKey == null) {
        letterKey =
            text(
                key.groupId()
                    + "/"
                    + topic
                    + "/"
                    + key.partition().index()
                    + "/"
                    + letter.offset());
      }
      if (value == null) {
        value = ByteBuffer.allocate(0);
        if (copy != null) {
          headers.add(header("tombstone", true));
        }
      }
    }
    batch.append(nowMillis, letterKey, value, headers);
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
    return new RecordHeader(PREFIX + name, text(value.toString()));
  }

  private static ByteBuffer text(String text) {
    return ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
  }
}
