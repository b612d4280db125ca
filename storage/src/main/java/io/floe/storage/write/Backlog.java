package io.floe.storage.write;

import java.util.concurrent.atomic.AtomicLong;
import org.agrona.concurrent.ManyToOneConcurrentLinkedQueue;

/// The appended bytes that a store holds in memory, and the appenders that wait for fewer of them.
///
/// Bytes are *in flight* until they are durable. Small appends are then *journaled* until their
/// data file has them. Each kind has a limit.
///
/// Thread-safety: any thread, except where a method says otherwise.
public final class Backlog {
  private final long inflightBytesMax;
  private final long journaledBytesMax;
  private final AtomicLong inflightBytes = new AtomicLong();
  private final AtomicLong journaledBytes = new AtomicLong();
  private final AtomicLong committedBytes = new AtomicLong();
  private final ManyToOneConcurrentLinkedQueue<SegmentTail> throttled =
      new ManyToOneConcurrentLinkedQueue<>();

  public Backlog(long inflightBytesMax, long journaledBytesMax) {
    this.inflightBytesMax = inflightBytesMax;
    this.journaledBytesMax = journaledBytesMax;
  }

  public long inflightBytes() {
    return inflightBytes.get();
  }

  public long journaledBytes() {
    return journaledBytes.get();
  }

  /// Record bytes that became durable since the store was opened.
  public long committedBytes() {
    return committedBytes.get();
  }

  /// Whether so many more bytes may be appended. A batch above the limit goes alone.
  boolean admits(int sizeBytes) {
    long now = inflightBytes.get();
    return (now == 0 || now + sizeBytes <= inflightBytesMax)
        && journaledBytes.get() < journaledBytesMax;
  }

  /// Whether write-back should free memory. It starts early enough that appends need not wait.
  boolean isWriteBackDue() {
    return journaledBytes.get() > journaledBytesMax / 4 * 3;
  }

  void addInflight(long bytes) {
    inflightBytes.addAndGet(bytes);
  }

  void addJournaled(long bytes) {
    journaledBytes.addAndGet(bytes);
  }

  void committed(long bytes) {
    inflightBytes.addAndGet(-bytes);
    committedBytes.addAndGet(bytes);
  }

  /// Notifies the tail when the backlog has shrunk.
  void await(SegmentTail tail) {
    throttled.offer(tail);
  }

  /// Notifies the waiting tails, but not before half of the in-flight limit is free, or a writer
  /// would be woken for each batch. Store thread only.
  void notifyIfShrunk() {
    if (inflightBytes.get() <= inflightBytesMax / 2 && journaledBytes.get() < journaledBytesMax) {
      // Counted first, because a notified writer may queue its tail again at once.
      for (int left = throttled.size(); left > 0; left--) {
        SegmentTail tail = throttled.poll();
        if (tail != null) {
          tail.notifySpace();
        }
      }
    }
  }
}
