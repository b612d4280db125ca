package io.floe.storage.read;

import io.floe.model.SegmentId;
import io.floe.storage.OffsetRange;
import io.floe.storage.format.SparseIndex;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A segment as readers see it: its file, its readable end and its cached bytes. Readers pin it,
/// and its file is not deleted until the last pin is released.
///
/// `sendfile` gives a socket references to the file's cached pages, which outlive the pin and even
/// the process. The kernel does not report when they end. Bytes that were sent are therefore never
/// overwritten or truncated; only unlinking the file leaves those pages as they are.
///
/// Thread-safety: any thread.
public final class StoredSegment {
  /// After that the disk is asked again: the error may have passed.
  private static final long UNREADABLE_NANOS = 30_000_000_000L;

  public final SegmentId id;
  public final Path path;
  public final TailCache cache;
  final HeaderAudit headerAudit = new HeaderAudit(this);

  /// Null for a sealed segment whose footer was not loaded, and for one whose description is lost.
  private @Nullable SparseIndex index;

  private long baseOffset;
  private long endOffset;
  private long endPosition;
  private Written written = new Written(0, 0);
  private boolean isSealed;
  private List<OffsetRange> damaged = List.of();

  private int pins;
  private @Nullable FileChannel channel;
  private boolean isDeleted;
  private @Nullable Runnable whenUnpinned;

  /// Null until the file is read.
  private @Nullable CheckedRanges checked;

  /// The positions of the first and the last empty batch that a [FileCheck] has passed.
  private long firstEmptyBatch = Long.MAX_VALUE;

  private long lastEmptyBatch = -1;

  /// Where the disk could not read, and when that was.
  private long unreadableFrom;

  private long unreadableTo;
  private long unreadableSinceNanos;

  /// Whether no other process or instance can have sent from the file.
  private boolean isNewFile;

  /// The end of the bytes that sockets may refer to.
  private long sentPosition;

  private long truncatedPosition = Long.MAX_VALUE;

  public StoredSegment(SegmentId id, Path path, TailCache cache) {
    this.id = id;
    this.path = path;
    this.cache = cache;
  }

  /// A segment that has no file yet.
  public static StoredSegment ofNewFile(SegmentId id, Path path, TailCache cache) {
    StoredSegment segment = new StoredSegment(id, path, cache);
    segment.isNewFile = true;
    return segment;
  }

  /// Notes that the bytes before `endPosition` are about to go to a socket. Returns false if a
  /// truncation takes some of them.
  synchronized boolean trySend(long endPosition) {
    if (endPosition > truncatedPosition) {
      return false;
    }
    sentPosition = Math.max(sentPosition, endPosition);
    return true;
  }

  /// Returns the size to which the caller may truncate the file: `sizeBytes`, or more if more was
  /// sent. Truncation zeroes the rest of a cached page.
  public synchronized long beginTruncation(long sizeBytes) {
    truncatedPosition = Math.max(sizeBytes, sentPosition);
    return truncatedPosition;
  }

  /// Whether another segment may overwrite the file once the last pin is gone: no socket refers to
  /// it, and the seal has cut off the blocks that were never written.
  public synchronized boolean isRecyclable() {
    return isNewFile && isSealed && sentPosition == 0;
  }

  /// How far a segment may be read.
  public record View(
      long baseOffset,
      long endOffset,
      long endPosition,
      @Nullable SparseIndex index,
      List<OffsetRange> damaged) {}

  /// How far the file has it. What is durable behind that lies in the tail journal and in memory.
  public record Written(long endOffset, long endPosition) {}

  public synchronized Written written() {
    return written;
  }

  public synchronized View view() {
    return new View(baseOffset, endOffset, endPosition, index, damaged);
  }

  public synchronized void show(
      long baseOffset, long endOffset, long endPosition, @Nullable SparseIndex index) {
    this.baseOffset = baseOffset;
    this.endOffset = endOffset;
    this.endPosition = endPosition;
    this.index = index;
    written = new Written(endOffset, endPosition);
  }

