package io.floe.storage.write;

import io.floe.storage.SegmentSpec;
import io.floe.storage.format.TailRecord;
import io.floe.storage.io.AlignedMemory;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;

/// How far a segment is durable, synced and written, and what the running commit group adds.
///
/// *Durable* means synced or, for a segment that is synced later, written. The durable bytes past
/// the written position are less than a block and exist only in memory and in the tail journal.
///
/// Thread-safety: the store thread changes it under the lock of the owning [SegmentTail] and may
/// read it without. Other threads need that lock, except for [#durableOffset()].
final class CommitState {
  private volatile long durableOffset;
  private long durablePosition;
  private long durableDigest;
  private SegmentEnd synced;
  private long writtenPosition;

  private boolean isInGroup;
  private long groupOffset;
  private long groupPosition;
  private long groupDigest;
  private boolean isInJournalOnly;

  CommitState(SegmentEnd start) {
    durableOffset = start.offset();
    durablePosition = start.position();
    durableDigest = start.digest();
    synced = start;
    writtenPosition = start.position();
  }

  long durableOffset() {
    return durableOffset;
  }

  long durablePosition() {
    return durablePosition;
  }

  SegmentEnd durable() {
    return new SegmentEnd(durableOffset, durablePosition, durableDigest);
  }

  long syncedPosition() {
    return synced.position();
  }

  long writtenPosition() {
    return writtenPosition;
  }

  boolean isInGroup() {
    return isInGroup;
  }

  long groupOffset() {
    return groupOffset;
  }

  long groupPosition() {
    return groupPosition;
  }

  /// Whether the current or last group leaves its bytes to the journal instead of the data file.
  boolean isInJournalOnly() {
    return isInJournalOnly;
  }

  /// Whether exactly the bytes up to `position` are in the data file and synced.
  boolean isInFile(long position) {
    return position == synced.position() && position == writtenPosition;
  }

  /// The number of records that are unsynced if the group ends without a sync.
  long unsyncedRecords() {
    return groupOffset - synced.offset();
  }

  /// Takes everything appended into a group.
  ///
  /// @param mayDeferWrite whether to skip the data file if the journal's image of the last block
  ///   holds every byte that the file lacks
  void beginGroup(AppendBuffer buffer, boolean mayDeferWrite) {
    groupPosition = buffer.position();
    groupOffset = buffer.endOffset();
    groupDigest = buffer.digest();
    isInGroup = true;
    isInJournalOnly =
        mayDeferWrite
            && groupPosition % Disk.BLOCK_BYTES != 0
            && AlignedMemory.roundDown(groupPosition, Disk.BLOCK_BYTES) <= writtenPosition;
  }

  /// Puts the group's journal record, which names the synced end beside the new one.
  void putRecord(ByteBuffer target, SegmentSpec spec, MemorySegment lastBlock) {
    // A group that only wakes the segment has no new data, so nothing in it can be in doubt.
    boolean isCarried = groupPosition == durablePosition;
    TailRecord.put(
        target,
        spec,
        isCarried,
        synced.offset(),
        synced.position(),
        synced.digest(),
        groupOffset,
        groupPosition,
        groupDigest,
        lastBlock);
  }

  /// Puts a journal record that repeats the durable end.
  void putCarried(ByteBuffer target, SegmentSpec spec, MemorySegment lastBlock) {
    TailRecord.put(
        target,
        spec,
        true,
        durableOffset,
        durablePosition,
        durableDigest,
        durableOffset,
        durablePosition,
        durableDigest,
        lastBlock);
  }

  /// Makes the group's end the durable end.
  void endGroup() {
    durablePosition = groupPosition;
    durableDigest = groupDigest;
    durableOffset = groupOffset;
    if (!isInJournalOnly) {
      writtenPosition = groupPosition;
    }
    isInGroup = false;
  }

  void becameSynced() {
    synced = durable();
  }
}
