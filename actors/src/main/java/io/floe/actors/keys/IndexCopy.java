package io.floe.actors.keys;

import io.floe.storage.keys.Entries;
import io.floe.storage.keys.IndexEntry;
import io.floe.storage.keys.RunIndex;
import java.io.IOException;
import java.util.Collections;
import java.util.Iterator;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Copies the entries of a [RemoteIndex], page by page and at a limited rate.
///
/// A failed copy begins again at the first key, and a large index has thousands of pages. So once a
/// page has arrived, a failed request is repeated.
///
/// Thread-safety: none.
final class IndexCopy implements Entries {
  static final int RETRIES_MAX = 8;

  private static final long RETRY_NANOS = 500_000_000;
  private static final long PAGE_BYTES = RemoteIndex.PAGE_ENTRIES * 32L;
  private static final long PAUSE_NANOS = 20_000_000;

  private final RemoteIndex source;
  private final RunIndex target;
  private final long pageNanos;
  private Iterator<IndexEntry> page = Collections.emptyIterator();
  private @Nullable IndexEntry bound = IndexEntry.FIRST;
  private long sourcePosition;
  private long dueNanos = System.nanoTime();

  IndexCopy(RemoteIndex source, RunIndex target, long bytesPerSecond) {
    this.source = source;
    this.target = target;
    pageNanos = (long) (1e9 * PAGE_BYTES / (double) bytesPerSecond);
  }

  @Override
  public @Nullable IndexEntry next() throws IOException {
    while (!page.hasNext()) {
      if (bound == null) {
        // The source may have dropped an entry for a newer one, which this node must have first.
        long deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
        await(() -> target.position() >= sourcePosition || System.nanoTime() - deadlineNanos > 0);
        if (target.position() < sourcePosition) {
          throw new IOException("the key index has not reached that of node " + source.node());
        }
        return null;
      }
      IndexCalls.Found found = fetch(bound);
      // A source that has restarted may be behind its earlier pages.
      sourcePosition = Math.max(sourcePosition, found.position());
      bound =
          found.entries().size() < RemoteIndex.PAGE_ENTRIES
              ? null
              : found.entries().getLast().successor();
      page =
          found.entries().stream()
              .filter(entry -> entry.offset() >= source.from() && entry.offset() < source.end())
              .iterator();
    }
    return page.next();
  }

  private IndexCalls.Found fetch(IndexEntry from) throws IOException {
    for (int retriesLeft = from.equals(IndexEntry.FIRST) ? 0 : RETRIES_MAX; ; retriesLeft--) {
      await(() -> System.nanoTime() - dueNanos >= 0);
      dueNanos = System.nanoTime() + pageNanos;
      try {
        return source.export(from);
      } catch (IOException e) {
        if (retriesLeft == 0) {
          throw e;
        }
        dueNanos = System.nanoTime() + RETRY_NANOS;
      }
    }
  }

  private void await(BooleanSupplier condition) throws IOException {
    while (!target.isClosed() && !condition.getAsBoolean()) {
      LockSupport.parkNanos(PAUSE_NANOS);
    }
    if (target.isClosed()) {
      throw new IOException("the key index was closed");
    }
  }
}
