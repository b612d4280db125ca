package io.floe.model.bytes;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// Builds the format of a sealed type: a code of one byte, and then the case that it names.
///
/// A record may have several codes, if all but the last have [implied][Formats#implied] fields. The
/// first one that can hold a value is written.
public final class Union<T> {
  private record Case<T>(int code, Format<T> format) {}

  private final Class<T> type;
  private final Map<Integer, Format<T>> formats = new HashMap<>();
  private final Map<Class<?>, List<Case<T>>> cases = new HashMap<>();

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
    List<Case<T>> ofType = new ArrayList<>(cases.getOrDefault(format.type(), List.of()));
    if (formats.put(code, (Format<T>) format) != null || holdsEveryValue(ofType)) {
      throw new IllegalArgumentException(
          "code " + code + " or " + format.type().getName() + " is added twice");
    }
    ofType.add(new Case<>(code, (Format<T>) format));
    cases.put(format.type(), ofType);
    return this;
  }

  private boolean holdsEveryValue(List<Case<T>> ofType) {
    return !ofType.isEmpty() && ofType.get(ofType.size() - 1).format.condition == null;
  }

  /// Errors: `IllegalArgumentException` if a case of the sealed type was not added.
  public Format<T> build() {
    cover(type, List.of());
    int caseBytesMin = Integer.MAX_VALUE - 1;
    for (Format<T> format : formats.values()) {
      caseBytesMin = Math.min(caseBytesMin, format.bytesMin());
    }
    return Format.of(type, 1 + caseBytesMin, this::write, this::read);
  }

  /// Gives every concrete class the cases of the nearest type that was added.
  private void cover(Class<?> subtype, List<Case<T>> inherited) {
    List<Case<T>> ofType = cases.getOrDefault(subtype, inherited);
    if (subtype.isSealed()) {
      for (Class<?> permitted : subtype.getPermittedSubclasses()) {
        cover(permitted, ofType);
      }
    } else if (holdsEveryValue(ofType)) {
      cases.put(subtype, ofType);
    } else {
      throw new IllegalArgumentException(subtype.getName() + " has no format for all its values");
    }
  }

  /// The code that a value is written with, once the union is built.
  public int codeOf(T value) {
    return caseOf(value).code;
  }

  private Case<T> caseOf(T value) {
    List<Case<T>> ofType = Objects.requireNonNull(cases.get(value.getClass()));
    int index = 0;
    while (!ofType.get(index).format.canWrite(value)) {
      index++;
    }
    return ofType.get(index);
  }

  private void write(ByteWriter out, T value) {
    Case<T> chosen = caseOf(value);
    chosen.format.write(out.u8(chosen.code), value);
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
