package io.floe.actors.compaction;

import io.floe.actors.partition.SealedSegments;
import io.floe.api.log.LogRead;
import io.floe.consensus.compaction.PassInput;
import io.floe.model.LogSlice;
import io.floe.model.PartitionId;
import io.floe.model.transaction.VisibleBatches;
import io.floe.storage.compaction.CleaningException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;

/// Reads whole inputs of a pass, as a `read_committed` consumer does. The engine verifies them.
///
/// Thread-safety: the thread of the pass; [#readBytes] from any.
final class InputReader {
  /// Takes batches that are valid during the call.
  interface Batches {
    void accept(ByteBuffer batches, VisibleBatches visible) throws CleaningException;
  }

  /// An input that cannot be read now, or is damaged.
  static final class Unreadable extends Exception {
    private static final long serialVersionUID = 1;

    Unreadable(PassInput input, long offset, String why) {
      super("segment " + input.id() + " cannot be read at offset " + offset + ": " + why);
    }
  }

  private final SealedSegments segments;
  private final PartitionId partition;
  private final AtomicLong readBytes = new AtomicLong();

  InputReader(SealedSegments segments, PartitionId partition) {
    this.segments = segments;
    this.partition = partition;
  }

  long readBytes() {
    return readBytes.get();
  }

  void read(PassInput input, WorkPace pace, Batches sink) throws Unreadable, CleaningException {
    long offset = input.baseOffset();
    while (offset < input.endOffset()) {
      LogRead.Batches read = next(input, offset, pace);
      int sizeBytes;
      try (LogSlice slice = read.slice()) {
        ByteBuffer batches = slice.asBuffer();
        sizeBytes = batches.remaining();
        if (slice.nextOffset() <= offset) {
          throw new Unreadable(input, offset, "the replica ends there");
        }
        sink.accept(batches, VisibleBatches.of(read.aborts()));
        offset = slice.nextOffset();
      } catch (IOException e) {
        throw new Unreadable(input, offset, String.valueOf(e.getMessage()));
      }
      readBytes.addAndGet(sizeBytes);
      pace.transferred(sizeBytes);
    }
  }

  private LogRead.Batches next(PassInput input, long offset, WorkPace pace) throws Unreadable {
    CompletableFuture<LogRead> reading = segments.read(partition, input.segment(), offset);
    LogRead read;
    try {
      read = pace.await(reading);
    } catch (WorkPace.Stopped e) {
      var _ = reading.thenAccept(LogRead::discard);
      throw e;
    }
    return switch (read) {
      case LogRead.Batches batches -> batches;
      case LogRead.Damaged damaged ->
          throw new Unreadable(input, offset, "a batch is damaged: " + damaged.message());
      case LogRead.Failed failed -> throw new Unreadable(input, offset, failed.message());
      case LogRead.OutOfRange _ -> throw new Unreadable(input, offset, "its records were deleted");
      case LogRead.AtEnd _ -> throw new Unreadable(input, offset, "it is not readable yet");
    };
  }
}
