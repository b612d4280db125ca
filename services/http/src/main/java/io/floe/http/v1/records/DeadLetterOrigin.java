package io.floe.http.v1.records;

import io.floe.api.producer.OwnProducer;
import io.floe.model.batch.RecordHeader;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Where a dead letter's record came from, by the headers of a share group, Kafka Connect, Kafka
/// Streams or Spring for Apache Kafka.
///
/// @param offset -1 if the letter does not say
record DeadLetterOrigin(Convention convention, String topic, int partition, long offset) {
  /// The names of the headers that one writer of dead letters adds.
  enum Convention {
    SHARE_GROUP("__dlq.errors.", ""),
    CONNECT("__connect.errors.", ""),
    STREAMS("__streams.errors.", ""),
    SPRING("kafka_dlt-", "original-");

    private final String prefix;
    private final String infix;

    Convention(String prefix, String infix) {
      this.prefix = prefix;
      this.infix = infix;
    }
  }

  /// The origin that the last such headers name; null if there are none, or they are malformed.
  static @Nullable DeadLetterOrigin of(RecordCopy letter) {
    for (RecordCopy.Header header : letter.headers().reversed()) {
      for (Convention convention : Convention.values()) {
        Field topic = header.value();
        if (topic != null
            && text(header.key()).equals(convention.prefix + convention.infix + "topic")) {
          long partition = number(letter, convention, "partition");
          return partition < 0 || partition > Integer.MAX_VALUE
              ? null
              : new DeadLetterOrigin(
                  convention, text(topic), (int) partition, number(letter, convention, "offset"));
        }
      }
    }
    return null;
  }

  private static long number(RecordCopy letter, Convention convention, String name) {
    Field value = header(letter, convention.prefix + convention.infix + name);
    if (value == null) {
      return -1;
    }
    if (convention == Convention.SPRING) {
      ByteBuffer bytes = ByteBuffer.wrap(value.bytes());
      return bytes.remaining() == Long.BYTES
          ? bytes.getLong()
          : bytes.remaining() == Integer.BYTES ? bytes.getInt() : -1;
    }
    return text(value).matches("\\d{1,18}") ? Long.parseLong(text(value)) : -1;
  }

  private static @Nullable Field header(RecordCopy letter, String name) {
    for (RecordCopy.Header header : letter.headers().reversed()) {
      if (text(header.key()).equals(name)) {
        return header.value();
      }
    }
    return null;
  }

  private static String text(Field field) {
    return new String(field.bytes(), StandardCharsets.UTF_8);
  }

  /// Whether the letter may consist of headers alone, so that the record must be read from its
  /// topic.
  boolean lacksCopy(RecordCopy letter) {
    Field value = letter.value();
    return convention == Convention.SHARE_GROUP
        && key(letter) == null
        && (value == null || value.sizeBytes() == 0)
        && ownHeaders(letter).isEmpty();
  }

  /// The record as it was before it became this letter, or a record from its topic as it is.
  ///
  /// @param added replaces the headers with its name
  OwnProducer.Entry restore(RecordCopy letter, long timestamp, RecordHeader added) {
    List<RecordHeader> headers = new ArrayList<>(ownHeaders(letter));
    headers.removeIf(header -> header.key().equals(added.key()));
    headers.add(added);
    boolean isTombstone = header(letter, Convention.SHARE_GROUP.prefix + "tombstone") != null;
    return new OwnProducer.Entry(
        timestamp, bytes(key(letter)), isTombstone ? null : bytes(letter.value()), headers);
  }

  /// A compacted topic gives a letter without a key one of its own.
  private @Nullable Field key(RecordCopy letter) {
    Field key = letter.key();
    Field group = header(letter, Convention.SHARE_GROUP.prefix + "group");
    return key != null
            && group != null
            && text(key).equals(text(group) + "/" + topic + "/" + partition + "/" + offset)
        ? null
        : key;
  }

  private List<RecordHeader> ownHeaders(RecordCopy letter) {
    return letter.headers().stream()
        .map(header -> new RecordHeader(text(header.key()), bytes(header.value())))
        .filter(header -> !header.key().startsWith(convention.prefix))
        .toList();
  }

  private static @Nullable ByteBuffer bytes(@Nullable Field field) {
    return field == null ? null : ByteBuffer.wrap(field.bytes());
  }
}
