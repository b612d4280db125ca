package io.floe.schemas.format;

import java.io.Serial;

/// Bytes or JSON that do not fit their schema.
public sealed class InvalidValue extends RuntimeException permits Misfit {
  @Serial private static final long serialVersionUID = 1;

  public InvalidValue(String reason) {
    super(Messages.shorten(reason), null, false, false);
  }

  public String reason() {
    return String.valueOf(getMessage());
  }
}
