package io.floe.actors.transit;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.zip.CRC32C;

/// The batch bodies for one set of followers, in pages.
///
/// Ownership: the pages return to their pool when the last holder has called [#release]. A request
/// to the store is a holder until it returns, however long ago its result ceased to matter.
///
/// Thread-safety: one thread fills it, and any may then read it.
final class Block {
  private final PagePool pool;
  private final List<ByteBuffer> pages = new ArrayList<>();
  private final AtomicInteger holders = new AtomicInteger(1);
  private int sizeBytes;

  Block(PagePool pool) {
    this.pool = pool;
  }

  int sizeBytes() {
    return sizeBytes;
  }

  /// Adds room at the end. Returns false, and changes nothing, if the pool lacks the pages.
  boolean tryGrow(int bytes) {
    int missing = Math.ceilDiv(sizeBytes + bytes, PagePool.PAGE_BYTES) - pages.size();
    if (missing > 0 && !pool.take(missing, pages)) {
      return false;
    }
    sizeBytes += bytes;
    return true;
  }

  /// Copies into the block. The source is not modified.
  void write(int position, ByteBuffer source, int from, int length) {
    for (int done = 0; done < length; ) {
      int inPage = (position + done) % PagePool.PAGE_BYTES;
      int count = Math.min(length - done, PagePool.PAGE_BYTES - inPage);
      pages.get((position + done) / PagePool.PAGE_BYTES).put(inPage, source, from + done, count);
      done += count;
    }
  }

  /// Copies to the target's position, and advances it.
  void read(int position, int length, ByteBuffer target) {
    for (int done = 0; done < length; ) {
      int inPage = (position + done) % PagePool.PAGE_BYTES;
      int count = Math.min(length - done, PagePool.PAGE_BYTES - inPage);
      ByteBuffer page = pages.get((position + done) / PagePool.PAGE_BYTES);
      target.put(target.position() + done, page, inPage, count);
      done += count;
    }
    target.position(target.position() + length);
  }

  /// New views of all its bytes.
  List<ByteBuffer> buffers() {
    List<ByteBuffer> views = new ArrayList<>(pages.size());
    for (int at = 0; at < sizeBytes; at += PagePool.PAGE_BYTES) {
      int length = Math.min(PagePool.PAGE_BYTES, sizeBytes - at);
      views.add(pages.get(at / PagePool.PAGE_BYTES).slice(0, length));
    }
    return views;
  }

  int crc() {
    CRC32C crc = new CRC32C();
    buffers().forEach(crc::update);
    return (int) crc.getValue();
  }

  void retain() {
    holders.incrementAndGet();
  }

  boolean isShared() {
    return holders.get() > 1;
  }

  void release() {
    if (holders.decrementAndGet() == 0) {
      pool.give(pages);
    }
  }
}
