package io.floe.gateway.group;

import io.floe.api.log.LogRead;
import io.floe.api.log.PartitionLog;
import io.floe.model.bytes.FormatVersion;
import io.floe.model.group.LatestValues;
import io.floe.model.metadata.TopicNames;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.jspecify.annotations.Nullable;

/// A checkpoint of a partition of the internal topic: the last value of each key, written again,
/// without anything between, and behind it a *marker* with the offset where that begins. Whoever
/// loads the partition begins at the newest marker's offset instead of the log's start, so the time
/// to load depends on what is live and not on history.
///
/// It is part of the log: replicated, fenced and committed with it, and right on whichever node
/// loads it next. A checkpoint without its marker changes nothing for a loader that begins before
/// it: each of its records repeats what the log already says, in the order in which it was said
/// last. A key's committed and pending values are in one batch.
///
/// Once the marker is committed, everything below the checkpoint is deleted.
///
/// The marker is found through the time index: its timestamp lies far beyond those of all other
/// records and grows with the offset, so it is the record with the largest timestamp.
///
/// ```
///   marker record:  key    type 2 = 0x7f00 | "floe.checkpoint"
///                   value  version 1 = 1 | offset of the first record of the checkpoint 8
///                   time   2^60 + that offset
/// ```
final class Checkpoint {
  /// A type that Kafka's records will not reach; the first two bytes of their keys say theirs.
  static final short MARKER_TYPE = 0x7f00;

  static final long MARKER_TIME = 1L << 60;

  private static final FormatVersion VERSION = new FormatVersion("group checkpoint", 1);
  private static final int VALUE_BYTES = 9;
  private static final int BATCH_BYTES = 256 * 1024;
  private static final byte[] NAME = "floe.checkpoint".getBytes(StandardCharsets.US_ASCII);

  private Checkpoint() {}

  /// The batches of a checkpoint, the marker's last.
  ///
  /// @param startOffset which offset the first of these records will have
  static List<MemoryRecords> batches(LatestValues latest, long startOffset, long nowMillis) {
    List<MemoryRecords> batches = new ArrayList<>();
    for (List<LatestValues.Entry> batch : latest.checkpoint(BATCH_BYTES)) {
      batches.add(
          MemoryRecords.withRecords(
              Compression.NONE,
              batch.stream()
                  .map(entry -> TransactionRecords.of(entry, nowMillis))
                  .toArray(SimpleRecord[]::new)));
    }
    batches.add(MemoryRecords.withRecords(Compression.NONE, marker(startOffset)));
    return batches;
  }

  private static SimpleRecord marker(long startOffset) {
    byte[] key =
        ByteBuffer.allocate(Short.BYTES + NAME.length).putShort(MARKER_TYPE).put(NAME).array();
    byte[] value =
        ByteBuffer.allocate(VALUE_BYTES).put((byte) VERSION.number()).putLong(startOffset).array();
    return new SimpleRecord(MARKER_TIME + startOffset, key, value);
  }

  static boolean isMarker(ByteBuffer key) {
    return key.remaining() >= Short.BYTES && key.getShort(key.position()) == MARKER_TYPE;
  }

  /// Refuses a marker of a later version. The log before its checkpoint is deleted, so loading only
  /// the records that this release understands could rewind groups.
  static void checkVersion(@Nullable ByteBuffer marker, long offset) throws IOException {
    if (marker != null && marker.hasRemaining()) {
      int version = Byte.toUnsignedInt(marker.get(marker.position()));
      if (version != VERSION.number()) {
        throw new IOException(
            "offset "
                + offset
                + " of "
                + TopicNames.GROUP_OFFSETS
                + ": "
                + VERSION.unsupported(version));
      }
    }
  }

  /// Where to begin loading: at the newest complete checkpoint, or else at the log start. Reads the
  /// disk. Fails with an `IOException` if there is a marker that cannot be read.
  ///
  /// @param executor continues after a wait for a peer
  static CompletableFuture<Long> startOf(PartitionLog log, Executor executor) {
    long first = log.logStartOffset();
    CompletableFuture<Optional<PartitionLog.RecordPosition>> lookup = log.maxTimestamp();
    return lookup.thenComposeAsync(
        last -> {
          if (last.isEmpty() || last.get().timestamp() < MARKER_TIME) {
            return CompletableFuture.completedFuture(first);
          }
          long offset = last.get().offset();
          return log.read(offset, 1).thenApply(read -> Math.max(first, markedAt(read, offset)));
        },
        lookup.isDone() ? Runnable::run : executor);
  }

  /// The offset that the marker at `offset` names, or -1 if that record is not a valid marker.
  private static long markedAt(LogRead read, long offset) {
    if (!(read instanceof LogRead.Batches found)) {
      throw new CompletionException(
          new IOException("the checkpoint's marker at offset " + offset + " cannot be read"));
    }
    try (var slice = found.slice()) {
      for (Record record : MemoryRecords.readableRecords(slice.asBuffer()).records()) {
        if (record.offset() == offset && record.hasKey() && isMarker(record.key())) {
          ByteBuffer value = record.value();
          checkVersion(value, offset);
          return value != null && value.remaining() >= VALUE_BYTES
              ? value.getLong(value.position() + 1)
              : -1;
        }
      }
    } catch (IOException e) {
      throw new CompletionException(e);
    }
    return -1;
  }
}
