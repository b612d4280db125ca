package io.floe.mirror.core;

import io.floe.model.batch.BatchBuilder;
import io.floe.model.batch.BatchHeader;
import io.floe.model.batch.BatchReader;
import io.floe.model.batch.Compression;
import io.floe.model.batch.InvalidBatchException;
import io.floe.model.batch.RecordCursor;
import io.floe.model.metadata.TopicConfigs;
import io.floe.model.mirror.MirrorLimits;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.zip.CRC32;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.jspecify.annotations.Nullable;
import org.xerial.snappy.SnappyError;

/// Converts messages of formats 0 and 1 into batches of format 2 with the same offsets, timestamps,
/// keys, values and codec.
///
/// ```
///   i64 offset | i32 size | u32 CRC-32 of the rest | i8 magic | i8 attributes
///              | i64 timestamp, in format 1 | i32 key length | key | i32 value length | value
/// ```
///
/// The value of a compressed message, a wrapper, is a sequence of such messages. The wrapper has
/// the offset of the last one. In format 1 the inner offsets are relative, and the wrapper decides
/// the type of their timestamps. Compaction leaves holes in both kinds of sequence.
///
/// Thread-safety: none. Errors: [InvalidBatchException], [CodecUnavailableException]. Source: Kafka
/// protocol guide, "Old Message Format"; KIP-31 and KIP-32.
final class LegacyMessages {
  private static final int CRC = 12;
  private static final int ATTRIBUTES = 17;
  private static final int TIMESTAMP = 18;

  /// Of a message of format 0 without key and value.
  private static final int SIZE_BYTES_MIN = 26;

  private static final int LOG_APPEND_TIME = 0x08;
  private static final long NO_TIMESTAMP = -1;
  private static final int NULL_LENGTH = -1;

  /// Before compression. Kafka's clients fetch 1 MiB of a partition at a time.
  private static final int BATCH_BYTES = 256 << 10;

  private final long fromOffset;
  private final Consumer<ByteBuffer> out;
  private final CRC32 crc = new CRC32();
  private final BatchBuilder single = new BatchBuilder(Compression.NONE, BATCH_BYTES);
  private final BatchReader reader = new BatchReader(1);
  private long lastOffset = -1;

  // Of the batch that is being built.
  private BatchBuilder batch = new BatchBuilder(Compression.NONE, BATCH_BYTES);
  private long baseOffset;
  private Compression codec = Compression.NONE;
  private @Nullable Long appendTime;

  /// @param fromOffset a wrapper may begin with earlier records, which are left out
  /// @param out takes each batch, in a buffer of its own
  LegacyMessages(long fromOffset, Consumer<ByteBuffer> out) {
    this.fromOffset = fromOffset;
    this.out = out;
  }

  static boolean isLegacy(ByteBuffer bytes, int at) {
    byte magic = BatchHeader.magic(bytes, at);
    return magic == 0 || magic == 1;
  }

  /// The size of the message at `at`, which need not be whole.
  static int sizeBytes(ByteBuffer bytes, int at) {
    long sizeBytes = (long) bytes.getInt(at + BatchHeader.LENGTH) + BatchHeader.LENGTH_PREFIX_BYTES;
    if (sizeBytes < SIZE_BYTES_MIN || sizeBytes > BatchReader.DECOMPRESSED_BYTES_MAX) {
      throw new InvalidBatchException("message size", sizeBytes, "must be 26 bytes to 64 MiB");
    }
    return (int) sizeBytes;
  }

  /// Takes one whole message. Its records may wait for [#flush].
  void add(ByteBuffer message) {
    if (message.limit() > TopicConfigs.BATCH_BYTES_MAX) {
      throw new InvalidBatchException("message size", message.limit(), "must be at most 16 MiB");
    }
    requireIntact(message);
    if (offset(message) < fromOffset) {
      throw new InvalidBatchException("offset", offset(message), "is out of order");
    }
    if (codec(message) == Compression.NONE) {
      append(message, offset(message), message);
    } else {
      unwrap(message);
    }
  }

  private void unwrap(ByteBuffer wrapper) {
    ByteBuffer inner = decompressed(wrapper);
    long last = -1;
    for (int at = 0; at < inner.limit(); at += sizeBytes(inner, at)) {
      ByteBuffer message = innerMessage(inner, at);
      requireIntact(message);
      if (magic(message) != magic(wrapper) || codec(message) != Compression.NONE) {
        throw new InvalidBatchException("an inner message", "is compressed, or has another format");
      }
      if (offset(message) <= last) {
        throw new InvalidBatchException("inner offset", offset(message), "is out of order");
      }
      last = offset(message);
    }
    long base = magic(wrapper) == 0 ? 0 : offset(wrapper) - last;
    if (last < 0 || base < 0 || base + last < fromOffset) {
      throw new InvalidBatchException(
          "wrapper offset", offset(wrapper), "does not fit the last inner offset " + last);
    }
    for (int at = 0; at < inner.limit(); at += sizeBytes(inner, at)) {
      ByteBuffer message = innerMessage(inner, at);
      append(message, base + offset(message), wrapper);
    }
    flush();
  }

