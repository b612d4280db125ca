package io.floe.model.batch;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Steps through the records of one batch in order; its getters speak of the current record.
///
/// ```
/// length | attributes 1 | timestamp delta | offset delta | key length | key | value length | value
///        | header count | { key length | key | value length | value }…
/// ```
///
/// All numbers but the attributes are zigzag varints; a length of -1 is null. A step allocates
/// nothing; a slice or a list is made when it is asked for.
///
/// Units: timestamps in milliseconds since the epoch. Thread-safety: none.
///
/// Errors: [#next()] throws [InvalidBatchException] and checks the whole record, headers included,
/// so that the getters cannot fail. After the last record it checks that no bytes are left over.
///
/// Source: Kafka protocol guide, "Record".
public final class RecordCursor {
  private static final int NULL_LENGTH = -1;

  /// The bit of each byte that says that a varint continues.
  private static final long CONTINUATION_BITS = 0x8080808080808080L;

  private static final ByteBuffer EMPTY = ByteBuffer.allocate(0);

  private ByteBuffer buffer = EMPTY;
  private int at;
  private int end;
  private int remaining;
  private int recordCount;
  private int lastOffsetDelta;
  private long baseOffset;
  private long baseTimestamp;
  private long appendTime;
  private boolean isLogAppendTime;
  private boolean isDecompressed;

  private int recordSize;
  private int recordEnd;
  private int offsetDelta;
  private long timestampDelta;
  private int keyStart;
  private int keySize;
  private int valueStart;
  private int valueSize;
  private int headerCount;
  private int headersStart;
  private int foundHeaderStart;
  private int foundHeaderSize;

  RecordCursor() {}

  void reset(ByteBuffer batch, int position, ByteBuffer records, int start, int end) {
    this.buffer = records;
    this.at = start;
    this.end = end;
    this.recordCount = BatchHeader.recordCount(batch, position);
    this.remaining = recordCount;
    this.lastOffsetDelta = BatchHeader.lastOffsetDelta(batch, position);
    this.baseOffset = BatchHeader.baseOffset(batch, position);
    this.baseTimestamp = BatchHeader.baseTimestamp(batch, position);
    this.appendTime = BatchHeader.maxTimestamp(batch, position);
    this.isLogAppendTime = BatchHeader.isLogAppendTime(batch, position);
    this.isDecompressed = BatchHeader.isCompressed(batch, position);
    this.offsetDelta = -1;
  }

  /// Goes to the next record, or says that there is none.
  public boolean next() {
    if (remaining == 0) {
      if (at != end) {
        throw new InvalidBatchException(
            "records", "have " + (end - at) + " bytes left after the " + recordCount + " counted");
      }
      return false;
    }
    int start = at;
    if (!readShortPrefix()) {
      readPrefix();
    }
    keyStart = at;
    at += Math.max(0, keySize);
    valueSize = nullableLength("value length");
    valueStart = at;
    at += Math.max(0, valueSize);
    headerCount = varint("header count", recordEnd);
    headersStart = at;
    if (headerCount != 0 || at != recordEnd) {
      skipHeaders(start);
    }
    remaining--;
    return true;
  }

  /// Reads the fields from the length to the key length with one load, if they are valid and fit in
  /// eight bytes, as they do in most records. Otherwise changes nothing and returns false. Every
  /// produced record passes here, and each access to a direct buffer costs several checks.
  private boolean readShortPrefix() {
    int start = at;
    if (end - start < Long.BYTES) {
      return false;
    }
    long word = Long.reverseBytes(buffer.getLong(start));
    long lastBytes = ~word & CONTINUATION_BITS;
    if (Long.bitCount(lastBytes) < 5) {
      return false;
    }
    // Each of these is the bit position after a field.
    int afterLength = Long.numberOfTrailingZeros(lastBytes) + 1;
    lastBytes &= lastBytes - 1;
    int afterAttributes = Long.numberOfTrailingZeros(lastBytes) + 1;
    lastBytes &= lastBytes - 1;
    int afterTimestamp = Long.numberOfTrailingZeros(lastBytes) + 1;
    lastBytes &= lastBytes - 1;
    int afterOffset = Long.numberOfTrailingZeros(lastBytes) + 1;
    lastBytes &= lastBytes - 1;
    int afterKeyLength = Long.numberOfTrailingZeros(lastBytes) + 1;

    int length = varintIn(word, 0, afterLength);
    int offset = varintIn(word, afterTimestamp, afterOffset);
    int keyLength = varintIn(word, afterOffset, afterKeyLength);
    int fieldsStart = start + afterLength / Byte.SIZE;
    int keyAt = start + afterKeyLength / Byte.SIZE;
    if (afterAttributes != afterLength + Byte.SIZE
        || length > end - fieldsStart
        || offset <= offsetDelta
        || offset > lastOffsetDelta
        || keyLength < NULL_LENGTH
        || Math.max(0, keyLength) > length - (keyAt - fieldsStart)) {
      return false;
    }
    recordSize = length;
    recordEnd = fieldsStart + length;
    timestampDelta = varintIn(word, afterAttributes, afterTimestamp);
    offsetDelta = offset;
    keySize = keyLength;
    at = keyAt;
    return true;
  }

