package io.floe.gateway.group;

import io.floe.model.bytes.FormatVersion;
import io.floe.model.group.LatestValues;
import io.floe.model.metadata.TopicNames;
import io.floe.model.transaction.ProducerIdentity;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.jspecify.annotations.Nullable;

/// How transactions are stored in `__consumer_offsets`. Kafka uses transactional batches and
/// control batches, but here every batch carries the producer id of the [CoordinatorLeadership]. So
/// a pending offset is an ordinary record with a header, and a marker is a record of a reserved
/// type.
///
/// ```
///   pending offset:  key, value  Kafka's
///                    header      "floe.transaction": version 1 = 1 | producer id 8 | epoch 2
///   marker:          key         type 2 = 0x7f01 | producer id 8
///                    value       version 1 = 1 | epoch 2 | 1 for a commit, 0 for an abort 1
/// ```
final class TransactionRecords {
  static final short MARKER_TYPE = 0x7f01;
  static final String HEADER = "floe.transaction";

  private static final FormatVersion VERSION = new FormatVersion("transactional offset", 1);
  private static final int HEADER_BYTES = 11;
  private static final int MARKER_KEY_BYTES = 10;
  private static final int MARKER_VALUE_BYTES = 4;

  private TransactionRecords() {}

  /// The content of a marker.
  record Outcome(ProducerIdentity producer, boolean isCommit) {}

  /// A live record, with the header if it is pending.
  static SimpleRecord of(LatestValues.Entry entry, long timestamp) {
    ProducerIdentity producer = entry.producer();
    return producer == null
        ? new SimpleRecord(timestamp, entry.key(), entry.value())
        : pending(entry.key(), entry.value(), producer, timestamp);
  }

  static SimpleRecord pending(byte[] key, byte[] value, ProducerIdentity producer, long timestamp) {
    byte[] header =
        versioned(HEADER_BYTES).putLong(producer.id()).putShort(producer.epoch()).array();
    return new SimpleRecord(timestamp, key, value, new Header[] {new RecordHeader(HEADER, header)});
  }

  /// An upper bound of the size of one batch of the coordinator in its stored form.
  static long storedBytesMax(MemoryRecords records) {
    RecordBatch batch = records.firstBatch();
    // The header, its two lengths, and one more byte for the record's length.
    long addedBytes = batch.isTransactional() ? HEADER.length() + HEADER_BYTES + 3 : 0;
    return records.sizeInBytes() + addedBytes * (batch.lastOffset() - batch.baseOffset() + 1);
  }

  static SimpleRecord marker(Outcome outcome, long timestamp) {
    ProducerIdentity producer = outcome.producer();
    return new SimpleRecord(
        timestamp,
        ByteBuffer.allocate(MARKER_KEY_BYTES).putShort(MARKER_TYPE).putLong(producer.id()).array(),
        versioned(MARKER_VALUE_BYTES)
            .putShort(producer.epoch())
            .put((byte) (outcome.isCommit() ? 1 : 0))
            .array());
  }

  private static ByteBuffer versioned(int sizeBytes) {
    return ByteBuffer.allocate(sizeBytes).put((byte) VERSION.number());
  }

  /// The producer in whose transaction the record was written, or null.
  static @Nullable ProducerIdentity producerOf(Record record) throws IOException {
    for (Header header : record.headers()) {
      if (header.key().equals(HEADER)) {
        byte[] value = header.value();
        ByteBuffer fields =
            fields(value == null ? null : ByteBuffer.wrap(value), HEADER_BYTES, record);
        return new ProducerIdentity(fields.getLong(), fields.getShort());
      }
    }
    return null;
  }

  /// Null unless the record, which has a key, is a marker.
  static @Nullable Outcome outcomeOf(Record record) throws IOException {
    ByteBuffer key = record.key().slice();
    if (key.remaining() != MARKER_KEY_BYTES || key.getShort() != MARKER_TYPE) {
      return null;
    }
    ByteBuffer fields = fields(record.value(), MARKER_VALUE_BYTES, record);
    return new Outcome(new ProducerIdentity(key.getLong(), fields.getShort()), fields.get() == 1);
  }

  /// What follows the version. Skipping a record that cannot be read would commit aborted offsets,
  /// or lose committed ones.
  private static ByteBuffer fields(@Nullable ByteBuffer value, int sizeBytes, Record record)
      throws IOException {
    ByteBuffer fields = value == null ? ByteBuffer.allocate(0) : value.slice();
    int version = fields.hasRemaining() ? Byte.toUnsignedInt(fields.get()) : VERSION.number();
    if (version == VERSION.number() && fields.limit() == sizeBytes) {
      return fields;
    }
    throw new IOException(
        "offset %d of %s: %s"
            .formatted(
                record.offset(),
                TopicNames.GROUP_OFFSETS,
                version == VERSION.number()
                    ? "a transaction's field has " + fields.limit() + " bytes, not " + sizeBytes
                    : VERSION.unsupported(version)));
  }
}
