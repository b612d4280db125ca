package io.floe.gateway.walrus;

import java.io.Serial;

/// A cursor cannot be read now; trying again may help.
final class CursorException extends Exception {
  @Serial private static final long serialVersionUID = 1;

  CursorException(String message, Throwable cause) {
    super(message, cause);
  }
}
