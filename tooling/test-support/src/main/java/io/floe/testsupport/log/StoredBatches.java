package io.floe.testsupport.log;

import io.floe.api.log.PartitionLog.EpochEnd;
import io.floe.api.log.PartitionLog.RecordPosition;
import io.floe.model.batch.BatchHeader;
import io.floe.model.batch.BatchReader;
import io.floe.model.batch.RecordCursor;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The batches of a [MemoryPartition], with their segments and epochs.
///
/// Thread-safety: guarded by the partition's lock.
final class StoredBatches {
  record Batch(ByteBuffer bytes, long baseOffset, long nextOffset, int segment) {
    int sizeBytes() {
      return bytes.limit();
    }
  }

  private final List<Batch> batches = new ArrayList<>();
  private final TreeMap<Integer, Long> epochStarts = new TreeMap<>();
  private long endOffset;
  private int segment;
  private int batchesInSegment;

  StoredBatches(int epoch) {
    epochStarts.put(epoch, 0L);
  }

  int epoch() {
    return epochStarts.lastKey();
  }

  long endOffset() {
    return endOffset;
  }

  /// Includes those below the log start.
  List<Batch> all() {
    return batches;
  }

  /// Stores a copy of the batch, stamped with its offset and the epoch.
  Batch add(ByteBuffer batch, int batchesPerSegment) {
    if (batchesInSegment >= batchesPerSegment) {
      roll();
    }
    batchesInSegment++;
    ByteBuffer copy = ByteBuffer.allocate(batch.remaining()).put(batch.duplicate()).flip();
    BatchHeader.stamp(copy, 0, endOffset, epoch());
    Batch stored = new Batch(copy, endOffset, BatchHeader.nextOffset(copy, 0), segment);
    batches.add(stored);
    endOffset = stored.nextOffset();
    return stored;
  }

  private void roll() {
    segment++;
    batchesInSegment = 0;
  }

  void beginEpoch(int epoch) {
    epochStarts.put(epoch, endOffset);
    roll();
  }

  /// Drops the batches that end after the offset, or leaves a gap up to it.
  void endAt(long offset) {
    batches.removeIf(batch -> batch.nextOffset() > offset);
    epochStarts.replaceAll((_, start) -> Math.min(start, offset));
    endOffset = offset;
    roll();
  }

  /// The batches that end after `offset`, and not after `limit`.
  List<Batch> between(long offset, long limit) {
    int from = countUpTo(offset);
    return batches.subList(from, Math.max(from, countUpTo(limit)));
  }

  private int countUpTo(long offset) {
    int low = 0;
    int high = batches.size();
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (batches.get(middle).nextOffset() <= offset) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  /// What one read returns: batches of one segment, the first whatever its size.
  List<Batch> read(long offset, long limit, int maxBytes) {
    List<Batch> found = new ArrayList<>();
    long sizeBytes = 0;
    for (Batch batch : between(offset, limit)) {
      sizeBytes += batch.sizeBytes();
      if (!found.isEmpty()
          && (sizeBytes > maxBytes || batch.segment() != found.getFirst().segment())) {
        break;
      }
      found.add(batch);
    }
    return found;
  }

  long readableBytes(long offset, long limit, long limitBytes) {
    List<Batch> found = between(offset, limit);
    if (!found.isEmpty() && found.getFirst().segment() != found.getLast().segment()) {
      return limitBytes;
    }
    return Math.min(found.stream().mapToLong(Batch::sizeBytes).sum(), limitBytes);
  }

  List<RecordPosition> records(long from, long limit) {
    List<RecordPosition> records = new ArrayList<>();
    BatchReader reader = new BatchReader(1 << 24);
    for (Batch batch : between(from, limit)) {
      int epoch = BatchHeader.epoch(batch.bytes(), 0);
      RecordCursor cursor = reader.open(batch.bytes(), 0);
      while (cursor.next()) {
        if (cursor.offset() >= from) {
          records.add(new RecordPosition(cursor.offset(), cursor.timestamp(), epoch));
        }
      }
    }
    return records;
  }

  @Nullable EpochEnd endOf(int epoch, long highWatermark) {
    Integer known = epochStarts.floorKey(epoch);
    if (known == null) {
      return epoch > 0 ? new EpochEnd(epoch, 0) : null;
    }
    Map.Entry<Integer, Long> next = epochStarts.higherEntry(known);
    return new EpochEnd(known, next == null ? highWatermark : next.getValue());
  }
}
