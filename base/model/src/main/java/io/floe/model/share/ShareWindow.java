package io.floe.model.share;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// The records that a share partition tracks, in offset order, in parallel arrays. A *slot* is an
/// index into them, and is valid until [#removeCommitted].
///
/// The arrays grow to the policy's limit, at 35 bytes a record, and the set of keys takes up to 32
/// more. Every operation may scan the whole window, which takes microseconds at that size.
///
/// Thread-safety: none.
final class ShareWindow {
  private static final int INITIAL_CAPACITY = 16;
  private static final byte ENDS_BATCH = 1;

  /// The record has changed since the last write began.
  private static final byte UNWRITTEN = 2;

  /// The record's archiving is committed.
  private static final byte COMMITTED = 4;

  private static final byte REJECTED = 8;

  /// The record is locked, and is still being read from the log.
  private static final byte UNSENT = 16;

  /// A delivery of the record may have killed or stalled its worker.
  private static final byte SUSPECT = 32;

  private long[] offsets = new long[INITIAL_CAPACITY];
  private long[] keys = new long[INITIAL_CAPACITY];
  private long[] deadlines = new long[INITIAL_CAPACITY];
  private short[] deliveries = new short[INITIAL_CAPACITY];
  private byte[] flags = new byte[INITIAL_CAPACITY];
  private RecordState[] states = new RecordState[INITIAL_CAPACITY];
  private @Nullable LockOwner[] owners = new LockOwner[INITIAL_CAPACITY];
  private int size;

  int size() {
    return size;
  }

  /// Adds an available record behind the others, and returns its slot.
  int add(long offset, long key, int deliveryCount, boolean endsBatch, int sizeMax) {
    if (size == offsets.length) {
      grow(Math.min(2 * size, sizeMax));
    }
    offsets[size] = offset;
    keys[size] = key;
    deliveries[size] = (short) deliveryCount;
    flags[size] = endsBatch ? ENDS_BATCH : 0;
    states[size] = RecordState.AVAILABLE;
    owners[size] = null;
    return size++;
  }

  private void grow(int capacity) {
    offsets = Arrays.copyOf(offsets, capacity);
    keys = Arrays.copyOf(keys, capacity);
    deadlines = Arrays.copyOf(deadlines, capacity);
    deliveries = Arrays.copyOf(deliveries, capacity);
    flags = Arrays.copyOf(flags, capacity);
    states = Arrays.copyOf(states, capacity);
    owners = Arrays.copyOf(owners, capacity);
  }

  /// The first slot whose offset is at least this one; [#size] if there is none.
  int ceiling(long offset) {
    int found = Arrays.binarySearch(offsets, 0, size, offset);
    return found >= 0 ? found : -found - 1;
  }

  long offset(int slot) {
    return offsets[slot];
  }

  long key(int slot) {
    return keys[slot];
  }

  RecordState state(int slot) {
    return states[slot];
  }

  /// Including the current one, if the record is acquired.
  int deliveries(int slot) {
    return deliveries[slot];
  }

  /// Null unless the record is acquired.
  @Nullable LockOwner owner(int slot) {
    return owners[slot];
  }

  boolean hasDeadline(int slot) {
    return states[slot] == RecordState.ACQUIRED || states[slot] == RecordState.DELAYED;
  }

  long deadlineMillis(int slot) {
    return deadlines[slot];
  }

  boolean endsBatch(int slot) {
    return (flags[slot] & ENDS_BATCH) != 0;
  }

  boolean isRejected(int slot) {
    return (flags[slot] & REJECTED) != 0;
  }

  boolean isSuspect(int slot) {
    return (flags[slot] & SUSPECT) != 0;
  }

  void markSuspect(int slot) {
    flags[slot] |= SUSPECT;
  }

  boolean isUnsent(int slot) {
    return (flags[slot] & UNSENT) != 0;
  }

  boolean isArchivingCommitted(int slot) {
    return states[slot] == RecordState.ARCHIVING && (flags[slot] & COMMITTED) != 0;
  }

  void lock(int slot, LockOwner owner, long deadlineMillis) {
    states[slot] = RecordState.ACQUIRED;
    owners[slot] = owner;
    deadlines[slot] = deadlineMillis;
    deliveries[slot]++;
    flags[slot] |= UNSENT;
  }

  void markSent(int slot, long deadlineMillis) {
    deadlines[slot] = deadlineMillis;
    flags[slot] &= ~UNSENT;
  }

  /// Undoes [#lock] for a record that was not sent, or was returned.
  void unlock(int slot) {
    deliveries[slot]--;
    become(slot, RecordState.AVAILABLE);
  }

  void setDeadline(int slot, long deadlineMillis) {
    deadlines[slot] = deadlineMillis;
  }

  void archive(int slot, boolean isRejected) {
    become(slot, RecordState.ARCHIVING);
    if (isRejected) {
      flags[slot] |= REJECTED;
    }
  }

  void become(int slot, RecordState state) {
    states[slot] = state;
    owners[slot] = null;
    flags[slot] &= ~UNSENT;
    flags[slot] |= UNWRITTEN;
  }

  /// Notes that a write with the present states begins.
  void markWritten() {
    for (int slot = 0; slot < size; slot++) {
      flags[slot] &= ~UNWRITTEN;
    }
  }

  /// Applies the commit of the last write: forgets the records that it stored as finished.
  void removeCommitted() {
    int kept = 0;
    for (int slot = 0; slot < size; slot++) {
      boolean isWritten = (flags[slot] & UNWRITTEN) == 0;
      if (isWritten && states[slot] == RecordState.FINISHED) {
        // Otherwise the rest of this batch would count as part of the next one.
        if (kept > 0 && endsBatch(slot)) {
          flags[kept - 1] |= ENDS_BATCH;
        }
        continue;
      }
      boolean isArchived = isWritten && states[slot] == RecordState.ARCHIVING;
      offsets[kept] = offsets[slot];
      keys[kept] = keys[slot];
      deadlines[kept] = deadlines[slot];
      deliveries[kept] = deliveries[slot];
      flags[kept] = (byte) (flags[slot] | (isArchived ? COMMITTED : 0));
      states[kept] = states[slot];
      owners[kept] = owners[slot];
      kept++;
    }
    Arrays.fill(owners, kept, size, null);
    size = kept;
  }
}