  /// Moves the readable end forward.
  public synchronized void extend(long endOffset, long endPosition) {
    this.endOffset = endOffset;
    this.endPosition = endPosition;
  }

  /// The file has the bytes up to a batch boundary, which may not be durable yet.
  public synchronized void wrote(long endOffset, long endPosition) {
    written = new Written(endOffset, endPosition);
  }

  public synchronized void damaged(List<OffsetRange> ranges) {
    damaged = List.copyOf(ranges);
  }

  /// See [CheckedRanges].
  synchronized void checked(long from, long to) {
    if (checked == null) {
      checked = new CheckedRanges();
    }
    checked.add(from, to, System.nanoTime());
  }

  synchronized boolean isChecked(long from, long to) {
    return checked != null && checked.covers(from, to, System.nanoTime());
  }

  synchronized void foundEmptyBatch(long position) {
    firstEmptyBatch = Math.min(firstEmptyBatch, position);
    lastEmptyBatch = Math.max(lastEmptyBatch, position);
  }

  /// Whether a range that was checked may have more than one empty batch.
  synchronized boolean mayHaveEmptyRun(long from, long to) {
    return Math.max(from, firstEmptyBatch) < Math.min(to, lastEmptyBatch);
  }

  /// The disk could not read a part of the file. Whoever asks for it next hears that before any
  /// byte was sent, and may turn to another copy.
  synchronized void couldNotRead(long from, long to) {
    unreadableFrom = from;
    unreadableTo = to;
    unreadableSinceNanos = System.nanoTime();
  }

  /// Whether the disk could not read something of a part of the file a moment ago.
  synchronized boolean isUnreadable(long from, long to) {
    return from < unreadableTo
        && unreadableFrom < to
        && System.nanoTime() - unreadableSinceNanos < UNREADABLE_NANOS;
  }

  /// Trades the speed of lookups for memory. A damaged segment keeps all entries, because only they
  /// lead past the damage.
  public synchronized void thinIndex() {
    if (index != null && damaged.isEmpty()) {
      index.thin(SparseIndex.IDLE_INTERVAL_BYTES);
    }
  }

  public synchronized boolean isSealed() {
    return isSealed;
  }

  /// From now on the footer says what the segment holds; the index is dropped and loaded on demand.
  public synchronized void becomeSealed() {
    isSealed = true;
    index = null;
  }

  /// Drops a loaded footer's index again.
  synchronized void unload() {
    if (isSealed) {
      index = null;
    }
  }

  /// Pins the file. False when the segment is deleted.
  public synchronized boolean pin() {
    if (isDeleted) {
      return false;
    }
    pins++;
    return true;
  }

  /// Pins once more; the caller holds a pin.
  synchronized void pinAgain() {
    pins++;
  }

  public void unpin() {
    Runnable action = null;
    synchronized (this) {
      pins--;
      if (pins == 0 && isDeleted) {
        closeChannel();
        action = whenUnpinned;
        whenUnpinned = null;
      }
    }
    if (action != null) {
      action.run();
    }
  }

  /// Refuses new pins, and runs `action` when the last one is gone.
  public void delete(Runnable action) {
    // Slices hold the chunks that they need.
    cache.clear();
    synchronized (this) {
      isDeleted = true;
      if (pins > 0) {
        whenUnpinned = action;
        return;
      }
      closeChannel();
    }
    action.run();
  }

  /// The file, for a caller that holds a pin.
  synchronized FileChannel channel() throws IOException {
    FileChannel open = channel;
    if (open == null || !open.isOpen()) {
      open = FileChannel.open(path, StandardOpenOption.READ);
      channel = open;
    }
    return open;
  }

  synchronized boolean hasChannel() {
    return channel != null;
  }

  /// Closes the file unless it is pinned. Says whether it is closed now.
  synchronized boolean closeIfIdle() {
    if (pins > 0) {
      return false;
    }
    closeChannel();
    return true;
  }

  private void closeChannel() {
    FileChannel open = channel;
    channel = null;
    if (open != null) {
      try {
        open.close();
      } catch (IOException e) {
        // It was only read.
        throw new UncheckedIOException(e);
      }
    }
  }
}
