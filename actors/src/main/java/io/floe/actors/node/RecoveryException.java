package io.floe.actors.node;

import java.io.Serial;

/// A cluster recovery that was refused or has failed. The message says what to do.
public final class RecoveryException extends Exception {
  @Serial private static final long serialVersionUID = 1;

  RecoveryException(String message) {
    super(message);
  }

  RecoveryException(String message, Throwable cause) {
    super(message, cause);
  }
}
