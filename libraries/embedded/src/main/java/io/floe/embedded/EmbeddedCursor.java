package io.floe.embedded;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// A named place in a topic. Cursors of different names are independent; those who use one name
/// share one, and each record goes to one of them.
///
/// [#peek] looks, [#next] and [#poll] go on; neither saves. What was read after the last [#commit]
/// is read again by whoever opens the log after a crash. To save with every record, let
/// [#next(Saving)] do it, before the record is returned (at most once: a crash can lose it) or when
/// the one after it is asked for (at least once: a crash can repeat it).
///
/// Thread-safety: any thread. Errors: [EmbeddedException].
public final class EmbeddedCursor {
  /// Records that are read at once and kept. The bytes are the bound but for a large batch of small
  /// records: each read decodes it whole, and its records take several times its size in memory.
  private static final int AHEAD_RECORDS = 50_000;

  private static final int AHEAD_BYTES = 256 << 10;

  /// When [#next(Saving)] saves.
  public enum Saving {
    /// Before the record is returned.
    AT_MOST_ONCE,
    /// When the next one is asked for.
    AT_LEAST_ONCE
  }

  private final EmbeddedTopic topic;
  private final String name;
  private final ReentrantLock lock = new ReentrantLock();
  private final ArrayDeque<EmbeddedRecord> ahead = new ArrayDeque<>();
  private long position;
  private long saved;

  /// Complete when `saved` is on the disk.
  private CompletableFuture<Void> lastSave = CompletableFuture.completedFuture(null);

  EmbeddedCursor(EmbeddedTopic topic, String name, long position, boolean isSaved) {
    this.topic = topic;
    this.name = name;
    this.position = position;
    this.saved = isSaved ? position : -1;
  }

  public String name() {
    return name;
  }

  /// Offset of the record that comes next.
  public long position() {
    lock.lock();
    try {
      return position;
    } finally {
      lock.unlock();
    }
  }

  /// The next record, without going on; null when there is none yet.
  public @Nullable EmbeddedRecord peek() {
    lock.lock();
    try {
      return first();
    } finally {
      lock.unlock();
    }
  }

  /// The next record; null when there is none yet.
  public @Nullable EmbeddedRecord next() {
    lock.lock();
    try {
      EmbeddedRecord record = first();
      if (record != null) {
        ahead.removeFirst();
        position = record.offset() + 1;
      }
      return record;
    } finally {
      lock.unlock();
    }
  }

  /// The next record, and saves the cursor.
  public @Nullable EmbeddedRecord next(Saving saving) {
    CompletableFuture<Void> isSaved;
    EmbeddedRecord record;
    lock.lock();
    try {
      if (saving == Saving.AT_LEAST_ONCE) {
        isSaved = beginSave(position);
      } else {
        EmbeddedRecord first = first();
        isSaved = beginSave(first == null ? position : first.offset() + 1);
      }
      // After the save: a record whose place a full disk refuses is not passed over.
      record = next();
    } finally {
      lock.unlock();
    }
    Lane.await(isSaved);
    return record;
  }

  /// The next records, at least one when there is any.
  ///
  /// @param maxBytes bound on the sum of their values; the first may be larger
  public List<EmbeddedRecord> poll(int maxRecords, long maxBytes) {
    List<EmbeddedRecord> records = new ArrayList<>();
    long bytes = 0;
    lock.lock();
    try {
      while (records.size() < maxRecords) {
        EmbeddedRecord record = first();
        if (record == null
            || (!records.isEmpty() && bytes + record.value().remaining() > maxBytes)) {
          return records;
        }
        bytes += record.value().remaining();
        records.add(record);
        ahead.removeFirst();
        position = record.offset() + 1;
      }
      return records;
    } finally {
      lock.unlock();
    }
  }

  private @Nullable EmbeddedRecord first() {
    if (ahead.isEmpty()) {
      ahead.addAll(topic.read(position, AHEAD_RECORDS, AHEAD_BYTES));
    }
    return ahead.peekFirst();
  }

  /// Goes to an offset; saves nothing. One behind the end becomes the end when the log is opened.
  public void seek(long offset) {
    if (offset < 0) {
      throw new IllegalArgumentException("offset " + offset);
    }
    lock.lock();
    try {
      ahead.clear();
      position = offset;
    } finally {
      lock.unlock();
    }
  }

  /// Saves where the cursor is; on the disk when it returns.
  public void commit() {
    CompletableFuture<Void> isSaved;
    lock.lock();
    try {
      isSaved = beginSave(position);
    } finally {
      lock.unlock();
    }
    Lane.await(isSaved);
  }

  /// Under the lock, so that an older place never overtakes a newer one.
  private CompletableFuture<Void> beginSave(long place) {
    if (saved != place) {
      lastSave = topic.save(name, place);
      saved = place;
    }
    return lastSave;
  }
}
