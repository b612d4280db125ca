package io.floe.storage.write;

import io.floe.storage.StoreException;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.util.concurrent.locks.LockSupport;
import java.util.zip.CRC32C;

/// The life cycle of a [SegmentTail]: whether it has its files and its memory, and when it may lose
/// them.
///
/// ```
/// NEW ──first reserve──> WARM ──idle──> COLD ──reserve──> WARM
///  └─────────── seal, delete or failure: CLOSED <──────────┘
/// ```
///
/// NEW has no durable descriptor. WARM has its last block in memory, and all that its file lacks.
/// COLD has nothing in memory, and its file is complete. A recovered segment starts COLD, or NEW if
/// it is empty. The segment may be fenced in any state.
///
/// Thread-safety: the methods are grouped by the thread that calls them. The lock is the tail's.
public final class TailLifecycle {
  /// A segment whose first append is this large is expected to grow fast.
  private static final int HOT_BYTES = 64 << 10;

  public enum State {
    NEW,
    WARM,
    COLD,
    CLOSED
  }

  private final SegmentTail tail;
  private final AppendBuffer buffer;
  private final CommitState commits;
  private final AppendPipeline appends;

  // Guarded by the lock.
  private State state;
  private boolean isPreparationRequested;
  private boolean isPreparing;
  private boolean hasNoSpace;
  private boolean hasFiles;
  private boolean isHot;
  private long lastUseNanos = System.nanoTime();
  private int lastBlockCrc;

  /// True for a resumed segment until it first wakes: it has no [#lastBlockCrc].
  private boolean isEndUnverified;

  TailLifecycle(
      SegmentTail tail, AppendBuffer buffer, CommitState commits, AppendPipeline appends) {
    boolean isEmpty = buffer.position() == 0;
    this.tail = tail;
    this.buffer = buffer;
    this.commits = commits;
    this.appends = appends;
    this.state = isEmpty ? State.NEW : State.COLD;
    this.isEndUnverified = !isEmpty;
    this.hasFiles = !isEmpty;
    this.isHot = tail.spec().isHot();
  }

  // Any thread that holds the lock.

  boolean isWarm() {
    return state == State.WARM;
  }

  boolean isClosed() {
    return state == State.CLOSED;
  }

  /// Whether the last preparation found the disk full.
  boolean hasNoSpace() {
    return hasNoSpace;
  }

  void used(long nowNanos) {
    lastUseNanos = nowNanos;
  }

  /// Notes that an append of this size waits. Returns whether the caller must ask the preparer.
  boolean requestPreparation(int sizeBytes) {
    // A follower is not told that a segment is hot, but sees the size of its first batches.
    isHot |= sizeBytes >= HOT_BYTES;
    boolean wasRequested = isPreparationRequested;
    isPreparationRequested = true;
    return !wasRequested;
  }

  // Any thread.

  /// Closes the tail at once, because the store has failed.
  void fail() {
    synchronized (tail) {
      state = State.CLOSED;
    }
  }

  // The files thread.

  /// Returns the state. If that is NEW or COLD, the tail cannot be closed before [#prepared] or
  /// [#notPrepared].
  public State beginPreparation() {
    synchronized (tail) {
      isPreparing = state == State.NEW || state == State.COLD;
      return state;
    }
  }

  public void prepared() {
    synchronized (tail) {
      isPreparing = false;
      isPreparationRequested = false;
      hasNoSpace = false;
      if (state != State.CLOSED) {
        state = State.WARM;
      }
      lastUseNanos = System.nanoTime();
    }
  }

  /// The files thread will try again.
  public void notPrepared(boolean isDiskFull) {
    synchronized (tail) {
      isPreparing = false;
      hasNoSpace = isDiskFull;
    }
  }

  /// Whether its descriptor file and its data file are durable.
  public boolean hasFiles() {
    synchronized (tail) {
      return hasFiles;
    }
  }

  public void filesCreated() {
    synchronized (tail) {
      hasFiles = true;
    }
  }

  /// Whether it is expected to fill a reused file.
  public boolean isHot() {
    synchronized (tail) {
      return isHot;
    }
  }

  /// Whether [#endVerified] must precede [#wake].
  public boolean isEndUnverified() {
    synchronized (tail) {
      return isEndUnverified;
    }
  }

  /// Takes over what the verification of a resumed segment found.
  public void endVerified(long maxTimestamp) {
    synchronized (tail) {
      buffer.resumeIndex(maxTimestamp);
    }
  }

  /// Restores the last block to memory.
  ///
  /// @return false if the block differs from the one that was dropped
  public boolean wake(MemorySegment block) {
    long durablePosition = commits.durable().position();
    int sizeBytes = (int) (durablePosition % Disk.BLOCK_BYTES);
    if (sizeBytes > 0) {
      ByteBuffer bytes = block.asByteBuffer();
      if (!isEndUnverified && crcOf(bytes.slice(0, sizeBytes)) != lastBlockCrc) {
        return false;
      }
      tail.stored().cache.restore(durablePosition - sizeBytes, bytes, sizeBytes);
    }
    synchronized (tail) {
      isEndUnverified = false;
    }
    return true;
  }

  /// Gives up its memory if nothing needs it. Returns whether it did.
  public boolean coolIfUnusedSince(long nanos) {
    synchronized (tail) {
      long position = buffer.position();
      if (state != State.WARM
          || lastUseNanos - nanos > 0
          || position == 0
          || tail.hasReservation()
          || !tail.isDurable()
          || commits.isDirty()
          || commits.isFlushing()) {
        return false;
      }
      ByteBuffer lastBlock = ByteBuffer.allocate((int) (position % Disk.BLOCK_BYTES));
      buffer.copyTo(lastBlock, position - lastBlock.capacity(), position);
      lastBlockCrc = crcOf(lastBlock.flip());
      state = State.COLD;
      tail.stored().cache.clear();
      tail.stored().thinIndex();
      buffer.forgetBoundaries();
      return true;
    }
  }

  private static int crcOf(ByteBuffer bytes) {
    CRC32C crc = new CRC32C();
    crc.update(bytes);
    return (int) crc.getValue();
  }

  public State state() {
    synchronized (tail) {
      return state;
    }
  }

  // The maintenance thread.

  /// Blocks until everything appended is durable. The segment must be fenced.
  ///
  /// @throws StoreException NO_SPACE if a full disk prevents that
  public void awaitDurable() throws StoreException {
    while (!tail.isDurable()) {
      appends.throwIfStuck();
      pause();
    }
  }

  /// Blocks until everything appended is durable, and takes no appends after that.
  ///
  /// @throws StoreException NO_SPACE if a full disk prevents that
  public void close() throws StoreException {
    while (!tryClose(true)) {
      appends.throwIfStuck();
      pause();
    }
  }

  /// As [#close], but on a full disk the appends that wait for space are dropped.
  public void abandon() throws StoreException {
    while (!tryClose(appends.shortage() == null)) {
      appends.throwIfFailed();
      pause();
    }
  }

  boolean tryClose(boolean mustBeDurable) {
    synchronized (tail) {
      boolean isBusy = isPreparing || tail.isAppending() || commits.isInGroup();
      if (isBusy || (mustBeDurable && state != State.CLOSED && !tail.isDurable())) {
        return false;
      }
      state = State.CLOSED;
      return true;
    }
  }

  /// A group takes about as long as a sync.
  private static void pause() {
    LockSupport.parkNanos(100_000);
  }
}
