package io.floe.model.batch;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Checks every record of a batch that passed [BatchValidation]: the records decompress to at most
/// [BatchReader#DECOMPRESSED_BYTES_MAX], each one decodes and meets the [RecordRules], their number
/// is the header's count, and their offset deltas are 0, 1, 2 and so on.
///
/// Thread-safety: any thread. A compressed batch takes time in proportion to its decompressed size
/// and may wait for other threads (see [SharedReaders]).
///
/// Errors: [CodecUnavailableException]; a fault of the batch is a result.
public final class RecordValidation {
  /// Records that a result lists. One batch can hold millions.
  public static final int ERRORS_LISTED_MAX = 1_000;

  private static final long NO_TIMESTAMP = -1;

  private RecordValidation() {}

  /// The outcome of a check.
  public sealed interface Result {}

  /// Every record is valid.
  ///
  /// @param maxTimestamp largest timestamp of the records, whatever the header says
  public record Valid(long maxTimestamp) implements Result {}

  /// The batch must not be appended.
  ///
  /// @param errors the first [#ERRORS_LISTED_MAX] records that break a rule; empty if the batch
  ///   fails as a whole
  public record Invalid(BatchValidation.Reason reason, String message, List<RecordError> errors)
      implements Result {
    public Invalid {
      errors = List.copyOf(errors);
    }

    Invalid(String message) {
      this(BatchValidation.Reason.INVALID_RECORD, message, List.of());
    }
  }

  /// What is wrong with the record at an index of its batch.
  public record RecordError(int index, String message) {}

  /// Checks the records of the batch at `position`.
  public static Result check(ByteBuffer buffer, int position, RecordRules rules) {
    return check(buffer, position, rules, null);
  }

  /// As above, and checks the values in the same pass unless `values` is null.
  public static Result check(
      ByteBuffer buffer, int position, RecordRules rules, @Nullable ValueCheck values) {
    Function<RecordCursor, Result> reading = cursor -> check(cursor, rules, values);
    try {
      return values != null && values.isSlow()
          ? SharedReaders.SLOW.read(buffer, position, reading)
          : SharedReaders.read(buffer, position, reading);
    } catch (InvalidBatchException e) {
      return new Invalid(String.valueOf(e.getMessage()));
    }
  }

  static Result check(RecordCursor cursor, RecordRules rules, @Nullable ValueCheck values) {
    Violations violations = rules.equals(RecordRules.NONE) ? null : new Violations(rules);
    long maxTimestamp = Long.MIN_VALUE;
    int index = 0;
    try {
      // The cursor demands rising deltas up to the header's last one, and BatchValidation demands
      // that the last one is the count minus 1. Only 0, 1, 2 and so on meet both demands.
      for (; cursor.next(); index++) {
        maxTimestamp = Math.max(maxTimestamp, cursor.timestamp());
        boolean isValid = violations == null || violations.check(cursor, index);
        String problem =
            values != null && isValid && (cursor.hasValue() || values.checksTombstones())
                ? values.problem(cursor)
                : null;
        if (problem != null) {
          violations = violations == null ? new Violations(rules) : violations;
          violations.invalidValue(index, problem);
        }
      }
    } catch (InvalidBatchException e) {
      String place = index < cursor.recordCount() ? "record at index " + index + ": " : "";
      return new Invalid(place + e.getMessage());
    }
    return violations == null || violations.errors.isEmpty()
        ? new Valid(maxTimestamp)
        : violations.result();
  }

  /// The records that break a rule. As in Kafka, a timestamp decides the batch's error even if
  /// other records lack keys.
  private static final class Violations {
    private final RecordRules rules;
    private final List<RecordError> errors = new ArrayList<>();
    private BatchValidation.Reason reason = BatchValidation.Reason.INVALID_RECORD;
    private String message = "records of a compacted topic need keys";

    Violations(RecordRules rules) {
      this.rules = rules;
    }

    /// Says whether the record is valid.
    boolean check(RecordCursor record, int index) {
      if (record.isDecompressed() && record.recordSize() > rules.decompressedBytesMax()) {
        throw new InvalidBatchException(
            "record size",
            record.recordSize(),
            "is above max.decompressed.message.bytes=" + rules.decompressedBytesMax());
      }
      long timestamp = record.timestamp();
      if (rules.isKeyRequired() && !record.hasKey()) {
        keyless(index);
      } else if ((timestamp < rules.timestampMin() || timestamp > rules.timestampMax())
          && timestamp != NO_TIMESTAMP) {
        outOfRange(index, timestamp);
      } else {
        return true;
      }
      return false;
    }

    void invalidValue(int index, String problem) {
      if (errors.isEmpty()) {
        message = "record at index " + index + ": " + problem;
      }
      if (errors.size() < ERRORS_LISTED_MAX) {
        errors.add(new RecordError(index, problem));
      }
    }

    private void keyless(int index) {
      if (errors.size() < ERRORS_LISTED_MAX) {
        errors.add(new RecordError(index, "a record of a compacted topic needs a key"));
      }
    }

    private void outOfRange(int index, long timestamp) {
      if (reason != BatchValidation.Reason.INVALID_TIMESTAMP) {
        reason = BatchValidation.Reason.INVALID_TIMESTAMP;
        message = "record at index " + index + ": " + describe(timestamp);
      }
      if (errors.size() < ERRORS_LISTED_MAX) {
        errors.add(new RecordError(index, describe(timestamp)));
      }
    }

    private String describe(long timestamp) {
      return "timestamp "
          + timestamp
          + " is out of range: "
          + (timestamp < rules.timestampMin()
              ? "the earliest that the topic accepts now is " + rules.timestampMin()
              : "the latest that the topic accepts now is " + rules.timestampMax());
    }

    Invalid result() {
      return new Invalid(reason, message, errors);
    }
  }
}
