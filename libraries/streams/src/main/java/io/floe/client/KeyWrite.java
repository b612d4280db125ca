package io.floe.client;

import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A record for a versioned topic. It is stored only if its key is at the expected version.
///
/// @param expectedVersion 0 for a new key
/// @param version above the expected one
/// @param value null for a tombstone, which has a version too
/// @param timestamp milliseconds since the epoch; null for the time of the call
public record KeyWrite<K, V>(
    K key,
    long expectedVersion,
    long version,
    @Nullable V value,
    List<Header> headers,
    @Nullable Long timestamp) {
  public KeyWrite {
    Objects.requireNonNull(key, "key");
    if (expectedVersion < 0 || version <= expectedVersion) {
      throw new IllegalArgumentException(
          "version %d cannot follow version %d".formatted(version, expectedVersion));
    }
    if (timestamp != null && timestamp < 0) {
      throw new IllegalArgumentException("timestamp " + timestamp + " is negative");
    }
    headers = List.copyOf(headers);
  }

  /// The next version after the expected one.
  public static <K, V> KeyWrite<K, V> of(K key, long expectedVersion, @Nullable V value) {
    return new KeyWrite<>(key, expectedVersion, expectedVersion + 1, value, List.of(), null);
  }

  /// The headers that [Keys] sets replace those of the same names.
  public KeyWrite<K, V> withHeaders(List<Header> headers) {
    return new KeyWrite<>(key, expectedVersion, version, value, headers, timestamp);
  }
}
