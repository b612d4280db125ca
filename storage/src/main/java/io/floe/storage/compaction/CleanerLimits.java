package io.floe.storage.compaction;

/// The sizes that bound a pass's memory. Tests shrink them so that small inputs spill and split.
///
/// Units: a word is eight bytes.
///
/// @param bucketBits bits of the hash that choose a bucket, at each level of splitting
/// @param blockWords the buffer that every [SpillingStack] may have
/// @param sharedWords what all buffers together may have beyond that
/// @param tableSlots of the hash table that reduces a bucket; a power of two
/// @param pageBits log2 of the records in a page of the [DropBitmap], at least 6
record CleanerLimits(
    int bucketBits, int blockWords, int sharedWords, int tableSlots, int pageBits) {
  /// 256 buckets of 32 KiB, 4 MiB to share, a table of 12 MiB and a page of 8 MiB.
  static final CleanerLimits DEFAULT = new CleanerLimits(8, 4 << 10, 512 << 10, 1 << 19, 26);
}
