package io.floe.schemas.format;

import java.io.Serial;
import org.jspecify.annotations.Nullable;

/// A value that could be read, but that the type of its shape cannot hold. Unlike other invalid
/// values, it spoils nothing around it: the reader keeps [#original] and goes on.
public final class Misfit extends InvalidValue {
  @Serial private static final long serialVersionUID = 1;

  private final transient Shaped original;
  private final transient @Nullable Object nearest;
  private final boolean isRoundedTime;

  public Misfit(String reason, Shaped original) {
    this(reason, original, null);
  }

  public Misfit(String reason, Shaped original, @Nullable Object nearest) {
    this(reason, original, nearest, false);
  }

  private Misfit(String reason, Shaped original, @Nullable Object nearest, boolean isRoundedTime) {
    super(reason);
    this.original = original;
    this.nearest = nearest;
    this.isRoundedTime = isRoundedTime;
  }

  /// A time that is finer than microseconds.
  ///
  /// @param exact the time as text, with all its digits
  public static Misfit roundedTime(String exact, Object roundedDown) {
    return new Misfit(
        "it is finer than microseconds", new Shaped(Shape.Scalar.STRING, exact), roundedDown, true);
  }

  /// Whether it is a [#roundedTime]. Many producers write nanoseconds in every record, so that is
  /// no fault to report.
  public boolean isRoundedTime() {
    return isRoundedTime;
  }

  /// The whole value that was being decoded, in a shape that holds it exactly.
  public Shaped original() {
    return original;
  }

  /// The rounded value of a floating-point type or a time. Null for other types, and after an
  /// overflow.
  public @Nullable Object nearest() {
    return nearest;
  }
}
