package io.floe.model.share;

import io.floe.model.batch.BatchHeader;
import io.floe.model.batch.InvalidBatchException;
import io.floe.model.batch.RecordCursor;
import io.floe.model.batch.SharedReaders;
import io.floe.model.transaction.AbortedTransaction;
import io.floe.model.transaction.VisibleBatches;
import java.nio.ByteBuffer;
import java.util.List;

/// The offsets and key hashes of the records in one read of the log. Markers, aborted batches and
/// compacted offsets are left out, so they count as finished.
///
/// A scan may decompress, and is therefore made outside the core.
///
/// Thread-safety: none.
public final class ScannedRecords {
  /// The hash of a null key, and of every key without key order.
  static final long NO_KEY = 0;

  private final long[] offsets;
  private final long[] keys;
  private final boolean[] endsBatch;
  private final long fromOffset;
  private final boolean hashesKeys;
  private int size;
  private long nextOffset;

  ScannedRecords(long fromOffset, int recordsMax, boolean hashesKeys) {
    this.fromOffset = fromOffset;
    this.hashesKeys = hashesKeys;
    offsets = new long[recordsMax];
    keys = new long[hashesKeys ? recordsMax : 0];
    endsBatch = new boolean[recordsMax];
    nextOffset = fromOffset;
  }

  /// Where the log is to be read.
  public long fromOffset() {
    return fromOffset;
  }

  public int recordsMax() {
    return offsets.length;
  }

  /// Takes the batches of a read at [#fromOffset].
  ///
  /// Errors: `InvalidBatchException` if one is damaged. The batches before it are kept.
  public void add(ByteBuffer batches, List<AbortedTransaction> aborts) {
    VisibleBatches visible = VisibleBatches.of(aborts);
    for (int at = batches.position(); at < batches.limit() && size < offsets.length; ) {
      int sizeBytes = checkedSize(batches, at);
      long end = BatchHeader.nextOffset(batches, at);
      boolean isWhole = !visible.contains(batches, at) || addBatch(batches, at, end);
      nextOffset = isWhole ? Math.max(nextOffset, end) : offsets[size - 1] + 1;
      at += sizeBytes;
    }
  }

  /// Returns whether all of its records had room.
  private boolean addBatch(ByteBuffer batches, int at, long end) {
    long base = BatchHeader.baseOffset(batches, at);
    long first = Math.max(base, nextOffset);
    boolean isHeaderEnough = !hashesKeys && BatchHeader.recordCount(batches, at) == end - base;
    boolean isWhole =
        isHeaderEnough
            ? addDense(first, end)
            : SharedReaders.read(batches, at, records -> addEach(records, first));
    if (isWhole && size > 0) {
      endsBatch[size - 1] = true;
    }
    return isWhole;
  }

  /// The size of an intact batch. A damaged header could hide records, and Kafka's client rejects
  /// the records of a batch whose CRC is wrong, so no such batch may pass.
  public static int checkedSize(ByteBuffer batches, int at) {
    int available = batches.limit() - at;
    int sizeBytes = available < BatchHeader.SIZE_BYTES ? 0 : BatchHeader.sizeBytes(batches, at);
    if (sizeBytes < BatchHeader.SIZE_BYTES || sizeBytes > available) {
      throw new InvalidBatchException("batch size", "does not fit the bytes that were read");
    }
    if (BatchHeader.computeCrc(batches, at, sizeBytes) != BatchHeader.crc(batches, at)) {
      throw new InvalidBatchException(
          "crc", "is wrong in the batch at offset " + BatchHeader.baseOffset(batches, at));
    }
    return sizeBytes;
  }

  private boolean addDense(long first, long end) {
    long offset = first;
    while (offset < end && size < offsets.length) {
      offsets[size++] = offset++;
    }
    return offset >= end;
  }

  /// Adds nothing if a record turns out to be invalid.
  private boolean addEach(RecordCursor records, long first) {
    int index = size;
    while (records.next()) {
      if (records.offset() < first) {
        continue;
      }
      if (index == offsets.length) {
        size = index;
        return false;
      }
      if (hashesKeys) {
        keys[index] = hash(records);
      }
      offsets[index++] = records.offset();
    }
    size = index;
    return true;
  }

  /// FNV-1a. Two keys with one hash only wait for each other.
  private static long hash(RecordCursor record) {
    if (!record.hasKey()) {
      return NO_KEY;
    }
    ByteBuffer bytes = record.buffer();
    long hash = 0xcbf29ce484222325L;
    for (int at = record.contentPosition(), end = at + record.keySize(); at < end; at++) {
      hash = (hash ^ (bytes.get(at) & 0xFF)) * 0x100000001b3L;
    }
    return hash == NO_KEY ? 1 : hash;
  }

  /// Takes a read that found no record below `offset`, or none beyond those that were added. A full
  /// scan ignores it, because it may have left out records.
  public void skipTo(long offset) {
    if (size < offsets.length) {
      nextOffset = Math.max(nextOffset, offset);
    }
  }

  public int size() {
    return size;
  }

  long offset(int index) {
    return offsets[index];
  }

  long key(int index) {
    return hashesKeys ? keys[index] : NO_KEY;
  }

  boolean endsBatch(int index) {
    return endsBatch[index];
  }

  /// The first offset that the scan says nothing about.
  public long nextOffset() {
    return nextOffset;
  }
}
