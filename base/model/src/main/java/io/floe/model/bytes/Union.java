package io.floe.model.bytes;

import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Builds the format of a sealed type: a code of one byte, and then the case that it names.
public final class Union<T> {
  private final Class<T> type;
  private final Map<Integer, Format<T>> formats = new TreeMap<>();
  private final Map<Class<?>, Integer> codes = new HashMap<>();

  Union(Class<T> type) {
    this.type = type;
  }

  /// Adds a case that is a record of these fields.
  public Union<T> add(int code, Class<? extends T> record, Format<?>... fields) {
    return put(code, Formats.record(record.asSubclass(Record.class), fields));
  }

  public Union<T> add(int code, Format<? extends T> format) {
    return put(code, format);
  }

  @SuppressWarnings("unchecked") // A format gets only values of its own type.
  private Union<T> put(int code, Format<?> format) {
    if (formats.put(code, (Format<T>) format) != null || codes.put(format.type(), code) != null) {
      throw new IllegalArgumentException(
          "code " + code + " or " + format.type().getName() + " is added twice");
    }
    return this;
  }

  /// Errors: `IllegalArgumentException` if a case of the sealed type was not added.
  public Format<T> build() {
    cover(type, null);
    int bytesMin = 1 + formats.values().stream().mapToInt(Format::bytesMin).min().orElse(0);
    return Format.of(type, bytesMin, this::write, this::read);
  }

  /// Gives every concrete class the code of the nearest type that was added.
  private void cover(Class<?> subtype, @Nullable Integer inherited) {
    Integer code = codes.containsKey(subtype) ? codes.get(subtype) : inherited;
    if (subtype.isSealed()) {
      for (Class<?> permitted : subtype.getPermittedSubclasses()) {
        cover(permitted, code);
      }
    } else if (code == null) {
      throw new IllegalArgumentException(subtype.getName() + " has no format");
    } else {
      codes.put(subtype, code);
    }
  }

  private void write(ByteWriter out, T value) {
    int code = Objects.requireNonNull(codes.get(value.getClass()));
    Objects.requireNonNull(formats.get(code)).write(out.u8(code), value);
  }

  private T read(ByteReader in) {
    int code = in.u8();
    Format<T> format = formats.get(code);
    if (format == null) {
      throw new MalformedBytes("unknown type " + code + " of " + type.getSimpleName());
    }
    return format.read(in);
  }
}
