package io.floe.api.admin;

import org.jspecify.annotations.Nullable;

/// A new value for one config.
///
/// @param value null restores the default
public record ConfigUpdate(String name, @Nullable String value) {}
