package io.floe.schemas;

import org.jspecify.annotations.Nullable;

/// A key or value as JSON, or why it is not. Exactly one of `json` and `problem` is null.
///
/// @param schemaId null if the bytes do not begin with one
public record Decoded(
    @Nullable Integer schemaId, @Nullable String json, @Nullable String problem) {}