  /// The varint of at most four bytes between two bit positions of a little-endian word.
  private static int varintIn(long word, int from, int to) {
    int bytes = (int) ((word >>> from) & ((1L << (to - from)) - 1));
    return zigzag(
        (bytes & 0x7F)
            | ((bytes >>> 1) & (0x7F << 7))
            | ((bytes >>> 2) & (0x7F << 14))
            | ((bytes >>> 3) & (0x7F << 21)));
  }

  private static int zigzag(int encoded) {
    return (encoded >>> 1) ^ -(encoded & 1);
  }

  /// Reads the fields from the length to the key length, whatever their sizes.
  private void readPrefix() {
    if (at == end) {
      throw new InvalidBatchException(
          "record count", recordCount, "but the batch holds " + (recordCount - remaining));
    }
    int length = varint("record length", end);
    if (length < 0 || length > end - at) {
      throw new InvalidBatchException(
          "record length", length, "must be 0 to the remaining " + (end - at));
    }
    recordSize = length;
    recordEnd = at + length;
    // Record attributes: none is defined, Kafka's readers ignore them.
    skip("record attributes", 1);
    timestampDelta = varlong("timestamp delta", recordEnd);
    int previousDelta = offsetDelta;
    offsetDelta = varint("offset delta", recordEnd);
    if (offsetDelta <= previousDelta || offsetDelta > lastOffsetDelta) {
      throw new InvalidBatchException(
          "offset delta",
          offsetDelta,
          "must be above " + previousDelta + " and at most " + lastOffsetDelta);
    }
    keySize = nullableLength("key length");
  }

  /// Checks the headers, and that the record that began at `start` ends with them.
  private void skipHeaders(int start) {
    // A header has at least two bytes.
    if (headerCount < 0 || headerCount > (recordEnd - at) / 2) {
      throw new InvalidBatchException(
          "header count", headerCount, "does not fit in " + (recordEnd - at) + " bytes");
    }
    for (int i = 0; i < headerCount; i++) {
      skipHeader();
    }
    int unused = recordEnd - at;
    if (unused != 0) {
      at = start;
      throw new InvalidBatchException(
          "record length",
          varint("record length", end),
          "is " + unused + " more than its fields need");
    }
  }

  /// Records of the batch, as its header counts them.
  public int recordCount() {
    return recordCount;
  }

  /// Whether the batch is compressed.
  boolean isDecompressed() {
    return isDecompressed;
  }

  /// The encoded records that follow the current one; all of them before the first step.
  ByteBuffer unread() {
    return buffer.slice(at, end - at);
  }

  /// Bytes of the record, without its length field.
  public int recordSize() {
    return recordSize;
  }

  public long offset() {
    return baseOffset + offsetDelta;
  }

  /// The producer's time, or the log's if the batch carries that.
  public long timestamp() {
    return isLogAppendTime ? appendTime : baseTimestamp + timestampDelta;
  }

  /// Whether [#timestamp()] is the time of the append.
  public boolean isLogAppendTime() {
    return isLogAppendTime;
  }

  public boolean hasKey() {
    return keySize != NULL_LENGTH;
  }

  /// Bytes of the key, -1 without one.
  public int keySize() {
    return keySize;
  }

  public @Nullable ByteBuffer key() {
    return slice(keyStart, keySize);
  }

  public boolean hasValue() {
    return valueSize != NULL_LENGTH;
  }

  /// Bytes of the value, -1 without one.
  public int valueSize() {
    return valueSize;
  }

  public @Nullable ByteBuffer value() {
    return slice(valueStart, valueSize);
  }

  /// Where the value begins in [#buffer()].
  public int valuePosition() {
    return valueStart;
  }

  /// Appends the current key to `target`, without making a slice.
  public void copyKey(ByteBuffer target) {
    copy(keyStart, keySize, target);
  }

  /// Appends the current value to `target`, without making a slice.
  public void copyValue(ByteBuffer target) {
    copy(valueStart, valueSize, target);
  }

  /// The memory that holds the batch's uncompressed records. Read it only by absolute positions.
  public ByteBuffer buffer() {
    return buffer;
  }

  /// Where the record's content begins in [#buffer()]: the bytes of its key, followed by the
  /// encoded value and headers. The content does not depend on the record's place in a batch.
  public int contentPosition() {
    return keyStart;
  }

  /// Bytes from [#contentPosition()] to the end of the record.
  public int contentSize() {
    return recordEnd - keyStart;
  }

  public int headerCount() {
    return headerCount;
  }

