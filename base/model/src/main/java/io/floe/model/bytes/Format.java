package io.floe.model.bytes;

import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The bytes of one type of value, in both directions. [Formats] has the basic formats and combines
/// them.
///
/// Thread-safety: immutable. Errors: [MalformedBytes] when reading.
public final class Format<T extends @Nullable Object> {
  private final Class<?> type;
  private final int bytesMin;
  private final BiConsumer<ByteWriter, T> writer;
  private final Function<ByteReader, T> reader;

  /// Which values it can write, if it has [implied][Formats#implied] fields; null for all.
  final @Nullable Predicate<T> condition;

  /// The record component that it is for, if it is [named][#named].
  final @Nullable String component;

  Format(
      Class<?> type,
      int bytesMin,
      BiConsumer<ByteWriter, T> writer,
      Function<ByteReader, T> reader) {
    this(type, bytesMin, writer, reader, null, null);
  }

  private Format(
      Class<?> type,
      int bytesMin,
      BiConsumer<ByteWriter, T> writer,
      Function<ByteReader, T> reader,
      @Nullable Predicate<T> condition,
      @Nullable String component) {
    this.type = type;
    this.bytesMin = bytesMin;
    this.writer = writer;
    this.reader = reader;
    this.condition = condition;
    this.component = component;
  }

  /// An irregular layout, written by hand.
  ///
  /// @param bytesMin the size of the smallest value, which bounds a hostile count of values
  public static <T extends @Nullable Object> Format<T> of(
      Class<? super T> type,
      int bytesMin,
      BiConsumer<ByteWriter, T> writer,
      Function<ByteReader, T> reader) {
    return new Format<>(type, bytesMin, writer, reader);
  }

  /// The same bytes for another type.
  public <U extends @Nullable Object> Format<U> as(
      Class<? super U> other, Function<T, U> from, Function<U, T> to) {
    return new Format<>(
        other, bytesMin, (out, value) -> write(out, to.apply(value)), in -> from.apply(read(in)));
  }

  /// A field of a record that is stored out of the order of its components. The fields without a
  /// name take the remaining components, in order.
  public Format<T> named(String name) {
    return new Format<>(type, bytesMin, writer, reader, condition, name);
  }

  Format<T> onlyFor(Predicate<T> values) {
    return new Format<>(type, bytesMin, writer, reader, values, component);
  }

  boolean canWrite(T value) {
    return condition == null || condition.test(value);
  }

  public ByteWriter write(ByteWriter out, T value) {
    writer.accept(out, value);
    return out;
  }

  public T read(ByteReader in) {
    return reader.apply(in);
  }

  public byte[] encode(T value) {
    return write(new ByteWriter(), value).toBytes();
  }

  /// Reads a value that fills the bytes. A value that its own type refuses is malformed too.
  public T decode(byte[] bytes) {
    return readToEnd(new ByteReader(bytes));
  }

  /// As [#decode], for the bytes that are left.
  public T readToEnd(ByteReader in) {
    try {
      T value = read(in);
      in.end();
      return value;
    } catch (IllegalArgumentException invalid) {
      throw new MalformedBytes(type.getSimpleName() + ": " + invalid.getMessage(), invalid);
    }
  }

  public int bytesMin() {
    return bytesMin;
  }

  Class<?> type() {
    return type;
  }
}
