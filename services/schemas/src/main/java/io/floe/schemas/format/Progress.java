package io.floe.schemas.format;

import java.util.function.BooleanSupplier;

/// Lets a long comparison or validation notice that it must stop.
///
/// Thread-safety: none.
public final class Progress {
  public static final int STEPS_PER_POLL = 1_024;

  private final BooleanSupplier isAbandoned;
  private int steps;

  public Progress(BooleanSupplier isAbandoned) {
    this.isAbandoned = isAbandoned;
  }

  /// Errors: [InvalidValue] once the work is abandoned.
  public void step() {
    if (++steps % STEPS_PER_POLL == 0 && isAbandoned.getAsBoolean()) {
      throw new InvalidValue("the client has gone");
    }
  }
}
