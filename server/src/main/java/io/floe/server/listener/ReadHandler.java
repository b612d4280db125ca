package io.floe.server.listener;

import io.floe.actors.log.LogService;
import io.floe.api.log.LogRead;
import io.floe.api.log.LogReadException;
import io.floe.api.log.PartitionLog;
import io.floe.api.wire.FrameWriter;
import io.floe.api.wire.Reply;
import io.floe.api.wire.ReplyCodec;
import io.floe.api.wire.Request;
import io.floe.model.LogSlice;
import io.floe.model.PartitionId;
import java.io.IOException;
import java.nio.channels.WritableByteChannel;
import java.util.function.IntConsumer;

/// Reads for one connection, on its writing thread: nothing is read before the bytes before it are
/// on their way, so that a client that does not take its answers holds one slice and no memory.
///
/// Thread-safety: one thread. May block on the disk and on the channel.
final class ReadHandler {
  /// Below this, bytes are copied and leave together with other answers.
  private static final int COPIED_BYTES_MAX = 32 << 10;

  private final LogService log;
  private final int fetchBytesMax;
  private final WritableByteChannel channel;
  private final FrameWriter out;
  private final IntConsumer onLarge;

  /// @param onLarge hears how many bytes are about to be sent at once
  ReadHandler(
      LogService log,
      int fetchBytesMax,
      WritableByteChannel channel,
      FrameWriter out,
      IntConsumer onLarge) {
    this.onLarge = onLarge;
    this.log = log;
    this.fetchBytesMax = fetchBytesMax;
    this.channel = channel;
    this.out = out;
  }

  void fetch(int correlation, Request.Fetch fetch) throws IOException {
    PartitionLog partition = log.partition(fetch.partition());
    if (partition == null) {
      out.put(ReplyCodec.encode(correlation, notServed(log, fetch.partition())));
      return;
    }
    int bytesMax = Math.max(1, Math.min(fetch.bytesMax(), fetchBytesMax));
    LogRead read = partition.read(fetch.offset(), bytesMax);
    long kept = partition.keptEnd(fetch.offset(), fetch.epoch());
    if (kept < fetch.offset()) {
      if (read instanceof LogRead.Batches others) {
        others.slice().close();
      }
      out.put(
          ReplyCodec.encode(
              correlation, new Reply.NotRead(Reply.Trouble.EPOCH_ENDED, 0, 0, kept, "")));
      return;
    }
    Reply reply =
        switch (read) {
          case LogRead.Batches found -> {
            send(correlation, partition, found);
            yield null;
          }
          case LogRead.AtEnd atEnd -> new Reply.AtEnd(atEnd.highWatermark());
          case LogRead.OutOfRange outside ->
              new Reply.NotRead(
                  Reply.Trouble.OUT_OF_RANGE,
                  outside.logStartOffset(),
                  partition.highWatermark(),
                  outside.logEndOffset(),
                  "");
          case LogRead.Damaged damaged ->
              new Reply.NotRead(
                  Reply.Trouble.DAMAGED, 0, 0, damaged.nextOffset(), damaged.message());
          case LogRead.Failed failed -> Reply.NotRead.of(Reply.Trouble.FAILED, failed.message());
        };
    if (reply != null) {
      out.put(ReplyCodec.encode(correlation, reply));
    }
  }

  private void send(int correlation, PartitionLog partition, LogRead.Batches found)
      throws IOException {
    try (LogSlice slice = found.slice()) {
      int size = slice.sizeBytes();
      out.put(
          ReplyCodec.batchesHead(correlation, partition.highWatermark(), found.nextOffset(), size));
      if (size <= COPIED_BYTES_MAX) {
        out.put(slice.asBuffer());
        return;
      }
      out.flush();
      onLarge.accept(size);
      for (long sent = 0; sent < size; ) {
        sent += slice.transferTo(sent, channel);
      }
    }
  }

  void locate(int correlation, Request.Locate locate) throws IOException {
    out.put(ReplyCodec.encode(correlation, located(locate)));
  }

  private Reply located(Request.Locate locate) {
    PartitionLog partition = log.partition(locate.partition());
    if (partition == null) {
      return notServed(log, locate.partition());
    }
    try {
      return switch (locate.place()) {
        case EARLIEST -> new Reply.Located(partition.logStartOffset(), -1);
        case LATEST -> latest(partition);
        case TIMESTAMP -> {
          // Taken before the search: a record that is committed during it must not be passed over.
          Reply.Located end = latest(partition);
          PartitionLog.RecordPosition found = partition.firstAtOrAfter(locate.timestamp());
          yield found == null ? end : new Reply.Located(found.offset(), found.epoch());
        }
      };
    } catch (LogReadException e) {
      return Reply.NotRead.of(Reply.Trouble.FAILED, "cannot look up the place: " + e.getMessage());
    }
  }

  private static Reply.Located latest(PartitionLog partition) {
    // The offset first: an epoch that is older than its record would make up a loss.
    return new Reply.Located(partition.highWatermark(), partition.epoch());
  }

  static Reply.NotRead notServed(LogService log, PartitionId partition) {
    return log.metadata().partition(partition) == null
        ? Reply.NotRead.of(Reply.Trouble.UNKNOWN_PARTITION, "there is no such partition")
        : Reply.NotRead.of(
            Reply.Trouble.NOT_SERVED, "node " + log.nodeId() + " does not serve the partition");
  }
}
