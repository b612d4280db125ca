package io.floe.storage.write;

import io.floe.storage.StoreException;
import io.floe.storage.io.AlignedMemory;
import io.floe.storage.io.Errno;
import io.floe.storage.io.ResubmittingTransfers;
import io.floe.storage.io.StorageFile;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.function.Consumer;
import org.agrona.collections.Long2ObjectHashMap;
import org.jspecify.annotations.Nullable;

/// Submits the writes and the sync of each [Flush].
///
/// The bytes are copied into buffers of whole blocks, so that one write takes several chunks and
/// the kernel never reads a block to complete it.
///
/// Errors: a write without space ends the attempt with [Flush#shortage]. Any other failure fails
/// the store.
///
/// Thread-safety: the store thread.
final class FlushTransfers {
  /// Set in the number of every operation that is submitted here.
  static final long OPERATION_FLAG = 1L << 61;

  private static final int SMALL_BUFFER_BYTES = 64 << 10;
  private static final int LARGE_BUFFER_BYTES = 1 << 20;

  /// The range of the limit on unsynced write-back. A sync of the journal waits for the writes that
  /// the disk has in hand.
  private static final long WRITE_BACK_BYTES_MIN = 512 << 10;

  private static final long WRITE_BACK_BYTES_MAX = 4 << 20;

  /// The limit rises to this part of the queued bytes, so that a disk with slow syncs keeps up.
  private static final int QUEUED_SHARE = 4;

  /// @param buffer null for a sync
  private record Operation(
      Flush flush, long position, int sizeBytes, @Nullable ByteBuffer buffer) {}

  /// Buffers of one size, allocated on demand up to a limit.
  private static final class Buffers {
    private final int sizeBytes;
    private final ArrayDeque<ByteBuffer> free = new ArrayDeque<>();
    private int unallocated;

    Buffers(int sizeBytes, long totalBytes) {
      this.sizeBytes = sizeBytes;
      this.unallocated = (int) Math.max(1, totalBytes / sizeBytes);
    }

    @Nullable ByteBuffer take() {
      if (free.isEmpty() && unallocated > 0) {
        unallocated--;
        return AlignedMemory.allocate(Arena.ofAuto(), sizeBytes).asByteBuffer();
      }
      return free.pollLast();
    }
  }

  private final ResubmittingTransfers device;
  private final int inFlightMax;
  private final Consumer<StoreException> failStore;
  private final QueueingDelay bypassDelay;
  private final Buffers small;
  private final Buffers large;
  private final ArrayDeque<Flush> bypasses = new ArrayDeque<>();
  private final ArrayDeque<Flush> writeBacks = new ArrayDeque<>();
  private final ArrayDeque<Flush> toSync = new ArrayDeque<>();
  private final ArrayDeque<Flush> ended = new ArrayDeque<>();
  private final Long2ObjectHashMap<Operation> running = new Long2ObjectHashMap<>();
  private long count;

  /// How many have begun an attempt and not ended it.
  private int syncedBypasses;

  /// Of the write-backs that have begun to write and are not synced yet.
  private long writeBackBytes;

  /// Of the write-backs that have not begun to write.
  private long queuedBytes;

  /// @param bufferBytes about the most memory to allocate
  FlushTransfers(
      ResubmittingTransfers device,
      int inFlightMax,
      long bufferBytes,
      QueueingDelay bypassDelay,
      Consumer<StoreException> failStore) {
    this.device = device;
    this.inFlightMax = inFlightMax;
    this.bypassDelay = bypassDelay;
    this.failStore = failStore;
    small = new Buffers(SMALL_BUFFER_BYTES, bufferBytes / 4);
    large = new Buffers(LARGE_BUFFER_BYTES, bufferBytes / 4 * 3);
  }

  /// Begins an attempt of a flush whose file is open.
  void add(Flush flush) {
    flush.submittedPosition = flush.from;
    if (flush.isSyncedBypass()) {
      flush.attemptStartNanos = System.nanoTime();
      syncedBypasses++;
    }
    if (flush.sizeBytes() == 0) {
      toSync.add(flush);
    } else if (flush.isBypass) {
      bypasses.add(flush);
    } else {
      writeBacks.add(flush);
      queuedBytes += flush.sizeBytes();
    }
  }

