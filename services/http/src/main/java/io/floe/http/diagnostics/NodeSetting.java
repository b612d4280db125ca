package io.floe.http.diagnostics;

import org.jspecify.annotations.Nullable;

/// A setting in effect.
///
/// @param value null if it is redacted
/// @param origin the option, the variable, or `FILE:LINE`
/// @param changed whether it differs from the default
public record NodeSetting(
    String key,
    @Nullable String value,
    boolean redacted,
    String source,
    String origin,
    boolean changed) {}
