package io.floe.model.compaction;

/// Decides the fate of each record in one compaction pass.
///
/// @param tombstonesExpiredBelow the offset below which tombstones are removed
public record CleaningRule(long logStartOffset, long tombstonesExpiredBelow) {

  /// Whether a record supersedes the earlier records of its key. An expired tombstone does.
  public boolean supersedes(long offset, boolean isAborted, boolean hasKey) {
    return hasKey && !isAborted && offset >= logStartOffset;
  }

  /// A record without a key is neither superseded nor a tombstone.
  ///
  /// @param isSuperseded whether the pass covers a later record of this key that [#supersedes]
  public RecordFate fate(
      long offset, boolean isAborted, boolean hasKey, boolean hasValue, boolean isSuperseded) {
    if (offset < logStartOffset) {
      return RecordFate.TRIMMED;
    }
    if (isAborted) {
      return RecordFate.ABORTED;
    }
    if (!hasKey) {
      return RecordFate.KEPT;
    }
    if (isSuperseded) {
      return RecordFate.SUPERSEDED;
    }
    return !hasValue && offset < tombstonesExpiredBelow ? RecordFate.EXPIRED : RecordFate.KEPT;
  }
}
