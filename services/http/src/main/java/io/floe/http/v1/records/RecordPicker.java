package io.floe.http.v1.records;

import io.floe.http.filter.RecordFilter;
import io.floe.http.filter.RecordMatcher;
import io.floe.http.filter.SchemaHeaders;
import io.floe.model.batch.Compression;
import io.floe.model.batch.RecordCursor;
import io.floe.schemas.Decoded;
import io.floe.schemas.RecordDecoder;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// Copies the records of a scan that pass a read's filter.
///
/// Thread-safety: one thread.
final class RecordPicker {
  private final ReadOptions options;
  private final @Nullable RecordDecoder decoder;
  private final @Nullable RecordMatcher matcher;

  RecordPicker(ReadOptions options, @Nullable RecordDecoder decoder) {
    this.options = options;
    this.decoder = decoder;
    RecordFilter filter = options.filter();
    matcher =
        filter == null ? null : new RecordMatcher(filter, decoder == null ? null : decoder::decode);
  }

  /// Null if the record does not pass.
  @Nullable RecordCopy pick(int partition, RecordCursor record, Compression compression) {
    return matcher == null || matcher.matches(record.key(), record.value(), record::visitHeaders)
        ? RecordCopy.of(partition, record, compression, decode(record), options)
        : null;
  }

  /// Whether to go on within a batch. The scanner checks its deadline only between batches, and
  /// decoding one can take long.
  boolean hasTime(long deadlineNanos) {
    return decoder == null || System.nanoTime() - deadlineNanos < 0;
  }

  private DecodedField.Pair decode(RecordCursor record) {
    if (decoder == null || !options.decodes()) {
      return DecodedField.Pair.NONE;
    }
    SchemaHeaders headers = new SchemaHeaders();
    record.visitHeaders(headers);
    ByteBuffer key = record.key();
    Decoded decodedKey = key == null ? null : decoder.decode(key, headers.ofKey());
    ByteBuffer value = record.value();
    return new DecodedField.Pair(
        decodedKey, value == null ? null : decoder.decode(value, headers.ofValue()));
  }
}
