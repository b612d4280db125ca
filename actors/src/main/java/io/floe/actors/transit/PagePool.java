package io.floe.actors.transit;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/// Direct memory in pages of one size. A page is allocated when it is first needed, and then
/// reused.
///
/// Thread-safety: any thread.
final class PagePool {
  static final int PAGE_BYTES = 64 << 10;

  private final Deque<ByteBuffer> free = new ArrayDeque<>();
  private final long pagesMax;
  private long usedPages;

  PagePool(long sizeBytes) {
    pagesMax = sizeBytes / PAGE_BYTES;
  }

  /// Adds `count` pages to a list, or none if there are not so many.
  synchronized boolean take(int count, List<ByteBuffer> target) {
    if (usedPages + count > pagesMax) {
      return false;
    }
    while (free.size() < count) {
      free.push(ByteBuffer.allocateDirect(PAGE_BYTES));
    }
    for (int i = 0; i < count; i++) {
      target.add(free.pop());
    }
    usedPages += count;
    return true;
  }

  synchronized void give(List<ByteBuffer> pages) {
    pages.forEach(free::push);
    usedPages -= pages.size();
  }

  synchronized long usedBytes() {
    return usedPages * PAGE_BYTES;
  }
}
