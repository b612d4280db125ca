package io.floe.storage.log;

import io.floe.storage.StoreException;
import io.floe.storage.io.Errno;
import io.floe.storage.io.ResubmittingTransfers;
import io.floe.storage.io.StorageFile;
import io.floe.storage.io.StorageIo;
import java.lang.foreign.MemorySegment;
import java.util.concurrent.TimeUnit;

/// Transfers of whole blocks of 4096 bytes, one at a time, each waited for.
///
/// One write in flight is enough for a log: a group is one contiguous range, and the next group may
/// not start before the sync of this one.
///
/// Units: positions and sizes in bytes, multiples of 4096. Thread-safety: as [StorageIo]: one
/// thread, which does nothing else on that [StorageIo]. Errors: [StoreException] with the file, the
/// position and the system's error; after one of a write or a sync the file must not be written
/// again.
public final class BlockingTransfers {
  private static final long WAIT_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final ResubmittingTransfers transfers;
  private int result;
  private boolean isEnded;

  public BlockingTransfers(StorageIo io) {
    this.transfers = new ResubmittingTransfers(io, this::onComplete);
  }

  /// Writes all of `source`.
  public void write(StorageFile file, long position, MemorySegment source) throws StoreException {
    transfers.write(file, position, source, 0);
    int written = await();
    if (written != source.byteSize()) {
      throw failure("write", file, position, written);
    }
  }

  /// Reads until the target is full or the file ends.
  ///
  /// @return bytes read, in whole blocks
  public int read(StorageFile file, long position, MemorySegment target) throws StoreException {
    transfers.read(file, position, target, 0);
    int read = await();
    if (read < 0) {
      throw failure("read", file, position, read);
    }
    return read - read % FrameFormat.BLOCK_BYTES;
  }

  /// Makes what was written durable.
  public void sync(StorageFile file) throws StoreException {
    transfers.sync(file, 0);
    int synced = await();
    if (synced < 0) {
      throw failure("sync", file, 0, synced);
    }
  }

  private int await() {
    isEnded = false;
    while (!isEnded) {
      transfers.reap(WAIT_NANOS);
    }
    return result;
  }

  private void onComplete(long operation, int value) {
    result = value;
    isEnded = true;
  }

  private static StoreException failure(String what, StorageFile file, long position, int result) {
    StoreException.Category category =
        result == -Errno.ENOSPC || result == -Errno.EDQUOT
            ? StoreException.Category.NO_SPACE
            : StoreException.Category.FAILED;
    return new StoreException(
        category,
        what + " of " + file.path() + " at byte " + position + ": " + Errno.describe(result));
  }
}
