package io.floe.schemas.format;

import java.io.Serial;
import org.jspecify.annotations.Nullable;

/// A value that could be read, but that the type of its shape cannot hold. Unlike other invalid
/// values, it spoils nothing around it: the reader keeps [#original] and goes on.
public final class Misfit extends InvalidValue {
  @Serial private static final long serialVersionUID = 1;

  private final transient Shaped original;
  private final transient @Nullable Object nearest;

  public Misfit(String reason, Shaped original) {
    this(reason, original, null);
  }

  public Misfit(String reason, Shaped original, @Nullable Object nearest) {
    super(reason);
    this.original = original;
    this.nearest = nearest;
  }

  /// The whole value that was being decoded, in a shape that holds it exactly.
  public Shaped original() {
    return original;
  }

  /// The rounded value of a floating-point type. Null for other types, and after an overflow.
  public @Nullable Object nearest() {
    return nearest;
  }
}
