package io.floe.model.batch;

import java.nio.ByteBuffer;

/// A search by timestamp through batches that are shown to it in offset order. It considers the
/// records with offsets in [`fromOffset`, `endOffset`).
///
/// Thread-safety: none.
public final class TimestampSearch {
  private final boolean stopsAtFirst;
  private final long fromOffset;
  private final long endOffset;

  /// The least timestamp that a match must have.
  private final long wanted;

  private long offset = -1;
  private long timestamp;

  private TimestampSearch(boolean stopsAtFirst, long wanted, long fromOffset, long endOffset) {
    this.stopsAtFirst = stopsAtFirst;
    this.wanted = wanted;
    this.fromOffset = fromOffset;
    this.endOffset = endOffset;
  }

  /// Finds the first record whose timestamp is at least `timestamp`.
  public static TimestampSearch firstAtOrAfter(long timestamp, long fromOffset, long endOffset) {
    return new TimestampSearch(true, timestamp, fromOffset, endOffset);
  }

  /// Finds the first record with the largest timestamp. A negative timestamp counts as none.
  public static TimestampSearch largest(long fromOffset, long endOffset) {
    return new TimestampSearch(false, 0, fromOffset, endOffset);
  }

  /// Whether a record with this timestamp would change the result.
  public boolean wants(long candidate) {
    return isFound() ? !stopsAtFirst && candidate > timestamp : candidate >= wanted;
  }

  /// Searches the records of the batch at `position`. A batch that cannot be decoded counts as one
  /// record with the batch's first offset and the largest timestamp that its header states.
  ///
  /// Errors: [CodecUnavailableException].
  public void search(ByteBuffer buffer, int position) {
    if (isOver() || BatchHeader.nextOffset(buffer, position) <= fromOffset) {
      return;
    }
    try {
      SharedReaders.read(buffer, position, this::search);
    } catch (InvalidBatchException e) {
      consider(
          Math.max(BatchHeader.baseOffset(buffer, position), fromOffset),
          BatchHeader.maxTimestamp(buffer, position));
    }
  }

  private TimestampSearch search(RecordCursor cursor) {
    while (!isOver() && cursor.next()) {
      consider(cursor.offset(), cursor.timestamp());
    }
    return this;
  }

  private void consider(long recordOffset, long recordTimestamp) {
    if (recordOffset >= fromOffset && recordOffset < endOffset && wants(recordTimestamp)) {
      offset = recordOffset;
      timestamp = recordTimestamp;
    }
  }

  /// Whether no later batch can change the result.
  public boolean isOver() {
    return stopsAtFirst && isFound();
  }

  public boolean isFound() {
    return offset >= 0;
  }

  /// Offset of the record, once [#isFound()].
  public long offset() {
    return offset;
  }

  /// Timestamp of the record, once [#isFound()].
  public long timestamp() {
    return timestamp;
  }
}
