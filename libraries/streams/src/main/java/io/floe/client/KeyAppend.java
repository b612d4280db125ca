package io.floe.client;

/// How an append to a versioned topic has ended.
public sealed interface KeyAppend {
  /// The records are committed, once.
  ///
  /// @param offset of the first record
  record Stored(int partition, long offset) implements KeyAppend {}

  /// None of the records is stored, and none will be.
  ///
  /// @param index of the first write whose key is at another version
  /// @param lastVersion that version; 0 if the key has none
  record Conflict(int index, long lastVersion) implements KeyAppend {}
}
