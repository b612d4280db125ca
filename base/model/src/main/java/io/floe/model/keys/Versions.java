package io.floe.model.keys;

import io.floe.model.batch.RecordCursor;
import java.nio.charset.StandardCharsets;

/// The headers of a versioned topic's records. Their numbers are in decimal.
public final class Versions {
  public static final String VERSION = "floe.version";

  /// The version that the record follows, if that is not one less than its own.
  public static final String PREVIOUS = "floe.version.previous";

  /// A random value by which a client recognizes its own append.
  public static final String APPEND_ID = "floe.append.id";

  /// In place of a number that is missing or malformed.
  public static final long NONE = -1;

  private static final byte[] VERSION_BYTES = VERSION.getBytes(StandardCharsets.US_ASCII);
  private static final byte[] PREVIOUS_BYTES = PREVIOUS.getBytes(StandardCharsets.US_ASCII);

  private Versions() {}

  /// The version of the current record, or [#NONE].
  public static long of(RecordCursor record) {
    return record.findLastHeader(VERSION_BYTES) ? found(record) : NONE;
  }

  /// The version that the current record follows, or [#NONE].
  public static long previous(RecordCursor record, long version) {
    return record.findLastHeader(PREVIOUS_BYTES) ? found(record) : version - 1;
  }

  private static long found(RecordCursor record) {
    long number = 0;
    for (int i = 0; i < record.foundHeaderSize(); i++) {
      int digit = record.buffer().get(record.foundHeaderPosition() + i) - '0';
      if (digit < 0 || digit > 9 || number > (Long.MAX_VALUE - digit) / 10) {
        return NONE;
      }
      number = number * 10 + digit;
    }
    return record.foundHeaderSize() == 0 ? NONE : number;
  }
}
