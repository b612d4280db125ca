package io.floe.storage.format;

import io.floe.model.batch.BatchHeader;
import io.floe.model.batch.ChainDigest;
import io.floe.storage.SegmentSpec;
import io.floe.storage.StoreException;
import java.io.IOException;
import java.nio.ByteBuffer;

/// Steps through the batches of a segment file and verifies each: size, format, continuity, epoch,
/// CRC. Makes the index and the chain digest on the way.
///
/// Thread-safety: none.
public final class SegmentScan {
  public static final int WINDOW_BYTES = 1 << 20;

  /// In place of the epoch of a [#foreign] log.
  private static final int FOREIGN = Integer.MIN_VALUE;

  /// What is wrong with the bytes at [#position()].
  public enum Finding {
    VALID,
    /// The file, or the part of it that counts, ends inside the batch.
    TRUNCATED,
    SIZE,
    MAGIC,
    OFFSET,
    EPOCH,
    CRC
  }

  private final ByteWindow window;

  /// In a rewritten segment, the lowest that a batch may have. A batch is not compared with the one
  /// before it, whose epoch may be the damaged one: only the digest can tell.
  private final int epoch;

  private final boolean isRewritten;
  private final int indexIntervalBytes;
  private SparseIndex index = new SparseIndex();

  private long limit;
  private long position;
  private long offset;
  private long digest;
  private long maxTimestamp = SparseIndex.NO_TIMESTAMP;
  private long indexedPosition = -1;

  /// Scans a segment from its first batch.
  public SegmentScan(ByteWindow window, long limit, SegmentSpec spec, int indexIntervalBytes) {
    this(
        window,
        limit,
        spec.baseOffset(),
        spec.epoch(),
        spec.isRewritten(),
        ChainDigest.start(spec.id().value()),
        indexIntervalBytes);
  }

  /// Scans a log that no store wrote, whose batches may have any epoch and leave offsets out.
  public static SegmentScan foreign(ByteWindow window, long limit, int indexIntervalBytes) {
    return new SegmentScan(
        window, limit, 0, FOREIGN, false, ChainDigest.start(0), indexIntervalBytes);
  }

  private SegmentScan(
      ByteWindow window,
      long limit,
      long baseOffset,
      int epoch,
      boolean isRewritten,
      long digest,
      int indexIntervalBytes) {
    this.window = window;
    this.limit = limit;
    this.offset = baseOffset;
    this.epoch = epoch;
    this.isRewritten = isRewritten;
    this.digest = digest;
    this.indexIntervalBytes = indexIntervalBytes;
  }

  public long position() {
    return position;
  }

  /// Offset that the batch at the position must have.
  public long offset() {
    return offset;
  }

  public long digest() {
    return digest;
  }

  public long maxTimestamp() {
    return maxTimestamp;
  }

  public SparseIndex index() {
    return index;
  }

  public void limit(long newLimit) {
    limit = newLimit;
  }

  public boolean isAtLimit() {
    return position >= limit;
  }

  /// Goes on at a place that is known otherwise; the next batch gets an index entry.
  public void jump(long toPosition, long toOffset, long toDigest) {
    position = toPosition;
    offset = toOffset;
    digest = toDigest;
    indexedPosition = -1;
  }

  /// Goes on at an entry of an index that was made before. What lies before it is not looked at.
  public void resume(SparseIndex known, SparseIndex.Entry entry) {
    index = known.below(entry.position());
    jump(entry.position(), entry.offset(), entry.digest());
    maxTimestamp = entry.maxTimestampBefore();
  }

