package io.floe.storage.write;

import io.floe.storage.StoreException;
import io.floe.storage.io.ResubmittingTransfers;
import io.floe.storage.io.StorageFile;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// The writes and then the syncs of one commit group, submitted as the queue has room.
///
/// Thread-safety: the store thread.
final class GroupIo {
  private final ResubmittingTransfers device;
  private final Consumer<StoreException> failStore;
  private final WriteStaging staging = new WriteStaging();
  private final List<FileWrite> writes = new ArrayList<>();
  private final List<StorageFile> syncs = new ArrayList<>();
  private boolean isSyncing;
  private int submitted;
  private int inFlight;

  GroupIo(ResubmittingTransfers device, Consumer<StoreException> failStore) {
    this.device = device;
    this.failStore = failStore;
  }

  /// Adds a segment's bytes.
  ///
  /// @param position at a block boundary
  /// @param bytes may end inside a block that the writer goes on filling
  void addSegmentWrite(StorageFile file, long position, MemorySegment bytes) {
    long inPlaceBytes = bytes.byteSize() - staging.bytesToCopy(bytes.byteSize());
    if (inPlaceBytes > 0) {
      addWrite(file, position, bytes.asSlice(0, inPlaceBytes));
    }
    if (inPlaceBytes < bytes.byteSize()) {
      addWrite(file, position + inPlaceBytes, staging.copyOf(bytes.asSlice(inPlaceBytes)));
    }
  }

  void addWrite(StorageFile file, long position, MemorySegment source) {
    writes.add(new FileWrite(file, position, source));
  }

  void addSync(StorageFile file) {
    syncs.add(file);
  }

  /// Goes on to the syncs. Every write must have completed.
  void startSyncing() {
    isSyncing = true;
    submitted = 0;
  }

  int inFlight() {
    return inFlight;
  }

  /// Whether all writes have completed or, after [#startSyncing], all syncs.
  boolean isComplete() {
    return inFlight == 0 && submitted == size();
  }

  private int size() {
    return isSyncing ? syncs.size() : writes.size();
  }

  /// Submits operations until `inFlightMax` of them run.
  void submit(int inFlightMax) {
    for (; submitted < size() && inFlight < inFlightMax; submitted++, inFlight++) {
      long operation = GroupCommit.OPERATION_FLAG | submitted;
      if (isSyncing) {
        device.sync(syncs.get(submitted), operation);
      } else {
        FileWrite write = writes.get(submitted);
        device.write(write.file(), write.position(), write.source(), operation);
      }
    }
  }

  void onComplete(long operation, int result) {
    inFlight--;
    int number = (int) operation;
    if (!isSyncing) {
      writes.get(number).check(result, failStore);
    } else if (result < 0) {
      failStore.accept(StoreThread.fatal("sync", syncs.get(number), 0, result));
    }
  }

  /// Forgets the operations. None may be in flight.
  void reset() {
    writes.clear();
    syncs.clear();
    staging.reset();
    isSyncing = false;
    submitted = 0;
  }
}
