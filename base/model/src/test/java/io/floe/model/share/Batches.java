package io.floe.model.share;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.floe.model.batch.BatchBuilder;
import io.floe.model.batch.BatchHeader;
import io.floe.model.batch.BatchReader;
import io.floe.model.batch.Compression;
import io.floe.model.batch.RecordCursor;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongPredicate;
import java.util.stream.Stream;

/// Record batches for the tests of this package. A record's value and timestamp follow from its
/// offset.
final class Batches {
  private Batches() {}

  /// One record for each character of `keys`; `-` is a null key.
  static ByteBuffer of(long baseOffset, String keys) {
    return of(builder(baseOffset, Compression.NONE), keys);
  }

  static ByteBuffer of(BatchBuilder builder, String keys) {
    for (int i = 0; i < keys.length(); i++) {
      char key = keys.charAt(i);
      long offset = builder.nextOffset();
      builder.append(1_000 + offset, key == '-' ? null : bytes("" + key), bytes("value " + offset));
    }
    return join(builder.build());
  }

  static BatchBuilder builder(long baseOffset, Compression compression) {
    return new BatchBuilder(compression, 1 << 20).begin(baseOffset).epoch(7);
  }

  static ByteBuffer transactional(long baseOffset, long producerId, String keys) {
    return of(inTransaction(baseOffset, producerId), keys);
  }

  static ByteBuffer marker(long offset, long producerId) {
    return of(inTransaction(offset, producerId).control(), "m");
  }

  private static BatchBuilder inTransaction(long baseOffset, long producerId) {
    return builder(baseOffset, Compression.NONE).producer(producerId, (short) 0, 0).transactional();
  }

  /// The batch as compaction leaves it: it still covers all of its offsets.
  static ByteBuffer compacted(ByteBuffer batch, LongPredicate isKept) {
    BatchBuilder copy =
        builder(BatchHeader.baseOffset(batch, 0), Compression.of(BatchHeader.attributes(batch, 0)));
    for (RecordCursor records = new BatchReader(1 << 20).open(batch, 0); records.next(); ) {
      if (isKept.test(records.offset())) {
        copy.copy(records);
      }
    }
    int lastOffsetDelta = BatchHeader.lastOffsetDelta(batch, 0);
    ByteBuffer result = join(copy.isEmpty() ? copy.buildEmpty(1) : copy.build());
    return withCrc(result.putInt(BatchHeader.LAST_OFFSET_DELTA, lastOffsetDelta));
  }

  static ByteBuffer withWrongCrc(ByteBuffer batch) {
    return batch.putInt(BatchHeader.CRC, BatchHeader.crc(batch, 0) + 1);
  }

  /// The CRC is right, but the last record claims headers that it does not have.
  static ByteBuffer withInvalidLastRecord(ByteBuffer batch) {
    return withCrc(batch.put(batch.limit() - 1, (byte) 8));
  }

  private static ByteBuffer withCrc(ByteBuffer batch) {
    return batch.putInt(BatchHeader.CRC, BatchHeader.computeCrc(batch, 0, batch.limit()));
  }

  static ByteBuffer join(ByteBuffer... batches) {
    ByteBuffer all = ByteBuffer.allocate(Stream.of(batches).mapToInt(ByteBuffer::remaining).sum());
    for (ByteBuffer batch : batches) {
      all.put(batch.duplicate());
    }
    return all.flip();
  }

  /// The offsets of the records, after checking each batch's CRC and each record's value.
  static List<Long> offsetsIn(ByteBuffer batches) {
    List<Long> offsets = new ArrayList<>();
    for (int at = 0; at < batches.limit(); at += ScannedRecords.checkedSize(batches, at)) {
      for (RecordCursor records = new BatchReader(1 << 20).open(batches, at); records.next(); ) {
        if (!bytes("value " + records.offset()).equals(records.value())) {
          throw new AssertionError("the value at offset " + records.offset() + " is wrong");
        }
        offsets.add(records.offset());
      }
    }
    return offsets;
  }

  static List<Long> offsetsIn(List<AcquiredRange> ranges) {
    List<Long> offsets = new ArrayList<>();
    for (AcquiredRange range : ranges) {
      for (long offset = range.firstOffset(); offset <= range.lastOffset(); offset++) {
        offsets.add(offset);
      }
    }
    return offsets;
  }

  private static ByteBuffer bytes(String text) {
    return ByteBuffer.wrap(text.getBytes(UTF_8));
  }
}
