package io.floe.schemas;

import org.jspecify.annotations.Nullable;

/// A key or value as JSON, or why it is not. Exactly one of `json` and `problem` is null.
///
/// @param schemaId null if the record names none, or a GUID that is unknown
public record Decoded(
    @Nullable Integer schemaId, @Nullable String json, @Nullable String problem) {}
