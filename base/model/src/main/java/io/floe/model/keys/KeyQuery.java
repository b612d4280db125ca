package io.floe.model.keys;

/// A read of one key's records in one partition.
///
/// @param isHistory whether it wants the records in order from the bounds on, instead of the latest
///   one
/// @param fromVersion 0 unless the topic is versioned
/// @param limit the most records to return
public record KeyQuery(
    KeyDigest key, boolean isHistory, long fromOffset, long fromVersion, int limit) {
  public static final int LIMIT_MAX = 1_000;

  public KeyQuery {
    if (fromOffset < 0 || fromVersion < 0 || limit < 1 || limit > LIMIT_MAX) {
      throw new IllegalArgumentException(
          "offset %d and version %d must not be negative, and limit %d must be 1 to %d"
              .formatted(fromOffset, fromVersion, limit, LIMIT_MAX));
    }
  }

  public static KeyQuery latest(byte[] key) {
    return new KeyQuery(KeyDigest.of(key), false, 0, 0, 1);
  }

  public static KeyQuery history(byte[] key, long fromOffset, long fromVersion, int limit) {
    return new KeyQuery(KeyDigest.of(key), true, fromOffset, fromVersion, limit);
  }
}
