package io.floe.client;

import io.floe.api.log.IsolatedPartition;
import io.floe.api.log.LogRead;
import io.floe.api.log.LogReadException;
import io.floe.api.log.MetadataView;
import io.floe.api.log.PartitionLog;
import io.floe.model.Exhaustive;
import io.floe.model.LogSlice;
import io.floe.model.batch.BatchHeader;
import io.floe.model.transaction.AbortedTransaction;
import io.floe.model.transaction.VisibleBatches;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/// Reads one partition of the local node: finds the offset, reads, verifies and copies.
///
/// Batches are copied out of the slice, and the slice is closed before the read completes. Records
/// that an application keeps therefore pin neither a file nor the tail cache. The copy is one pass
/// over bytes that the checksum has just brought into the CPU cache.
///
/// Thread-safety: stateless.
final class PartitionReader {
  private final MetadataView log;

  PartitionReader(MetadataView log) {
    this.log = log;
  }

  /// What a read brought.
  sealed interface Outcome {}

  /// A verified batch in a buffer of its own.
  ///
  /// @param fromOffset the first record that was asked for; the batch may begin before it
  record Batch(ByteBuffer bytes, long fromOffset) {
    int sizeBytes() {
      return bytes.capacity();
    }
  }

  /// Verified batches, without markers, aborted batches and empty batches.
  ///
  /// @param batches empty if the read found only those
  /// @param skippedFrom from here to `next` the log holds nothing for this reader
  /// @param failure what follows, or null when reading can continue at `next`
  record Data(
      List<Batch> batches,
      long skippedFrom,
      StartAt.Offset next,
      @Nullable ConsumerException failure)
      implements Outcome {}

  /// Nothing there yet.
  record AtEnd(StartAt.Offset place) implements Outcome {}

  /// The epoch that was read last ended before the wanted offset: what was in between is lost, and
  /// other records have the offsets.
  record EpochEnded(long offset, long endOffset) implements Outcome {}

  /// The offset is not in the log.
  ///
  /// @param endOffset where "latest" is for this reader
  record OutOfRange(long offset, long logStartOffset, long endOffset, long logEndOffset)
      implements Outcome {}

  /// Worth another try later.
  record TryAgain(String message) implements Outcome {}

  /// Not worth one.
  record Failed(ConsumerException failure) implements Outcome {}

  /// The node refused the client or this read.
  record Denied(ClientSecurityException refusal) implements Outcome {}

  /// Called on a thread of `blocking`. A local read completes on that thread; a read that waits for
  /// a peer gives it back.
  ///
  /// @param partition null if this node has no replica to read
  CompletableFuture<Outcome> read(
      @Nullable IsolatedPartition partition,
      AssignedPartition assigned,
      StartAt from,
      int bytesMax,
      Executor blocking) {
    if (partition == null) {
      long offset = from instanceof StartAt.Offset at ? at.value() : -1;
      return CompletableFuture.completedFuture(
          log.metadata().partition(assigned.id()) == null
              ? new Failed(new ConsumerException.TopicDeleted(assigned.name(), offset))
              : new TryAgain("this node does not serve the partition now"));
    }
    if (from instanceof StartAt.Timestamp || from instanceof StartAt.Latest) {
      CompletableFuture<StartAt.Offset> start =
          from instanceof StartAt.Timestamp time
              ? search(partition.log(), time)
              : latest(partition);
      return start
          .thenComposeAsync(at -> read(partition, assigned, at, bytesMax, blocking), blocking)
          .exceptionally(
              failure ->
                  new TryAgain(
                      "cannot look up the start: " + LogReadException.from(failure).getMessage()));
    }
    StartAt.Offset place = place(partition.log(), from);
    CompletableFuture<LogRead> read = partition.read(place.value(), bytesMax);
    return read.thenApplyAsync(
        result -> outcome(partition, assigned, place, result),
        read.isDone() ? Runnable::run : blocking);
  }

