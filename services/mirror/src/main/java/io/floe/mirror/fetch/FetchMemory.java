package io.floe.mirror.fetch;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// The memory of all fetches of a node. A fetch reserves what it asks for, and its response keeps
/// what it brought until its batches are acknowledged.
///
/// Thread-safety: any thread; a [Lease] belongs to one.
public final class FetchMemory {
  static final int FETCH_BYTES_MIN = 16 << 10;
  private static final int FETCH_BYTES_MAX = 8 << 20;

  private final long limitBytes;
  private final AtomicLong usedBytes = new AtomicLong();
  private final AtomicInteger brokers = new AtomicInteger();

  public FetchMemory(long limitBytes) {
    this.limitBytes = limitBytes;
  }

  public long usedBytes() {
    return usedBytes.get();
  }

  /// Counts the source brokers from which this node fetches.
  void addBrokers(int change) {
    brokers.addAndGet(change);
  }

  /// Leaves room for each broker to have one response appended and the next one on its way.
  int fetchBytes() {
    return Math.clamp(
        limitBytes / (2L * Math.max(1, brokers.get())), FETCH_BYTES_MIN, FETCH_BYTES_MAX);
  }

  /// Null if there is no room now.
  @Nullable Lease reserve(int bytes) {
    long before = usedBytes.getAndUpdate(used -> used + bytes <= limitBytes ? used + bytes : used);
    return before + bytes <= limitBytes ? new Lease(bytes) : null;
  }

  /// The memory of one fetch, which its last user frees.
  final class Lease {
    private long bytes;
    private int users = 1;

    private Lease(long bytes) {
      this.bytes = bytes;
    }

    void resize(long receivedBytes) {
      usedBytes.addAndGet(receivedBytes - bytes);
      bytes = receivedBytes;
    }

    Runnable share() {
      users++;
      return this::release;
    }

    void release() {
      if (--users == 0) {
        usedBytes.addAndGet(-bytes);
      }
    }
  }
}
