package io.floe.storage.write;

import io.floe.storage.io.AlignedMemory;
import io.floe.storage.io.StorageFile;
import org.jspecify.annotations.Nullable;

/// The data file of an unsealed segment: its handle, its size, and when it must grow or needs a
/// sync of its own.
///
/// Thread-safety: guarded by the lock of the owning [SegmentTail].
public final class SegmentFile {
  /// The largest step by which a file grows.
  public static final long GROW_BYTES_MAX = 16L << 20;

  private @Nullable StorageFile handle;

  /// Whether the file was synced since it was opened. Until then an earlier process may have left
  /// its size or extents unsynced.
  private boolean isSynced;

  private boolean isSyncedByGroup;

  /// Blocks that are allocated but may never have been written. Only a sync of this file makes the
  /// first write to such a block durable.
  private long unwrittenFrom;

  private long unwrittenTo;

  private long allocatedBytes;
  private long wantedBytes;
  private long writesSinceGrowth;
  private long grownAtPosition;
  private boolean isPreparing;
  private boolean hasNoSpace;

  @Nullable StorageFile handle() {
    return handle;
  }

  void opened(StorageFile opened) {
    handle = opened;
    isSynced = false;
  }

  /// Hands the open file, if any, to the caller, who closes it.
  @Nullable StorageFile release() {
    StorageFile open = handle;
    handle = null;
    return open;
  }

  long allocatedBytes() {
    return allocatedBytes;
  }

  long wantedBytes() {
    return wantedBytes;
  }

  boolean isPreparing() {
    return isPreparing;
  }

  boolean hasNoSpace() {
    return hasNoSpace;
  }

  /// Requests a file of at least this size. Returns whether the caller must start a preparation.
  boolean request(long sizeBytes) {
    wantedBytes = Math.max(wantedBytes, sizeBytes);
    boolean mustPrepare = !isPreparing;
    isPreparing = true;
    return mustPrepare;
  }

  /// Requests growth ahead of need if `usedBytes` is near the end of the file. Returns whether the
  /// caller must start a preparation.
  boolean requestAhead(long usedBytes) {
    long ahead = Math.min(allocatedBytes, GROW_BYTES_MAX) / 2;
    return !isPreparing && usedBytes + ahead > allocatedBytes && request(usedBytes + 1);
  }

  void foundNoSpace() {
    hasNoSpace = true;
  }

  /// Ends a preparation that created or extended the file.
  ///
  /// @param newUnwrittenFrom where its never-written blocks begin; past the end if there are none
  void grown(long sizeBytes, long newUnwrittenFrom, CommitState commits) {
    if (newUnwrittenFrom < sizeBytes) {
      boolean isPassed = unwrittenTo <= commits.syncedInFile();
      unwrittenFrom = isPassed ? newUnwrittenFrom : Math.min(unwrittenFrom, newUnwrittenFrom);
      unwrittenTo = sizeBytes;
    }
    writesSinceGrowth = 0;
    grownAtPosition = commits.durablePosition();
    allocatedBytes = sizeBytes;
    hasNoSpace = false;
    isPreparing = false;
  }

  /// Ends a preparation that reopened the file.
  void woken() {
    isPreparing = false;
  }

  /// Adopts the file of a resumed segment. Any block past the durable end may be unwritten.
  void resumed(long sizeBytes, long durablePosition) {
    allocatedBytes = sizeBytes;
    unwrittenFrom = AlignedMemory.roundUp(durablePosition, Disk.BLOCK_BYTES);
    unwrittenTo = sizeBytes;
  }

  void countWrite() {
    writesSinceGrowth++;
  }

  /// The mean size of the writes since the file last grew.
  long meanWriteBytes(long durablePosition) {
    return (durablePosition - grownAtPosition) / Math.max(1, writesSinceGrowth);
  }

  /// Decides whether the next sync must include this file because a sync of the journal does not
  /// cover its writes.
  ///
  /// @param domain this file's [StorageFile#flushDomain()]
  /// @param syncedHere up to where the file is synced
  /// @param writtenTo where its writes end; 0 if it gets none
  boolean planSync(@Nullable String domain, StorageFile journal, long syncedHere, long writtenTo) {
    isSyncedByGroup =
        writtenTo > 0
            && (!isSynced
                || (writtenTo > unwrittenFrom
                    && AlignedMemory.roundUp(syncedHere, Disk.BLOCK_BYTES) < unwrittenTo)
                || domain == null
                || !domain.equals(journal.flushDomain()));
    return isSyncedByGroup;
  }

  /// The sync that [#planSync] decided on has completed.
  void becameSynced() {
    isSynced |= isSyncedByGroup;
  }
}
