package io.floe.model.batch;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/// Checks every record of a batch that passed [BatchValidation]: the records decompress to at most
/// [BatchReader#DECOMPRESSED_BYTES_MAX], each one decodes, their number is the header's count, and
/// their offset deltas are 0, 1, 2 and so on.
///
/// Thread-safety: any thread. A compressed batch takes time in proportion to its decompressed size
/// and may wait for other threads (see [SharedReaders]).
///
/// Errors: [CodecUnavailableException]; a fault of the batch is a result.
public final class RecordValidation {
  /// Records without a key that a result lists. One batch can hold millions.
  public static final int KEYLESS_LISTED_MAX = 1_000;

  private RecordValidation() {}

  /// The outcome of a check.
  public sealed interface Result {}

  /// Every record is valid.
  ///
  /// @param maxTimestamp largest timestamp of the records, whatever the header says
  public record Valid(long maxTimestamp) implements Result {}

  /// Consumers could not read the records, or would compute wrong offsets for them.
  public record Invalid(String message) implements Result {}

  /// The records are well formed, but some lack a required key.
  ///
  /// @param records offset deltas of the first [#KEYLESS_LISTED_MAX] of them
  public record Keyless(List<Integer> records) implements Result {
    public Keyless {
      records = List.copyOf(records);
    }
  }

  /// Checks the records of the batch at `position`.
  public static Result check(ByteBuffer buffer, int position, boolean isKeyRequired) {
    try {
      return SharedReaders.read(buffer, position, cursor -> check(cursor, isKeyRequired));
    } catch (InvalidBatchException e) {
      return new Invalid(String.valueOf(e.getMessage()));
    }
  }

  private static Result check(RecordCursor cursor, boolean isKeyRequired) {
    List<Integer> keyless = new ArrayList<>();
    long maxTimestamp = Long.MIN_VALUE;
    int index = 0;
    try {
      // The cursor demands rising deltas up to the header's last one, and BatchValidation demands
      // that the last one is the count minus 1. Only 0, 1, 2 and so on meet both demands.
      for (; cursor.next(); index++) {
        maxTimestamp = Math.max(maxTimestamp, cursor.timestamp());
        if (isKeyRequired && !cursor.hasKey() && keyless.size() < KEYLESS_LISTED_MAX) {
          keyless.add(index);
        }
      }
    } catch (InvalidBatchException e) {
      String place = index < cursor.recordCount() ? "record at index " + index + ": " : "";
      return new Invalid(place + e.getMessage());
    }
    return keyless.isEmpty() ? new Valid(maxTimestamp) : new Keyless(keyless);
  }
}
