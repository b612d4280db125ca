package io.floe.embedded;

import io.floe.embedded.EmbeddedException.Reason;
import io.floe.model.SegmentId;
import io.floe.model.TopicId;
import io.floe.model.batch.BatchBuilder;
import io.floe.model.batch.Compression;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// One topic of an [EmbeddedLog]: records with dense offsets from 0.
///
/// Readers see what is on the disk, synced; of a log with [Sync#WRITTEN], what is written.
///
/// Thread-safety: any thread. Errors: [EmbeddedException].
public final class EmbeddedTopic {
  private final EmbeddedLog log;
  private final UUID id;
  private final String name;
  private final ReentrantLock lock = new ReentrantLock();
  private final BatchBuilder builder;

  /// In offset order.
  private final List<Catalog.Sealed> chain;

  private final Map<String, Long> saved;
  private final Map<String, EmbeddedCursor> cursors = new HashMap<>();

  /// Made by the first append.
  private @Nullable Lane open;

  private boolean isEnded;

  EmbeddedTopic(
      EmbeddedLog log, UUID id, String name, List<Catalog.Sealed> chain, Map<String, Long> saved) {
    this.log = log;
    this.id = id;
    this.name = name;
    this.chain = chain;
    this.saved = saved;
    this.builder = new BatchBuilder(Compression.NONE, log.settings().batchBytesMax());
  }

  UUID id() {
    return id;
  }

  public String name() {
    return name;
  }

  /// What a batch became.
  ///
  /// @param firstOffset of its first record; the others follow
  /// @param durable complete when it is on the disk, synced, or written if the log's settings say
  ///   [Sync#WRITTEN]; fails with [EmbeddedException]. Do nothing that blocks in what depends on it
  public record Appended(long firstOffset, CompletableFuture<Void> durable) {}

  /// Appends a record, and waits as the log's settings say.
  ///
  /// @return its offset
  public long append(byte[] value) {
    return appendBatch(List.of(value));
  }

  /// Appends records as one: after a crash all of them are there or none.
  ///
  /// @param values at least one, together at most `batchBytesMax`
  /// @return offset of the first
  public long appendBatch(List<byte[]> values) {
    return appendBatch(values, log.settings().sync());
  }

  /// Appends records as one, and waits as it is told.
  public long appendBatch(List<byte[]> values, Sync sync) {
    Appended appended = appendLater(values);
    if (sync != Sync.BACKGROUND) {
      Lane.await(appended.durable());
    }
    if (sync == Sync.EACH && log.settings().sync() == Sync.WRITTEN) {
      flush();
    }
    return appended.firstOffset();
  }

  /// Appends records as one, and does not wait for the disk (but for room, when too much is on its
  /// way).
  ///
  /// @throws IllegalArgumentException when there is none, or they are too large together
  public Appended appendLater(List<byte[]> values) {
    checkSize(values);
    lock.lock();
    try {
      Lane lane = laneFor();
      builder.begin(0);
      long now = System.currentTimeMillis();
      for (byte[] value : values) {
        builder.append(now, null, ByteBuffer.wrap(value));
      }
      long first = lane.endOffset();
      return new Appended(first, lane.append(builder.build(), values.size()));
    } finally {
      lock.unlock();
    }
  }

  private void checkSize(List<byte[]> values) {
    if (values.isEmpty()) {
      throw new IllegalArgumentException("a batch needs a record");
    }
    long bytes = 0;
    for (byte[] value : values) {
      bytes += value.length + 32L;
    }
    if (bytes > log.settings().batchBytesMax()) {
      throw new IllegalArgumentException(
          "the batch has about "
              + bytes
              + " bytes, batchBytesMax is "
              + log.settings().batchBytesMax());
    }
  }

  private Lane laneFor() {
    failWhenEnded();
    Lane lane = open;
    if (lane != null && lane.sizeBytes() >= log.settings().segmentBytes()) {
      roll(lane);
      lane = null;
    }
    if (lane == null) {
      lane = log.newLane(new TopicId(id), nextOffset());
      open = lane;
    }
    return lane;
  }

