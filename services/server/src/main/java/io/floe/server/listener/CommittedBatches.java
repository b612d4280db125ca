package io.floe.server.listener;

import io.floe.model.batch.BatchHeader;
import io.floe.model.transaction.AbortedTransaction;
import io.floe.model.transaction.VisibleBatches;
import java.nio.ByteBuffer;
import java.util.List;

/// Removes aborted batches and markers from a read, for clients before version 5, which cannot.
///
/// Such a client advances only on a reply with a batch. If nothing is left, it gets one control
/// batch without records, which it skips.
final class CommittedBatches {
  private static final short CONTROL = 0x20;

  private CommittedBatches() {}

  /// Filters one read.
  ///
  /// @param batches whole batches of one segment, from 0 to the limit
  /// @return a new buffer. From a damaged batch on it holds the bytes unchanged, so that the client
  ///   reports the damage
  static ByteBuffer of(ByteBuffer batches, List<AbortedTransaction> aborts) {
    VisibleBatches visible = VisibleBatches.of(aborts);
    ByteBuffer kept = ByteBuffer.allocate(batches.limit());
    int at = 0;
    int last = 0;
    while (isIntact(batches, at)) {
      int size = BatchHeader.sizeBytes(batches, at);
      if (visible.contains(batches, at)) {
        kept.put(batches.slice(at, size));
      }
      last = at;
      at += size;
    }
    if (kept.position() == 0 && at > 0) {
      kept.put(emptyBatch(batches.slice(last, BatchHeader.SIZE_BYTES)));
    }
    return kept.put(batches.slice(at, batches.limit() - at)).flip();
  }

  private static boolean isIntact(ByteBuffer batches, int at) {
    int left = batches.limit() - at;
    if (left < BatchHeader.SIZE_BYTES) {
      return false;
    }
    int size = BatchHeader.sizeBytes(batches, at);
    return size >= BatchHeader.SIZE_BYTES
        && size <= left
        && BatchHeader.crc(batches, at) == BatchHeader.computeCrc(batches, at, size);
  }

  /// Keeps the header's offsets and leader epoch.
  private static ByteBuffer emptyBatch(ByteBuffer header) {
    ByteBuffer empty = ByteBuffer.allocate(BatchHeader.SIZE_BYTES).put(header).flip();
    empty.putInt(BatchHeader.LENGTH, BatchHeader.SIZE_BYTES - BatchHeader.LENGTH_PREFIX_BYTES);
    empty.putShort(BatchHeader.ATTRIBUTES, CONTROL).putInt(BatchHeader.RECORD_COUNT, 0);
    return empty.putInt(BatchHeader.CRC, BatchHeader.computeCrc(empty, 0, BatchHeader.SIZE_BYTES));
  }
}
