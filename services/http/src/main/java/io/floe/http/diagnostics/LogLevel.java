package io.floe.http.diagnostics;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// The level in effect for a logger.
///
/// @param changed whether it was set at run time
/// @param expiresAt when that change is undone, in epoch milliseconds
public record LogLevel(String logger, Level level, boolean changed, @Nullable Long expiresAt) {
  /// The longest time limit of a change.
  public static final Duration DURATION_MAX = Duration.ofDays(7);
}
