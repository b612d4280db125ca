package io.floe.storage;

import io.floe.model.batch.BatchHeader;
import io.floe.model.batch.ChainDigest;
import java.nio.ByteBuffer;

/// Whole consecutive batches in one buffer, verified: what a replica looks at before it takes a
/// frame.
///
/// @param finding VALID, or what is wrong with the batch at `sizeBytes`
/// @param batches how many are valid
/// @param sizeBytes of the valid ones
/// @param endOffset offset after the last valid one
/// @param digest chain digest at `endOffset`
/// @param maxTimestamp largest one of the valid ones, -1 without
/// @param lastEpoch of the last valid one; without one, the epoch that was asked for
public record BatchRun(
    Finding finding,
    int batches,
    int sizeBytes,
    long endOffset,
    long digest,
    long maxTimestamp,
    int lastEpoch) {

  /// What is wrong with a batch.
  public enum Finding {
    VALID,
    /// The buffer ends inside it, or it covers no offset.
    SIZE,
    MAGIC,
    /// It does not begin where the one before it ended.
    OFFSET,
    EPOCH,
    CRC
  }

  public boolean isValid() {
    return finding == Finding.VALID;
  }

  /// Verifies size, format, continuity, epoch and CRC of each batch, and runs the digest over them.
  /// An empty buffer is valid.
  ///
  /// @param batches between position and limit, big-endian; not modified
  /// @param baseOffset that the first one must have
  /// @param epoch that each must have
  /// @param digestBefore chain digest at `baseOffset`
  public static BatchRun verify(ByteBuffer batches, long baseOffset, int epoch, long digestBefore) {
    return verify(batches, baseOffset, epoch, false, digestBefore);
  }

  /// The same for any segment.
  ///
  /// @param isRewritten whether epochs may rise from `epoch`
  public static BatchRun verify(
      ByteBuffer batches, long baseOffset, int epoch, boolean isRewritten, long digestBefore) {
    int lastEpoch = epoch;
    int at = batches.position();
    int count = 0;
    long offset = baseOffset;
    long digest = digestBefore;
    long maxTimestamp = -1;
    Finding finding = Finding.VALID;
    while (at < batches.limit()) {
      finding = check(batches, at, offset, lastEpoch, isRewritten);
      if (finding != Finding.VALID) {
        break;
      }
      int sizeBytes = BatchHeader.sizeBytes(batches, at);
      lastEpoch = BatchHeader.epoch(batches, at);
      digest = ChainDigest.next(digest, offset, lastEpoch, sizeBytes, BatchHeader.crc(batches, at));
      maxTimestamp = Math.max(maxTimestamp, BatchHeader.maxTimestamp(batches, at));
      offset = BatchHeader.nextOffset(batches, at);
      at += sizeBytes;
      count++;
    }
    return new BatchRun(
        finding, count, at - batches.position(), offset, digest, maxTimestamp, lastEpoch);
  }

  /// Verifies the one batch at `at`, as [#verify] does.
  public static Finding check(ByteBuffer bytes, int at, long offset, int epoch, boolean mayRise) {
    int left = bytes.limit() - at;
    if (!isWhole(bytes, at, left)) {
      return Finding.SIZE;
    }
    if (BatchHeader.magic(bytes, at) != BatchHeader.MAGIC_V2) {
      return Finding.MAGIC;
    }
    if (BatchHeader.baseOffset(bytes, at) != offset) {
      return Finding.OFFSET;
    }
    int found = BatchHeader.epoch(bytes, at);
    if (mayRise ? found < epoch : found != epoch) {
      return Finding.EPOCH;
    }
    int sizeBytes = BatchHeader.sizeBytes(bytes, at);
    return BatchHeader.computeCrc(bytes, at, sizeBytes) == BatchHeader.crc(bytes, at)
        ? Finding.VALID
        : Finding.CRC;
  }

  /// Whether a whole batch that covers an offset begins there.
  public static boolean isWhole(ByteBuffer bytes, int at, int left) {
    if (left < BatchHeader.SIZE_BYTES) {
      return false;
    }
    long sizeBytes = (long) bytes.getInt(at + BatchHeader.LENGTH) + BatchHeader.LENGTH_PREFIX_BYTES;
    return sizeBytes >= BatchHeader.SIZE_BYTES
        && sizeBytes <= left
        && BatchHeader.lastOffsetDelta(bytes, at) >= 0;
  }
}
