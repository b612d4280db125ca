package io.floe.storage.write;

import io.floe.storage.SegmentSpec;
import io.floe.storage.format.SegmentEnd;
import io.floe.storage.format.SparseIndex;
import io.floe.storage.read.StoredSegment;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// Takes the appended bytes of a [SegmentTail] through commit groups and flushes, as its
/// [CommitState] decides. It publishes each result to readers, the [Backlog] and the listener.
///
/// Thread-safety: the methods are grouped by the thread that calls them. The lock is the tail's.
final class TailCommitter implements Journaled {
  private final SegmentTail tail;
  private final StoredSegment stored;
  private final AppendBuffer buffer;
  private final CommitState commits;
  private final AppendPipeline appends;
  private final Backlog backlog;

  /// Whether the journal had a record of the segment when the tail was created.
  private final boolean wasRecorded;

  private final Runnable onDoubtRewritten;

  /// The end of a range in doubt that has not been rewritten yet, or 0. Store thread only.
  private long doubtEnd;

  /// Null unless the segment is synced later. Store thread only.
  private final @Nullable AppendRate rate;

  /// When the tail was queued for a commit group. Whoever queues it writes this first.
  long queuedNanos;

  /// The file's blocks were allocated in advance up to here. Store thread only.
  long allocatedPosition;

  // Guarded by the lock.

  /// Null once a batch is durable. The descriptor has it by then, and thousands of segments with
  /// many producers would hold gigabytes.
  private byte @Nullable [] producerStateAtBase;

  private boolean isQueued;

  /// Whether the bytes that its file lacks were dropped.
  private boolean isDiscarded;

  TailCommitter(
      SegmentTail tail,
      AppendBuffer buffer,
      CommitState commits,
      AppendPipeline appends,
      RecoveredTail found,
      long doubtEnd,
      Runnable onDoubtRewritten) {
    this.tail = tail;
    this.stored = found.stored();
    this.buffer = buffer;
    this.commits = commits;
    this.appends = appends;
    this.backlog = appends.backlog();
    this.wasRecorded = found.isRecorded();
    this.doubtEnd = doubtEnd;
    this.rate = found.spec().isSyncedLater() ? new AppendRate() : null;
    this.onDoubtRewritten = onDoubtRewritten;
    this.producerStateAtBase = found.position() == 0 ? found.segment().producerStateAtBase() : null;
  }

  // Any thread that holds the lock.

  /// Returns whether the caller must queue the tail for a commit group.
  boolean tryQueue() {
    boolean wasQueued = isQueued;
    isQueued = true;
    return !wasQueued;
  }

  byte @Nullable [] producerStateAtBase() {
    return producerStateAtBase;
  }

  boolean isRecorded() {
    return wasRecorded || commits.durable().position() > 0;
  }

  // Any thread.

  @Override
  public SegmentSpec spec() {
    return tail.spec();
  }

  @Override
  public SparseIndex syncedIndex() {
    if (!stored.view().damaged().isEmpty()) {
      return new SparseIndex();
    }
    long upTo;
    synchronized (tail) {
      upTo = commits.syncedPosition();
    }
    return buffer.index().below(upTo);
  }

  // The store thread: commit groups.

  /// Joins a commit group if the segment has records for it, and they fit.
  ///
  /// @return the size of those records. If it exceeds `roomBytes`, nothing has changed
  int beginGroup(long generation, long roomBytes) {
    synchronized (tail) {
      int sizeBytes =
          tail.lifecycle().isClosed() ? 0 : commits.recordBytes(buffer.position(), generation);
      if (sizeBytes <= roomBytes) {
        isQueued = false;
        if (sizeBytes > 0) {
          commits.beginGroup(buffer.end(), generation);
        }
      }
      return sizeBytes;
    }
  }

  boolean isInGroup() {
    return commits.isInGroup();
  }

  /// A fenced segment may not, because a sealer relies on its end.
  boolean mayBeSyncedLater(long generation, long nowNanos) {
    return tail.fence() == null && commits.mayBeSyncedLater(generation, nowNanos);
  }

  void putRecords(ByteBuffer target, boolean isWriteAhead) {
    commits.putRecords(target, buffer, isWriteAhead);
  }

