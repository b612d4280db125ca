package io.floe.client;

import org.jspecify.annotations.Nullable;

/// A record with its version. On a topic that is not versioned, both numbers are 0.
///
/// @param previousVersion the version that it follows; 0 for a key's first record
public record KeyedRecord<K, V>(ConsumerRecord<K, V> record, long version, long previousVersion) {
  /// Null for a tombstone.
  public @Nullable V value() {
    return record.value();
  }
}
