package io.floe.storage.write;

import io.floe.storage.io.AlignedMemory;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;

/// Copies of the partly filled blocks that a commit group writes.
///
/// A writer keeps appending to a segment's last block while the group is in flight. Memory must not
/// change during a direct write: btrfs and disks with integrity metadata (DIF/DIX) compute a
/// checksum first and transfer afterwards. So the group writes that block from a copy (ADR 0002).
///
/// Thread-safety: the store's thread. Ownership: a copy is valid until [#reset]. The memory is kept
/// for the next group: at most [#MERGED_TOTAL_BYTES_MAX] and a block for each open segment.
final class WriteStaging {
  /// Up to this size, copying the full blocks before the last one is cheaper than a second write.
  private static final int MERGED_BYTES_MAX = 64 << 10;

  private static final int MERGED_TOTAL_BYTES_MAX = 16 << 20;
  private static final int SLAB_BYTES = 256 << 10;

  private final List<MemorySegment> slabs = new ArrayList<>();

  /// Counted over all slabs, as if they were contiguous.
  private long usedBytes;

  /// How many bytes at the end of a write to copy: its partly filled block, or all of a small one.
  ///
  /// @param sizeBytes from a block boundary up to the last byte that the group takes
  long bytesToCopy(long sizeBytes) {
    long partialBytes = sizeBytes % Disk.BLOCK_BYTES;
    boolean isMerged = sizeBytes <= MERGED_BYTES_MAX && usedBytes < MERGED_TOTAL_BYTES_MAX;
    return partialBytes > 0 && isMerged ? sizeBytes : partialBytes;
  }

  /// A copy that is padded with zeros to whole blocks.
  ///
  /// @param source as long as [#bytesToCopy] said
  MemorySegment copyOf(MemorySegment source) {
    long paddedBytes = AlignedMemory.roundUp(source.byteSize(), Disk.BLOCK_BYTES);
    if (usedBytes % SLAB_BYTES + paddedBytes > SLAB_BYTES) {
      usedBytes = AlignedMemory.roundUp(usedBytes, SLAB_BYTES);
    }
    int slab = (int) (usedBytes / SLAB_BYTES);
    if (slab == slabs.size()) {
      slabs.add(AlignedMemory.allocate(Arena.ofAuto(), SLAB_BYTES));
    }
    MemorySegment copy = slabs.get(slab).asSlice(usedBytes % SLAB_BYTES, paddedBytes);
    usedBytes += paddedBytes;
    copy.copyFrom(source).asSlice(source.byteSize()).fill((byte) 0);
    return copy;
  }

  /// Frees every copy. No write of one may be in flight.
  void reset() {
    usedBytes = 0;
  }
}