  private void failWhenEnded() {
    if (isEnded) {
      throw new EmbeddedException(Reason.FAILED, "topic " + name + " was deleted or closed");
    }
  }

  private long nextOffset() {
    return chain.isEmpty() ? 0 : chain.getLast().endOffset();
  }

  /// The end must be on the disk before the catalog says so, and the catalog before the seal.
  private void roll(Lane full) {
    Lane.await(full.flushed());
    Catalog.Sealed end =
        new Catalog.Sealed(full.spec().id().value(), full.spec().baseOffset(), full.endOffset());
    Lane.await(
        log.record(
            List.of(
                new Event.SegmentSealed(id, end.segment(), end.baseOffset(), end.endOffset()))));
    chain.add(end);
    open = null;
    log.seal(full.spec().id(), end.endOffset());
  }

  /// Waits until everything that was appended is on the disk, synced.
  public void flush() {
    CompletableFuture<Void> flushed;
    lock.lock();
    try {
      flushed = open == null ? CompletableFuture.completedFuture(null) : open.flushed();
    } finally {
      lock.unlock();
    }
    Lane.await(flushed);
  }

  /// First offset that is kept.
  public long beginOffset() {
    lock.lock();
    try {
      if (!chain.isEmpty()) {
        return chain.getFirst().baseOffset();
      }
      return open == null ? 0 : open.spec().baseOffset();
    } finally {
      lock.unlock();
    }
  }

  /// First offset that cannot be read yet.
  public long endOffset() {
    lock.lock();
    try {
      return open == null ? nextOffset() : open.acknowledgedEnd();
    } finally {
      lock.unlock();
    }
  }

  /// What the records that are kept take on the disk, with all that belongs to them. Asks the file
  /// system.
  public long sizeBytes() {
    awaitReadable(Long.MAX_VALUE);
    List<Long> segments;
    lock.lock();
    try {
      segments = segmentsLocked();
    } finally {
      lock.unlock();
    }
    return log.sizeBytes(segments);
  }

  /// Records that have not been read by a cursor.
  public long unread(String cursor) {
    return Math.max(0, endOffset() - cursor(cursor).position());
  }

  /// Records from an offset on, whatever the cursors say; empty at the end.
  ///
  /// @param maxRecords at most so many, 1 or more
  /// @param maxBytes about so many bytes; one batch of the log is always looked at
  /// @throws EmbeddedException OUT_OF_RANGE when it was deleted, DAMAGED; both say where to go on
  public List<EmbeddedRecord> read(long offset, int maxRecords, int maxBytes) {
    if (offset < 0 || maxRecords < 1 || maxBytes < 1) {
      throw new IllegalArgumentException(
          "offset " + offset + ", maxRecords " + maxRecords + ", maxBytes " + maxBytes);
    }
    awaitReadable(offset);
    Catalog.Sealed place = locate(offset);
    try {
      return place == null
          ? List.of()
          : log.read(place.segment(), offset, place.endOffset(), maxRecords, maxBytes);
    } catch (EmbeddedException e) {
      if (e.reason() == Reason.FAILED) {
        // Deleted meanwhile? Then this says so.
        locate(offset);
      }
      throw e;
    }
  }

  /// Waits until the store has the records that were acknowledged from the append journal, if the
  /// offset lies in their segment or after it.
  private void awaitReadable(long offset) {
    CompletableFuture<Void> readable;
    lock.lock();
    try {
      if (open == null || offset < open.spec().baseOffset()) {
        return;
      }
      readable = open.readable();
    } finally {
      lock.unlock();
    }
    // A store that has failed still serves the records that it has.
    readable.exceptionally(_ -> null).join();
  }

  private Catalog.@Nullable Sealed locate(long offset) {
    lock.lock();
    try {
      failWhenEnded();
      return locateLocked(offset);
    } finally {
      lock.unlock();
    }
  }