  int inFlight() {
    return running.size();
  }

  boolean hasSyncedBypass() {
    return syncedBypasses > 0;
  }

  /// The next flush whose attempt has ended, or null.
  @Nullable Flush pollEnded() {
    return ended.poll();
  }

  void submit(boolean isHurried) {
    while (running.size() < inFlightMax && !toSync.isEmpty()) {
      Flush flush = toSync.remove();
      device.sync(Objects.requireNonNull(flush.file), begin(new Operation(flush, 0, 0, null)));
    }
    while (tryWrite(bypasses)) {
      // Acknowledgements wait for these.
    }
    while (mayWriteBack(isHurried) && tryWrite(writeBacks)) {
      // These take what is left.
    }
  }

  private boolean mayWriteBack(boolean isHurried) {
    Flush next = writeBacks.peek();
    return next != null
        && (next.submittedPosition > next.from
            || writeBackBytes < writeBackLimit(queuedBytes, isHurried));
  }

  /// How many bytes of write-back may be written and not yet synced.
  static long writeBackLimit(long queuedBytes, boolean isHurried) {
    return isHurried
        ? WRITE_BACK_BYTES_MAX
        : Math.clamp(queuedBytes / QUEUED_SHARE, WRITE_BACK_BYTES_MIN, WRITE_BACK_BYTES_MAX);
  }

  private boolean tryWrite(ArrayDeque<Flush> queue) {
    Flush flush = queue.peek();
    if (flush == null || running.size() == inFlightMax) {
      return false;
    }
    long from = flush.submittedPosition;
    long to = Math.min(flush.to, from + LARGE_BUFFER_BYTES);
    int sizeBytes = (int) AlignedMemory.roundUp(to - from, Disk.BLOCK_BYTES);
    ByteBuffer buffer = buffersFor(sizeBytes).take();
    if (buffer == null) {
      return false;
    }
    MemorySegment blocks = MemorySegment.ofBuffer(buffer.clear()).asSlice(0, sizeBytes);
    flush.tail.committer.copyTo(buffer, from, to);
    blocks.asSlice(to - from).fill((byte) 0);
    flush.submittedPosition = to;
    flush.writesInFlight++;
    if (to == flush.to) {
      queue.remove();
    }
    if (!flush.isBypass && from == flush.from) {
      queuedBytes -= flush.sizeBytes();
      writeBackBytes += flush.sizeBytes();
    }
    long operation = begin(new Operation(flush, from, sizeBytes, buffer));
    device.write(Objects.requireNonNull(flush.file), from, blocks, operation);
    return true;
  }

  private Buffers buffersFor(int sizeBytes) {
    return sizeBytes <= SMALL_BUFFER_BYTES ? small : large;
  }

  private long begin(Operation operation) {
    long number = OPERATION_FLAG | count++;
    running.put(number, operation);
    return number;
  }

  void onComplete(long number, int result) {
    Operation operation = running.remove(number);
    Flush flush = operation.flush;
    StorageFile file = Objects.requireNonNull(flush.file);
    if (operation.buffer == null) {
      if (result < 0) {
        failStore.accept(StoreThread.fatal("sync", file, 0, result));
      }
      end(flush);
      return;
    }
    buffersFor(operation.sizeBytes).free.add(operation.buffer);
    if (result == -Errno.ENOSPC || result == -Errno.EDQUOT) {
      flush.shortage = Disk.failed("write", file.path(), result);
      flush.submittedPosition = flush.to;
      (flush.isBypass ? bypasses : writeBacks).remove(flush);
    } else if (result != operation.sizeBytes) {
      failStore.accept(StoreThread.fatal("write", file, operation.position, result));
    }
    if (--flush.writesInFlight == 0 && flush.submittedPosition == flush.to) {
      if (flush.isSynced && flush.shortage == null) {
        toSync.add(flush);
      } else {
        end(flush);
      }
    }
  }

  private void end(Flush flush) {
    if (!flush.isBypass) {
      writeBackBytes -= flush.sizeBytes();
    }
    if (flush.isSyncedBypass()) {
      syncedBypasses--;
      if (flush.shortage == null) {
        bypassDelay.record(System.nanoTime() - flush.attemptStartNanos);
      }
    }
    ended.add(flush);
  }
}
