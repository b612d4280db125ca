package io.floe.model.metadata;

import io.floe.model.SegmentId;

/// The trace of what an operator gave up: records from `fromOffset` on may have been acknowledged
/// and lost. No offset of [fromOffset, toOffset) is ever given to a record again; readers go on
/// behind it.
///
/// @param segment that was sealed by force; in the chain no more when nothing of it was left. Or
///   the last of the sealed segments that were given up
/// @param fromOffset end at which it was sealed (L), or base of the first that was given up
/// @param toOffset base of its successor, past every offset that a missing copy may have held; or
///   end of the last that was given up
/// @param reason in the operator's words, at most 1,024 characters
public record ForcedGap(SegmentId segment, long fromOffset, long toOffset, String reason) {
  public ForcedGap {
    if (fromOffset < 0 || toOffset <= fromOffset) {
      throw new IllegalArgumentException(
          "gap after segment " + segment + " from " + fromOffset + " to " + toOffset);
    }
    if (reason.length() > MetadataLimits.REASON_LENGTH_MAX) {
      throw new IllegalArgumentException(
          "reason of the forced seal of segment "
              + segment
              + " has "
              + reason.length()
              + " characters, at most "
              + MetadataLimits.REASON_LENGTH_MAX);
    }
  }
}