  public List<RecordHeader> headers() {
    if (headerCount == 0) {
      return List.of();
    }
    List<RecordHeader> headers = new ArrayList<>(headerCount);
    visitHeaders(
        (key, value) -> {
          byte[] name = new byte[key.remaining()];
          key.get(name);
          return headers.add(new RecordHeader(new String(name, StandardCharsets.UTF_8), value));
        });
    return headers;
  }

  /// Receives the bytes of headers.
  @FunctionalInterface
  public interface HeaderVisitor {
    /// Says whether to continue.
    boolean visit(ByteBuffer key, @Nullable ByteBuffer value);
  }

  /// Visits the headers in order, and returns false if the visitor has stopped. Unlike
  /// [#headers()], it keeps keys that are not UTF-8, and builds no list.
  public boolean visitHeaders(HeaderVisitor visitor) {
    int resume = at;
    at = headersStart;
    try {
      for (int i = 0; i < headerCount; i++) {
        int keyLength = varint("header key length", recordEnd);
        ByteBuffer key = buffer.slice(at, keyLength);
        at += keyLength;
        int valueLength = varint("header value length", recordEnd);
        if (!visitor.visit(key, slice(at, valueLength))) {
          return false;
        }
        at += Math.max(0, valueLength);
      }
      return true;
    } finally {
      at = resume;
    }
  }

  /// Says whether the record has headers with this key, and the last of them has a value. Allocates
  /// nothing.
  public boolean findLastHeader(byte[] key) {
    int resume = at;
    at = headersStart;
    foundHeaderSize = NULL_LENGTH;
    for (int i = 0; i < headerCount; i++) {
      int keyLength = varint("header key length", recordEnd);
      boolean matches = keyLength == key.length;
      for (int k = 0; matches && k < keyLength; k++) {
        matches = buffer.get(at + k) == key[k];
      }
      at += keyLength;
      int valueLength = varint("header value length", recordEnd);
      if (matches) {
        foundHeaderStart = at;
        foundHeaderSize = valueLength;
      }
      at += Math.max(0, valueLength);
    }
    at = resume;
    return foundHeaderSize != NULL_LENGTH;
  }

  /// Where the value that [#findLastHeader] found begins in [#buffer()].
  public int foundHeaderPosition() {
    return foundHeaderStart;
  }

  public int foundHeaderSize() {
    return foundHeaderSize;
  }

  private void skipHeader() {
    int keyLength = varint("header key length", recordEnd);
    if (keyLength < 0 || keyLength > recordEnd - at) {
      throw new InvalidBatchException(
          "header key length", keyLength, "must be 0 to the remaining " + (recordEnd - at));
    }
    at += keyLength;
    int valueLength = nullableLength("header value length");
    at += Math.max(0, valueLength);
  }

  private int nullableLength(String field) {
    int length = varint(field, recordEnd);
    if (length < NULL_LENGTH || length > recordEnd - at) {
      throw new InvalidBatchException(
          field, length, "must be -1 to the remaining " + (recordEnd - at));
    }
    return length;
  }

  private void skip(String field, int count) {
    if (count > recordEnd - at) {
      throw new InvalidBatchException(field, "are missing: the record ends early");
    }
    at += count;
  }

  /// Small, so that it is inlined: most varints have one or two bytes.
  private int varint(String field, int bound) {
    int start = at;
    if (start < bound) {
      int first = buffer.get(start);
      if (first >= 0) {
        at = start + 1;
        return zigzag(first);
      }
      int second = start + 1 < bound ? buffer.get(start + 1) : -1;
      if (second >= 0) {
        at = start + 2;
        return zigzag((first & 0x7F) | (second << 7));
      }
    }
    return longVarint(field, bound);
  }

  private int longVarint(String field, int bound) {
    int value = 0;
    for (int shift = 0; shift < 35; shift += 7) {
      int next = nextByte(field, bound);
      value |= (next & 0x7F) << shift;
      if (next >= 0) {
        return zigzag(value);
      }
    }
    throw new InvalidBatchException(field, "is a varint of more than 5 bytes");
  }

  private long varlong(String field, int bound) {
    long value = 0;
    for (int shift = 0; shift < 70; shift += 7) {
      int next = nextByte(field, bound);
      value |= (long) (next & 0x7F) << shift;
      if (next >= 0) {
        return (value >>> 1) ^ -(value & 1);
      }
    }
    throw new InvalidBatchException(field, "is a varint of more than 10 bytes");
  }

  private int nextByte(String field, int bound) {
    if (at >= bound) {
      throw new InvalidBatchException(field, "is cut off by the end of the record or batch");
    }
    return buffer.get(at++);
  }

  private @Nullable ByteBuffer slice(int start, int size) {
    return size == NULL_LENGTH ? null : buffer.slice(start, size);
  }

  private void copy(int start, int size, ByteBuffer target) {
    if (size > 0) {
      target.put(target.position(), buffer, start, size);
      target.position(target.position() + size);
    }
  }
}
