package io.floe.http.v1.records;

import io.floe.model.batch.Compression;
import io.floe.model.batch.RecordCursor;
import io.floe.schemas.Decoded;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A record that was copied out of its batch, and truncated to the limits of a read.
///
/// @param rank its time for the merge of partitions. Unlike `timestamp`, it never falls as the
///   offset rises
/// @param weightBytes what it takes of the read's `maxBytes`
record RecordCopy(
    int partition,
    long offset,
    long timestamp,
    long rank,
    boolean isLogAppendTime,
    Compression compression,
    @Nullable Field key,
    @Nullable Field value,
    List<Header> headers,
    int headerCount,
    int weightBytes,
    @Nullable DecodedField decodedKey,
    @Nullable DecodedField decodedValue) {

  /// About what an empty header takes in JSON. A record can have millions of them.
  private static final int HEADER_WEIGHT_BYTES = 128;

  record Header(Field key, @Nullable Field value) {}

  static RecordCopy of(
      int partition,
      RecordCursor record,
      Compression compression,
      DecodedField.Pair decoded,
      ReadOptions options) {
    Allowance allowance = new Allowance(options);
    Field key = allowance.copyNullable(record.key());
    List<Header> headers = new ArrayList<>();
    record.visitHeaders(
        (name, value) ->
            allowance.take(HEADER_WEIGHT_BYTES)
                && headers.add(new Header(allowance.copy(name), allowance.copyNullable(value))));
    Field value = allowance.copyNullable(record.value());
    DecodedField decodedKey = allowance.copy(decoded.key());
    DecodedField decodedValue = allowance.copy(decoded.value());
    return new RecordCopy(
        partition,
        record.offset(),
        record.timestamp(),
        record.timestamp(),
        record.isLogAppendTime(),
        compression,
        key,
        value,
        headers,
        record.headerCount(),
        options.maxBytes() - allowance.leftBytes,
        decodedKey,
        decodedValue);
  }

  boolean isTruncated() {
    return headers.size() < headerCount
        || isCut(key)
        || isCut(value)
        || headers.stream().anyMatch(header -> isCut(header.key()) || isCut(header.value()));
  }

  private static boolean isCut(@Nullable Field field) {
    return field != null && field.bytes().length < field.sizeBytes();
  }

  RecordCopy withRank(long other) {
    return new RecordCopy(
        partition,
        offset,
        timestamp,
        other,
        isLogAppendTime,
        compression,
        key,
        value,
        headers,
        headerCount,
        weightBytes,
        decodedKey,
        decodedValue);
  }

  /// The bytes that one record may still take.
  private static final class Allowance {
    private final int fieldBytesMax;
    private int leftBytes;

    Allowance(ReadOptions options) {
      this.fieldBytesMax = options.truncateBytes();
      this.leftBytes = options.maxBytes();
    }

    boolean take(int bytes) {
      boolean isAvailable = bytes <= leftBytes;
      if (isAvailable) {
        leftBytes -= bytes;
      }
      return isAvailable;
    }

    Field copy(ByteBuffer bytes) {
      Field field = Field.copy(bytes, Math.min(fieldBytesMax, leftBytes));
      leftBytes -= field.bytes().length;
      return field;
    }

    @Nullable DecodedField copy(@Nullable Decoded decoded) {
      if (decoded == null) {
        return null;
      }
      String json = decoded.json();
      if (json == null) {
        return new DecodedField(decoded.schemaId(), null, false, decoded.problem());
      }
      Field kept = copy(StandardCharsets.UTF_8.encode(json));
      return new DecodedField(
          decoded.schemaId(),
          new String(kept.bytes(), StandardCharsets.UTF_8),
          kept.bytes().length < kept.sizeBytes(),
          null);
    }

    @Nullable Field copyNullable(@Nullable ByteBuffer bytes) {
      return bytes == null ? null : copy(bytes);
    }
  }
}
