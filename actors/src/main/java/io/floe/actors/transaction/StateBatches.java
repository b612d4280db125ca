package io.floe.actors.transaction;

import io.floe.consensus.transaction.TransactionRecord;
import io.floe.consensus.transaction.TransactionRecordCodec;
import io.floe.model.batch.BatchBuilder;
import io.floe.model.batch.BatchHeader;
import io.floe.model.batch.BatchReader;
import io.floe.model.batch.Compression;
import io.floe.model.batch.RecordCursor;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Consumer;

/// The batches of `__transaction_state`. A record's value is a [TransactionRecord], and its key is
/// its coordinator's leader epoch, in four bytes.
///
/// An append is not bound to an epoch, so one that waits during a failover can be written in a
/// later epoch, behind newer state. Its key then differs from its batch's leader epoch. Nobody was
/// told of such a record, and a load ignores it.
///
/// Thread-safety: none.
final class StateBatches {
  private static final int INITIAL_BYTES = 4 << 10;

  private final BatchBuilder builder = new BatchBuilder(Compression.NONE, INITIAL_BYTES);

  /// A batch in memory of its own.
  ByteBuffer build(int epoch, List<TransactionRecord> records, long timestamp) {
    ByteBuffer key = ByteBuffer.allocate(Integer.BYTES).putInt(0, epoch);
    builder.begin(0);
    for (TransactionRecord record : records) {
      builder.append(timestamp, key, ByteBuffer.wrap(TransactionRecordCodec.encode(record)));
    }
    ByteBuffer built = builder.build();
    return ByteBuffer.allocate(built.remaining()).put(built).flip();
  }

  /// Reads the records of whole batches from `offset` on.
  ///
  /// @throws IOException if one is not a record of this release
  static void read(ByteBuffer batches, long offset, Consumer<TransactionRecord> records)
      throws IOException {
    BatchReader reader = new BatchReader(BatchReader.DECOMPRESSED_BYTES_MAX);
    for (int at = batches.position();
        at < batches.limit();
        at += BatchHeader.sizeBytes(batches, at)) {
      RecordCursor cursor = reader.open(batches, at);
      while (cursor.next()) {
        ByteBuffer key = cursor.key();
        ByteBuffer value = cursor.value();
        try {
          TransactionRecord record =
              TransactionRecordCodec.decode(value == null ? ByteBuffer.allocate(0) : value);
          if (key == null || key.remaining() != Integer.BYTES) {
            throw new IllegalArgumentException("the key is not a leader epoch");
          }
          if (cursor.offset() >= offset && key.getInt() == BatchHeader.epoch(batches, at)) {
            records.accept(record);
          }
        } catch (IllegalArgumentException e) {
          throw new IOException("offset " + cursor.offset() + ": " + e.getMessage(), e);
        }
      }
    }
  }
}
