package io.floe.consensus.metadata.core;

import static io.floe.model.bytes.Formats.union;

import io.floe.model.bytes.Format;
import io.floe.model.bytes.Union;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;

/// The format of a sealed type whose cases each name their [MetadataVersion]. A case cannot be
/// added without one, and the union cannot be built without every case.
///
/// Thread-safety: immutable once built.
record VersionedUnion<T>(Format<T> format, Function<T, MetadataVersion> versions) {
  static <T> Builder<T> of(Class<T> type) {
    return new Builder<>(type);
  }

  /// The lowest version that can hold a value.
  MetadataVersion versionOf(T value) {
    return versions.apply(value);
  }

  /// The value's version, its code and its fields.
  byte[] encode(T value) {
    return format.write(versionOf(value).writer(), value).toBytes();
  }

  T decode(byte[] bytes) {
    return format.readToEnd(MetadataVersion.reader(bytes));
  }

  /// A [Union] that takes with each case a version, or a function from a value to its version.
  static final class Builder<T> {
    private final Union<T> cases;
    private final Map<Integer, Function<T, MetadataVersion>> versions = new HashMap<>();

    private Builder(Class<T> type) {
      cases = union(type);
    }

    <C extends T> Builder<T> add(
        int code,
        Function<? super C, MetadataVersion> version,
        Class<C> record,
        Format<?>... fields) {
      cases.add(code, record, fields);
      return put(code, version);
    }

    <C extends T> Builder<T> add(
        int code, Function<? super C, MetadataVersion> version, Format<C> format) {
      cases.add(code, format);
      return put(code, version);
    }

    @SuppressWarnings("unchecked") // A function gets only values of its own case.
    private Builder<T> put(int code, Function<?, MetadataVersion> version) {
      versions.put(code, (Function<T, MetadataVersion>) version);
      return this;
    }

    /// Errors: `IllegalArgumentException` if a case of the sealed type was not added.
    VersionedUnion<T> build() {
      return new VersionedUnion<>(
          cases.build(),
          value -> Objects.requireNonNull(versions.get(cases.codeOf(value))).apply(value));
    }
  }
}