  private static Outcome outcome(
      IsolatedPartition partition, AssignedPartition assigned, StartAt.Offset place, LogRead read) {
    long offset = place.value();
    long kept = partition.log().keptEnd(offset, place.epoch());
    if (kept < offset) {
      read.discard();
      return new EpochEnded(offset, kept);
    }
    if (read instanceof LogRead.Batches found) {
      partition.log().countDelivered(found.slice().sizeBytes());
      return take(assigned.name(), offset, found);
    } else if (read instanceof LogRead.AtEnd) {
      return new AtEnd(place);
    } else if (read instanceof LogRead.OutOfRange outside) {
      return new OutOfRange(
          offset, outside.logStartOffset(), partition.endOffset(), outside.logEndOffset());
    } else if (read instanceof LogRead.Damaged damaged) {
      return new Failed(
          new ConsumerException.Damaged(
              assigned.name(), offset, damaged.nextOffset(), damaged.message()));
    } else if (read instanceof LogRead.Failed failed) {
      return new TryAgain(failed.message());
    }
    throw Exhaustive.unhandled(LogRead.class, read);
  }

  static CompletableFuture<StartAt.Offset> latest(IsolatedPartition partition) {
    // The offset first: an epoch that is older than its record would make up a loss.
    return partition
        .exactEndOffset()
        .thenApply(end -> new StartAt.Offset(end, partition.log().epoch()));
  }

  private static CompletableFuture<StartAt.Offset> search(
      PartitionLog partition, StartAt.Timestamp time) {
    // Taken before the search, so that a record committed during it is not skipped.
    StartAt.Offset end = new StartAt.Offset(partition.highWatermark(), partition.epoch());
    return partition
        .firstAtOrAfter(time.millis())
        .thenApply(
            found -> found.map(at -> new StartAt.Offset(at.offset(), at.epoch())).orElse(end));
  }

  private static StartAt.Offset place(PartitionLog partition, StartAt from) {
    if (from instanceof StartAt.Offset at) {
      return at;
    } else if (from instanceof StartAt.Earliest) {
      return new StartAt.Offset(partition.logStartOffset(), -1);
    }
    throw new IllegalStateException("must be resolved first: " + from);
  }

  private static Outcome take(TopicPartition name, long offset, LogRead.Batches found) {
    try (LogSlice slice = found.slice()) {
      return take(name, offset, slice.asBuffer(), found.aborts(), found.nextOffset(), true);
    } catch (IOException e) {
      return new TryAgain("read failed: " + e.getMessage());
    }
  }

  /// Cuts what a read brought into batches, checks each, and drops those without a visible record.
  ///
  /// @param bytes from 0 to the limit
  /// @param nextOffset after the last of the batches
  /// @param isBorrowed whether the bytes must be copied to be kept
  static Outcome take(
      TopicPartition name,
      long offset,
      ByteBuffer bytes,
      List<AbortedTransaction> aborts,
      long nextOffset,
      boolean isBorrowed) {
    VisibleBatches visible = VisibleBatches.of(aborts);
    List<Batch> batches = new ArrayList<>();
    ConsumerException failure = null;
    long next = offset;
    long skippedFrom = offset;
    int epoch = -1;
    for (int at = 0; at < bytes.limit(); ) {
      String problem = problemOf(bytes, at);
      if (problem != null) {
        failure = new ConsumerException.Corrupt(name, next, problem);
        break;
      }
      int size = BatchHeader.sizeBytes(bytes, at);
      if (BatchHeader.nextOffset(bytes, at) > next) {
        next = BatchHeader.nextOffset(bytes, at);
        epoch = BatchHeader.epoch(bytes, at);
        if (visible.contains(bytes, at)) {
          ByteBuffer batch = bytes.slice(at, size);
          if (isBorrowed) {
            batch = ByteBuffer.allocate(size).put(0, batch, 0, size);
          }
          batches.add(new Batch(batch, offset));
          skippedFrom = next;
        }
      }
      at += size;
    }
    if (next > offset) {
      long end = failure == null ? Math.max(next, nextOffset) : next;
      return new Data(batches, skippedFrom, new StartAt.Offset(end, epoch), failure);
    }
    return failure == null
        ? new TryAgain("the read brought no batch at offset " + offset)
        : new Failed(failure);
  }

  private static @Nullable String problemOf(ByteBuffer bytes, int at) {
    int left = bytes.limit() - at;
    if (left < BatchHeader.SIZE_BYTES) {
      return "the batch is cut off after " + left + " bytes";
    }
    int size = BatchHeader.sizeBytes(bytes, at);
    if (size < BatchHeader.SIZE_BYTES || size > left) {
      return "the batch claims " + size + " bytes, " + left + " are there";
    }
    int stored = BatchHeader.crc(bytes, at);
    int computed = BatchHeader.computeCrc(bytes, at, size);
    return stored == computed
        ? null
        : "checksum mismatch: stored "
            + Integer.toHexString(stored)
            + ", computed "
            + Integer.toHexString(computed);
  }
}
