package io.floe.storage.remote;

import io.floe.model.ObjectKey;
import io.floe.model.metadata.RemoteSegment;
import io.floe.model.metadata.SegmentRecord;

/// An uploaded segment. The object has the segment's batches, and then a [SegmentFooter] whose
/// index has one entry for each *block*: whole batches of up to [#BLOCK_BYTES], or one larger
/// batch.
///
/// ```
///   0                                    dataBytes       dataBytes + footerBytes
///   +---------+---------+-----+---------+---------------+
///   | block 0 | block 1 |  …  | block n | footer        |
///   +---------+---------+-----+---------+---------------+
/// ```
///
/// The digests of neighbouring entries verify a block. Offsets that no block has were damaged on
/// every replica; a block never spans them. The timestamps in the index are those of the records,
/// whatever the batch headers state.
///
/// @param digest of the batches in the object. It is the segment's, unless some were damaged
/// @param maxTimestamp of its records; -1 if none has one
public record SegmentObject(
    ObjectKey key,
    long baseOffset,
    long endOffset,
    long digest,
    long maxTimestamp,
    long dataBytes,
    int footerBytes) {
  static final int BLOCK_BYTES = 1 << 20;

  /// The object that the metadata lists for a segment.
  public static SegmentObject of(SegmentRecord segment) {
    if (!(segment.remote() instanceof RemoteSegment.Uploaded object)) {
      throw new IllegalArgumentException("segment " + segment.id() + " has no object of its own");
    }
    return new SegmentObject(
        object.key(),
        segment.baseOffset(),
        segment.sealed().endOffset(),
        object.digest(),
        object.maxTimestamp(),
        object.sizeBytes(),
        object.footerBytes());
  }
}
