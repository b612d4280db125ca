package io.floe.server.listener;

import java.io.InterruptedIOException;

/// A bound on bytes in use. One taker may pass it when nothing else is in use, else something
/// larger than the bound could never be taken.
///
/// Thread-safety: any thread.
final class ByteBound {
  private final long maxBytes;
  private long usedBytes;
  private int waiting;

  ByteBound(long maxBytes) {
    this.maxBytes = maxBytes;
  }

  /// Blocks until there is room.
  synchronized void take(long bytes) throws InterruptedIOException {
    while (usedBytes > 0 && usedBytes + bytes > maxBytes) {
      waiting++;
      try {
        wait();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new InterruptedIOException("interrupted while it waited for memory");
      } finally {
        waiting--;
      }
    }
    usedBytes += bytes;
  }

  synchronized void give(long bytes) {
    usedBytes -= bytes;
    notifyAll();
  }

  synchronized long usedBytes() {
    return usedBytes;
  }

  /// Whether somebody waits for room.
  synchronized boolean isShort() {
    return waiting > 0;
  }
}
