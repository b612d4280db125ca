package io.floe.storage;

/// What a store may put into its journal. Each constant allows more than the one before it, and
/// keeps more releases from opening the store.
public enum JournalFormat {
  /// The ends of segments, with their last blocks. Every append is written to its file first.
  ENDS,
  /// Also appends below 32 KiB, which the files receive before the journal switches files.
  SMALL_APPENDS,
  /// A write-ahead log: appends below 128 KiB, which the files receive at their own pace.
  WRITE_AHEAD
}
