package io.floe.http.v1.records;

import io.floe.schemas.Decoded;
import org.jspecify.annotations.Nullable;

/// A key or value as its schema reads it.
///
/// @param schemaId null if the bytes name none
/// @param json null if it cannot be decoded
/// @param error why it cannot be decoded
record DecodedField(
    @Nullable Integer schemaId, @Nullable String json, boolean truncated, @Nullable String error) {
  /// A record's key and value; null for one that is null.
  record Pair(@Nullable Decoded key, @Nullable Decoded value) {
    static final Pair NONE = new Pair(null, null);
  }
}
