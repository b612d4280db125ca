package io.floe.consensus.schedule;

import io.floe.model.batch.RecordCursor;
import io.floe.model.batch.RecordHeader;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The node or the simulator around the [Rounds] of one partition.
///
/// Thread-safety: one thread, which the calls may block. Errors: [Failure].
public interface ScheduleHost {
  /// A call has failed, and may have taken effect.
  final class Failure extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final boolean needsOperator;

    public Failure(String message, boolean needsOperator) {
      super(message, null, false, false);
      this.needsOperator = needsOperator;
    }

    public boolean needsOperator() {
      return needsOperator;
    }
  }

  /// A record as its target gets it. Its headers are those that a copy keeps.
  record Copy(
      long offset,
      long dueMillis,
      @Nullable ByteBuffer key,
      @Nullable ByteBuffer value,
      List<RecordHeader> headers) {}

  /// A time that has certainly come; 0 if nothing may be delivered now.
  long nowMillis();

  /// The most entries of a window, and at least 2.
  int capacity();

  long logStartOffset();

  /// Ends the transaction of every earlier call or leader, and lets none of them write again.
  void fence();

  /// Returns only if no other node could commit to the partition at some moment during the call.
  void confirmLeadership();

  long highWatermark();

  /// The last stable offset, after a short wait for it to reach `offset`.
  long awaitStable(long offset);

  /// Shows the committed records of one read, from `from` to at most `end`, which is stable.
  ///
  /// @param bytesMax exceeded by a first batch that is larger
  /// @return the offset after the read, which is above `from`. Deleted records and gaps are passed
  long read(long from, long end, int bytesMax, Consumer<RecordCursor> visitor);

  /// Writes the progress and the copies in one transaction.
  ///
  /// @param copies is called once, when `sizeBytes` of memory are available
  void commit(Progress progress, long sizeBytes, Supplier<List<Copy>> copies);
}
