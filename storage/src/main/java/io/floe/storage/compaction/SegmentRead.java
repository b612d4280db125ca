package io.floe.storage.compaction;

import io.floe.model.batch.BatchHeader;
import io.floe.model.batch.ChainDigest;
import io.floe.model.transaction.VisibleBatches;
import io.floe.storage.BatchRun;
import java.nio.ByteBuffer;

/// One read of an input segment, which checks each batch and the segment's chain digest. Only the
/// digest reveals a damaged epoch or stale bytes, which a rewrite would spread to every replica.
///
/// Thread-safety: none.
final class SegmentRead {
  final ScannedSegment segment;
  private long offset;
  private int epoch;
  private long digest;
  private long visibility;

  /// @param epoch the lowest that a batch may have
  SegmentRead(ScannedSegment segment, int epoch) {
    this.segment = segment;
    this.offset = segment.baseOffset;
    this.digest = ChainDigest.start(segment.id.value());
    this.epoch = epoch;
  }

  /// Checks the segment's next batch and returns its size.
  int accept(ByteBuffer batches, int at, VisibleBatches visible) throws CleaningException {
    BatchRun.Finding finding = BatchRun.check(batches, at, offset, epoch, true);
    if (finding != BatchRun.Finding.VALID) {
      throw CleaningException.damaged(offset, describe(finding));
    }
    long next = BatchHeader.nextOffset(batches, at);
    if (next > segment.endOffset) {
      throw CleaningException.damaged(
          offset, "it passes the segment's end at " + segment.endOffset);
    }
    int sizeBytes = BatchHeader.sizeBytes(batches, at);
    epoch = BatchHeader.epoch(batches, at);
    digest = ChainDigest.next(digest, offset, epoch, sizeBytes, BatchHeader.crc(batches, at));
    if (!visible.contains(batches, at)) {
      visibility += digest;
    }
    offset = next;
    return sizeBytes;
  }

  private static String describe(BatchRun.Finding finding) {
    return switch (finding) {
      case SIZE -> "its size is wrong";
      case MAGIC -> "its magic byte is wrong";
      case OFFSET -> "it states another base offset";
      case EPOCH -> "its epoch is below that of the previous batch";
      case CRC -> "it does not match its CRC";
      case VALID -> throw new IllegalArgumentException("the batch is valid");
    };
  }

  boolean isAtEnd() {
    return offset == segment.endOffset;
  }

  void requireEnd() throws CleaningException {
    if (!isAtEnd()) {
      throw CleaningException.damaged(
          offset, "it is missing, and the segment ends at " + segment.endOffset);
    }
    if (digest != segment.digest) {
      throw CleaningException.damaged(
          segment.baseOffset,
          "it or a later batch of segment " + segment.id + " does not match the segment's digest");
    }
  }

  /// Of the last batch.
  int epoch() {
    return epoch;
  }

  /// A checksum of which batches were invisible.
  long visibility() {
    return visibility;
  }
}
