package io.floe.schemas.format;

import org.jspecify.annotations.Nullable;

/// A value with its shape.
public record Shaped(Shape shape, @Nullable Object value) {}
