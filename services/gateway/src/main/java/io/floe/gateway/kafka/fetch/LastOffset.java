package io.floe.gateway.kafka.fetch;

import io.floe.model.batch.BatchBuilder;
import io.floe.model.batch.BatchHeader;
import io.floe.model.batch.Compression;
import io.floe.model.batch.MarkerBatch;
import java.nio.ByteBuffer;
import org.apache.kafka.common.record.internal.BaseRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.jspecify.annotations.Nullable;

/// The batch that moves a client's position to the end of a log whose last offset has no record.
///
/// Kafka never compacts its active segment, so its last offset always holds a record or a marker,
/// and applications wait until their position has passed it. In Floe, compaction or a forced seal
/// can leave that offset empty. librdkafka's position ignores empty batches but follows markers, so
/// a response gets a commit marker there, which belongs to no producer and ends no transaction.
/// Some older clients show markers as records, and therefore get an empty batch of that one offset.
/// See ADR 47.
final class LastOffset {
  /// kafka-go sends this version, and mistakes both kinds of batch.
  static final short KAFKA_GO_VERSION = 10;

  private LastOffset() {}

  static boolean isSentIn(short fetchVersion) {
    return fetchVersion != KAFKA_GO_VERSION;
  }

  /// The batch for the offset before `endOffset`.
  static ByteBuffer batch(short fetchVersion, long endOffset, int epoch) {
    ByteBuffer batch =
        fetchVersion > KAFKA_GO_VERSION
            ? MarkerBatch.build(
                RecordBatch.NO_PRODUCER_ID,
                RecordBatch.NO_PRODUCER_EPOCH,
                true,
                0,
                RecordBatch.NO_TIMESTAMP)
            : new BatchBuilder(Compression.NONE, BatchHeader.SIZE_BYTES).begin(0).buildEmpty(1);
    BatchHeader.stamp(batch, 0, endOffset - 1, epoch);
    return batch;
  }

  /// The batches with [#batch] in place of the last one; null unless that is empty.
  static @Nullable BaseRecords replacingEmptyTail(short fetchVersion, ByteBuffer batches) {
    int start = batches.position();
    int last = start;
    int emptyAt = batches.limit() - BatchHeader.SIZE_BYTES;
    while (last < emptyAt) {
      // Bytes from a file are unchecked. The client reports a damaged size.
      last +=
          Math.clamp(BatchHeader.sizeBytes(batches, last), BatchHeader.SIZE_BYTES, batches.limit());
    }
    if (last != emptyAt || BatchHeader.recordCount(batches, last) != 0) {
      return null;
    }
    ByteBuffer tail =
        batch(
            fetchVersion, BatchHeader.nextOffset(batches, last), BatchHeader.epoch(batches, last));
    return new BufferRecords(
        new ByteBuffer[] {batches.slice(start, last - start), tail},
        last - start + tail.remaining());
  }
}
