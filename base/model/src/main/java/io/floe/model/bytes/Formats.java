package io.floe.model.bytes;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.function.ToIntFunction;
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
  public static final Format<UUID> UUID =
      Format.of(
          UUID.class,
          16,
          (out, id) -> out.i64(id.getMostSignificantBits()).i64(id.getLeastSignificantBits()),
          in -> new UUID(in.i64(), in.i64()));

  private Formats() {}

  /// A record's components, in the order of their declaration, except for [Format#named] ones.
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

  /// A value or null, which is stored as the value `none`.
  @SuppressWarnings("NullAway") // Type arguments are not checked for null.
  public static <T> Format<@Nullable T> nullAs(T none, Format<T> value) {
    return new Format<>(
        value.type(),
        value.bytesMin(),
        (out, given) -> value.write(out, given == null ? none : given),
        in -> {
          T stored = value.read(in);
          return none.equals(stored) ? null : stored;
        });
  }

  /// One byte with the code of an enum's constant.
  public static <E extends Enum<E>> Format<E> coded(Class<E> type, ToIntFunction<E> code) {
    E[] constants = type.getEnumConstants();
    return Format.of(
        type,
        1,
        (out, constant) -> out.u8(code.applyAsInt(constant)),
        in -> constantOf(in.u8(), constants, code));
  }

  /// As [#coded], with the code 0 for null.
  @SuppressWarnings("NullAway") // Type arguments are not checked for null.
  public static <E extends Enum<E>> Format<@Nullable E> codedOrNull(
      Class<E> type, ToIntFunction<E> code) {
    E[] constants = type.getEnumConstants();
    return new Format<>(
        type,
        1,
        (out, constant) -> out.u8(constant == null ? 0 : code.applyAsInt(constant)),
        in -> {
          int stored = in.u8();
          return stored == 0 ? null : constantOf(stored, constants, code);
        });
  }

  private static <E extends Enum<E>> E constantOf(
      int stored, E[] constants, ToIntFunction<E> code) {
    for (E constant : constants) {
      if (code.applyAsInt(constant) == stored) {
        return constant;
      }
    }
    throw new MalformedBytes(
        "unknown code " + stored + " of " + constants[0].getDeclaringClass().getSimpleName());
  }

  /// A field that takes no bytes, and is read as `value`. A [Union] uses a case with such a field
  /// only for the records that have this value.
  ///
  /// Errors: `IllegalArgumentException` when another value is written.
  @SuppressWarnings("NullAway") // Type arguments are not checked for null.
  public static Format<?> implied(@Nullable Object value) {
    return new Format<Object>(
            value == null ? Void.class : value.getClass(),
            0,
            (out, given) -> checkImplied(value, given),
            in -> value)
        .onlyFor(given -> Objects.equals(value, given));
  }

  /// A field that a version added. In bytes of an earlier [version][ByteReader#version] it is
  /// missing, and read as `before`.
  ///
  /// Errors: `IllegalArgumentException` when another value is written in an earlier version.
  @SuppressWarnings("NullAway") // Type arguments are not checked for null.
  public static <T> Format<T> since(int version, Format<T> field, @Nullable T before) {
    return new Format<>(
        field.type(),
        0,
        (out, given) -> {
          if (out.version() >= version) {
            field.write(out, given);
          } else {
            checkImplied(before, given);
          }
        },
        in -> in.version() >= version ? field.read(in) : before);
  }

  private static void checkImplied(@Nullable Object implied, @Nullable Object given) {
    if (!Objects.equals(implied, given)) {
      throw new IllegalArgumentException(given + " would be read as " + implied);
    }
  }
}
