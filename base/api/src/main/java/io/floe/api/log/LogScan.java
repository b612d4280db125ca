package io.floe.api.log;

import io.floe.model.LogSlice;
import io.floe.model.batch.BatchHeader;
import io.floe.model.batch.BatchValidation;
import io.floe.model.batch.CodecUnavailableException;
import io.floe.model.batch.InvalidBatchException;
import io.floe.model.transaction.Isolation;
import io.floe.model.transaction.VisibleBatches;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/// Visits the batches of one read, for a node's own jobs. It verifies their checksums.
///
/// Thread-safety: any thread that may block.
public final class LogScan {
  private static final long TIMEOUT_SECONDS = 10;

  /// Receives each batch, the first of which may begin before the wanted offset.
  @FunctionalInterface
  public interface Visitor {
    /// Handles the batch at `position`, which is valid only during the call.
    ///
    /// @param isVisible false for a marker or an aborted batch
    void batch(ByteBuffer bytes, int position, boolean isVisible) throws IOException;
  }

  /// Records are damaged.
  public static final class Damaged extends IOException {
    private static final long serialVersionUID = 1;

    private final long nextOffset;

    Damaged(long offset, long nextOffset, @Nullable String cause) {
      super("the records at offset " + offset + " are damaged: " + cause);
      this.nextOffset = nextOffset;
    }

    /// Where reading can continue.
    public long nextOffset() {
      return nextOffset;
    }
  }

  private LogScan() {}

  /// Reads once, and visits the batches that begin below `end`.
  ///
  /// @return the offset after them, or after offsets without records; at most `from` if nothing is
  ///   readable yet
  public static long read(
      PartitionLog log, long from, long end, int bytesMax, Isolation isolation, Visitor visitor)
      throws IOException {
    LogRead read = await(log.read(from, bytesMax, isolation), from);
    if (read instanceof LogRead.Batches batches) {
      return visit(batches, from, end, visitor);
    } else if (read instanceof LogRead.AtEnd gap) {
      return gap.highWatermark();
    } else if (read instanceof LogRead.OutOfRange deleted) {
      return deleted.logStartOffset();
    } else if (read instanceof LogRead.Damaged damaged) {
      throw new Damaged(from, damaged.nextOffset(), damaged.message());
    }
    throw unreadable(from, ((LogRead.Failed) read).message());
  }

  private static long visit(LogRead.Batches batches, long from, long end, Visitor visitor)
      throws IOException {
    long next = from;
    try (LogSlice slice = batches.slice()) {
      ByteBuffer bytes = slice.asBuffer();
      VisibleBatches visible = VisibleBatches.of(batches.aborts());
      for (int at = bytes.position();
          at < bytes.limit() && next < end;
          at += BatchHeader.sizeBytes(bytes, at)) {
        BatchValidation.Refused damage =
            BatchValidation.checkIntegrity(bytes, at, Integer.MAX_VALUE);
        if (damage != null) {
          throw new Damaged(next, next + 1, damage.message());
        }
        visitor.batch(bytes, at, visible.contains(bytes, at));
        next = BatchHeader.nextOffset(bytes, at);
      }
      return next;
    } catch (InvalidBatchException e) {
      throw new Damaged(next, next + 1, e.getMessage());
    } catch (CodecUnavailableException e) {
      throw unreadable(next, e.getMessage());
    }
  }

  private static LogRead await(CompletableFuture<LogRead> read, long offset) throws IOException {
    try {
      return read.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    } catch (ExecutionException e) {
      throw unreadable(offset, Objects.requireNonNullElse(e.getCause(), e).getMessage());
    } catch (TimeoutException | InterruptedException e) {
      var unused = read.thenAccept(LogRead::discard);
      throw unreadable(offset, "the log does not answer");
    }
  }

  private static IOException unreadable(long offset, @Nullable String cause) {
    return new IOException("offset " + offset + " cannot be read: " + cause);
  }
}
