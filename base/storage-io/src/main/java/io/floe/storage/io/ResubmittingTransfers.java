package io.floe.storage.io;

import java.lang.foreign.MemorySegment;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/// The transfers of a [StorageIo], resubmitted until they are complete or have failed.
///
/// A healthy disk may end a read or a write with EAGAIN or EINTR, or after a part of its bytes. The
/// caller sees one completion for each operation, with one of these results:
///
/// - the full length;
/// - less for a read: the file ends there, which a further read has confirmed;
/// - less for a write, or EAGAIN or EINTR: [#STALLS_MAX] attempts in a row made no progress;
/// - ENOSPC or EDQUOT, unless the caller's [SpaceWait] has the write resubmitted;
/// - any other error, at once. A short write on a full disk thus ends with ENOSPC.
///
/// A sync is never resubmitted: after a failed one the kernel may have dropped the dirty pages, and
/// a second one would report success.
///
/// Thread-safety: the thread that owns the transfers of the [StorageIo], which submits and reaps
/// only through this class. Ownership: memory belongs to an operation until its last completion.
public final class ResubmittingTransfers {
  /// With the pauses between them, these attempts take about half a second.
  static final int STALLS_MAX = 100;

  /// The pause grows by this much with each attempt that makes no progress, from the second on.
  private static final long PAUSE_STEP_NANOS = 100_000;

  /// The pause before a write that found no space is attempted again.
  private static final long SPACE_PAUSE_NANOS = 20_000_000;

  /// Decides whether a write that found no space is resubmitted. Unlike a failed sync, it has
  /// dropped nothing that the next attempt does not write again.
  @FunctionalInterface
  public interface SpaceWait {
    /// Asked after each attempt, with the time since this write first found no space.
    boolean shouldRetry(long operation, long waitedNanos);
  }

  private enum Kind {
    WRITE,
    READ,
    SYNC
  }

  /// One operation in flight. Its index is the number under which the [StorageIo] knows it.
  private static final class Slot {
    final int index;
    Kind kind = Kind.SYNC;
    long operation;
    @Nullable StorageFile file;
    long position;
    MemorySegment memory = MemorySegment.NULL;

    /// Where in the memory the running attempt starts.
    int startBytes;

    /// The furthest that any attempt came.
    int doneBytes;

    int stalls;
    boolean lacksSpace;
    long lacksSpaceSinceNanos;

    Slot(int index) {
      this.index = index;
    }
  }

  private final StorageIo io;
  private final StorageIo.Completion completion;
  private final SpaceWait spaceWait;
  private final StorageIo.Completion onAttempt = this::onAttempt;
  private final Slot[] slots;
  private final ArrayDeque<Slot> free;
  private final AtomicLong writtenBytes = new AtomicLong();
  private long writeOperations;
  private long pauseNanos;
  private boolean areWritesAbandoned;

  /// Takes over the transfers of `io`.
  ///
  /// @param completion receives the final result of each operation, during [#reap]
  public ResubmittingTransfers(StorageIo io, StorageIo.Completion completion) {
    this(io, completion, (operation, waitedNanos) -> false);
  }

  /// As above, for a caller whose writes may wait for space.
  public ResubmittingTransfers(StorageIo io, StorageIo.Completion completion, SpaceWait spaceWait) {
    this.io = io;
    this.spaceWait = spaceWait;
    this.completion = completion;
    slots = new Slot[io.depth()];
    free = new ArrayDeque<>(slots.length);
    for (int i = 0; i < slots.length; i++) {
      slots[i] = new Slot(i);
      free.addLast(slots[i]);
    }
  }

  /// As [StorageIo#write].
  public void write(StorageFile file, long position, MemorySegment source, long operation) {
    begin(Kind.WRITE, file, position, source, operation);
  }

  /// As [StorageIo#read].
  public void read(StorageFile file, long position, MemorySegment target, long operation) {
    begin(Kind.READ, file, position, target, operation);
  }

  /// As [StorageIo#sync].
  public void sync(StorageFile file, long operation) {
    begin(Kind.SYNC, file, 0, MemorySegment.NULL, operation);
  }

  /// As [StorageIo#reap], but may return early without a completion when an operation was
  /// resubmitted.
  public int reap(long waitNanos) {
    int attempts = io.reap(onAttempt, waitNanos);
    if (pauseNanos > 0) {
      LockSupport.parkNanos(this, pauseNanos);
      pauseNanos = 0;
    }
    return attempts;
  }

