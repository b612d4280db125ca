package io.floe.storage.write;

import io.floe.storage.SegmentSpec;
import io.floe.storage.format.TailRecord;
import io.floe.storage.io.AlignedMemory;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;

/// How far a segment is durable, synced and written, and what the running commit group adds.
///
/// *Durable* means synced or, for a segment that is synced later, written. The durable bytes past
/// the written position exist only in memory and in the tail journal.
///
/// Thread-safety: the store thread changes it under the lock of the owning [SegmentTail] and may
/// read it without. Other threads need that lock, except for [#durableOffset()].
final class CommitState {
  /// The most that a file lags behind. Writes of this size cost little more than their bytes.
  private static final int UNWRITTEN_BYTES_MAX = 256 << 10;

  /// How a group makes its bytes durable.
  private enum Route {
    /// In the data file.
    FILE,
    /// In the journal's image of the last block, which has every byte that the file lacks.
    LAST_BLOCK,
    /// In a journal record that continues the previous ones.
    JOURNAL
  }

  private volatile long durableOffset;
  private long durablePosition;
  private long durableDigest;
  private SegmentEnd synced;
  private long writtenPosition;

  private boolean isInGroup;
  private long groupOffset;
  private long groupPosition;
  private long groupDigest;
  private Route route = Route.FILE;

  /// The end of the blocks that [EarlyWrites] has submitted.
  private long earlyPosition;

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
    return route != Route.FILE;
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
  /// @param journaledBytesMax with `mayDeferWrite`, how many new bytes the journal may take instead
  void beginGroup(AppendBuffer buffer, boolean mayDeferWrite, long journaledBytesMax) {
    groupPosition = buffer.position();
    groupOffset = buffer.endOffset();
    groupDigest = buffer.digest();
    isInGroup = true;
    route = mayDeferWrite ? deferredRoute(journaledBytesMax) : Route.FILE;
  }

  private Route deferredRoute(long journaledBytesMax) {
    if (groupPosition - durablePosition
            <= Math.min(journaledBytesMax, TailRecord.APPENDED_BYTES_MAX)
        && groupPosition - writtenPosition <= UNWRITTEN_BYTES_MAX
        && earlyPosition <= writtenPosition) {
      return Route.JOURNAL;
    }
    return lacksOnlyLastBlock(groupPosition) ? Route.LAST_BLOCK : Route.FILE;
  }

  private boolean lacksOnlyLastBlock(long position) {
    return position % Disk.BLOCK_BYTES != 0
        && AlignedMemory.roundDown(position, Disk.BLOCK_BYTES) <= writtenPosition;
  }

  /// Whether the file lacks durable bytes that a carried record would not have.
  boolean needsWriteBack() {
    return writtenPosition < AlignedMemory.roundDown(durablePosition, Disk.BLOCK_BYTES);
  }

  /// The file has all durable bytes, synced.
  void endWriteBack() {
    writtenPosition = durablePosition;
  }

  /// The position up to which the data file is written and synced.
  long syncedInFile() {
    return Math.min(synced.position(), writtenPosition);
  }

  /// The block at which the next write begins.
  long nextWritePosition() {
    return Math.max(earlyPosition, AlignedMemory.roundDown(writtenPosition, Disk.BLOCK_BYTES));
  }

  /// The block at which the next early write begins, while a group is being synced.
  long nextEarlyPosition() {
    long afterGroup = isInGroup && route == Route.FILE ? groupPosition : 0;
    return Math.max(nextWritePosition(), AlignedMemory.roundDown(afterGroup, Disk.BLOCK_BYTES));
  }

  void writtenEarly(long position) {
    earlyPosition = position;
  }

  int recordBytes() {
    long imageBytes =
        route == Route.JOURNAL ? groupPosition - durablePosition : groupPosition % Disk.BLOCK_BYTES;
    return TailRecord.HEADER_BYTES + (int) imageBytes;
  }

  /// Puts the group's journal record, which names the synced end beside the new one.
  void putRecord(ByteBuffer target, SegmentSpec spec, AppendBuffer buffer) {
    if (route == Route.JOURNAL) {
      TailRecord.putAppendedHeader(
          target,
          spec,
          durableOffset,
          durablePosition,
          durableDigest,
          groupOffset,
          groupPosition,
          groupDigest);
      buffer.copyTo(target, durablePosition, groupPosition);
      return;
    }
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
        buffer.lastBlock(groupPosition));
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
    if (route == Route.FILE) {
      writtenPosition = groupPosition;
    }
    isInGroup = false;
  }

  void becameSynced() {
    synced = durable();
  }
}
