package io.floe.cli.logging;

import java.time.Duration;
import java.util.Map;

/// The section `floe.log`.
///
/// @param levels the levels that were given, by logger
/// @param repeatsMax how often a line is written in `repeatWindow`; 0 for no limit
public record LogSettings(
    boolean isJson, Map<String, String> levels, int repeatsMax, Duration repeatWindow) {}