  @Override
  public void putCarried(ByteBuffer target) {
    synchronized (tail) {
      if (!(isDiscarded && commits.isDirty())) {
        commits.putCarried(target);
      }
    }
  }

  /// Publishes the group as durable.
  ///
  /// @param isSynced false if the group is only written
  void endGroup(long generation, boolean isSynced, long nowNanos) {
    long before = commits.durable().position();
    long journaledBefore = commits.journaledBytes();
    long evictableBefore = commits.evictablePosition();
    SegmentEnd end;
    synchronized (tail) {
      commits.endGroup(generation, nowNanos);
      end = commits.durable();
      if (rate != null) {
        commits.streaming(rate.isHigh(end.position(), appends.streamingBytesMin(), nowNanos));
      }
      if (isSynced) {
        commits.journalSynced();
      }
      if (end.position() > before) {
        producerStateAtBase = null;
      }
      // Under the lock: a seal that closes the tail right after must see this end.
      stored.extend(end.offset(), end.position());
      tail.lifecycle().used(nowNanos);
    }
    backlog.committed(end.position() - before);
    account(journaledBefore, evictableBefore);
    if (end.position() > before) {
      if (doubtEnd > 0 && end.offset() >= doubtEnd) {
        doubtEnd = 0;
        onDoubtRewritten.run();
      }
      tail.notifyDurable(end.offset());
    }
  }

  private void account(long journaledBefore, long evictableBefore) {
    backlog.addJournaled(commits.journaledBytes() - journaledBefore);
    if (commits.evictablePosition() > evictableBefore) {
      stored.cache.becameWritten(evictableBefore, commits.evictablePosition());
    }
  }

  void journalSynced() {
    synchronized (tail) {
      commits.journalSynced();
    }
  }

  // The store thread: flushes.

  boolean isDirty() {
    return !isDiscarded && commits.isDirty();
  }

  long journaledBytes() {
    return commits.journaledBytes();
  }

  boolean wantsBypass() {
    synchronized (tail) {
      return commits.wantsBypass();
    }
  }

  /// Returns null if there is nothing to bypass the journal, or a commit group must come first.
  @Nullable Flush beginBypass(long generation, boolean mustSync) {
    synchronized (tail) {
      if (tail.lifecycle().isClosed() || !commits.wantsBypass()) {
        return null;
      }
      if (commits.mayBypass(generation)) {
        SegmentEnd end = commits.beginBypass(buffer.end());
        // Recovery erases nothing in a damaged file, so a lost write could expose stale batches.
        boolean isSynced =
            mustSync
                || tail.fence() != null
                || !commits.mayBypassUnsynced(end)
                || !stored.view().damaged().isEmpty();
        return new Flush(tail, commits.writtenPosition(), end.position(), true, isSynced);
      }
      if (!tryQueue()) {
        return null;
      }
    }
    appends.markDirty(tail);
    return null;
  }

  Flush beginWriteBack() {
    Flush flush;
    boolean mustQueue;
    synchronized (tail) {
      boolean wantedBypass = commits.wantsBypass();
      long to = commits.beginWriteBack().position();
      flush = new Flush(tail, commits.writtenPosition(), to, false, true);
      mustQueue = wantedBypass && !commits.wantsBypass() && tryQueue();
    }
    if (mustQueue) {
      appends.markDirty(tail);
    }
    return flush;
  }

  /// Puts bytes that the file lacks into a buffer.
  void copyTo(ByteBuffer target, long from, long to) {
    buffer.copyTo(target, from, to);
  }

  void endFlush(Flush flush) {
    long journaledBefore = commits.journaledBytes();
    long evictableBefore = commits.evictablePosition();
    boolean mustQueue;
    synchronized (tail) {
      SegmentEnd end = commits.endFlush(flush.isSynced);
      stored.wrote(end.offset(), end.position());
      mustQueue = flush.isBypass && tryQueue();
    }
    account(journaledBefore, evictableBefore);
    if (mustQueue) {
      appends.markDirty(tail);
    }
  }

  /// Takes the bytes of a closed segment that its file lacks out of the backlog.
  void discard() {
    synchronized (tail) {
      if (!isDiscarded) {
        isDiscarded = true;
        backlog.addInflight(commits.durable().position() - buffer.position());
        backlog.addJournaled(-commits.journaledBytes());
      }
    }
  }
}
