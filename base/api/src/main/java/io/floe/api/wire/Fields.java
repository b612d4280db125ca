package io.floe.api.wire;

import io.floe.model.PartitionId;
import io.floe.model.TopicId;
import io.floe.model.transaction.ProducerIdentity;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.UUID;

/// Writes and reads the fields of bodies.
///
/// Thread-safety: none.
final class Fields {
  private static final int TEXT_BYTES_MAX = 0xffff;
  private static final int INITIAL_BYTES = 64;

  private Fields() {}

  /// Grows as it is written.
  static final class Writer {
    private ByteBuffer bytes = ByteBuffer.allocate(INITIAL_BYTES);

    private ByteBuffer room(int more) {
      if (bytes.remaining() < more) {
        int capacity = Math.max(2 * bytes.capacity(), bytes.position() + more);
        bytes = ByteBuffer.wrap(Arrays.copyOf(bytes.array(), capacity)).position(bytes.position());
      }
      return bytes;
    }

    Writer int8(int value) {
      room(1).put((byte) value);
      return this;
    }

    /// Its place among the constants, which is its number on the wire: new ones come last.
    <E> Writer choice(E[] constants, E value) {
      return int8(Arrays.asList(constants).indexOf(value));
    }

    Writer flag(boolean value) {
      return int8(value ? 1 : 0);
    }

    Writer int16(int value) {
      room(2).putShort((short) value);
      return this;
    }

    Writer int32(int value) {
      room(4).putInt(value);
      return this;
    }

    Writer int64(long value) {
      room(8).putLong(value);
      return this;
    }

    /// A text that is too long is cut: only messages for people can be.
    Writer text(String value) {
      byte[] utf8 = value.getBytes(StandardCharsets.UTF_8);
      int length = Math.min(utf8.length, TEXT_BYTES_MAX);
      while (length < utf8.length && (utf8[length] & 0xc0) == 0x80) {
        length--;
      }
      room(2 + length).putShort((short) length).put(utf8, 0, length);
      return this;
    }

    Writer topicId(TopicId id) {
      return int64(id.value().getMostSignificantBits()).int64(id.value().getLeastSignificantBits());
    }

    Writer partition(PartitionId id) {
      return topicId(id.topic()).int32(id.index());
    }

    Writer producer(ProducerIdentity producer) {
      return int64(producer.id()).int16(producer.epoch());
    }

    ByteBuffer done() {
      return bytes.flip();
    }
  }

  /// Errors: [WireException] for whatever is not there or cannot be.
  static final class Reader {
    private final ByteBuffer bytes;

    Reader(ByteBuffer bytes) {
      this.bytes = bytes;
    }

    int int8() {
      return need(1).get();
    }

    boolean flag() {
      int value = int8();
      if (value != 0 && value != 1) {
        throw new WireException("a flag is " + value + ", must be 0 or 1");
      }
      return value == 1;
    }

    int int16() {
      return need(2).getShort() & 0xffff;
    }

    int int32() {
      return need(4).getInt();
    }

    long int64() {
      return need(8).getLong();
    }

    int notNegative(String field) {
      int value = int32();
      if (value < 0) {
        throw new WireException(field + " is " + value + ", must not be negative");
      }
      return value;
    }

    long notNegativeLong(String field) {
      long value = int64();
      if (value < 0) {
        throw new WireException(field + " is " + value + ", must not be negative");
      }
      return value;
    }

    /// How many of something follow, each of at least `bytesEach`.
    int count(String field, int bytesEach) {
      int value = notNegative(field);
      if ((long) value * bytesEach > bytes.remaining()) {
        throw new WireException(
            field + " claims " + value + ", " + bytes.remaining() + " bytes are left");
      }
      return value;
    }

    String text() {
      int length = int16();
      ByteBuffer utf8 = need(length).slice(bytes.position(), length);
      bytes.position(bytes.position() + length);
      try {
        return StandardCharsets.UTF_8.newDecoder().decode(utf8).toString();
      } catch (CharacterCodingException e) {
        throw new WireException("a string is not UTF-8");
      }
    }

    <E extends Enum<E>> E choice(E[] constants, String field) {
      int value = int8();
      if (value < 0 || value >= constants.length) {
        throw new WireException(field + " is " + value + ", must be below " + constants.length);
      }
      return constants[value];
    }

    TopicId topicId() {
      return new TopicId(new UUID(int64(), int64()));
    }

    PartitionId partition() {
      return new PartitionId(topicId(), notNegative("partition"));
    }

    ProducerIdentity producer() {
      long id = notNegativeLong("producer id");
      int epoch = int16();
      if (epoch > Short.MAX_VALUE) {
        throw new WireException("producer epoch is " + epoch + ", the limit is " + Short.MAX_VALUE);
      }
      return new ProducerIdentity(id, (short) epoch);
    }

    ByteBuffer rest() {
      ByteBuffer rest = bytes.slice();
      bytes.position(bytes.limit());
      return rest;
    }

    void end() {
      if (bytes.hasRemaining()) {
        throw new WireException(bytes.remaining() + " bytes after the last field");
      }
    }

    private ByteBuffer need(int count) {
      if (bytes.remaining() < count) {
        throw new WireException(
            "the body ends " + (count - bytes.remaining()) + " bytes too early");
      }
      return bytes;
    }
  }
}