  /// The bytes of the writes that have ended. Any thread may call it.
  public long writtenBytes() {
    return writtenBytes.get();
  }

  /// How many writes and syncs have ended.
  public long writeOperations() {
    return writeOperations;
  }

  /// Resubmits no write from now on: the caller has failed and must leave its files as they are.
  public void abandonWrites() {
    areWritesAbandoned = true;
  }

  private void begin(
      Kind kind, StorageFile file, long position, MemorySegment memory, long operation) {
    Slot slot = free.peekFirst();
    if (slot == null) {
      throw new IllegalStateException("depth " + slots.length + " is exhausted: reap first");
    }
    slot.kind = kind;
    slot.operation = operation;
    slot.file = file;
    slot.position = position;
    slot.memory = memory;
    slot.startBytes = 0;
    slot.doneBytes = 0;
    slot.stalls = 0;
    slot.lacksSpace = false;
    submit(slot);
    // Only now: a submission that is refused keeps no slot.
    free.removeFirst();
  }

  private void submit(Slot slot) {
    StorageFile file = Objects.requireNonNull(slot.file);
    long position = slot.position + slot.startBytes;
    MemorySegment rest = slot.startBytes == 0 ? slot.memory : slot.memory.asSlice(slot.startBytes);
    switch (slot.kind) {
      case WRITE -> io.write(file, position, rest, slot.index);
      case READ -> io.read(file, position, rest, slot.index);
      case SYNC -> io.sync(file, slot.index);
    }
  }

  private void onAttempt(long index, int result) {
    Slot slot = slots[(int) index];
    boolean isTransient = result == -Errno.EAGAIN || result == -Errno.EINTR;
    if (slot.kind == Kind.WRITE && (result == -Errno.ENOSPC || result == -Errno.EDQUOT)) {
      foundNoSpace(slot, result);
    } else if (slot.kind == Kind.SYNC || (result < 0 && !isTransient)) {
      end(slot, result);
    } else if (isTransient) {
      stalled(slot, result);
    } else {
      transferred(slot, slot.startBytes + result);
    }
  }

  private void foundNoSpace(Slot slot, int result) {
    long now = System.nanoTime();
    if (!slot.lacksSpace) {
      slot.lacksSpace = true;
      slot.lacksSpaceSinceNanos = now;
    }
    if (spaceWait.shouldRetry(slot.operation, now - slot.lacksSpaceSinceNanos)) {
      pauseNanos = Math.max(pauseNanos, SPACE_PAUSE_NANOS);
      resubmit(slot, result);
    } else {
      end(slot, result);
    }
  }

  private void transferred(Slot slot, int endBytes) {
    if (endBytes == slot.memory.byteSize()) {
      end(slot, endBytes);
    } else if (endBytes > slot.doneBytes) {
      slot.doneBytes = endBytes;
      slot.stalls = 0;
      // A direct transfer must start at a block, so it repeats the one that it ended in.
      int alignmentBytes = Objects.requireNonNull(slot.file).alignmentBytes();
      slot.startBytes = (int) AlignedMemory.roundDown(endBytes, alignmentBytes);
      resubmit(slot, endBytes);
    } else if (slot.kind == Kind.READ) {
      end(slot, slot.doneBytes);
    } else {
      stalled(slot, slot.doneBytes);
    }
  }

  private void stalled(Slot slot, int result) {
    if (++slot.stalls == STALLS_MAX) {
      end(slot, result);
    } else {
      pauseNanos = Math.max(pauseNanos, (slot.stalls - 1) * PAUSE_STEP_NANOS);
      resubmit(slot, result);
    }
  }

  private void resubmit(Slot slot, int resultIfAbandoned) {
    if (slot.kind == Kind.WRITE && areWritesAbandoned) {
      end(slot, resultIfAbandoned);
    } else {
      submit(slot);
    }
  }

  private void end(Slot slot, int result) {
    if (slot.kind == Kind.WRITE && result > 0) {
      writtenBytes.addAndGet(result);
    }
    if (slot.kind != Kind.READ) {
      writeOperations++;
    }
    slot.file = null;
    slot.memory = MemorySegment.NULL;
    free.addLast(slot);
    completion.onComplete(slot.operation, result);
  }
}