  private static ByteBuffer innerMessage(ByteBuffer inner, int at) {
    int available = inner.limit() - at;
    if (available < SIZE_BYTES_MIN || sizeBytes(inner, at) > available) {
      throw new InvalidBatchException("an inner message", "is cut off");
    }
    return inner.slice(at, sizeBytes(inner, at));
  }

  /// Kafka's streams know that format 0 has LZ4 frames with a wrong header checksum.
  private static ByteBuffer decompressed(ByteBuffer wrapper) {
    Compression codec = codec(wrapper);
    ByteBuffer value = field(wrapper, valuePosition(wrapper));
    if (value == null || codec == Compression.ZSTD) {
      throw new InvalidBatchException("a wrapper", "has no value, or a codec of format 2");
    }
    try (InputStream in =
        org.apache.kafka.common.compress.Compression.of(CompressionType.forId(codec.id()))
            .build()
            .wrapForInput(value, magic(wrapper), BufferSupplier.NO_CACHING)) {
      byte[] bytes = in.readNBytes(BatchReader.DECOMPRESSED_BYTES_MAX);
      if (in.read() >= 0) {
        throw new InvalidBatchException("decompressed size", "is above 64 MiB");
      }
      return ByteBuffer.wrap(bytes);
    } catch (IOException | KafkaException | LinkageError | SnappyError e) {
      throw new InvalidBatchException(
          "messages", "cannot be decompressed as " + codec + ": " + e.getMessage());
    }
  }

  /// @param outer the message itself, or its wrapper
  private void append(ByteBuffer message, long offset, ByteBuffer outer) {
    if (offset <= lastOffset) {
      throw new InvalidBatchException("offset", offset, "is out of order");
    }
    lastOffset = offset;
    if (offset < fromOffset) {
      return;
    }
    Long time =
        magic(outer) == 1 && (outer.get(ATTRIBUTES) & LOG_APPEND_TIME) != 0
            ? Long.valueOf(timestamp(outer))
            : null;
    if (codec(outer) != codec
        || !Objects.equals(time, appendTime)
        || offset - baseOffset >= MirrorLimits.SPAN_MAX
        || !batch.hasRoomFor(message.limit(), 0)) {
      flush();
    }
    if (batch.isEmpty()) {
      baseOffset = offset;
      batch = codec(outer) == codec ? batch : new BatchBuilder(codec(outer), BATCH_BYTES);
      codec = codec(outer);
      appendTime = time;
      batch.begin(offset);
      if (time != null) {
        batch.logAppendTime(time);
      }
    }
    // Only a record of another batch can be given an offset that leaves a hole.
    single
        .begin(offset)
        .append(
            time == null ? timestamp(message) : time,
            field(message, keyPosition(message)),
            field(message, valuePosition(message)));
    RecordCursor record = reader.open(single.build(), 0);
    if (record.next()) {
      batch.copy(record);
    }
  }

  /// Ends the batch that is being built, if it has a record.
  void flush() {
    if (batch.isEmpty()) {
      return;
    }
    ByteBuffer built = batch.build();
    ByteBuffer own = ByteBuffer.allocate(built.remaining()).put(built).flip();
    batch.begin(0);
    out.accept(own);
  }

  private void requireIntact(ByteBuffer message) {
    crc.reset();
    crc.update(message.slice(BatchHeader.MAGIC, message.limit() - BatchHeader.MAGIC));
    if ((int) crc.getValue() != message.getInt(CRC)) {
      throw new InvalidBatchException("its checksum", "is wrong");
    }
    if (fieldEnd(message, valuePosition(message)) != message.limit()) {
      throw new InvalidBatchException("message size", message.limit(), "is above its fields'");
    }
  }

  private static long offset(ByteBuffer message) {
    return BatchHeader.baseOffset(message, 0);
  }

  private static byte magic(ByteBuffer message) {
    return BatchHeader.magic(message, 0);
  }

  private static Compression codec(ByteBuffer message) {
    return Compression.of(message.get(ATTRIBUTES));
  }

  private static long timestamp(ByteBuffer message) {
    return magic(message) == 0 ? NO_TIMESTAMP : message.getLong(TIMESTAMP);
  }

  private static int keyPosition(ByteBuffer message) {
    return magic(message) == 0 ? TIMESTAMP : TIMESTAMP + Long.BYTES;
  }

  private static int valuePosition(ByteBuffer message) {
    return fieldEnd(message, keyPosition(message));
  }

  private static int fieldEnd(ByteBuffer message, int at) {
    int room = message.limit() - at - Integer.BYTES;
    if (room < 0 || message.getInt(at) < NULL_LENGTH || message.getInt(at) > room) {
      throw new InvalidBatchException("a key or value", "does not fit in its message");
    }
    return at + Integer.BYTES + Math.max(0, message.getInt(at));
  }

  private static @Nullable ByteBuffer field(ByteBuffer message, int at) {
    int length = message.getInt(at);
    return length == NULL_LENGTH ? null : message.slice(at + Integer.BYTES, length);
  }
}
