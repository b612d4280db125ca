package io.floe.model.bytes;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The basic formats, named after the methods of [ByteWriter], and the ways to combine formats.
public final class Formats {
  public static final Format<Integer> U8 =
      Format.of(Integer.class, 1, ByteWriter::u8, ByteReader::u8);
  public static final Format<Integer> U16 =
      Format.of(Integer.class, 2, ByteWriter::u16, ByteReader::u16);
  public static final Format<Integer> I32 =
      Format.of(Integer.class, 4, ByteWriter::i32, ByteReader::i32);
  public static final Format<Long> I64 = Format.of(Long.class, 8, ByteWriter::i64, ByteReader::i64);
  public static final Format<Long> VAR = Format.of(Long.class, 1, ByteWriter::var, ByteReader::var);
  public static final Format<Integer> VAR_INT =
      Format.of(Integer.class, 1, (out, value) -> out.var(value), ByteReader::varInt);
  public static final Format<Boolean> FLAG =
      Format.of(Boolean.class, 1, ByteWriter::flag, ByteReader::flag);
  public static final Format<String> TEXT =
      Format.of(String.class, 2, ByteWriter::text, ByteReader::text);
  public static final Format<byte[]> BYTES =
      Format.of(byte[].class, 4, ByteWriter::bytes, ByteReader::bytes);
  public static final Format<byte[]> VAR_BYTES =
      Format.of(byte[].class, 1, ByteWriter::varBytes, ByteReader::varBytes);

  private Formats() {}

  /// A record's components, in the order of their declaration.
  ///
  /// Errors: `IllegalArgumentException` unless the fields match the components in number and type.
  public static <T extends Record> Format<T> record(Class<T> type, Format<?>... fields) {
    return new RecordFields<>(type, List.of(fields)).format();
  }

  /// One byte that names a case of a sealed type, and then that case.
  public static <T> Union<T> union(Class<T> type) {
    return new Union<>(type);
  }

  /// A count, and then the elements.
  public static <E> Format<List<E>> list(Format<Integer> count, Format<E> element) {
    return Format.of(
        List.class,
        count.bytesMin(),
        (out, elements) -> {
          count.write(out, elements.size());
          elements.forEach(each -> element.write(out, each));
        },
        in -> {
          int size = in.checked(count.read(in), Math.max(1, element.bytesMin()));
          List<E> elements = new ArrayList<>(size);
          for (int i = 0; i < size; i++) {
            elements.add(element.read(in));
          }
          return elements;
        });
  }

  /// A flag, and then the value unless it is null.
  @SuppressWarnings("NullAway") // Type arguments are not checked for null.
  public static <T> Format<@Nullable T> nullable(Format<T> value) {
    return new Format<>(
        value.type(),
        1,
        (out, given) -> {
          out.flag(given != null);
          if (given != null) {
            value.write(out, given);
          }
        },
        in -> in.flag() ? value.read(in) : null);
  }
}
