package io.floe.persistence;

import io.floe.client.Header;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The value and the headers of a record.
///
/// @param value null for a tombstone
@SuppressWarnings("ArrayRecordComponent") // Never compared.
record Content(byte @Nullable [] value, List<Header> headers) {
  static final Content TOMBSTONE = new Content(null, List.of());

  /// Covers a record's lengths and the headers that `Keys` adds.
  private static final int OVERHEAD_BYTES = 160;

  /// At least what the record takes in a batch, without its key.
  long sizeBytes() {
    long size = OVERHEAD_BYTES + (value == null ? 0L : value.length);
    for (Header header : headers) {
      byte[] bytes = header.value();
      size += 10L + header.key().length() + (bytes == null ? 0 : bytes.length);
    }
    return size;
  }
}