  private Catalog.@Nullable Sealed locateLocked(long offset) {
    long begin = beginOffset();
    if (offset < begin) {
      throw new EmbeddedException(
          Reason.OUT_OF_RANGE,
          "offset " + offset + " of topic " + name + " was deleted; the first is " + begin,
          begin,
          null);
    }
    for (int i = chain.size() - 1; i >= 0; i--) {
      Catalog.Sealed each = chain.get(i);
      if (offset >= each.baseOffset() && offset < each.endOffset()) {
        return each;
      }
    }
    Lane lane = open;
    return lane == null || offset >= lane.durableEnd()
        ? null
        : new Catalog.Sealed(lane.spec().id().value(), lane.spec().baseOffset(), lane.durableEnd());
  }

  /// A cursor, which every caller of this name shares; it begins at the first record that is kept,
  /// or where it was saved last.
  ///
  /// @param cursor any name of at most 1,000 characters
  public EmbeddedCursor cursor(String cursor) {
    if (cursor.length() > 1_000) {
      throw new IllegalArgumentException("a cursor's name has at most 1000 characters");
    }
    lock.lock();
    try {
      failWhenEnded();
      Long at = saved.get(cursor);
      return cursors.computeIfAbsent(
          cursor,
          key -> new EmbeddedCursor(this, key, at == null ? beginOffset() : at, at != null));
    } finally {
      lock.unlock();
    }
  }

  /// Saves a cursor; the stage is complete when that is on the disk.
  CompletableFuture<Void> save(String cursor, long offset) {
    return log.record(List.of(new Event.CursorMoved(id, cursor, offset)));
  }

  /// Deletes files all of whose records are below an offset, and gives their bytes back. Records
  /// beside them stay until their file may go.
  ///
  /// @return the first offset that is kept now
  public long deleteBefore(long offset) {
    lock.lock();
    try {
      failWhenEnded();
      Lane lane = open;
      if (lane != null && lane.endOffset() <= offset && lane.sizeBytes() > 0) {
        roll(lane);
      }
      // The last segment on the disk stays: it says where the next record goes. An open one is not
      // there before its first record is; when the disk is full, that never comes.
      lane = open;
      if (lane != null) {
        Lane.await(lane.readable());
      }
      int kept = lane != null && lane.durableEnd() > lane.spec().baseOffset() ? 0 : 1;
      List<Catalog.Sealed> gone =
          chain.stream()
              .limit(Math.max(0, chain.size() - kept))
              .filter(each -> each.endOffset() <= offset)
              .toList();
      if (!gone.isEmpty()) {
        Lane.await(
            log.record(
                gone.stream()
                    .<Event>map(each -> new Event.SegmentDeleted(id, each.segment()))
                    .toList()));
        chain.removeAll(gone);
        gone.forEach(each -> log.delete(new SegmentId(each.segment())));
      }
      return beginOffset();
    } finally {
      lock.unlock();
    }
  }

  /// The topic is gone.
  ///
  /// @return its segments
  List<Long> end() {
    lock.lock();
    try {
      isEnded = true;
      List<Long> segments = segmentsLocked();
      open = null;
      return segments;
    } finally {
      lock.unlock();
    }
  }

  private List<Long> segmentsLocked() {
    List<Long> segments = new ArrayList<>();
    chain.forEach(each -> segments.add(each.segment()));
    if (open != null) {
      segments.add(open.spec().id().value());
    }
    return segments;
  }

  /// Takes no more appends. The result is complete when those that were taken are synced.
  CompletableFuture<Void> close() {
    lock.lock();
    try {
      isEnded = true;
      // Whoever waits for each sync has heard of a failure.
      return open != null && log.settings().sync() != Sync.EACH
          ? open.flushed()
          : CompletableFuture.completedFuture(null);
    } finally {
      lock.unlock();
    }
  }
}