  /// Verifies the batch at the position and steps over it if it is valid.
  public Finding next() throws IOException, StoreException {
    Finding finding = check(position, offset, epoch == FOREIGN ? Long.MAX_VALUE - 1 : offset);
    if (finding == Finding.VALID) {
      ByteBuffer bytes = window.bytes();
      int at = window.at(position);
      if (indexedPosition < 0 || position - indexedPosition >= indexIntervalBytes) {
        index.add(offset, position, digest, maxTimestamp);
        indexedPosition = position;
      }
      int sizeBytes = BatchHeader.sizeBytes(bytes, at);
      maxTimestamp = Math.max(maxTimestamp, BatchHeader.maxTimestamp(bytes, at));
      digest =
          ChainDigest.next(
              digest,
              BatchHeader.baseOffset(bytes, at),
              BatchHeader.epoch(bytes, at),
              sizeBytes,
              BatchHeader.crc(bytes, at));
      offset = BatchHeader.nextOffset(bytes, at);
      position += sizeBytes;
    }
    return finding;
  }

  /// Looks for the next valid batch behind a bad one and goes there. False when there is none
  /// before the limit; then nothing moved.
  ///
  /// @param offsetMax its base offset is at most this
  public boolean skipDamage(long offsetMax) throws IOException, StoreException {
    for (long at = position + 1; at + BatchHeader.SIZE_BYTES <= limit; at++) {
      if (!window.has(at, BatchHeader.SIZE_BYTES)) {
        // The file ends before the limit: each further byte would be one more futile read.
        return false;
      }
      int zeros = zerosFromMagic(at);
      if (zeros > 0) {
        // A replay into a file that was cut leaves a hole, which may be as large as the segment.
        at += zeros - 1;
      } else if (check(at, offset + 1, offsetMax) == Finding.VALID) {
        long found = BatchHeader.baseOffset(window.bytes(), window.at(at));
        jump(at, found, digest);
        return true;
      }
    }
    return false;
  }

  /// At how many positions from this one on no batch begins, because its magic byte would be zero.
  private int zerosFromMagic(long at) {
    ByteBuffer bytes = window.bytes();
    int magic = window.at(at) + BatchHeader.MAGIC;
    int zeros = 0;
    while (BatchHeader.MAGIC + zeros + Long.BYTES <= BatchHeader.SIZE_BYTES
        && bytes.getLong(magic + zeros) == 0) {
      zeros += Long.BYTES;
    }
    return zeros;
  }

  private Finding check(long at, long offsetMin, long offsetMax)
      throws IOException, StoreException {
    if (at + BatchHeader.SIZE_BYTES > limit || !window.has(at, BatchHeader.SIZE_BYTES)) {
      return Finding.TRUNCATED;
    }
    ByteBuffer bytes = window.bytes();
    int start = window.at(at);
    // Cheap checks first: a search for the end of a damage tries every byte.
    if (BatchHeader.magic(bytes, start) != BatchHeader.MAGIC_V2) {
      return Finding.MAGIC;
    }
    int found = BatchHeader.epoch(bytes, start);
    if (epoch != FOREIGN && (isRewritten ? found < epoch : found != epoch)) {
      return Finding.EPOCH;
    }
    long baseOffset = BatchHeader.baseOffset(bytes, start);
    if (baseOffset < offsetMin || baseOffset > offsetMax) {
      return Finding.OFFSET;
    }
    long sizeBytes =
        (long) bytes.getInt(start + BatchHeader.LENGTH) + BatchHeader.LENGTH_PREFIX_BYTES;
    if (sizeBytes < BatchHeader.SIZE_BYTES || BatchHeader.lastOffsetDelta(bytes, start) < 0) {
      return Finding.SIZE;
    }
    if (at + sizeBytes > limit || sizeBytes > Integer.MAX_VALUE - (2 << 20)) {
      return Finding.TRUNCATED;
    }
    if (!window.has(at, (int) sizeBytes)) {
      return Finding.TRUNCATED;
    }
    bytes = window.bytes();
    start = window.at(at);
    return BatchHeader.computeCrc(bytes, start, (int) sizeBytes) == BatchHeader.crc(bytes, start)
        ? Finding.VALID
        : Finding.CRC;
  }
}
