package io.floe.http.diagnostics;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A line of the log.
///
/// @param time in epoch milliseconds
/// @param exception a stack trace
/// @param fields the key-value pairs
public record LogLine(
    long sequence,
    long time,
    Level level,
    String logger,
    String thread,
    String message,
    @Nullable String exception,
    Map<String, String> fields) {}
