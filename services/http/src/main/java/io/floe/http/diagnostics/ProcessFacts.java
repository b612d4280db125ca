package io.floe.http.diagnostics;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The versions of a process and facts about its machine. Times are epoch milliseconds.
///
/// @param system for a person to read
public record ProcessFacts(
    @Nullable Integer node,
    String version,
    String javaVersion,
    long pid,
    long startedAt,
    long time,
    List<String> jvmArguments,
    Map<String, String> system) {}
