package io.floe.model.bytes;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Formats for messages between nodes. [#REST], [#untilEnd] and [#optional] rely on the end of the
/// message, so nothing can follow them.
public final class MessageFormats {
  /// A message without fields.
  public record Empty() {}

  public static final Format<Empty> EMPTY = omitted(Empty.class, new Empty());

  /// All remaining bytes.
  public static final Format<byte[]> REST =
      Format.of(byte[].class, 0, ByteWriter::raw, ByteReader::rest);

  /// As [#REST]. Writing leaves the buffer's position.
  public static final Format<ByteBuffer> REST_BUFFER =
      REST.as(ByteBuffer.class, ByteBuffer::wrap, MessageFormats::bytesOf);

  private MessageFormats() {}

  /// A buffer's remaining bytes: its own array if they fill that, or else a copy.
  @SuppressWarnings("ByteBufferBackingArray") // The bytes fill the array.
  public static byte[] bytesOf(ByteBuffer buffer) {
    if (buffer.hasArray() && buffer.array().length == buffer.remaining()) {
      return buffer.array();
    }
    byte[] bytes = new byte[buffer.remaining()];
    buffer.get(buffer.position(), bytes);
    return bytes;
  }

  /// Elements without a count, up to the end of the message.
  public static <E> Format<List<E>> untilEnd(Format<E> element) {
    if (element.bytesMin() == 0) {
      throw new IllegalArgumentException("an element needs at least one byte");
    }
    return Format.of(
        List.class,
        0,
        (out, elements) -> elements.forEach(each -> element.write(out, each)),
        in -> {
          List<E> elements = new ArrayList<>();
          while (in.hasMore()) {
            elements.add(element.read(in));
          }
          return elements;
        });
  }

  /// A value, or nothing at the end of the message.
  public static <T> Format<Optional<T>> optional(Format<T> value) {
    return Format.of(
        Optional.class,
        0,
        (out, given) -> given.ifPresent(present -> value.write(out, present)),
        in -> in.hasMore() ? Optional.of(value.read(in)) : Optional.empty());
  }

  /// A field that is not sent. The reader gets `value`.
  public static <T> Format<T> omitted(Class<T> type, T value) {
    return Format.of(type, 0, (out, ignored) -> {}, in -> value);
  }

  /// One byte that must be `kind`, and then the value.
  public static <T> Format<T> tagged(int kind, Format<T> value) {
    return new Format<>(
        value.type(),
        1 + value.bytesMin(),
        (out, given) -> value.write(out.u8(kind), given),
        in -> {
          int found = in.u8();
          if (found != kind) {
            throw new MalformedBytes("unknown kind " + found + " of message");
          }
          return value.read(in);
        });
  }

  /// One byte that must be the version, and then the value.
  public static <T> Format<T> versioned(FormatVersion version, Format<T> value) {
    return new Format<>(
        value.type(),
        1 + value.bytesMin(),
        (out, given) -> value.write(out.u8(version.number()), given),
        in -> {
          int found = in.u8();
          if (found != version.number()) {
            throw new MalformedBytes(version.unsupported(found));
          }
          return value.read(in);
        });
  }

  /// The name of an enum constant, as [Formats#TEXT].
  public static <E extends Enum<E>> Format<E> named(Class<E> type) {
    return Formats.TEXT.as(type, name -> Enum.valueOf(type, name), Enum::name);
  }

  /// A key, and then its value.
  public static <K, V> Format<Map.Entry<K, V>> entry(Format<K> key, Format<V> value) {
    return Format.of(
        Map.Entry.class,
        key.bytesMin() + value.bytesMin(),
        (out, entry) -> value.write(key.write(out, entry.getKey()), entry.getValue()),
        in -> Map.entry(key.read(in), value.read(in)));
  }

  /// A map as a list of [#entry], in the map's own order.
  public static <K, V> Format<Map<K, V>> map(Format<List<Map.Entry<K, V>>> entries) {
    return entries.as(
        Map.class,
        read -> {
          Map<K, V> map = new LinkedHashMap<>();
          read.forEach(entry -> map.put(entry.getKey(), entry.getValue()));
          return map;
        },
        map -> new ArrayList<>(map.entrySet()));
  }
}
