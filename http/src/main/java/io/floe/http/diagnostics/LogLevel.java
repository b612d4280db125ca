package io.floe.http.diagnostics;

import org.jspecify.annotations.Nullable;

/// The level in effect for a logger.
///
/// @param changed whether it was set at run time
/// @param expiresAt when that change is undone, in epoch milliseconds
public record LogLevel(String logger, Level level, boolean changed, @Nullable Long expiresAt) {}
