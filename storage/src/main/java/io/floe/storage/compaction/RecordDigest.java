package io.floe.storage.compaction;

import io.floe.model.batch.BatchHeader;
import io.floe.model.batch.Compression;
import io.floe.model.batch.RecordCursor;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/// A checksum of a sequence of records that does not depend on how they are batched. It covers each
/// record's offset, timestamp and its type, epoch, codec, key, value and headers.
///
/// Thread-safety: none.
final class RecordDigest {
  private final CRC32C contents = new CRC32C();
  private long fields;
  private long records;

  /// Contents that the CRC has not seen yet. It is slow for short inputs, and allocates for a
  /// read-only heap buffer.
  private final byte[] staged = new byte[4 << 10];

  private int stagedBytes;
  private long batchFields;

  /// Announces the batch whose records follow.
  void beginBatch(ByteBuffer batches, int at, RecordCursor cursor) {
    int codec = Compression.of(BatchHeader.attributes(batches, at)).id();
    batchFields =
        ((long) BatchHeader.epoch(batches, at) << 32)
            | ((long) codec << 1)
            | (cursor.isLogAppendTime() ? 1 : 0);
  }

  void add(RecordCursor record) {
    int position = record.contentPosition();
    int end = position + record.contentSize();
    while (position < end) {
      int part = Math.min(end - position, staged.length - stagedBytes);
      record.buffer().get(position, staged, stagedBytes, part);
      position += part;
      stagedBytes += part;
      if (stagedBytes == staged.length) {
        flush();
      }
    }
    mix(batchFields);
    mix(record.offset());
    mix(record.timestamp());
    mix(((long) record.keySize() << 32) | record.contentSize());
    records++;
  }

  private void flush() {
    contents.update(staged, 0, stagedBytes);
    stagedBytes = 0;
  }

  /// Each step is a bijection, so a change of one field always changes the result.
  private void mix(long word) {
    fields = Long.rotateLeft((fields ^ word) * 0x9E3779B97F4A7C15L, 29);
  }

  long records() {
    return records;
  }

  boolean matches(RecordDigest other) {
    flush();
    other.flush();
    return records == other.records
        && fields == other.fields
        && contents.getValue() == other.contents.getValue();
  }
}
